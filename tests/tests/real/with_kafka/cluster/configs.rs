//! Configs of topics, of one broker and of all, and from where each comes.

use super::{Both, Tool};

const BROKERS: &[&str] = &["--entity-type", "brokers"];
const ALL: &[&str] = &["--entity-type", "brokers", "--entity-default"];
const SECOND: &[&str] = &["--entity-type", "brokers", "--entity-name", "2"];
const TOPIC: &[&str] = &["--entity-type", "topics", "--entity-name", "configured"];
const METRICS: &[&str] = &["--entity-type", "client-metrics"];

#[test]
fn configs_are_told_from_where_they_come() {
    const DESCRIBE: &[&str] = &["--describe"];
    let both = Both::start();
    both.said(1, Tool::Topics, &["--create", "--topic", "configured", "--partitions", "3"]);
    let steps = [
        (2, ALL, &["--alter", "--add-config", "log.retention.ms=7000000"][..]),
        (0, SECOND, &["--alter", "--add-config", "log.retention.ms=6000000"]),
        (1, TOPIC, &["--alter", "--add-config", "compression.type=zstd"]),
        (0, BROKERS, DESCRIBE),
        (2, TOPIC, DESCRIBE),
        (2, SECOND, &["--alter", "--delete-config", "log.retention.ms"]),
        (2, SECOND, DESCRIBE),
        (0, ALL, &["--alter", "--delete-config", "log.retention.ms"]),
        (1, ALL, DESCRIBE),
        (2, METRICS, DESCRIBE),
    ];
    for (broker, of, what) in steps {
        let [ours, theirs] = both.said(broker, Tool::Configs, &[of, what].concat());
        // Kafka's own default is one in hours, which it goes by.
        let theirs = theirs.replace("log.retention.hours=168", "log.retention.ms=604800000");
        assert_eq!(ours, theirs, "{of:?} {what:?}");
    }
    both.ours.stop();
}
