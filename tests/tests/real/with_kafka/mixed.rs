//! What members say to each other is real, too: nodes of ours and of Apache Kafka are one cluster (decision 25).
//!
//! ```text
//! ours lead the quorum ──both stop──▶ Kafka leads it, all partitions, groups and transactions ──its voter is killed──▶ ours again
//! ```

mod clients;
mod nodes;

use std::{fs, net::SocketAddr};

use kafka_wire::{MetadataRequest, metadata_response::MetadataResponseTopic};
use ottla_tests::{
    client::RawClient,
    insist::{insist, insist_on},
};

use self::{
    clients::{Clients, TOPIC},
    nodes::{Nodes, OURS, THEIR_BROKER, THEIR_CONTROLLER},
};
use super::{
    answers::{decoded, framed},
    tool::Tool,
};

const METADATA: &str = "__cluster_metadata-0";
const SEGMENT: &str = "00000000000000000000.log";

#[test]
fn our_nodes_and_those_of_apache_kafka_are_one_cluster() {
    let mut nodes = Nodes::found(u32::MAX);
    nodes.start_theirs(&[THEIR_CONTROLLER, THEIR_BROKER]);
    let create = ["--create", "--topic", TOPIC, "--partitions", "3", "--replication-factor", "3"];
    Tool::Topics.said(nodes.address(THEIR_BROKER), &create);
    let mut clients = Clients::start(nodes.address(THEIR_BROKER));
    clients.write("aborted");
    clients.end(false);
    clients.write("begun with each");
    wait_until_replicas_are_the_same(&nodes);

    // Who stops first lacks the end of the metadata log, so that only Kafka's controller can be elected by it.
    OURS.into_iter().for_each(|id| nodes.stop(id));
    OURS.into_iter().for_each(|id| nodes.start_again(id));
    clients.end(true);
    clients.write("begun with Kafka");

    nodes.kill_their_controller();
    elect_preferred(&nodes);
    clients.end(true);
    clients.close();
    wait_until_replicas_are_the_same(&nodes);

    let dump = metadata_log(&nodes);
    let registered = Vec::from_iter(dump.lines().filter(|line| line.contains("REGISTER_BROKER_RECORD")));
    assert!(registered.len() >= 5 && registered.iter().all(|line| line.contains("kraft.version")), "{registered:#?}");
    let leaders: Vec<usize> =
        dump.lines().filter_map(|line| line.split_once("\"leaderId\":")?.1[..1].parse().ok()).collect();
    let ends = [leaders[0], leaders[leaders.len() - 1]];
    assert!(leaders.contains(&THEIR_CONTROLLER) && !ends.contains(&THEIR_CONTROLLER), "{leaders:?}");
}

#[test]
fn a_broker_of_apache_kafka_begins_with_a_snapshot_of_ours() {
    let mut nodes = Nodes::found(2_000);
    let create = ["--create", "--topic", TOPIC, "--partitions", "60", "--config", "retention.ms=12345"];
    Tool::Topics.said(nodes.address(OURS[0]), &create);
    nodes.start_theirs(&[THEIR_BROKER]);
    let [ours, theirs] = [OURS[0], THEIR_BROKER].map(|id| topics_at(nodes.address(id)));
    assert_eq!((theirs[0].partitions.len(), &theirs), (60, &ours));
    assert!(!nodes.log_dir(THEIR_BROKER).join(METADATA).join(SEGMENT).exists(), "it has read the whole log");
}

/// As this very broker knows them: a tool would ask whichever it likes.
fn topics_at(broker: SocketAddr) -> Vec<MetadataResponseTopic> {
    let mut all = MetadataRequest::default();
    all.topics = None;
    let said = RawClient::connect(broker).and_then(|mut client| client.ask(&framed(("ottla-tests", 0), 12, &all)));
    let mut topics = decoded::<MetadataRequest>(12, said.expect("it listens")).answer().expect("an answer").topics;
    topics.iter_mut().for_each(|topic| topic.partitions.sort_by_key(|partition| partition.partition_index));
    topics
}

/// It is refused until there is a controller, and replicas are in sync.
fn elect_preferred(nodes: &Nodes) {
    let elect = || {
        Tool::LeaderElection.ask(nodes.address(OURS[0]), &["--election-type", "preferred", "--all-topic-partitions"])
    };
    insist_on("the preferred lead", elect, |ended| ended.code == 0);
}

fn wait_until_replicas_are_the_same(nodes: &Nodes) {
    let topics = [TOPIC, "__consumer_offsets", "__transaction_state"];
    for file in topics.iter().flat_map(|topic| [0, 1, 2].map(|partition| format!("{topic}-{partition}/{SEGMENT}"))) {
        let read = |id| fs::read(nodes.log_dir(id).join(&file)).unwrap_or_default();
        insist(&format!("the replicas of {file} are the same"), || {
            let (theirs, ours) = (read(THEIR_BROKER), OURS.map(read));
            let is_same = !theirs.is_empty() && ours.iter().all(|bytes| *bytes == theirs);
            is_same.ok_or_else(|| (theirs.len(), ours.map(|bytes| bytes.len())))
        });
    }
}

/// As Kafka's broker has observed it.
fn metadata_log(nodes: &Nodes) -> String {
    let log = nodes.log_dir(THEIR_BROKER).join(METADATA).join(SEGMENT);
    Tool::DumpLog.run(&["--cluster-metadata-decoder", "--files", log.to_str().unwrap()]).expect_success()
}
