//! A topic that keeps the last record of each key: what consumers find of it, and its cleaner while storage fails.

use std::collections::BTreeMap;

use bytes::BytesMut;
use kafka_wire::{
    FetchRequest, FetchResponse,
    fetch_request::{FetchPartition, FetchTopic},
};
use kafka_wire_core::{ApiVersion, KafkaDecode, KafkaEncode};
use ottla_core::{
    effect::{Outcome, StorageError, StorageErrorKind},
    record::{Batch, BatchBuilder, Compression, ProducerStamp},
    time::Timestamp,
};

use super::*;

const KEYS: u32 = 300;
const ROUNDS: u32 = 4;
const PER_BATCH: u32 = 10;

fn written() -> Driven<Node> {
    let mut broker = start(configured(&[("log.cleaner.backoff.ms", "30000")]));
    broker.open(1);
    let configs = [("cleanup.policy", "compact"), ("segment.bytes", "500000"), ("min.cleanable.dirty.ratio", "0")];
    assert_eq!(frames::created(broker.ask(1, &frames::create_topic(1, "t", 1, &configs))), 0);
    for first in (0..KEYS * ROUNDS).step_by(PER_BATCH as usize) {
        let mut builder = BatchBuilder::new(Compression::None);
        for record in first..first + PER_BATCH {
            let (key, value) = (format!("key-{}", record % KEYS), format!("{record:>1000}"));
            builder.append(Timestamp(1_700_000_000_000), Some(key.as_bytes()), Some(value.as_bytes()), &[]);
        }
        let request = frames::produce(2, 1, "t", 0, &builder.finish(None).to_bytes());
        assert_eq!(frames::produced(broker.ask(1, &request)).error, 0);
    }
    broker
}

/// How many records there are, and the last of each key.
fn latest(broker: &mut Driven<Node>) -> (u32, BTreeMap<Bytes, u32>) {
    let (mut count, mut latest, mut offset) = (0, BTreeMap::new(), 0);
    loop {
        let fetched = frames::fetched(broker.ask(1, &frames::fetch(3, FetchFrom { wait: 0, ..from(offset) })));
        assert_eq!(fetched.error, 0, "at {offset}");
        if fetched.records.is_empty() {
            return (count, latest);
        }
        for batch in Batch::split(fetched.records, true) {
            let batch = batch.unwrap();
            for record in batch.records(1 << 20).unwrap().map(Result::unwrap) {
                let value = String::from_utf8(record.value.unwrap().to_vec()).unwrap();
                latest.insert(record.key.unwrap(), value.trim().parse().unwrap());
                count += 1;
            }
            offset = batch.header().last_offset() + 1;
        }
    }
}

#[test]
fn whichever_commit_of_a_compaction_fails_nothing_is_lost() {
    let full = || StorageError {
        outcome: Outcome::Definite,
        kind: StorageErrorKind::NoSpace,
        detail: "there is no room".to_owned(),
    };
    let mut failed = 0;
    for call in 0.. {
        let mut broker = written();
        let (before, written) = latest(&mut broker);
        broker.hold();
        broker.wait(31_000);
        (0..call).for_each(|_| broker.release_one());
        if broker.held() == 0 {
            break;
        }
        broker.fail_one(full());
        failed += 1;
        broker.release();
        // There is room again, and the cleaner begins anew.
        broker.wait(90_000);
        let (left, found) = latest(&mut broker);
        assert!(found == written, "call {call}: {} of {} keys", found.len(), written.len());
        assert!(left < before, "call {call}: {left} of {before} records are left");
    }
    assert!(failed > 20, "only {failed} calls");
}

