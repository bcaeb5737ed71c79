//! One partition's log.
//!
//! Invariants: R10, offsets are dense on append, strictly increasing and never given twice; `log_start <= committed_end <=
//! log_end`, except that the start may lie beyond the committed end while a commit is under way; the segments follow each
//! other without a gap; `hot` holds everything from the committed end on.

use std::{collections::VecDeque, sync::Arc};

use super::{
    checkpoint,
    compact::Swap,
    dir::{LogDir, Mark},
    hot::{Hot, HotBatch},
    layout::{self, LogFile},
    leader_epoch::LeaderEpochs,
    pending::Pending,
    producer_state::{Guard, ProducerState},
    segment::{RollLimits, SEGMENT_BYTES_MAX, Segment},
};
use crate::{
    config::TopicConfig,
    effect::{Frame, WriteOp},
    error::ErrorCode,
    ids::*,
    record::{Batch, internal::TransactionMarker},
    time::*,
    trace::Event,
    turn::Turn,
};

/// Where a batch went.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Appended {
    pub base_offset: Offset,
    pub last_offset: Offset,
    /// Set when the topic stamps records at append, and of what was here already.
    pub append_time: Option<Timestamp>,
    /// The batch was here already (idempotent producer).
    pub is_duplicate: bool,
}

/// Who appends a batch, which says how it is checked (`AppendOrigin`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    /// A producer; with a guard once the coordinator of its transaction was asked.
    Client(Option<Guard>),
    /// A coordinator of this broker, which has checked for itself.
    Coordinator,
}

impl Origin {
    pub fn is_client(self) -> bool {
        matches!(self, Self::Client(_))
    }

    pub fn guard(self) -> Option<Guard> {
        if let Self::Client(guard) = self { guard } else { None }
    }
}

/// What one producer takes in memory.
const PRODUCER_BYTES: u64 = 288;

#[derive(Clone, Debug)]
pub struct Log {
    pub(super) id: TopicPartition,
    pub(super) dir: Arc<str>,
    pub(super) log_start: Offset,
    pub(super) log_end: Offset,
    pub(super) committed_end: Offset,
    /// Full segments, oldest first.
    pub(super) sealed: VecDeque<Arc<Segment>>,
    pub(super) active: Segment,
    pub(super) epochs: LeaderEpochs,
    /// A failed commit may have lost their document, and left one with epochs that are cut off. The next append brings it along.
    pub(super) are_epochs_unsure: bool,
    pub(super) producers: ProducerState,
    /// Offsets of the snapshot files there are, rising.
    pub(super) snapshots: Vec<Offset>,
    /// Those of them that failed commits may have lost.
    pub(super) unsure_snapshots: Vec<Offset>,
    pub(super) hot: Hot,
    /// Appends that are not committed, oldest first.
    pub(super) pending: VecDeque<Pending>,
    /// A compacted file is taking some segments' place.
    pub(super) swap: Option<Swap>,
    /// How often it became another log than a longer one: by that, or by losing its end. What is being loaded may be of the one before.
    pub(super) rewrites: u32,
    /// `partition.metadata` is on storage. Until it is, the first of `pending` has it with it: those behind are taken back with that one.
    pub(super) has_metadata: bool,
}

/// What recovery found.
#[derive(Clone, Debug)]
pub(super) struct LogParts {
    pub(super) id: TopicPartition,
    pub(super) dir: Arc<str>,
    pub(super) log_start: Offset,
    pub(super) log_end: Offset,
    /// At least one; the last is the active one.
    pub(super) segments: Vec<Segment>,
    pub(super) epochs: LeaderEpochs,
    pub(super) producers: ProducerState,
    pub(super) snapshots: Vec<Offset>,
    pub(super) has_metadata: bool,
}

impl Log {
    /// An empty log for a new partition. Its directory's name must not be in use but by garbage. Storage hears of it with its
    /// first batch: thousands of new partitions would keep it from everything else, the metadata log among it.
    pub fn create(turn: &mut Turn<'_>, dir: &mut LogDir, id: TopicPartition, topic: &str) -> Self {
        let name = layout::partition_dir(topic, id.partition);
        dir.add_log(id, name.clone(), 0, 0);
        turn.note(Event::LogCreated { topic: id.topic, partition: id.partition });
        let empty = Self::from_parts(LogParts {
            id,
            log_start: 0,
            log_end: 0,
            segments: vec![Segment::new(&name, 0, turn.now.wall)],
            dir: name,
            epochs: LeaderEpochs::default(),
            producers: ProducerState::new(dir.options().producer_expiration),
            snapshots: Vec::new(),
            has_metadata: false,
        });
        Self { rewrites: dir.unused_rewrites(), ..empty }
    }

