//! A partition of three brokers, each in a rack of its own: who is sent where (KIP-951), and who reads from whom (KIP-392).

mod lagging;

use std::assert_matches;

use kafka_wire::{
    DescribeProducersRequest, DescribeProducersResponse, DescribeTopicPartitionsRequest,
    DescribeTopicPartitionsResponse, FetchRequest, FetchResponse, ListOffsetsRequest, ListOffsetsResponse,
    MetadataRequest, MetadataResponse, OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse, ProduceResponse,
    describe_producers_request::TopicRequest,
    fetch_request::{FetchPartition, FetchTopic},
    fetch_response::PartitionData,
    list_offsets_request::{ListOffsetsPartition, ListOffsetsTopic},
    offset_for_leader_epoch_request::{OffsetForLeaderPartition, OffsetForLeaderTopic},
};
use kafka_wire_core::Uuid;

use super::{
    super::{
        api::Ask,
        topics::Topics,
        wait::{asking::Verified, list_offsets::Sought},
    },
    Asked, TestBroker, batch,
};
use crate::{
    controller::image::{Image, PartitionRegistration, ResourceKind},
    decider::Decided,
    effect::{Frame, Listener},
    error::ErrorCode,
    ids::*,
    log::TimestampSearch,
    record::internal::metadata::*,
    replica::{FollowerPosition, ReplicaFetched},
    time::Instant,
    wire::{
        Api,
        produce::{ProducePartition, ProduceRequest, ProduceTopic},
    },
};

const PARTITION: TopicPartition = TopicPartition { topic: TopicId([7; 16]), partition: 0 };
const SELECTOR: &str = "org.apache.kafka.common.replica.RackAwareReplicaSelector";

fn registered(id: i32) -> MetadataRecord {
    let endpoint =
        Endpoint { name: "PLAINTEXT".into(), host: "here".into(), port: 9090 + id as u16, security_protocol: 0 };
    MetadataRecord::RegisterBroker(RegisterBrokerRecord {
        broker_id: BrokerId(id),
        broker_epoch: i64::from(id),
        end_points: vec![endpoint],
        rack: Some(format!("rack {id}").into()),
        fenced: false,
        ..RegisterBrokerRecord::default()
    })
}

fn set(kind: ResourceKind, resource: &str, name: &str, value: &str) -> MetadataRecord {
    let (resource_type, resource_name) = (kind as i8, resource.into());
    MetadataRecord::Config(ConfigRecord { resource_type, resource_name, name: name.into(), value: Some(value.into()) })
}

/// Broker 1, where `leader` leads in epoch 0, and 1 and 2 are in sync.
fn broker(leader: i32, configs: &[MetadataRecord]) -> TestBroker {
    let mut broker = TestBroker::new();
    broker.topics.enter_cluster();
    let replicas = [leader, 3 - leader, 3].map(BrokerId).to_vec();
    let in_sync = replicas[..2].to_vec();
    let placed = PartitionRegistration::new(replicas, vec![DirectoryId::UNASSIGNED; 3], in_sync).to_record(PARTITION);
    let topic = TopicRecord { name: "t".into(), topic_id: PARTITION.topic };
    let mut records: Vec<MetadataRecord> = (1..=3).map(registered).collect();
    records.extend([MetadataRecord::Topic(topic), MetadataRecord::Partition(placed)]);
    records.push(set(ResourceKind::Broker, "1", "replica.selector.class", SELECTOR));
    records.extend_from_slice(configs);
    let mut image = Image::default();
    (0..).zip(&records).for_each(|(offset, record)| image.apply(record, offset));
    broker.turn(|topics, turn| topics.follow(turn, &image, 100, Some(1)));
    broker
}

fn elect(broker: &mut TestBroker, leader: BrokerId) {
    let change = PartitionChangeRecord { topic_id: PARTITION.topic, partition_id: 0, leader, ..Default::default() };
    let mut image = broker.topics.catalog.image().unwrap().clone();
    image.apply(&MetadataRecord::PartitionChange(change), 100);
    broker.turn(|topics, turn| topics.follow(turn, &image, 101, Some(1)));
}

