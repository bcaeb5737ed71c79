//! In which topics an image differs from an earlier one (`TopicsDelta`).
//!
//! Images share what has not changed, so this compares pointers. Every record of the metadata log asks for it on every broker, the
//! empty ones too, and there may be thousands of topics.

use std::sync::Arc;

use super::{Image, ResourceKind, TopicRegistration};
use crate::sorted::{SortedMap, sort_by};

/// Each by rising name.
#[derive(Debug, Default)]
pub struct TopicsDelta<'a> {
    pub gone: Vec<&'a TopicRegistration>,
    /// As they are now: new ones, and all whose partitions or configs may be others. Of an image that was loaded anew, all.
    pub changed: Vec<&'a TopicRegistration>,
}

impl Image {
    pub fn topics_since<'a>(&'a self, before: &'a Self) -> TopicsDelta<'a> {
        let mut delta = TopicsDelta::default();
        for id in unshared(&before.topics.by_id, &self.topics.by_id) {
            match self.topic(*id) {
                Some(topic) => delta.changed.push(topic),
                None => delta.gone.extend(before.topic(*id)),
            }
        }
        for resource in unshared(&before.configs.0, &self.configs.0) {
            delta.changed.extend(self.topic_named(&resource.name).filter(|_| resource.kind == ResourceKind::Topic));
        }
        for topics in [&mut delta.gone, &mut delta.changed] {
            sort_by(topics, |one, other| one.name().cmp(other.name()));
            topics.dedup_by_key(|topic| topic.id());
        }
        delta
    }
}

/// The keys under which the two do not have the very same.
fn unshared<'a, K: Ord, V>(one: &'a SortedMap<K, Arc<V>>, other: &'a SortedMap<K, Arc<V>>) -> Vec<&'a K> {
    let mut keys = Vec::new();
    if std::ptr::eq(one, other) {
        return keys;
    }
    let mut others = other.iter().peekable();
    for (key, value) in one {
        while let Some((earlier, _)) = others.next_if(|(other, _)| *other < key) {
            keys.push(earlier);
        }
        if others.next_if(|(other, _)| *other == key).is_none_or(|(_, other)| !Arc::ptr_eq(value, other)) {
            keys.push(key);
        }
    }
    keys.extend(others.map(|(later, _)| later));
    keys
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::{
        controller::image::{ConfigResource, PartitionRegistration},
        decider::Decided,
        ids::*,
        record::internal::metadata::*,
    };

    /// Of few topics, whose ids are not in the order of their names, and whose names are used again.
    fn record() -> impl Strategy<Value = MetadataRecord> {
        (0..6, 1..8_u8, "[a-e]", 0..3).prop_map(|(kind, id, name, number)| {
            let (topic_id, name) = (TopicId([id; 16]), Arc::from(name));
            let placed =
                PartitionRegistration::new(vec![BrokerId(1)], vec![DirectoryId::UNASSIGNED], vec![BrokerId(1)]);
            match kind {
                0 | 1 => MetadataRecord::Topic(TopicRecord { name, topic_id }),
                2 => MetadataRecord::RemoveTopic(RemoveTopicRecord { topic_id }),
                3 => MetadataRecord::Partition(placed.to_record(TopicPartition { topic: topic_id, partition: number })),
                _ => MetadataRecord::Config(ConfigRecord {
                    resource_type: ResourceKind::Topic as i8,
                    resource_name: name,
                    name: "retention.ms".into(),
                    value: (number > 0).then(|| number.to_string().into()),
                }),
            }
        })
    }

    fn after(image: &Image, records: &[MetadataRecord]) -> Image {
        let mut image = image.clone();
        records.iter().for_each(|record| image.apply(record, 0));
        image
    }

    proptest! {
        #[test]
        fn every_topic_that_differs_is_in_it_and_no_more_than_records_came(
            earlier in prop::collection::vec(record(), 0..30),
            later in prop::collection::vec(record(), 0..4),
        ) {
            let before = after(&Image::default(), &earlier);
            let image = after(&before, &later);
            let delta = image.topics_since(&before);
            let gone: Vec<_> = before.topics().iter().filter(|topic| image.topic(topic.id()).is_none()).collect();
            prop_assert_eq!(&delta.gone, &gone);
            let differs = |topic: &TopicRegistration| {
                let resource = ConfigResource::topic(topic.name());
                before.topic(topic.id()) != Some(topic) || before.configs().get(&resource) != image.configs().get(&resource)
            };
            let expected = image.topics().iter().filter(|topic| differs(topic) || delta.changed.contains(topic));
            prop_assert_eq!(&delta.changed, &expected.collect::<Vec<_>>());
            prop_assert!(delta.changed.len() <= later.len());
        }
    }
}
