//! Room that is kept back for the cluster itself.
//!
//! All its databases share one quota. Once that is reached every log dir is read-only, the metadata log's too, so that
//! nobody could even decide to delete a topic. A database of nothing is given up then, with which the brokers come back;
//! records are refused until it is there again. A broker on its own keeps such room in its log dir.

use std::{
    cell::{Cell, RefCell},
    rc::{Rc, Weak},
    time::Duration,
};

use bytes::Bytes;
use futures::{
    FutureExt,
    channel::oneshot,
    future::{Shared, join_all},
};
use gloo_timers::future::sleep;
use ottla_core::{
    effect::{StorageError, StorageErrorKind, WriteOp},
    error::ErrorCode,
    host::Storage,
    rng::Rng,
};
use ottla_js::error::Refusal;

use super::{Inner, seat::Seat};
use crate::{
    broker::Figures,
    idb::{Durability, IdbStorage},
};

/// More than what the brokers write before they take appends again.
const BYTES: usize = 1024 * 1024;
const FILE: &str = "room";
const LOOK: Duration = Duration::from_secs(1);
/// Looks after which room is tried for though nothing here made any.
const LOOKS: u32 = 30;

/// Done when room has run out.
pub type Full = Shared<oneshot::Receiver<()>>;

#[derive(Debug)]
pub struct Reserve {
    database: String,
    /// `None`: it is given up.
    kept: RefCell<Option<(oneshot::Sender<()>, Full)>>,
    /// Bytes of the brokers when it was given up, and looks since the last try.
    used: Cell<u64>,
    looks: Cell<u32>,
}

impl Reserve {
    pub fn new(database: String) -> Self {
        Self { database, kept: RefCell::new(Some(fresh())), used: Cell::new(0), looks: Cell::new(0) }
    }

    /// # Errors
    /// `KAFKA_STORAGE_ERROR` while it is given up.
    pub fn full(&self) -> Result<Full, Refusal> {
        let detail = || Some("no room is left in the browser's storage".to_owned());
        let kept = self.kept.borrow().as_ref().map(|(_, full)| full.clone());
        kept.ok_or_else(|| Refusal::kafka(ErrorCode::KafkaStorageError, detail()))
    }

    /// Only want of room refuses records. Where the browser fails in another way, the cluster runs with what is there of it.
    pub async fn make(&self) {
        if self.keep().await.is_err_and(|why| why.kind == StorageErrorKind::NoSpace) {
            self.give_up(0).await;
        }
    }

    async fn keep(&self) -> Result<(), StorageError> {
        let storage = IdbStorage::open(&self.database, Durability::Relaxed).await?;
        let at = storage.used();
        let kept = match at < BYTES as u64 {
            false => Ok(()),
            true => {
                // Browsers compress what they keep: zeros would take no room.
                let mut rng = Rng::new(1);
                let noise: Bytes = (at..BYTES as u64).map(|_| rng.next_u64() as u8).collect();
                storage.commit(vec![WriteOp::Append { file: FILE.into(), at, bytes: noise.into() }], false).await
            }
        };
        storage.close();
        kept
    }

    async fn look(&self, seats: &[Rc<Seat>]) {
        let figures = join_all(seats.iter().map(|seat| seat.figures())).await;
        let is_full = figures.iter().any(Figures::is_out_of_room);
        let used = figures.iter().map(|dir| dir.stored_bytes as u64).sum();
        let is_kept = self.kept.borrow().is_some();
        if is_kept && is_full {
            self.give_up(used).await;
        } else if !is_kept && !is_full {
            self.looks.set(self.looks.get() + 1);
            if (used < self.used.get() || self.looks.get() >= LOOKS) && self.keep().await.is_ok() {
                self.kept.replace(Some(fresh()));
            } else if self.looks.get() >= LOOKS {
                self.looks.set(0);
            }
        }
    }

    async fn give_up(&self, used: u64) {
        if let Some((tell, _)) = self.kept.take() {
            let _ = tell.send(());
        }
        (_, _) = (self.used.replace(used), self.looks.replace(0));
        // What cannot be removed makes no room: the brokers look again by themselves.
        let _ = IdbStorage::delete(&self.database).await;
    }
}

fn fresh() -> (oneshot::Sender<()>, Full) {
    let (tell, full) = oneshot::channel();
    (tell, full.shared())
}

/// Looks after the reserve for as long as the cluster runs.
pub async fn watch(inner: Weak<Inner>) {
    loop {
        sleep(LOOK).await;
        let Some(inner) = inner.upgrade() else { return };
        let (Some(reserve), Ok(seats)) = (&inner.reserve, inner.seats()) else { return };
        reserve.look(&seats).await;
    }
}
