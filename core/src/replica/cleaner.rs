//! Which log is compacted next (Kafka's `LogCleanerManager`): one at a time, each in its turn.
//!
//! Differs from Kafka, whose cleaner takes the dirtiest first.

use std::{
    ops::Bound::{Excluded, Unbounded},
    time::Duration,
};

use bytes::Bytes;

use super::{Partition, Partitions};
use crate::{
    config::BrokerConfig,
    ids::{IoId, TopicPartition},
    log::{
        DirState, LogDir,
        compact::{Compaction, Step},
    },
    sorted::SortedSet,
    time::Instant,
    turn::Turn,
};

/// Whoever asks for none still gets time for something else.
const BACKOFF_MIN: Duration = Duration::from_millis(1);

#[derive(Clone, Debug)]
pub(super) struct Cleaner {
    /// How often logs are looked through while there is nothing to be done.
    backoff: Duration,
    key_bytes_max: u64,
    running: Option<Compaction>,
    /// When logs are looked through again.
    look_at: Option<Instant>,
    last: Option<TopicPartition>,
    /// Damaged: they stay as they are until the next start, or until they go.
    uncleanable: SortedSet<TopicPartition>,
}

impl Default for Cleaner {
    fn default() -> Self {
        let BrokerConfig { cleaner_backoff, cleaner_keys_bytes_max, .. } = BrokerConfig::default();
        Self {
            backoff: cleaner_backoff,
            key_bytes_max: cleaner_keys_bytes_max,
            running: None,
            look_at: None,
            last: None,
            uncleanable: SortedSet::new(),
        }
    }
}

impl Cleaner {
    pub fn next_deadline(&self, dir: &LogDir) -> Option<Instant> {
        self.look_at.filter(|_| self.running.is_none() && dir.state() == DirState::Online)
    }

    /// The log is removed. The partition's next one here, if it comes back, is another.
    pub fn forget(&mut self, id: TopicPartition) {
        self.uncleanable.remove(&id);
    }

    fn on_step(&mut self, now: Instant, dir: &mut LogDir, step: Step) {
        let Some(id) = self.running.as_ref().map(Compaction::id) else { return };
        let rest = match step {
            Step::Working => return,
            // There may be another.
            Step::Done(to) => {
                dir.note_compacted(id, to);
                Duration::ZERO
            }
            Step::GivenUp { is_damaged } => {
                if is_damaged {
                    self.uncleanable.insert(id);
                }
                self.backoff
            }
        };
        (self.running, self.look_at) = (None, Some(now + rest));
    }
}

impl Partition {
    /// A step of what puts a compacted file in its place is durable. What had to wait for that goes on.
    pub(super) fn on_compacted(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir) {
        self.log_mut().on_compacted(turn, dir);
        self.go_on_mending(turn, dir);
    }
}

impl Partitions {
    /// They are compacted by these of a broker's configs from here on.
    pub fn configure_cleaner(&mut self, config: &BrokerConfig) {
        (self.cleaner.backoff, self.cleaner.key_bytes_max) =
            (config.cleaner_backoff.max(BACKOFF_MIN), config.cleaner_keys_bytes_max);
        self.cleaner.look_at = None;
    }

    /// A step of what is being compacted; or, when it is time, the beginning of something.
    pub(super) fn clean(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir) {
        if dir.state() != DirState::Online {
            return;
        }
        let now = turn.now.monotonic;
        if let Some(running) = &mut self.cleaner.running {
            let step = match self.partitions.get_mut(&running.id()) {
                Some(partition) if partition.is_mending() => return,
                Some(partition) => {
                    let config = partition.config().clone();
                    running.go_on(turn, dir, partition.log_mut(), &config)
                }
                None => running.give_up(dir, false),
            };
            return self.cleaner.on_step(now, dir, step);
        }
        let backoff = self.cleaner.backoff;
        if *self.cleaner.look_at.get_or_insert(now + backoff) > now {
            return;
        }
        self.cleaner.running = self.next_to_clean(turn, dir);
        self.cleaner.last = self.cleaner.running.as_ref().map(Compaction::id);
        self.cleaner.look_at = Some(now + backoff);
        if self.cleaner.running.is_some() {
            self.clean(turn, dir);
        }
    }

    /// A commit failed, and a part of what is being written with it.
    pub(super) fn give_up_cleaning(&mut self, now: Instant, dir: &mut LogDir) {
        if let Some(running) = &mut self.cleaner.running {
            let step = running.give_up(dir, false);
            self.cleaner.on_step(now, dir, step);
        }
    }

    fn next_to_clean(&self, turn: &mut Turn<'_>, dir: &LogDir) -> Option<Compaction> {
        let after = self.partitions.range((self.cleaner.last.map_or(Unbounded, Excluded), Unbounded));
        let cleanable = after.filter(|(id, partition)| {
            partition.config().cleanup_policy.is_compacted && !self.cleaner.uncleanable.contains(id)
        });
        let begin = |(id, partition): (&TopicPartition, &Partition)| {
            let stable = partition.last_stable_offset().min(partition.log().committed_end());
            let cleaned = (dir.compacted_to(*id), stable);
            Compaction::begin(turn, partition.log(), partition.config(), cleaned, self.cleaner.key_bytes_max)
        };
        cleanable.filter_map(begin).next()
    }

    /// A load ended. `None`: it failed. True if it was the cleaner's.
    pub(super) fn on_cleaner_loaded(
        &mut self,
        now: Instant,
        dir: &mut LogDir,
        io: IoId,
        bytes: Option<&Bytes>,
    ) -> bool {
        let Some(running) = self.cleaner.running.as_mut().filter(|running| running.is_loading(io)) else {
            return false;
        };
        let log = self.partitions.get(&running.id()).map(|partition| partition.log());
        let step = running.on_loaded(dir, log, bytes);
        self.cleaner.on_step(now, dir, step);
        true
    }
}
