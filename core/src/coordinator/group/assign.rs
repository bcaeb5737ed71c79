//! Assignors on the server (KIP-848): who of a group is to have which partitions. Each partition of a topic that anybody
//! subscribes to goes to exactly one of those that do (G4).

mod range;
#[cfg(test)]
mod tests;
mod uniform;

use std::sync::Arc;

use crate::{
    coordinator::MemberId,
    ids::*,
    sorted::{SortedMap, SortedSet},
};

/// Kafka's names for them. The first is taken where members do not ask for one (`group.consumer.assignors`).
pub const ASSIGNORS: [&str; 2] = ["uniform", "range"];

/// A member as an assignor sees it.
#[derive(Clone, Debug, Default)]
pub struct Subscriber {
    /// Static members keep their place by it.
    pub instance: Option<Arc<str>>,
    pub topics: SortedSet<TopicId>,
    /// What it was to have until now.
    pub before: SortedSet<TopicPartition>,
}

pub type Subscribers = SortedMap<MemberId, Subscriber>;
pub type Targets = SortedMap<MemberId, SortedSet<TopicPartition>>;

pub fn assign(assignor: &str, members: &Subscribers, topics: &SortedMap<TopicId, i32>) -> Targets {
    match assignor {
        "range" => range::assign(members, topics),
        _ => uniform::assign(members, topics),
    }
}
