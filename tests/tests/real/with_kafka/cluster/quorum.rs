//! What tools tell of the quorum, the brokers and what they can: the same of three of ours as of three of Apache Kafka.

use std::{
    collections::BTreeSet,
    time::{Duration, SystemTime},
};

use super::{super::apache::apache_cluster, Both, STATUS, Tool, value};

const REPLICATION: &[&str] = &["describe", "--replication"];
/// Labels of a status behind which each cluster has numbers of its own.
const NUMBERS: &[&str] = &["LeaderEpoch", "HighWatermark", "MaxFollowerLag", "MaxFollowerLagTimeMs"];
/// Features of Apache Kafka 4.4 that are not built here.
const NOT_BUILT: &[&str] = &["share.version", "streams.version"];

/// Without the numbers behind `before`.
fn without_ports(text: &str, before: &str) -> String {
    let mut parts = text.split(before);
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |settled, part| settled + before + part.trim_start_matches(|digit: char| digit.is_ascii_digit()))
}

#[test]
fn the_quorum_is_told_by_any_broker() {
    let both = Both::start();
    let statuses = both.said(0, Tool::MetadataQuorum, STATUS);
    let ids = both.said(1, Tool::Cluster, &["cluster-id"]);
    let settled = [0, 1].map(|side| {
        let status = &statuses[side];
        assert_eq!(ids[side], format!("Cluster ID: {}\n", value(status, "ClusterId")));
        assert!(["1", "2", "3"].contains(&value(status, "LeaderId")), "{status}");
        let row = |line: &str| {
            let (label, value) = line.split_once(':').unwrap_or_else(|| panic!("{status}"));
            match label {
                "ClusterId" | "LeaderId" => label.to_owned(),
                _ if NUMBERS.contains(&label) => {
                    assert!(value.trim().parse::<i64>().is_ok_and(|number| number >= 0), "{status}");
                    label.to_owned()
                }
                _ => without_ports(line, "CONTROLLER://127.0.0.1:"),
            }
        };
        status.lines().map(row).collect::<Vec<_>>()
    });
    assert_eq!(settled[0], settled[1]);
    let replications = both.said(2, Tool::MetadataQuorum, REPLICATION);
    let [ours, theirs] = [0, 1].map(|side| replicas(&replications[side], value(&statuses[side], "LeaderId")));
    assert_eq!(ours, theirs);
    both.ours.stop();
}

/// The columns, then each member with its log dir and what it is. The leader stands first, and is whoever it is.
fn replicas(told: &str, leader: &str) -> (Vec<String>, BTreeSet<String>, Vec<[String; 2]>) {
    let words = |line: &str| line.split_whitespace().map(str::to_owned).collect::<Vec<_>>();
    let mut lines = told.lines();
    let columns = words(lines.next().unwrap());
    let now = SystemTime::UNIX_EPOCH.elapsed().unwrap();
    let (mut ids, mut rows) = (BTreeSet::new(), Vec::new());
    for line in lines {
        let [id, directory, end, lag, fetched, caught_up, status] = &words(line)[..] else { panic!("{told}") };
        assert!(end.parse::<i64>().unwrap() > 0 && lag.parse::<i64>().unwrap() >= 0, "{told}");
        for at in [fetched, caught_up].map(|at| Duration::from_millis(at.parse().unwrap())) {
            assert!(now.abs_diff(at) < Duration::from_secs(60), "{told}");
        }
        assert_eq!(id == leader, status == "Leader", "{told}");
        ids.insert(id.clone());
        rows.push([directory.clone(), status.clone()]);
    }
    (columns, ids, rows)
}

/// Name, lowest, highest and present level of each feature.
fn features(told: &str) -> Vec<Vec<String>> {
    let row = |line: &str| {
        let words: Vec<&str> = line.split_whitespace().collect();
        let (labels, values): (Vec<&str>, Vec<&str>) = words.chunks(2).map(|pair| (pair[0], pair[1])).unzip();
        let known = ["Feature:", "SupportedMinVersion:", "SupportedMaxVersion:", "FinalizedVersionLevel:", "Epoch:"];
        assert_eq!(labels, known, "{told}");
        assert!(values[4].parse::<i64>().unwrap() > 0, "{told}");
        values[..4].iter().map(|value| (*value).to_owned()).collect()
    };
    told.lines().map(row).collect()
}

#[test]
fn features_are_at_the_levels_of_apache_kafka() {
    let both = Both::start();
    let [ours, mut theirs] = both.said(0, Tool::Features, &["describe"]).map(|told| features(&told));
    theirs.retain(|row| !NOT_BUILT.contains(&&*row[0]));
    for row in theirs.iter_mut().filter(|row| row[0] == "metadata.version") {
        // No log of an older cluster is written here.
        row[1] = row[2].clone();
    }
    assert_eq!(ours, theirs);

    let refused = both.addresses(1).map(|address| {
        let ended = Tool::Features.ask(address, &["upgrade", "--feature", "nonsense=1"]);
        (ended.code, without_ports(&ended.all(), "Local controller "))
    });
    assert_eq!(refused[0], refused[1]);
    for (verb, level) in [("downgrade", 0), ("upgrade", 1)] {
        let feature = format!("eligible.leader.replicas.version={level}");
        let changed = both.said(1, Tool::Features, &[verb, "--feature", &feature]);
        assert_eq!(changed[0], changed[1]);
        let [ours, _] = both.said(2, Tool::Features, &["describe"]);
        assert_eq!(features(&ours)[0][3], level.to_string(), "{ours}");
    }
    both.ours.stop();
}

#[test]
fn every_broker_and_what_it_serves_is_told() {
    let both = Both::start();
    let endpoints = both.said(1, Tool::Cluster, &["list-endpoints", "--include-fenced-brokers"]);
    assert_eq!(without_ports(&endpoints[0], "127.0.0.1 "), without_ports(&endpoints[1], "127.0.0.1 "));

    let [ours, theirs] = both.said(2, Tool::BrokerApiVersions, &[]);
    for (told, addresses) in [(&ours, both.ours.addresses()), (&theirs, apache_cluster())] {
        for (id, address) in (1..).zip(addresses) {
            let head = format!("{address} (id: {id} rack: null isFenced: false) -> (");
            assert!(told.lines().any(|line| line == head), "no `{head}` in {told}");
        }
    }
    let usable = |said: &str| {
        let lines = said.lines().filter(|line| line.contains("[usable: "));
        lines.map(|line| line.trim_end_matches(',').to_owned()).collect::<BTreeSet<_>>()
    };
    let (ours, theirs) = (usable(&ours), usable(&theirs));
    assert!(ours.len() >= 40 && ours.is_subset(&theirs), "{} {:?}", ours.len(), ours.difference(&theirs));
    both.ours.stop();
}
