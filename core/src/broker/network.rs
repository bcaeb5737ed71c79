//! Acceptor and processors: connections dealt round-robin, bytes to requests, answers back in order.
//!
//! P1: every request gets exactly one answer in order per connection, or the connection closes.
//!
//! Kafka keeps one request of a connection in hand. Here a Produce may follow while Produces before it are in hand, up to
//! `requests_in_hand_max`; appends and answers keep their order. Memory of requests is bounded (`network/room.rs`): what has its
//! room keeps it, unless others wait long for that. And so is what one connection is answered at one moment.
//!
//! Differs from Kafka: a peer that closes its half of a connection gets no more answers, and a connection whose request waits is not idle.
//! The members of a cluster reach each other at one listener, as controllers and as brokers. It has one processor, which no client holds up.

mod audit;
mod connection;
mod processor;
mod room;

use std::time::Duration;

use bytes::Bytes;

use self::{
    connection::{Answer, Connection, Next},
    processor::{Processor, Work},
    room::Room,
};
use super::{
    request_queue::{Request, RequestQueue},
    respond::Response,
    stages::StageTimes,
};
use crate::{
    config::BrokerConfig,
    effect::{Effect, Frame, Listener, NodeAnswer},
    ids::{ConnectionId, RequestId},
    record::Effort,
    sorted::{SortedMap, SortedSet},
    time::Instant,
    trace::{Event, event::CloseReason},
    turn::Turn,
};

/// In a cluster, that of the brokers' own listener. Clients' are behind it.
const PEERS_PROCESSOR: u32 = 0;
/// Connections at once. Kafka's `max.connections` has no bound unless told.
const CONNECTIONS_MAX: usize = 10_000;
/// A connection that may not go on is read no further than this.
const READ_AHEAD_BYTES: u64 = 128 * 1024;
/// Silent connections are looked for this many times per `connections.max.idle.ms`.
const IDLE_CHECKS: u32 = 10;
const IDLE_CHECK_MIN: Duration = Duration::from_millis(100);
/// How long a connection rests that has had its share of answers, so that they go out and others have their turn.
const REST: Duration = Duration::from_millis(1);

/// What of the network is ours to choose, where Kafka has no such setting or leaves it open.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NetworkLimits {
    /// Requests of one connection that are read and not answered. Kafka: 1.
    pub requests_in_hand_max: u32,
    /// Bytes of requests that are read or in hand, of all connections. The last frame to be begun may exceed it
    /// (`queued.max.request.bytes`, which Kafka leaves open).
    pub request_memory_max: u64,
    /// `max.incremental.fetch.session.cache.slots`.
    pub fetch_sessions_max: u32,
    /// What is decompressed for requests before the broker rests from that, and hears others.
    pub unpacking_share: Effort,
}

impl Default for NetworkLimits {
    fn default() -> Self {
        Self {
            requests_in_hand_max: 1,
            request_memory_max: 256 * 1024 * 1024,
            fetch_sessions_max: crate::replica::fetch_session::SESSIONS_MAX,
            unpacking_share: 16 * 1024 * 1024,
        }
    }
}

#[derive(Clone, Debug)]
pub(super) struct Network {
    requests_in_hand_max: u32,
    stages: StageTimes,
    connections: SortedMap<ConnectionId, Connection>,
    processors: Vec<Processor>,
    has_peers: bool,
    /// Clients that were dealt to a processor.
    dealt: u32,
    room: Room,
    /// Those that have had their share of answers, and when they go on.
    resting: Option<(Instant, SortedSet<ConnectionId>)>,
    /// Closed and not yet told to whoever holds requests of theirs.
    closed: Vec<ConnectionId>,
    idle_check_at: Option<Instant>,
}

impl Network {
    pub fn new(limits: NetworkLimits, stages: StageTimes) -> Self {
        Self {
            requests_in_hand_max: limits.requests_in_hand_max,
            stages,
            connections: SortedMap::new(),
            processors: Vec::new(),
            has_peers: false,
            dealt: 0,
            room: Room::new(limits.request_memory_max),
            resting: None,
            closed: Vec::new(),
            idle_check_at: None,
        }
    }

