//! AddPartitionsToTxn (key 24, versions 0–5)
//!
//! Behaviour
//! - A producer tells its coordinator which partitions its transaction is going to write to, before it writes.
//! - A leader that gets the first batch of a transaction asks whether its partition is in it; or adds it, where the producer
//!   leaves that to the leader (KIP-890).
//! - Where one partition is not there, none is added: OPERATION_NOT_ATTEMPTED.
//!
//! Versions
//! - 2 PRODUCER_FENCED · 3 flexible · 4 several transactions, asked by brokers · 5 TRANSACTION_ABORTABLE
//!
//! Differs from Kafka
//! - From version 4 on it is served to clients too, as by a Kafka without an authorizer.
//! - Of what a request names again, eight repeats are answered and the others left out; Kafka answers all.
//! - A transaction takes no partition that would leave no room for its end in a batch of the coordinator's log. Kafka's takes a
//!   few more, and may then never end.
//! - The transactions of one coordinator have 100,000 partitions together. Beyond that one of more than eight is told
//!   CONCURRENT_TRANSACTIONS until others have ended.
//! - A partition that is not there and is named twice is told twice; Kafka tells it once.

use std::sync::Arc;

use kafka_wire::{
    AddPartitionsToTxnRequest, AddPartitionsToTxnResponse,
    add_partitions_to_txn_request::{AddPartitionsToTxnTopic, AddPartitionsToTxnTransaction},
    add_partitions_to_txn_response::{
        AddPartitionsToTxnPartitionResult, AddPartitionsToTxnResult, AddPartitionsToTxnTopicResult,
    },
};
use kafka_wire_core::StrBytes;

use super::{Ask, Handled, Named};
use crate::{
    broker::{
        Topics,
        transactions::{Transactions, of_old},
        wait::asking::AskedTransaction,
    },
    config::topic::is_internal,
    coordinator::transaction::{Adding, Marked, NamedPartition},
    error::ErrorCode,
    ids::*,
    time::Now,
    turn::Turn,
};

/// The first version that brokers ask, about several transactions.
const BROKERS_FROM: i16 = 4;

impl Transactions {
    pub(in crate::broker) fn on_add_partitions_to_txn(
        &mut self,
        turn: &mut Turn<'_>,
        topics: &Topics,
        ask: Ask,
        mut request: AddPartitionsToTxnRequest,
    ) -> Handled {
        if ask.version < BROKERS_FROM {
            let mut of_client = AddPartitionsToTxnTransaction::default();
            of_client.transactional_id = request.v3_and_below_transactional_id;
            of_client.producer_id = request.v3_and_below_producer_id;
            of_client.producer_epoch = request.v3_and_below_producer_epoch;
            of_client.topics = request.v3_and_below_topics;
            request.transactions = vec![of_client];
        }
        let mut named = Named::with_repeats();
        let asked = request.transactions.iter().filter(|asked| named.takes(&asked.transactional_id));
        let told = asked.map(|asked| self.add_partitions(turn.now, topics, ask, asked));
        let told: Vec<AddPartitionsToTxnResult> = told.collect();
        let rows = told.iter().flat_map(|result| &result.topic_results).flat_map(|topic| &topic.results_by_partition);
        let mut errors = rows.filter_map(|row| ErrorCode::from_code(row.partition_error_code));
        if let Some(error) = errors.find(|error| *error != ErrorCode::OperationNotAttempted) {
            ask.refuse(turn, error);
        }
        self.after_commit(turn, ask, |error| response(ask.version, told.clone(), error))
    }

