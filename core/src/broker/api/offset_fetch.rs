//! OffsetFetch (key 9, versions 1–10)
//!
//! Behaviour
//! - Tells up to where groups have read, of the partitions that are named or of all where none are. What is not committed is
//!   not told.
//! - An offset that nobody committed is -1 and no error, of a group that is not there too: clients begin then where they like.
//! - An offset that was committed for an earlier topic of the same name is not told, unless it came with a retention time.
//! - Topics whose ids are not known come last.
//! - Who wants stable offsets is told UNSTABLE_OFFSET_COMMIT of one that an open transaction may change, and asks again.
//!
//! Versions
//! - 2 all partitions, top-level error · 5 leader epoch · 6 flexible · 7 stable offsets · 8 several groups
//! - 9 members of the consumer protocol · 10 topic ids
//!
//! Differs from Kafka
//! - Who wants stable offsets does not wait for a commit that is not yet answered, and is told the offset before it; Kafka waits.
//! - A new coordinator is COORDINATOR_LOAD_IN_PROGRESS until all of its log is committed, which with too few in-sync replicas is
//!   until more are back; Kafka's answers meanwhile, with offsets that may be old.
//! - Of what a request names again, eight repeats are answered and the others left out; Kafka answers all.

use std::sync::Arc;

use kafka_wire::{
    OffsetFetchRequest, OffsetFetchResponse,
    offset_fetch_request::{OffsetFetchRequestGroup, OffsetFetchRequestTopics},
    offset_fetch_response::{
        OffsetFetchResponseGroup, OffsetFetchResponsePartition, OffsetFetchResponsePartitions,
        OffsetFetchResponseTopic, OffsetFetchResponseTopics,
    },
};
use kafka_wire_core::{StrBytes, Uuid};

use super::{Ask, Handled, Named};
use crate::{
    broker::{Topics, groups::Groups},
    coordinator::{GroupId, Offsets, Recorded},
    error::ErrorCode,
    ids::*,
    record::internal::offsets::OffsetCommitValue,
    turn::Turn,
};

/// The first versions with an error for all, with several groups, and with ids for topics.
const ERROR_FROM: i16 = 2;
const GROUPS_FROM: i16 = 8;
const IDS_FROM: i16 = 10;

impl Groups {
    pub(in crate::broker) fn on_offset_fetch(
        &mut self,
        turn: &mut Turn<'_>,
        topics: &Topics,
        ask: Ask,
        request: OffsetFetchRequest,
    ) -> Handled {
        let mut response = OffsetFetchResponse::default();
        if ask.version >= GROUPS_FROM {
            let is_stable = request.require_stable;
            let mut named = Named::with_repeats();
            let asked = request.groups.into_iter().filter(|group| named.takes(&group.group_id));
            response.groups = asked.map(|group| self.fetched(turn, topics, ask, (group, is_stable))).collect();
            return ask.reply(&response);
        }
        let mut group = OffsetFetchRequestGroup::default();
        group.group_id = request.group_id;
        group.topics = request.topics.map(|topics| {
            let asked = topics.into_iter().map(|topic| {
                let mut asked = OffsetFetchRequestTopics::default();
                (asked.name, asked.partition_indexes) = (topic.name, topic.partition_indexes);
                asked
            });
            asked.collect()
        });
        let told = self.fetched(turn, topics, ask, (group, request.require_stable));
        response.error_code = if ask.version >= ERROR_FROM { told.error_code } else { 0 };
        response.topics = told.topics.into_iter().map(|topic| of_old(topic, told.error_code)).collect();
        ask.reply(&response)
    }

