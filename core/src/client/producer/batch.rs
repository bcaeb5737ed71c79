//! Records of one partition that travel, and are kept or refused, together.

use super::{Settings, serializer::Serialized, unanswered::Ticket};
use crate::{
    client::ClientError,
    config::batch::Compression,
    error::ErrorCode,
    ids::TopicId,
    record::{Batch, BatchBuilder, HEADER_BYTES, ProducerStamp},
    time::Instant,
};

/// What a batch's records may decompress to: it was made of no more.
const RECORDS_BYTES_MAX: usize = i32::MAX as usize;

#[derive(Clone, Debug)]
enum Contents {
    /// It takes records.
    Open(Box<BatchBuilder>),
    Closed(Batch),
}

#[derive(Clone, Debug)]
pub(super) struct ProducerBatch {
    /// Rises from batch to batch of a producer.
    pub number: u64,
    pub settings: Settings,
    contents: Contents,
    /// Who waits for each record; `None`: nobody any more.
    pub tickets: Vec<Option<Ticket>>,
    /// Its part of `buffer.memory`: as much as its records may fill.
    pub reserved_bytes: u64,
    /// How much records were compressed lately, for the size of the batch before it is.
    ratio: f32,
    /// A record had no room in it.
    pub is_closed: bool,
    pub created: Instant,
    /// Not sent before.
    pub from: Instant,
    /// How often it was sent.
    pub attempts: u32,
    /// How often it had to rest.
    pub rests: u32,
    pub is_under_way: bool,
    /// A copy of it may be kept, now or later, of which a leader that refuses its sequence does not know: one that was never answered,
    /// one in another topic of that name, or one within a batch that was split.
    pub may_arrive: bool,
    /// The topic whose leader last failed to acknowledge it, and may have appended it all the same.
    may_be_in: Option<TopicId>,
    /// Under which it was sent.
    pub stamp: Option<ProducerStamp>,
    /// With a stamp: how many batches of its partition were given one before it, in that epoch.
    pub stamped_after: u64,
    /// What kept it from being answered last.
    pub problem: Option<ClientError>,
}

/// How much of `buffer.memory` a batch takes that begins with the record.
pub(super) fn bytes_to_reserve(batch_bytes: u32, record: &Serialized) -> u64 {
    record.size_max().max(u64::from(batch_bytes))
}

impl Serialized {
    pub fn size_max(&self) -> u64 {
        BatchBuilder::size_max(self.key.as_deref(), self.value.as_deref(), &self.headers) as u64
    }
}

impl ProducerBatch {
    pub fn open(number: u64, settings: Settings, ratio: f32, reserved_bytes: u64, now: Instant) -> Self {
        Self {
            number,
            settings,
            contents: Contents::Open(Box::new(BatchBuilder::new(settings.compression))),
            tickets: Vec::new(),
            reserved_bytes,
            ratio,
            is_closed: false,
            created: now,
            from: now,
            attempts: 0,
            rests: 0,
            is_under_way: false,
            may_arrive: false,
            may_be_in: None,
            stamp: None,
            stamped_after: 0,
            problem: None,
        }
    }

    /// What it will weigh as far as can be known before it is compressed (`MemoryRecordsBuilder.estimatedBytesWritten`).
    pub fn size(&self) -> u64 {
        match &self.contents {
            Contents::Closed(batch) => batch.size() as u64,
            Contents::Open(builder) if self.settings.compression == Compression::None => builder.size() as u64,
            Contents::Open(builder) => {
                let records = (builder.size() - HEADER_BYTES) as f32;
                HEADER_BYTES as u64 + (records * self.ratio * 1.05) as u64
            }
        }
    }

    /// Whether it takes no more records.
    pub fn is_full(&self) -> bool {
        self.is_closed || matches!(self.contents, Contents::Closed(_)) || self.size() >= self.reserved_bytes
    }

