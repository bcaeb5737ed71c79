//! Connections within the page: a router from addresses to who listens there, and the core's transport over it.
//!
//! Within a wasm instance a frame goes over by reference, to another Worker as bytes that change hands. What waits to be
//! read is bounded on both sides: an inbox that is full makes its connections wait, and a connection whose answers nobody
//! takes is read no further, then closed. All connections of an instance have a bound together (`wire.rs`).

mod line;
mod router;
mod wire;

use std::{
    cell::{Cell, RefCell},
    rc::Rc,
    task::Poll,
};

use futures::future::poll_fn;
use gloo_timers::future::sleep;
use ottla_core::{
    effect::{Address, Frame, Input, Listener},
    host::{InputSender, Transport},
    ids::{ConnectionId, DialId},
    sorted::{SortedMap, SortedSet},
};
use wasm_bindgen_futures::spawn_local;

pub use router::{Fault, Incoming, LinkFault, Router};
pub use wire::Wire;

/// Connections of one machine at once. One more is closed as soon as it is there.
const CONNECTIONS_MAX: usize = 1024;
/// With more than this unread by its peer, nothing more is read from it.
const UNREAD_BYTES_HIGH: u64 = 4 * 1024 * 1024;
/// With more than this unread, the peer takes nothing and is given up.
const UNREAD_BYTES_MAX: u64 = 256 * 1024 * 1024;

/// The connections of one machine. Clones are handles of the same ones.
#[derive(Debug)]
pub struct ChannelTransport<Call>(Rc<Connections<Call>>);

#[derive(Debug)]
struct Connections<Call> {
    router: Router,
    inbox: InputSender<Call>,
    open: RefCell<SortedMap<ConnectionId, Rc<Connection>>>,
    next: Cell<u64>,
    /// Hosts that this machine takes for down.
    avoided: RefCell<SortedSet<String>>,
}

#[derive(Debug)]
struct Connection {
    wire: Wire,
    is_paused: Cell<bool>,
    /// Whoever answers waits for answers to be taken. Were both ends to wait for that, neither would read.
    is_accepted: bool,
    /// What was read last came late, and what follows at once came with it.
    is_flowing: Cell<bool>,
}

impl<Call> Clone for ChannelTransport<Call> {
    fn clone(&self) -> Self {
        Self(Rc::clone(&self.0))
    }
}

impl<Call: 'static> ChannelTransport<Call> {
    pub fn new(router: Router, inbox: InputSender<Call>) -> Self {
        let (open, avoided) = Default::default();
        Self(Rc::new(Connections { router, inbox, open, next: Cell::new(1), avoided }))
    }

    /// Takes connections by one of the machine's doors for as long as it is polled.
    pub async fn accept(&self, mut incoming: Incoming, listener: Listener) {
        while let Some(wire) = incoming.next().await {
            if self.0.open.borrow().len() >= CONNECTIONS_MAX {
                wire.close();
                continue;
            }
            let peer = |connection: ConnectionId| format!("page:{connection}");
            self.open(wire, true, |connection| Input::Opened { connection, listener, peer: peer(connection) });
        }
    }

    /// Ends every connection: the machine is no more.
    pub fn close_all(&self) {
        self.0.open.take().into_values().for_each(|connection| connection.wire.close());
    }

    /// To this machine it is as if `host` were down, or no longer: connections with it end, and dials fail.
    pub fn set_avoided(&self, host: String, is_avoided: bool) {
        if is_avoided {
            self.0.open.borrow().values().filter(|open| open.wire.peer() == host).for_each(|open| open.wire.give_up());
            self.0.avoided.borrow_mut().insert(host);
        } else {
            self.0.avoided.borrow_mut().remove(&host);
        }
    }

    fn open(&self, wire: Wire, is_accepted: bool, first: impl FnOnce(ConnectionId) -> Input<Call>) {
        let id = ConnectionId(self.0.next.replace(self.0.next.get() + 1));
        let connection =
            Rc::new(Connection { wire, is_accepted, is_paused: Cell::default(), is_flowing: Cell::default() });
        self.0.open.borrow_mut().insert(id, Rc::clone(&connection));
        let (connections, first, mut inbox) = (Rc::clone(&self.0), first(id), self.0.inbox.clone());
        spawn_local(async move {
            let mut is_taken = inbox.send(first).await;
            while is_taken {
                let Some(bytes) = connection.read(&connections.router).await else { break };
                is_taken = inbox.send(Input::Bytes { connection: id, bytes }).await;
            }
            connections.open.borrow_mut().remove(&id);
            if connection.wire.is_open() {
                connection.wire.close();
                inbox.send(Input::Closed { connection: id }).await;
            }
        });
    }

    fn with(&self, connection: ConnectionId, what: impl FnOnce(&Connection)) {
        let found = self.0.open.borrow().get(&connection).cloned();
        if let Some(found) = found {
            what(&found);
        }
    }
}

impl Connection {
    /// What the peer sent next, once it may be read. `None`: either side closed.
    async fn read(&self, router: &Router) -> Option<bytes::Bytes> {
        let bytes = poll_fn(|context| {
            if self.wire.is_open() && router.is_cut_from(self.wire.peer()) {
                self.wire.wake_me(context);
                return router.wait(context);
            }
            let may_read = || {
                let is_unread = self.is_accepted && self.wire.unread_bytes() > UNREAD_BYTES_HIGH;
                !self.wire.is_open() || !self.is_paused.get() && !is_unread
            };
            let read = match may_read() {
                true => self.wire.poll_read(context),
                false => {
                    self.wire.wake_me(context);
                    Poll::Pending
                }
            };
            self.is_flowing.set(self.is_flowing.get() && read.is_ready());
            read
        })
        .await;
        if !self.is_flowing.replace(true)
            && let Some(late) = router.delay_from(self.wire.peer())
        {
            sleep(late).await;
        }
        bytes
    }

    fn set_paused(&self, is_paused: bool) {
        self.is_paused.set(is_paused);
        self.wire.wake_reader();
    }
}

impl<Call: 'static> Transport for ChannelTransport<Call> {
    fn write(&self, connection: ConnectionId, frame: Frame) {
        self.with(connection, |connection| {
            frame.into_parts().into_iter().for_each(|part| connection.wire.write(part));
            if connection.wire.unread_bytes() > UNREAD_BYTES_MAX {
                connection.wire.give_up();
            }
        });
    }

    fn pause(&self, connection: ConnectionId) {
        self.with(connection, |connection| connection.set_paused(true));
    }

    fn resume(&self, connection: ConnectionId) {
        self.with(connection, |connection| connection.set_paused(false));
    }

    fn close(&self, connection: ConnectionId) {
        self.with(connection, |connection| connection.wire.close());
    }

    fn dial(&self, dial: DialId, address: Address) {
        let transport = self.clone();
        spawn_local(async move {
            let is_avoided = || transport.0.avoided.borrow().contains(&address.host);
            let wire = if is_avoided() { None } else { transport.0.router.dial(&address).await };
            match wire.filter(|_| !is_avoided()) {
                Some(wire) => transport.open(wire, false, |connection| Input::Dialled { dial, connection }),
                None => {
                    let why = format!("nobody listens at {}:{}", address.host, address.port);
                    transport.0.inbox.clone().send(Input::DialFailed { dial, why }).await;
                }
            }
        });
    }
}
