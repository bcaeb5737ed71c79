//! What must always hold, checked after every step. The sentences are those of `core/invariants.md`.
//!
//! Ghosts are kept here and never by brokers: every batch that was appended, how far it was promised, which requests wait.
//! The quorum and replication bring invariants of their own, each a file here.

mod beginnings;
mod bounds;
mod damage;
mod eligible;
mod end;
mod exchange;
mod files;
mod ghost;
mod groups;
mod in_sync;
mod leftovers;
mod letting_go;
mod logs;
mod losses;
mod memory;
mod producers;
mod quorum;
mod repeat;
mod replication;
mod reverts;
mod stranded;
mod transactions;

use std::time::Duration;

use bytes::Bytes;

use self::{
    beginnings::Beginnings, damage::Damage, exchange::Exchanges, ghost::Ghost, groups::GroupGhost,
    letting_go::LettingGo, losses::Evidence, memory::Seen, quorum::QuorumGhost, replication::ReplicationGhost,
    transactions::TransactionGhost,
};
use super::{
    fault::Fault,
    history::Key,
    mark,
    server::Server,
    swarm::{Row, Swarm},
    visitor::{CHURNED, topic_name},
};
use crate::{
    broker::Topics,
    client::{ClientAnswer, ClientError},
    error::Fatal,
    ids::{ConnectionId, PartitionIndex, TopicId, TopicPartition},
    log::layout::{self, METADATA_TOPIC},
    node::Node,
    sorted::{SortedMap, SortedSet},
    time::Instant,
    trace::{Event, Traced},
};

/// Steps at one moment, beside those that were scheduled before it, after which a machine is said to go round for ever.
const TICKS_MAX: usize = 10_000;
/// Every so many steps in which something happened a broker's memory is looked at.
const MEMORY_EVERY: u32 = 16;

/// A code and what is wrong.
type Checked = Result<(), (&'static str, String)>;

/// A broken invariant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    pub at: Instant,
    /// Its code.
    pub code: &'static str,
    pub what: String,
}

/// What an end of a process may take.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Loss {
    /// A clean shutdown.
    Nothing,
    /// The process, not what it wrote.
    Process,
    /// And what was not synced.
    Unsynced,
}

#[derive(Clone, Debug)]
pub struct Invariants {
    row: Row,
    violation: Option<Violation>,
    /// Of every log there ever was: a deletion that is not durable comes undone.
    /// Each broker keeps its own.
    ghosts: SortedMap<(u32, TopicPartition), Ghost>,
    /// The name of each topic that was made and not deleted.
    topics: SortedMap<TopicId, String>,
    /// Topics that come and go. No transaction writes to them.
    churned: SortedSet<TopicId>,
    quorum: QuorumGhost,
    replication: ReplicationGhost,
    letting_go: LettingGo,
    beginnings: Beginnings,
    /// Partitions that may have taken one producer's batch for a copy of another's.
    mistaken: SortedSet<TopicPartition>,
    servers: u32,
    groups: GroupGhost,
    transactions: TransactionGhost,
    exchanges: Exchanges,
    /// Of each server.
    memory: SortedMap<u32, Seen>,
    looks: u32,
    /// S3: since an IO error no append is accepted, by server.
    has_failed: SortedMap<u32, bool>,
    /// P2: a moment, and how many more steps it may have.
    steps_left: Option<(Instant, usize)>,
    /// Faults that happened, by code.
    pub faults: SortedMap<&'static str, u32>,
    /// Whole requests that reached a broker.
    pub(super) messages: u64,
    damage: Damage,
    may_group_leave: bool,
    /// When compaction last made a log smaller, which it cannot do for ever.
    pub(super) shrunk_at: Instant,
    /// Branches that some test must have driven.
    pub marks: SortedMap<&'static str, u32>,
}

impl Invariants {
    pub(super) fn new(swarm: &Swarm) -> Self {
        Self {
            row: swarm.row,
            violation: None,
            ghosts: SortedMap::new(),
            topics: SortedMap::new(),
            churned: SortedSet::new(),
            quorum: QuorumGhost::new(swarm),
            servers: swarm.brokers,
            replication: ReplicationGhost::new(swarm),
            exchanges: Exchanges::new(swarm),
            letting_go: LettingGo::default(),
            beginnings: Beginnings::default(),
            mistaken: SortedSet::new(),
            groups: GroupGhost::default(),
            transactions: TransactionGhost::default(),
            memory: SortedMap::new(),
            looks: 0,
            has_failed: SortedMap::new(),
            steps_left: None,
            faults: SortedMap::new(),
            messages: 0,
            damage: Damage::default(),
            may_group_leave: false,
            shrunk_at: Instant(0),
            marks: SortedMap::new(),
        }
    }

