//! As many for each as can be, and as little moved as can be (`UniformAssignor`).
//!
//! What members had they keep; what nobody has goes to whoever has least; then partitions move from who has more to who has
//! at least two less, until none does. Every move brings the numbers closer together, so it ends.
//!
//! Differs from Kafka: members get other partitions than there, in shares that are as even.

use std::sync::Arc;

use super::{Subscribers, Targets};
use crate::{
    coordinator::MemberId,
    ids::*,
    sorted::{SortedMap, SortedSet},
};

pub(super) fn assign(members: &Subscribers, topics: &SortedMap<TopicId, i32>) -> Targets {
    let ids: Vec<&MemberId> = members.keys().collect();
    let mut counts = vec![0_u32; ids.len()];
    let takers = takers(members, topics);
    let mut owners: SortedMap<TopicPartition, usize> = SortedMap::new();
    for (index, member) in members.values().enumerate() {
        for &partition in &member.before {
            let is_there = topics.get(&partition.topic).is_some_and(|count| partition.partition < *count);
            if is_there && member.topics.contains(&partition.topic) && !owners.contains_key(&partition) {
                owners.insert(partition, index);
                counts[index] += 1;
            }
        }
    }
    let all =
        topics.iter().flat_map(|(&topic, &count)| (0..count).map(move |partition| TopicPartition { topic, partition }));
    for partition in all {
        let least = takers.get(&partition.topic).and_then(|takers| least_of(takers, &counts));
        if let Some(index) = least.filter(|_| !owners.contains_key(&partition)) {
            owners.insert(partition, index);
            counts[index] += 1;
        }
    }
    // Nobody gives below its share while another has more than that: it would be given others in their place.
    let (all, takes) =
        (owners.len() as u32, members.values().filter(|member| !member.topics.is_empty()).count().max(1) as u32);
    for kept in [all.div_ceil(takes), all / takes, 0] {
        while balance(&mut owners, &mut counts, &takers, kept) {}
    }
    let mut targets: Vec<SortedSet<TopicPartition>> = vec![SortedSet::new(); ids.len()];
    for (partition, index) in &owners {
        targets[*index].insert(*partition);
    }
    ids.into_iter().map(Arc::clone).zip(targets).collect()
}

/// Who may have a topic, by place among the members.
type Takers = SortedMap<TopicId, Vec<usize>>;

fn takers(members: &Subscribers, topics: &SortedMap<TopicId, i32>) -> Takers {
    let of = |topic: &TopicId| {
        let may = members.values().enumerate().filter(|(_, member)| member.topics.contains(topic));
        may.map(|(index, _)| index).collect()
    };
    topics.keys().map(|topic| (*topic, of(topic))).collect()
}

fn least_of(takers: &[usize], counts: &[u32]) -> Option<usize> {
    takers.iter().copied().min_by_key(|index| counts[*index])
}

/// Looks once at every partition of who has more than `kept`, from the last: as in Kafka, members keep their first.
/// True if any moved.
fn balance(owners: &mut SortedMap<TopicPartition, usize>, counts: &mut [u32], takers: &Takers, kept: u32) -> bool {
    let mut has_moved = false;
    for (partition, owner) in owners.iter_mut().rev() {
        if counts[*owner] <= kept {
            continue;
        }
        let least = takers.get(&partition.topic).and_then(|takers| least_of(takers, counts));
        if let Some(least) = least.filter(|least| counts[*least] + 1 < counts[*owner]) {
            (counts[*owner], counts[least]) = (counts[*owner] - 1, counts[least] + 1);
            *owner = least;
            has_moved = true;
        }
    }
    has_moved
}
