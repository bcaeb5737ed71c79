//! A live cluster: its lock, its storage, its brokers, and the page's client.
//!
//! ```text
//! lock ──▶ databases ──▶ recovery ──▶ a quorum ──▶ serving ──stop──▶ ended
//!                                                   │    ▲
//!            a broker is killed, its log dir fails ─┘    └── started again, and it holds what memory knows was committed
//!                                    └── it does not: gone
//! ```

mod calls;
mod chaos;
mod door;
mod emptied;
mod groups;
mod home;
mod life;
mod options;
mod overdrawn;
mod process;
mod reserve;
pub mod room;
mod seat;
mod shelf;
mod topics;
mod view;

use std::{
    cell::{Cell, Ref, RefCell},
    pin::pin,
    rc::Rc,
};

use futures::future::{Either, select};
use gloo_timers::future::sleep;
use js_sys::Promise;
use ottla_core::{effect::Address, ids::BrokerId};
use ottla_js::error::Refusal;
use wasm_bindgen::JsValue;
use wasm_bindgen_futures::spawn_local;
use web_sys::MessagePort;

pub use door::{Opened, Staged, delete_all, lock};
pub use home::{Place, start_apart};
pub use options::{BROKERS, Open, SIZES, StartOptions, StorageKind, Workers, check_cluster_name};
pub use shelf::{Shelf, all_database_names};

pub use crate::broker::Told;
use crate::{
    broker::{OnRecovery, Question},
    channel::{Fault, Wire},
    client::PageClient,
    lock::WebLock,
    storage::PageStorage,
    together,
    world::World,
};
use home::{Home, client_address};
use reserve::Reserve;
use seat::Seat;

/// Tries to start without room, between which the browser tidies up.
const STARTS_MAX: u32 = 8;
/// Looks in a row at brokers without room before a try is given up: what their log dirs keep back may do.
const LOOKS_WITHOUT_ROOM: u32 = 10;

/// What the page wants to hear of.
pub trait Listener {
    fn on_recovery(&self, done: u64, total: u64);
    /// What is in storage is not what was committed. Nothing is served.
    fn on_gone(&self, why: &str);
    /// Starts a broker in a Worker of its own, whose way to the router here is `port`: kept with an `Elsewhere` once its
    /// recovery is over.
    fn launch(&self, _place: &JsValue, _port: MessagePort, _on_recovery: OnRecovery) -> Promise {
        Promise::reject(&Refusal::new("no-engine", "there are no Workers here").into())
    }
}

/// Clones are handles of the same one.
#[derive(Clone)]
pub struct Cluster(Rc<Inner>);

struct Inner {
    home: Home,
    /// `None`: ended.
    running: RefCell<Option<Running>>,
    began: f64,
    /// `None`: a broker on its own, or memory.
    reserve: Option<Reserve>,
    /// Why it can never serve again.
    gone: RefCell<Option<String>>,
    /// Where raw connections go, one after the other.
    next_seat: Cell<usize>,
    /// From whom to whom something is wrong.
    links: RefCell<Vec<(BrokerId, BrokerId, Fault)>>,
}

struct Running {
    client: Rc<PageClient>,
    seats: Vec<Rc<Seat>>,
    is_stopping: Cell<bool>,
    lock: Option<Rc<WebLock>>,
}

impl Cluster {
    /// Opens a cluster, which is made where it is missing, and waits until its brokers serve and give what was acknowledged.
    /// One that cannot does not keep the others from it.
    pub async fn start(options: StartOptions, listener: Rc<dyn Listener>) -> Result<Self, Refusal> {
        options.check()?;
        let copy = door::copy(&options).await?;
        let mut tries = 1;
        loop {
            match Self::open(options.clone(), Rc::clone(&listener), copy.clone()).await {
                Err(why) if why.code == "no-room" && options.open == Open::Exclusive && tries < STARTS_MAX => {
                    reserve::give_up_to_start(&options.name, tries > 1).await.map_err(|_| why)?;
                }
                Err(why) => {
                    if let Some(copy) = copy {
                        door::discard(copy).await;
                    }
                    return Err(why);
                }
                Ok(cluster) => {
                    cluster.keep_room().await;
                    cluster.dismiss_members().await;
                    return Ok(cluster);
                }
            }
            tries += 1;
        }
    }

