//! ConsumerGroupDescribe of groups, asked of their coordinator (KIP-848).

use kafka_wire::{
    ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse,
    consumer_group_describe_response::{self, Assignment, Member},
};
use kafka_wire_core::StrBytes;

use crate::{
    client::{
        ClientError,
        group::places_of,
        message::{Answer, Head},
        reply::{DescribedGroup, DescribedMember, GroupType},
    },
    effect::Frame,
    ids::PartitionIndex,
};

pub(in crate::client) fn request(head: Head<'_>, groups: &[String]) -> Result<Frame, ClientError> {
    let mut request = ConsumerGroupDescribeRequest::default();
    request.group_ids = groups.iter().map(|id| StrBytes::from(id.as_str())).collect();
    head.frame(&request)
}

pub(in crate::client) fn read(answer: &Answer, groups: &[String]) -> Result<Vec<DescribedGroup>, ClientError> {
    let told: ConsumerGroupDescribeResponse = answer.decode()?;
    let places = places_of(groups, told.groups.iter().map(|group| &*group.group_id).collect()).ok_or(answer.bad())?;
    places.into_iter().map(|place| described(&told.groups[place])).collect()
}

fn described(group: &consumer_group_describe_response::DescribedGroup) -> Result<DescribedGroup, ClientError> {
    if let Some(error) = ClientError::from_answer(group.error_code, group.error_message.as_deref()) {
        return Err(error);
    }
    Ok(DescribedGroup {
        kind: GroupType::Consumer,
        state: group.group_state.to_string(),
        epoch: Some(group.group_epoch),
        assignor: group.assignor_name.to_string(),
        members: group.members.iter().map(member).collect(),
    })
}

fn member(told: &Member) -> DescribedMember {
    DescribedMember {
        id: told.member_id.to_string(),
        client_id: told.client_id.to_string(),
        epoch: Some(told.member_epoch),
        assigned: partitions(&told.assignment),
        target: partitions(&told.target_assignment),
    }
}

fn partitions(told: &Assignment) -> Vec<(String, PartitionIndex)> {
    let topics = told.topic_partitions.iter();
    topics.flat_map(|topic| topic.partitions.iter().map(|index| (topic.topic_name.to_string(), *index))).collect()
}
