//! A group whose coordinator says who reads what (the consumer protocol, KIP-848).
//!
//! ```text
//!   members, what they subscribe to ──▶ epoch ──assignor──▶ target (of an epoch) ──reconcile──▶ what each member has
//!
//!   Stable ──the target changed──▶ Revoking ──it owns them no more──▶ Releasing ──others gave them up──▶ Stable
//! ```
//! Each member moves to the target on its own, heartbeat by heartbeat. A partition is given only once nobody else has it
//! (G1). All of it is records; only when members were last heard of is not.

mod classic_member;
mod convert;
mod draft;
mod heartbeat;
mod leave;
mod reconcile;
mod sessions;
mod subscribed;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use self::draft::Draft;
pub use self::{
    classic_member::Claim,
    heartbeat::{Beaten, Beating},
    sessions::Sessions,
};
pub(in crate::coordinator) use self::{
    classic_member::join,
    convert::upgrade,
    heartbeat::heartbeat,
    leave::{check_leaving, go_away, remove},
};
use crate::{
    coordinator::{GroupId, MemberId},
    ids::*,
    record::internal::{OffsetsRecord, offsets::*},
    sorted::{SortedMap, SortedSet},
};

/// Partitions that somebody has, or is to have.
pub type Assigned = SortedSet<TopicPartition>;

/// Epochs that are none: a member leaves, for good or (a static one) to come back.
pub const LEAVING: i32 = -1;
pub const AWAY: i32 = -2;

/// Where a member stands (`MemberState`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Standing {
    /// It has what the target of its epoch says.
    #[default]
    Stable = 0,
    /// It is to give up some of what it has.
    Revoking = 1,
    /// Others are to give up some of what it is to have.
    Releasing = 2,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct ConsumerMember {
    pub metadata: ConsumerGroupMemberMetadataValue,
    /// Of the target that it has reached.
    pub epoch: i32,
    pub previous_epoch: i32,
    pub standing: Standing,
    pub assigned: Assigned,
    /// What it had and is to give up. Nobody else is given any of it before it says that it did.
    pub revoking: Assigned,
    /// The epoch in which it was given each of what is `assigned` or `revoking`.
    pub given_in: SortedMap<TopicPartition, i32>,
}

#[derive(Clone, Debug, Default, PartialEq)]
pub struct ConsumerGroup {
    /// Rises when there is something to assign anew.
    pub epoch: i32,
    pub metadata_hash: i64,
    /// The epoch that `targets` is of.
    pub assignment_epoch: i32,
    pub members: SortedMap<MemberId, ConsumerMember>,
    pub targets: SortedMap<MemberId, Assigned>,
}

impl ConsumerGroup {
    /// Takes a record of this group.
    pub fn apply(&mut self, record: &OffsetsRecord) {
        match record {
            OffsetsRecord::ConsumerGroupMetadata { value: Some(value), .. } => {
                (self.epoch, self.metadata_hash) = (value.epoch, value.metadata_hash);
            }
            OffsetsRecord::ConsumerGroupMemberMetadata { member, value, .. } => match value {
                Some(value) => self.members.entry(Arc::clone(member)).or_default().metadata = value.clone(),
                None => _ = self.members.remove(member),
            },
            OffsetsRecord::ConsumerGroupTargetAssignmentMetadata { value, .. } => {
                self.assignment_epoch = value.as_ref().map_or(0, |value| value.assignment_epoch);
            }
            OffsetsRecord::ConsumerGroupTargetAssignmentMember { member, value, .. } => match value {
                Some(value) => _ = self.targets.insert(Arc::clone(member), assigned(&value.topic_partitions)),
                None => _ = self.targets.remove(member),
            },
            // Compaction leaves it before the member's metadata where that was written again.
            OffsetsRecord::ConsumerGroupCurrentMemberAssignment { member, value: Some(value), .. } => {
                self.members.entry(Arc::clone(member)).or_default().stand(value);
            }
            OffsetsRecord::ConsumerGroupCurrentMemberAssignment { member, value: None, .. } => {
                if let Some(member) = self.members.get_mut(member) {
                    member.stand(&ConsumerGroupCurrentMemberAssignmentValue::default());
                }
            }
            _ => {}
        }
    }

    /// As it is once these are appended.
    pub fn after(&self, records: &[OffsetsRecord]) -> Self {
        let mut after = self.clone();
        records.iter().for_each(|record| after.apply(record));
        after
    }

