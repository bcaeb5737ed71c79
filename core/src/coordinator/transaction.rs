//! The coordinator of transactions: who may write under a transactional id, which partitions its transaction has, and how it
//! ends (KIP-98, KIP-360, KIP-890).
//!
//! ```text
//!  Empty ──a partition is added──▶ Ongoing ──EndTxn, or its time is over──▶ PrepareCommit, PrepareAbort
//!    ▲                               ▲                                            │ markers are in all partitions
//!    └────── InitProducerId ─────────┴──────────── CompleteCommit, CompleteAbort ◀┘
//! ```
//! What is prepared and committed is decided: whoever coordinates next sends the markers again until they are there (T3, T8).
//!
//! Differs from Kafka: a request is decided on what was decided before it, though that is not yet committed, where Kafka's is
//! told to come again (CONCURRENT_TRANSACTIONS). It is granted once all of it is, and refused at once. A coordinator that
//! a partition calls fenced sends its marker again until it hears of its successor; Kafka's gives up.

mod clock;
mod end;
mod init;
mod marking;
mod partitions;
mod record;
#[cfg(test)]
mod tests;

use std::{sync::Arc, time::Duration};

use self::marking::Unmarked;
pub use self::{
    end::Ending,
    init::Initializing,
    marking::{Marked, Marking, Whereabouts},
    partitions::Adding,
    record::{Status, Transaction, TransactionRecord, Transactions},
};
use super::{DecisionOf, Shard, Told, TopicView};
use crate::{
    config::{BrokerConfig, topic::TRANSACTIONS_TOPIC},
    decider::{self, Decider},
    error::ErrorCode,
    ids::*,
    sorted::SortedMap,
    time::{Instant, Now, sooner},
};

pub type TransactionalId = Arc<str>;
/// A partition as the log of transactions names it.
pub type NamedPartition = (Arc<str>, PartitionIndex);
type Decision = decider::Decision<TransactionRecord, Due>;

/// How many transactional ids one coordinator keeps. One more takes the place of an idle one: Flink has new ones for each checkpoint.
const IDS_MAX: usize = 10_000;

/// What waits for a decision to be committed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Due {
    request: Option<RequestId>,
    /// The transaction is prepared by it: its partitions are to be told.
    ends: Option<TransactionalId>,
}

/// What the broker's configs say of transactions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TransactionOptions {
    pub timeout_max: Duration,
    pub timeout_check: Duration,
    pub expiration: Duration,
    pub expiration_check: Duration,
}

impl TransactionOptions {
    fn of(config: &BrokerConfig) -> Self {
        let time = |milliseconds: u32| Duration::from_millis(milliseconds.into());
        Self {
            timeout_max: time(config.transaction_timeout_max),
            timeout_check: time(config.transaction_timeout_check),
            expiration: time(config.transactional_id_expiration),
            expiration_check: time(config.transactional_id_expiration_check),
        }
    }
}

/// The coordinator of the transactional ids of one partition of `__transaction_state`.
#[derive(Clone, Debug)]
pub struct TransactionCoordinator {
    options: TransactionOptions,
    /// In which it leads that partition. Markers carry it, so that one that was followed by another is fenced (T7).
    epoch: LeaderEpoch,
    decider: Decider<Transactions, Due>,
    /// Transactions that are prepared and whose partitions do not all know it.
    unmarked: SortedMap<TransactionalId, Unmarked>,
    /// What the coordinator before this one had prepared may still be on its way to be committed.
    is_new: bool,
    /// Every end of a transaction raises its producer's epoch: `transaction.version` is 2 (KIP-890).
    is_bumping: bool,
    timeout_check_at: Instant,
    expiration_check_at: Instant,
    decisions: Vec<Decision>,
    told: Vec<(RequestId, Told)>,
}

impl TransactionCoordinator {
    /// Everything that was decided, committed or not.
    fn decided(&self) -> &Transactions {
        self.decider.active().unwrap_or(self.decider.committed())
    }

    /// What everybody may be told.
    pub fn committed(&self) -> &Transactions {
        self.decider.committed()
    }

    pub fn epoch(&self) -> LeaderEpoch {
        self.epoch
    }

    pub fn set_bumping(&mut self, is_bumping: bool) {
        self.is_bumping = is_bumping;
    }

    /// The latest that was decided of a transactional id.
    ///
    /// # Errors
    /// `InvalidProducerIdMapping` of one that is not known, or whose producer id is another.
    fn of_producer(&self, id: &str, producer_id: ProducerId) -> Result<&Transaction, ErrorCode> {
        let found = self.decided().get(id).filter(|found| found.producer_id == producer_id);
        found.ok_or(ErrorCode::InvalidProducerIdMapping)
    }

