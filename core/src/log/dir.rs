//! One log dir: the queue of its commits (one in flight), its loads, and whether it can be written and read.
//!
//! ```text
//! Online ──commit failed, nothing of it done──▶ ReadOnly ──room proved, new epoch synced──▶ Online
//!    └────────── outcome unknown, or gone ─────────┴──▶ Offline, until opened again (`Recovery`)
//! ```
//!
//! A commit that fails takes everything queued behind it along. What must happen all the same (the catalog, the document
//! of log starts, removing files) is queued again (`dir/owed.rs`); appends are taken back by their logs.

mod checkpoints;
mod cuts;
mod garbage;
mod gathered;
mod loads;
mod memory;
mod noted;
mod options;
mod owed;
mod room;
#[cfg(test)]
mod tests;

use std::{collections::VecDeque, sync::Arc};

use bytes::Bytes;

pub(in crate::log) use self::cuts::Cut;
pub use self::options::DirOptions;
use self::{gathered::Gathered, memory::HotBudget, noted::NotedOffsets, room::Room};
use super::layout;
use crate::{
    effect::*,
    ids::*,
    sorted::{SortedMap, SortedSet},
    time::Instant,
    trace::Event,
    turn::Turn,
};

/// What a log dir can do right now.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DirState {
    Online,
    /// A commit failed for certain: what is committed is served, nothing is appended until there is room again.
    ReadOnly(StorageErrorKind),
    /// Nobody knows what is on it until it is opened again.
    Offline(StorageErrorKind),
}

/// Something in a commit that somebody waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Mark {
    /// The partition's log is committed up to this offset (exclusive).
    LogEnd(TopicPartition, Offset),
    /// It is durable that the partition's log begins at this offset.
    LogStart(TopicPartition, Offset),
    /// A step of what puts a compacted file in the place of old segments is durable.
    Compacted(TopicPartition),
    /// The catalog's change of this number is durable.
    Catalog(u64),
    /// The quorum's election state of this version is durable.
    QuorumState(u64),
    /// So many bytes of the metadata snapshot that is being written are.
    SnapshotPiece(u64),
    /// The snapshot of the metadata log that ends here is durable and has its name.
    Snapshot(Offset, LeaderEpoch),
    /// The clean-shutdown marker is durable. Nothing is written after it.
    CleanShutdown,
}

/// What became of a commit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CommitOutcome {
    Committed(Vec<Mark>),
    Failed { lost: Vec<Mark>, state: DirState },
}

#[derive(Clone, Debug)]
struct InFlight {
    io: IoId,
    work: Gathered,
    /// The commit that proves room and raises the epoch.
    is_probe: bool,
}

#[derive(Clone, Debug)]
pub struct LogDir {
    options: DirOptions,
    state: DirState,
    epoch: LeaderEpoch,
    /// With which the broker is registered, -1 if it is not: a clean stop leaves it to the next start.
    broker_epoch: BrokerEpoch,
    /// What the clean stop before left, until something else is known.
    previous_broker_epoch: BrokerEpoch,
    in_flight: Option<InFlight>,
    /// Commits to be issued one after the other; the last one is being gathered.
    queue: VecDeque<Gathered>,
    queued_bytes: u64,
    /// Since it was opened.
    committed_bytes: u64,
    /// Files to be removed whose removal is not queued.
    garbage: SortedSet<FileName>,
    /// Files of logs that are gone, by their directories, which are not garbage yet.
    removed: SortedMap<Arc<str>, Vec<FileName>>,
    /// What is cut off from logs, and not queued yet.
    cuts: SortedMap<FileName, Cut>,
    /// The latest catalog that did not get to storage, and who waits for it.
    lost_catalog: Option<(Bytes, Option<Mark>)>,
    /// Logs whose `partition.metadata` is to be written though nothing is appended.
    owed_metadata: SortedSet<TopicPartition>,
    /// The clean-shutdown marker is queued: nothing of the dir's own follows it.
    is_closing: bool,
    /// Loads in flight and the bytes that each counts as.
    loads: SortedMap<IoId, u64>,
    /// Their sum.
    loading_bytes: u64,
    hot: HotBudget,
    room: Room,
    /// The directory of every log here.
    names: SortedMap<TopicPartition, Arc<str>>,
    log_starts: SortedMap<TopicPartition, Offset>,
    durable_log_starts: SortedMap<TopicPartition, Offset>,
    is_log_starts_dirty: bool,
    /// Somebody waits until where logs begin is durable.
    is_log_start_awaited: bool,
    /// Logs were removed. The documents may forget them only once a catalog without them is durable: until then a
    /// crash brings them back.
    has_removed_logs: bool,
    unused_rewrites: u32,
    /// Committed, but not yet known to be durable.
    committed: SortedMap<TopicPartition, Offset>,
    durable: SortedMap<TopicPartition, Offset>,
    /// What recovery would go by: the document of recovery points that is written, and the one that is durable.
    points_written: Option<SortedMap<TopicPartition, Offset>>,
    points_durable: SortedMap<TopicPartition, Offset>,
    is_recovery_points_dirty: bool,
    high_watermarks: NotedOffsets,
    compacted: NotedOffsets,
    bytes_since_checkpoint: u64,
    /// The logs that those went to.
    logs_since_checkpoint: SortedSet<TopicPartition>,
}

