//! A group changes its kind while its members read on (`ConsumerGroup.fromClassicGroup`, `ClassicGroup.fromConsumerGroup`).
//!
//! ```text
//!              the first member of the consumer protocol joins: the generation becomes the epoch
//!   classic ◀═══════════════════════════════════════════════════════════════════════════════════▶ consumer
//!              the last one goes: the epoch becomes the generation, and all join again
//! ```

use std::sync::Arc;

use super::{
    Assigned, ConsumerGroup, ConsumerMember,
    classic_member::{classic_metadata, identified, subscribed},
    draft::Draft,
};
use crate::{
    config::group::MigrationPolicy,
    coordinator::{
        Classic, GroupId, MemberId, Refusal, TopicView,
        group::classic::{CONSUMERS, Member},
    },
    error::ErrorCode,
    record::internal::{
        OffsetsRecord,
        offsets::{embedded::*, *},
    },
    time::{self, Timestamp},
};

/// Of all that members have said and were given, which is read at once (P3). More would not fit in a batch of the usual size.
const SAID_BYTES_MAX: usize = 1024 * 1024;

/// The group that a classic one becomes, and the records that say so.
///
/// # Errors
/// `GroupIdNotFound` where its members are no consumers, assign in a way that only they understand, or have said too much; or where
/// the policy is against it.
pub(in crate::coordinator) fn upgrade(
    (id, classic): (&GroupId, &Classic),
    topics: &dyn TopicView,
    policy: MigrationPolicy,
) -> Result<(ConsumerGroup, Vec<OffsetsRecord>), Refusal> {
    let none = ConsumerGroup::default();
    let mut draft = Draft::new(id, &none);
    draft.records.push(OffsetsRecord::GroupMetadata { group: Arc::clone(id), value: None });
    if !classic.is_empty() {
        let taken = if policy.may_upgrade() {
            take_over(&mut draft, classic, topics)
        } else {
            Err("online upgrade is disabled")
        };
        taken.map_err(|why| {
            let why = format!("Cannot upgrade classic group {id} to consumer group because {why}.");
            Refusal::new(ErrorCode::GroupIdNotFound, why)
        })?;
    }
    Ok((draft.group.into_owned(), draft.records))
}

fn take_over(draft: &mut Draft<'_>, classic: &Classic, topics: &dyn TopicView) -> Result<(), &'static str> {
    if !classic.has_consumers() {
        return Err("the group does not use the consumer embedded protocol");
    }
    let bytes = classic.members().values().map(Member::metadata_bytes);
    if bytes.sum::<usize>() > SAID_BYTES_MAX {
        return Err("the metadata of its members is too large");
    }
    let epoch = classic.generation();
    draft.set_epoch(epoch, 0);
    draft.set_assignment_epoch();
    let (mut taken, mut members) = (Assigned::new(), Vec::new());
    let mut take = |named: &ByTopic| -> Assigned {
        identified(named, topics).iter().copied().filter(|partition| taken.insert(*partition)).collect()
    };
    for (id, member) in classic.members() {
        let (said, given) = read(member, classic.protocol())?;
        members.push((id, member, said, take(&given.partitions)));
    }
    for (id, member, said, target) in members {
        // G1: a cooperative member may still read what it was told to give up. It is its own until it has joined without.
        let assigned = target.iter().chain(&take(&said.owned)).copied().collect();
        let metadata = ConsumerGroupMemberMetadataValue {
            instance_id: member.instance.clone(),
            client_id: Arc::clone(&member.client_id),
            client_host: Arc::clone(&member.client_host),
            rebalance_timeout: time::millis(member.rebalance_timeout),
            ..subscribed(said, classic_metadata(member.session_timeout, &member.protocols))
        };
        draft.set_metadata(id, metadata);
        draft.set_target(id, &target);
        draft.set_standing(id, &ConsumerMember { epoch, previous_epoch: epoch, assigned, ..ConsumerMember::default() });
    }
    Ok(())
}

/// What it wants, and what it was given.
fn read(member: &Member, protocol: Option<&Arc<str>>) -> Result<(Subscription, Assignment), &'static str> {
    const MALFORMED: &str = "the embedded consumer protocol is malformed";
    let chosen = member.protocols.iter().find(|(name, _)| Some(name) == protocol).or(member.protocols.first());
    let said = chosen.and_then(|(_, said)| Subscription::decode(said).ok()).ok_or(MALFORMED)?;
    let given = match member.assignment.is_empty() {
        true => Assignment::default(),
        false => Assignment::decode(&member.assignment).map_err(|_| MALFORMED)?,
    };
    if given.user_data.as_ref().is_some_and(|user_data| !user_data.is_empty()) {
        return Err(
            "an unsupported custom assignor is in use. Please refer to the documentation or switch to a default \
                    assignor before re-attempting the upgrade",
        );
    }
    Ok((said, given))
}

impl ConsumerGroup {
    /// The classic group that it becomes once `gone` are; `None` while a member of the consumer protocol stays, or where nobody
    /// does.
    ///
    /// Nobody leads it, so that whichever coordinator reads it has all join again; Kafka writes it as stable, and one that takes
    /// over there leaves unread what those had who went. Each is written with all that it may still read, which is not to be
    /// given to another should the group turn once more before it has joined (G1).
    pub fn downgraded(&self, now: Timestamp, topics: &dyn TopicView, gone: &[MemberId]) -> Option<GroupMetadataValue> {
        let staying = || self.members.iter().filter(|(id, _)| gone.binary_search(id).is_err());
        if staying().any(|(_, member)| member.classic().is_none()) {
            return None;
        }
        let mut offered = staying().next()?.1.classic()?.supported_protocols.iter();
        let protocol = &offered.find(|offered| self.is_common(&offered.name))?.name;
        let written = |(id, member): (&MemberId, &ConsumerMember)| {
            let (metadata, classic) = (&member.metadata, member.classic()?);
            Some(MemberMetadata {
                member_id: Arc::clone(id),
                group_instance_id: metadata.instance_id.clone(),
                client_id: Arc::clone(&metadata.client_id),
                client_host: Arc::clone(&metadata.client_host),
                rebalance_timeout: metadata.rebalance_timeout,
                session_timeout: classic.session_timeout,
                subscription: classic.supported_protocols.iter().find(|own| own.name == *protocol)?.metadata.clone(),
                assignment: member.assignment(&member.given_in.keys().copied().collect(), topics),
            })
        };
        Some(GroupMetadataValue {
            protocol_type: CONSUMERS.into(),
            generation: self.epoch,
            protocol: Some(Arc::clone(protocol)),
            leader: None,
            current_state_timestamp: Some(now),
            members: staying().filter_map(written).collect(),
        })
    }
}
