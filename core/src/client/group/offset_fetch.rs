//! OffsetFetch: by a member, of the partitions that it is to read; by an administrator, of all that groups have read.

use kafka_wire::{
    OffsetFetchRequest, OffsetFetchResponse,
    offset_fetch_request::{OffsetFetchRequestGroup, OffsetFetchRequestTopic, OffsetFetchRequestTopics},
    offset_fetch_response::OffsetFetchResponseGroup,
};
use kafka_wire_core::StrBytes;

use super::{by_topic, places_of};
use crate::{
    client::{
        ClientError,
        consumer::NamedPartition,
        message::{Answer, Head},
        question::{GroupMember, PartitionOffset},
    },
    effect::Frame,
    ids::{LeaderEpoch, Offset, PartitionIndex},
};

/// The first versions with stable offsets, with several groups, and with members.
const STABLE_FROM: i16 = 7;
const GROUPS_FROM: i16 = 8;
const MEMBERS_FROM: i16 = 9;

pub(in crate::client) fn request(
    head: Head<'_>,
    member: &GroupMember,
    partitions: &[NamedPartition],
) -> Result<Frame, ClientError> {
    let mut request = OffsetFetchRequest::default();
    request.require_stable = head.version >= STABLE_FROM;
    let asked = by_topic(partitions.iter().map(|of| (&*of.topic, of.partition)));
    if head.version < GROUPS_FROM {
        request.group_id = StrBytes::from(member.group.as_str());
        let topics = asked.map(|(name, partitions)| {
            let mut topic = OffsetFetchRequestTopic::default();
            (topic.name, topic.partition_indexes) = (name.into(), partitions);
            topic
        });
        request.topics = Some(topics.collect());
        return head.frame(&request);
    }
    let mut group = of_all_topics(&member.group);
    if head.version >= MEMBERS_FROM {
        // Nobody's question is answered as long as it says that it is nobody's.
        let id = Some(member.id.as_str()).filter(|id| !id.is_empty());
        (group.member_id, group.member_epoch) = (id.map(StrBytes::from), member.epoch);
    }
    let topics = asked.map(|(name, partitions)| {
        let mut topic = OffsetFetchRequestTopics::default();
        (topic.name, topic.partition_indexes) = (name.into(), partitions);
        topic
    });
    group.topics = Some(topics.collect());
    request.groups = vec![group];
    head.frame(&request)
}

/// `Unsupported` in a version that knows one group.
pub(in crate::client) fn request_of_groups(head: Head<'_>, groups: &[String]) -> Result<Frame, ClientError> {
    let mut request = OffsetFetchRequest::default();
    request.groups = groups.iter().map(|id| of_all_topics(id)).collect();
    head.frame(&request)
}

fn of_all_topics(id: &str) -> OffsetFetchRequestGroup {
    let mut group = OffsetFetchRequestGroup::default();
    (group.group_id, group.member_epoch, group.topics) = (StrBytes::from(id), -1, None);
    group
}

/// Those that somebody has committed.
pub(in crate::client) fn read(answer: &Answer) -> Result<Vec<PartitionOffset>, ClientError> {
    let told: OffsetFetchResponse = answer.decode()?;
    if let Some(group) = told.groups.first() {
        return offsets_of(group);
    }
    let mut offsets = Vec::new();
    for topic in &told.topics {
        for row in &topic.partitions {
            let position = (row.committed_offset, row.committed_leader_epoch);
            offsets.extend(committed(&topic.name, row.partition_index, position, &row.metadata, row.error_code)?);
        }
    }
    ClientError::from_answer(told.error_code, None).map_or(Ok(offsets), Err)
}

pub(in crate::client) fn read_of_groups(
    answer: &Answer,
    groups: &[String],
) -> Result<Vec<Vec<PartitionOffset>>, ClientError> {
    let told: OffsetFetchResponse = answer.decode()?;
    let places = places_of(groups, told.groups.iter().map(|group| &*group.group_id).collect()).ok_or(answer.bad())?;
    places.into_iter().map(|place| offsets_of(&told.groups[place])).collect()
}

fn offsets_of(group: &OffsetFetchResponseGroup) -> Result<Vec<PartitionOffset>, ClientError> {
    let mut offsets = Vec::new();
    for topic in &group.topics {
        for row in &topic.partitions {
            let position = (row.committed_offset, row.committed_leader_epoch);
            offsets.extend(committed(&topic.name, row.partition_index, position, &row.metadata, row.error_code)?);
        }
    }
    ClientError::from_answer(group.error_code, None).map_or(Ok(offsets), Err)
}

fn committed(
    topic: &str,
    partition: PartitionIndex,
    (offset, epoch): (Offset, LeaderEpoch),
    metadata: &Option<StrBytes>,
    error: i16,
) -> Result<Option<PartitionOffset>, ClientError> {
    let found = (offset >= 0).then(|| PartitionOffset {
        leader_epoch: (epoch >= 0).then_some(epoch),
        metadata: metadata.as_deref().unwrap_or_default().to_owned(),
        ..PartitionOffset::new(topic.to_owned(), partition, offset)
    });
    ClientError::from_answer(error, None).map_or(Ok(found), Err)
}
