//! Fetch (key 1, versions 4–18)
//!
//! Behaviour
//! - Readers of committed records get none from the first transaction on that is open, and are told which were aborted.
//! - Whole batches from the one that holds the asked offset on, never at or beyond the high watermark; the first partition
//!   that has any gives at least one, however large.
//! - Of a partition that is named twice the last one counts.
//! - An offset up to the log's end is answered with nothing; below the log's start or above its end it is OFFSET_OUT_OF_RANGE.
//! - With less than the asked bytes, and no partition in error, it waits in `wait/fetch` up to the asked time.
//! - A partition that has more than its share of the answer counts with all of that share, though only whole batches are sent.
//! - Batches that are not in memory are loaded first; such an answer does not wait for more.
//! - In a session (KIP-227) only partitions with something new are told, and only those to which something happened are read.
//! - Who does not lead the partition, or in another epoch, says who does and where that broker is (KIP-951).
//! - A reader whose last epoch ends elsewhere here is told where (KIP-595), and gets no records.
//! - Brokers that follow come in by their own listener. They get all there is, and by where they fetch from the high
//!   watermark moves, and who is in sync.
//! - Replicas that are throttled and not in sync get their records at the rate that is set (KIP-73).
//! - A consumer that says where it stands is sent to a replica in its rack (KIP-392). From version 11 on replicas that follow
//!   serve consumers too, up to where they know that records are committed.
//!
//! Versions
//! - 5 log start offset · 7 sessions · 9 current leader epoch · 11 rack · 12 flexible, last fetched epoch · 13 topic ids
//! - 15 replica state · 16 node endpoints · 17 replica directory · 18 high watermark of the reader
//!
//! Differs from Kafka
//! - A replica that has not heard of its leader for `replica.lag.time.max.ms` serves no consumers: they ask the leader again.
//! - A client's Fetch with a replica id is refused per partition with TOPIC_AUTHORIZATION_FAILED, as by a Kafka whose client lacks
//!   ClusterAction.
//! - A follower ahead of the log's end is told where that is, as if the logs parted there; Kafka's has to ask ListOffsets.
//! - Kafka may cut the last batch at the size limit; here batches are whole.
//! - Sizes below 0 are 0, and an isolation level that does not exist is 0; there Kafka is at a loss (UNKNOWN_SERVER_ERROR).
//! - It waits for the asked bytes in an older segment too; Kafka answers at once there.
//! - A topic of a session that was deleted is UNKNOWN_TOPIC_ID; Kafka has other errors for it, and tells each of its partitions.
//! - Partitions are told in the order in which they were asked for; Kafka has those it does not know last.
//! - Who names a topic by more than 249 bytes gets no session, and loses the one that it has.

use std::time::Duration;

use kafka_wire::{
    FetchRequest,
    fetch_request::{FetchPartition, FetchTopic},
};
use kafka_wire_core::{StrBytes, Uuid};

use super::{Ask, Handled, NamedTopic, keep_last};
use crate::{
    broker::{Topics, current_leader::add_endpoint},
    config::value::ReplicaSelector,
    effect::{Frame, Listener},
    error::ErrorCode,
    ids::*,
    log::{ColdRange, Read},
    replica::{
        FollowerPosition, Partition, Sight,
        fetch_session::{
            FetchContext, FetchKey, FetchPosition, FetchSessions, Known, SessionAsk, SessionReader, Told, TopicKey,
        },
    },
    time::Instant,
    trace::Event,
    turn::Turn,
    wire::{
        endpoint::NodeEndpoint,
        fetch::{FetchAnswer, FetchedPartition, FetchedTopic},
    },
};

/// `fetch.max.bytes` of a broker: no answer carries more, but for one batch.
const BYTES_MAX: i32 = 55 * 1024 * 1024;
/// Bytes that one request may have loaded from storage at once.
const COLD_BYTES_MAX: u64 = 8 * 1024 * 1024;
/// The longest wait a client may ask for.
const WAIT_MAX: Duration = Duration::from_secs(600);

/// A Fetch under way.
#[derive(Clone, Debug)]
pub(in crate::broker) struct Fetching {
    pub ask: Ask,
    pub context: FetchContext,
    pub partitions: Vec<(FetchKey, FetchPosition)>,
    pub bytes_max: u64,
    pub bytes_min: u64,
    pub deadline: Instant,
    pub is_read_committed: bool,
    pub reader: Reader,
    /// Of a consumer that may read from any replica: where it stands, "" if it does not say (KIP-392).
    pub rack: Option<Box<str>>,
}

