//! The leader says who reads what, and every member asks for its part.

use std::sync::Arc;

use bytes::Bytes;

use super::{Classic, Phase, Stored, supersede};
use crate::{
    coordinator::{GroupOptions, MemberId, Outbox, Synced, Told},
    error::ErrorCode,
    ids::RequestId,
    record::internal::offsets::embedded::Subscription,
    sorted::{SortedMap, SortedSet},
    time::Now,
};

/// What a SyncGroup says.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Syncing {
    pub request: RequestId,
    pub member: MemberId,
    pub instance: Option<Arc<str>>,
    pub generation: i32,
    pub protocol_type: Option<Arc<str>>,
    pub protocol: Option<Arc<str>>,
    /// The leader's alone.
    pub assignments: SortedMap<MemberId, Bytes>,
}

impl Classic {
    /// One that is answered at once does not count as a heartbeat.
    pub fn sync(&mut self, syncing: Syncing, out: &mut Outbox) {
        if let Err(error) = self.check_sync(&syncing) {
            return out.told.push((syncing.request, Told::Synced(Err(error))));
        }
        let Some(member) = self.members.get_mut(&syncing.member) else { return };
        member.owes_sync = false;
        if self.phase == Phase::Stable {
            let assignment = member.assignment.clone();
            out.told.push((syncing.request, Told::Synced(Ok(self.synced(assignment)))));
        } else {
            if let Some(before) = supersede(&mut member.syncing, syncing.request) {
                out.told.push((before, Told::Synced(Err(ErrorCode::RebalanceInProgress))));
            }
            if self.leader.as_ref() == Some(&syncing.member) {
                let (generation, mut assignments) = (self.generation, syncing.assignments);
                // P3: what waits for the record is no more than fits in it.
                assignments.retain(|member, _| self.members.contains_key(member));
                out.store(self.record(Some(&assignments)), Stored::Assigned { generation, assignments });
            }
        }
        if self.members.values().all(|member| !member.owes_sync) {
            self.sync_by = None;
        }
    }

    fn check_sync(&self, syncing: &Syncing) -> Result<(), ErrorCode> {
        let differs = |said: &Option<Arc<str>>, own: &Option<Arc<str>>| {
            said.as_ref().zip(own.as_ref()).is_some_and(|(said, own)| said != own)
        };
        self.check_member(&syncing.member, syncing.instance.as_deref())?;
        if syncing.generation != self.generation {
            return Err(ErrorCode::IllegalGeneration);
        }
        if differs(&syncing.protocol_type, &self.protocol_type) || differs(&syncing.protocol, &self.protocol) {
            return Err(ErrorCode::InconsistentGroupProtocol);
        }
        match self.phase {
            Phase::Empty => Err(ErrorCode::UnknownMemberId),
            Phase::Preparing(_) => Err(ErrorCode::RebalanceInProgress),
            Phase::Completing | Phase::Stable => Ok(()),
        }
    }

    fn synced(&self, assignment: Bytes) -> Synced {
        Synced { protocol_type: self.protocol_type.clone(), protocol: self.protocol.clone(), assignment }
    }

    /// The assignment is committed: no coordinator to come will know another.
    pub(super) fn on_assigned(&mut self, now: Now, assignments: &SortedMap<MemberId, Bytes>, out: &mut Outbox) {
        let told = self.synced(Bytes::new());
        for (id, member) in self.members.iter_mut() {
            member.assignment = assignments.get(id).cloned().unwrap_or_default();
            if let Some(request) = member.syncing.take() {
                member.see(now.monotonic);
                let synced = Synced { assignment: member.assignment.clone(), ..told.clone() };
                out.told.push((request, Told::Synced(Ok(synced))));
            }
        }
        self.enter(now, Phase::Stable);
    }

    /// Nobody has anything in this generation.
    pub(super) fn refuse_assignment(&mut self, now: Now, error: ErrorCode, out: &mut Outbox) {
        for member in self.members.values_mut() {
            member.assignment = Bytes::new();
            if let Some(request) = member.syncing.take() {
                member.see(now.monotonic);
                out.told.push((request, Told::Synced(Err(error))));
            }
        }
    }

    /// The assignment could not be stored.
    pub(super) fn on_unassigned(&mut self, now: Now, options: &GroupOptions, error: ErrorCode, out: &mut Outbox) {
        self.refuse_assignment(now, error, out);
        self.rebalance_or_complete(now, options, out);
    }

    /// Every member votes for what it likes best of what all of them can.
    pub(super) fn select_protocol(&self) -> Option<Arc<str>> {
        let first = self.members.values().next()?;
        let is_common = |name: &Arc<str>| self.members.values().all(|member| member.supports(name));
        let candidates: SortedSet<Arc<str>> =
            first.protocols.iter().map(|(name, _)| name).filter(|name| is_common(name)).cloned().collect();
        let mut votes: SortedMap<Arc<str>, usize> = SortedMap::new();
        for vote in self.members.values().filter_map(|member| member.vote(&candidates)) {
            *votes.entry(vote).or_default() += 1;
        }
        let most = votes.values().copied().max();
        votes.iter().find(|(_, count)| Some(**count) == most).map(|(name, _)| Arc::clone(name))
    }

    /// What all members read, where they are consumers.
    pub(super) fn subscriptions(&self) -> Option<SortedSet<Arc<str>>> {
        if !self.has_consumers() {
            return None;
        }
        let mut topics = SortedSet::new();
        for member in self.members.values() {
            topics.extend(Subscription::decode_topics(&member.metadata(self.protocol.as_deref())).ok()?);
        }
        Some(topics)
    }
}
