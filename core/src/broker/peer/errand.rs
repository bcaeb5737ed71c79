//! What this member asks of a peer, and what it hears.

use std::ops::Range;

use bytes::Bytes;
use kafka_wire::KafkaRequest;
use kafka_wire_core::{KafkaDecode, StrBytes};

use super::{
    AlteredPartitions, FetchingReplica, IsrChange, Letter, Member, Told, VoterNews, WantsProducerIds,
    allocate_producer_ids, alter_partition, begin_quorum_epoch, broker_heartbeat, broker_registration,
    end_quorum_epoch, envelope, fetch_metadata, fetch_replica, fetch_snapshot, update_raft_voter, vote,
};
use crate::{
    broker::{
        api::{add_partitions_to_txn, write_txn_markers},
        registration::HeartbeatTold,
        wait::asking::AskedTransaction,
    },
    controller::{BrokerRegistrationRequest, Heartbeat},
    coordinator::transaction::{Marked, Marking},
    effect::Frame,
    error::ErrorCode,
    ids::{BrokerEpoch, BrokerId, ProducerId, RequestId},
    quorum::{AskId, Question},
    replica::{ReplicaFetch, ReplicaFetched},
    wire::{Api, RequestHead, message},
};

/// Something to be asked of one peer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Errand {
    Quorum(AskId, Question),
    /// To the leader of the quorum.
    Voter(Box<VoterNews>),
    Register(Box<BrokerRegistrationRequest>),
    Heartbeat(Heartbeat),
    ProducerIds(WantsProducerIds),
    AlterPartition(IsrChange),
    /// What a follower wants of its leader.
    Replicate(Box<ReplicaFetch>, FetchingReplica),
    /// A leader wants to know of a transaction, for the request that waits here.
    Ask(RequestId, AskedTransaction),
    /// A coordinator tells how transactions ended.
    Mark(Vec<Marking>),
    /// A client's request, which waits here for the controller's answer.
    Forward(RequestId, Letter),
}

/// What a peer answered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answered {
    Quorum(Told),
    VoterTaken,
    Registered(BrokerEpoch),
    Heartbeat(HeartbeatTold),
    ProducerIds(Range<ProducerId>),
    IsrAltered(AlteredPartitions),
    Replicated(ReplicaFetched),
    Asked(Marked),
    Marked(Vec<Marked>),
    /// Header and body.
    Forwarded(Bytes),
}

/// Why there is no answer. What was asked may have happened.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Lost {
    /// Nobody knows where the peer is, or it cannot be reached.
    Unreachable,
    /// The connection ended before the answer.
    Disconnected,
    TimedOut,
    /// Too much waits for that peer. It was not asked.
    Full,
    /// The peer does not take the request as a whole, or says no.
    Refused(ErrorCode),
    /// Its answer is none, or no request can say what was to be asked.
    Unreadable,
}

/// The end of an errand. Each has exactly one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Heard {
    pub from: BrokerId,
    pub errand: Errand,
    pub what: Result<Answered, Lost>,
}

/// A peer answers one request of a connection after the other, so that what may take its time has connections of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Lane {
    /// Votes and who leads: elections wait for them.
    Vote,
    /// The metadata log and its snapshots: the leader keeps a Fetch that finds nothing new.
    Fetch,
    /// A broker's own business with the controller: what keeps it registered does not wait behind clients.
    Controller,
    /// Records: a leader keeps a Fetch that finds nothing new.
    Replica,
    /// What transactions have: coordinators wait until that is committed.
    Transaction,
    /// How they ended: leaders wait until all in-sync replicas know.
    Marker,
    /// Clients' requests.
    Forward,
}

impl Lane {
    pub const MIN: Self = Self::Vote;
    pub const MAX: Self = Self::Forward;
}

impl Errand {
    pub(super) fn lane(&self) -> Lane {
        match self {
            Self::Quorum(_, Question::Fetch { .. } | Question::FetchSnapshot { .. }) => Lane::Fetch,
            Self::Quorum(..) | Self::Voter(_) => Lane::Vote,
            Self::Register(_) | Self::Heartbeat(_) | Self::ProducerIds(_) | Self::AlterPartition(_) => Lane::Controller,
            Self::Replicate(..) => Lane::Replica,
            Self::Ask(..) => Lane::Transaction,
            Self::Mark(_) => Lane::Marker,
            Self::Forward(..) => Lane::Forward,
        }
    }

    pub(super) fn forwarded_bytes(&self) -> usize {
        if let Self::Forward(_, letter) = self { letter.frame.len() } else { 0 }
    }

    fn api(&self) -> Api {
        match self {
            Self::Quorum(_, Question::Vote { .. }) => Api::Vote,
            Self::Quorum(_, Question::BeginQuorumEpoch { .. }) => Api::BeginQuorumEpoch,
            Self::Quorum(_, Question::EndQuorumEpoch { .. }) => Api::EndQuorumEpoch,
            Self::Quorum(_, Question::Fetch { .. }) => Api::Fetch,
            Self::Quorum(_, Question::FetchSnapshot { .. }) => Api::FetchSnapshot,
            Self::Voter(_) => Api::UpdateRaftVoter,
            Self::Register(_) => Api::BrokerRegistration,
            Self::Heartbeat(_) => Api::BrokerHeartbeat,
            Self::ProducerIds(_) => Api::AllocateProducerIds,
            Self::AlterPartition(_) => Api::AlterPartition,
            Self::Replicate(..) => Api::Fetch,
            Self::Ask(..) => Api::AddPartitionsToTxn,
            Self::Mark(_) => Api::WriteTxnMarkers,
            Self::Forward(..) => Api::Envelope,
        }
    }

