//! Doing what the quorum says.

use bytes::Bytes;

use super::{MetadataLog, State, Told};
use crate::{
    effect::WriteOp,
    error::ErrorCode,
    ids::*,
    log::{CutStep, Cutting, FollowerBatches, LogDir, Mark, Truncation, layout},
    quorum::{Act, ElectionState, Quorum, Scene},
    record::internal::ControlRecord,
    turn::Turn,
};

impl MetadataLog {
    /// One input of the quorum, and all that follows from it.
    pub(super) fn step(
        &mut self,
        turn: &mut Turn<'_>,
        dir: &mut LogDir,
        take: impl FnOnce(&mut Quorum, &mut Scene<'_>),
    ) {
        let State::Member(quorum) = &mut self.state else { return };
        let mut acts = Vec::new();
        take(quorum, &mut Scene { now: turn.now.monotonic, rng: turn.rng, acts: &mut acts });
        self.acts.extend(acts);
        self.perform(turn, dir);
    }

    pub(super) fn perform(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir) {
        while self.cut.is_none()
            && let Some(act) = self.acts.pop_front()
        {
            self.on_act(turn, dir, act);
        }
        self.give_up_unwanted_snapshot(dir);
        self.read_on(turn, dir);
    }

    fn on_act(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir, act: Act) {
        match act {
            Act::Persist { state, version } => self.persist(dir, state, version),
            Act::Ask { to, ask, question } => self.told.push(Told::Ask { to, ask, question }),
            Act::Answer { request, answer } => self.told.push(Told::Answer { request, answer }),
            Act::AnswerFetch { request, standing, from, bytes_max, high_watermark } => {
                self.answer_fetch(turn, dir, (request, standing), (from, bytes_max), high_watermark);
            }
            Act::AnswerSnapshot { request, standing, snapshot, position, bytes_max } => {
                self.answer_snapshot(turn, dir, (request, standing), (snapshot, position, bytes_max));
            }
            Act::StoreSnapshot { piece } => self.store_snapshot(turn, dir, piece),
            Act::OpenEpoch { epoch, voters, granting } => self.open_epoch(turn, dir, epoch, (&voters, &granting)),
            Act::Append { records } => self.append_as_follower(turn, dir, records.bytes),
            Act::Truncate { to } => self.begin_cut(turn, dir, to),
            Act::HighWatermark(offset) if offset > self.high_watermark => {
                self.high_watermark = offset;
                self.told.push(Told::HighWatermark(offset));
                self.on_voters_committed(turn, dir);
            }
            Act::HighWatermark(_) => {}
            Act::Leader(standing) => {
                if standing.leader != Some(self.me.id) {
                    self.give_up_change();
                }
                self.told.push(Told::Leader(standing));
            }
            Act::Diverged { committed, to } => {
                let why = format!(
                    "the metadata log is committed up to {committed}, and the leader has something else from {to} on"
                );
                self.enter_ended(why);
            }
        }
    }

    /// Q5: written and synced before anything is said that rests on it.
    fn persist(&mut self, dir: &mut LogDir, state: ElectionState, version: u64) {
        self.persisting.push_back((version, state));
        let put = WriteOp::Put { file: layout::QUORUM_STATE.into(), bytes: state.document().into() };
        dir.enqueue([put], Some(Mark::QuorumState(version)), true);
    }

    fn open_epoch(
        &mut self,
        turn: &mut Turn<'_>,
        dir: &mut LogDir,
        epoch: LeaderEpoch,
        (voters, granting): (&[BrokerId], &[BrokerId]),
    ) {
        // It may have resigned before that state was durable.
        let leads = self.quorum().is_some_and(|quorum| quorum.is_leader() && quorum.standing().epoch == epoch);
        if leads {
            let record = ControlRecord::leader_change(self.me.id, voters, granting);
            let batch = ControlRecord::batch(&[record], turn.now.wall);
            self.append_batch(turn, dir, epoch, batch);
        }
    }

    fn append_as_follower(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir, bytes: Bytes) {
        match FollowerBatches::check(&self.log, bytes) {
            Ok(batches) => {
                batches.batches().iter().for_each(|batch| self.note_voters(batch));
                self.log.append_as_follower(turn, dir, &self.config, batches);
                self.follow_voters(turn, dir);
            }
            // It was checked when it came, against the same log.
            Err(error) => self.enter_ended(format!("the leader's records do not follow the metadata log: {error}")),
        }
    }

    fn begin_cut(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir, to: Offset) {
        match Truncation::begin(&self.log, to, turn.now.wall) {
            Some(truncation) => {
                let step = Cutting::go_on(turn, dir, &mut self.log, truncation);
                self.on_cut_step(turn, dir, step);
            }
            // A follower fetches only when all it has is durable.
            None => self.enter_ended("the metadata log is cut while it is being written".to_owned()),
        }
    }

    pub(super) fn on_cut_step(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir, step: Result<CutStep, ErrorCode>) {
        match step {
            Ok(CutStep::Done(end)) => {
                self.history.truncate(end);
                self.follow_voters(turn, dir);
            }
            Ok(CutStep::Loading(cutting)) => self.cut = Some(cutting),
            Err(error) => {
                self.enter_ended(format!("the metadata log cannot be read where it is to be cut: {error}"));
            }
        }
    }

    /// A load ended. `None`: it failed.
    pub fn on_loaded(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir, io: IoId, bytes: Option<&Bytes>) {
        if bytes.is_none() && self.cut.as_mut().is_some_and(|cutting| cutting.is_loading(io) && cutting.fail()) {
            self.on_load_failed(turn, dir);
        } else if let Some(cutting) = self.cut.take_if(|cutting| cutting.is_loading(io)) {
            self.failed_loads.on_loaded();
            let step = cutting.on_loaded(turn, dir, &mut self.log, bytes);
            self.on_cut_step(turn, dir, step);
            self.perform(turn, dir);
        } else if let Some(cold) = self.cold.remove(&io) {
            self.on_cold_answer(cold, bytes);
        } else if self.reader.is_loading(io) {
            self.on_read(turn, dir, bytes);
        }
    }
}
