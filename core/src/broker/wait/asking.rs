//! Requests that begin a transaction in a partition: its coordinator is asked first, so that none is opened that nobody ends
//! (KIP-890, Kafka's `AddPartitionsToTxnManager`).

use std::time::Duration;

use bytes::Bytes;

use crate::{
    broker::{
        Topics,
        api::{Ask, Handled},
        peer::{Errand, Lost},
    },
    coordinator::transaction::{Marked, NamedPartition, TransactionalId},
    error::ErrorCode,
    ids::*,
    log::producer_state::Guard,
    sorted::{SortedMap, sort_by, sort_by_key},
    time::Instant,
    trace::{Event, event::WaitReason},
    turn::Turn,
};

/// How long the transaction before may take to end until its producer is told to come again
/// (`add.partitions.to.txn.retry.backoff.max.ms`), and how often that is looked at.
const PATIENCE: Duration = Duration::from_millis(100);
const REST: Duration = Duration::from_millis(20);

/// What a leader wants to know of a transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AskedTransaction {
    pub id: TransactionalId,
    pub producer: (ProducerId, ProducerEpoch),
    /// The partitions are to be added if they are not in it.
    pub adds: bool,
    pub partitions: Vec<NamedPartition>,
}

/// A request, and what is to be known before it is handled.
#[derive(Clone, Debug)]
pub(in crate::broker) struct Asking {
    pub asked: AskedTransaction,
    pub begun: Vec<Begun>,
    /// Some partition was not led here, and so nobody is asked about it.
    pub has_left_out: bool,
}

/// A partition in which a transaction is to begin, with this sequence.
#[derive(Clone, Copy, Debug)]
pub(in crate::broker) struct Begun {
    pub id: TopicPartition,
    pub first_sequence: Sequence,
    pub guard: Guard,
}

impl Asking {
    pub fn verified(self, mut refused: Vec<(NamedPartition, ErrorCode)>) -> Verified {
        let Self { mut begun, has_left_out, .. } = self;
        sort_by_key(&mut begun, |begun| begun.id);
        sort_by(&mut refused, |(one, _), (other, _)| one.cmp(other));
        Verified { begun, refused, has_left_out }
    }

    /// Draws the guards that a marker of the transaction before took away, before the coordinator is asked (again).
    fn begin_again(&mut self, turn: &Turn<'_>, topics: &mut Topics) {
        for begun in &mut self.begun {
            let partition = topics.partitions.get_mut(begun.id);
            let again = partition.and_then(|found| found.begin_asking(turn, self.asked.producer, begun.first_sequence));
            begun.guard = again.unwrap_or(begun.guard);
        }
    }

    /// Whether a marker of the transaction before came while the coordinator was asked.
    fn is_old(&self, topics: &Topics) -> bool {
        self.begun.iter().any(|Begun { id, guard, .. }| {
            let producers = topics.partition(id.topic, id.partition).map(|found| found.log().producers());
            producers.is_ok_and(|known| known.check_transaction(self.asked.producer, Some(*guard)).is_err())
        })
    }
}

/// What is known of the transaction that a request writes in.
#[derive(Clone, Debug, Default)]
pub(in crate::broker) struct Verified {
    /// Both sorted: each partition of a request is looked up.
    begun: Vec<Begun>,
    refused: Vec<(NamedPartition, ErrorCode)>,
    has_left_out: bool,
}

impl Verified {
    /// Whether it may have come to be led here only since its transaction was looked at.
    pub fn may_be_left_out(&self, id: TopicPartition) -> bool {
        self.has_left_out && self.guard(id).is_none()
    }

    pub fn guard(&self, id: TopicPartition) -> Option<Guard> {
        let at = self.begun.binary_search_by_key(&id, |begun| begun.id).ok()?;
        Some(self.begun[at].guard)
    }

    /// Why the partition is not in the transaction, if it is not.
    pub fn error(&self, topic: &str, partition: PartitionIndex) -> Option<ErrorCode> {
        let at = self.refused.binary_search_by_key(&(topic, partition), |((of, index), _)| (of, *index)).ok()?;
        Some(self.refused[at].1)
    }
}

#[derive(Clone, Debug)]
struct Parked {
    ask: Ask,
    body: Bytes,
    asking: Asking,
    gives_up_at: Instant,
    /// `None`: the coordinator is being asked.
    asks_at: Option<Instant>,
}

#[derive(Clone, Debug, Default)]
pub(in crate::broker) struct AskingWaits {
    parked: SortedMap<RequestId, Parked>,
    verified: Vec<(Ask, Bytes, Verified)>,
}

