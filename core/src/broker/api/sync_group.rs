//! SyncGroup (key 14, versions 0–5)
//!
//! Behaviour
//! - The group's leader says what every member is to read; each is told its part once that is committed, whenever it asked.
//! - Where that takes more than five seconds it is COORDINATOR_NOT_AVAILABLE, and all join again.
//! - Who has not asked within the longest rebalance timeout of the group is no member any more.
//! - In a group that has members of the consumer protocol it is told what the coordinator gave it when it joined (KIP-848).
//!
//! Versions
//! - 3 static members · 4 flexible · 5 protocol type and name, which must be the group's
//!
//! Differs from Kafka
//! - A member that asks again on another connection has its first request answered with REBALANCE_IN_PROGRESS; Kafka never
//!   answers that.
//! - A member whose group has become a consumer group since it joined is to join again, whichever protocol was chosen then; Kafka
//!   says INCONSISTENT_GROUP_PROTOCOL unless that was the member's first.
//! - A static member that is restarted before its SyncGroup owes that under its new id. Kafka waits for the old id, and then has
//!   all join again.
//! - Assignments for which this broker's groups have no room (`core/src/coordinator/room.rs`) are GROUP_MAX_SIZE_REACHED.

use std::sync::Arc;

use bytes::Bytes;
use kafka_wire::{SyncGroupRequest, SyncGroupResponse};
use kafka_wire_core::StrBytes;

use super::{Ask, Handled};
use crate::{
    broker::{Topics, groups::Groups},
    coordinator::{Synced, group::classic::Syncing},
    error::ErrorCode,
    turn::Turn,
};

/// The first version in which a member says by which protocol it was assigned.
const PROTOCOL_FROM: i16 = 5;

impl Groups {
    pub(in crate::broker) fn on_sync_group(
        &mut self,
        turn: &mut Turn<'_>,
        topics: &Topics,
        ask: Ask,
        request: SyncGroupRequest,
    ) -> Handled {
        let room = self.room();
        let found = match request.group_id.is_empty() {
            _ if ask.version >= PROTOCOL_FROM
                && (request.protocol_type.is_none() || request.protocol_name.is_none()) =>
            {
                Err(ErrorCode::InconsistentGroupProtocol)
            }
            true => Err(ErrorCode::InvalidGroupId),
            false => self.coordinator(topics, &request.group_id),
        };
        let coordinator = match found {
            Ok(coordinator) => coordinator,
            Err(error) => return answer(turn, ask, Err(error)),
        };
        let text = |text: &StrBytes| Arc::from(&**text);
        let assignments = request.assignments.iter();
        let syncing = Syncing {
            request: ask.request,
            member: text(&request.member_id),
            instance: request.group_instance_id.as_ref().map(text),
            generation: request.generation_id,
            protocol_type: request.protocol_type.as_ref().map(text),
            protocol: request.protocol_name.as_ref().map(text),
            assignments: assignments
                .map(|given| (text(&given.member_id), Bytes::copy_from_slice(&given.assignment)))
                .collect(),
        };
        coordinator.sync(turn.now, topics, &text(&request.group_id), syncing, room);
        self.told_or_parked(turn, topics, ask, &request.group_id)
    }
}

pub(in crate::broker) fn answer(turn: &mut Turn<'_>, ask: Ask, synced: Result<Synced, ErrorCode>) -> Handled {
    let mut response = SyncGroupResponse::default();
    match synced {
        Ok(synced) => {
            response.protocol_type = synced.protocol_type.as_deref().map(StrBytes::from);
            response.protocol_name = synced.protocol.as_deref().map(StrBytes::from);
            response.assignment = synced.assignment;
        }
        Err(error) => response.error_code = ask.refuse(turn, error),
    }
    ask.reply(&response)
}
