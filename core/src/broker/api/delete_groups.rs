//! DeleteGroups (key 42, versions 0–3)
//!
//! Behaviour
//! - Groups without members go, with their offsets; the answer waits until that is committed, five seconds at most.
//! - A group that is named twice is told once.
//!
//! Versions
//! - 2 flexible · 3 error messages
//!
//! Differs from Kafka
//! - Where deletions cannot be written down, a group that is not there is told so all the same; Kafka tells it the error of the
//!   others.

use std::sync::Arc;

use kafka_wire::{DeleteGroupsRequest, DeleteGroupsResponse, delete_groups_response::DeletableGroupResult};

use super::{Ask, Handled, Named};
use crate::{
    broker::{Topics, groups::Groups},
    error::ErrorCode,
    turn::Turn,
};

impl Groups {
    pub(in crate::broker) fn on_delete_groups(
        &mut self,
        turn: &mut Turn<'_>,
        topics: &Topics,
        ask: Ask,
        request: DeleteGroupsRequest,
    ) -> Handled {
        let mut response = DeleteGroupsResponse::default();
        let mut named = Named::once();
        for id in request.groups_names.into_iter().filter(|id| named.takes(id)) {
            let found = self.coordinator(topics, &id);
            let deleted = found.and_then(|found| found.delete(ask.request, &Arc::from(&*id)));
            let mut told = DeletableGroupResult::default();
            told.error_code = deleted.map_or_else(|error| ask.refuse(turn, error), |()| 0);
            told.group_id = id;
            response.results.push(told);
        }
        self.after_commit(turn, ask, |error| {
            let mut response = response.clone();
            for result in response.results.iter_mut().filter(|result| result.error_code == 0) {
                result.error_code = error.map_or(0, ErrorCode::code);
            }
            response
        })
    }
}
