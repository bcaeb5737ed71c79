//! Members of the classic protocol in a group whose coordinator assigns: those that are not switched over yet, or are switched
//! back already (KIP-848, "online upgrade").
//!
//! ```text
//!   Heartbeat ──REBALANCE_IN_PROGRESS──▶ JoinGroup: its next step to the target ──▶ SyncGroup: what it has by that
//! ```
//! Its generation is its own epoch. It waits for nobody, and nobody leads.

use std::{sync::Arc, time::Duration};

use bytes::Bytes;

use super::{
    Assigned, ConsumerGroup, ConsumerMember, Standing, by_topic,
    draft::Draft,
    heartbeat::{advance, take_place},
    reconcile::held_by_others,
};
use crate::{
    coordinator::{
        GroupId, Joined, MemberId, Synced, TopicView,
        group::classic::{CONSUMERS, Joining, Syncing},
    },
    error::ErrorCode,
    ids::TopicPartition,
    record::internal::{
        OffsetsRecord,
        offsets::{embedded::*, *},
        reader::Reader,
    },
    sorted::sort,
    time,
};

/// A member, as it says who it is: its id, its static instance, its generation.
pub type Claim<'a> = (&'a str, Option<&'a str>, i32);

/// Decides on a JoinGroup of `member`, which may be new.
///
/// # Errors
/// `InconsistentGroupProtocol` where what it says is no subscription; `UnknownMemberId`, `FencedInstanceId` of a static member.
pub(in crate::coordinator) fn join(
    (id, group): (&GroupId, &ConsumerGroup),
    (member, joining): (&MemberId, &Joining),
    topics: &dyn TopicView,
    has_news: bool,
) -> Result<(Vec<OffsetsRecord>, Joined), ErrorCode> {
    let (protocol, said) = joining.protocols.first().ok_or(ErrorCode::InconsistentGroupProtocol)?;
    let said = Subscription::decode(said).map_err(|_| ErrorCode::InconsistentGroupProtocol)?;
    let mut draft = Draft::new(id, group);
    if let Some(instance) = &joining.instance {
        match (&joining.member, group.instance(instance)) {
            (None, Some(holder)) => take_place(&mut draft, member, holder),
            (None, None) => {}
            (Some(_), _) => _ = group.find(member, Some(instance))?,
        }
    }
    let owned = identified(&said.owned, topics);
    let classic = classic_metadata(joining.session_timeout, &joining.protocols);
    let before = draft.group.members.get(member).map(|member| &member.metadata);
    let metadata = ConsumerGroupMemberMetadataValue {
        instance_id: joining.instance.clone().or_else(|| before?.instance_id.clone()),
        client_id: Arc::clone(&joining.client_id),
        client_host: Arc::clone(&joining.client_host),
        rebalance_timeout: time::millis(joining.rebalance_timeout),
        ..subscribed(said, classic)
    };
    let next = advance(&mut draft, (member, metadata), Some(&owned), (topics, has_news));
    let joined = Joined {
        error: None,
        member: Arc::clone(member),
        generation: next.epoch,
        protocol_type: Some(CONSUMERS.into()),
        protocol: Some(Arc::clone(protocol)),
        leader: None,
        may_skip_assignment: false,
        members: Vec::new(),
    };
    Ok((draft.records, joined))
}

impl ConsumerGroup {
    /// Whether it could agree with the other members of the classic protocol, as it has to once only they are left.
    pub fn supports(&self, joining: &Joining) -> bool {
        *joining.protocol_type == *CONSUMERS && joining.protocols.iter().any(|(name, _)| self.is_common(name))
    }

    pub(super) fn is_common(&self, protocol: &str) -> bool {
        let mut classics = self.members.values().filter_map(ConsumerMember::classic);
        classics.all(|classic| classic.supported_protocols.iter().any(|known| *known.name == *protocol))
    }

    /// # Errors
    /// `UnknownMemberId`; `FencedInstanceId` where the instance is another member.
    fn find(&self, member: &str, instance: Option<&str>) -> Result<&ConsumerMember, ErrorCode> {
        match instance.map(|instance| self.instance(instance)) {
            Some(None) => Err(ErrorCode::UnknownMemberId),
            Some(Some(holder)) if **holder != *member => Err(ErrorCode::FencedInstanceId),
            _ => self.members.get(member).ok_or(ErrorCode::UnknownMemberId),
        }
    }

