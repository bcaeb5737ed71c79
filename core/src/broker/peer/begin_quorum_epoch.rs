//! BeginQuorumEpoch (key 53, versions 0–1)
//!
//! Behaviour
//! - Who leads tells the voters so, again and again until each has fetched from it. It says where it is: a voter may not know yet
//!   that it votes.
//! - Another cluster's is INCONSISTENT_CLUSTER_ID; what is not about the metadata log INVALID_REQUEST; a leader that
//!   means another voter is told INVALID_VOTER_KEY by the quorum.
//!
//! Versions
//! - 1 flexible, which voter is meant, the leader's address (KIP-853)
//!
//! Differs from Kafka
//! - A member that was told at its start where the leader is goes by that.
//! - A follower that is reminded begins its fetch time-out anew: a slow disk does not make it stand against a leader that lives.
//! - A voter that was not reached is told again after 20 ms; in Kafka after half a fetch time-out.

use kafka_wire::{
    BeginQuorumEpochRequest, BeginQuorumEpochResponse,
    begin_quorum_epoch_request::{LeaderEndpoint, PartitionData as AskedPartition, TopicData as AskedTopic},
    begin_quorum_epoch_response::{NodeEndpoint, PartitionData, TopicData},
};
use kafka_wire_core::StrBytes;

use super::*;
use crate::quorum::Said;

pub(super) fn read(request: &BeginQuorumEpochRequest, member: &Member) -> Result<Asked, ErrorCode> {
    member.check_cluster(request.cluster_id.as_deref())?;
    let topic = only(&request.topics)?;
    let partition = only(&topic.partitions)?;
    check_partition(&topic.topic_name, partition.partition_index)?;
    if partition.leader_id < 0 {
        return Err(ErrorCode::InvalidRequest);
    }
    let (epoch, leader) = (check_epoch(partition.leader_epoch)?, BrokerId(partition.leader_id));
    let voter = member.meant(request.voter_id, partition.voter_directory_id);
    let endpoints = request.leader_endpoints.iter().filter(|endpoint| *endpoint.name == *LISTENER_NAME);
    let endpoints = endpoints.map(|endpoint| (leader.0, &*endpoint.host, endpoint.port.into()));
    let question = Question::BeginQuorumEpoch { epoch, leader, voter };
    Ok(Asked::Quorum { question, leader: address_of(standing(epoch, leader.0), endpoints) })
}

/// The request that asks it, in the latest version.
pub(super) fn request(question: &Question, member: &Member) -> Option<BeginQuorumEpochRequest> {
    let Question::BeginQuorumEpoch { epoch, leader, voter } = question else { return None };
    let mut partition = AskedPartition::default();
    (partition.leader_id, partition.leader_epoch) = (leader.0, *epoch);
    partition.voter_directory_id = uuid(voter.directory);
    let mut topic = AskedTopic::default();
    (topic.topic_name, topic.partitions) = (METADATA_TOPIC.into(), vec![partition]);
    let mut endpoint = LeaderEndpoint::default();
    (endpoint.name, endpoint.host) = (LISTENER_NAME.into(), StrBytes::from(&*member.address.host));
    endpoint.port = member.address.port;
    let mut request = BeginQuorumEpochRequest::default();
    request.cluster_id = Some(StrBytes::from(&*member.cluster_id));
    (request.voter_id, request.topics, request.leader_endpoints) = (voter.id.0, vec![topic], vec![endpoint]);
    Some(request)
}

answers_that_it_heard!(BeginQuorumEpochResponse);