    /// Before any connection.
    pub fn expect_peers(&mut self) {
        self.has_peers = true;
    }

    /// `from`: by which door, and what the transport calls the peer.
    pub fn on_opened(&mut self, turn: &mut Turn<'_>, config: &BrokerConfig, id: ConnectionId, from: (Listener, &str)) {
        let processor = self.deal(from.0, config);
        if self.processors.len() <= processor as usize {
            self.processors.resize_with(processor as usize + 1, Processor::default);
        }
        turn.note(Event::ConnectionOpened { connection: id, processor, peer: from.0 == Listener::Broker });
        self.connections.insert(id, Connection::new(id, from, processor, turn.now.monotonic));
        if self.connections.len() > CONNECTIONS_MAX {
            return self.close(turn, id, CloseReason::TooMany);
        }
        if self.idle_check_at.is_none() {
            self.idle_check_at = idle_max(config).map(|most| turn.now.monotonic + idle_check(most));
        }
    }

    fn deal(&mut self, listener: Listener, config: &BrokerConfig) -> u32 {
        if listener == Listener::Broker {
            return PEERS_PROCESSOR;
        }
        let next = self.dealt % config.network_threads;
        self.dealt = self.dealt.wrapping_add(1);
        u32::from(self.has_peers) + next
    }

    pub fn on_bytes(&mut self, id: ConnectionId, bytes: Bytes) {
        if let Some(connection) = self.connections.get_mut(&id) {
            connection.on_bytes(bytes);
            self.make_runnable(id);
        }
    }

    pub fn is_open(&self, id: ConnectionId) -> bool {
        self.connections.contains_key(&id)
    }

    /// The peer closed it. Who produces with acks=0 does so as soon as all is written, so those requests go on (KAFKA-3703), up to
    /// the first that wants an answer and is no Metadata, which it asks for in between.
    pub fn on_closed(&mut self, turn: &mut Turn<'_>, id: ConnectionId) {
        let Some(connection) = self.connections.get_mut(&id) else { return };
        connection.is_left = connection.has_more() && !connection.needs_peer();
        if connection.is_left { self.make_runnable(id) } else { self.forget_left(turn, id) }
    }

    fn forget_left(&mut self, turn: &mut Turn<'_>, id: ConnectionId) {
        if let Some(connection) = self.connections.remove(&id) {
            self.forget(turn, connection, CloseReason::Peer);
        }
    }

    /// Ends a connection. What was answered goes out first; what was not never will be.
    pub fn close(&mut self, turn: &mut Turn<'_>, id: ConnectionId, why: CloseReason) {
        let Some(connection) = self.connections.remove(&id) else { return };
        let answered = self.processors[connection.processor as usize].take_responses(id);
        answered.into_iter().for_each(|response| response.send(turn));
        turn.effects.push(Effect::Close { connection: id });
        turn.effects.push(Effect::Answer(NodeAnswer::Disconnected(why)));
        self.forget(turn, connection, why);
    }

    pub fn close_all(&mut self, turn: &mut Turn<'_>, why: CloseReason) {
        self.close_each(turn, why, |_| true);
    }

    pub fn close_clients(&mut self, turn: &mut Turn<'_>, why: CloseReason) {
        self.close_each(turn, why, |connection| connection.listener == Listener::Client);
    }

    /// Connections that ended since this was asked last.
    pub fn take_closed(&mut self) -> Vec<ConnectionId> {
        std::mem::take(&mut self.closed)
    }

    /// Processors write responses and hand over requests, as far as time and room allow. True if any did something.
    pub fn work(&mut self, turn: &mut Turn<'_>, queue: &mut RequestQueue, config: &BrokerConfig) -> bool {
        let mut has_worked = false;
        loop {
            let before = has_worked;
            has_worked = false;
            for index in 0..self.processors.len() {
                has_worked |= self.step(turn, index, queue, config);
            }
            if !has_worked {
                self.hold_back(turn);
                return before;
            }
        }
    }

