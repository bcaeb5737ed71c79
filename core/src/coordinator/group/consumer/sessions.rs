//! When the members of a consumer group were last heard of. The one thing of it that is no record.

use std::{sync::Arc, time::Duration};

use super::{ConsumerGroup, ConsumerMember};
use crate::{
    coordinator::MemberId,
    sorted::SortedMap,
    time::{Instant, sooner},
};

#[derive(Clone, Copy, Debug)]
struct Session {
    until: Instant,
    /// By when it is to have given up what it must, in which epoch.
    revoke_by: Option<(i32, Instant)>,
}

#[derive(Clone, Debug)]
pub struct Sessions {
    /// `group.consumer.session.timeout.ms`.
    timeout: Duration,
    members: SortedMap<MemberId, Session>,
    /// The topics were looked at as of this version.
    pub topics_version: u64,
}

impl Sessions {
    pub fn new(timeout: Duration) -> Self {
        Self { timeout, members: SortedMap::new(), topics_version: 0 }
    }

    /// Of a group that was coordinated elsewhere: all are heard of just now.
    pub fn load(now: Instant, timeout: Duration, group: &ConsumerGroup) -> Self {
        let mut sessions = Self::new(timeout);
        group.members.iter().for_each(|(id, member)| sessions.see(now, id, member));
        sessions
    }

    pub fn see(&mut self, now: Instant, id: &MemberId, member: &ConsumerMember) {
        let before = self.members.get(id).and_then(|session| session.revoke_by);
        let timeout = Duration::from_millis(member.metadata.rebalance_timeout.max(0) as u64);
        let revoke_by = (!member.revoking.is_empty()).then(|| match before {
            Some((epoch, by)) if epoch == member.epoch => (epoch, by),
            _ => (member.epoch, now + timeout),
        });
        self.members.insert(Arc::clone(id), Session { until: now + self.timeout, revoke_by });
    }

    /// A static member that is away has given up everything. It is waited for until its session is over.
    pub fn excuse(&mut self, id: &MemberId) {
        if let Some(session) = self.members.get_mut(id) {
            session.revoke_by = None;
        }
    }

    pub fn forget(&mut self, id: &MemberId) {
        self.members.remove(id);
    }

    /// Members that are no more are waited for no longer.
    pub fn keep_to(&mut self, group: &ConsumerGroup) {
        self.members.retain(|id, _| group.members.contains_key(id));
    }

    /// Members whose time is over.
    pub fn take_late(&mut self, now: Instant) -> Vec<MemberId> {
        let is_late = |session: &Session| session.deadline() <= now;
        let late = self.members.iter().filter(|(_, session)| is_late(session)).map(|(id, _)| Arc::clone(id));
        let late: Vec<MemberId> = late.collect();
        late.iter().for_each(|id| self.forget(id));
        late
    }

    pub fn next_deadline(&self) -> Option<Instant> {
        self.members.values().map(Session::deadline).min()
    }
}

impl Session {
    fn deadline(&self) -> Instant {
        sooner(Some(self.until), self.revoke_by.map(|(_, by)| by)).unwrap_or(self.until)
    }
}
