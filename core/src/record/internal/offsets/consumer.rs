//! Values of groups of the consumer protocol (KIP-848), in Kafka's order.

use std::sync::Arc;

use crate::{ids::*, record::internal::table::structures};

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
