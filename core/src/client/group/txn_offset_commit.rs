//! TxnOffsetCommit: up to where a group has read, as part of a producer's transaction.

use kafka_wire::{
    TxnOffsetCommitRequest, TxnOffsetCommitResponse,
    txn_offset_commit_request::{TxnOffsetCommitRequestPartition, TxnOffsetCommitRequestTopic},
};
use kafka_wire_core::StrBytes;

use super::by_topic;
use crate::{
    client::{
        ClientError,
        message::{Answer, Head},
        question::{GroupMember, PartitionOffset},
    },
    effect::Frame,
    ids::*,
};

/// The last version that tells topics by name.
pub(in crate::client) const BY_NAME_UP_TO: i16 = 5;

pub(in crate::client) fn request(
    head: Head<'_>,
    (transactional_id, producer_id, epoch): (&str, ProducerId, ProducerEpoch),
    member: &GroupMember,
    offsets: &[PartitionOffset],
) -> Result<Frame, ClientError> {
    let mut request = TxnOffsetCommitRequest::default();
    request.transactional_id = StrBytes::from(transactional_id);
    request.group_id = StrBytes::from(member.group.as_str());
    (request.producer_id, request.producer_epoch) = (producer_id, epoch);
    request.member_id = StrBytes::from(member.id.as_str());
    request.generation_id_or_member_epoch = member.epoch;
    request.group_instance_id = member.instance.as_deref().map(StrBytes::from);
    let partitions = offsets.iter().map(|offset| {
        let mut partition = TxnOffsetCommitRequestPartition::default();
        (partition.partition_index, partition.committed_offset) = (offset.partition, offset.offset);
        partition.committed_metadata = Some(StrBytes::from(offset.metadata.as_str()));
        partition.committed_leader_epoch = offset.leader_epoch.unwrap_or(-1);
        (offset.topic.clone(), partition)
    });
    let topics = by_topic(partitions).map(|(name, partitions)| {
        let mut topic = TxnOffsetCommitRequestTopic::default();
        (topic.name, topic.partitions) = (name.into(), partitions);
        topic
    });
    request.topics = topics.collect();
    head.frame(&request)
}

/// The first error of any.
pub(in crate::client) fn read(answer: &Answer, offsets: &[PartitionOffset]) -> Result<(), ClientError> {
    let told: TxnOffsetCommitResponse = answer.decode()?;
    let rows = told.topics.iter().flat_map(|topic| topic.partitions.iter().map(move |row| (&topic.name, row)));
    let mut count = 0;
    for (topic, row) in rows {
        if !offsets.iter().any(|offset| offset.is(topic, row.partition_index)) {
            return Err(answer.bad());
        }
        if let Some(error) = ClientError::from_answer(row.error_code, None) {
            return Err(error);
        }
        count += 1;
    }
    (count == offsets.len()).ok_or_else(|| answer.bad())
}
