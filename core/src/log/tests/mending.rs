//! Opening a log that was begun anew or damaged, with power lost at any call of either.

use super::{
    disk::Disk,
    follower::{Follower, assert_holds, listed, open},
    world::{Fault, World, batch, idempotent, transactional},
};
use crate::{
    effect::FileName,
    log::layout::{self, LogFile},
    record::internal::TransactionMarker,
    rng::Rng,
};

/// Some segments with transactions, all durable and none read at the next start.
fn filled(seed: u64) -> Follower {
    let mut follower = Follower::new(seed);
    follower.give_some(&mut Rng::new(seed / 100), 60);
    follower.checkpoint();
    follower
}

fn files(disk: &Disk, is_meant: fn(LogFile) -> bool) -> Vec<FileName> {
    disk.names().into_iter().filter(|name| layout::parse(name).is_some_and(|(_, file)| is_meant(file))).collect()
}

#[test]
fn nothing_is_written_of_a_log_that_is_whole() {
    for (seed, has_recovery_points) in (0..10).flat_map(|seed| [(seed, true), (seed, false)]) {
        let mut follower = Follower::new(seed);
        follower.give_some(&mut Rng::new(seed), 60);
        let mut world = follower.world;
        if !has_recovery_points {
            world.disk.lose(layout::RECOVERY_POINTS);
        }
        world.disk.touched.clear();
        open(&mut world);
        assert_eq!(Vec::from_iter(world.disk.touched), [layout::BROKER_EPOCH.into()], "seed {seed}");
    }
}

/// Begins anew at what `prepare` gives, and loses power at each call in turn. Gives each world that was left.
fn begun_anew(prepare: impl Fn(&mut Follower) -> i64) -> impl Iterator<Item = World> {
    (0..20).flat_map(|seed| (0..5).map(move |call| (seed, call))).map(move |(seed, call)| {
        let mut follower = filled(seed);
        let start = prepare(&mut follower);
        follower.checkpoint();
        follower.world.fault = Some((follower.world.calls + call, Fault::Crash(false)));
        follower.log.restart_at(&mut follower.world.turn(), &mut follower.dir, start);
        follower.settle();
        follower.world.fault = None;
        follower.world
    })
}

/// A member of a cluster opens every log that it finds, before it knows which were moved away.
#[test]
fn a_log_that_was_being_removed_can_be_opened() {
    for (seed, call) in (0..20).flat_map(|seed| (0..4).map(move |call| (seed, call))) {
        let mut follower = filled(seed);
        let start = follower.log.log_end_offset();
        follower.give(batch(1, 9_000, follower.world.now.wall));
        follower.settle();
        follower.log.raise_start(&mut follower.world.turn(), &mut follower.dir, start);
        follower.checkpoint();
        follower.world.fault = Some((follower.world.calls + call, Fault::Crash(false)));
        follower.log.clone().remove(&mut follower.world.turn(), &mut follower.dir);
        follower.settle();
        follower.world.fault = None;
        let opened = follower.world.open(|_| listed()).expect("power stays on");
        assert_eq!(opened.err().map(|refused| refused.why), None, "seed {seed}, call {call}");
    }
}

#[test]
fn a_log_that_begins_anew_further_on_has_no_transaction_open() {
    let prepare = |follower: &mut Follower| {
        follower.give(transactional(1, follower.world.now.wall, (20, 0, 0)));
        1_000
    };
    let mut anew = 0;
    for mut world in begun_anew(prepare) {
        // The second time from what the first left.
        for _ in 0..2 {
            let (_, log) = open(&mut world);
            if log.log_start_offset() == 1_000 {
                assert_eq!(log.producers().first_unstable(1_010), None);
                anew += 1;
            }
        }
    }
    assert!(anew > 0);
}

#[test]
fn a_log_that_begins_anew_further_back_opens() {
    let prepare = |follower: &mut Follower| {
        let start = follower.log.log_end_offset() - 1;
        follower.log.raise_start(&mut follower.world.turn(), &mut follower.dir, start);
        2
    };
    for mut world in begun_anew(prepare) {
        let (_, log) = open(&mut world);
        assert!(log.log_start_offset() > 2 || log.log_end_offset() == 2);
    }
}

