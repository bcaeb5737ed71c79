//! Where each question goes, as what it travels, and what is read out of its answer.

use std::time::Duration;

use super::{
    ClientError, ClientOptions, Question, Reply,
    admin::{
        consumer_group_describe, create_topics, delete_records, delete_topics, describe_cluster, describe_configs,
        describe_groups, incremental_alter_configs, list_groups,
    },
    consumer::NamedPartition,
    fetch,
    group::{
        OFFSETS_BY_NAME_UP_TO, consumer_group_heartbeat, find_coordinator, heartbeat, join_group, leave_group,
        offset_commit, offset_fetch, sync_group,
    },
    list_offsets,
    message::{Answer, Head},
    metadata::{self, Place},
    offset_for_leader_epoch,
    question::{ConfigResource, FetchFrom, Led, OffsetAt, SessionFetch, SessionPartition},
    reply::{ClusterMetadata, GroupType},
};
use crate::{effect::Frame, error::ErrorCode, ids::*, wire::Api};

/// Who can answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Target<'a> {
    Any,
    Controller,
    Broker(BrokerId),
    Leader(&'a str, PartitionIndex),
}

/// From which version on topics are said by id (KIP-516).
const TOPIC_IDS_FROM: i16 = 13;
/// As many milliseconds as a request can say.
const WAIT_MAX: Duration = Duration::from_millis(i32::MAX as u64);

impl Question {
    /// Which of Kafka's APIs it is.
    pub fn api(&self) -> Api {
        match self {
            Self::Metadata { .. } => Api::Metadata,
            Self::CreateTopics { .. } => Api::CreateTopics,
            Self::DeleteTopics { .. } => Api::DeleteTopics,
            Self::DescribeConfigs { .. } => Api::DescribeConfigs,
            Self::IncrementalAlterConfigs { .. } => Api::IncrementalAlterConfigs,
            Self::DescribeCluster => Api::DescribeCluster,
            Self::ListGroups { .. } => Api::ListGroups,
            Self::DescribeGroups { kind: GroupType::Consumer, .. } => Api::ConsumerGroupDescribe,
            Self::DescribeGroups { kind: GroupType::Classic, .. } => Api::DescribeGroups,
            Self::ListOffsets { .. } | Self::LeaderOffsets { .. } => Api::ListOffsets,
            Self::DeleteRecords { .. } => Api::DeleteRecords,
            Self::Produce(_) | Self::Flush | Self::Pipeline | Self::Close { .. } => Api::Produce,
            Self::Fetch(_) | Self::SessionFetch(_) => Api::Fetch,
            Self::OffsetForLeaderEpoch { .. } => Api::OffsetForLeaderEpoch,
            Self::FindCoordinator { .. } => Api::FindCoordinator,
            Self::ConsumerGroupHeartbeat { .. } => Api::ConsumerGroupHeartbeat,
            Self::JoinGroup { .. } => Api::JoinGroup,
            Self::SyncGroup { .. } => Api::SyncGroup,
            Self::Heartbeat { .. } => Api::Heartbeat,
            Self::LeaveGroup { .. } => Api::LeaveGroup,
            Self::OffsetCommit { .. } => Api::OffsetCommit,
            Self::OffsetFetch { .. } | Self::GroupOffsets { .. } => Api::OffsetFetch,
            Self::InitTransactions | Self::BeginTransaction => Api::InitProducerId,
            Self::AddToTransaction(addition) => addition.api(),
            Self::SendOffsetsToTransaction { .. } => Api::TxnOffsetCommit,
            Self::EndTransaction { .. } => Api::EndTxn,
        }
    }

