//! What of a classic group is written down, and what comes back of it.

use std::sync::Arc;

use bytes::Bytes;

use super::{Classic, Member, Phase};
use crate::{
    coordinator::{GroupOptions, Joined, MemberId, Outbox, Told},
    error::ErrorCode,
    ids::RequestId,
    record::internal::offsets::{GroupMetadataValue, MemberMetadata},
    sorted::SortedMap,
    time::{self, Now},
};

/// What waits until the group's record is committed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Stored {
    Nothing,
    /// The members of this generation, for what they are to read.
    Assigned {
        generation: i32,
        assignments: SortedMap<MemberId, Bytes>,
    },
    /// A static member that is back, for its answer. `leader`: whom clients of old are told as the leader, so that they do
    /// not assign anew.
    Replaced {
        request: RequestId,
        member: MemberId,
        leader: Option<MemberId>,
    },
}

impl Classic {
    /// The group with what its leader just said, or with what its members have.
    pub(super) fn record(&self, assignments: Option<&SortedMap<MemberId, Bytes>>) -> GroupMetadataValue {
        let assignment = |id: &MemberId, member: &Member| match assignments {
            Some(assignments) => assignments.get(id).cloned().unwrap_or_default(),
            None => member.assignment.clone(),
        };
        let members = self.members.iter().map(|(id, member)| MemberMetadata {
            member_id: Arc::clone(id),
            group_instance_id: member.instance.clone(),
            client_id: Arc::clone(&member.client_id),
            client_host: Arc::clone(&member.client_host),
            rebalance_timeout: time::millis(member.rebalance_timeout),
            session_timeout: time::millis(member.session_timeout),
            subscription: member.metadata(self.protocol.as_deref()),
            assignment: assignment(id, member),
        });
        GroupMetadataValue {
            protocol_type: self.protocol_type.clone().unwrap_or_default(),
            generation: self.generation,
            protocol: self.protocol.clone(),
            leader: self.leader.clone(),
            current_state_timestamp: Some(self.since),
            members: members.collect(),
        }
    }

    /// Nothing waits for it.
    pub fn write_down(&self, out: &mut Outbox) {
        out.store(self.record(None), Stored::Nothing);
    }

    /// As another coordinator left it. Its members have a session time-out from now on to be heard of. Those that nobody
    /// leads were never given anything in this generation, and are to join again.
    pub fn load(now: Now, value: &GroupMetadataValue) -> Self {
        let mut group = Self {
            since: value.current_state_timestamp.unwrap_or(now.wall),
            generation: value.generation,
            protocol_type: Some(Arc::clone(&value.protocol_type)).filter(|kind| !kind.is_empty()),
            protocol: value.protocol.clone(),
            leader: value.leader.clone(),
            phase: if value.members.is_empty() { Phase::Empty } else { Phase::Stable },
            ..Self::new(now)
        };
        for member in &value.members {
            let id = Arc::clone(&member.member_id);
            if let Some(instance) = &member.group_instance_id {
                group.instances.insert(Arc::clone(instance), Arc::clone(&id));
            }
            group.members.insert(id, load_member(now, group.protocol.clone(), member));
        }
        group.subscribed = group.subscriptions();
        if group.leader.is_none() && !group.is_empty() {
            group.leader = group.members.keys().next().cloned();
            group.gather_again(now);
        }
        group
    }

    /// All that a member has offered, of which a record has only one.
    pub fn set_protocols(&mut self, member: &str, protocols: Vec<(Arc<str>, Bytes)>) {
        if let Some(member) = self.members.get_mut(member) {
            member.protocols = protocols;
        }
    }

    /// The record that `then` waits for is committed, or never will be.
    pub fn on_stored(
        &mut self,
        now: Now,
        options: &GroupOptions,
        (then, result): (Stored, Result<(), ErrorCode>),
        out: &mut Outbox,
    ) {
        match then {
            Stored::Nothing => {}
            Stored::Assigned { generation, .. } if self.phase != Phase::Completing || generation != self.generation => {
            }
            Stored::Assigned { assignments, .. } => match result {
                Ok(()) => self.on_assigned(now, &assignments, out),
                Err(error) => self.on_unassigned(now, options, error, out),
            },
            Stored::Replaced { request, member, leader } => {
                let Some(replaced) = self.members.get_mut(&member) else { return };
                // A rebalance that began meanwhile answers it.
                if replaced.joining != Some(request) || self.phase != Phase::Stable {
                    return;
                }
                replaced.joining = None;
                replaced.deadline.get_or_insert(now.monotonic + replaced.session_timeout);
                let joined = match result {
                    Ok(()) => self.rejoined(&member, leader),
                    Err(error) => Joined::refused(MemberId::default(), error),
                };
                out.told.push((request, Told::Joined(joined)));
            }
        }
    }

    fn rejoined(&self, member: &MemberId, leader: Option<MemberId>) -> Joined {
        let joined = self.joined(member);
        let is_leader = self.leader.as_ref() == Some(member);
        match leader {
            None => Joined { may_skip_assignment: is_leader, ..joined },
            Some(before) if is_leader => Joined { leader: Some(before), members: Vec::new(), ..joined },
            Some(_) => joined,
        }
    }
}

fn load_member(now: Now, protocol: Option<Arc<str>>, value: &MemberMetadata) -> Member {
    let mut member = Member {
        instance: value.group_instance_id.clone(),
        client_id: Arc::clone(&value.client_id),
        client_host: Arc::clone(&value.client_host),
        rebalance_timeout: time::span(value.rebalance_timeout),
        session_timeout: time::span(value.session_timeout),
        protocols: vec![(protocol.unwrap_or_default(), value.subscription.clone())],
        assignment: value.assignment.clone(),
        deadline: None,
        is_new: false,
        joining: None,
        syncing: None,
        owes_sync: false,
    };
    member.see(now.monotonic);
    member
}