    /// The request as a frame, in the latest version. `None` if it cannot say it.
    pub(super) fn frame(&self, member: &Member, correlation: i32) -> Option<Frame> {
        let question = match self {
            Self::Quorum(_, question) => question,
            Self::Voter(news) => return frame(&update_raft_voter::request(news, member), member, correlation),
            Self::Register(request) => return frame(&broker_registration::request(request), member, correlation),
            Self::Heartbeat(heartbeat) => return frame(&broker_heartbeat::request(heartbeat), member, correlation),
            Self::ProducerIds(wants) => return frame(&allocate_producer_ids::request(*wants), member, correlation),
            Self::AlterPartition(change) => return frame(&alter_partition::request(change), member, correlation),
            Self::Replicate(fetch, replica) => {
                return frame(&fetch_replica::request(fetch, *replica), member, correlation);
            }
            Self::Ask(_, asked) => return frame(&add_partitions_to_txn::request(asked), member, correlation),
            Self::Mark(markings) => return frame(&write_txn_markers::request(markings), member, correlation),
            Self::Forward(_, letter) => return frame(&envelope::request(letter), member, correlation),
        };
        match question {
            Question::Vote { .. } => frame(&vote::request(question, member)?, member, correlation),
            Question::BeginQuorumEpoch { .. } => {
                frame(&begin_quorum_epoch::request(question, member)?, member, correlation)
            }
            Question::EndQuorumEpoch { .. } => {
                frame(&end_quorum_epoch::request(question, member)?, member, correlation)
            }
            Question::FetchSnapshot { .. } => frame(&fetch_snapshot::request(question, member)?, member, correlation),
            Question::Fetch { .. } => frame(&fetch_metadata::request(question, member)?, member, correlation),
        }
    }

    /// As this broker asks itself. `None`: it never does.
    pub(in crate::broker) fn own_letter(&self) -> Option<Letter> {
        match self {
            Self::Ask(_, asked) => Some(Letter::of_broker(self.api(), &add_partitions_to_txn::request(asked))),
            Self::Mark(markings) => Some(Letter::of_broker(self.api(), &write_txn_markers::request(markings))),
            _ => None,
        }
    }

    /// Takes an answer's header off. Gives its correlation and its body.
    pub(in crate::broker) fn split(&self, frame: Bytes) -> Option<(i32, Bytes)> {
        message::split_response(&frame, self.api(), version(self.api())).ok()
    }

    /// # Errors
    /// `Refused` or `Unreadable`.
    pub(in crate::broker) fn read(&self, body: Bytes) -> Result<Answered, Lost> {
        let version = version(self.api());
        let told = match self.api() {
            Api::Vote => vote::answer(&decode(body, version)?).map(Answered::Quorum),
            Api::BeginQuorumEpoch => begin_quorum_epoch::answer(&decode(body, version)?).map(Answered::Quorum),
            Api::EndQuorumEpoch => end_quorum_epoch::answer(&decode(body, version)?).map(Answered::Quorum),
            Api::FetchSnapshot => fetch_snapshot::answer(&decode(body, version)?).map(Answered::Quorum),
            Api::UpdateRaftVoter => update_raft_voter::answer(&decode(body, version)?).map(|()| Answered::VoterTaken),
            Api::BrokerRegistration => broker_registration::answer(&decode(body, version)?).map(Answered::Registered),
            Api::BrokerHeartbeat => broker_heartbeat::answer(&decode(body, version)?).map(Answered::Heartbeat),
            Api::AllocateProducerIds => {
                allocate_producer_ids::answer(&decode(body, version)?).map(Answered::ProducerIds)
            }
            Api::AlterPartition => alter_partition::answer(&decode(body, version)?).map(Answered::IsrAltered),
            Api::Fetch if matches!(self, Self::Replicate(..)) => {
                fetch_replica::answer(decode(body, version)?).map(Answered::Replicated)
            }
            Api::AddPartitionsToTxn => add_partitions_to_txn::answer(decode(body, version)?).map(Answered::Asked),
            Api::WriteTxnMarkers => Ok(Answered::Marked(write_txn_markers::answer(decode(body, version)?))),
            Api::Envelope => envelope::answer(decode(body, version)?).map(Answered::Forwarded),
            _ => fetch_metadata::answer(&decode(body, version)?).map(Answered::Quorum),
        };
        told.map_err(Lost::Refused)
    }
}

/// All members are taken to speak the latest.
fn version(api: Api) -> i16 {
    *api.served().end()
}

fn frame<R: KafkaRequest>(request: &R, member: &Member, correlation: i32) -> Option<Frame> {
    let api = Api::from_key(R::API_KEY.value())?;
    let client_id = Some(StrBytes::from(format!("broker-{}", member.key.id)));
    message::request_frame(&RequestHead { api, version: version(api), correlation, client_id }, request).ok()
}

fn decode<M: KafkaDecode>(body: Bytes, version: i16) -> Result<M, Lost> {
    message::decode(body, version).map_err(|_| Lost::Unreadable)
}
