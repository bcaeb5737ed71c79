//! `cargo verify`: every suite, then one summary.
//!
//! Two lanes run side by side, of about the same length: what runs natively, and wasm with the page. Within a lane
//! suites follow one another, in the order of their list, but one whose tools are still being got lets the next go first.

mod lane;
mod licences;
pub mod log;
mod suites;
mod summary;
mod turn;
mod worlds;

use std::{collections::BTreeSet, process::ExitCode, time::Instant};

use clap::Args;

use crate::{
    run::{self, group},
    tools::{self, Toolbox},
};
use suites::Lane;
use turn::Turn;

#[derive(Debug, Args)]
pub struct Options {
    /// Only what the daily loop needs: under two minutes once everything is built
    #[arg(long, conflicts_with = "full")]
    fast: bool,
    /// All of it, however long it takes
    #[arg(long)]
    full: bool,
    /// The page's tests in browsers and the long ones with Apache Kafka take turns: 1 to 4, or "all" [default: by the commit]
    #[arg(long, conflicts_with_all = ["fast", "full"])]
    turn: Option<Turn>,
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

/// What the suites of one run go by.
#[derive(Debug)]
struct Context {
    toolbox: Toolbox,
    effort: Effort,
    turn: Turn,
    /// The number of the commit's first digits: other seeds with each commit, the same for everybody who has it.
    commit: u32,
    must_all_be_there: bool,
}

/// Where there is no commit to go by.
const NO_COMMIT: u32 = 1_000;

/// Of a commit's first digits: enough for no two to be near each other, few enough to be typed again.
fn number_of(commit: &str) -> Option<u32> {
    u32::from_str_radix(commit.get(..8)?, 16).ok()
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
    let (native, web): (Vec<_>, Vec<_>) = chosen.iter().partition(|suite| suite.lane == Lane::Native);
    let head = run::output(&mut run::command("git", &["rev-parse", "HEAD"]));
    let commit = head.as_deref().and_then(number_of).unwrap_or(NO_COMMIT);
    let turn = options.turn.unwrap_or(if effort == Effort::Plain { Turn::of(commit) } else { Turn::All });
    let context =
        Context { toolbox: Toolbox::default(), effort, turn, commit, must_all_be_there: tools::must_all_be_there() };
    let mut ended = std::thread::scope(|scope| {
        scope.spawn(|| context.toolbox.get(&wanted));
        let other = scope.spawn(|| lane::run(&context, web));
        let mut ended = lane::run(&context, native);
        ended.extend(other.join().expect("a lane has no panic of its own"));
        ended
    });
    ended.sort_by_key(|ended| chosen.iter().position(|suite| suite.name == ended.name));
    summary::summarise(&ended, effort.name(), start.elapsed())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_commit_has_its_own_number() {
        assert_eq!(number_of("0000000f5d11b738ec4d35c94a23d33f38e8adc3\n"), Some(15));
        assert_eq!(number_of("fatal: not a git repository"), None);
        assert_eq!(number_of(""), None);
    }
}
