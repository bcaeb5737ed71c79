//! OffsetCommit by a member.

use kafka_wire::{
    OffsetCommitRequest, OffsetCommitResponse,
    offset_commit_request::{OffsetCommitRequestPartition, OffsetCommitRequestTopic},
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
    error::ErrorCode,
};

pub(in crate::client) fn request(
    head: Head<'_>,
    member: &GroupMember,
    offsets: &[PartitionOffset],
) -> Result<Frame, ClientError> {
    let mut request = OffsetCommitRequest::default();
    request.group_id = StrBytes::from(member.group.as_str());
    request.member_id = StrBytes::from(member.id.as_str());
    request.generation_id_or_member_epoch = member.epoch;
    if head.version >= 7 {
        request.group_instance_id = member.instance.as_deref().map(StrBytes::from);
    }
    let partitions = offsets.iter().map(|offset| {
        let mut partition = OffsetCommitRequestPartition::default();
        (partition.partition_index, partition.committed_offset) = (offset.partition, offset.offset);
        partition.committed_metadata = Some(StrBytes::from(offset.metadata.as_str()));
        if head.version >= 6 {
            partition.committed_leader_epoch = offset.leader_epoch.unwrap_or(-1);
        }
        (offset.topic.clone(), partition)
    });
    let topics = by_topic(partitions).map(|(name, partitions)| {
        let mut topic = OffsetCommitRequestTopic::default();
        (topic.name, topic.partitions) = (name, partitions);
        topic
    });
    request.topics = topics.collect();
    head.frame(&request)
}

/// The first error of any.
pub(in crate::client) fn read(answer: &Answer, offsets: &[PartitionOffset]) -> Result<(), ClientError> {
    let told: OffsetCommitResponse = answer.decode()?;
    let (mut count, mut missing) = (0, Ok(()));
    for topic in &told.topics {
        for partition in &topic.partitions {
            if !offsets.iter().any(|offset| offset.is(&topic.name, partition.partition_index)) {
                return Err(answer.bad());
            }
            match ClientError::from_answer(partition.error_code, None) {
                // It says nothing of the others, and is told only where all of those are kept.
                Some(error) if error.code() == Some(ErrorCode::UnknownTopicOrPartition) => missing = Err(error),
                Some(error) => return Err(error),
                None => {}
            }
            count += 1;
        }
    }
    if count == offsets.len() { missing } else { Err(answer.bad()) }
}

#[cfg(test)]
mod tests {
    use kafka_wire::offset_commit_response::{OffsetCommitResponsePartition, OffsetCommitResponseTopic};

    use super::*;
    use crate::{client::tests::stage::encoded, wire::Api};

    fn read_of(errors: [i16; 2]) -> Option<ErrorCode> {
        let (mut told, mut offsets) = (OffsetCommitResponse::default(), Vec::new());
        for (name, error) in ["gone", "there"].into_iter().zip(errors) {
            let (mut topic, mut row) = (OffsetCommitResponseTopic::default(), OffsetCommitResponsePartition::default());
            row.error_code = error;
            (topic.name, topic.partitions) = (name.into(), vec![row]);
            told.topics.push(topic);
            let (topic, metadata) = (name.to_owned(), String::new());
            offsets.push(PartitionOffset { topic, partition: 0, offset: 1, leader_epoch: None, metadata });
        }
        read(&Answer { api: Api::OffsetCommit, version: 9, body: encoded(&told, 9) }, &offsets).err()?.code()
    }

    #[test]
    fn a_topic_that_is_gone_hides_no_other_error() {
        let (gone, moved) = (ErrorCode::UnknownTopicOrPartition, ErrorCode::NotCoordinator);
        assert_eq!((read_of([gone.code(), moved.code()]), read_of([gone.code(), 0])), (Some(moved), Some(gone)));
    }
}
