//! A log, driven as `Partitions` drives it.

use super::{
    Step,
    given::{Given, IDEMPOTENT},
};
use crate::{
    config::TopicConfig,
    effect::{Effect, Input, StorageErrorKind, WriteOp},
    ids::*,
    log::{
        DirState, Log, LogDir,
        compact::{self, Compaction},
        layout::{self, LogFile},
        tests::{
            check,
            disk::Disk,
            follower::{Follower, listed, open, truncate},
            world::{Ended, Fault, World},
        },
    },
    record::{Batch, BatchBuilder, Compression, ProducerStamp, internal::TransactionMarker},
    sorted::SortedSet,
    time::Timestamp,
};

/// Ends that are tried within each commit.
const ENDS: u64 = 4;

pub(super) struct Replica {
    seed: u64,
    world: World,
    dir: LogDir,
    log: Log,
    config: TopicConfig,
    compaction: Option<Compaction>,
    epoch: LeaderEpoch,
    high_watermark: Offset,
    fails_after: Option<u8>,
    given: Given,
    /// What it had before each cut that may not be durable yet.
    former: Vec<Given>,
    needless: SortedSet<Timestamp>,
}

impl Replica {
    pub fn new(seed: u64) -> Self {
        let Follower { world, dir, log, .. } = Follower::new(seed);
        let mut config = TopicConfig { segment_bytes: 250, ..TopicConfig::default() };
        config.set("min.cleanable.dirty.ratio", "0").unwrap();
        config.set("retention.ms", "5000").unwrap();
        config.set("delete.retention.ms", "0").unwrap();
        let (given, former, needless, compaction, fails_after) = Default::default();
        Self {
            seed,
            world,
            dir,
            log,
            config,
            compaction,
            epoch: 0,
            high_watermark: 0,
            fails_after,
            given,
            former,
            needless,
        }
    }

    pub fn take(&mut self, step: Step) {
        let (start, end) = (self.log.log_start_offset(), self.log.log_end_offset());
        let between = |from: Offset, to: Offset, share: u8| from + (to - from) * Offset::from(share) / 100;
        match step {
            Step::NextEpoch => self.epoch += 1,
            Step::Store(commits) => self.store(commits),
            Step::Settle => self.settle(),
            Step::FailAfter(commits) => self.fails_after = Some(commits),
            Step::Rest => {
                self.world.pass(10_000);
                self.dir.on_tick(&mut self.world.turn());
            }
            Step::Delete(share) => {
                self.log.raise_start(&mut self.world.turn(), &mut self.dir, between(start, self.high_watermark, share));
            }
            Step::DeleteAll => {
                self.high_watermark = end;
                self.log.raise_start(&mut self.world.turn(), &mut self.dir, end);
            }
            Step::Retain => self.log.retain(&mut self.world.turn(), &mut self.dir, &self.config, self.high_watermark),
            Step::Move => {
                self.log.clone().remove(&mut self.world.turn(), &mut self.dir);
                self.log = Log::create(&mut self.world.turn(), &mut self.dir, self.log.id(), "one");
                self.on_cut(0);
            }
            Step::Kill | Step::LosePower => self.start_again(matches!(step, Step::LosePower)),
            _ if self.dir.state() != DirState::Online => {}
            Step::Write(count) => (0..count).for_each(|_| self.write(None)),
            Step::WriteIdempotently => self.write(Some(IDEMPOTENT)),
            Step::WriteInTransaction(producer) => self.write(Some(producer.into())),
            Step::Commit(producer) | Step::Abort(producer) => {
                let (producer_id, is_committed) = (producer.into(), matches!(step, Step::Commit(_)));
                let marker = TransactionMarker { producer_id, producer_epoch: 0, coordinator_epoch: 1, is_committed };
                self.append(marker.batch(self.world.now.wall));
            }
            Step::Checkpoint => {
                self.log.checkpoint(&mut self.dir, self.high_watermark);
                self.dir.checkpoint();
            }
            Step::Compact => self.compact(),
            _ if self.log.has_pending() => {}
            Step::Cut(share) => {
                let end = truncate(&mut self.world, &mut self.dir, &mut self.log, between(start, end, share));
                self.on_cut(end);
            }
            Step::BeginAnew(share) => {
                self.log.restart_at(&mut self.world.turn(), &mut self.dir, between(0, 2 * end, share));
                self.on_cut(0);
            }
        }
        self.finish_turn();
    }

