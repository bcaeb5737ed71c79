//! What a producer is up to, for who looks on.

use std::collections::VecDeque;

use super::{Producer, batch::ProducerBatch};
use crate::{
    client::ClientError,
    ids::{Offset, PartitionIndex},
};

/// Batches that are answered and still told of.
const ENDED_MAX: usize = 12;
/// Batches of one partition that are told of, each by itself.
const QUEUED_MAX: usize = 64;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Pipeline {
    /// Records whose topic is being looked up, or that the buffer has no room for.
    pub arriving: u32,
    /// By topic and partition, in the order in which they go; of a long queue its front.
    pub batches: Vec<PipelineBatch>,
    /// Those that were answered last, the newest behind.
    pub ended: Vec<EndedBatch>,
    /// Records that are kept, and records whose sender was told why not.
    pub kept: u64,
    pub refused: u64,
    /// Batches that had to be sent again.
    pub retried: u64,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PipelineBatch {
    /// Rises from batch to batch.
    pub number: u64,
    pub topic: String,
    pub partition: PartitionIndex,
    pub records: u32,
    pub bytes: u64,
    pub state: BatchState,
    /// How many are behind it in its queue, told of or not.
    pub behind: u32,
    /// How often it was sent.
    pub attempts: u32,
    /// What kept it from being answered last.
    pub problem: Option<ClientError>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BatchState {
    /// It takes more records.
    Open,
    /// It takes none, and has not been sent, or rests before it is sent again.
    Waiting,
    /// Its answer is due.
    InFlight,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct EndedBatch {
    pub number: u64,
    pub topic: String,
    pub partition: PartitionIndex,
    pub records: u32,
    /// Where its first record is, if the broker said so; or why it is nowhere.
    pub result: Result<Option<Offset>, ClientError>,
}

/// What became of batches that are gone.
#[derive(Clone, Debug, Default)]
pub(super) struct Past {
    ended: VecDeque<EndedBatch>,
    kept: u64,
    pub refused: u64,
    pub retried: u64,
}

impl Past {
    pub fn push(&mut self, ended: EndedBatch) {
        let count = match ended.result {
            Ok(_) => &mut self.kept,
            Err(_) => &mut self.refused,
        };
        *count += u64::from(ended.records);
        if self.ended.len() == ENDED_MAX {
            self.ended.pop_front();
        }
        self.ended.push_back(ended);
    }
}

impl Producer {
    pub fn pipeline(&self) -> Pipeline {
        let arriving = self.arrivals.queues.values().map(|queue| queue.records.len() as u32).sum();
        let mut batches = Vec::new();
        for (topic, held) in self.accumulator.topics.iter() {
            for (partition, queue) in held.queues.iter() {
                let front = queue.batches.iter().zip((0..queue.batches.len() as u32).rev()).take(QUEUED_MAX);
                batches.extend(front.map(|(batch, behind)| look_at(batch, topic, *partition, behind)));
            }
        }
        let Past { ended, kept, refused, retried } = self.past.clone();
        Pipeline { arriving, batches, ended: ended.into(), kept, refused, retried }
    }
}

fn look_at(batch: &ProducerBatch, topic: &str, partition: PartitionIndex, behind: u32) -> PipelineBatch {
    PipelineBatch {
        number: batch.number,
        topic: topic.to_owned(),
        partition,
        records: batch.tickets.len() as u32,
        bytes: batch.size(),
        state: match batch.is_under_way {
            true => BatchState::InFlight,
            false if batch.is_full() || batch.attempts > 0 => BatchState::Waiting,
            false => BatchState::Open,
        },
        behind,
        attempts: batch.attempts,
        problem: batch.problem.clone(),
    }
}