    pub(crate) async fn open(
        options: StartOptions,
        listener: Rc<dyn Listener>,
        staged: Option<Staged>,
    ) -> Result<Self, Refusal> {
        let world = World::new().map_err(|why| Refusal::new("no-engine", format!("{why:?}")))?;
        let Opened { shelf, storages, lock } = door::open(&options, staged).await?;
        let (brokers, cluster_id) = (storages.len() as u16, home::cluster_id(&storages).await);
        let emptied = emptied::find(&storages).await?;
        let mut home = Home { world, options, shelf, brokers, cluster_id, listener };
        let progress = Progress::new(storages.len(), &home.listener);
        let starting = storages.into_iter().zip(1..).map(async |(storage, id)| {
            let seat = Seat::new(BrokerId(id), storage.as_ref().ok().and_then(PageStorage::as_memory));
            let started = match storage {
                Ok(storage) => home.start(seat.id, storage, &emptied, progress.of(id as usize - 1)).await,
                Err(why) => Err(why),
            };
            match started {
                Ok((process, found)) => seat.take(process, found),
                Err(why) => drop(seat.trouble.replace(Some(why))),
            }
            Rc::new(seat)
        });
        let seats = together::all(starting).await;
        check_enough(&seats, &emptied)?;
        home.cluster_id = seats.iter().find_map(|seat| seat.cluster_id()).unwrap_or(home.cluster_id);
        let client =
            Rc::new(PageClient::start(&home.world, seats.iter().map(|seat| client_address(seat.id)).collect()));
        let inner = Inner {
            reserve: (lock.is_some() && brokers > 1).then(|| Reserve::new(&home.shelf.cluster)),
            running: RefCell::new(Some(Running { client, seats: seats.clone(), is_stopping: Cell::new(false), lock })),
            began: home.world.clock.millis(),
            home,
            gone: RefCell::new(None),
            next_seat: Cell::new(0),
            links: RefCell::default(),
        };
        let cluster = Self(Rc::new(inner));
        // After each, since the last one would wait for a quorum for ever.
        let check = |_| check_enough(&seats, &emptied);
        let serving = seats.iter().map(async |seat| cluster.serve(seat).await.or_else(check));
        let served = match select(pin!(together::try_all(serving)), pin!(obstacle(&seats, &emptied))).await {
            Either::Left((served, _)) => served,
            Either::Right((why, _)) => Err(why),
        };
        served.inspect_err(|_| cluster.kill())?;
        together::all(seats.iter().map(|seat| seat.ask(Question::Settled))).await;
        Ok(cluster)
    }

    /// Last, since the brokers need room to start; and before anybody may write, who could take it.
    async fn keep_room(&self) {
        if let (Some(reserve), Ok(seats)) = (&self.0.reserve, self.0.seats()) {
            reserve.make(&seats).await;
        }
        if !self.is_in_memory() && !self.is_read_only() {
            spawn_local(reserve::watch(Rc::downgrade(&self.0)));
        }
    }

    /// One that was imported becomes the cluster of its name, or else ends. Nobody may write to it before.
    pub(crate) async fn take_over(&self) -> Result<(), Refusal> {
        let _lock = self.0.running()?.lock.clone();
        let switched = self.0.home.shelf.make_current().await.inspect_err(|_| self.kill());
        // By what the pointer says: a transaction that has failed may have been committed all the same.
        let _ = Shelf::tidy(self.name()).await;
        switched.map_err(Refusal::of_opening)?;
        if self.0.reserve.is_none() {
            // It was kept for the brokers that were replaced.
            let _ = delete_all(&[shelf::reserve_name(self.name())]).await;
        }
        self.keep_room().await;
        self.dismiss_members().await;
        Ok(())
    }

    pub fn name(&self) -> &str {
        &self.0.home.shelf.cluster
    }

    pub fn cluster_id(&self) -> &str {
        &self.0.home.cluster_id
    }

    pub fn brokers(&self) -> u16 {
        self.0.home.brokers
    }

    pub fn is_read_only(&self) -> bool {
        self.0.home.options.open == Open::ReadOnly
    }

    pub fn is_in_memory(&self) -> bool {
        self.0.home.options.storage == StorageKind::Memory
    }

    /// Whether its brokers have Workers of their own.
    pub fn is_apart(&self) -> bool {
        self.0.seats().is_ok_and(|seats| seats.iter().any(|seat| seat.is_apart()))
    }

    /// A clean shutdown. The lock is let go of once it is over.
    pub async fn stop(&self) {
        let seats = self.0.dismiss_all();
        together::all(seats.iter().map(|seat| seat.ask(Question::Stop { with_all: true }))).await;
        self.kill();
    }

    /// The end, mid-air.
    pub fn kill(&self) {
        // Whoever still waits for a seat holds it, and its broker must not outlive the lock.
        self.0.dismiss_all().iter().for_each(|seat| seat.end());
        drop(self.0.running.take());
    }