impl AskingWaits {
    pub fn park(&mut self, turn: &mut Turn<'_>, ask: Ask, body: Bytes, asking: Asking) -> Handled {
        turn.note(Event::RequestParked { request: ask.request, why: WaitReason::Transaction });
        let now = turn.now.monotonic;
        self.parked.insert(ask.request, Parked { ask, body, asking, gives_up_at: now + PATIENCE, asks_at: Some(now) });
        Handled::Parked
    }

    /// Whether a request of the connection is here. One that has its answer is, until it is taken.
    pub fn has(&self, connection: ConnectionId) -> bool {
        self.parked.values().any(|parked| parked.ask.connection == connection)
            || self.verified.iter().any(|(ask, ..)| ask.connection == connection)
    }

    /// Whom to ask now. Each ends in `on_answer`.
    pub fn take_errands(&mut self, turn: &mut Turn<'_>, topics: &mut Topics) -> Vec<(BrokerId, Errand)> {
        let (mut errands, mut lost) = (Vec::new(), Vec::new());
        for (request, parked) in self.parked.iter_mut() {
            if parked.asks_at.take_if(|at| *at <= turn.now.monotonic).is_none() {
                continue;
            }
            parked.asking.begin_again(turn, topics);
            match topics.transaction_coordinator(&parked.asking.asked.id) {
                Some(broker) => errands.push((broker, Errand::Ask(*request, parked.asking.asked.clone()))),
                None => lost.push(*request),
            }
        }
        for request in lost {
            self.on_answer(turn, topics, request, Err(Lost::Refused(ErrorCode::CoordinatorNotAvailable)));
        }
        errands
    }

    /// What the coordinator said. Nothing if nobody waits for it any more.
    pub fn on_answer(&mut self, turn: &mut Turn<'_>, topics: &Topics, request: RequestId, told: Result<Marked, Lost>) {
        let Some(parked) = self.parked.get_mut(&request) else { return };
        let asked = &parked.asking.asked;
        let all = |error| asked.partitions.iter().map(|partition| (partition.clone(), error)).collect();
        let refused: Vec<(NamedPartition, ErrorCode)> = match told {
            // The transaction before has ended, here after the coordinator was asked and there before it answered.
            Ok(told) if asked.adds && told.iter().all(|(_, error)| error.is_none()) && parked.asking.is_old(topics) => {
                all(ErrorCode::ConcurrentTransactions)
            }
            Ok(told) => told.into_iter().filter_map(|(partition, error)| Some((partition, error?))).collect(),
            Err(Lost::Refused(error)) => all(error),
            Err(_) => all(ErrorCode::NetworkException),
        };
        let is_ending = refused.iter().any(|(_, error)| *error == ErrorCode::ConcurrentTransactions);
        let next = turn.now.monotonic + REST;
        if asked.adds && is_ending && next < parked.gives_up_at {
            parked.asks_at = Some(next);
            return;
        }
        if let Some(Parked { ask, body, asking, .. }) = self.parked.remove(&request) {
            turn.note(Event::RequestReleased { request, expired: false });
            self.verified.push((ask, body, asking.verified(refused)));
        }
    }

    /// Requests that may go on.
    pub fn take_verified(&mut self) -> Vec<(Ask, Bytes, Verified)> {
        std::mem::take(&mut self.verified)
    }

    pub fn next_deadline(&self) -> Option<Instant> {
        self.parked.values().filter_map(|parked| parked.asks_at).min()
    }

    pub fn on_closed(&mut self, connection: ConnectionId) {
        self.parked.retain(|_, parked| parked.ask.connection != connection);
        self.verified.retain(|(ask, ..)| ask.connection != connection);
    }

    pub fn requests(&self) -> impl Iterator<Item = RequestId> {
        self.parked.keys().copied()
    }

    pub fn len(&self) -> usize {
        self.parked.len()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        broker::{api::produce::Checking, tests::TestBroker},
        config::topic::TRANSACTIONS_TOPIC,
        effect::Listener,
        log::tests::world::transactional,
        record::internal::TransactionMarker,
        time::Timestamp,
        wire::{
            Api,
            produce::{ProducePartition, ProduceRequest, ProduceTopic},
        },
    };
    use kafka_wire_core::Uuid;
    use std::sync::Arc;

    fn ask(request: u64, connection: u64) -> Ask {
        let (request, connection) = (RequestId(request), ConnectionId(connection));
        Ask { request, connection, listener: Listener::Client, api: Api::Produce, version: 12, correlation: 5 }
    }

    fn of_nothing() -> Asking {
        let asked = AskedTransaction { id: "id".into(), producer: (1, 0), adds: true, partitions: Vec::new() };
        Asking { asked, begun: Vec::new(), has_left_out: false }
    }

