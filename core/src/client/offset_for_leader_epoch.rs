//! OffsetForLeaderEpoch, asked of the partitions' leader: where a log that had records of an epoch parts from the leader's
//! (KIP-320).

use kafka_wire::{
    OffsetForLeaderEpochRequest, OffsetForLeaderEpochResponse,
    offset_for_leader_epoch_request::{OffsetForLeaderPartition, OffsetForLeaderTopic},
};
use kafka_wire_core::StrBytes;

use super::{
    ClientError,
    led::{Untold, by_topic},
    message::{Answer, Head},
    question::Led,
    reply::{Each, EpochEnd},
};
use crate::{effect::Frame, ids::*};

/// Of a client that is no replica.
const CONSUMER: i32 = -1;

pub(super) fn request(head: Head<'_>, all: &[Led<LeaderEpoch>]) -> Result<Frame, ClientError> {
    let mut request = OffsetForLeaderEpochRequest::default();
    if head.version >= 3 {
        request.replica_id = CONSUMER;
    }
    for (name, partitions) in by_topic(all) {
        let mut topic = OffsetForLeaderTopic::default();
        topic.topic = StrBytes::from(name);
        for led in partitions {
            let mut partition = OffsetForLeaderPartition::default();
            partition.partition = led.of.partition;
            (partition.leader_epoch, partition.current_leader_epoch) = (led.asked, led.leader_epoch);
            topic.partitions.push(partition);
        }
        request.topics.push(topic);
    }
    head.frame(&request)
}

pub(super) fn read(answer: &Answer, asked: &[Led<LeaderEpoch>]) -> Result<Each<EpochEnd>, ClientError> {
    let told: OffsetForLeaderEpochResponse = answer.decode()?;
    let (mut untold, mut each) = (Untold::of(answer, asked), Vec::new());
    for topic in &told.topics {
        for told in &topic.partitions {
            let end = (told.end_offset >= 0 && told.leader_epoch >= 0).then_some((told.leader_epoch, told.end_offset));
            let end = ClientError::from_answer(told.error_code, None).map_or(Ok(end), Err);
            each.push((untold.take(&topic.topic, told.partition)?, end));
        }
    }
    untold.end().map(|()| each)
}