    /// One thing that a processor can do. False if it can do nothing.
    fn step(&mut self, turn: &mut Turn<'_>, index: usize, queue: &mut RequestQueue, config: &BrokerConfig) -> bool {
        let now = turn.now.monotonic;
        let processor = &mut self.processors[index];
        match processor.current.take() {
            Some((due, work)) if due > now => {
                processor.current = Some((due, work));
                return false;
            }
            Some((due, Work::Receive(request))) => {
                if !queue.has_room(request.ask.listener, config.queued_requests_max) {
                    processor.current = Some((due, Work::Receive(request)));
                    return false;
                }
                queue.push(turn, request);
            }
            Some((_, Work::Send(response))) => response.send(turn),
            None => {
                if let Some(response) = processor.responses.pop_front() {
                    processor.current = Some((now + self.stages.send.draw(turn.rng), Work::Send(response)));
                } else if let Some(id) = processor.runnable.pop_front() {
                    if let Some(request) = self.receive(turn, id, config.request_bytes_max) {
                        let due = now + self.stages.receive.draw(turn.rng);
                        self.processors[index].current = Some((due, Work::Receive(request)));
                    }
                } else {
                    return false;
                }
            }
        }
        true
    }

    /// The next request of a connection, if it has one that may go on.
    fn receive(&mut self, turn: &mut Turn<'_>, id: ConnectionId, bytes_max: u32) -> Option<Request> {
        let connection = self.connections.get_mut(&id)?;
        connection.is_runnable = false;
        match connection.next(turn, bytes_max, self.requests_in_hand_max, &mut self.room) {
            Next::Request(_) if connection.is_left && connection.needs_peer() => self.forget_left(turn, id),
            Next::Nothing if connection.is_left => self.forget_left(turn, id),
            Next::Request(request) => {
                self.make_runnable(id);
                return Some(request);
            }
            Next::Nothing => self.adjust_reading(turn, id, false),
            Next::Held => self.adjust_reading(turn, id, true),
            Next::Resting => {
                self.resting.get_or_insert((turn.now.monotonic + REST, SortedSet::new())).1.insert(id);
                self.adjust_reading(turn, id, true);
            }
            Next::Close(why) => self.close(turn, id, why),
        }
        None
    }

    /// Connections whose processor is busy or held up are read no further than they must.
    fn hold_back(&mut self, turn: &mut Turn<'_>) {
        for index in 0..self.processors.len() {
            for at in 0..self.processors[index].runnable.len() {
                self.adjust_reading(turn, self.processors[index].runnable[at], true);
            }
        }
    }

    /// A request is done. Its answer, if it has one, goes to the processor's response queue once those of requests
    /// before it have.
    pub fn answer(&mut self, turn: &mut Turn<'_>, id: ConnectionId, request: RequestId, mut frame: Option<Frame>) {
        let Some(connection) = self.connections.get_mut(&id) else { return };
        let processor = connection.processor;
        if let Some(unheard) = frame.take_if(|_| connection.is_left) {
            // It has cost as much.
            connection.on_answered(turn.now.monotonic, unheard.len());
        }
        connection.set_answer(request, frame.map_or(Answer::Nothing, Answer::Frame));
        while let Some((request, bytes, answer)) = connection.next_answer() {
            self.room.bytes -= bytes;
            if let Answer::Frame(frame) = answer {
                connection.on_answered(turn.now.monotonic, frame.len());
                turn.note(Event::ResponseQueued { request, processor });
                let response = Response { request, connection: id, frame };
                self.processors[processor as usize].responses.push_back(response);
            } else {
                turn.note(Event::ResponseOmitted { request });
            }
        }
        connection.last_active = turn.now.monotonic;
        self.make_runnable(id);
        self.feed_starved();
    }

    /// Bytes of requests that are read or in hand, from here on.
    pub fn limit_memory(&mut self, request_bytes: u64) {
        self.room.bytes_max = request_bytes;
        self.feed_starved();
    }

    pub fn next_deadline(&self, now: Instant) -> Option<Instant> {
        let processors = self.processors.iter().filter_map(|processor| processor.next_deadline(now));
        let own = [self.idle_check_at, self.room.next_deadline(), self.resting.as_ref().map(|(until, _)| *until)];
        processors.chain(own.into_iter().flatten()).min()
    }

