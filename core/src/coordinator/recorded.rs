//! What the log of a coordinator says: the same records in the same order give the same on every broker (G8).

use std::sync::Arc;

use bytes::Bytes;

use super::{
    GroupId, MemberId,
    group::consumer::ConsumerGroup,
    room::{group_bytes, offset_bytes},
    shard::LogRecord,
};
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
type Pending = SortedMap<OffsetKey, Written>;
type Written = Option<(Offset, OffsetCommitValue)>;
type OffsetKey = (GroupId, Arc<str>, PartitionIndex);

#[derive(Clone, Debug, Default, PartialEq)]
pub struct Recorded {
    /// None is empty.
    offsets: SortedMap<GroupId, Offsets>,
    classics: SortedMap<GroupId, GroupMetadataValue>,
    consumers: SortedMap<GroupId, ConsumerGroup>,
    pending: SortedMap<ProducerId, Pending>,
    /// Exactly the keys of `pending`, the other way round. P2: open transactions are not looked through for each offset.
    holders: SortedSet<(OffsetKey, ProducerId)>,
    /// What `offsets`, `consumers` and `pending` take (`room.rs`).
    kept_bytes: usize,
}

impl Recorded {
    pub(super) fn kept_bytes(&self) -> usize {
        self.kept_bytes
    }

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
        self.holders_of(&(Arc::clone(group), Arc::clone(topic), partition)).next().is_some()
    }

    /// Groups that open transactions have offsets of.
    pub fn pending_groups(&self) -> impl Iterator<Item = &GroupId> {
        self.holders.iter().map(|((group, ..), _)| group)
    }

    /// Partitions that open transactions have offsets of, for one group.
    pub fn pending_of<'a>(&'a self, id: &'a GroupId) -> impl Iterator<Item = (Arc<str>, PartitionIndex)> + 'a {
        let first = (Arc::clone(id), Arc::from(""), PartitionIndex::MIN);
        let of_group = self.holders.range((first, ProducerId::MIN)..).take_while(move |((group, ..), _)| group == id);
        of_group.map(|((_, topic, partition), _)| (Arc::clone(topic), *partition))
    }

    /// Whose open transactions have the offset.
    fn holders_of<'a>(&'a self, key: &'a OffsetKey) -> impl Iterator<Item = ProducerId> + 'a {
        let from_first = self.holders.range((key.clone(), ProducerId::MIN)..);
        from_first.take_while(move |(held, _)| held == key).map(|(_, producer_id)| *producer_id)
    }

    fn end_transaction(&mut self, producer_id: ProducerId, is_committed: bool) {
        for (key, written) in self.pending.remove(&producer_id).into_iter().flatten() {
            self.kept_bytes -= pending_bytes(&key, &written);
            self.holders.remove(&(key.clone(), producer_id));
            if let Some((at, value)) = written.filter(|_| is_committed) {
                self.commit_offset(key, at, value);
            }
        }
    }

    /// Its record stands at `at`, and counts: those of open transactions before it never will.
    fn commit_offset(&mut self, key: OffsetKey, at: Offset, value: OffsetCommitValue) {
        for holder in Vec::from_iter(self.holders_of(&key)) {
            let written = self.pending.get_mut(&holder).and_then(|pending| pending.get_mut(&key));
            let overtaken = written.and_then(|written| written.take_if(|(written_at, _)| *written_at < at));
            self.kept_bytes -= overtaken.map_or(0, |(_, value)| value.metadata.len());
        }
        let (group, topic, partition) = key;
        self.kept_bytes += offset_bytes(&group, &topic, &value.metadata);
        let offsets = self.offsets.entry(Arc::clone(&group)).or_default();
        let before = offsets.insert((Arc::clone(&topic), partition), value);
        self.kept_bytes -= before.map_or(0, |before| offset_bytes(&group, &topic, &before.metadata));
    }

    fn forget_offset(&mut self, key: OffsetKey) {
        for holder in Vec::from_iter(self.holders_of(&key)) {
            let written = self.pending.get_mut(&holder).and_then(|pending| pending.remove(&key));
            self.kept_bytes -= written.map_or(0, |written| pending_bytes(&key, &written));
            self.holders.remove(&(key.clone(), holder));
        }
        let (group, topic, partition) = key;
        let Some(offsets) = self.offsets.get_mut(&group) else { return };
        let before = offsets.remove(&(Arc::clone(&topic), partition));
        self.kept_bytes -= before.map_or(0, |before| offset_bytes(&group, &topic, &before.metadata));
        if offsets.is_empty() {
            self.offsets.remove(&group);
        }
    }

    fn hold_offset(&mut self, producer_id: ProducerId, key: &OffsetKey, written: Written) {
        self.kept_bytes += pending_bytes(key, &written);
        self.holders.insert((key.clone(), producer_id));
        let before = self.pending.entry(producer_id).or_default().insert(key.clone(), written);
        self.kept_bytes -= before.map_or(0, |before| pending_bytes(key, &before));
    }

    /// `member`: the one that the record is of, if of any.
    fn apply_consumer(&mut self, (id, member): (&GroupId, Option<&MemberId>), record: &OffsetsRecord, has_value: bool) {
        if has_value && !self.consumers.contains_key(id) {
            self.consumers.insert(Arc::clone(id), ConsumerGroup::default());
            self.kept_bytes += group_bytes(id);
        }
        let Some(group) = self.consumers.get_mut(id) else { return };
        let bytes = |group: &ConsumerGroup| member.map_or(0, |member| group.member_bytes(id, member));
        self.kept_bytes -= bytes(group);
        group.apply(record);
        self.kept_bytes += bytes(group);
    }
}

