//! Records of transactions, and batches that are none of an application's business.

use super::super::{buffer::Buffer, partition::Position};
use crate::{
    config::consumer::IsolationLevel,
    ids::*,
    record::{Batch, BatchBuilder, Compression, ProducerStamp},
    time::Timestamp,
};

fn batch(base: Offset, producer: ProducerId, value: &str, marker: Option<i16>) -> Batch {
    let mut builder = BatchBuilder::new(Compression::None);
    let key = marker.map(|kind| [0_i16.to_be_bytes(), kind.to_be_bytes()].concat());
    builder.append(Timestamp(1), key.as_deref(), Some(value.as_bytes()), &[]);
    let mut batch = if marker.is_some() { builder.finish_control(None) } else { builder.finish(None) };
    batch.set_producer(ProducerStamp {
        producer_id: producer,
        producer_epoch: 0,
        base_sequence: 0,
        is_transactional: true,
    });
    batch.place(base, 5);
    batch
}

#[test]
fn of_an_aborted_transaction_nothing_is_given_to_who_reads_what_is_committed() {
    let (abort, commit) = (Some(0), Some(1));
    let log = || {
        vec![
            batch(0, 1, "aborted", None),
            batch(1, 2, "kept", None),
            batch(2, 1, "", abort),
            batch(3, 1, "kept too", None),
            batch(4, 1, "", commit),
            batch(5, 2, "", commit),
        ]
    };
    for (isolation, aborted, expected) in [
        (IsolationLevel::ReadCommitted, vec![(0, 1)], vec!["kept", "kept too"]),
        (IsolationLevel::ReadUncommitted, Vec::new(), vec!["aborted", "kept", "kept too"]),
    ] {
        let mut buffer = Buffer::new(1, log(), isolation, aborted);
        let mut position = Position::at(0);
        let mut values = Vec::new();
        while let Some(record) = buffer.next(&mut position, &mut 0).unwrap() {
            values.push(String::from_utf8(record.value.unwrap().to_vec()).unwrap());
        }
        assert_eq!(values, expected);
        assert_eq!(position, Position { offset: 6, epoch: Some(5) });
    }
}

#[test]
fn no_offset_that_a_broker_says_is_too_large() {
    for marker in [None, Some(0)] {
        let batches = vec![batch(Offset::MAX, 1, "last", marker)];
        let (mut buffer, mut position) =
            (Buffer::new(1, batches, IsolationLevel::ReadCommitted, Vec::new()), Position::at(0));
        while buffer.next(&mut position, &mut 0).unwrap().is_some() {}
        assert_eq!(position.offset, Offset::MAX);
    }
}
