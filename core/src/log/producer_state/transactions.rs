//! The transactions that are open in one partition, and those whose end not all in-sync replicas have yet.

use std::collections::VecDeque;

use super::{ProducerEntry, ProducerState};
use crate::{
    error::ErrorCode,
    ids::*,
    log::aborted::AbortedTransaction,
    record::{BatchHeader, internal::TransactionMarker},
    sorted::SortedMap,
    time::Timestamp,
};

/// Says that a transaction's coordinator was asked about it while no marker of it came (`VerificationGuard`): what it said
/// may be old otherwise, and the batch would open a transaction that nobody ends (T02).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Guard(u64);

/// Producers whose coordinators are being asked, at most. Who is forgotten has to ask again.
const ASKING_MAX: usize = 4_096;

/// A transaction that its marker has ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EndedTransaction {
    pub producer_id: ProducerId,
    pub first_offset: Offset,
    /// The marker's.
    pub last_offset: Offset,
    pub is_committed: bool,
}

#[derive(Clone, Copy, Debug)]
struct Asking {
    guard: Guard,
    epoch: ProducerEpoch,
    /// The lowest that the producer has sent meanwhile: it begins with it (KAFKA-14920).
    first_sequence: Sequence,
    since: Timestamp,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Transactions {
    /// By their first offsets.
    open: SortedMap<Offset, ProducerId>,
    /// By rising markers, which lie at the high watermark or behind it: readers may not see how they ended (T06).
    undecided: VecDeque<EndedTransaction>,
    asking: SortedMap<ProducerId, Asking>,
    next_guard: u64,
}

impl Transactions {
    pub fn begin(&mut self, first_offset: Offset, producer_id: ProducerId) {
        self.open.insert(first_offset, producer_id);
    }

    pub fn end(&mut self, ended: EndedTransaction) {
        self.open.remove(&ended.first_offset);
        self.undecided.push_back(ended);
    }

    /// A transaction did not begin, or did not end.
    pub fn undo(&mut self, begun: Option<Offset>, ended: Option<EndedTransaction>) {
        if let Some(begun) = begun {
            self.open.remove(&begun);
        }
        if let Some(ended) = ended {
            self.open.insert(ended.first_offset, ended.producer_id);
            self.undecided.pop_back_if(|last| last.last_offset >= ended.last_offset);
        }
    }

    pub fn undecided(&self) -> &VecDeque<EndedTransaction> {
        &self.undecided
    }

    pub fn forget_guard(&mut self, producer_id: ProducerId) {
        self.asking.remove(&producer_id);
    }

    /// # Errors
    /// `InvalidTxnState`.
    pub fn check_guard(&self, producer_id: ProducerId, guard: Option<Guard>) -> Result<(), ErrorCode> {
        match self.asking.get(&producer_id) {
            Some(asking) if guard == Some(asking.guard) => Ok(()),
            _ => Err(ErrorCode::InvalidTxnState),
        }
    }

    /// A producer's first batch is not one whose forerunner was refused.
    ///
    /// # Errors
    /// `OutOfOrderSequenceNumber`.
    pub fn check_first(&self, batch: &BatchHeader) -> Result<(), ErrorCode> {
        // What a producer of another epoch has sent says nothing of this one.
        match self.asking.get(&batch.producer_id).filter(|asking| asking.epoch == batch.producer_epoch) {
            Some(asking) if batch.base_sequence > asking.first_sequence => Err(ErrorCode::OutOfOrderSequenceNumber),
            _ => Ok(()),
        }
    }

    pub fn expire(&mut self, is_kept: impl Fn(Timestamp) -> bool) {
        self.asking.retain(|_, asking| is_kept(asking.since));
    }
}

impl ProducerState {
    /// Whether the producer has a transaction open here, in this epoch.
    pub fn has_transaction(&self, producer_id: ProducerId, epoch: ProducerEpoch) -> bool {
        let is_open = |entry: &&ProducerEntry| entry.transaction_start.is_some() && entry.epoch == epoch;
        self.entries.get(&producer_id).filter(is_open).is_some()
    }

