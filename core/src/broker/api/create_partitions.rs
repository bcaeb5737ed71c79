//! CreatePartitions (key 37, versions 0–3)
//!
//! Behaviour
//! - Each topic grows to `count` partitions or is refused for itself; one that is named twice is refused.
//! - The answer waits until storage knows of them, no longer than the client's timeout.
//! - With `validate_only` everything is checked and nothing done.
//!
//! Versions
//! - 2 flexible
//!
//! Differs from Kafka
//! - A cluster holds 10,000 partitions at most; beyond them it is POLICY_VIOLATION.
//! - With more partitions of `__consumer_offsets` or `__transaction_state`, groups or transactions are looked for in other
//!   partitions, and not found, at once; in Kafka after a restart.

use kafka_wire::{
    CreatePartitionsRequest, CreatePartitionsResponse, create_partitions_request::CreatePartitionsTopic,
    create_partitions_response::CreatePartitionsTopicResult,
};
use kafka_wire_core::StrBytes;

use super::{Ask, Handled, create_topics::duplicate, each_once};
use crate::{
    broker::{Topics, decide::Due},
    controller::{Change, Controller, Decision, NewPartitions, Refused},
    error::ErrorCode,
    ids::BrokerId,
    turn::Turn,
};

impl Topics {
    pub(in crate::broker) fn on_create_partitions(
        &mut self,
        turn: &mut Turn<'_>,
        ask: Ask,
        request: CreatePartitionsRequest,
    ) -> Handled {
        let mut changes = Vec::new();
        let mut results = Vec::with_capacity(request.topics.len());
        for (asked, is_twice) in each_once(&request.topics, |asked| &asked.name) {
            let grown = match is_twice {
                true => Err(duplicate()),
                false => self.add_asked(asked, request.validate_only, &mut changes),
            };
            results.push(grown_result(turn, ask, asked, grown));
        }
        let answer = move |error: Option<ErrorCode>| {
            let mut response = CreatePartitionsResponse::default();
            response.results = results.clone();
            for result in response.results.iter_mut().filter(|result| result.error_code == 0) {
                result.error_code = error.map_or(0, ErrorCode::code);
            }
            response
        };
        if changes.is_empty() {
            return ask.reply(&answer(None));
        }
        let version = self.carry_out(turn, changes);
        ask.after_commit(version, request.timeout_ms, answer)
    }

    fn add_asked(
        &mut self,
        asked: &CreatePartitionsTopic,
        validate_only: bool,
        changes: &mut Vec<Change>,
    ) -> Result<(), Refused> {
        let assignments = assignments(asked);
        self.catalog.plan_partitions(&asked.name, asked.count, assignments.as_deref())?;
        if !validate_only {
            changes.extend(self.catalog.add_partitions(&asked.name, asked.count, assignments.as_deref())?);
        }
        Ok(())
    }
}

/// What the controller decides.
pub(in crate::broker) fn decide(
    turn: &mut Turn<'_>,
    controller: &Controller<Due>,
    ask: Ask,
    request: CreatePartitionsRequest,
) -> Decision<Due> {
    let told = each_once(&request.topics, |asked| &asked.name);
    let new: Vec<NewPartitions> =
        told.iter().filter(|(_, is_twice)| !is_twice).map(|(asked, _)| new_partitions(asked)).collect();
    let decision = controller.create_partitions(turn.rng, &new, request.validate_only);
    decision.map(|grown| {
        let mut grown = grown.into_iter();
        let mut response = CreatePartitionsResponse::default();
        for (asked, is_twice) in told {
            let grown = if is_twice { Err(duplicate()) } else { grown.next().unwrap_or(Ok(())) };
            response.results.push(grown_result(turn, ask, asked, grown));
        }
        ask.due(&response, &refusal(&request, ErrorCode::NotController))
    })
}

fn grown_result(
    turn: &mut Turn<'_>,
    ask: Ask,
    asked: &CreatePartitionsTopic,
    grown: Result<(), Refused>,
) -> CreatePartitionsTopicResult {
    let mut result = CreatePartitionsTopicResult::default();
    result.name = asked.name.clone();
    if let Err(refused) = grown {
        result.error_code = ask.refuse(turn, refused.error);
        result.error_message = refused.message.map(StrBytes::from);
    }
    result
}

/// Every topic is told the same.
pub(in crate::broker) fn refusal(request: &CreatePartitionsRequest, error: ErrorCode) -> CreatePartitionsResponse {
    let mut response = CreatePartitionsResponse::default();
    let refused = request.topics.iter().map(|asked| {
        let mut result = CreatePartitionsTopicResult::default();
        result.name = asked.name.clone();
        result.error_code = error.code();
        result
    });
    response.results = refused.collect();
    response
}

fn new_partitions(asked: &CreatePartitionsTopic) -> NewPartitions {
    NewPartitions { topic: asked.name.to_string(), count: asked.count, assignments: assignments(asked) }
}

fn assignments(asked: &CreatePartitionsTopic) -> Option<Vec<Vec<BrokerId>>> {
    let given = asked.assignments.as_ref()?.iter();
    Some(given.map(|assignment| assignment.broker_ids.iter().copied().map(BrokerId).collect()).collect())
}
