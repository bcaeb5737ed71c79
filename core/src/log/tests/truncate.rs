//! Cutting the end of a log off while it is in use, hot and cold, and power lost at any call of it.

use std::assert_matches;

use super::{
    check,
    follower::{Follower, assert_holds, open},
    world::{Fault, batch, idempotent, transactional},
};
use crate::{
    effect::{Effect, StorageErrorKind},
    error::ErrorCode,
    log::{
        DirState, FollowerBatches, TimestampSearch,
        layout::{self, LogFile},
    },
    record::{Batch, internal::TransactionMarker},
    rng::Rng,
    time::Timestamp,
};

#[test]
fn a_log_that_was_cut_is_what_it_was_before_what_is_cut_off() {
    for seed in 0..60 {
        let mut rng = Rng::new(seed);
        let mut follower = Follower::new(seed);
        let count = 1 + rng.below(40);
        follower.give_some(&mut rng, count);
        if rng.below(3) == 0 {
            let start = rng.below(follower.log.log_end_offset() as u64 + 1) as i64;
            follower.log.raise_start(&mut follower.world.turn(), &mut follower.dir, start);
            follower.settle();
        }
        if rng.below(2) == 0 {
            follower.chill();
        }
        for _ in 0..2 {
            let (start, end) = (follower.log.log_start_offset(), follower.log.log_end_offset());
            let to = start + rng.below((end - start) as u64 + 1) as i64;
            let end = follower.truncate(to);
            assert!(end <= to && follower.log.log_end_offset() == end, "seed {seed}");
            let boundary = follower.batches.last().map_or(0, |batch| batch.header().last_offset() + 1);
            assert!(end == boundary || end == start, "seed {seed}: {end} is no end of a batch");
            follower.settle();
            follower.assert_holds_what_it_was_given();
            follower.epoch += 1;
            follower.give_some(&mut rng, 6);
            follower.assert_holds_what_it_was_given();
        }
        let Follower { mut world, batches, .. } = follower;
        world.crash(None, false);
        let (_, log) = open(&mut world);
        assert_holds(&log, &world.disk, &batches);
    }
}

/// R8: the snapshots that would serve cannot be loaded, and those of segments that are gone can.
#[test]
fn a_cut_goes_by_no_snapshot_behind_which_something_is_gone() {
    let mut follower = Follower::new(1);
    let now = follower.world.now.wall;
    for sequence in 0..40 {
        follower.give(idempotent(1, now, (7, 0, sequence)));
        follower.give(batch(1, 1_500, now));
    }
    follower.settle();
    follower.log.raise_start(&mut follower.world.turn(), &mut follower.dir, 60);
    follower.settle();
    follower.chill();
    let first = follower.log.segment_of(60).base_offset();
    assert!(follower.log.snapshots.iter().any(|offset| *offset < first));
    for offset in follower.log.snapshots.iter().filter(|offset| **offset >= first) {
        follower.world.disk.damage(&layout::path("one-0", LogFile::Snapshot(*offset)), |bytes| bytes[3] ^= 1);
    }
    assert_eq!(follower.truncate(70), 70);
    follower.settle();
    follower.assert_holds_what_it_was_given();
}

/// T2: else the next leader's marker would end nothing, and readers would be given what was aborted.
#[test]
fn a_cut_that_takes_a_marker_opens_its_transaction_again_though_its_producer_has_expired() {
    // Below the high watermark it is cut after an unclean election.
    for (is_committed, high_watermark) in [(true, 2), (false, 2), (false, 3)] {
        let mut follower = Follower::new(1);
        let now = follower.world.now.wall;
        let marker = TransactionMarker { producer_id: 8, producer_epoch: 0, coordinator_epoch: 0, is_committed };
        follower.give(transactional(2, now, (8, 0, 0)));
        follower.give(marker.batch(now));
        follower.settle();
        follower.log.on_high_watermark(high_watermark);
        follower.log.expire_producers(Timestamp(now.0 + 86_400_001));
        assert_eq!(follower.log.producers().len(), 0);
        assert_eq!((follower.truncate(2), follower.log.last_stable_offset(2)), (2, 0));
        follower.settle();
        follower.epoch += 1;
        follower.give(marker.batch(now));
        assert_eq!(follower.log.active.aborted().count(), u32::from(!is_committed));
    }
}

