//! Topics come and go (`ReplicationControlManager`).

use std::sync::Arc;

use super::{Catalog, Change, Refused, Topic, partitions::check_assignments};
use crate::{
    config::topic::{check_name, is_internal},
    controller::config_edit::{check_size, checked_topic_config},
    error::ErrorCode,
    ids::*,
    rng::Rng,
    sorted::SortedMap,
};

/// What a client wants of a topic that is not there yet.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct NewTopic {
    pub name: String,
    /// -1: as many as `num.partitions` says.
    pub partitions: i32,
    /// -1: the default.
    pub replication_factor: i16,
    /// Which brokers hold which partition, where the client says so itself.
    pub assignments: Vec<(PartitionIndex, Vec<BrokerId>)>,
    pub overrides: SortedMap<String, String>,
}

impl NewTopic {
    /// Whoever says where each partition lies says no numbers beside that.
    pub(in crate::controller) fn check_by_hand(&self) -> Result<(), Refused> {
        let what = match (self.replication_factor, self.partitions) {
            (-1, -1) => return Ok(()),
            (-1, _) => "numPartitions",
            _ => "replication factor",
        };
        let why = format!("A manual partition assignment was specified, but {what} was not set to -1.");
        Err(Refused::new(ErrorCode::InvalidRequest, why))
    }
}

pub fn check_topic_name(name: &str) -> Result<(), Refused> {
    check_name(name)
        .map_err(|why| Refused::new(ErrorCode::InvalidTopicException, format!("Topic name is invalid: {why}")))
}

impl Catalog {
    /// How the topic would be, if it can be at all. Changes nothing: what `validate_only` asks for.
    pub fn plan_topic(&self, new: &NewTopic) -> Result<Topic, Refused> {
        check_topic_name(&new.name)?;
        self.names.check_free(&new.name, |id| Some(self.topics.get(&id)?.name.clone()))?;
        let config = Arc::new(checked_topic_config(self.topic_config_default(), &new.overrides)?);
        let partitions = self.planned_partitions(new)?;
        self.check_room(1, partitions, is_internal(&new.name))?;
        check_size(&SortedMap::new(), &new.overrides, partitions)?;
        Ok(Topic {
            name: new.name.clone(),
            id: TopicId::ZERO,
            partitions,
            is_internal: is_internal(&new.name),
            config,
            overrides: new.overrides.clone(),
        })
    }

    pub fn create_topic(&mut self, rng: &mut Rng, new: &NewTopic) -> Result<Vec<Change>, Refused> {
        let topic = Topic { id: self.unused_id(rng), ..self.plan_topic(new)? };
        let id = topic.id;
        self.insert(topic);
        self.version += 1;
        Ok(vec![Change::TopicCreated(id)])
    }

    pub fn delete_topic(&mut self, id: TopicId) -> Result<Vec<Change>, Refused> {
        let topic = self.topics.remove(&id);
        let topic =
            topic.ok_or_else(|| Refused::new(ErrorCode::UnknownTopicId, "This server does not host this topic ID."))?;
        self.names.remove(&topic.name);
        self.version += 1;
        Ok(vec![Change::TopicDeleted(topic)])
    }

    fn planned_partitions(&self, new: &NewTopic) -> Result<i32, Refused> {
        if !new.assignments.is_empty() {
            new.check_by_hand()?;
            check_assignments(&new.assignments, 0, self.broker)?;
            return Ok(new.assignments.len() as i32);
        }
        let refuse = |error, why: &str| Err(Refused::new(error, why));
        let factor = new.replication_factor;
        if factor < -1 || factor == 0 {
            let why = "Replication factor must be larger than 0, or -1 to use the default value.";
            return refuse(ErrorCode::InvalidReplicationFactor, why);
        }
        if new.partitions < -1 || new.partitions == 0 {
            let why = "Number of partitions was set to an invalid non-positive value.";
            return refuse(ErrorCode::InvalidPartitions, why);
        }
        if factor > 1 {
            let why = format!(
                "Unable to replicate the partition {factor} time(s): The target replication factor of {factor} cannot be \
                 reached because only 1 broker(s) are registered or some brokers have all their log directories cordoned."
            );
            return refuse(ErrorCode::InvalidReplicationFactor, &why);
        }
        Ok(if new.partitions == -1 { self.config.partitions_default } else { new.partitions })
    }

    /// For so many more.
    pub fn check_room(&self, topics: usize, partitions: i32, is_internal: bool) -> Result<(), Refused> {
        self.limits.check((self.topics.len() + topics, self.partitions() + i64::from(partitions)), is_internal)
    }

    /// Random, never one that is used or that Kafka keeps for itself (its text never begins with a dash, as in `Uuid`).
    fn unused_id(&self, rng: &mut Rng) -> TopicId {
        loop {
            let id = TopicId(rng.uuid());
            let is_reserved = id.0[..15].iter().all(|&byte| byte == 0) || id.to_string().starts_with('-');
            if !is_reserved && !self.topics.contains_key(&id) {
                return id;
            }
        }
    }
}