    pub(super) fn target(&self) -> Target<'_> {
        match self {
            Self::Metadata { .. } | Self::DescribeCluster | Self::FindCoordinator { .. } => Target::Any,
            // Each record goes its own way.
            Self::Produce(_) | Self::Flush | Self::Pipeline | Self::Close { .. } => Target::Any,
            Self::InitTransactions
            | Self::BeginTransaction
            | Self::AddToTransaction(_)
            | Self::SendOffsetsToTransaction { .. }
            | Self::EndTransaction { .. } => Target::Any,
            Self::CreateTopics { .. } | Self::DeleteTopics { .. } => Target::Controller,
            Self::DescribeConfigs { resource, .. } => resource.target().unwrap_or(Target::Any),
            Self::IncrementalAlterConfigs { resource, .. } => resource.target().unwrap_or(Target::Controller),
            Self::ListOffsets { topic, partition, .. } | Self::DeleteRecords { topic, partition, .. } => {
                Target::Leader(topic, *partition)
            }
            Self::SessionFetch(fetch) => Target::Broker(fetch.broker),
            Self::Fetch(from) => Target::Leader(&from.topic, from.partition),
            Self::ListGroups { broker }
            | Self::LeaderOffsets { broker, .. }
            | Self::OffsetForLeaderEpoch { broker, .. } => Target::Broker(*broker),
            Self::DescribeGroups { coordinator, .. }
            | Self::GroupOffsets { coordinator, .. }
            | Self::ConsumerGroupHeartbeat { coordinator, .. }
            | Self::JoinGroup { coordinator, .. }
            | Self::SyncGroup { coordinator, .. }
            | Self::Heartbeat { coordinator, .. }
            | Self::LeaveGroup { coordinator, .. }
            | Self::OffsetCommit { coordinator, .. }
            | Self::OffsetFetch { coordinator, .. } => Target::Broker(*coordinator),
        }
    }

    /// The highest version that says where it goes as `place` can say it.
    pub(super) fn version_max(&self, place: &Place) -> i16 {
        let has_no_id = |partition: &SessionPartition| partition.topic_id.is_zero();
        match self {
            Self::OffsetFetch { .. } | Self::GroupOffsets { .. } => OFFSETS_BY_NAME_UP_TO,
            Self::OffsetCommit { offsets, .. } if offsets.iter().any(|of| of.topic_id.is_zero()) => {
                OFFSETS_BY_NAME_UP_TO
            }
            Self::Fetch(_) if place.topic_id.is_zero() => TOPIC_IDS_FROM - 1,
            Self::SessionFetch(fetch) if fetch.partitions.iter().chain(&fetch.forgotten).any(has_no_id) => {
                TOPIC_IDS_FROM - 1
            }
            _ => i16::MAX,
        }
    }

    /// Whether the question is asked again after this error. Administrators hear of all but those that another broker or
    /// another connection may end, as from the Java client's `Admin`.
    pub(super) fn is_asked_again(&self, error: &ClientError) -> bool {
        match (self.target(), error) {
            (Target::Leader(..), error) => error.is_retriable_for_readers(),
            _ if self.is_asked_once() => false,
            (_, ClientError::Kafka(code, _))
                if matches!(self, Self::Metadata { .. } | Self::FindCoordinator { .. }) =>
            {
                code.is_retriable()
            }
            (_, ClientError::Kafka(code, _)) => *code == ErrorCode::NotController,
            (_, error) => error.is_retriable(),
        }
    }

    /// How long its answer may take, beyond what every answer may: a broker waits with it for records, or for members.
    pub(super) fn wait(&self) -> Duration {
        match self {
            Self::Fetch(FetchFrom { wait, .. }) | Self::SessionFetch(SessionFetch { wait, .. }) => *wait,
            Self::JoinGroup { joining, .. } => joining.rebalance_timeout.min(WAIT_MAX),
            _ => Duration::ZERO,
        }
    }

    /// Another broker has nothing to do with it.
    pub(super) fn is_asked_once(&self) -> bool {
        matches!(
            self,
            Self::ConsumerGroupHeartbeat { .. }
                | Self::JoinGroup { .. }
                | Self::SyncGroup { .. }
                | Self::Heartbeat { .. }
                | Self::LeaveGroup { .. }
                | Self::OffsetCommit { .. }
                | Self::OffsetFetch { .. }
                | Self::ListGroups { .. }
                | Self::DescribeGroups { .. }
                | Self::GroupOffsets { .. }
                | Self::SessionFetch(_)
                | Self::LeaderOffsets { .. }
                | Self::OffsetForLeaderEpoch { .. }
        )
    }

    /// The request, for all but the producer's.
    pub(super) fn request(&self, options: &ClientOptions, head: Head<'_>, place: &Place) -> Result<Frame, ClientError> {
        let timeout = options.request_timeout;
        match self {
            Self::Metadata { topics, create } => metadata::request(head, topics.as_deref(), *create),
            Self::CreateTopics { topics, validate_only } => {
                create_topics::request(head, topics, *validate_only, timeout)
            }
            Self::DeleteTopics { topics } => delete_topics::request(head, topics, timeout),
            Self::DescribeConfigs { resource, names } => describe_configs::request(head, resource, names.as_deref()),
            Self::IncrementalAlterConfigs { resource, edits, validate_only } => {
                incremental_alter_configs::request(head, resource, edits, *validate_only)
            }
            Self::DescribeCluster => describe_cluster::request(head),
            Self::ListGroups { .. } => list_groups::request(head),
            Self::DescribeGroups { kind: GroupType::Consumer, groups, .. } => {
                consumer_group_describe::request(head, groups)
            }
            Self::DescribeGroups { kind: GroupType::Classic, groups, .. } => describe_groups::request(head, groups),
            Self::GroupOffsets { groups, .. } => offset_fetch::request_of_groups(head, groups),
            Self::ListOffsets { topic, partition, at } => {
                list_offsets::request(head, &[led(topic, *partition, place, *at)], timeout)
            }
            Self::LeaderOffsets { partitions, .. } => list_offsets::request(head, partitions, timeout),
            Self::DeleteRecords { topic, partition, before } => {
                delete_records::request(head, (topic, *partition), *before, timeout)
            }
            Self::Fetch(from) => fetch::request(head, from, place),
            Self::SessionFetch(fetch) => fetch::session::request(head, fetch),
            Self::OffsetForLeaderEpoch { partitions, .. } => offset_for_leader_epoch::request(head, partitions),
            Self::FindCoordinator { group } => find_coordinator::request(head, group),
            Self::ConsumerGroupHeartbeat { beat, .. } => consumer_group_heartbeat::request(head, beat),
            Self::JoinGroup { member, joining, .. } => join_group::request(head, member, joining),
            Self::SyncGroup { member, syncing, .. } => sync_group::request(head, member, syncing),
            Self::Heartbeat { member, .. } => heartbeat::request(head, member),
            Self::LeaveGroup { member, .. } => leave_group::request(head, member),
            Self::OffsetCommit { member, offsets, .. } => offset_commit::request(head, member, offsets),
            Self::OffsetFetch { member, partitions, .. } => offset_fetch::request(head, member, partitions),
            Self::Produce(_)
            | Self::Flush
            | Self::Pipeline
            | Self::Close { .. }
            | Self::InitTransactions
            | Self::BeginTransaction
            | Self::AddToTransaction(_)
            | Self::SendOffsetsToTransaction { .. }
            | Self::EndTransaction { .. } => Err(ClientError::Unsupported(self.api())),
        }
    }

    /// What the answer says, for all but the producer's.
    pub(super) fn read(&self, answer: &Answer, place: &Place) -> Result<Reply, ClientError> {
        match self {
            Self::Metadata { topics, create } => {
                asked_metadata(metadata::read(answer)?, topics.as_deref(), *create).map(Reply::Metadata)
            }
            Self::CreateTopics { topics, .. } => create_topics::read(answer, topics).map(Reply::CreateTopics),
            Self::DeleteTopics { topics } => delete_topics::read(answer, topics).map(Reply::DeleteTopics),
            Self::DescribeConfigs { resource, .. } => {
                describe_configs::read(answer, resource).map(Reply::DescribeConfigs)
            }
            Self::IncrementalAlterConfigs { resource, .. } => {
                incremental_alter_configs::read(answer, resource).map(|()| Reply::IncrementalAlterConfigs)
            }
            Self::DescribeCluster => describe_cluster::read(answer).map(Reply::DescribeCluster),
            Self::ListGroups { .. } => list_groups::read(answer).map(Reply::ListGroups),
            Self::DescribeGroups { kind: GroupType::Consumer, groups, .. } => {
                consumer_group_describe::read(answer, groups).map(Reply::DescribeGroups)
            }
            Self::DescribeGroups { kind: GroupType::Classic, groups, .. } => {
                describe_groups::read(answer, groups).map(Reply::DescribeGroups)
            }
            Self::GroupOffsets { groups, .. } => offset_fetch::read_of_groups(answer, groups).map(Reply::GroupOffsets),
            Self::ListOffsets { topic, partition, at } => {
                let told = list_offsets::read(answer, &[led(topic, *partition, place, *at)])?.pop();
                told.ok_or_else(|| answer.bad())?.1.map(Reply::ListOffsets)
            }
            Self::LeaderOffsets { partitions, .. } => list_offsets::read(answer, partitions).map(Reply::LeaderOffsets),
            Self::DeleteRecords { topic, partition, .. } => {
                delete_records::read(answer, (topic, *partition)).map(Reply::DeleteRecords)
            }
            Self::Fetch(from) => fetch::read(answer, from, place).map(Reply::Fetch),
            Self::SessionFetch(fetch) => fetch::session::read(answer, fetch).map(Reply::SessionFetch),
            Self::OffsetForLeaderEpoch { partitions, .. } => {
                offset_for_leader_epoch::read(answer, partitions).map(Reply::OffsetForLeaderEpoch)
            }
            Self::FindCoordinator { group } => find_coordinator::read(answer, group).map(Reply::Coordinator),
            Self::ConsumerGroupHeartbeat { .. } => {
                consumer_group_heartbeat::read(answer).map(Reply::ConsumerGroupHeartbeat)
            }
            Self::JoinGroup { .. } => join_group::read(answer).map(Reply::JoinGroup),
            Self::SyncGroup { .. } => sync_group::read(answer).map(Reply::SyncGroup),
            Self::Heartbeat { .. } => heartbeat::read(answer).map(|()| Reply::Heartbeat),
            Self::LeaveGroup { .. } => leave_group::read(answer).map(|()| Reply::Heartbeat),
            Self::OffsetCommit { offsets, .. } => offset_commit::read(answer, offsets).map(|()| Reply::OffsetCommit),
            Self::OffsetFetch { .. } => offset_fetch::read(answer).map(Reply::OffsetFetch),
            Self::Produce(_)
            | Self::Flush
            | Self::Pipeline
            | Self::Close { .. }
            | Self::InitTransactions
            | Self::BeginTransaction
            | Self::AddToTransaction(_)
            | Self::SendOffsetsToTransaction { .. }
            | Self::EndTransaction { .. } => Err(answer.bad()),
        }
    }

    /// The topics that a `Metadata` of the cluster may tell otherwise once this is answered.
    pub(super) fn changed_topics(&self) -> Vec<&str> {
        match self {
            Self::CreateTopics { topics, .. } => topics.iter().map(|topic| topic.name.as_str()).collect(),
            Self::DeleteTopics { topics } => topics.iter().map(String::as_str).collect(),
            _ => Vec::new(),
        }
    }

    /// What no request can carry.
    pub(super) fn check(&self) -> Result<(), ClientError> {
        if let Target::Leader(topic, _) = self.target()
            && let Some(why) = ClientError::of_topic(topic)
        {
            return Err(why);
        }
        match self {
            Self::Produce(new) if new.records.is_empty() => Err(ClientError::Invalid("there is at least one record")),
            Self::Fetch(from) if from.bytes_max == 0 => Err(ClientError::Invalid("a Fetch takes at least one byte")),
            Self::Fetch(from) if from.wait > WAIT_MAX => Err(ClientError::Invalid("a Fetch waits for 24 days at most")),
            _ => Ok(()),
        }
    }
}

impl ConfigResource {
    /// `None`: anyone knows.
    fn target(&self) -> Option<Target<'_>> {
        match self {
            Self::Topic(_) => None,
            Self::Broker(id) => Some(Target::Broker(*id)),
        }
    }
}

fn led(topic: &str, partition: PartitionIndex, place: &Place, asked: OffsetAt) -> Led<OffsetAt> {
    Led { of: NamedPartition::new(topic, partition), leader_epoch: place.leader_epoch, asked }
}

/// With `create`, an answer that has a topic that is still being made is none yet.
fn asked_metadata(
    mut told: ClusterMetadata,
    topics: Option<&[String]>,
    create: bool,
) -> Result<ClusterMetadata, ClientError> {
    if let Some(asked) = topics {
        // Version 0 answers a list of none with all.
        told.topics.retain(|topic| asked.contains(&topic.name));
    }
    let is_coming = |error| matches!(error, ErrorCode::UnknownTopicOrPartition | ErrorCode::LeaderNotAvailable);
    let mut errors = told.topics.iter().filter_map(|topic| topic.error);
    match errors.find(|error| create && is_coming(*error)) {
        Some(error) => Err(error.into()),
        None => Ok(told),
    }
}
