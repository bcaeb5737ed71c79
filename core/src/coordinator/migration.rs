//! A group's members are switched from one protocol to the other, one by one (KIP-848, `group.consumer.migration.policy` as
//! `bidirectional`). While there is one of the consumer protocol the group is of that kind, and serves the others too.

use std::sync::Arc;

use super::{
    Classic, Coordinator, Decision, Due, GroupId, Joined, MemberId, Room, Told, TopicView,
    group::{
        classic::{Joining, Syncing},
        consumer::{Claim, join, remove},
    },
};
use crate::{config::group::MigrationPolicy, error::ErrorCode, record::internal::OffsetsRecord, time::Now};

impl Coordinator {
    /// JoinGroup, where the coordinator assigns. `new_id` is for who has none.
    pub(super) fn join_consumers(
        &mut self,
        now: Now,
        topics: &dyn TopicView,
        id: &GroupId,
        (joining, new_id): (Joining, MemberId),
        room: Room,
    ) {
        let Some(group) = self.recorded().consumers().get(id) else { return };
        let member = joining.member.clone().unwrap_or(new_id);
        let holder = joining.instance.as_ref().and_then(|instance| group.instance(instance));
        let is_last = |holder: &&MemberId| {
            joining.member.is_none()
                && self.has_room_to_join(room, id, &joining)
                && group.members.iter().all(|(id, member)| member.classic().is_some() != (id == *holder))
        };
        let decided = if holder.is_none() && !group.members.contains_key(&member) && !self.has_room_in(group) {
            Err(ErrorCode::GroupMaxSizeReached)
        } else if self.options.migration_policy == MigrationPolicy::Disabled || !group.supports(&joining) {
            Err(ErrorCode::InconsistentGroupProtocol)
        } else if joining.member.is_none() && joining.instance.is_none() && joining.must_know_id {
            let refused = Joined::refused(member, ErrorCode::MemberIdRequired);
            return self.out.told.push((joining.request, Told::Joined(refused)));
        } else if let Some(last) = holder.filter(|holder| self.may_downgrade(id) && is_last(holder)).cloned() {
            return self.join_in_place_of_last(now, topics, (id, last), (joining, member));
        } else {
            join((id, group), (&member, &joining), topics, self.has_news(id, topics))
        };
        let fitting = decided.and_then(|(records, joined)| {
            let after = group.after(&records);
            self.has_room_to_become(room, id, &after)
                .then_some((after, records, joined))
                .ok_or(ErrorCode::GroupMaxSizeReached)
        });
        match fitting {
            Ok((after, records, joined)) => {
                self.see_member(now, topics, (id, Some(&after)), &member);
                self.decisions.push(Decision::new(records, Due::Told(joining.request, Told::Joined(joined))));
            }
            Err(error) => self.out.told.push((joining.request, Told::Joined(Joined::refused("".into(), error)))),
        }
    }

    /// The last member of the consumer protocol is back as a classic one: so is the group.
    fn join_in_place_of_last(
        &mut self,
        now: Now,
        topics: &dyn TopicView,
        (id, last): (&GroupId, MemberId),
        joining: (Joining, MemberId),
    ) {
        match self.downgrade(now, topics, id, &[last]) {
            Some(records) => self.decisions.push(Decision::new(records, Due::Nobody)),
            None => self.create_classic(now, id),
        }
        self.with_classic(id, |group, options, out| group.join(now, options, joining, out));
    }

    /// SyncGroup, where the coordinator assigns.
    pub(super) fn sync_consumers(
        &mut self,
        now: Now,
        topics: &dyn TopicView,
        id: &GroupId,
        syncing: &Syncing,
    ) -> Result<(), ErrorCode> {
        let group = self.recorded().consumers().get(id).ok_or(ErrorCode::UnknownMemberId)?;
        let member = group.classic_member((&syncing.member, syncing.instance.as_deref(), syncing.generation))?.clone();
        let synced = group.synced(&member, syncing, topics);
        self.with_sessions(id, |sessions| match synced {
            Ok(_) => sessions.on_synced(now.monotonic, &syncing.member, &member),
            Err(ErrorCode::RebalanceInProgress) => sessions.await_join(now.monotonic, &syncing.member, &member),
            Err(_) => {}
        });
        // G8: it is told once what it is told is committed.
        self.decisions.push(Decision::reply(Due::Told(syncing.request, Told::Synced(Ok(synced?)))));
        Ok(())
    }

    /// Heartbeat, where the coordinator assigns.
    pub(super) fn heartbeat_consumers(&mut self, now: Now, id: &GroupId, claim: Claim<'_>) -> Result<(), ErrorCode> {
        let group = self.recorded().consumers().get(id).ok_or(ErrorCode::UnknownMemberId)?;
        let member = group.classic_member(claim)?.clone();
        let is_to_join = group.is_to_join(claim.0, &member);
        self.with_sessions(id, |sessions| {
            sessions.on_heard(now.monotonic, claim.0, &member);
            if is_to_join {
                sessions.await_join(now.monotonic, claim.0, &member);
            }
        });
        if is_to_join { Err(ErrorCode::RebalanceInProgress) } else { Ok(()) }
    }

    /// Members of a consumer group go; `gone` are sorted. Gives the records that say so.
    pub(super) fn remove_members(
        &mut self,
        now: Now,
        topics: &dyn TopicView,
        id: &GroupId,
        gone: &[MemberId],
    ) -> Vec<OffsetsRecord> {
        self.downgrade(now, topics, id, gone).unwrap_or_else(|| {
            self.with_sessions(id, |sessions| gone.iter().for_each(|member| sessions.forget(member)));
            self.recorded().consumers().get(id).map_or_default(|group| remove((id, group), gone, topics))
        })
    }

    fn may_downgrade(&self, id: &GroupId) -> bool {
        self.options.migration_policy.may_downgrade()
            && self.sessions.get(id).is_some_and(|sessions| !sessions.is_too_large)
    }

    /// Where only classic members stay the group is a classic one from here on. Gives the records that say so.
    fn downgrade(
        &mut self,
        now: Now,
        topics: &dyn TopicView,
        id: &GroupId,
        gone: &[MemberId],
    ) -> Option<Vec<OffsetsRecord>> {
        let group = self.recorded().consumers().get(id).filter(|_| self.may_downgrade(id))?;
        let (value, mut records) = (group.downgraded(now.wall, topics, gone)?, group.tombstones(id));
        let mut classic = Classic::load(now, &value);
        // The record has room for one protocol. Who joins may have only another that all of them can.
        for (member, found) in &group.members {
            let protocols = found.classic().into_iter().flat_map(|classic| &classic.supported_protocols);
            classic.set_protocols(member, protocols.map(|it| (Arc::clone(&it.name), it.metadata.clone())).collect());
        }
        self.sessions.remove(id);
        self.classics.insert(Arc::clone(id), classic);
        self.on_changed(id);
        records.push(OffsetsRecord::GroupMetadata { group: Arc::clone(id), value: Some(value) });
        Some(records)
    }
}

/// Whether these turn a group into the other kind. A part of them would leave it without members that still read (G1).
pub(super) fn changes_kind(records: &[OffsetsRecord]) -> bool {
    use OffsetsRecord::{ConsumerGroupMetadata, GroupMetadata};
    matches!(
        records,
        [GroupMetadata { value: None, .. }, ConsumerGroupMetadata { value: Some(_), .. }, ..]
            | [.., ConsumerGroupMetadata { value: None, .. }, GroupMetadata { value: Some(_), .. }]
    )
}
