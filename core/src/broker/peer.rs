//! What members of a cluster say to each other: the door between the quorum's and the controller's own words and the wire.
//! One file per Kafka API, each with both directions: what a peer asks is read and answered, what this member asks is
//! written and its answer read.
//!
//! Differs from Kafka: a member does not ask for its peers' versions first, and controllers do not register (KIP-919). All members are
//! taken to speak the latest versions of Kafka 4.4.

/// Puts into an answer where the leader is, which versions from 1 on have a place for. Each message has its own type for it.
macro_rules! tell_leader {
    ($response:ident.$endpoints:ident: $endpoint:ident, $standing:expr, $leader:expr, $version:expr) => {
        if let (Some(address), 1..) = ($leader, $version) {
            let mut endpoint = $endpoint::default();
            (endpoint.host, endpoint.port) = (StrBytes::from(&*address.host), address.port);
            endpoint.node_id = leader_id($standing);
            $response.$endpoints = vec![endpoint];
        }
    };
}

/// Both ways of the answers to BeginQuorumEpoch and EndQuorumEpoch, which have the same fields in types of their own.
macro_rules! answers_that_it_heard {
    ($response:ident) => {
        pub(super) fn refusal(error: ErrorCode) -> $response {
            let mut response = $response::default();
            response.error_code = error.code();
            response
        }

        pub(super) fn response(answer: &Answer, leader: Option<&Address>, version: i16) -> $response {
            let mut partition = PartitionData::default();
            partition.error_code = code(&answer.said);
            (partition.leader_id, partition.leader_epoch) = (leader_id(answer.standing), answer.standing.epoch);
            let mut topic = TopicData::default();
            (topic.topic_name, topic.partitions) = (METADATA_TOPIC.into(), vec![partition]);
            let mut response = $response::default();
            response.topics = vec![topic];
            tell_leader!(response.node_endpoints: NodeEndpoint, answer.standing, leader, version);
            response
        }

        /// # Errors
        /// What the voter says of the request as a whole.
        pub(super) fn answer(response: &$response) -> Result<Told, ErrorCode> {
            error(response.error_code).map_or(Ok(()), Err)?;
            let topic = only(&response.topics)?;
            let partition = only(&topic.partitions)?;
            check_partition(&topic.topic_name, partition.partition_index)?;
            let said = error(partition.error_code).map_or(Ok(Said::Heard), Err);
            let standing = standing(check_epoch(partition.leader_epoch)?, partition.leader_id);
            let endpoints = response.node_endpoints.iter().map(|it| (it.node_id, &*it.host, i32::from(it.port)));
            Ok(Told { answer: Answer { standing, said }, leader: address_of(standing, endpoints) })
        }
    };
}

mod allocate_producer_ids;
mod alter_partition;
mod begin_quorum_epoch;
mod broker_heartbeat;
mod broker_registration;
mod connection;
mod end_quorum_epoch;
mod envelope;
mod errand;
mod fetch_metadata;
mod fetch_replica;
mod fetch_snapshot;
mod links;
mod own;
#[cfg(test)]
mod tests;
mod update_raft_voter;
mod vote;

use std::ops::Range;

use bytes::Bytes;
use kafka_wire_core::Uuid;

pub use super::wait::forward::Sending;
use super::{
    api::{Ask, Handled, add_raft_voter, decode, remove_raft_voter, update_features},
    decide::Wish,
};
use crate::{
    controller::{BrokerRegistrationRequest, Heartbeat, HeartbeatReply, supported_features},
    effect::{Address, Listener},
    error::ErrorCode,
    ids::{BrokerEpoch, BrokerId, DirectoryId, LeaderEpoch, ProducerId},
    log::layout::METADATA_TOPIC,
    quorum::{Answer, Question, ReplicaKey, Standing, VoterChange},
    record::internal::{
        control::{KRaftVersionFeature, Voter, VoterEndpoint},
        metadata::SupportedFeature,
    },
    trace::event::CloseReason,
    turn::Turn,
    wire::Api,
};

