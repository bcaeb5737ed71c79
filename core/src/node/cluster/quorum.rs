//! What the quorum says: to the other members, of who leads, of what is committed.

use bytes::Bytes;

use super::Cluster;
use crate::{
    broker::{
        Broker,
        decide::Due,
        peer::{Answered, Errand, Heard, Reply},
    },
    controller::Image,
    decider::Decided,
    ids::*,
    quorum::{CommittedBatch, Question, Said, Standing, Told},
    record::internal::metadata::MetadataRecord,
    trace::Event,
    turn::Turn,
};

impl Cluster {
    pub(super) fn take_told(&mut self, turn: &mut Turn<'_>, broker: &mut Broker) -> bool {
        let told = self.log.take_told();
        let has_some = !told.is_empty();
        told.into_iter().for_each(|told| self.on_told(turn, broker, told));
        has_some || self.activate(turn, broker)
    }

    fn on_told(&mut self, turn: &mut Turn<'_>, broker: &mut Broker, told: Told) {
        match told {
            Told::Ask { to, ask, question } => {
                if let Question::Vote { epoch, is_pre_vote, .. } = question {
                    turn.note(Event::VoteAsked { of: to.0, epoch, pre: is_pre_vote });
                }
                self.send(turn, to, Errand::Quorum(ask, question));
            }
            Told::Answer { request, answer } => {
                let leader = answer.standing.leader.and_then(|leader| self.links.address(leader)).cloned();
                broker.answer_peer(turn, request, Reply::Quorum { answer, leader });
            }
            Told::Leader(standing) => self.on_leader(turn, broker, standing),
            Told::HighWatermark(end) if self.controller.is_active() => {
                for due in self.controller.on_committed(end) {
                    self.deliver(turn, broker, due);
                }
            }
            Told::Committed(batch) => {
                self.progress.on_batch(&batch);
                // A controller that decides has them already.
                if !self.controller.is_active() {
                    self.replay(&batch);
                }
            }
            Told::SnapshotBegun(_) => self.incoming = Some(Image::default()),
            Told::SnapshotRecords(records) => {
                if let Some(image) = &mut self.incoming {
                    apply_all(image, &records, 0, &mut self.fatal);
                }
            }
            Told::SnapshotEnded(at) => {
                self.progress.begin_at(at);
                let image = self.incoming.take().unwrap_or_default();
                for due in self.controller.restart_from(image, at.offset) {
                    self.deliver(turn, broker, due);
                }
            }
            Told::Fatal(why) => self.fatal = Some(why),
            Told::Voters(voters) => self.learn_voters(turn, broker, &voters),
            Told::HighWatermark(_) | Told::SnapshotKept(_) => {}
        }
    }

    fn on_leader(&mut self, turn: &mut Turn<'_>, broker: &mut Broker, standing: Standing) {
        let is_here = standing.leader == Some(self.log.me().id);
        let (epoch, leader) = (standing.epoch, standing.leader.map_or(-1, |leader| leader.0));
        turn.note(Event::QuorumLeaderChanged { epoch, leader });
        if self.controller.is_active() {
            self.step_down(turn, broker);
        }
        self.is_elected = is_here;
        broker.on_controller(standing.leader.filter(|_| !is_here), false);
        if let Some(leader) = standing.leader {
            self.links.forward_only_to(turn, leader);
        }
        if let Some(registration) = &mut self.registration {
            registration.hurry(turn.now.monotonic);
        }
    }

    /// Who was elected decides once it knows all that was committed before its own epoch, and that this was (Q3).
    fn activate(&mut self, turn: &mut Turn<'_>, broker: &mut Broker) -> bool {
        let end = self.log.log().log_end_offset();
        let is_up_to_date = self.log.high_watermark() == end && self.log.told_end() == end;
        if !self.is_elected || self.log.leads().is_none() || !is_up_to_date {
            return false;
        }
        self.is_elected = false;
        let moment = self.moment(turn);
        let decision = self.controller.activate(moment);
        let (epoch, offset) = (self.log.standing().epoch, moment.next_offset);
        turn.note(Event::ControllerActivated { epoch, offset });
        broker.on_controller(Some(self.log.me().id), true);
        self.carry(turn, broker, decision.map(|()| Due::Nobody));
        // Before anybody registers: the last to leave an in-sync set has the right to lead, and must have the records.
        while self.controller.is_active()
            && let Some(decision) = self.controller.fence_ended(|id, epoch| self.was_on_lost_disk(id, epoch))
        {
            self.carry(turn, broker, decision.map(|()| Due::Nobody));
        }
        true
    }

    /// Whether that run had registered when this node began. A broker's epoch is an offset, which may have been cut off and given anew.
    fn was_on_lost_disk(&self, id: BrokerId, epoch: BrokerEpoch) -> bool {
        let is_as_found = self.log.log().epoch_at(epoch).is_none_or(|written_in| written_in <= self.found_end.epoch);
        self.options.emptied.contains(&id) && epoch < self.found_end.offset && is_as_found
    }

    fn replay(&mut self, batch: &CommittedBatch) {
        for (offset, bytes) in (batch.first..).zip(&batch.records) {
            match MetadataRecord::decode(bytes) {
                Ok(record) => self.controller.replay(offset, &record),
                Err(why) => return self.fatal = Some(why.to_string()),
            }
        }
    }

    pub(super) fn take_heard(&mut self, turn: &mut Turn<'_>, broker: &mut Broker) -> bool {
        let heard = self.links.take_heard();
        let has_some = !heard.is_empty();
        for Heard { from, errand, what } in heard {
            match (errand, what) {
                (Errand::Quorum(ask, _), Ok(Answered::Quorum(told))) => {
                    if let Some((leader, address)) = &told.leader {
                        self.links.learn(turn, *leader, address);
                    }
                    if let Ok(Said::Vote { is_granted }) = told.answer.said {
                        let epoch = told.answer.standing.epoch;
                        turn.note(Event::VoteGiven { by: from.0, epoch, granted: is_granted });
                    }
                    self.log.on_answer(turn, broker.dir_mut(), (from, ask), told.answer);
                }
                (Errand::Quorum(ask, _), _) => self.log.on_unanswered(turn, broker.dir_mut(), (from, ask)),
                (Errand::Forward(request, _), Ok(Answered::Forwarded(bytes))) => {
                    broker.on_forwarded(turn, request, Ok(bytes));
                }
                (Errand::Voter(news), Err(_)) => self.introduce_again(turn.now.monotonic, news.epoch),
                (Errand::Voter(_), Ok(_)) => {}
                (Errand::Forward(request, _), Err(lost)) => broker.on_forwarded(turn, request, Err(lost)),
                (Errand::Replicate(..), what) => self.on_replica_heard(turn, broker, from, what),
                (errand @ (Errand::Ask(..) | Errand::Mark(_)), what) => broker.on_heard(turn, errand, what),
                (errand, what) => self.on_controller_heard(turn, broker, errand, what),
            }
        }
        has_some
    }
}

/// A record that is none ends this member: what follows it would be another cluster than the others'.
fn apply_all(image: &mut Image, records: &[Bytes], first: Offset, fatal: &mut Option<String>) {
    for (offset, bytes) in (first..).zip(records) {
        match MetadataRecord::decode(bytes) {
            Ok(record) => image.apply(&record, offset),
            Err(why) => return *fatal = Some(why.to_string()),
        }
    }
}
