//! AddRaftVoter (key 80, versions 0–1)
//!
//! Behaviour
//! - The leader of the quorum has a node that observes and has caught up vote from then on (KIP-853); any broker forwards it.
//! - Another cluster's is INCONSISTENT_CLUSTER_ID; without id, log dir or an address of the listener between members it is
//!   INVALID_REQUEST.
//! - One that votes already is DUPLICATE_VOTER; one that is behind, or a change before that is not committed,
//!   REQUEST_TIMED_OUT; where voters are configured (`kraft.version` 0) it is UNSUPPORTED_VERSION.
//!
//! Versions
//! - 1 whether the answer waits for the commit (KIP-1186)
//!
//! Differs from Kafka
//! - The new voter is not asked which versions it speaks: all are taken to speak those of Kafka 4.4. `timeout_ms` is not heeded.
//! - That it is alive is known by its fetches. More than 16 listeners, or a name or host of more than 255 bytes, is INVALID_REQUEST.

use kafka_wire::{AddRaftVoterRequest, AddRaftVoterResponse};
use kafka_wire_core::StrBytes;

use crate::{
    broker::peer::{KRAFT_VERSIONS, Member, named, voter, voters_refused},
    error::ErrorCode,
    quorum::VoterChange,
    record::internal::control::VoterEndpoint,
};

pub(in crate::broker) fn read(request: &AddRaftVoterRequest, member: &Member) -> Result<VoterChange, ErrorCode> {
    member.check_cluster(request.cluster_id.as_deref())?;
    let endpoints = request.listeners.iter().map(|listener| VoterEndpoint {
        name: (*listener.name).into(),
        host: (*listener.host).into(),
        port: listener.port,
    });
    let key = named(request.voter_id, request.voter_directory_id)?;
    let voter = voter(key, endpoints.collect(), KRAFT_VERSIONS)?;
    Ok(VoterChange::Add { voter, is_awaited: request.ack_when_committed })
}

pub(in crate::broker) fn response(error: Option<ErrorCode>) -> AddRaftVoterResponse {
    let mut response = AddRaftVoterResponse::default();
    if let Some(error) = error {
        response.error_code = error.code();
        response.error_message = voters_refused(error, "adding").map(StrBytes::from);
    }
    response
}
