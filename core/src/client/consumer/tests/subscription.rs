//! The application wants something else, in the middle of whatever goes on.

use super::{super::*, stage::*};

const BEAT: Duration = Duration::from_secs(5);

fn subscribe(stage: &mut Stage, topic: &str) {
    stage.consumer.subscribe(stage.now.monotonic, Subscription::Topics(vec![topic.into()])).unwrap();
}

fn fence(stage: &mut Stage) {
    stage.refusals.push((Errand::Heartbeat, ErrorCode::FencedMemberEpoch));
    stage.wait(BEAT);
}

/// Of its two partitions it is to give up the second, and has committed.
fn revoking() -> Stage {
    let mut stage = Stage::member(&[], &[0, 1]);
    stage.assigned = vec![0];
    stage.wait(BEAT);
    assert_eq!(stage.values(), [""; 0]);
    stage
}

#[test]
fn a_topic_that_is_named_no_more_gives_no_records_though_it_is_still_assigned() {
    let mut stage = Stage::member(&[], &[0]);
    stage.append(0, &["a"]);
    stage.run();
    subscribe(&mut stage, "other");
    assert_eq!(stage.values(), [""; 0]);
    subscribe(&mut stage, "t");
    assert_eq!(stage.values(), ["a"]);
}

#[test]
fn a_partition_that_is_named_twice_goes_on_where_it_was() {
    let mut stage = Stage::new(&[]);
    stage.consumer.assign(stage.now.monotonic, vec![of(0)]).unwrap();
    stage.consumer.seek(&of(0), SeekTo::offset(7)).unwrap();
    stage.consumer.assign(stage.now.monotonic, vec![of(0), of(0)]).unwrap();
    assert_eq!(stage.consumer.position(&of(0)), Ok(Some(Position::at(7))));
}

#[test]
fn what_it_assigns_itself_is_not_told_as_lost_to_the_group() {
    let mut stage = Stage::member(&[], &[0]);
    fence(&mut stage);
    stage.consumer.assign(stage.now.monotonic, vec![of(0)]).unwrap();
    assert_eq!(stage.values(), [""; 0]);
}

#[test]
fn what_was_told_as_revoked_is_not_told_as_lost() {
    let mut stage = revoking();
    assert_eq!(stage.poll(), Ok(Polled::Revoked(vec![of(1)])));
    fence(&mut stage);
    assert_eq!(stage.poll(), Ok(Polled::Lost(vec![of(0)])));
}

#[test]
fn who_unsubscribes_and_subscribes_at_once_leaves_and_begins_anew() {
    let mut stage = revoking();
    stage.asked.clear();
    stage.consumer.subscribe(stage.now.monotonic, Subscription::Nothing).unwrap();
    subscribe(&mut stage, "t");
    stage.run();
    let [(_, Question::ConsumerGroupHeartbeat { beat, .. })] = &stage.asked[..] else { panic!("{:?}", stage.asked) };
    assert_eq!(beat.member.epoch, -1);
    assert_eq!(stage.values(), [""; 0]);
    assert_eq!(stage.poll(), Ok(Polled::Assigned(vec![of(0)])));
}
