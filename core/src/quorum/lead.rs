//! What a leader does: it is fetched from, it counts how far the others are, and it resigns when it hears no majority.

use std::time::Duration;

use super::{
    Act, LogPosition, Question, Quorum, ReplicaKey, Said, Scene,
    role::{ParkedFetch, Role},
};
use crate::{
    error::ErrorCode,
    ids::{BrokerId, LeaderEpoch, Offset, RequestId},
    sorted::sort_by,
};

impl Quorum {
    pub(super) fn tell_who_leads(&mut self, scene: &mut Scene<'_>) {
        let Role::Leader(leader) = &self.role else { return };
        for id in leader.unaware.iter().copied().collect::<Vec<_>>() {
            let Some(voter) = self.voters.key_of(id).filter(|_| self.links.is_free(id, scene.now)) else { continue };
            let (epoch, leader) = (self.state.epoch, self.me.id);
            self.ask(scene, id, Question::BeginQuorumEpoch { epoch, leader, voter });
        }
    }

    pub(super) fn tell_the_end(&mut self, scene: &mut Scene<'_>) {
        let Role::Resigned(resigned) = &self.role else { return };
        let successors: Vec<_> = resigned.successors.iter().filter_map(|id| self.voters.key_of(*id)).collect();
        for id in resigned.unaware.iter().copied().collect::<Vec<_>>() {
            if self.links.is_free(id, scene.now) {
                let (epoch, leader, successors) = (self.state.epoch, self.me.id, successors.clone());
                self.ask(scene, id, Question::EndQuorumEpoch { epoch, leader, successors });
            }
        }
    }

    pub(super) fn on_heard(&mut self, from: BrokerId) {
        match &mut self.role {
            Role::Leader(leader) => _ = leader.unaware.remove(&from),
            Role::Resigned(resigned) => _ = resigned.unaware.remove(&from),
            _ => {}
        }
    }

    /// Q4 (KAFKA-15489): a leader that no majority fetches from leads nobody and stops saying that it does.
    pub(super) fn on_quorum_due(&mut self, scene: &mut Scene<'_>) {
        let needed = self.voters.majority() - usize::from(self.is_voter());
        let patience = self.quorum_patience();
        let Role::Leader(leader) = &mut self.role else { return };
        let mut heard: Vec<_> = leader.progress.values().filter_map(|progress| progress.heard_at).collect();
        sort_by(&mut heard, |one, other| other.cmp(one));
        let heard_at = if needed == 0 { Some(scene.now) } else { heard.get(needed - 1).copied() };
        match heard_at.map(|at| at + patience).filter(|until| *until > scene.now) {
            Some(until) => leader.quorum_until = until,
            None => self.enter_resigned(scene),
        }
    }

    /// How long a leader leads without a majority that asks it for anything.
    pub(super) fn quorum_patience(&self) -> Duration {
        self.options.fetch_timeout * 3 / 2
    }

    pub(super) fn on_fetch(
        &mut self,
        scene: &mut Scene<'_>,
        request: RequestId,
        (epoch, replica): (LeaderEpoch, ReplicaKey),
        (from, bytes_max): (LogPosition, u32),
        high_watermark: Offset,
    ) {
        if let Err(error) = self.check_leads(epoch) {
            self.answer(scene, request, Err(error));
            return self.heed_epoch(scene, epoch, replica.id);
        }
        if self.log.is_below_start(from) {
            return self.answer(scene, request, Ok(Said::BelowStart { snapshot: self.log.first() }));
        }
        if let Some(end) = self.log.divergence(from) {
            return self.answer(scene, request, Ok(Said::Diverging { end }));
        }
        self.note_progress(scene, replica, from.offset);
        let until = scene.now + self.options.fetch_wait;
        let Role::Leader(leader) = &mut self.role else { return };
        let before = leader.parked.insert(replica.id, ParkedFetch { request, from, bytes_max, high_watermark, until });
        if let Some(before) = before {
            self.answer_fetch(scene, before);
        }
        self.release_fetches(scene);
    }

