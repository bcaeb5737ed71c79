//! `kafka-reassign-partitions`, with throttles and without, `kafka-leader-election` and `kafka-log-dirs`.

use std::{
    io::Write,
    net::SocketAddr,
    time::{Duration, Instant},
};

use ottla_contract::frames;
use ottla_tests::{
    client::{RawClient, now},
    insist::insist_on,
};

use super::{
    super::{
        apache::{apache, apache_log_dir},
        tools::{produce_to_new, told},
    },
    Tool, start,
};

/// `--verify` takes the throttles away then.
fn wait_until_moved(address: SocketAddr, file: &[&str], topic: &str) {
    let verify = || Tool::ReassignPartitions.said(address, &[file, &["--verify"]].concat());
    insist_on("it has moved", verify, |said| {
        said.contains(&format!("Reassignment of partition {topic}-0 is completed."))
    });
}

/// The file that moves partition 0 of `topic`.
fn plan(topic: &str, replicas: &str) -> tempfile::NamedTempFile {
    let mut file = tempfile::NamedTempFile::new().unwrap();
    let partition = format!("{{\"topic\":\"{topic}\",\"partition\":0,\"replicas\":[{replicas}]}}");
    write!(file, "{{\"version\":1,\"partitions\":[{partition}]}}").unwrap();
    file
}

/// Of a cluster of three as of Apache Kafka's only broker, each with its logs somewhere else.
fn settled(said: Vec<String>) -> Vec<String> {
    let theirs = apache_log_dir().display().to_string();
    let settled = |text: String| text.replace("on brokers 1,2,3", "on broker 1").replace(&theirs, "/tmp/kafka-logs");
    said.into_iter().map(settled).collect()
}

#[test]
fn what_stays_is_told_as_apache_kafka_does() {
    let host = start();
    let (stays, goes) = (plan("stays", "1"), plan("stays", "9"));
    let [stays, goes] = [&stays, &goes].map(|file| ["--reassignment-json-file", file.path().to_str().unwrap()]);
    let steps: [(Tool, &[&str]); 9] = [
        (Tool::Topics, &["--create", "--topic", "stays", "--replica-assignment", "1"]),
        (Tool::ReassignPartitions, &[&stays[..], &["--execute"]].concat()),
        (Tool::ReassignPartitions, &[&stays[..], &["--verify"]].concat()),
        (Tool::ReassignPartitions, &[&goes[..], &["--execute"]].concat()),
        (Tool::ReassignPartitions, &[&stays[..], &["--cancel"]].concat()),
        (Tool::ReassignPartitions, &["--list"]),
        (Tool::LeaderElection, &["--election-type", "preferred", "--topic", "stays", "--partition", "0"]),
        (Tool::LeaderElection, &["--election-type", "unclean", "--topic", "stays", "--partition", "0"]),
        (Tool::LeaderElection, &["--election-type", "preferred", "--topic", "stays", "--partition", "7"]),
    ];
    let ask = |address: SocketAddr| settled(told(address, &steps));
    let (ours, theirs) = (ask(host.addresses()[1]), ask(apache()));
    for (ours, theirs) in ours.iter().zip(&theirs) {
        assert_eq!(ours, theirs);
    }
    let described =
        Tool::LogDirs.said(host.addresses()[2], &["--describe", "--broker-list", "1", "--topic-list", "stays"]);
    let theirs = Tool::LogDirs.said(apache(), &["--describe", "--broker-list", "1", "--topic-list", "stays"]);
    assert_eq!(without_path(&described), without_path(&theirs));
    host.stop();
}

/// Each keeps its logs somewhere else.
fn without_path(said: &str) -> String {
    let (head, json) = said.trim_end().rsplit_once('\n').unwrap_or_else(|| panic!("two lines: {said}"));
    let mut told: serde_json::Value = serde_json::from_str(json).unwrap_or_else(|why| panic!("{why}: {json}"));
    assert!(told["brokers"][0]["logDirs"][0]["logDir"].is_string(), "{json}");
    told["brokers"][0]["logDirs"][0]["logDir"] = "somewhere".into();
    format!("{head}\n{told}")
}

/// The line of `kafka-topics --describe` for partition 0, from its leader on, in-sync replicas in order.
fn placed(address: SocketAddr, topic: &str) -> String {
    let said = Tool::Topics.said(address, &["--describe", "--topic", topic]);
    let field = |label: &str| {
        let found = said.split(['\t', '\n']).find_map(|word| word.strip_prefix(label));
        found.unwrap_or_else(|| panic!("no {label} in {said}")).trim().to_owned()
    };
    let isr = field("Isr: ");
    let mut isr: Vec<&str> = isr.split(',').collect();
    isr.sort_unstable();
    format!("{} of {}, in sync {}", field("Leader: "), field("Replicas: "), isr.join(","))
}

#[test]
fn a_partition_moves_and_its_preferred_leader_leads() {
    let host = start();
    let [first, second, third] = host.addresses()[..] else { panic!("three brokers") };
    Tool::Topics.said(first, &["--create", "--topic", "goes", "--replica-assignment", "1:2"]);
    assert_eq!(placed(second, "goes"), "1 of 1,2, in sync 1,2");
    for (replicas, after) in [("3,2", "3 of 3,2, in sync 2,3"), ("2,3", "3 of 2,3, in sync 2,3")] {
        let plan = plan("goes", replicas);
        let file = ["--reassignment-json-file", plan.path().to_str().unwrap()];
        let begun = Tool::ReassignPartitions.said(second, &[&file[..], &["--execute"]].concat());
        assert!(begun.ends_with("Successfully started partition reassignment for goes-0\n"), "{begun}");
        wait_until_moved(third, &file, "goes");
        assert_eq!(placed(first, "goes"), after);
    }
    let elected =
        Tool::LeaderElection.said(first, &["--election-type", "preferred", "--topic", "goes", "--partition", "0"]);
    assert_eq!(elected, "Successfully completed leader election (PREFERRED) for partitions goes-0\n");
    assert_eq!(placed(third, "goes"), "2 of 2,3, in sync 2,3");
    host.stop();
}

/// Four megabytes at half of one a second. The first may go at once, and one more before its brokers hear of the throttle.
#[test]
fn a_throttled_move_takes_its_time() {
    let host = start();
    let [first, second, _] = host.addresses()[..] else { panic!("three brokers") };
    Tool::Topics.said(first, &["--create", "--topic", "slow", "--replica-assignment", "1"]);
    let mut leader = RawClient::connect(first).unwrap();
    for _ in 0..8 {
        produce_to_new(&mut leader, "slow", &frames::batch(now(), &[&[7; 1 << 19]]));
    }
    let plan = plan("slow", "2");
    let file = ["--reassignment-json-file", plan.path().to_str().unwrap()];
    let begun = Instant::now();
    let said_of_it =
        Tool::ReassignPartitions.said(second, &[&file[..], &["--execute", "--throttle", "500000"]].concat());
    assert!(said_of_it.contains("The inter-broker throttle limit was set to 500000 B/s"), "{said_of_it}");
    let throttles =
        |entity: &[&str]| Tool::Configs.said(first, &[&["--describe"], entity].concat()).contains("throttled");
    let (topic, broker) = (["--topic", "slow"], ["--broker", "1"]);
    assert!(throttles(&topic) && throttles(&broker));
    wait_until_moved(first, &file, "slow");
    assert!(begun.elapsed() > Duration::from_secs(2), "{:?}", begun.elapsed());
    assert!(!throttles(&topic) && !throttles(&broker));
    assert_eq!(placed(first, "slow"), "2 of 2, in sync 2");
    host.stop();
}
