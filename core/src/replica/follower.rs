//! A replica that follows: it takes what the leader has, and gives up what the leader does not have (KIP-101, KIP-595).
//!
//! ```text
//! fetches ──the logs part──▶ cuts its end off ──▶ fetches on
//!    └──the leader has nothing left to compare it with──▶ begins anew at the leader's start ──▶ fetches on
//! ```
//! It never cuts by its own high watermark (B01), and takes the leader's only once the logs agree (B14).

use std::time::Duration;

use bytes::Bytes;

use super::{
    Partition,
    fetch_session::{FetchPosition, NO_WATERMARK},
    partition::{Role, moved},
};
use crate::{
    error::ErrorCode,
    ids::*,
    log::{CutStep, Cutting, DirState, FollowerBatches, LogDir, Truncation},
    record::BatchHeader,
    time::Instant,
    trace::Event,
    turn::Turn,
};

/// After its last Fetch a consumer is expected back for so long.
const CONSUMER_PATIENCE: Duration = Duration::from_secs(5);

/// What has to happen to the log before it goes on.
#[derive(Clone, Debug)]
pub(super) enum Mending {
    /// It ends at this offset, once all of it is written.
    CutAt(Offset),
    Cutting(Box<Cutting>),
    /// It goes on from there without what it had.
    BeginAt(Offset),
}

/// What the leader answered for one partition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fetched {
    pub error: Option<ErrorCode>,
    pub high_watermark: Offset,
    pub log_start: Offset,
    /// The largest epoch at or below the one that was told, and where it ends in the leader's log: that is where they part.
    pub diverging: Option<(LeaderEpoch, Offset)>,
    pub records: Bytes,
}

impl Partition {
    /// Part of it is about to go, because the leader does not have it.
    pub fn is_mending(&self) -> bool {
        matches!(self.role, Role::Follower { mending: Some(_), .. })
    }

    /// The replica that a consumer is better served by, of those that are near it.
    pub fn nearest(&self, offset: Offset, is_near: impl Fn(BrokerId) -> bool) -> Option<BrokerId> {
        match &self.role {
            Role::Leader(leader) => leader.nearest(offset, is_near),
            _ => None,
        }
    }

    /// A consumer reads here: it sees new records as soon as this replica knows that they are committed.
    pub fn note_consumer(&mut self, now: Instant) {
        self.read_until = now + CONSUMER_PATIENCE;
    }

    /// Whether it is to fetch no faster than `follower.replication.throttled.rate`: until it has what its leader's readers see.
    pub fn is_throttled(&self, me: BrokerId) -> bool {
        let is_behind = matches!(self.role, Role::Follower { is_behind: true, .. });
        is_behind && self.config.follower_throttled.contains(self.id().partition, me)
    }

    fn wants_more(&self) -> bool {
        matches!(self.role, Role::Follower { mending: None, .. }) && !self.is_writing() && !self.is_beginning
    }

    /// Storage has a new start of its log. True if it waited for that: it could have been in sync by an end that a kill takes back (R1).
    pub(super) fn on_start_durable(&mut self, dir: &LogDir) -> bool {
        self.is_start_durable(dir) && std::mem::take(&mut self.is_beginning)
    }

    fn is_start_durable(&self, dir: &LogDir) -> bool {
        dir.durable_log_start(self.id()) >= self.log.log_start_offset()
    }

    /// From where it wants more. `None`: for now it wants nothing.
    pub fn fetch_position(&self, now: Instant, bytes_max: i32) -> Option<FetchPosition> {
        self.wants_more().then(|| FetchPosition {
            offset: self.log.log_end_offset(),
            log_start: self.log.log_start_offset(),
            bytes_max,
            current_leader_epoch: self.leader_epoch(),
            last_fetched_epoch: self.log.latest_epoch(),
            high_watermark: if now < self.read_until { self.high_watermark } else { NO_WATERMARK },
        })
    }

    /// Storage may still refuse what it was given, and the leader goes by what it is told: this is settled in a moment.
    ///
    /// Compaction does not count. It begins while a Fetch is under way, whose answer must be taken: a session tells a watermark once.
    pub(super) fn is_writing(&self) -> bool {
        self.log.is_appending()
    }

