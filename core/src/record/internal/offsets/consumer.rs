//! Values of groups of the consumer protocol (KIP-848), in Kafka's order.

use std::sync::Arc;

use bytes::Bytes;

use crate::{
    ids::*,
    record::internal::{
        field::Field,
        reader::{Malformed, Reader},
        table::structures,
    },
};

structures! {
    ConsumerGroupMetadataValue {
        epoch: i32 = "epoch",
        /// Of the topics that the group subscribes to: another one means that there is something to assign anew.
        metadata_hash: i64 = "metadataHash" tag 0,
    }

    ConsumerGroupMemberMetadataValue {
        instance_id: Option<Arc<str>> = "instanceId",
        rack_id: Option<Arc<str>> = "rackId",
        client_id: Arc<str> = "clientId",
        client_host: Arc<str> = "clientHost",
        subscribed_topic_names: Vec<Arc<str>> = "subscribedTopicNames",
        subscribed_topic_regex: Option<Arc<str>> = "subscribedTopicRegex",
        /// In milliseconds.
        rebalance_timeout: i32 = "rebalanceTimeoutMs" or -1,
        server_assignor: Option<Arc<str>> = "serverAssignor",
        /// `None`: it speaks the consumer protocol. That is written, since what is left out is not `None` in Kafka.
        classic_member_metadata: Option<ClassicMemberMetadata> = "classicMemberMetadata" tag 0
            or Some(ClassicMemberMetadata::default()),
    }

    /// Of a member that speaks the classic protocol.
    ClassicMemberMetadata {
        /// In milliseconds.
        session_timeout: i32 = "sessionTimeoutMs",
        supported_protocols: Vec<ClassicProtocol> = "supportedProtocols",
    }

    /// A way to assign, and the member's subscription for it.
    ClassicProtocol {
        name: Arc<str> = "name",
        metadata: Bytes = "metadata",
    }

    ConsumerGroupTargetAssignmentMetadataValue {
        assignment_epoch: i32 = "assignmentEpoch",
    }

    ConsumerGroupTargetAssignmentMemberValue {
        topic_partitions: Vec<AssignedTopic> = "topicPartitions",
    }

    ConsumerGroupCurrentMemberAssignmentValue {
        member_epoch: i32 = "memberEpoch",
        previous_member_epoch: i32 = "previousMemberEpoch",
        /// 0: it has all that it is to have; 1: it is to give up some; 2: others are to give up some for it.
        state: i8 = "state",
        assigned_partitions: Vec<OwnedTopic> = "assignedPartitions",
        partitions_pending_revocation: Vec<OwnedTopic> = "partitionsPendingRevocation",
    }

    /// Partitions of one topic that a member has.
    OwnedTopic {
        topic_id: TopicId = "topicId",
        partitions: Vec<PartitionIndex> = "partitions",
        /// In which of its epochs it was given each (KIP-1251).
        assignment_epochs: Option<Vec<i32>> = "assignmentEpochs" tag 0,
    }

    /// Partitions of one topic.
    AssignedTopic {
        topic_id: TopicId = "topicId",
        partitions: Vec<PartitionIndex> = "partitions",
    }
}

/// A tagged structure that may be none: a number before it says whether it is there.
impl Field for Option<ClassicMemberMetadata> {
    fn read(reader: &mut Reader<'_>, version: i16) -> Result<Self, Malformed> {
        (reader.take_varint()? > 0).then(|| Field::read(reader, version)).transpose()
    }
    fn write(&self, bytes: &mut Vec<u8>, version: i16) {
        bytes.push(u8::from(self.is_some()));
        self.iter().for_each(|classic| classic.write(bytes, version));
    }
    fn print(&self, text: &mut String) {
        match self {
            Some(classic) => classic.print(text),
            None => text.push_str("null"),
        }
    }
    #[cfg(test)]
    fn draw(rng: &mut crate::rng::Rng) -> Self {
        (rng.below(2) > 0).then(|| Field::draw(rng))
    }
}
