//! Whose turn it is.
//!
//! Suites of one lane never run side by side: they share files, or would only wait for cargo's lock. A runner that is free takes
//! a suite of the first lane that is free. So the long lanes begin first, and the short ones go to whichever runner is done
//! first: that is another one in a fresh clone than once all is built.

use super::{
    suites::Suite,
    summary::{Ended, Verdict},
};

#[derive(Debug)]
pub struct Turns {
    waiting: Vec<Suite>,
    running: Vec<Suite>,
    ended: Vec<Ended>,
}

/// A suite that is to run now.
#[derive(Debug)]
pub struct Turn {
    pub suite: Suite,
    /// The suite that it comes after, if that has not passed.
    pub lacks: Option<&'static str>,
}

impl Turns {
    pub fn new(waiting: Vec<Suite>) -> Self {
        Self { waiting, running: Vec::new(), ended: Vec::new() }
    }

    /// Within its lane a suite whose tools are still being got lets the next go first.
    ///
    /// `None`: what still waits does so for a suite that runs, and is left to its runner.
    pub fn begin(&mut self, has_its_tools: impl Fn(&Suite) -> bool) -> Option<Turn> {
        let possible = self.waiting.iter().enumerate().filter(|(_, suite)| self.may_begin(suite));
        let (at, _) = possible.min_by_key(|(_, suite)| (suite.lane, !has_its_tools(suite)))?;
        let suite = self.waiting.remove(at);
        self.running.push(suite);
        let has_passed = |name| self.ended.iter().any(|ended| ended.name == name && ended.verdict == Verdict::Passed);
        Some(Turn { suite, lacks: suite.after.filter(|&after| !has_passed(after)) })
    }

    fn may_begin(&self, suite: &Suite) -> bool {
        let mut not_over = self.waiting.iter().chain(&self.running);
        self.running.iter().all(|other| other.lane != suite.lane)
            && not_over.all(|other| Some(other.name) != suite.after)
    }

    pub fn end(&mut self, ended: Ended) {
        self.running.retain(|suite| suite.name != ended.name);
        self.ended.push(ended);
    }

    pub fn into_ended(self) -> Vec<Ended> {
        self.ended
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::{
        tools::Tool,
        verify::{Effort, suites},
    };

    fn turns_of(names: &[&str]) -> Turns {
        let waiting =
            Vec::from_iter(suites::all(Effort::Plain).into_iter().filter(|suite| names.contains(&suite.name)));
        assert_eq!(waiting.len(), names.len());
        Turns::new(waiting)
    }

    fn begin(turns: &mut Turns) -> Option<&'static str> {
        turns.begin(|_| true).map(|turn| turn.suite.name)
    }

    fn passed(name: &'static str) -> Ended {
        Ended { name, verdict: Verdict::Passed, took: Duration::ZERO }
    }

    #[test]
    fn suites_of_one_lane_take_turns_and_the_long_lanes_go_first() {
        let mut turns = turns_of(&["clippy", "cargo test", "kcat", "Apache Kafka", "web unit"]);
        assert_eq!([begin(&mut turns), begin(&mut turns)], [Some("clippy"), Some("web unit")]);
        turns.end(passed("clippy"));
        assert_eq!(begin(&mut turns), Some("cargo test"));
        turns.end(passed("web unit"));
        assert_eq!(begin(&mut turns), Some("kcat"));
        turns.end(passed("cargo test"));
        assert_eq!(begin(&mut turns), None);
    }

    #[test]
    fn a_suite_with_its_tools_goes_before_one_of_its_lane_without() {
        let first =
            |names, missing: Tool| turns_of(names).begin(|suite| !suite.needs.contains(&missing)).unwrap().suite.name;
        assert_eq!(first(&["kcat", "kafkajs"], Tool::Kcat), "kafkajs");
        assert_eq!(first(&["page", "web unit", "kcat"], Tool::NodePackages), "page");
    }

    #[test]
    fn a_suite_waits_for_the_one_it_comes_after_and_is_told_if_that_failed() {
        for (verdict, lacks) in [(Verdict::Passed, None), (Verdict::Failed("no".to_owned()), Some("page"))] {
            let mut turns = turns_of(&["page", "web in Firefox"]);
            assert_eq!([begin(&mut turns), begin(&mut turns)], [Some("page"), None]);
            turns.end(Ended { verdict, ..passed("page") });
            assert_eq!(turns.begin(|_| true).unwrap().lacks, lacks);
        }
    }

    #[test]
    fn a_runner_that_is_left_alone_runs_every_suite() {
        let all = suites::all(Effort::Full);
        let mut turns = Turns::new(all.clone());
        while let Some(name) = begin(&mut turns) {
            turns.end(passed(name));
        }
        assert_eq!(turns.into_ended().len(), all.len());
    }
}
