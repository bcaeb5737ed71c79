//! What an operator asks of a controller.

use ottla_core::{
    controller::{image::ConfigResource, *},
    ids::{BrokerId, PartitionIndex},
};

use super::{
    brokers::BROKERS,
    history::{History, code},
};

fn words(replicas: &[BrokerId]) -> String {
    replicas.iter().map(|replica| format!(" {replica}")).collect()
}

impl History {
    /// One to three brokers.
    fn replicas(&mut self) -> Vec<BrokerId> {
        let mut left = BROKERS.to_vec();
        let count = self.rng.one_of(&[1, 2, 2, 3, 3]);
        (0..count).map(|_| left.remove(self.rng.below(left.len() as u64) as usize)).collect()
    }

    pub fn create(&mut self, topic: &str) {
        let replicas = self.replicas();
        self.create_on(topic, replicas);
    }

    pub fn create_on(&mut self, topic: &str, replicas: Vec<BrokerId>) {
        let words = words(&replicas);
        let assignments = vec![(0, replicas)];
        let new =
            NewTopic { name: topic.into(), partitions: -1, replication_factor: -1, assignments, ..NewTopic::default() };
        let decision = self.controller.create_topics(&mut self.rng, &[new], false);
        self.note(format!("create {topic}{words}"), decision.map(|reply| code(&reply[0])));
    }

    pub fn grow(&mut self, topic: &str, count: i32) {
        let replicas = self.replicas();
        let words = words(&replicas);
        let new = NewPartitions { topic: topic.into(), count, assignments: Some(vec![replicas]) };
        let decision = self.controller.create_partitions(&mut self.rng, &[new], false);
        self.note(format!("grow {topic} {count}{words}"), decision.map(|reply| code(&reply[0])));
    }

    pub fn elect(&mut self, topic: &str, partition: PartitionIndex) {
        let kind = self.rng.one_of(&[ElectionKind::Preferred, ElectionKind::Unclean]);
        let decision = self.controller.elect_leaders(kind, Some(&[(topic.to_owned(), vec![partition])]));
        self.note(format!("elect {topic} {partition} {}", kind as i8), decision.map(|reply| code(&reply[0].1[0].1)));
    }

    /// Or takes that back.
    pub fn reassign(&mut self, topic: &str, partition: PartitionIndex) {
        let replicas = self.rng.one_in(2).then(|| self.replicas());
        let words = words(replicas.as_deref().unwrap_or_default());
        let (asked, may_change_factor) =
            (Reassignment { topic: topic.into(), partition, replicas }, !self.rng.one_in(4));
        let decision = self.controller.alter_partition_reassignments(&[asked], may_change_factor);
        let request = format!("reassign {topic} {partition} {may_change_factor}{words}");
        self.note(request, decision.map(|reply| code(&reply[0])));
    }

    /// No topic: all brokers.
    pub fn configure(&mut self, topic: &str) {
        let (name, value) = match self.rng.one_in(3) {
            true => ("unclean.leader.election.enable", self.rng.one_of(&[None, Some("false"), Some("true")])),
            false => ("min.insync.replicas", self.rng.one_of(&[None, Some("1"), Some("2"), Some("2"), Some("3")])),
        };
        self.set(topic, name, value);
    }

    pub fn set(&mut self, topic: &str, name: &str, value: Option<&str>) {
        let resource = if topic.is_empty() { ConfigResource::all_brokers() } else { ConfigResource::topic(topic) };
        let operation = if value.is_some() { ConfigOperation::Set } else { ConfigOperation::Delete };
        let edits = vec![ConfigEdit { name: name.into(), operation, value: value.map(Into::into) }];
        let decision = self.controller.alter_configs(&[ConfigAlteration { resource, edits }], false);
        self.note(format!("configure {topic} {name} {}", value.unwrap_or("")), decision.map(|reply| code(&reply[0])));
    }

    /// Turns eligible leader replicas on or off.
    pub fn feature(&mut self) {
        let (level, kind) =
            if self.rng.one_in(3) { (0, UpgradeKind::SafeDowngrade) } else { (1, UpgradeKind::Upgrade) };
        let update = FeatureUpdate { name: ELIGIBLE_LEADER_REPLICAS.into(), level, kind: Some(kind) };
        let decision = self.controller.update_features(&[update], false);
        self.note(format!("feature {ELIGIBLE_LEADER_REPLICAS} {level}"), decision.map(|reply| code(&reply)));
    }

    pub fn unregister(&mut self, broker: BrokerId) {
        let decision = self.controller.unregister_broker(broker);
        self.note(format!("unregister {broker}"), decision.map(|reply| code(&reply)));
    }
}
