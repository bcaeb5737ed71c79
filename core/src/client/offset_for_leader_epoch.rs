//! OffsetForLeaderEpoch of one partition, asked of its leader: where a log that had records of an epoch parts from the
//! leader's (KIP-320).

use kafka_wire::{
    OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse,
    offset_for_leader_epoch_request::{OffsetForLeaderPartition, OffsetForLeaderTopic},
};
use kafka_wire_core::StrBytes;

use super::{
    ClientError,
    message::{Answer, Head},
};
use crate::{effect::Frame, ids::*};

/// Of a client that is no replica.
const CONSUMER: i32 = -1;

pub(super) fn request(
    head: Head<'_>,
    (topic, partition): (&str, PartitionIndex),
    epoch: LeaderEpoch,
    leader_epoch: LeaderEpoch,
) -> Result<Frame, ClientError> {
    let mut asked = OffsetForLeaderPartition::default();
    (asked.partition, asked.leader_epoch, asked.current_leader_epoch) = (partition, epoch, leader_epoch);
    let mut asked_topic = OffsetForLeaderTopic::default();
    (asked_topic.topic, asked_topic.partitions) = (StrBytes::from(topic), vec![asked]);
    let mut request = OffsetForLeaderEpochRequest::default();
    if head.version >= 3 {
        request.replica_id = CONSUMER;
    }
    request.topics = vec![asked_topic];
    head.frame(&request)
}

/// `None`: the leader knows of no epoch so early.
pub(super) fn read(
    answer: &Answer,
    (topic, partition): (&str, PartitionIndex),
) -> Result<Option<(LeaderEpoch, Offset)>, ClientError> {
    let told: OffsetForLeaderEpochResponse = answer.decode()?;
    let [found] = told.topics.as_slice() else { return Err(answer.bad()) };
    let [end] = found.partitions.as_slice() else { return Err(answer.bad()) };
    if *found.topic != *topic || end.partition != partition {
        return Err(answer.bad());
    }
    match ClientError::from_answer(end.error_code, None) {
        Some(error) => Err(error),
        None => Ok((end.end_offset >= 0 && end.leader_epoch >= 0).then_some((end.leader_epoch, end.end_offset))),
    }
}
