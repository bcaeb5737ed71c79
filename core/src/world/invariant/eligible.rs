//! Where an operator has made the controller forget who is eligible to lead (KIP-966).
//!
//! A change of `min.insync.replicas` clears who is eligible and who was last. Where nobody is in sync then, nobody leads until an
//! unclean election, in Apache Kafka 4.4 too. Any other way to the same state is a fault of the controller's.
//!
//! A broker that was unregistered and registers again cannot show that it ended cleanly, and is eligible no more. If it was the only
//! one, who led last leads again, whatever it has.

use std::sync::Arc;

use super::{ghost::records, reverts::Revert};
use crate::{
    controller::{ELIGIBLE_LEADER_REPLICAS, Image},
    ids::{BrokerId, Offset, TopicPartition},
    record::{
        Batch,
        internal::{MetadataRecord, metadata::PartitionChangeRecord},
    },
    sorted::{SortedMap, SortedSet},
};

/// What the metadata log has said of who may lead. The offsets are its own.
#[derive(Clone, Debug, Default)]
pub(super) struct Eligibility {
    /// Of each topic, the last record that cleared them. No name: of all topics.
    cleared: SortedMap<Arc<str>, Offset>,
    /// Of each partition, the last record that said anything of who may lead it.
    changed: SortedMap<TopicPartition, Offset>,
    /// Until when none were kept at all, the last time: the last one in sync stays so then, however it comes back.
    off_until: Option<Offset>,
    /// Of each replica, the last record that had it in sync.
    in_sync: SortedMap<(TopicPartition, BrokerId), Offset>,
    /// Of each that is in sync no more, the record that took it out.
    left: SortedMap<(TopicPartition, BrokerId), Offset>,
    unregistered: SortedSet<BrokerId>,
    /// Of each broker, the last record that registered it when it was unregistered.
    returned: SortedMap<BrokerId, Offset>,
    reverts: SortedMap<TopicPartition, Revert>,
}

impl Eligibility {
    pub fn on_committed(&mut self, batch: &Batch) {
        for record in records(batch).filter(|_| !batch.header().is_control()) {
            match record.value.and_then(|value| MetadataRecord::decode(&value).ok()) {
                Some(MetadataRecord::ClearElr(of)) => _ = self.cleared.insert(of.topic_name, record.offset),
                Some(MetadataRecord::UnregisterBroker(of)) => _ = self.unregistered.insert(of.broker_id),
                Some(MetadataRecord::RegisterBroker(of)) if self.unregistered.contains(&of.broker_id) => {
                    self.unregistered.remove(&of.broker_id);
                    self.returned.insert(of.broker_id, record.offset);
                }
                Some(MetadataRecord::Partition(of)) => {
                    let id = TopicPartition { topic: of.topic_id, partition: of.partition_id };
                    self.on_in_sync(id, &of.isr, record.offset);
                }
                Some(MetadataRecord::FeatureLevel(of)) if *of.name == *ELIGIBLE_LEADER_REPLICAS => {
                    self.off_until = match of.feature_level {
                        0 => Some(Offset::MAX),
                        _ => self.off_until.map(|until| until.min(record.offset)),
                    };
                }
                Some(MetadataRecord::PartitionChange(of)) => {
                    let id = TopicPartition { topic: of.topic_id, partition: of.partition_id };
                    self.reverts.entry(id).or_default().on_change(&of);
                    // Who had stayed in sync without leading, while none were kept, may go after a clearing.
                    let may_have_stayed =
                        self.were_turned_off() && of.leader == PartitionChangeRecord::default().leader;
                    let says_who = of.isr.as_ref().is_some_and(|in_sync| !(in_sync.is_empty() && may_have_stayed));
                    if says_who || of.eligible_leader_replicas.is_some() || of.last_known_elr.is_some() {
                        self.changed.insert(id, record.offset);
                    }
                    if let Some(in_sync) = &of.isr {
                        self.on_in_sync(id, in_sync, record.offset);
                    }
                }
                _ => {}
            }
        }
    }

    fn on_in_sync(&mut self, id: TopicPartition, replicas: &[BrokerId], at: Offset) {
        for replica in replicas {
            self.in_sync.insert((id, *replica), at);
            self.left.remove(&(id, *replica));
        }
        let known = self.in_sync.range((id, BrokerId(0))..=(id, BrokerId(i32::MAX)));
        for (replica, _) in known.filter(|(_, last)| **last < at) {
            self.left.entry(*replica).or_insert(at);
        }
    }

    pub fn were_turned_off(&self) -> bool {
        self.off_until.is_some()
    }

    /// How many of `replicas` have been in sync since `replica` last was.
    pub fn in_sync_after(&self, id: TopicPartition, replica: BrokerId, replicas: &[BrokerId]) -> usize {
        let last = |replica: BrokerId| self.in_sync.get(&(id, replica));
        replicas.iter().filter(|other| last(**other) > last(replica)).count()
    }

    /// Who is in sync only because a move was cancelled.
    pub fn declared_in_sync(&self, id: TopicPartition) -> Option<BrokerId> {
        self.reverts.get(&id)?.declared
    }