    pub fn violation(&self) -> Option<&Violation> {
        self.violation.as_ref()
    }

    /// How long no controller decided after each death of one.
    pub fn successions(&self) -> &[Duration] {
        &self.quorum.successions
    }

    /// What a clone copies, in bytes.
    pub(super) fn own_bytes(&self) -> u64 {
        let replicas = self.ghosts.values().map(Ghost::own_bytes).sum::<u64>() + self.replication.own_bytes();
        replicas + self.quorum.own_bytes()
    }

    pub(super) fn on_fault(&mut self, fault: &Fault) {
        *self.faults.entry(fault.code()).or_default() += 1;
        if let Fault::LowMemory { server, .. } = fault {
            self.memory.entry(*server).or_default().on_lowered();
        }
    }

    pub(super) fn mark(&mut self, name: &'static str) {
        debug_assert!(mark::MARKS.contains(&name), "{name} is no mark");
        *self.marks.entry(name).or_default() += 1;
    }

    pub(super) fn violated(&mut self, at: Instant, code: &'static str, what: String) {
        if self.violation.is_none() {
            self.violation = Some(Violation { at, code, what });
        }
    }

    fn expect(&mut self, at: Instant, result: Checked) {
        if let Err((code, what)) = result {
            self.violated(at, code, what);
        }
    }

    /// A server takes bytes off a connection.
    pub(super) fn on_bytes(&mut self, server: u32, connection: ConnectionId, bytes: &[u8], now: Instant) {
        self.exchanges.on_bytes(server, connection, bytes, now, |head| self.letting_go.on_request(connection, head));
    }

    /// A server writes a frame.
    pub(super) fn on_frame(&mut self, connection: ConnectionId, frame: Bytes) {
        self.letting_go.on_frame(connection, &frame);
        self.exchanges.on_frame(connection, frame);
    }

    /// A script may do much at one moment, and comes to an end.
    pub(super) fn on_directed(&mut self) {
        self.steps_left = None;
    }

    /// P2. `scheduled`: how much is yet to happen, at whatever moment.
    pub(super) fn count_step(&mut self, now: Instant, scheduled: usize) {
        match &mut self.steps_left {
            Some((at, 0)) if *at == now => self.violated(now, "P2", "a machine goes round at one moment".to_owned()),
            Some((at, left)) if *at == now => *left -= 1,
            other => *other = Some((now, TICKS_MAX + scheduled)),
        }
    }

    /// Looks at what a step has done.
    pub(super) fn after_step(&mut self, now: Instant, servers: &[Server]) {
        for (server, index) in servers.iter().zip(0..) {
            if !self.damage.is_on(index) {
                let changed_at = self.quorum.voters_changed_at;
                let result = self.quorum.look(now, index, servers);
                self.expect(now, result);
                if self.quorum.voters_changed_at != changed_at {
                    self.mark("voters changed");
                }
            }
            let mut fresh = server.fresh().peekable();
            if fresh.peek().is_none() {
                continue;
            }
            fresh.for_each(|traced| self.on_event(index, server, traced));
            self.looks += 1;
            // One that has stopped has closed its connections, and leaves what waited for them as it was.
            if self.looks.is_multiple_of(MEMORY_EVERY)
                && let Some(broker) = server.node.as_ref().filter(|node| !node.has_stopped()).and_then(Node::broker)
            {
                let (frame_max, piece_max) = (self.exchanges.frame_max, self.exchanges.piece_max);
                let result = self.memory.entry(index).or_default().check(broker, frame_max, piece_max);
                self.expect(now, result);
                let result = self.groups.look(index, server);
                self.expect(now, result);
                groups::marks(broker).for_each(|name| self.mark(name));
                let result = self.transactions.look(index, server);
                self.expect(now, result);
            }
        }
        let result = self.replication.check_in_sync(servers, |server, id| self.damage.reaches(server, id));
        self.expect(now, result);
        self.letting_go.settle();
        let result = self.exchanges.settle(now, servers);
        self.expect(now, result);
    }