/// S1: whatever happens to a call of the cut or of what follows it, the log is what it was, up to the cut at least; or
/// what it became.
#[test]
fn power_lost_at_any_call_leaves_the_old_log_or_the_new_one() {
    for seed in 0..40 {
        for call in 0.. {
            let mut rng = Rng::new(seed);
            let mut follower = Follower::new(seed * 100 + call);
            follower.give_some(&mut rng, 30);
            let old = follower.batches.clone();
            follower.world.fault = Some((follower.world.calls + call, Fault::Crash(rng.below(4) == 0)));
            let to = rng.below(follower.log.log_end_offset() as u64 + 1) as i64;
            let end = follower.truncate(to);
            follower.epoch += 1;
            let now = follower.world.now.wall;
            for _ in 0..4 {
                follower.give(batch(2, 900, now));
            }
            let is_whole = follower.settle();
            let Follower { mut world, batches: new, .. } = follower;
            world.fault = None;
            if is_whole {
                world.crash(None, false);
            }
            let (_, log) = open(&mut world);
            let found = log.log_end_offset();
            assert!(found >= end, "seed {seed}, call {call}: {found} is less than was left of the log");
            let below = |batches: &[Batch]| -> Vec<Batch> {
                batches.iter().filter(|batch| batch.header().last_offset() < found).cloned().collect()
            };
            let is_new = log.latest_epoch() == new.last().unwrap().header().partition_leader_epoch;
            assert!(!is_whole || (is_new && found == new.last().unwrap().header().last_offset() + 1));
            assert_holds(&log, &world.disk, &below(if is_new { &new } else { &old }));
            if is_whole {
                break;
            }
        }
    }
}

/// A cut that storage refuses is still to be done when it works again, before anything else is.
#[test]
fn a_cut_that_failed_is_done_before_the_next_append() {
    for call in 0..3 {
        let mut rng = Rng::new(call);
        let mut follower = Follower::new(5);
        follower.give_some(&mut rng, 30);
        follower.world.fault = Some((follower.world.calls + call, Fault::Definite(StorageErrorKind::Aborted)));
        let end = follower.truncate(follower.log.log_end_offset() / 3);
        follower.settle();
        assert_matches!(follower.dir.state(), DirState::ReadOnly(_), "call {call}");
        follower.world.pass(10_000);
        follower.dir.on_tick(&mut follower.world.turn());
        follower.settle();
        assert_eq!(follower.dir.state(), DirState::Online);
        assert_eq!(follower.log.log_end_offset(), end);
        follower.epoch += 1;
        follower.give_some(&mut rng, 10);
        follower.assert_holds_what_it_was_given();
    }
}

