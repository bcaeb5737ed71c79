//! InitProducerId of a transactional id: who comes fences whoever was there (T4, KIP-360).

use super::{IDS_MAX, Status, Transaction, TransactionCoordinator, TransactionalId};
use crate::{
    error::ErrorCode,
    ids::*,
    sorted::SortedSet,
    time::{Now, Timestamp},
};

/// The last epoch that a producer is given. One is left above it, by which it can be fenced.
pub(super) const EPOCH_MAX: ProducerEpoch = ProducerEpoch::MAX - 1;
/// P3: ids are bounded by their number up to this length. What they have beyond it is bounded for all of a coordinator together.
const ID_BYTES_FREE: usize = 256;
const LONG_IDS_BYTES_MAX: usize = 1024 * 1024;

/// What a producer says of itself.
#[derive(Clone, Copy, Debug)]
pub struct Initializing {
    pub request: RequestId,
    pub timeout_ms: i32,
    /// What it has already, if it goes on after an error.
    pub expected: Option<(ProducerId, ProducerEpoch)>,
}

impl TransactionCoordinator {
    /// Gives the id and the epoch that the producer is to write with. The request is told `Stored` once they are committed.
    ///
    /// # Errors
    /// `ConcurrentTransactions` while the transaction before it is being ended, which this may begin; `ProducerFenced`;
    /// `InvalidTransactionTimeout`; `PolicyViolation`; those of `next_producer_id`.
    pub fn init_producer_id(
        &mut self,
        now: Now,
        id: &TransactionalId,
        Initializing { request, timeout_ms, expected }: Initializing,
        next_producer_id: &mut dyn FnMut() -> Result<ProducerId, ErrorCode>,
    ) -> Result<(ProducerId, ProducerEpoch), ErrorCode> {
        if timeout_ms <= 0 || timeout_ms as u128 > self.options.timeout_max.as_millis() {
            return Err(ErrorCode::InvalidTransactionTimeout);
        }
        let is_new = self.decided().get(id).is_none();
        if is_new && !self.has_room_for_length(id) {
            return Err(ErrorCode::PolicyViolation);
        }
        let needs_room = is_new && self.decided().len() >= IDS_MAX;
        let displaced = needs_room.then(|| self.longest_idle().ok_or(ErrorCode::PolicyViolation)).transpose()?;
        let known = match self.decided().get(id) {
            Some(known) => known.clone(),
            None => Transaction::new(next_producer_id()?),
        };
        // Before anybody is fenced: the producer may have been given another id, which is known here once the markers are there.
        if known.status.is_prepared() {
            return Err(ErrorCode::ConcurrentTransactions);
        }
        if !expected.is_none_or(|expected| known.may_be(expected)) {
            return Err(ErrorCode::ProducerFenced);
        }
        if known.status == Status::Ongoing {
            self.fence(now, id, &known);
            return Err(ErrorCode::ConcurrentTransactions);
        }
        let expected_epoch = expected.map(|(_, epoch)| epoch);
        let next = match known.epoch >= EPOCH_MAX && expected_epoch.is_none_or(|epoch| epoch == known.epoch) {
            true => known.with_producer_id(next_producer_id()?, expected.is_some()),
            false => known.with_next_epoch(expected_epoch)?,
        };
        let given = (next.producer_id, next.epoch);
        let value = Transaction {
            timeout_ms,
            status: Status::Empty,
            partitions: SortedSet::new(),
            started: Timestamp::NONE,
            updated: now.wall,
            ..next
        };
        if let Some(displaced) = displaced {
            self.decide(&displaced, None, None);
        }
        self.decide(id, Some(value), Some(request));
        Ok(given)
    }

    fn has_room_for_length(&self, id: &str) -> bool {
        let beyond = |id: &str| id.len().saturating_sub(ID_BYTES_FREE);
        beyond(id) == 0
            || beyond(id) + self.decided().iter().map(|(id, _)| beyond(id)).sum::<usize>() <= LONG_IDS_BYTES_MAX
    }
}

impl Transaction {
    fn new(producer_id: ProducerId) -> Self {
        Self {
            producer_id,
            previous_producer_id: -1,
            next_producer_id: -1,
            epoch: -1,
            last_epoch: -1,
            timeout_ms: 0,
            status: Status::Empty,
            partitions: SortedSet::new(),
            started: Timestamp::NONE,
            updated: Timestamp::NONE,
            client_version: 0,
        }
    }

    /// Whether a producer that says to have this id may be the one that was given it last. Its epoch is looked at later.
    fn may_be(&self, (producer_id, epoch): (ProducerId, ProducerEpoch)) -> bool {
        let is_retry = producer_id == self.previous_producer_id && epoch >= EPOCH_MAX;
        self.epoch == -1 || producer_id == self.producer_id || is_retry
    }

    fn with_producer_id(self, producer_id: ProducerId, is_expected: bool) -> Self {
        let last_epoch = if is_expected { self.epoch } else { -1 };
        Self { producer_id, epoch: 0, last_epoch, ..self }
    }

    /// # Errors
    /// `ProducerFenced` of one that was followed by another.
    fn with_next_epoch(self, expected: Option<ProducerEpoch>) -> Result<Self, ErrorCode> {
        let (epoch, last_epoch) = match expected {
            None => (self.epoch + 1, -1),
            Some(expected) if self.epoch == -1 || expected == self.epoch => (self.epoch + 1, self.epoch),
            // It did not hear the answer. Anybody else who came would have left no last epoch.
            Some(expected) if expected == self.last_epoch => (self.epoch, self.last_epoch),
            Some(_) => return Err(ErrorCode::ProducerFenced),
        };
        Ok(Self { epoch, last_epoch, ..self })
    }
}
