//! DescribeGroups (key 15, versions 0–6)
//!
//! Behaviour
//! - Tells the members of groups of the classic protocol, and in a stable group what each wants and has.
//!
//! Versions
//! - 3 authorized operations · 4 static members · 5 flexible · 6 GROUP_ID_NOT_FOUND of a group that is not there, which is
//!   `Dead` before
//!
//! Differs from Kafka
//! - Of what a request names again, eight repeats are answered and the others left out; Kafka answers all.

use std::sync::Arc;

use kafka_wire::{
    DescribeGroupsRequest, DescribeGroupsResponse,
    describe_groups_response::{DescribedGroup, DescribedGroupMember},
};
use kafka_wire_core::StrBytes;

use super::{Ask, Handled, Named};
use crate::{
    broker::{Topics, groups::Groups},
    coordinator::{
        Classic,
        group::classic::{Member, Phase},
    },
    error::ErrorCode,
    turn::Turn,
};

/// The first version that says that a group is not there.
const NOT_FOUND_FROM: i16 = 6;
/// What may be done to a group, as a broker without an authorizer tells it: READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS,
/// ALTER_CONFIGS, each the bit of its code.
pub(super) const GROUP_OPERATIONS: i32 = 1 << 3 | 1 << 6 | 1 << 8 | 1 << 10 | 1 << 11;

impl Groups {
    pub(in crate::broker) fn on_describe_groups(
        &mut self,
        turn: &mut Turn<'_>,
        topics: &Topics,
        ask: Ask,
        request: DescribeGroupsRequest,
    ) -> Handled {
        let mut response = DescribeGroupsResponse::default();
        let mut named = Named::with_repeats();
        for id in request.groups.into_iter().filter(|id| named.takes(id)) {
            let mut told = match self.coordinator(topics, &id) {
                Ok(coordinator) => match coordinator.classics().get(&*id) {
                    Some(group) => described(group),
                    None if coordinator.committed().consumers().contains_key(&*id) => {
                        missing(turn, ask, format!("Group {id} is not a classic group."))
                    }
                    None => missing(turn, ask, format!("Group {id} not found.")),
                },
                Err(error) => {
                    let mut told = DescribedGroup::default();
                    told.error_code = ask.refuse(turn, error);
                    told
                }
            };
            told.group_id = id;
            if request.include_authorized_operations && told.error_code == 0 {
                told.authorized_operations = GROUP_OPERATIONS;
            }
            response.groups.push(told);
        }
        ask.reply(&response)
    }
}

fn missing(turn: &mut Turn<'_>, ask: Ask, why: String) -> DescribedGroup {
    let mut told = DescribedGroup::default();
    told.group_state = StrBytes::from("Dead");
    if ask.version >= NOT_FOUND_FROM {
        told.error_code = ask.refuse(turn, ErrorCode::GroupIdNotFound);
        told.error_message = Some(StrBytes::from(why));
    }
    told
}

fn described(group: &Classic) -> DescribedGroup {
    let text = |text: Option<&Arc<str>>| text.map_or_default(|text| StrBytes::from(&**text));
    let protocol = group.protocol().filter(|_| group.phase() == Phase::Stable);
    let mut told = DescribedGroup::default();
    told.group_state = StrBytes::from(group.phase_name());
    told.protocol_type = text(group.protocol_type());
    told.protocol_data = text(protocol);
    let member = |(id, member): (&Arc<str>, &Member)| {
        let mut told = DescribedGroupMember::default();
        told.member_id = StrBytes::from(&**id);
        told.group_instance_id = member.instance.as_deref().map(StrBytes::from);
        told.client_id = StrBytes::from(&*member.client_id);
        told.client_host = StrBytes::from(&*member.client_host);
        told.member_metadata = member.metadata(protocol.map(|name| &**name));
        told.member_assignment = member.assignment.clone();
        told
    };
    told.members = group.members().iter().map(member).collect();
    told
}
