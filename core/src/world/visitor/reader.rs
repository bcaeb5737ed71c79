//! A consumer that the script gave a visitor, and what its application was given by it.

use std::{collections::VecDeque, sync::Arc, time::Duration};

use super::{Visitor, name_of};
use crate::{
    client::{
        ClientError,
        consumer::{Consumer, ConsumerOptions, NamedPartition, Polled, Subscription},
        question::CallId,
    },
    config::{ConsumerConfig, ProducerConfig},
    ids::{Offset, PartitionIndex},
    time::Instant,
};

/// Records that are told, the newest.
const READ_KEPT: usize = 40;
/// Characters of a value that are told.
const VALUE_MAX: usize = 40;

/// What a poll gave, in a word, the partitions that it is about and how many records came.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct News {
    /// `assigned`, `revoked`, `lost`, `read`, or `failed`.
    pub what: &'static str,
    /// Of `failed`: Kafka's name of the error.
    pub why: &'static str,
    pub partitions: Vec<NamedPartition>,
    pub records: u32,
}

#[derive(Clone, Debug)]
pub struct ReadRecord {
    pub topic: Arc<str>,
    pub partition: PartitionIndex,
    pub offset: Offset,
    pub value: Option<String>,
}

/// The application around a visitor's consumer.
#[derive(Clone, Debug)]
pub struct Reader {
    pub config: ConsumerConfig,
    /// It does not poll before.
    pub stalls_until: Instant,
    /// Oldest first.
    pub read: VecDeque<ReadRecord>,
    /// All that it ever read.
    pub read_count: u64,
    news: Vec<News>,
}

impl Visitor {
    /// Another producer from its next process on.
    pub(in crate::world) fn set_producer(&mut self, config: ProducerConfig) {
        self.options.producer = config;
    }

    /// Without a group it reads the first partition of each.
    pub(in crate::world) fn subscribe(&mut self, now: Instant, topics: &[String], config: ConsumerConfig) {
        let mut consumer = Consumer::new(ConsumerOptions {
            config: config.clone(),
            member: format!("{}-{}", name_of(self.index), self.life),
            api_timeout: Duration::from_secs(10),
            metadata_age_max: Duration::from_secs(300),
            seed: u64::from(self.life) << 32 | u64::from(self.index),
        });
        let topics = topics.iter();
        let (read, news) = (VecDeque::new(), Vec::new());
        let reader = self.reader.insert(Reader { config, stalls_until: now, read, read_count: 0, news });
        let begun = match reader.config.group.is_empty() {
            true => consumer.assign(now, topics.map(|topic| NamedPartition::new(topic, 0)).collect()),
            false => consumer.subscribe(now, Subscription::Topics(topics.map(|topic| (&**topic).into()).collect())),
        };
        if let Err(why) = begun {
            reader.note(Err(why));
        }
        self.member = Some(consumer);
    }

    pub(in crate::world) fn unsubscribe(&mut self, now: Instant) {
        self.member.iter_mut().for_each(|member| member.close(now));
    }

    pub(in crate::world) fn commit(&mut self, now: Instant) {
        self.calls += 1;
        let call = CallId(self.calls);
        self.member.iter_mut().for_each(|member| member.commit(now, call, None));
    }

    pub(in crate::world) fn stall(&mut self, until: Instant) {
        self.reader.iter_mut().for_each(|reader| reader.stalls_until = until);
    }

    /// The consumer that the script gave it, until it has left.
    pub fn reader(&self) -> Option<(&Reader, &Consumer)> {
        Some((self.reader.as_ref()?, self.member.as_ref().filter(|member| !member.is_gone())?))
    }

    pub(in crate::world) fn take_news(&mut self) -> Vec<News> {
        self.reader.as_mut().map_or_default(|reader| std::mem::take(&mut reader.news))
    }
}

impl Reader {
    pub(super) fn note(&mut self, polled: Result<Polled, ClientError>) {
        let news = |what, partitions| News { what, why: "", partitions, records: 0 };
        let news = match polled {
            Ok(Polled::Records(records)) if records.is_empty() => return,
            Ok(Polled::Records(records)) => {
                let mut partitions: Vec<NamedPartition> = Vec::new();
                self.read_count += records.len() as u64;
                let count = records.len() as u32;
                for read in records {
                    if partitions
                        .last()
                        .is_none_or(|last| (&last.topic, last.partition) != (&read.topic, read.partition))
                    {
                        partitions.push(NamedPartition { topic: Arc::clone(&read.topic), partition: read.partition });
                    }
                    let text = |bytes: bytes::Bytes| String::from_utf8_lossy(&bytes).chars().take(VALUE_MAX).collect();
                    let value = read.record.value.map(text);
                    let (topic, partition, offset) = (read.topic, read.partition, read.record.offset);
                    self.read.push_back(ReadRecord { topic, partition, offset, value });
                }
                self.read.retain_back(READ_KEPT);
                News { what: "read", why: "", partitions, records: count }
            }
            Ok(Polled::Assigned(partitions)) => news("assigned", partitions),
            Ok(Polled::Revoked(partitions)) => news("revoked", partitions),
            Ok(Polled::Lost(partitions)) => news("lost", partitions),
            Err(why) => News { what: "failed", why: why.name(), partitions: Vec::new(), records: 0 },
        };
        self.news.push(news);
    }
}
