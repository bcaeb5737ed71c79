//! The part of replication that needs others: followers fetch of their leaders, leaders ask the controller who is in sync.

use std::time::Duration;

use super::Cluster;
use crate::{
    broker::{
        Broker,
        peer::{AlteredPartitions, Answered, Errand, FetchingReplica, IsrChange, Lost},
        registration::Registration,
    },
    controller::{Decision, Refused, image::PartitionRegistration},
    error::ErrorCode,
    ids::*,
    replica::{AlteredIsr, IsrProposal},
    time::Instant,
    turn::Turn,
};

/// A leader answers within half a second, whether it has something or not.
const FETCH_PATIENCE: Duration = Duration::from_secs(5);
/// `replica.socket.timeout.ms`, which Kafka waits every time. L4: patience doubles up to it with each time-out in a row, or a large
/// answer from a slow disk or over a slow link would be too late for ever.
const FETCH_PATIENCE_MAX: Duration = Duration::from_secs(30);
/// Before the controller is asked again where it could not be (`AlterPartitionManager`).
const RETRY: Duration = Duration::from_millis(50);

/// AlterPartition goes out one request at a time, with all that leaders want by then.
#[derive(Clone, Debug, Default)]
pub(super) struct IsrChanges {
    is_asking: bool,
    rests_until: Instant,
}

impl IsrChanges {
    pub fn next_deadline(&self, now: Instant) -> Option<Instant> {
        Some(self.rests_until).filter(|until| *until > now)
    }
}

impl Cluster {
    /// Asks what is to be asked now.
    pub(super) fn replicate(&mut self, turn: &mut Turn<'_>, broker: &mut Broker) -> bool {
        let now = turn.now.monotonic;
        let registration = self.registration.as_ref().map(Registration::broker_epoch);
        let Some(broker_epoch) = registration.filter(|epoch| *epoch >= 0) else { return false };
        let me = self.log.me().id;
        let fetches = broker.take_fetches(now);
        let mut has_worked = !fetches.is_empty();
        for (leader, fetch) in fetches {
            let errand = Errand::Replicate(Box::new(fetch), FetchingReplica { broker: me, broker_epoch });
            self.links.ask(turn, leader, errand, self.slow_leaders.get(&leader).copied().unwrap_or(FETCH_PATIENCE));
        }
        if !self.isr_changes.is_asking && self.isr_changes.rests_until <= now {
            let proposals = broker.take_proposals();
            if !proposals.is_empty() {
                self.isr_changes.is_asking = true;
                self.ask_controller(
                    turn,
                    broker,
                    Errand::AlterPartition(IsrChange { broker: me, broker_epoch, proposals }),
                );
                has_worked = true;
            }
        }
        has_worked
    }

    pub(super) fn on_replica_heard(
        &mut self,
        turn: &mut Turn<'_>,
        broker: &mut Broker,
        leader: BrokerId,
        what: Result<Answered, Lost>,
    ) {
        let patience = self.slow_leaders.remove(&leader).unwrap_or(FETCH_PATIENCE);
        if matches!(what, Err(Lost::TimedOut)) {
            self.slow_leaders.insert(leader, FETCH_PATIENCE_MAX.min(2 * patience));
        }
        let fetched = match what {
            Ok(Answered::Replicated(fetched)) => Ok(fetched),
            Err(Lost::Refused(error)) => Err(Some(error)),
            _ => Err(None),
        };
        broker.on_replicated(turn, leader, fetched);
    }

    /// What the controller said, or that it said nothing.
    pub(super) fn on_isr_altered(
        &mut self,
        turn: &mut Turn<'_>,
        broker: &mut Broker,
        change: &IsrChange,
        told: Option<&AlteredPartitions>,
    ) {
        self.isr_changes.is_asking = false;
        if told.is_none() {
            self.isr_changes.rests_until = turn.now.monotonic + RETRY;
        }
        for IsrProposal { id, .. } in &change.proposals {
            let answer = told.into_iter().flatten().find(|(of, _)| of == id).map(|(_, answer)| answer.clone());
            broker.on_isr_answer(turn, *id, answer);
        }
    }

    /// The active controller decides on what a leader wants.
    pub(super) fn alter_isr(&self, change: &IsrChange) -> Decision<Result<AlteredPartitions, ErrorCode>> {
        let IsrChange { broker, broker_epoch, proposals } = change;
        let told = |told: Result<Vec<Result<PartitionRegistration, ErrorCode>>, Refused>| {
            let rows = told.map_err(|refused| refused.error)?;
            let ids = proposals.iter().map(|proposal| proposal.id);
            Ok(ids.zip(rows.into_iter().map(|row| row.map(altered))).collect())
        };
        self.controller.alter_partition(*broker, *broker_epoch, proposals).map(told)
    }
}

fn altered(partition: PartitionRegistration) -> AlteredIsr {
    let PartitionRegistration { leader, leader_epoch, partition_epoch, in_sync, .. } = partition;
    AlteredIsr { leader, leader_epoch, partition_epoch, in_sync }
}
