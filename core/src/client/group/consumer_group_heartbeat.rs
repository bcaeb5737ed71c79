//! ConsumerGroupHeartbeat: all that a member is, each time.

use kafka_wire::{
    ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse, consumer_group_heartbeat_request::TopicPartitions,
};
use kafka_wire_core::{StrBytes, Uuid};

use crate::{
    client::{
        ClientError,
        message::{Answer, Head},
        question::MemberBeat,
        reply::MemberTold,
    },
    effect::Frame,
    ids::*,
    sorted::SortedMap,
    time,
};

/// The first version with regular expressions.
const REGEX_FROM: i16 = 1;

pub(in crate::client) fn request(head: Head<'_>, beat: &MemberBeat) -> Result<Frame, ClientError> {
    let mut request = ConsumerGroupHeartbeatRequest::default();
    request.group_id = StrBytes::from(beat.member.group.as_str());
    request.member_id = StrBytes::from(beat.member.id.as_str());
    request.member_epoch = beat.member.epoch;
    request.instance_id = beat.member.instance.as_deref().map(StrBytes::from);
    request.server_assignor = beat.assignor.as_deref().map(StrBytes::from);
    // To say none would mean the one that it had before.
    let regex = beat.regex.as_deref().or((head.version >= REGEX_FROM).then_some(""));
    request.subscribed_topic_regex = regex.map(StrBytes::from);
    request.rebalance_timeout_ms = time::millis(beat.rebalance_timeout);
    request.subscribed_topic_names = Some(beat.topics.iter().map(|name| StrBytes::from(name.as_str())).collect());
    let mut owned: SortedMap<TopicId, Vec<PartitionIndex>> = SortedMap::new();
    for TopicPartition { topic, partition } in &beat.owned {
        owned.entry(*topic).or_default().push(*partition);
    }
    let owned = owned.into_iter().map(|(topic, partitions)| {
        let mut owned = TopicPartitions::default();
        (owned.topic_id, owned.partitions) = (Uuid::from_bytes(topic.0), partitions);
        owned
    });
    request.topic_partitions = Some(owned.collect());
    head.frame(&request)
}

pub(in crate::client) fn read(answer: &Answer) -> Result<MemberTold, ClientError> {
    let told: ConsumerGroupHeartbeatResponse = answer.decode()?;
    if let Some(error) = ClientError::from_answer(told.error_code, told.error_message.as_deref()) {
        return Err(error);
    }
    let assignment = told.assignment.map(|assignment| {
        let topics = assignment.topic_partitions.into_iter().flat_map(|told| {
            let topic = TopicId(told.topic_id.to_bytes());
            told.partitions.into_iter().map(move |partition| TopicPartition { topic, partition })
        });
        topics.collect()
    });
    let interval = time::span(told.heartbeat_interval_ms);
    Ok(MemberTold { epoch: told.member_epoch, interval, assignment })
}
