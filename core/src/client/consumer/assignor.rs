//! Who reads what, by the word of whoever leads a classic group: the same as the Java client's for the same members.
//!
//! Differs from the Java client: racks of members (`client.rack`) count for nothing.

mod range;
mod round_robin;
mod sticky;
pub mod subscriber;

use std::sync::Arc;

pub use self::subscriber::Subscriber;
use super::partition::NamedPartition;
use crate::{
    config::consumer::Assignor,
    sorted::{SortedMap, sort_by_key},
};

/// Partitions of each topic that there is.
pub type Topics = SortedMap<Arc<str>, u32>;
/// One for each subscriber, in order.
pub type Assigned = Vec<Vec<NamedPartition>>;

impl Assignor {
    pub fn assign(self, topics: &Topics, subscribers: &[Subscriber]) -> Assigned {
        // What nobody reads is nobody's.
        let is_read = |topic: &Arc<str>| subscribers.iter().any(|subscriber| subscriber.topics.contains(topic));
        let topics = topics.iter().filter(|(topic, count)| **count > 0 && is_read(topic));
        let topics: Topics = topics.map(|(topic, count)| (Arc::clone(topic), *count)).collect();
        match self {
            Self::Range => range::assign(&topics, subscribers),
            Self::RoundRobin => round_robin::assign(&topics, subscribers),
            Self::Sticky => sticky::assign(&topics, subscribers, false),
            Self::CooperativeSticky => sticky::assign(&topics, subscribers, true),
        }
    }

    /// Whether members keep what they have while they join anew.
    pub fn is_cooperative(self) -> bool {
        self == Self::CooperativeSticky
    }

    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|assignor| assignor.name() == name)
    }
}

/// Subscribers by their place: static members first by their instances, then all others by their ids
/// (`AbstractPartitionAssignor.MemberInfo`).
fn in_order(subscribers: &[Subscriber]) -> Vec<usize> {
    let mut order: Vec<usize> = (0..subscribers.len()).collect();
    sort_by_key(&mut order, |index| {
        let Subscriber { id, instance, .. } = &subscribers[*index];
        (instance.is_none(), instance.as_ref().unwrap_or(id))
    });
    order
}
