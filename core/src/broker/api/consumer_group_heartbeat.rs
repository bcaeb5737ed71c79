//! ConsumerGroupHeartbeat (key 68, versions 0–1)
//!
//! Behaviour
//! - A member of the consumer protocol (KIP-848) joins with epoch 0, says that it is there and what it has, and is told what it
//!   is to have; it leaves with epoch -1, a static one with -2 to come back.
//! - A classic group of consumers becomes a consumer group when the first such member joins, and a classic one again when the last
//!   goes. Its other members read on (as far as `group.consumer.migration.policy` allows).
//! - Where the cluster's `group.version` is 0 it is UNSUPPORTED_VERSION.
//! - What changes is committed before the member is told, five seconds at most.
//!
//! Versions
//! - 1 regular expressions; members choose their ids themselves
//!
//! Differs from Kafka
//! - Partitions are assigned anew with each change of a group, as with `group.consumer.assignment.interval.ms=0`; Kafka does it
//!   once a second at most.
//! - Which topics a regular expression stands for is looked up with each change of the topics, and not written down; a few
//!   expressions that RE2 knows are INVALID_REGULAR_EXPRESSION (`core/src/pattern.rs`).
//! - A group that has become a classic one again is described with what its members have until they have joined again; Kafka tells
//!   what they were to have.
//! - A classic group whose members have said more than 1 MiB stays one: it is GROUP_ID_NOT_FOUND. A group that does not fit in one
//!   batch as a classic one stays a consumer group, and looks at its topics only when somebody joins; in Kafka its last member of
//!   the consumer protocol cannot leave.
//! - What a cooperative member may still read when its group becomes a consumer group is given to nobody else before it has joined
//!   without; Kafka gives it at once.
//! - A static member may join again under its own member id, as when an answer was lost; Kafka says UNRELEASED_INSTANCE_ID.
//! - A member that subscribes to nothing changes nothing for the others. Kafka's range assignor may then give them nothing.
//! - A group has 10,000 members at most, and a coordinator as many groups.
//! - A member that says to have more than 100,000 partitions is told INVALID_REQUEST.
//! - A member for which this broker's groups have no room (`core/src/coordinator/room.rs`) is GROUP_MAX_SIZE_REACHED.
//! - A classic group can become a consumer group in its first rebalance; Kafka says UNKNOWN_SERVER_ERROR.
//! - A new coordinator goes on with the rebalance of a group that has just become a classic one, and gives classic members and
//!   those that are away their whole sessions. Kafka's takes that group for stable, and times all members alike.

use std::sync::Arc;

use kafka_wire::{
    ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse,
    consumer_group_heartbeat_response::{Assignment, TopicPartitions},
};
use kafka_wire_core::{StrBytes, Uuid};

use super::{Ask, Handled};
use crate::{
    broker::{
        Topics,
        groups::{Groups, Sender},
    },
    coordinator::{
        Refusal,
        group::consumer::{AWAY, Beaten, Beating, LEAVING, by_topic},
    },
    error::ErrorCode,
    ids::*,
    turn::Turn,
    wire::limits::ARRAY_ELEMENTS_MAX,
};

/// The first version in which every member has chosen its id.
const OWN_ID_FROM: i16 = 1;

impl Groups {
    pub(in crate::broker) fn on_consumer_group_heartbeat(
        &mut self,
        turn: &mut Turn<'_>,
        topics: &Topics,
        ask: Ask,
        (request, sender): (ConsumerGroupHeartbeatRequest, Sender),
    ) -> Handled {
        let without_words = |error: ErrorCode| Refusal::new(error, String::new());
        let checked = Self::check_consumer_protocol(topics).map_err(without_words).and_then(|()| check(ask, &request));
        let beaten = checked.and_then(|()| {
            let mut beating = beating(&request, sender);
            if beating.member.is_empty() {
                beating.member = TopicId(turn.rng.uuid()).to_string().into();
            }
            let room = self.room();
            let coordinator = self.coordinator(topics, &request.group_id).map_err(without_words)?;
            coordinator.beat(turn.now, topics, (ask.request, &Arc::from(&*request.group_id)), &beating, room)
        });
        match beaten {
            Ok(beaten) => self.after_commit(turn, ask, |error| match error {
                None => response(&beaten, topics.catalog.group_config(&request.group_id).heartbeat_interval),
                Some(error) => refused(error.code()),
            }),
            Err(refusal) => {
                let mut refused = refused(ask.refuse(turn, refusal.error));
                refused.error_message = Some(refusal.message).filter(|why| !why.is_empty()).map(StrBytes::from);
                ask.reply(&refused)
            }
        }
    }
}

fn refused(code: i16) -> ConsumerGroupHeartbeatResponse {
    let mut response = ConsumerGroupHeartbeatResponse::default();
    response.error_code = code;
    response
}

