//! The consumer protocol (KIP-848) as its coordinator is asked for it.

use std::sync::Arc;

use super::{
    Coordinator, Decision, Due, GroupId, MemberId, Refusal, Room, TopicView,
    group::{
        assign::ASSIGNORS,
        classic::Leaving,
        consumer::{
            AWAY, Beaten, Beating, ConsumerGroup, LEAVING, Sessions, check_leaving, go_away, heartbeat, upgrade,
        },
    },
    offsets::{CommittedOffset, Committing},
};
use crate::{
    error::ErrorCode,
    ids::*,
    record::internal::OffsetsRecord,
    sorted::{SortedMap, SortedSet},
    time::Now,
};

/// Members of one group, at most (G08).
const MEMBERS_MAX: usize = 10_000;

impl Coordinator {
    /// ConsumerGroupHeartbeat. The request is told `Stored` where what it says must be committed first.
    ///
    /// # Errors
    /// Of `heartbeat`, `check_leaving` and `upgrade`; `GroupIdNotFound`, `GroupMaxSizeReached`, `UnsupportedAssignor`.
    pub fn beat(
        &mut self,
        now: Now,
        topics: &dyn TopicView,
        (request, id): (RequestId, &GroupId),
        beating: &Beating,
        room: Room,
    ) -> Result<Beaten, Refusal> {
        self.check_kind(id, beating.epoch)?;
        if matches!(beating.epoch, LEAVING | AWAY) {
            return self.leave_consumers(now, topics, (request, id), beating);
        }
        check_assignor(beating)?;
        let policy = self.options.migration_policy;
        let upgraded = self.classics.get(id).map(|classic| upgrade((id, classic), topics, policy)).transpose()?;
        let (made, mut records) = upgraded.unwrap_or_default();
        let group = self.recorded().consumers().get(id).unwrap_or(&made);
        let is_known = group.members.contains_key(&beating.member)
            || beating.instance.as_ref().is_some_and(|instance| group.instance(instance).is_some());
        if !is_known && beating.epoch == 0 && !self.has_room_in(group) {
            let why =
                format!("The consumer group has reached its maximum capacity of {} members.", group.members.len());
            return Err(Refusal::new(ErrorCode::GroupMaxSizeReached, why));
        }
        let (decided, beaten) = heartbeat((id, group), beating, topics, self.has_news(id, topics))?;
        // Who sees the group in the records that are about to be appended has it as its members are told.
        let after = (!decided.is_empty() || !records.is_empty()).then(|| group.after(&decided));
        if after.as_ref().is_some_and(|after| !self.has_room_to_become(room, id, after)) {
            return Err(Refusal::new(ErrorCode::GroupMaxSizeReached, "This broker's groups have no room for more."));
        }
        if let Some(mut classic) = self.classics.remove(id) {
            classic.reject_all(ErrorCode::RebalanceInProgress, &mut self.out);
            self.weigh_classic(id);
        }
        self.see_member(now, topics, (id, after.as_ref()), &beating.member);
        records.extend(decided);
        self.decide_for(request, records);
        Ok(beaten)
    }

    pub(super) fn has_room_in(&self, group: &ConsumerGroup) -> bool {
        group.members.len() < MEMBERS_MAX.min(self.options.consumer_members_max as usize)
    }

    /// Whether the topics may have changed since the group last looked at them.
    pub(super) fn has_news(&self, id: &GroupId, topics: &dyn TopicView) -> bool {
        self.sessions.get(id).is_none_or(|sessions| sessions.topics_version != topics.version())
    }

    /// A member has taken its step, and `after` is what came of it. `None`: the group is as it is recorded, as after most heartbeats.
    pub(super) fn see_member(
        &mut self,
        now: Now,
        topics: &dyn TopicView,
        (id, after): (&GroupId, Option<&ConsumerGroup>),
        member: &MemberId,
    ) {
        self.time_sessions(topics, id);
        self.sessions_of(id).topics_version = topics.version();
        let group = after.or_else(|| self.decider.active()?.consumers().get(id));
        if let Some((group, sessions)) = group.zip(self.sessions.get_mut(id)) {
            if let Some(found) = group.members.get(member) {
                sessions.see(now.monotonic, member, found);
            }
            sessions.keep_to(now.monotonic, group);
        }
        self.reschedule(id);
    }

