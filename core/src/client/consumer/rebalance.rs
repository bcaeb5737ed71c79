//! From what a member has to what it is to have, a step with each poll.
//!
//! ```text
//! Settled ── something is to be given up ──> Committing ── how far it was read is kept ──> Told ── next poll ──> Settled
//! ```
//! What is new is taken once everything is given up, so that the coordinator never waits for a partition of which nobody
//! knows that it is over (`AbstractMembershipManager.reconcile`).

use super::{
    Consumer, Polled,
    membership::Standing,
    partition::{Partition, Place},
};
use crate::time::Instant;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Rebalance {
    #[default]
    Settled,
    /// How far what is given up was read is committed first.
    Committing,
    /// The application was told, and may still commit until it asks for more.
    Told,
}

impl Consumer {
    /// Gives what the application is to hear.
    pub(super) fn reconcile(&mut self, now: Instant) -> Option<Polled> {
        if self.membership.standing != Standing::Member {
            return None;
        }
        if self.rebalance == Rebalance::Told {
            for (of, _) in self.partitions.iter().filter(|(_, partition)| partition.is_revoked) {
                self.commits.on_given_up(of, self.membership.epoch);
            }
            self.partitions.retain(|_, partition| !partition.is_revoked);
            (self.rebalance, self.membership.beat_at) = (Rebalance::Settled, now);
        }
        if self.rebalance == Rebalance::Settled {
            for (of, partition) in self.partitions.iter_mut() {
                partition.is_revoked = !self.membership.target.has(of, partition.topic_id);
            }
            if self.partitions.values().any(|partition| partition.is_revoked) {
                if self.options.config.is_auto_commit {
                    self.commit_all(now);
                }
                self.rebalance = Rebalance::Committing;
            }
        }
        if self.rebalance == Rebalance::Committing {
            if self.commits.has_own() {
                return None;
            }
            self.rebalance = Rebalance::Told;
            let revoked = self.partitions.iter().filter(|(_, partition)| partition.is_revoked);
            return Some(Polled::Revoked(revoked.map(|(of, _)| of.clone()).collect()));
        }
        // It has nothing that it is not to have, so that is all of it.
        if self.partitions.len() == self.membership.target.len() {
            return None;
        }
        // Topics that nobody knows the names of yet are taken when they are known.
        let target = self.membership.target.named(&self.topics);
        let new: Vec<_> = target.into_iter().filter(|(of, _)| !self.partitions.contains_key(of)).collect();
        if new.is_empty() {
            return None;
        }
        self.membership.beat_at = now;
        for (of, topic_id) in &new {
            let lease = self.last_lease.next();
            self.partitions.insert(of.clone(), Partition::new(lease, *topic_id, Place::Committed));
        }
        Some(Polled::Assigned(new.into_iter().map(|(of, _)| of).collect()))
    }
}
