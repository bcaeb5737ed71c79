//! Once everything is healed, every log gets one more record (L3) and is read through, from its beginning to its end.

use std::time::Duration;

use super::{Promised, Visitor, What, Work, records_of, topic_name};
use crate::{
    client::{
        ClientCall, ClientError, Question, Reply,
        question::{Acks, Content, FetchFrom, OffsetAt},
    },
    error::ErrorCode,
    ids::Offset,
    runs::Runs,
    time::{Instant, Timestamp},
    world::{
        clock::Clock,
        history::{History, Key, Operation},
        swarm::Swarm,
    },
};

/// Rest before a read that failed is tried again.
const READ_AGAIN: Duration = Duration::from_millis(200);
/// Between two Fetches that bring something.
pub(in crate::world) const READ_PATIENCE: Duration = Duration::from_secs(5);
const DAY_MS: i64 = 24 * 3_600_000;
const OF_THE_RECORD: [ErrorCode; 4] =
    [ErrorCode::MessageTooLarge, ErrorCode::RecordListTooLarge, ErrorCode::InvalidRecord, ErrorCode::InvalidTimestamp];

#[derive(Clone, Debug, Default)]
pub(super) struct Reading {
    start: Option<Offset>,
    end: Option<Offset>,
    records: Runs<(Offset, u64)>,
    next: Offset,
    /// When `next` rose last.
    got_on_at: Option<Instant>,
}

impl Visitor {
    pub(super) fn read_ends(&mut self, swarm: &Swarm, now: Instant) -> Vec<ClientCall> {
        self.has_begun_reading = true;
        // Who does transfers can send nothing else.
        let sends = swarm.work.contains(&"send") && self.mover.is_none();
        let mut calls = Vec::new();
        for key in swarm.keys() {
            self.unread.insert(key, Reading::default());
            match sends {
                true => calls.push(self.send_last(swarm, now, key)),
                false => calls.extend(self.ask_ends(now, key)),
            }
        }
        calls
    }

    fn send_last(&mut self, swarm: &Swarm, now: Instant, key: Key) -> ClientCall {
        let values = vec![self.next_value()];
        let mut records = self.records(swarm, now, (&topic_name(key.topic), key.partition), &values, Acks::All);
        // Within the limits that a seed draws, and ahead of no broker's clock.
        let (record, wall) = (&mut records.records[0], Clock::default().now(now).wall);
        record.value = Content::Bytes(values[0].to_be_bytes().to_vec().into());
        record.timestamp = Some(Timestamp(wall.0 - DAY_MS));
        let promised = Promised { is_once: self.options.producer.is_idempotent, is_kept: true };
        self.ask(now, What::Send { key, values, promised }, Question::Produce(records))
    }

    pub(super) fn on_last_sent(
        &mut self,
        now: Instant,
        key: Key,
        result: Result<Reply, ClientError>,
        history: &mut History,
    ) -> Vec<ClientCall> {
        let why = match result {
            Ok(Reply::Produce(records)) => records.into_iter().find_map(Result::err),
            result => result.err(),
        };
        // A script may have set a topic or a producer so that it takes no such record.
        let why = why.filter(|why| match why {
            ClientError::Kafka(error, _) => !OF_THE_RECORD.contains(error),
            why => !matches!(why, ClientError::TooLarge { .. }),
        });
        history.last_refusals.extend(why.map(|why| (key, why)));
        self.ask_ends(now, key).into()
    }

    fn ask_ends(&mut self, now: Instant, key: Key) -> [ClientCall; 2] {
        [true, false].map(|is_start| self.ask_end(now, key, is_start))
    }

    pub(super) fn ask_end(&mut self, now: Instant, key: Key, is_start: bool) -> ClientCall {
        let at = if is_start { OffsetAt::Earliest } else { OffsetAt::Latest };
        let question = Question::ListOffsets { topic: topic_name(key.topic), partition: key.partition, at };
        self.ask(now, What::Ends { key, is_start }, question)
    }

    pub(super) fn read_on(&mut self, now: Instant, key: Key) -> Option<ClientCall> {
        let reading = self.unread.get(&key)?;
        let (_, end) = (reading.start?, reading.end?);
        if reading.next >= end {
            return None;
        }
        let from =
            FetchFrom { wait: READ_AGAIN, ..FetchFrom::new(&topic_name(key.topic), key.partition, reading.next) };
        Some(self.ask(now, What::Read { key }, Question::Fetch(from)))
    }

    pub(super) fn on_end(
        &mut self,
        now: Instant,
        key: Key,
        is_start: bool,
        result: Result<Reply, ClientError>,
    ) -> Option<ClientCall> {
        let found = match result {
            Ok(Reply::ListOffsets(Some(found))) => found.offset,
            // The topic was never made.
            Err(ClientError::TimedOut(_) | ClientError::Kafka(ErrorCode::UnknownTopicOrPartition, _)) => {
                self.unread.remove(&key);
                return None;
            }
            _ => return Some(self.ask_end(now, key, is_start)),
        };
        let reading = self.unread.get_mut(&key)?;
        if is_start {
            (reading.start, reading.next) = (Some(found), reading.next.max(found));
        } else {
            reading.end = Some(found);
        }
        self.read_on(now, key)
    }

    pub(super) fn on_read(&mut self, now: Instant, key: Key, result: Result<Reply, ClientError>, history: &History) {
        let Some(reading) = self.unread.get_mut(&key) else { return };
        if result.is_err() && history.is_forgotten(key) {
            // It is damaged, and says so until the call's time is over. There is nothing more to be read.
            reading.end = Some(reading.next);
        }
        if let Ok(Reply::Fetch(fetched)) = result {
            reading.records.extend(records_of(&fetched, reading.next));
            let next = fetched.next_offset(reading.next);
            if next > reading.next {
                (reading.next, reading.got_on_at) = (next, Some(now));
            }
            // What came late may have taken something before it along, where a log is compacted.
            reading.end = reading.end.max(Some(fetched.high_watermark));
        }
    }

    pub(super) fn read_through(&mut self, key: Key) -> Option<Operation> {
        let reading = self.unread.get(&key).filter(|reading| reading.end.is_some_and(|end| reading.next >= end))?;
        let start = reading.start?;
        // Retention may have let go of what lies between records that were read and where the log begins by now.
        let records = reading.records.iter().copied().filter(|(offset, _)| *offset >= start).collect();
        Some(Operation::Read { key, start, records })
    }

    /// Whether it has got further lately. That ends, since nobody writes any more.
    pub(in crate::world) fn is_reading_on(&self, now: Instant) -> bool {
        // Who comes upon damage is told so until its call's time is over.
        let patience = READ_PATIENCE + self.options.api_timeout;
        self.unread.values().any(|reading| reading.got_on_at.is_some_and(|at| now.since(at) < patience))
    }

    pub(in crate::world) fn has_read_all(&self) -> bool {
        let is_read = |reading: &Reading| reading.end.is_some_and(|end| reading.next >= end);
        !self.is_to_begin_reading() && self.unread.values().all(is_read)
    }

    /// The first visitor alone reads.
    pub(super) fn is_to_begin_reading(&self) -> bool {
        self.index == 0 && !self.has_begun_reading
    }

    pub(in crate::world) fn begin_reading(&mut self) {
        self.work = Work::Reading;
    }
}