    /// Whether a producer may write in a transaction: it is open here, or its coordinator knows it.
    ///
    /// # Errors
    /// `InvalidProducerEpoch` of one that is fenced, from which clients recover (KAFKA-19690); `InvalidTxnState`.
    pub fn check_transaction(
        &self,
        (producer_id, epoch): (ProducerId, ProducerEpoch),
        guard: Option<Guard>,
    ) -> Result<(), ErrorCode> {
        match self.has_transaction(producer_id, epoch) {
            true => Ok(()),
            false if self.get(producer_id).is_some_and(|known| known.epoch > epoch) => {
                Err(ErrorCode::InvalidProducerEpoch)
            }
            false => self.transactions.check_guard(producer_id, guard),
        }
    }

    /// Where the first transaction begins of which readers may not know how it ends.
    pub fn first_unstable(&self, high_watermark: Offset) -> Option<Offset> {
        let open = self.transactions.open.first_key_value().map(|(first, _)| *first);
        let ended = self.transactions.undecided.iter().filter(|ended| ended.last_offset >= high_watermark);
        open.into_iter().chain(ended.map(|ended| ended.first_offset)).min()
    }

    /// All in-sync replicas have what lies below it.
    pub fn on_high_watermark(&mut self, high_watermark: Offset) {
        while self.transactions.undecided.pop_front_if(|ended| ended.last_offset < high_watermark).is_some() {}
    }

    /// The coordinator of the producer's transaction is about to be asked.
    pub fn begin_asking(
        &mut self,
        (producer_id, epoch): (ProducerId, ProducerEpoch),
        first_sequence: Sequence,
        now: Timestamp,
    ) -> Guard {
        let Transactions { asking, next_guard, .. } = &mut self.transactions;
        if asking.len() >= ASKING_MAX && !asking.contains_key(&producer_id) {
            asking.clear();
        }
        let asked = asking.entry(producer_id).or_insert_with(|| {
            *next_guard += 1;
            Asking { guard: Guard(*next_guard), epoch, first_sequence, since: now }
        });
        if epoch > asked.epoch {
            (asked.epoch, asked.first_sequence) = (epoch, first_sequence);
        } else if epoch == asked.epoch {
            asked.first_sequence = asked.first_sequence.min(first_sequence);
        }
        asked.guard
    }

    /// Whether a coordinator may end a transaction so. `is_bumped`: every end raises the producer's epoch (KIP-890), so that a
    /// marker of the epoch that is there is one that came before.
    ///
    /// # Errors
    /// `InvalidProducerEpoch`; `TransactionCoordinatorFenced` (T7).
    pub fn check_marker(&self, marker: &TransactionMarker, is_bumped: bool) -> Result<(), ErrorCode> {
        let Some(entry) = self.entries.get(&marker.producer_id) else { return Ok(()) };
        let is_of_open = is_bumped && entry.transaction_start.is_some() && marker.producer_epoch == entry.epoch;
        if marker.producer_epoch < entry.epoch || is_of_open {
            return Err(ErrorCode::InvalidProducerEpoch);
        }
        match marker.coordinator_epoch < entry.coordinator_epoch {
            true => Err(ErrorCode::TransactionCoordinatorFenced),
            false => Ok(()),
        }
    }

    /// What the index keeps of a transaction that was aborted.
    pub fn aborted(&self, ended: Option<EndedTransaction>) -> Option<AbortedTransaction> {
        let EndedTransaction { producer_id, first_offset, last_offset, .. } =
            ended.filter(|ended| !ended.is_committed)?;
        let next = self.transactions.open.first_key_value().map(|(first, _)| *first);
        let last_stable_offset = next.unwrap_or(last_offset + 1);
        Some(AbortedTransaction { producer_id, first_offset, last_offset, last_stable_offset })
    }
}
