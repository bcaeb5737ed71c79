//! The lock of a cluster, and its storage behind it: a database for each broker.

use std::{rc::Rc, time::Duration};

use ottla_core::{
    effect::{StorageError, StorageErrorKind},
    host::{MemoryStorage, Storage},
};
use ottla_js::error::Refusal;

use super::{
    home::{durability, let_go},
    options::{BROKERS, Open, StartOptions, StorageKind, copy_name},
    shelf::{Shelf, all_database_names},
};
use crate::{
    idb::{Durability, IdbStorage},
    lock::WebLock,
    storage::{PageStorage, fill, in_memory},
    together,
};

/// How long a page that was just reloaded may need to let go of its lock.
const PATIENCE: Duration = Duration::from_secs(1);
/// Of one cluster.
const COPIES_MAX: u32 = 100;
/// Of all brokers together. A module has 4 GiB at most, and ends where it asks for more.
const SNAPSHOT_BYTES_MAX: u64 = 3 << 30;

/// Storage that is ours.
#[derive(Debug)]
pub struct Opened {
    pub shelf: Shelf,
    /// Of each broker, or why it cannot be opened.
    pub storages: Vec<Result<PageStorage, Refusal>>,
    /// `None`: nothing is shared.
    pub lock: Option<Rc<WebLock>>,
}

/// What an import or a copy has written, and the lock under which it did.
#[derive(Clone, Debug)]
pub struct Staged {
    pub shelf: Shelf,
    pub lock: Rc<WebLock>,
}

/// Nobody else may open the cluster while it is held.
///
/// # Errors
/// `in-use`.
pub async fn lock(name: &str) -> Result<WebLock, Refusal> {
    lock_within(name, PATIENCE).await
}

async fn lock_within(name: &str, patience: Duration) -> Result<WebLock, Refusal> {
    let without = |_| Refusal::new("no-storage", "This page gets no Web Locks, which keep two tabs apart");
    let lock = WebLock::take(&format!("ottla-cluster-{name}"), patience).await.map_err(without)?;
    lock.ok_or_else(|| Refusal::new("in-use", format!("`{name}` is open in another tab")))
}

pub(super) async fn open(options: &StartOptions, staged: Option<Staged>) -> Result<Opened, Refusal> {
    let name = &options.name;
    if options.storage == StorageKind::Memory {
        let storages =
            (0..options.brokers.unwrap_or(BROKERS)).map(|_| Ok(PageStorage::Memory(MemoryStorage::default())));
        return Ok(Opened { shelf: Shelf::first(name), storages: storages.collect(), lock: None });
    }
    if options.open == Open::ReadOnly {
        let storages = snapshot(options).await?.into_iter().map(|memory| Ok(PageStorage::Memory(memory))).collect();
        return Ok(Opened { shelf: Shelf::first(name), storages, lock: None });
    }
    let (lock, named) = match staged {
        Some(Staged { shelf, lock }) => (lock, Some(shelf)),
        None => (Rc::new(lock(name).await?), Shelf::tidy(name).await?),
    };
    let (shelf, size) = Shelf::find(name, named).await?;
    let databases = shelf.databases(options.check_size(size.or(options.brokers).unwrap_or(BROKERS))?);
    together::all_ok(databases.iter().map(|database| let_go(database))).await?;
    let opened = IdbStorage::open_all(&databases, durability(options)).await.map_err(Refusal::of_opening)?;
    let storages = opened.into_iter().map(|opened| opened.map(PageStorage::Idb).map_err(Refusal::of_opening));
    Ok(Opened { shelf, storages: storages.collect(), lock: Some(lock) })
}

/// Writes a copy, where one is asked for. Whoever cannot start it is to `discard` it.
pub(super) async fn copy(options: &StartOptions) -> Result<Option<Staged>, Refusal> {
    if options.open != Open::Copy || options.storage == StorageKind::Memory {
        return Ok(None);
    }
    let sources = snapshot(options).await?;
    let (name, lock) = free_copy(&options.name).await?;
    let copy = Staged { shelf: Shelf::first(&name), lock: Rc::new(lock) };
    if let Err(why) = fill_all(&copy.shelf.databases(sources.len() as u16), &sources).await {
        discard(copy).await;
        return Err(Refusal::of_opening(why));
    }
    Ok(Some(copy))
}

