//! OffsetFetch: by a member, of the partitions that it is to read; by an administrator, of all that a group has read.

use kafka_wire::{
    OffsetFetchRequest, OffsetFetchResponse,
    offset_fetch_request::{OffsetFetchRequestGroup, OffsetFetchRequestTopic, OffsetFetchRequestTopics},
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
    ids::{LeaderEpoch, Offset, PartitionIndex},
};

/// The first versions with stable offsets, with several groups, and with members.
const STABLE_FROM: i16 = 7;
const GROUPS_FROM: i16 = 8;
const MEMBERS_FROM: i16 = 9;

pub(in crate::client) fn request(
    head: Head<'_>,
    member: &GroupMember,
    partitions: Option<&[(String, PartitionIndex)]>,
    is_stable: bool,
) -> Result<Frame, ClientError> {
    let mut request = OffsetFetchRequest::default();
    request.require_stable = is_stable && head.version >= STABLE_FROM;
    let asked = by_topic(partitions.into_iter().flatten().cloned());
    if head.version < GROUPS_FROM {
        request.group_id = StrBytes::from(member.group.as_str());
        let topics = asked.map(|(name, partitions)| {
            let mut topic = OffsetFetchRequestTopic::default();
            (topic.name, topic.partition_indexes) = (name.into(), partitions);
            topic
        });
        request.topics = partitions.map(|_| topics.collect());
        return head.frame(&request);
    }
    let mut group = OffsetFetchRequestGroup::default();
    group.group_id = StrBytes::from(member.group.as_str());
    group.member_epoch = -1;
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
    group.topics = partitions.map(|_| topics.collect());
    request.groups = vec![group];
    head.frame(&request)
}

/// Those that somebody has committed.
pub(in crate::client) fn read(answer: &Answer) -> Result<Vec<PartitionOffset>, ClientError> {
    let told: OffsetFetchResponse = answer.decode()?;
    let mut offsets = Vec::new();
    let mut take =
        |topic: &StrBytes, partition, (offset, epoch): (Offset, LeaderEpoch), metadata: &Option<StrBytes>, error| {
            if offset >= 0 {
                let leader_epoch = (epoch >= 0).then_some(epoch);
                let metadata = metadata.as_deref().unwrap_or_default().to_owned();
                offsets.push(PartitionOffset {
                    leader_epoch,
                    metadata,
                    ..PartitionOffset::new(topic.to_string(), partition, offset)
                });
            }
            ClientError::from_answer(error, None).map_or(Ok(()), Err)
        };
    let mut error = told.error_code;
    for topic in &told.topics {
        for row in &topic.partitions {
            let position = (row.committed_offset, row.committed_leader_epoch);
            take(&topic.name, row.partition_index, position, &row.metadata, row.error_code)?;
        }
    }
    for group in &told.groups {
        error = group.error_code;
        for topic in &group.topics {
            for row in &topic.partitions {
                let position = (row.committed_offset, row.committed_leader_epoch);
                take(&topic.name, row.partition_index, position, &row.metadata, row.error_code)?;
            }
        }
    }
    ClientError::from_answer(error, None).map_or(Ok(offsets), Err)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        effect::Listener,
        wire::{Api, RequestHead, message},
    };

    /// How many topics the request names, unless it asks for all.
    fn named(version: i16, partitions: Option<&[(String, PartitionIndex)]>) -> Result<Option<usize>, ClientError> {
        let head = Head { api: Api::OffsetFetch, version, correlation: 0, client_id: "c" };
        let frame = request(head, &GroupMember::default(), partitions, false)?;
        let (_, body) = RequestHead::decode(frame.to_bytes().slice(4..), Listener::Client, u32::MAX).unwrap();
        let asked: OffsetFetchRequest = message::decode(body, version).unwrap();
        Ok(match asked.groups.first() {
            Some(group) => group.topics.as_ref().map(Vec::len),
            None => asked.topics.as_ref().map(Vec::len),
        })
    }

    #[test]
    fn all_offsets_are_asked_for_by_null_which_no_partitions_are_not() {
        for version in 2..=MEMBERS_FROM {
            assert_eq!(named(version, None), Ok(None), "{version}");
            assert_eq!(named(version, Some(&[])), Ok(Some(0)), "{version}");
            assert_eq!(named(version, Some(&[("t".to_owned(), 0)])), Ok(Some(1)), "{version}");
        }
        assert_eq!(named(1, None), Err(ClientError::Unsupported(Api::OffsetFetch)));
    }
}
