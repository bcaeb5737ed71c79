//! What a member is to have.

use super::{partition::NamedPartition, topics::Topics};
use crate::{
    ids::{TopicId, TopicPartition},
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
        matches!(self, Self::Ids(ids) if ids.iter().any(|of| topics.name(of.topic).is_none()))
    }

    /// All but those.
    pub fn named(&self, topics: &Topics) -> SortedMap<NamedPartition, TopicId> {
        match self {
            Self::Ids(ids) => {
                let named = ids.iter().filter_map(|of| {
                    let topic = topics.name(of.topic)?;
                    Some((NamedPartition { topic, partition: of.partition }, of.topic))
                });
                named.collect()
            }
            Self::Names(names) => names.iter().map(|of| (of.clone(), topics.id(&of.topic))).collect(),
        }
    }
}
