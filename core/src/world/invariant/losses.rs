//! Where a committed record may be gone without anybody having done wrong, and where one is (decision 20).
//!
//! ```text
//! a replica:    sound ──its broker may have lost something──▶ suspect ──in sync again──▶ sound
//! a partition:  kept ──`min.insync.replicas` suspects at once──▶ exposed ──something is seen to be gone──▶ lost
//! ```
//! Of what is kept, a loss is a violation. Of what is only exposed, everything else is still checked.

use crate::{ids::TopicPartition, sorted::SortedSet, world::swarm::Swarm};

#[derive(Clone, Debug)]
pub(super) struct Losses {
    /// So many suspects expose a partition.
    suspects_min: usize,
    /// By partition, servers. What counts is what the controller must fear, not what a crash really took.
    suspects: SortedSet<(TopicPartition, u32)>,
    exposed: SortedSet<TopicPartition>,
    lost: SortedSet<TopicPartition>,
    is_all_lost: bool,
}

impl Losses {
    pub fn new(swarm: &Swarm) -> Self {
        Self {
            suspects_min: (swarm.config.min_in_sync_replicas as usize).min(swarm.replicas as usize),
            suspects: SortedSet::new(),
            exposed: SortedSet::new(),
            lost: SortedSet::new(),
            is_all_lost: false,
        }
    }

    pub fn suspect(&mut self, id: TopicPartition, server: u32) {
        self.suspects.insert((id, server));
        if self.suspects.range((id, 0)..=(id, u32::MAX)).count() >= self.suspects_min {
            self.exposed.insert(id);
        }
    }

    /// It is in sync again, with all that was committed.
    pub fn clear(&mut self, id: TopicPartition, server: u32) {
        self.suspects.remove(&(id, server));
    }

    /// Where commits are `relaxed`, a loss of power takes some of them, of metadata too, and its broker stays eligible for what
    /// it had: it cannot know that from its process having been ended.
    pub fn lose_all(&mut self) {
        self.is_all_lost = true;
    }

    /// Something of the partition that was committed is gone, or nobody could see whether it is. False: that may not be.
    pub fn excuse(&mut self, id: TopicPartition) -> bool {
        let is_exposed = self.is_exposed(id);
        if is_exposed {
            self.lost.insert(id);
        }
        is_exposed
    }

    pub fn is_suspect(&self, id: TopicPartition, server: u32) -> bool {
        self.is_all_lost || self.suspects.contains(&(id, server))
    }

    pub fn is_exposed(&self, id: TopicPartition) -> bool {
        self.is_all_lost || self.exposed.contains(&id)
    }

    /// Of any partition that `is_meant`.
    pub fn has_lost(&self, is_meant: impl Fn(TopicPartition) -> bool) -> bool {
        self.is_all_lost || self.lost.iter().copied().any(is_meant)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{config::BrokerConfig, ids::TopicId};

    #[test]
    fn only_as_many_suspects_at_once_as_must_be_in_sync_excuse_a_loss() {
        let config = BrokerConfig { min_in_sync_replicas: 2, ..BrokerConfig::default() };
        let mut losses = Losses::new(&Swarm { replicas: 3, config, ..Swarm::plain() });
        let [id, other] = [0, 1].map(|partition| TopicPartition { topic: TopicId([1; 16]), partition });
        losses.suspect(id, 0);
        losses.suspect(other, 1);
        losses.clear(id, 0);
        losses.suspect(id, 1);
        assert!(!losses.excuse(id));
        losses.suspect(id, 2);
        losses.clear(id, 1);
        assert!(!losses.has_lost(|_| true));
        assert!(losses.excuse(id) && !losses.excuse(other));
        assert!(losses.has_lost(|lost| lost == id) && !losses.has_lost(|lost| lost == other));
    }
}