    fn fetched(
        &mut self,
        turn: &mut Turn<'_>,
        topics: &Topics,
        ask: Ask,
        (mut group, is_stable): (OffsetFetchRequestGroup, bool),
    ) -> OffsetFetchResponseGroup {
        let mut named = Named::with_repeats();
        for asked in group.topics.iter_mut().flatten() {
            let mut takes = named.partitions_of((&asked.name, asked.topic_id));
            asked.partition_indexes.retain(|index| takes(*index));
        }
        let mut told = OffsetFetchResponseGroup::default();
        told.group_id = group.group_id.clone();
        let coordinator = match self.coordinator(topics, &group.group_id) {
            Ok(coordinator) => coordinator,
            Err(error) => {
                told.error_code = ask.refuse(turn, error);
                if ask.version < ERROR_FROM {
                    told.topics = group.topics.iter().flatten().map(|asked| told_topic(asked, |_| None)).collect();
                }
                return told;
            }
        };
        if let Some(member) = group.member_id.as_deref().filter(|_| group.member_epoch >= 0)
            && coordinator.committed().consumers().contains_key(&*group.group_id)
            && let Err(error) = coordinator.check_epoch(&Arc::from(&*group.group_id), member, group.member_epoch)
        {
            told.error_code = ask.refuse(turn, error);
            return told;
        }
        let offsets = coordinator.committed().offsets().get(&*group.group_id);
        told.topics = match &group.topics {
            None => offsets.map_or_default(|offsets| all(topics, ask, offsets)),
            Some(asked) => asked.iter().map(|asked| one(turn, topics, ask, (asked, offsets))).collect(),
        };
        let is_unknown = |told: &OffsetFetchResponseTopics| {
            told.partitions.first().is_some_and(|row| row.error_code == ErrorCode::UnknownTopicId.code())
        };
        let unknown: Vec<_> = told.topics.extract_if(.., |told| is_unknown(told)).collect();
        told.topics.extend(unknown);
        if is_stable {
            let (recorded, id) = (coordinator.committed(), Arc::from(&*group.group_id));
            told.topics.iter_mut().for_each(|told| withhold_pending(turn, topics, ask, told, (recorded, &id)));
        }
        told
    }
}

/// T6: an open transaction may change them.
fn withhold_pending(
    turn: &mut Turn<'_>,
    topics: &Topics,
    ask: Ask,
    told: &mut OffsetFetchResponseTopics,
    (recorded, group): (&Recorded, &GroupId),
) {
    let found = topics.find(&told.name, TopicId(told.topic_id.to_bytes())).map(|topic| topic.name.as_str());
    let topic: Arc<str> = Arc::from(found.unwrap_or(&told.name));
    for row in told.partitions.iter_mut().filter(|row| row.error_code == 0) {
        if recorded.is_pending(group, &topic, row.partition_index) {
            *row = self::row(row.partition_index, None);
            row.error_code = ask.refuse(turn, ErrorCode::UnstableOffsetCommit);
        }
    }
}

/// Every offset that the group has. Of a topic that is gone there is no id to tell.
fn all(topics: &Topics, ask: Ask, offsets: &Offsets) -> Vec<OffsetFetchResponseTopics> {
    let mut told: Vec<OffsetFetchResponseTopics> = Vec::new();
    for ((topic, partition), value) in offsets {
        let id = topics.find(topic, TopicId::ZERO).map_or(Uuid::ZERO, |topic| Uuid::from_bytes(topic.id.0));
        if ask.version >= IDS_FROM && id.is_zero() || !value.is_of(TopicId(id.to_bytes())) {
            continue;
        }
        let row = row(*partition, Some(value));
        match told.last_mut() {
            Some(last) if *last.name == **topic => last.partitions.push(row),
            _ => {
                let mut next = OffsetFetchResponseTopics::default();
                (next.name, next.topic_id, next.partitions) = (StrBytes::from(&**topic), id, vec![row]);
                told.push(next);
            }
        }
    }
    if ask.version >= IDS_FROM {
        told.iter_mut().for_each(|topic| topic.name = StrBytes::default());
    }
    told
}