impl LogDir {
    /// A dir as recovery leaves it: everything in it durable, `epoch` durable too.
    pub(super) fn new(options: DirOptions, epoch: LeaderEpoch) -> Self {
        Self {
            options,
            state: DirState::Online,
            epoch,
            broker_epoch: -1,
            previous_broker_epoch: -1,
            in_flight: None,
            queue: VecDeque::new(),
            queued_bytes: 0,
            committed_bytes: 0,
            garbage: SortedSet::new(),
            removed: SortedMap::new(),
            cuts: SortedMap::new(),
            lost_catalog: None,
            owed_metadata: SortedSet::new(),
            is_closing: false,
            loads: SortedMap::new(),
            loading_bytes: 0,
            hot: HotBudget::default(),
            room: Room::default(),
            names: SortedMap::new(),
            log_starts: SortedMap::new(),
            durable_log_starts: SortedMap::new(),
            is_log_starts_dirty: false,
            is_log_start_awaited: false,
            has_removed_logs: false,
            unused_rewrites: 0,
            committed: SortedMap::new(),
            durable: SortedMap::new(),
            points_written: None,
            points_durable: SortedMap::new(),
            is_recovery_points_dirty: false,
            high_watermarks: NotedOffsets::default(),
            compacted: NotedOffsets::default(),
            // The first checkpoint comes soon: an unclean start need not be followed by another long one.
            bytes_since_checkpoint: options.checkpoint_bytes,
            logs_since_checkpoint: SortedSet::new(),
        }
    }

    pub fn options(&self) -> &DirOptions {
        &self.options
    }

    /// The registration whose end left everything here (KIP-966), -1 for none: something may be lost.
    pub fn previous_broker_epoch(&self) -> BrokerEpoch {
        self.previous_broker_epoch
    }

    pub(super) fn set_previous_broker_epoch(&mut self, epoch: BrokerEpoch) {
        self.previous_broker_epoch = epoch;
    }

    /// The broker is registered with `epoch`; -1: no more, and something may be lost.
    pub fn set_broker_epoch(&mut self, epoch: BrokerEpoch) {
        (self.broker_epoch, self.previous_broker_epoch) = (epoch, -1);
    }

    pub fn state(&self) -> DirState {
        self.state
    }

    /// The leader epoch of every log here: raised and synced each time the dir takes appends again.
    pub fn epoch(&self) -> LeaderEpoch {
        self.epoch
    }

    /// Adds work to the commit that is being gathered. Bytes queued are bounded by `queued_bytes`. Nothing is queued
    /// while the dir is offline: the mark is lost with it.
    pub fn enqueue(&mut self, ops: impl IntoIterator<Item = WriteOp>, mark: Option<Mark>, sync: bool) {
        if matches!(self.state, DirState::Offline(_)) {
            return;
        }
        for op in ops {
            if matches!(&op, WriteOp::Put { file, .. } if &**file == layout::CATALOG) {
                self.lost_catalog = None;
                if self.has_removed_logs {
                    // It may give the name of a removed log to another topic. Whose the files are has to be durable by then.
                    self.barrier();
                }
            } else if !self.cuts.is_empty() || (!self.garbage.is_empty() && self.uses_name_of_garbage(&op)) {
                self.queue_own_work();
            }
            self.queued_bytes += self.back().push(op);
        }
        let back = self.back();
        back.marks.extend(mark);
        back.sync |= sync;
    }

    /// What is queued from here on is issued only when all that is queued now is durable, and with it all before. It takes a
    /// commit to sync: with nothing queued, what was issued without `sync` stays as it is.
    pub fn barrier(&mut self) {
        if let Some(back) = self.queue.back_mut().filter(|back| !back.is_empty()) {
            (back.sync, back.is_before_barrier) = (true, true);
        }
    }

