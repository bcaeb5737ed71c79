//! P3: compressed batches are unpacked a share at a time, and others are heard in between.

use bytes::BytesMut;
use kafka_wire::{
    ListOffsetsRequest, ListOffsetsResponse, ProduceRequest, ProduceResponse,
    list_offsets_request::{ListOffsetsPartition, ListOffsetsTopic},
    produce_request::{PartitionProduceData, TopicProduceData},
};
use kafka_wire_core::{ApiVersion, KafkaDecode, KafkaEncode};
use ottla_core::{
    broker::stages::{Span, StageTimes},
    effect::NodeCall,
    error::ErrorCode,
    record::{BatchBuilder, Compression},
    time::Timestamp,
    wire::limits,
};

use super::*;

const PARTITIONS: i32 = 40;
/// Each batch of these tests is a share.
const SHARE: usize = 10_000;
const TIME: i64 = 1_700_000_000_000;
/// Milliseconds, for which a broker has rested often enough.
const LONG: u64 = 1_000;

fn sharing() -> NodeOptions {
    limited(NetworkLimits { unpacking_share: SHARE as u64, requests_in_hand_max: 4, ..NetworkLimits::default() })
}

/// With connections 1 and 2, and a topic `t`.
fn started(options: NodeOptions, configs: &[(&str, &str)]) -> Driven<Node> {
    let mut broker = start(options);
    broker.open(1);
    broker.open(2);
    broker.send(1, &frames::create_topic(1, "t", PARTITIONS, configs));
    broker.wait(LONG);
    assert_eq!(broker.receive(1).map(frames::created), Some(0));
    broker
}

fn padded(bytes: usize) -> Bytes {
    let mut builder = BatchBuilder::new(Compression::Zstd);
    builder.append(Timestamp(TIME), None, Some(&vec![b'0'; bytes]), &[]);
    builder.finish(None).to_bytes()
}

fn frame(key: i16, version: i16, request: &impl KafkaEncode) -> Bytes {
    let mut body = BytesMut::new();
    request.encode_into(&mut body, ApiVersion::new(version)).unwrap();
    frames::request(key, version, 5, &body)
}

fn answer<R: KafkaDecode>(broker: &mut Driven<Node>, version: i16) -> R {
    broker.wait(LONG);
    let body = broker.receive(1).expect("no answer").slice(4..);
    let limits = limits::decode_limits(body.len());
    R::decode_from_bytes(body, ApiVersion::new(version), limits).unwrap()
}

fn to_all(acks: i16, batch: &Bytes) -> Bytes {
    let (mut request, mut topic) = (ProduceRequest::default(), TopicProduceData::default());
    topic.name = "t".into();
    for index in 0..PARTITIONS {
        let mut sent = PartitionProduceData::default();
        (sent.index, sent.records) = (index, Some(batch.clone()));
        topic.partition_data.push(sent);
    }
    (request.acks, request.timeout_ms, request.topic_data) = (acks, 10_000, vec![topic]);
    frame(0, 7, &request)
}

/// Of each partition the offset, or the error.
fn offsets(broker: &mut Driven<Node>) -> Vec<Result<i64, ErrorCode>> {
    let told: ProduceResponse = answer(broker, 7);
    let rows = told.responses[0].partition_responses.iter();
    rows.map(|row| ErrorCode::from_code(row.error_code).map_or(Ok(row.base_offset), Err)).collect()
}

fn appended(broker: &Driven<Node>) -> usize {
    events(broker).iter().filter(|event| matches!(event, Event::BatchAppended { .. })).count()
}

#[test]
fn others_are_served_while_a_request_is_unpacked_and_those_behind_it_wait() {
    let mut broker = started(sharing(), &[]);
    broker.send(1, &[to_all(1, &padded(SHARE)), produce(6, 1, "behind")].concat());
    assert_eq!((parked(&broker).0, appended(&broker)), (2, 0));
    assert_eq!(frames::produced(broker.ask(2, &produce(7, 1, "plain"))).base_offset, 0);
    broker.send(2, &frames::produce(8, 1, "t", 0, &padded(10)));
    broker.wait(5);
    assert_eq!(produced(&mut broker, 2).map(|told| told.base_offset), Some(1), "a small one has its turn soon");
    assert_eq!(offsets(&mut broker), [&[Ok(2)][..], &[Ok(0); 39]].concat());
    assert_eq!(produced(&mut broker, 1).map(|told| told.base_offset), Some(3));
}

#[test]
fn a_batch_that_is_refused_has_taken_its_time_too() {
    let mut broker = started(sharing(), &[("max.decompressed.message.bytes", "100")]);
    broker.send(1, &to_all(1, &padded(SHARE)));
    assert_eq!(parked(&broker).0, 1);
    assert_eq!(offsets(&mut broker), [Err(ErrorCode::InvalidRecord); 40]);
}

#[test]
fn what_was_checked_for_a_topic_does_not_get_into_the_next_of_its_name() {
    let mut broker = started(sharing(), &[]);
    broker.send(1, &to_all(1, &padded(SHARE)));
    broker.ask(2, &frames::delete_topic(6, "t"));
    broker.ask(2, &frames::create_topic(7, "t", 1, &[]));
    assert_eq!(offsets(&mut broker), [Err(ErrorCode::UnknownTopicOrPartition); 40]);
}

