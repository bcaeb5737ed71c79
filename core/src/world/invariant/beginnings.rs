//! What excuses a second copy of a batch: it was appended by a replica that began behind the first.
//!
//! A follower that goes on at its leader's log start knows no producer from before it, in Kafka neither
//! (`UnifiedLog.truncateFullyAndStartAt`); nor need a log that is opened with no record left. Once it leads, it takes a batch that is sent
//! again for a new one.
//!
//! Not excused, though it comes of the same: it has a later batch of that producer and refuses the earlier as out of order, whereupon the
//! producer sends both under a new epoch. From here that cannot be told from a replica that forgot what it has.

use std::ops::Range;

use crate::{
    ids::{Offset, TopicPartition},
    sorted::SortedMap,
};

#[derive(Clone, Debug, Default)]
pub(super) struct Beginnings {
    /// Of each server's replica, where it last went on with nothing of what came before.
    begun: SortedMap<(u32, TopicPartition), Offset>,
    /// What such replicas appended when they led, each with where it had begun.
    appended: SortedMap<TopicPartition, Vec<(Offset, Range<Offset>)>>,
}

impl Beginnings {
    pub fn on_begun(&mut self, server: u32, id: TopicPartition, start: Offset) {
        self.begun.insert((server, id), start);
    }

    pub fn on_appended(&mut self, server: u32, id: TopicPartition, offsets: Range<Offset>) {
        let Some(&begun) = self.begun.get(&(server, id)) else { return };
        let appended = self.appended.entry(id).or_default();
        match appended.last_mut() {
            Some((last_begun, last)) if *last_begun == begun && last.end == offsets.start => last.end = offsets.end,
            _ => appended.push((begun, offsets)),
        }
    }

    /// Whether a leader appended at `later` that had begun behind `earlier`.
    pub fn was_unknown(&self, id: TopicPartition, earlier: Offset, later: Offset) -> bool {
        let mut appended = self.appended.get(&id).into_iter().flatten();
        appended.any(|(begun, offsets)| earlier < *begun && offsets.contains(&later))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids::TopicId;

    const ID: TopicPartition = TopicPartition { topic: TopicId::ZERO, partition: 0 };

    #[test]
    fn only_the_replica_that_began_behind_a_batch_does_not_know_it() {
        let mut beginnings = Beginnings::default();
        beginnings.on_begun(1, ID, 10);
        beginnings.on_appended(0, ID, 10..12);
        beginnings.on_appended(1, ID, 12..14);
        beginnings.on_appended(1, ID, 14..15);
        beginnings.on_appended(0, ID, 15..16);
        let unknown = |earlier| (0..20).filter(|later| beginnings.was_unknown(ID, earlier, *later)).collect::<Vec<_>>();
        assert_eq!(unknown(9), [12, 13, 14]);
        assert_eq!(unknown(10), []);
    }
}