    /// Whether its broker came back from being unregistered since it last was in sync: the partition does not wait for what it has.
    pub fn is_given_up(&self, id: TopicPartition, replica: BrokerId) -> bool {
        self.in_sync.get(&(id, replica)).is_some_and(|last| self.returned.get(&replica) > Some(last))
    }

    /// Whether an operator's word has kept it from being eligible since it last was in sync, whatever it has.
    pub fn is_forgotten(&self, image: &Image, id: TopicPartition, replica: BrokerId) -> bool {
        let forgotten_until = self.last_clearing(image, id).max(self.off_until);
        self.left.get(&(id, replica)).is_some_and(|left| forgotten_until > Some(*left)) || self.is_given_up(id, replica)
    }

    fn last_clearing(&self, image: &Image, id: TopicPartition) -> Option<Offset> {
        self.cleared.get(image.topic(id.topic)?.name()).max(self.cleared.get("")).copied()
    }

    /// Whether nobody is in sync, eligible or known to have led last, and a clearing had the last word on that.
    pub fn has_left_nobody(&self, image: &Image, id: TopicPartition) -> bool {
        let Some(decided) = image.partition(id) else { return false };
        let mut who = decided.in_sync.iter().chain(&decided.eligible).chain(&decided.last_known_eligible);
        who.next().is_none() && self.last_clearing(image, id) > self.changed.get(&id).copied()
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
    fn after(later: &[MetadataRecord]) -> (Eligibility, Image) {
        let placed = PartitionRegistration::new(vec![BrokerId(1)], vec![DirectoryId::UNASSIGNED], vec![BrokerId(1)]);
        let topic = TopicRecord { name: "t".into(), topic_id: ID.topic };
        let made = [MetadataRecord::Topic(topic), MetadataRecord::Partition(placed.to_record(ID))];
        let (mut image, mut batch) = (Image::default(), BatchBuilder::new(Compression::None));
        for (offset, record) in (0..).zip(made.iter().chain(later)) {
            image.apply(record, offset);
            batch.append(Timestamp(0), None, Some(&record.encode()), &[]);
        }
        let mut eligibility = Eligibility::default();
        eligibility.on_committed(&batch.finish(None));
        (eligibility, image)
    }

    fn is_excused(later: &[MetadataRecord]) -> bool {
        let (eligibility, image) = after(later);
        eligibility.has_left_nobody(&image, ID)
    }

    #[test]
    fn a_replica_is_given_up_from_its_return_until_it_is_in_sync_again() {
        let gone =
            |id| MetadataRecord::UnregisterBroker(UnregisterBrokerRecord { broker_id: BrokerId(id), broker_epoch: 0 });
        let back = PartitionChangeRecord {
            topic_id: ID.topic,
            isr: Some(vec![BrokerId(1)]),
            partition_id: 0,
            ..Default::default()
        };
        let is_given_up = |id, later: &[MetadataRecord]| after(later).0.is_given_up(ID, BrokerId(id));
        let comes =
            |id| MetadataRecord::RegisterBroker(RegisterBrokerRecord { broker_id: BrokerId(id), ..Default::default() });
        assert!(is_given_up(1, &[gone(1), comes(1)]));
        assert!(!is_given_up(1, &[gone(1)]) && !is_given_up(1, &[comes(1)]));
        assert!(!is_given_up(1, &[gone(2), comes(2)]));
        assert!(!is_given_up(2, &[gone(2), comes(2)]), "it never had anything");
        assert!(!is_given_up(1, &[gone(1), comes(1), MetadataRecord::PartitionChange(back)]));
    }

    #[test]
    fn only_who_is_out_of_sync_is_forgotten_by_a_clearing_or_while_none_are_kept() {
        let in_sync = |who: i32| {
            let change = PartitionChangeRecord { topic_id: ID.topic, partition_id: 0, ..Default::default() };
            MetadataRecord::PartitionChange(PartitionChangeRecord { isr: Some(vec![BrokerId(who)]), ..change })
        };
        let cleared = |name: &str| MetadataRecord::ClearElr(ClearElrRecord { topic_name: name.into() });
        let kept = |feature_level| {
            MetadataRecord::FeatureLevel(FeatureLevelRecord { name: ELIGIBLE_LEADER_REPLICAS.into(), feature_level })
        };
        let is_forgotten = |later: &[MetadataRecord]| {
            let (eligibility, image) = after(later);
            eligibility.is_forgotten(&image, ID, BrokerId(1))
        };
        assert!(is_forgotten(&[in_sync(2), cleared("t"), in_sync(3)]));
        assert!(is_forgotten(&[in_sync(2), kept(0)]) && is_forgotten(&[kept(0), in_sync(2), kept(1)]));
        assert!(!is_forgotten(&[in_sync(2), cleared("another"), kept(1)]));
        assert!(!is_forgotten(&[cleared("t"), kept(0), kept(1), in_sync(2), kept(1)]), "it left after all that");
        assert!(!is_forgotten(&[in_sync(2), cleared("t"), in_sync(1)]), "it is back");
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
