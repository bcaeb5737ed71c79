//! Who votes (KIP-853): where the log says that voters are reached, and what this node, as one of them, tells each leader of
//! itself.

use super::Cluster;
use crate::{
    broker::{
        Broker,
        peer::{Errand, KRAFT_VERSIONS, LISTENER_NAME, VoterNews},
    },
    effect::Address,
    ids::*,
    quorum::{Standing, VoterChange},
    record::internal::control::{KRaftVersionFeature, Voter, VoterEndpoint},
    time::Instant,
    turn::Turn,
};

/// The epoch whose leader was told of this voter.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Introduced {
    epoch: LeaderEpoch,
    /// It did not take it: it is told again then.
    again_at: Option<Instant>,
}

impl Introduced {
    /// What is due already waits for a leader.
    pub fn next_deadline(&self, now: Instant) -> Option<Instant> {
        self.again_at.filter(|at| *at > now)
    }
}

impl Cluster {
    /// The log names its voters: their votes may be needed before that is committed.
    pub(super) fn learn_voters(&mut self, turn: &mut Turn<'_>, broker: &mut Broker, voters: &[Voter]) {
        broker.on_kraft_version(KRAFT_VERSIONS.max_supported_version);
        for voter in voters {
            if let Some(endpoint) = voter.endpoints.iter().find(|endpoint| &*endpoint.name == LISTENER_NAME) {
                let address = Address { host: endpoint.host.to_string(), port: endpoint.port };
                self.links.learn(turn, voter.voter, &address);
            }
        }
    }

    /// A voter tells each leader in which log dir it votes and where it is reached (`FollowerState.hasUpdatedLeader`).
    pub(super) fn introduce_voter(&mut self, turn: &mut Turn<'_>, broker: &mut Broker) -> bool {
        let now = turn.now.monotonic;
        let Standing { epoch, leader: Some(leader) } = self.log.standing() else { return false };
        let is_due = self.introduced.epoch != epoch || self.introduced.again_at.is_some_and(|at| at <= now);
        if !is_due || !self.log.quorum().is_some_and(|quorum| quorum.voters().contains(quorum.me())) {
            return false;
        }
        // A leader would refuse itself until its epoch is committed.
        if leader == self.log.me().id && self.log.quorum().is_some_and(|own| own.check_may_change_voters().is_err()) {
            return false;
        }
        let voter = self.own_voter();
        self.introduced = Introduced { epoch, again_at: None };
        if self.log.named_voters().is_some_and(|voters| voters.contains(&voter)) {
            return false;
        }
        if leader != self.log.me().id {
            self.send(turn, leader, Errand::Voter(Box::new(VoterNews { epoch, voter })));
            return true;
        }
        // Nobody waits for the answer.
        let request = turn.next_request();
        let change = VoterChange::Update { epoch, voter: voter.clone() };
        self.log.change_voters(turn, broker.dir_mut(), request, change);
        if !self.log.knows_voter(&voter) {
            self.introduce_again(now, epoch);
        }
        true
    }

    /// Not at once: the leader may have to commit something first.
    pub(super) fn introduce_again(&mut self, now: Instant, epoch: LeaderEpoch) {
        if self.introduced.epoch == epoch {
            self.introduced.again_at = Some(now + self.options.quorum.fetch_timeout);
        }
    }

    fn own_voter(&self) -> Voter {
        let member = self.links.member();
        let endpoint = VoterEndpoint {
            name: LISTENER_NAME.into(),
            host: member.address.host.as_str().into(),
            port: member.address.port,
        };
        Voter {
            voter: member.key.id,
            directory: self.directory,
            endpoints: vec![endpoint],
            kraft_versions: KRaftVersionFeature {
                max_supported_version: self.options.kraft_version_max,
                ..KRAFT_VERSIONS
            },
        }
    }
}
