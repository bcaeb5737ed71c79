//! Up to where groups have read: committed, kept for as long as somebody may ask, and let go (`OffsetMetadataManager`).

use std::{sync::Arc, time::Duration};

use super::{Coordinator, Decision, Due, GroupId, Room, group::classic::Classic};
use crate::{
    error::ErrorCode,
    ids::*,
    record::internal::{OffsetsRecord, offsets::OffsetCommitValue},
    sorted::SortedSet,
    time::{self, Now, Timestamp},
};

/// Of the records of one commit, metadata aside: each repeats the group's id, which the request has once (P3).
const COMMIT_BYTES_MAX: u64 = 8 * 1024 * 1024;
/// About what an offset's record takes beside its texts.
const OFFSET_BYTES: usize = 64;

/// What an OffsetCommit says beside its offsets.
#[derive(Clone, Copy, Debug)]
pub struct Committing<'a> {
    pub request: RequestId,
    pub member: &'a str,
    pub instance: Option<&'a str>,
    /// -1: of somebody who is in no group.
    pub generation: i32,
    /// How long they are to be kept, where the client says so itself.
    pub retention: Option<Duration>,
    /// In whose transaction: then the offsets count once that is committed.
    pub producer: Option<(ProducerId, ProducerEpoch)>,
    /// The version knows the consumer protocol: it tells a group that is missing, and a stale epoch, from a generation that is over.
    pub is_new: bool,
}

/// An offset as a client commits it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CommittedOffset {
    pub topic: Arc<str>,
    pub topic_id: TopicId,
    pub partition: PartitionIndex,
    pub offset: Offset,
    pub leader_epoch: LeaderEpoch,
    pub metadata: Arc<str>,
}

impl Coordinator {
    /// OffsetCommit: what became of each offset. The request is told `Stored` where one was taken.
    ///
    /// # Errors
    /// Of all: G5, G6, `UnknownMemberId`, `FencedInstanceId`, `IllegalGeneration`, `RebalanceInProgress`, `GroupIdNotFound`;
    /// `GroupMaxSizeReached` where there is no room for another group; `InvalidCommitOffsetSize`.
    pub fn commit(
        &mut self,
        now: Now,
        id: &GroupId,
        committing: Committing<'_>,
        offsets: Vec<CommittedOffset>,
        room: Room,
    ) -> Result<Vec<Result<(), ErrorCode>>, ErrorCode> {
        let Committing { request, member, instance, generation, producer, .. } = committing;
        let bytes = offsets.iter().map(|committed| (id.len() + committed.topic.len() + OFFSET_BYTES) as u64);
        if bytes.sum::<u64>() > COMMIT_BYTES_MAX || !self.has_room_to_commit(room, id, &offsets, producer.is_some()) {
            return Err(ErrorCode::InvalidCommitOffsetSize);
        }
        if !self.classics.contains_key(id) && !self.sessions.contains_key(id) {
            match generation {
                0.. if committing.is_new => return Err(ErrorCode::GroupIdNotFound),
                0.. => return Err(ErrorCode::IllegalGeneration),
                _ if !self.has_room_for_group() => return Err(ErrorCode::GroupMaxSizeReached),
                _ => {
                    self.classics.insert(Arc::clone(id), Classic::new(now));
                    self.weigh_classic(id);
                }
            }
        }
        let checked = self
            .hear_classic(id, |group| group.check_commit(now, member, instance, generation))
            .unwrap_or_else(|| self.check_commit(id, committing, &offsets));
        let is_of_nobody = generation < 0 && member.is_empty() && instance.is_none();
        match checked {
            // Whoever sends offsets with a transaction need not be in the group, nor wait for it to be whole.
            Err(_) if producer.is_some() && is_of_nobody => {}
            Err(ErrorCode::RebalanceInProgress) if producer.is_some() => {}
            Err(ErrorCode::StaleMemberEpoch) if !committing.is_new => return Err(ErrorCode::IllegalGeneration),
            checked => checked?,
        }
        let expire = committing.retention.map(|kept| Timestamp(now.wall.0.saturating_add(time::long_millis(kept))));
        let (mut records, mut results) = (Vec::new(), Vec::new());
        for committed in offsets {
            // As Java counts a text.
            if committed.metadata.encode_utf16().count() > self.options.metadata_bytes_max as usize {
                results.push(Err(ErrorCode::OffsetMetadataTooLarge));
                continue;
            }
            let CommittedOffset { topic, topic_id, partition, offset, leader_epoch, metadata } = committed;
            let (commit_timestamp, expire_timestamp) = (now.wall, expire);
            // The version of the record that has a time to expire has no id.
            let topic_id = if expire.is_some() { TopicId::ZERO } else { topic_id };
            let value =
                OffsetCommitValue { offset, leader_epoch, metadata, commit_timestamp, expire_timestamp, topic_id };
            let group = Arc::clone(id);
            let record = OffsetsRecord::OffsetCommit { group, topic, partition, value: Some(value) };
            records.push(match producer {
                Some(producer) => OffsetsRecord::InTransaction { producer, offset: Box::new(record) },
                None => record,
            });
            results.push(Ok(()));
        }
        if !records.is_empty() {
            self.decisions.push(Decision::new(records, Due::Asked(request)));
        }
        Ok(results)
    }