    fn on_event(&mut self, index: u32, server: &Server, traced: &Traced) {
        let (now, event) = (traced.at, &traced.event);
        let ghosts = &self.ghosts;
        let held = |id| server.node.as_ref()?.topics()?.partitions.get(id);
        let reach = |id| exchange::Reach {
            watermark: ghosts.get(&(index, id)).map_or(0, Ghost::high_watermark),
            stored: held(id).filter(|partition| partition.is_led()).map(|partition| partition.log().committed_end()),
            is_replicated: held(id).and_then(|partition| partition.placement()).is_some_and(|it| it.replicas.len() > 1),
        };
        let result = self.exchanges.on_event(index, now, event, reach);
        self.expect(now, result);
        if let Some(mark) = mark::of_event(event) {
            self.mark(mark);
        }
        match *event {
            // S3: after an IO error no append is accepted by that log dir.
            Event::LogDirReadOnly { .. } | Event::LogDirOffline { .. } => {
                self.has_failed.insert(index, true);
                self.groups.forget(index, None);
                self.on_unclean_end(index);
            }
            Event::LogDirOpened { recovered } => {
                self.mark(if recovered { "opened after a crash" } else { "opened after a clean stop" });
                self.has_failed.insert(index, false);
            }
            // Before anything else happens to its logs.
            Event::BrokerStarted {} => self.on_opened(now, server),
            Event::RequestReceived { connection, correlation, .. } => {
                self.messages += 1;
                self.letting_go.on_read(index, (connection, correlation));
            }
            Event::TopicCreated { topic, .. } => {
                let found = server.node.as_ref().and_then(|node| node.topics()?.catalog.topic(topic));
                self.topics.extend(found.map(|found| (topic, found.name.clone())));
                self.churned.extend(found.filter(|found| found.name.starts_with(CHURNED)).map(|_| topic));
            }
            Event::ConfigChanged { topic } => {
                if let Some(found) = server.node.as_ref().and_then(|node| node.topics()?.catalog.topic(topic)) {
                    self.replication.losses.on_min_in_sync(topic, found.config.min_in_sync_replicas as usize);
                }
            }
            Event::TopicDeleted { topic } => _ = self.topics.remove(&topic),
            Event::CompactionBegun { topic, partition, .. } => {
                self.on_compaction_begun(now, server, TopicPartition { topic, partition });
            }
            Event::SegmentsCompacted { topic, partition, before, after, .. } => {
                if after < before {
                    self.shrunk_at = now;
                }
                self.on_compacted(now, server, TopicPartition { topic, partition });
            }
            _ => self.on_log_event(index, server, traced),
        }
    }

    /// By name: a topic that was lost as a whole has another id by now, or none.
    fn is_named(&self, id: TopicPartition, topic: &str) -> bool {
        self.topics.get(&id.topic).is_some_and(|name| name == topic)
    }

    fn ghost(&mut self, index: u32, id: TopicPartition) -> &mut Ghost {
        let ghost = self.ghosts.entry((index, id)).or_default();
        ghost.set_compacted_to(self.replication.compacted_to(id));
        ghost
    }

    /// D2, D3, D4: what a file holds is not what was written. What was promised of its log is promised no more, or of all
    /// logs where it is a document of the broker's. Gives topics and partitions; nothing for all of them.
    pub(super) fn on_damaged(&mut self, server: u32, file: &str) -> Option<(String, PartitionIndex)> {
        self.damage.add(server, file);
        self.quorum.forget(server);
        let log = layout::parse(file).and_then(|(dir, _)| layout::parse_partition_dir(dir));
        let hit = log.filter(|(topic, _)| *topic != METADATA_TOPIC);
        for (_, id) in self.ghosts.keys().filter(|(of, _)| *of == server) {
            // A deletion may come undone, and then nobody knows the name.
            let name = self.topics.get(&id.topic);
            if hit.zip(name).is_none_or(|(hit, name)| hit == (name, id.partition)) {
                self.replication.losses.suspect(*id, server, Evidence::None);
            }
        }
        log.map(|(topic, partition)| (topic.to_owned(), partition))
    }

    /// A broker may be without something that it had acknowledged. Others may have it.
    pub(super) fn on_loss(&mut self, server: u32) {
        self.suspect(server, Evidence::InItsLog);
    }

    fn suspect(&mut self, server: u32, evidence: Evidence) {
        let own = self.ghosts.keys().filter(|(of, _)| *of == server);
        own.for_each(|(_, id)| self.replication.losses.suspect(*id, server, evidence));
    }

