//! What the log of a coordinator says: the same records in the same order give the same on every broker (G8).

use std::sync::Arc;

use bytes::Bytes;

use super::{GroupId, group::consumer::ConsumerGroup, shard::LogRecord};
use crate::{
    decider::Decided,
    ids::*,
    record::internal::{
        OffsetsRecord, TransactionMarker,
        offsets::{GroupMetadataValue, OffsetCommitValue},
    },
    sorted::{SortedMap, SortedSet},
};

/// Up to where a group has read, by topic and partition.
pub type Offsets = SortedMap<(Arc<str>, PartitionIndex), OffsetCommitValue>;

/// Offsets of one producer's open transaction, each with where its record stands. Of two records the later one counts, whichever
/// transaction ends first: it is the one that compaction leaves. `None`: a later one is committed already.
type Pending = SortedMap<(GroupId, Arc<str>, PartitionIndex), Option<(Offset, OffsetCommitValue)>>;

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Recorded {
    /// None is empty.
    offsets: SortedMap<GroupId, Offsets>,
    classics: SortedMap<GroupId, GroupMetadataValue>,
    consumers: SortedMap<GroupId, ConsumerGroup>,
    pending: SortedMap<ProducerId, Pending>,
}

impl Recorded {
    pub fn offsets(&self) -> &SortedMap<GroupId, Offsets> {
        &self.offsets
    }

    pub fn classics(&self) -> &SortedMap<GroupId, GroupMetadataValue> {
        &self.classics
    }

    pub fn consumers(&self) -> &SortedMap<GroupId, ConsumerGroup> {
        &self.consumers
    }

    /// Those of which anything is known.
    pub fn groups(&self) -> SortedSet<GroupId> {
        let with_records = self.classics.keys().chain(self.consumers.keys());
        with_records.chain(self.offsets.keys()).chain(self.pending_groups()).cloned().collect()
    }

    /// Whether it is one of `groups`.
    pub fn has(&self, id: &GroupId) -> bool {
        self.classics.contains_key(id)
            || self.consumers.contains_key(id)
            || self.offsets.contains_key(id)
            || self.pending_of(id).next().is_some()
    }

    /// Whether an open transaction may change the offset (T6).
    pub fn is_pending(&self, group: &GroupId, topic: &Arc<str>, partition: PartitionIndex) -> bool {
        let key = (Arc::clone(group), Arc::clone(topic), partition);
        self.pending.values().any(|pending| pending.contains_key(&key))
    }

    /// Groups that open transactions have offsets of.
    pub fn pending_groups(&self) -> impl Iterator<Item = &GroupId> {
        self.pending.values().flat_map(|pending| pending.keys()).map(|(group, ..)| group)
    }

    /// Partitions that open transactions have offsets of, for one group.
    pub fn pending_of<'a>(&'a self, id: &'a GroupId) -> impl Iterator<Item = (Arc<str>, PartitionIndex)> + 'a {
        let first = move || (Arc::clone(id), Arc::from(""), PartitionIndex::MIN);
        let of_group =
            move |pending: &'a Pending| pending.range(first()..).take_while(move |((group, ..), _)| group == id);
        self.pending.values().flat_map(of_group).map(|((_, topic, partition), _)| (Arc::clone(topic), *partition))
    }

    fn end_transaction(&mut self, producer_id: ProducerId, is_committed: bool) {
        let pending = self.pending.remove(&producer_id).filter(|_| is_committed);
        for (key, written) in pending.into_iter().flatten() {
            let Some((at, value)) = written else { continue };
            self.overtake(&key, at);
            let (group, topic, partition) = key;
            self.apply_offset(&group, (topic, partition), Some(&value));
        }
    }

    /// The record at `at` counts: those of open transactions before it never will.
    fn overtake(&mut self, key: &(GroupId, Arc<str>, PartitionIndex), at: Offset) {
        for pending in self.pending.values_mut().filter_map(|pending| pending.get_mut(key)) {
            pending.take_if(|(written, _)| *written < at);
        }
    }

