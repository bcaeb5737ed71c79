//! DescribeGroups of classic groups, asked of their coordinator.

use bytes::Bytes;
use kafka_wire::{
    DescribeGroupsRequest, DescribeGroupsResponse, decode_consumer_protocol_assignment,
    describe_groups_response::{self, DescribedGroupMember},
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
    wire::limits,
};

pub(in crate::client) fn request(head: Head<'_>, groups: &[String]) -> Result<Frame, ClientError> {
    let mut request = DescribeGroupsRequest::default();
    request.groups = groups.iter().map(|id| StrBytes::from(id.as_str())).collect();
    head.frame(&request)
}

pub(in crate::client) fn read(answer: &Answer, groups: &[String]) -> Result<Vec<DescribedGroup>, ClientError> {
    let told: DescribeGroupsResponse = answer.decode()?;
    let places = places_of(groups, told.groups.iter().map(|group| &*group.group_id).collect()).ok_or(answer.bad())?;
    places.into_iter().map(|place| described(&told.groups[place])).collect()
}

fn described(group: &describe_groups_response::DescribedGroup) -> Result<DescribedGroup, ClientError> {
    if let Some(error) = ClientError::from_answer(group.error_code, group.error_message.as_deref()) {
        return Err(error);
    }
    Ok(DescribedGroup {
        kind: GroupType::Classic,
        state: group.group_state.to_string(),
        epoch: None,
        assignor: group.protocol_data.to_string(),
        members: group.members.iter().map(member).collect(),
    })
}

fn member(told: &DescribedGroupMember) -> DescribedMember {
    let assigned = assigned(told.member_assignment.clone()).unwrap_or_default();
    DescribedMember {
        id: told.member_id.to_string(),
        client_id: told.client_id.to_string(),
        epoch: None,
        target: assigned.clone(),
        assigned,
    }
}

/// As consumers write it. Other members' bytes are their own.
fn assigned(bytes: Bytes) -> Option<Vec<(String, PartitionIndex)>> {
    let limits = limits::decode_limits(bytes.len());
    let (_, told) = decode_consumer_protocol_assignment(bytes, limits).ok()?;
    let topics = told.assigned_partitions.into_iter();
    let partitions =
        topics.flat_map(|told| told.partitions.into_iter().map(move |index| (told.topic.to_string(), index)));
    Some(partitions.collect())
}
