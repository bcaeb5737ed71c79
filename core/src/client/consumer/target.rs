//! What a member is to have.

use std::sync::Arc;

use super::{partition::NamedPartition, topics::Topics};
use crate::{
    ids::{PartitionIndex, TopicId, TopicPartition},
    sorted::{SortedMap, SortedSet},
};

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Target {
    /// By the word of its coordinator, which knows topics by their ids.
    Ids(SortedSet<TopicPartition>),
    /// By that of a member.
    Names(SortedSet<NamedPartition>),
}

impl Default for Target {
    fn default() -> Self {
        Self::Names(SortedSet::new())
    }
}

impl Target {
    /// How many partitions.
    pub fn len(&self) -> usize {
        match self {
            Self::Ids(ids) => ids.len(),
            Self::Names(names) => names.len(),
        }
    }

    pub fn has(&self, of: &NamedPartition, topic: TopicId) -> bool {
        match self {
            Self::Ids(ids) => ids.contains(&TopicPartition { topic, partition: of.partition }),
            Self::Names(names) => names.contains(of),
        }
    }

    /// Then a topic that was made anew is not read before it is assigned.
    pub fn is_by_ids(&self) -> bool {
        matches!(self, Self::Ids(_))
    }

    /// Whether there are topics of which nobody knows the names yet.
    pub fn is_unnamed(&self, topics: &Topics) -> bool {
        matches!(self, Self::Ids(ids) if with_names(ids, topics).count() < ids.len())
    }

    /// All but those.
    pub fn named(&self, topics: &Topics) -> SortedMap<NamedPartition, TopicId> {
        match self {
            Self::Ids(ids) => {
                let named = with_names(ids, topics);
                named
                    .map(|(name, of)| (NamedPartition { topic: Arc::clone(name), partition: of.partition }, of.topic))
                    .collect()
            }
            Self::Names(names) => names.iter().map(|of| (of.clone(), topics.id(&of.topic))).collect(),
        }
    }
}

/// Topic by topic, since every turn asks for it: to look for each partition's name would take the square of their number.
fn with_names<'a>(
    ids: &'a SortedSet<TopicPartition>,
    topics: &'a Topics,
) -> impl Iterator<Item = (&'a Arc<str>, &'a TopicPartition)> {
    topics.ids().flat_map(|(name, topic)| {
        let first = TopicPartition { topic, partition: PartitionIndex::MIN };
        ids.range(first..).take_while(move |of| of.topic == topic).map(move |of| (name, of))
    })
}