/// A Fetch of a consumer, or of the replica that it says to be.
fn fetch(broker: &mut TestBroker, version: i16, change: impl FnOnce(&mut FetchRequest, &mut FetchPartition)) -> Asked {
    let (mut request, mut topic, mut partition) =
        (FetchRequest::default(), FetchTopic::default(), FetchPartition::default());
    (partition.current_leader_epoch, partition.partition_max_bytes) = (-1, 1 << 20);
    (request.max_bytes, request.session_epoch) = (1 << 20, -1);
    change(&mut request, &mut partition);
    (topic.topic, topic.partitions) = ("t".into(), vec![partition]);
    if version >= 13 {
        (topic.topic, topic.topic_id) = ("".into(), Uuid::from_bytes(PARTITION.topic.0));
    }
    request.topics = vec![topic];
    ask_fetch(broker, version, &request)
}

fn ask_fetch(broker: &mut TestBroker, version: i16, request: &FetchRequest) -> Asked {
    let is_replica = request.replica_state.replica_id > 0;
    broker.ask_with_waits((Api::Fetch, version), request, |topics, turn, mut ask, request, waits| {
        ask.listener = if is_replica { Listener::Broker } else { Listener::Client };
        waits.fetch.on_fetch(turn, topics, ask, request)
    })
}

fn told(asked: &Asked) -> PartitionData {
    asked.answer::<FetchResponse>().responses[0].partitions[0].clone()
}

#[test]
fn who_does_not_lead_says_who_does() {
    let mut broker = broker(2, &[]);
    for version in [9, 10, 13] {
        let sent = ProducePartition { partition: 0, records: Some(Frame::from(batch(&[1]).to_bytes())) };
        let (name, id) = if version < 13 { ("t".into(), Uuid::ZERO) } else { ("".into(), Uuid::from_bytes([7; 16])) };
        let topics = vec![ProduceTopic { name, id, partitions: vec![sent] }];
        let request = ProduceRequest { acks: 1, timeout: 1_000, topics, transactional_id: None };
        let asked = broker.turn_with_waits(|topics, waits, turn| {
            let (request_id, api) = (turn.next_request(), Api::Produce);
            let (connection, listener) = (ConnectionId(7), Listener::Client);
            let ask = Ask { request: request_id, connection, listener, api, version, correlation: 5 };
            let produce =
                crate::broker::api::produce::Checking::new(ask, request, bytes::Bytes::new(), Verified::default());
            Asked { ask, handled: topics.on_produce(turn, produce, waits) }
        });
        let answer: ProduceResponse = asked.answer();
        let produced = &answer.responses[0].partition_responses[0];
        assert_eq!(produced.error_code, ErrorCode::NotLeaderOrFollower.code());
        let leader = (produced.current_leader.leader_id, produced.current_leader.leader_epoch);
        let nodes: Vec<_> = answer.node_endpoints.iter().map(|node| (node.node_id, &*node.host, node.port)).collect();
        match version {
            9 => assert_eq!((leader, nodes), ((-1, -1), vec![])),
            _ => assert_eq!((leader, nodes), ((2, 0), vec![(2, "here", 9092)])),
        }
    }
    // From version 11 on a consumer may read here once this broker hears of the leader, but not as of another epoch.
    let asked = fetch(&mut broker, 16, |_, _| {});
    assert_eq!((told(&asked).error_code, told(&asked).current_leader.leader_id), (6, 2));
    replicate(&mut broker, 2);
    for (version, epoch, error) in [(10, -1, 6), (16, 0, 0), (15, 5, 75), (16, -1, 0)] {
        let asked = fetch(&mut broker, version, |_, partition| partition.current_leader_epoch = epoch);
        assert_eq!(told(&asked).error_code, error, "version {version}, epoch {epoch}");
    }
    elect(&mut broker, BrokerId(3));
    for version in [15, 16] {
        let asked = fetch(&mut broker, version, |_, partition| partition.current_leader_epoch = 0);
        let (answer, told) = (asked.answer::<FetchResponse>(), told(&asked));
        assert_eq!(told.error_code, ErrorCode::FencedLeaderEpoch.code());
        let nodes: Vec<_> = answer.node_endpoints.iter().map(|node| (node.node_id, node.rack.as_deref())).collect();
        match version {
            15 => assert_eq!((told.current_leader.leader_id, nodes), (-1, vec![])),
            _ => assert_eq!((told.current_leader.leader_id, nodes), (3, vec![(3, Some("rack 3"))])),
        }
    }
}

