//! Produces that came behind one which waits before its append, in `asking` or `unpacking`. They must not go before it: their
//! sequences are higher.

use std::collections::VecDeque;

use bytes::Bytes;

use super::Waits;
use crate::{
    broker::api::{Ask, Handled},
    ids::{ConnectionId, RequestId},
    sorted::SortedMap,
    trace::{Event, event::WaitReason},
    turn::Turn,
};

/// In their order, each with its body and what the first of its connection waited for when it came. No list is empty.
pub(super) type Behind = SortedMap<ConnectionId, VecDeque<(Ask, Bytes, WaitReason)>>;

impl Waits {
    /// Why a Produce that comes over the connection now has to wait for others.
    pub fn holds_up(&self, connection: ConnectionId) -> Option<WaitReason> {
        let behind = || self.behind.get(&connection)?.front().map(|(.., why)| *why);
        self.first_waits_for(connection).or_else(behind)
    }

    pub fn park_behind(&mut self, turn: &mut Turn<'_>, ask: Ask, body: Bytes, why: WaitReason) -> Handled {
        turn.note(Event::RequestParked { request: ask.request, why });
        self.behind.entry(ask.connection).or_default().push_back((ask, body, why));
        Handled::Parked
    }

    /// The first that has none before it any more. It is to be handled as if it came now.
    pub fn take_from_behind(&mut self, turn: &mut Turn<'_>) -> Option<(Ask, Bytes)> {
        let connection = *self.behind.keys().find(|connection| self.first_waits_for(**connection).is_none())?;
        let mut waiting = self.behind.remove(&connection)?;
        let (ask, body, _) = waiting.pop_front()?;
        if !waiting.is_empty() {
            self.behind.insert(connection, waiting);
        }
        turn.note(Event::RequestReleased { request: ask.request, expired: false });
        Some((ask, body))
    }

    pub fn behind(&self) -> impl Iterator<Item = RequestId> {
        self.behind.values().flatten().map(|(ask, ..)| ask.request)
    }

    fn first_waits_for(&self, connection: ConnectionId) -> Option<WaitReason> {
        match self.asking.has(connection) {
            true => Some(WaitReason::Transaction),
            false => self.unpacking.has(connection).then_some(WaitReason::Unpacking),
        }
    }
}
