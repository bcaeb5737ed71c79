//! A cluster as files, out and in.

use std::{cell::RefCell, rc::Rc};

use bytes::Bytes;
use ottla_core::{
    effect::{FileName, StorageErrorKind, WriteOp},
    host::{Storage, check_name},
    log::layout::METADATA_TOPIC,
};
use ottla_js::error::Refusal;

use crate::{
    cluster::{Cluster, Listener, Open, SIZES, Shelf, Staged, StartOptions, lock},
    idb::{Durability, IdbStorage},
    together,
};

/// Bytes that are committed at once.
const COMMIT_BYTES: u64 = 4 * 1024 * 1024;
/// Of one import.
const FILES_MAX: u32 = 200_000;
const BYTES_MAX: u64 = 64 << 30;

/// An import under way. Files come one after the other, each with its broker and its size first. They go to the spare
/// shelf, which whoever opens the name next empties, unless their cluster has taken over.
#[derive(Debug)]
pub struct Import {
    /// Of each broker.
    storages: Vec<IdbStorage>,
    state: RefCell<State>,
    /// Let go of when it has ended: JavaScript may keep the import itself for long.
    staged: RefCell<Option<Staged>>,
}

#[derive(Debug, Default)]
struct State {
    /// Whose file it is, from 0.
    broker: usize,
    file: Option<FileName>,
    /// Where the next bytes go, and how many are to come.
    at: u64,
    left: u64,
    files: u32,
    bytes: u64,
    ops: Vec<WriteOp>,
    ops_bytes: u64,
}

impl Import {
    /// `options`: what it will be started with; `brokers`: how many the cluster had.
    ///
    /// # Errors
    /// `exists` where a cluster of the name has records and `replace` is not said; `in-use`.
    pub async fn begin(options: &StartOptions, brokers: u16, replace: bool) -> Result<Self, Refusal> {
        options.check()?;
        if options.open != Open::Exclusive {
            return Err(Refusal::invalid("an import can only be opened as its own"));
        }
        let name = &options.name;
        if !SIZES.contains(&brokers) {
            return Err(bad_file(format!("it has {brokers} brokers")));
        }
        options.check_size(brokers)?;
        let lock = Rc::new(lock(name).await?);
        let before = Shelf::replaced(name).await?;
        if !replace {
            for database in &before.in_any_size() {
                if has_logs(database).await? {
                    return Err(Refusal::new(
                        "exists",
                        format!("`{name}` has topics; say that they are to be replaced"),
                    ));
                }
            }
        }
        let shelf = before.spare().await.map_err(Refusal::of_opening)?;
        let databases = shelf.databases(brokers);
        let storages = together::all_ok(databases.iter().map(|name| IdbStorage::begin_filling(name))).await;
        let storages = storages.map_err(Refusal::of_opening)?;
        Ok(Self { storages, state: RefCell::default(), staged: RefCell::new(Some(Staged { shelf, lock })) })
    }

    /// The next file, of a broker's log dir.
    pub async fn file(&self, broker: u16, name: &str, len: u64) -> Result<(), Refusal> {
        check_file_name(name)?;
        let broker = usize::from(broker).wrapping_sub(1);
        if broker >= self.storages.len() {
            return Err(bad_file(format!("`{name}` is of no broker that it has")));
        }
        self.state.borrow().check_complete()?;
        if self.state.borrow().broker != broker {
            self.commit().await?;
        }
        let state = &mut *self.state.borrow_mut();
        state.broker = broker;
        state.files += 1;
        state.bytes = state.bytes.saturating_add(len);
        if state.files > FILES_MAX || state.bytes > BYTES_MAX {
            return Err(bad_file(format!("more than {FILES_MAX} files or {BYTES_MAX} bytes")));
        }
        let file = FileName::from(name);
        // A name that was there already is appended to at 0, which storage refuses.
        state.ops.push(WriteOp::Append { file: file.clone(), at: 0, bytes: Bytes::new().into() });
        (state.file, state.at, state.left) = (Some(file), 0, len);
        Ok(())
    }

    /// The next bytes of the file.
    pub async fn write(&self, bytes: Bytes) -> Result<(), Refusal> {
        let is_due = {
            let state = &mut *self.state.borrow_mut();
            let len = bytes.len() as u64;
            let file = state.file.clone().filter(|_| len <= state.left).ok_or_else(|| bad_file("bytes of no file"))?;
            state.ops.push(WriteOp::Append { file, at: state.at, bytes: bytes.into() });
            state.at += len;
            state.left -= len;
            state.ops_bytes += len;
            state.ops_bytes >= COMMIT_BYTES || state.ops.len() >= 1_000
        };
        if is_due { self.commit().await } else { Ok(()) }
    }

    /// All is there. Gives its cluster once that serves, which has the lock from then on, and has yet to take over.
    pub async fn start(&self, options: StartOptions, listener: Rc<dyn Listener>) -> Result<Cluster, Refusal> {
        self.state.borrow().check_complete()?;
        if self.state.borrow().files == 0 {
            return Err(bad_file("no files"));
        }
        self.commit().await?;
        for storage in &self.storages {
            storage.finish_filling().await?;
        }
        self.close();
        let staged = self.staged.borrow().clone().ok_or_else(Refusal::closed)?;
        let cluster = Cluster::open(options, listener, Some(staged)).await?;
        drop(self.staged.take());
        Ok(cluster)
    }

    /// Leaves nothing of it, as far as that can be removed now.
    pub async fn give_up(&self) {
        let Some(staged) = self.staged.take() else { return };
        self.close();
        let _ = Shelf::tidy(&staged.shelf.cluster).await;
    }

    fn close(&self) {
        self.storages.iter().for_each(IdbStorage::close);
    }

    async fn commit(&self) -> Result<(), Refusal> {
        let (broker, ops) = {
            let state = &mut *self.state.borrow_mut();
            state.ops_bytes = 0;
            (state.broker, std::mem::take(&mut state.ops))
        };
        self.storages[broker].commit(ops, false).await.map_err(|why| match why.kind {
            StorageErrorKind::Broken => bad_file(why.detail),
            StorageErrorKind::NoSpace => Refusal::of_opening(why),
            _ => why.into(),
        })
    }
}

impl State {
    fn check_complete(&self) -> Result<(), Refusal> {
        match (&self.file, self.left) {
            (Some(file), left) if left > 0 => Err(bad_file(format!("{file}: {left} bytes are missing"))),
            _ => Ok(()),
        }
    }
}

pub fn check_file_name(name: &str) -> Result<(), Refusal> {
    check_name(name).map_err(|why| bad_file(why.detail))
}

fn bad_file(why: impl Into<String>) -> Refusal {
    Refusal::new("bad-file", why)
}

/// Whether a database holds logs of topics. A member's metadata log alone is nothing that anybody would miss.
async fn has_logs(database: &str) -> Result<bool, Refusal> {
    match IdbStorage::open_existing(database, Durability::Relaxed).await {
        Err(why) if why.kind == StorageErrorKind::Missing => Ok(false),
        Err(why) => Err(Refusal::of_opening(why)),
        Ok(there) => {
            let files = there.list(String::new()).await;
            there.close();
            let is_of_topic = |file: &str| file.contains('/') && !file.starts_with(METADATA_TOPIC);
            Ok(files.map_err(Refusal::of_opening)?.iter().any(|entry| is_of_topic(&entry.file)))
        }
    }
}
