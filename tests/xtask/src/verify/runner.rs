//! Runs one suite after the other, and says how each went.

use std::{process::Command, sync::Mutex, time::Instant};

use super::{
    Effort,
    log::{Log, PRINTED_LINES},
    suites::{Suite, Work},
    summary::{Ended, Verdict},
    turns::{Turn, Turns},
};
use crate::{
    run::{self, group},
    tools::{Toolbox, path},
};

#[derive(Debug)]
pub struct Context<'a> {
    pub toolbox: &'a Toolbox,
    pub effort: Effort,
    pub must_all_be_there: bool,
}

/// Until there is no turn for it.
pub fn run(context: &Context<'_>, turns: &Mutex<Turns>) {
    // Under one lock, so that a lane stays with its runner.
    let next = |ended: Option<Ended>| {
        let mut turns = turns.lock().expect("nothing panics under this lock");
        if let Some(ended) = ended {
            turns.end(ended);
        }
        turns.begin(|suite| context.toolbox.is_settled(suite.needs))
    };
    let mut ended = None;
    while let Some(turn) = next(ended) {
        let suite = &turn.suite;
        let start = Instant::now();
        let verdict = match left_out(context, &turn) {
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
        ended = Some(Ended { name: suite.name, verdict, took });
    }
}

/// Why it cannot run, if so.
fn left_out(context: &Context<'_>, Turn { suite, lacks }: &Turn) -> Option<Verdict> {
    if !context.toolbox.is_settled(suite.needs) {
        println!("── {} waits for its tools", suite.name);
    }
    if let Err(missing) = context.toolbox.wait(suite.needs) {
        let is_unbuilt = suite.needs.iter().any(|&tool| tool.is_essential() && context.toolbox.path_of(tool).is_none());
        return Some(without(missing, is_unbuilt || context.must_all_be_there && !suite.is_optional));
    }
    lacks.map(|before| Verdict::LeftOut(format!("there is no {before} to run on")))
}

fn without(missing: String, must_all_be_there: bool) -> Verdict {
    if must_all_be_there { Verdict::Failed(missing) } else { Verdict::LeftOut(missing) }
}

/// Runs it, says now and then that it runs, and prints what a failing one said.
fn in_the_open(context: &Context<'_>, suite: &Suite) -> Verdict {
    let log = match Log::create(suite.name) {
        Ok(log) => log,
        Err(why) => return Verdict::Failed(why),
    };
    let Err(why) = log.watched(suite.name, || work(context, suite, &log)) else { return Verdict::Passed };
    println!("\n── what {} said (also in {})\n{}\n", suite.name, log.path().display(), log.tail(PRINTED_LINES));
    Verdict::Failed(why)
}

fn work(context: &Context<'_>, suite: &Suite, log: &Log) -> Result<(), String> {
    match suite.work {
        Work::Here(look) => look().inspect_err(|why| log.say(why)),
        Work::Programs(programs) => {
            for mut command in programs(context.toolbox, context.effort)? {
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
    use std::assert_matches;

    use super::*;
    use crate::{tools::Tool, verify::suites};

    fn turn(name: &str) -> Turn {
        Turn { suite: suites::all(Effort::Full).into_iter().find(|suite| suite.name == name).unwrap(), lacks: None }
    }

    #[test]
    fn a_missing_tool_is_a_failure_only_where_all_must_be_there() {
        assert_eq!(without("kcat is missing".to_owned(), false), Verdict::LeftOut("kcat is missing".to_owned()));
        assert_eq!(without("kcat is missing".to_owned(), true), Verdict::Failed("kcat is missing".to_owned()));
    }

    #[test]
    fn packages_that_do_not_install_fail_everybody() {
        let toolbox = Toolbox::default();
        let context = Context { toolbox: &toolbox, effort: Effort::Fast, must_all_be_there: false };
        toolbox.settle(Tool::NodePackages, Err("a broken lock".to_owned()));
        let verdict = left_out(&context, &turn("web unit"));
        assert_eq!(verdict, Some(Verdict::Failed("a broken lock".to_owned())));
    }

    #[test]
    fn what_nobody_has_to_have_fails_nobody() {
        let toolbox = Toolbox::default();
        let context = Context { toolbox: &toolbox, effort: Effort::Full, must_all_be_there: true };
        toolbox.settle(Tool::Go, Err("no Go".to_owned()));
        toolbox.settle(Tool::Kcat, Err("no kcat".to_owned()));
        let verdict = |name| left_out(&context, &turn(name));
        assert_eq!(verdict("franz-go"), Some(Verdict::LeftOut("no Go".to_owned())));
        assert_eq!(verdict("kcat"), Some(Verdict::Failed("no kcat".to_owned())));
    }

    #[test]
    fn what_has_nothing_to_run_on_is_left_out_and_not_passed() {
        let toolbox = Toolbox::default();
        let context = Context { toolbox: &toolbox, effort: Effort::Plain, must_all_be_there: true };
        let suite = Suite { needs: &[], ..turn("web in Chromium").suite };
        assert_eq!(left_out(&context, &Turn { suite, lacks: None }), None);
        assert_matches!(left_out(&context, &Turn { suite, lacks: Some("page") }), Some(Verdict::LeftOut(_)));
    }
}
