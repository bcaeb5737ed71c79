//! A log dir in one IndexedDB database.
//!
//! Two object stores: `names` gives a file's number by its name, `chunks` its bytes by number and place. A file grows by
//! records of at most 60 KiB (beyond 64 KiB Chromium is three times slower) that are never written again; a rename
//! touches its name alone. Each commit is one transaction, and its `complete` is the only success.
//!
//! No length is stored: an opening finds them all (`survey.rs`).
//!
//! More than the contract asks: a commit is atomic over all its files.

mod commit;
mod directory;
mod event;
mod filling;
mod key;
mod load;
mod open;
mod rest;
mod snapshot;
mod survey;

use std::{
    cell::{Cell, RefCell},
    rc::Rc,
    time::Duration,
};

use bytes::Bytes;
use futures::{FutureExt, channel::oneshot, future::Shared};
use gloo_timers::future::sleep;
use ottla_core::{
    effect::{Entry, FileName, Outcome, StorageError, StorageErrorKind, WriteOp},
    host::Storage,
};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::spawn_local;
use web_sys::DomException;

use self::{directory::Directory, open::Database};
use crate::{clock::Patience, together};

pub use self::{rest::REST, snapshot::Piece};

/// Bytes of one record at most.
const CHUNK_BYTES_MAX: usize = 60 << 10;
const NAMES: &str = "names";
const CHUNKS: &str = "chunks";

/// When a transaction that syncs reports `complete`: when the system has the bytes, or when its disk has them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Durability {
    /// A loss of power may take the last seconds. A kill of the browser takes nothing.
    Relaxed,
    Strict,
}

/// Storage in one database. Clones are handles of the same one.
#[derive(Clone, Debug)]
pub struct IdbStorage(Rc<Inner>);

#[derive(Debug)]
struct Inner {
    name: String,
    /// Another one after each rest.
    database: RefCell<Rc<Database>>,
    durability: Durability,
    directory: RefCell<Directory>,
    /// How much longer each commit takes than it has to.
    slowness: Cell<Duration>,
    /// No commit may leave more bytes than that.
    room: Cell<u64>,
    /// The last commit that failed did so for that, and not for the browser.
    was_filled: Cell<bool>,
    /// With the commit that is under way.
    patience: Patience,
    /// Ends when the last commit that was called has ended.
    last: RefCell<Shared<oneshot::Receiver<()>>>,
}

impl Inner {
    fn database(&self) -> Rc<Database> {
        Rc::clone(&self.database.borrow())
    }
}

impl IdbStorage {
    /// Opens the database of this name, which is made if it is missing. One whose filling was broken off is `Missing`.
    pub async fn open(name: &str, durability: Durability) -> Result<Self, StorageError> {
        let opened = Self::open_as_it_is(name, durability, true).await?;
        opened.check_filled().map(|()| opened)
    }

    /// Opens several that are one whole, as far as each can be opened: where the filling of any was broken off, none.
    pub async fn open_all(
        names: &[String],
        durability: Durability,
    ) -> Result<Vec<Result<Self, StorageError>>, StorageError> {
        let opened = together::all(names.iter().map(|name| Self::open_as_it_is(name, durability, true))).await;
        opened.iter().flatten().try_for_each(Self::check_filled)?;
        Ok(opened)
    }

    /// Whether there is a database of this name. It is not made.
    pub async fn is_there(name: &str) -> Result<bool, StorageError> {
        match Database::open(name, false).await {
            Ok(_) => Ok(true),
            Err(why) if why.kind == StorageErrorKind::Missing => Ok(false),
            Err(why) => Err(why),
        }
    }

    /// Opens a database that is there, and was filled to its end if it was filled.
    ///
    /// # Errors
    /// `Missing` where it is not.
    pub async fn open_existing(name: &str, durability: Durability) -> Result<Self, StorageError> {
        let opened = Self::open_as_it_is(name, durability, false).await?;
        opened.check_filled().map(|()| opened)
    }

