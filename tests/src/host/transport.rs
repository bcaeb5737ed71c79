//! A machine's connections: by TCP, and straight to brokers of the same process. Everything of one broker runs on one thread, so
//! that nothing here needs a lock.

use std::{
    cell::{Cell, RefCell},
    collections::BTreeMap,
    io,
    net::Ipv4Addr,
    rc::Rc,
    time::Duration,
};

use ottla_core::{
    effect::{Address, Frame, Input, Listener},
    host::{Backlog, InputSender, Transport},
    ids::{ConnectionId, DialId},
};
use tokio::{
    net::{TcpListener, TcpStream},
    task::spawn_local,
    time::{sleep, timeout},
};

use super::{
    connection::Connection,
    disconnections::Dropped,
    line::Line,
    neighbours::{End, Neighbour, Neighbours, OpenDoor},
    read_buffer::{ReadBuffer, Withheld},
};
use crate::descriptors::is_needed_for_files;

/// Connections at once. One more is closed as soon as it is there.
const CONNECTIONS_MAX: usize = 4096;
/// Beyond those, for other brokers alone: clients must not keep followers out.
const PEERS_SPARE: usize = 256;
/// Of all sockets' answers that they have not taken: twenty of the largest that a consumer asks for by default.
const BACKLOG_BYTES_MAX: u64 = 1 << 30;
/// Rest after a connection could not be taken: this process has no file descriptor left.
const ACCEPT_RETRY: Duration = Duration::from_millis(100);
const DIAL_TIMEOUT: Duration = Duration::from_secs(10);

/// The connections of one machine. Clones are handles of the same ones.
#[derive(Debug)]
pub struct HostTransport<Call>(Rc<Connections<Call>>);

#[derive(Debug)]
struct Connections<Call> {
    inbox: InputSender<Call>,
    neighbours: Neighbours,
    open: RefCell<BTreeMap<ConnectionId, Rc<dyn Line>>>,
    /// Written to since the last flush.
    written: RefCell<Vec<(ConnectionId, Rc<dyn Line>)>>,
    withheld: Withheld,
    backlog: RefCell<Backlog<Connection>>,
    next: Cell<u64>,
}

impl<Call> Clone for HostTransport<Call> {
    fn clone(&self) -> Self {
        Self(self.0.clone())
    }
}