    /// Takes the record if there is room, as there always is for the first one.
    pub fn append(&mut self, settings: Settings, record: &Serialized, ticket: Ticket) -> bool {
        let is_empty = self.tickets.is_empty();
        let size = self.size();
        let is_full = self.is_full() && !is_empty;
        let Contents::Open(builder) = &mut self.contents else { return false };
        let (key, value) = (record.key.as_deref(), record.value.as_deref());
        let added = builder.size_of_next(record.timestamp, key, value, &record.headers) as u64;
        if !is_empty && (is_full || self.settings != settings || size + added > self.reserved_bytes) {
            return false;
        }
        builder.append(record.timestamp, key, value, &record.headers);
        self.tickets.push(Some(ticket));
        true
    }

    /// The batch as it travels. Gives how much it was compressed, if it was only now.
    pub fn close(&mut self) -> Option<f32> {
        let Contents::Open(builder) = &mut self.contents else { return None };
        let builder = std::mem::replace(&mut **builder, BatchBuilder::new(Compression::None));
        let records = builder.size() - HEADER_BYTES;
        let batch = builder.finish(self.stamp);
        let ratio = (batch.size() - HEADER_BYTES) as f32 / records as f32;
        self.contents = Contents::Closed(batch);
        Some(ratio)
    }

    /// Says who sends it, and as which of his to this topic.
    pub fn stamp(&mut self, stamp: ProducerStamp) {
        self.stamp = Some(stamp);
        if let Contents::Closed(batch) = &mut self.contents {
            batch.set_producer(stamp);
        }
    }

    /// Once it is closed.
    pub fn sealed(&self) -> Option<&Batch> {
        match &self.contents {
            Contents::Open(_) => None,
            Contents::Closed(batch) => Some(batch),
        }
    }

    /// A broker has answered, for the topic of this id, that it is to be sent again.
    pub fn on_sent_back(&mut self, topic: TopicId, why: &ClientError) {
        use ErrorCode::*;
        self.may_arrive |= self.may_be_in.is_some_and(|before| before != topic);
        let is_untouched = |code| {
            matches!(code, UnknownTopicId | UnknownTopicOrPartition | NotEnoughReplicas)
                || matches!(code, OutOfOrderSequenceNumber | UnknownProducerId)
        };
        if !why.code().is_some_and(is_untouched) {
            self.may_be_in = Some(topic);
        }
    }

    /// Its records in two batches, the second under `number`, with the sequences that they had.
    ///
    /// `None`: it is one record. Differs from the Java client, which makes batches of `batch.size`, and so the same one again
    /// if it is no larger.
    pub fn split(&self, number: u64) -> Option<(Self, Self)> {
        let first_count = self.tickets.len() / 2;
        let records = self.sealed().filter(|_| first_count > 0)?.records(RECORDS_BYTES_MAX).ok()?;
        let mut builders = [(); 2].map(|()| BatchBuilder::new(self.settings.compression));
        for (index, record) in records.enumerate() {
            let record = record.ok()?;
            let builder = &mut builders[usize::from(index >= first_count)];
            builder.append(record.timestamp, record.key.as_deref(), record.value.as_deref(), &record.headers);
        }
        let [first, second] = builders.map(|builder| Contents::Open(Box::new(builder)));
        let second_stamp = self.stamp.map(|stamp| {
            let base_sequence = following(stamp.base_sequence, first_count as u32);
            ProducerStamp { base_sequence, ..stamp }
        });
        let (first_tickets, second_tickets) = self.tickets.split_at(first_count);
        let half = |number, contents, tickets: &[_], stamp, reserved_bytes| Self {
            number,
            contents,
            tickets: tickets.to_vec(),
            reserved_bytes,
            is_closed: true,
            is_under_way: false,
            // A leader that has the whole knows neither half as its duplicate.
            may_arrive: self.may_arrive || self.may_be_in.is_some(),
            stamp,
            problem: None,
            ..*self
        };
        let reserved_bytes = self.reserved_bytes / 2;
        let second = half(number, second, second_tickets, second_stamp, reserved_bytes);
        Some((half(self.number, first, first_tickets, self.stamp, self.reserved_bytes - reserved_bytes), second))
    }
}

/// The sequence so many records further on. They wrap from `i32::MAX` to 0.
pub(super) fn following(sequence: i32, records: u32) -> i32 {
    ((sequence as u32).wrapping_add(records) & i32::MAX as u32) as i32
}
