//! Fetch of all partitions that are read from one broker, in a session (KIP-227): only what has changed since the last
//! request is said, and only what is news is answered.

use kafka_wire::{
    FetchRequest, FetchResponse,
    fetch_request::{FetchPartition, FetchTopic, ForgottenTopic},
    fetch_response::PartitionData,
};
use kafka_wire_core::{StrBytes, Uuid};

use crate::{
    client::{
        ClientError,
        message::{Answer, Head},
        question::{SessionFetch, SessionPartition},
        reply::{SessionFetched, SessionRecords},
    },
    effect::Frame,
    ids::{BrokerId, TopicId},
    time,
};

/// Partitions of an answer beyond those of the session: a broker that sends no more than empty ones would
/// cost many times its bytes.
const ELEMENTS_SPARE: usize = 4096;

pub(in crate::client) fn request(head: Head<'_>, fetch: &SessionFetch) -> Result<Frame, ClientError> {
    let number = |bytes: u32| bytes.min(i32::MAX as u32) as i32;
    let mut request = FetchRequest::default();
    request.max_wait_ms = time::millis(fetch.wait);
    request.min_bytes = number(fetch.bytes_min);
    request.max_bytes = number(fetch.bytes_max);
    request.isolation_level = fetch.isolation as i8;
    if head.version >= 7 {
        (request.session_id, request.session_epoch) = (fetch.session, fetch.epoch);
    }
    if head.version >= 11 {
        request.rack_id = StrBytes::from(fetch.rack.as_str());
    }
    let says_ids = head.version >= 13;
    for (of, partitions) in by_topic(&fetch.partitions) {
        let mut topic = FetchTopic::default();
        match says_ids {
            true => topic.topic_id = Uuid::from_bytes(of.topic_id.0),
            false => topic.topic = StrBytes::from(of.topic.as_str()),
        }
        let partitions = partitions.iter().map(|asked| {
            let mut partition = FetchPartition::default();
            (partition.partition, partition.fetch_offset) = (asked.partition, asked.offset);
            partition.partition_max_bytes = number(fetch.partition_bytes_max);
            if head.version >= 9 {
                partition.current_leader_epoch = asked.leader_epoch;
            }
            partition
        });
        topic.partitions = partitions.collect();
        request.topics.push(topic);
    }
    if head.version >= 7 {
        for (of, partitions) in by_topic(&fetch.forgotten) {
            let mut topic = ForgottenTopic::default();
            match says_ids {
                true => topic.topic_id = Uuid::from_bytes(of.topic_id.0),
                false => topic.topic = StrBytes::from(of.topic.as_str()),
            }
            topic.partitions = partitions.iter().map(|partition| partition.partition).collect();
            request.forgotten_topics_data.push(topic);
        }
    }
    head.frame(&request)
}

/// Each run of one topic's partitions, with its first. Their order is kept: it is the one in which the answer is filled (KIP-74).
fn by_topic(partitions: &[SessionPartition]) -> impl Iterator<Item = (&SessionPartition, &[SessionPartition])> {
    partitions.chunk_by(|one, other| one.topic == other.topic).filter_map(|run| Some((run.first()?, run)))
}

pub(in crate::client) fn read(answer: &Answer, fetch: &SessionFetch) -> Result<SessionFetched, ClientError> {
    let told: FetchResponse = answer.decode_within(fetch.of_session as usize + ELEMENTS_SPARE)?;
    if let Some(error) = ClientError::from_answer(told.error_code, None) {
        return Err(error);
    }
    let mut partitions = Vec::new();
    for topic in told.responses {
        let (name, id) = (topic.topic.to_string(), TopicId(topic.topic_id.to_bytes()));
        partitions.extend(topic.partitions.into_iter().map(|partition| records(&name, id, partition)));
    }
    Ok(SessionFetched { session: told.session_id, partitions })
}

fn records(topic: &str, topic_id: TopicId, told: PartitionData) -> SessionRecords {
    let aborted = told.aborted_transactions.unwrap_or_default();
    SessionRecords {
        topic: topic.to_owned(),
        topic_id,
        partition: told.partition_index,
        error: ClientError::from_answer(told.error_code, None),
        high_watermark: told.high_watermark,
        last_stable_offset: told.last_stable_offset,
        log_start: told.log_start_offset,
        aborted: aborted.into_iter().map(|aborted| (aborted.first_offset, aborted.producer_id)).collect(),
        records: told.records.unwrap_or_default(),
        preferred: Some(told.preferred_read_replica).filter(|id| *id >= 0).map(BrokerId),
    }
}
