//! DescribeTransactions (key 65, version 0)
//!
//! Behaviour
//! - Tells what a coordinator knows of transactional ids: who writes under them, where their transactions stand, and which
//!   partitions they have; of one that is ended, those that do not know it yet (KIP-664).
//!
//! Versions
//! - 0 the only one
//!
//! Differs from Kafka
//! - Of what a request names again, eight repeats are answered and the others left out; Kafka answers all.

use std::sync::Arc;

use kafka_wire::{
    DescribeTransactionsRequest, DescribeTransactionsResponse,
    describe_transactions_response::{TopicData, TransactionState},
};
use kafka_wire_core::StrBytes;

use super::{Ask, Handled, Named};
use crate::{
    broker::{Topics, transactions::Transactions},
    error::ErrorCode,
    turn::Turn,
};

impl Transactions {
    pub(in crate::broker) fn on_describe_transactions(
        &mut self,
        turn: &mut Turn<'_>,
        topics: &Topics,
        ask: Ask,
        request: &DescribeTransactionsRequest,
    ) -> Handled {
        let mut response = DescribeTransactionsResponse::default();
        let mut named = Named::with_repeats();
        for id in request.transactional_ids.iter().filter(|id| named.takes(id)) {
            let mut told = TransactionState::default();
            told.transactional_id = id.clone();
            if let Err(error) = self.describe_transaction(topics, id, &mut told) {
                told.error_code = ask.refuse(turn, error);
            }
            response.transaction_states.push(told);
        }
        ask.reply(&response)
    }

    fn describe_transaction(
        &mut self,
        topics: &Topics,
        id: &str,
        told: &mut TransactionState,
    ) -> Result<(), ErrorCode> {
        if id.is_empty() {
            return Err(ErrorCode::InvalidRequest);
        }
        let coordinator = self.coordinator(topics, id)?;
        let found = coordinator.committed().get(id).ok_or(ErrorCode::TransactionalIdNotFound)?;
        told.transaction_state = found.status.name().into();
        (told.producer_id, told.producer_epoch) = (found.producer_id, found.epoch);
        (told.transaction_timeout_ms, told.transaction_start_time_ms) = (found.timeout_ms, found.started.0);
        let partitions = match found.status.is_prepared() {
            true => coordinator.unmarked(id),
            false => found.partitions.clone(),
        };
        for (topic, index) in partitions.iter().map(|(topic, index)| (Arc::clone(topic), *index)) {
            match told.topics.last_mut().filter(|last| *last.topic == *topic) {
                Some(last) => last.partitions.push(index),
                None => {
                    let mut of_topic = TopicData::default();
                    (of_topic.topic, of_topic.partitions) = (StrBytes::from(&*topic), vec![index]);
                    told.topics.push(of_topic);
                }
            }
        }
        Ok(())
    }
}
