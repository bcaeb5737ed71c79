//! Moves of a log's start that no broker would make: the check finds them.

use kafka_wire::delete_records_request::{DeleteRecordsPartition, DeleteRecordsTopic};

use super::*;
use crate::{
    config::value::Limit,
    ids::TopicId,
    record::{BatchBuilder, Compression},
};

const CONNECTION: ConnectionId = ConnectionId(1);
const CORRELATION: i32 = 7;

/// Four batches of one record, made at 0, 100, 200 and 300.
fn batches() -> Vec<Kept> {
    let kept = |offset: Offset| {
        let mut builder = BatchBuilder::new(Compression::None);
        builder.append(Timestamp(offset * 100), None, Some(b"x"), &[]);
        let mut batch = builder.finish(None);
        batch.place(offset, 0);
        Kept::of(batch.header())
    };
    (0..4).rev().map(kept).collect()
}

/// Whether their log may begin at `to` at the time 400, where it keeps so many milliseconds and bytes.
fn may_move(check: &mut LettingGo, to: Offset, (millis, bytes): (Option<u64>, Option<u64>)) -> bool {
    let config = TopicConfig { retention: Limit(millis), retention_bytes: Limit(bytes), ..TopicConfig::default() };
    let id = TopicPartition { topic: TopicId([7; 16]), partition: 0 };
    let moved = Move { server: 0, id, topic: "t", config: &config, to, high_watermark: 4, now: Timestamp(400) };
    check.on_move(&moved, batches().iter()).is_ok()
}

fn asked_to_delete(below: Offset) -> LettingGo {
    let mut check = sent(below);
    check.on_read(0, (CONNECTION, CORRELATION));
    check
}

fn sent(below: Offset) -> LettingGo {
    let (mut request, mut topic, mut partition) =
        (DeleteRecordsRequest::default(), DeleteRecordsTopic::default(), DeleteRecordsPartition::default());
    partition.offset = below;
    (topic.name, topic.partitions) = ("t".into(), vec![partition]);
    request.topics = vec![topic];
    let head = RequestHead { api: Api::DeleteRecords, version: 2, correlation: CORRELATION, client_id: None };
    let mut check = LettingGo::default();
    check.on_request(CONNECTION, &message::request_frame(&head, &request).unwrap().to_bytes()[4..]);
    check
}

#[test]
fn retention_takes_what_is_old_or_has_enough_behind_it_and_no_more() {
    let two = 2 * u64::from(batches()[0].size());
    for (kept, furthest) in [
        ((None, None), 0),
        ((Some(200), None), 2),
        ((Some(199), None), 3),
        ((None, Some(two)), 2),
        ((None, Some(two + 1)), 1),
    ] {
        assert!(may_move(&mut LettingGo::default(), furthest, kept), "{kept:?}");
        assert!(!may_move(&mut LettingGo::default(), furthest + 1, kept), "{kept:?}");
    }
}

#[test]
fn a_request_allows_what_it_asks_for_and_other_replicas_may_follow() {
    for (below, to) in [(2, 2), (ALL, 4)] {
        assert!(!may_move(&mut asked_to_delete(below), 3, (None, None)));
        let mut check = asked_to_delete(below);
        assert!(may_move(&mut check, to, (None, None)) && may_move(&mut check, to, (None, None)));
    }
}

#[test]
fn a_request_allows_nothing_before_it_is_read_nor_to_another_broker() {
    let mut check = sent(ALL);
    assert!(!may_move(&mut check.clone(), 4, (None, None)));
    check.on_read(1, (CONNECTION, CORRELATION));
    assert!(!may_move(&mut check, 4, (None, None)));
}

#[test]
fn a_request_allows_nothing_after_the_step_of_its_answer() {
    let answer = |correlation: i32| [4, correlation].map(i32::to_be_bytes).concat();
    let mut check = asked_to_delete(ALL);
    check.on_frame(CONNECTION, &answer(CORRELATION + 1));
    check.on_frame(ConnectionId(2), &answer(CORRELATION));
    check.settle();
    check.on_frame(CONNECTION, &answer(CORRELATION));
    assert!(may_move(&mut check.clone(), 4, (None, None)));
    check.settle();
    assert!(!may_move(&mut check, 4, (None, None)));
}