/// What no coordinator need look at (`throwIfConsumerGroupHeartbeatRequestIsInvalid`).
fn check(ask: Ask, request: &ConsumerGroupHeartbeatRequest) -> Result<(), Refusal> {
    let is_empty = |text: &Option<StrBytes>| text.as_ref().is_some_and(|text| text.trim().is_empty());
    let epoch = request.member_epoch;
    let owned = request.topic_partitions.iter().flatten().map(|topic| topic.partitions.len());
    let why = match epoch {
        // P3: at four bytes each, one request has millions, and to put those in order takes many seconds.
        _ if owned.sum::<usize>() > ARRAY_ELEMENTS_MAX => "TopicPartitions has too many partitions.",
        _ if request.member_id.trim().is_empty() && (ask.version >= OWN_ID_FROM || epoch != 0) => {
            "MemberId can't be empty."
        }
        _ if request.group_id.trim().is_empty() => "GroupId can't be empty.",
        _ if is_empty(&request.instance_id) => "InstanceId can't be empty.",
        _ if is_empty(&request.rack_id) => "RackId can't be empty.",
        0 if request.rebalance_timeout_ms == -1 => "RebalanceTimeoutMs must be provided in first request.",
        0 if request.topic_partitions.as_ref().is_none_or(|owned| !owned.is_empty()) => {
            "TopicPartitions must be empty when (re-)joining."
        }
        0 if request.subscribed_topic_names.is_none() && request.subscribed_topic_regex.is_none() => {
            "Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining."
        }
        AWAY if request.instance_id.is_none() => "InstanceId can't be null.",
        AWAY | LEAVING | 0.. => return Ok(()),
        _ => "MemberEpoch is invalid.",
    };
    Err(Refusal::new(ErrorCode::InvalidRequest, why))
}

fn beating(request: &ConsumerGroupHeartbeatRequest, sender: Sender) -> Beating {
    let text = |text: &StrBytes| Arc::from(&**text);
    let owned = request.topic_partitions.as_ref().map(|topics| {
        let partitions = topics.iter().flat_map(|owned| {
            let topic = TopicId(owned.topic_id.to_bytes());
            owned.partitions.iter().map(move |&partition| TopicPartition { topic, partition })
        });
        partitions.collect()
    });
    Beating {
        member: text(&request.member_id),
        epoch: request.member_epoch,
        instance: request.instance_id.as_ref().map(text),
        rack: request.rack_id.as_ref().map(text),
        rebalance_timeout: Some(request.rebalance_timeout_ms).filter(|timeout| *timeout != -1),
        topics: request.subscribed_topic_names.as_ref().map(|names| names.iter().map(text).collect()),
        regex: request.subscribed_topic_regex.as_ref().map(text),
        assignor: request.server_assignor.as_ref().map(text),
        owned,
        client_id: sender.client_id,
        client_host: sender.host,
    }
}

fn response(beaten: &Beaten, interval_ms: u32) -> ConsumerGroupHeartbeatResponse {
    let mut response = ConsumerGroupHeartbeatResponse::default();
    response.member_id = Some(StrBytes::from(&*beaten.member));
    response.member_epoch = beaten.epoch;
    if beaten.epoch >= 0 {
        response.heartbeat_interval_ms = interval_ms as i32;
    }
    response.assignment = beaten.assignment.as_ref().map(|assigned| {
        let mut assignment = Assignment::default();
        let topics = by_topic(assigned).into_iter().map(|topic| {
            let mut told = TopicPartitions::default();
            (told.topic_id, told.partitions) = (Uuid::from_bytes(topic.topic_id.0), topic.partitions);
            told
        });
        assignment.topic_partitions = topics.collect();
        assignment
    });
    response
}

#[cfg(test)]
mod tests {
    use kafka_wire::consumer_group_heartbeat_request::TopicPartitions;

    use super::*;
    use crate::{broker::tests::TestBroker, wire::Api};

    /// P3.
    #[test]
    fn partitions_are_bounded_for_all_topics_together() {
        let mut request = ConsumerGroupHeartbeatRequest::default();
        (request.group_id, request.member_id, request.member_epoch) = ("g".into(), "m".into(), 1);
        for (count, expected) in [(50_000, Ok(())), (50_001, Err(ErrorCode::InvalidRequest))] {
            let mut topic = TopicPartitions::default();
            topic.partitions = (0..count).collect();
            request.topic_partitions = Some(vec![topic; 2]);
            TestBroker::new().ask((Api::ConsumerGroupHeartbeat, 1), &request, |_, _, ask, request| {
                assert_eq!(check(ask, &request).map_err(|refusal| refusal.error), expected);
                Handled::Silent
            });
        }
    }
}
