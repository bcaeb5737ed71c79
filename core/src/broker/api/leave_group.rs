//! LeaveGroup (key 13, versions 0–5)
//!
//! Behaviour
//! - Members go at once, and the others are told to join again.
//! - An operator may send away static members by their instance ids alone (KIP-345), those of the consumer protocol too.
//!
//! Versions
//! - 3 several members, each with its own error · 4 flexible · 5 reason
//!
//! Differs from Kafka
//! - The last member of a classic group is answered before the empty group is written down. Kafka waits for that, and tells it if
//!   that fails.

use std::sync::Arc;

use kafka_wire::{
    LeaveGroupRequest, LeaveGroupResponse, leave_group_request::MemberIdentity, leave_group_response::MemberResponse,
};

use super::{Ask, Handled};
use crate::{
    broker::{Topics, groups::Groups},
    coordinator::group::classic::Leaving,
    error::ErrorCode,
    turn::Turn,
};

/// The first version with more than one member.
const SEVERAL_FROM: i16 = 3;

impl Groups {
    pub(in crate::broker) fn on_leave_group(
        &mut self,
        turn: &mut Turn<'_>,
        topics: &Topics,
        ask: Ask,
        mut request: LeaveGroupRequest,
    ) -> Handled {
        if ask.version < SEVERAL_FROM {
            let mut only = MemberIdentity::default();
            only.member_id = request.member_id.clone();
            request.members = vec![only];
        }
        let found = match request.group_id.is_empty() {
            true => Err(ErrorCode::InvalidGroupId),
            false => self.coordinator(topics, &request.group_id),
        };
        let leaving = request.members.iter().map(|member| Leaving {
            member: Some(&*member.member_id).filter(|id| !id.is_empty()).map(Arc::from),
            instance: member.group_instance_id.as_deref().map(Arc::from),
        });
        let leaving: Vec<Leaving> = leaving.collect();
        let group = Arc::from(&*request.group_id);
        let left = match found {
            Ok(found) => found.leave(turn.now, topics, (ask.request, &group), &leaving).or_else(|error| match error {
                ErrorCode::UnknownMemberId => Ok(vec![Err(error); leaving.len()]),
                error => Err(error),
            }),
            Err(error) => Err(error),
        };
        let mut response = LeaveGroupResponse::default();
        match left {
            Ok(results) => {
                let mut told = |(member, result): (&MemberIdentity, Result<(), ErrorCode>)| {
                    let mut told = MemberResponse::default();
                    told.member_id = member.member_id.clone();
                    told.group_instance_id = member.group_instance_id.clone();
                    told.error_code = result.map_or_else(|error| ask.refuse(turn, error), |()| 0);
                    told
                };
                let members: Vec<_> = request.members.iter().zip(results).map(&mut told).collect();
                match ask.version {
                    SEVERAL_FROM.. => response.members = members,
                    _ => response.error_code = members.first().map_or(0, |only| only.error_code),
                }
            }
            Err(error) => response.error_code = ask.refuse(turn, error),
        }
        self.after_commit(turn, ask, |error| {
            let mut response = response.clone();
            if let Some(error) = error {
                (response.error_code, response.members) = (error.code(), Vec::new());
            }
            response
        })
    }
}