    /// It is a consumer group from here on.
    pub(super) fn sessions_of(&mut self, id: &GroupId) -> &mut Sessions {
        let timeout = self.options.consumer_session_timeout;
        self.sessions.entry(Arc::clone(id)).or_insert_with(|| Sessions::new(timeout))
    }

    /// Sessions that begin from here on last as long as is set for the group now.
    pub(super) fn time_sessions(&mut self, topics: &dyn TopicView, id: &GroupId) {
        if let Some(timeout) = topics.session_timeout(id) {
            self.sessions_of(id).timeout = timeout;
        }
    }

    /// Nothing where it is no consumer group.
    pub(super) fn with_sessions(&mut self, id: &GroupId, act: impl FnOnce(&mut Sessions)) {
        if let Some(sessions) = self.sessions.get_mut(id) {
            act(sessions);
        }
        self.reschedule(id);
    }

    /// A group of the classic protocol becomes one of the consumer protocol only for somebody who joins.
    fn check_kind(&self, id: &GroupId, epoch: i32) -> Result<(), Refusal> {
        let not_found = |why: String| Err(Refusal::new(ErrorCode::GroupIdNotFound, why));
        match self.classics.get(id) {
            Some(_) if epoch != 0 => not_found(format!("Group {id} is not a consumer group.")),
            None if !self.sessions.contains_key(id) && epoch != 0 => not_found(format!("Group {id} not found.")),
            None if !self.sessions.contains_key(id) && !self.has_room_for_group() => {
                let why = "This coordinator has as many groups as it can keep.";
                Err(Refusal::new(ErrorCode::GroupMaxSizeReached, why))
            }
            _ => Ok(()),
        }
    }

    fn leave_consumers(
        &mut self,
        now: Now,
        topics: &dyn TopicView,
        (request, id): (RequestId, &GroupId),
        Beating { member, instance, epoch, .. }: &Beating,
    ) -> Result<Beaten, Refusal> {
        let none = ConsumerGroup::default();
        let group = self.recorded().consumers().get(id).unwrap_or(&none);
        let found = check_leaving((id, group), (member, instance.as_deref()))?;
        let records = if *epoch == AWAY {
            let records = go_away((id, group), (member, found));
            self.with_sessions(id, |sessions| sessions.excuse(member));
            records
        } else {
            self.remove_members(now, topics, id, std::slice::from_ref(member))
        };
        self.decide_for(request, records);
        Ok(Beaten { member: Arc::clone(member), epoch: *epoch, assignment: None })
    }

    /// LeaveGroup, by which classic members go and an operator sends any away. The request is told `Stored` where any went.
    pub(super) fn dismiss(
        &mut self,
        now: Now,
        topics: &dyn TopicView,
        (request, id): (RequestId, &GroupId),
        leaving: &[Leaving],
    ) -> Option<Vec<Result<(), ErrorCode>>> {
        let group = self.recorded().consumers().get(id)?;
        let statics = group.members.iter().filter_map(|(id, member)| Some((member.metadata.instance_id.as_ref()?, id)));
        let instances: SortedMap<&Arc<str>, &MemberId> = statics.collect();
        let found: Vec<_> = leaving.iter().map(|leaving| dismissed((group, &instances), leaving)).collect();
        let gone: SortedSet<MemberId> = found.iter().flatten().cloned().collect();
        let gone: Vec<MemberId> = gone.iter().cloned().collect();
        if !gone.is_empty() {
            let records = self.remove_members(now, topics, id, &gone);
            self.decide_for(request, records);
        }
        Some(found.into_iter().map(|member| member.map(|_| ())).collect())
    }

    /// Without records it is told once all that it was decided on is committed (G8).
    fn decide_for(&mut self, request: RequestId, records: Vec<OffsetsRecord>) {
        if !records.is_empty() || self.decider.pending() > 0 {
            self.decisions.push(Decision::new(records, Due::Asked(request)));
        }
    }

