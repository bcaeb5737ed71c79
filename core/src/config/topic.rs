//! What one topic can be told (`org.apache.kafka.common.config.TopicConfig`).

use std::time::Duration;

use super::{
    BrokerConfig,
    batch::{CleanupPolicy, CompressionType, TimestampType},
    configs,
    throttled::ThrottledReplicas,
    value::{Limit, Ratio, positive, record_size, within},
};

/// The topic that groups and their offsets are kept in.
pub const OFFSETS_TOPIC: &str = "__consumer_offsets";
/// And the one of transactions.
pub const TRANSACTIONS_TOPIC: &str = "__transaction_state";

pub const TOPIC_NAME_BYTES_MAX: usize = 249;

/// Kafka's rule for the names of topics and of static members (`Topic.validate`): one to 249 of ASCII letters, digits, `.`, `_` and `-`,
/// but not `.` or `..`.
///
/// # Errors
/// Kafka's words.
pub fn check_name(name: &str) -> Result<(), String> {
    let is_legal = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'.' | b'_' | b'-');
    Err(match name {
        "" => "the empty string is not allowed".to_owned(),
        "." | ".." => format!("'{name}' is not allowed"),
        _ if name.len() > TOPIC_NAME_BYTES_MAX => {
            format!("the length of '{name}' is longer than the max allowed length {TOPIC_NAME_BYTES_MAX}")
        }
        _ if name.bytes().all(is_legal) => return Ok(()),
        _ => format!("'{name}' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'"),
    })
}

/// Whether brokers alone write to the topic (`Topic.isInternal`).
pub fn is_internal(topic: &str) -> bool {
    matches!(topic, OFFSETS_TOPIC | TRANSACTIONS_TOPIC)
}

configs! { TopicConfig;
    /// Whether old records go by retention (`delete`), or all but the last of each key do (`compact`).
    cleanup_policy: CleanupPolicy = "cleanup.policy", true, "delete";
    /// Of a compacted log: so much of it must be new before it is compacted again.
    dirty_ratio_min: Ratio = "min.cleanable.dirty.ratio", true, "0.5";
    /// Records stay for so long before compaction may take them.
    compaction_lag_min: Duration = "min.compaction.lag.ms", true, "0";
    /// After so long a log is compacted, however little of it is new.
    compaction_lag_max: Duration = "max.compaction.lag.ms", true, "9223372036854775807", positive;
    /// How long records without a value are kept for readers to see that their key is gone.
    delete_retention: Duration = "delete.retention.ms", true, "86400000";
    /// How much of the log is kept: up to this many bytes per partition, whole segments at a time.
    retention_bytes: Limit = "retention.bytes", true, "-1";
    /// How long records are kept, by the largest timestamp of their segment.
    retention: Limit<-1> = "retention.ms", true, "604800000";
    /// Size at which the active segment is sealed and a new one begins.
    segment_bytes: u32 = "segment.bytes", true, "1073741824", positive;
    /// Age at which the active segment is sealed even when it is not full.
    segment_age: Duration = "segment.ms", true, "604800000", positive;
    /// Up to so much is taken off `segment.ms` for each segment, so that not all partitions roll at once.
    segment_jitter: Duration = "segment.jitter.ms", true, "0";
    /// Size of an index at which its segment is sealed.
    segment_index_bytes: i32 = "segment.index.bytes", true, "10485760", |bytes| within((*bytes).into(), 4, i64::MAX);
    /// Largest record batch that is taken, after compression.
    message_bytes_max: u32 = "max.message.bytes", true, "1048588";
    /// Largest record that is taken in a compressed batch, before compression.
    compressed_record_bytes_max: u32 = "max.decompressed.message.bytes", true, "2147483639", record_size;
    /// Records appended before a flush. 1 means: acknowledge only what is synced.
    flush_messages: u64 = "flush.messages", true, "9223372036854775807", positive;
    /// Replicas that must hold a record before `acks=all` is answered.
    min_in_sync_replicas: u32 = "min.insync.replicas", true, "1", positive;
    /// Whether a replica that is not in sync may lead where no other can: what only the others had is lost.
    unclean_leader_election: bool = "unclean.leader.election.enable", true, "false";
    /// The codec that batches are stored with; `producer` keeps what was sent.
    compression_type: CompressionType = "compression.type", true, "producer";
    /// Whether a record keeps its producer's time or gets the time of its append.
    timestamp_type: TimestampType = "message.timestamp.type", true, "CreateTime";
    /// How far a producer's time may lie behind the broker's.
    timestamp_before_max: Duration = "message.timestamp.before.max.ms", true, "9223372036854775807";
    /// How far a producer's time may lie ahead of the broker's.
    timestamp_after_max: Duration = "message.timestamp.after.max.ms", true, "3600000";
    /// Whose leaders, as `partition:broker`, send no faster than `leader.replication.throttled.rate` to replicas not in sync.
    leader_throttled: ThrottledReplicas = "leader.replication.throttled.replicas", true, "";
    /// Which replicas, as `partition:broker`, fetch no faster than `follower.replication.throttled.rate` until they are in sync.
    follower_throttled: ThrottledReplicas = "follower.replication.throttled.replicas", true, "";
}

