//! Which topics the members of a group subscribe to, by name or by an expression.

use std::sync::Arc;

use super::{ConsumerGroup, ConsumerMember};
use crate::{
    coordinator::TopicView,
    ids::TopicId,
    pattern::Pattern,
    sorted::{SortedMap, SortedSet},
};

/// What a group's subscriptions come to with the topics that there are now.
pub(super) struct Subscribed {
    /// With their ids, and how many partitions they have.
    pub topics: SortedMap<Arc<str>, (TopicId, i32)>,
    by_expression: SortedMap<Arc<str>, Vec<TopicId>>,
}

impl Subscribed {
    pub fn of(group: &ConsumerGroup, view: &dyn TopicView) -> Self {
        let (mut topics, mut by_expression) = (SortedMap::new(), SortedMap::new());
        let mut take = |name: &str| {
            let found = view.topic(name)?;
            topics.insert(name.into(), found);
            Some(found.0)
        };
        group.named_topics().iter().for_each(|name| _ = take(name));
        for (text, pattern) in group.patterns() {
            let matching = view.names().into_iter().filter(|name| pattern.matches(name));
            by_expression.insert(text.into(), matching.filter_map(&mut take).collect());
        }
        Self { topics, by_expression }
    }

    pub fn by(&self, ConsumerMember { metadata, .. }: &ConsumerMember) -> SortedSet<TopicId> {
        let named = metadata.subscribed_topic_names.iter().filter_map(|name| Some(self.topics.get(name)?.0));
        let matching = metadata.subscribed_topic_regex.as_ref().and_then(|text| self.by_expression.get(text));
        named.chain(matching.into_iter().flatten().copied()).collect()
    }

    /// Never 0, which stands for none.
    pub fn hash(&self) -> i64 {
        let mut hash = 0xcbf2_9ce4_8422_2325_u64;
        for (name, (id, partitions)) in &self.topics {
            for byte in name.bytes().chain(id.0).chain(partitions.to_be_bytes()) {
                hash = (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3);
            }
        }
        (hash | 1) as i64
    }
}

impl ConsumerGroup {
    /// Whether its targets are those of its members and of these topics as they are now, so that no heartbeat would assign anew.
    pub fn is_assigned_of(&self, topics: &dyn TopicView) -> bool {
        self.assignment_epoch == self.epoch && self.metadata_hash == Subscribed::of(self, topics).hash()
    }

    /// Takes out the topics that any member subscribes to, whether or not they are there.
    pub fn remove_subscribed(&self, topics: &mut SortedSet<&str>) {
        let named = self.named_topics();
        topics.retain(|topic| !named.contains(topic));
        if !topics.is_empty() {
            self.patterns().for_each(|(_, pattern)| topics.retain(|topic| !pattern.matches(topic)));
        }
    }

    fn named_topics(&self) -> SortedSet<&str> {
        self.members.values().flat_map(|member| &member.metadata.subscribed_topic_names).map(|name| &**name).collect()
    }

    /// Each once, as most members say the same, and one at a time (P3). Without those that only Kafka can read.
    fn patterns(&self) -> impl Iterator<Item = (&str, Pattern)> {
        let texts = self.members.values().filter_map(|member| member.metadata.subscribed_topic_regex.as_deref());
        SortedSet::from_iter(texts).into_iter().filter_map(|text| Some((text, Pattern::new(text).ok()?)))
    }
}