pub use self::{
    allocate_producer_ids::WantsProducerIds,
    alter_partition::{AlteredPartitions, IsrChange},
    envelope::Letter,
    errand::{Answered, Errand, Heard, Lost},
    fetch_replica::FetchingReplica,
    links::Links,
    update_raft_voter::VoterNews,
};
pub(super) use self::{envelope::open, fetch_metadata::is_of_metadata_log};

/// The metadata log's only partition.
const METADATA_PARTITION: i32 = 0;
/// `Uuid.METADATA_TOPIC_ID`.
const METADATA_TOPIC_ID: Uuid = Uuid::from_bytes([0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1]);
/// Of one voter, and bytes of a listener's name or host. All voters are in one record, which every member has to fetch.
const ENDPOINTS_MAX: usize = 16;
const ENDPOINT_NAME_MAX: usize = 255;
/// The listener on which members talk to each other.
pub const LISTENER_NAME: &str = "CONTROLLER";
/// Of the quorum's protocol, that this build speaks. From 1 on the log names its voters.
pub const KRAFT_VERSIONS: KRaftVersionFeature =
    KRaftVersionFeature { min_supported_version: 0, max_supported_version: 1 };

/// Whether Kafka's member would send it to a controller's listener, not to a broker's. Here both are one.
pub(super) fn is_for_controller(ask: Ask, body: &Bytes) -> bool {
    match (ask.listener, ask.api) {
        (Listener::Client, _) => false,
        (Listener::Broker, Api::Fetch) => decode(ask, body.clone()).is_ok_and(|fetch| is_of_metadata_log(&fetch)),
        (Listener::Broker, api) => api.listener() == Listener::Broker,
    }
}

/// What a node tells clients and its controller that it has: the controller's features, and the quorum's own.
pub fn features_up_to(kraft_version_max: i16) -> Vec<SupportedFeature> {
    let mut features = supported_features();
    features.push(SupportedFeature {
        name: update_features::KRAFT_VERSION.into(),
        min_supported_version: KRAFT_VERSIONS.min_supported_version,
        max_supported_version: kraft_version_max,
    });
    features
}

/// Who this node is to the others.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Member {
    pub cluster_id: String,
    pub key: ReplicaKey,
    /// Where its peers reach it.
    pub address: Address,
}

/// What a peer asks, by whose business it is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Asked {
    /// With where the leader is, if that is who asks and it says so.
    Quorum {
        question: Question,
        leader: Option<(BrokerId, Address)>,
    },
    ChangeVoters(VoterChange),
    // Of the active controller.
    Register(Box<BrokerRegistrationRequest>),
    Heartbeat(Heartbeat),
    ProducerIds(WantsProducerIds),
    AlterPartition(IsrChange),
    ByClient(Wish),
}

/// What a peer is answered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reply {
    Quorum {
        answer: Answer,
        /// Where the leader that the answer names is reached, if that is known.
        leader: Option<Address>,
    },
    Registered(Result<BrokerEpoch, ErrorCode>),
    Heartbeat(Result<HeartbeatReply, ErrorCode>),
    ProducerIds(Result<Range<ProducerId>, ErrorCode>),
    IsrAltered(Result<AlteredPartitions, ErrorCode>),
}

impl Reply {
    /// The same answer if it cannot be that.
    pub fn refused(self, error: ErrorCode) -> Self {
        match self {
            Self::Quorum { answer, leader } => Self::Quorum { answer: Answer { said: Err(error), ..answer }, leader },
            Self::Registered(_) => Self::Registered(Err(error)),
            Self::Heartbeat(_) => Self::Heartbeat(Err(error)),
            Self::ProducerIds(_) => Self::ProducerIds(Err(error)),
            Self::IsrAltered(_) => Self::IsrAltered(Err(error)),
        }
    }