    /// OffsetDelete: what became of each. The request is told `Stored` where one was there.
    ///
    /// # Errors
    /// Of all: `GroupIdNotFound`; `NonEmptyGroup` of members that are no consumers.
    pub fn delete_offsets(
        &mut self,
        request: RequestId,
        id: &GroupId,
        partitions: &[(Arc<str>, PartitionIndex)],
    ) -> Result<Vec<Result<(), ErrorCode>>, ErrorCode> {
        let consumers = self.recorded().consumers().get(id);
        let classic = self.classics.get(id);
        match classic {
            None if consumers.is_none() => return Err(ErrorCode::GroupIdNotFound),
            Some(group) if !group.is_empty() && !group.has_consumers() => return Err(ErrorCode::NonEmptyGroup),
            _ => {}
        }
        let unread = self.unread(id, partitions.iter().map(|(topic, _)| &**topic).collect());
        let result = |(topic, _): &(Arc<str>, _)| match unread.contains(&**topic) {
            true => Ok(()),
            false => Err(ErrorCode::GroupSubscribedToTopic),
        };
        let results = partitions.iter().map(result).collect();
        let asked: SortedSet<(Arc<str>, PartitionIndex)> =
            partitions.iter().filter(|named| result(named).is_ok()).cloned().collect();
        let records = self.forgotten_offsets(id, |partition| asked.contains(partition));
        if !records.is_empty() {
            self.decisions.push(Decision::new(records, Due::Asked(request)));
        }
        Ok(results)
    }

    /// They are gone, and what was read of them with them. P2: groups are not looked through for each.
    pub fn on_topics_deleted(&mut self, topics: &SortedSet<&str>) {
        let recorded = self.recorded();
        let groups: SortedSet<&GroupId> = recorded.offsets().keys().chain(recorded.pending_groups()).collect();
        let records: Vec<_> =
            groups.iter().flat_map(|id| self.forgotten_offsets(id, |(of, _)| topics.contains(&**of))).collect();
        if !records.is_empty() {
            self.decisions.push(Decision::new(records, Due::Nobody));
        }
    }

    /// Offsets that nobody will ask for go, and groups that have neither members nor offsets (G7).
    pub(super) fn expire_offsets(&mut self, now: Now) {
        let (mut records, mut forgotten) = (Vec::new(), Vec::new());
        for id in self.classics.keys().chain(self.sessions.keys()) {
            let before = records.len();
            let kept = self.recorded().offsets().get(id).into_iter().flat_map(|offsets| offsets.keys());
            let unread =
                self.unread(id, kept.filter(|of| self.is_old(now, id, of)).map(|(topic, _)| &**topic).collect());
            records.extend(self.forgotten_offsets(id, |of| unread.contains(&*of.0) && self.is_old(now, id, of)));
            let offsets = self.recorded().offsets().get(id).map_or(0, |offsets| offsets.len());
            let is_empty = match self.classics.get(id) {
                Some(group) => group.is_empty(),
                None => self.recorded().consumers().get(id).is_none_or(|group| group.members.is_empty()),
            };
            let is_pending = self.recorded().pending_of(id).next().is_some();
            if is_empty && !is_pending && records.len() - before == offsets {
                forgotten.push(Arc::clone(id));
            }
        }
        forgotten.iter().for_each(|id| self.forget(id, &mut records));
        if !records.is_empty() {
            self.decisions.push(Decision::new(records, Due::Nobody));
        }
    }

    /// Those of `topics` that no member subscribes to. P2: members are not looked through for each partition.
    fn unread<'a>(&self, id: &GroupId, mut topics: SortedSet<&'a str>) -> SortedSet<&'a str> {
        if let Some(classic) = self.classics.get(id) {
            topics.retain(|topic| !classic.is_subscribed_to(topic));
        } else if let Some(consumers) = self.recorded().consumers().get(id) {
            consumers.remove_subscribed(&mut topics);
        }
        topics
    }

    fn is_old(&self, now: Now, id: &GroupId, key @ (topic, partition): &(Arc<str>, PartitionIndex)) -> bool {
        let value = self.recorded().offsets().get(id).and_then(|offsets| offsets.get(key));
        // What an open transaction is about to commit is in use.
        let Some(value) = value.filter(|_| !self.recorded().is_pending(id, topic, *partition)) else { return false };
        let since = match self.classics.get(id) {
            Some(group) => group.idle_since(value.commit_timestamp),
            None => Some(value.commit_timestamp),
        };
        let Some(since) = since else { return false };
        match value.expire_timestamp {
            Some(expire) => expire <= now.wall,
            None => now.wall.0.saturating_sub(since.0) >= time::long_millis(self.options.retention),
        }
    }

    /// Records that forget some of a group's offsets, with those that open transactions would commit.
    pub(super) fn forgotten_offsets(
        &self,
        id: &GroupId,
        is_forgotten: impl Fn(&(Arc<str>, PartitionIndex)) -> bool,
    ) -> Vec<OffsetsRecord> {
        let committed = self.recorded().offsets().get(id).into_iter().flat_map(|offsets| offsets.keys()).cloned();
        let all = committed.chain(self.recorded().pending_of(id));
        let forgotten: SortedSet<(Arc<str>, PartitionIndex)> = all.filter(is_forgotten).collect();
        let tombstone = |(topic, partition): &(Arc<str>, PartitionIndex)| {
            let (group, topic) = (Arc::clone(id), Arc::clone(topic));
            OffsetsRecord::OffsetCommit { group, topic, partition: *partition, value: None }
        };
        forgotten.iter().map(tombstone).collect()
    }
}
