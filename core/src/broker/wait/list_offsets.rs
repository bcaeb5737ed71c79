//! ListOffsets requests that search for a time in bytes that are not in memory.
//!
//! Each has one load in flight, of the first of its partitions that is not answered. A load that fails because
//! retention took its file begins that partition's search anew; any other tells KAFKA_STORAGE_ERROR for it. Once the
//! broker has read its share of batches, a search goes on from `wait/unpacking`.

use std::{collections::VecDeque, time::Duration};

use bytes::Bytes;
use kafka_wire::{ListOffsetsResponse, list_offsets_response::ListOffsetsPartitionResponse};

use super::{
    Released,
    room::{ROW_BYTES, has_room},
    unpacking::{Share, Unpacking, UnpackingWaits},
};
use crate::{
    broker::{
        Topics,
        api::{
            Ask, Handled,
            list_offsets::{refuse, tell},
        },
    },
    error::ErrorCode,
    ids::*,
    log::{ColdRange, TimestampSearch},
    purgatory::Purgatory,
    record::Effort,
    replica::Sight,
    time::{Instant, Timestamp},
    trace::{Event, event::WaitReason},
    turn::Turn,
};

/// Default of `remote.list.offsets.request.timeout.ms`: for requests that do not say how long they wait.
const TIMEOUT: Duration = Duration::from_secs(30);

/// Requests by the load that each waits for.
#[derive(Clone, Debug, Default)]
pub(in crate::broker) struct ListOffsetsWaits {
    parked: Purgatory<IoId, OffsetSearch>,
}

/// A request and its answer so far.
#[derive(Clone, Debug)]
pub(in crate::broker) struct OffsetSearch {
    pub ask: Ask,
    deadline: Instant,
    response: ListOffsetsResponse,
    /// Partitions that are not answered. The load is for the first.
    sought: VecDeque<Sought>,
    /// What is being loaded, and what for.
    loading: Option<(ColdRange, Timestamp)>,
    /// What came of that. `None`: it failed.
    loaded: Option<Bytes>,
}

/// A partition whose answer lies in a batch.
#[derive(Clone, Copy, Debug)]
pub(in crate::broker) struct Sought {
    pub id: TopicPartition,
    /// The topic's and the partition's place in the answer.
    pub place: (u32, u32),
    /// As asked.
    pub timestamp: i64,
    pub sight: Sight,
}

impl OffsetSearch {
    /// It goes on for no longer than `timeout_ms` (0: the default).
    pub fn new(
        turn: &Turn<'_>,
        ask: Ask,
        response: ListOffsetsResponse,
        sought: VecDeque<Sought>,
        timeout_ms: i32,
    ) -> Self {
        let timeout = if timeout_ms > 0 { Duration::from_millis(timeout_ms as u64) } else { TIMEOUT };
        Self { ask, deadline: turn.now.monotonic + timeout, response, sought, loading: None, loaded: None }
    }

    pub(super) fn kept_bytes(&self) -> usize {
        self.response.topics.iter().map(|topic| (1 + topic.partitions.len()) * ROW_BYTES).sum()
    }

    /// Searches as far as memory and the share go. Gives the load that is needed next, if that is what stops it.
    fn advance(&mut self, turn: &mut Turn<'_>, topics: &mut Topics, share: &mut Share) -> Option<IoId> {
        while let Some(first) = self.sought.front().copied().filter(|_| !share.is_spent()) {
            match share.spend(turn.now.monotonic, |effort| self.search(topics, first, effort)) {
                Ok(TimestampSearch::Load { at_or_after, range }) => {
                    let io = topics.dir.load(turn, &range);
                    self.loading = Some((range, at_or_after));
                    return Some(io);
                }
                Ok(found) => tell(self.ask, row(&mut self.response, first.place), &found),
                Err(error) => row(&mut self.response, first.place).error_code = refuse(turn, self.ask, error),
            }
            self.sought.pop_front();
        }
        None
    }

