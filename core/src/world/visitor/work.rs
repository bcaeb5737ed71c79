//! What a visitor does while faults happen.

use std::time::Duration;

use bytes::{BufMut, Bytes, BytesMut};

use super::{CHURNED, Pending, Promised, Visitor, What, topic_name};
use crate::{
    client::{
        ClientCall, Question,
        question::{
            Acks, CallId, ConfigEdit, ConfigOperation, ConfigResource, Content, FetchFrom, NewRecords, NewTopic,
            OffsetAt, ProducerRecord,
        },
    },
    ids::{Offset, PartitionIndex},
    record::Compression,
    time::{Instant, Timestamp},
    world::{caller, clock::Clock, history::Key, operator, swarm::Swarm},
};

/// How old records may be that are sent late, in milliseconds.
const TIME_SPREAD: u64 = 3_600_000;

impl Visitor {
    pub(super) fn busy(&mut self, swarm: &Swarm, now: Instant) -> Vec<ClientCall> {
        let key = Key {
            topic: self.rng.below(u64::from(swarm.topics).max(1)) as u32,
            partition: self.rng.below(swarm.partitions as u64) as PartitionIndex,
        };
        if !std::mem::replace(&mut self.has_topics, true) && swarm.topics > 0 {
            return (0..swarm.topics).map(|topic| self.create(swarm, now, topic_name(topic))).collect();
        }
        let what = match self.rng.below(20) {
            0..=10 => "send",
            16 if self.index == 0 && swarm.work.contains(&"operate") => "operate",
            11..=16 => "poll",
            17 if swarm.churned > 0 => "churn",
            18 if self.index == 0 => "administer",
            18 => "call",
            19 if self.index == 0 && swarm.is_reassigning() => "reassign",
            _ => "ask",
        };
        let is_of_topics = !matches!(what, "churn" | "ask" | "call");
        if !swarm.work.contains(&what) || swarm.topics == 0 && is_of_topics {
            return Vec::new();
        }
        vec![match what {
            "send" => self.send(swarm, now, key),
            "poll" => self.poll(swarm, now, key),
            "churn" => return self.churn(swarm, now),
            "administer" => self.administer(swarm, now, key),
            "call" => {
                self.frames = caller::frames(swarm, &mut self.rng);
                return Vec::new();
            }
            "reassign" => {
                self.frames = caller::reassignment(swarm, key, &mut self.rng);
                return Vec::new();
            }
            "operate" if self.rng.below(4) == 0 => {
                let name = ["leader.replication.throttled.replicas", "follower.replication.throttled.replicas"];
                let edit = (name[self.rng.below(2) as usize], ["*", "*", ""][self.rng.below(3) as usize]);
                self.alter(now, topic_name(key.topic), edit)
            }
            "operate" => {
                self.frames.extend(operator::frame_of_any(swarm, key, &mut self.rng));
                return Vec::new();
            }
            _ => self.cancel().unwrap_or_else(|| self.ask_around(now, topic_name(key.topic))),
        }]
    }

    /// Sometimes it does not want the oldest of its batches any more, which may be there all the same.
    fn cancel(&mut self) -> Option<ClientCall> {
        let is_sent = |(call, pending): (&CallId, &Pending)| matches!(pending.what, What::Send { .. }).then_some(*call);
        let call = self.pending.iter().find_map(is_sent).filter(|_| self.rng.below(3) == 0)?;
        Some(ClientCall::Cancel { call })
    }

    fn ask_around(&mut self, now: Instant, topic: String) -> ClientCall {
        let question = match self.rng.below(4) {
            0 | 1 => Question::Metadata { topics: None, create: false },
            2 => Question::DescribeConfigs { resource: ConfigResource::Topic(topic), names: None },
            _ => Question::DescribeCluster,
        };
        self.ask(now, What::Other, question)
    }

    fn create(&mut self, swarm: &Swarm, now: Instant, name: String) -> ClientCall {
        let (partitions, replication_factor) = (Some(swarm.partitions), Some(swarm.replicas));
        let topic = NewTopic { name, partitions, replication_factor, ..NewTopic::default() };
        self.ask(now, What::Other, Question::CreateTopics { topics: vec![topic], validate_only: false })
    }

    fn send(&mut self, swarm: &Swarm, now: Instant, key: Key) -> ClientCall {
        let count = 1 + self.rng.below(5);
        let values: Vec<u64> = (0..count).map(|_| self.next_value()).collect();
        let acks = [Acks::All, Acks::All, Acks::All, Acks::Leader, Acks::None][self.rng.below(5) as usize];
        let records = self.records(swarm, now, (&topic_name(key.topic), key.partition), &values, acks);
        let promised = Promised {
            is_once: acks == Acks::All && self.options.producer.is_idempotent,
            // R11: what its leader alone has goes with it.
            is_kept: acks == Acks::All || !swarm.is_replicated(),
        };
        self.ask(now, What::Send { key, values, promised }, Question::Produce(records))
    }

    pub(super) fn records(
        &mut self,
        swarm: &Swarm,
        now: Instant,
        (topic, partition): (&str, PartitionIndex),
        values: &[u64],
        acks: Acks,
    ) -> NewRecords {
        // Gzip takes as long as everything else that is done for a batch.
        let compression = match self.rng.below(20) {
            0 => Compression::Gzip,
            1..=5 => Compression::Lz4,
            6..=10 => Compression::Snappy,
            _ => Compression::None,
        };
        let is_old = self.rng.below(4) == 0;
        let records = values.iter().map(|&number| {
            let timestamp = is_old.then(|| Timestamp(wall(now).0 - self.rng.below(TIME_SPREAD) as i64));
            let value = Content::Bytes(self.bytes_of(number));
            let (topic, partition) = (topic.to_owned(), Some(partition));
            let key = swarm.key_of(number).map_or(Content::Null, |key| Content::Text(key.to_string()));
            ProducerRecord { topic, partition, key, value, timestamp, ..ProducerRecord::default() }
        });
        NewRecords { records: records.collect(), compression: Some(compression), acks: Some(acks) }
    }

