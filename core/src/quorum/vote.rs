//! Asking for votes, and giving them.

use super::{
    LogPosition, Question, Quorum, ReplicaKey, Said, Scene,
    role::{Ballot, Role},
};
use crate::{
    error::ErrorCode,
    ids::{BrokerId, LeaderEpoch},
};

impl Quorum {
    pub(super) fn ask_for_votes(&mut self, scene: &mut Scene<'_>) {
        let is_pre_vote = matches!(self.role, Role::Prospective(_));
        let Some(ballot) = ballot_of(&mut self.role) else { return };
        let is_open = |id: &BrokerId| !ballot.granted.contains(id) && !ballot.refused.contains(id);
        let open: Vec<BrokerId> = self.voters.ids().filter(|id| *id != self.me.id && is_open(id)).collect();
        for id in open {
            let Some(voter) = self.voters.key_of(id).filter(|_| self.links.is_free(id, scene.now)) else { continue };
            let (epoch, last) = (self.state.epoch, self.log.last());
            self.ask(scene, id, Question::Vote { epoch, candidate: self.me, voter, last, is_pre_vote });
        }
    }

    /// Its own vote is counted when the state it was given in is durable (Q5). A pre-vote changes no state.
    pub(super) fn count_own_vote(&mut self, scene: &mut Scene<'_>) {
        let (durable, me, votes) = (self.durable_version, self.me.id, self.is_voter() && !self.is_abstaining);
        let Some(ballot) = ballot_of(&mut self.role) else { return };
        if votes && ballot.version <= durable && ballot.granted.insert(me) {
            self.count(scene);
        }
    }

    pub(super) fn on_vote_answer(&mut self, scene: &mut Scene<'_>, from: BrokerId, is_granted: bool) {
        let Some(ballot) = ballot_of(&mut self.role) else { return };
        match is_granted {
            true => _ = ballot.granted.insert(from),
            false => _ = ballot.refused.insert(from),
        }
        self.count(scene);
    }

    fn count(&mut self, scene: &mut Scene<'_>) {
        let (majority, blocking) = (self.voters.majority(), self.voters.minority_that_blocks());
        let Some(ballot) = ballot_of(&mut self.role) else { return };
        let (is_won, is_lost) = (ballot.granted.len() >= majority, ballot.refused.len() >= blocking);
        let granting = ballot.granted.iter().copied().collect();
        match self.role {
            Role::Prospective(_) if is_won => self.enter_candidate(scene, self.state.epoch + 1),
            Role::Prospective(_) if is_lost => self.give_up(scene),
            Role::Candidate(_) if is_won => {
                self.is_abstaining = false;
                self.enter_leader(scene, granting);
            }
            // A candidate that lost waits out its time, which is drawn: somebody else may have won.
            _ => {}
        }
    }

    pub(super) fn on_vote(
        &mut self,
        scene: &mut Scene<'_>,
        epoch: LeaderEpoch,
        (candidate, voter): (ReplicaKey, ReplicaKey),
        last: LogPosition,
        is_pre_vote: bool,
    ) -> Result<Said, ErrorCode> {
        if epoch < self.state.epoch {
            return Err(ErrorCode::FencedLeaderEpoch);
        }
        if voter != self.me || candidate.id == self.me.id {
            return Err(ErrorCode::InvalidVoterKey);
        }
        if epoch > self.state.epoch {
            self.enter_epoch(scene, epoch);
        }
        if self.is_abstaining {
            return Ok(Said::Vote { is_granted: false });
        }
        let is_up_to_date = last >= self.log.last();
        if is_pre_vote {
            return Ok(Said::Vote { is_granted: is_up_to_date && self.misses_a_leader() });
        }
        let may_vote = matches!(self.role, Role::Unattached(_) | Role::Prospective(_));
        if may_vote && self.state.voted == Some(candidate) {
            return Ok(Said::Vote { is_granted: true });
        }
        let is_granted = may_vote && self.state.voted.is_none() && self.state.leader.is_none() && is_up_to_date;
        if is_granted {
            self.grant(scene, candidate);
        }
        Ok(Said::Vote { is_granted })
    }

    /// It would rather have a leader than what it has (KIP-996): a link that works one way only does not keep elections going
    /// (L12).
    fn misses_a_leader(&self) -> bool {
        match &self.role {
            Role::Unattached(_) | Role::Prospective(_) | Role::Candidate(_) | Role::Resigned(_) => true,
            // An observer may have become a voter without knowing it.
            Role::Follower(follower) => !follower.has_fetched || follower.fetch_until.is_none(),
            Role::Leader(_) => false,
        }
    }

    /// Written down before it is told (Q5): the answer waits for it.
    fn grant(&mut self, scene: &mut Scene<'_>, candidate: ReplicaKey) {
        let state = super::ElectionState { voted: Some(candidate), ..self.state };
        match self.role {
            Role::Prospective(_) => self.enter_prospective(scene, state),
            _ => self.enter_unattached(scene, state, None),
        }
    }
}

fn ballot_of(role: &mut Role) -> Option<&mut Ballot> {
    match role {
        Role::Prospective(ballot) | Role::Candidate(ballot) => Some(ballot),
        _ => None,
    }
}