#[test]
fn what_waits_with_acks_0_is_kept_after_its_producer_has_left() {
    let mut broker = started(sharing(), &[]);
    broker.send(1, &[to_all(0, &padded(SHARE)), produce(6, 0, "behind"), produce(7, 1, "never answered")].concat());
    broker.hang_up(1);
    broker.wait(LONG);
    assert_eq!((appended(&broker), broker.machine.broker().unwrap().audit().request_bytes_counted), (41, 0));
}

#[test]
fn nothing_is_kept_that_was_sent_after_a_request_which_ended_with_its_connection() {
    let stages = StageTimes { handle: Span { min: 10_000, max: 10_000 }, ..StageTimes::default() };
    for handlers in ["1", "8"] {
        let config = configured(&[("num.io.threads", handlers)]).config;
        let mut broker = started(NodeOptions { stages, config, ..sharing() }, &[]);
        broker.send(1, &[to_all(1, &padded(SHARE)), produce(6, 1, "behind")].concat());
        broker.hang_up(1);
        broker.wait(LONG);
        assert_eq!((appended(&broker), parked(&broker).0), (0, 0));
    }
}

#[test]
fn a_request_grows_only_so_much_by_its_topics_codec() {
    let mut broker = started(sharing(), &[("compression.type", "uncompressed")]);
    broker.send(1, &to_all(1, &padded(1_000_000)));
    assert_eq!(offsets(&mut broker), [&[Ok(0); 34][..], &[Err(ErrorCode::RequestTimedOut); 6]].concat());
    assert_eq!(appended(&broker), 34);
}

#[test]
fn eight_take_turns_and_the_others_follow() {
    let mut broker = started(sharing(), &[]);
    for connection in 10..30 {
        broker.open(connection);
        broker.send(connection, &to_all(1, &padded(SHARE)));
    }
    // Of a millisecond and three turns each: enough for eight times forty batches, and not for sixteen.
    broker.wait(500);
    assert_eq!(appended(&broker), 8 * 40);
    broker.wait(LONG);
    assert_eq!(appended(&broker), 20 * 40);
}

/// Four requests of connections 10 to 21 are in the line, which stands still.
fn with_storage_behind() -> Driven<Node> {
    let mut broker = started(sharing(), &[("compression.type", "uncompressed")]);
    let request = to_all(1, &padded(220_000));
    broker.hold();
    for connection in 10..22 {
        broker.open(connection);
        broker.send(connection, &request);
    }
    broker.wait(LONG);
    // Eight are more than 64 MiB, and wait for storage.
    assert_eq!((appended(&broker), parked(&broker).0), (8 * 40, 8 + 4));
    broker
}

#[test]
fn while_storage_is_behind_others_pass_a_produce() {
    let mut broker = with_storage_behind();
    let [producer, other] = [30, 31].map(|connection| broker.open(connection));
    broker.send(producer, &produce(1, 1, "waits"));
    broker.send(other, &frames::api_versions(2));
    assert_eq!((appended(&broker), broker.receive(other).is_some()), (8 * 40, true));
    broker.release();
    assert!(broker.receive(producer).is_some());
}

#[test]
fn the_line_goes_on_when_storage_has_caught_up_and_no_time_out_has_run_in_it() {
    let mut broker = with_storage_behind();
    broker.wait(11 * LONG);
    broker.release();
    broker.wait(LONG);
    assert_eq!((appended(&broker), parked(&broker).0), (12 * 40, 0));
}

#[test]
fn the_line_gives_up_memory_that_others_wait_for() {
    let mut broker = with_storage_behind();
    broker.call(NodeCall::LimitMemory { request_bytes: 1_000, hot_bytes: 1 << 30 });
    broker.send(2, &frames::api_versions(1));
    broker.wait(3 * LONG);
    assert_eq!((10..22).filter(|connection| broker.is_closed(*connection)).count(), 4);
}

#[test]
fn searches_by_time_take_turns_in_memory_and_from_storage() {
    let (mut request, mut topic) = (ListOffsetsRequest::default(), ListOffsetsTopic::default());
    topic.name = "t".into();
    for index in 0..PARTITIONS {
        let mut asked = ListOffsetsPartition::default();
        (asked.partition_index, asked.timestamp) = (index, TIME - 1);
        topic.partitions.push(asked);
    }
    (request.replica_id, request.topics) = (-1, vec![topic]);
    for hot_bytes_max in [0, 1 << 30] {
        let mut options = sharing();
        options.dir.hot_bytes_max = hot_bytes_max;
        let mut broker = started(options, &[]);
        broker.send(1, &to_all(1, &padded(SHARE)));
        assert_eq!(offsets(&mut broker), [Ok(0); 40]);
        broker.send(1, &frame(2, 5, &request));
        broker.wait(20);
        assert_eq!(broker.machine.broker().unwrap().parked().list_offsets, 1);
        assert_eq!(frames::list_offset(broker.ask(2, &frames::list_offsets(6, "t", 0, -1))), (0, 1));
        let told: ListOffsetsResponse = answer(&mut broker, 5);
        let found = told.topics[0].partitions.iter().map(|row| (row.error_code, row.offset, row.timestamp));
        assert_eq!(found.collect::<Vec<_>>(), [(0, 0, TIME); 40]);
    }
}
