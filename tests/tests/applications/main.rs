//! Applications that call whatever a client has, whenever they like (decision 29).
//!
//! A world's visitors behave well, and its brokers do not. Here it is the other way round: the machines that the page ships are called in
//! any order, and get a turn only for an input or at a deadline of their own.
//!
//! `OTTLA_SEEDS=1..1000 cargo test --test applications` runs those seeds; one alone tells each call and each answer.

mod caller;
mod cluster;
mod consumers;
mod edges;
mod producers;

use std::panic::catch_unwind;

use ottla_tests::effort::{Effort, progress};

/// A seed is another run whenever a client asks something sooner or later: what one has found is kept as a test beside that client.
fn for_each_seed(run: fn(cluster::Cluster)) {
    let seeds: Vec<u64> = match (std::env::var("OTTLA_SEEDS"), Effort::asked()) {
        (Ok(seeds), _) => {
            let (first, last) = seeds.split_once("..").unwrap_or((&seeds, &seeds));
            (first.parse().unwrap()..=last.parse().unwrap()).collect()
        }
        (_, Effort::Full) => (1..=1_000).collect(),
        _ => (1..=30).collect(),
    };
    let fails = |seed: &&u64| {
        if seed.is_multiple_of(100) {
            progress(format_args!("seed {seed} of {}", seeds.len()));
        }
        catch_unwind(|| run(cluster::Cluster::new(**seed, seeds.len() == 1))).is_err()
    };
    let failed = Vec::from_iter(seeds.iter().filter(fails));
    assert!(failed.is_empty(), "OTTLA_SEEDS: each of {failed:?}");
}

#[test]
fn consumers_keep_their_promises_whatever_is_called() {
    for_each_seed(consumers::run);
}

#[test]
fn producers_keep_their_promises_whatever_is_called() {
    for_each_seed(producers::run);
}
