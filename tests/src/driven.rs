//! A broker and its disk as one value, which a clone forks. Storage answers at once, time moves only when it
//! is told to.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use bytes::Bytes;
use ottla_core::{
    config::BrokerConfig,
    disk::Disk,
    effect::{Address, Effect, FileName, Input, Listener, NodeAnswer, NodeCall, WriteOp},
    ids::{ConnectionId, Offset, TopicPartition},
    log::DirOptions,
    machine::Machine,
    node::NodeOptions,
    time::{Instant, Now, Timestamp},
};

use crate::audit::Audited;

/// What lies in a log dir.
pub type Files = BTreeMap<FileName, Bytes>;

/// 14 November 2023.
const WALL_START: i64 = 1_700_000_000_000;

/// The broker, its disk and what came out of it.
#[derive(Clone, Debug)]
pub struct DrivenBroker {
    audited: Audited,
    now: Instant,
    disk: Disk,
    pub answers: Vec<NodeAnswer>,
    /// What each connection was sent, whole frames one behind the other.
    pub sent: BTreeMap<ConnectionId, Vec<u8>>,
    pub closed: BTreeSet<ConnectionId>,
}

impl DrivenBroker {
    /// A broker that has not begun to open this log dir.
    pub fn on(files: Files) -> Self {
        let mut disk = Disk::default();
        for (file, bytes) in files {
            // A name that no disk would take is not there.
            _ = disk.commit(vec![WriteOp::Put { file, bytes }], true);
        }
        Self {
            audited: node(BrokerConfig::default(), 1),
            now: Instant(0),
            disk,
            answers: Vec::new(),
            sent: BTreeMap::new(),
            closed: BTreeSet::new(),
        }
    }

    /// Recovers, as far as it goes.
    pub fn open(&mut self) {
        self.take(Input::Tick);
    }

    /// It is killed, and another run opens what it left. No time passes.
    pub fn restart(&mut self, config: BrokerConfig) {
        self.audited = node(config, self.now.0);
        self.open();
    }

    pub fn connect(&mut self, number: u64) -> ConnectionId {
        let connection = ConnectionId(number);
        self.take(Input::Opened { connection, listener: Listener::Client, peer: String::new() });
        connection
    }

    /// Nothing, if the connection was closed.
    pub fn send(&mut self, connection: ConnectionId, bytes: Bytes) {
        if !self.closed.contains(&connection) {
            self.take(Input::Bytes { connection, bytes });
        }
    }

    pub fn hang_up(&mut self, connection: ConnectionId) {
        self.take(Input::Closed { connection });
    }

    pub fn stop(&mut self) {
        self.take(Input::Call(NodeCall::Stop));
    }

    /// Moves to the next deadline within `within` microseconds, `count` times at most.
    pub fn pass(&mut self, within: u64, count: u32) {
        let end = Instant(self.now.0.saturating_add(within));
        for _ in 0..count {
            let Some(deadline) = self.audited.next_deadline().filter(|deadline| *deadline <= end) else { break };
            self.now = self.now.max(deadline);
            self.take(Input::Tick);
        }
    }

    /// So many microseconds pass, with a tick at every deadline.
    pub fn wait(&mut self, span: u64) {
        let end = Instant(self.now.0 + span);
        self.pass(span, u32::MAX);
        self.now = end;
    }

    pub fn wall(&self) -> Timestamp {
        Timestamp(WALL_START + (self.now.0 / 1000) as i64)
    }

    /// What is on its disk.
    pub fn files(&self) -> Files {
        let read = |file: FileName| self.disk.load(&file, 0, u64::MAX).map(|bytes| (file, bytes));
        self.disk.list("").into_iter().filter_map(|entry| read(entry.file).ok()).collect()
    }

    /// Each partition's first offset and the one behind its last.
    pub fn log_ends(&self) -> BTreeMap<TopicPartition, (Offset, Offset)> {
        let partitions = self.audited.node().topics().into_iter().flat_map(|topics| topics.partitions.iter());
        partitions.map(|it| (it.id(), (it.log().log_start_offset(), it.log().log_end_offset()))).collect()
    }

    /// One input, and everything that storage answers to what follows from it.
    fn take(&mut self, input: Input<NodeCall>) {
        let mut inputs = VecDeque::from([input]);
        while let Some(input) = inputs.pop_front() {
            let wall = self.wall();
            let mut effects = Vec::new();
            self.audited.handle(Now { monotonic: self.now, wall }, input, &mut effects);
            inputs.extend(effects.into_iter().filter_map(|effect| self.carry_out(effect)));
        }
    }

    fn carry_out(&mut self, effect: Effect<NodeAnswer>) -> Option<Input<NodeCall>> {
        match effect {
            Effect::Write { connection, frame } => {
                assert!(!self.closed.contains(&connection), "written to after it was closed: {connection}");
                self.sent.entry(connection).or_default().extend_from_slice(&frame.to_bytes());
                None
            }
            Effect::Close { connection } => {
                assert!(self.closed.insert(connection), "closed twice: {connection}");
                None
            }
            Effect::Answer(answer) => {
                self.answers.push(answer);
                None
            }
            other => answer_of_disk(&mut self.disk, other).ok(),
        }
    }
}

/// # Errors
/// The effect, if it is none of storage.
pub fn answer_of_disk<Call>(disk: &mut Disk, effect: Effect<NodeAnswer>) -> Result<Input<Call>, Effect<NodeAnswer>> {
    let (io, done) = match effect {
        Effect::Commit { io, ops, sync } => (io, disk.commit(ops, sync).map(|()| Input::Committed { io })),
        Effect::Load { io, file, at, len } => (io, disk.load(&file, at, len).map(|bytes| Input::Loaded { io, bytes })),
        Effect::List { io, prefix } => (io, Ok(Input::Listed { io, entries: disk.list(&prefix) })),
        other => return Err(other),
    };
    Ok(done.unwrap_or_else(|why| Input::Failed { io, why }))
}

fn node(config: BrokerConfig, seed: u64) -> Audited {
    let address = Address { host: "broker".to_owned(), port: 9092 };
    let dir = DirOptions { kept_room: 16, ..DirOptions::default() };
    let config = BrokerConfig { flush_messages: 1, ..config };
    Audited::new(NodeOptions { seed, config, dir, ..NodeOptions::new(address) })
}