/// As Apache Kafka 4.4 was seen to answer.
#[test]
fn a_partition_without_a_leader_is_described_without_an_error() {
    let mut broker = broker(2, &[]);
    elect(&mut broker, NO_LEADER);
    let mut request = DescribeTopicPartitionsRequest::default();
    request.response_partition_limit = 1;
    let asked = broker.ask((Api::DescribeTopicPartitions, 0), &request, Topics::on_describe_topic_partitions);
    let described = asked.answer::<DescribeTopicPartitionsResponse>().topics[0].partitions[0].clone();
    assert_eq!((described.error_code, described.leader_id), (0, -1));
}

#[test]
fn version_0_of_metadata_tells_no_replica_of_a_broker_that_it_does_not_tell() {
    let fenced = MetadataRecord::FenceBroker(FenceBrokerRecord { id: BrokerId(3), epoch: 3 });
    let mut broker = broker(2, &[fenced]);
    let mut request = MetadataRequest::default();
    for (version, error, replicas) in [(0, ErrorCode::ReplicaNotAvailable.code(), &[2, 1][..]), (1, 0, &[2, 1, 3])] {
        request.topics = (version == 0).then(Vec::new);
        let answer: MetadataResponse = broker.ask((Api::Metadata, version), &request, Topics::on_metadata).answer();
        let told = &answer.topics[0].partitions[0];
        assert_eq!((told.error_code, &told.replica_nodes[..], told.leader_id), (error, replicas, 2));
    }
}

/// `kafka-transactions find-hanging --broker-id` asks a broker about all that it has.
#[test]
fn a_follower_says_which_producers_it_remembers() {
    let mut broker = broker(2, &[]);
    let mut request = DescribeProducersRequest::default();
    let mut topic = TopicRequest::default();
    (topic.name, topic.partition_indexes) = ("t".into(), vec![0, 1]);
    request.topics = vec![topic];
    let asked = broker.ask((Api::DescribeProducers, 0), &request, Topics::on_describe_producers);
    let told = asked.answer::<DescribeProducersResponse>().topics[0].partitions.clone();
    assert_eq!(told.iter().map(|told| told.error_code).collect::<Vec<_>>(), [0, 3]);
}

/// P2: the session in which a follower said that it has everything passes its partition over, until something happens there.
#[test]
fn a_fetch_that_comes_late_does_not_hide_what_a_follower_has() {
    let mut broker = broker(1, &[]);
    broker.append(PARTITION.topic, 0, &[1, 2, 3]);
    let replica = BrokerId(2);
    let mut is_to_be_heard = |log_end| {
        let at = FollowerPosition { replica, epoch: 2, log_end, log_start: 0, has_room: true };
        broker.turn(|topics, turn| topics.partitions.on_position(turn, PARTITION, at))
    };
    is_to_be_heard(3);
    assert!(!is_to_be_heard(3), "nothing happened");
    assert!(is_to_be_heard(2), "the Fetch before came behind it");
}

#[test]
fn a_consumer_is_sent_to_the_replica_in_its_rack() {
    let mut broker = broker(1, &[]);
    broker.append(PARTITION.topic, 0, &[1, 2, 3]);
    broker.turn(|topics, turn| {
        for replica in [2, 3].map(BrokerId) {
            let at =
                FollowerPosition { replica, epoch: i64::from(replica.0), log_end: 3, log_start: 0, has_room: true };
            topics.partitions.on_position(turn, PARTITION, at);
        }
    });
    let mut preferred = |version, rack: &str, offset| {
        let asked = fetch(&mut broker, version, |request, partition| {
            request.rack_id = if version >= 11 { rack.into() } else { "".into() };
            partition.fetch_offset = offset;
        });
        let told = told(&asked);
        assert_eq!(told.high_watermark, 3);
        (told.preferred_read_replica, told.records.is_some_and(|records| !records.is_empty()))
    };
    assert_eq!(preferred(11, "rack 2", 0), (2, false));
    assert_eq!(preferred(16, "rack 2", 3), (2, false));
    assert_eq!(preferred(11, "rack 1", 0), (-1, true));
    assert_eq!(preferred(11, "rack 3", 0), (-1, true), "it is not in sync");
    assert_eq!(preferred(11, "", 0), (-1, true));
    assert_eq!(preferred(10, "rack 2", 0), (-1, true));
    broker.topics.catalog.config.set("replica.selector.class", "").unwrap();
    let asked = fetch(&mut broker, 11, |request, _| request.rack_id = "rack 2".into());
    assert_eq!(told(&asked).preferred_read_replica, -1);
}

