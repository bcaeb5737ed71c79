//! Each topic is cut into as many pieces as it has subscribers, so that topics with as many partitions are cut alike and
//! their partitions of the same number come together (`RangeAssignor`).

use std::sync::Arc;

use super::{Subscriber, Subscribers, Targets};
use crate::{
    coordinator::MemberId,
    ids::*,
    sorted::{SortedMap, sort_by_key},
};

pub(super) fn assign(members: &Subscribers, topics: &SortedMap<TopicId, i32>) -> Targets {
    let mut targets: Targets = members.keys().map(|id| (Arc::clone(id), Default::default())).collect();
    // Static members come in the order of their instances, whatever they are called this time.
    let mut ordered: Vec<(&MemberId, &Subscriber)> = members.iter().collect();
    sort_by_key(&mut ordered, |(id, member)| (member.instance.is_none(), member.instance.clone(), Arc::clone(id)));
    for (&topic, &partitions) in topics {
        let takers = ordered.iter().filter(|(_, member)| member.topics.contains(&topic));
        let takers: Vec<&MemberId> = takers.map(|(id, _)| *id).collect();
        let Some(count) = i32::try_from(takers.len()).ok().filter(|count| *count > 0) else { continue };
        let (each, more) = (partitions / count, partitions % count);
        let mut from = 0;
        for (index, id) in (0..).zip(takers) {
            let to = from + each + i32::from(index < more);
            if let Some(target) = targets.get_mut(id) {
                target.extend((from..to).map(|partition| TopicPartition { topic, partition }));
            }
            from = to;
        }
    }
    targets
}
