//! TxnOffsetCommit (key 28, versions 0–6)
//!
//! Behaviour
//! - A producer commits up to where a group has read, as part of its transaction: the offsets count once that is committed.
//! - The first time the transaction's coordinator is asked whether the group's partition is in it; or to add it, where the
//!   producer leaves that to the group's coordinator (KIP-890).
//!
//! Versions
//! - 2 leader epoch · 3 members and their generation, flexible · 4 TRANSACTION_ABORTABLE · 5 implicit AddOffsetsToTxn · 6 topic ids
//!
//! Differs from Kafka
//! - Offsets whose records are more than 8 MiB together, metadata aside, are INVALID_COMMIT_OFFSET_SIZE; Kafka takes what fits in
//!   one batch.
//! - Offsets for which this broker's groups have no room (`core/src/coordinator/room.rs`) are INVALID_COMMIT_OFFSET_SIZE.
//! - Its transaction is looked at before its partitions are; Kafka tells of those that are not there first.

use std::sync::Arc;

use kafka_wire::{
    OffsetCommitRequest, OffsetCommitResponse, TxnOffsetCommitRequest, TxnOffsetCommitResponse,
    offset_commit_request::{OffsetCommitRequestPartition, OffsetCommitRequestTopic},
    txn_offset_commit_response::{TxnOffsetCommitResponsePartition, TxnOffsetCommitResponseTopic},
};

use super::{Ask, Handled, offset_commit::refusal};
use crate::{
    broker::{
        Topics,
        groups::Groups,
        wait::asking::{AskedTransaction, Asking, Begun, Verified},
    },
    config::topic::OFFSETS_TOPIC,
    coordinator::partition_of,
    error::ErrorCode,
    ids::*,
    turn::Turn,
};

const ABORTABLE_FROM: i16 = 4;
const ADDED_FROM: i16 = 5;

impl Groups {
    /// What is to be asked of the transaction's coordinator before the request is handled.
    pub(in crate::broker) fn ask_of_offsets(
        &self,
        turn: &Turn<'_>,
        topics: &mut Topics,
        ask: Ask,
        request: &TxnOffsetCommitRequest,
    ) -> Option<Asking> {
        let topic = topics.catalog.topic_named(OFFSETS_TOPIC)?;
        let id = TopicPartition { topic: topic.id, partition: partition_of(&request.group_id, topic.partitions) };
        let producer = (request.producer_id, request.producer_epoch);
        let partition = topics.partitions.get_mut(id).filter(|partition| partition.is_led())?;
        let guard = partition.begin_asking(turn, producer, 0)?;
        Some(Asking {
            asked: AskedTransaction {
                id: Arc::from(&*request.transactional_id),
                producer,
                adds: ask.version >= ADDED_FROM,
                partitions: vec![(OFFSETS_TOPIC.into(), id.partition)],
            },
            begun: vec![Begun { id, first_sequence: 0, guard }],
            has_left_out: false,
        })
    }

    pub(in crate::broker) fn on_txn_offset_commit(
        &mut self,
        turn: &mut Turn<'_>,
        topics: &Topics,
        ask: Ask,
        request: &TxnOffsetCommitRequest,
        verified: &Verified,
    ) -> Handled {
        let plain = plain(request);
        if let Err(error) = check(topics, ask, request, verified) {
            ask.refuse(turn, error);
            return ask.reply(&transactional(refusal(&plain, error)));
        }
        let producer = Some((request.producer_id, request.producer_epoch));
        self.commit_offsets(turn, topics, ask, (&plain, producer), transactional)
    }
}

/// Whether the transaction is known to be open in the group's partition.
fn check(topics: &Topics, ask: Ask, request: &TxnOffsetCommitRequest, verified: &Verified) -> Result<(), ErrorCode> {
    if request.transactional_id.is_empty() {
        return Err(ErrorCode::InvalidRequest);
    }
    if request.group_id.is_empty() {
        return Err(ErrorCode::InvalidGroupId);
    }
    let topic = topics.catalog.topic_named(OFFSETS_TOPIC).ok_or(ErrorCode::NotCoordinator)?;
    let id = TopicPartition { topic: topic.id, partition: partition_of(&request.group_id, topic.partitions) };
    match verified.error(OFFSETS_TOPIC, id.partition) {
        None => {}
        Some(ErrorCode::TransactionAbortable) if ask.version < ABORTABLE_FROM => {
            return Err(ErrorCode::InvalidTxnState);
        }
        Some(ErrorCode::ProducerFenced) => return Err(ErrorCode::InvalidProducerEpoch),
        // The group's coordinator is this one, whatever becomes of the transaction's.
        Some(
            ErrorCode::NetworkException
            | ErrorCode::NotCoordinator
            | ErrorCode::CoordinatorNotAvailable
            | ErrorCode::ConcurrentTransactions,
        ) => return Err(ErrorCode::CoordinatorLoadInProgress),
        Some(error) => return Err(error),
    }
    let partition = topics.partition(id.topic, id.partition).map_err(|_| ErrorCode::NotCoordinator)?;
    partition.log().producers().check_transaction((request.producer_id, request.producer_epoch), verified.guard(id))
}

/// The same without a transaction.
fn plain(request: &TxnOffsetCommitRequest) -> OffsetCommitRequest {
    let mut plain = OffsetCommitRequest::default();
    plain.group_id = request.group_id.clone();
    plain.generation_id_or_member_epoch = request.generation_id_or_member_epoch;
    (plain.member_id, plain.group_instance_id) = (request.member_id.clone(), request.group_instance_id.clone());
    let topics = request.topics.iter().map(|asked| {
        let mut topic = OffsetCommitRequestTopic::default();
        (topic.name, topic.topic_id) = (asked.name.clone(), asked.topic_id);
        let partitions = asked.partitions.iter().map(|asked| {
            let mut partition = OffsetCommitRequestPartition::default();
            partition.partition_index = asked.partition_index;
            partition.committed_offset = asked.committed_offset;
            partition.committed_leader_epoch = asked.committed_leader_epoch;
            partition.committed_metadata = asked.committed_metadata.clone();
            partition
        });
        topic.partitions = partitions.collect();
        topic
    });
    plain.topics = topics.collect();
    plain
}

fn transactional(plain: OffsetCommitResponse) -> TxnOffsetCommitResponse {
    let mut response = TxnOffsetCommitResponse::default();
    let topics = plain.topics.into_iter().map(|told| {
        let mut topic = TxnOffsetCommitResponseTopic::default();
        (topic.name, topic.topic_id) = (told.name, told.topic_id);
        let partitions = told.partitions.into_iter().map(|told| {
            let mut partition = TxnOffsetCommitResponsePartition::default();
            (partition.partition_index, partition.error_code) = (told.partition_index, told.error_code);
            partition
        });
        topic.partitions = partitions.collect();
        topic
    });
    response.topics = topics.collect();
    response
}
