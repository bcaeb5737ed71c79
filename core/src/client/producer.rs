//! What becomes of a record, from the application's hand into a broker's log and back (the Java client's `KafkaProducer`).
//!
//! ```text
//!  ProducerRecord ─▶ interceptor ─▶ serializer ─▶ partitioner ─▶ accumulator      topic A, 1   topic B, 1
//!       ▲                                         (who waits:                      batch 0      batch 0
//!       │                                          arrivals)                       batch 1      batch 1
//!       │                                                                          batch 2      batch 2
//!       │ RecordMetadata, or why not                        ┌── it may pass: again ──▶ │            │
//!       └──────────────── outcome ◀─────── answer ◀─────────┴──────── broker ◀───── sender: a request for each
//! ```
//! Differs from the Java client
//! - A call may bring many records, and say `acks` and `compression.type` for them; a batch takes records of one kind.
//! - A call is never held up: what waits longer than `max.block.ms` is refused, and so is what comes while as much waits as
//!   `buffer.memory` says.
//! - Metadata that it asks for creates no topic, and is asked for only while a record waits: `max.block.ms` must leave time for that.

mod accumulator;
mod addition;
mod answer;
mod arrivals;
mod batch;
mod coordinators;
mod idempotence;
mod interceptor;
mod outcome;
pub mod partitioner;
pub mod pipeline;
mod record;
mod sender;
mod serializer;
mod transaction;
mod unanswered;

pub use addition::Addition;
pub use interceptor::Interceptor;
pub use record::{ProducerRecord, RecordMetadata};
pub use serializer::Content;
pub(super) use transaction::Step;

use self::{
    accumulator::{Accumulator, Held},
    arrivals::{Arrivals, ArrivalsOf},
    idempotence::Idempotence,
    pipeline::Past,
    sender::Request,
    transaction::Transactions,
    unanswered::{Ticket, Unanswered},
};
use super::{
    CallId, ClientError, Reply,
    links::Links,
    metadata::{Leaders, Metadata},
    question::NewRecords,
    turn::Turn,
};
use crate::{
    config::{batch::Compression, producer::Acks},
    error::ErrorCode,
    time::{Instant, sooner},
};

/// How the records of a batch travel.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Settings {
    acks: Acks,
    compression: Compression,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Producer {
    unanswered: Unanswered,
    arrivals: Arrivals,
    accumulator: Accumulator,
    pub idempotence: Idempotence,
    transactions: Transactions,
    /// Those whose answers are due.
    requests: Vec<Request>,
    next_request: u64,
    /// Calls that are answered when all before them are.
    flushes: Vec<CallId>,
    /// It takes nothing more.
    is_closed: bool,
    /// It gives up what is left then.
    closes_at: Option<Instant>,
    /// Something went or ended, and may have made room.
    has_moved: bool,
    past: Past,
}

impl Producer {
    /// Calls that are not answered.
    pub fn unanswered(&self) -> u32 {
        self.unanswered.len() + self.flushes.len() as u32 + self.transactions.len()
    }

    /// Whether batches go that could still wait for more records.
    fn is_in_haste(&self) -> bool {
        self.arrivals.is_exhausted || !self.flushes.is_empty() || self.transactions.len() > 0
    }

    pub fn on_send(&mut self, turn: &mut Turn<'_>, call: CallId, new: NewRecords) {
        let options = turn.options;
        let NewRecords { records, acks, compression } = new;
        if self.is_closed {
            return turn.answer(call, Err(ClientError::Closed));
        }
        if options.producer.is_transactional() {
            let is_weaker = acks.is_some_and(|acks| acks != Acks::All);
            let open = match is_weaker {
                true => Err(ClientError::Invalid("a transactional producer needs acks of all")),
                false => self.transactions.check_open(),
            };
            if let Err(why) = open {
                return turn.answer(call, Err(why));
            }
        }
        let settings = Settings {
            acks: acks.unwrap_or(options.producer.acks),
            compression: compression.unwrap_or(options.producer.compression),
        };
        let records: Vec<_> = records
            .into_iter()
            .map(|record| interceptor::intercept(&options.interceptors, record))
            .map(|record| serializer::serialize(record, turn.now.wall))
            .collect();
        let bytes = records.iter().map(|(_, record)| record.size_max()).sum::<u64>();
        if self.arrivals.bytes() > 0 && self.arrivals.bytes() + bytes > options.producer.buffer_bytes {
            self.on_not_taken();
            return turn.answer(call, Err(ClientError::Full));
        }
        self.unanswered.insert(call, records.len() as u32);
        let bytes_max = u64::from(options.producer.request_bytes_max).min(options.producer.buffer_bytes);
        for (index, (topic, record)) in (0..).zip(records) {
            let ticket = Ticket { call, index };
            let bytes = record.size_max();
            let refused = if let Some(why) = ClientError::of_topic(&topic) {
                why
            } else if bytes > bytes_max {
                ClientError::TooLarge { bytes, bytes_max }
            } else if record.partition.is_some_and(|partition| partition < 0) {
                ClientError::Invalid("a partition is 0 or more, or is not said")
            } else {
                self.arrivals.push(topic, ticket, settings, record, turn.now.monotonic);
                continue;
            };
            self.refuse_record(turn, ticket, refused);
        }
    }

