//! How far the application has come.

use std::{assert_matches, time::Duration};

use super::{super::*, stage::*};

const INTERVAL: Duration = Duration::from_secs(5);

fn committed(stage: &Stage) -> Option<Offset> {
    stage.committed.get(&0).map(|offset| offset.offset)
}

#[test]
fn records_count_as_worked_off_once_more_are_asked_for() {
    let mut stage = Stage::member(&[], &[0]);
    stage.append(0, &["a", "b"]);
    stage.run();
    assert_eq!(stage.values(), ["a", "b"]);
    stage.wait(INTERVAL);
    assert_eq!(committed(&stage), Some(0));
    assert_eq!(stage.values(), [""; 0]);
    stage.wait(INTERVAL);
    assert_eq!(committed(&stage), Some(2));
    assert_eq!(stage.committed.get(&0).unwrap().leader_epoch, Some(3));
}

#[test]
fn who_commits_himself_is_told_what_became_of_it() {
    let mut stage = Stage::member(&[("enable.auto.commit", "false")], &[0]);
    stage.append(0, &["a", "b"]);
    stage.run();
    assert_eq!(stage.values(), ["a", "b"]);
    stage.wait(2 * INTERVAL);
    assert_eq!(committed(&stage), None);
    stage.consumer.commit(stage.now.monotonic, CallId(1), None);
    // Another coordinator is found, and told.
    stage.refusals.push((Errand::Commit, ErrorCode::NotCoordinator));
    stage.run();
    assert_eq!((committed(&stage), stage.consumer.take_answers()), (None, Vec::new()));
    stage.wait(Duration::from_secs(1));
    assert_eq!((committed(&stage), stage.consumer.take_answers()), (Some(2), vec![(CallId(1), Ok(Answered::Done))]));
    let one = PartitionOffset::of(&of(0), Position::at(1));
    stage.consumer.commit(stage.now.monotonic, CallId(2), Some(vec![one]));
    stage.refusals.push((Errand::Commit, ErrorCode::UnknownMemberId));
    stage.run();
    let answers = stage.consumer.take_answers();
    let [(CallId(2), Err(why))] = &answers[..] else { panic!("{answers:?}") };
    assert_eq!(why.exception(), "CommitFailedException");
}

#[test]
fn what_is_looked_for_moves_nothing() {
    let mut stage = Stage::member(&[], &[0]);
    stage.append(0, &["a", "b"]);
    stage.run();
    stage.consumer.find_offsets(
        stage.now.monotonic,
        CallId(1),
        vec![(of(0), crate::client::question::OffsetAt::Earliest), (of(0), crate::client::question::OffsetAt::Latest)],
    );
    stage.consumer.find_committed(stage.now.monotonic, CallId(2), vec![of(0)]);
    stage.run();
    let answers = stage.consumer.take_answers();
    let [(CallId(1), Ok(Answered::Offsets(found))), (CallId(2), Ok(Answered::Committed(none)))] = &answers[..] else {
        panic!("{answers:?}")
    };
    let found: Vec<_> = found.iter().map(|found| found.unwrap().offset).collect();
    assert_eq!((found, none.len()), (vec![0, 2], 0));
    assert_eq!(stage.values(), ["a", "b"]);
}

#[test]
fn a_commit_that_is_not_taken_does_not_keep_partitions_for_ever() {
    for (error, seconds) in [(ErrorCode::UnknownTopicOrPartition, 0), (ErrorCode::CoordinatorLoadInProgress, 60)] {
        let mut stage = Stage::member(&[], &[0]);
        assert_eq!(stage.values(), [""; 0]);
        stage.refusals = vec![(Errand::Commit, error); 200];
        (stage.assigned, stage.member_epoch) = (Vec::new(), 2);
        stage.wait(INTERVAL);
        for _ in 0..=seconds {
            assert_eq!(stage.values(), [""; 0], "{error:?}");
            stage.wait(Duration::from_secs(1));
            if stage.consumer.commits.is_empty() {
                break;
            }
        }
        assert_eq!(stage.poll(), Ok(Polled::Revoked(vec![of(0)])), "{error:?}");
    }
}

