//! Brokers that end and start again while their cluster goes on.
//!
//! Orders may overlap, and the last one counts: a broker that is told to end while it starts does not come up.
//!
//! One whose log dir went offline is started again by itself, over the database as it is then. It serves only if that
//! holds what the last one knew to be committed: a database that was emptied or replaced meanwhile (evicted, "Clear site
//! data", deleted in another tab) is never gone on with. Where most of them are, the cluster is gone.

use std::rc::{Rc, Weak};

use futures::{channel::oneshot, lock::MutexGuard};
use ottla_core::{effect::StorageErrorKind, ids::BrokerId};
use ottla_js::error::Refusal;
use wasm_bindgen_futures::spawn_local;

use super::{Cluster, Inner, Progress, Told, seat::Seat};
use crate::{
    broker::{Question, Troubles},
    idb::IdbStorage,
    together,
};

/// A dir that goes offline again so soon is left to the page: milliseconds.
const AGAIN: f64 = 10_000.0;

impl Cluster {
    /// Ends a broker mid-air. Its cluster goes on without it.
    pub fn kill_broker(&self, id: i32) -> Result<(), Refusal> {
        let seat = self.0.seat(id)?;
        seat.dismiss();
        seat.end();
        self.steer_client()
    }

    /// A clean shutdown of one broker: others lead first what it leads, where they can.
    pub async fn stop_broker(&self, id: i32) -> Result<(), Refusal> {
        let seat = self.0.seat(id)?;
        seat.dismiss();
        // Refused only by one that has ended in another way.
        let _ = seat.ask(Question::Stop { with_all: false }).await;
        seat.end();
        // The cluster may have ended meanwhile.
        self.steer_client().or(Ok(()))
    }

    /// A new process over what the last one left.
    pub async fn start_broker(&self, id: i32) -> Result<(), Refusal> {
        let seat = self.0.seat(id)?;
        self.check_not_stopping()?;
        if seat.is_running() {
            let how = if seat.is_dismissed.get() { "has not stopped yet" } else { "runs" };
            return Err(Refusal::invalid(format!("broker {id} {how}")));
        }
        seat.is_dismissed.set(false);
        let starting = seat.starting.lock().await;
        match seat.is_running() {
            // By a start that was under way.
            true => Ok(()),
            false => self.start_holding(&seat, starting).await,
        }
    }

    /// Starts every broker again whose log dir is offline, or would be at its next write.
    pub async fn reopen(&self) -> Result<(), Refusal> {
        self.check_not_gone()?;
        let seats = self.0.seats()?;
        // Together: none of them serves before there are enough to elect a controller. Each goes on where another fails.
        let reopened = seats.into_iter().map(|seat| {
            let (cluster, (tell, told)) = (Self(Rc::clone(&self.0)), oneshot::channel());
            spawn_local(async move { _ = tell.send(cluster.reopen_seat(&seat).await) });
            async { told.await.map_err(|oneshot::Canceled| Refusal::closed())? }
        });
        together::try_all(reopened).await.map(|_| ())
    }

    async fn reopen_seat(&self, seat: &Rc<Seat>) -> Result<(), Refusal> {
        let starting = seat.starting.lock().await;
        let figures = seat.figures().await;
        match figures.log_dir == "offline" || figures.is_closed && seat.is_running() || seat.trouble.borrow().is_some()
        {
            true => {
                self.check_not_stopping()?;
                seat.is_dismissed.set(false);
                self.start_holding(seat, starting).await
            }
            false => Ok(()),
        }
    }

    async fn start_holding(&self, seat: &Rc<Seat>, starting: MutexGuard<'_, ()>) -> Result<(), Refusal> {
        self.check_not_gone()?;
        self.check_wanted(seat)?;
        // Recovery writes, and goes on where the cluster ends meanwhile: nobody else may have the database before it is over.
        let _lock = self.0.running()?.lock.clone();
        seat.started.set(self.0.home.world.clock.millis());
        let started = self.start_in(seat).await;
        drop(starting);
        self.steer_client()?;
        if let Err(why) = &started {
            self.check_wanted(seat)?;
            seat.trouble.replace(Some(why.clone()));
        }
        started
    }

