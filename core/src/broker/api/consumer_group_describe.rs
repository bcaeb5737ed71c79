//! ConsumerGroupDescribe (key 69, versions 0–1)
//!
//! Behaviour
//! - Tells the members of groups of the consumer protocol, what each has and what it is to have. Others are GROUP_ID_NOT_FOUND,
//!   and tools ask DescribeGroups for them; so is everything UNSUPPORTED_VERSION where the cluster's `group.version` is 0.
//!
//! Versions
//! - 1 by which protocol a member takes part
//!
//! Differs from Kafka
//! - Members come by rising id.
//! - Of what a request names again, eight repeats are answered and the others left out; Kafka answers all.

use std::sync::Arc;

use kafka_wire::{
    ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse,
    consumer_group_describe_response::{Assignment, DescribedGroup, Member, TopicPartitions},
};
use kafka_wire_core::{StrBytes, Uuid};

use super::{Ask, Handled, Named, describe_groups::GROUP_OPERATIONS};
use crate::{
    broker::{Topics, groups::Groups},
    coordinator::group::{
        assign::ASSIGNORS,
        consumer::{Assigned, ConsumerGroup, ConsumerMember, by_topic},
    },
    error::ErrorCode,
    turn::Turn,
};

/// By which protocol a member takes part (`memberType`).
const CLASSIC: i8 = 0;
const CONSUMER: i8 = 1;
const MEMBER_TYPE_FROM: i16 = 1;

impl Groups {
    pub(in crate::broker) fn on_consumer_group_describe(
        &mut self,
        turn: &mut Turn<'_>,
        topics: &Topics,
        ask: Ask,
        request: ConsumerGroupDescribeRequest,
    ) -> Handled {
        let mut response = ConsumerGroupDescribeResponse::default();
        let mut named = Named::with_repeats();
        for id in request.group_ids.into_iter().filter(|id| named.takes(id)) {
            let found = Self::check_consumer_protocol(topics).and_then(|()| match id.is_empty() {
                true => Err(ErrorCode::InvalidGroupId),
                false => self.coordinator(topics, &id),
            });
            let mut told = match found {
                Ok(coordinator) => match coordinator.committed().consumers().get(&*id) {
                    Some(group) => described(topics, ask, group),
                    None => {
                        let is_classic = coordinator.classics().contains_key(&*id);
                        let what = if is_classic { "is not a consumer group" } else { "not found" };
                        refused(turn, ask, ErrorCode::GroupIdNotFound, Some(format!("Group {id} {what}.")))
                    }
                },
                Err(error) => refused(turn, ask, error, None),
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

fn refused(turn: &mut Turn<'_>, ask: Ask, error: ErrorCode, why: Option<String>) -> DescribedGroup {
    let mut told = DescribedGroup::default();
    told.error_code = ask.refuse(turn, error);
    told.error_message = why.map(StrBytes::from);
    told
}

fn described(topics: &Topics, ask: Ask, group: &ConsumerGroup) -> DescribedGroup {
    let mut told = DescribedGroup::default();
    told.error_message = None;
    told.group_state = StrBytes::from(group.state_name());
    (told.group_epoch, told.assignment_epoch) = (group.epoch, group.assignment_epoch);
    let asked = group.members.values().find_map(|member| member.metadata.server_assignor.as_deref());
    told.assignor_name = StrBytes::from(asked.unwrap_or(ASSIGNORS[0]));
    let none = Assigned::new();
    let member = |(id, member): (&Arc<str>, &ConsumerMember)| {
        let metadata = &member.metadata;
        let mut told = Member::default();
        told.member_id = StrBytes::from(&**id);
        told.instance_id = metadata.instance_id.as_deref().map(StrBytes::from);
        told.rack_id = metadata.rack_id.as_deref().map(StrBytes::from);
        told.member_epoch = member.epoch;
        told.client_id = StrBytes::from(&*metadata.client_id);
        told.client_host = StrBytes::from(&*metadata.client_host);
        told.subscribed_topic_names =
            metadata.subscribed_topic_names.iter().map(|name| StrBytes::from(&**name)).collect();
        told.subscribed_topic_regex =
            Some(StrBytes::from(metadata.subscribed_topic_regex.as_deref().unwrap_or_default()));
        told.assignment = assignment(topics, &member.given_in.keys().copied().collect());
        told.target_assignment = assignment(topics, group.targets.get(id).unwrap_or(&none));
        if ask.version >= MEMBER_TYPE_FROM {
            told.member_type = if member.classic().is_some() { CLASSIC } else { CONSUMER };
        }
        told
    };
    told.members = group.members.iter().map(member).collect();
    told
}

/// Without topics that are gone.
fn assignment(topics: &Topics, assigned: &Assigned) -> Assignment {
    let mut told = Assignment::default();
    let there = by_topic(assigned).into_iter().filter_map(|topic| {
        let mut told = TopicPartitions::default();
        told.topic_name = StrBytes::from(topics.catalog.topic(topic.topic_id)?.name.as_str());
        (told.topic_id, told.partitions) = (Uuid::from_bytes(topic.topic_id.0), topic.partitions);
        Some(told)
    });
    told.topic_partitions = there.collect();
    told
}
