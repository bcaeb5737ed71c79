//! What a controller goes by beside the image, and what the two say together.

use std::time::Duration;

use super::{
    catalog::CatalogLimits,
    image::{ConfigResource, Image, TopicRegistration},
};
use crate::{
    config::{BrokerConfig, TopicConfig},
    ids::BrokerId,
    time::Instant,
};

/// What a controller is started with.
#[derive(Clone, Debug)]
pub struct ControllerOptions {
    pub cluster_id: String,
    pub node: BrokerId,
    /// What the node was started with, before anything was set while the cluster ran.
    pub config: BrokerConfig,
    pub limits: CatalogLimits,
    /// No two processes ever have one id, which the host sees to: whoever registers takes the place of the one before at
    /// once. Kafka waits until that one's session is over.
    pub ids_are_locked: bool,
    /// `metadata.max.idle.interval.ms`: a record that says nothing is written so often, for followers to see a leader at work.
    pub no_op_interval: Duration,
    /// `unclean.leader.election.interval.ms`, which Kafka tells no client of.
    pub unclean_interval: Duration,
}

impl ControllerOptions {
    /// With Kafka's defaults.
    pub fn new(cluster_id: impl Into<String>, node: BrokerId) -> Self {
        Self {
            cluster_id: cluster_id.into(),
            node,
            config: BrokerConfig::default(),
            limits: CatalogLimits::default(),
            ids_are_locked: false,
            no_op_interval: Duration::from_millis(500),
            unclean_interval: Duration::from_secs(300),
        }
    }

    /// How often partitions are given back to their preferred leaders, if they are.
    pub(super) fn balance_interval(&self) -> Option<Duration> {
        self.config.auto_leader_rebalance.then(|| Duration::from_secs(self.config.leader_imbalance_check_seconds))
    }
}

pub(super) const MIN_IN_SYNC: &str = "min.insync.replicas";
const FLUSH: &str = "flush.messages";
const UNCLEAN: &str = "unclean.leader.election.enable";

#[derive(Clone, Debug)]
pub(super) struct Rules {
    pub options: ControllerOptions,
}

impl Rules {
    pub fn new(options: ControllerOptions) -> Self {
        Self { options }
    }

    /// What this node goes by.
    pub fn broker_config(&self, image: &Image) -> BrokerConfig {
        image.broker_config(self.options.node, &self.options.config)
    }

    /// What a topic without configs of its own goes by.
    pub fn topic_default(&self, image: &Image) -> TopicConfig {
        TopicConfig::of_broker(&self.broker_config(image))
    }

    /// The size of the in-sync set below which replicas are eligible: never more than the topic has replicas.
    pub fn min_in_sync(&self, image: &Image, topic: &TopicRegistration) -> usize {
        let own = self.own_value(image, topic, MIN_IN_SYNC).and_then(|value| value.trim().parse().ok());
        let set = own.unwrap_or_else(|| self.broker_config(image).min_in_sync_replicas);
        topic.replication_factor().min(set as usize)
    }

    pub fn is_unclean_allowed(&self, image: &Image, topic: &TopicRegistration) -> bool {
        match self.own_value(image, topic, UNCLEAN) {
            Some(value) => value.trim().eq_ignore_ascii_case("true"),
            None => self.broker_config(image).unclean_leader_election,
        }
    }

    /// Whether a record of the topic counts on that broker only once it is flushed (`flush.messages=1`). All brokers of a host are
    /// started with the same configs.
    pub fn is_flushed(&self, image: &Image, topic: &TopicRegistration, on: BrokerId) -> bool {
        match self.own_value(image, topic, FLUSH) {
            Some(value) => value.trim() == "1",
            None => image.broker_config(on, &self.options.config).flush_messages == 1,
        }
    }

    fn own_value<'a>(&self, image: &'a Image, topic: &TopicRegistration, name: &str) -> Option<&'a str> {
        image.configs().value(&ConfigResource::topic(topic.name()), name).map(|value| &**value)
    }
}

/// When `every` passed since then.
pub(super) fn is_due(last: Instant, every: Duration, now: Instant) -> bool {
    now >= last + every
}
