//! What a controller goes by beside the image, and what the two say together.

use std::time::Duration;

use super::{
    catalog::CatalogLimits,
    image::{ConfigResource, Image, TopicRegistration},
};
use crate::{
    config::{BrokerConfig, value::Value},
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
/// A topic's name for it, and a broker's.
const FLUSH: [&str; 2] = ["flush.messages", "log.flush.interval.messages"];
const UNCLEAN: &str = "unclean.leader.election.enable";

#[derive(Clone, Debug)]
pub(super) struct Rules {
    pub options: ControllerOptions,
}

impl Rules {
    pub fn new(options: ControllerOptions) -> Self {
        Self { options }
    }

    /// The size of the in-sync set below which replicas are eligible.
    ///
    /// Differs from Kafka, which lowers `min.insync.replicas` to the number of partition 0's replicas: in a partition that has more, a
    /// replica with all acknowledged records is then not eligible (R1).
    pub fn min_in_sync(&self, image: &Image, topic: &TopicRegistration) -> usize {
        let set = value_on(image, self.options.node, topic, [MIN_IN_SYNC; 2]);
        set.unwrap_or(self.options.config.min_in_sync_replicas) as usize
    }

    pub fn is_unclean_allowed(&self, image: &Image, topic: &TopicRegistration) -> bool {
        value_on(image, self.options.node, topic, [UNCLEAN; 2]).unwrap_or(self.options.config.unclean_leader_election)
    }

    /// Whether a record of the topic counts on that broker only once it is flushed (`flush.messages=1`). All brokers of a host are
    /// started with the same configs.
    pub fn is_flushed(&self, image: &Image, topic: &TopicRegistration, on: BrokerId) -> bool {
        value_on(image, on, topic, FLUSH).unwrap_or(self.options.config.flush_messages) == 1
    }
}

/// What was set for the topic, or else for the node, or else for all. P2: it is asked for each partition, and so reads no other config.
fn value_on<T: Value>(
    image: &Image,
    node: BrokerId,
    topic: &TopicRegistration,
    [own, of_broker]: [&str; 2],
) -> Option<T> {
    let value = |resource, name| T::parse(image.configs().value(&resource, name)?.trim()).ok();
    value(ConfigResource::topic(topic.name()), own)
        .or_else(|| value(ConfigResource::broker(node), of_broker))
        .or_else(|| value(ConfigResource::all_brokers(), of_broker))
}

/// When `every` passed since then.
pub(super) fn is_due(last: Instant, every: Duration, now: Instant) -> bool {
    now >= last + every
}