    fn add_partitions(
        &mut self,
        now: Now,
        topics: &Topics,
        ask: Ask,
        asked: &AddPartitionsToTxnTransaction,
    ) -> AddPartitionsToTxnResult {
        let id: Arc<str> = Arc::from(&*asked.transactional_id);
        let partitions = || {
            asked.topics.iter().flat_map(|topic| {
                let name: Arc<str> = Arc::from(&*topic.name);
                topic.partitions.iter().map(move |index| (Arc::clone(&name), *index))
            })
        };
        let refused = |(topic, index): &NamedPartition| match topics.find(topic, TopicId::ZERO) {
            // Markers are not to be written where no client writes.
            _ if is_internal(topic) && ask.version < BROKERS_FROM => Some(ErrorCode::TopicAuthorizationFailed),
            Ok(topic) if (0..topic.partitions).contains(index) => None,
            _ => Some(ErrorCode::UnknownTopicOrPartition),
        };
        let producer = (asked.producer_id, asked.producer_epoch);
        let told = |told: &dyn Fn(&NamedPartition) -> Option<ErrorCode>| {
            result(asked, |partition| told(partition).map_or(0, |error| of_old(ask.version, error).code()))
        };
        if partitions().any(|partition| refused(&partition).is_some()) {
            return told(&|partition| refused(partition).or(Some(ErrorCode::OperationNotAttempted)));
        }
        let found = match id.is_empty() {
            true => Err(ErrorCode::InvalidRequest),
            false => self.coordinator(topics, &id),
        };
        let coordinator = match found {
            Ok(coordinator) if asked.verify_only => {
                return told(&|partition| coordinator.verify_partition(&id, producer, partition).err());
            }
            Ok(coordinator) => coordinator,
            Err(error) => return told(&|_| Some(error)),
        };
        let client_version = if ask.version >= BROKERS_FROM { 2 } else { 0 };
        let adding = Adding { request: ask.request, producer_id: producer.0, epoch: producer.1, client_version };
        let error = coordinator.add_partitions(now, &id, adding, partitions()).err();
        told(&|_| error)
    }
}

fn result(asked: &AddPartitionsToTxnTransaction, error: impl Fn(&NamedPartition) -> i16) -> AddPartitionsToTxnResult {
    let mut result = AddPartitionsToTxnResult::default();
    result.transactional_id = asked.transactional_id.clone();
    result.topic_results = asked
        .topics
        .iter()
        .map(|topic| {
            let mut told = AddPartitionsToTxnTopicResult::default();
            let name: Arc<str> = Arc::from(&*topic.name);
            told.results_by_partition = topic
                .partitions
                .iter()
                .map(|index| {
                    let mut row = AddPartitionsToTxnPartitionResult::default();
                    (row.partition_index, row.partition_error_code) = (*index, error(&(Arc::clone(&name), *index)));
                    row
                })
                .collect();
            told.name = topic.name.clone();
            told
        })
        .collect();
    result
}

/// `error`: of whatever was to be committed.
fn response(
    version: i16,
    mut told: Vec<AddPartitionsToTxnResult>,
    error: Option<ErrorCode>,
) -> AddPartitionsToTxnResponse {
    if let Some(error) = error {
        let topics = told.iter_mut().flat_map(|result| &mut result.topic_results);
        let rows = topics.flat_map(|topic| &mut topic.results_by_partition);
        rows.filter(|row| row.partition_error_code == 0).for_each(|row| row.partition_error_code = error.code());
    }
    let mut response = AddPartitionsToTxnResponse::default();
    match version {
        BROKERS_FROM.. => response.results_by_transaction = told,
        _ => {
            response.results_by_topic_v3_and_below = told.into_iter().flat_map(|result| result.topic_results).collect()
        }
    }
    response
}

/// What a leader asks about the first batch of a transaction.
pub(in crate::broker) fn request(asked: &AskedTransaction) -> AddPartitionsToTxnRequest {
    let mut transaction = AddPartitionsToTxnTransaction::default();
    transaction.transactional_id = StrBytes::from(&*asked.id);
    (transaction.producer_id, transaction.producer_epoch) = asked.producer;
    transaction.verify_only = !asked.adds;
    for (topic, index) in &asked.partitions {
        match transaction.topics.last_mut().filter(|last| *last.name == **topic) {
            Some(last) => last.partitions.push(*index),
            None => {
                let mut of_topic = AddPartitionsToTxnTopic::default();
                (of_topic.name, of_topic.partitions) = (StrBytes::from(&**topic), vec![*index]);
                transaction.topics.push(of_topic);
            }
        }
    }
    let mut request = AddPartitionsToTxnRequest::default();
    request.transactions = vec![transaction];
    request
}

/// # Errors
/// Of the request as a whole.
pub(in crate::broker) fn answer(response: AddPartitionsToTxnResponse) -> Result<Marked, ErrorCode> {
    let error = |code: i16| (code != 0).then(|| ErrorCode::from_code(code).unwrap_or(ErrorCode::UnknownServerError));
    error(response.error_code).map_or(Ok(()), Err)?;
    let topics = response.results_by_transaction.into_iter().flat_map(|result| result.topic_results);
    let rows = topics.flat_map(|topic| {
        let name: Arc<str> = Arc::from(&*topic.name);
        let rows = topic.results_by_partition.into_iter();
        rows.map(move |row| ((Arc::clone(&name), row.partition_index), error(row.partition_error_code)))
    });
    Ok(rows.collect())
}
