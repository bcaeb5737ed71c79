//! DescribeProducers (key 61, version 0)
//!
//! Behaviour
//! - Tells which producers a replica of a partition remembers, and of whom a transaction is open there: what
//!   `kafka-transactions` finds hanging ones by (KIP-664).
//!
//! Versions
//! - 0 the only one
//!
//! Differs from Kafka
//! - Of what a request names again, eight repeats are answered and the others left out; Kafka answers all.

use kafka_wire::{
    DescribeProducersRequest, DescribeProducersResponse,
    describe_producers_response::{PartitionResponse, ProducerState, TopicResponse},
};

use super::{Ask, Handled, Named};
use crate::{broker::Topics, ids::*, log::producer_state::ProducerEntry, turn::Turn};

impl Topics {
    pub(in crate::broker) fn on_describe_producers(
        &mut self,
        turn: &mut Turn<'_>,
        ask: Ask,
        request: DescribeProducersRequest,
    ) -> Handled {
        let mut response = DescribeProducersResponse::default();
        let mut named = Named::with_repeats();
        for asked in request.topics {
            let mut told = TopicResponse::default();
            let name = asked.name.as_str();
            let mut takes = named.parts_of(name);
            for index in asked.partition_indexes.into_iter().filter(|index| takes(*index)) {
                let mut row = PartitionResponse::default();
                row.partition_index = index;
                match self.replica(name, index) {
                    Ok(found) => row.active_producers = found.log().producers().iter().map(producer).collect(),
                    Err(error) => row.error_code = ask.refuse(turn, error),
                }
                told.partitions.push(row);
            }
            told.name = asked.name;
            response.topics.push(told);
        }
        ask.reply(&response)
    }
}

fn producer((id, entry): (ProducerId, &ProducerEntry)) -> ProducerState {
    let mut told = ProducerState::default();
    (told.producer_id, told.producer_epoch) = (id, i32::from(entry.epoch));
    let last = entry.batches.back();
    told.last_sequence = last.map_or(-1, |last| last.last_sequence);
    // Of a transaction that has ended the marker is the last.
    let is_ended = entry.coordinator_epoch >= 0 && entry.transaction_start.is_none();
    told.last_timestamp = last.filter(|_| !is_ended).map_or(entry.last_append, |last| last.timestamp).0;
    told.coordinator_epoch = entry.coordinator_epoch;
    told.current_txn_start_offset = entry.transaction_start.unwrap_or(-1);
    told
}
