//! AlterPartition (key 56, versions 2–3)
//!
//! Behaviour
//! - The leader of a partition tells the active controller who is to be in sync (KIP-497), and hears how the partition is
//!   then, or why it is not so.
//! - Of an epoch that is not its registration's it is STALE_BROKER_EPOCH; to who is not the active controller NOT_CONTROLLER.
//!   All else is of one partition.
//!
//! Versions
//! - 2 topic ids · 3 which run of each broker was seen to be in sync (KIP-903)
//!
//! Differs from Kafka
//! - A change to what is so already gives the partition its next epoch, which no copy of an earlier request fits.
//! - A leader goes on without a replica once the metadata says that it has left, not by the answer: `min.insync.replicas` may be higher
//!   than it knows.

use kafka_wire::{
    AlterPartitionRequest, AlterPartitionResponse,
    alter_partition_request::{BrokerState, PartitionData, TopicData},
    alter_partition_response as answered,
};
use kafka_wire_core::Uuid;

use super::error;
use crate::{
    error::ErrorCode,
    ids::*,
    replica::{AlteredIsr, IsrProposal, ProposedReplica},
};

/// What a broker asks for partitions that it leads.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IsrChange {
    pub broker: BrokerId,
    pub broker_epoch: BrokerEpoch,
    pub proposals: Vec<IsrProposal>,
}

/// What came of each proposal.
pub type AlteredPartitions = Vec<(TopicPartition, Result<AlteredIsr, ErrorCode>)>;

const RECOVERING: i8 = 1;

pub(super) fn read(request: &AlterPartitionRequest, version: i16) -> IsrChange {
    let replica = |state: &BrokerState| ProposedReplica {
        broker: BrokerId(state.broker_id),
        epoch: (state.broker_epoch >= 0).then_some(state.broker_epoch),
    };
    let unseen = |id: &i32| ProposedReplica { broker: BrokerId(*id), epoch: None };
    let proposal = |topic: &TopicData, asked: &PartitionData| IsrProposal {
        id: TopicPartition { topic: TopicId(topic.topic_id.to_bytes()), partition: asked.partition_index },
        leader_epoch: asked.leader_epoch,
        partition_epoch: asked.partition_epoch,
        in_sync: match version {
            ..3 => asked.new_isr.iter().map(unseen).collect(),
            _ => asked.new_isr_with_epochs.iter().map(replica).collect(),
        },
        is_recovering: asked.leader_recovery_state == RECOVERING,
    };
    let of_topic = |topic| move |asked| proposal(topic, asked);
    let proposals = request.topics.iter().flat_map(|topic| topic.partitions.iter().map(of_topic(topic)));
    IsrChange {
        broker: BrokerId(request.broker_id),
        broker_epoch: request.broker_epoch,
        proposals: proposals.collect(),
    }
}

pub(super) fn response(told: Result<AlteredPartitions, ErrorCode>) -> AlterPartitionResponse {
    let mut response = AlterPartitionResponse::default();
    let altered = match told {
        Ok(altered) => altered,
        Err(error) => {
            response.error_code = error.code();
            return response;
        }
    };
    for (id, told) in altered {
        let mut row = answered::PartitionData::default();
        row.partition_index = id.partition;
        match told {
            Ok(altered) => {
                row.leader_id = altered.leader.map_or(-1, |leader| leader.0);
                (row.leader_epoch, row.partition_epoch) = (altered.leader_epoch, altered.partition_epoch);
                row.isr = altered.in_sync.iter().map(|replica| replica.0).collect();
            }
            Err(error) => row.error_code = error.code(),
        }
        let topic_id = Uuid::from_bytes(id.topic.0);
        match response.topics.last_mut().filter(|topic| topic.topic_id == topic_id) {
            Some(topic) => topic.partitions.push(row),
            None => {
                let mut topic = answered::TopicData::default();
                (topic.topic_id, topic.partitions) = (topic_id, vec![row]);
                response.topics.push(topic);
            }
        }
    }
    response
}

/// In the latest version.
pub(super) fn request(change: &IsrChange) -> AlterPartitionRequest {
    let mut request = AlterPartitionRequest::default();
    (request.broker_id, request.broker_epoch) = (change.broker.0, change.broker_epoch);
    for proposal in &change.proposals {
        let mut asked = PartitionData::default();
        (asked.partition_index, asked.leader_epoch) = (proposal.id.partition, proposal.leader_epoch);
        asked.partition_epoch = proposal.partition_epoch;
        asked.leader_recovery_state = i8::from(proposal.is_recovering);
        let state = |replica: &ProposedReplica| {
            let mut state = BrokerState::default();
            (state.broker_id, state.broker_epoch) = (replica.broker.0, replica.epoch.unwrap_or(-1));
            state
        };
        asked.new_isr_with_epochs = proposal.in_sync.iter().map(state).collect();
        let topic_id = Uuid::from_bytes(proposal.id.topic.0);
        match request.topics.last_mut().filter(|topic| topic.topic_id == topic_id) {
            Some(topic) => topic.partitions.push(asked),
            None => {
                let mut topic = TopicData::default();
                (topic.topic_id, topic.partitions) = (topic_id, vec![asked]);
                request.topics.push(topic);
            }
        }
    }
    request
}

/// # Errors
/// What the controller says of the request as a whole.
pub(super) fn answer(response: &AlterPartitionResponse) -> Result<AlteredPartitions, ErrorCode> {
    error(response.error_code).map_or(Ok(()), Err)?;
    let altered = |row: &answered::PartitionData| match error(row.error_code) {
        Some(error) => Err(error),
        None => Ok(AlteredIsr {
            leader: (row.leader_id >= 0).then_some(BrokerId(row.leader_id)),
            leader_epoch: row.leader_epoch,
            partition_epoch: row.partition_epoch,
            in_sync: row.isr.iter().copied().map(BrokerId).collect(),
        }),
    };
    let rows = response.topics.iter().flat_map(|topic| {
        let topic_id = TopicId(topic.topic_id.to_bytes());
        topic
            .partitions
            .iter()
            .map(move |row| (TopicPartition { topic: topic_id, partition: row.partition_index }, altered(row)))
    });
    Ok(rows.collect())
}
