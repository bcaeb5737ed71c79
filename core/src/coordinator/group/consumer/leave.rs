//! Members go: they say so, are silent for too long, or do not give up what they are to.

use super::{AWAY, Assigned, ConsumerGroup, ConsumerMember, draft::Draft, subscribed::Subscribed};
use crate::{
    coordinator::{GroupId, MemberId, Refusal, TopicView},
    error::ErrorCode,
    record::internal::OffsetsRecord,
};

/// # Errors
/// `UnknownMemberId`; `FencedInstanceId` of a static member that another one is.
pub(in crate::coordinator) fn check_leaving<'a>(
    (id, group): (&GroupId, &'a ConsumerGroup),
    (member, instance): (&MemberId, Option<&str>),
) -> Result<&'a ConsumerMember, Refusal> {
    if let Some(instance) = instance {
        match group.instance(instance) {
            None => {
                let why = format!("Instance id {instance} is unknown.");
                return Err(Refusal::new(ErrorCode::UnknownMemberId, why));
            }
            Some(holder) if holder != member => {
                let why = format!("Static member {member} with instance id {instance} was fenced by member {holder}.");
                return Err(Refusal::new(ErrorCode::FencedInstanceId, why));
            }
            Some(_) => {}
        }
    }
    let unknown =
        || Refusal::new(ErrorCode::UnknownMemberId, format!("Member {member} is not a member of group {id}."));
    group.members.get(member).ok_or_else(unknown)
}

/// A static member leaves to come back: what it has is kept for it until its session is over.
pub(in crate::coordinator) fn go_away(
    (id, group): (&GroupId, &ConsumerGroup),
    (member, found): (&MemberId, &ConsumerMember),
) -> Vec<OffsetsRecord> {
    let mut draft = Draft::new(id, group);
    // Its next run counts from epoch 0, and has had them all the time.
    let given_in = found.assigned.iter().map(|partition| (*partition, 0)).collect();
    let away = ConsumerMember {
        epoch: AWAY,
        previous_epoch: found.epoch,
        revoking: Assigned::new(),
        given_in,
        ..found.clone()
    };
    draft.set_standing(member, &away);
    draft.records
}

/// Members are no more, and what they had is assigned anew.
pub(in crate::coordinator) fn remove(
    (id, group): (&GroupId, &ConsumerGroup),
    members: &[MemberId],
    topics: &dyn TopicView,
) -> Vec<OffsetsRecord> {
    let mut draft = Draft::new(id, group);
    members.iter().for_each(|member| draft.remove_member(member));
    let hash = Subscribed::of(&draft.group, topics).hash();
    draft.raise_epoch(hash);
    // G4: many take several batches, and a log may lose the last, so the epoch's record goes first. For one it is last, as in Kafka.
    if members.len() > 1 {
        draft.records.rotate_right(1);
    }
    if draft.group.members.is_empty() {
        draft.set_assignment_epoch();
    }
    draft.records
}
