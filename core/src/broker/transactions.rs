//! Requests of transactions, which coordinator of `__transaction_state` they go to, and who is told how transactions end.

use super::{
    Topics,
    api::{Handled, decode},
    peer::Errand,
    request_queue::Request,
    seats::Seats,
    wait::Released,
};
use crate::{
    controller::TRANSACTION_VERSION,
    coordinator::{
        Shard,
        transaction::{Marked, Marking, NamedPartition, TransactionCoordinator, Whereabouts},
    },
    error::ErrorCode,
    ids::*,
    log::DirState,
    sorted::SortedMap,
    time::Instant,
    trace::event::CloseReason,
    turn::Turn,
    wire::Api,
};

/// The coordinators of transactions that this broker is.
pub type Transactions = Seats<TransactionCoordinator>;

/// The first version of each API of transactions that knows PRODUCER_FENCED.
const FENCED_FROM: i16 = 2;

/// Of a WriteTxnMarkers, unless it has one transaction alone. T8: one that is too large nobody would read.
const MARKINGS_BYTES: usize = 1024 * 1024;
/// What a partition takes in it beside its topic's name, at most.
const PARTITION_BYTES: usize = 32;

/// The error as an older client understands it.
pub(super) fn of_old(version: i16, error: ErrorCode) -> ErrorCode {
    match error {
        ErrorCode::ProducerFenced if version < FENCED_FROM => ErrorCode::InvalidProducerEpoch,
        error => error,
    }
}

impl Transactions {
    /// What became of a request, and of others by it.
    pub(super) fn handle(&mut self, turn: &mut Turn<'_>, topics: &mut Topics, request: Request) -> Released {
        let ask = request.ask;
        self.note_version(topics);
        let handled = self.dispatch(turn, topics, request).unwrap_or_else(Handled::Close);
        let mut released = vec![(ask, handled)];
        released.extend(self.carry_out(turn, topics));
        released
    }

    /// What the cluster has agreed on, which may be something else at any time.
    pub(super) fn note_version(&mut self, topics: &Topics) {
        let is_bumping = topics.catalog.feature_level(TRANSACTION_VERSION) >= 2;
        self.coordinators_mut().for_each(|(_, coordinator)| coordinator.set_bumping(is_bumping));
    }

    fn dispatch(&mut self, turn: &mut Turn<'_>, topics: &mut Topics, request: Request) -> Result<Handled, CloseReason> {
        let Request { ask, body, .. } = request;
        Ok(match ask.api {
            Api::InitProducerId => self.on_init_producer_id(turn, topics, ask, decode(ask, body)?),
            Api::AddPartitionsToTxn => self.on_add_partitions_to_txn(turn, topics, ask, decode(ask, body)?),
            Api::AddOffsetsToTxn => self.on_add_offsets_to_txn(turn, topics, ask, &decode(ask, body)?),
            Api::EndTxn => self.on_end_txn(turn, topics, ask, &decode(ask, body)?),
            Api::DescribeTransactions => self.on_describe_transactions(turn, topics, ask, &decode(ask, body)?),
            Api::ListTransactions => self.on_list_transactions(turn, ask, &decode(ask, body)?),
            _ => return Err(CloseReason::UnknownApi),
        })
    }

    /// Which brokers are to be told of which transactions now. Each ends in `on_marked`.
    pub(super) fn take_markings(&mut self, turn: &mut Turn<'_>, topics: &mut Topics) -> Vec<(BrokerId, Errand)> {
        if !may_mark(topics) {
            return Vec::new();
        }
        let mut by_broker: SortedMap<BrokerId, Vec<Marking>> = SortedMap::new();
        let locate = |partition: &NamedPartition| topics.whereabouts(partition);
        for (id, coordinator) in self.coordinators_mut() {
            for (broker, marking) in coordinator.take_markings(turn.now, id, &locate) {
                by_broker.entry(broker).or_default().push(marking);
            }
        }
        let mut errands = Vec::new();
        for (broker, markings) in by_broker {
            errands.extend(requests_of(markings).into_iter().map(|markings| (broker, Errand::Mark(markings))));
        }
        errands
    }

