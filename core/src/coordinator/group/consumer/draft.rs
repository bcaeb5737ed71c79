//! A group as it will be once the records that are being decided on are in the log.

use std::{borrow::Cow, sync::Arc};

use super::{Assigned, ConsumerGroup, ConsumerMember, by_topic};
use crate::{
    coordinator::{GroupId, MemberId},
    record::internal::{OffsetsRecord, offsets::*},
};

pub(super) struct Draft<'a> {
    id: &'a GroupId,
    /// Copied only if something changes: most heartbeats change nothing.
    pub group: Cow<'a, ConsumerGroup>,
    pub records: Vec<OffsetsRecord>,
}

impl<'a> Draft<'a> {
    pub fn new(id: &'a GroupId, group: &'a ConsumerGroup) -> Self {
        Self { id, group: Cow::Borrowed(group), records: Vec::new() }
    }

    fn push(&mut self, record: OffsetsRecord) {
        self.group.to_mut().apply(&record);
        self.records.push(record);
    }

    pub fn set_metadata(&mut self, member: &MemberId, value: ConsumerGroupMemberMetadataValue) {
        let (group, member) = (Arc::clone(self.id), Arc::clone(member));
        self.push(OffsetsRecord::ConsumerGroupMemberMetadata { group, member, value: Some(value) });
    }

    pub fn set_standing(&mut self, member: &MemberId, standing: &ConsumerMember) {
        let (group, member) = (Arc::clone(self.id), Arc::clone(member));
        let value = Some(standing.standing_record());
        self.push(OffsetsRecord::ConsumerGroupCurrentMemberAssignment { group, member, value });
    }

    pub fn set_target(&mut self, member: &MemberId, target: &Assigned) {
        let (group, member) = (Arc::clone(self.id), Arc::clone(member));
        let value = ConsumerGroupTargetAssignmentMemberValue { topic_partitions: by_topic(target) };
        self.push(OffsetsRecord::ConsumerGroupTargetAssignmentMember { group, member, value: Some(value) });
    }

    /// All targets are of the group's epoch.
    pub fn set_assignment_epoch(&mut self) {
        let value = ConsumerGroupTargetAssignmentMetadataValue { assignment_epoch: self.group.epoch };
        let group = Arc::clone(self.id);
        self.push(OffsetsRecord::ConsumerGroupTargetAssignmentMetadata { group, value: Some(value) });
    }

    /// There is something to assign anew. In epoch 1 a new group has assigned nothing.
    pub fn raise_epoch(&mut self, metadata_hash: i64) {
        self.set_epoch(self.group.epoch.max(1).saturating_add(1), metadata_hash);
    }

    pub fn set_epoch(&mut self, epoch: i32, metadata_hash: i64) {
        let value = Some(ConsumerGroupMetadataValue { epoch, metadata_hash });
        self.push(OffsetsRecord::ConsumerGroupMetadata { group: Arc::clone(self.id), value });
    }

    pub fn remove_member(&mut self, member: &MemberId) {
        let names = || (Arc::clone(self.id), Arc::clone(member));
        let (group, member) = names();
        self.push(OffsetsRecord::ConsumerGroupCurrentMemberAssignment {
            group,
            member: Arc::clone(&member),
            value: None,
        });
        let group = Arc::clone(self.id);
        self.push(OffsetsRecord::ConsumerGroupTargetAssignmentMember {
            group,
            member: Arc::clone(&member),
            value: None,
        });
        let group = Arc::clone(self.id);
        self.push(OffsetsRecord::ConsumerGroupMemberMetadata { group, member, value: None });
    }
}
