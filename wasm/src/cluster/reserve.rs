//! Room that is kept back for the cluster itself, and how the cluster comes by it.
//!
//! All its databases share one quota. Once that is reached every log dir is read-only, the metadata log's too, so that
//! nobody could even decide to delete a topic. A database of nothing is given up then, with which the brokers come back;
//! records are refused until it is there again. A broker on its own keeps such room in its log dir.
//!
//! Where brokers stay without room though some was made, their databases rest (`idb/rest.rs`).

use std::{
    cell::{Cell, RefCell},
    rc::{Rc, Weak},
    time::Duration,
};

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
    log::dir::ballast,
};
use ottla_js::error::Refusal;

use super::{Inner, door, options::reserve_name, seat::Seat};
use crate::{
    broker::{Figures, Question},
    idb::{Durability, IdbStorage, REST},
};

/// The least, and the step: more than what the brokers write before they take appends again.
const BYTES: u64 = 1024 * 1024;
/// It is half of what the brokers hold, up to this. Chromium's files were seen to take up to a third more than that, and up to
/// 13 MB more, beside what was removed and not yet handed back.
const BYTES_MAX: u64 = 24 * BYTES;
const FILE: &str = "room";
const LOOK: Duration = Duration::from_secs(1);
/// While the cluster grows, or the reserve would be behind.
const LOOK_SOON: Duration = Duration::from_millis(100);
/// Looks after which room is tried for though nothing here made any.
const LOOKS: u32 = 30;

/// Done when room has run out.
pub type Full = Shared<oneshot::Receiver<()>>;

#[derive(Debug)]
pub struct Reserve {
    database: String,
    /// `None`: it is given up.
    kept: RefCell<Option<(oneshot::Sender<()>, Full)>>,
    /// What it had, or was to have, when it was last looked after.
    bytes: Cell<u64>,
    /// Bytes of the brokers when it was given up, and looks since it was last made, given up or tried for.
    used: Cell<u64>,
    looks: Cell<u32>,
}

impl Reserve {
    pub fn new(cluster: &str) -> Self {
        let (database, kept) = (reserve_name(cluster), RefCell::new(Some(fresh())));
        Self { database, kept, bytes: Cell::new(BYTES), used: Cell::new(0), looks: Cell::new(0) }
    }

    /// # Errors
    /// `KAFKA_STORAGE_ERROR` while it is given up.
    pub fn full(&self) -> Result<Full, Refusal> {
        let detail = || Some("no room is left in the browser's storage".to_owned());
        let kept = self.kept.borrow().as_ref().map(|(_, full)| full.clone());
        kept.ok_or_else(|| Refusal::kafka(ErrorCode::KafkaStorageError, detail()))
    }

    /// Only want of room refuses records. Where the browser fails in another way, the cluster runs with what is there of it.
    pub async fn make(&self, seats: &[Rc<Seat>]) {
        let used = Standing::of(seats).await.used;
        self.bytes.set(due(used));
        if self.keep(due(used)).await.is_err_and(|why| why.kind == StorageErrorKind::NoSpace) {
            self.give_up(used).await;
        }
    }

    async fn keep(&self, bytes: u64) -> Result<(), StorageError> {
        let storage = IdbStorage::open(&self.database, Durability::Relaxed).await?;
        let op = match storage.used() {
            at if at < bytes => WriteOp::Append { file: FILE.into(), at, bytes: ballast(bytes - at).into() },
            _ => WriteOp::Truncate { file: FILE.into(), len: bytes },
        };
        let kept = storage.commit(vec![op], false).await;
        storage.close();
        kept
    }

    async fn look(&self, Standing { used, is_full }: Standing) {
        let is_kept = self.kept.borrow().is_some();
        self.looks.set(self.looks.get().saturating_add(1));
        if is_kept && is_full {
            self.give_up(used).await;
        } else if is_kept && self.bytes.replace(due(used)) != due(used) {
            // Where that fails the brokers are the next to be refused.
            let _ = self.keep(due(used)).await;
        } else if !is_kept && !is_full {
            let is_due = used < self.used.get() || self.looks.get() >= LOOKS;
            if is_due && self.keep(due(used)).await.is_ok() {
                self.bytes.set(due(used));
                self.looks.set(0);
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
        // Where it was made again too early, what was removed before still counts.
        if used + BYTES > self.used.get() || self.looks.get() >= LOOKS {
            self.used.set(used);
        }
        self.looks.set(0);
        // What cannot be removed makes no room: the brokers look again by themselves.
        let _ = IdbStorage::delete(&self.database).await;
    }
}

fn due(used: u64) -> u64 {
    (used / 2 / BYTES * BYTES).clamp(BYTES, BYTES_MAX)
}

fn fresh() -> (oneshot::Sender<()>, Full) {
    let (tell, full) = oneshot::channel();
    (tell, full.shared())
}

/// Of all brokers together.
#[derive(Clone, Copy, Debug, Default)]
struct Standing {
    used: u64,
    is_full: bool,
}

impl Standing {
    async fn of(seats: &[Rc<Seat>]) -> Self {
        let figures = join_all(seats.iter().map(|seat| seat.figures())).await;
        let used = figures.iter().map(|dir| dir.stored_bytes as u64).sum();
        Self { used, is_full: figures.iter().any(Figures::is_out_of_room) }
    }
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

/// When databases rest. Chromium takes several before it has handed back what was removed, so they come soon after room has run
/// out or was made, and then ever more seldom.
#[derive(Debug, Default)]
struct Rests {
    taken: u32,
    looks: u32,
}

impl Rests {
    fn is_due(&mut self) -> bool {
        self.looks += 1;
        let is_due = self.looks > (self.taken * self.taken / 8).clamp(1, LOOKS);
        if is_due {
            (self.taken, self.looks) = (LOOKS.min(self.taken + 1), 0);
        }
        is_due
    }
}

/// Looks after the cluster's room for as long as it runs.
pub async fn watch(inner: Weak<Inner>) {
    let (mut before, mut look, mut rests) = (Standing::default(), LOOK, Rests::default());
    loop {
        sleep(look).await;
        let Some(inner) = inner.upgrade() else { return };
        let Ok(seats) = inner.seats() else { return };
        let now = Standing::of(&seats).await;
        if let Some(reserve) = &inner.reserve {
            reserve.look(now).await;
        }
        let is_wanting = now.is_full || inner.reserve.as_ref().is_some_and(|reserve| reserve.full().is_err());
        if !is_wanting || now.used + BYTES < before.used {
            rests = Rests::default();
        } else if rests.is_due() {
            join_all(seats.iter().map(|seat| seat.ask(Question::Rest))).await;
            // The reserve's database stays closed meanwhile, too.
            sleep(REST).await;
        }
        look = if !is_wanting && now.used > before.used + BYTES / 8 { LOOK_SOON } else { LOOK };
        before = now;
    }
}