    fn decide(&mut self, id: &TransactionalId, mut value: Option<Transaction>, request: Option<RequestId>) {
        if let Some(value) = &mut value {
            value.previous_producer_id = self.decided().get(id).unwrap_or(value).producer_id;
        }
        let ends = value.as_ref().is_some_and(|value| value.status.is_prepared()).then(|| Arc::clone(id));
        let record = TransactionRecord { id: Arc::clone(id), value };
        self.decisions.push(Decision::new(vec![record], Due { request, ends }));
    }

    /// The request is told once all that it was decided on is committed.
    fn wait_for(&mut self, request: RequestId) {
        if self.decider.pending() > 0 {
            self.decisions.push(Decision::new(Vec::new(), Due { request: Some(request), ends: None }));
        }
    }

    fn settle(&mut self, now: Now, due: Due, result: Result<(), ErrorCode>) {
        if let (Some(id), Ok(())) = (&due.ends, result) {
            self.begin_marking(now, id);
        }
        self.told.extend(due.request.map(|request| (request, Told::Stored(result))));
    }
}

impl Shard for TransactionCoordinator {
    type State = Transactions;
    type Due = Due;

    const TOPIC: &'static str = TRANSACTIONS_TOPIC;

    fn open(
        now: Now,
        config: &BrokerConfig,
        _: &dyn TopicView,
        epoch: LeaderEpoch,
        mut decider: Decider<Transactions, Due>,
    ) -> Self {
        decider.enter_active();
        let options = TransactionOptions::of(config);
        Self {
            options,
            epoch,
            decider,
            unmarked: SortedMap::new(),
            is_new: true,
            is_bumping: false,
            // Kafka has one timer for a broker: a partition that moves often is looked at all the same.
            timeout_check_at: now.monotonic.next_round(options.timeout_check),
            expiration_check_at: now.monotonic.next_round(options.expiration_check),
            decisions: Vec::new(),
            told: Vec::new(),
        }
    }

    fn has_room_to_decide(&self) -> bool {
        self.decider.has_room()
    }

    fn take_decisions(&mut self) -> Vec<Decision> {
        std::mem::take(&mut self.decisions)
    }

    fn on_appended(&mut self, now: Now, end: Offset, decision: Decision) {
        if let Some(released) = self.decider.on_appended(end, decision) {
            self.settle(now, released.reply, Ok(()));
        }
    }

    fn on_refused(&mut self, now: Now, decision: Decision, error: ErrorCode) {
        if let [TransactionRecord { id, value: Some(refused) }] = &decision.records[..]
            && matches!(refused.status, Status::CompleteCommit | Status::CompleteAbort)
        {
            self.complete_later(now, id);
        }
        self.settle(now, decision.reply, Err(error));
    }

    fn on_committed(&mut self, now: Now, high_watermark: Offset) {
        let released = self.decider.on_committed(high_watermark);
        if self.is_new {
            // Its own decisions are committed after all that it found.
            self.is_new = released.is_empty() && self.decider.pending() > 0;
            let prepared = self.committed().iter().filter(|(_, found)| found.status.is_prepared());
            let prepared: Vec<TransactionalId> = prepared.map(|(id, _)| Arc::clone(id)).collect();
            prepared.iter().for_each(|id| self.begin_marking(now, id));
        }
        released.into_iter().for_each(|released| self.settle(now, released.reply, Ok(())));
    }

    fn take_told(&mut self) -> Vec<(RequestId, Told)> {
        std::mem::take(&mut self.told)
    }

    fn decisions_for(&self, request: RequestId) -> usize {
        self.decisions.iter().filter(|decision| decision.reply.request == Some(request)).count()
    }

    fn asked_by(decision: &DecisionOf<Self>) -> (Option<RequestId>, Option<(ProducerId, ProducerEpoch)>) {
        (decision.reply.request, None)
    }

    fn unload(mut self) -> Vec<(RequestId, Told)> {
        let failed = self.decider.step_down().into_iter().filter_map(|due| due.request);
        self.told.extend(failed.map(|request| (request, Told::Stored(Err(ErrorCode::NotCoordinator)))));
        self.told
    }

    fn next_deadline(&self) -> Option<Instant> {
        sooner(Some(self.timeout_check_at), Some(self.expiration_check_at))
    }

    fn on_tick(&mut self, now: Now, _: &dyn TopicView) {
        if self.timeout_check_at <= now.monotonic {
            self.timeout_check_at = now.monotonic + self.options.timeout_check;
            self.abort_late(now);
        }
        if self.expiration_check_at <= now.monotonic {
            self.expiration_check_at = now.monotonic + self.options.expiration_check;
            self.expire(now);
        }
    }
}
