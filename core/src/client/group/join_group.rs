//! JoinGroup: a member says how it can assign partitions, and what it wants of them. The answer waits for all the others.

use bytes::Bytes;
use kafka_wire::{JoinGroupRequest, JoinGroupResponse, join_group_request::JoinGroupRequestProtocol};
use kafka_wire_core::StrBytes;

use super::CONSUMERS;
use crate::{
    client::{
        ClientError,
        message::{Answer, Head},
        question::{GroupMember, Joining},
        reply::{Joined, JoinedMember},
    },
    effect::Frame,
    error::ErrorCode,
    time,
};

/// The first versions that have a time-out for rebalances of its own, and static members.
const REBALANCE_TIMEOUT_FROM: i16 = 1;
const INSTANCES_FROM: i16 = 5;

pub(in crate::client) fn request(
    head: Head<'_>,
    member: &GroupMember,
    joining: &Joining,
) -> Result<Frame, ClientError> {
    let mut request = JoinGroupRequest::default();
    request.group_id = StrBytes::from(member.group.as_str());
    request.member_id = StrBytes::from(member.id.as_str());
    request.protocol_type = StrBytes::from(CONSUMERS);
    request.session_timeout_ms = time::millis(joining.session_timeout);
    if head.version >= REBALANCE_TIMEOUT_FROM {
        request.rebalance_timeout_ms = time::millis(joining.rebalance_timeout);
    }
    if head.version >= INSTANCES_FROM {
        request.group_instance_id = member.instance.as_deref().map(StrBytes::from);
    }
    let protocols = joining.protocols.iter().map(|(name, metadata)| {
        let mut protocol = JoinGroupRequestProtocol::default();
        (protocol.name, protocol.metadata) = (StrBytes::from(*name), metadata.clone());
        protocol
    });
    request.protocols = protocols.collect();
    head.frame(&request)
}

pub(in crate::client) fn read(answer: &Answer) -> Result<Joined, ClientError> {
    let told: JoinGroupResponse = answer.decode()?;
    let member = told.member_id.to_string();
    if told.error_code == ErrorCode::MemberIdRequired.code() {
        return Ok(Joined { member, ..Joined::default() });
    }
    if let Some(error) = ClientError::from_answer(told.error_code, None) {
        return Err(error);
    }
    if told.protocol_type.is_some_and(|kind| *kind != *CONSUMERS) {
        return Err(ErrorCode::InconsistentGroupProtocol.into());
    }
    let members = told.members.into_iter().map(|member| JoinedMember {
        id: member.member_id.to_string(),
        instance: member.group_instance_id.map(|instance| instance.to_string()),
        // It is kept for longer than the answer that it came in.
        metadata: Bytes::copy_from_slice(&member.metadata),
    });
    let is_leader = *told.leader == *member;
    Ok(Joined {
        generation: told.generation_id,
        protocol: told.protocol_name.unwrap_or_default().to_string(),
        members: if is_leader { members.collect() } else { Vec::new() },
        is_assigned: told.skip_assignment,
        member,
    })
}
