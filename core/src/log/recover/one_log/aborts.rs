//! Which transactions were aborted, in a log that is read back.
//!
//! A transaction index that is gone or too short looks like one of a segment with fewer aborts. It is missed where records of an
//! aborted transaction and its marker are read anyway: so where somebody has removed all indexes, as operators of Kafka do to have
//! them made again. Otherwise it is not missed, as in Kafka.

use bytes::Bytes;

use super::{LogRecovery, Stage};
use crate::{
    effect::WriteOp,
    ids::*,
    log::{
        aborted::{AbortedTransaction, AbortedTransactions},
        layout::{self, LogFile},
        producer_state::ProducerState,
        segment::Segment,
    },
    record::{Batch, internal::TransactionMarker},
    sorted::SortedSet,
    time::Timestamp,
    trace::event::Mended,
};

/// Who says what was aborted among the batches that the producers' snapshot includes.
#[derive(Clone, Debug)]
pub(super) enum BelowSnapshot {
    /// The transaction indexes. With the producers whose records were read, and no marker behind them yet.
    Indexed(SortedSet<ProducerId>),
    /// The batches themselves, all of them: only who knows what each producer had begun can tell where an aborted transaction began.
    /// The snapshot still says who the producers are, since it alone knows those whose records are deleted.
    Read(ProducerState),
}

impl Default for BelowSnapshot {
    fn default() -> Self {
        Self::Indexed(SortedSet::new())
    }
}

impl BelowSnapshot {
    pub fn is_indexed(&self) -> bool {
        matches!(self, Self::Indexed(_))
    }
}

/// What a batch below the snapshot says of aborted transactions.
pub(super) enum Abort {
    NothingNew,
    /// One that no index is asked for.
    Found(AbortedTransaction),
    /// It aborts records that were read, and the index of its segment does not say so.
    Lost,
}

/// Takes notice of a producer's batch. Gives the transaction that it aborts.
pub(super) fn follow(producers: &mut ProducerState, batch: &Batch, now: Timestamp) -> Option<AbortedTransaction> {
    let marker = TransactionMarker::of_batch(batch);
    let ended = producers.update(batch.header(), marker.as_ref(), now).ended();
    producers.aborted(ended)
}

impl LogRecovery {
    /// Takes the transaction index of the last of the segments that are `left`.
    pub(super) fn on_aborted(&mut self, mut left: Vec<Offset>, bytes: &Bytes) {
        let base = left.pop().unwrap_or(0);
        match AbortedTransactions::decode(bytes) {
            Some(aborted) => {
                self.aborted.insert(base, aborted);
                self.stage = Stage::Aborted(left);
            }
            None => {
                self.distrust_aborted();
                self.enter_beginning();
            }
        }
    }

    /// Takes notice of a durable batch of a transaction that the producers' snapshot includes, in the segment at `base`.
    pub(super) fn follow_below_snapshot(&mut self, base: Offset, batch: &Batch) -> Abort {
        let header = batch.header();
        let in_transaction = match &mut self.below_snapshot {
            BelowSnapshot::Read(producers) => {
                return follow(producers, batch, self.now).map_or(Abort::NothingNew, Abort::Found);
            }
            BelowSnapshot::Indexed(_) if header.last_offset() < self.start => return Abort::NothingNew,
            BelowSnapshot::Indexed(in_transaction) => in_transaction,
        };
        let Some(marker) = TransactionMarker::of_batch(batch) else {
            if header.record_count > 0 {
                in_transaction.insert(header.producer_id);
            }
            return Abort::NothingNew;
        };
        let is_listed = || self.aborted.get(&base).is_some_and(|aborted| aborted.has_marker_at(header.base_offset));
        let is_lost = in_transaction.remove(&header.producer_id) && !marker.is_committed && !is_listed();
        if is_lost { Abort::Lost } else { Abort::NothingNew }
    }

    fn distrust_aborted(&mut self) {
        self.note_mended(Mended::IndexDamaged);
        self.below_snapshot = BelowSnapshot::Read(ProducerState::new(self.expiration));
    }

    /// Begins again with the snapshot: batches behind it may have been read already. What was to be mended of segments so far is found
    /// again.
    pub(super) fn read_all_anew(&mut self) {
        self.distrust_aborted();
        self.cut.truncate(self.before_segments.0);
        self.write.truncate(self.before_segments.1);
        self.segments.clear();
        self.has_read_batches = false;
        self.stage = Stage::Snapshot(vec![self.snapshot]);
    }

    /// What the transaction index says of batches that the producers' snapshot includes stands, if it is believed; all else was read again.
    pub(super) fn mend_aborted(&mut self, segment: &mut Segment) {
        let base = segment.base_offset();
        let found = self.aborted.get(&base).cloned().unwrap_or_default();
        let mut all = found.clone();
        all.truncate_offsets(if self.below_snapshot.is_indexed() { self.snapshot } else { 0 });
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
