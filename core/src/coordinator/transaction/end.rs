//! How transactions end: as their producers say, or not at all (`endTransaction`, `endTransactionWithTV1`).

use super::{Status, Transaction, TransactionCoordinator, TransactionalId, init::EPOCH_MAX};
use crate::{
    error::ErrorCode,
    ids::*,
    sorted::SortedSet,
    time::{Now, Timestamp},
};

/// What a producer says to end its transaction.
#[derive(Clone, Copy, Debug)]
pub struct Ending {
    pub request: RequestId,
    pub producer_id: ProducerId,
    pub epoch: ProducerEpoch,
    pub is_committed: bool,
    /// The producer gets another epoch with every end (KIP-890).
    pub is_bumped: bool,
}

/// What it comes to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Verdict {
    Ends,
    /// Nothing was sent, and the producer gets its next epoch all the same.
    Skips,
    /// It has ended so: the producer did not hear it.
    Repeats,
}

impl TransactionCoordinator {
    /// Gives the id and the epoch that the producer goes on with. The request is told `Stored` once the end is committed.
    ///
    /// # Errors
    /// `InvalidProducerIdMapping`, `ProducerFenced`; `InvalidTxnState` where there is nothing to be ended so;
    /// `ConcurrentTransactions` while its partitions are being told; those of `next_producer_id`.
    pub fn end(
        &mut self,
        now: Now,
        id: &TransactionalId,
        ending: Ending,
        next_producer_id: &mut dyn FnMut() -> Result<ProducerId, ErrorCode>,
    ) -> Result<(ProducerId, ProducerEpoch), ErrorCode> {
        let known = self.decided().get(id).ok_or(ErrorCode::InvalidProducerIdMapping)?.clone();
        let verdict = if ending.is_bumped { known.judge(&ending) } else { known.judge_unbumped(&ending) }?;
        if verdict == Verdict::Repeats {
            self.wait_for(ending.request);
            return Ok((known.producer_id, known.epoch));
        }
        let next = if ending.is_bumped && known.epoch >= EPOCH_MAX { next_producer_id()? } else { -1 };
        let mut prepared = known.prepared(now, ending.is_committed, ending.is_bumped);
        prepared.next_producer_id = next;
        if verdict == Verdict::Skips {
            prepared.started = now.wall;
        }
        let completed = prepared.clone().completed(now.wall);
        let given = (completed.producer_id, completed.epoch);
        // Without partitions nobody has to be told.
        self.decide(id, Some(if verdict == Verdict::Skips { completed } else { prepared }), Some(ending.request));
        Ok(given)
    }

    /// Aborts a transaction in an epoch that its producer was not given (T4). Where every end raises epochs this is one like any
    /// other: whoever says to have had the epoch before is given the next, until somebody else comes.
    pub(super) fn fence(&mut self, now: Now, id: &TransactionalId, known: &Transaction) {
        let prepared = known.clone().prepared(now, false, true);
        // Nobody is given the epoch that is left for this.
        let prepared = match self.is_bumping && known.epoch < EPOCH_MAX {
            true => prepared,
            false => Transaction { client_version: 0, last_epoch: -1, ..prepared },
        };
        self.decide(id, Some(prepared), None);
    }

    /// All partitions know how the transaction ended. Its record has the time `since` which they were being told, as in Kafka.
    pub(super) fn complete(&mut self, id: &TransactionalId, since: Timestamp) {
        if let Some(prepared) = self.decided().get(id).filter(|found| found.status.is_prepared()) {
            let completed = prepared.clone().completed(since);
            self.decide(id, Some(completed), None);
        }
    }
}

impl Transaction {
    /// T5: what is said in an epoch is about the transaction of that epoch and no other. An epoch that is one behind is of
    /// somebody who did not hear that it has ended.
    fn judge(&self, ending: &Ending) -> Result<Verdict, ErrorCode> {
        let Ending { producer_id, epoch, is_committed, .. } = *ending;
        // The producer hears of the end before its partitions do, and may abort its next transaction at once.
        if self.status.is_prepared() {
            return Err(ErrorCode::ConcurrentTransactions);
        }
        let has_next_id = self.previous_producer_id == producer_id && epoch == EPOCH_MAX && self.epoch == 0;
        if self.producer_id != producer_id && !has_next_id {
            return Err(ErrorCode::InvalidProducerIdMapping);
        }
        // T4: an end that raised no epoch was of another producer, which was given this one.
        let was_bumped = self.client_version >= 2;
        let is_behind = has_next_id || (was_bumped && epoch < EPOCH_MAX && epoch + 1 == self.epoch);
        let is_same = self.status.is_committed() == Some(is_committed);
        match self.status {
            Status::Ongoing if epoch == self.epoch => Ok(Verdict::Ends),
            Status::Empty | Status::CompleteCommit | Status::CompleteAbort if epoch == self.epoch => match is_committed
            {
                true => Err(ErrorCode::InvalidTxnState),
                false => Ok(Verdict::Skips),
            },
            Status::CompleteCommit | Status::CompleteAbort if is_behind && is_same => Ok(Verdict::Repeats),
            Status::CompleteCommit if is_behind => Err(ErrorCode::InvalidTxnState),
            // Also of a commit that came too late: the time was over (KAFKA-20785).
            _ => Err(ErrorCode::ProducerFenced),
        }
    }

    /// Before KIP-890 a late end is taken for that of the next transaction (T01).
    fn judge_unbumped(&self, ending: &Ending) -> Result<Verdict, ErrorCode> {
        let is_same = self.status.is_committed() == Some(ending.is_committed);
        match self.status {
            _ if self.producer_id != ending.producer_id => Err(ErrorCode::InvalidProducerIdMapping),
            _ if self.epoch != ending.epoch => Err(ErrorCode::ProducerFenced),
            Status::Ongoing => Ok(Verdict::Ends),
            Status::CompleteCommit | Status::CompleteAbort if is_same => Ok(Verdict::Repeats),
            Status::PrepareCommit | Status::PrepareAbort => Err(ErrorCode::ConcurrentTransactions),
            _ => Err(ErrorCode::InvalidTxnState),
        }
    }

    fn prepared(self, now: Now, is_committed: bool, is_bumped: bool) -> Self {
        let status = if is_committed { Status::PrepareCommit } else { Status::PrepareAbort };
        let (epoch, last_epoch) = match is_bumped {
            true => (self.epoch.saturating_add(1), self.epoch),
            false => (self.epoch, self.last_epoch),
        };
        Self { status, epoch, last_epoch, updated: now.wall, client_version: if is_bumped { 2 } else { 0 }, ..self }
    }

    fn completed(self, updated: Timestamp) -> Self {
        let status = match self.status {
            Status::PrepareCommit => Status::CompleteCommit,
            _ => Status::CompleteAbort,
        };
        let (producer_id, epoch) = match self.next_producer_id {
            -1 => (self.producer_id, self.epoch),
            next => (next, 0),
        };
        Self { producer_id, epoch, next_producer_id: -1, status, partitions: SortedSet::new(), updated, ..self }
    }
}