#[test]
fn a_commit_that_is_under_way_has_its_time_too() {
    let Stage { mut consumer, now, .. } = Stage::member(&[], &[0]);
    consumer.commit(now.monotonic, CallId(1), None);
    assert_matches!(consumer.next(now)[..], [(Errand::Commit, _)]);
    let later = Now { monotonic: now.monotonic + Duration::from_secs(60), ..now };
    consumer.next(later);
    consumer.on_reply(later.monotonic, Errand::Commit, Ok(Reply::OffsetCommit));
    let late = ConsumerError::CommitFailed(Box::new(ClientError::TimedOut(None)));
    assert_eq!(consumer.take_answers(), [(CallId(1), Err(late.into()))]);
}

/// With the member's epoch it would be refused in the middle of each rebalance.
#[test]
fn an_application_asks_what_was_committed_as_anybody_may() {
    let Stage { mut consumer, now, .. } = Stage::member(&[], &[0]);
    consumer.find_committed(now.monotonic, CallId(1), vec![of(0)]);
    let [(_, Question::OffsetFetch { member, .. })] = &consumer.next(now)[..] else { panic!("it asks something else") };
    assert_eq!((&*member.id, member.epoch), ("", -1));
}

#[test]
fn a_commit_of_its_own_accord_does_not_go_behind_what_the_application_has_committed() {
    let mut stage = Stage::member(&[], &[0]);
    stage.append(0, &["a", "b"]);
    stage.run();
    assert_eq!(stage.values(), ["a", "b"]);
    stage.consumer.commit(stage.now.monotonic, CallId(1), None);
    stage.wait(Duration::from_secs(6));
    assert_eq!(stage.committed[&0].offset, 2);
}

#[test]
fn who_has_lost_his_partitions_gives_no_producer_a_name_to_commit_in() {
    let mut stage = Stage::member(&[("max.poll.interval.ms", "1000")], &[0]);
    assert!(stage.consumer.group_metadata().is_ok_and(|member| member.epoch > 0 && !member.id.is_empty()));
    stage.wait(INTERVAL);
    assert_eq!(stage.consumer.group_metadata(), Err(ErrorCode::UnknownMemberId.into()));
}

#[test]
fn who_has_lost_his_partitions_is_not_told_that_they_are_committed() {
    let mut stage = Stage::member(&[("max.poll.interval.ms", "1000")], &[0]);
    stage.wait(INTERVAL);
    stage.consumer.commit(stage.now.monotonic, CallId(1), None);
    let failed = ConsumerError::CommitFailed(Box::new(ErrorCode::UnknownMemberId.into()));
    assert_eq!(stage.consumer.take_answers(), [(CallId(1), Err(failed.into()))]);
}

#[test]
fn what_is_to_be_read_again_is_not_committed_meanwhile() {
    for (to, expected) in [(SeekTo::offset(1), None), (SeekTo::Beginning, None), (SeekTo::offset(2), Some(2))] {
        let mut stage = Stage::member(&[], &[0]);
        stage.append(0, &["a", "b"]);
        stage.run();
        assert_eq!([stage.values(), stage.values()].concat(), ["a", "b"]);
        stage.consumer.seek(&of(0), to).unwrap();
        stage.wait(INTERVAL);
        assert_eq!(committed(&stage), expected, "{to:?}");
    }
}

#[test]
fn a_commit_of_its_own_accord_is_not_tried_again_for_what_is_to_be_read_again() {
    for (to, expected) in [(1, None), (2, Some(2))] {
        let mut stage = Stage::member(&[], &[0]);
        stage.append(0, &["a", "b"]);
        stage.run();
        assert_eq!([stage.values(), stage.values()].concat(), ["a", "b"]);
        stage.refusals = vec![(Errand::Commit, ErrorCode::CoordinatorLoadInProgress); 2];
        stage.wait(INTERVAL);
        assert!(stage.consumer.commits.has_own() && committed(&stage).is_none());
        stage.consumer.seek(&of(0), SeekTo::offset(to)).unwrap();
        (0..3).for_each(|_| stage.wait(Duration::from_secs(1)));
        assert_eq!(committed(&stage), expected, "from {to}");
    }
}

