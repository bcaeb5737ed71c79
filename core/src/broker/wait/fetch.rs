//! Fetches that wait: for more bytes (Kafka's `DelayedFetch`), or for bytes that are not in memory
//! (`DelayedRemoteFetch`).

#[cfg(test)]
mod tests;

use std::time::Duration;

use bytes::Bytes;
use kafka_wire::FetchRequest;

use super::{
    Released, STORAGE_PATIENCE,
    room::{ROW_BYTES, has_room},
};
use crate::{
    broker::{
        Topics,
        api::{
            Ask, Handled,
            fetch::{Fetching, Found, Reader, refuse_session, session_ask},
        },
    },
    effect::Frame,
    error::ErrorCode,
    ids::*,
    log::{ColdRange, Log},
    purgatory::{Purgatory, Ticket},
    replica::{
        Partition,
        fetch_session::{FetchContext, FetchSessions},
    },
    sorted::SortedSet,
    time::{Instant, sooner},
    trace::{Event, event::WaitReason},
    turn::Turn,
};

/// So long after its time a Fetch still loads more: on through holes, or again a file that is being replaced. Then it gives what it has,
/// the last hole as a batch without records: a reader who timed out would begin at the first again.
const OVERTIME_MAX: Duration = Duration::from_secs(5);

#[derive(Clone, Debug, Default)]
pub(in crate::broker) struct FetchWaits {
    sessions: FetchSessions,
    parked: Purgatory<TopicPartition, Fetching>,
    cold: Purgatory<IoId, ColdFetch>,
}

/// A Fetch of which some partitions are being loaded.
#[derive(Clone, Debug)]
struct ColdFetch {
    fetching: Fetching,
    found: Found,
    /// Loads under way, each with the partition's place and what was asked for.
    loads: Vec<(IoId, u32, ColdRange)>,
    /// What was read is gone from a log by now, another file has taken its place, or it was in vain: it begins anew.
    is_stale: bool,
    /// Something was left out, because its file is just being replaced: it begins anew unless it is late.
    is_unsure: bool,
}

impl ColdFetch {
    /// Takes what a load gave. True if it was the last one.
    fn take(&mut self, topics: &Topics, io: IoId, loaded: Option<&Bytes>) -> bool {
        if let Some(at) = self.loads.iter().position(|(load, ..)| *load == io) {
            let (_, index, range) = self.loads.swap_remove(at);
            let asked = self.fetching.partitions.get(index as usize);
            let id = asked.and_then(|(key, _)| topics.located(key).ok());
            let log = id.and_then(|id| topics.partitions.get(id)).map(Partition::log);
            // T2: only the log that the records are of knows which of them were aborted.
            match log.filter(|log| !log.has_let_go_of(&range)) {
                Some(log) => self.take_records(log, index, range, loaded),
                None => self.is_stale = true,
            }
        }
        self.loads.is_empty()
    }

    fn take_records(&mut self, log: &Log, index: u32, range: ColdRange, loaded: Option<&Bytes>) {
        let records = loaded.map_or(Err(ErrorCode::KafkaStorageError), |bytes| Log::cut(&range, bytes.clone()));
        let next = records.as_ref().ok().and_then(|records| range.goes_on_at(records));
        let Some(told) = self.found.partitions.get_mut(index as usize) else { return };
        // Records of either file will do, but what is known of aborted ones is of the old (T2): the new may lack their marker.
        let has_aborts = |records| told.aborted.is_some() && !log.aborted_in(range.from, records).is_empty();
        let is_of_use =
            || next.is_none() && records.as_ref().is_ok_and(|found| !found.is_empty() && !has_aborts(found));
        if log.is_replacing(&range.file) && !is_of_use() {
            self.is_unsure = true;
            return;
        }
        match records {
            Err(error) => (told.error, told.records) = (Some(error), Frame::default()),
            // A placeholder stays only where nothing follows that may be read: the reader gets behind it, and waits there.
            Ok(records) if !records.is_empty() && (range.at_least_one || next.is_none()) => told.records = records,
            Ok(_) if range.at_least_one && told.records.is_empty() => {
                self.fetching.loaded_in_vain.retain(|loaded| loaded.file != range.file);
                self.fetching.loaded_in_vain.push(range.clone());
                self.is_stale = true;
            }
            Ok(_) => {}
        }
        if let (Some(next), Some(end)) = (next, range.sparse_to) {
            // What the other partitions have loaded is kept: there may be many segments of nothing.
            let bytes_max = self.found.give_back(&self.fetching, &range);
            match log.read_sparse(next, end, (bytes_max, range.at_least_one)) {
                Ok(read) => self.found.take(index, read),
                Err(_) => self.is_stale = true,
            }
        }
        if let Some(told) = self.found.partitions.get_mut(index as usize)
            && let Some(aborted) = &mut told.aborted
        {
            *aborted = log.aborted_in(range.from, &told.records);
        }
    }