    /// A log that begins behind 0 is found again, though there is nothing in it: no offset is given twice (R10).
    pub(super) fn keep_start(&self, dir: &mut LogDir) {
        if !self.has_metadata && self.log_start > 0 {
            dir.owe_metadata(self.id);
        }
    }

    /// A log as it is on storage, all of it committed.
    pub(super) fn from_parts(mut parts: LogParts) -> Self {
        let active = parts.segments.pop().expect("a log has an active segment");
        Self {
            id: parts.id,
            dir: parts.dir,
            log_start: parts.log_start,
            log_end: parts.log_end,
            committed_end: parts.log_end,
            sealed: parts.segments.into_iter().map(Arc::new).collect(),
            active,
            epochs: parts.epochs,
            are_epochs_unsure: false,
            producers: parts.producers,
            snapshots: parts.snapshots,
            unsure_snapshots: Vec::new(),
            hot: Hot::default(),
            pending: VecDeque::new(),
            swap: None,
            rewrites: 0,
            has_metadata: parts.has_metadata,
        }
    }

    pub fn id(&self) -> TopicPartition {
        self.id
    }

    /// Its directory in the log dir.
    pub fn directory(&self) -> &Arc<str> {
        &self.dir
    }

    pub fn log_start_offset(&self) -> Offset {
        self.log_start
    }

    pub fn log_end_offset(&self) -> Offset {
        self.log_end
    }

    /// Up to here storage has it for certain.
    pub fn committed_end(&self) -> Offset {
        self.committed_end
    }

    /// The epoch of the last record, -1 where there is none.
    pub fn latest_epoch(&self) -> LeaderEpoch {
        self.epochs.latest().unwrap_or(-1)
    }

    /// Segments there are, the active one among them.
    pub fn segment_count(&self) -> u32 {
        self.sealed.len() as u32 + 1
    }

    /// What a clone copies, in bytes, about.
    pub(crate) fn own_bytes(&self) -> u64 {
        let producers = self.producers.len() as u64 * PRODUCER_BYTES;
        let segments = self.sealed.len() * size_of::<Arc<Segment>>() + self.snapshots.len() * size_of::<Offset>();
        size_of::<Self>() as u64 + self.hot.own_bytes() + self.active.own_bytes() + segments as u64 + producers
    }

    /// Bytes of all segments.
    pub fn size(&self) -> u64 {
        self.segments().map(Segment::size).sum()
    }

    /// The epoch that the record at `offset` was written in. `None`: not known.
    pub fn epoch_at(&self, offset: Offset) -> Option<LeaderEpoch> {
        self.epochs.epoch_at(offset)
    }

    /// KIP-101/320: the largest epoch at or below `epoch` that the log has, and where it ends. `None`: not known.
    pub fn end_of_epoch(&self, epoch: LeaderEpoch) -> Option<(LeaderEpoch, Offset)> {
        self.epochs.end_of(epoch, self.log_end)
    }

    /// Readers of committed records see nothing from here on: how a transaction ends that begins there is not known to all
    /// in-sync replicas, whose high watermark is given.
    pub fn last_stable_offset(&self, high_watermark: Offset) -> Offset {
        let unstable = self.producers.first_unstable(high_watermark).unwrap_or(high_watermark);
        unstable.max(self.log_start).min(high_watermark)
    }

    pub(crate) fn on_high_watermark(&mut self, high_watermark: Offset) {
        self.producers.on_high_watermark(high_watermark);
    }

    /// The coordinator of a producer's transaction is to be asked, unless that is open here.
    pub(crate) fn begin_asking(
        &mut self,
        producer: (ProducerId, ProducerEpoch),
        first_sequence: Sequence,
        now: Timestamp,
    ) -> Option<Guard> {
        let is_open = self.producers.has_transaction(producer.0, producer.1);
        (!is_open).then(|| self.producers.begin_asking(producer, first_sequence, now))
    }

    /// The producers it remembers.
    pub fn producers(&self) -> &ProducerState {
        &self.producers
    }

    /// Where each leader epoch begins.
    pub fn epochs(&self) -> &[(LeaderEpoch, Offset)] {
        self.epochs.rows()
    }