/// Topic configs and the broker's configs that stand in for them (`ServerTopicConfigSynonyms`). Throttles have none.
const SYNONYMS: [(&str, &str); 20] = [
    ("cleanup.policy", "log.cleanup.policy"),
    ("min.cleanable.dirty.ratio", "log.cleaner.min.cleanable.ratio"),
    ("min.compaction.lag.ms", "log.cleaner.min.compaction.lag.ms"),
    ("max.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms"),
    ("delete.retention.ms", "log.cleaner.delete.retention.ms"),
    ("retention.bytes", "log.retention.bytes"),
    ("retention.ms", "log.retention.ms"),
    ("segment.bytes", "log.segment.bytes"),
    ("segment.ms", "log.roll.ms"),
    ("segment.jitter.ms", "log.roll.jitter.ms"),
    ("segment.index.bytes", "log.index.size.max.bytes"),
    ("max.message.bytes", "message.max.bytes"),
    ("max.decompressed.message.bytes", "max.decompressed.message.bytes"),
    ("flush.messages", "log.flush.interval.messages"),
    ("min.insync.replicas", "min.insync.replicas"),
    ("unclean.leader.election.enable", "unclean.leader.election.enable"),
    ("compression.type", "compression.type"),
    ("message.timestamp.type", "log.message.timestamp.type"),
    ("message.timestamp.before.max.ms", "log.message.timestamp.before.max.ms"),
    ("message.timestamp.after.max.ms", "log.message.timestamp.after.max.ms"),
];

impl TopicConfig {
    /// The broker's config that a topic goes by where it does not set `name` itself.
    pub fn synonym(name: &str) -> Option<&'static str> {
        SYNONYMS.iter().find(|(topic, _)| *topic == name).map(|(_, broker)| *broker)
    }

    /// What a topic without configs of its own goes by.
    pub fn of_broker(broker: &BrokerConfig) -> Self {
        let mut config = Self::default();
        for (name, synonym) in SYNONYMS {
            let value = broker.get(synonym).expect("the table names rows of the broker");
            config.set(name, &value).expect("both rows take the same values");
        }
        config
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_negative_number_is_told_the_least_that_is_taken_and_changes_nothing() {
        let mut config = TopicConfig::default();
        for (name, least) in [("segment.ms", 1), ("delete.retention.ms", 0), ("retention.ms", -1)] {
            let refused = config.set(name, "-2").unwrap_err();
            assert_eq!(refused.to_string(), format!("{name}: Value must be at least {least}"));
        }
        assert_eq!(config, TopicConfig::default());
    }

    #[test]
    fn any_negative_retention_of_a_broker_is_no_limit_to_its_topics() {
        let mut broker = BrokerConfig::default();
        for name in ["log.retention.ms", "log.retention.bytes"] {
            broker.set(name, "-2").unwrap();
        }
        let config = TopicConfig::of_broker(&broker);
        assert_eq!((config.retention.0, config.retention_bytes.0), (None, None));
    }

    #[test]
    fn every_row_has_its_synonym_and_the_same_default() {
        let rows = TopicConfig::ROWS.iter().filter(|row| !row.name.ends_with("throttled.replicas"));
        assert_eq!(SYNONYMS.len(), rows.clone().count());
        for row in rows {
            let synonym = TopicConfig::synonym(row.name).and_then(BrokerConfig::row).expect(row.name);
            assert_eq!((row.default, row.kind), (synonym.default, synonym.kind), "{}", row.name);
        }
        assert_eq!(TopicConfig::of_broker(&BrokerConfig::default()), TopicConfig::default());
    }
}
