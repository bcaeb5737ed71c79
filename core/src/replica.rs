//! Who agrees on a partition's records: its leader, and those that follow it.

mod append;
mod cleaner;
pub mod fetch_session;
mod fetcher;
mod follower;
mod in_sync;
mod leader;
pub mod partition;
pub mod partitions;
mod placement;
mod read;
mod replication;
#[cfg(test)]
mod tests;
mod throttle;
mod validate;

pub use self::{
    fetcher::{ReplicaFetch, ReplicaFetched},
    follower::Fetched,
    leader::FollowerPosition,
    partition::Partition,
    partitions::Partitions,
    placement::{AlteredIsr, IsrProposal, Peers, Placement, ProposedReplica},
    read::Sight,
    throttle::ThrottleRates,
    validate::{AppendRefused, RECORD_ERRORS_MAX, Valid},
};
