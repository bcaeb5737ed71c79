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
use crate::{
    ids::{PartitionIndex, TopicId},
    sorted::{SortedMap, sort},
};

/// What members of a classic group are, as they say (`ConsumerProtocol.PROTOCOL_TYPE`).
const CONSUMERS: &str = "consumer";
/// The last version in which offsets are committed and fetched by a topic's name.
pub(super) const OFFSETS_BY_NAME_UP_TO: i16 = 9;

/// Partitions of each topic together, in the order of the first of each.
fn by_topic<K: Ord + Copy, T>(partitions: impl Iterator<Item = (K, T)>) -> impl Iterator<Item = (K, Vec<T>)> {
    let (mut topics, mut places) = (Vec::new(), SortedMap::new());
    for (topic, partition) in partitions {
        let place = *places.entry(topic).or_insert(topics.len());
        if place == topics.len() {
            topics.push((topic, Vec::new()));
        }
        topics[place].1.push(partition);
    }
    topics.into_iter()
}

/// A topic as a commit and its answer tell it: by its name or by its id, and the other is empty.
type NameOrId<'a> = (&'a str, TopicId);

/// Whether an answer tells of the partitions that were committed, in whatever order: of each as often, and of no other.
fn are_the_same<'a>(
    mut asked: Vec<(NameOrId<'a>, PartitionIndex)>,
    mut told: Vec<(NameOrId<'a>, PartitionIndex)>,
) -> bool {
    sort(&mut asked);
    sort(&mut told);
    asked == told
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_topic_is_named_once_and_where_it_came_first() {
        let topics = by_topic([("b", 1), ("a", 2), ("b", 0), ("c", 0), ("a", 1)].into_iter());
        assert_eq!(Vec::from_iter(topics), [("b", vec![1, 0]), ("a", vec![2, 1]), ("c", vec![0])]);
    }
}
