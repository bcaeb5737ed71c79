//! OffsetCommit (key 8, versions 2–10)
//!
//! Behaviour
//! - A member says up to where its group has read; the answer waits until that is committed, five seconds at most.
//! - Of a group with members only they may, in their generation; of one without anybody who names no member.
//! - A member of the consumer protocol may commit in an earlier epoch what it has had since then (KIP-1251).
//! - A partition that is not there is refused for itself.
//!
//! Versions
//! - 5 no retention time · 6 leader epoch · 7 static members · 8 flexible · 9 groups of the consumer protocol · 10 topic ids
//!
//! Differs from Kafka
//! - Partitions are told in the order asked; Kafka tells those that are not there first.
//! - Offsets whose records are more than 8 MiB together, metadata aside, are INVALID_COMMIT_OFFSET_SIZE; Kafka takes what fits in
//!   one batch.
//! - Offsets for which this broker's groups have no room (`core/src/coordinator/room.rs`) are INVALID_COMMIT_OFFSET_SIZE.
//! - A first commit that the coordinator's log refuses leaves an empty group until offsets next expire; in Kafka none is left.
//! - A coordinator's own records are not held to `message.timestamp.before.max.ms`; under a bound of 0 Kafka's can be
//!   INVALID_TIMESTAMP.

use std::{sync::Arc, time::Duration};

use kafka_wire::{
    OffsetCommitRequest, OffsetCommitResponse,
    offset_commit_response::{OffsetCommitResponsePartition, OffsetCommitResponseTopic},
};
use kafka_wire_core::KafkaEncode;

use super::{Ask, Handled};
use crate::{
    broker::{Topics, groups::Groups},
    coordinator::offsets::{CommittedOffset, Committing},
    error::ErrorCode,
    ids::*,
    turn::Turn,
};

/// The first version that has errors of the consumer protocol, and the first such of TxnOffsetCommit.
const CONSUMER_PROTOCOL_FROM: i16 = 9;
const IN_TRANSACTIONS_FROM: i16 = 6;

impl Groups {
    pub(in crate::broker) fn on_offset_commit(
        &mut self,
        turn: &mut Turn<'_>,
        topics: &Topics,
        ask: Ask,
        request: OffsetCommitRequest,
    ) -> Handled {
        self.commit_offsets(turn, topics, ask, (&request, None), |response| response)
    }

    /// With a producer in his transaction. `answer` says it in the words of whoever asks.
    pub(super) fn commit_offsets<R: KafkaEncode>(
        &mut self,
        turn: &mut Turn<'_>,
        topics: &Topics,
        ask: Ask,
        (request, producer): (&OffsetCommitRequest, Option<(ProducerId, ProducerEpoch)>),
        answer: impl Fn(OffsetCommitResponse) -> R,
    ) -> Handled {
        let (mut response, offsets) = sort_out(turn, topics, ask, request);
        if offsets.is_empty() {
            return ask.reply(&answer(response));
        }
        let committing = Committing {
            request: ask.request,
            member: &request.member_id,
            instance: request.group_instance_id.as_deref(),
            generation: request.generation_id_or_member_epoch,
            producer,
            retention: u64::try_from(request.retention_time_ms).ok().map(Duration::from_millis),
            is_new: ask.version >= if producer.is_some() { IN_TRANSACTIONS_FROM } else { CONSUMER_PROTOCOL_FROM },
        };
        let (group, room) = (Arc::from(&*request.group_id), self.room());
        let committed = self
            .coordinator(topics, &group)
            .and_then(|found| found.commit(turn.now, &group, committing, offsets, room));
        let mut results = match committed {
            Ok(results) => results.into_iter(),
            Err(error) => {
                ask.refuse(turn, error);
                return ask.reply(&answer(with_error(response, error)));
            }
        };
        for row in response.topics.iter_mut().flat_map(|topic| &mut topic.partitions).filter(|row| row.error_code == 0)
        {
            if let Some(Err(error)) = results.next() {
                row.error_code = ask.refuse(turn, error);
            }
        }
        self.after_commit(turn, ask, |error| match error {
            None => answer(response.clone()),
            Some(error) => answer(with_error(response.clone(), error)),
        })
    }
}

/// The answer as far as it is clear, and the offsets of the partitions that are there.
fn sort_out(
    turn: &mut Turn<'_>,
    topics: &Topics,
    ask: Ask,
    request: &OffsetCommitRequest,
) -> (OffsetCommitResponse, Vec<CommittedOffset>) {
    let (mut response, mut offsets) = (OffsetCommitResponse::default(), Vec::new());
    for asked in &request.topics {
        let found = topics.find(&asked.name, TopicId(asked.topic_id.to_bytes()));
        let name: Option<Arc<str>> = found.ok().map(|topic| Arc::from(topic.name.as_str()));
        let mut told = OffsetCommitResponseTopic::default();
        (told.name, told.topic_id) = (asked.name.clone(), asked.topic_id);
        for partition in &asked.partitions {
            let mut row = OffsetCommitResponsePartition::default();
            row.partition_index = partition.partition_index;
            let is_there = |topic: &&crate::controller::Topic| (0..topic.partitions).contains(&row.partition_index);
            match (found.map(|topic| Some(topic).filter(is_there)), &name) {
                (Ok(Some(topic)), Some(name)) => offsets.push(CommittedOffset {
                    topic_id: topic.id,
                    topic: Arc::clone(name),
                    partition: partition.partition_index,
                    offset: partition.committed_offset,
                    leader_epoch: partition.committed_leader_epoch,
                    metadata: partition.committed_metadata.as_deref().unwrap_or_default().into(),
                }),
                (Err(error), _) => row.error_code = ask.refuse(turn, error),
                _ => row.error_code = ask.refuse(turn, ErrorCode::UnknownTopicOrPartition),
            }
            told.partitions.push(row);
        }
        response.topics.push(told);
    }
    (response, offsets)
}

/// The same error for each partition.
pub(super) fn refusal(request: &OffsetCommitRequest, error: ErrorCode) -> OffsetCommitResponse {
    let mut response = OffsetCommitResponse::default();
    for asked in &request.topics {
        let mut told = OffsetCommitResponseTopic::default();
        (told.name, told.topic_id) = (asked.name.clone(), asked.topic_id);
        told.partitions = asked
            .partitions
            .iter()
            .map(|partition| {
                let mut row = OffsetCommitResponsePartition::default();
                (row.partition_index, row.error_code) = (partition.partition_index, error.code());
                row
            })
            .collect();
        response.topics.push(told);
    }
    response
}

/// Of every partition that has none yet.
fn with_error(mut response: OffsetCommitResponse, error: ErrorCode) -> OffsetCommitResponse {
    let rows = response.topics.iter_mut().flat_map(|topic| &mut topic.partitions);
    rows.filter(|row| row.error_code == 0).for_each(|row| row.error_code = error.code());
    response
}
