//! DescribeLogDirs (key 35, versions 1–5)
//!
//! Behaviour
//! - Tells how large each log is in this broker's one log dir, of the partitions that are named or of all (KIP-113).
//! - A log dir that cannot be read is KAFKA_STORAGE_ERROR.
//!
//! Versions
//! - 2 flexible · 3 an error for the request · 4 the volume's size (KIP-827) · 5 cordoned dirs (KIP-1066)
//!
//! Differs from Kafka
//! - How large the volume is and how much of it is free is not known (-1).
//! - No log dir is cordoned.

use kafka_wire::{
    DescribeLogDirsRequest, DescribeLogDirsResponse,
    describe_log_dirs_response::{DescribeLogDirsPartition, DescribeLogDirsResult, DescribeLogDirsTopic},
};
use kafka_wire_core::StrBytes;

use super::{Ask, Handled};
use crate::{
    broker::Topics, controller::Topic, error::ErrorCode, ids::*, log::DirState, sorted::SortedSet, turn::Turn,
};

impl Topics {
    pub(in crate::broker) fn on_describe_log_dirs(
        &mut self,
        turn: &mut Turn<'_>,
        ask: Ask,
        request: DescribeLogDirsRequest,
    ) -> Handled {
        let mut named = SortedSet::new();
        for asked in request.topics.iter().flatten() {
            let Some(topic) = self.catalog.topic_named(&asked.topic) else { continue };
            for &partition in asked.partitions.iter().filter(|index| (0..topic.partitions).contains(index)) {
                named.insert(TopicPartition { topic: topic.id, partition });
            }
        }
        let is_asked = |id: TopicPartition| request.topics.is_none() || named.contains(&id);
        let mut result = DescribeLogDirsResult::default();
        result.log_dir = StrBytes::from(&*self.catalog.log_dir);
        if matches!(self.dir.state(), DirState::Offline(_)) {
            result.error_code = ask.refuse(turn, ErrorCode::KafkaStorageError);
        } else {
            let topics = self.catalog.topics().map(|topic| self.sizes(topic, is_asked));
            result.topics = topics.filter(|topic| !topic.partitions.is_empty()).collect();
        }
        let mut response = DescribeLogDirsResponse::default();
        response.results = vec![result];
        ask.reply(&response)
    }

    fn sizes(&self, topic: &Topic, is_asked: impl Fn(TopicPartition) -> bool) -> DescribeLogDirsTopic {
        let all = (0..topic.partitions).map(|partition| TopicPartition { topic: topic.id, partition });
        let here = all.filter(|id| is_asked(*id)).filter_map(|id| {
            let found = self.partitions.get(id)?;
            let mut told = DescribeLogDirsPartition::default();
            told.partition_index = id.partition;
            told.partition_size = found.log().size() as i64;
            told.offset_lag = (found.high_watermark() - found.log().log_end_offset()).max(0);
            Some(told)
        });
        let mut told = DescribeLogDirsTopic::default();
        (told.name, told.partitions) = (StrBytes::from(topic.name.as_str()), here.collect());
        told
    }
}

#[cfg(test)]
mod tests;
