//! Batches, as their records come in and until they are answered: a queue for each partition.
//!
//! A batch stays in its place in the queue while it is under way, so that what is sent again is sent in order. Those that were
//! ever sent are at its front, and few; behind them there may be a hundred thousand, which no turn walks through.

use std::{collections::VecDeque, time::Duration};

use super::{
    arrivals::Arrival,
    batch::{ProducerBatch, bytes_to_reserve},
    idempotence::{Recipient, Sequences},
    partitioner::Partitioner,
};
use crate::{
    client::{ClientOptions, metadata::Leaders, turn::Turn},
    config::{batch::Compression, producer::Acks},
    ids::PartitionIndex,
    sorted::SortedMap,
    time::Instant,
};

/// Partitions remembered without a batch. Beyond them a new producer id is asked for, under which nothing needs to be known.
const PARTITIONS_KEPT_MAX: usize = 10_000;
/// How much less than before records are taken to be compressed by, at most, and how much more, at least
/// (`CompressionRatioEstimator`).
const RATIO_STEP_DOWN: f32 = -0.005;
const RATIO_STEP_UP: f32 = 0.05;

#[derive(Clone, Debug, Default)]
pub(super) struct Queue {
    pub batches: VecDeque<ProducerBatch>,
    pub sequences: Sequences,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Topic {
    pub queues: SortedMap<PartitionIndex, Queue>,
    partitioner: Partitioner,
    /// By codec: bytes after over bytes before compression.
    ratios: [Option<f32>; Compression::ALL.len()],
}

/// Topic, partition and number.
pub(super) type BatchName<'a> = (&'a str, PartitionIndex, u64);

/// Why a record is in no batch.
pub(super) enum Held {
    /// `buffer.memory` is used up.
    Full,
    /// Its topic has no such partition as it names.
    Missing,
    /// Nor as the application's own partitioner chose.
    Misdirected,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Accumulator {
    pub topics: SortedMap<String, Topic>,
    /// Of `buffer.memory`.
    used_bytes: u64,
    next_batch: u64,
}

impl Accumulator {
    /// Puts the record into a batch of its partition.
    pub fn append(
        &mut self,
        turn: &mut Turn<'_>,
        topic: &str,
        leaders: &Leaders,
        arrival: &Arrival,
    ) -> Result<(), Held> {
        let (options, now) = (turn.options, turn.now.monotonic);
        let batch_bytes = options.producer.batch_bytes;
        if !self.topics.contains_key(topic) {
            self.topics.insert(topic.to_owned(), Topic::default());
        }
        let Some(held) = self.topics.get_mut(topic) else { return Err(Held::Missing) };
        let record = &arrival.record;
        let destined = held.partitioner.destined(options, topic, record, leaders);
        if destined.is_some_and(|partition| !leaders.contains_key(&partition)) {
            return Err(if record.partition.is_some() { Held::Missing } else { Held::Misdirected });
        }
        loop {
            let partition = destined.unwrap_or_else(|| held.current(turn, leaders));
            let is_free = destined.is_none();
            let queue = held.queues.entry(partition).or_default();
            // It would have been left before if a batch had not lain there that could be filled.
            if is_free && queue.is_full() && held.partitioner.has_filled(batch_bytes) {
                held.partitioner.leave();
                continue;
            }
            let appended = match queue.append(arrival) {
                Some(appended) => appended,
                // The last batch is closed by that.
                None if is_free && held.partitioner.has_filled(batch_bytes) => {
                    held.partitioner.leave();
                    continue;
                }
                None => {
                    let reserved = bytes_to_reserve(batch_bytes, record);
                    if self.used_bytes > 0 && self.used_bytes + reserved > options.producer.buffer_bytes {
                        return Err(Held::Full);
                    }
                    self.used_bytes += reserved;
                    self.next_batch += 1;
                    let ratio = held.ratios[arrival.settings.compression as usize].unwrap_or(1.0);
                    queue.open(ProducerBatch::open(self.next_batch, arrival.settings, ratio, reserved, now), arrival)
                }
            };
            held.partitioner.rounds += u64::from(record.partition.is_none());
            if is_free {
                held.partitioner.on_appended(appended, batch_bytes, queue.is_full());
            }
            return Ok(());
        }
    }

    /// Partitions that nothing waits for are remembered up to a bound. Whether they are forgotten now.
    pub fn forget_idle(&mut self) -> bool {
        let kept = self.topics.values().map(|topic| topic.queues.len().max(1)).sum::<usize>();
        if kept <= PARTITIONS_KEPT_MAX {
            return false;
        }
        self.topics.retain(|_, topic| {
            topic.queues.retain(|_, queue| !queue.batches.is_empty());
            !topic.queues.is_empty()
        });
        true
    }

    pub fn batches_mut(&mut self) -> impl Iterator<Item = &mut ProducerBatch> {
        let queues = self.topics.values_mut().flat_map(|topic| topic.queues.values_mut());
        queues.flat_map(|queue| queue.batches.iter_mut())
    }

    pub fn queue(&mut self, topic: &str, partition: PartitionIndex) -> Option<&mut Queue> {
        self.topics.get_mut(topic)?.queues.get_mut(&partition)
    }

