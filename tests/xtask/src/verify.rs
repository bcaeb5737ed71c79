//! `cargo verify`: every suite, then one summary.
//!
//! Two lanes run side by side, of about the same length: what cargo runs, and the page with its tests. Within a lane
//! suites take turns, in the order of their list, but one whose tools are still being got lets the next go first.

mod lane;
mod licences;
pub mod log;
mod suites;
mod summary;
mod worlds;

use std::{collections::BTreeSet, process::ExitCode, time::Instant};

use clap::Args;

use crate::{
    run::group,
    tools::{self, Toolbox},
};
use suites::Lane;

#[derive(Debug, Args)]
pub struct Options {
    /// Only what the daily loop needs: under two minutes once everything is built
    #[arg(long, conflicts_with = "full")]
    fast: bool,
    /// All of it, however long it takes
    #[arg(long)]
    full: bool,
    /// Only suites whose name has one of these words, and those that they run on
    suites: Vec<String>,
}

/// How much is run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Effort {
    Fast,
    Plain,
    Full,
}

impl Effort {
    /// As the tests that have a long form read it.
    fn name(self) -> &'static str {
        match self {
            Self::Fast => "fast",
            Self::Plain => "plain",
            Self::Full => "full",
        }
    }
}

pub fn verify(options: &Options) -> ExitCode {
    let effort = match (options.fast, options.full) {
        (true, _) => Effort::Fast,
        (_, true) => Effort::Full,
        _ => Effort::Plain,
    };
    if let Err(why) = options.suites.iter().try_for_each(|word| suites::check_word(effort, word)) {
        eprintln!("{why}");
        return ExitCode::from(crate::REFUSED);
    }
    let chosen = suites::chosen(effort, &options.suites);
    group::end_all_on_interrupt();
    let start = Instant::now();
    let wanted: BTreeSet<_> = chosen.iter().flat_map(|suite| suite.needs.iter().copied()).collect();
    let (cargo, web): (Vec<_>, Vec<_>) = chosen.iter().partition(|suite| suite.lane == Lane::Cargo);
    let toolbox = Toolbox::default();
    let context = lane::Context { toolbox: &toolbox, effort, must_all_be_there: tools::must_all_be_there() };
    let mut ended = std::thread::scope(|scope| {
        scope.spawn(|| toolbox.get(&wanted));
        let other = scope.spawn(|| lane::run(&context, web));
        let mut ended = lane::run(&context, cargo);
        ended.extend(other.join().expect("a lane has no panic of its own"));
        ended
    });
    ended.sort_by_key(|ended| chosen.iter().position(|suite| suite.name == ended.name));
    summary::summarise(&ended, effort.name(), start.elapsed())
}
