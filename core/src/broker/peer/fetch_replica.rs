//! Fetch (key 1) as a follower asks its leader. The leader answers it in `broker/api/fetch.rs`, as it answers anybody.
//!
//! Behaviour
//! - All partitions that follow one leader travel in one request, in a session (KIP-227), by topic id.
//! - Where the logs part the answer says so (KIP-595), and carries no records.
//!
//! Versions
//! - The latest, which all members are taken to speak.
//!
//! Differs from Kafka
//! - One that leaves out throttled partitions waits only until they may be asked for again.

use kafka_wire::{
    FetchRequest, FetchResponse,
    fetch_request::{FetchPartition, FetchTopic, ForgottenTopic},
    fetch_response::PartitionData,
};
use kafka_wire_core::Uuid;

use super::error;
use crate::{
    config::REPLICA_FETCH_WAIT_MS,
    error::ErrorCode,
    ids::*,
    replica::{Fetched, ReplicaFetch, ReplicaFetched, fetch_session::FetchPosition},
};

/// `replica.fetch.min.bytes`, `replica.fetch.response.max.bytes`.
const BYTES_MIN: i32 = 1;
const BYTES_MAX: i32 = 10 * 1024 * 1024;

/// Who fetches, by which registration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FetchingReplica {
    pub broker: BrokerId,
    pub broker_epoch: BrokerEpoch,
}

pub(super) fn request(fetch: &ReplicaFetch, replica: FetchingReplica) -> FetchRequest {
    let mut request = FetchRequest::default();
    request.replica_state.replica_id = replica.broker.0;
    request.replica_state.replica_epoch = replica.broker_epoch;
    let wait = fetch.wait_max.map_or(i32::MAX, |span| span.as_millis() as i32 + 1).min(REPLICA_FETCH_WAIT_MS);
    (request.max_wait_ms, request.min_bytes, request.max_bytes) = (wait, BYTES_MIN, BYTES_MAX);
    (request.session_id, request.session_epoch) = (fetch.session, fetch.session_epoch);
    for (id, position) in &fetch.named {
        let topic_id = Uuid::from_bytes(id.topic.0);
        if request.topics.last().is_none_or(|topic| topic.topic_id != topic_id) {
            let mut topic = FetchTopic::default();
            topic.topic_id = topic_id;
            request.topics.push(topic);
        }
        if let Some(topic) = request.topics.last_mut() {
            topic.partitions.push(asked(id.partition, position));
        }
    }
    for id in &fetch.forgotten {
        let mut topic = ForgottenTopic::default();
        (topic.topic_id, topic.partitions) = (Uuid::from_bytes(id.topic.0), vec![id.partition]);
        request.forgotten_topics_data.push(topic);
    }
    request
}

fn asked(partition: PartitionIndex, position: &FetchPosition) -> FetchPartition {
    let mut asked = FetchPartition::default();
    (asked.partition, asked.partition_max_bytes) = (partition, position.bytes_max);
    (asked.fetch_offset, asked.log_start_offset) = (position.offset, position.log_start);
    asked.current_leader_epoch = position.current_leader_epoch;
    asked.last_fetched_epoch = position.last_fetched_epoch;
    asked.high_watermark = position.high_watermark;
    asked
}

/// # Errors
/// What the leader says of the request as a whole.
pub(super) fn answer(response: FetchResponse) -> Result<ReplicaFetched, ErrorCode> {
    error(response.error_code).map_or(Ok(()), Err)?;
    let mut fetched = ReplicaFetched { session: response.session_id, partitions: Vec::new() };
    for topic in response.responses {
        let topic_id = TopicId(topic.topic_id.to_bytes());
        fetched.partitions.extend(topic.partitions.into_iter().map(|told| {
            let id = TopicPartition { topic: topic_id, partition: told.partition_index };
            (id, fetched_of(told))
        }));
    }
    Ok(fetched)
}

fn fetched_of(told: PartitionData) -> Fetched {
    let diverging = &told.diverging_epoch;
    Fetched {
        error: error(told.error_code),
        high_watermark: told.high_watermark,
        log_start: told.log_start_offset,
        diverging: (diverging.epoch >= 0 && diverging.end_offset >= 0)
            .then_some((diverging.epoch, diverging.end_offset)),
        records: told.records.unwrap_or_default(),
    }
}
