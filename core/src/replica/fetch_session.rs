//! Incremental fetch sessions (KIP-227, `FetchManager`, `FetchSessionCache`): what a reader fetches, remembered, so that
//! it names and is told changes only.
//!
//! A partition whose reader knows all there is is *quiet*: the session passes it over until something happens to it. So a
//! Fetch costs what changed, not what is in its session.
//!
//! Differs from Kafka: a session gives way to a follower's, or once it was idle for `EVICTION`, never for being small; and
//! the partitions of all sessions together are bounded. A reader without a session is served in full.

mod session;

use std::{sync::Arc, time::Duration};

use self::session::{Quiet, Session};
use crate::{
    config::topic::TOPIC_NAME_BYTES_MAX, error::ErrorCode, ids::*, purgatory::Ticket, rng::Rng, sorted::SortedMap,
    time::Instant,
};

/// Default of `max.incremental.fetch.session.cache.slots`.
pub const SESSIONS_MAX: u32 = 1000;
/// `min.incremental.fetch.session.eviction.ms`.
const EVICTION: Duration = Duration::from_secs(120);
/// Partitions of all sessions.
const PARTITIONS_MAX: usize = 200_000;

/// The epoch of a request that opens a session, and of one that ends it (`FetchMetadata`).
pub const INITIAL_EPOCH: i32 = 0;
pub const FINAL_EPOCH: i32 = -1;

/// How a reader names a topic: by name up to version 12, by id from 13 on.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum TopicKey {
    Name(Arc<str>),
    Id(TopicId),
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct FetchKey {
    pub topic: TopicKey,
    pub partition: PartitionIndex,
}

/// From where a reader wants a partition, and how much.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FetchPosition {
    pub offset: Offset,
    /// Where a replica's own log begins; -1 of who has none.
    pub log_start: Offset,
    pub bytes_max: i32,
    /// -1: not told.
    pub current_leader_epoch: LeaderEpoch,
    /// Of the last record it has; -1: not told.
    pub last_fetched_epoch: LeaderEpoch,
    /// The high watermark that a replica knows, where it wants to hear at once of a higher one; else `NO_WATERMARK`.
    pub high_watermark: Offset,
}

/// What Kafka's replicas send.
pub const NO_WATERMARK: Offset = Offset::MAX;

impl FetchPosition {
    /// Whether an answer to the one is one to the other.
    pub fn is_same_place(&self, other: &Self) -> bool {
        *self == Self { high_watermark: self.high_watermark, log_start: self.log_start, ..*other }
    }

    /// Whether the reader wants to hear of `high_watermark` at once: it has what lies below it, and does not know that.
    pub fn lacks_watermark(&self, high_watermark: Offset) -> bool {
        self.high_watermark < high_watermark.min(self.offset)
    }
}

/// What an answer tells of a partition, beside its records.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Told {
    pub high_watermark: Offset,
    pub log_start: Offset,
    /// It took room in the answer: for records, or for those that then could not be loaded.
    pub has_had_turn: bool,
    /// An error, or where the logs part: always told.
    pub is_urgent: bool,
    /// The reader knows all there is, until something happens to this partition (`FetchSessions::touch`).
    pub quiet: Option<TopicPartition>,
}

/// What a reader knows of a partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Known {
    /// As in `SessionReader`.
    pub replica: Option<BrokerId>,
    /// It has everything below.
    pub offset: Offset,
    pub high_watermark: Offset,
    pub log_start: Offset,
}

/// Who reads in a session.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SessionReader {
    /// It names topics by id.
    pub by_id: bool,
    /// The broker that follows, if one does.
    pub replica: Option<BrokerId>,
}

/// How a request stands to the sessions there are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FetchContext {
    /// All partitions are named, all are told, nothing is kept.
    Sessionless,
    /// As sessionless, and a session begins with the answer.
    Full { by_id: bool },
    /// Only what changed is told. `epoch` is the session's after this request.
    Incremental { session: i32, epoch: i32 },
}

#[derive(Clone, Debug)]
pub struct FetchSessions {
    sessions_max: u32,
    sessions: SortedMap<i32, Session>,
    /// Of all sessions.
    partitions: usize,
    quiet: Quiet,
}

