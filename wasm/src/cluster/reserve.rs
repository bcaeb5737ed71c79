//! Room that is kept back for the cluster itself, and how the cluster comes by it.
//!
//! All its databases share one quota. Once that is reached every log dir is read-only, the metadata log's too, so that
//! nobody could even decide to delete a topic. A database of nothing is given up then, with which the brokers come back;
//! records are refused until it is there again. A broker on its own keeps such room in its log dir.
//!
//! Where brokers stay without room though some was made, their databases rest (`idb/rest.rs`). When each is due, `room.rs` says.

use std::{
    cell::RefCell,
    rc::{Rc, Weak},
};

use futures::{FutureExt, channel::oneshot, future::Shared};
use gloo_timers::future::sleep;
use ottla_core::{
    effect::{StorageError, StorageErrorKind, WriteOp},
    error::ErrorCode,
    host::Storage,
    rng::noise,
};
use ottla_js::error::Refusal;

use super::{
    Inner, door,
    room::{BYTES, Keeping, LOOK, Next, Pace, Standing, Step},
    seat::Seat,
    shelf::reserve_name,
};
use crate::{
    broker::{Figures, Question},
    idb::{Durability, IdbStorage, REST},
    together,
};

const FILE: &str = "room";

/// Done when room has run out.
pub type Full = Shared<oneshot::Receiver<()>>;

#[derive(Debug)]
pub struct Reserve {
    database: String,
    keeping: RefCell<Keeping>,
    /// `None`: it is given up.
    full: RefCell<Option<(oneshot::Sender<()>, Full)>>,
}

impl Reserve {
    pub fn new(cluster: &str) -> Self {
        Self { database: reserve_name(cluster), keeping: Keeping::new(BYTES).into(), full: Some(fresh()).into() }
    }

    /// # Errors
    /// `KAFKA_STORAGE_ERROR` while it is given up.
    pub fn full(&self) -> Result<Full, Refusal> {
        let detail = || Some("no room is left in the browser's storage".to_owned());
        let kept = self.full.borrow().as_ref().map(|(_, full)| full.clone());
        kept.ok_or_else(|| Refusal::kafka(ErrorCode::KafkaStorageError, detail()))
    }

    /// Only want of room refuses records. Where the browser fails in another way, the cluster runs with what is there of it.
    pub async fn make(&self, seats: &[Rc<Seat>]) {
        let now = standing(seats).await;
        self.keeping.replace(Keeping::new(now.due()));
        if self.keep(now.due()).await.is_err_and(|why| why.kind == StorageErrorKind::NoSpace) {
            self.look(Standing { is_full: true, ..now }).await;
        }
    }

    async fn keep(&self, bytes: u64) -> Result<(), StorageError> {
        let storage = IdbStorage::open(&self.database, Durability::Relaxed).await?;
        let op = match storage.used() {
            at if at < bytes => WriteOp::Append { file: FILE.into(), at, bytes: noise(bytes - at).into() },
            _ => WriteOp::Truncate { file: FILE.into(), len: bytes },
        };
        let kept = storage.commit(vec![op], false).await;
        storage.close();
        kept
    }

    async fn look(&self, now: Standing) {
        let Some(step) = self.keeping.borrow_mut().on_look(now) else { return };
        match step {
            Step::Resize(bytes) => drop(self.keep(bytes).await),
            Step::GiveUp => {
                if let Some((tell, _)) = self.full.take() {
                    let _ = tell.send(());
                }
                // What cannot be removed makes no room: the brokers look again by themselves.
                let _ = IdbStorage::delete(&self.database).await;
            }
            Step::Regain(bytes) => {
                if self.keep(bytes).await.is_ok() {
                    self.keeping.borrow_mut().on_regained(bytes);
                    self.full.replace(Some(fresh()));
                }
            }
        }
    }
}

fn fresh() -> (oneshot::Sender<()>, Full) {
    let (tell, full) = oneshot::channel();
    (tell, full.shared())
}

async fn standing(seats: &[Rc<Seat>]) -> Standing {
    let figures = together::all(seats.iter().map(|seat| seat.figures())).await;
    let used = figures.iter().map(|dir| dir.stored_bytes as u64).sum();
    Standing { used, is_full: figures.iter().any(Figures::is_out_of_room) }
}

/// Others have filled the quota while the cluster was closed. The room was kept for this, too. `rests`: giving it up has
/// not helped at once.
pub async fn give_up_to_start(cluster: &str, rests: bool) -> Result<(), Refusal> {
    let _lock = door::lock(cluster).await?;
    IdbStorage::delete(&reserve_name(cluster)).await?;
    if rests {
        sleep(REST).await;
    }
    Ok(())
}

/// Looks after the cluster's room for as long as it runs.
pub async fn watch(inner: Weak<Inner>) {
    let (mut pace, mut after) = (Pace::default(), LOOK);
    loop {
        sleep(after).await;
        let Some(inner) = inner.upgrade() else { return };
        let Ok(seats) = inner.seats() else { return };
        let now = standing(&seats).await;
        // It may have ended meanwhile, and be deleted or another tab's.
        if inner.running().is_err() {
            return;
        }
        if let Some(reserve) = &inner.reserve {
            reserve.look(now).await;
        }
        let is_wanting = now.is_full || inner.reserve.as_ref().is_some_and(|reserve| reserve.full().is_err());
        after = match pace.on_look(now.used, is_wanting) {
            Next::LookAfter(after) => after,
            Next::Rest => {
                together::all(seats.iter().map(|seat| seat.ask(Question::Rest))).await;
                // The reserve's database stays closed meanwhile, too.
                REST + LOOK
            }
        };
    }
}
