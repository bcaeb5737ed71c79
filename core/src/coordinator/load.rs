//! A new coordinator reads what the ones before it wrote, from the log's beginning to its end (`CoordinatorLoaderImpl`).
//!
//! Differs from Kafka: a group of which the log has only deleted offsets stays gone; Kafka has it again, empty, for a while.

use std::time::Duration;

use bytes::Bytes;

use super::shard::{LogRecord, RecordOf, Shard};
use crate::{
    decider::Decider,
    effect::Frame,
    error::ErrorCode,
    ids::*,
    log::{ColdRange, Log, LogDir, Read},
    record::{Batch, BatchError, STORED_BYTES_MAX, internal::TransactionMarker},
    replica::Partition,
    time::Instant,
    turn::Turn,
};

/// Bytes that are read at once. A batch may be larger.
const READ_BYTES: u32 = 1024 * 1024;
/// Until it is tried again where storage gave nothing.
const REST: Duration = Duration::from_secs(1);

#[derive(Clone, Debug)]
pub struct Loader<S: Shard> {
    decider: Decider<S::State, S::Due>,
    /// Everything before it was read.
    next: Offset,
    load: Option<(IoId, ColdRange)>,
    /// Goes on then, if it waits for no load.
    next_at: Instant,
    /// The high watermark when reading began: what lies beyond it is committed when the coordinator is told so.
    committed_end: Offset,
    /// All is read, and it waits for the high watermark alone.
    is_read: bool,
}

impl<S: Shard> Loader<S> {
    pub fn new(now: Instant, partition: &Partition) -> Self {
        let (next, committed_end) = (partition.log().log_start_offset(), partition.high_watermark());
        let decider = Decider::new(S::State::default(), next);
        Self { decider, next, load: None, next_at: now, committed_end, is_read: false }
    }

    pub fn next_deadline(&self) -> Option<Instant> {
        (self.load.is_none() && !self.is_read).then_some(self.next_at)
    }

    pub fn is_loading(&self, io: IoId) -> bool {
        self.load.as_ref().is_some_and(|(loading, _)| *loading == io)
    }

    /// Reads one piece. True once all of the log is known, and what it began with is committed.
    pub fn read_on(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir, partition: &Partition) -> bool {
        self.is_read = self.read_piece(turn, dir, partition);
        // G5: whoever led before may have told clients of all of it, and a new leader's high watermark begins lower.
        self.is_read && partition.is_end_known()
    }

    /// True if it was the last.
    fn read_piece(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir, partition: &Partition) -> bool {
        if self.load.is_some() || self.next_at > turn.now.monotonic {
            return false;
        }
        let log = partition.log();
        // Where the log begins may have moved, though nothing should move it.
        self.next = self.next.max(log.log_start_offset());
        match log.read(self.next, log.log_end_offset(), READ_BYTES, true) {
            Ok(Read::Hot(frame)) if frame.is_empty() => return true,
            Ok(Read::Hot(frame)) => {
                if self.take(&frame).is_err() {
                    self.next_at = turn.now.monotonic + REST;
                }
            }
            Ok(Read::Cold(range)) => self.load = Some((dir.load(turn, &range), range)),
            Err(_) => self.next_at = turn.now.monotonic + REST,
        }
        self.load.is_none() && self.next >= log.log_end_offset()
    }

    /// What was loaded; `None`: it could not be.
    pub fn on_loaded(&mut self, now: Instant, bytes: Option<&Bytes>) {
        let Some((_, range)) = self.load.take() else { return };
        let frame = bytes.ok_or(ErrorCode::KafkaStorageError).and_then(|bytes| Log::cut(&range, bytes.clone()));
        let is_taken = frame.is_ok_and(|frame| !frame.is_empty() && self.take(&frame).is_ok());
        self.next_at = if is_taken { now } else { now + REST };
    }

    fn take(&mut self, frame: &Frame) -> Result<(), BatchError> {
        for batch in Batch::split(frame.to_bytes(), false) {
            let batch = batch?;
            let header = *batch.header();
            if header.is_control() {
                let read = TransactionMarker::of_batch(&batch).and_then(|marker| LogRecord::of_marker(&marker));
                read.into_iter().for_each(|read| self.know(header.base_offset, read));
            } else {
                let producer = header.is_transactional().then_some((header.producer_id, header.producer_epoch));
                for record in batch.records(STORED_BYTES_MAX)? {
                    let record = record?;
                    let key = record.key.unwrap_or_default();
                    // One that cannot be read is of a Kafka to come: this coordinator cannot know what it says.
                    let read = LogRecord::read(&key, record.value.as_deref(), producer);
                    read.into_iter().for_each(|read| self.know(record.offset, read));
                }
            }
            self.next = header.last_offset() + 1;
        }
        Ok(())
    }

    fn know(&mut self, offset: Offset, read: RecordOf<S>) {
        match offset < self.committed_end {
            true => self.decider.replay(offset, &read),
            false => self.decider.on_record(offset, read),
        }
    }

    /// All that was read.
    pub fn finish(self) -> Decider<S::State, S::Due> {
        self.decider
    }
}
