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
    /// `replica.fetch.max.bytes`; 0 while the log dir takes no records, and only then.
    pub fetch_bytes_max: i32,
    pub throttle: ThrottleRates,
}

impl Peers {
    /// Of this broker.
    pub(super) fn has_room(&self) -> bool {
        self.fetch_bytes_max > 0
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