fn with_zeros(disk: &mut Disk) {
    let indexes = files(disk, |file| matches!(file, LogFile::TransactionIndex(_)));
    assert!(!indexes.is_empty());
    indexes.iter().for_each(|file| disk.damage(file, |bytes| bytes.extend([0; 34])));
}

fn without_indexes_of_the_last(disk: &mut Disk) {
    let last = files(disk, |file| matches!(file, LogFile::Log(_))).pop().expect("a segment");
    let is_its_index = |file: &&FileName| file.starts_with(last.trim_end_matches("log")) && file.ends_with("index");
    disk.names().iter().filter(is_its_index).for_each(|file| disk.lose(file));
}

#[test]
fn what_was_aborted_is_known_however_often_its_mending_is_broken_off() {
    let as_in_a_swap = |disk: &mut Disk| {
        let is_of_first =
            |file| matches!(file, LogFile::TransactionIndex(0) | LogFile::TimeIndex(0) | LogFile::Index(0));
        files(disk, is_of_first).iter().for_each(|file| disk.lose(file));
    };
    for damage in [with_zeros, as_in_a_swap, without_indexes_of_the_last] {
        for seed in (0..1_000).step_by(50) {
            let Follower { mut world, batches, .. } = filled(seed);
            damage(&mut world.disk);
            for call in 0.. {
                let mut world = World::on(world.disk.clone(), seed + call);
                world.fault = Some((call, Fault::Crash(false)));
                if world.open(|_| listed()).is_some() {
                    break;
                }
                let (_, log) = open(&mut world);
                assert_holds(&log, &world.disk, &batches);
            }
        }
    }
}

/// KIP-360: a producer is known for longer than its records are kept.
#[test]
fn finding_what_was_aborted_forgets_no_producer() {
    for damage in [with_zeros, without_indexes_of_the_last] {
        let mut follower = Follower::new(1);
        let now = follower.world.now.wall;
        follower.give(idempotent(1, now, (20, 0, 0)));
        follower.give(batch(1, 9_000, now));
        follower.give(transactional(1, now, (21, 0, 0)));
        let marker =
            TransactionMarker { producer_id: 21, producer_epoch: 0, coordinator_epoch: 1, is_committed: false };
        follower.give(marker.batch(now));
        follower.checkpoint();
        follower.log.raise_start(&mut follower.world.turn(), &mut follower.dir, 2);
        follower.checkpoint();
        let Follower { mut world, batches, .. } = follower;
        damage(&mut world.disk);
        let (_, log) = open(&mut world);
        assert_eq!(log.log_start_offset(), 2);
        assert!(log.producers().get(20).is_some());
        assert_holds(&log, &world.disk, &batches);
    }
}

#[test]
fn a_time_index_of_zeros_is_made_again() {
    let Follower { mut world, batches, .. } = filled(1);
    let first = &files(&world.disk, |file| file == LogFile::TimeIndex(0))[0];
    world.disk.damage(first, |bytes| *bytes = vec![0; 12]);
    let (_, log) = open(&mut world);
    assert_holds(&log, &world.disk, &batches);
}

/// That is what operators of Kafka do where one of the two is damaged.
#[test]
fn without_both_offset_checkpoints_nothing_is_removed() {
    let mut follower = filled(1);
    let start = follower.log.log_end_offset();
    follower.give(batch(1, 9_000, follower.world.now.wall));
    follower.settle();
    follower.log.raise_start(&mut follower.world.turn(), &mut follower.dir, start);
    follower.checkpoint();
    let mut world = follower.world;
    [layout::LOG_STARTS, layout::RECOVERY_POINTS].into_iter().for_each(|document| world.disk.lose(document));
    let before = world.disk.names();
    let refused = world.open(|_| listed()).expect("power stays on").expect_err("where it begins is not known");
    assert_eq!((refused.why, world.disk.names()), (format!("begins at {start} instead of 0"), before));
}
