//! The broker that `core` makes, as this host starts it.

use ottla_core::{
    broker::NetworkLimits,
    effect::{NodeAnswer, NodeCall},
    ids::BrokerId,
    machine::Machine,
    node::{Node, NodeOptions, cluster::ClusterOptions},
};

use super::{Membership, Seed, properties::set_quorum};

/// A producer sends ahead of its answers (`max.in.flight.requests.per.connection`), and raw clients further.
const REQUESTS_IN_HAND_MAX: u32 = 16;

pub(super) fn make(seed: Seed) -> impl Machine<Call = NodeCall, Answer = NodeAnswer> + 'static {
    Node::new(node_options(seed))
}

/// Those of a host's broker.
pub fn node_options(seed: Seed) -> NodeOptions {
    let network = NetworkLimits { requests_in_hand_max: REQUESTS_IN_HAND_MAX, ..NetworkLimits::default() };
    let Seed { id, address, config, dir, path, random, membership, properties } = seed;
    let log_dir = path.map(|path| path.display().to_string().into());
    let cluster_id = membership.as_ref().map(|membership| membership.cluster_id.clone());
    let cluster = membership.and_then(|membership| cluster_options(id, membership, &properties));
    // Nobody looks at the trace of a host.
    let options = NodeOptions { id, config, dir, seed: random, network, trace_kept: 0, ..NodeOptions::new(address) };
    NodeOptions { log_dir, cluster_id, cluster, ..options }
}

fn cluster_options(id: BrokerId, membership: Membership, properties: &[(String, String)]) -> Option<ClusterOptions> {
    let Membership { peers, voters, emptied, brokers, .. } = membership;
    let (_, own) = peers.iter().find(|(peer, _)| *peer == id)?.clone();
    let voters = peers.iter().filter(|(peer, _)| voters.contains(peer)).cloned().collect();
    let peers = peers.into_iter().collect();
    // A node has one place, which starts no life of it before the last one ended; in files its log dir is locked too.
    let mut options = ClusterOptions {
        peers,
        emptied,
        is_broker: brokers.contains(&id),
        brokers_expected: brokers.len() as u16,
        ids_are_locked: true,
        ..ClusterOptions::new(voters, own)
    };
    set_quorum(&mut options, properties);
    Some(options)
}
