//! Names and leaders of what is read.

use std::{sync::Arc, time::Duration};

use super::partition::NamedPartition;
use crate::{
    client::reply::ClusterMetadata,
    ids::*,
    sorted::{SortedMap, SortedSet},
    time::Instant,
};

/// Answers in a row that name an earlier leader, after which they are believed: about half a minute of fetches in vain. A cluster that has
/// lost the end of its metadata does go back, as under `relaxed` commits with the power.
const CONTRADICTIONS_MAX: u32 = 30;

#[derive(Clone, Debug, Default)]
pub(super) struct Topics {
    topics: SortedMap<Arc<str>, Known>,
    as_of: Option<Instant>,
    /// Something said that what is known is wrong.
    pub is_stale: bool,
}

#[derive(Clone, Debug)]
struct Known {
    id: TopicId,
    leaders: SortedMap<PartitionIndex, (Option<BrokerId>, LeaderEpoch)>,
    contradictions: u32,
}

impl Topics {
    /// Whether they are to be asked for, to know all of these.
    pub fn is_wanted<'a>(
        &self,
        now: Instant,
        age_max: Duration,
        mut names: impl Iterator<Item = &'a NamedPartition>,
    ) -> bool {
        let is_old = self.as_of.is_some_and(|as_of| now.since(as_of) >= age_max);
        self.is_stale || is_old || names.any(|of| self.leader(of).is_none())
    }

    pub fn on_told(&mut self, now: Instant, told: ClusterMetadata) {
        (self.as_of, self.is_stale) = (Some(now), false);
        for topic in told.topics {
            if topic.error.is_some() {
                self.topics.remove(topic.name.as_str());
                continue;
            }
            let before = self.topics.get(topic.name.as_str());
            let before = before.filter(|before| before.id == topic.id && before.contradictions < CONTRADICTIONS_MAX);
            let mut is_contradicted = false;
            let leaders = topic.partitions.iter().map(|told| {
                // A broker that is cut off names an earlier leader, whose log may end before what was read (KIP-320).
                let known = before.and_then(|before| before.leaders.get(&told.partition));
                let later = known.filter(|(_, epoch)| (0..*epoch).contains(&told.leader_epoch));
                is_contradicted |= later.is_some();
                (told.partition, later.copied().unwrap_or((told.leader, told.leader_epoch)))
            });
            let leaders = leaders.collect();
            let contradictions = before.filter(|_| is_contradicted).map_or(0, |before| before.contradictions + 1);
            let known = Known { id: topic.id, leaders, contradictions };
            self.topics.insert(topic.name.into(), known);
        }
    }

    /// An answer about all topics says of a deleted one nothing at all. Those that are `read` stay until they are given up.
    pub fn forget_all_but<'a>(&mut self, told: &'a ClusterMetadata, read: impl Iterator<Item = &'a NamedPartition>) {
        let kept: SortedSet<&str> =
            told.topics.iter().map(|topic| &*topic.name).chain(read.map(|of| &*of.topic)).collect();
        self.topics.retain(|name, _| kept.contains(&**name));
    }

    /// A coordinator names topics by their ids.
    pub fn ids(&self) -> impl Iterator<Item = (&Arc<str>, TopicId)> {
        self.topics.iter().map(|(name, topic)| (name, topic.id))
    }

    pub fn id(&self, name: &str) -> TopicId {
        self.topics.get(name).map_or(TopicId::ZERO, |topic| topic.id)
    }

    /// Whether the name is no topic's by now, or another's.
    pub fn is_gone(&self, name: &str, id: TopicId) -> bool {
        !id.is_zero() && self.id(name) != id
    }

    /// 0: there is no such topic, as far as anybody has said.
    pub fn partitions(&self, name: &str) -> u32 {
        self.topics.get(name).map_or(0, |topic| topic.leaders.len() as u32)
    }

    pub fn leader(&self, of: &NamedPartition) -> Option<(BrokerId, LeaderEpoch)> {
        let (leader, epoch) = *self.topics.get(&of.topic)?.leaders.get(&of.partition)?;
        Some((leader?, epoch))
    }
}