/// Another log's snapshot stands for all that was here.
#[test]
fn a_log_begins_anew_behind_a_snapshot() {
    for seed in 0..30 {
        for call in 0.. {
            let mut rng = Rng::new(seed);
            let mut follower = Follower::new(seed * 100 + call);
            follower.give_some(&mut rng, 20);
            let (old, end) = (follower.batches.clone(), follower.log.log_end_offset());
            let start = rng.below(2 * end as u64) as i64;
            follower.world.fault = Some((follower.world.calls + call, Fault::Crash(false)));
            let turn = &mut follower.world.turn();
            follower.log.restart_at(turn, &mut follower.dir, start);
            (follower.batches, follower.epoch) = (Vec::new(), follower.epoch + 1);
            let now = follower.world.now.wall;
            follower.give(batch(2, 900, now));
            let is_whole = follower.settle();
            if is_whole {
                follower.assert_holds_what_it_was_given();
            }
            let Follower { mut world, batches: new, .. } = follower;
            world.fault = None;
            if is_whole {
                world.crash(None, false);
            }
            let (_, log) = open(&mut world);
            let is_new = log.latest_epoch() == new[0].header().partition_leader_epoch;
            if is_new || log.log_start_offset() == log.log_end_offset() {
                assert_eq!(log.log_start_offset(), start, "seed {seed}, call {call}");
                assert!(is_new || !is_whole);
                if is_new {
                    assert_holds(&log, &world.disk, &new);
                }
            } else {
                let found = log.log_end_offset();
                let old: Vec<Batch> = old.into_iter().filter(|batch| batch.header().last_offset() < found).collect();
                let found = check::read_from(&log, &world.disk, log.log_start_offset(), 2_000).unwrap();
                assert!(
                    old.iter()
                        .map(Batch::to_bytes)
                        .rev()
                        .zip(found.iter().map(Batch::to_bytes).rev())
                        .all(|(old, found)| old == found)
                );
            }
            if is_whole {
                break;
            }
        }
    }
}

/// R3: once it begins where it ended, nothing shows any more that its last batches were in doubt.
#[test]
fn a_log_that_begins_anew_at_its_end_never_has_its_producers_without_its_records() {
    for seed in 0..20 {
        for call in 0.. {
            let mut follower = Follower::new(seed * 100 + call);
            follower.give_some(&mut Rng::new(seed), 20);
            follower.give(idempotent(1, follower.world.now.wall, (6, 0, 0)));
            follower.settle();
            if seed % 2 == 0 {
                follower.checkpoint();
            }
            let end = follower.log.log_end_offset();
            follower.world.fault = Some((follower.world.calls + call, Fault::Crash(seed % 4 < 2)));
            follower.log.restart_at(&mut follower.world.turn(), &mut follower.dir, end);
            let is_whole = follower.settle();
            let Follower { mut world, batches, .. } = follower;
            world.fault = None;
            // The second time it finds what the first has left.
            for _ in 0..2 {
                world.crash(None, false);
                let (_, log) = open(&mut world);
                assert_eq!(log.log_end_offset(), end, "seed {seed}, call {call}");
                match log.log_start_offset() {
                    0 => assert_holds(&log, &world.disk, &batches),
                    start => assert_eq!((start, log.producers().len()), (end, 0), "seed {seed}, call {call}"),
                }
            }
            if is_whole {
                break;
            }
        }
    }
}

/// T1.
#[test]
fn a_cut_to_the_high_watermark_remembers_who_wrote_only_before_the_start() {
    // Only an unclean election cuts below it.
    for (high_watermark, snapshots, remembered) in [(5, &[4, 6][..], Some(1)), (6, &[6], None)] {
        let mut follower = Follower::new(1);
        follower.high_watermark = high_watermark;
        let now = follower.world.now.wall;
        follower.give(idempotent(2, now, (7, 0, 0)));
        [5_000, 5_000, 5_000, 10].into_iter().for_each(|bytes| follower.give(batch(1, bytes, now)));
        follower.settle();
        follower.log.raise_start(&mut follower.world.turn(), &mut follower.dir, 4);
        // The recovery point is written, then durable, then snapshots go for it.
        (0..3).for_each(|_| follower.checkpoint());
        assert_eq!(follower.log.snapshots, snapshots);
        assert_eq!(follower.truncate(5), 5);
        assert_eq!(follower.log.producers().get(7).map(|entry| entry.batches[0].last_offset), remembered);
    }
}

#[test]
fn snapshots_do_not_heap_up_above_a_high_watermark_that_stands_still() {
    let mut follower = Follower::new(1);
    follower.high_watermark = 2;
    for _ in 0..30 {
        follower.give(batch(1, 800, follower.world.now.wall));
        (0..3).for_each(|_| follower.checkpoint());
    }
    assert_eq!(follower.log.segments().map(|segment| segment.base_offset()).collect::<Vec<_>>(), [0, 10, 20]);
    assert_eq!(follower.log.snapshots, [2, 10, 20, 30]);
}