    async fn start_in(&self, seat: &Rc<Seat>) -> Result<(), Refusal> {
        let home = &self.0.home;
        let committed = seat.committed().await;
        // Counted before they go with it.
        seat.figures().await;
        seat.end();
        self.steer_client()?;
        let storage = match home.storage(seat).await {
            Err(why) if why.kind == StorageErrorKind::Missing => return Err(self.lose(seat, why.detail).await),
            opened => opened.map_err(Refusal::of_opening)?,
        };
        let on_recovery = Progress::new(1, &home.listener).of(0);
        let (process, found) = home.start(seat.id, storage, &[], on_recovery).await?;
        let missing = committed.zip(found.as_ref()).and_then(|(committed, found)| committed.missing_in(found));
        // The recovery of one that was refused has written an epoch, which would pass.
        if let Some(missing) = missing.or(seat.is_lost.get().then(|| "the database was emptied".to_owned())) {
            return Err(self.lose(seat, missing).await);
        }
        // Wanted or not: it is this one that knows what the next has to find.
        seat.take(process, found);
        self.check_wanted(seat).inspect_err(|_| seat.end())?;
        // A new process is held by nobody; the disk and the clock are the ones that it had.
        let troubles = Troubles { is_paused: false, ..seat.troubles.get() };
        self.set_troubles(seat, troubles)?;
        if troubles != Troubles::default() {
            seat.ask(Question::Suffer(troubles)).await?;
        }
        self.serve(seat).await
    }

    /// Waits until clients are let in, and sees to it that a log dir that goes offline is opened again.
    pub(super) async fn serve(&self, seat: &Rc<Seat>) -> Result<(), Refusal> {
        let offline = seat.ask(Question::Offline);
        watch(Rc::downgrade(&self.0), Rc::downgrade(seat), offline);
        let Err(why) = seat.ask(Question::Ready).await else { return Ok(()) };
        if is_fatal(&why) {
            seat.fail(why.clone());
        }
        // Where `watch` has heard it first, all that is heard here is that its Worker was ended.
        Err(seat.trouble.borrow().clone().unwrap_or(why))
    }

    fn fail(&self, seat: &Seat, why: Refusal) {
        seat.fail(why);
        // Refused only where the cluster has ended.
        let _ = self.steer_client();
    }

    fn check_wanted(&self, seat: &Seat) -> Result<(), Refusal> {
        self.check_not_stopping()?;
        match seat.is_dismissed.get() {
            true => Err(Refusal::new("aborted", format!("broker {} was told to end before it served", seat.id))),
            false => Ok(()),
        }
    }

    /// A broker that is started or paused now would keep the cluster from its clean end.
    pub(super) fn check_not_stopping(&self) -> Result<(), Refusal> {
        if self.0.running()?.is_stopping.get() { Err(Refusal::closed()) } else { Ok(()) }
    }

    pub(super) fn check_not_gone(&self) -> Result<(), Refusal> {
        self.0.gone.borrow().as_ref().map_or(Ok(()), |why| Err(Refusal::new("gone", why.clone())))
    }

    /// What a broker kept is not there. The others have it too, unless most of them lost theirs as well.
    async fn lose(&self, seat: &Rc<Seat>, why: String) -> Refusal {
        seat.is_lost.set(true);
        let seats = self.0.seats().unwrap_or_default();
        let is_lost = async |other: &Rc<Seat>| {
            let database = self.0.home.database(other.id);
            other.is_lost.get() || other.memory.is_none() && matches!(IdbStorage::is_there(&database).await, Ok(false))
        };
        let lost = together::all(seats.iter().map(is_lost)).await.into_iter().filter(|is_lost| *is_lost).count();
        // Each broker finds out for itself. The cluster has one end.
        if lost * 2 > seats.len() && self.0.gone.replace(Some(why.clone())).is_none() {
            self.0.home.listener.on_gone(&why);
        }
        Refusal::new("gone", why)
    }
}

impl Inner {
    pub(super) fn seat(&self, id: i32) -> Result<Rc<Seat>, Refusal> {
        let seat = self.seats()?.into_iter().find(|seat| seat.id == BrokerId(id));
        seat.ok_or_else(|| Refusal::invalid(format!("there is no broker {id}")))
    }
}

/// It cannot go on with what its log dir holds, and the next one would find the same.
fn is_fatal(why: &Refusal) -> bool {
    why.code == "cannot-open"
}

/// Starts a broker again once its log dir is offline, or its Worker has stopped at a bug; once, and not if that was tried a
/// moment ago.
fn watch(inner: Weak<Inner>, seat: Weak<Seat>, offline: impl Future<Output = Told> + 'static) {
    let run = seat.upgrade().map(|seat| seat.run.get());
    spawn_local(async move {
        let told = offline.await;
        let (Some(cluster), Some(seat)) = (inner.upgrade().map(Cluster), seat.upgrade()) else { return };
        if Some(seat.run.get()) != run || !seat.is_running() || seat.is_dismissed.get() {
            return;
        }
        match told {
            Ok(why) if why.is_undefined() => return,
            Ok(_) => {}
            Err(why) if is_fatal(&why) => return cluster.fail(&seat, why),
            // Its Worker is gone, which nothing else here would know.
            Err(why) => cluster.fail(&seat, why),
        }
        if cluster.0.home.world.clock.millis() - seat.started.get() > AGAIN
            && let Some(starting) = seat.starting.try_lock()
        {
            // What kept it from opening is in the status; the page may ask again.
            let _ = cluster.start_holding(&seat, starting).await;
        }
    });
}
