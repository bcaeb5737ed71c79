//! What a member of a group asks of its coordinator: one file per API, each with the request and what becomes of its answer.
//! Errors of a group come back to who asked: it alone knows what it has to give up (`client/consumer.rs`).

pub(super) mod consumer_group_heartbeat;
pub(super) mod find_coordinator;
pub(super) mod heartbeat;
pub(super) mod join_group;
pub(super) mod leave_group;
pub(super) mod offset_commit;
pub(super) mod offset_fetch;
pub(super) mod sync_group;
pub(super) mod txn_offset_commit;

use super::question::PartitionOffset;
use crate::{ids::PartitionIndex, sorted::sort};

/// What members of a classic group are, as they say (`ConsumerProtocol.PROTOCOL_TYPE`).
const CONSUMERS: &str = "consumer";
/// The last version in which offsets are committed and fetched by a topic's name.
pub(super) const OFFSETS_BY_NAME_UP_TO: i16 = 9;

/// Partitions of each topic together, in the order of the first of each.
fn by_topic<K: PartialEq, T>(partitions: impl Iterator<Item = (K, T)>) -> impl Iterator<Item = (K, Vec<T>)> {
    let mut topics: Vec<(K, Vec<T>)> = Vec::new();
    for (topic, partition) in partitions {
        match topics.iter_mut().find(|(name, _)| *name == topic) {
            Some((_, partitions)) => partitions.push(partition),
            None => topics.push((topic, vec![partition])),
        }
    }
    topics.into_iter()
}

/// Where an answer tells of each of the groups that were asked for: Kafka's has them shard by shard, and those it refuses first.
/// `None`: it tells of other groups.
pub(super) fn places_of(asked: &[String], told: Vec<&str>) -> Option<Vec<usize>> {
    let mut told: Vec<(&str, usize)> = told.into_iter().zip(0..).collect();
    sort(&mut told);
    let place = |id: &String| told.binary_search_by(|(other, _)| (*other).cmp(id)).ok().map(|at| told[at].1);
    asked.iter().map(place).collect::<Option<_>>().filter(|_| told.len() == asked.len())
}

impl PartitionOffset {
    pub(super) fn is(&self, topic: &str, partition: PartitionIndex) -> bool {
        self.topic == topic && self.partition == partition
    }
}