    /// Issues the gathered commit unless one is in flight. Called once at the end of every turn.
    pub fn issue(&mut self, turn: &mut Turn<'_>) {
        if self.in_flight.is_some() || matches!(self.state, DirState::Offline(_)) {
            return;
        }
        if !self.is_closing && self.is_work_of_its_own_due(turn) {
            self.retire_next_removed();
            self.queue_own_work();
        }
        self.queue.retain(|work| !work.is_empty());
        // What is queued may make room, and goes first; but not for ever (L5).
        let is_overdue = self.room.retry_at().is_some_and(|at| at + self.options.retry <= turn.now.monotonic);
        let is_probe = is_overdue || (self.queue.is_empty() && self.room.is_probe_due());
        let work = if is_probe { self.probe() } else { self.queue.pop_front() };
        let Some(mut work) = work else { return };
        self.room.give_up(&mut work, is_probe, self.state);
        let io = turn.next_io();
        let (bytes, sync) = (work.bytes, work.sync);
        turn.note(Event::CommitIssued { io, ops: work.ops.len() as u32, bytes, sync });
        // Appends are their logs' own to take back; of the rest a failure must know.
        let kept = work.ops.iter().filter(|op| !matches!(op, WriteOp::Append { .. })).cloned().collect();
        turn.effects.push(Effect::Commit { io, ops: std::mem::replace(&mut work.ops, kept), sync });
        self.in_flight = Some(InFlight { io, work, is_probe });
    }

    /// Nothing is on its way to storage, nor waits for that.
    pub fn is_idle(&self) -> bool {
        self.in_flight.is_none() && self.queue.iter().all(Gathered::is_empty) && self.cuts.is_empty()
    }

    /// Bytes that wait for a commit or are in one; Produces wait while it is above the handlers' bound.
    pub fn queued_bytes(&self) -> u64 {
        self.queued_bytes
    }

    /// Only rises. What is queued now is committed once it has risen by `queued_bytes`, unless a commit fails.
    pub(super) fn committed_bytes(&self) -> u64 {
        self.committed_bytes
    }

    /// The latest version of the catalog whose commit is queued or in flight.
    pub fn awaited_catalog(&self) -> Option<u64> {
        let in_flight = self.in_flight.iter().map(|in_flight| &in_flight.work);
        in_flight.chain(&self.queue).flat_map(Gathered::catalogs).max()
    }

    /// `None`: no commit of this dir.
    pub fn on_committed(&mut self, turn: &mut Turn<'_>, io: IoId) -> Option<CommitOutcome> {
        let InFlight { mut work, is_probe, .. } = self.in_flight.take_if(|in_flight| in_flight.io == io)?;
        turn.note(Event::CommitDone { io });
        self.queued_bytes -= work.bytes;
        self.committed_bytes += work.bytes;
        self.bytes_since_checkpoint += work.bytes;
        let marks = work.marks();
        for mark in &marks {
            match mark {
                Mark::LogEnd(id, end) => {
                    self.committed.insert(*id, *end);
                    self.logs_since_checkpoint.insert(*id);
                }
                Mark::LogStart(id, start) => {
                    // It may have begun anew since, and earlier.
                    self.durable_log_starts.insert(*id, *start.min(self.log_starts.get(id).unwrap_or(start)));
                }
                _ => {}
            }
        }
        self.points_written = work.points.take().or(self.points_written.take());
        if work.sync {
            self.points_durable = self.points_written.take().unwrap_or(std::mem::take(&mut self.points_durable));
            self.durable.extend(std::mem::take(&mut self.committed));
            self.is_recovery_points_dirty |= work.is_checkpoint;
        }
        self.room.on_committed(&work, is_probe, self.state);
        if is_probe {
            self.enter_online(turn);
        }
        Some(CommitOutcome::Committed(marks))
    }