    pub(super) fn error(&self) -> Option<ErrorCode> {
        match self {
            Self::Quorum { answer, .. } => answer.said.as_ref().err().copied(),
            Self::Registered(told) => told.err(),
            Self::Heartbeat(told) => told.err(),
            Self::ProducerIds(told) => told.as_ref().err().copied(),
            Self::IsrAltered(Ok(altered)) => altered.iter().find_map(|(_, told)| told.as_ref().err().copied()),
            Self::IsrAltered(Err(error)) => Some(*error),
        }
    }
}

/// An answer of the quorum's, and where the peer says that the leader is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Told {
    pub answer: Answer,
    pub leader: Option<(BrokerId, Address)>,
}

/// Reads what a peer asks. The error is for the request as a whole.
pub(super) fn read(ask: Ask, body: Bytes, member: &Member) -> Result<Result<Asked, ErrorCode>, CloseReason> {
    let question = match ask.api {
        Api::Vote => vote::question(&decode(ask, body)?, member),
        Api::BeginQuorumEpoch => return Ok(begin_quorum_epoch::read(&decode(ask, body)?, member)),
        Api::EndQuorumEpoch => end_quorum_epoch::question(&decode(ask, body)?, member),
        Api::Fetch => fetch_metadata::question(&decode(ask, body)?, member),
        Api::FetchSnapshot => fetch_snapshot::question(&decode(ask, body)?, member),
        Api::AddRaftVoter | Api::RemoveRaftVoter | Api::UpdateRaftVoter | Api::UpdateFeatures => {
            return Ok(read_change(ask, body, member)?.map(Asked::ChangeVoters));
        }
        Api::BrokerRegistration => {
            let request = broker_registration::read(decode(ask, body)?);
            return Ok(Ok(Asked::Register(Box::new(request))));
        }
        Api::BrokerHeartbeat => return Ok(Ok(Asked::Heartbeat(broker_heartbeat::read(&decode(ask, body)?)))),
        Api::AllocateProducerIds => {
            return Ok(Ok(Asked::ProducerIds(allocate_producer_ids::read(&decode(ask, body)?))));
        }
        Api::AlterPartition => {
            return Ok(Ok(Asked::AlterPartition(alter_partition::read(&decode(ask, body)?, ask.version))));
        }
        _ => return Err(CloseReason::UnknownApi),
    };
    Ok(question.map(|question| Asked::Quorum { question, leader: None }))
}

fn read_change(ask: Ask, body: Bytes, member: &Member) -> Result<Result<VoterChange, ErrorCode>, CloseReason> {
    Ok(match ask.api {
        Api::AddRaftVoter => add_raft_voter::read(&decode(ask, body)?, member),
        Api::RemoveRaftVoter => remove_raft_voter::read(&decode(ask, body)?, member),
        Api::UpdateRaftVoter => update_raft_voter::read(&decode(ask, body)?, member),
        _ => update_features::read_kraft_version(&decode(ask, body)?),
    })
}

/// Whether a client wants something of who votes: the leader of the quorum answers it, not the controller.
pub(super) fn is_about_voters(ask: Ask, body: &Bytes) -> Result<bool, CloseReason> {
    Ok(match ask.api {
        Api::AddRaftVoter | Api::RemoveRaftVoter => true,
        Api::UpdateFeatures => update_features::is_about_kraft_version(&decode(ask, body.clone())?),
        _ => false,
    })
}

/// Writes the answer to a request that cannot be taken as it is.
pub(super) fn refuse(ask: Ask, error: ErrorCode) -> Handled {
    match ask.api {
        Api::Vote => ask.reply(&vote::refusal(error)),
        Api::BeginQuorumEpoch => ask.reply(&begin_quorum_epoch::refusal(error)),
        Api::EndQuorumEpoch => ask.reply(&end_quorum_epoch::refusal(error)),
        Api::FetchSnapshot => ask.reply(&fetch_snapshot::refusal(error)),
        Api::BrokerRegistration => ask.reply(&broker_registration::response(Err(error))),
        Api::AddRaftVoter => ask.reply(&add_raft_voter::response(Some(error))),
        Api::RemoveRaftVoter => ask.reply(&remove_raft_voter::response(Some(error))),
        Api::UpdateRaftVoter => ask.reply(&update_raft_voter::refusal(error)),
        Api::UpdateFeatures => ask.reply(&update_features::of_kraft_version(ask.version, Some(error))),
        Api::Fetch => Handled::Reply(fetch_metadata::refusal(error).encode(ask.correlation, ask.version)),
        _ => Handled::Close(CloseReason::UnknownApi),
    }
}

