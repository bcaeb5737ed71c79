//! Apache Kafka's verifiable producer writes while brokers are killed and started again, one at a time: what it was told is
//! kept is read back, and nothing twice (R1, T1).

use std::{
    collections::BTreeMap,
    fs,
    io::{BufRead, BufReader},
    net::SocketAddr,
    process::{Child, Command, Stdio},
    thread::{JoinHandle, sleep},
    time::{Duration, Instant},
};

use kafka_wire::{MetadataRequest, MetadataResponse, metadata_request::MetadataRequestTopic};
use kafka_wire_core::{ApiVersion, DecodeLimits, KafkaDecode, KafkaEncode, StrBytes};
use ottla_contract::frames::{self, BatchReader, FetchFrom};
use ottla_core::rng::Rng;
use ottla_tests::{client::RawClient, insist::insist_on, program::Program};
use rustix::process::{Pid, Signal, kill_process};

use super::Tool;
use crate::{HOST, is_full, tools::kafka};

const TOPIC: &str = "verified";
const BROKERS: u64 = 3;
/// What the producer sends in a second, if it can.
const THROUGHPUT: &str = "500";

/// A record's place: its partition and offset.
type Place = (i32, i64);

/// How long brokers are killed: a taste, or as long as somebody has who asks for everything.
fn duration() -> Duration {
    Duration::from_secs(if is_full() { 180 } else { 10 })
}

/// The producer as a process, and what it says of each record.
struct Producer {
    child: Child,
    heard: JoinHandle<Vec<String>>,
}

impl Producer {
    fn start(addresses: &[SocketAddr]) -> Self {
        let config = tempfile::NamedTempFile::new().unwrap();
        // On its own it would not send anything twice, and so lose what a broker took along.
        fs::write(config.path(), "enable.idempotence=true\nretries=2147483647\ndelivery.timeout.ms=120000\n").unwrap();
        let addresses: Vec<String> = addresses.iter().map(SocketAddr::to_string).collect();
        let mut command = kafka("org.apache.kafka.tools.VerifiableProducer");
        command.args(["--bootstrap-server", &addresses.join(","), "--topic", TOPIC, "--throughput", THROUGHPUT]);
        command.args(["--acks", "-1", "--command-config"]).arg(config.path());
        let mut child = command.stdin(Stdio::null()).stdout(Stdio::piped()).spawn().expect("it starts");
        let mut lines = BufReader::new(child.stdout.take().expect("its output is piped")).lines();
        // It has read its configs when it says so.
        let first = lines.next().expect("a line").unwrap();
        assert!(first.contains("startup_complete"), "{first}");
        let heard = std::thread::spawn(move || lines.map_while(Result::ok).collect());
        Self { child, heard }
    }

    /// Gives all that it has said, once everything that it has sent is answered.
    fn stop(mut self) -> Vec<String> {
        kill_process(Pid::from_child(&self.child), Signal::TERM).expect("it runs");
        self.child.wait().unwrap();
        self.heard.join().unwrap()
    }
}

/// The values, which count from 0, with their places; or a line that says that one was given up.
///
/// The tool's shutdown hook closes the producer and does not wait for the thread that sends. So the very last value can be
/// turned away by the producer itself, before any broker has heard of it.
fn acknowledged(lines: &[String]) -> Result<BTreeMap<u64, Place>, &str> {
    const CLOSED: [&str; 2] =
        ["Producer closed while send in progress", "Cannot perform operation after producer has been closed"];
    let (mut kept, mut failed) = (BTreeMap::new(), Vec::new());
    for line in lines {
        let said: serde_json::Value = serde_json::from_str(line).unwrap_or_else(|why| panic!("{why}: {line}"));
        let value = || said["value"].as_str().and_then(|value| value.parse::<u64>().ok()).expect("a value");
        let number = |name: &str| said[name].as_i64().expect("a place");
        match said["name"].as_str() {
            Some("producer_send_success") => _ = kept.insert(value(), (number("partition") as i32, number("offset"))),
            Some("producer_send_error") => failed.push((value(), CLOSED.iter().any(|it| said["message"] == *it), line)),
            _ => {}
        }
    }
    let next = kept.last_key_value().map_or(0, |(last, _)| last + 1);
    match failed.into_iter().find(|(value, is_closed, _)| !(*is_closed && *value == next)) {
        Some((.., line)) => Err(line),
        None => Ok(kept),
    }
}

/// Each partition's leader and how many are in sync with it, as one broker knows.
pub fn partitions(address: SocketAddr, topic: &str) -> std::io::Result<BTreeMap<i32, (i32, usize)>> {
    let mut asked = MetadataRequestTopic::default();
    asked.name = Some(StrBytes::from(topic.to_owned()));
    let mut request = MetadataRequest::default();
    (request.topics, request.allow_auto_topic_creation) = (Some(vec![asked]), false);
    let mut body = bytes::BytesMut::new();
    request.encode_into(&mut body, ApiVersion::new(8)).expect("a version that is served");
    let answer = RawClient::connect(address)?.ask(&frames::request(3, 8, 1, &body))?;
    let told = MetadataResponse::decode_from_bytes(answer.slice(4..), ApiVersion::new(8), DecodeLimits::default());
    let partitions = told.expect("an answer").topics.remove(0).partitions;
    let told = partitions.iter().map(|one| (one.partition_index, (one.leader_id, one.isr_nodes.len())));
    Ok(told.collect())
}

