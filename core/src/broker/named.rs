//! What a request names more than once. A name is a few bytes and its answer may be a megabyte, so repeats are bounded (P3).

use std::sync::Arc;

use kafka_wire_core::Uuid;

use crate::{
    ids::{PartitionIndex, TopicId},
    sorted::{SortedMap, SortedSet},
};

/// Of one request, all names together.
const REPEATS_MAX: u32 = 8;
/// Up to so many topics are compared each with each.
const FEW_TOPICS: usize = 32;

/// What is named more than once, which Kafka refuses as one.
pub(super) fn named_twice<N: Copy + Ord>(names: impl Iterator<Item = N>) -> SortedSet<N> {
    let mut named = SortedSet::new();
    names.filter(|name| !named.insert(*name)).collect()
}

/// The first of each name, in their order, and whether it comes again: Kafka refuses such a one once.
pub(super) fn each_once<'a, T, N: Copy + Ord>(all: &'a [T], name: impl Fn(&'a T) -> N) -> Vec<(&'a T, bool)> {
    let twice = named_twice(all.iter().map(&name));
    let mut untold = twice.clone();
    let marked = all.iter().map(|one| (one, twice.contains(&name(one))));
    marked.filter(|(one, is_twice)| !is_twice || untold.remove(&name(one))).collect()
}

/// What a request has named so far.
pub(super) struct Named {
    /// Each with a number, so that a long name is not compared again for each of its partitions.
    names: SortedMap<Arc<str>, usize>,
    parts: SortedSet<(usize, i32)>,
    repeats_left: u32,
}

impl Named {
    /// Where Kafka answers a thing once.
    pub fn once() -> Self {
        Self { names: SortedMap::new(), parts: SortedSet::new(), repeats_left: 0 }
    }

    /// Where Kafka answers every repeat.
    pub fn with_repeats() -> Self {
        Self { repeats_left: REPEATS_MAX, ..Self::once() }
    }

    /// Whether it is to be answered.
    pub fn takes(&mut self, name: &str) -> bool {
        self.parts_of(name)(0)
    }

    /// As `takes`, of each of a name's partitions or kinds.
    pub fn parts_of(&mut self, name: &str) -> impl FnMut(i32) -> bool + use<'_> {
        let next = self.names.len();
        let number = *self.names.entry(Arc::from(name)).or_insert(next);
        move |part| {
            let is_first = self.parts.insert((number, part));
            let is_taken = is_first || self.repeats_left > 0;
            self.repeats_left -= u32::from(is_taken && !is_first);
            is_taken
        }
    }

    /// A version names all of its topics by name, or all by id.
    pub fn partitions_of(&mut self, (name, id): (&str, Uuid)) -> impl FnMut(PartitionIndex) -> bool + use<'_> {
        let id = (!id.is_zero()).then(|| TopicId(id.to_bytes()).to_string());
        self.parts_of(id.as_deref().unwrap_or(name))
    }
}

/// A topic of a request, with its partitions.
pub(super) trait NamedTopic {
    type Partition;

    fn key(&self) -> (&str, Uuid);
    fn partitions(&mut self) -> &mut Vec<Self::Partition>;
    fn index(partition: &Self::Partition) -> PartitionIndex;
}

/// Of a partition that is named twice only the last stays, as in the maps that Kafka reads Produce and Fetch into.
pub(super) fn keep_last<T: NamedTopic>(topics: &mut Vec<T>) {
    if !may_repeat(topics) {
        return;
    }
    let mut named = Named::once();
    topics.reverse();
    topics.retain_mut(|topic| {
        let mut takes = named.partitions_of(topic.key());
        let partitions = topic.partitions();
        let was_empty = partitions.is_empty();
        partitions.reverse();
        partitions.retain(|partition| takes(T::index(partition)));
        partitions.reverse();
        was_empty || !partitions.is_empty()
    });
    topics.reverse();
}

/// Every Produce and Fetch comes by here, so it allocates nothing. It errs only towards yes, and only of large requests or topics.
fn may_repeat<T: NamedTopic>(topics: &mut [T]) -> bool {
    let is_again = |(at, topic): (usize, &T)| topics[..at].iter().any(|before| before.key() == topic.key());
    if topics.len() > FEW_TOPICS || topics.iter().enumerate().any(is_again) {
        return true;
    }
    topics.iter_mut().any(|topic| {
        let mut met = [0u64; 16];
        topic.partitions().iter().any(|partition| {
            let index = T::index(partition) as usize;
            let (word, bit) = (&mut met[index / 64 % 16], 1 << (index % 64));
            *word ^= bit;
            *word & bit == 0
        })
    })
}

#[cfg(test)]
mod tests;
