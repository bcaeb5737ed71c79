//! The stories of `tests/scenarios`: each ends as it says, as it is written and with other randomness (B18, B19, B21, T02, T07, T08,
//! T12, T13, T14, T17, G07, W01, W02, W03; P2, R10, T1, S1, S5). `quorum` is clusters by seed, of two versions at first (K7), with
//! snapshots of their metadata all the time (Q06); `replication` has partitions on several of them, which all are led and whole
//! again once nothing goes wrong any more (R5, R6, R8, R9, L2, L4, L6, L9). In `voter-added-while-down` others vote than at first (O3, Q11).

use ottla_core::{
    time::Instant,
    world::{Phase, World},
};
use ottla_tests::{
    effort::Effort,
    sim::{Outcome, seeds, stories},
};

/// Beside the story's own.
fn other_seeds() -> &'static [u64] {
    match Effort::asked() {
        Effort::Fast => &[],
        Effort::Plain => &[1],
        Effort::Full => &[1, 2, 3, 4, 5],
    }
}

/// The daily loop has one in `step`.
fn slice<T>(all: Vec<T>, step: usize) -> impl Iterator<Item = T> {
    all.into_iter().step_by(if Effort::asked() == Effort::Fast { step } else { 1 })
}

#[test]
fn every_story_ends_as_it_says() {
    let names = stories::names();
    assert!(names.len() > 12, "{names:?}");
    for name in slice(names, 6).filter(|name| name != stories::CANARY) {
        let story = stories::load(&name).unwrap_or_else(|why| panic!("{why}"));
        for seed in std::iter::once(story.scenario.swarm.seed).chain(other_seeds().iter().copied()) {
            let outcome = Outcome::of(story.with_seed(seed));
            assert_eq!(outcome.failure, None, "cargo sim -- --scenario {name} --start {seed}");
            assert_eq!(outcome.world.phase(), Phase::Over, "{name}, seed {seed}");
        }
    }
}

/// Whoever runs scenarios and sees this one pass sees nothing.
#[test]
fn the_canary_fails() {
    let outcome = Outcome::of(stories::load(stories::CANARY).unwrap().scenario);
    let failure = outcome.failure.expect("the canary fails");
    assert_eq!(failure.code, "expect");
    assert!(failure.what.contains("somebody-changed-it") && failure.what.contains("k=v"), "{failure}");
}

/// No promise, but what goes wrong in Apache Kafka 4.4 too: whoever mends it has decision 28 to rewrite.
#[test]
fn a_replica_that_has_missed_a_marker_shows_what_was_aborted() {
    let mut world = World::new(stories::load("marker-missed").unwrap().scenario);
    world.run_until(Instant(39_000_000));
    let has_read = |visitor: usize, value: &str| {
        let (reader, _) = world.visitors()[visitor - 1].reader().expect("it still reads");
        reader.read.iter().any(|record| record.value.as_deref() == Some(value))
    };
    assert_eq!((has_read(3, "committed"), has_read(3, "aborted")), (true, false), "from the first leader");
    assert_eq!((has_read(4, "committed"), has_read(4, "aborted")), (true, true), "from the one that was away");
}

#[test]
fn what_failed_once_fails_no_more() {
    for old in slice(seeds::all().unwrap_or_else(|why| panic!("{why}")), 16) {
        let outcome = Outcome::of(old.scenario().unwrap_or_else(|why| panic!("{why}")));
        assert_eq!(outcome.failure, None, "{} {:?}: {}", old.seed, old.scenario, old.what);
    }
}

/// A storm that never gets to what only storms do says nothing of it.
#[test]
fn storms_get_to_what_no_other_world_does() {
    let storms = stories::load("storms").unwrap();
    let mut missing = match Effort::asked() {
        Effort::Fast => Vec::new(),
        _ => vec!["an unclean election", "voters changed"],
    };
    for seed in 1..=200 {
        let outcome = Outcome::of(storms.with_seed(seed));
        assert_eq!(outcome.failure, None, "cargo sim -- --scenario storms --start {seed}");
        missing.retain(|mark| !outcome.world.invariants().marks.contains_key(mark));
        if missing.is_empty() {
            return;
        }
    }
    panic!("no storm came to {missing:?}");
}

/// A world in which nothing was acknowledged keeps every promise. Of storms, eight in twenty are such.
#[test]
fn squalls_have_records_to_lose() {
    let squalls = stories::load("squalls").unwrap();
    let seeds = if Effort::asked() == Effort::Fast { 3 } else { 20 };
    let empty = Vec::from_iter((1..=seeds).filter(|seed| {
        let outcome = Outcome::of(squalls.with_seed(*seed));
        assert_eq!(outcome.failure, None, "cargo sim -- --scenario squalls --start {seed}");
        outcome.world.records_under_faults() == 0
    }));
    assert!(empty.len() as u64 <= seeds / 10, "nothing was acknowledged with the seeds {empty:?}");
}
