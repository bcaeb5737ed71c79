//! Records that are in no batch yet: their topic is to be looked up, or the buffer is full. The Java client has its callers
//! wait as long (`max.block.ms`).
//!
//! They go in the order in which they came. Only a record for a partition that its topic does not have stands aside.

use std::collections::VecDeque;

use super::{Settings, serializer::Serialized, unanswered::Ticket};
use crate::{
    client::{ClientError, turn::Turn},
    ids::PartitionIndex,
    sorted::{SortedMap, sort},
    time::Instant,
};

#[derive(Clone, Debug)]
pub(super) struct Arrival {
    pub ticket: Ticket,
    pub settings: Settings,
    pub record: Serialized,
    pub since: Instant,
    /// Rises from arrival to arrival.
    pub number: u64,
}

/// Records of a topic, or of a partition that it does not have.
pub(super) type ArrivalsOf = (String, Option<PartitionIndex>);

#[derive(Clone, Debug, Default)]
pub(super) struct Queue {
    pub records: VecDeque<Arrival>,
    /// Its topic is not looked up before.
    pub from: Instant,
    pub failures: u32,
    pub problem: Option<ClientError>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Arrivals {
    pub queues: SortedMap<ArrivalsOf, Queue>,
    next: u64,
    bytes: u64,
    /// A record of the last walk found no room.
    pub is_exhausted: bool,
}

impl Arrivals {
    /// Of all records.
    pub fn bytes(&self) -> u64 {
        self.bytes
    }

    pub fn push(&mut self, topic: String, ticket: Ticket, settings: Settings, record: Serialized, since: Instant) {
        self.next += 1;
        self.bytes += record.size_max();
        let aside = (topic, record.partition);
        let of = if self.queues.contains_key(&aside) { aside } else { (aside.0, None) };
        let arrival = Arrival { ticket, settings, record, since, number: self.next };
        self.queues.entry(of).or_default().records.push_back(arrival);
    }

    /// The record, which names a partition, stands aside.
    pub fn put_aside(&mut self, topic: &str, arrival: Arrival) {
        let of = (topic.to_owned(), arrival.record.partition);
        self.queues.entry(of).or_default().records.push_back(arrival);
    }

    /// The topic of these is looked up again after a while.
    pub fn rest(&mut self, turn: &mut Turn<'_>, of: &ArrivalsOf, why: ClientError) {
        let Some(queue) = self.queues.get_mut(of) else { return };
        queue.failures = queue.failures.saturating_add(1);
        queue.from = turn.retry_at(queue.failures);
        queue.problem = Some(why);
        turn.wake_at(queue.from);
    }

    /// A record is in a batch, or will not be.
    pub fn on_gone(&mut self, arrival: &Arrival) {
        self.bytes -= arrival.record.size_max();
    }

    /// Every queue, the one whose first record came first at the head.
    pub fn in_order(&self) -> Vec<ArrivalsOf> {
        let first = |queue: &Queue| queue.records.front().map_or(0, |arrival| arrival.number);
        let mut order: Vec<_> = self.queues.iter().map(|(of, queue)| (first(queue), of.clone())).collect();
        sort(&mut order);
        order.into_iter().map(|(_, of)| of).collect()
    }

    /// Takes some out, each with what kept its queue.
    pub fn take(&mut self, is_one: &dyn Fn(&Arrival) -> bool) -> Vec<(Arrival, Option<ClientError>)> {
        let mut taken = Vec::new();
        self.queues.retain(|_, queue| {
            if queue.records.iter().any(is_one) {
                let (gone, kept): (VecDeque<_>, VecDeque<_>) =
                    std::mem::take(&mut queue.records).into_iter().partition(is_one);
                queue.records = kept;
                taken.extend(gone.into_iter().map(|arrival| (arrival, queue.problem.clone())));
            }
            !queue.records.is_empty()
        });
        taken.iter().for_each(|(arrival, _)| self.on_gone(arrival));
        taken
    }

    /// Since when the first of them waits.
    pub fn oldest(&self) -> Option<Instant> {
        self.queues.values().filter_map(|queue| Some(queue.records.front()?.since)).min()
    }
}
