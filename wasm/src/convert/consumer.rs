//! What the page's consumers ask, and are told.

use std::time::Duration;

use ottla_core::{
    client::{
        Question,
        consumer::{
            ConsumerRecord, NamedPartition, Polled, Position, SeekTo, Subscription,
            machine::{Asked, ConsumerReply},
        },
        question::{GroupMember, PartitionOffset},
    },
    ids::{LeaderEpoch, Offset, PartitionIndex},
};
use ottla_js::{
    error::Refusal,
    value::{from_js, to_js},
};
use serde::{Deserialize, Serialize};
use wasm_bindgen::JsValue;

use super::reply::{JsRecord, js_record};

#[derive(Clone, Debug, Serialize, Deserialize)]
struct JsPartition {
    topic: String,
    partition: PartitionIndex,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
enum JsAsked {
    Subscribe { topics: Vec<String> },
    Assign { partitions: Vec<JsPartition> },
    Poll { within_ms: u32 },
    Seek { places: Vec<JsPlace> },
    Pause { partitions: Vec<JsPartition> },
    Resume { partitions: Vec<JsPartition> },
    Assignment {},
    GroupMetadata {},
    Commit { offsets: Option<Vec<JsOffset>> },
    Committed { partitions: Vec<JsPartition> },
    Close { within_ms: u32 },
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct JsPlace {
    of: JsPartition,
    to: JsSeekTo,
    leader_epoch: Option<LeaderEpoch>,
}

impl From<JsPlace> for (NamedPartition, SeekTo) {
    fn from(JsPlace { of, to, leader_epoch: epoch }: JsPlace) -> Self {
        let to = match to {
            JsSeekTo::Offset(offset) => SeekTo::Position(Position { offset, epoch }),
            JsSeekTo::Beginning => SeekTo::Beginning,
            JsSeekTo::End => SeekTo::End,
        };
        (of.into(), to)
    }
}

#[derive(Deserialize)]
#[serde(rename_all = "lowercase")]
enum JsSeekTo {
    Offset(Offset),
    Beginning,
    End,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct JsOffset {
    topic: String,
    partition: PartitionIndex,
    offset: Offset,
    #[serde(default)]
    metadata: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    leader_epoch: Option<LeaderEpoch>,
}

#[derive(Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct JsGroupMetadata {
    group_id: String,
    member_id: String,
    generation_id: i32,
    group_instance_id: Option<String>,
}

/// What a producer is asked on behalf of a consumer.
pub fn send_offsets(offsets: JsValue, group: JsValue) -> Result<Question, Refusal> {
    let JsGroupMetadata { group_id: group, member_id: id, generation_id: epoch, group_instance_id: instance } =
        from_js(group)?;
    let offsets = from_js::<Vec<JsOffset>>(offsets)?.into_iter().map(Into::into).collect();
    Ok(Question::SendOffsetsToTransaction { member: GroupMember { group, id, epoch, instance }, offsets })
}

pub fn asked(what: JsValue) -> Result<Asked, Refusal> {
    let all = |partitions: Vec<JsPartition>| partitions.into_iter().map(NamedPartition::from).collect::<Vec<_>>();
    let millis = |millis: u32| Duration::from_millis(u64::from(millis));
    Ok(match from_js(what)? {
        JsAsked::Subscribe { topics } => {
            Asked::Subscribe(Subscription::Topics(topics.into_iter().map(Into::into).collect()))
        }
        JsAsked::Assign { partitions } => Asked::Assign(all(partitions)),
        JsAsked::Poll { within_ms } => Asked::Poll { within: millis(within_ms) },
        JsAsked::Seek { places } => Asked::Seek(places.into_iter().map(Into::into).collect()),
        JsAsked::Pause { partitions } => Asked::Pause(all(partitions)),
        JsAsked::Resume { partitions } => Asked::Resume(all(partitions)),
        JsAsked::Assignment {} => Asked::Assignment,
        JsAsked::GroupMetadata {} => Asked::GroupMetadata,
        JsAsked::Commit { offsets } => Asked::Commit(offsets.map(|all| all.into_iter().map(Into::into).collect())),
        JsAsked::Committed { partitions } => Asked::Committed(all(partitions)),
        JsAsked::Close { within_ms } => Asked::Close { within: millis(within_ms) },
    })
}

impl From<JsPartition> for NamedPartition {
    fn from(partition: JsPartition) -> Self {
        Self::new(&partition.topic, partition.partition)
    }
}

impl From<&NamedPartition> for JsPartition {
    fn from(of: &NamedPartition) -> Self {
        Self { topic: of.topic.to_string(), partition: of.partition }
    }
}

impl From<JsOffset> for PartitionOffset {
    fn from(offset: JsOffset) -> Self {
        let JsOffset { topic, partition, offset, metadata, leader_epoch } = offset;
        Self { metadata, leader_epoch, ..Self::new(topic, partition, offset) }
    }
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
enum JsPolled {
    Records(Vec<JsConsumerRecord>),
    Revoked(Vec<JsPartition>),
    Assigned(Vec<JsPartition>),
    Lost(Vec<JsPartition>),
}

#[derive(Serialize)]
struct JsConsumerRecord {
    topic: String,
    partition: PartitionIndex,
    message: JsRecord,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct JsAssigned {
    topic: String,
    partition: PartitionIndex,
    position: Option<Offset>,
    lag: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    leader_epoch: Option<LeaderEpoch>,
}

pub fn told(reply: ConsumerReply) -> JsValue {
    match reply {
        ConsumerReply::Done => JsValue::UNDEFINED,
        ConsumerReply::Polled(polled) => to_js(&js_polled(polled)),
        ConsumerReply::Assignment(all) => {
            let assigned = |(of, position, lag): (NamedPartition, Option<Position>, _)| {
                let leader_epoch = position.and_then(|position| position.epoch);
                let position = position.map(|position| position.offset);
                JsAssigned { topic: of.topic.to_string(), partition: of.partition, position, lag, leader_epoch }
            };
            to_js(&all.into_iter().map(assigned).collect::<Vec<_>>())
        }
        ConsumerReply::GroupMetadata(GroupMember { group, id, epoch, instance }) => to_js(&JsGroupMetadata {
            group_id: group,
            member_id: id,
            generation_id: epoch,
            group_instance_id: instance,
        }),
        ConsumerReply::Committed(offsets) => {
            let offset = |offset: PartitionOffset| {
                let PartitionOffset { topic, partition, offset, metadata, leader_epoch, .. } = offset;
                JsOffset { topic, partition, offset, metadata, leader_epoch }
            };
            to_js(&offsets.into_iter().map(offset).collect::<Vec<_>>())
        }
        // Nobody in a page asks for these: a position is in the assignment, and offsets are the cluster's to tell.
        ConsumerReply::Position(_) | ConsumerReply::Offsets(_) => JsValue::UNDEFINED,
    }
}

fn js_polled(polled: Polled) -> JsPolled {
    let all = |partitions: Vec<NamedPartition>| partitions.iter().map(JsPartition::from).collect();
    match polled {
        Polled::Records(records) => {
            let record = |ConsumerRecord { topic, partition, record, leader_epoch }: ConsumerRecord| JsConsumerRecord {
                topic: topic.to_string(),
                partition,
                message: js_record(&record, leader_epoch),
            };
            JsPolled::Records(records.into_iter().map(record).collect())
        }
        Polled::Revoked(partitions) => JsPolled::Revoked(all(partitions)),
        Polled::Assigned(partitions) => JsPolled::Assigned(all(partitions)),
        Polled::Lost(partitions) => JsPolled::Lost(all(partitions)),
    }
}
