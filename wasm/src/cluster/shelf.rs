//! A cluster's name has two sets of databases, so that an import is written beside what it replaces (decision 34).
//!
//! One more database, the pointer, says which of them is the cluster. It is there whenever both hold something:
//! it is made before an import writes, and removed last. Only who has the cluster's lock changes any of them.

use bytes::Bytes;
use ottla_core::{
    effect::{StorageError, StorageErrorKind, WriteOp},
    host::Storage,
};
use ottla_js::error::Refusal;

use super::{door::delete_all, options::SIZES};
use crate::idb::{Durability, IdbStorage};

/// The pointer has one of these files. With none it was made and never written, and says as little as one that is lost.
const FIRST: &str = "first";
const SECOND: &str = "second";

#[derive(Clone, Debug)]
pub struct Shelf {
    /// Has no dot, so that no database of another cluster is called as one of these.
    pub cluster: String,
    is_second: bool,
}

impl Shelf {
    pub fn first(cluster: &str) -> Self {
        Self { cluster: cluster.to_owned(), is_second: false }
    }

    /// The one that is the cluster, and its size.
    pub async fn current(cluster: &str) -> Result<(Self, Option<u16>), Refusal> {
        Self::find(cluster, Self::pointed_at(cluster).await?).await
    }

    /// The same one, for an import. W06: it is not opened without need, since another tab may block that.
    pub async fn replaced(cluster: &str) -> Result<Self, Refusal> {
        let first = Self::first(cluster);
        match Self::pointed_at(cluster).await? {
            Some(current) => Ok(current),
            None if first.other().size().await?.is_none() => Ok(first),
            None => Ok(Self::find(cluster, None).await?.0),
        }
    }

    /// Empties the one that is not pointed at, and gives the other. What cannot be removed is in nobody's way, and goes the next time.
    pub async fn tidy(cluster: &str) -> Result<Option<Self>, Refusal> {
        let Some(current) = Self::pointed_at(cluster).await? else { return Ok(None) };
        if delete_all(&current.other().in_any_size()).await.is_ok() && !current.is_second {
            let _ = IdbStorage::delete(&current.pointer()).await;
        }
        Ok(Some(current))
    }

    /// The one that is `named`, or else the one that holds something: a browser may lose the pointer as it may any database.
    pub async fn find(cluster: &str, named: Option<Self>) -> Result<(Self, Option<u16>), Refusal> {
        let is_named = named.is_some();
        let shelf = named.unwrap_or_else(|| Self::first(cluster));
        let size = shelf.size().await?;
        if !is_named
            && size.is_none()
            && let Some(size) = shelf.other().size().await?
        {
            return Ok((shelf.other(), Some(size)));
        }
        Ok((shelf, size))
    }

    async fn pointed_at(cluster: &str) -> Result<Option<Self>, Refusal> {
        let first = Self::first(cluster);
        let files =
            async { IdbStorage::open_existing(&first.pointer(), Durability::Relaxed).await?.list(String::new()).await };
        match files.await {
            Ok(files) => Ok(files.first().map(|found| Self { is_second: *found.file == *SECOND, ..first })),
            Err(why) if why.kind == StorageErrorKind::Missing => Ok(None),
            // To look for a database is to begin making it. Where those that are there open, only a missing one wants room.
            Err(why) if why.kind == StorageErrorKind::NoSpace && first.size().await?.is_some() => Ok(None),
            Err(why) => Err(match Refusal::of_opening(why) {
                // Other databases open, so this one is damaged. Both shelves may hold something: nobody guesses.
                refusal if refusal.code == "no-storage" && first.size().await.is_ok() => {
                    Refusal { code: "cannot-open", ..refusal }
                }
                refusal => refusal,
            }),
        }
    }

    /// Of the current one: the other, empty and ready to be filled.
    pub async fn spare(&self) -> Result<Self, StorageError> {
        let spare = self.other();
        delete_all(&spare.in_any_size()).await?;
        self.make_current().await?;
        Ok(spare)
    }

    /// One transaction, which a loss of power does not take back.
    pub async fn make_current(&self) -> Result<(), StorageError> {
        let (own, other) = if self.is_second { (SECOND, FIRST) } else { (FIRST, SECOND) };
        let put = WriteOp::Put { file: own.into(), bytes: Bytes::from_static(&[1]) };
        let ops = vec![WriteOp::Remove { file: other.into() }, put];
        IdbStorage::open(&self.pointer(), Durability::Strict).await?.commit(ops, true).await
    }

    /// How many brokers it has. `None`: it is empty.
    async fn size(&self) -> Result<Option<u16>, Refusal> {
        let mut trouble = None;
        // The usual size first: a database that is missing takes longest to look for.
        for &brokers in SIZES.iter().rev() {
            for database in self.databases(brokers) {
                match IdbStorage::is_there(&database).await {
                    Ok(true) => return Ok(Some(brokers)),
                    Ok(false) => {}
                    Err(why) => trouble = Some(why),
                }
            }
        }
        trouble.map_or(Ok(None), |why| Err(Refusal::of_opening(why)))
    }

    /// One for each broker, in the order of their ids.
    pub fn databases(&self, brokers: u16) -> Vec<String> {
        let stem = format!("ottla-{}{}", self.cluster, if self.is_second { ".b" } else { "" });
        match brokers {
            1 => vec![stem],
            _ => (1..=brokers).map(|broker| format!("{stem}.{broker}")).collect(),
        }
    }

    pub fn in_any_size(&self) -> Vec<String> {
        let mut databases = Vec::new();
        for brokers in SIZES {
            databases.append(&mut self.databases(brokers));
        }
        databases
    }

    fn other(&self) -> Self {
        Self { cluster: self.cluster.clone(), is_second: !self.is_second }
    }

    fn pointer(&self) -> String {
        format!("ottla-{}.shelf", self.cluster)
    }
}

/// Of the room that is kept back for a cluster, on whichever shelf it is.
pub fn reserve_name(cluster: &str) -> String {
    format!("ottla-{cluster}.room")
}

/// All that a cluster of this name can have.
pub fn all_database_names(cluster: &str) -> Vec<String> {
    let first = Shelf::first(cluster);
    let mut databases = vec![reserve_name(cluster), first.pointer()];
    databases.append(&mut first.in_any_size());
    databases.append(&mut first.other().in_any_size());
    databases
}
