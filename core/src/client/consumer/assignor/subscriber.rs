//! What members of a classic group say to each other, by partitions as the consumer names them.

use std::sync::Arc;

use bytes::Bytes;

use crate::{
    client::consumer::NamedPartition,
    config::consumer::Assignor,
    ids::PartitionIndex,
    record::internal::{offsets::embedded::*, reader::Reader},
    sorted::{SortedMap, sort},
};

/// A member, as whoever leads knows it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Subscriber {
    pub id: String,
    pub instance: Option<String>,
    pub topics: Vec<Arc<str>>,
    pub owned: Vec<NamedPartition>,
    /// In which it was given them. `None`: its client does not say.
    pub generation: Option<i32>,
    /// What only its assignor knows to read.
    pub user_data: Option<Bytes>,
}

/// What was assigned last, and in which generation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Kept {
    pub assignor: Assignor,
    pub generation: i32,
    pub partitions: Vec<NamedPartition>,
}

impl Subscriber {
    /// `None` where the bytes are no subscription.
    pub fn read(id: String, instance: Option<String>, metadata: &[u8]) -> Option<Self> {
        let Subscription { topics, user_data, owned, generation, .. } = Subscription::decode(metadata).ok()?;
        Some(Self { id, instance, topics, owned: named(&owned), generation, user_data })
    }

    /// What the leader is told of it.
    pub fn write(&self) -> Bytes {
        let mut topics = self.topics.clone();
        sort(&mut topics);
        let (user_data, owned) = (self.user_data.clone(), by_topic(&self.owned));
        Subscription { topics, user_data, owned, generation: self.generation, rack: None }.encode()
    }
}

/// `None` where the bytes are no assignment.
pub fn read_assignment(assignment: &[u8]) -> Option<Vec<NamedPartition>> {
    Some(named(&Assignment::decode(assignment).ok()?.partitions))
}

pub fn write_assignment(partitions: &[NamedPartition]) -> Bytes {
    Assignment { partitions: by_topic(partitions), user_data: None }.encode(LATEST_VERSION)
}

fn named(topics: &ByTopic) -> Vec<NamedPartition> {
    let mut named = Vec::new();
    for (topic, partitions) in topics {
        named.extend(partitions.iter().map(|&partition| NamedPartition { topic: Arc::clone(topic), partition }));
    }
    named
}

fn by_topic(partitions: &[NamedPartition]) -> ByTopic {
    let mut topics: SortedMap<Arc<str>, Vec<PartitionIndex>> = SortedMap::new();
    for of in partitions {
        topics.entry(Arc::clone(&of.topic)).or_default().push(of.partition);
    }
    topics.values_mut().for_each(|partitions| sort(partitions));
    topics.into_iter().collect()
}

impl Kept {
    /// What `assignor` wants its leader to know of it (`subscriptionUserData`).
    pub fn user_data(kept: Option<&Self>, assignor: Assignor) -> Option<Bytes> {
        let kept = kept.filter(|kept| kept.assignor == assignor);
        let mut bytes = Vec::new();
        match (assignor, kept) {
            (Assignor::Sticky, Some(kept)) => put_partitions(&mut bytes, &by_topic(&kept.partitions)),
            (Assignor::CooperativeSticky, _) => {}
            _ => return None,
        }
        bytes.extend_from_slice(&kept.map_or(-1, |kept| kept.generation).to_be_bytes());
        Some(bytes.into())
    }

    /// What a sticky member said: its partitions, and in which generation it got them where it says so.
    pub(super) fn read(user_data: &[u8]) -> Option<(Vec<NamedPartition>, Option<i32>)> {
        let mut reader = Reader::new(user_data);
        let partitions = named(&take_partitions(&mut reader).ok()?);
        Some((partitions, reader.take_array().ok().map(i32::from_be_bytes)))
    }
}
