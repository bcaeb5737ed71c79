//! What a broker is like at a moment, as the page's `BrokerStanding`: the same of a live one and of one in the Lab.

use ottla_core::{
    broker::registration::Life,
    controller::image::PartitionRegistration,
    ids::{BrokerId, Offset},
    node::{Node, cluster::Cluster},
    replica::Partition,
};
use serde::Serialize;

/// As a member of a quorum, by what it knows itself.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct JsQuorum {
    /// Kafka's `current-state`, or `loading` before it takes part.
    role: &'static str,
    epoch: i32,
    /// -1: nobody that it knows of.
    leader: i32,
    voters: Vec<i32>,
    log_start: f64,
    log_end: f64,
    high_watermark: f64,
    /// Up to where it goes by what is committed.
    followed: f64,
    /// Whether it decides.
    is_controller: bool,
    /// Its own life as a broker.
    life: &'static str,
    registered: Vec<JsRegistered>,
}

/// What the metadata log says of a broker.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct JsRegistered {
    id: i32,
    epoch: f64,
    is_fenced: bool,
    is_leaving: bool,
}

/// One replica that it keeps.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct JsReplica<'a> {
    topic: &'a str,
    topic_id: String,
    partition: i32,
    /// -1: nobody that it knows of.
    leader: i32,
    leader_epoch: i32,
    replicas: Vec<i32>,
    in_sync: Vec<i32>,
    log_start: f64,
    high_watermark: f64,
    log_end: f64,
    /// What storage has confirmed.
    committed_end: f64,
}

/// `None` of a broker on its own, and while it opens.
pub fn quorum(node: &Node) -> Option<JsQuorum> {
    let cluster = node.cluster()?;
    let (log, standing) = (cluster.log(), cluster.log().standing());
    let quorum = log.quorum();
    Some(JsQuorum {
        role: quorum.map_or("loading", |quorum| quorum.role().name()),
        epoch: standing.epoch,
        leader: id_of(standing.leader),
        voters: quorum.map_or_default(|quorum| quorum.voters().ids().map(|id| id.0).collect()),
        log_start: offset(log.log().log_start_offset()),
        log_end: offset(log.log().log_end_offset()),
        high_watermark: offset(log.high_watermark()),
        followed: offset(cluster.followed_end()),
        is_controller: cluster.is_controller(),
        life: cluster.life().map_or("controller", Life::name),
        registered: registered(cluster),
    })
}

fn registered(cluster: &Cluster) -> Vec<JsRegistered> {
    let brokers = cluster.image().brokers().values().map(|broker| JsRegistered {
        id: broker.id.0,
        epoch: offset(broker.epoch),
        is_fenced: broker.is_fenced,
        is_leaving: broker.in_controlled_shutdown,
    });
    brokers.collect()
}

/// Its replicas, of one topic or of all.
pub fn replicas<'a>(node: &'a Node, of: Option<&str>) -> Vec<JsReplica<'a>> {
    let Some(topics) = node.topics() else { return Vec::new() };
    let named =
        topics.partitions.iter().filter_map(|found| Some((&*topics.catalog.topic(found.id().topic)?.name, found)));
    let image = node.cluster().map(Cluster::image);
    let known = |found: &Partition| image.and_then(|image| image.partition(found.id()));
    let own = topics.catalog.broker;
    named
        .filter(|(name, _)| of.is_none_or(|topic| topic == *name))
        .map(|(name, found)| replica(name, found, known(found), own))
        .collect()
}

/// A broker on its own leads all it has.
fn replica<'a>(
    topic: &'a str,
    found: &Partition,
    known: Option<&PartitionRegistration>,
    own: BrokerId,
) -> JsReplica<'a> {
    let ids = |ids: &[BrokerId]| ids.iter().map(|id| id.0).collect();
    JsReplica {
        topic,
        topic_id: found.id().topic.to_string(),
        partition: found.id().partition,
        leader: id_of(known.map_or(Some(own), |known| known.leader)),
        leader_epoch: known.map_or(found.leader_epoch(), |known| known.leader_epoch),
        replicas: known.map_or_else(|| vec![own.0], |known| ids(&known.replicas)),
        in_sync: known.map_or_else(|| vec![own.0], |known| ids(&known.in_sync)),
        log_start: offset(found.log().log_start_offset()),
        high_watermark: offset(found.high_watermark()),
        log_end: offset(found.log().log_end_offset()),
        committed_end: offset(found.log().committed_end()),
    }
}

fn id_of(broker: Option<BrokerId>) -> i32 {
    broker.map_or(-1, |broker| broker.0)
}

/// Exact below 2^53.
fn offset(offset: Offset) -> f64 {
    offset as f64
}
