//! The worlds that a verify runs beside the tests' own.

use std::{path::PathBuf, process::Command};

use super::Effort;
use crate::run;

/// Seeds: each takes a core less than a second.
const PLAIN: u64 = 30;
const FULL: u64 = 2_000;
/// What a seed by itself never draws. Their first seeds are tests of `cargo test`; so many others run with `--full`.
const SCENARIOS: [&str; 7] =
    ["quorum", "replication", "groups", "migration", "transactions", "compaction", "tombstones"];
const OF_EACH_SCENARIO: u64 = 200;
/// Of either kind. Each takes a core a fifth of a second.
const STORMS_FULL: u64 = 1_500;

/// With seeds from `start` on.
pub fn sweeps(effort: Effort, start: u32) -> Vec<Command> {
    let (build, sim) = program("ottla-sim", effort);
    let sweep = |seeds: u64, of: &[&str]| {
        let mut sweep = run::command(&sim, of);
        sweep.args(["--start", &start.to_string(), "--seeds", &seeds.to_string()]);
        sweep
    };
    if effort != Effort::Full {
        return vec![build, sweep(PLAIN, &[])];
    }
    let scenarios = SCENARIOS.map(|name| sweep(OF_EACH_SCENARIO, &["--scenario", name]));
    let storms = ["storms", "squalls"].map(|name| sweep(STORMS_FULL, &["--scenario", name]));
    [build, sweep(FULL, &[])].into_iter().chain(storms).chain(scenarios).collect()
}

/// Writes down what worlds come to natively, for the tests that run the same ones as wasm.
pub fn digests(effort: Effort) -> Vec<Command> {
    let (build, worlds) = program("ottla-worlds", effort);
    let mut worlds = run::command(worlds, &[]);
    worlds.args(["--seeds", if effort == Effort::Full { "200" } else { "10" }, "--out"]).arg(digests_file());
    vec![build, worlds]
}

pub fn digests_file() -> PathBuf {
    run::target_dir().join("verify").join("worlds.txt")
}

/// What builds it, and the program. A release build takes minutes, which only thousands of seeds win back; and `cargo run` would
/// build the core anew, for want of the features that tests' packages add.
fn program(name: &str, effort: Effort) -> (Command, PathBuf) {
    let (build, folder) = match effort {
        Effort::Full => (run::cargo(&["build", "--release", "--package", "ottla-tests", "--bin", name]), "release"),
        _ => (run::cargo(&["build", "--test", "sim", "--bin", name]), "debug"),
    };
    (build, run::built(folder, name))
}
