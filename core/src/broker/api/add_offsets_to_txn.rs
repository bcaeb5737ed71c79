//! AddOffsetsToTxn (key 25, versions 0–4)
//!
//! Behaviour
//! - A producer that is going to commit a group's offsets with its transaction says so: the partition of `__consumer_offsets`
//!   that the group belongs to is added to the transaction.
//!
//! Versions
//! - 2 PRODUCER_FENCED · 3 flexible · 4 TRANSACTION_ABORTABLE
//!
//! Differs from Kafka
//! - Nothing a client can see.

use std::sync::Arc;

use kafka_wire::{AddOffsetsToTxnRequest, AddOffsetsToTxnResponse};

use super::{Ask, Handled};
use crate::{
    broker::{
        Topics,
        transactions::{Transactions, of_old},
    },
    config::topic::OFFSETS_TOPIC,
    coordinator::{partition_of, transaction::Adding},
    error::ErrorCode,
    turn::Turn,
};

impl Transactions {
    pub(in crate::broker) fn on_add_offsets_to_txn(
        &mut self,
        turn: &mut Turn<'_>,
        topics: &mut Topics,
        ask: Ask,
        request: &AddOffsetsToTxnRequest,
    ) -> Handled {
        let id: Arc<str> = Arc::from(&*request.transactional_id);
        let (producer_id, epoch) = (request.producer_id, request.producer_epoch);
        let adding = Adding { request: ask.request, producer_id, epoch, client_version: 0 };
        let partitions = topics.catalog.topic_named(OFFSETS_TOPIC).map(|topic| topic.partitions);
        let added = match partitions {
            _ if id.is_empty() => Err(ErrorCode::InvalidRequest),
            None => {
                topics.create_internal(turn, OFFSETS_TOPIC);
                Err(ErrorCode::CoordinatorNotAvailable)
            }
            Some(partitions) => self.coordinator(topics, &id).and_then(|found| {
                let partition = (OFFSETS_TOPIC.into(), partition_of(&request.group_id, partitions));
                found.add_partitions(turn.now, &id, adding, [partition])
            }),
        };
        let answer = |error: Option<ErrorCode>| {
            let mut response = AddOffsetsToTxnResponse::default();
            response.error_code = error.map_or(0, ErrorCode::code);
            response
        };
        match added.map_err(|error| of_old(ask.version, error)) {
            Ok(()) => self.after_commit(turn, ask, answer),
            Err(error) => {
                ask.refuse(turn, error);
                ask.reply(&answer(Some(error)))
            }
        }
    }
}