/// Who fetches.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::broker) enum Reader {
    Consumer,
    /// A broker that follows, by the registration that it has.
    Replica {
        id: BrokerId,
        epoch: BrokerEpoch,
    },
    /// A client that says to be a broker.
    Impostor,
}

impl Reader {
    fn of(ask: Ask, request: &FetchRequest) -> Self {
        // Version 15 moved it (KIP-903).
        let id = request.replica_id.max(request.replica_state.replica_id);
        match (id, ask.listener) {
            (..0, _) => Self::Consumer,
            (_, Listener::Client) => Self::Impostor,
            (id, Listener::Broker) => Self::Replica { id: BrokerId(id), epoch: request.replica_state.replica_epoch },
        }
    }
}

/// What there is for a Fetch right now.
#[derive(Clone, Debug, Default)]
pub(in crate::broker) struct Found {
    /// One per asked partition, in order.
    pub partitions: Vec<FetchedPartition>,
    pub bytes: u64,
    /// Room that stays empty because the next batch is larger. Kafka fills it with that batch's beginning, so it counts.
    spare_bytes: u64,
    /// Some partition has something to tell that is not records.
    pub is_urgent: bool,
    /// What has to be loaded, and for which partition.
    pub cold: Vec<(u32, ColdRange)>,
    cold_bytes: u64,
    /// Of leaders that partitions name.
    pub endpoints: Vec<NodeEndpoint>,
}

impl Found {
    pub fn is_enough_for(&self, fetching: &Fetching) -> bool {
        let asks_nothing =
            fetching.partitions.is_empty() && !matches!(fetching.context, FetchContext::Incremental { .. });
        self.is_urgent || self.bytes + self.spare_bytes >= fetching.bytes_min || asks_nothing
    }

    /// The next partition, and what of it was read.
    fn add(&mut self, mut told: FetchedPartition, read: Read) {
        let cold_left = COLD_BYTES_MAX.saturating_sub(self.cold_bytes);
        match read {
            Read::Hot(records) => {
                self.bytes += records.len();
                told.records = records;
            }
            Read::Cold(range) if self.bytes == 0 || range.len <= cold_left => {
                let range = range.at_most(cold_left);
                self.cold_bytes += range.len;
                self.bytes += range.len;
                self.cold.push((self.partitions.len() as u32, range));
            }
            // It has its turn in the next request.
            Read::Cold(_) => {}
        }
        self.partitions.push(told);
    }
}

/// What a request says of its session, and all else of it once the session has said which partitions are meant.
pub(in crate::broker) fn session_ask(request: &mut FetchRequest, version: i16) -> SessionAsk {
    keep_last(&mut request.topics);
    let by_id = version >= 13;
    let key = |name: &StrBytes, id: Uuid| match by_id {
        true => TopicKey::Id(TopicId(id.to_bytes())),
        false => TopicKey::Name((&**name).into()),
    };
    let mut named = Vec::new();
    for topic in &request.topics {
        let topic_key = key(&topic.topic, topic.topic_id);
        named.extend(topic.partitions.iter().map(|partition| {
            let position = FetchPosition {
                offset: partition.fetch_offset,
                log_start: partition.log_start_offset,
                bytes_max: partition.partition_max_bytes,
                current_leader_epoch: partition.current_leader_epoch,
                last_fetched_epoch: partition.last_fetched_epoch,
                high_watermark: partition.high_watermark,
            };
            (FetchKey { topic: topic_key.clone(), partition: partition.partition }, position)
        }));
    }
    let forgotten = request.forgotten_topics_data.iter().flat_map(|topic| {
        let topic_key = key(&topic.topic, topic.topic_id);
        topic.partitions.iter().map(move |&partition| FetchKey { topic: topic_key.clone(), partition })
    });
    // Before version 7 there were no sessions.
    let (session, epoch) = if version >= 7 { (request.session_id, request.session_epoch) } else { (0, -1) };
    SessionAsk { session, epoch, by_id, forgotten: forgotten.collect(), named }
}

impl NamedTopic for FetchTopic {
    type Partition = FetchPartition;

    fn key(&self) -> (&str, Uuid) {
        (&self.topic, self.topic_id)
    }

    fn partitions(&mut self) -> &mut Vec<FetchPartition> {
        &mut self.partitions
    }

    fn index(asked: &FetchPartition) -> PartitionIndex {
        asked.partition
    }
}

impl Fetching {
    fn sight(&self) -> Sight {
        match self.reader {
            Reader::Replica { .. } => Sight::All,
            _ if self.is_read_committed => Sight::Committed,
            _ => Sight::Uncommitted,
        }
    }