    /// One step for the first partition, with the bytes that it has waited for if it has.
    fn search(&mut self, topics: &Topics, first: Sought, effort: &mut Effort) -> Result<TimestampSearch, ErrorCode> {
        let (Some((range, at_or_after)), loaded) = (self.loading.take(), self.loaded.take()) else {
            return topics.search(first, effort);
        };
        let log = topics.searched(first.id, first.sight)?.log();
        if log.has_let_go_of(&range) || (loaded.is_some() && log.is_replacing(&range.file)) {
            return topics.search(first, effort);
        }
        let bytes = loaded.ok_or(ErrorCode::KafkaStorageError)?;
        topics.visible(first.id, log.search_timestamp_in(at_or_after, &range, bytes, effort)?, first.sight)
    }

    /// Of one that needs no load.
    fn answer_or_wait(self, turn: &mut Turn<'_>, unpacking: &mut UnpackingWaits) -> Handled {
        match self.sought.is_empty() {
            true => self.answer(turn),
            false => unpacking.park(turn, Unpacking::Search(self)),
        }
    }

    /// What is not found yet is REQUEST_TIMED_OUT.
    fn answer(mut self, turn: &mut Turn<'_>) -> Handled {
        for late in self.sought {
            row(&mut self.response, late.place).error_code = self.ask.refuse(turn, ErrorCode::RequestTimedOut);
        }
        self.ask.reply(&self.response)
    }
}

impl ListOffsetsWaits {
    /// Of a request that has just come, or whose turn it is to unpack.
    pub fn go_on(
        &mut self,
        turn: &mut Turn<'_>,
        topics: &mut Topics,
        unpacking: &mut UnpackingWaits,
        mut search: OffsetSearch,
    ) -> Handled {
        let others = self.parked.iter().map(|(.., other)| other).chain(unpacking.searches());
        if search.deadline <= turn.now.monotonic || !has_room(search.kept_bytes(), others.map(OffsetSearch::kept_bytes))
        {
            return search.answer(turn);
        }
        let Some(io) = search.advance(turn, topics, &mut unpacking.share) else {
            return search.answer_or_wait(turn, unpacking);
        };
        turn.note(Event::RequestParked { request: search.ask.request, why: WaitReason::ColdRead });
        self.parked.park(search.deadline, vec![io], search);
        Handled::Parked
    }

    /// A load ended. `None`: it failed.
    pub fn on_loaded(
        &mut self,
        turn: &mut Turn<'_>,
        topics: &mut Topics,
        unpacking: &mut UnpackingWaits,
        io: IoId,
        bytes: Option<&Bytes>,
    ) -> Released {
        let mut released = Released::new();
        for mut search in self.parked.release(io, |_| true) {
            search.loaded = bytes.cloned();
            match search.advance(turn, topics, &mut unpacking.share) {
                Some(io) => _ = self.parked.park(search.deadline, vec![io], search),
                None => {
                    turn.note(Event::RequestReleased { request: search.ask.request, expired: false });
                    released.push((search.ask, search.answer_or_wait(turn, unpacking)));
                }
            }
        }
        released
    }

    /// The deadline of these is over.
    pub fn expire(&mut self, turn: &mut Turn<'_>) -> Released {
        let mut released = Released::new();
        for search in self.parked.expire(turn.now.monotonic) {
            let ask = search.ask;
            released.push((ask, search.answer(turn)));
            turn.note(Event::RequestReleased { request: ask.request, expired: true });
        }
        released
    }

    pub fn next_deadline(&self) -> Option<Instant> {
        self.parked.next_deadline()
    }

    pub fn on_closed(&mut self, connection: ConnectionId) {
        self.parked.take_where(|search| search.ask.connection == connection);
    }

    pub fn requests(&self) -> impl Iterator<Item = RequestId> {
        self.parked.iter().map(|(.., search)| search.ask.request)
    }

    pub fn len(&self) -> usize {
        self.parked.len()
    }
}

fn row(response: &mut ListOffsetsResponse, place: (u32, u32)) -> &mut ListOffsetsPartitionResponse {
    &mut response.topics[place.0 as usize].partitions[place.1 as usize]
}