/// Writes the answer to what was asked.
pub(super) fn write(ask: Ask, reply: Reply) -> Handled {
    let (answer, leader) = match reply {
        Reply::Quorum { answer, leader } => (answer, leader),
        Reply::Registered(told) => return ask.reply(&broker_registration::response(told)),
        Reply::Heartbeat(told) => return ask.reply(&broker_heartbeat::response(told)),
        Reply::ProducerIds(told) => return ask.reply(&allocate_producer_ids::response(told)),
        Reply::IsrAltered(told) => return ask.reply(&alter_partition::response(told)),
    };
    let leader = leader.as_ref().filter(|_| answer.standing.leader.is_some());
    match ask.api {
        Api::Vote => ask.reply(&vote::response(&answer, leader, ask.version)),
        Api::BeginQuorumEpoch => ask.reply(&begin_quorum_epoch::response(&answer, leader, ask.version)),
        Api::EndQuorumEpoch => ask.reply(&end_quorum_epoch::response(&answer, leader, ask.version)),
        Api::FetchSnapshot => ask.reply(&fetch_snapshot::response(answer, leader, ask.version)),
        Api::AddRaftVoter => ask.reply(&add_raft_voter::response(answer.said.err())),
        Api::RemoveRaftVoter => ask.reply(&remove_raft_voter::response(answer.said.err())),
        Api::UpdateRaftVoter => ask.reply(&update_raft_voter::response(&answer, leader)),
        Api::UpdateFeatures => ask.reply(&update_features::of_kraft_version(ask.version, answer.said.err())),
        Api::Fetch => Handled::Reply(fetch_metadata::response(answer, leader).encode(ask.correlation, ask.version)),
        _ => Handled::Close(CloseReason::UnknownApi),
    }
}

/// Answers an Envelope: with the answer to what was in it, header and body, or with why it is not answered.
pub(super) fn seal(turn: &mut Turn<'_>, outer: Ask, told: Result<Bytes, ErrorCode>) -> Handled {
    if let Err(error) = told {
        outer.refuse(turn, error);
    }
    outer.reply(&envelope::response(told))
}

impl Member {
    /// A peer that names no cluster is believed (`KafkaRaftClient.hasValidClusterId`).
    pub(super) fn check_cluster(&self, named: Option<&str>) -> Result<(), ErrorCode> {
        match named {
            Some(named) if named != self.cluster_id => Err(ErrorCode::InconsistentClusterId),
            _ => Ok(()),
        }
    }

    /// Whom a request means that may leave out the id (-1) and the directory (all zeros): what it leaves out is ours.
    fn meant(&self, id: i32, directory: Uuid) -> ReplicaKey {
        let id = if id < 0 { self.key.id } else { BrokerId(id) };
        self.replica(id, directory)
    }

    fn replica(&self, id: BrokerId, directory: Uuid) -> ReplicaKey {
        let directory = DirectoryId(directory.to_bytes());
        match directory == DirectoryId::default() && id == self.key.id {
            true => self.key,
            false => ReplicaKey { id, directory },
        }
    }
}

/// The only one of its kind.
fn only<T>(items: &[T]) -> Result<&T, ErrorCode> {
    match items {
        [one] => Ok(one),
        _ => Err(ErrorCode::InvalidRequest),
    }
}