    pub fn new(
        turn: &Turn<'_>,
        ask: Ask,
        request: &FetchRequest,
        context: FetchContext,
        partitions: Vec<(FetchKey, FetchPosition)>,
    ) -> Self {
        let wait = Duration::from_millis(request.max_wait_ms.max(0) as u64).min(WAIT_MAX);
        let bytes_max = request.max_bytes.clamp(0, BYTES_MAX) as u64;
        let reader = Reader::of(ask, request);
        let goes_anywhere = ask.version >= 11 && reader == Reader::Consumer;
        Self {
            ask,
            context,
            partitions,
            bytes_max,
            bytes_min: (request.min_bytes.max(0) as u64).min(bytes_max),
            deadline: turn.now.monotonic + wait,
            is_read_committed: request.isolation_level == 1,
            reader,
            rack: goes_anywhere.then(|| (&*request.rack_id).into()),
        }
    }

    /// The broker that follows, if one does.
    fn replica(&self) -> Option<BrokerId> {
        match self.reader {
            Reader::Replica { id, .. } => Some(id),
            Reader::Consumer | Reader::Impostor => None,
        }
    }

    /// What there is to be told of may be more than when it began to wait.
    pub fn look_again(&mut self, sessions: &FetchSessions) {
        if let FetchContext::Incremental { session, epoch } = self.context
            && let Some(due) = sessions.due(session, epoch)
        {
            self.partitions = due;
        }
    }

    /// Brokers hear of leaders by the metadata log.
    fn is_told_leaders(&self) -> bool {
        self.ask.version >= 16 && self.reader == Reader::Consumer
    }

    /// The answer, told to the session if there is one.
    pub fn reply(self, turn: &mut Turn<'_>, topics: &Topics, found: Found, sessions: &mut FetchSessions) -> Handled {
        let replica = self.replica();
        let told_of =
            |key: &FetchKey, at: &FetchPosition, found: &FetchedPartition| topics.told_of(replica, key, at, found);
        let mut told: Vec<(FetchKey, FetchPosition, FetchedPartition)> =
            self.partitions.into_iter().zip(found.partitions).map(|((key, at), found)| (key, at, found)).collect();
        let mut answer = FetchAnswer { endpoints: found.endpoints, ..FetchAnswer::default() };
        match self.context {
            FetchContext::Sessionless => {}
            FetchContext::Full { by_id } => {
                let kept = told.iter().map(|(key, at, found)| (key.clone(), *at, told_of(key, at, found)));
                let reader = SessionReader { by_id, replica };
                answer.session_id = sessions.open(turn.now.monotonic, turn.rng, reader, kept.collect());
                if answer.session_id != 0 {
                    let (session, partitions) = (answer.session_id, told.len() as u32);
                    turn.note(Event::FetchSessionOpened { session, partitions });
                }
            }
            FetchContext::Incremental { session, epoch } => {
                answer.session_id = session;
                if !sessions.is_current(session, epoch) {
                    turn.note(Event::RequestRefused {
                        request: self.ask.request,
                        error: ErrorCode::InvalidFetchSessionEpoch,
                    });
                    answer.error = Some(ErrorCode::InvalidFetchSessionEpoch);
                    told.clear();
                }
                told.retain(|(key, at, found)| sessions.is_worth_telling(session, key, told_of(key, at, found)));
            }
        }
        for (key, _, found) in told {
            if let Some(error) = found.error {
                turn.note(Event::RequestRefused { request: self.ask.request, error });
            }
            push_told(&mut answer.topics, key, found);
        }
        Handled::Reply(answer.encode(self.ask.correlation, self.ask.version))
    }
}

/// An answer that tells only that something is wrong with the session.
pub(in crate::broker) fn refuse_session(turn: &mut Turn<'_>, ask: Ask, error: ErrorCode) -> Handled {
    ask.refuse(turn, error);
    let answer = FetchAnswer { error: Some(error), ..FetchAnswer::default() };
    Handled::Reply(answer.encode(ask.correlation, ask.version))
}

/// Something that is not records, and that the reader is to know at once.
fn is_urgent(position: &FetchPosition, found: &FetchedPartition) -> bool {
    found.error.is_some()
        || found.diverging_epoch.is_some()
        || found.preferred_replica.is_some()
        || position.lacks_watermark(found.high_watermark)
}

fn push_told(topics: &mut Vec<FetchedTopic>, key: FetchKey, found: FetchedPartition) {
    let (name, id) = match &key.topic {
        TopicKey::Name(name) => (&**name, Uuid::ZERO),
        TopicKey::Id(id) => ("", Uuid::from_bytes(id.0)),
    };
    match topics.last_mut().filter(|last| *last.name == *name && last.id == id) {
        Some(last) => last.partitions.push(found),
        None => topics.push(FetchedTopic { name: StrBytes::from(name), id, partitions: vec![found] }),
    }
}

