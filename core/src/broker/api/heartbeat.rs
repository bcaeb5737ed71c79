//! Heartbeat (key 12, versions 0–4)
//!
//! Behaviour
//! - A member says that it is there, and hears whether it is to join again (REBALANCE_IN_PROGRESS).
//! - A coordinator that is still loading says that all is well: its members need do nothing.
//!
//! Versions
//! - 3 static members · 4 flexible
//!
//! Differs from Kafka
//! - Nothing a client can see.

use std::sync::Arc;

use kafka_wire::{HeartbeatRequest, HeartbeatResponse};

use super::{Ask, Handled};
use crate::{
    broker::{Topics, groups::Groups},
    error::ErrorCode,
    turn::Turn,
};

impl Groups {
    pub(in crate::broker) fn on_heartbeat(
        &mut self,
        turn: &mut Turn<'_>,
        topics: &Topics,
        ask: Ask,
        request: &HeartbeatRequest,
    ) -> Handled {
        let found = match request.group_id.is_empty() {
            true => Err(ErrorCode::InvalidGroupId),
            false => self.coordinator(topics, &request.group_id),
        };
        let member = (&*request.member_id, request.group_instance_id.as_deref(), request.generation_id);
        let group = Arc::from(&*request.group_id);
        let seen = found.and_then(|found| found.heartbeat(turn.now, &group, member));
        let mut response = HeartbeatResponse::default();
        if let Err(error) = seen
            && error != ErrorCode::CoordinatorLoadInProgress
        {
            response.error_code = ask.refuse(turn, error);
        }
        ask.reply(&response)
    }
}