/// Waits until every broker knows that all replicas are in sync.
pub fn wait_until_whole(addresses: &[SocketAddr], topic: &str) {
    let ask_all =
        || addresses.iter().map(|address| partitions(*address, topic).unwrap_or_default()).collect::<Vec<_>>();
    insist_on("all replicas are back", ask_all, |all| {
        all.iter().all(|known| !known.is_empty() && known.values().all(|(_, in_sync)| *in_sync as u64 == BROKERS))
    });
}

/// Kills a broker, and starts it again after a while.
pub fn kill_and_start(host: &mut Program, victim: u64, down: Duration) {
    host.say(&format!("kill {victim}"));
    assert_eq!(host.next_line(), format!("killed {victim}"));
    sleep(down);
    host.say(&format!("start {victim}"));
    assert_eq!(host.next_line(), format!("started {victim}"));
}

/// All values with their places.
fn read(addresses: &[SocketAddr]) -> Vec<(u64, Place)> {
    let leaders = partitions(addresses[0], TOPIC).unwrap();
    let mut read = Vec::new();
    for (&partition, (leader, _)) in &leaders {
        let mut client = RawClient::connect(addresses[*leader as usize - 1]).unwrap();
        let mut offset = 0;
        loop {
            let from = FetchFrom { topic: TOPIC, partition, offset, wait: 0, bytes_min: 1, bytes_max: 1 << 20 };
            let fetched = frames::fetched(client.ask(&frames::fetch(3, from)).unwrap());
            assert_eq!(fetched.error, 0, "{partition} at {offset}");
            let mut batches = BatchReader::new(fetched.records);
            let before = offset;
            while let Some(records) = batches.next_batch() {
                for (at, value) in records {
                    read.push((str::from_utf8(&value).unwrap().parse().unwrap(), (partition, at)));
                    offset = at + 1;
                }
            }
            if offset == before {
                break;
            }
        }
    }
    read
}

#[test]
fn what_was_acknowledged_outlives_every_kill() {
    let seed = u64::from(std::process::id());
    println!("seed {seed}");
    let mut rng = Rng::new(seed);
    let dir = tempfile::tempdir().unwrap();
    let mut command = Command::new(HOST);
    command.args(["--brokers", "3", "--processes", "--port", "0", "--data"]).arg(dir.path()).stdin(Stdio::piped());
    let mut host = Program::spawn_commanded(&mut command);
    let addresses = host.addresses().to_vec();
    let replicated = ["--partitions", "3", "--replication-factor", "3", "--config", "min.insync.replicas=2"];
    Tool::Topics.said(addresses[0], &[&["--create", "--topic", TOPIC][..], &replicated].concat());
    wait_until_whole(&addresses, TOPIC);

    let producer = Producer::start(&addresses);
    let (begun, mut kills) = (Instant::now(), 0);
    while begun.elapsed() < duration() {
        sleep(Duration::from_millis(rng.below(1_000)));
        let victim = 1 + rng.below(BROKERS);
        kill_and_start(&mut host, victim, Duration::from_millis(rng.below(3_000)));
        wait_until_whole(&addresses, TOPIC);
        kills += 1;
    }
    let acknowledged = acknowledged(&producer.stop()).unwrap_or_else(|line| panic!("given up: {line}"));
    let read = read(&addresses);
    println!("{kills} kills, {} records acknowledged, {} read", acknowledged.len(), read.len());
    assert!(acknowledged.len() > 100, "nothing was tried");
    assert!(acknowledged.keys().copied().eq(0..acknowledged.len() as u64), "one was never answered");

    let mut places: BTreeMap<u64, Vec<Place>> = BTreeMap::new();
    read.iter().for_each(|(value, place)| places.entry(*value).or_default().push(*place));
    let twice: Vec<_> = places.iter().filter(|(_, places)| places.len() > 1).collect();
    assert!(twice.is_empty(), "there more than once: {twice:?}");
    let lost: Vec<_> = acknowledged.iter().filter(|(value, place)| places.get(value) != Some(&vec![**place])).collect();
    assert!(lost.is_empty(), "{} acknowledged and not where they were: {lost:?}", lost.len());
    assert_eq!(read.len(), acknowledged.len(), "more is there than was sent");
    host.stop();
}

#[test]
fn only_the_last_value_may_be_turned_away_and_only_for_the_close() {
    let kept = |value| format!(r#"{{"name":"producer_send_success","value":"{value}","partition":0,"offset":7}}"#);
    let failed = |value, why| format!(r#"{{"name":"producer_send_error","value":"{value}","message":"{why}"}}"#);
    let closed = "Producer closed while send in progress";
    // What is under way is answered after the close.
    assert_eq!(acknowledged(&[failed(1, closed), kept(0)]), Ok([(0, (0, 7))].into()));
    for given_up in [failed(0, closed), failed(3, closed), failed(2, "Expiring 1 record(s)")] {
        assert_eq!(acknowledged(&[given_up.clone(), kept(1)]), Err(given_up.as_str()));
    }
}