    pub fn on_tick(&mut self, turn: &mut Turn<'_>, config: &BrokerConfig, is_unpacking: impl Fn(ConnectionId) -> bool) {
        let now = turn.now.monotonic;
        if let Some((_, rested)) = self.resting.take_if(|(until, _)| *until <= now) {
            rested.iter().for_each(|id| self.make_runnable(*id));
        }
        if self.room.take_due(now) {
            self.make_room(turn, is_unpacking);
        }
        self.close_idle(turn, config);
    }

    /// Closes connections that announced a frame and do not send it, have much waiting at their own wish, or wait long to be
    /// unpacked, while others wait for what was set aside.
    fn make_room(&mut self, turn: &mut Turn<'_>, is_unpacking: impl Fn(ConnectionId) -> bool) {
        let now = turn.now.monotonic;
        let is_late = |since: Option<Instant>| since.is_some_and(|since| since + room::PATIENCE <= now);
        self.close_each(turn, CloseReason::Unfinished, |connection| is_late(connection.awaited_since()));
        self.close_each(turn, CloseReason::Hoarding, |connection| {
            is_late(connection.hoarding_since())
                || is_late(is_unpacking(connection.id).then_some(connection.last_active))
        });
    }

    /// Closes connections that were silent for `connections.max.idle.ms` while nothing of theirs was in hand, or while they
    /// were not read: there nobody would notice that the peer is gone (KAFKA-5587).
    fn close_idle(&mut self, turn: &mut Turn<'_>, config: &BrokerConfig) {
        let now = turn.now.monotonic;
        let due = self.idle_check_at.take_if(|at| *at <= now);
        let Some(idle_max) = due.and(idle_max(config)) else { return };
        self.idle_check_at = (!self.connections.is_empty()).then(|| now + idle_check(idle_max));
        let is_idle = |connection: &Connection| {
            (connection.in_hand() == 0 || connection.is_paused) && now.since(connection.last_active) >= idle_max
        };
        self.close_each(turn, CloseReason::Idle, is_idle);
    }

    fn close_each(&mut self, turn: &mut Turn<'_>, why: CloseReason, is_meant: impl Fn(&Connection) -> bool) {
        let meant = self.connections.values().filter(|connection| is_meant(connection));
        let meant: Vec<ConnectionId> = meant.map(|connection| connection.id).collect();
        meant.into_iter().for_each(|id| self.close(turn, id, why));
    }

    fn forget(&mut self, turn: &mut Turn<'_>, connection: Connection, why: CloseReason) {
        turn.note(Event::ConnectionClosed { connection: connection.id, why });
        self.room.on_closed(connection.id, connection.memory());
        self.processors[connection.processor as usize].forget(connection.id);
        self.closed.push(connection.id);
        self.feed_starved();
    }

    fn make_runnable(&mut self, id: ConnectionId) {
        if let Some(connection) = self.connections.get_mut(&id)
            && !std::mem::replace(&mut connection.is_runnable, true)
        {
            self.processors[connection.processor as usize].runnable.push_back(id);
        }
    }

    fn feed_starved(&mut self) {
        self.room.hopeful().into_iter().for_each(|id| self.make_runnable(id));
    }

    /// Stops reading a connection that may not go on and has enough to go on with; reads it again once it may.
    fn adjust_reading(&mut self, turn: &mut Turn<'_>, id: ConnectionId, is_held: bool) {
        let Some(connection) = self.connections.get_mut(&id) else { return };
        let should_pause = is_held && connection.buffered() > READ_AHEAD_BYTES;
        match (connection.is_paused, should_pause) {
            (false, true) => {
                turn.note(Event::ReadingPaused { connection: id });
                turn.effects.push(Effect::Pause { connection: id });
            }
            (true, false) => {
                turn.note(Event::ReadingResumed { connection: id });
                turn.effects.push(Effect::Resume { connection: id });
            }
            _ => {}
        }
        connection.is_paused = should_pause;
    }
}

fn idle_max(config: &BrokerConfig) -> Option<Duration> {
    config.connection_idle_max.0.map(Duration::from_millis)
}

fn idle_check(idle_max: Duration) -> Duration {
    (idle_max / IDLE_CHECKS).max(IDLE_CHECK_MIN)
}