fn pending_bytes((group, topic, _): &OffsetKey, written: &Written) -> usize {
    offset_bytes(group, topic, written.as_ref().map_or("", |(_, value)| &value.metadata))
}

impl Decided for Recorded {
    type Record = OffsetsRecord;
    type After = ();

    fn apply(&mut self, record: &OffsetsRecord, at: Offset) {
        match record {
            OffsetsRecord::OffsetCommit { group, topic, partition, value } => {
                let key = (Arc::clone(group), Arc::clone(topic), *partition);
                match value {
                    Some(value) => self.commit_offset(key, at, value.clone()),
                    None => self.forget_offset(key),
                }
            }
            OffsetsRecord::InTransaction { producer: (producer_id, _), offset } => {
                if let OffsetsRecord::OffsetCommit { group, topic, partition, value } = &**offset {
                    let key = (Arc::clone(group), Arc::clone(topic), *partition);
                    self.hold_offset(*producer_id, &key, value.clone().map(|value| (at, value)));
                }
            }
            OffsetsRecord::TransactionEnded { producer_id, is_committed } => {
                self.end_transaction(*producer_id, *is_committed);
            }
            OffsetsRecord::GroupMetadata { group, value: Some(value) } => {
                self.classics.insert(Arc::clone(group), value.clone());
            }
            OffsetsRecord::GroupMetadata { group, value: None } => _ = self.classics.remove(group),
            OffsetsRecord::ConsumerGroupMetadata { group, value: None } => {
                let gone = self.consumers.remove(group);
                self.kept_bytes -= gone.map_or(0, |gone| group_bytes(group) + gone.members_bytes(group));
            }
            OffsetsRecord::ConsumerGroupMetadata { group, .. } => self.apply_consumer((group, None), record, true),
            OffsetsRecord::ConsumerGroupMemberMetadata { group, member, value } => {
                self.apply_consumer((group, Some(member)), record, value.is_some());
            }
            OffsetsRecord::ConsumerGroupTargetAssignmentMetadata { group, value } => {
                self.apply_consumer((group, None), record, value.is_some());
            }
            OffsetsRecord::ConsumerGroupTargetAssignmentMember { group, member, value } => {
                self.apply_consumer((group, Some(member)), record, value.is_some());
            }
            OffsetsRecord::ConsumerGroupCurrentMemberAssignment { group, member, value } => {
                self.apply_consumer((group, Some(member)), record, value.is_some());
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