/// What its leader answers a follower: two batches, of which the first is committed.
fn replicate(broker: &mut TestBroker, high_watermark: Offset) {
    let records = [0, 2].iter().flat_map(|at| {
        let mut records = batch(&[1, 2]);
        records.place(*at, 0);
        records.to_bytes().to_vec()
    });
    let records: Vec<u8> = if high_watermark == 2 { records.collect() } else { Vec::new() };
    let fetched =
        crate::replica::Fetched { error: None, high_watermark, log_start: 0, diverging: None, records: records.into() };
    broker.turn(|topics, turn| {
        let asked = topics.partitions.take_fetches(turn.now.monotonic);
        assert_eq!(asked.len(), 1, "it asks its leader");
        let answer = ReplicaFetched { session: 0, partitions: vec![(PARTITION, fetched)] };
        let moved = topics.partitions.on_replicated(turn, &mut topics.dir, BrokerId(2), answer);
        assert_eq!(moved, [PARTITION]);
    });
    broker.commit();
}

/// The error with which the end of the partition is told.
fn latest(broker: &mut TestBroker, version: i16) -> i16 {
    latest_for(broker, version, -1, -1).0
}

/// And the end, for who names a replica id and a leader epoch.
fn latest_for(broker: &mut TestBroker, version: i16, replica: i32, epoch: LeaderEpoch) -> (i16, Offset) {
    let mut partition = ListOffsetsPartition::default();
    (partition.timestamp, partition.current_leader_epoch) = (-1, epoch);
    let mut topic = ListOffsetsTopic::default();
    (topic.name, topic.partitions) =
        (broker.topics.catalog.topic(PARTITION.topic).unwrap().name.as_str().into(), vec![partition]);
    let mut request = ListOffsetsRequest::default();
    (request.replica_id, request.topics) = (replica, vec![topic]);
    let asked = broker.ask((Api::ListOffsets, version), &request, |topics, turn, ask, request| {
        topics.on_list_offsets(turn, ask, request, &mut Default::default())
    });
    let told = &asked.answer::<ListOffsetsResponse>().topics[0].partitions[0];
    (told.error_code, told.offset)
}

#[test]
fn a_follower_looks_at_the_epoch_before_it_says_that_it_does_not_lead() {
    let mut broker = broker(2, &[]);
    elect(&mut broker, BrokerId(3));
    let errors = [ErrorCode::FencedLeaderEpoch, ErrorCode::NotLeaderOrFollower, ErrorCode::UnknownLeaderEpoch];
    for (epoch, error) in (0..).zip(errors) {
        let fetched = told(&fetch(&mut broker, 10, |_, partition| partition.current_leader_epoch = epoch));
        let (mut request, mut topic, mut partition) = (
            OffsetForLeaderEpochRequest::default(),
            OffsetForLeaderTopic::default(),
            OffsetForLeaderPartition::default(),
        );
        partition.current_leader_epoch = epoch;
        (topic.topic, topic.partitions) = ("t".into(), vec![partition]);
        request.topics = vec![topic];
        let asked = broker.ask((Api::OffsetForLeaderEpoch, 4), &request, Topics::on_offset_for_leader_epoch);
        let ended = asked.answer::<OffsetForLeaderEpochResponse>().topics[0].partitions[0].error_code;
        assert_eq!([fetched.error_code, ended, latest_for(&mut broker, 5, -1, epoch).0], [error.code(); 3]);
    }
}

#[test]
fn a_follower_tells_the_end_of_its_log_to_who_debugs() {
    let mut broker = broker(2, &[]);
    replicate(&mut broker, 2);
    let refused = (ErrorCode::NotLeaderOrFollower.code(), -1);
    assert_eq!([-2, -1, 0].map(|replica| latest_for(&mut broker, 5, replica, -1)), [(0, 4), refused, refused]);
}

