//! ListOffsets, asked of the partitions' leader.

use std::time::Duration;

use kafka_wire::{
    ListOffsetsRequest, ListOffsetsResponse,
    list_offsets_request::{ListOffsetsPartition, ListOffsetsTopic},
};
use kafka_wire_core::StrBytes;

use super::{
    ClientError,
    led::{Untold, by_topic},
    message::{Answer, Head},
    question::{Led, OffsetAt},
    reply::{Each, FoundOffset},
};
use crate::{
    config::consumer::IsolationLevel,
    effect::Frame,
    time::{self, Timestamp},
};

/// A request has one isolation level: where one partition is asked for `LastStable`, none is searched beyond that.
pub(super) fn request(head: Head<'_>, all: &[Led<OffsetAt>], timeout: Duration) -> Result<Frame, ClientError> {
    let mut request = ListOffsetsRequest::default();
    for (name, partitions) in by_topic(all) {
        let mut topic = ListOffsetsTopic::default();
        topic.name = StrBytes::from(name);
        for led in partitions {
            let mut partition = ListOffsetsPartition::default();
            (partition.partition_index, partition.timestamp) = (led.of.partition, timestamp(head, led.asked)?);
            if head.version >= 4 {
                partition.current_leader_epoch = led.leader_epoch;
            }
            topic.partitions.push(partition);
        }
        request.topics.push(topic);
    }
    request.replica_id = -1;
    let is_committed = all.iter().any(|led| led.asked == OffsetAt::LastStable);
    request.isolation_level =
        if is_committed { IsolationLevel::ReadCommitted } else { IsolationLevel::ReadUncommitted } as i8;
    if head.version >= 10 {
        request.timeout_ms = time::millis(timeout);
    }
    head.frame(&request)
}

fn timestamp(head: Head<'_>, at: OffsetAt) -> Result<i64, ClientError> {
    match at {
        OffsetAt::Latest | OffsetAt::LastStable => Ok(-1),
        OffsetAt::Earliest => Ok(-2),
        // KIP-734.
        OffsetAt::MaxTimestamp if head.version < 7 => Err(ClientError::Unsupported(head.api)),
        OffsetAt::MaxTimestamp => Ok(-3),
        OffsetAt::Time(Timestamp(..0)) => Err(ClientError::Invalid("a time before 1970 is none that a record has")),
        OffsetAt::Time(Timestamp(time)) => Ok(time),
    }
}

pub(super) fn read(answer: &Answer, asked: &[Led<OffsetAt>]) -> Result<Each<Option<FoundOffset>>, ClientError> {
    let told: ListOffsetsResponse = answer.decode()?;
    let (mut untold, mut each) = (Untold::of(answer, asked), Vec::new());
    for topic in &told.topics {
        for partition in &topic.partitions {
            let found = (partition.offset >= 0).then_some(FoundOffset {
                offset: partition.offset,
                timestamp: (partition.timestamp >= 0).then_some(Timestamp(partition.timestamp)),
                leader_epoch: (partition.leader_epoch >= 0).then_some(partition.leader_epoch),
            });
            let found = ClientError::from_answer(partition.error_code, None).map_or(Ok(found), Err);
            each.push((untold.take(&topic.name, partition.partition_index)?, found));
        }
    }
    untold.end().map(|()| each)
}
