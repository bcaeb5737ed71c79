//! What is asked of many partitions in one request to their leader, and answered for each by itself.

use super::{ClientError, consumer::NamedPartition, message::Answer, question::Led};
use crate::ids::PartitionIndex;

/// Each topic with its partitions.
pub(super) fn by_topic<T>(all: &[Led<T>]) -> impl Iterator<Item = (&str, &[Led<T>])> {
    all.chunk_by(|one, other| one.of.topic == other.of.topic).filter_map(|run| Some((&*run.first()?.of.topic, run)))
}

/// The partitions that an answer has yet to tell of. It may tell in any order, but of each once, and of no other.
pub(super) struct Untold<'a> {
    answer: &'a Answer,
    /// In order, each with whether it was told of.
    asked: Vec<(&'a NamedPartition, bool)>,
}

impl<'a> Untold<'a> {
    pub fn of<T>(answer: &'a Answer, asked: &'a [Led<T>]) -> Self {
        Self { answer, asked: asked.iter().map(|led| (&led.of, false)).collect() }
    }

    pub fn take(&mut self, topic: &str, partition: PartitionIndex) -> Result<NamedPartition, ClientError> {
        let found = self.asked.binary_search_by(|(of, _)| (&*of.topic, of.partition).cmp(&(topic, partition)));
        match found.ok().and_then(|at| self.asked.get_mut(at)) {
            Some((of, is_told @ false)) => {
                *is_told = true;
                Ok(of.clone())
            }
            _ => Err(self.answer.bad()),
        }
    }

    pub fn end(self) -> Result<(), ClientError> {
        self.asked.iter().all(|(_, is_told)| *is_told).ok_or_else(|| self.answer.bad())
    }
}