    async fn open_as_it_is(name: &str, durability: Durability, may_create: bool) -> Result<Self, StorageError> {
        let database = Database::open(name, may_create).await?;
        let directory = Directory::read(&database.read()?).await?;
        let (ended, last) = oneshot::channel();
        drop(ended);
        let last = RefCell::new(last.shared());
        Ok(Self(Rc::new(Inner {
            name: name.to_owned(),
            database: RefCell::new(Rc::new(database)),
            durability,
            directory: RefCell::new(directory),
            slowness: Cell::default(),
            room: Cell::new(u64::MAX),
            was_filled: Cell::default(),
            patience: Patience::new(commit::PATIENCE),
            last,
        })))
    }

    /// Closes the database: what is committed afterwards fails.
    pub fn close(&self) {
        self.0.database().close();
    }

    /// For good, by whomever.
    pub fn is_closed(&self) -> bool {
        self.0.database().check_open().is_err()
    }

    /// From here on each commit takes so much longer, as on a disk that is worn out.
    pub fn slow_down(&self, by: Duration) {
        self.0.slowness.set(by);
    }

    /// From here on there is no room but for what is removed, as on a disk that others have filled; or all there is.
    pub fn fill(&self, is_full: bool) {
        self.0.room.set(match is_full {
            true => self.0.room.get().min(self.used()),
            false => u64::MAX,
        });
    }

    /// Whether what `fill` left is what keeps it from being written to. The browser may have room.
    pub fn is_filled(&self) -> bool {
        self.0.was_filled.get()
    }

    /// What is promised: strict only where the platform said so, too.
    pub fn durability(&self) -> Durability {
        if self.0.database().knows_strict() { self.0.durability } else { Durability::Relaxed }
    }

    /// Bytes of all files and documents.
    pub fn used(&self) -> u64 {
        self.0.directory.borrow().used()
    }

    /// Removes a database and all it holds. It must not be open anywhere.
    pub async fn delete(name: &str) -> Result<(), StorageError> {
        Database::delete(name).await
    }
}

impl Storage for IdbStorage {
    fn commit(&self, ops: Vec<WriteOp>, sync: bool) -> impl Future<Output = Result<(), StorageError>> {
        let inner = Rc::clone(&self.0);
        let (ended, last) = oneshot::channel::<()>();
        let before = inner.last.replace(last.shared());
        begin(async move {
            let _ = before.await;
            if !inner.slowness.get().is_zero() {
                sleep(inner.slowness.get()).await;
            }
            let result = inner.commit(&ops, sync).await;
            drop(ended);
            result
        })
    }

    fn load(&self, file: FileName, at: u64, len: u64) -> impl Future<Output = Result<Bytes, StorageError>> {
        let inner = Rc::clone(&self.0);
        let before = inner.last.borrow().clone();
        begin(async move {
            let _ = before.await;
            inner.load(&file, at, len).await
        })
    }

    fn list(&self, prefix: String) -> impl Future<Output = Result<Vec<Entry>, StorageError>> {
        let inner = Rc::clone(&self.0);
        let before = inner.last.borrow().clone();
        async move {
            let _ = before.await;
            inner.database().check_open()?;
            Ok(inner.directory.borrow().list(&prefix))
        }
    }
}

/// Begins work at once: so a load sees nothing of a later commit, which may yet abort, and the database works while the answers to the
/// commit before go out. Then it is a task of its own: a transaction that makes a second request in the first one's microtask would be
/// over by the time a loop that polls many futures comes round.
fn begin<T: 'static>(
    work: impl Future<Output = Result<T, StorageError>> + 'static,
) -> impl Future<Output = Result<T, StorageError>> {
    let (done, result) = oneshot::channel();
    let mut work = Box::pin(async move { _ = done.send(work.await) });
    if work.as_mut().now_or_never().is_none() {
        spawn_local(work);
    }
    async move { result.await.unwrap_or_else(|_| Err(open::gone("the work was dropped"))) }
}

/// What the platform threw or reported, as the core understands it. Nothing has happened by it.
fn failed(why: JsValue) -> StorageError {
    let (name, detail) = match why.dyn_ref::<DomException>() {
        Some(exception) => (exception.name(), format!("{}: {}", exception.name(), exception.message())),
        None => (String::new(), format!("{why:?}")),
    };
    let kind = match name.as_str() {
        "QuotaExceededError" => StorageErrorKind::NoSpace,
        "AbortError" => StorageErrorKind::Aborted,
        "InvalidStateError" => StorageErrorKind::Gone,
        _ => StorageErrorKind::Broken,
    };
    StorageError { outcome: Outcome::Definite, kind, detail }
}
