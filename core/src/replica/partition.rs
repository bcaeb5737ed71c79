//! One replica of one partition: its log, what of it is committed, and its part in the partition.
//!
//! ```text
//! Alone                     nobody else is there, and nobody says who leads
//! Idle ◀──▶ Leader          as the controller says (`follow`), each in an epoch of its own
//!   ▲ ╲    ╱
//!   │  Follower
//!   └── a commit failed: what was led is led again only in a later epoch
//! ```
//! What it does in a role is beside this file: `append.rs` and `in_sync.rs` where it leads, `follower.rs`, and `read.rs` in both.

use std::{cmp::Ordering, sync::Arc};

use super::{Peers, Placement, follower::Mending, leader::Leader};
use crate::{
    config::TopicConfig,
    error::ErrorCode,
    ids::*,
    log::{DirState, Log, LogDir},
    time::Instant,
    trace::Event,
    turn::Turn,
};

#[derive(Clone, Debug)]
pub struct Partition {
    pub(super) log: Log,
    /// The highest offset every in-sync replica holds, plus one. Readers see nothing at or beyond it.
    ///
    /// Only rises while this broker leads. A new leader may start lower than the old one had announced to itself,
    /// never lower than what it had announced to a client.
    pub(super) high_watermark: Offset,
    pub(super) leader_epoch: LeaderEpoch,
    pub(super) role: Role,
    pub(super) config: Arc<TopicConfig>,
    /// That has another retention than was applied last.
    is_retention_new: bool,
    /// Consumers read from this replica though it follows.
    pub(super) read_until: Instant,
    /// Its log has begun anew, and a kill would still bring back the one that was.
    pub(super) is_beginning: bool,
}

/// What this replica does for the partition, and who says so.
#[derive(Clone, Debug)]
pub(super) enum Role {
    /// Nobody else is there. The epoch is that of the dir: one that was read-only comes back with a higher one.
    Alone,
    Leader(Box<Leader>),
    Follower {
        leader: BrokerId,
        /// `None`: it goes on where its log ends.
        mending: Option<Mending>,
        /// It has not yet had all that is below its leader's high watermark.
        is_behind: bool,
        /// Its log was seen to be the beginning of this leader's. It stays so: whatever comes next is from there.
        does_agree: bool,
    },
    /// Nobody leads, or nothing is known of that yet.
    Idle,
}

impl Partition {
    /// A new, empty log for a new partition of a topic.
    pub fn create(
        turn: &mut Turn<'_>,
        dir: &mut LogDir,
        id: TopicPartition,
        topic_name: &str,
        config: Arc<TopicConfig>,
    ) -> Self {
        let log = Log::create(turn, dir, id, topic_name);
        Self::open(dir, log, config)
    }

    /// A log that recovery opened. All that it holds is durable, so all of it may be read.
    pub fn open(dir: &LogDir, log: Log, config: Arc<TopicConfig>) -> Self {
        let (high_watermark, leader_epoch) = (log.log_end_offset(), dir.epoch());
        Self {
            high_watermark,
            leader_epoch,
            role: Role::Alone,
            log,
            config,
            is_retention_new: false,
            read_until: Instant(0),
            is_beginning: false,
        }
    }

    /// It is one replica among others: nothing is known of who leads, nor of what they have but for what was noted of it.
    pub fn withhold(&mut self, dir: &LogDir) {
        let known = match self.role {
            Role::Alone => dir.noted_high_watermark(self.id()),
            _ => self.high_watermark,
        };
        self.role = Role::Idle;
        self.leader_epoch = self.log.latest_epoch();
        self.high_watermark = known.min(self.log.log_end_offset()).max(self.log.log_start_offset());
    }

    /// Goes by what the controller says. What it said before it knew of a later epoch changes nothing.
    pub fn follow(&mut self, turn: &mut Turn<'_>, dir: &LogDir, peers: &Arc<Peers>, placement: &Placement) {
        let is_led_here = placement.leader == Some(peers.me);
        match (&mut self.role, placement.leader_epoch.cmp(&self.leader_epoch)) {
            (_, Ordering::Less) => {}
            (Role::Leader(leader), Ordering::Equal) => {
                let before = leader.placement().in_sync.clone();
                leader.follow(turn.now.monotonic, placement);
                self.on_in_sync(turn, &before);
                self.advance(turn);
            }
            (Role::Follower { leader, .. }, Ordering::Equal) if placement.leader == Some(*leader) => {}
            // R7: a lead that was given up is not taken up again in the same epoch.
            (Role::Idle, Ordering::Equal) if is_led_here || placement.leader.is_none() => {}
            _ => self.enter_epoch(turn, dir, peers, placement),
        }
    }