fn one(
    turn: &mut Turn<'_>,
    topics: &Topics,
    ask: Ask,
    (asked, offsets): (&OffsetFetchRequestTopics, Option<&Offsets>),
) -> OffsetFetchResponseTopics {
    let (name, id): (Arc<str>, _) = match topics.find(&asked.name, TopicId(asked.topic_id.to_bytes())) {
        Ok(topic) => (topic.name.as_str().into(), topic.id),
        // A name is looked for whether its topic is there or not.
        Err(_) if asked.topic_id.is_zero() => (Arc::from(&*asked.name), TopicId::ZERO),
        Err(error) => {
            let error = ask.refuse(turn, error);
            let mut told = told_topic(asked, |_| None);
            told.partitions.iter_mut().for_each(|row| row.error_code = error);
            return told;
        }
    };
    // Its coordinator may have been reading its log, or down, when the one before was deleted.
    told_topic(asked, |partition| offsets?.get(&(Arc::clone(&name), partition)).filter(|value| value.is_of(id)))
}

fn told_topic<'a>(
    asked: &OffsetFetchRequestTopics,
    offset: impl Fn(PartitionIndex) -> Option<&'a OffsetCommitValue>,
) -> OffsetFetchResponseTopics {
    let mut told = OffsetFetchResponseTopics::default();
    (told.name, told.topic_id) = (asked.name.clone(), asked.topic_id);
    told.partitions = asked.partition_indexes.iter().map(|partition| row(*partition, offset(*partition))).collect();
    told
}

fn row(partition: PartitionIndex, value: Option<&OffsetCommitValue>) -> OffsetFetchResponsePartitions {
    let mut row = OffsetFetchResponsePartitions::default();
    row.partition_index = partition;
    row.committed_offset = value.map_or(-1, |value| value.offset);
    row.committed_leader_epoch = value.map_or(-1, |value| value.leader_epoch);
    row.metadata = Some(value.map_or_else(StrBytes::default, |value| StrBytes::from(&*value.metadata)));
    row
}

/// As versions tell it that know one group. The first of them has nowhere else to tell the error of all.
fn of_old(topic: OffsetFetchResponseTopics, error: i16) -> OffsetFetchResponseTopic {
    let mut told = OffsetFetchResponseTopic::default();
    told.name = topic.name;
    let rows = topic.partitions.into_iter().map(|partition| {
        let mut row = OffsetFetchResponsePartition::default();
        row.partition_index = partition.partition_index;
        row.committed_offset = partition.committed_offset;
        row.committed_leader_epoch = partition.committed_leader_epoch;
        row.metadata = partition.metadata;
        row.error_code = if partition.error_code == 0 { error } else { partition.error_code };
        row
    });
    told.partitions = rows.collect();
    told
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{broker::tests::TestBroker, time::Timestamp, wire::Api};

    #[test]
    fn an_offset_of_an_earlier_topic_of_the_name_is_not_told() {
        let mut broker = TestBroker::new();
        let now = broker.with_topic("t", 3, &[]);
        let value = |topic_id| OffsetCommitValue {
            offset: 5,
            leader_epoch: -1,
            metadata: "".into(),
            commit_timestamp: Timestamp(0),
            expire_timestamp: None,
            topic_id,
        };
        let ids = [now, TopicId([9; 16]), TopicId::ZERO];
        let offsets: Offsets = (0..).zip(ids).map(|(index, id)| (("t".into(), index), value(id))).collect();
        let mut asked = OffsetFetchRequestTopics::default();
        (asked.name, asked.partition_indexes) = ("t".into(), vec![0, 1, 2]);
        broker.ask((Api::OffsetFetch, 8), &OffsetFetchRequest::default(), |topics, turn, ask, _| {
            let told = |topic: &OffsetFetchResponseTopics| -> Vec<_> {
                topic.partitions.iter().map(|row| (row.partition_index, row.committed_offset)).collect()
            };
            assert_eq!(told(&one(turn, topics, ask, (&asked, Some(&offsets)))), [(0, 5), (1, -1), (2, 5)]);
            assert_eq!(told(&all(topics, ask, &offsets)[0]), [(0, 5), (2, 5)]);
            Handled::Silent
        });
    }
}