/// What a request says of its session.
#[derive(Clone, Debug)]
pub struct SessionAsk {
    pub session: i32,
    pub epoch: i32,
    /// Whether its version names topics by id.
    pub by_id: bool,
    pub named: Vec<(FetchKey, FetchPosition)>,
    pub forgotten: Vec<FetchKey>,
}

impl Default for FetchSessions {
    fn default() -> Self {
        Self::new(SESSIONS_MAX)
    }
}

impl FetchSessions {
    /// `max.incremental.fetch.session.cache.slots`.
    pub fn new(sessions_max: u32) -> Self {
        Self { sessions_max, sessions: SortedMap::new(), partitions: 0, quiet: Quiet::new() }
    }

    pub fn len(&self) -> usize {
        self.sessions.len()
    }

    /// Partitions of all sessions.
    pub fn partitions(&self) -> usize {
        self.sessions.values().map(Session::len).sum()
    }

    pub fn is_empty(&self) -> bool {
        self.sessions.is_empty()
    }

    pub fn contains(&self, session: i32) -> bool {
        self.sessions.contains_key(&session)
    }

    /// Who opened it. A request may name a session that is not its own.
    pub fn reader(&self, session: i32) -> Option<SessionReader> {
        self.sessions.get(&session).map(|session| session.reader)
    }

    /// Takes a request in. Gives its context and the partitions of which there may be something to tell, in order of service.
    ///
    /// # Errors
    /// `FetchSessionIdNotFound`, `InvalidFetchSessionEpoch`, `FetchSessionTopicIdError`, each of the whole request.
    pub fn begin(
        &mut self,
        now: Instant,
        ask: SessionAsk,
    ) -> Result<(FetchContext, Vec<(FetchKey, FetchPosition)>), ErrorCode> {
        let SessionAsk { session, epoch, by_id, named, forgotten } = ask;
        // P3: sessions are bounded by how many partitions they have, which says nothing of a name that no topic can have.
        let is_too_long =
            |key: &FetchKey| matches!(&key.topic, TopicKey::Name(name) if name.len() > TOPIC_NAME_BYTES_MAX);
        let may_be_kept = !named.iter().any(|(key, _)| is_too_long(key));
        if matches!(epoch, INITIAL_EPOCH | FINAL_EPOCH) {
            self.remove(session);
            let opens = epoch == INITIAL_EPOCH && may_be_kept;
            let context = if opens { FetchContext::Full { by_id } } else { FetchContext::Sessionless };
            return Ok((context, named));
        }
        if !may_be_kept {
            self.remove(session);
        }
        let found = self.sessions.get_mut(&session).ok_or(ErrorCode::FetchSessionIdNotFound)?;
        if found.epoch != epoch {
            return Err(ErrorCode::InvalidFetchSessionEpoch);
        }
        if found.reader.by_id != by_id {
            return Err(ErrorCode::FetchSessionTopicIdError);
        }
        let before = found.len();
        found.update(&mut self.quiet, named, forgotten);
        let (after, reader) = (found.len(), found.reader);
        (found.last_used, found.epoch, found.parked) = (now, epoch_after(found.epoch), None);
        let (context, partitions) = (FetchContext::Incremental { session, epoch: found.epoch }, found.due());
        self.partitions = self.partitions + after - before;
        // Whoever was not told that a partition found no room would wait for it for ever.
        if !self.make_room(now, (session, reader), (0, 0)) {
            self.remove(session);
            return Err(ErrorCode::FetchSessionIdNotFound);
        }
        if after == 0 {
            self.remove(session);
            return Ok((FetchContext::Sessionless, Vec::new()));
        }
        Ok((context, partitions))
    }

