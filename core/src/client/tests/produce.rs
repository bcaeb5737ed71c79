//! That a record is batched, sent, tried again, and kept or refused in its time.

mod idempotence;

use std::{assert_matches, time::Duration};

use super::{questions::*, stage::*};
use crate::{
    client::{
        CallId, ClientCall, ClientError, ClientOptions, Question, Reply,
        question::{Acks, Content, NewRecords, ProducerRecord},
        reply::RecordMetadata,
    },
    effect::Input,
    error::ErrorCode,
    record::Compression,
    wire::Api,
};

fn kept(offset: i64) -> Result<RecordMetadata, ClientError> {
    Ok(RecordMetadata { partition: 0, offset: Some(offset), append_time: None })
}

fn produce(stage: &mut Stage, value: &str) -> Result<RecordMetadata, ClientError> {
    first(stage.answer_to(Question::Produce(records(&[value]))))
}

fn ask(stage: &mut Stage, value: &str) -> CallId {
    stage.ask(Question::Produce(records(&[value])))
}

fn to(partition: i32, value: &str) -> Question {
    Question::Produce(NewRecords { records: vec![record(partition, value)], ..NewRecords::default() })
}

/// (epoch, sequence) of what partition 0 keeps.
fn stamps(stage: &Stage) -> Vec<(i16, i32)> {
    let headers = stage.script.kept[&0].batches.iter().map(|batch| *batch.header());
    headers.map(|header| (header.producer_epoch, header.base_sequence)).collect()
}

fn counts(stage: &Stage) -> Vec<i32> {
    stage.script.kept[&0].batches.iter().map(|batch| batch.header().record_count).collect()
}

/// The right answer to what was heard, when it comes late.
fn answer(stage: &mut Stage, heard: &Heard) {
    let body = stage.script.body_of(heard);
    stage.input(Input::Bytes { connection: heard.connection, bytes: heard.frame(&body) });
}

/// A Produce answer that says an error.
fn refused(heard: &Heard, error: ErrorCode) -> bytes::Bytes {
    let mut partition = kafka_wire::produce_response::PartitionProduceResponse::default();
    partition.error_code = error.code();
    let mut topic = kafka_wire::produce_response::TopicProduceResponse::default();
    topic.topic_id = kafka_wire_core::Uuid::from_bytes(TOPIC_ID);
    topic.partition_responses = vec![partition];
    let mut response = kafka_wire::ProduceResponse::default();
    response.responses = vec![topic];
    encoded(&response, heard.version)
}

#[test]
fn five_requests_are_under_way_and_more_wait() {
    let mut stage = Stage::new(Script::default());
    assert_eq!(produce(&mut stage, "first"), kept(0));
    (0..5).for_each(|_| stage.script.next(Api::Produce, Reaction::Silence));
    let calls: Vec<CallId> = ["a", "b", "c", "d", "e", "f", "g"].map(|value| ask(&mut stage, value)).into();
    let heard: Vec<Heard> = stage.script.heard_of(Api::Produce)[1..].iter().map(|heard| (*heard).clone()).collect();
    assert_eq!(heard.len(), 5);
    heard.iter().for_each(|heard| answer(&mut stage, heard));
    for (offset, call) in (1..).zip(calls) {
        assert_eq!(first(stage.until_answered(call)), kept(offset));
    }
    assert_eq!(counts(&stage), [1, 1, 1, 1, 1, 1, 2], "what came meanwhile goes together");
    assert_eq!(stamps(&stage)[6], (0, 6));
}

#[test]
fn of_a_long_queue_the_front_is_told_and_how_long_it_is() {
    let mut stage = Stage::with_configs(Script::default(), &[("batch.size", "0")]);
    (0..5).for_each(|_| stage.script.next(Api::Produce, Reaction::Silence));
    stage.ask(Question::Produce(records(&[&*"a".repeat(100); 1_000])));
    let Ok(Reply::Pipeline(pipeline)) = stage.answer_to(Question::Pipeline) else { panic!("it is told") };
    assert_eq!(
        pipeline.batches.iter().map(|batch| batch.behind).collect::<Vec<_>>(),
        Vec::from_iter((936..1_000).rev())
    );
}

#[test]
fn errors_that_pass_are_waited_out() {
    for error in [
        ErrorCode::NotEnoughReplicas,
        ErrorCode::NotLeaderOrFollower,
        ErrorCode::KafkaStorageError,
        ErrorCode::RequestTimedOut,
        ErrorCode::CorruptMessage,
        ErrorCode::UnknownTopicId,
        ErrorCode::UnknownProducerId,
    ] {
        let mut stage = Stage::new(Script::default());
        stage.script.next(Api::Produce, Reaction::Error(error));
        assert_eq!(produce(&mut stage, "v"), kept(0), "{error}");
        assert_eq!(stage.script.heard_of(Api::InitProducerId).len(), 1);
    }
}

