//! Which partitions a transaction has: those that its producer, or a leader in its name, has added.

use super::{NamedPartition, Status, Transaction, TransactionCoordinator, TransactionalId, init::EPOCH_MAX};
use crate::{error::ErrorCode, ids::*, time::Now};

/// P3: of the transactions of one coordinator together. Four bytes add one, which takes sixty until its transaction has ended.
const PARTITIONS_MAX: usize = 100_000;
/// So many any transaction may have: those that have many cannot lock it out.
const PARTITIONS_FREE: usize = 8;

/// Who adds partitions.
#[derive(Clone, Copy, Debug)]
pub struct Adding {
    pub request: RequestId,
    pub producer_id: ProducerId,
    pub epoch: ProducerEpoch,
    /// 2: a leader asks for it, whose producer leaves that to it (KIP-890).
    pub client_version: i16,
}

impl TransactionCoordinator {
    /// The request is told `Stored` once they are committed.
    ///
    /// # Errors
    /// `InvalidProducerIdMapping`, `ProducerFenced`; `ConcurrentTransactions` while the transaction before is being ended, where
    /// the request has added to this one already, and while there is no room for so many.
    pub fn add_partitions(
        &mut self,
        now: Now,
        id: &TransactionalId,
        adding: Adding,
        partitions: impl IntoIterator<Item = NamedPartition>,
    ) -> Result<(), ErrorCode> {
        let Adding { request, producer_id, epoch, client_version } = adding;
        // Its producer may have been given another id, which is known here once the markers are there (KAFKA-18660).
        if self.decided().get(id).is_some_and(|known| known.status.is_prepared()) {
            return Err(ErrorCode::ConcurrentTransactions);
        }
        let known = self.of_producer(id, producer_id)?.in_epoch(epoch)?;
        // What is not appended yet would be written over.
        if self.decisions.iter().flat_map(|decision| &decision.records).any(|record| record.id == *id) {
            return Err(ErrorCode::ConcurrentTransactions);
        }
        let is_ongoing = known.status == Status::Ongoing;
        let mut value = known.clone();
        let mut has_news = !is_ongoing;
        partitions.into_iter().for_each(|partition| has_news |= value.partitions.insert(partition));
        if !has_news {
            self.wait_for(request);
            return Ok(());
        }
        if !self.has_room_for(known, &value) {
            return Err(ErrorCode::ConcurrentTransactions);
        }
        (value.status, value.updated, value.client_version) = (Status::Ongoing, now.wall, client_version);
        if !is_ongoing {
            value.started = now.wall;
        }
        self.decide(id, Some(value), Some(request));
        Ok(())
    }

    /// One request may add to many transactions before any of that is appended.
    fn has_room_for(&self, before: &Transaction, after: &Transaction) -> bool {
        let unappended = self.decisions.iter().flat_map(|decision| &decision.records).flat_map(|record| &record.value);
        let others = self.decided().partitions() - before.partitions.len();
        let all = unappended.chain([after]).map(|value| value.partitions.len());
        after.partitions.len() <= PARTITIONS_FREE || others + all.sum::<usize>() <= PARTITIONS_MAX
    }

    /// Whether a partition is in the transaction, as a leader wants to know before it takes the first batch (T02).
    ///
    /// # Errors
    /// Those of `add_partitions`; `TransactionAbortable` of one that is not.
    pub fn verify_partition(
        &self,
        id: &str,
        (producer_id, epoch): (ProducerId, ProducerEpoch),
        partition: &NamedPartition,
    ) -> Result<(), ErrorCode> {
        let known = self.committed().get(id).filter(|known| known.producer_id == producer_id);
        let known = known.ok_or(ErrorCode::InvalidProducerIdMapping)?.in_epoch(epoch)?;
        match known.status {
            Status::PrepareCommit | Status::PrepareAbort => Err(ErrorCode::ConcurrentTransactions),
            Status::Ongoing if known.partitions.contains(partition) => Ok(()),
            _ => Err(ErrorCode::TransactionAbortable),
        }
    }
}

impl Transaction {
    /// # Errors
    /// `ProducerFenced` of any other epoch (T4), and of the one that is for fencing alone (T10).
    fn in_epoch(&self, epoch: ProducerEpoch) -> Result<&Self, ErrorCode> {
        if self.epoch == epoch && epoch <= EPOCH_MAX { Ok(self) } else { Err(ErrorCode::ProducerFenced) }
    }
}