    fn enter_epoch(&mut self, turn: &mut Turn<'_>, dir: &LogDir, peers: &Arc<Peers>, placement: &Placement) {
        self.leader_epoch = placement.leader_epoch;
        self.role = match placement.leader {
            Some(leader) if leader != peers.me => {
                Role::Follower { leader, mending: None, is_behind: true, does_agree: false }
            }
            // One that cannot be written is read all the same.
            Some(_) if !matches!(dir.state(), DirState::Offline(_)) => {
                let (now, end) = (turn.now.monotonic, self.log.log_end_offset());
                Role::Leader(Box::new(Leader::new(now, Arc::clone(peers), placement.clone(), end)))
            }
            _ => Role::Idle,
        };
        let (TopicPartition { topic, partition }, epoch) = (self.id(), self.leader_epoch);
        let leader = placement.leader.map_or(-1, |leader| leader.0);
        turn.note(Event::LeaderChanged { topic, partition, epoch, leader });
        self.advance(turn);
    }

    /// Brokers came or went. True if the high watermark moved by that.
    pub fn set_peers(&mut self, turn: &mut Turn<'_>, peers: &Arc<Peers>) -> bool {
        if let Role::Leader(leader) = &mut self.role {
            leader.set_peers(peers);
        }
        self.advance(turn)
    }

    /// Whether records may be written to it and read from it here.
    pub fn is_led(&self) -> bool {
        matches!(self.role, Role::Alone | Role::Leader(_))
    }

    /// Whom it follows, if anybody.
    pub fn followed(&self) -> Option<BrokerId> {
        match self.role {
            Role::Follower { leader, .. } => Some(leader),
            _ => None,
        }
    }

    pub fn id(&self) -> TopicPartition {
        self.log.id()
    }

    pub fn log(&self) -> &Log {
        &self.log
    }

    pub fn config(&self) -> &Arc<TopicConfig> {
        &self.config
    }

    pub fn leader_epoch(&self) -> LeaderEpoch {
        self.leader_epoch
    }

    pub fn high_watermark(&self) -> Offset {
        self.high_watermark
    }

    /// Where the log ended when this broker began to lead. `None` where it does not.
    pub fn epoch_start(&self) -> Option<Offset> {
        match &self.role {
            Role::Leader(leader) => Some(leader.epoch_start()),
            _ => None,
        }
    }

    /// Where every live replica's log begins at least.
    pub fn low_watermark(&self) -> Offset {
        let own = self.log.log_start_offset();
        match &self.role {
            Role::Leader(leader) => leader.low_watermark(own),
            _ => own,
        }
    }

    /// The epoch that the log's first record was written in, or will be.
    pub fn start_epoch(&self) -> Option<LeaderEpoch> {
        let start = self.log.log_start_offset();
        if start == self.log.log_end_offset() { Some(self.leader_epoch) } else { self.log.epoch_at(start) }
    }

    /// A commit reached storage: moves the committed end and the high watermark. True if it moved.
    pub fn on_committed(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir, end: Offset) -> bool {
        self.log.on_committed(end);
        self.go_on_mending(turn, dir);
        self.advance(turn)
    }

    /// A commit of the dir failed for certain: takes back what is not committed.
    pub fn on_failed(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir) {
        self.log.take_back(turn, dir);
        // R10: what was taken back is not given again in the same epoch, and a controller's epoch is not ours to raise.
        if matches!(self.role, Role::Leader(_)) {
            self.role = Role::Idle;
        }
        let end = self.log.log_end_offset();
        if self.high_watermark > end || self.log.log_start_offset() > self.high_watermark {
            self.move_high_watermark(turn, end);
        }
    }

