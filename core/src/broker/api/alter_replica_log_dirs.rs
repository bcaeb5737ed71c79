//! AlterReplicaLogDirs (key 34, versions 1–2)
//!
//! Behaviour
//! - Moves a replica to another log dir of this broker (KIP-113). It has one, where every replica is already.
//! - A dir that this broker does not have is LOG_DIR_NOT_FOUND, a partition that is not here REPLICA_NOT_AVAILABLE or
//!   UNKNOWN_TOPIC_OR_PARTITION.
//!
//! Versions
//! - 2 flexible
//!
//! Differs from Kafka
//! - One log dir.

use kafka_wire::{
    AlterReplicaLogDirsRequest, AlterReplicaLogDirsResponse,
    alter_replica_log_dirs_response::{AlterReplicaLogDirPartitionResult, AlterReplicaLogDirTopicResult},
};
use kafka_wire_core::StrBytes;

use super::{Ask, Handled};
use crate::{broker::Topics, error::ErrorCode, ids::*, log::DirState, sorted::SortedMap, turn::Turn};

impl Topics {
    pub(in crate::broker) fn on_alter_replica_log_dirs(
        &mut self,
        turn: &mut Turn<'_>,
        ask: Ask,
        request: AlterReplicaLogDirsRequest,
    ) -> Handled {
        // Of a partition that is named twice the last dir counts.
        let mut asked: SortedMap<&StrBytes, SortedMap<PartitionIndex, &str>> = SortedMap::new();
        for dir in &request.dirs {
            let path = dir.path.as_str();
            for topic in &dir.topics {
                asked.entry(&topic.name).or_default().extend(topic.partitions.iter().map(|index| (*index, path)));
            }
        }
        let topics = asked.into_iter().map(|(topic, partitions)| {
            let name = topic.as_str();
            let results = partitions.into_iter().map(|(index, dir)| {
                let mut result = AlterReplicaLogDirPartitionResult::default();
                result.partition_index = index;
                result.error_code =
                    self.check_move(name, index, dir).map_or_else(|error| ask.refuse(turn, error), |()| 0);
                result
            });
            let mut told = AlterReplicaLogDirTopicResult::default();
            (told.topic_name, told.partitions) = (topic.clone(), results.collect());
            told
        });
        let mut response = AlterReplicaLogDirsResponse::default();
        response.results = topics.collect();
        ask.reply(&response)
    }

    fn check_move(&self, topic: &str, partition: PartitionIndex, dir: &str) -> Result<(), ErrorCode> {
        if dir != &*self.catalog.log_dir {
            return Err(ErrorCode::LogDirNotFound);
        }
        if matches!(self.dir.state(), DirState::Offline(_)) {
            return Err(ErrorCode::KafkaStorageError);
        }
        let topic = self.find(topic, TopicId::ZERO)?;
        let id = TopicPartition { topic: topic.id, partition };
        match self.partitions.get(id) {
            Some(_) => Ok(()),
            None if (0..topic.partitions).contains(&partition) => Err(ErrorCode::ReplicaNotAvailable),
            None => Err(ErrorCode::UnknownTopicOrPartition),
        }
    }
}

#[cfg(test)]
mod tests;