impl Topics {
    /// What there is for a Fetch, as far as memory has it.
    pub(in crate::broker) fn read_all(&self, now: Instant, fetching: &Fetching) -> Found {
        let mut found = Found::default();
        for (key, position) in &fetching.partitions {
            let left = fetching.bytes_max.saturating_sub(found.bytes);
            let bytes_max = left.min(position.bytes_max.max(0) as u64).min(BYTES_MAX as u64) as u32;
            match self.read_partition((now, fetching), key, *position, (bytes_max, found.bytes == 0)) {
                Ok((told, read)) => {
                    found.is_urgent |= is_urgent(position, &told);
                    let before = found.bytes;
                    found.add(told, read);
                    if self.is_cut_short(fetching, key, position.offset, bytes_max) {
                        found.spare_bytes += u64::from(bytes_max).saturating_sub(found.bytes - before);
                    }
                }
                Err(error) => {
                    found.is_urgent = true;
                    let refused = self.refused(fetching, key, error, &mut found.endpoints);
                    found.partitions.push(refused);
                }
            }
        }
        found
    }

    /// Whether the partition has more than there is room for. Not looked into for who is content with a single batch.
    fn is_cut_short(&self, fetching: &Fetching, key: &FetchKey, from: Offset, room: u32) -> bool {
        let partition = || self.partitions.get(self.located(key).ok()?);
        fetching.bytes_min > 1 && partition().is_some_and(|found| found.has_more_than(room, from, fetching.sight()))
    }

    /// Why there is nothing of a partition, and who leads it, if the reader is told such things.
    fn refused(
        &self,
        fetching: &Fetching,
        key: &FetchKey,
        error: ErrorCode,
        endpoints: &mut Vec<NodeEndpoint>,
    ) -> FetchedPartition {
        let mut refused = FetchedPartition::refused(key.partition, error);
        let is_led_elsewhere = matches!(error, ErrorCode::NotLeaderOrFollower | ErrorCode::FencedLeaderEpoch);
        if let Some(id) = self.located(key).ok().filter(|_| is_led_elsewhere && fetching.is_told_leaders()) {
            let leader = self.current_leader(id);
            refused.current_leader = leader.named();
            add_endpoint(endpoints, &leader);
        }
        refused
    }

    /// Where the partition of a key is, if there is one.
    pub(in crate::broker) fn located(&self, key: &FetchKey) -> Result<TopicPartition, ErrorCode> {
        let topic = match &key.topic {
            TopicKey::Name(name) => self.find(name, TopicId::ZERO)?,
            // Nobody has the id of zeros.
            TopicKey::Id(id) => self.catalog.topic(*id).ok_or(ErrorCode::UnknownTopicId)?,
        };
        Ok(TopicPartition { topic: topic.id, partition: key.partition })
    }

    /// The replica that this reader may read. `known`: the leader epoch that it names, -1 for none.
    fn serving(
        &self,
        (now, fetching): (Instant, &Fetching),
        id: TopicPartition,
        known: LeaderEpoch,
    ) -> Result<&Partition, ErrorCode> {
        let here = self.partitions.get(id).filter(|_| fetching.rack.is_some());
        here.map_or(Ok(()), |here| here.check_leader_epoch(known))?;
        let partition = match here.filter(|here| self.partitions.is_readable(now, here)) {
            Some(replica) => replica,
            None => self.partition(id.topic, id.partition)?,
        };
        partition.check_leader_epoch(known)?;
        // A reassignment of which this leader has not heard yet.
        match fetching.replica().is_some_and(|replica| !partition.has_replica(replica)) {
            true => Err(ErrorCode::UnknownLeaderEpoch),
            false => Ok(partition),
        }
    }