    /// Raises the log's start to `before` (-1: the high watermark) and drops whole segments below it. Gives the new start.
    ///
    /// # Errors
    /// `OffsetOutOfRange` above the high watermark or below -1; `PolicyViolation` where compaction alone takes records;
    /// `KafkaStorageError` while the dir is offline.
    pub fn delete_records(
        &mut self,
        turn: &mut Turn<'_>,
        dir: &mut LogDir,
        before: Offset,
    ) -> Result<Offset, ErrorCode> {
        if matches!(dir.state(), DirState::Offline(_)) {
            return Err(ErrorCode::KafkaStorageError);
        }
        if self.config.cleanup_policy.is_compacted && !self.config.cleanup_policy.is_deleted {
            return Err(ErrorCode::PolicyViolation);
        }
        let before = if before == -1 { self.high_watermark } else { before };
        if before < 0 || before > self.high_watermark {
            return Err(ErrorCode::OffsetOutOfRange);
        }
        self.log.raise_start(turn, dir, before);
        Ok(self.log.log_start_offset())
    }

    pub fn checkpoint(&mut self, dir: &mut LogDir) {
        self.log.checkpoint(dir, self.high_watermark);
    }

    /// True if the log begins elsewhere by that.
    pub fn apply_retention(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir) -> bool {
        let before = self.log.log_start_offset();
        // A cut that reads segments would take one that went meanwhile for damage. One that has not begun may wait for this room.
        let is_cutting = matches!(self.role, Role::Follower { mending: Some(Mending::Cutting(_)), .. });
        if !matches!(dir.state(), DirState::Offline(_)) && !is_cutting {
            self.log.retain(turn, dir, &self.config, self.high_watermark);
        }
        self.log.log_start_offset() != before
    }

    /// Takes a new config, and applies another retention at once.
    pub fn reconfigure(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir, config: Arc<TopicConfig>) {
        self.take_config(turn, config);
        // Without room, whoever says the same once more wants another try.
        if std::mem::take(&mut self.is_retention_new) || dir.state() != DirState::Online {
            self.apply_retention(turn, dir);
        }
    }

    /// Fewer in sync may be enough by it.
    pub fn take_config(&mut self, turn: &mut Turn<'_>, config: Arc<TopicConfig>) {
        let retention = |config: &TopicConfig| (config.retention, config.retention_bytes, config.cleanup_policy);
        self.is_retention_new |= retention(&config) != retention(&self.config);
        self.config = config;
        self.advance(turn);
    }

    /// The topic was deleted: queues the removal of every file. The catalog without it must be queued in the same turn.
    pub fn remove(self, turn: &mut Turn<'_>, dir: &mut LogDir) {
        self.log.remove(turn, dir);
    }

    pub(super) fn log_mut(&mut self) -> &mut Log {
        &mut self.log
    }

    /// The dir takes appends again, in a higher epoch.
    pub(super) fn enter_dir_epoch(&mut self, epoch: LeaderEpoch) {
        if matches!(self.role, Role::Alone) {
            self.leader_epoch = self.leader_epoch.max(epoch);
        }
    }

    /// R5: moves the high watermark to what all that count have on storage, synced or not: no kill takes it back (decision 35).
    pub(super) fn advance(&mut self, turn: &mut Turn<'_>) -> bool {
        let (own_end, log_end) = (self.log.committed_end(), self.log.log_end_offset());
        let to = match &self.role {
            Role::Alone => Some(own_end),
            Role::Leader(leader) => {
                leader.watermark(turn.now.monotonic, own_end, log_end, self.config.min_in_sync_replicas)
            }
            Role::Follower { .. } | Role::Idle => None,
        };
        to.is_some_and(|to| self.raise_high_watermark(turn, to))
    }

    pub(super) fn raise_high_watermark(&mut self, turn: &mut Turn<'_>, to: Offset) -> bool {
        to > self.high_watermark && self.move_high_watermark(turn, to)
    }

    fn move_high_watermark(&mut self, turn: &mut Turn<'_>, to: Offset) -> bool {
        self.log.on_high_watermark(to);
        moved(turn, self.id(), &mut self.high_watermark, to)
    }
}

/// Moves it, and notes that. False if it was there.
pub(super) fn moved(turn: &mut Turn<'_>, id: TopicPartition, high_watermark: &mut Offset, to: Offset) -> bool {
    let from = std::mem::replace(high_watermark, to);
    if from != to {
        let TopicPartition { topic, partition } = id;
        turn.note(Event::HighWatermarkMoved { topic, partition, from, to });
    }
    from != to
}