    /// Oldest first; the last is the active one.
    pub fn segments(&self) -> impl DoubleEndedIterator<Item = &Segment> {
        self.sealed.iter().map(|segment| &**segment).chain(std::iter::once(&self.active))
    }

    /// The segment that holds `offset`, and those after it.
    pub(super) fn segments_from(&self, offset: Offset) -> impl Iterator<Item = &Segment> {
        let after = self.sealed.partition_point(|segment| segment.base_offset() <= offset);
        let first = if self.active.base_offset() <= offset { self.sealed.len() } else { after.saturating_sub(1) };
        self.sealed.range(first..).map(|segment| &**segment).chain(std::iter::once(&self.active))
    }

    pub(super) fn segment_of(&self, offset: Offset) -> &Segment {
        self.segments_from(offset).next().unwrap_or(&self.active)
    }

    /// Appends a batch that was checked, in leader epoch `epoch`, and queues the storage work. With `sync` its commit is
    /// durable. A batch of an idempotent producer that is here already is not appended again.
    ///
    /// # Errors
    /// `RecordListTooLarge` of a batch larger than a segment; `OutOfOrderSequenceNumber` where the very first batch is not its
    /// producer's first; those of `ProducerState::check`.
    pub fn append(
        &mut self,
        turn: &mut Turn<'_>,
        dir: &mut LogDir,
        config: &TopicConfig,
        epoch: LeaderEpoch,
        (mut batch, origin): (Batch, Origin),
    ) -> Result<Appended, ErrorCode> {
        let segment_bytes = u64::from(config.segment_bytes).min(SEGMENT_BYTES_MAX);
        if batch.size() as u64 > segment_bytes {
            return Err(ErrorCode::RecordListTooLarge);
        }
        let sent = *batch.header();
        if sent.has_producer()
            && !sent.is_control()
            && let Some(kept) = self.producers.check(&sent, origin)?
        {
            let (base_offset, last_offset) = (kept.first_offset(), kept.last_offset);
            return Ok(Appended { base_offset, last_offset, append_time: Some(kept.timestamp), is_duplicate: true });
        }
        batch.place(self.log_end, epoch);
        self.append_placed(turn, dir, config, &batch);
        let header = batch.header();
        let (base_offset, last_offset) = (header.base_offset, header.last_offset());
        Ok(Appended { base_offset, last_offset, append_time: None, is_duplicate: false })
    }

    /// Appends a batch that has its offset, the log's end, and its epoch.
    pub(crate) fn append_placed(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir, config: &TopicConfig, batch: &Batch) {
        let header = *batch.header();
        let mut ops = Vec::with_capacity(4);
        if !self.has_metadata && self.pending.is_empty() {
            ops.push(checkpoint::metadata_document(&self.dir, self.id.topic));
        }
        let mut pending =
            Pending { end: 0, segment: self.active.mark(), has_rolled: false, has_begun_epoch: false, producer: None };
        let limits = RollLimits::new(config, self.id, self.active.base_offset(), turn.now.wall);
        if self.active.is_full_for(&header, header.last_offset(), &limits) {
            pending.has_rolled = self.roll_into(turn, &mut ops);
        }
        pending.has_begun_epoch = self.begin_epoch(turn, header.partition_leader_epoch, &mut ops);
        let marker = TransactionMarker::of_batch(batch);
        let producers = &mut self.producers;
        pending.producer = header.has_producer().then(|| producers.update(&header, marker.as_ref(), turn.now.wall));
        let ended = pending.producer.as_ref().and_then(|undo| undo.ended());
        if let Some(aborted) = self.producers.aborted(ended) {
            self.active.abort(aborted, &mut ops);
        }
        self.write(turn.now.wall, dir, batch, &mut ops);
        self.log_end = header.last_offset() + 1;
        pending.end = self.log_end;
        // Counted by offsets: never more than `flush.messages` records lie behind the last flush.
        let flushes_before = |offset: Offset| offset as u64 / config.flush_messages;
        let sync = flushes_before(header.base_offset) != flushes_before(self.log_end) || pending.has_rolled;
        self.pending.push_back(pending);
        dir.enqueue(ops, Some(Mark::LogEnd(self.id, self.log_end)), sync);
    }

    fn write(&mut self, now: Timestamp, dir: &mut LogDir, batch: &Batch, ops: &mut Vec<WriteOp>) {
        let header = batch.header();
        let hot = HotBatch::new(batch, header);
        let mut bytes = Frame::with_capacity(2);
        hot.push_to(&mut bytes);
        self.active.append(now, header, bytes, ops);
        let before = self.hot.cost();
        let new_run = self.hot.push(hot);
        dir.add_hot(self.id, self.hot.cost() - before, new_run);
    }

