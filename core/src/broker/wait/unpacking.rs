//! Requests that wait for their turn at compressed batches: Produces, and searches by time (core/decisions/0033).
//!
//! Two kilobytes may take a tenth of a second, and a broker has one thread where Kafka has one for each handler. So it unpacks a
//! share, rests from that while it hears everybody else, and gives the next share to the next in line.
//!
//! The line stands for Kafka's request queue, where no time-out runs: that of a Produce is for its replicas, and begins with its append.

use std::{collections::VecDeque, time::Duration};

use bytes::Bytes;

use super::{asking::Verified, list_offsets::OffsetSearch};
use crate::{
    broker::{
        NetworkLimits,
        api::{Ask, Handled, produce::Checking},
    },
    ids::{ConnectionId, RequestId},
    record::Effort,
    sorted::SortedSet,
    time::Instant,
    trace::{Event, event::WaitReason},
    turn::Turn,
};

/// So many take turns, as Kafka has handlers; the others wait for one of them to end.
const BEGUN_MAX: usize = 8;
/// A rest is this part of the turn that spent the share, within bounds: a process that was paused has not worked for so long.
const REST_PART: u32 = 4;
const REST_MIN: Duration = Duration::from_millis(1);
const REST_MAX: Duration = Duration::from_millis(100);

#[derive(Clone, Debug)]
pub(in crate::broker) enum Unpacking {
    Produce(Checking),
    /// P3: a Produce further back is only the bytes that are counted for it. Read, it may be many times as much.
    Unread(Ask, Bytes, Verified),
    Search(OffsetSearch),
}

impl Unpacking {
    pub fn ask(&self) -> Ask {
        match self {
            Self::Produce(produce) => produce.ask,
            Self::Unread(ask, ..) => *ask,
            Self::Search(search) => search.ask,
        }
    }
}

/// What may be unpacked before the next rest. The last batch to be begun may exceed it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::broker) enum Share {
    Left(Effort),
    /// In the turn that began then. Only the next one knows when that ended, and a rest must not begin before.
    Spent(Instant),
    RestsUntil(Instant),
}

impl Share {
    pub fn is_spent(self) -> bool {
        !matches!(self, Self::Left(_))
    }

    /// Takes off what `work` adds up.
    pub fn spend<T>(&mut self, now: Instant, work: impl FnOnce(&mut Effort) -> T) -> T {
        let mut effort = 0;
        let done = work(&mut effort);
        if let Self::Left(left) = *self {
            *self = if effort < left { Self::Left(left - effort) } else { Self::Spent(now) };
        }
        done
    }
}

#[derive(Clone, Debug)]
pub(in crate::broker) struct UnpackingWaits {
    pub share: Share,
    whole_share: Effort,
    /// Between two turns nobody is in it unless the share is spent, so that who comes passes nobody.
    line: VecDeque<Unpacking>,
    /// Of those in line: each has one there.
    connections: SortedSet<ConnectionId>,
    /// Whose turn it was last.
    last: Option<RequestId>,
}

impl Default for UnpackingWaits {
    fn default() -> Self {
        Self::new(NetworkLimits::default().unpacking_share)
    }
}

impl UnpackingWaits {
    pub fn new(whole_share: Effort) -> Self {
        Self {
            share: Share::Left(whole_share),
            whole_share,
            line: VecDeque::new(),
            connections: SortedSet::new(),
            last: None,
        }
    }

    pub fn park(&mut self, turn: &mut Turn<'_>, unpacking: Unpacking) -> Handled {
        let Ask { request, connection, .. } = unpacking.ask();
        self.connections.insert(connection);
        turn.note(Event::RequestParked { request, why: WaitReason::Unpacking });
        let place = if self.last == Some(request) { self.line.len().min(BEGUN_MAX - 1) } else { self.line.len() };
        let unpacking = match unpacking {
            Unpacking::Produce(produce) if place >= BEGUN_MAX => {
                Unpacking::Unread(produce.ask, produce.body, produce.verified)
            }
            same => same,
        };
        self.line.insert(place, unpacking);
        Handled::Parked
    }

    /// Who goes on now. It is parked again if the share is not enough.
    pub fn take_next(&mut self, turn: &mut Turn<'_>) -> Option<Unpacking> {
        let next = self.line.pop_front_if(|_| !self.share.is_spent())?;
        let Ask { request, connection, .. } = next.ask();
        self.connections.remove(&connection);
        self.last = Some(request);
        turn.note(Event::RequestReleased { request, expired: false });
        Some(next)
    }

    /// A rest lasts while storage is behind, whose answer is a turn.
    pub fn next_deadline(&self, is_storage_behind: bool) -> Option<Instant> {
        match self.share {
            Share::Left(_) => None,
            Share::Spent(at) => Some(at + Duration::from_micros(1)),
            Share::RestsUntil(until) => (!is_storage_behind).then_some(until),
        }
    }

    pub fn on_tick(&mut self, now: Instant, is_storage_behind: bool) {
        self.share = match self.share {
            Share::Spent(at) => Share::RestsUntil(now + (now.since(at) / REST_PART).clamp(REST_MIN, REST_MAX)),
            Share::RestsUntil(until) if until <= now && !is_storage_behind => Share::Left(self.whole_share),
            same => same,
        };
    }

    pub fn on_closed(&mut self, connection: ConnectionId) {
        if self.connections.remove(&connection) {
            self.line.retain(|unpacking| unpacking.ask().connection != connection);
        }
    }

    pub fn has(&self, connection: ConnectionId) -> bool {
        self.connections.contains(&connection)
    }

    pub(super) fn searches(&self) -> impl Iterator<Item = &OffsetSearch> {
        self.line
            .iter()
            .filter_map(|unpacking| if let Unpacking::Search(search) = unpacking { Some(search) } else { None })
    }

    pub fn asks(&self) -> impl Iterator<Item = Ask> {
        self.line.iter().map(Unpacking::ask)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rest_begins_when_the_work_has_ended_and_is_longer_after_long_work() {
        for (worked, rests) in [(0, 1), (200, 50), (60_000, 100)] {
            let mut waits = UnpackingWaits::new(10);
            waits.share.spend(Instant::from_millis(5), |effort| *effort += 9);
            assert_eq!((waits.share, waits.next_deadline(false)), (Share::Left(1), None));
            waits.share.spend(Instant::from_millis(7), |effort| *effort += 1);
            waits.on_tick(Instant::from_millis(7 + worked), false);
            let until = Instant::from_millis(7 + worked + rests);
            waits.on_tick(Instant(until.0 - 1), false);
            assert_eq!((waits.share.is_spent(), waits.next_deadline(false)), (true, Some(until)));
            waits.on_tick(until, true);
            assert_eq!((waits.share.is_spent(), waits.next_deadline(true)), (true, None));
            waits.on_tick(until, false);
            assert_eq!(waits.share, Share::Left(10));
        }
    }
}