    /// A member that is silent, or keeps what it is to give up, is no more. One with each tick, and in an epoch of its own.
    pub(super) fn expire_sessions(&mut self, now: Now, topics: &dyn TopicView, id: &GroupId) {
        let Some(late) = self.sessions.get(id).and_then(|sessions| sessions.late(now.monotonic)) else { return };
        let records = self.remove_members(now, topics, id, &[late]);
        self.decisions.push(Decision::new(records, Due::Nobody));
    }

    /// Whether the group is one of the consumer protocol, and has members.
    pub(super) fn is_consumed(&self, id: &GroupId) -> bool {
        self.recorded().consumers().get(id).is_some_and(|group| !group.members.is_empty())
    }

    /// Makes room for a group of the classic protocol.
    pub(super) fn forget_consumers(&mut self, id: &GroupId) {
        if let Some(group) = self.recorded().consumers().get(id) {
            let records = group.tombstones(id);
            self.decisions.push(Decision::new(records, Due::Nobody));
            self.sessions.remove(id);
        }
    }

    /// Whether a member of a consumer group may commit these (G5, G6): in its epoch, or in one since which it has had them
    /// all. Its epoch may rise while the commit is on its way.
    ///
    /// # Errors
    /// Those of `check_epoch`; `UnsupportedVersion` of a request that knows no epochs.
    pub(super) fn check_commit(
        &self,
        id: &GroupId,
        Committing { member, generation, producer, is_new, .. }: Committing<'_>,
        offsets: &[CommittedOffset],
    ) -> Result<(), ErrorCode> {
        let found = self.recorded().consumers().get(id).and_then(|group| group.members.get(member));
        let partition = |of: &CommittedOffset| TopicPartition { topic: of.topic_id, partition: of.partition };
        match found {
            Some(found) if !is_new && producer.is_none() && found.classic().is_none() => {
                Err(ErrorCode::UnsupportedVersion)
            }
            Some(found) if offsets.iter().all(|offset| found.has_had_since(generation, partition(offset))) => Ok(()),
            _ => self.check_epoch(id, member, generation),
        }
    }

    /// Whether a member of a consumer group is in this epoch.
    ///
    /// # Errors
    /// `UnknownMemberId`; `StaleMemberEpoch`, which a classic member knows as `IllegalGeneration`.
    pub fn check_epoch(&self, id: &GroupId, member: &str, epoch: i32) -> Result<(), ErrorCode> {
        let Some(group) = self.recorded().consumers().get(id) else { return Err(ErrorCode::UnknownMemberId) };
        if epoch < 0 && group.members.is_empty() {
            return Ok(());
        }
        match group.members.get(member) {
            None => Err(ErrorCode::UnknownMemberId),
            Some(found) if found.epoch == epoch => Ok(()),
            Some(found) if found.classic().is_some() => Err(ErrorCode::IllegalGeneration),
            Some(_) => Err(ErrorCode::StaleMemberEpoch),
        }
    }
}

/// # Errors
/// `UnknownMemberId`; `FencedInstanceId` where the instance is another member.
fn dismissed(
    (group, instances): (&ConsumerGroup, &SortedMap<&Arc<str>, &MemberId>),
    leaving: &Leaving,
) -> Result<MemberId, ErrorCode> {
    let named = leaving.member.as_ref();
    let found = match &leaving.instance {
        Some(instance) => instances.get(&instance).copied(),
        None => named.filter(|member| group.members.contains_key(*member)),
    };
    match found {
        None => Err(ErrorCode::UnknownMemberId),
        Some(found) if named.is_some_and(|named| named != found) => Err(ErrorCode::FencedInstanceId),
        Some(found) => Ok(Arc::clone(found)),
    }
}

fn check_assignor(beating: &Beating) -> Result<(), Refusal> {
    match &beating.assignor {
        Some(assignor) if !ASSIGNORS.contains(&&**assignor) => {
            let supported = ASSIGNORS.join(", ");
            let why = format!("ServerAssignor {assignor} is not supported. Supported assignors: {supported}.");
            Err(Refusal::new(ErrorCode::UnsupportedAssignor, why))
        }
        _ => Ok(()),
    }
}
