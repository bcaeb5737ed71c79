//! Coordinators whose records are too large for their logs, or nearly.

use bytes::BufMut;

use super::{
    frames::{Reader, string},
    *,
};

/// Keys of APIs, each with a version.
const OFFSET_COMMIT: (i16, i16) = (8, 5);
const FIND_COORDINATOR: (i16, i16) = (10, 1);
const INIT_PRODUCER_ID: (i16, i16) = (22, 1);
const ADD_PARTITIONS_TO_TXN: (i16, i16) = (24, 1);

const TIMEOUT_MS: i32 = 1_000;
const UNKNOWN_SERVER_ERROR: i16 = -1;

/// Behind its correlation id and throttle time.
fn ask(broker: &mut Driven<Node>, (key, version): (i16, i16), body: &[u8]) -> Reader {
    let mut answer = Reader::new(broker.ask(1, &frames::request(key, version, 7, body)));
    answer.take(8);
    answer
}

/// The producer's id and epoch, as their bytes.
fn init_producer_id(broker: &mut Driven<Node>, id: &str) -> Result<Bytes, i16> {
    let mut answer = ask(broker, INIT_PRODUCER_ID, &[&string(id)[..], &TIMEOUT_MS.to_be_bytes()].concat());
    match answer.i16() {
        0 => Ok(answer.rest()),
        error => Err(error),
    }
}

/// The error of a request that ends with one partition of `t`, and with `rest` of it.
fn ask_of_partition(broker: &mut Driven<Node>, api: (i16, i16), mut body: Vec<u8>, partition: i32, rest: &[u8]) -> i16 {
    body.put_i32(1);
    body.extend(string("t"));
    body.put_i32(1);
    body.put_i32(partition);
    body.extend(rest);
    let mut answer = ask(broker, api, &body);
    answer.take(answer.remaining() - 2);
    answer.i16()
}

fn add_partition(broker: &mut Driven<Node>, id: &str, producer: &[u8], partition: i32) -> i16 {
    ask_of_partition(broker, ADD_PARTITIONS_TO_TXN, [&string(id), producer].concat(), partition, &[])
}

/// Offset 0, without metadata, by somebody of no generation.
fn commit(broker: &mut Driven<Node>, group: &str) -> i16 {
    ask_of_partition(broker, OFFSET_COMMIT, [string(group), vec![0xff; 4], string("")].concat(), 0, &[0; 10])
}

/// Both of its coordinators' logs are there, and take no batch of more than 300 bytes. Its topic takes none but markers.
fn with_small_logs() -> Driven<Node> {
    let small = [("transaction.state.log.segment.bytes", "300"), ("offsets.topic.segment.bytes", "300")];
    let mut broker = start(configured(&small));
    broker.open(1);
    assert_eq!(frames::created(broker.ask(1, &frames::create_topic(1, "t", 60, &[("max.message.bytes", "1")]))), 0);
    for kind in [0, 1] {
        ask(&mut broker, FIND_COORDINATOR, &[string("first"), vec![kind]].concat());
    }
    // It waits for a block of ids.
    _ = init_producer_id(&mut broker, "first");
    broker.wait(100);
    broker
}

/// As Apache Kafka answered under a `max.message.bytes` of 300.
#[test]
fn nobody_is_sent_to_another_coordinator_with_what_is_too_large() {
    let mut broker = with_small_logs();
    let long = "x".repeat(400);
    assert_eq!(init_producer_id(&mut broker, &long), Err(UNKNOWN_SERVER_ERROR));
    assert_eq!([commit(&mut broker, &long), commit(&mut broker, "short")], [UNKNOWN_SERVER_ERROR, 0]);
}

/// T8: the record that ends a transaction is longer than the one that it follows.
#[test]
fn a_transaction_that_has_all_the_partitions_that_fit_can_be_aborted() {
    let mut broker = with_small_logs();
    // A partition takes four bytes, so one of these fills a batch to its last.
    for id in ["a", "ab", "abc", "abcd"] {
        let producer = init_producer_id(&mut broker, id).unwrap();
        let mut errors = (0..60).map(|partition| add_partition(&mut broker, id, &producer, partition));
        assert_eq!((errors.next(), errors.find(|error| *error != 0)), (Some(0), Some(UNKNOWN_SERVER_ERROR)));
        (0..12).for_each(|_| broker.wait(1_000));
        assert_eq!(init_producer_id(&mut broker, id).err(), None, "{id}");
    }
}