    /// Whether it leads in the epoch that the asker is in.
    pub(super) fn check_leads(&self, epoch: LeaderEpoch) -> Result<(), ErrorCode> {
        match epoch.cmp(&self.state.epoch) {
            std::cmp::Ordering::Less => Err(ErrorCode::FencedLeaderEpoch),
            std::cmp::Ordering::Greater => Err(ErrorCode::UnknownLeaderEpoch),
            std::cmp::Ordering::Equal if !self.is_leader() => Err(ErrorCode::NotLeaderOrFollower),
            std::cmp::Ordering::Equal => Ok(()),
        }
    }

    /// Who votes or did may be in an epoch that nobody else entered: it was asked for its vote there, and the candidate was
    /// heard no more. An observer stands for no election that would take the others there: they go.
    ///
    /// Differs from Kafka, where an observer that entered an epoch alone is behind for ever.
    fn heed_epoch(&mut self, scene: &mut Scene<'_>, epoch: LeaderEpoch, asker: BrokerId) {
        if epoch > self.state.epoch && self.known.contains(&asker) {
            self.enter_epoch(scene, epoch);
        }
    }

    fn note_progress(&mut self, scene: &mut Scene<'_>, replica: ReplicaKey, end: Offset) {
        let (is_voter, leader_end) = (self.voters.contains(replica), self.log.end);
        let Role::Leader(leader) = &mut self.role else { return };
        if let Some(progress) = leader.progress.get_mut(&replica.id).filter(|_| is_voter) {
            progress.note(scene.now, end, leader_end);
            leader.unaware.remove(&replica.id);
        } else {
            self.note_observer(scene.now, replica, end);
        }
        self.advance_high_watermark(scene);
    }

    /// Q7: what a majority has durably is committed, once that reaches into the leader's own epoch.
    pub(super) fn advance_high_watermark(&mut self, scene: &mut Scene<'_>) {
        let is_voter = self.is_voter();
        let Role::Leader(leader) = &self.role else { return };
        let mut ends: Vec<Offset> = leader.progress.values().map(|progress| progress.end).collect();
        ends.extend(is_voter.then_some(self.log.synced_end));
        let has_majority = |end: &Offset| ends.iter().filter(|other| *other >= end).count() >= self.voters.majority();
        let Some(end) = ends.iter().copied().filter(has_majority).max() else { return };
        if end > leader.epoch_start && end > self.high_watermark {
            (self.high_watermark, self.led_in) = (end, self.state.epoch);
            scene.acts.push(Act::HighWatermark(end));
            self.release_fetches(scene);
        }
    }

    /// Answers fetches that find something new, and those that waited long enough.
    pub(super) fn release_fetches(&mut self, scene: &mut Scene<'_>) {
        let (end, high_watermark) = (self.log.end, self.told_high_watermark());
        let Role::Leader(leader) = &mut self.role else { return };
        let is_ready = |fetch: &ParkedFetch| {
            fetch.from.offset < end || fetch.high_watermark < high_watermark || fetch.until <= scene.now
        };
        let ready: Vec<BrokerId> =
            leader.parked.iter().filter(|(_, fetch)| is_ready(fetch)).map(|(id, _)| *id).collect();
        let ready: Vec<ParkedFetch> = ready.iter().filter_map(|id| leader.parked.remove(id)).collect();
        ready.into_iter().for_each(|fetch| self.answer_fetch(scene, fetch));
    }

    /// Q7: 0 until a record of its own epoch is committed. Others may know of more that was committed before.
    pub(super) fn told_high_watermark(&self) -> Offset {
        match &self.role {
            Role::Leader(leader) if self.high_watermark > leader.epoch_start => self.high_watermark,
            _ => 0,
        }
    }

    fn answer_fetch(&mut self, scene: &mut Scene<'_>, fetch: ParkedFetch) {
        let (standing, high_watermark) = (self.standing(), self.told_high_watermark());
        let ParkedFetch { request, from, bytes_max, .. } = fetch;
        self.say(scene, Act::AnswerFetch { request, standing, from: from.offset, bytes_max, high_watermark });
    }

    /// It leads no more: who waits for records is told.
    pub(super) fn drop_fetches(&mut self, scene: &mut Scene<'_>) {
        let Role::Leader(leader) = &mut self.role else { return };
        for (_, fetch) in std::mem::take(&mut leader.parked) {
            self.answer(scene, fetch.request, Err(ErrorCode::NotLeaderOrFollower));
        }
    }
}
