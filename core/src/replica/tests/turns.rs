//! Partitions that follow one leader share one Fetch, and none holds up another.

use std::time::Duration;

use super::{
    broker::Broker,
    following::{LEADER, fetch, follower, told},
};
use crate::{
    error::ErrorCode,
    ids::*,
    log::tests::world::batch,
    replica::{Fetched, Placement, ReplicaFetched},
    time::Timestamp,
};

fn answer(broker: &mut Broker, session: i32, partitions: Vec<(TopicPartition, Fetched)>) {
    let answer = ReplicaFetched { session, partitions };
    broker.turn(|turn, partitions, dir| partitions.on_replicated(turn, dir, LEADER, answer));
}

/// Its producers may never pause.
#[test]
fn nobody_waits_for_what_is_written_to_a_partition_that_is_led_here_by_now() {
    let (mut broker, [first, _]) = follower();
    fetch(&mut broker).expect("a first Fetch");
    let (leader, replicas) = (Some(BrokerId(1)), vec![BrokerId(1), LEADER]);
    let placement = Placement { leader, leader_epoch: 2, partition_epoch: 2, in_sync: replicas.clone(), replicas };
    broker.turn(|turn, partitions, dir| partitions.follow(turn, dir, first, &placement));
    broker.append(first, batch(1, 10, Timestamp(1))).unwrap();
    answer(&mut broker, 7, Vec::new());
    assert_eq!(fetch(&mut broker).map(|asked| asked.forgotten), Some(vec![first]));
}

#[test]
fn without_a_session_who_got_records_is_asked_for_last() {
    let (mut broker, [first, second]) = follower();
    fetch(&mut broker).expect("a first Fetch");
    for (served, other) in [(first, second), (second, first)] {
        let mut records = batch(3, 10, Timestamp(1));
        records.place(0, 1);
        answer(&mut broker, 0, vec![(served, told(&[records], 0, None)), (other, told(&[], 0, None))]);
        assert!(broker.settle());
        let asked = fetch(&mut broker).expect("the next Fetch");
        assert_eq!(Vec::from_iter(asked.named.iter().map(|(id, _)| *id)), [other, served]);
    }
}

#[test]
fn a_fetch_without_what_was_refused_waits_only_until_that_may_be_asked_for_again() {
    let (mut broker, [first, _]) = follower();
    fetch(&mut broker).expect("a first Fetch");
    let refused = Fetched { error: Some(ErrorCode::UnknownTopicId), ..told(&[], -1, None) };
    answer(&mut broker, 7, vec![(first, refused)]);
    let (_, asked) = broker.partitions.take_fetches(broker.world.now.monotonic).remove(0);
    assert_eq!((asked.forgotten, asked.wait_max), (vec![first], Some(Duration::from_millis(25))));
}
