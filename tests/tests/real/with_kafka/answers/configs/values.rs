//! Every config that can be altered, with the values at the edges of every kind: both take it, or refuse it in the same words.

use ottla_core::config::{BrokerConfig, GroupConfig, InertConfig, TopicConfig};

use super::{BROKER, BROKER_CONFIGS, Both, GROUP, SET, TOPIC, altering, compare, compare_clusters};

const EDGES: &str = "-9223372036854775808 -2147483649 -131073 -3 -2 -1 0 1 3 4 10 18 23 1048575 1048576 2147483647 2147483648 \
    4294967296 9223372036854775807 9223372036854775808 0.5 .5 1.5 -0.5 1e-1 false * 0:1 x";

/// Kafka refuses these where we do, but shows the value as Java prints it, or from a check outside its table.
const IN_OTHER_WORDS: [&str; 4] = [".ratio", ".throttled.replicas", "log.roll.ms", "log.roll.jitter.ms"];

/// What the header of IncrementalAlterConfigs tells.
fn differs(kind: i8, config: &str, number: i64) -> bool {
    match config {
        "segment.bytes" | "log.segment.bytes" => number < 1 << 20,
        "log.cleaner.dedupe.buffer.size" => number <= 1 << 20,
        "log.retention.ms" => number == 0,
        "num.io.threads" | "num.network.threads" | "min.insync.replicas" => {
            kind == BROKER && (1..1 << 31).contains(&number)
        }
        _ => false,
    }
}

fn check(both: &mut Both, kind: i8, resource: &str, configs: impl Iterator<Item = &'static str>) {
    for config in configs {
        let is_alike = |value: &&str| !value.parse().is_ok_and(|number| differs(kind, config, number));
        for value in EDGES.split(' ').chain([""]).filter(is_alike) {
            let mut request = altering(kind, resource, &[(config, SET, Some(value))]);
            request.validate_only = true;
            both.ask_settled(
                &format!("{config}={value}"),
                1,
                |_| request.clone(),
                |answer| {
                    if IN_OTHER_WORDS.iter().any(|ending| config.ends_with(ending)) {
                        answer.responses[0].error_message = None;
                    }
                },
            );
        }
    }
}

#[test]
fn of_a_topic() {
    let story = |name: &'static str| {
        move |both: &mut Both| {
            both.create(name, 1, &[]);
            check(both, TOPIC, name, TopicConfig::ROWS.iter().map(|row| row.name));
            check(both, TOPIC, name, InertConfig::ROWS.iter().map(|row| row.name));
        }
    };
    compare(story("with-edges"));
    compare_clusters(story("with-edges-in-a-cluster"));
}

#[test]
fn of_a_group() {
    compare(|both| check(both, GROUP, "with-edges", GroupConfig::ROWS.iter().map(|row| row.name)));
}

#[test]
fn of_a_broker() {
    let _alone = BROKER_CONFIGS.lock();
    compare(|both| check(both, BROKER, "1", BrokerConfig::ROWS.iter().filter(|row| row.dynamic).map(|row| row.name)));
}
