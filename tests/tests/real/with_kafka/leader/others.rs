//! Those whom a leader hears of: its followers, and a controller whose answers and metadata overtake each other.

use ottla_core::{
    error::ErrorCode,
    ids::*,
    replica::{AlteredIsr, FollowerPosition, IsrProposal, Placement},
    rng::Rng,
    sorted::SortedMap,
};

use super::history::{History, LEADER};

pub struct Follower {
    pub at: FollowerPosition,
    pub is_silent: bool,
    said: Option<FollowerPosition>,
}

impl Follower {
    pub fn new(id: i32) -> Self {
        let at = FollowerPosition { replica: BrokerId(id), epoch: 1, log_end: 0, log_start: 0, has_room: true };
        Self { at, is_silent: false, said: None }
    }

    pub fn fetch(&mut self, history: &mut History, rng: &mut Rng) {
        if self.is_silent || !history.partition().has_replica(self.at.replica) {
            return;
        }
        let (start, end) = (history.partition().log().log_start_offset(), history.partition().log().log_end_offset());
        self.at.log_end = self.at.log_end.max(start);
        // Differs (`fetch.rs`): nobody joins on records that the leader has deleted.
        if self.at.log_end == start && !history.partition().is_maximal(self.at.replica) {
            self.at.log_start = start;
        }
        history.fetch(self.at, self.said.replace(self.at) != Some(self.at));
        (self.at.log_start, self.at.log_end) = (start, end.min(self.at.log_end + rng.one_of(&[1, 100, 100])));
    }
}

pub struct Controller {
    pub placement: Placement,
    active: SortedMap<BrokerId, BrokerEpoch>,
    /// Decided, and on its way.
    answer: Option<Result<AlteredIsr, ErrorCode>>,
}

impl Controller {
    pub fn new() -> Self {
        let replicas: Vec<_> = (1..=3).map(BrokerId).collect();
        let in_sync = replicas.clone();
        let placement = Placement { leader: Some(LEADER), leader_epoch: 0, partition_epoch: 0, replicas, in_sync };
        Self { placement, active: (1..=4).map(|id| (BrokerId(id), 1)).collect(), answer: None }
    }

    /// The proposal comes to it, or its answer to the leader.
    pub fn step(&mut self, history: &mut History) {
        match self.answer.take() {
            Some(answer) => history.answer(answer),
            None => self.answer = history.proposal.as_ref().map(|proposal| self.decide(proposal)),
        }
    }

    fn decide(&mut self, proposal: &IsrProposal) -> Result<AlteredIsr, ErrorCode> {
        if proposal.partition_epoch != self.placement.partition_epoch {
            return Err(ErrorCode::InvalidUpdateVersion);
        }
        for one in &proposal.in_sync {
            let registered = self.active.get(&one.broker).filter(|epoch| one.epoch.is_none_or(|seen| seen == **epoch));
            registered.ok_or(ErrorCode::IneligibleReplica)?;
        }
        self.change().in_sync = proposal.in_sync.iter().map(|one| one.broker).collect();
        let Placement { leader, leader_epoch, partition_epoch, in_sync, .. } = self.placement.clone();
        Ok(AlteredIsr { leader, leader_epoch, partition_epoch, in_sync })
    }

    fn change(&mut self) -> &mut Placement {
        self.placement.partition_epoch += 1;
        &mut self.placement
    }

    /// Its metadata comes to the leader, and right behind it the answer to what that has overtaken.
    pub fn publish(&mut self, history: &mut History) {
        history.set_brokers(&self.active);
        if history.partition().placement() != Some(&self.placement) {
            history.place(&self.placement);
            (0..2).for_each(|_| self.step(history));
        }
    }

    /// Fences its broker; or lets it in again, perhaps as another run that has lost records.
    pub fn turn_over(&mut self, at: &mut FollowerPosition, rng: &mut Rng) {
        if self.active.remove(&at.replica).is_none() {
            if rng.one_in(2) {
                (at.epoch, at.log_end) = (at.epoch + 1, at.log_end - rng.one_of(&[0, 3]));
            }
            self.active.insert(at.replica, at.epoch);
        } else if self.placement.in_sync.contains(&at.replica) {
            self.change().in_sync.retain(|id| *id != at.replica);
        }
    }

    /// The broker gets a replica, or loses the one that it has.
    pub fn reassign(&mut self, history: &mut History, broker: BrokerId) {
        let placement = self.change();
        if !placement.replicas.contains(&broker) {
            return placement.replicas.push(broker);
        }
        placement.replicas.retain(|id| *id != broker);
        placement.in_sync.retain(|id| *id != broker);
        // Differs (`leader.rs`): a leader that stays into the next epoch.
        self.elect_again(history);
    }

    /// For an epoch nobody leads.
    pub fn elect_again(&mut self, history: &mut History) {
        for leader in [None, Some(LEADER)] {
            let placement = self.change();
            (placement.leader, placement.leader_epoch) = (leader, placement.leader_epoch + 1);
            self.publish(history);
        }
    }
}