    fn read_partition(
        &self,
        (now, fetching): (Instant, &Fetching),
        key: &FetchKey,
        position: FetchPosition,
        (bytes_max, at_least_one): (u32, bool),
    ) -> Result<(FetchedPartition, Read), ErrorCode> {
        if fetching.reader == Reader::Impostor {
            return Err(ErrorCode::TopicAuthorizationFailed);
        }
        // Unlike ListOffsets, any negative epoch is none here.
        let known = position.current_leader_epoch.max(-1);
        let (partition, replica) = (self.serving((now, fetching), self.located(key)?, known)?, fetching.replica());
        let mut told = FetchedPartition {
            partition: key.partition,
            error: None,
            high_watermark: partition.high_watermark(),
            last_stable_offset: partition.last_stable_offset(),
            log_start_offset: partition.log().log_start_offset(),
            diverging_epoch: None,
            current_leader: None,
            preferred_replica: self.preferred_replica(fetching, partition, position.offset),
            snapshot: None,
            aborted: fetching.is_read_committed.then(Vec::new),
            records: Frame::default(),
        };
        if told.preferred_replica.is_some() {
            return Ok((told, Read::Hot(Frame::default())));
        }
        if position.last_fetched_epoch >= 0 {
            let end = partition.end_of_epoch(position.last_fetched_epoch).ok_or(ErrorCode::OffsetOutOfRange)?;
            if end.0 < position.last_fetched_epoch || end.1 < position.offset {
                told.diverging_epoch = Some(end);
                return Ok((told, Read::Hot(Frame::default())));
            }
        }
        match partition.read(&self.dir, position.offset, (bytes_max, at_least_one), fetching.sight()) {
            // Where the logs part is told all the same.
            Ok(_) if replica.is_some_and(|replica| self.partitions.is_withheld(now, partition, replica)) => {
                Ok((told, Read::Hot(Frame::default())))
            }
            Ok(read) => {
                // Not later: retention takes what is known of them together with the records.
                if let (Some(aborted), Read::Hot(records)) = (&mut told.aborted, &read) {
                    *aborted = partition.log().aborted_in(position.offset, records);
                }
                Ok((told, read))
            }
            // A replica that is behind the log's beginning goes on there; one that is ahead of its end gives that up.
            Err(ErrorCode::OffsetOutOfRange) if replica.is_some() => {
                let end = partition.log().log_end_offset();
                match position.offset > end {
                    true => told.diverging_epoch = Some((partition.log().latest_epoch().max(0), end)),
                    false => told.error = Some(ErrorCode::OffsetOutOfRange),
                }
                Ok((told, Read::Hot(Frame::default())))
            }
            Err(error) => Err(error),
        }
    }

    fn told_of(
        &self,
        replica: Option<BrokerId>,
        key: &FetchKey,
        position: &FetchPosition,
        found: &FetchedPartition,
    ) -> Told {
        let (high_watermark, log_start) = (found.high_watermark, found.log_start_offset);
        let (has_records, is_urgent) = (!found.records.is_empty(), is_urgent(position, found));
        let known = Known { replica, offset: position.offset, high_watermark, log_start };
        let id = self.located(key).ok().filter(|_| !has_records && !is_urgent);
        let quiet = id.filter(|id| self.partitions.get(*id).is_some_and(|partition| partition.is_quiet(known)));
        Told { high_watermark, log_start, has_records, is_urgent, quiet }
    }

    /// Whom a consumer is to ask instead, because that broker stands where it does (`RackAwareReplicaSelector`).
    fn preferred_replica(&self, fetching: &Fetching, partition: &Partition, offset: Offset) -> Option<BrokerId> {
        let rack = fetching.rack.as_deref().filter(|rack| !rack.is_empty())?;
        let image =
            self.catalog.image().filter(|_| self.catalog.config.replica_selector == ReplicaSelector::RackAware)?;
        let is_near = |id: BrokerId| {
            image.broker(id).is_some_and(|broker| !broker.is_fenced && broker.rack.as_deref() == Some(rack))
        };
        if is_near(self.catalog.broker) { None } else { partition.nearest(offset, is_near) }
    }

    /// A replica has told where each of its logs ends: watermarks move by that, and in-sync sets.
    pub(in crate::broker) fn note_positions(&mut self, turn: &mut Turn<'_>, fetching: &Fetching, found: &Found) {
        let Reader::Replica { id: replica, epoch } = fetching.reader else { return self.note_consumer(turn, fetching) };
        for ((key, position), told) in fetching.partitions.iter().zip(&found.partitions) {
            let is_there = told.error.is_none() && told.diverging_epoch.is_none();
            let Some(id) = self.located(key).ok().filter(|_| is_there) else { continue };
            let (log_end, log_start) = (position.offset, position.log_start);
            if self.partitions.on_position(turn, id, FollowerPosition { replica, epoch, log_end, log_start }) {
                self.touch(id);
            }
        }
    }

    /// Those of its partitions that are led elsewhere are to hear of new records soon.
    fn note_consumer(&mut self, turn: &Turn<'_>, fetching: &Fetching) {
        for (key, _) in fetching.partitions.iter().filter(|_| fetching.rack.is_some()) {
            let id = self.located(key).ok();
            if let Some(followed) = id.and_then(|id| self.partitions.get_mut(id)).filter(|found| !found.is_led()) {
                followed.note_consumer(turn.now.monotonic);
            }
        }
    }
}
