//! The queue between processors and handlers. Each listener has `queued.max.requests` places in it, and a processor that finds none is
//! held up.

use std::{collections::VecDeque, net::IpAddr};

use bytes::Bytes;
use kafka_wire_core::StrBytes;

use super::{api::Ask, peer};
use crate::{
    effect::Listener,
    ids::{ConnectionId, RequestId},
    trace::Event,
    turn::Turn,
};

/// A request whose head was read.
#[derive(Clone, Debug)]
pub(super) struct Request {
    pub ask: Ask,
    /// Header and body. A slice of what the connection delivered.
    pub frame: Bytes,
    /// Unread. A slice of the frame.
    pub body: Bytes,
    /// Whom it came from, and what it calls itself. A slice of the frame.
    pub host: IpAddr,
    pub client_id: Option<StrBytes>,
}

/// Whose handlers a request waits for: the two of `process.roles`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Role {
    Broker,
    Controller,
}

#[derive(Clone, Debug, Default)]
pub(super) struct RequestQueue {
    waiting: VecDeque<(Role, Request)>,
}

impl RequestQueue {
    pub fn has_room(&self, listener: Listener, requests_max: u32) -> bool {
        let of_listener = self.waiting.iter().filter(|(_, request)| request.ask.listener == listener);
        self.waiting.len() < requests_max as usize || of_listener.count() < requests_max as usize
    }

    pub fn push(&mut self, turn: &mut Turn<'_>, request: Request) {
        let (id, depth) = (request.ask.request, self.waiting.len() as u32 + 1);
        turn.note(Event::RequestQueued { request: id, depth });
        let role = if peer::is_for_controller(request.ask, &request.body) { Role::Controller } else { Role::Broker };
        self.waiting.push_back((role, request));
    }

    pub fn requests(&self) -> impl Iterator<Item = RequestId> {
        self.waiting.iter().map(|(_, request)| request.ask.request)
    }

    pub fn forget(&mut self, connection: ConnectionId) {
        self.waiting.retain(|(_, request)| request.ask.connection != connection);
    }

    pub fn take_first(&mut self, role: Role, may_go: impl Fn(&Request) -> bool) -> Option<Request> {
        let first = self.waiting.iter().position(|(of, request)| *of == role && may_go(request))?;
        self.waiting.remove(first).map(|(_, request)| request)
    }
}
