//! Where nobody may lead a partition because somebody has changed `min.insync.replicas`.
//!
//! That clears who is eligible and who was last (KIP-966). Where nobody is in sync then, nobody leads until an unclean election, in
//! Apache Kafka 4.4 too. Any other way to the same state is a fault of the controller's.

use std::sync::Arc;

use super::ghost::records;
use crate::{
    controller::{ELIGIBLE_LEADER_REPLICAS, Image},
    ids::{BrokerId, Offset, TopicPartition},
    record::{Batch, internal::MetadataRecord},
    sorted::{SortedMap, SortedSet},
};

/// Offsets of the metadata log.
#[derive(Clone, Debug, Default)]
pub(super) struct Clearings {
    /// Of each topic, the last record that cleared them. No name: of all topics.
    cleared: SortedMap<Arc<str>, Offset>,
    /// Of each partition, the last record that said anything of who may lead it.
    changed: SortedMap<TopicPartition, Offset>,
    /// For some time none were kept at all: the last one in sync stays so then, however it comes back.
    pub were_turned_off: bool,
    /// Brokers that an operator has declared gone at some time: no partition waits for what they have.
    pub unregistered: SortedSet<BrokerId>,
}

impl Clearings {
    pub fn on_committed(&mut self, batch: &Batch) {
        for record in records(batch).filter(|_| !batch.header().is_control()) {
            match record.value.and_then(|value| MetadataRecord::decode(&value).ok()) {
                Some(MetadataRecord::ClearElr(of)) => _ = self.cleared.insert(of.topic_name, record.offset),
                Some(MetadataRecord::UnregisterBroker(of)) => _ = self.unregistered.insert(of.broker_id),
                Some(MetadataRecord::FeatureLevel(of)) => {
                    self.were_turned_off |= *of.name == *ELIGIBLE_LEADER_REPLICAS && of.feature_level == 0;
                }
                Some(MetadataRecord::PartitionChange(of))
                    if of.isr.is_some() || of.eligible_leader_replicas.is_some() || of.last_known_elr.is_some() =>
                {
                    self.changed
                        .insert(TopicPartition { topic: of.topic_id, partition: of.partition_id }, record.offset);
                }
                _ => {}
            }
        }
    }

    /// Whether nobody is in sync, eligible or known to have led last, and a clearing had the last word on that.
    pub fn has_left_nobody(&self, image: &Image, id: TopicPartition) -> bool {
        let topic = image.topics().iter().find(|topic| topic.id() == id.topic);
        let (Some(topic), Some(decided)) = (topic, image.partition(id)) else { return false };
        let cleared = self.cleared.get(topic.name()).max(self.cleared.get(""));
        let mut who = decided.in_sync.iter().chain(&decided.eligible).chain(&decided.last_known_eligible);
        who.next().is_none() && cleared > self.changed.get(&id)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        controller::image::PartitionRegistration,
        decider::Decided,
        ids::{DirectoryId, TopicId},
        record::{BatchBuilder, Compression, internal::metadata::*},
        time::Timestamp,
    };

    const ID: TopicPartition = TopicPartition { topic: TopicId([7; 16]), partition: 0 };

    /// Of a partition of the topic `t` that is made, and of which `later` is said.
    fn is_excused(later: &[MetadataRecord]) -> bool {
        let placed = PartitionRegistration::new(vec![BrokerId(1)], vec![DirectoryId::UNASSIGNED], vec![BrokerId(1)]);
        let topic = TopicRecord { name: "t".into(), topic_id: ID.topic };
        let made = [MetadataRecord::Topic(topic), MetadataRecord::Partition(placed.to_record(ID))];
        let (mut image, mut batch) = (Image::default(), BatchBuilder::new(Compression::None));
        for (offset, record) in (0..).zip(made.iter().chain(later)) {
            image.apply(record, offset);
            batch.append(Timestamp(0), None, Some(&record.encode()), &[]);
        }
        let mut clearings = Clearings::default();
        clearings.on_committed(&batch.finish(None));
        clearings.has_left_nobody(&image, ID)
    }

    #[test]
    fn only_a_clearing_that_has_the_last_word_excuses_a_partition_that_nobody_may_lead() {
        let cleared = |name: &str| MetadataRecord::ClearElr(ClearElrRecord { topic_name: name.into() });
        let eligible = |who: &[BrokerId]| {
            let (isr, eligible_leader_replicas) = (Some(Vec::new()), Some(who.to_vec()));
            let change = PartitionChangeRecord { topic_id: ID.topic, partition_id: 0, ..Default::default() };
            MetadataRecord::PartitionChange(PartitionChangeRecord { isr, eligible_leader_replicas, ..change })
        };
        assert!(is_excused(&[eligible(&[BrokerId(1)]), cleared("t")]));
        assert!(is_excused(&[eligible(&[BrokerId(1)]), cleared("")]));
        assert!(!is_excused(&[cleared("t")]), "one is in sync");
        assert!(!is_excused(&[eligible(&[]), cleared("another")]));
        assert!(!is_excused(&[cleared("t"), eligible(&[])]));
    }
}
