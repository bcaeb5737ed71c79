//! P3: requests that name much, or the same again and again.

use kafka_wire::{
    add_partitions_to_txn_request::AddPartitionsToTxnTransaction,
    describe_configs_request::DescribeConfigsResource,
    describe_producers_request::TopicRequest,
    fetch_request::{FetchPartition, FetchTopic},
    join_group_request::JoinGroupRequestProtocol,
    metadata_request::MetadataRequestTopic,
    offset_fetch_request::OffsetFetchRequestGroup,
    *,
};
use kafka_wire_core::{KafkaDecode, KafkaEncode, StrBytes};

use crate::{
    broker::{
        Topics,
        api::{Ask, Handled},
        groups::{Groups, Sender},
        handlers,
        tests::{TestBroker, batch, with},
        transactions::Transactions,
    },
    effect::Listener,
    error::ErrorCode,
    ids::TopicPartition,
    turn::Turn,
    wire::{Api, RequestHead},
};

fn answer<Q: Default + KafkaEncode + KafkaDecode, R: KafkaDecode>(
    asked: (Api, i16),
    change: impl FnOnce(&mut Q),
    handler: impl FnOnce(&mut Topics, &mut Turn<'_>, Ask, Q) -> Handled,
) -> R {
    TestBroker::new().ask(asked, &with(change), handler).answer()
}

/// The first, eight repeats, and another that is never left out.
const TOLD: usize = 10;

fn often<T: Clone>(again: T, other: T) -> Vec<T> {
    [vec![again; 50], vec![other]].concat()
}

fn names() -> Vec<StrBytes> {
    often("a".into(), "b".into())
}

#[test]
fn few_repeats_of_a_group_are_answered() {
    let mut groups = Groups::default();
    let told: DescribeGroupsResponse = answer(
        (Api::DescribeGroups, 0),
        |asked: &mut DescribeGroupsRequest| asked.groups = names(),
        |topics, turn, ask, asked| groups.on_describe_groups(turn, topics, ask, asked),
    );
    assert_eq!((told.groups.len(), &*told.groups[TOLD - 1].group_id), (TOLD, "b"));
    let told: ConsumerGroupDescribeResponse = answer(
        (Api::ConsumerGroupDescribe, 0),
        |asked: &mut ConsumerGroupDescribeRequest| asked.group_ids = names(),
        |topics, turn, ask, asked| groups.on_consumer_group_describe(turn, topics, ask, asked),
    );
    assert_eq!(told.groups.len(), TOLD);
    let told: DeleteGroupsResponse = answer(
        (Api::DeleteGroups, 0),
        |asked: &mut DeleteGroupsRequest| asked.groups_names = names(),
        |topics, turn, ask, asked| groups.on_delete_groups(turn, topics, ask, asked),
    );
    assert_eq!(told.results.len(), 2);
    let group = |id| with(|group: &mut OffsetFetchRequestGroup| group.group_id = id);
    let told: OffsetFetchResponse = answer(
        (Api::OffsetFetch, 8),
        |asked: &mut OffsetFetchRequest| asked.groups = names().into_iter().map(group).collect(),
        |topics, turn, ask, asked| groups.on_offset_fetch(turn, topics, ask, asked),
    );
    assert_eq!(told.groups.len(), TOLD);
}

#[test]
fn few_repeats_of_a_transaction_are_answered() {
    let mut transactions = Transactions::default();
    let told: DescribeTransactionsResponse = answer(
        (Api::DescribeTransactions, 0),
        |asked: &mut DescribeTransactionsRequest| asked.transactional_ids = names(),
        |topics, turn, ask, asked| transactions.on_describe_transactions(turn, topics, ask, &asked),
    );
    assert_eq!(told.transaction_states.len(), TOLD);
    let one = |id| with(|one: &mut AddPartitionsToTxnTransaction| one.transactional_id = id);
    let told: AddPartitionsToTxnResponse = answer(
        (Api::AddPartitionsToTxn, 4),
        |asked: &mut AddPartitionsToTxnRequest| asked.transactions = names().into_iter().map(one).collect(),
        |topics, turn, ask, asked| transactions.on_add_partitions_to_txn(turn, topics, ask, asked),
    );
    assert_eq!(told.results_by_transaction.len(), TOLD);
}

#[test]
fn few_repeats_of_a_partition_or_a_broker_are_answered() {
    let topic = with(|topic: &mut TopicRequest| topic.partition_indexes = often(0, 1));
    let told: DescribeProducersResponse = answer(
        (Api::DescribeProducers, 0),
        |asked: &mut DescribeProducersRequest| asked.topics = vec![topic; 2],
        Topics::on_describe_producers,
    );
    assert_eq!((told.topics[0].partitions.len(), told.topics[1].partitions.len()), (TOLD, 0));
    let spelled = |width| {
        with(|one: &mut DescribeConfigsResource| {
            (one.resource_type, one.resource_name) = (4, format!("{:0width$}", 1).into())
        })
    };
    let told: DescribeConfigsResponse = answer(
        (Api::DescribeConfigs, 1),
        |asked: &mut DescribeConfigsRequest| asked.resources = (1..50usize).map(spelled).collect(),
        Topics::on_describe_configs,
    );
    assert_eq!(told.results.len(), TOLD - 1);
}

#[test]
fn of_a_partition_that_is_fetched_twice_the_last_counts() {
    let topic = |name: &str, asked: &[(i32, i64)]| {
        let partition = |&at| with(|one: &mut FetchPartition| (one.partition, one.fetch_offset) = at);
        with(|topic: &mut FetchTopic| {
            (topic.topic, topic.partitions) = (name.into(), asked.iter().map(partition).collect())
        })
    };
    let kept = |topics| {
        let mut request = with(|request: &mut FetchRequest| request.topics = topics);
        crate::broker::api::fetch::session_ask(&mut request, 4);
        request.topics
    };
    assert_eq!(kept(vec![topic("t", &[(0, 1), (1, 2), (0, 3)])]), [topic("t", &[(1, 2), (0, 3)])]);
    let apart = vec![topic("t", &[(0, 1)]), topic("u", &[(0, 2)]), topic("t", &[(0, 3)])];
    assert_eq!(kept(apart.clone()), apart[1..]);
    let alike = vec![topic("t", &[(1024, 1), (0, 2), (-1, 3)]), topic("u", &[])];
    assert_eq!(kept(alike.clone()), alike);
    assert!(!super::may_repeat(&mut [topic("t", &[(64, 0), (0, 0), (7, 0)]), topic("u", &[(0, 0)])]));
}

#[test]
fn of_a_partition_that_is_produced_to_twice_the_last_batch_is_taken() {
    let mut broker = TestBroker::new();
    let topic = broker.with_topic("t", 1, &[]);
    let sent =
        |times| with(|sent: &mut produce_request::PartitionProduceData| sent.records = Some(batch(times).to_bytes()));
    let partitions = vec![sent(&[1][..]), sent(&[2, 3][..])];
    let data = with(|data: &mut produce_request::TopicProduceData| {
        (data.name, data.partition_data) = ("t".into(), partitions)
    });
    let request = with(|request: &mut ProduceRequest| (request.acks, request.topic_data) = (1, vec![data]));
    let asked = broker.ask_with_waits((Api::Produce, 8), &request, |topics, turn, ask, request, waits| {
        let mut body = bytes::BytesMut::new();
        request.encode_into(&mut body, kafka_wire_core::ApiVersion::new(8)).unwrap();
        handlers::on_produce(turn, topics, waits, (ask, body.freeze()), None).unwrap()
    });
    assert!(asked.is_parked());
    broker.commit();
    let mut released = broker.turn_with_waits(|topics, waits, turn| {
        waits.produce.on_touched(turn, topics, &[TopicPartition { topic, partition: 0 }].into_iter().collect())
    });
    assert_eq!(
        crate::broker::tests::Asked::from(released.remove(0)).answer::<ProduceResponse>().responses[0]
            .partition_responses
            .len(),
        1
    );
    let partition = broker.topics.partitions.get(TopicPartition { topic, partition: 0 }).unwrap();
    assert_eq!(partition.log().log_end_offset(), 2);
}

#[test]
fn a_member_has_few_protocols() {
    let error = |count: usize| {
        let protocol = JoinGroupRequestProtocol::default();
        let sender = Sender { client_id: "c".into(), host: "/h".into() };
        let told: JoinGroupResponse = answer(
            (Api::JoinGroup, 3),
            |asked: &mut JoinGroupRequest| (asked.group_id, asked.protocols) = ("g".into(), vec![protocol; count]),
            |topics, turn, ask, asked| Groups::default().on_join_group(turn, topics, ask, (asked, sender)),
        );
        ErrorCode::from_code(told.error_code)
    };
    assert_eq!([33, 32].map(error), [Some(ErrorCode::InvalidRequest), error(1)]);
}

#[test]
fn a_list_of_partitions_that_costs_far_more_to_answer_is_bounded() {
    let topic =
        with(|topic: &mut describe_quorum_request::TopicData| topic.partitions = vec![Default::default(); 100_000]);
    let is_read = |topics: usize| {
        let request = with(|request: &mut DescribeQuorumRequest| request.topics = vec![topic.clone(); topics]);
        // Key 55, version 0, a correlation, no client id, no tags.
        let mut frame = bytes::BytesMut::from(&[0, 55, 0, 0, 0, 0, 0, 1, 0xff, 0xff, 0][..]);
        request.encode_into(&mut frame, kafka_wire_core::ApiVersion::new(0)).unwrap();
        RequestHead::decode(frame.freeze(), Listener::Client, u32::MAX).is_ok()
    };
    assert_eq!([4, 5].map(is_read), [true, false]);
}

#[test]
fn markers_that_each_roll_a_log_queue_no_more_than_so_much() {
    use write_txn_markers_request::{WritableTxnMarker, WritableTxnMarkerTopic};
    let mut broker = TestBroker::new();
    broker.with_topic("t", 1, &[("segment.bytes", "100")]);
    let topic =
        with(|topic: &mut WritableTxnMarkerTopic| (topic.name, topic.partition_indexes) = ("t".into(), vec![0]));
    let marker =
        |id| with(|marker: &mut WritableTxnMarker| (marker.producer_id, marker.topics) = (id, vec![topic.clone()]));
    let request = with(|request: &mut WriteTxnMarkersRequest| request.markers = (0..2_000).map(marker).collect());
    broker.ask_with_waits((Api::WriteTxnMarkers, 1), &request, |topics, turn, ask, request, waits| {
        topics.on_write_txn_markers(turn, ask, &request, (&mut Groups::default(), &mut waits.produce))
    });
    assert_eq!(broker.topics.dir.queued_bytes() >> 20, 64);
    assert_eq!(broker.refused().last(), Some(&ErrorCode::RequestTimedOut));
}

#[test]
fn topics_that_cannot_be_created_are_not_tried_without_end() {
    let mut broker = TestBroker::new();
    broker.with_topic("a.......", 1, &[]);
    for (failures, is_created) in [(100, false), (99, true)] {
        let colliding = (1..=failures).map(|bits| format!("a{bits:07b}").replace('0', ".").replace('1', "_"));
        let topic = |name: String| with(|topic: &mut MetadataRequestTopic| topic.name = Some(name.into()));
        let topics = colliding.chain(["new".to_owned()]).map(topic).collect();
        let request = with(|request: &mut MetadataRequest| request.topics = Some(topics));
        broker.ask((Api::Metadata, 1), &request, Topics::on_metadata);
        assert_eq!(broker.topics.catalog.topic_named("new").is_some(), is_created);
    }
}