/// It takes the original's room. What cannot be removed is listed if it is whole; else the next copy takes its place.
pub(super) async fn discard(copy: Staged) {
    let _ = delete_all(&copy.shelf.in_any_size()).await;
}

pub async fn delete_all(databases: &[String]) -> Result<(), StorageError> {
    together::all_ok(databases.iter().map(|name| IdbStorage::delete(name))).await.map(drop)
}

/// Fills them as one: before the last is finished, none counts.
async fn fill_all(databases: &[String], sources: &[MemoryStorage]) -> Result<(), StorageError> {
    let targets = together::all_ok(databases.iter().map(|name| IdbStorage::begin_filling(name))).await?;
    for (target, source) in targets.iter().zip(sources) {
        fill(target, source).await?;
    }
    for target in &targets {
        target.finish_filling().await?;
        target.close();
    }
    Ok(())
}

/// What each broker's database holds. They are read at almost the same moment: all that was acknowledged before is there,
/// and what was under way meanwhile is as after a loss of power.
async fn snapshot(options: &StartOptions) -> Result<Vec<MemoryStorage>, Refusal> {
    let name = &options.name;
    let missing = || Refusal::new("cannot-open", format!("there is no cluster `{name}`"));
    let (shelf, size) = Shelf::current(name).await?;
    let databases = shelf.databases(options.check_size(size.ok_or_else(missing)?)?);
    let sources = databases.iter().map(|name| IdbStorage::open_existing(name, Durability::Relaxed));
    let sources = most_of(together::all(sources).await)?;
    let bytes = sources.iter().flatten().map(IdbStorage::used).fold(0, u64::saturating_add);
    if bytes > SNAPSHOT_BYTES_MAX {
        return Err(Refusal::new("too-large", format!("`{name}` has {} MiB", bytes >> 20)));
    }
    let read = async |source: Option<IdbStorage>| match source {
        Some(source) => in_memory(&source).await,
        None => Ok(MemoryStorage::default()),
    };
    together::all_ok(sources.into_iter().map(read)).await.map_err(|why| Refusal::new("cannot-open", why.detail))
}

/// The storage of every broker, of which fewer than half may be lost. One that is there and cannot be read is not passed over:
/// it may have the only replica of something, which a copy would lack without a word.
pub(super) fn most_of<T>(opened: Vec<Result<T, StorageError>>) -> Result<Vec<Option<T>>, Refusal> {
    let has_most = opened.iter().flatten().count() * 2 > opened.len();
    let each = opened.into_iter().map(|opened| match opened {
        Err(why) if has_most && why.kind == StorageErrorKind::Missing => Ok(None),
        opened => opened.map(Some).map_err(Refusal::of_opening),
    });
    each.collect()
}

/// The first name for a copy that nothing is kept under.
async fn free_copy(name: &str) -> Result<(String, WebLock), Refusal> {
    for number in 1..=COPIES_MAX {
        let name = copy_name(name, number);
        let lock = match lock_within(&name, Duration::from_millis(100)).await {
            Err(why) if why.code == "in-use" => continue,
            lock => lock?,
        };
        if is_free(&name).await? {
            // What a copy of another size has left would be taken for the new one.
            delete_all(&all_database_names(&name)).await.map_err(Refusal::of_opening)?;
            return Ok((name, lock));
        }
    }
    Err(Refusal::new("exists", format!("there are {COPIES_MAX} copies of `{name}`")))
}

async fn is_free(name: &str) -> Result<bool, Refusal> {
    for database in all_database_names(name) {
        match IdbStorage::open_existing(&database, Durability::Relaxed).await {
            Err(why) if why.kind == StorageErrorKind::Missing => {}
            Err(why) => return Err(Refusal::of_opening(why)),
            Ok(there) => {
                let is_empty = there.list(String::new()).await.is_ok_and(|files| files.is_empty());
                there.close();
                if !is_empty {
                    return Ok(false);
                }
            }
        }
    }
    Ok(true)
}
