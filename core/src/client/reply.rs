//! What is answered.

use std::time::Duration;

pub use super::producer::{
    RecordMetadata,
    pipeline::{BatchState, EndedBatch, Pipeline, PipelineBatch},
};

use bytes::Bytes;

use super::{ClientError, consumer::NamedPartition, question::PartitionOffset};
use crate::{effect::Address, error::ErrorCode, ids::*, record::Batch, sorted::SortedSet, time::Timestamp};

/// The answer to the question of the same name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reply {
    Metadata(ClusterMetadata),
    /// One for each topic asked, in order.
    CreateTopics(Vec<Result<CreatedTopic, ClientError>>),
    /// One for each topic asked, in order.
    DeleteTopics(Vec<Result<(), ClientError>>),
    DescribeConfigs(Vec<ConfigEntry>),
    IncrementalAlterConfigs,
    DescribeCluster(ClusterDescription),
    ListGroups(Vec<ListedGroup>),
    /// One for each group asked, in order.
    DescribeGroups(Vec<DescribedGroup>),
    /// The same.
    GroupOffsets(Vec<Vec<PartitionOffset>>),
    /// `None`: no record is so late.
    ListOffsets(Option<FoundOffset>),
    /// The partition's new log start.
    DeleteRecords(Offset),
    /// One for each record, in order.
    Produce(Vec<Result<RecordMetadata, ClientError>>),
    /// To `Close` too.
    Flush,
    Pipeline(Pipeline),
    Fetch(Fetched),
    SessionFetch(SessionFetched),
    LeaderOffsets(Each<Option<FoundOffset>>),
    OffsetForLeaderEpoch(Each<EpochEnd>),
    Coordinator(BrokerId),
    ConsumerGroupHeartbeat(MemberTold),
    JoinGroup(Joined),
    /// What the member is to read (`ConsumerProtocolAssignment`).
    SyncGroup(Bytes),
    /// To `LeaveGroup` too.
    Heartbeat,
    OffsetCommit,
    /// Those that were committed.
    OffsetFetch(Vec<PartitionOffset>),
    /// To all that is asked of a transaction.
    Transaction,
}

/// Of every partition that was asked about, in any order.
pub type Each<T> = Vec<(NamedPartition, Result<T, ClientError>)>;

/// An epoch and where it ends. `None`: the leader knows of none so early.
pub type EpochEnd = Option<(LeaderEpoch, Offset)>;

/// What a coordinator tells a member.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MemberTold {
    pub epoch: i32,
    /// It is to be heard of again within this.
    pub interval: Duration,
    /// `None`: it has what it is to have.
    pub assignment: Option<SortedSet<TopicPartition>>,
}

