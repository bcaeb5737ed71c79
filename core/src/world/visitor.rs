//! A client and what it is up to: it produces values that are unique, reads, and some of them administer.

pub(super) mod last_readers;
mod member;
mod mover;
pub mod reader;
mod work;

use std::time::Duration;

use bytes::Bytes;

use self::{
    last_readers::Reading,
    mover::{Move, Mover},
    reader::Reader,
};
pub(super) use self::{member::GROUP, mover::group_of};
use super::{
    history::{History, Key, Operation, Outcome, Recorded},
    swarm::Swarm,
};
use crate::{
    client::{
        Client, ClientAnswer, ClientCall, ClientError, ClientOptions, Question, Reply,
        consumer::{Consumer, Errand},
        question::CallId,
        reply::{Fetched, RecordMetadata},
    },
    effect::Address,
    error::ErrorCode,
    ids::Offset,
    record::Batch,
    rng::Rng,
    sorted::SortedMap,
    time::Instant,
};

/// Calls that a visitor has under way at most.
const CALLS_MAX: usize = 8;
/// How many times as much it does while less was done than there should be.
const HURRY: u32 = 4;
/// Bytes that a batch of ours decompresses to at most.
const BATCH_BYTES_MAX: usize = 1 << 20;

#[derive(Clone, Debug)]
pub struct Visitor {
    index: u32,
    /// Which process of it it is, from 0.
    pub(super) life: u32,
    pub client: Client,
    options: ClientOptions,
    rng: Rng,
    work: Work,
    /// Less was done so far than there should be.
    is_behind: bool,
    calls: u64,
    /// What it sends past its client.
    pub(super) frames: Vec<Bytes>,
    /// How many stay.
    topics: u32,
    /// The topics that stay are to be made before anything else.
    has_topics: bool,
    values: u64,
    pending: SortedMap<CallId, Pending>,
    /// Where it reads next.
    cursors: SortedMap<Key, Offset>,
    /// What the last readers have to read, and up to where (unknown at first).
    unread: SortedMap<Key, Reading>,
    has_begun_reading: bool,
    /// In the world's group, if it is one of its members; or the script's.
    member: Option<Consumer>,
    /// Around a consumer of the script's.
    reader: Option<Reader>,
    /// Its next member takes the last one's place (KIP-345).
    is_static: bool,
    /// Its member is given nothing but what is committed.
    reads_committed: bool,
    /// Its member may read from replicas that do not lead (B25).
    reads_nearby: bool,
    /// It does nothing but transfers, if it is one of those who do.
    mover: Option<Mover>,
    /// Since when everybody has ended his work.
    winds_up_since: Option<Instant>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Work {
    Busy,
    /// Nothing new is begun.
    Ending,
    Reading,
}

#[derive(Clone, Debug)]
struct Pending {
    begun: Instant,
    what: What,
}

/// What records that are sent may be held to.
#[derive(Clone, Copy, Debug)]
struct Promised {
    /// They go under a producer id.
    is_once: bool,
    /// An acknowledgement says that they stay.
    is_kept: bool,
}

impl Promised {
    const ALL: Self = Self { is_once: true, is_kept: true };
}

#[derive(Clone, Debug)]
enum What {
    Send {
        key: Key,
        values: Vec<u64>,
        promised: Promised,
    },
    Poll {
        key: Key,
        from: Offset,
    },
    /// Where to go on reading.
    Seek {
        key: Key,
    },
    Ends {
        key: Key,
        is_start: bool,
    },
    Read {
        key: Key,
    },
    /// What its member asked.
    Member(Errand),
    /// A step of a transfer.
    Move(Move),
    /// Nobody keeps a record of it.
    Other,
}

impl Visitor {
    pub(super) fn new(index: u32, swarm: &Swarm, bootstrap: &[Address], rng: &mut Rng) -> Self {
        let mut options = ClientOptions::new(bootstrap.to_vec());
        options.client_id = name_of(index);
        options.seed = rng.next_u64();
        options.request_timeout = swarm.request_timeout.draw(rng);
        options.producer.delivery_timeout = swarm.delivery_timeout.draw(rng);
        options.producer.block_max = options.producer.delivery_timeout;
        options.api_timeout = swarm.api_timeout.draw(rng);
        options.dial_timeout = Duration::from_secs(2);
        options.first_sequence = swarm.first_sequence;
        let mover = mover::of(swarm, index).map(|(mover, id)| {
            options.producer.transactional_id = id;
            options.is_before_kip_890 = swarm.visitors - index <= swarm.elders;
            options.producer.transaction_timeout = Duration::from_secs(10);
            mover
        });
        Self {
            index,
            life: 0,
            client: Client::new(options.clone()),
            options,
            frames: Vec::new(),
            topics: swarm.topics,
            has_topics: false,
            rng: Rng::new(rng.next_u64() ^ swarm.seed),
            work: Work::Busy,
            is_behind: false,
            calls: 0,
            values: u64::from(index) << 40,
            pending: SortedMap::new(),
            cursors: SortedMap::new(),
            unread: SortedMap::new(),
            has_begun_reading: false,
            member: member::of(swarm, index, 0, index < swarm.statics),
            is_static: index < swarm.statics,
            reader: None,
            reads_committed: swarm.movers > 0,
            reads_nearby: swarm.racks > 0,
            mover,
            winds_up_since: None,
        }
    }

