//! Apache Kafka's administrative tools say the same of our broker as of Apache Kafka.

use std::net::SocketAddr;

use ottla_contract::frames;
use ottla_tests::{
    client::{RawClient, now},
    insist::insist_on,
    program::Program,
};

use super::{apache::apache, tool::Tool};
use crate::HOST;

/// Runs one tool after the other against `address` and gives what each said, ids and times left out.
pub(super) fn told(address: SocketAddr, steps: &[(Tool, &[&str])]) -> Vec<String> {
    let each = |(tool, arguments): &(Tool, &[&str])| {
        let ended = tool.ask(address, arguments);
        let said = ended.all().replace(&address.to_string(), "ADDRESS");
        let mut lines: Vec<_> = said.lines().filter(|line| !is_of_java(line)).map(settled).collect();
        // Tools keep partitions in maps without order.
        lines.sort();
        format!("{tool:?} {arguments:?} ended with {}:\n{}", ended.code, lines.join("\n"))
    };
    steps.iter().map(each).collect()
}

/// The lines that only say where in Java an error came from.
fn is_of_java(line: &str) -> bool {
    line.starts_with("\tat ") || line.starts_with("\t... ")
}

/// Leaves out ids, times, the defaults that only ours tells beside what is set, and what only Kafka sets for a cluster.
fn settled(line: &str) -> String {
    let words = line.split('\t').map(|word| if word.starts_with("TopicId: ") { "TopicId" } else { word });
    let line = words
        .collect::<Vec<_>>()
        .join("\t")
        .replace(", DEFAULT_CONFIG:log.retention.ms=604800000", "")
        .replace("min.insync.replicas=1,", "");
    match line.split_once("] ERROR ") {
        Some((_, error)) if line.starts_with('[') => error.to_owned(),
        _ => line,
    }
}

fn assert_same(steps: &[(Tool, &[&str])]) {
    assert_same_after(|_| {}, steps);
}

/// Both are asked at once, each after `prepare`.
fn assert_same_after(prepare: impl Fn(RawClient) + Sync, steps: &[(Tool, &[&str])]) {
    let host = Program::start(HOST, &["--port", "0"]);
    let ask = |address: SocketAddr| {
        prepare(RawClient::connect(address).unwrap());
        told(address, steps)
    };
    let (theirs, ours) = std::thread::scope(|scope| {
        let theirs = scope.spawn(|| ask(apache()));
        let ours = ask(host.address());
        (theirs.join().unwrap(), ours)
    });
    for (ours, theirs) in ours.iter().zip(&theirs) {
        assert_eq!(ours, theirs);
    }
    host.stop();
}

#[test]
fn kafka_topics() {
    const TOPIC: &[&str] = &["--topic", "tools-topics"];
    assert_same(&[
        (Tool::Topics, &[TOPIC, &["--create", "--partitions", "3", "--config", "retention.ms=1000000"]].concat()),
        (Tool::Topics, &[TOPIC, &["--create"]].concat()),
        (Tool::Topics, &[TOPIC, &["--list"]].concat()),
        (Tool::Topics, &[TOPIC, &["--describe"]].concat()),
        (Tool::Topics, &[TOPIC, &["--alter", "--partitions", "5"]].concat()),
        (Tool::Topics, &[TOPIC, &["--alter", "--partitions", "2"]].concat()),
        (Tool::Topics, &[TOPIC, &["--describe"]].concat()),
        (Tool::Topics, &[TOPIC, &["--delete"]].concat()),
        (Tool::Topics, &[TOPIC, &["--describe"]].concat()),
    ]);
}

