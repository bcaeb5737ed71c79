//! The lock of a cluster, and its storage behind it: a database for each broker.

use std::time::Duration;

use ottla_core::{
    effect::{StorageError, StorageErrorKind},
    host::{MemoryStorage, Storage},
};
use ottla_js::error::Refusal;

use super::{
    home::{durability, let_go},
    options::{BROKERS, Open, SIZES, StartOptions, StorageKind, all_database_names, copy_name, database_names},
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

/// Storage that is ours.
#[derive(Debug)]
pub struct Opened {
    pub name: String,
    /// Of each broker, or why it cannot be opened.
    pub storages: Vec<Result<PageStorage, Refusal>>,
    /// `None`: nothing is shared.
    pub lock: Option<WebLock>,
}

/// Nobody else may open the cluster while it is held.
///
/// # Errors
/// `in-use`.
pub async fn lock(name: &str) -> Result<WebLock, Refusal> {
    lock_within(name, PATIENCE).await
}

async fn lock_within(name: &str, patience: Duration) -> Result<WebLock, Refusal> {
    let without = |_| Refusal::new("no-storage", "this page has no Web Locks, which keep two tabs apart");
    let lock = WebLock::take(&format!("ottla-cluster-{name}"), patience).await.map_err(without)?;
    lock.ok_or_else(|| Refusal::new("in-use", format!("`{name}` is open in another tab")))
}

pub(super) async fn open(options: &StartOptions) -> Result<Opened, Refusal> {
    let name = options.name.clone();
    if options.storage == StorageKind::Memory {
        let storages =
            (0..options.brokers.unwrap_or(BROKERS)).map(|_| Ok(PageStorage::Memory(MemoryStorage::default())));
        return Ok(Opened { name, storages: storages.collect(), lock: None });
    }
    let durability = durability(options);
    match options.open {
        Open::Exclusive => {
            let lock = lock(&name).await?;
            let brokers = options.check_size(size_of(&name).await?.or(options.brokers).unwrap_or(BROKERS))?;
            let storages = open_all(&database_names(&name, brokers), durability).await?;
            Ok(Opened { name, storages, lock: Some(lock) })
        }
        Open::ReadOnly => {
            let storages = snapshot(options).await?.into_iter().map(|memory| Ok(PageStorage::Memory(memory))).collect();
            Ok(Opened { name, storages, lock: None })
        }
        Open::Copy => {
            let sources = snapshot(options).await?;
            let (name, lock) = free_copy(&name).await?;
            let databases = database_names(&name, sources.len() as u16);
            if let Err(why) = fill_all(&databases, &sources).await {
                // What could not be removed is marked, and removed by its next start.
                let _ = delete_all(&databases).await;
                return Err(Refusal::of_opening(why));
            }
            Ok(Opened { name, storages: open_all(&databases, durability).await?, lock: Some(lock) })
        }
    }
}

/// How many brokers a cluster has. `None`: there is none of this name.
pub async fn size_of(name: &str) -> Result<Option<u16>, Refusal> {
    let mut trouble = None;
    for brokers in SIZES {
        for database in database_names(name, brokers) {
            match IdbStorage::is_there(&database).await {
                Ok(true) => return Ok(Some(brokers)),
                Ok(false) => {}
                Err(why) => trouble = Some(why),
            }
        }
    }
    trouble.map_or(Ok(None), |why| Err(Refusal::of_opening(why)))
}

async fn open_all(databases: &[String], durability: Durability) -> Result<Vec<Result<PageStorage, Refusal>>, Refusal> {
    together::try_all(databases.iter().map(|database| let_go(database))).await?;
    let opened = IdbStorage::open_all(databases, durability).await.map_err(Refusal::of_opening)?;
    Ok(opened.into_iter().map(|opened| opened.map(PageStorage::Idb).map_err(Refusal::of_opening)).collect())
}

pub async fn delete_all(databases: &[String]) -> Result<(), StorageError> {
    together::all(databases.iter().map(|name| IdbStorage::delete(name))).await.into_iter().collect()
}

/// Fills them as one: before the last is finished, none counts.
async fn fill_all(databases: &[String], sources: &[MemoryStorage]) -> Result<(), StorageError> {
    let targets = together::try_all(databases.iter().map(|name| IdbStorage::begin_filling(name))).await?;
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
    let brokers = options.check_size(size_of(name).await?.ok_or_else(missing)?)?;
    let databases = database_names(name, brokers);
    let sources = databases.iter().map(|name| IdbStorage::open_existing(name, Durability::Relaxed));
    let sources = most_of(together::all(sources).await)?;
    let read = async |source: Option<IdbStorage>| match source {
        Some(source) => in_memory(&source).await,
        None => Ok(MemoryStorage::default()),
    };
    together::try_all(sources.into_iter().map(read)).await.map_err(Refusal::of_opening)
}

/// The storage of every broker, of which fewer than half may be lost.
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
