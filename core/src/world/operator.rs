//! What operators ask of a cluster with Kafka's tools (O1, O3). As with `caller.rs`, nobody hears the answers.

use bytes::Bytes;
use kafka_wire::{
    AddRaftVoterRequest, CreatePartitionsRequest, DeleteGroupsRequest, ElectLeadersRequest, OffsetDeleteRequest,
    RemoveRaftVoterRequest, UnregisterBrokerRequest, UpdateFeaturesRequest,
    add_raft_voter_request::Listener,
    create_partitions_request::CreatePartitionsTopic,
    elect_leaders_request::TopicPartitions,
    offset_delete_request::{OffsetDeleteRequestPartition, OffsetDeleteRequestTopic},
    update_features_request::FeatureUpdateKey,
};
use kafka_wire_core::Uuid;

use super::{
    caller::{TIMEOUT_MS, frame},
    history::Key,
    peer_address,
    swarm::Swarm,
    visitor::{GROUP, topic_name},
};
use crate::{
    broker::peer::LISTENER_NAME,
    controller::{ELIGIBLE_LEADER_REPLICAS, ElectionKind, UpgradeKind},
    ids::PartitionIndex,
    quorum::ReplicaKey,
    rng::Rng,
    wire::Api,
};

/// One of those that need no knowledge of the cluster.
pub(super) fn frame_of_any(swarm: &Swarm, key: Key, rng: &mut Rng) -> Option<Bytes> {
    match rng.below(16) {
        0 => {
            // It runs, and must come back by itself.
            let mut request = UnregisterBrokerRequest::default();
            request.broker_id = 1 + rng.below(swarm.brokers.into()) as i32;
            frame(Api::UnregisterBroker, 0, &request)
        }
        1 => feature(ELIGIBLE_LEADER_REPLICAS, 0, UpgradeKind::SafeDowngrade),
        2..=4 => feature(ELIGIBLE_LEADER_REPLICAS, 1, UpgradeKind::Upgrade),
        5 => {
            // Nobody writes to the new ones, and members share them out.
            let mut row = CreatePartitionsTopic::default();
            (row.name, row.assignments) = (topic_name(key.topic).into(), None);
            row.count = swarm.partitions + 1 + rng.below(3) as i32;
            let mut request = CreatePartitionsRequest::default();
            (request.topics, request.timeout_ms) = (vec![row], TIMEOUT_MS);
            frame(Api::CreatePartitions, 2, &request)
        }
        6..=10 => {
            let mut request = DeleteGroupsRequest::default();
            request.groups_names = vec![GROUP.into()];
            frame(Api::DeleteGroups, 2, &request)
        }
        _ => {
            let mut partition = OffsetDeleteRequestPartition::default();
            partition.partition_index = key.partition;
            let mut topic = OffsetDeleteRequestTopic::default();
            (topic.name, topic.partitions) = (topic_name(key.topic).into(), vec![partition]);
            let mut request = OffsetDeleteRequest::default();
            (request.group_id, request.topics) = (GROUP.into(), vec![topic]);
            frame(Api::OffsetDelete, 0, &request)
        }
    }
}

/// `kafka-leader-election --election-type unclean`.
pub(super) fn unclean_election(topic: String, partition: PartitionIndex) -> Option<Bytes> {
    let mut row = TopicPartitions::default();
    (row.topic, row.partitions) = (topic.into(), vec![partition]);
    let mut request = ElectLeadersRequest::default();
    request.election_type = ElectionKind::Unclean as i8;
    (request.topic_partitions, request.timeout_ms) = (Some(vec![row]), TIMEOUT_MS);
    frame(Api::ElectLeaders, 2, &request)
}

/// K7: the metadata log is to name its voters.
pub(super) fn raise_kraft_version() -> Option<Bytes> {
    feature("kraft.version", 1, UpgradeKind::Upgrade)
}

/// `kafka-metadata-quorum add-controller` and `remove-controller`.
pub(super) fn change_voter(key: ReplicaKey, votes: bool) -> Option<Bytes> {
    let directory = Uuid::from_bytes(key.directory.0);
    if !votes {
        let mut request = RemoveRaftVoterRequest::default();
        (request.cluster_id, request.voter_id, request.voter_directory_id) = (None, key.id.0, directory);
        return frame(Api::RemoveRaftVoter, 0, &request);
    }
    let (address, mut listener) = (peer_address(key.id), Listener::default());
    (listener.name, listener.host, listener.port) = (LISTENER_NAME.into(), address.host.into(), address.port);
    let mut request = AddRaftVoterRequest::default();
    (request.cluster_id, request.voter_id, request.voter_directory_id) = (None, key.id.0, directory);
    (request.listeners, request.timeout_ms) = (vec![listener], TIMEOUT_MS);
    frame(Api::AddRaftVoter, 0, &request)
}

fn feature(name: &str, level: i16, kind: UpgradeKind) -> Option<Bytes> {
    let mut update = FeatureUpdateKey::default();
    (update.feature, update.max_version_level) = (name.into(), level);
    (update.upgrade_type, update.allow_downgrade) = (kind as i8, false);
    let mut request = UpdateFeaturesRequest::default();
    (request.feature_updates, request.timeout_ms) = (vec![update], TIMEOUT_MS);
    frame(Api::UpdateFeatures, *Api::UpdateFeatures.served().end(), &request)
}
