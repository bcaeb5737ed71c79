//! A topic that is deleted and made again under its name, while it is read.

use super::{super::*, fetches::*, stage::*};

const OTHER_TOPIC: TopicId = TopicId([2; 16]);

/// It has read two records of partition 0, and has not heard that there are three others in their place.
fn replaced(mut stage: Stage) -> Stage {
    stage.append(0, &["a", "b"]);
    assert_eq!(read_on(&mut stage), ["a", "b"]);
    (stage.topic, stage.committed) = (OTHER_TOPIC, SortedMap::new());
    stage.logs.insert(0, Vec::new());
    stage.append(0, &["A", "B", "C"]);
    stage.refusals.push((Errand::Fetch(BROKER), ErrorCode::UnknownTopicId));
    stage
}

/// Through any rebalance.
fn read_on(stage: &mut Stage) -> Vec<bytes::Bytes> {
    let mut values = Vec::new();
    for _ in 0..10 {
        if let Polled::Records(records) = stage.poll().unwrap() {
            values.extend(records.into_iter().filter_map(|read| read.record.value));
        }
        stage.wait(REST);
    }
    values
}

#[test]
fn it_is_read_from_its_beginning_and_once() {
    let classic = Stage::member(&[("group.protocol", "classic")], &[0]);
    for stage in [Stage::member(&[], &[0]), classic, of_two_brokers()] {
        assert_eq!(read_on(&mut replaced(stage)), ["A", "B", "C"]);
    }
}

#[test]
fn an_end_that_is_sought_is_of_the_new_topic_and_an_offset_of_the_old() {
    for (to, read) in [(SeekTo::End, &[][..]), (SeekTo::offset(1), &["A", "B", "C"])] {
        let mut stage = replaced(of_two_brokers());
        stage.consumer.seek(&of(0), to).unwrap();
        assert_eq!(read_on(&mut stage), read);
    }
}

#[test]
fn it_does_not_get_the_offsets_of_the_one_before() {
    let mut stage = replaced(Stage::member(&[], &[0]));
    stage.consumer.commit(stage.now.monotonic, CallId(1), None);
    stage.run();
    stage.wait(REST);
    assert_eq!(stage.consumer.take_answers(), [(CallId(1), Ok(Answered::Done))]);
    stage.consumer.commit(stage.now.monotonic, CallId(2), Some(vec![PartitionOffset::of(&of(0), Position::at(1))]));
    stage.wait(REST);
    let failed = ConsumerError::CommitFailed(Box::new(ErrorCode::UnknownTopicOrPartition.into()));
    assert_eq!(stage.consumer.take_answers(), [(CallId(2), Err(failed.into()))]);
    stage.consumer.close(stage.now.monotonic);
    stage.wait(REST);
    assert_eq!((stage.committed.len(), stage.consumer.is_gone()), (0, true));
}

#[test]
fn a_broker_that_only_names_another_topic_moves_nothing() {
    let mut stage = of_two_brokers();
    stage.append(0, &["a"]);
    assert_eq!(read_on(&mut stage), ["a"]);
    stage.errors.insert((0, 1), ErrorCode::UnknownTopicId);
    for topic in [OTHER_TOPIC, TOPIC] {
        stage.topic = topic;
        stage.refusals.push((Errand::Fetch(BROKER), ErrorCode::UnknownTopicId));
        assert_eq!(read_on(&mut stage), [""; 0]);
    }
    stage.errors = SortedMap::new();
    stage.append(0, &["b"]);
    assert_eq!(read_on(&mut stage), ["b"]);
}
