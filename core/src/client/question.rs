//! What may be asked of a cluster.

use std::time::Duration;

pub use super::producer::{Addition, Content, ProducerRecord};
pub use crate::config::producer::Acks;

use bytes::Bytes;

use super::{
    consumer::{NamedPartition, Position},
    reply::GroupType,
};

use crate::{config::consumer::IsolationLevel, ids::*, record::Compression, time::Timestamp};

/// One thing asked of a client. Given by the application, rises, never used again.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct CallId(pub u64);

/// Each is one of Kafka's APIs, and is asked again after an error that may pass until its time is over.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Question {
    /// Brokers, and the topics named, or all. With `create` a broker that may makes the missing ones, and the answer
    /// waits for them; without it they come with their error.
    Metadata {
        topics: Option<Vec<String>>,
        create: bool,
    },
    CreateTopics {
        topics: Vec<NewTopic>,
        validate_only: bool,
    },
    DeleteTopics {
        topics: Vec<String>,
    },
    /// `names`: only these; none of them missing is an error.
    DescribeConfigs {
        resource: ConfigResource,
        names: Option<Vec<String>>,
    },
    IncrementalAlterConfigs {
        resource: ConfigResource,
        edits: Vec<ConfigEdit>,
        validate_only: bool,
    },
    DescribeCluster,
    /// Groups that the broker coordinates.
    ListGroups {
        broker: BrokerId,
    },
    /// By which of two APIs groups are described is for their `kind` to say. The first error of any is that of all.
    DescribeGroups {
        coordinator: BrokerId,
        groups: Vec<String>,
        kind: GroupType,
    },
    /// OffsetFetch of all that each of the groups has an offset of (KIP-709). The first error of any is that of all.
    GroupOffsets {
        coordinator: BrokerId,
        groups: Vec<String>,
    },
    ListOffsets {
        topic: String,
        partition: PartitionIndex,
        at: OffsetAt,
    },
    /// Everything before the offset goes; -1: before the high watermark.
    DeleteRecords {
        topic: String,
        partition: PartitionIndex,
        before: Offset,
    },
    Produce(NewRecords),
    /// Answered when all records are that were sent before. Nothing waits for more records meanwhile.
    Flush,
    /// What the producer is up to. Answered at once, by itself.
    Pipeline,
    /// As `Flush`; what is not answered by then is given up, and no record is taken any more.
    Close {
        within: Duration,
    },
    Fetch(FetchFrom),
    /// Of all that is read from one broker. Asked once, as what is asked of a coordinator.
    SessionFetch(SessionFetch),
    /// ListOffsets of all that a reader wants to know of one broker. Asked once, like its fetches.
    LeaderOffsets {
        broker: BrokerId,
        partitions: Vec<Led<OffsetAt>>,
    },
    /// Where the last epoch up to the one that is asked ends in the broker's logs. Asked once.
    OffsetForLeaderEpoch {
        broker: BrokerId,
        partitions: Vec<Led<LeaderEpoch>>,
    },
    /// Which broker coordinates the group.
    FindCoordinator {
        group: String,
    },
    /// A member says that it is there (KIP-848). What is asked of a coordinator is asked once: its errors are for who
    /// knows what the member has.
    ConsumerGroupHeartbeat {
        coordinator: BrokerId,
        beat: MemberBeat,
    },
    /// A member of the classic protocol joins its group's next generation. Answered when all have.
    JoinGroup {
        coordinator: BrokerId,
        member: GroupMember,
        joining: Joining,
    },
    SyncGroup {
        coordinator: BrokerId,
        member: GroupMember,
        syncing: Syncing,
    },
    /// It is there. Without an answer `within` the time its coordinator has to be looked for.
    Heartbeat {
        coordinator: BrokerId,
        member: GroupMember,
        within: Duration,
    },
    LeaveGroup {
        coordinator: BrokerId,
        member: GroupMember,
    },
    OffsetCommit {
        coordinator: BrokerId,
        member: GroupMember,
        offsets: Vec<PartitionOffset>,
    },
    /// UNSTABLE_OFFSET_COMMIT while an open transaction may change one, which who reads from there has to wait for (KIP-447).
    OffsetFetch {
        coordinator: BrokerId,
        member: GroupMember,
        partitions: Vec<NamedPartition>,
    },
    /// The producer takes its `transactional.id`: whoever had it can do no more, and what he left open is aborted.
    InitTransactions,
    /// What is sent from here on counts as a whole, or not at all.
    BeginTransaction,
    /// Only of a client that `is_before_kip_890`: brokers do it for all others.
    AddToTransaction(Addition),
    /// Up to where a group has read, which counts with what is sent.
    SendOffsetsToTransaction {
        member: GroupMember,
        offsets: Vec<PartitionOffset>,
    },
    EndTransaction {
        is_committed: bool,
    },
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct GroupMember {
    pub group: String,
    pub id: String,
    /// 0: it joins; -1: it leaves, or is none; -2: it leaves to come back. In the classic protocol, its generation.
    pub epoch: i32,
    /// `group.instance.id`, of a static member.
    pub instance: Option<String>,
}

