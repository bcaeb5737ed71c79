//! Produces that came behind one which waits before its append, in `asking` or `unpacking`. They must not go before it: their
//! sequences are higher.

use bytes::Bytes;

use super::Waits;
use crate::{
    broker::api::{Ask, Handled},
    ids::{ConnectionId, RequestId},
    sorted::SortedMap,
    trace::{Event, event::WaitReason},
    turn::Turn,
};

/// Each with its body, and what the first of its connection waited for when it came.
pub(super) type Behind = SortedMap<RequestId, (Ask, Bytes, WaitReason)>;

impl Waits {
    /// Why a Produce that comes over the connection now has to wait for others.
    pub fn holds_up(&self, connection: ConnectionId) -> Option<WaitReason> {
        let behind = || self.behind.values().find(|(ask, ..)| ask.connection == connection).map(|(.., why)| *why);
        self.first_waits_for(connection).or_else(behind)
    }

    pub fn park_behind(&mut self, turn: &mut Turn<'_>, ask: Ask, body: Bytes, why: WaitReason) -> Handled {
        turn.note(Event::RequestParked { request: ask.request, why });
        self.behind.insert(ask.request, (ask, body, why));
        Handled::Parked
    }

    /// The first that has none before it any more. It is to be handled as if it came now.
    pub fn take_from_behind(&mut self, turn: &mut Turn<'_>) -> Option<(Ask, Bytes)> {
        let request = self.behind.values().find(|(ask, ..)| self.first_waits_for(ask.connection).is_none())?.0.request;
        turn.note(Event::RequestReleased { request, expired: false });
        self.behind.remove(&request).map(|(ask, body, _)| (ask, body))
    }

    fn first_waits_for(&self, connection: ConnectionId) -> Option<WaitReason> {
        match self.asking.has(connection) {
            true => Some(WaitReason::Transaction),
            false => self.unpacking.has(connection).then_some(WaitReason::Unpacking),
        }
    }
}