    /// The leader's answer to the Fetch of this very position.
    ///
    /// # Errors
    /// The leader's own; `CorruptMessage`, `OffsetOutOfRange` or `UnknownLeaderEpoch` of records that do not follow this log;
    /// `KafkaStorageError` while nothing can be written here.
    pub fn on_fetched(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir, fetched: Fetched) -> Result<(), ErrorCode> {
        if !self.wants_more() {
            return Ok(());
        }
        match dir.state() {
            DirState::Online => {}
            DirState::ReadOnly(_) => return self.on_fetched_without_room(turn, dir, &fetched),
            DirState::Offline(_) => return Err(ErrorCode::KafkaStorageError),
        }
        if self.is_left_behind(&fetched) {
            self.mend(turn, dir, Mending::BeginAt(fetched.log_start));
            return Ok(());
        }
        if let Some(error) = fetched.error {
            return Err(error);
        }
        if let Some(end) = fetched.diverging {
            let mending = self.parting(end);
            self.mend(turn, dir, mending);
            return Ok(());
        }
        if !fetched.records.is_empty() {
            self.begin_within_batch(turn, dir, &fetched);
            self.append_fetched(turn, dir, fetched.records)?;
        }
        let end = self.log.log_end_offset();
        if let Role::Follower { is_behind, does_agree, .. } = &mut self.role {
            (*is_behind, *does_agree) = (end < fetched.high_watermark, true);
        }
        self.raise_high_watermark(turn, fetched.high_watermark.min(end));
        self.follow_start(turn, dir, fetched.log_start);
        Ok(())
    }

    /// Whether the leader's log begins beyond this one, or just at its end, and nothing shows that they agree.
    ///
    /// R3: of every epoch before its first a leader says that it ends at its start. Kafka's follower believes that, and goes on with
    /// producers and transactions as its own last batches left them, which the leader may never have had. What reaches further is
    /// cut off first: only at its end does a log begin anew whole or not at all.
    fn is_left_behind(&self, fetched: &Fetched) -> bool {
        let end = self.log.log_end_offset();
        if let Some(error) = fetched.error {
            return error == ErrorCode::OffsetOutOfRange && fetched.log_start > end;
        }
        let is_shown = matches!(self.role, Role::Follower { does_agree: true, .. })
            || end <= self.high_watermark
            || self.log.latest_epoch() == self.leader_epoch();
        end == fetched.log_start && !is_shown
    }

    /// What the leader has let go of goes here too: that may be the room which is lacking.
    fn on_fetched_without_room(
        &mut self,
        turn: &mut Turn<'_>,
        dir: &mut LogDir,
        fetched: &Fetched,
    ) -> Result<(), ErrorCode> {
        let end = self.log.log_end_offset();
        let is_left_behind = self.is_left_behind(fetched);
        let do_logs_agree = fetched.error.is_none() && fetched.diverging.is_none() && !is_left_behind;
        if do_logs_agree {
            self.raise_high_watermark(turn, fetched.high_watermark.min(end));
        }
        if do_logs_agree || is_left_behind || fetched.error == Some(ErrorCode::OffsetOutOfRange) {
            self.follow_start(turn, dir, fetched.log_start);
        }
        let has_all = do_logs_agree && fetched.records.is_empty() && fetched.high_watermark <= end;
        has_all.ok_or(ErrorCode::KafkaStorageError)
    }

    fn follow_start(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir, leaders: Offset) {
        let (start_before, end) = (self.log.log_start_offset(), self.log.log_end_offset());
        self.log.raise_start(turn, dir, leaders.min(self.high_watermark()));
        if start_before < end && self.log.log_start_offset() == end {
            // Where a new retention came before the high watermark, the last segment would take its room until the next check.
            self.apply_retention(turn, dir);
        }
    }

    fn append_fetched(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir, records: Bytes) -> Result<(), ErrorCode> {
        let from = self.log.log_end_offset();
        let bytes = records.len() as u32;
        let batches = FollowerBatches::check(&self.log, records)?;
        self.log.append_as_follower(turn, dir, &self.config, batches);
        let (TopicPartition { topic, partition }, to) = (self.id(), self.log.log_end_offset());
        turn.note(Event::BatchesReplicated { topic, partition, from, to, bytes });
        Ok(())
    }

