//! EndTxn (key 26, versions 0–5)
//!
//! Behaviour
//! - Decides how the producer's transaction ends, and answers once that is committed; its partitions are told afterwards, until
//!   each of them knows it. A producer that asks again is told the same.
//! - In another epoch than the transaction's it is PRODUCER_FENCED; without a transaction INVALID_TXN_STATE.
//!
//! Versions
//! - 2 PRODUCER_FENCED · 3 flexible · 4 TRANSACTION_ABORTABLE · 5 another epoch with every end (KIP-890)
//!
//! Differs from Kafka
//! - A commit that comes after its transaction was aborted, as for lasting too long, is PRODUCER_FENCED; Kafka says INVALID_TXN_STATE.
//! - Version 5 in the epoch before is PRODUCER_FENCED where the last end raised no epoch. Kafka takes it for a repeat of that end,
//!   and gives a fenced producer the epoch of the one that has fenced it.
//! - A producer whose transaction is aborted for it in its last epoch, 32766, is fenced; Kafka gives it another id.

use std::sync::Arc;

use kafka_wire::{EndTxnRequest, EndTxnResponse};

use super::{Ask, Handled};
use crate::{
    broker::{
        Topics,
        transactions::{Transactions, of_old},
    },
    coordinator::transaction::Ending,
    error::ErrorCode,
    turn::Turn,
};

const BUMPED_FROM: i16 = 5;

impl Transactions {
    pub(in crate::broker) fn on_end_txn(
        &mut self,
        turn: &mut Turn<'_>,
        topics: &mut Topics,
        ask: Ask,
        request: &EndTxnRequest,
    ) -> Handled {
        let id: Arc<str> = Arc::from(&*request.transactional_id);
        let ending = Ending {
            request: ask.request,
            producer_id: request.producer_id,
            epoch: request.producer_epoch,
            is_committed: request.committed,
            is_bumped: ask.version >= BUMPED_FROM,
        };
        let found = match id.is_empty() {
            true => Err(ErrorCode::InvalidRequest),
            false => self.coordinator(topics, &id),
        };
        let ended = found.and_then(|found| found.end(turn.now, &id, ending, &mut || topics.draw_producer_id()));
        match ended {
            Ok(next) => self.after_commit(turn, ask, |error| {
                let mut response = EndTxnResponse::default();
                response.error_code = error.map_or(0, ErrorCode::code);
                (response.producer_id, response.producer_epoch) = if error.is_none() { next } else { (-1, -1) };
                response
            }),
            Err(error) => {
                let mut response = EndTxnResponse::default();
                response.error_code = ask.refuse(turn, of_old(ask.version, error));
                ask.reply(&response)
            }
        }
    }
}
