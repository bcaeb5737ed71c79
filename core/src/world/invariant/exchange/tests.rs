use kafka_wire::FetchResponse;

use super::*;
use crate::{
    record::{BatchBuilder, Compression},
    time::Timestamp,
    trace::event::WaitReason,
    wire::{Api, message},
};

const CONNECTION: ConnectionId = ConnectionId(7);

/// A Fetch of version 18 that waits for `wait` milliseconds.
fn fetch(correlation: i32, wait: i32) -> Vec<u8> {
    let mut body = Vec::new();
    body.extend([0, 1, 0, 18]);
    body.extend(correlation.to_be_bytes());
    body.extend([0, 2, b'm', b'e', 0]);
    body.extend(wait.to_be_bytes());
    body.extend(1_i32.to_be_bytes());
    body.extend(1_000_i32.to_be_bytes());
    [&(body.len() as u32).to_be_bytes()[..], &body].concat()
}

fn answer(correlation: i32) -> Bytes {
    [&4_u32.to_be_bytes()[..], &correlation.to_be_bytes()].concat().into()
}

/// Both requests are with the broker, as 1 and 2.
fn asked() -> Exchanges {
    let mut exchanges = Exchanges::default();
    for byte in [fetch(41, 500), fetch(42, 500)].concat() {
        exchanges.on_bytes(0, CONNECTION, &[byte], Instant(10), |_| {});
    }
    for (request, correlation) in [(1, 41), (2, 42)] {
        let received = Event::RequestReceived {
            request: RequestId(request),
            connection: CONNECTION,
            processor: 0,
            api_key: 1,
            api_version: 18,
            correlation,
            bytes: 0,
            peer: false,
        };
        exchanges.on_event(0, Instant(20), &received, |_| Reach::default()).unwrap();
    }
    exchanges
}

fn code(result: Checked) -> &'static str {
    result.unwrap_err().0
}

#[test]
fn answers_come_once_and_in_order() {
    let mut exchanges = asked();
    exchanges.on_frame(CONNECTION, answer(41));
    exchanges.on_frame(CONNECTION, answer(42));
    exchanges.settle(Instant(30), &[]).unwrap();
    exchanges.on_frame(CONNECTION, answer(42));
    assert_eq!(code(exchanges.settle(Instant(30), &[])), "P1", "twice");
    let mut exchanges = asked();
    exchanges.on_frame(CONNECTION, answer(42));
    assert_eq!(code(exchanges.settle(Instant(30), &[])), "P1", "before the first");
}

#[test]
fn who_waits_leaves_neither_early_nor_late() {
    let parked = Event::RequestParked { request: RequestId(1), why: WaitReason::MoreBytes };
    let expired = Event::RequestReleased { request: RequestId(1), expired: true };
    let at = |exchanges: &mut Exchanges, at, event| exchanges.on_event(0, Instant(at), event, |_| Reach::default());
    let mut exchanges = asked();
    at(&mut exchanges, 1_000, &parked).unwrap();
    assert_eq!(code(at(&mut exchanges, 500_999, &expired)), "P2");
    let mut exchanges = asked();
    at(&mut exchanges, 1_000, &parked).unwrap();
    at(&mut exchanges, 501_000, &expired).unwrap();
    assert!(exchanges.parked.is_empty());
}

/// A broker that wakes from a pause does both in one turn.
#[test]
fn a_fetch_may_be_out_of_time_only_with_bytes_that_came_too_late() {
    let mut batch = BatchBuilder::new(Compression::None);
    batch.append(Timestamp(1), None, Some(&[0; 1_000]), &[]);
    let mut told = FetchResponse::default();
    told.responses.push(Default::default());
    told.responses[0].partitions.push(Default::default());
    told.responses[0].partitions[0].records = Some(batch.finish(None).to_bytes());
    let (request, topic) = (RequestId(1), crate::ids::TopicId::ZERO);
    for (risen_at, partition, expected) in [(600_000, 0, Ok(())), (599_999, 0, Err("P2")), (600_000, 1, Err("P2"))] {
        let mut exchanges = asked();
        for (at, event) in [
            (1_000, Event::RequestParked { request, why: WaitReason::MoreBytes }),
            (risen_at, Event::HighWatermarkMoved { topic, partition, from: 0, to: 1 }),
            (600_000, Event::RequestReleased { request, expired: true }),
            (600_000, Event::BatchesRead { request, topic, partition: 0, offset: 0, bytes: 1_070 }),
            (600_000, Event::ResponseQueued { request, processor: 0 }),
        ] {
            exchanges.on_event(0, Instant(at), &event, |_| Reach::default()).unwrap();
        }
        exchanges.on_frame(CONNECTION, message::response_frame(Api::Fetch, 18, 41, &told).unwrap().to_bytes());
        assert_eq!(exchanges.settle(Instant(600_000), &[]).map_err(|(code, _)| code), expected);
    }
}

#[test]
fn a_damaged_batch_is_found_behind_a_sound_one() {
    let mut batch = BatchBuilder::new(Compression::None);
    batch.append(Timestamp(1), None, Some(b"value"), &[]);
    let batch = batch.finish(None).to_bytes();
    for (flipped, expected) in [(0, Ok(())), (1, Err("S2"))] {
        let mut records = batch.repeat(2);
        *records.last_mut().unwrap() ^= flipped;
        let mut told = FetchResponse::default();
        told.responses.push(Default::default());
        told.responses[0].partitions.push(Default::default());
        told.responses[0].partitions[0].records = Some(records.into());
        let mut exchanges = asked();
        exchanges.on_frame(CONNECTION, message::response_frame(Api::Fetch, 18, 41, &told).unwrap().to_bytes());
        assert_eq!(exchanges.settle(Instant(30), &[]).map_err(|(code, _)| code), expected);
    }
}

#[test]
fn what_no_frame_can_be_is_not_read_on() {
    let mut exchanges = Exchanges::default();
    exchanges.on_bytes(0, CONNECTION, &[0xff; 100], Instant(0), |_| {});
    assert!(exchanges.connections[&CONNECTION].waiting.is_empty());
    exchanges.on_frame(CONNECTION, answer(1));
    assert_eq!(code(exchanges.settle(Instant(1), &[])), "P1");
}
