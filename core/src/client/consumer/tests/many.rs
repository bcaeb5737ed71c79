//! Many partitions are asked about together, and answered each for itself.

use super::{super::*, fetches::*, stage::*};

const COUNT: PartitionIndex = 50;

/// Each has one record, and two brokers lead them in turn. Nothing is asked yet.
fn many(configs: &[(&str, &str)]) -> Stage {
    let mut stage = Stage::new(configs);
    for partition in 0..COUNT {
        stage.append(partition, &["a"]);
        stage.leaders.insert(partition, if partition % 2 == 0 { BROKER } else { OTHER });
    }
    stage.consumer.assign(stage.now.monotonic, (0..COUNT).map(of).collect()).unwrap();
    stage
}

fn offsets(stage: &Stage) -> Vec<Option<Offset>> {
    stage.consumer.assignment().map(|(_, position, _)| position.map(|position| position.offset)).collect()
}

fn look_ups(stage: &mut Stage) -> Vec<Errand> {
    stage.errands().into_iter().filter(|errand| matches!(errand, Errand::Start(_) | Errand::Validate(_))).collect()
}

fn learn_leaders(stage: &mut Stage) {
    stage.answer(Errand::Topics, Question::Metadata { topics: None, create: false });
}

#[test]
fn each_leader_is_asked_once_where_they_begin_and_once_whether_it_has_what_was_read() {
    let mut stage = many(&[("auto.offset.reset", "earliest")]);
    stage.run();
    assert_eq!(look_ups(&mut stage), [Errand::Start(BROKER), Errand::Start(OTHER)]);
    assert_eq!(stage.values().len(), COUNT as usize);
    (stage.leader_epoch, stage.epoch_end) = (4, Some((3, 1)));
    learn_leaders(&mut stage);
    stage.run();
    assert_eq!(look_ups(&mut stage), [Errand::Validate(BROKER), Errand::Validate(OTHER)]);
    assert_eq!(offsets(&stage), [Some(1); COUNT as usize]);
}

#[test]
fn one_that_cannot_be_told_yet_holds_no_other_up_and_is_asked_again_after_a_rest() {
    let mut stage = many(&[]);
    stage.untold.insert(2, ErrorCode::NotLeaderOrFollower);
    stage.run();
    assert_eq!(offsets(&stage)[..5], [Some(1), Some(1), None, Some(1), Some(1)]);
    assert_eq!(stage.errands().iter().filter(|errand| **errand == Errand::Topics).count(), 2, "who leads it is asked");
    assert_eq!(stage.values(), [""; 0]);
    stage.untold.clear();
    stage.wait(REST);
    assert_eq!((look_ups(&mut stage), offsets(&stage)[2]), (vec![Errand::Start(BROKER)], Some(1)));
}

#[test]
fn one_that_a_new_leader_has_not_confirmed_is_not_read_meanwhile() {
    let mut stage = many(&[("auto.offset.reset", "earliest")]);
    stage.run();
    stage.values();
    (stage.leader_epoch, stage.epoch_end) = (4, Some((3, 1)));
    stage.untold.insert(0, ErrorCode::UnknownLeaderEpoch);
    learn_leaders(&mut stage);
    stage.append(0, &["doubted"]);
    stage.append(2, &["confirmed"]);
    stage.wait(REST);
    assert_eq!(stage.values(), ["confirmed"]);
    stage.untold.clear();
    // It is confirmed while a fetch of the others waits.
    (0..2).for_each(|_| stage.wait(REST));
    assert_eq!(stage.values(), ["doubted"]);
}

#[test]
fn what_will_not_pass_is_told_by_a_poll() {
    let mut stage = many(&[]);
    stage.untold.insert(2, ErrorCode::TopicAuthorizationFailed);
    stage.run();
    assert_eq!(stage.poll(), Err(ErrorCode::TopicAuthorizationFailed.into()));

    // Then no leader is named who could be asked.
    let mut stage = many(&[]);
    let mut told = stage.metadata();
    told.topics[0].error = Some(ErrorCode::TopicAuthorizationFailed);
    stage.consumer.on_reply(stage.now.monotonic, Errand::Topics, Ok(Reply::Metadata(told)));
    assert_eq!(stage.poll(), Err(ErrorCode::TopicAuthorizationFailed.into()));
}

#[test]
fn a_leader_that_does_not_answer_has_leaders_looked_for() {
    let mut stage = many(&[]);
    learn_leaders(&mut stage);
    stage.refusals.push((Errand::Start(OTHER), ErrorCode::NetworkException));
    stage.leaders.clear();
    stage.run();
    assert_eq!(offsets(&stage), [Some(1); COUNT as usize]);
}

#[test]
fn an_earlier_leaders_late_word_is_no_place_to_begin() {
    let mut stage = many(&[]);
    learn_leaders(&mut stage);
    let asked = stage.consumer.next(stage.now);
    let late: Vec<_> = asked.into_iter().map(|(errand, question)| (errand, stage.reply(question).unwrap())).collect();
    stage.append(0, &["b"]);
    stage.leader_epoch = 4;
    learn_leaders(&mut stage);
    stage.run();
    late.into_iter().for_each(|(errand, reply)| stage.consumer.on_reply(stage.now.monotonic, errand, Ok(reply)));
    stage.run();
    assert_eq!(offsets(&stage)[0], Some(2));
}

#[test]
fn all_are_moved_or_none() {
    let mut stage = many(&[]);
    stage.run();
    let back = |partition| (of(partition), SeekTo::offset(0));
    for wrong in [back(COUNT), (of(1), SeekTo::offset(-1))] {
        assert!(stage.consumer.seek_all(&[back(0), wrong]).is_err());
        assert_eq!(offsets(&stage)[0], Some(1));
    }
    stage.consumer.seek_all(&[back(0), back(2)]).unwrap();
    assert_eq!(offsets(&stage)[..3], [Some(0), Some(1), Some(0)]);
}

#[test]
fn a_name_that_no_topic_can_have_leaves_what_was_assigned() {
    let mut stage = many(&[]);
    let refused = stage.consumer.assign(stage.now.monotonic, vec![of(0), NamedPartition::new("a b", 0)]);
    assert_eq!(refused.unwrap_err().code(), Some(ErrorCode::InvalidTopicException));
    assert_eq!(offsets(&stage).len(), COUNT as usize);
}

#[test]
fn what_the_group_has_read_counts_for_just_those_that_still_wait_for_that_answer() {
    let mut stage = Stage::new(&[("group.id", "g"), ("auto.offset.reset", "earliest")]);
    for partition in 0..3 {
        stage.append(partition, &["a", "b", "c"]);
        stage.committed.insert(partition, PartitionOffset::of(&of(partition), Position::at(1)));
    }
    stage.answer(Errand::Coordinator, Question::FindCoordinator { group: "g".to_owned() });
    stage.consumer.assign(stage.now.monotonic, vec![of(0), of(1)]).unwrap();
    let asked = stage.consumer.next(stage.now);
    let (_, question) = asked.into_iter().find(|(errand, _)| *errand == Errand::Committed).unwrap();
    // Meanwhile one is moved, one is added, and their leader is heard of.
    stage.consumer.seek(&of(1), SeekTo::offset(2)).unwrap();
    stage.consumer.assign(stage.now.monotonic, vec![of(0), of(1), of(2)]).unwrap();
    learn_leaders(&mut stage);
    stage.run();
    stage.answer(Errand::Committed, question);
    assert_eq!(offsets(&stage), [Some(1), Some(2), None]);
    stage.run();
    assert_eq!(offsets(&stage), [Some(1), Some(2), Some(1)]);
}