    fn apply_consumer(&mut self, group: &GroupId, record: &OffsetsRecord, has_value: bool) {
        match self.consumers.get_mut(group) {
            Some(group) => group.apply(record),
            None if has_value => self.consumers.entry(Arc::clone(group)).or_default().apply(record),
            None => {}
        }
    }

    fn apply_offset(&mut self, group: &GroupId, key: (Arc<str>, PartitionIndex), value: Option<&OffsetCommitValue>) {
        match value {
            Some(value) => _ = self.offsets.entry(Arc::clone(group)).or_default().insert(key, value.clone()),
            None => {
                let Some(offsets) = self.offsets.get_mut(group) else { return };
                offsets.remove(&key);
                if offsets.is_empty() {
                    self.offsets.remove(group);
                }
            }
        }
    }
}

impl Decided for Recorded {
    type Record = OffsetsRecord;
    type After = ();

    fn apply(&mut self, record: &OffsetsRecord, at: Offset) {
        match record {
            OffsetsRecord::OffsetCommit { group, topic, partition, value } => {
                let key = (Arc::clone(group), Arc::clone(topic), *partition);
                match value {
                    Some(_) => self.overtake(&key, at),
                    None => self.pending.values_mut().for_each(|pending| _ = pending.remove(&key)),
                }
                self.apply_offset(group, (Arc::clone(topic), *partition), value.as_ref());
            }
            OffsetsRecord::InTransaction { producer: (producer_id, _), offset } => {
                if let OffsetsRecord::OffsetCommit { group, topic, partition, value } = &**offset {
                    let key = (Arc::clone(group), Arc::clone(topic), *partition);
                    self.pending.entry(*producer_id).or_default().insert(key, value.clone().map(|value| (at, value)));
                }
            }
            OffsetsRecord::TransactionEnded { producer_id, is_committed } => {
                self.end_transaction(*producer_id, *is_committed);
            }
            OffsetsRecord::GroupMetadata { group, value: Some(value) } => {
                self.classics.insert(Arc::clone(group), value.clone());
            }
            OffsetsRecord::GroupMetadata { group, value: None } => _ = self.classics.remove(group),
            OffsetsRecord::ConsumerGroupMetadata { group, value: None } => _ = self.consumers.remove(group),
            OffsetsRecord::ConsumerGroupMetadata { group, .. } => self.apply_consumer(group, record, true),
            OffsetsRecord::ConsumerGroupMemberMetadata { group, value, .. } => {
                self.apply_consumer(group, record, value.is_some());
            }
            OffsetsRecord::ConsumerGroupTargetAssignmentMetadata { group, value } => {
                self.apply_consumer(group, record, value.is_some());
            }
            OffsetsRecord::ConsumerGroupTargetAssignmentMember { group, value, .. } => {
                self.apply_consumer(group, record, value.is_some());
            }
            OffsetsRecord::ConsumerGroupCurrentMemberAssignment { group, value, .. } => {
                self.apply_consumer(group, record, value.is_some());
            }
            OffsetsRecord::Unknown(_) => {}
        }
    }
}

impl LogRecord for OffsetsRecord {
    fn encode(&self) -> (Bytes, Option<Bytes>) {
        self.encode()
    }

    fn read(key: &[u8], value: Option<&[u8]>, producer: Option<(ProducerId, ProducerEpoch)>) -> Option<Self> {
        let read = Self::decode(key, value).ok()?;
        Some(match producer {
            Some(producer) => Self::InTransaction { producer, offset: Box::new(read) },
            None => read,
        })
    }

    fn of_marker(marker: &TransactionMarker) -> Option<Self> {
        Some(Self::TransactionEnded { producer_id: marker.producer_id, is_committed: marker.is_committed })
    }
}
