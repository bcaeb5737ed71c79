//! Which transactions were aborted, in a log that is read back.
//!
//! A transaction index that is gone or too short looks like one of a segment with fewer aborts. It is missed where records of an
//! aborted transaction and its marker are read anyway: so where somebody has removed all indexes, as operators of Kafka do to have
//! them made again. Otherwise it is not missed, as in Kafka.

use super::LogRecovery;
use crate::{
    effect::WriteOp,
    error::Fatal,
    ids::*,
    log::{
        aborted::AbortedTransactions,
        layout::{self, LogFile},
        producer_state::ProducerState,
        segment::Segment,
    },
    record::{Batch, internal::TransactionMarker},
    trace::event::Mended,
};

impl LogRecovery {
    /// Takes notice of a durable batch of a transaction that the producers' snapshot includes. True if it aborts records that were
    /// read, and the index of the segment at `base` does not say so.
    pub(super) fn is_abort_lost(&mut self, base: Offset, batch: &Batch) -> bool {
        let header = batch.header();
        let Some(marker) = TransactionMarker::of_batch(batch) else {
            if header.record_count > 0 {
                self.in_transaction.insert(header.producer_id);
            }
            return false;
        };
        let is_listed = || self.aborted.get(&base).is_some_and(|aborted| aborted.has_marker_at(header.base_offset));
        self.in_transaction.remove(&header.producer_id) && !marker.is_committed && !is_listed()
    }

    /// Without a snapshot: only who knows what each producer had begun can tell where an aborted transaction began.
    pub(super) fn read_all_anew(&mut self) -> Result<(), Fatal> {
        self.note_mended(Mended::IndexDamaged);
        (self.producers, self.snapshot) = (ProducerState::new(self.expiration), 0);
        // What was to be mended of segments so far is found again.
        self.cut.truncate(self.before_segments.0);
        self.write.truncate(self.before_segments.1);
        self.segments.clear();
        self.has_read_batches = false;
        self.enter_segments()
    }

    /// What the transaction index says of batches that the producers' snapshot includes stands; all else was read again.
    pub(super) fn mend_aborted(&mut self, segment: &mut Segment) {
        let base = segment.base_offset();
        let found = self.aborted.get(&base).cloned().unwrap_or_default();
        let mut all = found.clone();
        all.truncate_offsets(self.snapshot);
        segment.aborted().iter().for_each(|aborted| all.push(*aborted));
        let kept = all.common(&found);
        let (file, len) = (LogFile::TransactionIndex(base), u64::from(kept) * AbortedTransactions::ENTRY_BYTES);
        if kept < all.count() {
            // At once, and before the time index vouches for it: one that is too short cannot be told from one that is whole.
            self.cut.push(WriteOp::Put { file: layout::path(&self.dir, file), bytes: all.encode_from(0) });
        } else if self.files.get(&file).is_some_and(|found| *found > len) {
            self.cut.push(WriteOp::Truncate { file: layout::path(&self.dir, file), len });
        }
        *segment.aborted_mut() = all;
    }
}
