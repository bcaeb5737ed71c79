//! Where a committed record may be gone without anybody having done wrong, and where one is (decision 20).
//!
//! ```text
//! a replica:    sound ──its broker may have lost something──▶ suspect ──in sync again──▶ sound
//! a partition:  kept ──`min.insync.replicas` suspects at once──▶ exposed ──something is seen to be gone──▶ lost
//!                 └───────────── an unclean election ──────────────┘
//! ```
//! What is exposed is kept again once no replica is suspect and all have everything.
//! Of what is kept, a loss is a violation. Of what is only exposed, what clients saw is still checked.

use crate::{
    ids::{TopicId, TopicPartition},
    sorted::{SortedMap, SortedSet},
};

#[derive(Clone, Debug, Default)]
pub(super) struct Losses {
    /// The fewest replicas on which anything of a partition was committed by right: so many suspects expose it. One, if none is known.
    copies_min: SortedMap<TopicPartition, usize>,
    /// By partition, servers. What counts is what a crash may have taken, not what it really took.
    suspects: SortedMap<(TopicPartition, u32), Evidence>,
    /// Only their process was ended, or a commit failed. Alone they excuse no loss, but a controller cannot tell them from suspects.
    unclean: SortedSet<(TopicPartition, u32)>,
    exposed: SortedSet<TopicPartition>,
    lost: SortedSet<TopicPartition>,
    is_all_lost: bool,
}

/// Whether what a suspect lacks will be seen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Evidence {
    /// Its log is shorter then.
    InItsLog,
    /// Its log cannot be read, or is on a disk that is gone: nobody may ever lead the partition again.
    None,
}

impl Losses {
    /// The high watermark has moved, for which `copies` are enough.
    pub fn on_committed(&mut self, id: TopicPartition, copies: usize) {
        if self.copies_min.get(&id).is_none_or(|before| copies < *before) {
            self.copies_min.insert(id, copies);
            self.count_suspects(id);
        }
    }

    /// Where it is lowered the controller keeps no more replicas in mind than that, on however many a record was committed before.
    pub fn on_min_in_sync(&mut self, topic: TopicId, copies: usize) {
        let ids = Vec::from_iter(self.copies_min.keys().copied().filter(|id| id.topic == topic));
        ids.into_iter().for_each(|id| self.on_committed(id, copies));
    }

    pub fn suspect(&mut self, id: TopicPartition, server: u32, evidence: Evidence) {
        let known = self.suspects.entry((id, server)).or_insert(evidence);
        *known = evidence.max(*known);
        self.count_suspects(id);
    }

    fn count_suspects(&mut self, id: TopicPartition) {
        let suspects = || self.suspects.range((id, 0)..=(id, u32::MAX)).map(|(_, evidence)| *evidence);
        if suspects().count() >= self.copies_min.get(&id).copied().unwrap_or(1) {
            self.exposed.insert(id);
            if suspects().any(|evidence| evidence == Evidence::None) {
                self.lost.insert(id);
            }
        }
    }

    pub fn on_unclean_end(&mut self, id: TopicPartition, server: u32) {
        self.unclean.insert((id, server));
    }

    pub fn has_ended_uncleanly(&self, id: TopicPartition, server: u32) -> bool {
        self.unclean.contains(&(id, server))
    }

    /// Whether a replica need not be eligible (KIP-966): it has ended uncleanly, or enough others were in sync `later` than it.
    pub fn may_be_passed_over(&self, id: TopicPartition, server: u32, later: usize) -> bool {
        let is_unclean = self.is_suspect(id, server) || self.has_ended_uncleanly(id, server);
        is_unclean || later >= self.copies_min.get(&id).copied().unwrap_or(1)
    }

    /// Anybody may lead it, whatever it has.
    pub fn expose(&mut self, id: TopicPartition) {
        self.exposed.insert(id);
    }

    /// It is in sync again, with all that was committed.
    pub fn clear(&mut self, id: TopicPartition, server: u32) {
        self.suspects.remove(&(id, server));
        self.unclean.remove(&(id, server));
    }

