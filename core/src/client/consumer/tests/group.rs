//! Joining, giving up, being thrown out, leaving.

use std::time::Duration;

use super::{super::*, stage::*};

const SECOND: Duration = Duration::from_secs(1);

fn beats(stage: &mut Stage) -> Vec<(i32, usize)> {
    let asked = std::mem::take(&mut stage.asked).into_iter();
    let beats = asked.filter_map(|(_, question)| match question {
        Question::ConsumerGroupHeartbeat { beat, .. } => Some((beat.member.epoch, beat.owned.len())),
        _ => None,
    });
    beats.collect()
}

#[test]
fn it_reads_from_where_the_group_was() {
    let mut stage = Stage::member(&[], &[]);
    stage.append(0, &["a", "b", "c"]);
    stage.append(1, &["x"]);
    let committed = PartitionOffset::of(&of(0), Position::at(2));
    stage.committed.insert(0, committed);
    stage.assigned = vec![0, 1];
    stage.wait(5 * SECOND);
    assert_eq!(stage.poll(), Ok(Polled::Assigned(vec![of(0), of(1)])));
    assert_eq!((stage.values(), stage.values()), (vec!["c".to_owned()], vec!["x".to_owned()]));
}

#[test]
fn what_is_taken_away_is_committed_and_told_before_it_is_given_up() {
    let mut stage = Stage::member(&[], &[0, 1]);
    stage.append(0, &["a"]);
    stage.append(1, &["x", "y"]);
    stage.run();
    assert_eq!(stage.values(), ["a", "x", "y"]);
    (stage.assigned, stage.member_epoch) = (vec![0], 2);
    stage.wait(5 * SECOND);
    beats(&mut stage);
    // Nothing is given up before the application has asked for more.
    assert_eq!(stage.poll(), Ok(Polled::Records(Vec::new())));
    assert_eq!(stage.committed.get(&1).map(|offset| offset.offset), Some(2));
    assert_eq!(beats(&mut stage), []);
    assert_eq!(stage.poll(), Ok(Polled::Revoked(vec![of(1)])));
    assert_eq!(beats(&mut stage), []);
    assert_eq!(stage.values(), [""; 0]);
    // The coordinator hears at once that it is free.
    assert_eq!(beats(&mut stage), [(2, 1)]);
}

#[test]
fn who_is_fenced_has_nothing_and_joins_anew() {
    let mut stage = Stage::member(&[], &[0]);
    stage.refusals.push((Errand::Heartbeat, ErrorCode::FencedMemberEpoch));
    stage.wait(5 * SECOND);
    beats(&mut stage);
    stage.wait(SECOND);
    assert_eq!(beats(&mut stage), [(0, 0)]);
    assert_eq!(stage.poll(), Ok(Polled::Lost(vec![of(0)])));
    assert_eq!(stage.poll(), Ok(Polled::Assigned(vec![of(0)])));
}

#[test]
fn who_does_not_ask_for_records_gives_way_until_he_does() {
    let mut stage = Stage::member(&[("max.poll.interval.ms", "10000")], &[0]);
    for _ in 0..3 {
        stage.wait(4 * SECOND);
    }
    assert_eq!(beats(&mut stage).last(), Some(&(-1, 0)));
    stage.wait(10 * SECOND);
    assert_eq!(beats(&mut stage), []);
    assert_eq!(stage.poll(), Ok(Polled::Lost(vec![of(0)])));
    assert_eq!(beats(&mut stage), [(0, 0)]);
}

#[test]
fn it_leaves_once_it_has_committed_and_a_static_member_comes_back() {
    for (instance, epoch) in [(None, -1), (Some(("group.instance.id", "i")), -2)] {
        let mut stage = Stage::member(&Vec::from_iter(instance), &[0]);
        stage.append(0, &["a"]);
        stage.run();
        assert_eq!(stage.values(), ["a"]);
        stage.errands();
        stage.consumer.close(stage.now.monotonic);
        assert!(!stage.consumer.is_gone());
        stage.run();
        assert_eq!(stage.committed.get(&0).map(|offset| offset.offset), Some(1));
        assert!(stage.consumer.is_gone());
        assert_eq!(beats(&mut stage).last().map(|(epoch, _)| *epoch), Some(epoch));
    }
}

#[test]
fn a_group_that_does_not_want_it_is_told_to_the_application() {
    let mut stage = Stage::new(&[("group.id", "g")]);
    stage.consumer.subscribe(stage.now.monotonic, Subscription::Topics(vec!["t".into()])).unwrap();
    stage.refusals.push((Errand::Heartbeat, ErrorCode::GroupMaxSizeReached));
    assert_eq!(stage.poll(), Ok(Polled::Records(Vec::new())));
    assert_eq!(stage.poll().unwrap_err().exception(), "GroupMaxSizeReachedException");
    stage.errands();
    stage.wait(10 * SECOND);
    assert_eq!(beats(&mut stage), []);
}

#[test]
fn nothing_is_shared_without_a_group() {
    let mut stage = Stage::new(&[]);
    let refused = stage.consumer.subscribe(stage.now.monotonic, Subscription::Topics(vec!["t".into()]));
    assert_eq!(refused.unwrap_err().exception(), "InvalidGroupIdException");
}

#[test]
fn who_was_refused_has_nothing_to_wait_for_when_it_closes() {
    let mut stage = Stage::member(&[], &[0]);
    stage.refusals.push((Errand::Heartbeat, ErrorCode::UnsupportedAssignor));
    stage.wait(5 * SECOND);
    stage.consumer.close(stage.now.monotonic);
    assert!(stage.consumer.is_gone());
}

#[test]
fn what_changes_while_a_heartbeat_is_under_way_is_said_right_after_it() {
    let mut stage = Stage::member(&[("enable.auto.commit", "false")], &[0]);
    stage.now.monotonic = stage.now.monotonic + Duration::from_secs(5);
    let [(errand, beat)] = stage.consumer.next(stage.now).try_into().unwrap();
    stage.consumer.subscribe(stage.now.monotonic, Subscription::Topics(vec!["t".into(), "u".into()])).unwrap();
    stage.answer(errand, beat);
    stage.errands();
    stage.run();
    assert_eq!(stage.errands(), [Errand::Heartbeat]);
}