#[test]
fn what_does_not_follow_the_log_is_refused() {
    let mut follower = Follower::new(1);
    follower.epoch = 3;
    let now = follower.world.now.wall;
    follower.give(batch(2, 10, now));
    let placed = |offset, epoch| {
        let mut batch = batch(1, 10, now);
        batch.place(offset, epoch);
        batch.to_bytes()
    };
    let check = |bytes| FollowerBatches::check(&follower.log, bytes).map(|batches| batches.end());
    assert_eq!(check(placed(2, 3)), Ok(3));
    assert_eq!(check([placed(2, 3), placed(3, 5)].concat().into()), Ok(4));
    assert_eq!(check(placed(1, 3)), Err(ErrorCode::OffsetOutOfRange));
    assert_eq!(check(placed(3, 3)), Err(ErrorCode::OffsetOutOfRange));
    assert_eq!(check(placed(2, 2)), Err(ErrorCode::UnknownLeaderEpoch));
    assert_eq!(check([placed(2, 4), placed(3, 3)].concat().into()), Err(ErrorCode::UnknownLeaderEpoch));
    let whole = placed(2, 3);
    assert_eq!(check(whole.slice(..whole.len() - 1)), Err(ErrorCode::CorruptMessage));
    let mut flipped = whole.to_vec();
    *flipped.last_mut().unwrap() ^= 1;
    assert_eq!(check(flipped.into()), Err(ErrorCode::CorruptMessage));
    assert!(follower.world.effects.iter().all(|effect| !matches!(effect, Effect::Close { .. })));
}

#[test]
fn no_time_is_found_in_what_is_cut_off_and_still_in_the_file() {
    let mut follower = Follower::new(1);
    [10, 20].into_iter().for_each(|time| follower.give(batch(1, 1, Timestamp(time))));
    follower.settle();
    follower.chill();
    follower.truncate(1);
    follower.give(batch(1, 1, Timestamp(30)));
    let Follower { log, world, .. } = follower;
    let TimestampSearch::Load { at_or_after, range } = log.search_timestamp(Timestamp(15), &mut 0) else { panic!() };
    let bytes = world.disk.load(&range.file, range.at, range.len).unwrap();
    let found = log.search_timestamp_in(at_or_after, &range, bytes, &mut 0);
    assert_matches!(found, Ok(TimestampSearch::Found { timestamp: Timestamp(30), .. }));
}

#[test]
fn a_full_disk_is_not_asked_again_and_again_to_keep_where_an_empty_log_begins() {
    let mut follower = Follower::new(1);
    follower.log.restart_at(&mut follower.world.turn(), &mut follower.dir, 7);
    let calls = follower.world.calls;
    follower.world.fault = Some((calls, Fault::Definite(StorageErrorKind::NoSpace)));
    follower.settle();
    assert_eq!(follower.world.calls, calls + 1);
    follower.world.pass(10_000);
    follower.settle();
    assert!(follower.world.disk.file(&layout::path(&follower.log.dir, LogFile::PartitionMetadata)).is_some());
}

/// T1.
#[test]
fn snapshots_that_failed_are_not_what_older_ones_are_given_up_for() {
    let mut follower = Follower::new(1);
    follower.give(idempotent(1, follower.world.now.wall, (7, 0, 0)));
    follower.checkpoint();
    for _ in 0..2 {
        follower.give(batch(1, 1, follower.world.now.wall));
        follower.settle();
        follower.world.fault = Some((follower.world.calls, Fault::Definite(StorageErrorKind::NoSpace)));
        follower.checkpoint();
        follower.world.pass(10_000);
        follower.dir.on_tick(&mut follower.world.turn());
        follower.settle();
    }
    let first = layout::path(&follower.log.dir, LogFile::Snapshot(1));
    for is_needed in [true, false] {
        follower.checkpoint();
        assert_eq!(follower.world.disk.file(&first).is_some(), is_needed);
    }
}