    fn poll(&mut self, swarm: &Swarm, now: Instant, key: Key) -> ClientCall {
        // One reader reads a log in one go, so that what it leaves out is somebody's mistake.
        let is_reading = |pending: &Pending| match pending.what {
            What::Poll { key: other, .. } | What::Seek { key: other } => other == key,
            _ => false,
        };
        if self.pending.values().any(is_reading) {
            return self.send(swarm, now, key);
        }
        if self.rng.below(40) == 0 {
            return self.seek(now, key);
        }
        let from = self.cursors.get(&key).copied().unwrap_or(0);
        // What stands behind it on its connection may have to wait as long.
        let wait = Duration::from_millis(self.rng.below(if self.is_behind { 60 } else { 600 }));
        let bytes_max = 200 + self.rng.below(20_000) as u32;
        let fetch = FetchFrom { wait, bytes_max, ..FetchFrom::new(&topic_name(key.topic), key.partition, from) };
        self.ask(now, What::Poll { key, from }, Question::Fetch(fetch))
    }

    /// Reads on from the log's beginning.
    pub(super) fn seek(&mut self, now: Instant, key: Key) -> ClientCall {
        let question =
            Question::ListOffsets { topic: topic_name(key.topic), partition: key.partition, at: OffsetAt::Earliest };
        self.ask(now, What::Seek { key }, question)
    }

    /// Topics that come and go: whatever happens to them, nothing else may suffer.
    fn churn(&mut self, swarm: &Swarm, now: Instant) -> Vec<ClientCall> {
        let topic = format!("{CHURNED}{}", self.rng.below(u64::from(swarm.churned)));
        vec![match self.rng.below(7) {
            0 => self.delete(now, topic),
            // Before anything of the one that goes is gone.
            1 => return vec![self.delete(now, topic.clone()), self.create(swarm, now, topic)],
            2 | 3 => self.create(swarm, now, topic),
            4 => {
                let edit = ("segment.bytes", 500 + self.rng.below(3_000));
                self.alter(now, topic, edit)
            }
            _ => {
                let value = self.next_value();
                let records = self.records(swarm, now, (&topic, 0), &[value], Acks::All);
                self.ask(now, What::Other, Question::Produce(records))
            }
        }]
    }

    fn delete(&mut self, now: Instant, topic: String) -> ClientCall {
        self.ask(now, What::Other, Question::DeleteTopics { topics: vec![topic] })
    }

    /// Of topics that stay: records are deleted, segments change their size.
    fn administer(&mut self, swarm: &Swarm, now: Instant, key: Key) -> ClientCall {
        let (topic, partition) = (topic_name(key.topic), key.partition);
        match self.rng.below(10) {
            0 | 7..=9 => {
                let read = self.cursors.get(&key).copied().unwrap_or(0);
                // All that may go, what was read, or perhaps more than there is.
                let before = [-1, read, read + self.rng.below(40) as Offset][self.rng.below(3) as usize];
                self.ask(now, What::Other, Question::DeleteRecords { topic, partition, before })
            }
            1 => {
                // `max.message.bytes` is let be: a retry that is refused says nothing of what was sent first.
                let edits =
                    [("segment.bytes", 1_000 + self.rng.below(50_000)), ("segment.ms", 200 + self.rng.below(20_000))];
                let edit = edits[self.rng.below(edits.len() as u64) as usize];
                self.alter(now, topic, edit)
            }
            2 => {
                let edit = ("retention.bytes", 2_000 + self.rng.below(100_000));
                self.alter(now, topic, edit)
            }
            3 => {
                let edit = ("retention.ms", 1_000 + self.rng.below(7_200_000));
                self.alter(now, topic, edit)
            }
            4 => {
                // Perhaps more than there are brokers, and soon no more. Fewer would lose what the world counts on.
                let least = u64::from(swarm.config.min_in_sync_replicas);
                let edit = ("min.insync.replicas", least + u64::from(self.rng.below(6) == 0));
                self.alter(now, topic, edit)
            }
            5 => {
                let question = Question::ListOffsets { topic, partition, at: OffsetAt::MaxTimestamp };
                self.ask(now, What::Other, question)
            }
            _ => {
                let time = Timestamp(wall(now).0 - self.rng.below(TIME_SPREAD) as i64);
                self.ask(now, What::Other, Question::ListOffsets { topic, partition, at: OffsetAt::Time(time) })
            }
        }
    }

    fn alter(&mut self, now: Instant, topic: String, (name, value): (&str, impl ToString)) -> ClientCall {
        let edit = ConfigEdit { name: name.to_owned(), operation: ConfigOperation::Set(value.to_string()) };
        let resource = ConfigResource::Topic(topic);
        self.ask(
            now,
            What::Other,
            Question::IncrementalAlterConfigs { resource, edits: vec![edit], validate_only: false },
        )
    }

    pub(super) fn next_value(&mut self) -> u64 {
        self.values += 1;
        self.values
    }

    fn bytes_of(&mut self, value: u64) -> Bytes {
        let padding = [10, 100, 1_000][self.rng.below(3) as usize];
        let mut bytes = BytesMut::with_capacity(8 + padding);
        bytes.put_u64(value);
        bytes.put_bytes(b'.', padding);
        bytes.freeze()
    }
}

/// By a clock that is right.
fn wall(now: Instant) -> Timestamp {
    Clock::default().now(now).wall
}