    /// Every replica is in sync with all that was committed: what might have been lost was not.
    pub fn on_whole(&mut self, id: TopicPartition) {
        if !self.lost.contains(&id) && self.suspects.range((id, 0)..=(id, u32::MAX)).next().is_none() {
            self.exposed.remove(&id);
        }
    }

    /// Where commits are `relaxed`, a loss of power takes some of them, of metadata too, and its broker stays eligible for what
    /// it had: it cannot know that from its process having been ended.
    pub fn lose_all(&mut self) {
        self.is_all_lost = true;
    }

    /// Something of the partition that was committed is gone. False: that may not be.
    pub fn excuse(&mut self, id: TopicPartition) -> bool {
        let is_exposed = self.is_exposed(id);
        if is_exposed {
            self.lost.insert(id);
        }
        is_exposed
    }

    pub fn is_all_lost(&self) -> bool {
        self.is_all_lost
    }

    pub fn is_suspect(&self, id: TopicPartition, server: u32) -> bool {
        self.is_all_lost || self.suspects.contains_key(&(id, server))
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
    use super::{Evidence::InItsLog, *};

    /// Of two partitions that are committed on two replicas.
    fn two() -> (Losses, [TopicPartition; 2]) {
        let ids = [0, 1].map(|partition| TopicPartition { topic: TopicId([1; 16]), partition });
        let mut losses = Losses::default();
        ids.iter().for_each(|id| losses.on_committed(*id, 2));
        (losses, ids)
    }

    #[test]
    fn only_as_many_suspects_at_once_as_must_be_in_sync_excuse_a_loss() {
        let (mut losses, [id, other]) = two();
        losses.suspect(id, 0, InItsLog);
        losses.suspect(other, 1, InItsLog);
        losses.clear(id, 0);
        losses.suspect(id, 1, InItsLog);
        assert!(!losses.excuse(id));
        losses.suspect(id, 2, InItsLog);
        losses.clear(id, 1);
        assert!(!losses.has_lost(|_| true));
        assert!(losses.excuse(id) && !losses.excuse(other));
        assert!(losses.has_lost(|lost| lost == id) && !losses.has_lost(|lost| lost == other));
        losses.on_committed(other, 1);
        assert!(losses.excuse(other));
    }

    #[test]
    fn crashes_that_all_have_got_over_excuse_no_later_loss() {
        let (mut losses, [id, _]) = two();
        (0..2).for_each(|server| losses.suspect(id, server, InItsLog));
        let exposed = [0, 1].map(|server| {
            losses.clear(id, server);
            losses.on_whole(id);
            losses.is_exposed(id)
        });
        assert_eq!(exposed, [true, false]);
    }

    #[test]
    fn only_a_lower_least_size_of_its_own_topic_exposes_a_partition() {
        let (mut losses, [id, _]) = two();
        losses.suspect(id, 0, InItsLog);
        losses.on_min_in_sync(id.topic, 3);
        losses.on_min_in_sync(TopicId([2; 16]), 1);
        assert!(!losses.is_exposed(id));
        losses.on_min_in_sync(id.topic, 1);
        assert!(losses.is_exposed(id));
    }

    #[test]
    fn a_process_that_was_ended_excuses_no_loss_and_is_not_trusted_until_it_is_in_sync() {
        let (mut losses, [id, _]) = two();
        losses.suspect(id, 0, Evidence::None);
        losses.on_unclean_end(id, 1);
        assert_eq!([0, 1, 2].map(|server| losses.may_be_passed_over(id, server, 1)), [true, true, false]);
        assert!(!losses.excuse(id));
        losses.clear(id, 1);
        assert_eq!([1, 2].map(|later| losses.may_be_passed_over(id, 1, later)), [false, true]);
    }

    #[test]
    fn a_disk_that_is_gone_is_a_loss_once_the_others_are_suspect_too() {
        let (mut losses, [id, _]) = two();
        losses.suspect(id, 0, Evidence::None);
        assert!(!losses.has_lost(|_| true));
        losses.suspect(id, 1, InItsLog);
        assert!(losses.has_lost(|lost| lost == id));
    }
}