    /// As Kafka's tools name it.
    pub fn state_name(&self) -> &'static str {
        let is_settled =
            |member: &ConsumerMember| member.standing == Standing::Stable && member.epoch == self.assignment_epoch;
        match self {
            Self { members, .. } if members.is_empty() => "Empty",
            Self { epoch, assignment_epoch, .. } if epoch > assignment_epoch => "Assigning",
            Self { members, .. } if !members.values().all(is_settled) => "Reconciling",
            _ => "Stable",
        }
    }

    /// The member that is this static instance.
    pub fn instance(&self, instance: &str) -> Option<&MemberId> {
        let is_it = |member: &ConsumerMember| member.metadata.instance_id.as_deref() == Some(instance);
        self.members.iter().find(|(_, member)| is_it(member)).map(|(id, _)| id)
    }

    /// Records that forget the group.
    pub fn tombstones(&self, id: &GroupId) -> Vec<OffsetsRecord> {
        let mut draft = Draft::new(id, self);
        self.members.keys().for_each(|member| draft.remove_member(member));
        let mut records = draft.records;
        records.push(OffsetsRecord::ConsumerGroupTargetAssignmentMetadata { group: Arc::clone(id), value: None });
        records.push(OffsetsRecord::ConsumerGroupMetadata { group: Arc::clone(id), value: None });
        records
    }
}

impl ConsumerMember {
    /// What it says in the classic protocol, if it speaks that. A record without the field has no protocols.
    pub fn classic(&self) -> Option<&ClassicMemberMetadata> {
        self.metadata.classic_member_metadata.as_ref().filter(|classic| !classic.supported_protocols.is_empty())
    }

    fn stand(&mut self, value: &ConsumerGroupCurrentMemberAssignmentValue) {
        (self.epoch, self.previous_epoch) = (value.member_epoch, value.previous_member_epoch);
        self.standing = match value.state {
            1 => Standing::Revoking,
            2 => Standing::Releasing,
            _ => Standing::Stable,
        };
        let epoch = self.epoch;
        let given = |topics: &[OwnedTopic]| -> SortedMap<TopicPartition, i32> {
            topics.iter().flat_map(|topic| given_in(topic, epoch)).collect()
        };
        let (assigned, revoking) = (given(&value.assigned_partitions), given(&value.partitions_pending_revocation));
        (self.assigned, self.revoking) = (assigned.keys().copied().collect(), revoking.keys().copied().collect());
        self.given_in = assigned.into_iter().chain(revoking).collect();
    }

    /// Whether what it read in `epoch` of this partition is still its to commit: nobody else has had it since (G6, KIP-1251).
    pub fn has_had_since(&self, epoch: i32, partition: TopicPartition) -> bool {
        self.given_in.get(&partition).is_some_and(|given| (*given..=self.epoch).contains(&epoch))
    }

    fn owned_topics(&self, partitions: &Assigned) -> Vec<OwnedTopic> {
        let owned = |AssignedTopic { topic_id, partitions }| {
            let given = |&partition: &PartitionIndex| self.given_in.get(&TopicPartition { topic: topic_id, partition });
            let epochs = partitions.iter().map(|partition| *given(partition).unwrap_or(&self.epoch));
            OwnedTopic { topic_id, assignment_epochs: Some(epochs.collect()), partitions }
        };
        by_topic(partitions).into_iter().map(owned).collect()
    }

    fn standing_record(&self) -> ConsumerGroupCurrentMemberAssignmentValue {
        ConsumerGroupCurrentMemberAssignmentValue {
            member_epoch: self.epoch,
            previous_member_epoch: self.previous_epoch,
            state: self.standing as i8,
            assigned_partitions: self.owned_topics(&self.assigned),
            partitions_pending_revocation: self.owned_topics(&self.revoking),
        }
    }
}

/// Where the record does not say it, as one of an older Kafka, it is `epoch`.
fn given_in(topic: &OwnedTopic, epoch: i32) -> impl Iterator<Item = (TopicPartition, i32)> {
    let epochs = topic.assignment_epochs.iter().flatten().copied().chain(std::iter::repeat(epoch));
    topic.partitions.iter().map(|&partition| TopicPartition { topic: topic.topic_id, partition }).zip(epochs)
}

fn assigned(topics: &[AssignedTopic]) -> Assigned {
    let partitions = topics.iter().flat_map(|topic| {
        topic.partitions.iter().map(|partition| TopicPartition { topic: topic.topic_id, partition: *partition })
    });
    partitions.collect()
}

pub fn by_topic(assigned: &Assigned) -> Vec<AssignedTopic> {
    let mut topics: Vec<AssignedTopic> = Vec::new();
    for TopicPartition { topic, partition } in assigned {
        match topics.last_mut() {
            Some(last) if last.topic_id == *topic => last.partitions.push(*partition),
            _ => topics.push(AssignedTopic { topic_id: *topic, partitions: vec![*partition] }),
        }
    }
    topics
}
