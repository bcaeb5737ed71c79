//! OffsetCommit by a member.

use kafka_wire::{
    OffsetCommitRequest, OffsetCommitResponse,
    offset_commit_request::{OffsetCommitRequestPartition, OffsetCommitRequestTopic},
};
use kafka_wire_core::{StrBytes, Uuid};

use super::{NameOrId, OFFSETS_BY_NAME_UP_TO, are_the_same, by_topic};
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
fn topic_in(version: i16, offset: &PartitionOffset) -> NameOrId<'_> {
    if version <= OFFSETS_BY_NAME_UP_TO { (&offset.topic, TopicId::ZERO) } else { ("", offset.topic_id) }
}

/// The first error of any. A topic that is not there is UNKNOWN_TOPIC_OR_PARTITION in every version.
pub(in crate::client) fn read(answer: &Answer, offsets: &[PartitionOffset]) -> Result<(), ClientError> {
    let told: OffsetCommitResponse = answer.decode()?;
    let (mut rows, mut missing) = (Vec::new(), Ok(()));
    for topic in &told.topics {
        let named = (&*topic.name, TopicId(topic.topic_id.to_bytes()));
        for partition in &topic.partitions {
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
            rows.push((named, partition.partition_index));
        }
    }
    let asked = offsets.iter().map(|offset| (topic_in(answer.version, offset), offset.partition));
    if are_the_same(asked.collect(), rows) { missing } else { Err(answer.bad()) }
}

#[cfg(test)]
mod tests {
    use kafka_wire::offset_commit_response::{OffsetCommitResponsePartition, OffsetCommitResponseTopic};

    use super::*;
    use crate::{client::tests::stage::encoded, wire::Api};

    /// Of a commit for the topics "gone" and "there".
    fn read_of(rows: &[(&str, i16)]) -> Result<(), ClientError> {
        let mut told = OffsetCommitResponse::default();
        for &(name, error) in rows {
            let (mut topic, mut row) = (OffsetCommitResponseTopic::default(), OffsetCommitResponsePartition::default());
            row.error_code = error;
            (topic.name, topic.partitions) = (name.into(), vec![row]);
            told.topics.push(topic);
        }
        let offsets = ["gone", "there"].map(|name| PartitionOffset::new(name.to_owned(), 0, 1));
        read(&Answer { api: Api::OffsetCommit, version: 9, body: encoded(&told, 9) }, &offsets)
    }

    #[test]
    fn a_topic_that_is_gone_hides_no_other_error() {
        let (gone, moved) = (ErrorCode::UnknownTopicOrPartition, ErrorCode::NotCoordinator);
        assert_eq!(read_of(&[("gone", gone.code()), ("there", moved.code())]), Err(moved.into()));
        assert_eq!(read_of(&[("gone", gone.code()), ("there", 0)]), Err(gone.into()));
    }

    #[test]
    fn nothing_is_committed_that_the_answer_does_not_tell_of() {
        assert_eq!(read_of(&[("there", 0), ("gone", 0)]), Ok(()));
        for second in ["there", "another"] {
            assert_eq!(read_of(&[("there", 0), (second, 0)]), Err(ClientError::BadAnswer(Api::OffsetCommit)));
        }
    }
}
