//! ListPartitionReassignments (key 46, version 0)
//!
//! Behaviour
//! - Tells which partitions are on their way to other brokers, of those that are named or of all (KIP-455). One that does
//!   not exist is left out.
//!
//! Versions
//! - 0 the only one
//!
//! Differs from Kafka
//! - A request of more than 2 MiB ends its connection.

use kafka_wire::{
    ListPartitionReassignmentsRequest, ListPartitionReassignmentsResponse,
    list_partition_reassignments_response::{OngoingPartitionReassignment, OngoingTopicReassignment},
};
use kafka_wire_core::StrBytes;

use super::Ask;
use crate::{
    broker::decide::Due,
    controller::{Controller, Decision, OngoingReassignment, ongoing_reassignments},
    error::ErrorCode,
    ids::{BrokerId, PartitionIndex},
};

/// What the controller knows.
pub(in crate::broker) fn decide(
    controller: &Controller<Due>,
    ask: Ask,
    request: &ListPartitionReassignmentsRequest,
) -> Decision<Due> {
    let asked = request.topics.as_ref().map(|topics| {
        let topics = topics.iter().map(|topic| (topic.name.to_string(), topic.partition_indexes.clone()));
        topics.collect::<Vec<(String, Vec<PartitionIndex>)>>()
    });
    let response = response(ongoing_reassignments(controller.image(), asked.as_deref()));
    Decision::reply(ask.due(&response, &refusal(ErrorCode::NotController)))
}

pub(in crate::broker) fn refusal(error: ErrorCode) -> ListPartitionReassignmentsResponse {
    let mut response = response(Vec::new());
    response.error_code = error.code();
    response
}

/// `ongoing` goes by topic.
pub(in crate::broker) fn response(ongoing: Vec<OngoingReassignment>) -> ListPartitionReassignmentsResponse {
    let numbers = |ids: Vec<BrokerId>| ids.into_iter().map(|id| id.0).collect();
    let mut topics: Vec<OngoingTopicReassignment> = Vec::new();
    for one in ongoing {
        if topics.last().is_none_or(|last| *last.name != *one.topic) {
            let mut topic = OngoingTopicReassignment::default();
            topic.name = StrBytes::from(one.topic);
            topics.push(topic);
        }
        let mut told = OngoingPartitionReassignment::default();
        told.partition_index = one.partition;
        told.replicas = numbers(one.replicas);
        (told.adding_replicas, told.removing_replicas) = (numbers(one.adding), numbers(one.removing));
        topics.last_mut().expect("one was just made, if need be").partitions.push(told);
    }
    let mut response = ListPartitionReassignmentsResponse::default();
    (response.error_message, response.topics) = (None, topics);
    response
}