impl<Call: 'static> HostTransport<Call> {
    /// Within a `LocalSet`, whose tasks read and write.
    pub fn new(inbox: InputSender<Call>, neighbours: Neighbours) -> Self {
        let (open, written, next) = (RefCell::default(), RefCell::default(), Cell::new(1));
        let (withheld, backlog) = (Withheld::default(), RefCell::new(Backlog::new(BACKLOG_BYTES_MAX)));
        Self(Rc::new(Connections { inbox, neighbours, open, written, withheld, backlog, next }))
    }

    /// Takes connections for as long as it is polled.
    pub async fn accept(&self, listener: TcpListener, kind: Listener) {
        loop {
            match listener.accept().await {
                Ok(_) if !self.has_room(kind) => Dropped::TooMany.say(),
                Ok((stream, _)) if is_needed_for_files(&stream) => Dropped::NoDescriptor.say(),
                Ok((stream, peer)) => {
                    let peer = peer.to_string();
                    self.open(stream, |connection| Input::Opened { connection, listener: kind, peer });
                }
                Err(_) => sleep(ACCEPT_RETRY).await,
            }
        }
    }

    /// The same of connections that neighbours make.
    pub(super) async fn accept_neighbours(&self, mut door: OpenDoor) {
        while let Some(end) = door.accept().await {
            if self.has_room(Listener::Broker) {
                let peer = format!("{}:{}", Ipv4Addr::LOCALHOST, door.port);
                self.open_neighbour(end, |connection| Input::Opened { connection, listener: Listener::Broker, peer });
            }
        }
    }

    /// Waits until everything that was written is out, but not for long.
    pub async fn drain(&self, patience: Duration) {
        let has_unsent = || self.0.open.borrow().values().any(|connection| connection.has_unsent());
        let _ = timeout(patience, async {
            while has_unsent() {
                sleep(Duration::from_millis(1)).await;
            }
        })
        .await;
    }

    fn has_room(&self, at: Listener) -> bool {
        self.0.open.borrow().len() < CONNECTIONS_MAX + if at == Listener::Broker { PEERS_SPARE } else { 0 }
    }

    fn open(&self, stream: TcpStream, first: impl FnOnce(ConnectionId) -> Input<Call>) {
        // Answers go out as they are: a client waits for each.
        let _ = stream.set_nodelay(true);
        let id = self.next_id();
        let (read_half, write_half) = stream.into_split();
        let connection = Rc::new(Connection::new(id, write_half));
        self.0.backlog.borrow_mut().add(&connection);
        let (reader, buffer) = (connection.clone(), ReadBuffer::new(self.0.withheld.clone()));
        self.add(id, connection.clone(), first(id), async move |inbox| reader.read(read_half, buffer, inbox).await);
        spawn_local(async move { connection.write_rest().await });
    }

    fn open_neighbour(&self, end: End, first: impl FnOnce(ConnectionId) -> Input<Call>) {
        let id = self.next_id();
        let (neighbour, incoming) = Neighbour::new(id, end);
        let neighbour = Rc::new(neighbour);
        self.add(id, neighbour.clone(), first(id), async move |inbox| neighbour.read(incoming, inbox).await);
    }

    fn next_id(&self) -> ConnectionId {
        ConnectionId(self.0.next.replace(self.0.next.get() + 1))
    }

    /// `read` hands in what comes, after `first`, and ends with the connection.
    fn add(
        &self,
        id: ConnectionId,
        line: Rc<dyn Line>,
        first: Input<Call>,
        read: impl AsyncFnOnce(InputSender<Call>) + 'static,
    ) {
        self.0.open.borrow_mut().insert(id, line);
        let (connections, mut inbox) = (self.0.clone(), self.0.inbox.clone());
        spawn_local(async move {
            if inbox.send(first).await {
                read(inbox).await;
            }
            connections.open.borrow_mut().remove(&id);
        });
    }

    fn with(&self, connection: ConnectionId, what: impl FnOnce(&Rc<dyn Line>)) {
        // Not while it is borrowed: a connection may leave the map.
        let found = self.0.open.borrow().get(&connection).cloned();
        if let Some(found) = found {
            what(&found);
        }
    }
}

impl<Call: 'static> Transport for HostTransport<Call> {
    fn write(&self, id: ConnectionId, frame: Frame) {
        self.with(id, |line| {
            self.0.backlog.borrow_mut().on_written(frame.len());
            line.write(frame);
            let mut written = self.0.written.borrow_mut();
            if written.last().is_none_or(|(last, _)| *last != id) {
                written.push((id, line.clone()));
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
        self.with(connection, |connection| connection.close());
    }

    fn dial(&self, dial: DialId, address: Address) {
        if let Some(end) = self.0.neighbours.dial(&address) {
            return self.open_neighbour(end, |connection| Input::Dialled { dial, connection });
        }
        let transport = self.clone();
        spawn_local(async move {
            let reached = timeout(DIAL_TIMEOUT, TcpStream::connect((address.host.as_str(), address.port))).await;
            let reached = reached.unwrap_or_else(|_| Err(io::ErrorKind::TimedOut.into()));
            match reached {
                Ok(stream) => transport.open(stream, |connection| Input::Dialled { dial, connection }),
                Err(error) => {
                    let mut inbox = transport.0.inbox.clone();
                    inbox.send(Input::DialFailed { dial, why: error.to_string() }).await;
                }
            }
        });
    }

    fn flush(&self) {
        self.0.written.take().iter().for_each(|(_, line)| line.flush());
    }
}