    /// Nothing more is waited for: what is missing is told as an error.
    fn give_up(mut self, topics: &Topics) -> Self {
        while let Some(&(io, ..)) = self.loads.first() {
            self.take(topics, io, None);
        }
        self
    }
}

impl FetchWaits {
    pub fn new(sessions_max: u32) -> Self {
        Self { sessions: FetchSessions::new(sessions_max), ..Self::default() }
    }

    pub fn on_fetch(
        &mut self,
        turn: &mut Turn<'_>,
        topics: &mut Topics,
        ask: Ask,
        mut request: FetchRequest,
    ) -> Handled {
        let asked = session_ask(&mut request, ask.version);
        let (session, before) = (asked.session, self.sessions.parked(asked.session));
        let begun = self.sessions.begin(turn.now.monotonic, asked);
        if let Some(before) = before.filter(|_| self.sessions.parked(session).is_none()) {
            self.dismiss(turn.now.monotonic, before);
        }
        let begun = match begun {
            Ok(begun) => begun,
            Err(error) => return refuse_session(turn, ask, error),
        };
        if request.session_epoch <= 0 && request.session_id != 0 && ask.version >= 7 {
            turn.note(Event::FetchSessionClosed { session: request.session_id });
        }
        let fetching = Fetching::new(turn, &topics.catalog.config, ask, &request, begun);
        self.look(turn, topics, fetching)
    }

    /// Its session has gone on, so that it can only be refused. P3: each would keep all the session's partitions until then.
    fn dismiss(&mut self, now: Instant, ticket: Ticket) {
        if let Some(fetching) = self.parked.take(ticket) {
            self.parked.park(now, Vec::new(), Fetching { partitions: Vec::new(), ..fetching });
        }
    }

    /// Answers it with what there is, if that is enough; or it waits.
    fn look(&mut self, turn: &mut Turn<'_>, topics: &mut Topics, fetching: Fetching) -> Handled {
        let found = topics.read_all(turn.now.monotonic, &fetching);
        topics.note_positions(turn, &fetching, &found);
        if !found.cold.is_empty() {
            return match self.has_room_for(&fetching) {
                true => self.load(turn, topics, fetching, found),
                false => self.reply(turn, topics, fetching, found),
            };
        }
        // Its session may have gone on while it was loaded.
        let is_overtaken = self.sessions.is_overtaken(fetching.context);
        let is_over = fetching.deadline <= turn.now.monotonic || is_overtaken;
        if found.is_enough_for(&fetching) || is_over || !self.has_room_for(&fetching) {
            return self.reply(turn, topics, fetching, found);
        }
        turn.note(Event::RequestParked { request: fetching.ask.request, why: WaitReason::MoreBytes });
        self.park(turn.now.monotonic, topics, fetching);
        Handled::Parked
    }

    fn has_room_for(&self, fetching: &Fetching) -> bool {
        let kept_bytes = |fetching: &Fetching| fetching.partitions.len() * ROW_BYTES;
        has_room(kept_bytes(fetching), self.all().map(kept_bytes))
    }