    /// # Errors
    /// Of `find`; `UnknownMemberId` of a member of the consumer protocol; `IllegalGeneration`.
    pub fn classic_member(&self, (member, instance, generation): Claim<'_>) -> Result<&ConsumerMember, ErrorCode> {
        match self.find(member, instance)? {
            found if found.classic().is_none() => Err(ErrorCode::UnknownMemberId),
            found if found.epoch != generation => Err(ErrorCode::IllegalGeneration),
            found => Ok(found),
        }
    }

    /// A new target comes with the next ConsumerGroupHeartbeat. Where nobody is left to send one, it takes a JoinGroup (L7).
    fn is_behind(&self, member: &ConsumerMember) -> bool {
        member.epoch < self.assignment_epoch
            || (member.epoch < self.epoch && self.members.values().all(|other| other.classic().is_some()))
    }

    /// Whether joining again would take it further: there is a new target, it is to give something up, or all that it waits
    /// for is free.
    pub fn is_to_join(&self, id: &str, member: &ConsumerMember) -> bool {
        match member.standing {
            _ if self.is_behind(member) => true,
            Standing::Stable => false,
            Standing::Revoking => true,
            Standing::Releasing => {
                let held = held_by_others(self, id);
                self.targets.get(id).is_none_or(|target| !target.iter().any(|partition| held.contains(partition)))
            }
        }
    }

    /// What it is to read in its generation. What a member says that others are to read is not looked at.
    ///
    /// # Errors
    /// `InconsistentGroupProtocol`; `RebalanceInProgress`: it is to join again.
    pub fn synced(
        &self,
        member: &ConsumerMember,
        syncing: &Syncing,
        topics: &dyn TopicView,
    ) -> Result<Synced, ErrorCode> {
        // Who is to give something up is behind until it has, and has to hear what that is.
        if self.is_behind(member) && member.standing != Standing::Revoking {
            return Err(ErrorCode::RebalanceInProgress);
        }
        let own = member.classic().and_then(|classic| classic.supported_protocols.first());
        let own = own.ok_or(ErrorCode::UnknownMemberId)?;
        let differs = |said: &Option<Arc<str>>, own: &str| said.as_deref().is_some_and(|said| said != own);
        if differs(&syncing.protocol_type, CONSUMERS) || differs(&syncing.protocol, &own.name) {
            return Err(ErrorCode::InconsistentGroupProtocol);
        }
        let assignment = member.assignment(&member.assigned, topics);
        Ok(Synced { protocol_type: syncing.protocol_type.clone(), protocol: syncing.protocol.clone(), assignment })
    }
}

impl ConsumerMember {
    /// These as a classic member reads them, in the version that it speaks itself. Without topics that are gone.
    pub(super) fn assignment(&self, partitions: &Assigned, topics: &dyn TopicView) -> Bytes {
        let named = |topic: AssignedTopic| Some((topics.name(topic.topic_id)?.into(), topic.partitions));
        let partitions = by_topic(partitions).into_iter().filter_map(named).collect();
        let own = self.classic().and_then(|classic| classic.supported_protocols.first());
        let version = own.and_then(|own| take_version(&mut Reader::new(&own.metadata)).ok());
        Assignment { partitions, user_data: None }.encode(version.unwrap_or(0))
    }
}

/// What a subscription says of a member.
pub(super) fn subscribed(said: Subscription, classic: ClassicMemberMetadata) -> ConsumerGroupMemberMetadataValue {
    let mut topics = said.topics;
    sort(&mut topics);
    topics.dedup();
    ConsumerGroupMemberMetadataValue {
        rack_id: said.rack,
        subscribed_topic_names: topics,
        classic_member_metadata: Some(classic),
        ..ConsumerGroupMemberMetadataValue::default()
    }
}

pub(super) fn classic_metadata(session_timeout: Duration, protocols: &[(Arc<str>, Bytes)]) -> ClassicMemberMetadata {
    let protocol =
        |(name, metadata): &(Arc<str>, Bytes)| ClassicProtocol { name: Arc::clone(name), metadata: metadata.clone() };
    let supported_protocols = protocols.iter().map(protocol).collect();
    ClassicMemberMetadata { session_timeout: time::millis(session_timeout), supported_protocols }
}

/// Those of them that there are.
pub(super) fn identified(named: &ByTopic, topics: &dyn TopicView) -> Assigned {
    let mut found = Assigned::new();
    for (name, partitions) in named {
        let Some((topic, count)) = topics.topic(name) else { continue };
        for &partition in partitions.iter().filter(|partition| (0..count).contains(*partition)) {
            found.insert(TopicPartition { topic, partition });
        }
    }
    found
}
