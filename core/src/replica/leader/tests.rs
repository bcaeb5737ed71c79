use std::time::Duration;

use super::*;
use crate::replica::ThrottleRates;

const LAG: Duration = Duration::from_secs(30);
const START: Offset = 10;

fn ids(ids: &[i32]) -> Vec<BrokerId> {
    ids.iter().copied().map(BrokerId).collect()
}

/// Broker 1 leads, and knows of runs 101, 102 and 103 of brokers 1, 2 and 3.
fn leader(in_sync: &[i32]) -> Leader {
    let active = (1..=3).map(|id| (BrokerId(id), 100 + i64::from(id))).collect();
    let peers = Arc::new(Peers {
        me: BrokerId(1),
        active,
        lag_max: LAG,
        fetch_bytes_max: 1 << 20,
        has_room: true,
        throttle: ThrottleRates::default(),
    });
    let (replicas, in_sync) = (ids(&[1, 2, 3]), ids(in_sync));
    let placement = Placement { leader: Some(BrokerId(1)), leader_epoch: 4, partition_epoch: 7, replicas, in_sync };
    Leader::new(Instant(0), peers, placement, START)
}

fn at(id: i32, log_end: Offset) -> FollowerPosition {
    FollowerPosition { replica: BrokerId(id), epoch: 100 + i64::from(id), log_end, log_start: 0, has_room: true }
}

fn proposed(leader: &mut Leader) -> Option<Vec<i32>> {
    let id = TopicPartition { topic: TopicId([1; 16]), partition: 0 };
    let proposal = leader.take_proposal(id)?;
    assert_eq!((proposal.leader_epoch, proposal.is_recovering), (4, false));
    Some(proposal.in_sync.iter().map(|replica| replica.broker.0).collect())
}

fn agreed(partition_epoch: PartitionEpoch, in_sync: &[i32]) -> Result<AlteredIsr, ErrorCode> {
    Ok(AlteredIsr { leader: Some(BrokerId(1)), leader_epoch: 4, partition_epoch, in_sync: ids(in_sync) })
}

#[test]
fn the_watermark_is_what_all_in_sync_have() {
    let mut leader = leader(&[1, 2, 3]);
    let watermark = |leader: &Leader| leader.watermark(Instant(1), 20, 20, 1);
    assert_eq!(watermark(&leader), None, "nothing is known of the others in this epoch");
    assert!(leader.on_position(Instant(1), at(2, 15), 20));
    assert_eq!(watermark(&leader), None);
    assert!(leader.on_position(Instant(1), at(3, 12), 20));
    assert_eq!(watermark(&leader), Some(12));
    assert!(leader.on_position(Instant(1), at(3, 20), 20));
    assert_eq!(watermark(&leader), Some(15));
    assert!(!leader.on_position(Instant(1), at(2, 15), 20), "it says nothing new");
    assert_eq!(leader.watermark(Instant(1), 13, 20, 1), Some(13), "its own part counts as far as storage has it");
}

#[test]
fn too_few_in_sync_hold_the_watermark() {
    let leader = leader(&[1]);
    assert_eq!(leader.watermark(Instant(1), 20, 20, 2), None);
    assert_eq!(leader.watermark(Instant(1), 20, 20, 1), Some(20));
    let all = super::tests::leader(&[1, 2, 3]);
    assert!(all.has_enough_in_sync(9), "more than there are replicas is all of them");
}

