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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        client::reply::{ClusterMetadata, TopicMetadata},
        time::Instant,
    };

    #[test]
    fn partitions_get_the_name_of_their_own_topic_and_those_of_an_unknown_one_none() {
        let id = |number| TopicId([number; 16]);
        let topic = |(name, number): (&str, u8)| TopicMetadata {
            name: name.to_owned(),
            id: id(number),
            error: None,
            is_internal: false,
            partitions: vec![],
        };
        let mut topics = Topics::default();
        let told =
            ClusterMetadata { topics: [("a", 4), ("b", 2), ("unread", 1)].map(topic).into(), ..Default::default() };
        topics.on_told(Instant::default(), told);
        let target = |all: &[(u8, PartitionIndex)]| {
            Target::Ids(
                all.iter().map(|&(number, partition)| TopicPartition { topic: id(number), partition }).collect(),
            )
        };
        let named = [("a", 0, 4), ("b", 0, 2), ("b", 7, 2)];
        let named = named.map(|(name, partition, number)| (NamedPartition::new(name, partition), id(number))).into();
        let (known, more) = (target(&[(2, 0), (2, 7), (4, 0)]), target(&[(2, 0), (2, 7), (3, 1), (4, 0)]));
        assert_eq!((known.is_unnamed(&topics), more.is_unnamed(&topics)), (false, true));
        assert_eq!((&known.named(&topics), &more.named(&topics)), (&named, &named));
    }
}
