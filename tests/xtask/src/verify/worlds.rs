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
/// Where there is no commit to go by.
const START: u64 = 1_000;

/// Other seeds with each commit, the same for everybody who has it.
pub fn of_this_commit(effort: Effort) -> Vec<Command> {
    let commit = run::output(&mut run::command("git", &["rev-parse", "HEAD"]));
    let start = commit.as_deref().and_then(start_of).unwrap_or(START);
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

/// Of a commit's first digits: enough for no two to be near each other, few enough to be typed again.
fn start_of(commit: &str) -> Option<u64> {
    u64::from_str_radix(commit.get(..8)?, 16).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_commit_has_its_own_seeds() {
        assert_eq!(start_of("0000000f5d11b738ec4d35c94a23d33f38e8adc3\n"), Some(15));
        assert_eq!(start_of("fatal: not a git repository"), None);
        assert_eq!(start_of(""), None);
    }
}
