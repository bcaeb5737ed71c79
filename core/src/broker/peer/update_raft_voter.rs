//! UpdateRaftVoter (key 82, version 0)
//!
//! Behaviour
//! - A voter tells each leader in which log dir it votes, where it is reached and which versions it speaks (KIP-853). The
//!   log is changed if it says otherwise; where voters are configured the leader remembers it.
//! - Another cluster's is INCONSISTENT_CLUSTER_ID; of another epoch FENCED_LEADER_EPOCH or UNKNOWN_LEADER_EPOCH; of nobody
//!   who votes VOTER_NOT_FOUND.
//!
//! Versions
//! - 0 the only one
//!
//! Differs from Kafka
//! - More than 16 listeners, or a name or host of more than 255 bytes, is INVALID_REQUEST.

use kafka_wire::{
    UpdateRaftVoterRequest, UpdateRaftVoterResponse,
    update_raft_voter_request::{KRaftVersionFeature as ToldVersions, Listener},
};
use kafka_wire_core::StrBytes;

use super::*;
use crate::record::internal::control::{KRaftVersionFeature, VoterEndpoint};

/// What a voter tells of itself, in the epoch that it is in.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct VoterNews {
    pub epoch: LeaderEpoch,
    pub voter: Voter,
}

pub(super) fn read(request: &UpdateRaftVoterRequest, member: &Member) -> Result<VoterChange, ErrorCode> {
    member.check_cluster(request.cluster_id.as_deref())?;
    let endpoints = request.listeners.iter().map(|listener| VoterEndpoint {
        name: (*listener.name).into(),
        host: (*listener.host).into(),
        port: listener.port,
    });
    let versions = &request.k_raft_version_feature;
    let versions = KRaftVersionFeature {
        min_supported_version: versions.min_supported_version,
        max_supported_version: versions.max_supported_version,
    };
    let key = named(request.voter_id, request.voter_directory_id)?;
    let voter = voter(key, endpoints.collect(), versions)?;
    Ok(VoterChange::Update { epoch: check_epoch(request.current_leader_epoch)?, voter })
}

pub(super) fn response(answer: &Answer, leader: Option<&Address>) -> UpdateRaftVoterResponse {
    let mut response = UpdateRaftVoterResponse::default();
    response.error_code = code(&answer.said);
    let told = &mut response.current_leader;
    (told.leader_id, told.leader_epoch) = (leader_id(answer.standing), answer.standing.epoch);
    if let Some(leader) = leader {
        (told.host, told.port) = (StrBytes::from(&*leader.host), i32::from(leader.port));
    }
    response
}

pub(super) fn refusal(error: ErrorCode) -> UpdateRaftVoterResponse {
    let mut response = UpdateRaftVoterResponse::default();
    response.error_code = error.code();
    response
}

pub(super) fn request(news: &VoterNews, member: &Member) -> UpdateRaftVoterRequest {
    let VoterNews { epoch, voter } = news;
    let listeners = voter.endpoints.iter().map(|endpoint| {
        let mut listener = Listener::default();
        (listener.name, listener.host) = (StrBytes::from(&*endpoint.name), StrBytes::from(&*endpoint.host));
        listener.port = endpoint.port;
        listener
    });
    let mut versions = ToldVersions::default();
    versions.min_supported_version = voter.kraft_versions.min_supported_version;
    versions.max_supported_version = voter.kraft_versions.max_supported_version;
    let mut request = UpdateRaftVoterRequest::default();
    request.cluster_id = Some(StrBytes::from(&*member.cluster_id));
    (request.current_leader_epoch, request.voter_id) = (*epoch, voter.voter.0);
    request.voter_directory_id = uuid(voter.directory);
    (request.listeners, request.k_raft_version_feature) = (listeners.collect(), versions);
    request
}

/// # Errors
/// What the leader says.
pub(super) fn answer(response: &UpdateRaftVoterResponse) -> Result<(), ErrorCode> {
    error(response.error_code).map_or(Ok(()), Err)
}