    fn all(&self) -> impl Iterator<Item = &Fetching> {
        self.parked.iter().map(|(.., fetching)| fetching).chain(self.cold.iter().map(|(.., cold)| &cold.fetching))
    }

    /// Something happened to these partitions: records, a new start, their end.
    pub fn on_touched(
        &mut self,
        turn: &mut Turn<'_>,
        topics: &mut Topics,
        ids: &SortedSet<TopicPartition>,
    ) -> Released {
        for &id in ids.iter() {
            self.sessions.touch(id).into_iter().for_each(|ticket| self.parked.watch(ticket, id));
        }
        let (mut all_found, sessions) = (Vec::new(), &self.sessions);
        let done = self.parked.release_any(ids.iter().copied(), |fetching| {
            fetching.look_again(sessions);
            if topics.is_short_of(turn.now.monotonic, fetching) {
                return false;
            }
            let found = topics.read_all(turn.now.monotonic, fetching);
            let is_done = !found.cold.is_empty() || found.is_enough_for(fetching);
            all_found.extend(is_done.then_some(found));
            is_done
        });
        let mut released = Vec::new();
        for (fetching, found) in done.into_iter().zip(all_found) {
            let ask = fetching.ask;
            turn.note(Event::RequestReleased { request: ask.request, expired: false });
            match found.cold.is_empty() {
                true => released.push((ask, self.reply(turn, topics, fetching, found))),
                false => _ = self.load(turn, topics, fetching, found),
            }
        }
        released
    }

    pub fn on_loaded(&mut self, turn: &mut Turn<'_>, topics: &mut Topics, io: IoId, bytes: &Bytes) -> Released {
        let done = self.cold.release(io, |cold| cold.take(topics, io, Some(bytes)));
        self.release_cold(turn, topics, done, false)
    }

    /// A load failed: its file is gone, or storage is.
    pub fn on_load_failed(&mut self, turn: &mut Turn<'_>, topics: &mut Topics, io: IoId) -> Released {
        let done = self.cold.release(io, |cold| cold.take(topics, io, None));
        self.release_cold(turn, topics, done, false)
    }

    pub fn on_closed(&mut self, connection: ConnectionId) {
        self.parked.take_where(|fetching| fetching.ask.connection == connection);
        self.cold.take_where(|cold| cold.fetching.ask.connection == connection);
    }

    pub fn next_deadline(&self) -> Option<Instant> {
        sooner(self.parked.next_deadline(), self.cold.next_deadline())
    }

    /// Whose time is over gets what there is; whose throttle has opened, if that is enough. Who was dismissed is refused.
    pub fn expire(&mut self, turn: &mut Turn<'_>, topics: &mut Topics) -> Released {
        let mut released = Vec::new();
        for fetching in self.parked.expire(turn.now.monotonic) {
            let (ask, expired) = (fetching.ask, fetching.deadline <= turn.now.monotonic);
            let found = topics.read_all(turn.now.monotonic, &fetching);
            let may_wait = !expired && !self.sessions.is_overtaken(fetching.context);
            if may_wait && found.cold.is_empty() && !found.is_enough_for(&fetching) {
                self.park(turn.now.monotonic, topics, fetching);
                continue;
            }
            turn.note(Event::RequestReleased { request: ask.request, expired });
            match found.cold.is_empty() {
                true => released.push((ask, self.reply(turn, topics, fetching, found))),
                false => _ = self.load(turn, topics, fetching, found),
            }
        }
        let given_up = self.cold.expire(turn.now.monotonic).into_iter().map(|cold| cold.give_up(topics)).collect();
        released.extend(self.release_cold(turn, topics, given_up, true));
        released
    }

    pub fn requests(&self) -> impl Iterator<Item = RequestId> {
        self.all().map(|fetching| fetching.ask.request)
    }

    /// How many sessions there are, and with how many partitions.
    pub fn sessions(&self) -> (usize, usize) {
        (self.sessions.len(), self.sessions.partitions())
    }

