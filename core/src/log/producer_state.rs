//! What idempotent producers sent last, so that a batch is kept once, and which of their transactions are open here (Kafka's
//! `ProducerStateManager`, `ProducerStateEntry` and `ProducerAppendInfo`; KIP-98, KIP-360, KIP-890).
//!
//! Differs from Kafka: a producer expires `producer.id.expiration.ms` after its last append, whatever timestamps its
//! records carry and though they are deleted; and a snapshot keeps all of the last five batches, so that a retry is known after a
//! restart too.

mod snapshot;
#[cfg(test)]
mod tests;
mod transactions;

use std::{collections::VecDeque, time::Duration};

use self::transactions::Transactions;
pub use self::transactions::{EndedTransaction, Guard};
use super::Origin;
use crate::{
    config::producer::IDEMPOTENT_IN_FLIGHT_MAX,
    error::ErrorCode,
    ids::*,
    record::{BatchHeader, internal::TransactionMarker},
    sorted::{SortedMap, SortedSet},
    time::{self, Timestamp},
};

/// Batches remembered of each producer: as many as may be under way (`max.in.flight.requests.per.connection`).
const BATCHES_KEPT: usize = IDEMPOTENT_IN_FLIGHT_MAX as usize;
/// Producers remembered of each partition. Beyond it those that have been silent longest are forgotten, an eighth at once.
const PRODUCERS_MAX: usize = 65_536;

/// One batch of a producer. Its first sequence and offset follow from the last ones and `offset_delta`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct KeptBatch {
    pub last_sequence: Sequence,
    pub last_offset: Offset,
    /// Last offset minus first.
    pub offset_delta: i32,
    pub timestamp: Timestamp,
}

impl KeptBatch {
    pub fn first_sequence(&self) -> Sequence {
        let first = self.last_sequence - self.offset_delta;
        // Back over the wrap: -1 stands for `i32::MAX`.
        if first < 0 { (i64::from(first) + (1 << 31)) as i32 } else { first }
    }

    pub fn first_offset(&self) -> Offset {
        self.last_offset - i64::from(self.offset_delta)
    }
}

/// What is known of one producer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ProducerEntry {
    pub epoch: ProducerEpoch,
    /// The newest is last; at most `BATCHES_KEPT`. None in an epoch that began with the end of a transaction.
    pub batches: VecDeque<KeptBatch>,
    /// When it appended last, by the broker's clock.
    pub last_append: Timestamp,
    /// Of the coordinator that ended its last transaction; -1: none has ended one.
    pub coordinator_epoch: LeaderEpoch,
    /// Where its open transaction begins.
    pub transaction_start: Option<Offset>,
}

impl ProducerEntry {
    const NEW: Self = Self {
        epoch: 0,
        batches: VecDeque::new(),
        last_append: Timestamp::NONE,
        coordinator_epoch: -1,
        transaction_start: None,
    };

    /// Where a batch is that was sent before.
    fn find(&self, batch: &BatchHeader) -> Option<KeptBatch> {
        let last_sequence = sequence_after(batch.base_sequence, batch.last_offset_delta);
        let is_same =
            |kept: &&KeptBatch| kept.first_sequence() == batch.base_sequence && kept.last_sequence == last_sequence;
        self.batches.iter().find(is_same).filter(|_| batch.producer_epoch == self.epoch).copied()
    }

    fn next_sequence(&self, epoch: ProducerEpoch) -> Sequence {
        self.batches.back().filter(|_| epoch == self.epoch).map_or(0, |last| sequence_after(last.last_sequence, 1))
    }

    fn keep(&mut self, batch: &BatchHeader) {
        if self.batches.len() == BATCHES_KEPT {
            self.batches.pop_front();
        }
        self.batches.push_back(KeptBatch {
            last_sequence: sequence_after(batch.base_sequence, batch.last_offset_delta),
            last_offset: batch.last_offset(),
            offset_delta: batch.last_offset_delta,
            timestamp: batch.max_timestamp,
        });
    }
}

/// How to take an append back: what stood there before it.
#[derive(Clone, Debug)]
pub struct ProducerUndo {
    producer_id: ProducerId,
    before: Option<ProducerEntry>,
    /// The transaction that the append ended.
    ended: Option<EndedTransaction>,
}

impl ProducerUndo {
    pub fn ended(&self) -> Option<EndedTransaction> {
        self.ended
    }
}

#[derive(Clone, Debug)]
pub struct ProducerState {
    entries: SortedMap<ProducerId, ProducerEntry>,
    transactions: Transactions,
    expiration: Duration,
}

impl ProducerState {
    pub fn new(expiration: Duration) -> Self {
        Self { entries: SortedMap::new(), transactions: Transactions::default(), expiration }
    }

    /// One that knows nobody yet.
    pub fn emptied(&self) -> Self {
        Self::new(self.expiration)
    }

    pub fn expiration(&self) -> Duration {
        self.expiration
    }

    pub fn get(&self, producer_id: ProducerId) -> Option<&ProducerEntry> {
        self.entries.get(&producer_id)
    }

    pub fn iter(&self) -> impl Iterator<Item = (ProducerId, &ProducerEntry)> {
        self.entries.iter().map(|(id, entry)| (*id, entry))
    }

