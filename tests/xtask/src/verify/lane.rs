//! Suites that follow one another.

use std::{process::Command, time::Instant};

use super::{
    Context,
    log::{Log, PRINTED_LINES},
    suites::{Suite, Work},
    summary::{Ended, Verdict},
    turn::Turn,
};
use crate::{
    run::{self, group},
    tools::path,
};

pub fn run(context: &Context, mut waiting: Vec<&Suite>) -> Vec<Ended> {
    let mut ended: Vec<Ended> = Vec::new();
    while !waiting.is_empty() {
        let suite = waiting.remove(next(&waiting, |suite| context.toolbox.is_settled(suite.needs)));
        let turn = if suite.takes_turns { context.turn } else { Turn::All };
        let start = Instant::now();
        let verdict = match left_out(context, suite, &ended) {
            Some(verdict) => verdict,
            None => {
                println!("── {}", suite.name);
                in_the_open(context, suite)
            }
        };
        let took = start.elapsed();
        match &verdict {
            Verdict::Passed => println!("── {} passed in {:.1} s", suite.name, took.as_secs_f64()),
            Verdict::Failed(why) => println!("── {} FAILED: {why}", suite.name),
            Verdict::LeftOut(why) => println!("── {} is LEFT OUT: {why}", suite.name),
        }
        ended.push(Ended { name: suite.name, verdict, took, turn });
    }
    ended
}

/// The first whose tools are there and that waits for none of the others; if none is ready, the first of all.
fn next(waiting: &[&Suite], has_its_tools: impl Fn(&Suite) -> bool) -> usize {
    let waits = |suite: &Suite| suite.after.is_some_and(|after| waiting.iter().any(|other| other.name == after));
    waiting.iter().position(|suite| has_its_tools(suite) && !waits(suite)).unwrap_or_default()
}

/// Why it cannot run, if so.
fn left_out(context: &Context, suite: &Suite, ended: &[Ended]) -> Option<Verdict> {
    if !context.toolbox.is_settled(suite.needs) {
        println!("── {} waits for its tools", suite.name);
    }
    if let Err(missing) = context.toolbox.wait(suite.needs) {
        let is_unbuilt = suite.needs.iter().any(|&tool| tool.is_essential() && context.toolbox.path_of(tool).is_none());
        return Some(without(missing, is_unbuilt || context.must_all_be_there && !suite.is_optional));
    }
    let before = ended.iter().find(|ended| Some(ended.name) == suite.after)?;
    (before.verdict != Verdict::Passed).then(|| Verdict::LeftOut(format!("there is no {} to run on", before.name)))
}

fn without(missing: String, must_all_be_there: bool) -> Verdict {
    if must_all_be_there { Verdict::Failed(missing) } else { Verdict::LeftOut(missing) }
}

/// Runs it, says now and then that it runs, and prints what a failing one said.
fn in_the_open(context: &Context, suite: &Suite) -> Verdict {
    let log = match Log::create(suite.name) {
        Ok(log) => log,
        Err(why) => return Verdict::Failed(why),
    };
    let Err(why) = log.watched(suite.name, || work(context, suite, &log)) else { return Verdict::Passed };
    println!("\n── what {} said (also in {})\n{}\n", suite.name, log.path().display(), log.tail(PRINTED_LINES));
    Verdict::Failed(why)
}

fn work(context: &Context, suite: &Suite, log: &Log) -> Result<(), String> {
    match suite.work {
        Work::Here(look) => look().inspect_err(|why| log.say(why)),
        Work::Programs(programs) => {
            for mut command in programs(context)? {
                command.env("PATH", path::with_ours()).env("OTTLA_VERIFY", context.effort.name());
                command.envs(context.toolbox.environment());
                one(&mut command, log)?;
            }
            Ok(())
        }
    }
}