    /// A partition that a session passes over though there is something that its reader does not know.
    pub fn missed(&self, topics: &Topics) -> Option<TopicPartition> {
        let is_quiet = |id, known| topics.partitions.get(id).is_some_and(|partition| partition.is_quiet(known));
        self.sessions.quiet().find(|(id, known)| !is_quiet(*id, *known)).map(|(id, _)| id)
    }

    pub fn len(&self) -> usize {
        self.parked.len() + self.cold.len()
    }

    /// How many of them are of brokers that follow.
    pub fn replicas(&self) -> usize {
        self.all().filter(|fetching| matches!(fetching.reader, Reader::Replica { .. })).count()
    }

    fn park(&mut self, now: Instant, topics: &Topics, fetching: Fetching) {
        let keys: SortedSet<TopicPartition> =
            fetching.partitions.iter().filter_map(|(key, _)| topics.located(key).ok()).collect();
        let (context, partitions) = (fetching.context, &topics.partitions);
        // Nothing happens to a partition when its throttle opens.
        let opens = fetching.replica().and_then(|replica| {
            keys.iter().find_map(|id| partitions.withheld_until(now, partitions.get(*id)?, replica))
        });
        let deadline = opens.map_or(fetching.deadline, |opens| opens.min(fetching.deadline));
        let ticket = self.parked.park(deadline, keys.into_iter().collect(), fetching);
        if let FetchContext::Incremental { session, .. } = context {
            self.sessions.on_parked(session, ticket);
        }
    }

    /// Parks it until what it needs is in memory.
    fn load(&mut self, turn: &mut Turn<'_>, topics: &mut Topics, fetching: Fetching, mut found: Found) -> Handled {
        let cold = std::mem::take(&mut found.cold);
        let loads: Vec<_> =
            cold.into_iter().map(|(index, range)| (topics.dir.load(turn, &range), index, range)).collect();
        turn.note(Event::RequestParked { request: fetching.ask.request, why: WaitReason::ColdRead });
        let keys = loads.iter().map(|(io, ..)| *io).collect();
        self.cold.park(
            turn.now.monotonic + STORAGE_PATIENCE,
            keys,
            ColdFetch { fetching, found, loads, is_stale: false, is_unsure: false },
        );
        Handled::Parked
    }

    fn release_cold(
        &mut self,
        turn: &mut Turn<'_>,
        topics: &mut Topics,
        done: Vec<ColdFetch>,
        expired: bool,
    ) -> Released {
        let mut released = Vec::new();
        for ColdFetch { mut fetching, found, is_stale, is_unsure, .. } in done {
            let ask = fetching.ask;
            turn.note(Event::RequestReleased { request: ask.request, expired });
            let has_time = turn.now.monotonic < fetching.deadline + OVERTIME_MAX;
            let handled = match expired {
                false if is_stale || (is_unsure && has_time) => {
                    fetching.look_again(&self.sessions);
                    self.look(turn, topics, fetching)
                }
                false if !found.cold.is_empty() && has_time => self.load(turn, topics, fetching, found),
                _ => self.reply(turn, topics, fetching, found),
            };
            if !matches!(handled, Handled::Parked) {
                released.push((ask, handled));
            }
        }
        released
    }

    fn reply(&mut self, turn: &mut Turn<'_>, topics: &mut Topics, fetching: Fetching, found: Found) -> Handled {
        for ((key, position), told) in fetching.partitions.iter().zip(&found.partitions) {
            if let (false, Ok(id)) = (told.records.is_empty(), topics.located(key)) {
                let TopicPartition { topic, partition } = id;
                if matches!(fetching.reader, Reader::Replica { .. }) {
                    topics.partitions.note_sent(turn.now.monotonic, id, told.records.len());
                }
                let (request, bytes) = (fetching.ask.request, told.records.len() as u32);
                turn.note(Event::BatchesRead { request, topic, partition, offset: position.offset, bytes });
            }
        }
        fetching.reply(turn, topics, found, &mut self.sessions)
    }
}