/// A topic whose segments hold two batches each, of one record each. The cleaner has been over it.
fn compacted(partitions: i32, keys: &[&str], producer: Option<i64>) -> Driven<Node> {
    let mut broker = start(configured(&[("log.cleaner.backoff.ms", "1000")]));
    broker.open(1);
    let configs = [("cleanup.policy", "compact"), ("segment.bytes", "160")];
    assert_eq!(frames::created(broker.ask(1, &frames::create_topic(1, "t", partitions, &configs))), 0);
    for partition in 0..partitions {
        for (key, base_sequence) in keys.iter().zip(0..) {
            let stamp = producer.map(|producer_id| ProducerStamp {
                producer_id,
                producer_epoch: 0,
                base_sequence,
                is_transactional: false,
            });
            let mut builder = BatchBuilder::new(Compression::None);
            builder.append(Timestamp(1_000), Some(key.as_bytes()), Some(b"v"), &[]);
            let request = frames::produce(2, 1, "t", partition, &builder.finish(stamp).to_bytes());
            assert_eq!(frames::produced(broker.ask(1, &request)).error, 0);
        }
    }
    (0..10).for_each(|_| broker.wait(1_000));
    broker
}

/// Of each batch that a consumer is given: its last offset, and how many records it has.
fn given(records: Bytes) -> Vec<(i64, i32)> {
    let headers = Batch::split(records, true).map(|batch| *batch.unwrap().header());
    headers.map(|header| (header.last_offset(), header.record_count)).collect()
}

fn given_from(broker: &mut Driven<Node>, offset: i64) -> Vec<(i64, i32)> {
    given(frames::fetched(broker.ask(1, &frames::fetch(3, FetchFrom { wait: 0, ..from(offset) }))).records)
}

/// librdkafka takes ten answers without a record for an error, and kafka-go never gets past one.
#[test]
fn a_consumer_finds_holes_however_many_segments_they_span() {
    for producer in [None, Some(7)] {
        let mut broker = compacted(1, &[&["first"][..], &["same"; 39], &["last"]].concat(), producer);
        assert_eq!(
            [0, 1, 17, 40].map(|offset| given_from(&mut broker, offset)),
            [[(0, 1)], [(39, 1)], [(39, 1)], [(40, 1)]]
        );
    }
}

#[test]
fn on_a_slow_disk_a_consumer_is_taken_as_far_through_holes_as_was_loaded() {
    let mut broker = compacted(1, &[&["same"; 40][..], &["last"]].concat(), Some(7));
    broker.hold();
    broker.send(1, &frames::fetch(3, FetchFrom { wait: 0, ..from(36) }));
    broker.wait(5_000);
    broker.release();
    assert_eq!(given(frames::fetched(broker.receive(1).unwrap()).records), [(37, 0)]);
}

/// P3: what lies behind holes counts as what lies right there.
#[test]
fn behind_holes_no_more_is_given_than_was_asked_for() {
    let mut broker = compacted(20, &[&["same"; 20][..], &["last"]].concat(), None);
    for (bytes_max, least, most) in [(1 << 20, 20, 20), (400, 1, 6), (1, 1, 1)] {
        let mut request = FetchRequest::default();
        (request.replica_id, request.max_bytes, request.topics) = (-1, bytes_max, vec![FetchTopic::default()]);
        request.topics[0].topic = "t".into();
        request.topics[0].partitions.extend((0..20).map(|partition| {
            let mut asked = FetchPartition::default();
            (asked.partition, asked.partition_max_bytes) = (partition, 1 << 20);
            asked
        }));
        let (version, mut body) = (ApiVersion::new(4), BytesMut::new());
        request.encode_into(&mut body, version).unwrap();
        let answer = broker.ask(1, &frames::request(1, 4, 3, &body));
        let answer = FetchResponse::decode_from_bytes(answer.slice(4..), version, Default::default()).unwrap();
        let partitions = answer.responses[0].partitions.iter();
        let batches: Vec<_> = partitions.flat_map(|told| given(told.records.clone().unwrap_or_default())).collect();
        assert!((least..=most).contains(&batches.len()), "{} batches in {bytes_max} bytes", batches.len());
        assert!(batches.iter().all(|batch| *batch == (19, 1)), "{batches:?}");
    }
}