    /// The answer to a `Full` request is on its way: remembers what it told. Gives the session's id, 0 for none.
    pub fn open(
        &mut self,
        now: Instant,
        rng: &mut Rng,
        reader: SessionReader,
        partitions: Vec<(FetchKey, FetchPosition, Told)>,
    ) -> i32 {
        if !self.make_room(now, (0, reader), (1, partitions.len())) {
            return 0;
        }
        let id = loop {
            let id = (rng.next_u64() >> 33) as i32;
            if id > 0 && !self.sessions.contains_key(&id) {
                break id;
            }
        };
        let mut session = Session::new(id, epoch_after(INITIAL_EPOCH), reader, now);
        for (key, position, told) in partitions {
            session.put(&mut self.quiet, key.clone(), position);
            session.is_worth_telling(&mut self.quiet, &key, told);
        }
        self.partitions += session.len();
        self.sessions.insert(id, session);
        id
    }

    /// Whether the answer to an incremental request has to tell of the partition. Remembers that it does.
    pub fn is_worth_telling(&mut self, session: i32, key: &FetchKey, told: Told) -> bool {
        let found = self.sessions.get_mut(&session);
        found.is_none_or(|session| session.is_worth_telling(&mut self.quiet, key, told))
    }

    /// Something happened to the partition. Gives requests that wait in sessions where it was quiet: they wait for it too.
    pub fn touch(&mut self, id: TopicPartition) -> Vec<Ticket> {
        let of_id = self.quiet.range((id, i32::MIN)..=(id, i32::MAX));
        let woken: Vec<(i32, FetchKey)> = of_id.map(|((_, session), key)| (*session, key.clone())).collect();
        let wake = |(session, key): (i32, FetchKey)| {
            let session = self.sessions.get_mut(&session)?;
            session.wake(&mut self.quiet, &key);
            session.parked
        };
        woken.into_iter().filter_map(wake).collect()
    }

    /// The latest request of the session waits. What it asks for is `due` from time to time.
    pub fn on_parked(&mut self, session: i32, ticket: Ticket) {
        if let Some(session) = self.sessions.get_mut(&session) {
            session.parked = Some(ticket);
        }
    }

    /// What `on_parked` was told of its latest request.
    pub fn parked(&self, session: i32) -> Option<Ticket> {
        self.sessions.get(&session)?.parked
    }

    /// Partitions of which there may be something to tell, in order of service. `None`: the session has gone on, or is gone.
    pub fn due(&self, session: i32, epoch: i32) -> Option<Vec<(FetchKey, FetchPosition)>> {
        self.sessions.get(&session).filter(|session| session.epoch == epoch).map(Session::due)
    }

    /// What is passed over, and what its readers know of it.
    pub fn quiet(&self) -> impl Iterator<Item = (TopicPartition, Known)> {
        self.quiet.iter().filter_map(|((id, session), key)| Some((*id, self.sessions.get(session)?.known(key)?)))
    }

    /// Whether a request's session has gone on, or is closed, since the request was begun.
    pub fn is_overtaken(&self, context: FetchContext) -> bool {
        let FetchContext::Incremental { session, epoch } = context else { return false };
        self.sessions.get(&session).is_none_or(|session| session.epoch != epoch)
    }

    fn remove(&mut self, session: i32) {
        if let Some(removed) = self.sessions.remove(&session) {
            self.partitions -= removed.len();
            removed.leave(&mut self.quiet);
        }
    }

    /// Whether there is room for so many more sessions and partitions, once others have given way to `reader` and its session.
    fn make_room(&mut self, now: Instant, (own, reader): (i32, SessionReader), more: (usize, usize)) -> bool {
        let gives_way = |session: &&Session| {
            let is_lesser = reader.replica.is_some() && session.reader.replica.is_none();
            session.id != own && (is_lesser || now.since(session.last_used) > EVICTION)
        };
        while self.sessions.len() + more.0 > self.sessions_max as usize || self.partitions + more.1 > PARTITIONS_MAX {
            let oldest = self.sessions.values().filter(gives_way).min_by_key(|session| session.last_used);
            let Some(oldest) = oldest.map(|session| session.id) else { return false };
            self.remove(oldest);
        }
        true
    }
}

/// `FetchMetadata.nextEpoch`.
fn epoch_after(epoch: i32) -> i32 {
    if epoch == i32::MAX { 1 } else { epoch + 1 }
}

#[cfg(test)]
mod tests;