#[test]
fn who_joins_has_what_this_epoch_began_with() {
    let mut leader = leader(&[1, 2]);
    leader.on_position(Instant(1), at(3, START - 1), 20);
    assert!(!leader.may_grow(BrokerId(3), 5, 1), "B06: it has the watermark, and not what may have been committed");
    leader.on_position(Instant(1), at(3, START), 20);
    assert!(!leader.may_grow(BrokerId(3), 12, 1), "R9: it is behind the watermark");
    leader.on_position(Instant(1), FollowerPosition { epoch: 99, ..at(3, 20) }, 20);
    leader.on_position(Instant(1), at(3, 12), 20);
    assert!(leader.may_grow(BrokerId(3), 12, 1));
    assert!(!leader.may_grow(BrokerId(3), 12, 1), "one change at a time");
    assert_eq!(proposed(&mut leader), Some(vec![1, 2, 3]));
    assert_eq!(proposed(&mut leader), None, "asked once");
    // B07: it counts from here on, though nobody agreed yet.
    leader.on_position(Instant(1), at(2, 20), 20);
    assert_eq!(leader.watermark(Instant(1) + LAG * 2, 20, 20, 1), Some(12));
}

#[test]
fn a_run_of_a_broker_that_is_not_there_does_not_join() {
    let mut leader = leader(&[1, 2]);
    leader.on_position(Instant(1), FollowerPosition { epoch: 99, ..at(3, 20) }, 20);
    assert!(!leader.may_grow(BrokerId(3), 12, 1), "B09: it was another run that had everything");
    leader.on_position(Instant(1), at(3, 20), 20);
    leader.on_position(Instant(2), FollowerPosition { epoch: 99, log_end: 3, ..at(3, 3) }, 20);
    assert!(leader.may_grow(BrokerId(3), 12, 1), "what comes late of an earlier run says nothing of this one");
}

#[test]
fn a_fetch_with_an_epoch_that_nobody_has_silences_nobody() {
    let mut leader = leader(&[1, 2]);
    leader.on_position(Instant(1), FollowerPosition { epoch: 1 << 40, ..at(2, 12) }, 20);
    leader.on_position(Instant(2), at(2, 20), 20);
    assert_eq!(leader.watermark(Instant(2), 20, 20, 1), Some(20));
}

#[test]
fn who_falls_behind_leaves_once_the_controller_agrees() {
    let mut leader = leader(&[1, 2, 3]);
    let later = Instant(5) + LAG;
    leader.on_position(Instant(5), at(2, 20), 20);
    leader.on_position(Instant(5), at(3, 11), 20);
    leader.on_position(later, at(2, 25), 25);
    assert!(!leader.may_shrink(Instant(0) + LAG, 25), "each has the lag's time");
    assert!(leader.may_shrink(later, 25));
    assert_eq!(leader.watermark(later, 25, 25, 1), Some(11), "until then the old set decides");
    assert_eq!(proposed(&mut leader), Some(vec![1, 2]));
    assert!(!leader.on_answer(later, agreed(8, &[1, 2])));
    assert_eq!(leader.watermark(later, 25, 25, 1), Some(11), "R2: the minimum may be another by now");
    leader.follow(later, &Placement { partition_epoch: 8, in_sync: ids(&[1, 2]), ..leader.placement().clone() });
    assert_eq!((leader.watermark(later, 25, 25, 1), leader.has_proposal()), (Some(25), false));
}

/// Nobody hears of the followers of a partition to which nothing happens.
#[test]
fn who_had_everything_has_a_lags_time_for_what_comes_next() {
    let mut leader = leader(&[1, 2, 3]);
    leader.on_position(Instant(1), at(2, 20), 20);
    leader.on_position(Instant(1), at(3, 15), 20);
    assert!(leader.is_level(BrokerId(2), 20) && !leader.is_level(BrokerId(3), 20));
    let later = Instant(1) + 10 * LAG;
    leader.credit_level(later, 20);
    assert!(!leader.is_level(BrokerId(2), 21));
    assert!(leader.may_shrink(later + LAG, 21));
    assert_eq!(proposed(&mut leader), Some(vec![1, 2]));
}