#[test]
fn retries_are_counted() {
    let mut stage = Stage::with_configs(Script::default(), &[("linger.ms", "0"), ("retries", "2")]);
    (0..3).for_each(|_| stage.script.next(Api::Produce, Reaction::Error(ErrorCode::NotEnoughReplicas)));
    assert_eq!(produce(&mut stage, "one"), Err(ErrorCode::NotEnoughReplicas.into()));
    assert_eq!(stage.script.heard_of(Api::Produce).len(), 3);
}

#[test]
fn a_new_leader_that_is_told_is_asked_at_once() {
    let mut stage = Stage::new(Script::default());
    assert_eq!(produce(&mut stage, "one"), kept(0));
    stage.script.next(Api::Produce, Reaction::Error(ErrorCode::NotLeaderOrFollower));
    stage.script.new_leader = Some((2, 4));
    let (began, asked) = (stage.now, stage.script.heard_of(Api::Metadata).len());
    assert_eq!(produce(&mut stage, "two"), kept(1));
    assert_eq!((stage.now, stage.dials.last()), (began, Some(&address(2))));
    assert_eq!(stage.script.heard_of(Api::Metadata).len(), asked);
}

#[test]
fn a_batch_that_is_too_large_for_the_broker_is_halved() {
    let mut stage = Stage::new(Script::default());
    stage.script.next(Api::Produce, Reaction::Error(ErrorCode::MessageTooLarge));
    stage.script.next(Api::Produce, Reaction::Error(ErrorCode::MessageTooLarge));
    let call = stage.ask(Question::Produce(NewRecords {
        compression: Some(Compression::Lz4),
        ..records(&["a", "b", "c", "d", "e"])
    }));
    let offsets = (0..5).map(kept).collect();
    assert_eq!(stage.until_answered(call), Ok(Reply::Produce(offsets)));
    assert_eq!((stamps(&stage), counts(&stage)), (vec![(0, 0), (0, 1), (0, 2)], vec![1, 1, 3]));
    let values = stage.script.kept[&0].batches.iter().flat_map(|batch| batch.records(1 << 20).unwrap());
    let values: Vec<_> = values.map(|record| record.unwrap().value.unwrap()).collect();
    assert_eq!(values, ["a", "b", "c", "d", "e"]);
}

#[test]
fn delivery_and_waiting_have_their_own_timeouts() {
    let mut stage = Stage::new(Script::default());
    assert_eq!(produce(&mut stage, "v"), kept(0));
    (0..10_000).for_each(|_| stage.script.next(Api::Produce, Reaction::Error(ErrorCode::NotEnoughReplicas)));
    let began = stage.now.monotonic;
    let Err(ClientError::TimedOut(Some(why))) = produce(&mut stage, "v") else { panic!() };
    assert_eq!(*why, ErrorCode::NotEnoughReplicas.into());
    assert_eq!(stage.now.monotonic.since(began), Duration::from_secs(120), "delivery.timeout.ms");

    let mut stage = Stage::new(Script::default());
    stage.down = vec![address(1)];
    let began = stage.now.monotonic;
    let Err(ClientError::TimedOut(Some(why))) = produce(&mut stage, "v") else { panic!() };
    assert_eq!(*why, ClientError::Unreachable("refused".to_owned()));
    assert_eq!(stage.now.monotonic.since(began), Duration::from_secs(60), "max.block.ms");
}

#[test]
fn what_may_not_wait_and_need_not_is_sent() {
    let mut stage = Stage::with_configs(Script::default(), &[("max.block.ms", "0")]);
    assert_eq!(produce(&mut stage, "one"), kept(0));
}

#[test]
fn what_has_no_place_keeps_nobody_else_waiting() {
    let mut stage = Stage::new(Script::default());
    let missing = ProducerRecord { topic: "missing".to_owned(), ..record(0, "v") };
    let calls = [missing, record(7, "v")]
        .map(|record| stage.ask(Question::Produce(NewRecords { records: vec![record], ..NewRecords::default() })));
    assert_eq!(produce(&mut stage, "one"), kept(0));
    assert_eq!(calls.map(|call| stage.result(call).cloned()), [None, None]);
    for call in calls {
        let why = Box::new(ErrorCode::UnknownTopicOrPartition.into());
        assert_eq!(first(stage.until_answered(call)), Err(ClientError::TimedOut(Some(why))));
    }
}

#[test]
fn what_is_too_large_is_refused_before_it_is_sent() {
    let mut stage = Stage::with_configs(Script::default(), &[("max.request.size", "1000")]);
    let record = |bytes: usize| ProducerRecord { value: Content::Bytes(vec![7; bytes].into()), ..record(0, "") };
    let new = NewRecords { records: vec![record(1000), record(914)], ..NewRecords::default() };
    // 61 of the batch, 21 of the record, a key that is none, a value and its length, no headers.
    let too_large = ClientError::TooLarge { bytes: 61 + 21 + 1 + 2 + 1000 + 1, bytes_max: 1000 };
    assert_eq!(stage.answer_to(Question::Produce(new)), Ok(Reply::Produce(vec![Err(too_large), kept(0)])));
    let call = stage.ask(Question::Produce(records(&[])));
    assert_matches!(stage.result(call), Some(Err(ClientError::Invalid(_))));
}

