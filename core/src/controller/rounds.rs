//! What the controller does of itself, by the clock.

use super::{Controller, Decision, elect::ELECTIONS_MAX, rules::is_due};
use crate::{
    record::internal::metadata::MetadataRecord,
    time::{Instant, sooner},
};

/// When each was last done.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Rounds {
    no_op: Instant,
    balance: Instant,
    unclean: Instant,
}

impl Rounds {
    pub fn begin(now: Instant) -> Self {
        Self { no_op: now, balance: now, unclean: now }
    }
}

impl<A> Controller<A> {
    /// The next thing that is due. Asked again, after its records were appended, until there is none. `has_room`: not only
    /// what was kept back for decisions.
    pub fn next_due(&mut self, now: Instant, has_room: bool) -> Option<Decision<()>> {
        self.check_ready().ok()?;
        if let Some(fenced) = self.fence_stale(now) {
            return Some(fenced);
        }
        let options = &self.rules.options;
        if options.balance_interval().is_some_and(|interval| is_due(self.rounds.balance, interval, now)) {
            return Some(end_round(self.balance(), &mut self.rounds.balance, now));
        }
        if is_due(self.rounds.unclean, options.unclean_interval, now) {
            return Some(end_round(self.elect_uncleanly(), &mut self.rounds.unclean, now));
        }
        if is_due(self.rounds.no_op, options.no_op_interval, now) {
            self.rounds.no_op = now;
            return has_room.then(|| Decision::new(vec![MetadataRecord::NoOp], ()));
        }
        None
    }

    pub fn next_deadline(&self) -> Option<Instant> {
        // P2: one that has no room for a decision waits for a commit, not for a time that has come.
        self.check_ready().ok()?;
        let options = &self.rules.options;
        let balance = options.balance_interval().map(|interval| self.rounds.balance + interval);
        let unclean = Some(self.rounds.unclean + options.unclean_interval);
        let no_op = Some(self.rounds.no_op + options.no_op_interval);
        let stale = self.heartbeats.next_deadline(self.end());
        sooner(sooner(stale, balance), sooner(unclean, no_op))
    }
}

/// A round that has elected as many as one may goes on at once.
fn end_round(elections: Decision<()>, done: &mut Instant, now: Instant) -> Decision<()> {
    if elections.records.len() < ELECTIONS_MAX {
        *done = now;
    }
    elections
}