#[test]
fn a_refusal_is_believed_only_if_no_earlier_copy_is_under_way() {
    let refused = || Err(ErrorCode::IneligibleReplica);
    let mut one = leader(&[1, 2]);
    one.on_position(Instant(1), at(3, 20), 20);
    assert!(one.may_grow(BrokerId(3), 12, 1) && proposed(&mut one).is_some());
    assert!(!one.on_answer(Instant(1), refused()) && !one.is_maximal(BrokerId(3)));
    let mut other = leader(&[1, 2]);
    other.on_position(Instant(1), at(3, 20), 20);
    assert!(other.may_grow(BrokerId(3), 12, 1) && proposed(&mut other).is_some());
    assert!(other.on_unanswered() && proposed(&mut other).is_some());
    assert!(other.on_answer(Instant(1), refused()), "B22: the partition is to get its next epoch");
    assert_eq!(proposed(&mut other), Some(vec![1, 2]));
    assert!(!other.on_answer(Instant(1), agreed(8, &[1, 2])) && other.proposed.is_none());
}

#[test]
fn what_the_controller_knows_better_comes_with_the_metadata() {
    let mut leader = leader(&[1, 2]);
    leader.on_position(Instant(1), at(3, 20), 20);
    assert!(leader.may_grow(BrokerId(3), 12, 1) && proposed(&mut leader).is_some());
    assert!(!leader.on_answer(Instant(1), Err(ErrorCode::InvalidUpdateVersion)));
    assert!(leader.is_maximal(BrokerId(3)) && proposed(&mut leader).is_none(), "it may have been done all the same");
    let news = Placement { partition_epoch: 8, in_sync: ids(&[1]), ..leader.placement().clone() };
    leader.follow(Instant(1), &news);
    assert!(!leader.is_maximal(BrokerId(3)) && !leader.is_maximal(BrokerId(2)));
    let old = Placement { partition_epoch: 7, in_sync: ids(&[1, 2]), ..news };
    leader.follow(Instant(1), &old);
    assert!(!leader.is_maximal(BrokerId(2)));
}

fn full(id: i32, log_end: Offset) -> FollowerPosition {
    FollowerPosition { has_room: false, ..at(id, log_end) }
}

#[test]
fn who_has_no_room_joins_only_where_too_few_have() {
    let mut leader = leader(&[1, 2]);
    leader.on_position(Instant(1), full(3, 20), 20);
    leader.on_position(Instant(1), FollowerPosition { log_start: 5, ..at(2, 21) }, 21);
    assert_eq!((leader.watermark(Instant(1), 21, 21, 2), leader.low_watermark(5)), (Some(21), 5));
    assert!(!leader.may_grow(BrokerId(3), 20, 2));
    assert!(leader.may_grow(BrokerId(3), 20, 3), "below the minimum a new leader's readers would see too little");
    assert_eq!(leader.low_watermark(5), 0);
}

#[test]
fn who_has_no_room_leaves_once_enough_are_known_to_have() {
    let mut leader = leader(&[1, 2, 3]);
    leader.on_position(Instant(1), full(3, 20), 20);
    assert!(!leader.may_go_without_the_full(2));
    leader.on_position(Instant(1), at(2, 20), 20);
    assert!(leader.may_go_without_the_full(2));
    assert_eq!(proposed(&mut leader), Some(vec![1, 2]));
}

#[test]
fn where_nobody_has_room_nobody_is_in_the_way() {
    let mut leader = leader(&[1, 2, 3]);
    leader.set_peers(&Arc::new(Peers { has_room: false, ..Peers::clone(&leader.peers) }));
    let in_the_way = |leader: &Leader| [1, 2, 3].map(|id| leader.is_in_the_way(BrokerId(id), 1));
    leader.on_position(Instant(1), full(2, 20), 20);
    leader.on_position(Instant(1), full(3, 20), 20);
    assert_eq!(in_the_way(&leader), [false; 3]);
    leader.on_position(Instant(2), at(2, 20), 20);
    assert_eq!(in_the_way(&leader), [true, false, true]);
    assert_eq!([1, 2].map(|min| leader.is_to_hand_over(min)), [true, false]);
    leader.on_position(Instant(3), at(3, 20), 20);
    assert!(leader.is_to_hand_over(3));
}
