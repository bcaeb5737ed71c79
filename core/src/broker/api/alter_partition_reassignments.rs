//! AlterPartitionReassignments (key 45, versions 0–1)
//!
//! Behaviour
//! - Moves each partition to the brokers that are named, or takes back a move that is under way (KIP-455); each is moved
//!   or refused for itself. The answer waits until the beginning of the move is committed, not for its end.
//!
//! Versions
//! - 1 whether the number of replicas may change
//!
//! Differs from Kafka
//! - A move that takes the place of another adds and removes what it needs to. Kafka keeps the other's list where its own is
//!   empty, and may remove a replica that was asked to stay.
//! - A partition has 30 replicas at most, with those that a move brings; beyond them it is POLICY_VIOLATION.
//! - A refusal quotes 249 bytes of a topic's name at most.

use std::sync::Arc;

use kafka_wire::{
    AlterPartitionReassignmentsRequest, AlterPartitionReassignmentsResponse,
    alter_partition_reassignments_response::{ReassignablePartitionResponse, ReassignableTopicResponse},
};
use kafka_wire_core::StrBytes;

use super::{Ask, Handled};
use crate::{
    broker::{Topics, decide::Due},
    controller::{Controller, Decision, Reassignment, Refused},
    error::ErrorCode,
    ids::BrokerId,
    turn::Turn,
};

impl Topics {
    /// A broker on its own has nowhere to move anything.
    pub(in crate::broker) fn on_alter_partition_reassignments(
        &self,
        turn: &mut Turn<'_>,
        ask: Ask,
        request: &AlterPartitionReassignmentsRequest,
    ) -> Handled {
        if request.topics.is_empty() {
            return ask.reply(&AlterPartitionReassignmentsResponse::default());
        }
        let reassigned = reassignments(request).iter().map(|one| self.catalog.check_reassignment(one)).collect();
        ask.reply(&answer(turn, ask, request, reassigned))
    }
}

/// What the controller decides.
pub(in crate::broker) fn decide(
    turn: &mut Turn<'_>,
    controller: &Controller<Due>,
    ask: Ask,
    request: &AlterPartitionReassignmentsRequest,
) -> Decision<Due> {
    if request.topics.is_empty() {
        let response = AlterPartitionReassignmentsResponse::default();
        return Decision::reply(ask.due(&response, &refusal(request, ErrorCode::NotController)));
    }
    let asked = reassignments(request);
    let decision = controller.alter_partition_reassignments(&asked, request.allow_replication_factor_change);
    let failed = refusal(request, ErrorCode::NotController);
    decision.map(|reassigned| ask.due(&answer(turn, ask, request, reassigned), &failed))
}

fn reassignments(request: &AlterPartitionReassignmentsRequest) -> Vec<Reassignment> {
    let asked = request.topics.iter().flat_map(|topic| {
        let name: Arc<str> = Arc::from(&*topic.name);
        topic.partitions.iter().map(move |partition| Reassignment {
            topic: Arc::clone(&name),
            partition: partition.partition_index,
            replicas: partition.replicas.as_ref().map(|ids| ids.iter().copied().map(BrokerId).collect()),
        })
    });
    asked.collect()
}

fn answer(
    turn: &mut Turn<'_>,
    ask: Ask,
    request: &AlterPartitionReassignmentsRequest,
    reassigned: Vec<Result<(), Refused>>,
) -> AlterPartitionReassignmentsResponse {
    let mut reassigned = reassigned.into_iter();
    response(request, || reassigned.next().and_then(Result::err).inspect(|refused| _ = ask.refuse(turn, refused.error)))
}

/// Every partition is told the same.
pub(in crate::broker) fn refusal(
    request: &AlterPartitionReassignmentsRequest,
    error: ErrorCode,
) -> AlterPartitionReassignmentsResponse {
    let mut response = response(request, || Some(Refused::wordless(error)));
    response.error_code = error.code();
    response
}

/// `next` is asked once for each partition, in the request's order.
fn response(
    request: &AlterPartitionReassignmentsRequest,
    mut next: impl FnMut() -> Option<Refused>,
) -> AlterPartitionReassignmentsResponse {
    let mut response = AlterPartitionReassignmentsResponse::default();
    // Its default is empty text, which would be a message.
    response.error_message = None;
    response.allow_replication_factor_change = request.allow_replication_factor_change;
    let topics = request.topics.iter().map(|topic| {
        let mut told = ReassignableTopicResponse::default();
        told.name = topic.name.clone();
        let partitions = topic.partitions.iter().map(|partition| {
            let refused = next();
            let mut told = ReassignablePartitionResponse::default();
            told.partition_index = partition.partition_index;
            told.error_code = refused.as_ref().map_or(0, |refused| refused.error.code());
            told.error_message = refused.and_then(|refused| refused.message).map(StrBytes::from);
            told
        });
        told.partitions = partitions.collect();
        told
    });
    response.responses = topics.collect();
    response
}