    /// Nothing fails any more. What was left half done is found by the starts behind the next checkpoints.
    pub fn heal(&mut self) {
        use Step::*;
        self.settle();
        self.fails_after = None;
        for step in [Rest, Settle, Rest, Settle, Write(7), Settle, Checkpoint, Settle, Checkpoint, Settle] {
            self.take(step);
        }
        assert!(self.dir.state() == DirState::Online && !self.log.has_pending(), "L5");
        let files = SortedSet::from_iter(self.log.segments().flat_map(|segment| segment.files()));
        for name in self.world.disk.names() {
            let is_known = match layout::parse(&name) {
                None | Some((_, LogFile::PartitionMetadata | LogFile::LeaderEpochs)) => true,
                Some((_, LogFile::Snapshot(offset))) => self.log.snapshots.contains(&offset),
                Some(_) => files.contains(&name),
            };
            assert!(is_known, "L11: {name} is left over");
        }
    }

    fn write(&mut self, producer: Option<ProducerId>) {
        let (mut builder, now) = (BatchBuilder::new(Compression::None), self.world.now.wall);
        // Most keys come again soon, some never.
        let key = if now.0 % 7 == 0 { now.0 } else { now.0 % 3 };
        builder.append(now, Some(&key.to_be_bytes()), Some(b"v"), &[]);
        let stamp = |producer_id| {
            let is_transactional = producer_id != IDEMPOTENT;
            ProducerStamp { producer_id, producer_epoch: 0, base_sequence: 0, is_transactional }
        };
        self.append(builder.finish(producer.map(stamp)));
    }

    fn append(&mut self, mut batch: Batch) {
        batch.place(self.log.log_end_offset(), self.epoch);
        self.log.append_placed(&mut self.world.turn(), &mut self.dir, &self.config, &batch);
        self.given.0.push(batch);
        self.world.pass(1);
    }

    fn compact(&mut self) {
        if self.compaction.is_none() {
            let known = (self.dir.compacted_to(self.log.id()), self.log.last_stable_offset(self.high_watermark));
            self.compaction = Compaction::begin(&mut self.world.turn(), &self.log, &self.config, known, 10_000);
            self.needless.extend(self.given.below(self.high_watermark).needless(self.log.log_start_offset()));
        }
    }

    /// Of what was given, that below `end` is left. The next leader may have more of its last epoch (KIP-279).
    fn on_cut(&mut self, end: Offset) {
        let left = self.given.below(end);
        self.former.push(std::mem::replace(&mut self.given, left));
        self.high_watermark = self.high_watermark.min(end).max(self.log.log_start_offset());
        self.epoch = self.log.latest_epoch().max(0);
    }

    fn finish_turn(&mut self) {
        if let Some(running) = &mut self.compaction {
            // Several segments become one.
            let config = TopicConfig { segment_bytes: 1_000, ..self.config.clone() };
            let step = running.go_on(&mut self.world.turn(), &mut self.dir, &mut self.log, &config);
            self.on_compaction_step(step);
        }
        self.dir.issue(&mut self.world.turn());
    }

    fn on_compaction_step(&mut self, step: compact::Step) {
        if let compact::Step::Done(to) = step {
            self.dir.note_compacted(self.log.id(), to);
        }
        self.compaction.take_if(|_| step != compact::Step::Working);
    }

    fn settle(&mut self) {
        self.store(u8::MAX);
        self.high_watermark = self.log.committed_end();
        self.log.on_high_watermark(self.high_watermark);
        if self.dir.state() == DirState::Online && self.dir.is_idle() {
            self.former.clear();
            self.held_by(&self.log, &self.world.disk);
        }
    }