    /// Where clients run, and whom they ask first.
    pub(crate) fn for_clients(&self) -> Result<(&World, Vec<Address>), Refusal> {
        let seats = self.0.seats()?;
        // A client waits for the first that takes its connection, as one that is paused does.
        let best = self.best_informed(&seats);
        let first = seats.iter().position(|seat| best.iter().any(|best| best.id == seat.id));
        let mut bootstrap: Vec<Address> = seats.iter().map(|seat| client_address(seat.id)).collect();
        bootstrap.swap(0, first.unwrap_or(0));
        Ok((&self.0.home.world, bootstrap))
    }

    /// Raw bytes to that broker, as any client sends them; where none is named, each time to the next of the best informed.
    pub async fn connect(&self, broker: Option<i32>) -> Result<Wire, Refusal> {
        let seats = self.0.seats()?;
        if let Some(id) = broker {
            let wire = self.0.home.world.router.dial(&client_address(BrokerId(id))).await;
            return wire.ok_or_else(|| Refusal::new("closed", format!("nobody listens at broker {id}")));
        }
        let seats = self.best_informed(&seats);
        let first = self.0.next_seat.replace(self.0.next_seat.get().wrapping_add(1));
        for index in 0..seats.len() {
            let seat = &seats[first.wrapping_add(index) % seats.len()];
            if let Some(wire) = self.0.home.world.router.dial(&client_address(seat.id)).await {
                return Ok(wire);
            }
        }
        Err(Refusal::closed())
    }

    /// Where each broker keeps its log dir, to be read. `None`: it is lost, and the others have what it had.
    pub(crate) async fn storages(&self) -> Result<Vec<Option<PageStorage>>, Refusal> {
        let seats = self.0.seats()?;
        door::most_of(together::all(seats.iter().map(|seat| self.0.home.storage(seat))).await)
    }
}

impl Inner {
    /// Not to be held while anything is waited for.
    fn running(&self) -> Result<Ref<'_, Running>, Refusal> {
        Ref::filter_map(self.running.borrow(), Option::as_ref).map_err(|_| Refusal::closed())
    }

    fn seats(&self) -> Result<Vec<Rc<Seat>>, Refusal> {
        Ok(self.running()?.seats.clone())
    }

    /// No broker starts from here on.
    fn dismiss_all(&self) -> Vec<Rc<Seat>> {
        let Ok(running) = self.running() else { return Vec::new() };
        running.is_stopping.set(true);
        running.seats.iter().for_each(|seat| seat.dismiss());
        running.seats.clone()
    }

    fn client(&self) -> Result<Rc<PageClient>, Refusal> {
        Ok(Rc::clone(&self.running()?.client))
    }
}

/// How far several recoveries are, as one.
struct Progress {
    parts: RefCell<Vec<(u64, u64)>>,
    listener: Rc<dyn Listener>,
}

impl Progress {
    fn new(brokers: usize, listener: &Rc<dyn Listener>) -> Rc<Self> {
        Rc::new(Self { parts: RefCell::new(vec![(0, 0); brokers]), listener: Rc::clone(listener) })
    }

    fn of(self: &Rc<Self>, broker: usize) -> OnRecovery {
        let progress = Rc::clone(self);
        Rc::new(move |done, total| {
            progress.parts.borrow_mut()[broker] = (done, total);
            let add = |sum: (u64, u64), part: &(u64, u64)| (sum.0 + part.0, sum.1 + part.1);
            let (done, total) = progress.parts.borrow().iter().fold((0, 0), add);
            progress.listener.on_recovery(done, total);
        })
    }
}

/// Ends once brokers that have recovered would wait for a quorum for ever.
async fn obstacle(seats: &[Rc<Seat>], emptied: &[i32]) -> Refusal {
    let mut without_room = 0;
    while without_room < LOOKS_WITHOUT_ROOM {
        sleep(room::LOOK).await;
        // One whose log dir went offline may have failed to start again.
        if let Err(why) = check_enough(seats, emptied) {
            return why;
        }
        without_room = if overdrawn::is_out_of_room(seats).await { without_room + 1 } else { 0 };
    }
    Refusal::new("no-room", "the browser's storage has no room for the brokers to register")
}

/// With fewer than most of them there is no quorum. Want of room is told first: for that a start knows a remedy.
fn check_enough(seats: &[Rc<Seat>], emptied: &[i32]) -> Result<(), Refusal> {
    let voting = seats.iter().filter(|seat| seat.trouble.borrow().is_none() && !emptied.contains(&seat.id.0)).count();
    let troubles: Vec<_> = seats.iter().filter_map(|seat| seat.trouble.borrow().clone()).collect();
    match troubles.iter().find(|why| why.code == "no-room").or(troubles.first()) {
        Some(why) if voting * 2 <= seats.len() => Err(why.clone()),
        _ => Ok(()),
    }
}