    #[test]
    fn a_partition_that_comes_to_be_led_while_another_is_asked_about_has_its_batch_sent_again() {
        let mut broker = TestBroker::new();
        broker.with_topic("t", 1, &[]);
        let records = transactional(1, Timestamp(1), (1, 0, 0)).to_bytes();
        let sent = ["t", "late"].map(|name| {
            let partitions = vec![ProducePartition { partition: 0, records: Some(records.clone().into()) }];
            ProduceTopic { name: name.into(), id: Uuid::ZERO, partitions }
        });
        let request = ProduceRequest { acks: 1, timeout: 1, topics: sent.into(), transactional_id: Some("id".into()) };
        let ask = ask(1, 7);
        let asking = broker.turn(|topics, turn| topics.ask_of_batches(turn, ask, &request)).unwrap();
        broker.with_topic("late", 1, &[]);
        let produce = Checking::new(ask, request, Bytes::new(), asking.verified(Vec::new()));
        broker.turn_with_waits(|topics, waits, turn| _ = topics.on_produce(turn, produce, waits));
        assert_eq!(broker.refused(), [ErrorCode::NotLeaderOrFollower]);
    }

    #[test]
    fn a_refusal_is_found_in_whatever_order_it_was_told() {
        let told = [("u", 0), ("t", 7), ("t", 2), ("a", 9)];
        let refused = told.map(|(topic, index)| ((topic.into(), index), ErrorCode::InvalidTxnState));
        let verified = of_nothing().verified(refused.to_vec());
        assert_eq!(told.map(|(topic, index)| verified.error(topic, index)), [Some(ErrorCode::InvalidTxnState); 4]);
        assert_eq!(verified.error("t", 0), None);
    }

    #[test]
    fn a_request_waits_for_those_before_it_on_its_connection() {
        let mut broker = TestBroker::new();
        broker.turn_with_waits(|topics, waits, turn| {
            let why = WaitReason::Transaction;
            _ = waits.asking.park(turn, ask(1, 7), Bytes::new(), of_nothing());
            assert_eq!([7, 8].map(|connection| waits.holds_up(ConnectionId(connection))), [Some(why), None]);
            _ = waits.park_behind(turn, ask(2, 7), Bytes::new(), why);
            _ = waits.park_behind(turn, ask(3, 7), Bytes::new(), why);
            assert!(waits.take_from_behind(turn).is_none());
            waits.asking.on_answer(turn, topics, RequestId(1), Ok(Vec::new()));
            assert!(waits.take_from_behind(turn).is_none(), "the first has not been appended by that");
            assert_eq!(waits.asking.take_verified().len(), 1);
            let mut next = || waits.take_from_behind(turn).map(|(ask, _)| ask.request);
            assert_eq!([next(), next(), next()], [Some(RequestId(2)), Some(RequestId(3)), None]);
        });
    }

    /// KAFKA-18575: a producer need not wait until all partitions know how its transaction ended to begin the next.
    #[test]
    fn a_marker_that_comes_while_the_next_transaction_begins_does_not_refuse_it() {
        let mut broker = TestBroker::new();
        broker.with_topic(TRANSACTIONS_TOPIC, 1, &[]);
        let id = TopicPartition { topic: broker.with_topic("t", 1, &[]), partition: 0 };
        let (producer, name) = ((1, 1), (Arc::from("t"), 0));
        broker.turn_with_waits(|topics, waits, turn| {
            let partition = topics.partitions.get_mut(id).unwrap();
            let guard = partition.begin_asking(turn, producer, 0).expect("none is open");
            let asked = AskedTransaction { id: "id".into(), producer, adds: true, partitions: vec![name] };
            let begun = vec![Begun { id, first_sequence: 0, guard }];
            _ = waits.asking.park(turn, ask(1, 7), Bytes::new(), Asking { asked, begun, has_left_out: false });
            assert_eq!(waits.asking.take_errands(turn, topics).len(), 1);
            let marker =
                TransactionMarker { producer_id: 1, producer_epoch: 1, coordinator_epoch: 0, is_committed: true };
            let partition = topics.partitions.get_mut(id).unwrap();
            partition.end_transaction(turn, &mut topics.dir, RequestId(2), (&marker, true)).unwrap();
            waits.asking.on_answer(turn, topics, RequestId(1), Ok(Vec::new()));
            assert_eq!((waits.asking.take_verified().len(), waits.asking.take_errands(turn, topics).len()), (0, 0));
            turn.now.monotonic = turn.now.monotonic + REST;
            assert_eq!(waits.asking.take_errands(turn, topics).len(), 1, "it is asked again");
            waits.asking.on_answer(turn, topics, RequestId(1), Ok(Vec::new()));
            let (_, _, verified) = waits.asking.take_verified().pop().expect("it goes on");
            let producers = topics.partition(id.topic, 0).unwrap().log().producers();
            assert_eq!(producers.check_transaction(producer, verified.guard(id)), Ok(()));
            assert_eq!(verified.error("t", 0), None);
        });
    }
}