    fn store(&mut self, mut commits: u8) {
        while let Some(call) = self.world.next_call().filter(|_| commits > 0) {
            if matches!(call, Effect::Commit { .. }) {
                commits -= 1;
                (0..ENDS).for_each(|number| self.try_end(number));
                if self.fails_after == Some(0) {
                    self.world.fault = Some((self.world.calls, Fault::Definite(StorageErrorKind::NoSpace)));
                }
                self.fails_after = self.fails_after.and_then(|commits| commits.checked_sub(1));
            }
            let input = self.world.perform().expect("power stays on");
            self.on_input(input);
            self.finish_turn();
        }
    }

    fn on_input(&mut self, input: Input<()>) {
        let epoch = self.dir.epoch();
        match self.world.tell(&mut self.dir, &mut self.log, input) {
            Ended::Committed => {}
            Ended::TakenBack => {
                if let Some(mut running) = self.compaction.take() {
                    running.give_up(&mut self.dir, false);
                }
                self.given = self.given.below(self.log.log_end_offset());
            }
            Ended::Loaded(io, bytes) => {
                if let Some(running) = self.compaction.as_mut().filter(|running| running.is_loading(io)) {
                    let step = running.on_loaded(&mut self.dir, Some(&self.log), bytes.as_ref());
                    self.on_compaction_step(step);
                }
            }
        }
        if epoch < self.dir.epoch() {
            self.log.resume_swap(&mut self.dir);
        }
    }

    /// What an end of the process would leave right now; what a kill leaves is durable (`host::Storage`). `number`: of the draw.
    fn ended(&self, is_power_lost: bool, number: u64) -> World {
        let mut world = World::on(self.world.disk.clone(), self.seed.wrapping_add(number));
        world.now = self.world.now;
        let mut calls = self.world.queue.iter().chain(&self.world.effects);
        let ops = calls.find_map(|call| if let Effect::Commit { ops, .. } = call { Some(&ops[..]) } else { None });
        let ops: &[WriteOp] = ops.unwrap_or_default();
        match is_power_lost {
            true => world.disk.crash(ops, &mut world.rng),
            false => world.disk.commit(&ops[..world.rng.below(ops.len() as u64 + 1) as usize], true).unwrap(),
        }
        world
    }

    /// On a copy. Then once more, with power lost in one of the last calls of that start, which are its commits.
    fn try_end(&self, number: u64) {
        let mut world = self.ended(number > 0, number);
        self.open_after_end(&mut world);
        let mut again = self.ended(number > 0, number);
        again.fault = Some((world.calls - 1 - world.rng.below(2), Fault::Crash(false)));
        assert!(again.open(|_| listed()).is_none());
        self.open_after_end(&mut again);
    }

    fn start_again(&mut self, is_power_lost: bool) {
        let mut world = self.ended(is_power_lost, ENDS);
        (self.dir, self.log, self.given) = self.open_after_end(&mut world);
        (self.world, self.compaction) = (world, None);
        self.on_cut(self.log.log_end_offset());
        self.former.clear();
    }

    fn open_after_end(&self, world: &mut World) -> (LogDir, Log, Given) {
        let ((dir, log), id) = (open(world), self.log.id());
        let (start, end) = (log.log_start_offset(), log.log_end_offset());
        let is_anew = !self.former.is_empty() && self.dir.durable_end(id) <= self.log.log_start_offset();
        assert!(is_anew || end >= self.dir.durable_end(id), "S1: it ends at {end}, before what was durable");
        let starts = self.dir.durable_log_start(id)..=self.log.log_start_offset();
        assert!(is_anew || starts.contains(&start), "R10: it begins at {start}, not in {starts:?}");
        let given = self.held_by(&log, &world.disk);
        (dir, log, given)
    }

    /// Which of all that it may hold a log does.
    fn held_by(&self, log: &Log, disk: &Disk) -> Given {
        let found = check::read_from(log, disk, log.log_start_offset(), 2_000).expect("S2: it can be read");
        check::assert_indexes_are_fresh(log, disk);
        check::assert_epochs_are_the_batches(log, &found);
        let mut objections = Vec::new();
        for given in self.former.iter().chain([&self.given]).map(|given| given.below(log.log_end_offset())) {
            match given.check(log, &found, &self.needless) {
                Ok(()) => return given,
                Err(objection) => objections.push(objection),
            }
        }
        panic!("{objections:?}");
    }
}
