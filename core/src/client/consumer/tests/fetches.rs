//! What was fetched, between its coming and the poll that gives it.

use std::time::Duration;

use super::{super::*, stage::*};
use crate::record::Batch;

const OTHER: BrokerId = BrokerId(2);
/// Longer than anything rests that has failed.
const REST: Duration = Duration::from_secs(2);

/// It gets a record at a time of both partitions, which two brokers lead. Nothing is asked yet.
fn of_two_brokers() -> Stage {
    let mut stage = Stage::new(&[("auto.offset.reset", "earliest"), ("max.poll.records", "1")]);
    stage.leaders.insert(1, OTHER);
    stage.consumer.assign(stage.now.monotonic, vec![of(0), of(1)]);
    stage
}

fn fetches(stage: &mut Stage) -> usize {
    stage.errands().into_iter().filter(|errand| *errand == Errand::Fetch(BROKER)).count()
}

#[test]
fn a_partition_that_always_has_more_keeps_no_other_waiting() {
    let mut stage = of_two_brokers();
    stage.append(0, &["a", "b"]);
    stage.append(1, &["x", "y", "z"]);
    stage.run();
    stage.append(0, &["c", "d"]);
    assert_eq!([(); 7].map(|()| stage.values()).concat(), ["a", "b", "x", "y", "z", "c", "d"]);
}

#[test]
fn a_damaged_batch_is_told_of_in_its_turn_and_can_be_passed() {
    let mut stage = of_two_brokers();
    ["a", "b", "c"].into_iter().for_each(|value| stage.append(0, &[value]));
    let second = &mut stage.logs.get_mut(&0).unwrap()[1];
    let mut bytes = second.to_bytes().to_vec();
    *bytes.last_mut().unwrap() ^= 1;
    *second = Batch::parse(bytes.into()).unwrap();
    stage.run();
    assert_eq!([stage.values(), stage.values()].concat(), ["a"]);
    let why = stage.poll().unwrap_err();
    assert_eq!((why.name(), &*why.exception()), ("CORRUPT_MESSAGE", "CorruptRecordException"));
    assert!(why.to_string().starts_with("t-0 cannot be read at offset 1"), "{why}");
    assert_eq!(fetches(&mut stage), 2);
    stage.consumer.seek(&of(0), SeekTo::Offset(2)).unwrap();
    stage.wait(REST);
    assert_eq!(stage.values(), ["c"]);
}

#[test]
fn damage_that_the_leader_has_found_is_told_and_other_partitions_go_on() {
    let mut stage = of_two_brokers();
    stage.errors.insert((0, 0), ErrorCode::CorruptMessage);
    stage.append(1, &["x"]);
    stage.run();
    assert_eq!(stage.poll().unwrap_err().code(), Some(ErrorCode::CorruptMessage));
    stage.wait(REST);
    assert_eq!(stage.values(), ["x"]);
    assert_eq!(stage.poll().unwrap_err().code(), Some(ErrorCode::CorruptMessage));
}

#[test]
fn a_refusal_waits_for_the_next_poll_once_and_as_long_as_it_is_true() {
    let changes: [fn(&mut Stage); 4] = [
        |stage| _ = stage.poll().unwrap_err(),
        |stage| stage.consumer.seek(&of(0), SeekTo::End).unwrap(),
        |stage| stage.consumer.pause(&of(0)).unwrap(),
        |stage| stage.consumer.assign(stage.now.monotonic, vec![of(1)]),
    ];
    for change in changes {
        let mut stage = of_two_brokers();
        stage.errors.insert((0, 0), ErrorCode::TopicAuthorizationFailed);
        (0..5).for_each(|_| stage.wait(REST));
        assert_eq!(fetches(&mut stage), 1);
        stage.errors.clear();
        change(&mut stage);
        assert_eq!(stage.values(), [""; 0]);
    }
}

#[test]
fn what_is_refused_again_and_again_between_two_polls_is_told_once() {
    let mut stage = Stage::new(&[("group.id", "g")]);
    stage.refusals = vec![(Errand::Coordinator, ErrorCode::InvalidRequest); 3];
    (0..5).for_each(|_| stage.wait(REST));
    assert_eq!(stage.poll(), Err(ErrorCode::InvalidRequest.into()));
    assert_eq!(stage.values(), [""; 0]);
}

/// Partition 0 has a leader that had but the first record, and the consumer hears of it by way of partition 1.
fn elect_uncleanly(stage: &mut Stage) {
    stage.logs.get_mut(&0).unwrap().truncate(1);
    (stage.leader_epoch, stage.epoch_end) = (4, Some((3, 1)));
    stage.append(0, &["B", "C"]);
    stage.refusals.push((Errand::Fetch(OTHER), ErrorCode::FencedLeaderEpoch));
    stage.run();
}

#[test]
fn what_waits_of_an_earlier_leader_does_not_hide_what_the_new_one_has() {
    let mut stage = of_two_brokers();
    ["a", "b"].into_iter().for_each(|value| stage.append(0, &[value]));
    stage.run();
    assert_eq!(stage.values(), ["a"]);
    elect_uncleanly(&mut stage);
    assert_eq!([(); 3].map(|()| stage.values()).concat(), ["B", "C"]);
}

#[test]
fn nor_does_what_comes_late_of_an_earlier_leader() {
    let mut stage = of_two_brokers();
    stage.append(0, &["a"]);
    stage.run();
    assert_eq!(stage.values(), ["a"]);
    stage.append(0, &["b"]);
    stage.consumer.poll(stage.now.monotonic).unwrap();
    let [(errand, fetch)] = stage.consumer.next(stage.now).try_into().unwrap();
    let late = stage.reply(fetch).unwrap();
    elect_uncleanly(&mut stage);
    stage.consumer.on_reply(stage.now.monotonic, errand, Ok(late));
    assert_eq!([(); 3].map(|()| stage.values()).concat(), ["B", "C"]);
}