#[test]
fn kafka_configs() {
    const TOPIC: &[&str] = &["--entity-type", "topics", "--entity-name", "tools-configs"];
    assert_same(&[
        (Tool::Topics, &["--create", "--topic", "tools-configs", "--partitions", "1"]),
        (Tool::Configs, &[TOPIC, &["--alter", "--add-config", "retention.ms=5000000,compression.type=zstd"]].concat()),
        (Tool::Configs, &[TOPIC, &["--describe"]].concat()),
        (Tool::Configs, &[TOPIC, &["--alter", "--add-config", "retention.ms=never"]].concat()),
        (Tool::Configs, &[TOPIC, &["--alter", "--delete-config", "retention.ms"]].concat()),
        (Tool::Configs, &[TOPIC, &["--describe"]].concat()),
    ]);
}

#[test]
fn kafka_get_offsets_and_kafka_delete_records() {
    const NAME: &str = "tools-offsets";
    let file = tempfile::NamedTempFile::new().unwrap();
    let text = r#"{"version":1,"partitions":[{"topic":"T","partition":0,"offset":3},{"topic":"T","partition":1,"offset":-1}]}"#;
    std::fs::write(file.path(), text.replace("\"T\"", &format!("{NAME:?}"))).unwrap();
    let prepare = |mut client: RawClient| {
        assert_eq!(frames::created(client.ask(&frames::create_topic(1, NAME, 2, &[])).unwrap()), 0);
        fill(&mut client, NAME);
    };
    assert_same_after(
        prepare,
        &[
            (Tool::GetOffsets, &["--topic", NAME]),
            (Tool::DeleteRecords, &["--offset-json-file", file.path().to_str().unwrap()]),
            (Tool::GetOffsets, &["--topic", NAME, "--time", "earliest"]),
            (Tool::GetOffsets, &["--topic", NAME, "--time", "max-timestamp"]),
        ],
    );
}

#[test]
fn kafka_console_consumer_and_kafka_consumer_groups() {
    const NAME: &str = "tools-groups";
    const OF_TOPIC: &[&str] = &["--group", NAME, "--topic", NAME];
    const READING: &[&str] = &["--from-beginning", "--timeout-ms", "60000", "--max-messages"];
    let prepare = |mut client: RawClient| {
        assert_eq!(frames::created(client.ask(&frames::create_topic(1, NAME, 1, &[])).unwrap()), 0);
        fill(&mut client, NAME);
    };
    assert_same_after(
        prepare,
        &[
            (Tool::ConsoleConsumer, &[OF_TOPIC, READING, &["4"]].concat()),
            (Tool::ConsumerGroups, &["--describe", "--group", NAME]),
            (Tool::ConsumerGroups, &["--describe", "--group", NAME, "--state"]),
            (Tool::ConsumerGroups, &["--describe", "--group", NAME, "--members"]),
            (Tool::ConsoleConsumer, &[OF_TOPIC, READING, &["2"]].concat()),
            (Tool::ConsumerGroups, &[OF_TOPIC, &["--reset-offsets", "--to-offset", "1", "--execute"]].concat()),
            (Tool::ConsumerGroups, &["--describe", "--group", NAME]),
            (Tool::ConsumerGroups, &[OF_TOPIC, &["--delete-offsets"]].concat()),
            (Tool::ConsumerGroups, &["--delete", "--group", NAME]),
            (Tool::ConsumerGroups, &["--describe", "--group", NAME]),
            (Tool::ConsumerGroups, &["--delete", "--group", NAME]),
        ],
    );
}

/// Seven records on partition 0, at rising times from now on.
fn fill(client: &mut RawClient, topic: &str) {
    let now = now();
    (0..7).for_each(|sent| produce_to_new(client, topic, &frames::batch(now + sent, &[b"value"])));
}

/// To partition 0. A creation is answered before the broker knows of the topic, and before it leads it.
pub fn produce_to_new(client: &mut RawClient, topic: &str, records: &[u8]) {
    let request = frames::produce(2, -1, topic, 0, records);
    let produce = || frames::produced(client.ask(&request).unwrap()).error;
    assert_eq!(insist_on("it leads", produce, |error| !matches!(error, 3 | 6)), 0);
}
