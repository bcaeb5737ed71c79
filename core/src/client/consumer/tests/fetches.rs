//! What was fetched, between its coming and the poll that gives it.

use std::time::Duration;

use super::{super::*, stage::*};
use crate::{
    record::{Batch, BatchBuilder, Compression},
    time::Timestamp,
    wire::Api,
};

pub const OTHER: BrokerId = BrokerId(2);
/// Longer than anything rests that has failed.
pub const REST: Duration = Duration::from_secs(2);

/// It gets a record at a time of both partitions, which two brokers lead. Nothing is asked yet.
pub fn of_two_brokers() -> Stage {
    let mut stage = Stage::new(&[("auto.offset.reset", "earliest"), ("max.poll.records", "1")]);
    stage.leaders.insert(1, OTHER);
    stage.consumer.assign(stage.now.monotonic, vec![of(0), of(1)]).unwrap();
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
fn without_a_session_who_was_served_first_is_asked_for_last() {
    let mut stage = Stage::new(&[("auto.offset.reset", "earliest")]);
    stage.session = 0;
    stage.consumer.assign(stage.now.monotonic, vec![of(0), of(1)]).unwrap();
    for (served, order) in [(0, [1, 0]), (1, [0, 1])] {
        stage.append(served, &["a"]);
        stage.run();
        stage.wait(REST);
        assert_eq!(stage.values(), ["a"]);
        let Some((_, Question::SessionFetch(fetch))) = stage.asked.pop() else { panic!("it does not fetch on") };
        assert_eq!(fetch.partitions.iter().map(|asked| asked.partition).collect::<Vec<_>>(), order);
    }
}

/// A partition that is refused has the session begin anew each time, and the broker forgets whose turn it is.
#[test]
fn so_it_is_where_the_session_does_not_last() {
    let mut stage = Stage::new(&[("auto.offset.reset", "earliest")]);
    stage.errors.insert((1, 0), ErrorCode::KafkaStorageError);
    stage.append(0, &["a"]);
    stage.consumer.assign(stage.now.monotonic, vec![of(0), of(1)]).unwrap();
    stage.run();
    stage.wait(10 * REST);
    assert_eq!(stage.values(), ["a"]);
    stage.wait(10 * REST);
    let mut orders = stage.asked.iter().filter_map(|(_, question)| match question {
        Question::SessionFetch(fetch) => Some(Vec::from_iter(fetch.partitions.iter().map(|asked| asked.partition))),
        _ => None,
    });
    assert_eq!([orders.next(), orders.next()], [Some(vec![0, 1]), Some(vec![1, 0])]);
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
    stage.consumer.seek(&of(0), SeekTo::offset(2)).unwrap();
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
        |stage| stage.consumer.assign(stage.now.monotonic, vec![of(1)]).unwrap(),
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

#[test]
fn an_answer_that_cannot_be_read_is_told_of() {
    let (mut stage, why) = (of_two_brokers(), ClientError::BadAnswer(Api::Fetch));
    stage.run();
    stage.consumer.on_reply(stage.now.monotonic, Errand::Fetch(BROKER), Err(why.clone()));
    assert_eq!(stage.poll(), Err(why));
}

#[test]
fn a_poll_unpacks_only_so_much() {
    let (mut stage, mut builder) = (Stage::member(&[], &[0]), BatchBuilder::new(Compression::Lz4));
    builder.append(Timestamp(1), None, Some(&vec![0; 6 << 20]), &[]);
    let batch = builder.finish(None);
    (0..5).for_each(|_| stage.append_batch(0, batch.clone()));
    stage.run();
    assert_eq!([(); 3].map(|()| stage.values().len()), [3, 2, 0]);
}
