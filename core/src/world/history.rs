//! What clients saw. What may not be in it is in `check`.

mod check;

use std::sync::Arc;

use crate::{
    client::ClientError,
    ids::{Offset, PartitionIndex},
    runs::Runs,
    sorted::SortedSet,
    time::Instant,
};

/// A partition of a topic that stays.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Key {
    pub topic: u32,
    pub partition: PartitionIndex,
}

/// How a send ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The first record's offset.
    Acknowledged(Offset),
    /// Refused for certain: it is not there and never will be.
    Refused,
    /// Nobody knows.
    Unknown,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Operation {
    /// Values are unique over all sends, and a visitor's rise. `is_once`: sent under a producer id.
    Send { key: Key, values: Vec<u64>, outcome: Outcome, is_once: bool },
    /// What a reader saw where it had left off, in order.
    Poll { key: Key, records: Vec<(Offset, u64)> },
    /// A reader goes on elsewhere than where it left off, because it was told to.
    Reset { key: Key },
    /// The last readers reached the end of the log, which began here.
    Read { key: Key, start: Offset, records: Vec<(Offset, u64)> },
}

/// How a transfer ended, as far as its visitor knows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TransferEnd {
    Committed,
    Aborted,
    /// It was to be committed.
    Unknown,
}

/// What was sent in one transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Transfer {
    pub visitor: u32,
    pub values: Vec<(Key, u64)>,
    /// Up to where its visitor says to have read.
    pub offset: Option<Offset>,
    pub end: TransferEnd,
    /// Since when somebody wants it committed.
    pub commits_since: Option<Instant>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Recorded {
    pub visitor: u32,
    pub begun: Instant,
    pub ended: Instant,
    pub operation: Operation,
}

/// Something that may not be.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Anomaly {
    pub code: &'static str,
    pub what: String,
}

#[derive(Clone, Debug, Default)]
pub struct History {
    recorded: Runs<Arc<Recorded>>,
    /// Of all time, also by a cluster that is gone.
    pub(super) records_acknowledged: u64,
    transfers: Runs<Arc<Transfer>>,
    /// Values that were given to the members of the world's group, and when. Where there are transfers they read what is committed.
    given: Runs<(Instant, Key, u64)>,
    /// The group may have read more than that: by a consumer of the script's, or of an earlier cluster.
    pub(super) has_group_read_more: bool,
    /// Logs of which nothing is promised: their files were damaged, or a script has deleted them.
    forgotten: SortedSet<Key>,
    /// Why the records were not taken that were sent when all was settled.
    pub(super) last_refusals: Vec<(Key, ClientError)>,
    /// Those whose topics were not there then. A request that is replayed may make them at any time.
    pub(super) missing: Vec<Key>,
    /// Who gave up on the end of his last transaction, after everything was healed, and what he was told last.
    pub stuck_mover: Option<(u32, ClientError)>,
}

impl History {
    pub fn push(&mut self, recorded: Recorded) {
        if let Operation::Send { values, outcome: Outcome::Acknowledged(_), .. } = &recorded.operation {
            self.records_acknowledged += values.len() as u64;
        }
        self.recorded.push(Arc::new(recorded));
    }

    pub(super) fn push_transfer(&mut self, transfer: Transfer) {
        self.transfers.push(Arc::new(transfer));
    }

    pub(super) fn push_given(&mut self, at: Instant, key: Key, value: u64) {
        self.given.push((at, key, value));
    }

    pub(super) fn given(&self) -> impl Iterator<Item = (Instant, Key, u64)> {
        self.given.iter().copied()
    }

    pub(super) fn transfers(&self) -> impl Iterator<Item = &Transfer> {
        self.transfers.iter().map(|transfer| &**transfer)
    }

    /// Where each value stands by its acknowledgement.
    pub(super) fn acknowledged(&self) -> impl Iterator<Item = ((Key, u64), Offset)> {
        let sends = self.recorded().filter_map(|recorded| match &recorded.operation {
            Operation::Send { key, values, outcome: Outcome::Acknowledged(base), .. } => Some((*key, values, *base)),
            _ => None,
        });
        sends.flat_map(|(key, values, base)| values.iter().map(move |value| (key, *value)).zip(base..))
    }

    /// Logs that took records, and that the last readers did not get through.
    pub(super) fn unread(&self) -> impl Iterator<Item = Key> {
        let mut unread: SortedSet<Key> = self.acknowledged().map(|((key, _), _)| key).collect();
        for recorded in self.recorded() {
            if let Operation::Read { key, .. } = &recorded.operation {
                unread.remove(key);
            }
        }
        unread.into_iter().filter(|key| !self.is_forgotten(*key))
    }

    /// The cluster is another one: nothing that was seen says anything of it.
    /// What is damaged on another disk stays so: then `is_whole` is false.
    pub(super) fn begin_anew(&mut self, is_whole: bool) {
        let forgotten = if is_whole { SortedSet::new() } else { std::mem::take(&mut self.forgotten) };
        let records_acknowledged = self.records_acknowledged;
        let anew = Self { forgotten, records_acknowledged, has_group_read_more: true, ..Self::default() };
        let before = std::mem::replace(self, anew);
        // A coordinator on another disk may still know up to where a group has read.
        for transfer in before.transfers().filter(|transfer| transfer.end != TransferEnd::Aborted) {
            self.push_transfer(Transfer { values: Vec::new(), end: TransferEnd::Unknown, ..transfer.clone() });
        }
    }

    /// Nothing is promised of this log any more.
    pub(super) fn forget(&mut self, key: Key) {
        self.forgotten.insert(key);
    }

    pub fn is_forgotten(&self, key: Key) -> bool {
        self.forgotten.contains(&key)
    }

    pub fn recorded(&self) -> impl Iterator<Item = &Recorded> {
        self.recorded.iter().map(|recorded| &**recorded)
    }

    /// What a clone copies, in bytes.
    pub(super) fn own_bytes(&self) -> u64 {
        self.recorded.own_bytes() + self.given.own_bytes()
    }
}

#[cfg(test)]
mod tests;
