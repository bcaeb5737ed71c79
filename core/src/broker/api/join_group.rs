//! JoinGroup (key 11, versions 0–9)
//!
//! Behaviour
//! - A member joins its group's next generation. The answer waits until all members have joined, or their time is over; the
//!   first members of an empty group wait `group.initial.rebalance.delay.ms` for others.
//! - The leader is told all members with their metadata, to assign; others are told who leads.
//! - A static member that comes back takes the place of who had its instance id, and who had it is fenced (KIP-345).
//! - In a group that has members of the consumer protocol it waits for nobody, and nobody leads: the coordinator assigns, and
//!   the member's generation is its own epoch (KIP-848).
//!
//! Versions
//! - 1 rebalance timeout · 4 the id is told first (KIP-394) · 5 static members · 6 flexible · 7 protocol type · 8 reason
//! - 9 a leader that is back need not assign (KIP-814)
//!
//! Differs from Kafka
//! - A group has 10,000 members at most, with those that were only told their id, and a coordinator as many groups;
//!   beyond them it is GROUP_MAX_SIZE_REACHED (KAFKA-7610). Those count for `group.max.size` too.
//! - A member that asks again on another connection has its first request answered with REBALANCE_IN_PROGRESS; Kafka never
//!   answers that.
//! - Who joins as a static member with an id that it was told as a dynamic one is refused; there Kafka is at a loss.
//! - A static member that takes the place of the last member of the consumer protocol has all others join again; in Kafka they
//!   need not.
//! - A static member stays fenced though its successor could not be written down; Kafka gives it its place back.
//! - A member names 32 protocols at most; beyond them it is INVALID_REQUEST.
//! - A member for which this broker's groups have no room (`core/src/coordinator/room.rs`) is GROUP_MAX_SIZE_REACHED.
//! - An id that nobody knows leaves an empty consumer group as it is; Kafka forgets the group.
//! - What a group waited for ends when it changes its kind or is empty. In Kafka an old time-out may remove a member later, and a
//!   first rebalance may wait once more for a newcomer that is long gone.
//! - The first member of a group joins though the coordinator's log takes no record; Kafka says UNKNOWN_SERVER_ERROR.

use std::sync::Arc;

use bytes::Bytes;
use kafka_wire::{JoinGroupRequest, JoinGroupResponse, join_group_response::JoinGroupResponseMember};
use kafka_wire_core::StrBytes;

use super::{Ask, Handled};
use crate::{
    broker::{
        Topics,
        groups::{Groups, Sender},
    },
    coordinator::{Joined, group::classic::Joining},
    error::ErrorCode,
    time,
    turn::Turn,
};

/// The first version that has a time-out for rebalances of its own.
const REBALANCE_TIMEOUT_FROM: i16 = 1;
/// And those in which a member is told its id first, and a leader that it need not assign.
const KNOWN_ID_FROM: i16 = 4;
const SKIPPING_FROM: i16 = 9;
/// And the one in which there may be no protocol.
const NO_PROTOCOL_FROM: i16 = 7;
/// Each is looked for among those of every member. Clients have a handful.
const PROTOCOLS_MAX: usize = 32;

impl Groups {
    pub(in crate::broker) fn on_join_group(
        &mut self,
        turn: &mut Turn<'_>,
        topics: &Topics,
        ask: Ask,
        (request, sender): (JoinGroupRequest, Sender),
    ) -> Handled {
        let member = Some(&*request.member_id).filter(|id| !id.is_empty()).map(Arc::from);
        let room = self.room();
        let found = match request.group_id.is_empty() {
            true => Err(ErrorCode::InvalidGroupId),
            false if request.protocols.len() > PROTOCOLS_MAX => Err(ErrorCode::InvalidRequest),
            false => self.coordinator(topics, &request.group_id),
        };
        let coordinator = match found {
            Ok(coordinator) => coordinator,
            Err(error) => return answer(turn, ask, &Joined::refused(member.unwrap_or_default(), error)),
        };
        let rebalance = match ask.version {
            REBALANCE_TIMEOUT_FROM.. => request.rebalance_timeout_ms,
            _ => request.session_timeout_ms,
        };
        let protocols = request.protocols.iter().map(|protocol| {
            // The group keeps it for longer than the frame that it came in.
            (Arc::from(&*protocol.name), Bytes::copy_from_slice(&protocol.metadata))
        });
        let joining = Joining {
            request: ask.request,
            member,
            instance: request.group_instance_id.as_deref().map(Arc::from),
            client_id: sender.client_id,
            client_host: sender.host,
            session_timeout: time::span(request.session_timeout_ms),
            rebalance_timeout: time::span(rebalance),
            protocol_type: Arc::from(&*request.protocol_type),
            protocols: protocols.collect(),
            must_know_id: ask.version >= KNOWN_ID_FROM,
            may_skip_assignment: ask.version >= SKIPPING_FROM,
        };
        coordinator.join((turn.now, turn.rng), topics, &Arc::from(&*request.group_id), joining, room);
        self.told_or_parked(turn, topics, ask, &request.group_id)
    }
}

pub(in crate::broker) fn answer(turn: &mut Turn<'_>, ask: Ask, joined: &Joined) -> Handled {
    let text = |text: &Arc<str>| StrBytes::from(&**text);
    let mut response = JoinGroupResponse::default();
    response.error_code = joined.error.map_or(0, |error| ask.refuse(turn, error));
    response.generation_id = joined.generation;
    response.protocol_type = joined.protocol_type.as_ref().map(text);
    response.protocol_name = joined.protocol.as_ref().map(text);
    if ask.version < NO_PROTOCOL_FROM {
        response.protocol_name.get_or_insert_default();
    }
    response.leader = joined.leader.as_ref().map_or_default(text);
    response.skip_assignment = joined.may_skip_assignment && ask.version >= SKIPPING_FROM;
    response.member_id = text(&joined.member);
    let members = joined.members.iter().map(|(id, instance, metadata)| {
        let mut member = JoinGroupResponseMember::default();
        member.member_id = text(id);
        member.group_instance_id = instance.as_ref().map(text);
        member.metadata = metadata.clone();
        member
    });
    response.members = members.collect();
    ask.reply(&response)
}
