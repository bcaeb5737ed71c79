//! What replicas are told by the controller, and what a leader asks of it.

use std::time::Duration;

use super::ThrottleRates;
use crate::{ids::*, sorted::SortedMap};

/// One partition as the controller has it, as far as its replicas go by it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Placement {
    pub leader: Option<BrokerId>,
    pub leader_epoch: LeaderEpoch,
    pub partition_epoch: PartitionEpoch,
    /// The preferred leader first.
    pub replicas: Vec<BrokerId>,
    pub in_sync: Vec<BrokerId>,
}

/// The brokers of the cluster, as a leader must know them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Peers {
    pub me: BrokerId,
    /// Those that are neither fenced nor about to stop, each with its registration.
    pub active: SortedMap<BrokerId, BrokerEpoch>,
    /// `replica.lag.time.max.ms`.
    pub lag_max: Duration,
    /// `replica.fetch.max.bytes`.
    pub fetch_bytes_max: u32,
    /// Whether this broker's log dir takes records.
    pub has_room: bool,
    pub throttle: ThrottleRates,
}

impl Peers {
    /// What is asked for of one partition. Only 0 tells its leader that there is no room here (decision 40).
    pub(super) fn bytes_to_fetch(&self) -> i32 {
        if self.has_room { self.fetch_bytes_max.max(1) as i32 } else { 0 }
    }

    /// B08, B09: whether the run of a broker that was heard of is the one that is there, and may be in sync.
    pub(super) fn is_eligible(&self, broker: BrokerId, epoch: BrokerEpoch) -> bool {
        self.active.get(&broker) == Some(&epoch)
    }
}

/// A replica that is to be in sync, and which run of its broker was seen to be; `None` where nothing was seen of it, or the
/// request's version has no place for it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ProposedReplica {
    pub broker: BrokerId,
    pub epoch: Option<BrokerEpoch>,
}

/// What a leader wants of one partition (AlterPartition).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IsrProposal {
    pub id: TopicPartition,
    pub leader_epoch: LeaderEpoch,
    pub partition_epoch: PartitionEpoch,
    pub in_sync: Vec<ProposedReplica>,
    pub is_recovering: bool,
}

/// A partition as the controller has it after a proposal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AlteredIsr {
    pub leader: Option<BrokerId>,
    pub leader_epoch: LeaderEpoch,
    pub partition_epoch: PartitionEpoch,
    pub in_sync: Vec<BrokerId>,
}
