//! All partitions of a broker over their one log dir: what has to be done for all of them, and when.

use std::{sync::Arc, time::Duration};

use super::{Partition, cleaner::Cleaner, replication::Replication};
use crate::{
    config::{BrokerConfig, TopicConfig},
    ids::{LeaderEpoch, Offset, TopicPartition},
    log::{CommitOutcome, DirState, Log, LogDir, Mark},
    sorted::SortedMap,
    time::{Instant, sooner},
    turn::Turn,
};

/// Runs that are gone, by retention or with their topic, may be remembered up to this many and as many as are there.
const RUNS_UNSWEPT: usize = 1024;
/// Retention first runs no later than this (Kafka's `log.initial.task.delay.ms`): a tab is often closed within one interval.
const FIRST_RETENTION: Duration = Duration::from_secs(30);

#[derive(Clone, Debug, Default)]
pub struct Partitions {
    pub(super) partitions: SortedMap<TopicPartition, Partition>,
    /// They were opened without their topics' configs, and the metadata log has not yet been read up to this run's registration.
    ///
    /// R12: nothing is let go of until then, not by the defaults and not by what a topic's config was once.
    pub awaits_configs: bool,
    retention_at: Option<Instant>,
    checkpoint_at: Option<Instant>,
    expiration_at: Option<Instant>,
    high_watermarks_at: Option<Instant>,
    /// The epoch that every partition has entered.
    epoch: LeaderEpoch,
    /// Runs of memory that were there when those that are gone were last forgotten.
    runs_swept: usize,
    pub(super) replication: Replication,
    pub(super) cleaner: Cleaner,
}

impl Partitions {
    /// Those that recovery opened; `config_of` gives each its topic's.
    pub fn open(dir: &LogDir, logs: Vec<Log>, config_of: impl Fn(TopicPartition) -> Arc<TopicConfig>) -> Self {
        let opened = logs.into_iter().map(|log| {
            let id = log.id();
            (id, Partition::open(dir, log, config_of(id)))
        });
        Self { partitions: opened.collect(), ..Self::default() }
    }

    pub fn insert(&mut self, partition: Partition) {
        self.partitions.insert(partition.id(), partition);
    }

    pub fn take(&mut self, id: TopicPartition) -> Option<Partition> {
        let partition = self.partitions.remove(&id)?;
        self.replication.move_fetcher(id, partition.followed(), None);
        self.cleaner.forget(id);
        Some(partition)
    }

    pub fn get(&self, id: TopicPartition) -> Option<&Partition> {
        self.partitions.get(&id)
    }

    pub fn get_mut(&mut self, id: TopicPartition) -> Option<&mut Partition> {
        self.partitions.get_mut(&id)
    }

    pub fn iter(&self) -> impl Iterator<Item = &Partition> {
        self.partitions.values()
    }

    /// Tells every partition what became of a commit. Gives those whose high watermark moved, or whose epoch.
    pub fn on_outcome(
        &mut self,
        turn: &mut Turn<'_>,
        dir: &mut LogDir,
        outcome: &CommitOutcome,
    ) -> Vec<TopicPartition> {
        let mut moved = Vec::new();
        match outcome {
            CommitOutcome::Committed(marks) => {
                for mark in marks {
                    if let Mark::Compacted(id) = mark
                        && let Some(partition) = self.partitions.get_mut(id)
                    {
                        partition.on_compacted(turn, dir);
                        self.replication.touch(*id, partition);
                    }
                    if let Mark::LogStart(id, _) = mark
                        && let Some(partition) = self.partitions.get_mut(id)
                        && partition.on_start_durable(dir)
                    {
                        self.replication.touch(*id, partition);
                    }
                    if let Mark::LogEnd(id, end) = mark
                        && let Some(partition) = self.partitions.get_mut(id)
                    {
                        if partition.on_committed(turn, dir, *end) {
                            moved.push(*id);
                        }
                        self.replication.touch(*id, partition);
                    }
                }
                // Every commit comes by here: all partitions are looked at only when there is something to tell them.
                if self.epoch < dir.epoch() {
                    self.epoch = dir.epoch();
                    for partition in self.partitions.values_mut() {
                        partition.enter_dir_epoch(dir.epoch());
                        partition.log_mut().resume_swap(dir);
                    }
                    moved.extend(self.partitions.keys());
                }
            }
            CommitOutcome::Failed { state, .. } => {
                self.give_up_cleaning(turn.now.monotonic, dir);
                for (id, partition) in self.partitions.iter_mut() {
                    let before = partition.high_watermark();
                    // What became of it is unknown while the dir is offline: nothing of it is read or written either.
                    if !matches!(state, DirState::Offline(_)) {
                        partition.on_failed(turn, dir);
                    }
                    if partition.high_watermark() != before {
                        moved.push(*id);
                    }
                    self.replication.touch(*id, partition);
                }
            }
        }
        moved
    }