    /// Seals the active segment and begins another at the log's end. False if there is nothing in it.
    pub(super) fn roll_into(&mut self, turn: &mut Turn<'_>, ops: &mut Vec<WriteOp>) -> bool {
        if self.active.is_empty() {
            return false;
        }
        self.active.seal(ops);
        ops.push(self.snapshot());
        let next = Segment::new(&self.dir, self.log_end, turn.now.wall);
        self.sealed.push_back(Arc::new(std::mem::replace(&mut self.active, next)));
        let (topic, partition) = (self.id.topic, self.id.partition);
        turn.note(Event::SegmentRolled { topic, partition, offset: self.log_end });
        true
    }

    /// Rolls outside an append (retention of everything). Only while nothing is pending.
    pub(super) fn roll(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir) {
        debug_assert!(self.pending.is_empty());
        let mut ops = Vec::new();
        let segment = self.active.mark();
        if self.roll_into(turn, &mut ops) {
            let end = self.log_end;
            let pending = Pending { end, segment, has_rolled: true, has_begun_epoch: false, producer: None };
            self.pending.push_back(pending);
            dir.enqueue(ops, Some(Mark::LogEnd(self.id, end)), true);
        }
    }

    fn begin_epoch(&mut self, turn: &mut Turn<'_>, epoch: LeaderEpoch, ops: &mut Vec<WriteOp>) -> bool {
        let has_begun = self.epochs.assign(epoch, self.log_end);
        if std::mem::take(&mut self.are_epochs_unsure) || has_begun {
            ops.push(self.epochs_document());
        }
        if has_begun {
            let (topic, partition) = (self.id.topic, self.id.partition);
            turn.note(Event::LeaderEpochRaised { topic, partition, epoch, offset: self.log_end });
        }
        has_begun
    }

    pub(super) fn epochs_document(&self) -> WriteOp {
        WriteOp::Put {
            file: layout::path(&self.dir, LogFile::LeaderEpochs),
            bytes: checkpoint::write_epochs(self.epochs.rows()),
        }
    }

    pub(crate) fn expire_producers(&mut self, now: Timestamp) {
        self.producers.expire(now);
    }

    pub(crate) fn has_run(&self, run: u64) -> bool {
        self.hot.has_run(run)
    }

    /// Gives a run's memory back, as far as it is committed: that of a log that is written without a pause never is as a
    /// whole. False if some of it has to stay.
    pub(crate) fn evict(&mut self, dir: &mut LogDir, run: u64) -> bool {
        let freed = self.hot.evict(run, self.committed_end);
        let is_first = self.hot.first_run() == Some(run);
        dir.free_hot(if is_first { self.hot.forget_below(self.committed_end) } else { freed.unwrap_or(0) });
        freed.is_some()
    }

    /// The batch that was appended last lets go of the buffer that it came in.
    pub(crate) fn copy_last(&mut self) {
        self.hot.copy_last();
    }

    /// Gives memory back, of what is committed and beyond `bytes`.
    pub(crate) fn evict_all_but(&mut self, dir: &mut LogDir, bytes: u64) {
        while self.hot.cost() > bytes {
            match self.hot.first_run().and_then(|run| self.hot.evict(run, self.committed_end)) {
                Some(freed) => dir.free_hot(freed),
                None => break,
            }
        }
    }

    /// The partition is deleted: no file goes before what is queued in this turn is durable.
    pub(crate) fn remove(self, turn: &mut Turn<'_>, dir: &mut LogDir) {
        let segments = self.segments().flat_map(Segment::files);
        let snapshots = self.snapshots.iter().map(|offset| layout::path(&self.dir, LogFile::Snapshot(*offset)));
        let documents = [LogFile::LeaderEpochs, LogFile::PartitionMetadata].map(|file| layout::path(&self.dir, file));
        let compacted = self.swap.as_ref().map_or_default(Swap::unnamed_files);
        dir.retire_log(self.dir.clone(), segments.chain(snapshots).chain(documents).chain(compacted).collect());
        dir.free_hot(self.hot.cost());
        dir.remove_log(self.id, self.rewrites);
        turn.note(Event::LogRemoved { topic: self.id.topic, partition: self.id.partition });
    }
}