    /// `None`: a load failed. That is no failure of the dir (its file may have been removed meanwhile), unless storage is
    /// gone. Or a read-only dir found that there is no room yet, which takes nothing along.
    pub fn on_failed(&mut self, turn: &mut Turn<'_>, io: IoId, why: StorageError) -> Option<CommitOutcome> {
        if self.end_load(io) {
            turn.note(Event::LoadFailed { io, why: why.kind });
            if why.kind != StorageErrorKind::Gone || matches!(self.state, DirState::Offline(_)) {
                return None;
            }
            return Some(self.enter_failed(turn, DirState::Offline(why.kind)));
        }
        let is_probe = self.in_flight.as_ref().filter(|in_flight| in_flight.io == io)?.is_probe;
        turn.note(Event::CommitFailed { io, why: why.kind });
        let state = match (why.outcome, why.kind) {
            (Outcome::Unknown, kind) | (_, kind @ StorageErrorKind::Gone) => DirState::Offline(kind),
            (Outcome::Definite, kind) => DirState::ReadOnly(kind),
        };
        if is_probe && state == self.state {
            self.in_flight = None;
            self.room.on_failed(turn.now.monotonic + self.options.retry, None);
            return None;
        }
        Some(self.enter_failed(turn, state))
    }

    /// When `on_tick` has something to do.
    pub fn next_deadline(&self) -> Option<Instant> {
        match self.state {
            DirState::ReadOnly(_) if self.in_flight.is_none() => self.room.retry_at(),
            _ => None,
        }
    }

    pub fn on_tick(&mut self, turn: &mut Turn<'_>) {
        if self.next_deadline().is_some_and(|at| at <= turn.now.monotonic) {
            self.room.enter_probe_due();
        }
    }

    /// Makes the log's directory known. What it holds is durable up to `end`.
    pub(super) fn add_log(&mut self, id: TopicPartition, dir: Arc<str>, start: Offset, end: Offset) {
        self.retire_removed(&dir);
        self.names.insert(id, dir);
        self.durable.insert(id, end);
        if start > 0 {
            self.log_starts.insert(id, start);
            self.durable_log_starts.insert(id, start);
        }
    }

    /// A partition that moves away and back has a new log under the same id, perhaps before the old one's commits are done.
    pub(super) fn remove_log(&mut self, id: TopicPartition, rewrites: u32) {
        self.unused_rewrites = self.unused_rewrites.max(rewrites + 1);
        self.owed_metadata.remove(&id);
        let in_flight = self.in_flight.iter_mut().map(|in_flight| &mut in_flight.work);
        in_flight.chain(&mut self.queue).for_each(|work| work.forget(id));
        if let Some(points) = &mut self.points_written {
            points.remove(&id);
        }
        self.names.remove(&id);
        self.committed.remove(&id);
        self.points_durable.remove(&id);
        self.has_removed_logs = true;
        self.is_recovery_points_dirty |= self.durable.remove(&id).is_some();
        self.is_log_starts_dirty |= self.log_starts.remove(&id).is_some();
        self.durable_log_starts.remove(&id);
        self.high_watermarks.cut(id, 0);
        self.compacted.cut(id, 0);
    }

    /// More `Log::rewrites` than any removed log had. A new one begins there: what is being loaded may be of one that had its name.
    pub(super) fn unused_rewrites(&self) -> u32 {
        self.unused_rewrites
    }

    fn back(&mut self) -> &mut Gathered {
        if self.queue.back().is_none_or(|back| back.is_cut || back.is_before_barrier) {
            self.queue.push_back(Gathered::default());
        }
        let last = self.queue.len() - 1;
        &mut self.queue[last]
    }

    fn enter_failed(&mut self, turn: &mut Turn<'_>, state: DirState) -> CommitOutcome {
        let failed = self.in_flight.take().map(|in_flight| in_flight.work);
        self.room.on_failed(turn.now.monotonic + self.options.retry, failed.as_ref());
        let mut lost = Vec::new();
        for work in failed.into_iter().chain(std::mem::take(&mut self.queue)) {
            if work.is_cut {
                self.keep_cuts(&work.ops);
                continue;
            }
            let marks = work.marks();
            let catalog_mark = marks.iter().copied().rfind(|mark| matches!(mark, Mark::Catalog(_)));
            lost.extend(marks);
            self.is_recovery_points_dirty |= work.is_checkpoint;
            self.owe_again(work.ops, catalog_mark);
        }
        self.queued_bytes = 0;
        (self.is_closing, self.has_removed_logs) = (false, true);
        match state {
            DirState::ReadOnly(why) => turn.note(Event::LogDirReadOnly { why }),
            DirState::Offline(why) => turn.note(Event::LogDirOffline { why }),
            DirState::Online => {}
        }
        self.state = state;
        CommitOutcome::Failed { lost, state }
    }

    fn enter_online(&mut self, turn: &mut Turn<'_>) {
        self.epoch += 1;
        self.state = DirState::Online;
        turn.note(Event::LogDirOpened { recovered: false });
    }
}