fn check_partition(topic: &str, partition: i32) -> Result<(), ErrorCode> {
    match topic == METADATA_TOPIC && partition == METADATA_PARTITION {
        true => Ok(()),
        false => Err(ErrorCode::InvalidRequest),
    }
}

fn check_epoch(epoch: LeaderEpoch) -> Result<LeaderEpoch, ErrorCode> {
    if epoch >= 0 { Ok(epoch) } else { Err(ErrorCode::InvalidRequest) }
}

/// A voter that is named has a log dir too.
pub(super) fn named(id: i32, directory: Uuid) -> Result<ReplicaKey, ErrorCode> {
    let key = ReplicaKey { id: BrokerId(id), directory: DirectoryId(directory.to_bytes()) };
    if id >= 0 && key.directory != DirectoryId::ZERO { Ok(key) } else { Err(ErrorCode::InvalidRequest) }
}

/// It must say where its peers reach it.
pub(super) fn voter(
    key: ReplicaKey,
    endpoints: Vec<VoterEndpoint>,
    versions: KRaftVersionFeature,
) -> Result<Voter, ErrorCode> {
    let is_reached = endpoints.iter().any(|endpoint| &*endpoint.name == LISTENER_NAME && endpoint.port > 0);
    let is_short = |endpoint: &VoterEndpoint| endpoint.name.len().max(endpoint.host.len()) <= ENDPOINT_NAME_MAX;
    let is_bounded = endpoints.len() <= ENDPOINTS_MAX && endpoints.iter().all(is_short);
    let voter = Voter { voter: key.id, directory: key.directory, endpoints, kraft_versions: versions };
    if is_reached && is_bounded { Ok(voter) } else { Err(ErrorCode::InvalidRequest) }
}

/// What Kafka says when voters are not changed. `what`: "adding" or "removing" one.
pub(super) fn voters_refused(error: ErrorCode, what: &str) -> Option<String> {
    Some(match error {
        ErrorCode::UnsupportedVersion => {
            format!("Cluster doesn't support {what} voter because the kraft.version feature is 0")
        }
        ErrorCode::InvalidRequest if what == "adding" => "Add voter request didn't include a valid voter".to_owned(),
        ErrorCode::InvalidRequest => "Remove voter request didn't include a valid voter".to_owned(),
        ErrorCode::DuplicateVoter => "The voter id is already part of the set of voters.".to_owned(),
        ErrorCode::VoterNotFound => {
            "Cannot remove a voter that is not in the set of voters, or is alone in it.".to_owned()
        }
        _ => return None,
    })
}

/// -1 on the wire: nobody leads.
fn leader_id(standing: Standing) -> i32 {
    standing.leader.map_or(-1, |leader| leader.0)
}

fn standing(epoch: LeaderEpoch, leader: i32) -> Standing {
    Standing { epoch, leader: (leader >= 0).then_some(BrokerId(leader)) }
}

fn uuid(directory: DirectoryId) -> Uuid {
    Uuid::from_bytes(directory.0)
}

/// 0 is no error; numbers of Kafkas to come are UNKNOWN_SERVER_ERROR.
fn error(code: i16) -> Option<ErrorCode> {
    (code != 0).then(|| ErrorCode::from_code(code).unwrap_or(ErrorCode::UnknownServerError))
}

fn code<T>(said: &Result<T, ErrorCode>) -> i16 {
    said.as_ref().err().map_or(0, |error| error.code())
}

/// Where the leader is, among the addresses that an answer gives.
fn address_of<'a>(
    standing: Standing,
    mut endpoints: impl Iterator<Item = (i32, &'a str, i32)>,
) -> Option<(BrokerId, Address)> {
    let leader = standing.leader?;
    let (_, host, port) = endpoints.find(|(id, host, _)| *id == leader.0 && host.len() <= ENDPOINT_NAME_MAX)?;
    let port = u16::try_from(port).ok().filter(|port| *port > 0)?;
    Some((leader, Address { host: host.to_owned(), port }))
}
