//! Time passes: members are silent for too long, and nobody is waited for without end (L7).

use std::{sync::Arc, time::Duration};

use super::{Classic, Gathering, Member, Phase};
use crate::{
    coordinator::{GroupOptions, MemberId, Outbox},
    time::{Instant, Now, sooner},
};

impl Classic {
    pub fn next_deadline(&self) -> Option<Instant> {
        let members = self.members.values().filter_map(|member| member.deadline).min();
        let gathering = match self.phase {
            Phase::Preparing(gathering) => Some(gathering.until),
            _ => None,
        };
        let expected = self.expected.values().copied().min();
        sooner(sooner(members, expected), sooner(gathering, self.sync_by))
    }

    pub fn on_tick(&mut self, now: Now, options: &GroupOptions, out: &mut Outbox) {
        self.expire_expected(now, out);
        self.expire_members(now, options, out);
        if self.sync_by.is_some_and(|until| until <= now.monotonic) {
            self.sync_by = None;
            self.expire_syncs(now, options, out);
        }
        match self.phase {
            Phase::Preparing(gathering) if gathering.until <= now.monotonic => {
                self.stop_gathering(now, options, gathering, out);
            }
            _ => {}
        }
    }

    fn expire_expected(&mut self, now: Now, out: &mut Outbox) {
        let before = self.expected.len();
        self.expected.retain(|_, until| *until > now.monotonic);
        if self.expected.len() < before && matches!(self.phase, Phase::Preparing(_)) && self.all_joined() {
            self.complete_join(now, out);
        }
    }

    fn expire_members(&mut self, now: Now, options: &GroupOptions, out: &mut Outbox) {
        for member in self.members.values_mut() {
            if member.is_waiting() {
                member.deadline = None;
            }
        }
        let is_silent = |member: &Member| member.deadline.is_some_and(|deadline| deadline <= now.monotonic);
        if self.remove_where(is_silent, out) {
            self.rebalance_or_complete(now, options, out);
        }
    }

    /// Who has not asked for its assignment in time is gone.
    fn expire_syncs(&mut self, now: Now, options: &GroupOptions, out: &mut Outbox) {
        if self.remove_where(|member| member.owes_sync, out) {
            self.prepare(now, options, out);
        }
    }

    fn remove_where(&mut self, is_gone: impl Fn(&Member) -> bool, out: &mut Outbox) -> bool {
        let gone = self.members.iter().filter(|(_, member)| is_gone(member)).map(|(id, _)| Arc::clone(id));
        let gone: Vec<MemberId> = gone.collect();
        gone.iter().for_each(|id| self.remove(id, out));
        !gone.is_empty()
    }

    /// The first members of a group wait for others as long as any come; later ones only for those that were there.
    fn stop_gathering(&mut self, now: Now, options: &GroupOptions, gathering: Gathering, out: &mut Outbox) {
        if !(gathering.is_first && gathering.has_newcomer && gathering.left > Duration::ZERO) {
            return self.complete_join(now, out);
        }
        let wait = options.initial_rebalance_delay.min(gathering.left);
        let (until, left) = (now.monotonic + wait, gathering.left.saturating_sub(wait));
        self.phase = Phase::Preparing(Gathering { until, left, has_newcomer: false, ..gathering });
    }
}