    pub fn len(&self) -> usize {
        self.entries.len()
    }

    /// Nothing is known: of no producer, and of no marker that may yet be cut off. That can outlast its producer.
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty() && self.transactions.undecided().is_empty()
    }

    /// Whether a batch comes next (`None`), or is here already (where). Coordinators send no sequences.
    ///
    /// # Errors
    /// `InvalidTxnState` of a transaction that nobody is known to have begun here, or of a batch outside the open one;
    /// `InvalidProducerEpoch` of a fenced producer; `OutOfOrderSequenceNumber` where batches are missing before it.
    pub fn check(&self, batch: &BatchHeader, origin: Origin) -> Result<Option<KeptBatch>, ErrorCode> {
        let entry = self.entries.get(&batch.producer_id);
        let kept = entry.filter(|_| origin.is_client()).and_then(|entry| entry.find(batch));
        if kept.is_some() {
            return Ok(kept);
        }
        if batch.is_transactional() && origin.is_client() {
            self.check_transaction((batch.producer_id, batch.producer_epoch), origin.guard())?;
        }
        let Some(entry) = entry else {
            // Whoever is not known may begin anywhere: its state may have expired (KIP-360).
            return self.transactions.check_first(batch).map(|()| None);
        };
        // Kafka answers a fenced producer before looking at its sequence; clients rely on which error comes first.
        if batch.producer_epoch < entry.epoch {
            return Err(ErrorCode::InvalidProducerEpoch);
        }
        if origin.is_client() {
            self.transactions.check_first(batch)?;
            if batch.base_sequence != entry.next_sequence(batch.producer_epoch) {
                return Err(ErrorCode::OutOfOrderSequenceNumber);
            }
        }
        match entry.transaction_start.is_some() && !batch.is_transactional() {
            true => Err(ErrorCode::InvalidTxnState),
            false => Ok(None),
        }
    }

    /// The batch, already at its offset, is in the log; with `marker`, if it is one. Gives the transaction that it ended.
    pub fn update(&mut self, batch: &BatchHeader, marker: Option<&TransactionMarker>, now: Timestamp) -> ProducerUndo {
        let producer_id = batch.producer_id;
        let before = self.entries.get(&producer_id).cloned();
        if before.is_none() && self.entries.len() >= PRODUCERS_MAX {
            self.forget_silent();
        }
        let fresh = ProducerEntry { epoch: batch.producer_epoch, ..ProducerEntry::NEW };
        let entry = self.entries.entry(producer_id).or_insert(fresh);
        if entry.epoch != batch.producer_epoch {
            entry.epoch = batch.producer_epoch;
            entry.batches.clear();
        }
        entry.last_append = now;
        let mut ended = None;
        match marker {
            Some(marker) => {
                entry.coordinator_epoch = marker.coordinator_epoch;
                let (last_offset, is_committed) = (batch.base_offset, marker.is_committed);
                let of = |first_offset| EndedTransaction { producer_id, first_offset, last_offset, is_committed };
                ended = entry.transaction_start.take().map(of);
            }
            // What compaction left of a transaction that is gone.
            None if batch.is_control() => {}
            None => {
                entry.keep(batch);
                if batch.is_transactional() && entry.transaction_start.is_none() {
                    entry.transaction_start = Some(batch.base_offset);
                    self.transactions.begin(batch.base_offset, producer_id);
                }
            }
        }
        if let Some(ended) = ended {
            self.transactions.end(ended);
        }
        if batch.is_transactional() {
            self.transactions.forget_guard(producer_id);
        }
        ProducerUndo { producer_id, before, ended }
    }

    /// The append that gave `undo`, the latest one not yet taken back, did not happen.
    pub fn undo(&mut self, undo: ProducerUndo) {
        let ProducerUndo { producer_id, before, ended } = undo;
        let begun = self.entries.get(&producer_id).and_then(|entry| entry.transaction_start);
        if begun != before.as_ref().and_then(|entry| entry.transaction_start) {
            self.transactions.undo(begun, ended);
        }
        match before {
            Some(before) => self.entries.insert(producer_id, before),
            None => self.entries.remove(&producer_id),
        };
    }

    /// Forgets producers that appended nothing for `producer.id.expiration.ms`.
    pub fn expire(&mut self, now: Timestamp) {
        let expiration = time::long_millis(self.expiration);
        let is_kept = |last: Timestamp| now.0.saturating_sub(last.0) < expiration;
        self.entries.retain(|_, entry| entry.transaction_start.is_some() || is_kept(entry.last_append));
        self.transactions.expire(is_kept);
    }

    fn forget_silent(&mut self) {
        let silent = self.entries.iter().filter(|(_, entry)| entry.transaction_start.is_none());
        let by_silence = silent.map(|(producer, entry)| (entry.last_append, *producer));
        let by_silence: SortedSet<(Timestamp, ProducerId)> = by_silence.collect();
        for (_, producer) in by_silence.iter().take(by_silence.len() / 8 + 1) {
            self.entries.remove(producer);
        }
    }
}

/// `delta` further; after `i32::MAX` comes 0 (`DefaultRecordBatch.incrementSequence`).
pub fn sequence_after(sequence: Sequence, delta: i32) -> Sequence {
    ((i64::from(sequence) + i64::from(delta)) % (1 << 31)) as i32
}
