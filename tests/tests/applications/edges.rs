//! Clients of which one config is as small or as large as it may be, and topics that no broker can have.

mod brokers;

use std::{panic::catch_unwind, time::Duration};

use ottla_core::{
    client::{
        Client, ClientError, ClientOptions, Question, Reply,
        consumer::{
            ConsumerOptions, Polled, Subscription,
            machine::{Asked, ConsumerMachine, ConsumerReply},
        },
        question::{NewRecords, ProducerRecord},
    },
    config::{ConfigRow, ConsumerConfig, ProducerConfig, value::Kind},
};

use crate::{
    caller::Caller,
    cluster::{API_TIMEOUT, Cluster, REQUEST_TIMEOUT},
    consumers::creation,
};

const STEP: Duration = Duration::from_millis(50);
const RECORDS: usize = 5;

/// With a topic `a`.
fn cluster() -> Cluster {
    let mut cluster = Cluster::of(1, Cluster::config(1));
    let operator = Client::new(cluster.client_options());
    Caller::new(&mut cluster, operator).wait_for(&mut cluster, creation(&["a"]), API_TIMEOUT);
    cluster
}

/// A record to each. Gives the names of the errors.
fn write(cluster: &mut Cluster, producer: ProducerConfig, topics: &[&str]) -> Vec<&'static str> {
    let client = Client::new(ClientOptions { producer, ..cluster.client_options() });
    let mut writer = Caller::new(cluster, client);
    let records = topics.iter().map(|topic| ProducerRecord { topic: topic.to_string(), ..ProducerRecord::default() });
    let records = NewRecords { records: records.collect(), ..NewRecords::default() };
    writer.ask(cluster, Question::Produce(records), API_TIMEOUT);
    cluster.run(STEP, &mut [&mut writer]);
    writer.wait_for(cluster, Question::Flush, API_TIMEOUT);
    let Some((.., Ok(Reply::Produce(results)))) = writer.answers.pop() else { panic!("the call was refused") };
    results.iter().filter_map(|result| result.as_ref().err().map(ClientError::name)).collect()
}

/// What a member comes to within a few seconds: `None` for all records, else the name of an error or "nothing".
fn read(cluster: &mut Cluster, config: ConsumerConfig, topic: &str) -> Option<&'static str> {
    let (member, within) = ("m".to_owned(), API_TIMEOUT);
    let options = ConsumerOptions { config, member, api_timeout: within, metadata_age_max: within, seed: 0 };
    let machine = ConsumerMachine::new(cluster.client_options(), options);
    let (mut reader, mut count, until) = (Caller::new(cluster, machine), 0, cluster.now + within);
    reader.ask(cluster, Asked::Subscribe(Subscription::Topics(vec![topic.into()])), within);
    while count < RECORDS && cluster.now < until {
        reader.ask(cluster, Asked::Poll { within: STEP }, STEP);
        cluster.run(STEP, &mut [&mut reader]);
        for (.., result) in reader.answers.drain(..) {
            match result {
                Ok(ConsumerReply::Polled(Polled::Records(records))) => count += records.len(),
                Ok(_) => {}
                Err(why) => return Some(why.name()),
            }
        }
    }
    reader.wait_for(cluster, Asked::Close { within }, within);
    (count < RECORDS).then_some("nothing")
}

fn member(protocol: &str, config: &[(&str, &str)]) -> Option<ConsumerConfig> {
    let usual = [("group.id", "g"), ("group.protocol", protocol), ("auto.offset.reset", "earliest")];
    ConsumerConfig::with(&[&usual, config].concat()).ok()
}

/// Each edge of each number at which `run` does not go well, with what it says.
fn troubles<C>(rows: &[ConfigRow<C>], run: fn((&str, &str)) -> Option<&'static str>) -> Vec<String> {
    let numbers = rows.iter().filter(|row| matches!(row.kind, Kind::Int | Kind::Long));
    let edges = numbers.flat_map(|row| ["0", "1", "2147483647", "9223372036854775807"].map(|value| (row.name, value)));
    let tried = edges.map(|edge| (edge, catch_unwind(|| run(edge)).unwrap_or(Some("a panic"))));
    tried.filter_map(|((name, value), trouble)| Some(format!("{name}={value}: {}", trouble?))).collect()
}

#[test]
fn a_producer_writes_or_says_why_not() {
    let found = troubles(ProducerConfig::ROWS, |edge| {
        let config = ProducerConfig::with(&[edge], REQUEST_TIMEOUT).ok()?;
        write(&mut cluster(), config, &["a"; RECORDS]).pop()
    });
    let expected = [
        "buffer.memory=0: MESSAGE_TOO_LARGE",
        "buffer.memory=1: MESSAGE_TOO_LARGE",
        "max.block.ms=0: REQUEST_TIMED_OUT",
        "max.block.ms=1: REQUEST_TIMED_OUT",
        "max.request.size=0: MESSAGE_TOO_LARGE",
        "max.request.size=1: MESSAGE_TOO_LARGE",
    ];
    assert_eq!(found, expected);
}

#[test]
fn a_member_reads_or_says_why_not() {
    let found = troubles(ConsumerConfig::ROWS, |edge| {
        ["consumer", "classic"].into_iter().find_map(|protocol| {
            let (config, mut cluster) = (member(protocol, &[edge])?, cluster());
            write(&mut cluster, ProducerConfig::default(), &["a"; RECORDS]);
            read(&mut cluster, config, "a")
        })
    });
    // Who counts as stuck after a millisecond leaves before it has read anything.
    assert_eq!(found, ["max.poll.interval.ms=1: nothing", "session.timeout.ms=2147483647: INVALID_SESSION_TIMEOUT"]);
}

fn impossible_names() -> [String; 4] {
    [String::new(), "a b".to_owned(), "x".repeat(250), "x".repeat(40_000)]
}

#[test]
fn a_record_for_an_impossible_topic_is_refused_and_holds_no_other_up() {
    for name in impossible_names() {
        assert_eq!(write(&mut cluster(), ProducerConfig::default(), &[&name, "a"]), ["INVALID_TOPIC_EXCEPTION"]);
    }
}

#[test]
fn nobody_waits_for_an_impossible_topic() {
    for protocol in ["consumer", "classic"] {
        let told = impossible_names().map(|name| read(&mut cluster(), member(protocol, &[]).unwrap(), &name));
        assert_eq!(told, [Some("INVALID_TOPIC_EXCEPTION"); 4], "{protocol}");
    }
}