/// How a member of the classic protocol can read with others.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Joining {
    /// After this without a heartbeat it is no member any more.
    pub session_timeout: Duration,
    /// The others wait so long for it to join again.
    pub rebalance_timeout: Duration,
    /// Ways to assign partitions, the best first, and what each has to know of the member.
    pub protocols: Vec<(&'static str, Bytes)>,
}

/// A member asks what it is to read.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Syncing {
    /// How partitions are assigned in this generation.
    pub protocol: &'static str,
    /// What each member is to read, by the word of who leads. None of anybody else.
    pub assignments: Vec<(String, Bytes)>,
}

/// All that a member is.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MemberBeat {
    pub member: GroupMember,
    pub topics: Vec<String>,
    /// Of topics that it wants too (RE2).
    pub regex: Option<String>,
    /// Who is to assign partitions. `None`: whoever the coordinator likes best.
    pub assignor: Option<String>,
    pub rebalance_timeout: Duration,
    pub owned: Vec<TopicPartition>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PartitionOffset {
    pub topic: String,
    /// Zero: whichever topic has the name.
    pub topic_id: TopicId,
    pub partition: PartitionIndex,
    /// Of the next record to be read.
    pub offset: Offset,
    /// Of the last record that was.
    pub leader_epoch: Option<LeaderEpoch>,
    /// Whatever the application wants to remember.
    pub metadata: String,
}

impl PartitionOffset {
    pub fn new(topic: String, partition: PartitionIndex, offset: Offset) -> Self {
        Self { topic, topic_id: TopicId::ZERO, partition, offset, leader_epoch: None, metadata: String::new() }
    }

    pub fn of(of: &NamedPartition, position: Position) -> Self {
        let Position { offset, epoch: leader_epoch } = position;
        Self { leader_epoch, ..Self::new(of.topic.to_string(), of.partition, offset) }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NewTopic {
    pub name: String,
    /// `None`: as the cluster is set.
    pub partitions: Option<i32>,
    /// `None`: as the cluster is set.
    pub replication_factor: Option<i16>,
    /// The replicas of each partition, its preferred leader first, in place of both counts. Empty: the controller places them.
    pub assignments: Vec<Vec<BrokerId>>,
    pub configs: Vec<(String, String)>,
}

/// Whose configs.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ConfigResource {
    Topic(String),
    Broker(BrokerId),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConfigEdit {
    pub name: String,
    pub operation: ConfigOperation,
}

/// `AlterConfigOp.OpType`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ConfigOperation {
    Set(String),
    /// Back to what lies under it.
    Delete,
    /// To and from a list.
    Append(String),
    Subtract(String),
}

/// Which offset (`OffsetSpec`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OffsetAt {
    Earliest,
    /// The high watermark: of the next record.
    Latest,
    /// Of the first record that may be of a transaction that is not over, else as `Latest`.
    LastStable,
    /// Of the record with the largest timestamp.
    MaxTimestamp,
    /// Of the first record that is as late or later.
    Time(Timestamp),
}

/// What a broker is asked of a partition that it is taken to lead. A question names each once, in order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Led<T> {
    pub of: NamedPartition,
    /// No leader of another epoch is to answer.
    pub leader_epoch: LeaderEpoch,
    pub asked: T,
}

/// Records for any topics and partitions. Each is answered for itself.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NewRecords {
    pub records: Vec<ProducerRecord>,
    /// `None`: as the producer is set.
    pub acks: Option<Acks>,
    /// `None`: as the producer is set.
    pub compression: Option<Compression>,
}

/// What is said in a fetch session (KIP-227).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SessionFetch {
    pub broker: BrokerId,
    /// 0: there is none yet.
    pub session: i32,
    /// 0: all is said, and a session begins.
    pub epoch: i32,
    /// What is new or is to be read from elsewhere.
    pub partitions: Vec<SessionPartition>,
    pub forgotten: Vec<SessionPartition>,
    /// Partitions of the whole session.
    pub of_session: u32,
    pub bytes_min: u32,
    pub bytes_max: u32,
    pub partition_bytes_max: u32,
    pub wait: Duration,
    pub isolation: IsolationLevel,
    /// Where the reader stands: a replica that stands there may be better to read from. Empty: anywhere.
    pub rack: String,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SessionPartition {
    pub topic: String,
    pub topic_id: TopicId,
    pub partition: PartitionIndex,
    pub offset: Offset,
    /// Whose log it is to be read from.
    pub leader_epoch: LeaderEpoch,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FetchFrom {
    pub topic: String,
    pub partition: PartitionIndex,
    /// The answer begins with the batch that holds it.
    pub offset: Offset,
    /// Whole batches up to this size; the first one whatever its size.
    pub bytes_max: u32,
    /// The broker waits for so many.
    pub bytes_min: u32,
    /// But no longer than this.
    pub wait: Duration,
}

impl FetchFrom {
    /// With the Java consumer's `max.partition.fetch.bytes`, `fetch.min.bytes` and `fetch.max.wait.ms`.
    pub fn new(topic: &str, partition: PartitionIndex, offset: Offset) -> Self {
        Self {
            topic: topic.to_owned(),
            partition,
            offset,
            bytes_max: 1024 * 1024,
            bytes_min: 1,
            wait: Duration::from_millis(500),
        }
    }
}