    /// B21: the leader's log may begin within a batch, and batches travel whole. A log that has nothing of what is in the leader's
    /// begins where that batch does. Kafka does it where the log is empty, and gives up one that has older records.
    fn begin_within_batch(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir, fetched: &Fetched) {
        let end = self.log.log_end_offset();
        let Ok(first) = BatchHeader::parse(&fetched.records) else { return };
        let is_within = first.base_offset < end && first.last_offset() >= end;
        if !is_within || first.is_placeholder() || self.log.has_pending() {
            return;
        }
        if fetched.log_start >= end {
            self.raise_high_watermark(turn, end);
            self.log.raise_start(turn, dir, end);
        }
        if self.log.log_start_offset() == end {
            self.high_watermark = first.base_offset;
            self.log.restart_at(turn, dir, first.base_offset);
        }
    }

    /// Where this log leaves the leader's, which says where the largest epoch that it shares with what was told ends.
    fn parting(&self, (epoch, end): (LeaderEpoch, Offset)) -> Mending {
        let log_end = self.log.log_end_offset();
        let to = match self.log.end_of_epoch(epoch) {
            Some((own, own_end)) if own == epoch => own_end.min(end),
            // The leader has that epoch and this log has not: the next Fetch tells of the one before.
            Some((_, own_end)) => own_end,
            None => end,
        };
        if to < self.log.log_start_offset() {
            // Nothing of it is the leader's.
            Mending::BeginAt(to)
        } else if to < log_end {
            Mending::CutAt(to)
        } else {
            // Nothing is left but the memory of an epoch (B16).
            Mending::BeginAt(log_end)
        }
    }

    fn mend(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir, what: Mending) {
        if let Role::Follower { mending, .. } = &mut self.role {
            *mending = Some(what);
            self.go_on_mending(turn, dir);
        }
    }

    /// Does what is to be done to the log, if it can be now: nothing of it may be under way to storage.
    pub(super) fn go_on_mending(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir) {
        let Role::Follower { mending, .. } = &mut self.role else { return };
        if self.log.has_pending() || dir.state() != DirState::Online {
            return;
        }
        match *mending {
            Some(Mending::CutAt(to)) => {
                if let Some(truncation) = Truncation::begin(&self.log, to, turn.now.wall) {
                    let step = Cutting::go_on(turn, dir, &mut self.log, truncation);
                    self.on_cut_step(turn, dir, step);
                }
            }
            Some(Mending::BeginAt(start)) => {
                *mending = None;
                // The log never begins beyond its watermark, nor ends before it.
                let (id, between) = (self.log.id(), self.high_watermark.max(start));
                moved(turn, id, &mut self.high_watermark, between);
                self.log.restart_at(turn, dir, start);
                moved(turn, id, &mut self.high_watermark, start);
                self.is_beginning = !self.is_start_durable(dir);
            }
            Some(Mending::Cutting(_)) | None => {}
        }
    }

    fn on_cut_step(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir, step: Result<CutStep, ErrorCode>) {
        let Role::Follower { mending, .. } = &mut self.role else { return };
        match step {
            Ok(CutStep::Done(end)) => {
                *mending = None;
                let high_watermark = self.high_watermark.min(end);
                moved(turn, self.log.id(), &mut self.high_watermark, high_watermark);
            }
            Ok(CutStep::Loading(cutting)) => *mending = Some(Mending::Cutting(cutting)),
            // R8: what could not be loaded now is there. The next Fetch tells again where the logs part.
            Err(ErrorCode::KafkaStorageError) => *mending = None,
            // S2: what is damaged is not repaired by guessing. The leader has it all.
            Err(_) => {
                *mending = Some(Mending::BeginAt(self.log.log_start_offset()));
                self.go_on_mending(turn, dir);
            }
        }
    }

    /// A load ended. `None`: it failed. True if it was for a cut of this log.
    pub fn on_loaded(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir, io: IoId, bytes: Option<&Bytes>) -> bool {
        let Role::Follower { mending, .. } = &mut self.role else { return false };
        let is_it = |mending: &mut Mending| matches!(mending, Mending::Cutting(cutting) if cutting.is_loading(io));
        let Some(Mending::Cutting(cutting)) = mending.take_if(is_it) else { return false };
        let step = cutting.on_loaded(turn, dir, &mut self.log, bytes);
        self.on_cut_step(turn, dir, step);
        true
    }
}
