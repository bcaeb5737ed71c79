//! What a consumer has under way, and how long what failed rests before it is tried again.

use std::time::Duration;

use crate::{
    client::CallId,
    ids::BrokerId,
    rng::Rng,
    sorted::{SortedMap, SortedSet},
    time::Instant,
};

/// Rest after a first failure, and the longest one (`retry.backoff.ms`, `retry.backoff.max.ms`).
const REST: Duration = Duration::from_millis(100);
const REST_MAX: Duration = Duration::from_secs(1);

/// Names a partition for as long as it is read: an answer that was asked for before it was given up is nobody's.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Lease(u64);

impl Lease {
    /// Of the last one that was given, which it becomes.
    pub fn next(&mut self) -> Self {
        self.0 += 1;
        *self
    }
}

/// What a question of a consumer was for. One of each is under way at most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Errand {
    /// Names and leaders of what it reads.
    Topics,
    /// The same of all there are.
    AllTopics,
    Coordinator,
    Heartbeat,
    /// To join a generation of a classic group, to hear what it is to read in it, and to leave.
    Join,
    Sync,
    Leave,
    /// Partitions of all that its group reads.
    GroupTopics,
    /// How far the group has read what is new to the member.
    Committed,
    Commit,
    /// Where partitions that the broker leads begin or end.
    Start(BrokerId),
    /// Whether it has what was read of those that it has begun to lead.
    Validate(BrokerId),
    Fetch(BrokerId),
    /// One of the offsets that a call asks for.
    Find(CallId, u32),
}

#[derive(Clone, Debug, Default)]
pub(super) struct Errands {
    under_way: SortedSet<Errand>,
    /// Failures in a row, and until when it rests.
    rests: SortedMap<Errand, (u32, Instant)>,
}

impl Errands {
    pub fn is_under_way(&self, errand: Errand) -> bool {
        self.under_way.contains(&errand)
    }

    /// Whether it may be asked now: it is not, and does not rest.
    pub fn may_begin(&self, errand: Errand, now: Instant) -> bool {
        !self.is_under_way(errand) && self.rests.get(&errand).is_none_or(|(_, until)| *until <= now)
    }

    pub fn begin(&mut self, errand: Errand) {
        self.under_way.insert(errand);
    }

    pub fn end(&mut self, errand: Errand) {
        self.under_way.remove(&errand);
        self.rests.remove(&errand);
    }

    pub fn fail(&mut self, errand: Errand, now: Instant, rng: &mut Rng) {
        self.under_way.remove(&errand);
        let (failures, until) = self.rests.entry(errand).or_default();
        *failures += 1;
        *until = now + rng.backoff(*failures, REST, REST_MAX);
    }

    /// What nobody wants any more needs no rest.
    pub fn retain_rests(&mut self, is_wanted: impl Fn(&Errand) -> bool) {
        self.rests.retain(|errand, _| is_wanted(errand));
    }

    /// When the first that rests may go on.
    pub fn next_deadline(&self, now: Instant) -> Option<Instant> {
        self.rests.values().map(|(_, until)| *until).filter(|until| *until > now).min()
    }
}
