//! `cargo verify`: every suite, then one summary.

mod licences;
pub mod log;
mod runner;
mod suites;
mod summary;
mod turns;
mod worlds;

use std::{collections::BTreeSet, process::ExitCode, sync::Mutex, time::Instant};

use clap::Args;

use crate::{
    run::group,
    tools::{self, Toolbox},
};
use turns::Turns;

/// Suites that run side by side. Each has tests or builds for two cores, but waits for much of its time.
const RUNNERS: usize = 2;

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
    let turns = Mutex::new(Turns::new(chosen.clone()));
    let toolbox = Toolbox::default();
    let context = runner::Context { toolbox: &toolbox, effort, must_all_be_there: tools::must_all_be_there() };
    std::thread::scope(|scope| {
        scope.spawn(|| toolbox.get(&wanted));
        for _ in 0..RUNNERS {
            scope.spawn(|| runner::run(&context, &turns));
        }
    });
    let mut ended = turns.into_inner().expect("nothing panics under this lock").into_ended();
    ended.sort_by_key(|ended| chosen.iter().position(|suite| suite.name == ended.name));
    summary::summarise(&ended, effort.name(), start.elapsed())
}