    /// K5: the broker's disk is another, empty one. True if nothing is damaged on those that stay.
    pub(super) fn on_disk_replaced(&mut self, server: u32) -> bool {
        self.mark("disk replaced");
        self.suspect(server, Evidence::None);
        self.damage.forget(server);
        self.ghosts.retain(|(of, _), _| *of != server);
        if self.servers == 1 {
            // Their names are free for others, of which nothing is lost.
            self.topics.clear();
        }
        self.quorum.forget(server);
        self.damage.is_none()
    }

    /// S2: damage is found and told; a log dir that does not open tells it.
    pub(super) fn may_not_open(&mut self, server: u32) -> bool {
        let is_damaged = self.damage.is_on(server);
        if is_damaged {
            self.mark("damage keeps a log dir closed");
            self.suspect(server, Evidence::None);
        }
        is_damaged
    }

    /// A process is gone, however it ended: whoever asked it something gets no answer.
    pub(super) fn on_gone(&mut self, server: u32) {
        self.exchanges.on_ended(server);
    }

    /// Its next registration names no clean stop. That counts where not every record is flushed.
    fn on_unclean_end(&mut self, server: u32) {
        let own = self.ghosts.keys().filter(|(of, _)| *of == server && self.row == Row::Append);
        own.for_each(|(_, id)| self.replication.losses.on_unclean_end(*id, server));
    }

    /// A process that served is about to end: what it had promised is written down.
    pub(super) fn on_ended(&mut self, server: &Server, loss: Loss) {
        let index = index_of(server);
        if loss == Loss::Unsynced {
            // Of logs that are not open too: a deletion may come undone.
            let own = self.ghosts.iter_mut().filter(|((of, _), _)| *of == index);
            own.for_each(|(_, ghost)| ghost.lose_power(self.row));
            if self.row == Row::CommitRelaxed {
                self.quorum.forget(index);
                self.replication.losses.lose_all();
            }
        }
        if loss == Loss::Process {
            self.on_unclean_end(index);
        }
        // If it had not opened its dir, the promises of the life before stand.
        let Some(topics) = server.node.as_ref().and_then(|node| node.topics()) else { return };
        for partition in topics.partitions.iter() {
            let id = partition.id();
            let log = partition.log();
            // A follower that begins anew has nothing until its first commit: where it begins may be forgotten.
            let has_nothing = !partition.is_led() && log.log_start_offset() >= log.committed_end();
            let promised = match (loss, self.row) {
                _ if has_nothing => 0,
                (Loss::Nothing, _) => partition.log().committed_end(),
                // Storage did it, and a killed process takes nothing back.
                (Loss::Process, _) => partition.log().committed_end(),
                (Loss::Unsynced, Row::CommitRelaxed) => 0,
                (Loss::Unsynced, Row::Commit | Row::Append) => topics.dir.durable_end(id),
            };
            // A follower shows what others keep; by what it has itself it counts for its leader (R2).
            let acknowledged = if partition.is_led() { partition.high_watermark() } else { 0 };
            let row = self.row;
            let ghost = self.ghost(index_of(server), id);
            ghost.on_ended(promised, acknowledged, loss, row);
            ghost.set_durable(topics.dir.durable_end(id));
        }
    }

    /// S2: what a client is served makes sense to it. CRCs are looked at in the frames too, since a client passes some over.
    pub(super) fn on_served(&mut self, now: Instant, answer: &ClientAnswer) {
        if let Err(ClientError::Corrupt(why)) = &answer.result {
            self.violated(now, "S2", format!("a client is served what is damaged: {why}"));
        }
    }

    pub(super) fn cannot_open(&mut self, now: Instant, server: u32, why: &Fatal) {
        // A member ends when the leader contradicts what was committed.
        let code = if why.file == METADATA_TOPIC { "Q6" } else { "S1" };
        self.violated(now, code, format!("server {server} cannot go on with its log dir: {why}"));
    }
}

/// A partition of the history, as a broker knows it.
fn id_of(topics: &Topics, key: Key) -> Option<TopicPartition> {
    let topic = topics.find(&topic_name(key.topic), TopicId::ZERO).ok()?.id;
    Some(TopicPartition { topic, partition: key.partition })
}

fn index_of(server: &Server) -> u32 {
    (server.id.0 - 1) as u32
}