#[test]
fn a_commit_does_not_outlive_its_members_place() {
    let refusals = [(Errand::Commit, ErrorCode::StaleMemberEpoch), (Errand::Heartbeat, ErrorCode::FencedMemberEpoch)];
    for order in [[0, 1], [1, 0]] {
        let mut stage = Stage::member(&[("enable.auto.commit", "false")], &[0]);
        let now = stage.now.monotonic;
        stage.consumer.commit(now, CallId(1), Some(vec![PartitionOffset::of(&of(0), Position::at(1))]));
        stage.consumer.next(stage.now);
        for (errand, error) in order.map(|index| refusals[index]) {
            stage.consumer.on_reply(now, errand, Err(error.into()));
        }
        stage.member_epoch += 2;
        stage.wait(INTERVAL);
        assert_eq!(committed(&stage), None);
        assert_matches!(stage.consumer.take_answers()[..], [(CallId(1), Err(_))]);
    }
}

/// It has nothing more to be told of, since all that it had was being given up.
#[test]
fn who_loses_his_place_while_he_gives_all_up_commits_nothing_until_he_asks_for_more() {
    let mut stage = told_to_give_up();
    stage.refusals.push((Errand::Heartbeat, ErrorCode::FencedMemberEpoch));
    stage.member_epoch = 3;
    (0..2).for_each(|_| stage.wait(INTERVAL));
    assert_eq!(stage.consumer.epoch(), 3);
    stage.consumer.commit(stage.now.monotonic, CallId(1), Some(vec![PartitionOffset::of(&of(0), Position::at(1))]));
    stage.run();
    assert_eq!(committed(&stage), None);
    assert_matches!(stage.consumer.take_answers()[..], [(CallId(1), Err(_))]);
    assert_eq!(stage.consumer.group_metadata(), Err(ErrorCode::UnknownMemberId.into()));
    assert_eq!(stage.values(), [""; 0]);
    assert!(stage.consumer.group_metadata().is_ok());
}

#[test]
fn a_commit_that_nobody_waits_for_stays_in_the_epoch_in_which_its_partition_was_given_up() {
    let mut stage = told_to_give_up();
    stage.consumer.commit(stage.now.monotonic, CallId(1), Some(vec![PartitionOffset::of(&of(0), Position::at(1))]));
    let refusals = [ErrorCode::CoordinatorLoadInProgress, ErrorCode::StaleMemberEpoch];
    stage.refusals.extend(refusals.map(|error| (Errand::Commit, error)));
    stage.member_epoch = 2;
    assert_eq!(stage.values(), [""; 0]);
    assert_eq!(stage.consumer.epoch(), 2);
    (0..2).for_each(|_| stage.wait(INTERVAL));
    let epochs = stage.asked.iter().filter_map(|(_, question)| match question {
        Question::OffsetCommit { member, .. } => Some(member.epoch),
        _ => None,
    });
    assert_eq!((epochs.collect::<Vec<_>>(), committed(&stage)), (vec![1, 1], None));
    assert_matches!(stage.consumer.take_answers()[..], [(CallId(1), Err(_))]);
}

#[test]
fn a_commit_stays_in_its_epoch_where_its_member_leaves_and_joins_again() {
    let mut stage = Stage::member(&[("enable.auto.commit", "false")], &[0]);
    let now = stage.now.monotonic;
    stage.consumer.commit(now, CallId(1), Some(vec![PartitionOffset::of(&of(0), Position::at(1))]));
    stage.refusals.push((Errand::Commit, ErrorCode::CoordinatorLoadInProgress));
    stage.run();
    stage.consumer.assign(now, Vec::new()).unwrap();
    stage.run();
    (stage.assigned, stage.member_epoch) = (Vec::new(), 3);
    stage.consumer.subscribe(now, Subscription::Topics(vec!["t".into()])).unwrap();
    assert_eq!((stage.values(), stage.consumer.epoch()), (Vec::<String>::new(), 3));
    stage.errands();
    stage.wait(INTERVAL);
    let is_in_1 = |question: &Question| matches!(question, Question::OffsetCommit { member, .. } if member.epoch == 1);
    assert!(stage.asked.iter().any(|(_, question)| is_in_1(question)), "{:?}", stage.asked);
}

/// A member of epoch 1 whose application has just heard that its only partition goes.
fn told_to_give_up() -> Stage {
    let mut stage = Stage::member(&[("enable.auto.commit", "false")], &[0]);
    stage.assigned.clear();
    stage.wait(INTERVAL);
    assert_eq!(stage.poll(), Ok(Polled::Revoked(vec![of(0)])));
    stage
}
