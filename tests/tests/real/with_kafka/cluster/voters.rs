//! Who votes is changed by Kafka's own tool, while the cluster runs (KIP-853).

use std::net::SocketAddr;

use ottla_tests::{insist::insist_on, program::Program};

use super::{STATUS, Tool, value};
use crate::HOST;

/// Ids and log dirs of those who vote, or observe.
fn members(status: &str, label: &str) -> Vec<(i32, String)> {
    let told: Vec<serde_json::Value> =
        serde_json::from_str(value(status, label)).unwrap_or_else(|_| panic!("{status}"));
    let member = |told: &serde_json::Value| {
        (told["id"].as_i64().unwrap() as i32, told["directoryId"].as_str().unwrap_or_default().to_owned())
    };
    told.iter().map(member).collect()
}

fn ids(members: &[(i32, String)]) -> Vec<i32> {
    members.iter().map(|(id, _)| *id).collect()
}

/// Why a tool does not do what it is asked.
fn refused(address: SocketAddr, arguments: &[&str]) -> String {
    let ended = Tool::MetadataQuorum.ask(address, arguments);
    assert!(ended.code != 0, "{}", ended.out);
    ended.all()
}

/// The log names its voters from here on. Where one was elected just now, it has yet to hear of the others.
fn name_voters(address: SocketAddr) {
    let upgrade = || Tool::Features.ask(address, &["upgrade", "--feature", "kraft.version=1"]);
    let is_early = |said: String| said.contains("once the leader has heard of all of them");
    let ended = insist_on("the leader has heard of all", upgrade, |ended| !is_early(ended.all()));
    assert_eq!(ended.expect_success(), "kraft.version was upgraded to 1.\n");
}

#[test]
fn one_broker_that_is_told_to_vote_is_a_quorum() {
    let dir = tempfile::tempdir().unwrap();
    let epochs = [(); 2].map(|()| {
        let host = Program::start(HOST, &["--voters", "1", "--port", "0", "--data", dir.path().to_str().unwrap()]);
        let status = Tool::MetadataQuorum.said(host.address(), STATUS);
        assert_eq!((value(&status, "LeaderId"), ids(&members(&status, "CurrentVoters"))), ("1", vec![1]));
        host.stop();
        value(&status, "LeaderEpoch").parse::<i32>().unwrap()
    });
    assert!(epochs[0] < epochs[1], "{epochs:?}");
}

#[test]
fn voters_come_and_go_and_are_known_after_a_restart() {
    let dir = tempfile::tempdir().unwrap();
    let arguments = ["--brokers", "4", "--voters", "3", "--port", "0", "--data", dir.path().to_str().unwrap()];
    let host = Program::start(HOST, &arguments);
    let [first, second, third, fourth] = host.addresses()[..] else { panic!("four brokers") };
    let properties = dir.path().join("broker-4.properties");
    let add = ["--command-config", properties.to_str().unwrap(), "add-controller"];
    let why = refused(first, &add);
    assert!(why.contains("UnsupportedVersionException"), "voters are configured: {why}");

    name_voters(first);
    let before = Tool::MetadataQuorum.said(second, STATUS);
    let (voters, observers) = (members(&before, "CurrentVoters"), members(&before, "CurrentObservers"));
    assert_eq!((ids(&voters), ids(&observers)), (vec![1, 2, 3], vec![4]), "{before}");

    let added = Tool::MetadataQuorum.said(second, &add);
    let directory = &observers[0].1;
    let told = format!("Added controller 4 with directory id {directory} and endpoints: CONTROLLER://127.0.0.1:");
    assert!(added.starts_with(&told), "{added}");
    let why = refused(third, &add);
    assert!(why.contains("DuplicateVoterException"), "{why}");

    let leader = value(&before, "LeaderId");
    let (_, directory) = voters.iter().find(|(id, _)| id.to_string() == leader).expect("a voter leads");
    let remove = ["remove-controller", "--controller-id", leader, "--controller-directory-id", directory];
    let removed = Tool::MetadataQuorum.said(fourth, &remove);
    assert_eq!(removed, format!("Removed KRaft controller {leader} with directory id {directory}\n"));
    let after = Tool::MetadataQuorum.said(third, STATUS);
    let left: Vec<i32> = (1..=4).filter(|id| id.to_string() != leader).collect();
    assert_eq!(ids(&members(&after, "CurrentVoters")), left, "{after}");
    assert_ne!(value(&after, "LeaderId"), leader, "who votes no more hands over");
    let why = refused(first, &remove);
    assert!(why.contains("VoterNotFoundException"), "{why}");
    Tool::Topics.said(first, &["--create", "--topic", "decided", "--partitions", "4", "--replication-factor", "4"]);
    host.stop();

    // The members' own ports are others now.
    let host = Program::start(HOST, &arguments);
    let status = Tool::MetadataQuorum.said(host.addresses()[0], STATUS);
    assert_eq!(ids(&members(&status, "CurrentVoters")), left, "{status}");
    assert_eq!(Tool::Topics.said(host.addresses()[3], &["--list"]), "decided\n");
    host.stop();
}

#[test]
fn the_first_voter_observes_on_a_new_disk_once_others_vote() {
    let dir = tempfile::tempdir().unwrap();
    let arguments = ["--brokers", "3", "--voters", "1", "--port", "0", "--data", dir.path().to_str().unwrap()];
    let host = Program::start(HOST, &arguments);
    name_voters(host.address());
    for properties in ["broker-2.properties", "broker-3.properties"].map(|name| dir.path().join(name)) {
        Tool::MetadataQuorum
            .said(host.address(), &["--command-config", properties.to_str().unwrap(), "add-controller"]);
    }
    Tool::Topics.said(host.address(), &["--create", "--topic", "decided"]);
    host.stop();
    std::fs::remove_dir_all(dir.path().join("broker-1")).unwrap();

    let host = Program::start(HOST, &arguments);
    let status = Tool::MetadataQuorum.said(host.address(), STATUS);
    assert_eq!(ids(&members(&status, "CurrentObservers")), [1], "{status}");
    assert_eq!(Tool::Topics.said(host.address(), &["--list"]), "decided\n");
    host.stop();
}
