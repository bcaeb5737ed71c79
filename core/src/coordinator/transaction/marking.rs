//! Telling partitions how a transaction ended, again and again until each of them knows it (`TransactionMarkerChannelManager`).

use std::{sync::Arc, time::Duration};

use super::{NamedPartition, Status, TransactionCoordinator, TransactionalId};
use crate::{
    error::ErrorCode,
    ids::*,
    record::internal::TransactionMarker,
    sorted::{SortedMap, SortedSet},
    time::{Instant, Now, Timestamp},
};

/// Before a partition is told again that could not be, or a leader is looked for where there is none.
pub const REST: Duration = Duration::from_millis(50);

/// A prepared transaction, and which of its partitions do not know it.
#[derive(Clone, Debug)]
pub(super) struct Unmarked {
    marker: TransactionMarker,
    is_bumped: bool,
    /// Each with whether a broker is being told.
    partitions: SortedMap<NamedPartition, bool>,
    since: Timestamp,
    rests_until: Instant,
}

/// What one broker is told of one transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Marking {
    /// Whose coordinator says it: the partition of `__transaction_state`, in which epoch it is led.
    pub shard: (TopicPartition, LeaderEpoch),
    pub id: TransactionalId,
    pub marker: TransactionMarker,
    pub is_bumped: bool,
    pub partitions: Vec<NamedPartition>,
}

/// What came of it in each partition.
pub type Marked = Vec<(NamedPartition, Option<ErrorCode>)>;

/// Where a partition is led.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Whereabouts {
    At(BrokerId),
    /// Nobody leads it now.
    Nowhere,
    /// Its topic was deleted, and with it what is to be marked.
    Gone,
}

impl TransactionCoordinator {
    /// A prepared transaction is committed: from here on nothing but its markers comes of it.
    pub(super) fn begin_marking(&mut self, now: Now, id: &TransactionalId) {
        let found = self.committed().get(id).filter(|found| found.status.is_prepared());
        // One that is decided to be over has all its markers: another would end the producer's next transaction.
        let Some(found) = found.filter(|found| self.decided().get(id) == Some(found)) else { return };
        let marker = TransactionMarker {
            producer_id: found.producer_id,
            producer_epoch: found.epoch,
            coordinator_epoch: self.epoch,
            is_committed: found.status == Status::PrepareCommit,
        };
        if self.unmarked.get(id).is_some_and(|unmarked| unmarked.marker == marker) {
            return;
        }
        let partitions = found.partitions.iter().map(|partition| (partition.clone(), false)).collect();
        let is_bumped = found.client_version >= 2;
        let unmarked = Unmarked { marker, is_bumped, partitions, since: now.wall, rests_until: Instant::default() };
        self.unmarked.insert(Arc::clone(id), unmarked);
    }

    /// Whom to tell now, one `Marking` for each transaction and broker. Each ends in `on_marked`.
    pub fn take_markings(
        &mut self,
        now: Now,
        shard: TopicPartition,
        locate: &dyn Fn(&NamedPartition) -> Whereabouts,
    ) -> Vec<(BrokerId, Marking)> {
        let (mut markings, mut complete) = (Vec::new(), Vec::new());
        for (id, unmarked) in self.unmarked.iter_mut().filter(|(_, unmarked)| unmarked.rests_until <= now.monotonic) {
            let mut by_broker: SortedMap<BrokerId, Vec<NamedPartition>> = SortedMap::new();
            unmarked.partitions.retain(|partition, is_asked| {
                match locate(partition) {
                    _ if *is_asked => {}
                    Whereabouts::At(broker) => {
                        *is_asked = true;
                        by_broker.entry(broker).or_default().push(partition.clone());
                    }
                    Whereabouts::Nowhere => unmarked.rests_until = now.monotonic + REST,
                    Whereabouts::Gone => return false,
                }
                true
            });
            let Unmarked { marker, is_bumped, .. } = *unmarked;
            let of =
                |partitions| Marking { shard: (shard, self.epoch), id: Arc::clone(id), marker, is_bumped, partitions };
            markings.extend(by_broker.into_iter().map(|(broker, partitions)| (broker, of(partitions))));
            if unmarked.partitions.is_empty() {
                complete.push(Arc::clone(id));
            }
        }
        complete.iter().for_each(|id| self.finish_marking(id));
        markings
    }

    /// What came of a marking; `None`: nobody knows.
    pub fn on_marked(&mut self, now: Now, marking: &Marking, marked: Option<&Marked>) {
        let Some(unmarked) = self.unmarked.get_mut(&marking.id).filter(|found| found.marker == marking.marker) else {
            return;
        };
        let mut done: SortedSet<NamedPartition> = SortedSet::new();
        for (partition, error) in marked.into_iter().flatten() {
            // One that knows a later epoch of the producer has nothing open of this one.
            if matches!(error, None | Some(ErrorCode::InvalidProducerEpoch)) {
                done.insert(partition.clone());
            }
        }
        for partition in &marking.partitions {
            if done.contains(partition) {
                unmarked.partitions.remove(partition);
            } else {
                unmarked.partitions.insert(partition.clone(), false);
                unmarked.rests_until = now.monotonic + REST;
            }
        }
        if unmarked.partitions.is_empty() {
            self.finish_marking(&marking.id);
        }
    }

    fn finish_marking(&mut self, id: &TransactionalId) {
        if let Some(marked) = self.unmarked.remove(id) {
            self.complete(id, marked.since);
        }
    }

    /// It has all its markers, and the log has refused the record that says so. T8: no request would have that written again.
    pub(super) fn complete_later(&mut self, now: Now, id: &TransactionalId) {
        self.begin_marking(now, id);
        if let Some(marked) = self.unmarked.get_mut(id) {
            (marked.partitions, marked.rests_until) = (SortedMap::new(), now.monotonic + REST);
        }
    }

    /// When somebody may be told who could not be.
    pub fn next_marking(&self, now: Instant) -> Option<Instant> {
        self.unmarked.values().map(|unmarked| unmarked.rests_until).filter(|at| *at > now).min()
    }

    /// Partitions of prepared transactions that do not know how they ended.
    pub fn unmarked(&self, id: &str) -> SortedSet<NamedPartition> {
        self.unmarked.get(id).into_iter().flat_map(|found| found.partitions.keys().cloned()).collect()
    }
}
