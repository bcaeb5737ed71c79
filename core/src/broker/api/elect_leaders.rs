//! ElectLeaders (key 43, versions 0–2)
//!
//! Behaviour
//! - Gives partitions back to their preferred leaders, or those that nobody leads to whoever is there (KIP-183, KIP-460);
//!   each partition for itself. The answer waits until that is committed.
//! - Without topics all partitions are meant, and those that need no election are left out.
//!
//! Versions
//! - 1 kinds of election, an error for the request · 2 flexible
//!
//! Differs from Kafka
//! - A refusal quotes 249 bytes of a topic's name at most.

use kafka_wire::{
    ElectLeadersRequest, ElectLeadersResponse,
    elect_leaders_response::{PartitionResult, ReplicaElectionResult},
};
use kafka_wire_core::StrBytes;

use super::{Ask, Handled};
use crate::{
    broker::{Topics, decide::Due},
    controller::{Controller, Decision, Elected, ElectionKind, Refused},
    error::ErrorCode,
    ids::PartitionIndex,
    turn::Turn,
};

impl Topics {
    /// A broker on its own leads everything, for good.
    pub(in crate::broker) fn on_elect_leaders(
        &self,
        turn: &mut Turn<'_>,
        ask: Ask,
        request: &ElectLeadersRequest,
    ) -> Handled {
        ask.reply(&match read(turn, ask, request) {
            Ok((_, asked)) => response(turn, ask, self.catalog.elect_leaders(asked)),
            Err(response) => response,
        })
    }
}

/// What the controller decides.
pub(in crate::broker) fn decide(
    turn: &mut Turn<'_>,
    controller: &Controller<Due>,
    ask: Ask,
    request: &ElectLeadersRequest,
) -> Decision<Due> {
    let failed = refusal(ask.version, request, &Refused::wordless(ErrorCode::NotController));
    match read(turn, ask, request) {
        Ok((kind, asked)) => {
            let decision = controller.elect_leaders(kind, asked.as_deref());
            decision.map(|elected| ask.due(&response(turn, ask, elected), &failed))
        }
        Err(response) => Decision::reply(ask.due(&response, &failed)),
    }
}

type Asked = Option<Vec<(String, Vec<PartitionIndex>)>>;

/// What it asks for, or the answer where nobody has to look.
fn read(
    turn: &mut Turn<'_>,
    ask: Ask,
    request: &ElectLeadersRequest,
) -> Result<(ElectionKind, Asked), ElectLeadersResponse> {
    if request.topic_partitions.as_ref().is_some_and(Vec::is_empty) {
        // Whatever kind of election it asks for.
        return Err(ElectLeadersResponse::default());
    }
    let Some(kind) = ElectionKind::from_number(request.election_type) else {
        let why = format!("Unknown election type {}", request.election_type);
        ask.refuse(turn, ErrorCode::InvalidRequest);
        return Err(refusal(ask.version, request, &Refused::new(ErrorCode::InvalidRequest, why)));
    };
    let asked = request.topic_partitions.as_ref();
    Ok((kind, asked.map(|topics| topics.iter().map(|one| (one.topic.to_string(), one.partitions.clone())).collect())))
}

fn response(turn: &mut Turn<'_>, ask: Ask, elected: Elected) -> ElectLeadersResponse {
    let topics = elected.into_iter().map(|(topic, partitions)| {
        let results = partitions.into_iter().map(|(index, elected)| {
            if let Err(refused) = &elected {
                ask.refuse(turn, refused.error);
            }
            result(index, elected.as_ref().err())
        });
        of_topic(StrBytes::from(topic), results)
    });
    let mut response = ElectLeadersResponse::default();
    response.replica_election_results = topics.collect();
    response
}

/// Every partition is told the same.
pub(in crate::broker) fn refusal(
    version: i16,
    request: &ElectLeadersRequest,
    refused: &Refused,
) -> ElectLeadersResponse {
    let mut response = ElectLeadersResponse::default();
    if version >= 1 {
        response.error_code = refused.error.code();
    }
    let topics = request.topic_partitions.iter().flatten();
    let topics = topics
        .map(|topic| of_topic(topic.topic.clone(), topic.partitions.iter().map(|&index| result(index, Some(refused)))));
    response.replica_election_results = topics.collect();
    response
}

fn of_topic(topic: StrBytes, results: impl Iterator<Item = PartitionResult>) -> ReplicaElectionResult {
    let mut told = ReplicaElectionResult::default();
    (told.topic, told.partition_result) = (topic, results.collect());
    told
}

fn result(index: PartitionIndex, refused: Option<&Refused>) -> PartitionResult {
    let mut result = PartitionResult::default();
    result.partition_id = index;
    result.error_code = refused.map_or(0, |refused| refused.error.code());
    result.error_message = refused.and_then(|refused| refused.message.as_deref()).map(StrBytes::from);
    result
}