/// What a member of the classic protocol has joined.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Joined {
    /// By which it is known from now on.
    pub member: String,
    /// 0: it is to join again, by the id that it was given (KIP-394).
    pub generation: i32,
    /// How partitions are assigned in it.
    pub protocol: String,
    /// All of them where it leads, else none.
    pub members: Vec<JoinedMember>,
    /// It leads, and what was assigned before holds (KIP-814).
    pub is_assigned: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct JoinedMember {
    pub id: String,
    pub instance: Option<String>,
    /// What it wants, as it said for the protocol that was chosen (`ConsumerProtocolSubscription`).
    pub metadata: Bytes,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClusterMetadata {
    pub cluster_id: Option<String>,
    pub controller: Option<BrokerId>,
    pub brokers: Vec<ClusterBroker>,
    pub topics: Vec<TopicMetadata>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClusterBroker {
    pub id: BrokerId,
    pub address: Address,
    pub rack: Option<String>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TopicMetadata {
    pub name: String,
    /// Zero where the broker's version does not tell it.
    pub id: TopicId,
    pub error: Option<ErrorCode>,
    pub is_internal: bool,
    pub partitions: Vec<PartitionMetadata>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PartitionMetadata {
    pub partition: PartitionIndex,
    pub error: Option<ErrorCode>,
    pub leader: Option<BrokerId>,
    /// -1 where the broker's version does not tell it.
    pub leader_epoch: LeaderEpoch,
    pub replicas: Vec<BrokerId>,
    pub in_sync: Vec<BrokerId>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CreatedTopic {
    pub name: String,
    /// Zero where the broker's version does not tell it.
    pub id: TopicId,
    /// `None` where the broker's version does not tell it.
    pub partitions: Option<i32>,
    /// `None` where the broker's version does not tell it.
    pub replication_factor: Option<i16>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConfigEntry {
    pub name: String,
    /// `None`: none is set, or it is a secret.
    pub value: Option<String>,
    pub source: ConfigSource,
    pub is_read_only: bool,
    pub is_sensitive: bool,
    /// `None` where the broker's version does not tell it.
    pub documentation: Option<String>,
}

/// Where a value comes from (`DescribeConfigsResponse.ConfigSource`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ConfigSource {
    Unknown = 0,
    DynamicTopic = 1,
    DynamicBroker = 2,
    DynamicDefaultBroker = 3,
    StaticBroker = 4,
    Default = 5,
    DynamicBrokerLogger = 6,
    ClientMetrics = 7,
    Group = 8,
}

impl ConfigSource {
    pub const ALL: [Self; 9] = [
        Self::Unknown,
        Self::DynamicTopic,
        Self::DynamicBroker,
        Self::DynamicDefaultBroker,
        Self::StaticBroker,
        Self::Default,
        Self::DynamicBrokerLogger,
        Self::ClientMetrics,
        Self::Group,
    ];

    pub fn from_number(number: i8) -> Self {
        Self::ALL.into_iter().find(|source| *source as i8 == number).unwrap_or(Self::Unknown)
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClusterDescription {
    pub cluster_id: String,
    pub controller: Option<BrokerId>,
    pub brokers: Vec<ClusterBroker>,
}

/// Which protocol the members of a group speak (`GroupType`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GroupType {
    Classic,
    Consumer,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListedGroup {
    pub id: String,
    /// Kafka's word: `Stable`, `Empty`, …
    pub state: String,
    pub kind: GroupType,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DescribedGroup {
    pub kind: GroupType,
    pub state: String,
    /// `None`: its brokers do not tell a classic group's generation.
    pub epoch: Option<i32>,
    pub assignor: String,
    pub members: Vec<DescribedMember>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DescribedMember {
    pub id: String,
    pub client_id: String,
    pub epoch: Option<i32>,
    /// What it has.
    pub assigned: Vec<(String, PartitionIndex)>,
    /// What it is to have.
    pub target: Vec<(String, PartitionIndex)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FoundOffset {
    pub offset: Offset,
    /// Of the record, where a record was looked for.
    pub timestamp: Option<Timestamp>,
    pub leader_epoch: Option<LeaderEpoch>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SessionFetched {
    /// 0: the broker remembers nothing.
    pub session: i32,
    /// Those of the session that there is news of.
    pub partitions: Vec<SessionRecords>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SessionRecords {
    /// Empty where the id says which topic it is.
    pub topic: String,
    pub topic_id: TopicId,
    pub partition: PartitionIndex,
    pub error: Option<ClientError>,
    pub high_watermark: Offset,
    pub last_stable_offset: Offset,
    pub log_start: Offset,
    /// Where transactions begin that were aborted, and whose they are. Only told to who reads what is committed.
    pub aborted: Vec<(Offset, ProducerId)>,
    /// Batches as they lie in the log, not looked at. The last one may be torn.
    pub records: Bytes,
    /// Who is nearer to the reader, and serves it from now on; then there are no records (KIP-392).
    pub preferred: Option<BrokerId>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fetched {
    /// Records before it may be read.
    pub high_watermark: Offset,
    pub last_stable_offset: Offset,
    /// -1 where the broker's version does not tell it.
    pub log_start: Offset,
    /// As they lie in the log, CRC checked; `Batch::records` gives the records. The first may begin before the offset
    /// asked.
    pub batches: Vec<Batch>,
}

impl Fetched {
    /// Where a reader that asked from `from` on goes on. What it read may be nothing but markers of transactions.
    pub fn next_offset(&self, from: Offset) -> Offset {
        self.batches.last().map_or(from, |last| last.header().last_offset().saturating_add(1))
    }
}
