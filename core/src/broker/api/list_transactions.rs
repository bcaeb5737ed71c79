//! ListTransactions (key 66, versions 0–2)
//!
//! Behaviour
//! - Tells which transactional ids this broker coordinates, of those that the filters let through (KIP-664).
//!
//! Versions
//! - 1 how long they have been running (KIP-994) · 2 a pattern for ids (KIP-1152)
//!
//! Differs from Kafka
//! - A few expressions that RE2 knows are INVALID_REGULAR_EXPRESSION (`core/src/pattern.rs`).

use kafka_wire::{ListTransactionsRequest, ListTransactionsResponse, list_transactions_response::TransactionState};
use kafka_wire_core::StrBytes;

use super::{Ask, Handled};
use crate::{
    broker::transactions::Transactions,
    coordinator::transaction::{Status, Transaction},
    error::ErrorCode,
    pattern::Pattern,
    sorted::SortedSet,
    turn::Turn,
};

impl Transactions {
    pub(in crate::broker) fn on_list_transactions(
        &mut self,
        turn: &mut Turn<'_>,
        ask: Ask,
        request: &ListTransactionsRequest,
    ) -> Handled {
        let mut response = ListTransactionsResponse::default();
        let pattern = request.transactional_id_pattern.as_deref().filter(|pattern| !pattern.is_empty());
        let Ok(pattern) = pattern.map(Pattern::new).transpose() else {
            response.error_code = ask.refuse(turn, ErrorCode::InvalidRegularExpression);
            return ask.reply(&response);
        };
        if !self.is_loaded() {
            response.error_code = ask.refuse(turn, ErrorCode::CoordinatorLoadInProgress);
            return ask.reply(&response);
        }
        let states = &request.state_filters;
        response.unknown_state_filters = states.iter().filter(|state| !Status::is_known(state)).cloned().collect();
        let states = SortedSet::from_iter(states.iter().map(StrBytes::as_str));
        let producers = SortedSet::from_iter(request.producer_id_filters.iter().copied());
        let is_told = |id: &str, found: &Transaction| {
            (states.is_empty() || states.contains(found.status.name()))
                && (producers.is_empty() || producers.contains(&found.producer_id))
                && (request.duration_filter < 0
                    || turn.now.wall.0.saturating_sub(found.started.0) > request.duration_filter)
                && pattern.as_ref().is_none_or(|pattern| pattern.matches(id))
        };
        for (id, found) in self.coordinators().flat_map(|(_, coordinator)| coordinator.committed().iter()) {
            if is_told(id, found) {
                let mut told = TransactionState::default();
                (told.transactional_id, told.producer_id) = (StrBytes::from(&**id), found.producer_id);
                told.transaction_state = found.status.name().into();
                response.transaction_states.push(told);
            }
        }
        ask.reply(&response)
    }
}
