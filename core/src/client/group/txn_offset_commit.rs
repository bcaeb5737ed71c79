//! TxnOffsetCommit: up to where a group has read, as part of a producer's transaction.

use kafka_wire::{
    TxnOffsetCommitRequest, TxnOffsetCommitResponse,
    txn_offset_commit_request::{TxnOffsetCommitRequestPartition, TxnOffsetCommitRequestTopic},
};
use kafka_wire_core::StrBytes;

use super::{are_the_same, by_topic};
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
        (&*offset.topic, partition)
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
    let mut rows = Vec::new();
    for topic in &told.topics {
        for row in &topic.partitions {
            ClientError::from_answer(row.error_code, None).map_or(Ok(()), Err)?;
            rows.push(((&*topic.name, TopicId::ZERO), row.partition_index));
        }
    }
    let asked = offsets.iter().map(|offset| ((&*offset.topic, TopicId::ZERO), offset.partition));
    are_the_same(asked.collect(), rows).ok_or_else(|| answer.bad())
}

#[cfg(test)]
mod tests {
    use kafka_wire::txn_offset_commit_response::{TxnOffsetCommitResponsePartition, TxnOffsetCommitResponseTopic};

    use super::*;
    use crate::{client::tests::stage::encoded, wire::Api};

    #[test]
    fn nothing_is_committed_that_the_answer_does_not_tell_of() {
        let is_committed = |partitions: [PartitionIndex; 2]| {
            let (mut told, mut topic) = (TxnOffsetCommitResponse::default(), TxnOffsetCommitResponseTopic::default());
            topic.name = "t".into();
            for partition in partitions {
                topic.partitions.push_mut(TxnOffsetCommitResponsePartition::default()).partition_index = partition;
            }
            told.topics.push(topic);
            let offsets = [0, 1].map(|partition| PartitionOffset::new("t".to_owned(), partition, 1));
            read(&Answer { api: Api::TxnOffsetCommit, version: 5, body: encoded(&told, 5) }, &offsets).is_ok()
        };
        assert_eq!([[1, 0], [1, 1], [1, 2]].map(is_committed), [true, false, false]);
    }
}
