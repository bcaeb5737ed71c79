//! EndQuorumEpoch (key 54, versions 0–1)
//!
//! Behaviour
//! - Who leads no more tells the voters, and who should follow it, the one that is furthest first.
//! - Another cluster's is INCONSISTENT_CLUSTER_ID; what is not about the metadata log INVALID_REQUEST.
//!
//! Versions
//! - 1 flexible, successors with their directories, the leader's address (KIP-853)
//!
//! Differs from Kafka
//! - A follower that is told grants pre-votes at once, so that the leader need not stay to give its own.
//! - Who led before a restart names its successors by their ids. Kafka's names none, and all stand at once.

use kafka_wire::{
    EndQuorumEpochRequest, EndQuorumEpochResponse,
    end_quorum_epoch_request::{LeaderEndpoint, PartitionData as AskedPartition, ReplicaInfo, TopicData as AskedTopic},
    end_quorum_epoch_response::{NodeEndpoint, PartitionData, TopicData},
};
use kafka_wire_core::StrBytes;

use super::*;
use crate::quorum::Said;

pub(super) fn question(request: &EndQuorumEpochRequest, member: &Member) -> Result<Question, ErrorCode> {
    member.check_cluster(request.cluster_id.as_deref())?;
    let topic = only(&request.topics)?;
    let partition = only(&topic.partitions)?;
    check_partition(&topic.topic_name, partition.partition_index)?;
    if partition.leader_id < 0 {
        return Err(ErrorCode::InvalidRequest);
    }
    // Version 0 has ids alone, later ones have none.
    let by_id = partition.preferred_successors.iter().map(|id| (*id, Uuid::default()));
    let by_key = partition.preferred_candidates.iter().map(|it| (it.candidate_id, it.candidate_directory_id));
    let successors = by_id.chain(by_key).map(|(id, directory)| member.replica(BrokerId(id), directory));
    Ok(Question::EndQuorumEpoch {
        epoch: check_epoch(partition.leader_epoch)?,
        leader: BrokerId(partition.leader_id),
        successors: successors.collect(),
    })
}

/// The request that asks it, in the latest version.
pub(super) fn request(question: &Question, member: &Member) -> Option<EndQuorumEpochRequest> {
    let Question::EndQuorumEpoch { epoch, leader, successors } = question else { return None };
    let mut partition = AskedPartition::default();
    (partition.leader_id, partition.leader_epoch) = (leader.0, *epoch);
    let candidates = successors.iter().map(|key| {
        let mut candidate = ReplicaInfo::default();
        (candidate.candidate_id, candidate.candidate_directory_id) = (key.id.0, uuid(key.directory));
        candidate
    });
    partition.preferred_candidates = candidates.collect();
    let mut topic = AskedTopic::default();
    (topic.topic_name, topic.partitions) = (METADATA_TOPIC.into(), vec![partition]);
    let mut endpoint = LeaderEndpoint::default();
    (endpoint.name, endpoint.host) = (LISTENER_NAME.into(), StrBytes::from(&*member.address.host));
    endpoint.port = member.address.port;
    let mut request = EndQuorumEpochRequest::default();
    request.cluster_id = Some(StrBytes::from(&*member.cluster_id));
    (request.topics, request.leader_endpoints) = (vec![topic], vec![endpoint]);
    Some(request)
}

answers_that_it_heard!(EndQuorumEpochResponse);