#[test]
fn a_broker_bounds_what_it_fetches_and_what_is_fetched_of_it() {
    let mut follower = broker(2, &[set(ResourceKind::Broker, "1", "replica.fetch.max.bytes", "7")]);
    assert_eq!(follower.topics.partitions.take_fetches(follower.now.monotonic)[0].1.named[0].1.bytes_max, 7);

    let mut leader = broker(1, &[set(ResourceKind::Broker, "1", "fetch.max.bytes", "1024")]);
    (0..100).for_each(|_| leader.append(PARTITION.topic, 0, &[1]));
    let asked = fetch(&mut leader, 16, |request, _| request.replica_state.replica_id = 2);
    let size = batch(&[1]).size();
    assert_eq!(told(&asked).records.unwrap().len(), 1024 / size * size);
}

/// KIP-207: the leader before it may have acknowledged the second batch.
#[test]
fn a_new_leader_does_not_say_that_there_is_no_record_before_it_knows() {
    let mut broker = broker(2, &[]);
    replicate(&mut broker, 2);
    elect(&mut broker, BrokerId(1));
    let sought =
        |timestamp| Sought { id: PARTITION, place: (0, 0), timestamp, sight: crate::replica::Sight::Uncommitted };
    let search = |broker: &TestBroker, time| broker.topics.search(sought(time), &mut 0);
    assert_matches!(search(&broker, 2), Ok(TimestampSearch::Found { offset: 1, .. }));
    assert_eq!(search(&broker, 3).err(), Some(ErrorCode::OffsetNotAvailable));
    assert_eq!(
        [4, 5].map(|version| latest(&mut broker, version)),
        [ErrorCode::LeaderNotAvailable, ErrorCode::OffsetNotAvailable].map(ErrorCode::code)
    );
    let level = FollowerPosition { replica: BrokerId(2), epoch: 2, log_end: 4, log_start: 0, has_room: true };
    broker.turn(|topics, turn| topics.partitions.on_position(turn, PARTITION, level));
    assert_matches!(search(&broker, 3), Ok(TimestampSearch::NotFound));
}

#[test]
fn a_follower_serves_what_it_knows_to_be_committed() {
    let mut broker = broker(2, &[]);
    replicate(&mut broker, 2);
    let mut bytes = |offset, wait| {
        let asked = fetch(&mut broker, 11, |request, partition| {
            (request.max_wait_ms, request.min_bytes, partition.fetch_offset) = (wait, 1, offset);
        });
        if asked.is_parked() {
            Err(None)
        } else {
            Ok(told(&asked)).and_then(|told| match told.error_code {
                0 => Ok(told.records.unwrap_or_default().len()),
                error => Err(Some(error)),
            })
        }
    };
    assert_eq!(bytes(0, 0), Ok(batch(&[1, 2]).size()));
    assert_eq!(bytes(2, 0), Ok(0));
    assert_eq!(bytes(2, 500), Err(None), "it waits for the watermark");
    assert_eq!(bytes(5, 500), Err(Some(ErrorCode::OffsetOutOfRange.code())));
    // Somebody reads here: its leader is to tell at once when the watermark moves.
    let now = broker.now.monotonic;
    let asked = broker.topics.partitions.take_fetches(now);
    assert_eq!(asked[0].1.named[0].1.high_watermark, 2);
    assert!(asked[0].1.named[0].1.lacks_watermark(3) && !asked[0].1.named[0].1.lacks_watermark(2));
    // B25: it may be the only one that does not know how far the log is.
    let heard_at = now.0 / 1_000;
    for (silence, error) in [(30_000, 0), (30_001, ErrorCode::NotLeaderOrFollower.code())] {
        broker.now.monotonic = Instant::from_millis(heard_at + silence);
        assert_eq!(told(&fetch(&mut broker, 11, |_, _| {})).error_code, error);
    }
}

#[test]
fn a_leader_tells_a_watermark_at_once_to_who_serves_consumers() {
    let mut broker = broker(1, &[]);
    broker.append(PARTITION.topic, 0, &[1, 2]);
    let mut is_answered = |known| {
        let asked = fetch(&mut broker, 18, |request, partition| {
            (request.replica_state.replica_id, request.replica_state.replica_epoch) = (2, 2);
            (request.max_wait_ms, request.min_bytes) = (500, 1);
            (partition.fetch_offset, partition.high_watermark) = (2, known);
        });
        !asked.is_parked()
    };
    // Its very position moves the watermark to 2, of which it hears with its next Fetch.
    assert!(!is_answered(Offset::MAX));
    assert!(is_answered(0));
    assert!(!is_answered(2));
}