#[test]
fn a_full_buffer_holds_records_up() {
    let configs = [("linger.ms", "0"), ("buffer.memory", "2000"), ("batch.size", "1000")];
    let mut stage = Stage::with_configs(Script::default(), &configs);
    assert_eq!(produce(&mut stage, "first"), kept(0));
    (0..2).for_each(|_| stage.script.next(Api::Produce, Reaction::Silence));
    let value = "x".repeat(500);
    let calls: Vec<CallId> = (0..5).map(|_| ask(&mut stage, &value)).collect();
    assert_eq!(stage.script.heard_of(Api::Produce).len(), 3, "two fill the buffer");
    assert_eq!(stage.result(calls[4]), None, "as many again wait");
    let full = [ask(&mut stage, &value), ask(&mut stage, &value)];
    assert_eq!(stage.result(full[1]), Some(&Err(ClientError::Full)));
    let heard: Vec<Heard> = stage.script.heard_of(Api::Produce)[1..].iter().map(|heard| (*heard).clone()).collect();
    heard.iter().for_each(|heard| answer(&mut stage, heard));
    for (offset, call) in (1..).zip(calls) {
        assert_eq!(first(stage.until_answered(call)), kept(offset));
    }
}

#[test]
fn records_linger_until_their_batch_is_full() {
    let mut stage = Stage::with_configs(Script::default(), &[("linger.ms", "100"), ("batch.size", "1000")]);
    assert_eq!(produce(&mut stage, "first"), kept(0));
    let calls = [ask(&mut stage, "a"), ask(&mut stage, "b")];
    stage.pass(Duration::from_millis(99));
    assert_eq!(stage.result(calls[1]), None);
    stage.pass(Duration::from_millis(1));
    assert_eq!(first(stage.result(calls[1]).unwrap().clone()), kept(2));
    let value = "x".repeat(500);
    let calls = [ask(&mut stage, &value), ask(&mut stage, &value)];
    assert!(stage.result(calls[0]).is_some(), "the second has no room in its batch");
    assert!(stage.result(calls[1]).is_none());
    assert_eq!(counts(&stage), [1, 2, 1]);
}

#[test]
fn a_flush_waits_for_all_that_was_sent_before_it() {
    let mut stage = Stage::with_configs(Script::default(), &[("linger.ms", "100000")]);
    let call = ask(&mut stage, "one");
    assert_eq!(stage.result(call), None);
    let began = stage.now;
    assert_eq!(stage.answer_to(Question::Flush), Ok(Reply::Flush));
    assert_eq!((first(stage.result(call).unwrap().clone()), stage.now), (kept(0), began));
}

#[test]
fn a_closed_producer_gives_up_what_it_cannot_send_in_time() {
    let mut stage = Stage::new(Script::default());
    assert_eq!(produce(&mut stage, "one"), kept(0));
    stage.script.next(Api::Produce, Reaction::Silence);
    let call = ask(&mut stage, "two");
    let began = stage.now.monotonic;
    // The second puts nothing off.
    let [close, _] = [5, 9].map(|within| stage.ask(Question::Close { within: Duration::from_secs(within) }));
    assert_eq!(stage.until_answered(close), Ok(Reply::Flush));
    assert_eq!(stage.now.monotonic.since(began), Duration::from_secs(5));
    assert_eq!(first(stage.result(call).unwrap().clone()), Err(ClientError::Closed));
    assert_eq!(produce(&mut stage, "three"), Err(ClientError::Closed));
    assert!(stage.answer_to(from(0)).is_ok(), "what else a client does goes on");
}

#[test]
fn records_pass_the_applications_own_hands() {
    let mut options = ClientOptions::new(vec![address(1)]);
    options.interceptors = vec![|record| ProducerRecord { key: Content::Text("key".to_owned()), ..record }];
    options.partitioner = Some(|topic, key, value, partitions| {
        assert_eq!((topic, key, value, partitions), ("t", Some(&b"key"[..]), Some(&b"v"[..]), 2));
        1
    });
    let mut stage = Stage::with_options(Script::default(), options);
    let free = ProducerRecord { partition: None, ..record(0, "v") };
    let new = NewRecords { records: vec![free], ..NewRecords::default() };
    assert_eq!(first(stage.answer_to(Question::Produce(new))).map(|kept| kept.partition), Ok(1));
}

#[test]
fn a_record_that_waits_for_room_takes_one_turn_of_a_round_robin() {
    let class = ("partitioner.class", "org.apache.kafka.clients.producer.RoundRobinPartitioner");
    let mut stage = Stage::with_configs(Script::default(), &[class, ("batch.size", "0"), ("buffer.memory", "150")]);
    let records = vec![ProducerRecord { partition: None, ..record(0, "a") }; 6];
    let Ok(Reply::Produce(all)) = stage.answer_to(Question::Produce(NewRecords { records, ..NewRecords::default() }))
    else {
        panic!("the call was refused")
    };
    assert_eq!(Vec::from_iter(all.into_iter().map(|kept| kept.unwrap().partition)), [0, 1, 0, 1, 0, 1]);
}
