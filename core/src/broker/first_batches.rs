//! Producers whose first batch to a partition was refused and will come again, say because the topic was still being made.
//!
//! A log takes any sequence of a producer that it does not know. Had it taken the second batch, the first could never follow (T17).
//! Kafka 4.5 wants sequence 0 of every empty log for that. But a producer counts on in a topic or a cluster that is made anew, which
//! tests do all the time, and to most clients that refusal is fatal. A first batch that another broker has refused, or storage, can be
//! overtaken as in Kafka 4.4.

use std::{collections::VecDeque, time::Duration};

use crate::{config::topic::TOPIC_NAME_BYTES_MAX, error::ErrorCode, ids::*, record::BatchHeader, time::Instant};

/// Beyond them the oldest is forgotten.
const REFUSED_MAX: usize = 1_000;
/// What was sent behind it has come by then. The first may have gone to another broker since.
const REMEMBERED: Duration = Duration::from_secs(30);

/// Batches of one producer to one partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Sender {
    producer: (ProducerId, ProducerEpoch),
    /// A sum of the topic's name or id as the request has it: there may be no such topic yet.
    topic: u32,
    partition: PartitionIndex,
}

impl Sender {
    pub fn of(header: &BatchHeader, topic: &[u8], partition: PartitionIndex) -> Self {
        // P3: a request names it once, however long, and this is asked for each of its partitions.
        let topic = twox_hash::XxHash32::oneshot(0, &topic[..topic.len().min(TOPIC_NAME_BYTES_MAX + 1)]);
        Self { producer: (header.producer_id, header.producer_epoch), topic, partition }
    }
}

#[derive(Clone, Debug, Default)]
pub(super) struct FirstBatches {
    /// Each with until when it is remembered.
    refused: VecDeque<(Sender, Instant)>,
}

impl FirstBatches {
    /// What became of a batch at sequence 0.
    pub fn note(&mut self, now: Instant, sender: Sender, error: Option<ErrorCode>) {
        self.refused.retain(|(of, until)| *of != sender && *until > now);
        if error.is_some_and(ErrorCode::is_retriable) {
            self.refused.truncate(REFUSED_MAX - 1);
            self.refused.push_front((sender, now + REMEMBERED));
        }
    }

    pub fn is_awaited(&self, now: Instant, sender: Sender) -> bool {
        self.refused.iter().any(|(of, until)| *of == sender && *until > now)
    }
}