    /// The batch is on its way, and closed for good.
    pub fn send_off(&mut self, (topic, partition, number): BatchName<'_>) -> Option<&ProducerBatch> {
        let held = self.topics.get_mut(topic)?;
        let batch = held.queues.get_mut(&partition)?.get_mut(number)?;
        if let Some(observed) = batch.close() {
            let ratio = held.ratios[batch.settings.compression as usize].get_or_insert(1.0);
            let step = if observed > *ratio { RATIO_STEP_UP } else { RATIO_STEP_DOWN };
            *ratio = observed.max(*ratio + step);
        }
        (batch.is_under_way, batch.attempts) = (true, batch.attempts.saturating_add(1));
        Some(batch)
    }

    /// The batch is answered. `is_kept`: its sequence is used up, if it has one.
    pub fn remove(&mut self, (topic, partition, number): BatchName<'_>, is_kept: bool) -> Option<ProducerBatch> {
        let queue = self.queue(topic, partition)?;
        let index = queue.index_of(number)?;
        let batch = queue.batches.remove(index)?;
        queue.sequences.is_broken |= !is_kept && batch.stamp.is_some();
        self.used_bytes -= batch.reserved_bytes;
        Some(batch)
    }

    /// The broker takes no batch so large, but may take half of it. `false`: it is one record.
    pub fn split(&mut self, (topic, partition, number): BatchName<'_>) -> bool {
        self.next_batch += 1;
        let rest = self.next_batch;
        let Some(queue) = self.queue(topic, partition) else { return false };
        let Some(index) = queue.index_of(number) else { return false };
        let Some((first, second)) = queue.batches[index].split(rest) else { return false };
        queue.batches[index] = first;
        queue.batches.insert(index + 1, second);
        true
    }
}

impl Topic {
    /// Where records go that may go anywhere.
    fn current(&mut self, turn: &mut Turn<'_>, leaders: &Leaders) -> PartitionIndex {
        let ClientOptions { producer, .. } = turn.options;
        let queues = &self.queues;
        let mut queued = |partition| match queues.get(&partition) {
            Some(queue) if producer.is_adaptive => {
                (queue.batches.len() - queue.tried().filter(|batch| batch.is_under_way).count()) as u32
            }
            _ => 0,
        };
        self.partitioner.current(turn.rng, leaders, &mut queued)
    }
}

impl Queue {
    /// Those that were sent once at least. No other is under way or has a sequence.
    fn tried(&self) -> impl Iterator<Item = &ProducerBatch> {
        self.batches.iter().take_while(|batch| batch.attempts > 0)
    }

    /// Whether the next record begins a batch.
    fn is_full(&self) -> bool {
        self.batches.back().is_none_or(ProducerBatch::is_full)
    }

    /// Gives how many bytes it takes. `None`: the last batch has no room, and is closed.
    fn append(&mut self, arrival: &Arrival) -> Option<u64> {
        let last = self.batches.back_mut()?;
        let before = last.size();
        let is_in = last.append(arrival.settings, &arrival.record, arrival.ticket);
        last.is_closed |= !is_in;
        is_in.then(|| last.size() - before)
    }

    fn open(&mut self, mut batch: ProducerBatch, arrival: &Arrival) -> u64 {
        batch.append(arrival.settings, &arrival.record, arrival.ticket);
        let size = batch.size();
        self.batches.push_back(batch);
        size
    }

    pub fn index_of(&self, number: u64) -> Option<usize> {
        self.batches.iter().position(|batch| batch.number == number)
    }

    pub fn get_mut(&mut self, number: u64) -> Option<&mut ProducerBatch> {
        self.batches.iter_mut().find(|batch| batch.number == number)
    }

    /// The broker did not take the batch for its sequence. Where none before it is unanswered, one is missing for good. True if
    /// the batch cannot be sent again: what is missing may come late, and a copy of the batch behind it.
    pub fn on_miscounted(&mut self, number: u64) -> bool {
        let Some(index) = self.index_of(number) else { return false };
        if self.batches.iter().take(index).any(|batch| batch.stamp.is_some()) {
            return false;
        }
        if self.batches[index].may_arrive {
            return true;
        }
        self.batches[index].stamp = None;
        self.sequences.is_broken = true;
        false
    }

    /// Whether the batch would be kept before an earlier one that waits for the next epoch: only a leader that knows the producer
    /// refuses it for the gap.
    pub fn would_overtake(&self, index: usize, to: Recipient) -> bool {
        self.sequences.is_broken
            && self.sequences.known_to != Some(to)
            && self.tried().position(|batch| batch.stamp.is_some()) == Some(index)
            && self.tried().take(index).any(|batch| batch.settings.acks == Acks::All)
    }

    /// The batch that goes next: what was sent before goes before what was not.
    pub fn next(&self) -> Option<usize> {
        let again = self.tried().position(|batch| !batch.is_under_way && batch.stamp.is_some());
        again.or_else(|| self.batches.iter().position(|batch| !batch.is_under_way))
    }

    /// Whether the next batch has to wait for nothing but its broker. `Err`: until then.
    pub fn is_ready(&self, now: Instant, linger: Duration) -> Result<bool, Instant> {
        let Some(index) = self.next() else { return Ok(false) };
        let batch = &self.batches[index];
        let is_complete = batch.attempts > 0 || batch.is_full() || index + 1 < self.batches.len();
        let from = if is_complete { batch.from } else { batch.from.max(batch.created + linger) };
        if from > now { Err(from) } else { Ok(true) }
    }
}
