//! What one broker can be told (`kafka.server.KafkaConfig`).

use std::time::Duration;

use super::{
    batch::{CleanupPolicy, CompressionType, TimestampType},
    configs,
    group::MigrationPolicy,
    value::{Limit, Ratio, ReplicaSelector, positive, record_size, within},
};
use crate::time::long_millis;

/// `replica.fetch.wait.max.ms`, which cannot be set here.
pub const REPLICA_FETCH_WAIT_MS: i32 = 500;

configs! { BrokerConfig;
    /// Processors: each owns some connections and a response queue.
    network_threads: u32 = "num.network.threads", true, "3", |count| within((*count).into(), 1, 1_000);
    /// Handler slots: how many requests may be worked on at once.
    io_threads: u32 = "num.io.threads", true, "8", |count| within((*count).into(), 1, 10_000);
    /// Requests that may wait in the request queue before reading stops.
    queued_requests_max: u32 = "queued.max.requests", false, "500", positive;
    /// Largest frame that is read.
    request_bytes_max: u32 = "socket.request.max.bytes", false, "104857600", positive;
    /// A connection silent for this many milliseconds is closed.
    connection_idle_max: Limit = "connections.max.idle.ms", false, "600000";
    /// Partitions of a topic that is created without saying how many.
    partitions_default: i32 = "num.partitions", false, "1", positive;
    /// Replicas of a topic that is created without saying how many.
    replication_factor_default: i32 = "default.replication.factor", false, "1", |factor| within((*factor).into(), 1, i16::MAX.into());
    /// Whether asking for a missing topic creates it.
    auto_create_topics: bool = "auto.create.topics.enable", false, "true";
    /// Whether topics can be deleted.
    delete_topics: bool = "delete.topic.enable", false, "true";
    /// No answer to a Fetch carries more, but for one batch.
    fetch_bytes_max: u32 = "fetch.max.bytes", false, "57671680", |bytes| within((*bytes).into(), 1_024, i64::MAX);
    /// Of topics that do not set `cleanup.policy`.
    cleanup_policy: CleanupPolicy = "log.cleanup.policy", true, "delete";
    /// Of topics that do not set `min.cleanable.dirty.ratio`.
    dirty_ratio_min: Ratio = "log.cleaner.min.cleanable.ratio", true, "0.5";
    /// Of topics that do not set `min.compaction.lag.ms`.
    compaction_lag_min: Duration = "log.cleaner.min.compaction.lag.ms", true, "0";
    /// Of topics that do not set `max.compaction.lag.ms`.
    compaction_lag_max: Duration = "log.cleaner.max.compaction.lag.ms", true, "9223372036854775807", positive;
    /// Of topics that do not set `delete.retention.ms`.
    delete_retention: Duration = "log.cleaner.delete.retention.ms", true, "86400000";
    /// How often logs are looked for that are worth compacting, while there are none.
    cleaner_backoff: Duration = "log.cleaner.backoff.ms", true, "15000";
    /// Memory for the keys of the log that is being compacted. Where they need more it is done in parts.
    cleaner_keys_bytes_max: u64 = "log.cleaner.dedupe.buffer.size", true, "134217728";
    /// Of topics that do not set `retention.bytes`.
    retention_bytes: Limit = "log.retention.bytes", true, "-1";
    /// Of topics that do not set `retention.ms`. In Kafka `log.retention.minutes` and `.hours` stand behind it.
    retention: Limit = "log.retention.ms", true, "604800000";
    /// How often logs are looked through for segments that are kept no longer.
    retention_check: Duration = "log.retention.check.interval.ms", false, "300000", positive;
    /// Of topics that do not set `segment.bytes`.
    segment_bytes: u32 = "log.segment.bytes", true, "1073741824", positive;
    /// Of topics that do not set `segment.ms`. In Kafka `log.roll.hours` stands behind it.
    segment_age: Duration = "log.roll.ms", true, "604800000", positive;
    /// Of topics that do not set `segment.jitter.ms`. In Kafka `log.roll.jitter.hours` stands behind it.
    segment_jitter: Duration = "log.roll.jitter.ms", true, "0";
    /// Of topics that do not set `segment.index.bytes`.
    segment_index_bytes: i32 = "log.index.size.max.bytes", true, "10485760", |bytes| within((*bytes).into(), 4, i64::MAX);
    /// Of topics that do not set `max.message.bytes`.
    message_bytes_max: u32 = "message.max.bytes", true, "1048588";
    /// Of topics that do not set their own.
    compressed_record_bytes_max: u32 = "max.decompressed.message.bytes", true, "2147483639", record_size;
    /// Of topics that do not set `flush.messages`.
    flush_messages: u64 = "log.flush.interval.messages", true, "9223372036854775807", positive;
    /// Of topics that do not set their own.
    min_in_sync_replicas: u32 = "min.insync.replicas", true, "1", positive;
    /// A replica that has not had everything for so long is not in sync. No less than its fetch may wait.
    replica_lag_max: Duration = "replica.lag.time.max.ms", false, "30000", |lag| within(long_millis(*lag), REPLICA_FETCH_WAIT_MS.into(), i64::MAX);
    /// So much of one partition is fetched of its leader at a time, or else one batch.
    replica_fetch_bytes_max: u32 = "replica.fetch.max.bytes", false, "1048576";
    /// Bytes per second to throttled replicas that are not in sync (`leader.replication.throttled.replicas` of their topic).
    leader_throttled_rate: u64 = "leader.replication.throttled.rate", true, "9223372036854775807";
    /// And from their leaders (`follower.replication.throttled.replicas`).
    follower_throttled_rate: u64 = "follower.replication.throttled.rate", true, "9223372036854775807";
    /// In milliseconds: a broker that the controller does not hear of for so long is fenced, and leads nothing.
    broker_session_timeout: u32 = "broker.session.timeout.ms", false, "9000", positive;
    /// In milliseconds: how often a broker tells the controller that it is there.
    broker_heartbeat_interval: u32 = "broker.heartbeat.interval.ms", false, "2000", positive;
    /// Where this broker stands: replicas are spread over racks, and consumers may read from their own.
    rack: String = "broker.rack", false, "";
    /// Whom of the replicas a leader sends a consumer to that says where it stands (`client.rack`).
    replica_selector: ReplicaSelector = "replica.selector.class", false, "";
    /// Of topics that do not set their own.
    unclean_leader_election: bool = "unclean.leader.election.enable", true, "false";
    /// Whether the controller gives partitions back to their preferred leaders by itself.
    auto_leader_rebalance: bool = "auto.leader.rebalance.enable", false, "true";
    /// How often it does.
    leader_imbalance_check_seconds: u64 = "leader.imbalance.check.interval.seconds", false, "300", positive;
    /// Of topics that do not set their own.
    compression_type: CompressionType = "compression.type", true, "producer";
    /// Of topics that do not set `message.timestamp.type`.
    timestamp_type: TimestampType = "log.message.timestamp.type", true, "CreateTime";
    /// Of topics that do not set `message.timestamp.before.max.ms`.
    timestamp_before_max: Duration = "log.message.timestamp.before.max.ms", true, "9223372036854775807";
    /// Of topics that do not set `message.timestamp.after.max.ms`.
    timestamp_after_max: Duration = "log.message.timestamp.after.max.ms", true, "3600000";
    /// Partitions of `__consumer_offsets`: as many coordinators share the groups.
    offsets_partitions: i32 = "offsets.topic.num.partitions", false, "50", positive;
    /// Replicas of `__consumer_offsets`, unless the cluster is one of fewer brokers.
    offsets_replication_factor: i16 = "offsets.topic.replication.factor", false, "3", positive;
    /// `segment.bytes` of `__consumer_offsets`.
    offsets_segment_bytes: u32 = "offsets.topic.segment.bytes", false, "104857600", positive;
    /// How long a group's offsets are kept once it has no members, or does not read their topic any more.
    offsets_retention_minutes: u32 = "offsets.retention.minutes", false, "10080", positive;
    /// How often offsets that are kept for too long are looked for.
    offsets_retention_check: Duration = "offsets.retention.check.interval.ms", false, "600000", positive;
    /// What a client may keep with an offset.
    offset_metadata_bytes_max: u32 = "offset.metadata.max.bytes", false, "4096";
    /// In milliseconds, as those below: members may not ask to be given up sooner.
    group_session_timeout_min: u32 = "group.min.session.timeout.ms", false, "6000";
    /// Nor later.
    group_session_timeout_max: u32 = "group.max.session.timeout.ms", false, "1800000";
    /// How long the first member of an empty group waits for others.
    group_initial_rebalance_delay: u32 = "group.initial.rebalance.delay.ms", false, "3000";
    /// A member of the consumer protocol that is silent for so long is one no more.
    consumer_session_timeout: u32 = "group.consumer.session.timeout.ms", false, "45000", positive;
    /// The least that a group may set as its own `consumer.session.timeout.ms`.
    consumer_session_timeout_min: u32 = "group.consumer.min.session.timeout.ms", false, "45000", positive;
    /// And the most.
    consumer_session_timeout_max: u32 = "group.consumer.max.session.timeout.ms", false, "60000", positive;
    /// How often such a member is to be heard of, which is when it learns what it is to read.
    consumer_heartbeat_interval: u32 = "group.consumer.heartbeat.interval.ms", false, "5000", positive;
    /// The least that a group may set as its own `consumer.heartbeat.interval.ms`.
    consumer_heartbeat_interval_min: u32 = "group.consumer.min.heartbeat.interval.ms", false, "5000", positive;
    /// And the most.
    consumer_heartbeat_interval_max: u32 = "group.consumer.max.heartbeat.interval.ms", false, "15000", positive;
    /// Which way a group that has members may go between the classic protocol and the consumer protocol.
    migration_policy: MigrationPolicy = "group.consumer.migration.policy", false, "bidirectional";
    /// Members of one group of the consumer protocol.
    consumer_members_max: u32 = "group.consumer.max.size", false, "2147483647", positive;
    /// Members of one classic group.
    group_members_max: u32 = "group.max.size", false, "2147483647", positive;
    /// Partitions of `__transaction_state`: as many coordinators share the transactional ids.
    transactions_partitions: i32 = "transaction.state.log.num.partitions", false, "50", positive;
    /// Replicas of `__transaction_state`, unless the cluster is one of fewer brokers.
    transactions_replication_factor: i16 = "transaction.state.log.replication.factor", false, "3", positive;
    /// `min.insync.replicas` of `__transaction_state`, as far as it has replicas.
    transactions_min_in_sync: u32 = "transaction.state.log.min.isr", false, "2", positive;
    /// `segment.bytes` of `__transaction_state`.
    transactions_segment_bytes: u32 = "transaction.state.log.segment.bytes", false, "104857600", positive;
    /// In milliseconds: no producer may keep a transaction open for longer.
    transaction_timeout_max: u32 = "transaction.max.timeout.ms", false, "900000", positive;
    /// In milliseconds, as those below: how often transactions that are open for too long are looked for.
    transaction_timeout_check: u32 = "transaction.abort.timed.out.transaction.cleanup.interval.ms", false, "10000", positive;
    /// How long a transactional id is remembered that nobody uses.
    transactional_id_expiration: u32 = "transactional.id.expiration.ms", false, "604800000", positive;
    /// How often such ids are looked for.
    transactional_id_expiration_check: u32 = "transaction.remove.expired.transaction.cleanup.interval.ms", false, "3600000", positive;
}