fn one(command: &mut Command, log: &Log) -> Result<(), String> {
    let words = std::iter::once(command.get_program()).chain(command.get_args());
    log.say(&words.map(|word| word.to_string_lossy()).fold("$".to_owned(), |line, word| line + " " + &word));
    match group::run(command, log.file()) {
        Ok(group::End::Exited(status)) if status.success() => Ok(()),
        Ok(group::End::Exited(status)) => Err(status.to_string()),
        Ok(group::End::Silent) => Err("it hung, and was killed".to_owned()),
        Err(why) => Err(run::does_not_start(command, &why)),
    }
}

#[cfg(test)]
mod tests {
    use std::{assert_matches, time::Duration};

    use super::*;
    use crate::{
        tools::{Tool, Toolbox},
        verify::{Effort, suites},
    };

    fn context(must_all_be_there: bool) -> Context {
        Context { toolbox: Toolbox::default(), effort: Effort::Full, turn: Turn::All, commit: 0, must_all_be_there }
    }

    fn named<'a>(suites: &'a [Suite], name: &str) -> &'a Suite {
        suites.iter().find(|suite| suite.name == name).unwrap()
    }

    #[test]
    fn a_suite_with_its_tools_goes_before_one_without() {
        let all = suites::all(Effort::Plain);
        let waiting = [named(&all, "kcat"), named(&all, "web check"), named(&all, "web unit")];
        assert_eq!(next(&waiting, |suite| !suite.needs.contains(&Tool::Kcat)), 1);
        assert_eq!(next(&waiting, |_| true), 0);
        assert_eq!(next(&waiting, |_| false), 0);
    }

    #[test]
    fn a_suite_never_goes_before_the_one_it_comes_after() {
        let all = suites::all(Effort::Plain);
        let waiting = [named(&all, "page"), named(&all, "web in Chromium"), named(&all, "wasm in Firefox")];
        assert_eq!(next(&waiting, |suite| suite.name != "page"), 2);
        assert_eq!(next(&waiting[1..], |_| true), 0);
    }

    #[test]
    fn a_missing_tool_is_a_failure_only_where_all_must_be_there() {
        assert_eq!(without("kcat is missing".to_owned(), false), Verdict::LeftOut("kcat is missing".to_owned()));
        assert_eq!(without("kcat is missing".to_owned(), true), Verdict::Failed("kcat is missing".to_owned()));
    }

    #[test]
    fn packages_that_do_not_install_fail_everybody() {
        let context = context(false);
        context.toolbox.settle(Tool::NodePackages, Err("a broken lock".to_owned()));
        let verdict = left_out(&context, named(&suites::all(Effort::Fast), "web unit"), &[]);
        assert_eq!(verdict, Some(Verdict::Failed("a broken lock".to_owned())));
    }

    #[test]
    fn what_nobody_has_to_have_fails_nobody() {
        let context = context(true);
        let all = suites::all(Effort::Full);
        context.toolbox.settle(Tool::Go, Err("no Go".to_owned()));
        context.toolbox.settle(Tool::Kcat, Err("no kcat".to_owned()));
        let verdict = |name| left_out(&context, named(&all, name), &[]);
        assert_eq!(verdict("franz-go"), Some(Verdict::LeftOut("no Go".to_owned())));
        assert_eq!(verdict("kcat"), Some(Verdict::Failed("no kcat".to_owned())));
    }

    #[test]
    fn what_has_nothing_to_run_on_is_left_out_and_not_passed() {
        let context = context(true);
        let suite = Suite { needs: &[], ..*named(&suites::all(Effort::Plain), "web in Chromium") };
        let page = |verdict| [Ended { name: "page", verdict, took: Duration::ZERO, turn: Turn::All }];
        assert_eq!(left_out(&context, &suite, &page(Verdict::Passed)), None);
        let verdict = left_out(&context, &suite, &page(Verdict::Failed("it does not build".to_owned())));
        assert_matches!(verdict, Some(Verdict::LeftOut(_)));
    }
}
