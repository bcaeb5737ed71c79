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
//! - A consumer finds holes where compaction has left nothing, however many segments they span; replicas get the placeholders.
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
//! - 5 log start offset · 6 KAFKA_STORAGE_ERROR, before that NOT_LEADER_OR_FOLLOWER · 7 sessions · 9 current leader epoch · 11 rack
//! - 12 flexible, last fetched epoch · 13 topic ids · 15 replica state · 16 node endpoints · 17 replica directory · 18 high watermark of the reader
//!
//! Differs from Kafka
//! - A replica that has not heard of its leader yet, or not for `replica.lag.time.max.ms`, serves no consumers: they ask the leader again.
//! - A client's Fetch with a replica id is refused per partition with TOPIC_AUTHORIZATION_FAILED, as by a Kafka whose client lacks
//!   ClusterAction.
//! - A follower ahead of the log's end is told where that is, as if the logs parted there; Kafka's has to ask ListOffsets.
//! - A follower whose last records are known neither to be committed nor to be its leader's, and end just where the leader's log begins,
//!   begins anew there; Kafka's keeps what they say of producers and transactions.
//! - A follower that has only records which its leader has deleted is in sync again once it has deleted them too; in Kafka at once.
//! - Kafka may cut the last batch at the size limit; here batches are whole.
//! - A damaged batch is not sent: an answer ends before it, and who asks for it is told CORRUPT_MESSAGE. Kafka leaves that to the reader.
//! - Sizes below 0 are 0, and an isolation level that does not exist is 0; there Kafka is at a loss (UNKNOWN_SERVER_ERROR).
//! - It waits for the asked bytes in an older segment too; Kafka answers at once there.
//! - The last stable offset is never below the start of the log; in Kafka it is, while a transaction is open whose first records
//!   are deleted.
//! - A topic of a session that was deleted is UNKNOWN_TOPIC_ID; Kafka has other errors for it, and tells each of its partitions.
//! - Partitions are told in the order in which they were asked for; Kafka has those it does not know last.
//! - A partition that a session's reader names with another leader epoch is told again, though nothing of it has changed.
//! - Who names a topic by more than 249 bytes gets no session, and loses the one that it has.
//! - A request that waits is refused as soon as a later one of its session comes. In Kafka it goes on waiting first.

mod read;

use std::{sync::Arc, time::Duration};

use kafka_wire::{
    FetchRequest,
    fetch_request::{FetchPartition, FetchTopic},
};
use kafka_wire_core::{StrBytes, Uuid};

use super::{Ask, Handled, NamedTopic, keep_last};
use crate::{
    broker::Topics,
    config::BrokerConfig,
    effect::Listener,
    error::ErrorCode,
    ids::*,
    log::ColdRange,
    replica::{
        Sight,
        fetch_session::{FetchContext, FetchKey, FetchPosition, FetchSessions, SessionAsk, SessionReader, TopicKey},
    },
    time::{self, Instant},
    trace::Event,
    turn::Turn,
    wire::fetch::{FetchAnswer, FetchedPartition, FetchedTopic},
};

pub(in crate::broker) use read::Found;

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
    /// Loaded, and found to begin with a batch that reaches beyond what may be read: a follower's watermark can lie within what its
    /// leader has compacted into one. At most one for each file.
    pub loaded_in_vain: Vec<ColdRange>,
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
        config: &BrokerConfig,
        ask: Ask,
        request: &FetchRequest,
        (context, partitions): (FetchContext, Vec<(FetchKey, FetchPosition)>),
    ) -> Self {
        let wait = time::span(request.max_wait_ms).min(WAIT_MAX);
        let bytes_max = u64::from(config.fetch_bytes_max.min(request.max_bytes.max(0) as u32));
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
            loaded_in_vain: Vec::new(),
        }
    }

    /// Whether a single batch may be too little. Else nobody has to count.
    fn wants_many(&self) -> bool {
        self.bytes_min > 1
    }

    /// The broker that follows, if one does.
    pub fn replica(&self) -> Option<BrokerId> {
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
        // P2: a session passes over only what its own reader need not hear.
        let replica = match self.context {
            FetchContext::Incremental { session, .. } => sessions.reader(session).and_then(|reader| reader.replica),
            _ => self.replica(),
        };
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
            FetchContext::Incremental { session, .. } => {
                answer.session_id = session;
                if sessions.is_overtaken(self.context) {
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
        let mut last = None;
        for (FetchKey { topic, .. }, _, mut found) in told {
            if self.ask.version <= 5 && found.error == Some(ErrorCode::KafkaStorageError) {
                found.error = Some(ErrorCode::NotLeaderOrFollower);
            }
            if let Some(error) = found.error {
                turn.note(Event::RequestRefused { request: self.ask.request, error });
            }
            match answer.topics.last_mut().filter(|_| last.as_ref().is_some_and(|last| is_same(last, &topic))) {
                Some(told) => told.partitions.push(found),
                None => answer.topics.push(told_topic(&topic, found)),
            }
            last = Some(topic);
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

/// P3: the partitions that a request names together share one name, which may be 32 KiB long.
fn is_same(one: &TopicKey, other: &TopicKey) -> bool {
    matches!((one, other), (TopicKey::Name(one), TopicKey::Name(other)) if Arc::ptr_eq(one, other)) || one == other
}

fn told_topic(topic: &TopicKey, first: FetchedPartition) -> FetchedTopic {
    let (name, id) = match topic {
        TopicKey::Name(name) => (&**name, Uuid::ZERO),
        TopicKey::Id(id) => ("", Uuid::from_bytes(id.0)),
    };
    FetchedTopic { name: StrBytes::from(name), id, partitions: vec![first] }
}
