//! When the members of a consumer group were last heard of. The one thing of it that is no record.

use std::{sync::Arc, time::Duration};

use super::{ConsumerGroup, ConsumerMember};
use crate::{
    coordinator::MemberId,
    sorted::SortedMap,
    time::{self, Instant, sooner},
};

#[derive(Clone, Copy, Debug)]
struct Session {
    until: Instant,
    /// How many partitions it was left with when it came to owe something, and by when: to give up the others; or, of a classic
    /// member, to ask for its assignment.
    owes: Option<(usize, Instant)>,
    /// A classic member was told to join again.
    join_by: Option<Instant>,
}

#[derive(Clone, Debug)]
pub struct Sessions {
    /// The group's `consumer.session.timeout.ms`, or the broker's.
    pub timeout: Duration,
    members: SortedMap<MemberId, Session>,
    /// The topics were looked at as of this version.
    pub topics_version: u64,
    /// The log did not take it as a classic group: it stays what it is, whoever goes.
    pub is_too_large: bool,
}

impl Sessions {
    pub fn new(timeout: Duration) -> Self {
        Self { timeout, members: SortedMap::new(), topics_version: 0, is_too_large: false }
    }

    /// Members that are no more are waited for no longer. Those that are not known are heard of just now: the group was
    /// coordinated elsewhere, or was a classic one.
    pub fn keep_to(&mut self, now: Instant, group: &ConsumerGroup) {
        self.members.retain(|id, _| group.members.contains_key(id));
        if self.members.len() == group.members.len() {
            return;
        }
        for (id, member) in &group.members {
            if !self.members.contains_key(id) {
                self.see(now, id, member);
                // Whether it has asked for its assignment is not known.
                if member.classic().is_some() {
                    self.excuse(id);
                }
            }
        }
    }

    /// It has sent a ConsumerGroupHeartbeat, or a JoinGroup.
    pub fn see(&mut self, now: Instant, id: &MemberId, member: &ConsumerMember) {
        let anew = (member.assigned.len(), now + time::span(member.metadata.rebalance_timeout));
        let owes = match self.members.get(id).and_then(|session| session.owes) {
            _ if member.classic().is_some() => Some(anew),
            _ if member.revoking.is_empty() => None,
            // For more to give up it has more time.
            Some((left, by)) if left == member.assigned.len() => Some((left, by)),
            _ => Some(anew),
        };
        self.members.insert(Arc::clone(id), Session { until: now + self.timeout_of(member), owes, join_by: None });
    }

    /// A classic member is there, and owes what it owed.
    pub fn on_heard(&mut self, now: Instant, id: &str, member: &ConsumerMember) {
        let until = now + self.timeout_of(member);
        self.members.get_mut(id).into_iter().for_each(|session| session.until = until);
    }

    /// A classic member has its assignment.
    pub fn on_synced(&mut self, now: Instant, id: &str, member: &ConsumerMember) {
        self.on_heard(now, id, member);
        self.excuse(id);
    }

    /// A classic member is told to join again. Its time runs from when it was first told (L7).
    pub fn await_join(&mut self, now: Instant, id: &str, member: &ConsumerMember) {
        if let Some(session) = self.members.get_mut(id) {
            session.join_by.get_or_insert(now + time::span(member.metadata.rebalance_timeout));
        }
    }

    /// A classic member says its own.
    fn timeout_of(&self, member: &ConsumerMember) -> Duration {
        member.classic().map_or(self.timeout, |classic| time::span(classic.session_timeout))
    }

    /// It owes nothing, as a static member that is away. It is waited for until its session is over.
    pub fn excuse(&mut self, id: &str) {
        if let Some(session) = self.members.get_mut(id) {
            session.owes = None;
        }
    }

    pub fn forget(&mut self, id: &MemberId) {
        self.members.remove(id);
    }

    /// A member whose time is over.
    pub fn late(&self, now: Instant) -> Option<MemberId> {
        self.members.iter().find(|(_, session)| session.deadline() <= now).map(|(id, _)| Arc::clone(id))
    }

    pub fn next_deadline(&self) -> Option<Instant> {
        self.members.values().map(Session::deadline).min()
    }
}

impl Session {
    fn deadline(&self) -> Instant {
        sooner(self.join_by, self.owes.map(|(_, by)| by)).map_or(self.until, |by| by.min(self.until))
    }
}
