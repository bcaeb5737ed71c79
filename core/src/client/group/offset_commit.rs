//! OffsetCommit by a member.

use kafka_wire::{
    OffsetCommitRequest, OffsetCommitResponse,
    offset_commit_request::{OffsetCommitRequestPartition, OffsetCommitRequestTopic},
};
use kafka_wire_core::{StrBytes, Uuid};

use super::{OFFSETS_BY_NAME_UP_TO, by_topic};
use crate::{
    client::{
        ClientError,
        message::{Answer, Head},
        question::{GroupMember, PartitionOffset},
    },
    effect::Frame,
    error::ErrorCode,
    ids::TopicId,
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
        (topic_in(head.version, offset), partition)
    });
    let topics = by_topic(partitions).map(|((name, id), partitions)| {
        let mut topic = OffsetCommitRequestTopic::default();
        (topic.name, topic.topic_id, topic.partitions) = (name.into(), Uuid::from_bytes(id.0), partitions);
        topic
    });
    request.topics = topics.collect();
    head.frame(&request)
}

/// A version says the name or the id. By its id, a topic that was made anew does not get the offsets of the one before.
fn topic_in(version: i16, offset: &PartitionOffset) -> (&str, TopicId) {
    if version <= OFFSETS_BY_NAME_UP_TO { (&offset.topic, TopicId::ZERO) } else { ("", offset.topic_id) }
}

/// The first error of any. A topic that is not there is UNKNOWN_TOPIC_OR_PARTITION in every version.
pub(in crate::client) fn read(answer: &Answer, offsets: &[PartitionOffset]) -> Result<(), ClientError> {
    let told: OffsetCommitResponse = answer.decode()?;
    let (mut count, mut missing) = (0, Ok(()));
    for topic in &told.topics {
        let named = (&*topic.name, TopicId(topic.topic_id.to_bytes()));
        for partition in &topic.partitions {
            let is_it = |of: &PartitionOffset| {
                of.partition == partition.partition_index && topic_in(answer.version, of) == named
            };
            if !offsets.iter().any(is_it) {
                return Err(answer.bad());
            }
            match ClientError::from_answer(partition.error_code, None) {
                // It says nothing of the others, and is told only where all of those are kept.
                Some(error)
                    if matches!(error.code(), Some(ErrorCode::UnknownTopicOrPartition | ErrorCode::UnknownTopicId)) =>
                {
                    missing = Err(ErrorCode::UnknownTopicOrPartition.into());
                }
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
            offsets.push(PartitionOffset::new(name.to_owned(), 0, 1));
        }
        read(&Answer { api: Api::OffsetCommit, version: 9, body: encoded(&told, 9) }, &offsets).err()?.code()
    }

    #[test]
    fn a_topic_that_is_gone_hides_no_other_error() {
        let (gone, moved) = (ErrorCode::UnknownTopicOrPartition, ErrorCode::NotCoordinator);
        assert_eq!((read_of([gone.code(), moved.code()]), read_of([gone.code(), 0])), (Some(moved), Some(gone)));
    }
}