    /// Its process ends and another begins, which knows nothing of what the first had under way.
    pub(super) fn restart(&mut self, swarm: &Swarm, now: Instant, history: &mut History) {
        self.life += 1;
        // A leader that comes back takes the topics as it finds them for those that it had assigned, in Kafka too (KIP-814): one
        // that was made in between would not be read until the next rebalance.
        self.is_static &= !self.member.as_ref().is_some_and(Consumer::lacks_led_topics);
        self.member = member::of(swarm, self.index, self.life, self.is_static);
        self.reader = None;
        self.stop_moving(history);
        let seed = self.rng.next_u64();
        self.client = Client::new(ClientOptions { seed, ..self.options.clone() });
        for (_, Pending { begun, what }) in std::mem::take(&mut self.pending) {
            let sent = match what {
                What::Send { key, values, promised } => Some((key, values, promised)),
                What::Move(Move::Send { key, values }) => Some((key, values, Promised::ALL)),
                _ => None,
            };
            if let Some((key, values, Promised { is_once, .. })) = sent {
                let operation = Operation::Send { key, values, outcome: Outcome::Unknown, is_once };
                history.push(Recorded { visitor: self.index, begun, ended: now, operation });
            }
        }
        for (key, _) in std::mem::take(&mut self.cursors) {
            let operation = Operation::Reset { key };
            history.push(Recorded { visitor: self.index, begun: now, ended: now, operation });
        }
        self.has_topics = false;
    }

    /// Nothing of its is under way.
    pub(super) fn is_quiet(&self) -> bool {
        self.pending.is_empty() && !self.has_member() && !self.is_moving()
    }

    /// The first of its calls that is not answered.
    pub(super) fn waits_for(&self) -> Option<String> {
        let Pending { begun, what } = self.pending.values().next()?;
        Some(format!("{} waits since {begun:?} for {what:?}", name_of(self.index)))
    }

    pub(super) fn end_work(&mut self) {
        self.work = Work::Ending;
    }

    /// What it does now, and when it may do more: soon, if less was done so far than there should be.
    pub(super) fn beat(
        &mut self,
        swarm: &Swarm,
        now: Instant,
        is_behind: bool,
        history: &mut History,
    ) -> (Vec<ClientCall>, Option<Duration>) {
        self.is_behind = is_behind;
        match self.work {
            Work::Ending => {
                let mut calls = self.drive(now, history);
                calls.extend(self.move_on(swarm, now, true));
                (calls, (self.has_member() || self.is_moving()).then_some(member::LOOK))
            }
            Work::Reading if self.is_to_begin_reading() => (self.read_ends(swarm, now), None),
            Work::Reading => (Vec::new(), None),
            Work::Busy if swarm.work.is_empty() => {
                (self.drive(now, history), self.has_member().then_some(member::LOOK))
            }
            Work::Busy => {
                let beat = if is_behind { swarm.beat / HURRY } else { swarm.beat };
                let after = u64::from(beat / 2) + self.rng.below(u64::from(beat) + 1);
                let own = self.pending.values().filter(|pending| !matches!(pending.what, What::Member(_))).count();
                let mut calls = match &self.mover {
                    Some(_) if self.has_topics => Vec::from_iter(self.move_on(swarm, now, false)),
                    _ if own < CALLS_MAX => self.busy(swarm, now),
                    _ => Vec::new(),
                };
                calls.extend(self.drive(now, history));
                (calls, Some(Duration::from_micros(after)))
            }
        }
    }

    fn ask(&mut self, now: Instant, what: What, question: Question) -> ClientCall {
        self.calls += 1;
        let call = CallId(self.calls);
        self.pending.insert(call, Pending { begun: now, what });
        ClientCall::Ask { call, question }
    }

