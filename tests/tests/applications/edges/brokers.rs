//! Brokers of which one config is as small or as large as it may be: none panics, with none time stands still, and they serve
//! unless the value itself is in the way.

use std::time::Duration;

use ottla_core::{
    client::{
        Client, ClientError, ClientOptions, Question, Reply,
        question::{Content, NewRecords, NewTopic, ProducerRecord},
    },
    config::{BrokerConfig, ProducerConfig},
};

use super::{RECORDS, member, read, troubles};
use crate::{
    caller::Caller,
    cluster::{API_TIMEOUT, Cluster, REQUEST_TIMEOUT},
};

/// After each of two transactions. The second begins a segment; then retention and the cleaner have a turn at the first.
const REST: Duration = Duration::from_secs(15);

fn create(cluster: &mut Cluster) -> Result<(), ClientError> {
    let client = Client::new(cluster.client_options());
    let topics = vec![NewTopic { name: "a".to_owned(), ..NewTopic::default() }];
    let creation = Question::CreateTopics { topics, validate_only: false };
    let reply = Caller::new(cluster, client).result_of(cluster, creation, API_TIMEOUT)?;
    let Reply::CreateTopics(mut results) = reply else { panic!("{reply:?}") };
    results.remove(0).map(drop)
}

fn transact(cluster: &mut Cluster) -> Result<(), ClientError> {
    let config = [("transactional.id", "t"), ("max.block.ms", "5000"), ("delivery.timeout.ms", "5000")];
    let producer = ProducerConfig::with(&config, REQUEST_TIMEOUT).unwrap();
    let client = Client::new(ClientOptions { producer, ..cluster.client_options() });
    let mut writer = Caller::new(cluster, client);
    let record = |key: usize| ProducerRecord {
        topic: "a".into(),
        key: Content::Bytes(key.to_string().into()),
        ..Default::default()
    };
    let produce = Question::Produce(NewRecords { records: (0..RECORDS).map(record).collect(), ..Default::default() });
    let commit = Question::EndTransaction { is_committed: true };
    for question in [Question::InitTransactions, Question::BeginTransaction, produce, commit] {
        if let Reply::Produce(results) = writer.result_of(cluster, question, 2 * API_TIMEOUT)? {
            results.into_iter().try_for_each(|result| result.map(drop))?;
        }
    }
    cluster.kill(writer.process);
    Ok(())
}

fn write(cluster: &mut Cluster) -> Result<(), ClientError> {
    create(cluster)?;
    for _ in 0..2 {
        transact(cluster)?;
        cluster.run(REST, &mut []);
    }
    Ok(())
}

fn serve(size: i32, (name, value): (&str, &str)) -> Option<&'static str> {
    let mut config = BrokerConfig { segment_age: REST / 2, ..Cluster::config(size) };
    config.cleanup_policy.is_compacted = true;
    config.set(name, value).ok()?;
    let mut cluster = Cluster::of(size, config);
    if let Err(why) = write(&mut cluster) {
        return Some(why.name());
    }
    let reads = |protocol| read(&mut cluster, member(protocol, &[("group.id", protocol)]).unwrap(), "a");
    ["consumer", "classic"].into_iter().find_map(reads)
}

const IN_THE_WAY: &[&str] = &[
    "socket.request.max.bytes=1: REQUEST_TIMED_OUT",
    "num.partitions=2147483647: POLICY_VIOLATION",
    "log.retention.bytes=0: nothing",
    "log.retention.ms=0: nothing",
    "log.retention.ms=1: nothing",
    "log.segment.bytes=1: RECORD_LIST_TOO_LARGE",
    // The coordinator's own records are too large.
    "message.max.bytes=0: UNKNOWN_SERVER_ERROR",
    "message.max.bytes=1: UNKNOWN_SERVER_ERROR",
    "broker.session.timeout.ms=1: INVALID_REPLICATION_FACTOR",
    "broker.heartbeat.interval.ms=2147483647: REQUEST_TIMED_OUT",
    "log.message.timestamp.before.max.ms=0: INVALID_TIMESTAMP",
    "log.message.timestamp.before.max.ms=1: INVALID_TIMESTAMP",
    "offsets.topic.num.partitions=2147483647: nothing",
    "offsets.topic.segment.bytes=1: UNKNOWN_SERVER_ERROR",
    // A classic group is empty, and goes, while its first member comes back with the id that it was given.
    "offsets.retention.check.interval.ms=1: nothing",
    "group.min.session.timeout.ms=2147483647: INVALID_SESSION_TIMEOUT",
    "group.max.session.timeout.ms=0: INVALID_SESSION_TIMEOUT",
    "group.max.session.timeout.ms=1: INVALID_SESSION_TIMEOUT",
    "group.initial.rebalance.delay.ms=2147483647: nothing",
    "group.consumer.session.timeout.ms=1: nothing",
    "transaction.state.log.num.partitions=2147483647: REQUEST_TIMED_OUT",
    "transaction.state.log.segment.bytes=1: UNKNOWN_SERVER_ERROR",
    "transaction.max.timeout.ms=1: INVALID_TRANSACTION_TIMEOUT",
];

#[test]
fn a_cluster_serves() {
    assert_eq!(troubles(BrokerConfig::ROWS, |edge| serve(3, edge)), IN_THE_WAY);
}

#[test]
fn a_broker_on_its_own_serves_and_needs_no_session() {
    let expected: Vec<&str> = IN_THE_WAY.iter().copied().filter(|edge| !edge.starts_with("broker.")).collect();
    assert_eq!(troubles(BrokerConfig::ROWS, |edge| serve(1, edge)), expected);
}