    /// Answered when everything is that was sent before.
    pub fn on_flush(&mut self, call: CallId) {
        self.flushes.push(call);
    }

    /// As `on_flush`, and what is not answered until then is given up. Nothing is taken any more.
    pub fn on_close(&mut self, call: CallId, until: Instant) {
        self.flushes.push(call);
        (self.is_closed, self.closes_at) = (true, sooner(self.closes_at, Some(until)));
    }

    /// Has everything go as far as it can.
    pub fn drive(&mut self, turn: &mut Turn<'_>, links: &mut Links, metadata: &mut Metadata) {
        loop {
            self.has_moved = false;
            self.accumulate(turn, metadata);
            self.send(turn, links, metadata);
            if !self.has_moved {
                break;
            }
        }
        let unanswered = &self.unanswered;
        self.flushes.retain(|call| {
            let is_done = !unanswered.has_before(*call);
            if is_done {
                turn.answer(*call, Ok(Reply::Flush));
            }
            !is_done
        });
    }

    /// Puts records into batches, whoever came first.
    fn accumulate(&mut self, turn: &mut Turn<'_>, metadata: &mut Metadata) {
        self.arrivals.is_exhausted = false;
        if self.arrivals.queues.is_empty() {
            return;
        }
        for of in self.arrivals.in_order() {
            let Some(queue) = self.arrivals.queues.get(&of) else { continue };
            if queue.from > turn.now.monotonic {
                turn.wake_at(queue.from);
                continue;
            }
            match metadata.leaders(turn, &of.0) {
                Ok(Some(leaders)) if of.1.is_some_and(|partition| !leaders.contains_key(&partition)) => {
                    metadata.forget(&of.0);
                    self.arrivals.rest(turn, &of, ErrorCode::UnknownTopicOrPartition.into());
                }
                Ok(Some(leaders)) => {
                    if !self.accumulate_from(turn, &of, leaders) {
                        self.arrivals.is_exhausted = true;
                        return;
                    }
                }
                Ok(None) => {}
                Err(error) => self.on_topic_error(turn, &of, error),
            }
        }
        // A transaction's sequences are of use for as long as it is open.
        if !turn.options.producer.is_transactional() && self.accumulator.forget_idle() {
            self.idempotence.forget();
        }
    }

    /// `false`: there is no more room.
    fn accumulate_from(&mut self, turn: &mut Turn<'_>, of: &ArrivalsOf, leaders: &Leaders) -> bool {
        let Some(mut queue) = self.arrivals.queues.remove(of) else { return true };
        while let Some(arrival) = queue.records.pop_front() {
            match self.accumulator.append(turn, &of.0, leaders, &arrival) {
                Ok(()) => self.arrivals.on_gone(&arrival),
                Err(Held::Full) => {
                    queue.records.push_front(arrival);
                    self.arrivals.queues.insert(of.clone(), queue);
                    return false;
                }
                Err(Held::Missing) => {
                    self.arrivals.put_aside(&of.0, arrival);
                    self.has_moved = true;
                }
                Err(Held::Misdirected) => {
                    self.arrivals.on_gone(&arrival);
                    let why = ClientError::Invalid("the partitioner chose a partition that the topic does not have");
                    self.refuse_record(turn, arrival.ticket, why);
                }
            }
        }
        true
    }

    /// The topic cannot be looked up.
    fn on_topic_error(&mut self, turn: &mut Turn<'_>, of: &ArrivalsOf, error: ErrorCode) {
        if error.is_retriable() {
            return self.arrivals.rest(turn, of, error.into());
        }
        for arrival in self.arrivals.queues.remove(of).into_iter().flat_map(|queue| queue.records) {
            self.arrivals.on_gone(&arrival);
            self.refuse_record(turn, arrival.ticket, error.into());
        }
    }
}
