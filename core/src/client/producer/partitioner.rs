//! Which partition a record goes to that names none.
//!
//! By its key, if it has one: the same key always goes to the same partition, and to the same one as from the Java
//! client. Records without a key stay with one partition until they have filled a batch there, and go on to
//! another, chosen by chance; one whose batches pile up is chosen less often (KIP-794, `BuiltInPartitioner`).
//!
//! Differs from the Java client: a partition that nothing was sent to counts as one without batches, where the Java client
//! looks at no partition's batches until each had one.

use super::serializer::Serialized;
use crate::{
    client::{ClientOptions, metadata::Leaders},
    config::producer::PartitionerClass,
    ids::PartitionIndex,
    rng::Rng,
};

/// A partitioner of the application's own: topic, key, value and the number of partitions.
pub type OwnPartitioner = fn(&str, Option<&[u8]>, Option<&[u8]>, i32) -> PartitionIndex;

/// Of one topic.
#[derive(Clone, Debug, Default)]
pub(super) struct Partitioner {
    /// Where records without a key go, and how many bytes went there since it was chosen.
    current: Option<PartitionIndex>,
    produced_bytes: u64,
    /// Records that named no partition and are in a batch. One that waits for room is asked about many times, and counts once.
    pub rounds: u64,
}

impl Partitioner {
    /// Where the record has to go. `None`: where the others go.
    pub fn destined(
        &self,
        options: &ClientOptions,
        topic: &str,
        record: &Serialized,
        leaders: &Leaders,
    ) -> Option<PartitionIndex> {
        let count = leaders.len() as i32;
        if record.partition.is_some() {
            return record.partition;
        }
        if let Some(own) = options.partitioner {
            return Some(own(topic, record.key.as_deref(), record.value.as_deref(), count));
        }
        if options.producer.partitioner == PartitionerClass::RoundRobin {
            return nth_with_leader(leaders, self.rounds);
        }
        let key = record.key.as_ref().filter(|_| !options.producer.ignores_keys)?;
        Some(partition_for_key(key, count))
    }

    /// Where records without a key go. `queued` gives the batches that a partition has.
    pub fn current(
        &mut self,
        rng: &mut Rng,
        leaders: &Leaders,
        queued: &mut dyn FnMut(PartitionIndex) -> u32,
    ) -> PartitionIndex {
        if self.current.is_some_and(|partition| !leaders.contains_key(&partition)) {
            self.leave();
        }
        *self.current.get_or_insert_with(|| next(rng, leaders, queued))
    }

    /// Whether as much went there as a batch takes.
    pub fn has_filled(&self, batch_bytes: u32) -> bool {
        self.produced_bytes >= u64::from(batch_bytes.max(1))
    }

    /// The next record goes elsewhere.
    pub fn leave(&mut self) {
        (self.current, self.produced_bytes) = (None, 0);
    }

    /// So many bytes went there. While a batch lies there that is not full, twice as many may, so that it is filled.
    pub fn on_appended(&mut self, bytes: u64, batch_bytes: u32, is_full: bool) {
        self.produced_bytes += bytes;
        if is_full && self.has_filled(batch_bytes) || self.produced_bytes >= 2 * u64::from(batch_bytes.max(1)) {
            self.leave();
        }
    }
}

/// As `BuiltInPartitioner.partitionForKey`.
pub fn partition_for_key(key: &[u8], partitions: i32) -> PartitionIndex {
    hash_of_key(key) % partitions.max(1)
}

/// As `Utils.toPositive(Utils.murmur2(key))`.
pub fn hash_of_key(key: &[u8]) -> i32 {
    (murmur2(key) & i32::MAX as u32) as i32
}

/// Those with a leader, or all if none has one.
fn candidates(leaders: &Leaders) -> impl Iterator<Item = PartitionIndex> {
    let has_some = leaders.values().any(Result::is_ok);
    leaders.iter().filter(move |(_, leader)| !has_some || leader.is_ok()).map(|(partition, _)| *partition)
}

fn nth_with_leader(leaders: &Leaders, number: u64) -> Option<PartitionIndex> {
    let count = candidates(leaders).count() as u64;
    candidates(leaders).nth((number % count.max(1)) as usize)
}

/// By chance, each as often as it has fewer batches than the one with the most.
fn next(rng: &mut Rng, leaders: &Leaders, queued: &mut dyn FnMut(PartitionIndex) -> u32) -> PartitionIndex {
    let sizes: Vec<(PartitionIndex, u64)> =
        candidates(leaders).map(|partition| (partition, u64::from(queued(partition)))).collect();
    let most = sizes.iter().map(|(_, size)| *size).max().unwrap_or(0);
    let mut left = rng.below(sizes.iter().map(|(_, size)| most + 1 - size).sum::<u64>().max(1));
    for (partition, size) in &sizes {
        match left.checked_sub(most + 1 - size) {
            Some(rest) => left = rest,
            None => return *partition,
        }
    }
    0
}

/// `org.apache.kafka.common.utils.Utils.murmur2`.
fn murmur2(bytes: &[u8]) -> u32 {
    const MULTIPLIER: u32 = 0x5bd1_e995;
    const SEED: u32 = 0x9747_b28c;
    let mix = |word: u32| {
        let word = word.wrapping_mul(MULTIPLIER);
        (word ^ (word >> 24)).wrapping_mul(MULTIPLIER)
    };
    let mut hash = SEED ^ bytes.len() as u32;
    let (words, rest) = bytes.as_chunks::<4>();
    for word in words {
        hash = hash.wrapping_mul(MULTIPLIER) ^ mix(u32::from_le_bytes(*word));
    }
    if !rest.is_empty() {
        let last = rest.iter().rev().fold(0, |last, byte| last << 8 | u32::from(*byte));
        hash = (hash ^ last).wrapping_mul(MULTIPLIER);
    }
    hash = (hash ^ (hash >> 13)).wrapping_mul(MULTIPLIER);
    hash ^ (hash >> 15)
}