    /// The end of a turn: memory over its budget goes, checkpoints are written when enough was, the commit is issued.
    pub fn finish_turn(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir) {
        if dir.state() == DirState::Online && dir.is_checkpoint_due() {
            self.checkpoint(turn, dir);
        }
        self.shed(dir);
        self.clean(turn, dir);
        dir.issue(turn);
    }

    /// When `on_tick` has something to do.
    pub fn next_deadline(&self, dir: &LogDir, now: Instant) -> Option<Instant> {
        // The first tick sets the times, so it waits for nothing else.
        let own = sooner(sooner(self.retention_at.or(Some(now)), self.checkpoint_at), self.expiration_at);
        let own = sooner(sooner(own, self.high_watermarks_at), self.cleaner.next_deadline(dir));
        sooner(sooner(own, self.replication.next_deadline(now)), dir.next_deadline())
    }

    /// Retention, checkpoints, producers that are silent for long, and a dir that may be writable again. Gives partitions
    /// whose logs begin elsewhere by that, or whose watermarks moved.
    pub fn on_tick(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir, config: &BrokerConfig) -> Vec<TopicPartition> {
        let (now, mut moved) = (turn.now.monotonic, Vec::new());
        dir.on_tick(turn);
        self.retention_at.get_or_insert(now + config.retention_check.min(FIRST_RETENTION));
        if is_due(&mut self.retention_at, now, config.retention_check) && !self.awaits_configs {
            let shortened = |(id, of): (&TopicPartition, &mut Partition)| of.apply_retention(turn, dir).then_some(*id);
            moved.extend(self.partitions.iter_mut().filter_map(shortened));
            // A leader deletes records as far as its followers say that they have.
            let moved = moved.iter().filter_map(|id| Some((*id, self.partitions.get(id)?)));
            moved.for_each(|(id, partition)| self.replication.touch(id, partition));
        }
        if is_due(&mut self.expiration_at, now, dir.options().producer_expiration_check) {
            for partition in self.partitions.values_mut() {
                partition.log_mut().expire_producers(turn.now.wall);
            }
        }
        if is_due(&mut self.checkpoint_at, now, dir.options().checkpoint) && dir.state() == DirState::Online {
            self.checkpoint(turn, dir);
        }
        if self.replication.peers().is_some()
            && is_due(&mut self.high_watermarks_at, now, dir.options().high_watermarks)
        {
            self.partitions.iter().for_each(|(id, partition)| dir.note_high_watermark(*id, partition.high_watermark()));
        }
        moved.extend(self.look_for_laggards(turn));
        moved
    }

    /// Queues a clean shutdown: `Mark::CleanShutdown` comes back once all of it is durable, and nothing may be queued
    /// after it. False if the dir cannot be written: there is nothing to wait for.
    pub fn stop(&mut self, dir: &mut LogDir) -> bool {
        if dir.state() != DirState::Online {
            return false;
        }
        let mut ends: SortedMap<TopicPartition, Offset> = SortedMap::new();
        let mut high_watermarks = ends.clone();
        for (id, partition) in self.partitions.iter_mut() {
            partition.checkpoint(dir);
            ends.insert(*id, partition.log().log_end_offset());
            high_watermarks.insert(*id, partition.high_watermark());
        }
        // Whoever is alone shows all that storage has, and needs none.
        if self.replication.peers().is_none() {
            high_watermarks.clear();
        }
        dir.enqueue_clean_shutdown(&ends, &high_watermarks);
        true
    }

    fn checkpoint(&mut self, turn: &Turn<'_>, dir: &mut LogDir) {
        self.checkpoint_at = Some(turn.now.monotonic + dir.options().checkpoint);
        for partition in self.partitions.values_mut() {
            partition.checkpoint(dir);
        }
        dir.checkpoint();
    }

    /// Has runs leave memory, those begun first before the others, until the budget is kept.
    fn shed(&mut self, dir: &mut LogDir) {
        if dir.run_count() > 2 * self.runs_swept + RUNS_UNSWEPT {
            let partitions = &self.partitions;
            dir.retain_runs(|id, run| partitions.get(&id).is_some_and(|partition| partition.log().has_run(run)));
            self.runs_swept = dir.run_count();
        }
        // Each run is asked once: what is not committed has to stay.
        for _ in 0..dir.run_count() {
            let Some((id, run)) = dir.next_run() else { break };
            let Some(partition) = self.partitions.get_mut(&id).filter(|partition| partition.log().has_run(run)) else {
                continue;
            };
            if !dir.is_over_budget() || !partition.log_mut().evict(dir, run) {
                dir.put_run_back(id, run, !dir.is_over_budget());
            }
            if !dir.is_over_budget() {
                break;
            }
        }
    }
}

/// Whether it is time; then the next time is set. Nothing is due at the first asking.
pub(super) fn is_due(at: &mut Option<Instant>, now: Instant, every: Duration) -> bool {
    let is_due = at.is_some_and(|at| at <= now);
    if is_due || at.is_none() {
        *at = Some(now + every);
    }
    is_due
}