    /// Takes an answer, and gives what it asks next.
    pub(super) fn on_answer(&mut self, answer: ClientAnswer, now: Instant, history: &mut History) -> Vec<ClientCall> {
        let Some(Pending { begun, what }) = self.pending.remove(&answer.call) else { return Vec::new() };
        let (operation, next) = match what {
            What::Send { key, values, promised } => {
                for operation in sent(key, &values, promised, &answer.result) {
                    history.push(Recorded { visitor: self.index, begun, ended: now, operation });
                }
                if self.work == Work::Reading {
                    return self.on_last_sent(now, key, answer.result, history);
                }
                (None, None)
            }
            What::Poll { key, from } => self.polled(now, key, from, answer.result),
            What::Seek { key } => {
                if let Ok(Reply::ListOffsets(Some(found))) = answer.result {
                    self.cursors.insert(key, found.offset);
                }
                (Some(Operation::Reset { key }), None)
            }
            What::Ends { key, is_start } => {
                let next = self.on_end(now, key, is_start, answer.result);
                (next.is_none().then(|| self.read_through(key)).flatten(), next)
            }
            // Retention has let go of what was to be read next.
            What::Read { key } if is_refused(&answer.result, ErrorCode::OffsetOutOfRange) => {
                (None, Some(self.ask_end(now, key, true)))
            }
            What::Read { key } => {
                self.on_read(now, key, answer.result, history);
                let next = self.read_on(now, key);
                (next.is_none().then(|| self.read_through(key)).flatten(), next)
            }
            What::Member(errand) => {
                self.on_member_reply(now, errand, answer.result);
                return self.drive(now, history);
            }
            What::Move(what) => {
                self.on_moved((begun, now), what, &answer.result, history);
                (None, None)
            }
            What::Other => (None, None),
        };
        if let Some(operation) = operation {
            history.push(Recorded { visitor: self.index, begun, ended: now, operation });
        }
        next.into_iter().collect()
    }

    fn polled(
        &mut self,
        now: Instant,
        key: Key,
        from: Offset,
        result: Result<Reply, ClientError>,
    ) -> (Option<Operation>, Option<ClientCall>) {
        match result {
            Ok(Reply::Fetch(fetched)) => {
                let records = records_of(&fetched, from);
                self.cursors.insert(key, fetched.next_offset(from));
                (Some(Operation::Poll { key, records }), None)
            }
            result if is_refused(&result, ErrorCode::OffsetOutOfRange) && self.work == Work::Busy => {
                (None, Some(self.seek(now, key)))
            }
            // Making it has failed, or a loss of power has taken it: without it there is little to be tested.
            result if is_refused(&result, ErrorCode::UnknownTopicOrPartition) => {
                self.has_topics = false;
                (None, None)
            }
            _ => (None, None),
        }
    }
}

/// As texts and brokers name a visitor.
pub(super) fn name_of(index: u32) -> String {
    format!("visitor-{}", index + 1)
}

/// What the names of topics begin with that stay.
const TOPIC: &str = "stays-";
/// And of those that are made and deleted all the time.
pub(super) const CHURNED: &str = "churned-";

/// Of a topic that stays.
pub(super) fn topic_name(topic: u32) -> String {
    format!("{TOPIC}{topic}")
}

/// What became of each record, those together that lie behind one another.
fn sent(
    key: Key,
    values: &[u64],
    Promised { is_once, is_kept }: Promised,
    result: &Result<Reply, ClientError>,
) -> Vec<Operation> {
    let outcome = |index: usize| match result {
        Ok(Reply::Produce(records)) => match &records[index] {
            Ok(RecordMetadata { offset: Some(offset), .. }) if is_kept => Outcome::Acknowledged(*offset),
            Ok(_) => Outcome::Unknown,
            Err(why) => refused(why),
        },
        Ok(_) => Outcome::Unknown,
        Err(why) => refused(why),
    };
    let outcomes: Vec<(u64, Outcome)> =
        values.iter().enumerate().map(|(index, value)| (*value, outcome(index))).collect();
    let follows = |one: &(u64, Outcome), next: &(u64, Outcome)| match (one.1, next.1) {
        (Outcome::Acknowledged(one), Outcome::Acknowledged(next)) => one + 1 == next,
        (one, next) => one == next,
    };
    let operation = |run: &[(u64, Outcome)]| Operation::Send {
        key,
        values: run.iter().map(|(value, _)| *value).collect(),
        outcome: run[0].1,
        is_once,
    };
    outcomes.chunk_by(follows).map(operation).collect()
}

fn refused(why: &ClientError) -> Outcome {
    match why {
        ClientError::Kafka(error, _) if is_definite(*error) => Outcome::Refused,
        ClientError::TooLarge { .. } | ClientError::Full | ClientError::Invalid(_) => Outcome::Refused,
        _ => Outcome::Unknown,
    }
}

/// R11: an explicit definite error is "not appended and will never be".
fn is_definite(error: ErrorCode) -> bool {
    matches!(error, ErrorCode::MessageTooLarge | ErrorCode::InvalidRecord | ErrorCode::InvalidRequiredAcks)
}

fn is_refused(result: &Result<Reply, ClientError>, with: ErrorCode) -> bool {
    // A client asks again in case the leader was another.
    let why = match result {
        Err(ClientError::TimedOut(Some(why))) => why,
        Err(why) => why,
        Ok(_) => return false,
    };
    matches!(why, ClientError::Kafka(error, _) if *error == with)
}

fn records_of(fetched: &Fetched, from: Offset) -> Vec<(Offset, u64)> {
    let records = fetched.batches.iter().filter_map(|batch: &Batch| batch.records(BATCH_BYTES_MAX).ok()).flatten();
    records
        .filter_map(Result::ok)
        .filter(|record| record.offset >= from)
        .filter_map(|record| Some((record.offset, u64::from_be_bytes(*record.value?.first_chunk()?))))
        .collect()
}