    /// What came of each; `None`: nobody knows.
    pub(super) fn on_marked(&mut self, turn: &Turn<'_>, markings: &[Marking], marked: Option<&[Marked]>) {
        for (at, marking) in markings.iter().enumerate() {
            let (shard, epoch) = marking.shard;
            let found = self.coordinator_of(shard).ok().filter(|found| found.epoch() == epoch);
            if let Some(found) = found {
                found.on_marked(turn.now, marking, marked.and_then(|marked| marked.get(at)));
            }
        }
    }

    pub(super) fn next_marking(&self, now: Instant, topics: &Topics) -> Option<Instant> {
        self.coordinators()
            .filter_map(|(_, coordinator)| coordinator.next_marking(now))
            .min()
            .filter(|_| may_mark(topics))
    }
}

/// A coordinator that cannot note that its markers are written begins anew, and would write them without end.
fn may_mark(topics: &Topics) -> bool {
    topics.dir.state() == DirState::Online
}

fn requests_of(markings: Vec<Marking>) -> Vec<Vec<Marking>> {
    let (mut requests, mut request, mut bytes) = (Vec::new(), Vec::new(), 0);
    for marking in markings {
        let more = marking.partitions.iter().map(|(topic, _)| topic.len() + PARTITION_BYTES).sum::<usize>();
        if bytes + more > MARKINGS_BYTES && !request.is_empty() {
            requests.push(std::mem::take(&mut request));
            bytes = 0;
        }
        bytes += more;
        request.push(marking);
    }
    requests.push(request);
    requests
}

impl Topics {
    fn whereabouts(&self, (topic, partition): &NamedPartition) -> Whereabouts {
        let found = self.catalog.topic_named(topic).filter(|found| (0..found.partitions).contains(partition));
        let Some(found) = found else {
            // T3: a crash may undo what a broker on its own has decided, and bring the topic back with its transaction open.
            let is_certain = self.catalog.image().is_some() || self.committed_version() >= self.catalog.version();
            return if is_certain { Whereabouts::Gone } else { Whereabouts::Nowhere };
        };
        self.leader_of(TopicPartition { topic: found.id, partition: *partition })
            .map_or(Whereabouts::Nowhere, Whereabouts::At)
    }

    /// Who coordinates a transactional id.
    pub(super) fn transaction_coordinator(&self, id: &str) -> Option<BrokerId> {
        let topic = self.catalog.topic_named(TransactionCoordinator::TOPIC)?;
        let partition = crate::coordinator::partition_of(id, topic.partitions);
        self.leader_of(TopicPartition { topic: topic.id, partition })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{broker::tests::TestBroker, record::internal::TransactionMarker};

    #[test]
    fn a_topic_needs_its_markers_until_its_deletion_is_durable() {
        let (mut broker, named) = (TestBroker::new(), ("one".into(), 0));
        let topic = broker.with_topic("one", 1, &[]);
        broker.turn(|topics, turn| {
            let changes = topics.catalog.delete_topic(topic).unwrap();
            topics.carry_out(turn, changes);
            assert_eq!(topics.whereabouts(&named), Whereabouts::Nowhere);
        });
        broker.commit();
        assert_eq!(broker.turn(|topics, _| topics.whereabouts(&named)), Whereabouts::Gone);
    }

    #[test]
    fn many_markers_travel_in_several_requests() {
        let marking = Marking {
            shard: (TopicPartition { topic: TopicId::ZERO, partition: 0 }, 0),
            id: "pay".into(),
            marker: TransactionMarker { producer_id: 7, producer_epoch: 0, coordinator_epoch: 0, is_committed: true },
            is_bumped: false,
            partitions: vec![("t".repeat(249).into(), 0); 1_500],
        };
        assert_eq!(Vec::from_iter(requests_of(vec![marking; 7]).iter().map(Vec::len)), [2, 2, 2, 1]);
    }
}
