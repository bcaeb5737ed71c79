//! InitProducerId (key 22, versions 0–5)
//!
//! Behaviour
//! - An idempotent producer gets an id that nobody was given before, in epoch 0. One that has an id already gets another:
//!   it raises its epoch by itself (KIP-360), and asks here only when it has no epoch left.
//! - Ids come in blocks. None is told before storage has the block, so that a crash never gives one twice; where storage
//!   refuses it, it is COORDINATOR_LOAD_IN_PROGRESS, which every client tries again.
//! - A transactional producer gets the next epoch of its transactional id: whoever wrote under it before is fenced, and what it
//!   left open is aborted first (CONCURRENT_TRANSACTIONS: it asks again).
//! - Half of an id and epoch, or an empty transactional id, is INVALID_REQUEST; a transaction that may last longer than
//!   `transaction.max.timeout.ms`, or no time at all, INVALID_TRANSACTION_TIMEOUT.
//!
//! Versions
//! - 2 flexible · 3 the id and epoch that a producer has · 4 PRODUCER_FENCED · 5 TRANSACTION_ABORTABLE
//!
//! Differs from Kafka
//! - Kafka tells COORDINATOR_LOAD_IN_PROGRESS while it gets a block; at a broker on its own an idempotent producer's request waits for it.
//!   One of a cluster asks for the next block when it has no id left, where Kafka does ahead of that.
//! - A producer that names an earlier epoch when the epochs are used up is answered as ever; Kafka says UNKNOWN_SERVER_ERROR.
//! - With too few in-sync replicas of `__transaction_state` the new epoch is written all the same, and counts once more are back,
//!   though the request has failed; Kafka writes nothing then.
//! - One coordinator keeps 10,000 transactional ids. For the next, the one that is idle for longest expires early; where all are in a
//!   transaction it is POLICY_VIOLATION.
//! - A new id of more than 256 bytes is POLICY_VIOLATION where its coordinator's ids would have more than 1 MiB beyond that length together.
//! - Where the abort of an open transaction fits in no batch of the coordinator's log it is CONCURRENT_TRANSACTIONS; Kafka says
//!   UNKNOWN_SERVER_ERROR.

use std::sync::Arc;

use kafka_wire::{InitProducerIdRequest, InitProducerIdResponse};

use super::{Ask, Handled};
use crate::{
    broker::{Topics, transactions::Transactions},
    coordinator::transaction::Initializing,
    error::ErrorCode,
    ids::*,
    log::DirState,
    trace::Event,
    turn::Turn,
};

/// How long the request waits for a block. A broker that is cut off from its controller gets none, and another may have some.
const TIMEOUT_MS: i32 = 2_000;
/// The first version that knows PRODUCER_FENCED.
const FENCED_FROM: i16 = 4;

impl Transactions {
    pub(in crate::broker) fn on_init_producer_id(
        &mut self,
        turn: &mut Turn<'_>,
        topics: &mut Topics,
        ask: Ask,
        request: InitProducerIdRequest,
    ) -> Handled {
        let Some(id) = request.transactional_id.as_deref().map(Arc::from) else {
            return topics.on_init_producer_id(turn, ask, request);
        };
        let initializing = Initializing {
            request: ask.request,
            timeout_ms: request.transaction_timeout_ms,
            expected: (request.producer_id >= 0).then_some((request.producer_id, request.producer_epoch)),
        };
        let checked = check(&request).and_then(|()| self.coordinator(topics, &id));
        let given = checked
            .and_then(|found| found.init_producer_id(turn.now, &id, initializing, &mut || topics.draw_producer_id()));
        match given {
            Ok((producer, epoch)) => {
                turn.note(Event::ProducerIdGiven { request: ask.request, producer, epoch });
                self.after_commit(turn, ask, answer((producer, epoch)))
            }
            Err(ErrorCode::ProducerFenced) if ask.version < FENCED_FROM => {
                ask.reply(&failed(ask.refuse(turn, ErrorCode::InvalidProducerEpoch)))
            }
            Err(error) => ask.reply(&failed(ask.refuse(turn, error))),
        }
    }
}

impl Topics {
    /// A producer id whose block is durable.
    ///
    /// # Errors
    /// `CoordinatorLoadInProgress` until there is one.
    pub(super) fn draw_producer_id(&mut self) -> Result<ProducerId, ErrorCode> {
        let drawn = self.catalog.next_producer_id().filter(|(_, version)| self.is_writable_up_to(*version));
        let drawn = drawn.filter(|(_, version)| self.wait_for_catalog(*version).is_none());
        drawn.map(|(producer_id, _)| producer_id).ok_or(ErrorCode::CoordinatorLoadInProgress)
    }

    pub(in crate::broker) fn on_init_producer_id(
        &mut self,
        turn: &mut Turn<'_>,
        ask: Ask,
        request: InitProducerIdRequest,
    ) -> Handled {
        if let Err(error) = check(&request) {
            return ask.reply(&failed(ask.refuse(turn, error)));
        }
        let given = self.catalog.next_producer_id().filter(|(_, version)| self.is_writable_up_to(*version));
        let Some((producer_id, version)) = given else {
            return ask.reply(&failed(ask.refuse(turn, ErrorCode::CoordinatorLoadInProgress)));
        };
        turn.note(Event::ProducerIdGiven { request: ask.request, producer: producer_id, epoch: 0 });
        let errors = (ErrorCode::CoordinatorLoadInProgress, ErrorCode::CoordinatorLoadInProgress);
        match self.wait_for_catalog(version) {
            None => ask.reply(&given_id((producer_id, 0))),
            Some(version) => ask.after_commit_or(errors, version, TIMEOUT_MS, answer((producer_id, 0))),
        }
    }

    /// Whether the catalog of this version is durable or still can become so.
    fn is_writable_up_to(&self, version: u64) -> bool {
        version <= self.committed_version() || !matches!(self.dir.state(), DirState::Offline(_))
    }
}

fn check(request: &InitProducerIdRequest) -> Result<(), ErrorCode> {
    let has_half = (request.producer_id == -1) != (request.producer_epoch == -1);
    match has_half || request.transactional_id.as_deref() == Some("") {
        true => Err(ErrorCode::InvalidRequest),
        false => Ok(()),
    }
}

/// Of a request that has waited for its id to be stored.
fn answer(given: (ProducerId, ProducerEpoch)) -> impl Fn(Option<ErrorCode>) -> InitProducerIdResponse {
    move |error| error.map_or_else(|| given_id(given), |error| failed(error.code()))
}

fn given_id(given: (ProducerId, ProducerEpoch)) -> InitProducerIdResponse {
    let mut response = InitProducerIdResponse::default();
    (response.producer_id, response.producer_epoch) = given;
    response
}

fn failed(error_code: i16) -> InitProducerIdResponse {
    let mut response = InitProducerIdResponse::default();
    response.error_code = error_code;
    (response.producer_id, response.producer_epoch) = (-1, -1);
    response
}

#[cfg(test)]
mod tests;
