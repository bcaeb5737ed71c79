//! A log that is given batches as a follower is, and what must hold of it.

use super::{
    check,
    disk::Disk,
    world::{World, batch, idempotent, transactional},
};
use crate::{
    config::TopicConfig,
    effect::WriteOp,
    error::ErrorCode,
    ids::*,
    log::{FollowerBatches, Log, LogDir, OpenLog, Truncation, TruncationNeeds, checkpoint, layout},
    record::{Batch, internal::TransactionMarker},
    rng::Rng,
};

const ID: TopicPartition = TopicPartition { topic: TopicId([3; 16]), partition: 0 };

/// A log that does not lead, and what it was given.
pub(super) struct Follower {
    pub world: World,
    pub dir: LogDir,
    pub log: Log,
    config: TopicConfig,
    pub batches: Vec<Batch>,
    pub epoch: LeaderEpoch,
    /// Beyond everything, unless a test says otherwise: then each cut is as after an unclean election.
    pub high_watermark: Offset,
    sequence: Sequence,
}

pub(super) fn listed() -> Vec<OpenLog> {
    vec![OpenLog { id: ID, topic: "one".to_owned() }]
}

pub(super) fn open(world: &mut World) -> (LogDir, Log) {
    let mut opened = world.open(|_| listed()).expect("power stays on").unwrap_or_else(|fatal| panic!("{fatal}"));
    (opened.dir, opened.logs.remove(0))
}

impl Follower {
    pub fn new(seed: u64) -> Self {
        let mut disk = Disk::default();
        // Its leaders' epochs are below that of the dir.
        let put = WriteOp::Put { file: layout::BROKER_EPOCH.into(), bytes: checkpoint::write_broker_epoch(1_000) };
        disk.commit(&[put], true).unwrap();
        let mut world = World::on(disk, seed);
        let (dir, log) = open(&mut world);
        let config = TopicConfig { segment_bytes: 9_000, flush_messages: 1, ..TopicConfig::default() };
        Self { world, dir, log, config, batches: Vec::new(), epoch: 0, high_watermark: Offset::MAX, sequence: 0 }
    }

    pub fn give(&mut self, mut batch: Batch) {
        batch.place(self.log.log_end_offset(), self.epoch);
        let given = FollowerBatches::check(&self.log, batch.to_bytes()).unwrap();
        let turn = &mut self.world.turn();
        self.log.append_as_follower(turn, &mut self.dir, &self.config, given);
        self.dir.issue(turn);
        self.batches.push(batch);
    }

    /// Some batches of some epochs, some of them an idempotent producer's.
    pub fn give_some(&mut self, rng: &mut Rng, count: u64) {
        let now = self.world.now.wall;
        for _ in 0..count {
            self.epoch += i32::from(rng.below(6) == 0);
            match rng.below(8) {
                0 => {
                    self.give(idempotent(2, now, (7, 0, self.sequence)));
                    self.sequence += 2;
                }
                1 | 2 => self.give(transactional(1 + rng.below(2) as u32, now, (8 + rng.below(2) as i64, 0, 0))),
                3 => {
                    let (producer_id, is_committed) = (8 + rng.below(2) as i64, rng.below(2) == 0);
                    let marker =
                        TransactionMarker { producer_id, producer_epoch: 0, coordinator_epoch: 1, is_committed };
                    self.give(marker.batch(now));
                }
                _ => self.give(batch(1 + rng.below(4) as u32, rng.below(1_500) as usize, now)),
            }
            if rng.below(8) == 0 {
                self.settle();
                self.log.checkpoint(&mut self.dir, self.high_watermark);
                self.dir.checkpoint();
            }
            self.world.pass(10);
        }
        self.settle();
    }

    /// All is durable, and known to be.
    pub fn checkpoint(&mut self) {
        self.settle();
        self.log.checkpoint(&mut self.dir, self.high_watermark);
        self.dir.checkpoint();
        self.settle();
    }

    /// Does what storage has to do. False: power was lost.
    pub fn settle(&mut self) -> bool {
        self.dir.issue(&mut self.world.turn());
        while self.world.next_call().is_some() {
            let Some(input) = self.world.perform() else { return false };
            self.world.tell(&mut self.dir, &mut self.log, input);
            self.dir.issue(&mut self.world.turn());
        }
        true
    }

    pub fn chill(&mut self) {
        while let Some((_, run)) = self.dir.next_run() {
            assert!(!self.log.has_run(run) || self.log.evict(&mut self.dir, run));
        }
    }

    pub fn truncate(&mut self, to: Offset) -> Offset {
        let end = truncate(&mut self.world, &mut self.dir, &mut self.log, to);
        self.batches.retain(|batch| batch.header().last_offset() < end);
        end
    }

    pub fn assert_holds_what_it_was_given(&self) {
        assert_holds(&self.log, &self.world.disk, &self.batches);
    }
}

/// Reads from the disk what the cut needs, then cuts.
pub(in crate::log) fn truncate(world: &mut World, dir: &mut LogDir, log: &mut Log, to: Offset) -> Offset {
    try_truncate(world, dir, log, to).expect("nothing is damaged")
}

pub(super) fn try_truncate(
    world: &mut World,
    dir: &mut LogDir,
    log: &mut Log,
    to: Offset,
) -> Result<Offset, ErrorCode> {
    let mut truncation = Truncation::begin(log, to, world.now.wall).expect("nothing is pending");
    loop {
        match truncation.needs(log, 3_000)? {
            TruncationNeeds::Batches(range) => {
                let bytes = world.disk.load(&range.file, range.at, range.len).unwrap();
                truncation.on_batches(&range, bytes)?;
            }
            TruncationNeeds::Document(file) => truncation.on_document(log, world.disk.file(&file)),
            TruncationNeeds::Nothing => break,
        }
    }
    let turn = &mut world.turn();
    let end = log.truncate(turn, dir, truncation);
    dir.issue(turn);
    Ok(end)
}

pub(super) fn assert_holds(log: &Log, disk: &Disk, batches: &[Batch]) {
    let start = log.log_start_offset();
    let found = check::read_from(log, disk, start, 2_000).unwrap();
    let kept = batches.iter().filter(|batch| batch.header().last_offset() >= start);
    assert!(found.iter().map(Batch::to_bytes).eq(kept.map(Batch::to_bytes)), "S1: other records than were given");
    check::assert_indexes_are_fresh(log, disk);
    check::assert_epochs_are_the_batches(log, &found);
    check::assert_producers_are_known(log, batches.iter().map(Batch::header));
    check::assert_transactions_are_known(log, batches);
}
