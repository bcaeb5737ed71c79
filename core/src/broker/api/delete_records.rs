//! DeleteRecords (key 21, versions 0–2)
//!
//! Behaviour
//! - Of a partition that is named twice the last one counts.
//! - Each partition's log begins at the asked offset from here on, or at its high watermark (-1); whole segments below it
//!   go. Above the high watermark, or below -1, it is OFFSET_OUT_OF_RANGE; below the log's start nothing happens.
//! - A topic that is compacted, and deletes nothing by retention, keeps its records: POLICY_VIOLATION.
//! - The answer tells where each log begins, and waits in `wait/delete_records` until that is durable and so on every live
//!   replica, no longer than the client's timeout. A timeout of 0 waits for no replica: where none is behind, storage has its time.
//!
//! Versions
//! - 2 flexible
//!
//! Differs from Kafka
//! - Kafka writes the new start down within a minute: a crash may bring deleted records back there.
//! - Where storage is slower than the timeout, what is moved is REQUEST_TIMED_OUT, and moved all the same.
//! - A replica that is out of sync and whose disk is full is not waited for. In Kafka its broker would be down.

use kafka_wire::{
    DeleteRecordsRequest, DeleteRecordsResponse,
    delete_records_request::DeleteRecordsTopic,
    delete_records_response::{DeleteRecordsPartitionResult, DeleteRecordsTopicResult},
};
use kafka_wire_core::StrBytes;

use super::{Ask, Handled};
use crate::{
    broker::wait::STORAGE_PATIENCE,
    broker::{
        Topics,
        wait::delete_records::{DeleteRecordsWaits, Deletion, MovedStart},
    },
    error::ErrorCode,
    ids::*,
    replica::Partition,
    sorted::SortedMap,
    time,
    turn::Turn,
};

impl Topics {
    pub(in crate::broker) fn on_delete_records(
        &mut self,
        turn: &mut Turn<'_>,
        ask: Ask,
        request: DeleteRecordsRequest,
        waits: &mut DeleteRecordsWaits,
    ) -> Handled {
        let mut response = DeleteRecordsResponse::default();
        let (mut moved, mut is_replica_behind) = (Vec::new(), false);
        for (topic, partitions) in by_partition(&request.topics) {
            let mut told = DeleteRecordsTopicResult::default();
            told.name = topic.clone();
            let name = topic.as_str();
            for (partition, before) in partitions {
                let mut row = DeleteRecordsPartitionResult::default();
                row.partition_index = partition;
                match self.delete_asked_records(turn, name, partition, before) {
                    Ok((id, start)) => {
                        row.low_watermark = start;
                        let low = self.partitions.get(id).map_or(start, Partition::low_watermark);
                        is_replica_behind |= low < start;
                        if low.min(self.dir.durable_log_start(id)) < start {
                            let place = (response.topics.len() as u32, told.partitions.len() as u32);
                            moved.push(MovedStart { id, start, place });
                        }
                    }
                    Err(error) => (row.low_watermark, row.error_code) = (-1, ask.refuse(turn, error)),
                }
                told.partitions.push(row);
            }
            response.topics.push(told);
        }
        match moved.is_empty() {
            true => ask.reply(&response),
            false => {
                self.dir.await_log_starts();
                let timeout = match request.timeout_ms {
                    ..=0 if !is_replica_behind => STORAGE_PATIENCE,
                    asked => time::span(asked),
                };
                waits.park(turn, self, Deletion { ask, response, moved }, timeout)
            }
        }
    }

    /// Gives where the log begins.
    fn delete_asked_records(
        &mut self,
        turn: &mut Turn<'_>,
        topic: &str,
        partition: PartitionIndex,
        before: Offset,
    ) -> Result<(TopicPartition, Offset), ErrorCode> {
        let found = self.find(topic, TopicId::ZERO)?;
        let id = TopicPartition { topic: found.id, partition };
        let is_internal = found.is_internal;
        self.partition(id.topic, id.partition)?;
        if is_internal {
            return Err(ErrorCode::InvalidTopicException);
        }
        let partition = self.partitions.get_mut(id).ok_or(ErrorCode::UnknownTopicOrPartition)?;
        let log_start = partition.delete_records(turn, &mut self.dir, before)?;
        self.touch(id);
        Ok((id, log_start))
    }
}

fn by_partition(topics: &[DeleteRecordsTopic]) -> SortedMap<&StrBytes, SortedMap<PartitionIndex, Offset>> {
    let mut asked: SortedMap<_, SortedMap<_, _>> = SortedMap::new();
    for topic in topics {
        let offsets = topic.partitions.iter().map(|row| (row.partition_index, row.offset));
        asked.entry(&topic.name).or_default().extend(offsets);
    }
    asked
}

#[cfg(test)]
mod tests;
