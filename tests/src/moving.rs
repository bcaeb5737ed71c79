//! Our producer moves records from one topic to another in transactions, with how far it has read, as it has to work with any
//! Kafka.

use std::net::SocketAddr;

use ottla_core::{
    client::{
        ClientOptions, Question, Reply,
        consumer::{
            NamedPartition,
            machine::{Asked, ConsumerReply},
        },
        question::{Content, GroupMember, NewRecords, PartitionOffset, ProducerRecord},
    },
    config::ProducerConfig,
    effect::Address,
};

use crate::{
    asker::Asker,
    reader::{Reader, poll_until},
};

const RECORDS: usize = 40;

fn send(asker: &mut Asker, topic: &str, values: &[String]) {
    let record = |value: &String| ProducerRecord {
        topic: topic.to_owned(),
        partition: Some(0),
        value: Content::Text(value.clone()),
        ..ProducerRecord::default()
    };
    let new = NewRecords { records: values.iter().map(record).collect(), ..NewRecords::default() };
    let Ok(Reply::Produce(kept)) = asker.ask(Question::Produce(new)) else { panic!("{topic} takes nothing") };
    assert!(kept.iter().all(Result::is_ok), "{topic} takes no records: {kept:?}");
}

fn read(broker: SocketAddr, topic: &str, isolation: &str, count: usize) -> Vec<String> {
    let mut readers = vec![Reader::new(broker, &[("isolation.level", isolation), ("auto.offset.reset", "earliest")])];
    assert_eq!(readers[0].ask(Asked::Assign(vec![NamedPartition::new(topic, 0)])), Ok(ConsumerReply::Done));
    poll_until(&mut readers, "all is read", |readers| readers[0].values.len() >= count);
    readers[0].close();
    std::mem::take(&mut readers[0].values)
}

/// Everything is moved a first time and given up, and a second time for good.
pub fn records_are_moved_once(broker: SocketAddr, from: &str, to: &str) {
    let options = ClientOptions::new(vec![Address { host: broker.ip().to_string(), port: broker.port() }]);
    let producer = ProducerConfig::with(&[("transactional.id", to)], options.request_timeout).unwrap();
    let (mut feeder, mut mover) = (Asker::new(broker), Asker::with_options(ClientOptions { producer, ..options }));
    feeder.create(from, 1);
    feeder.create(to, 1);
    let values: Vec<String> = (0..RECORDS).map(|value| value.to_string()).collect();
    send(&mut feeder, from, &values);

    assert_eq!(mover.ask(Question::InitTransactions), Ok(Reply::Transaction));
    for is_committed in [false, true] {
        assert_eq!(mover.ask(Question::BeginTransaction), Ok(Reply::Transaction));
        let moved = read(broker, from, "read_committed", RECORDS);
        send(&mut mover, to, &moved);
        let member = GroupMember { group: to.to_owned(), epoch: -1, ..GroupMember::default() };
        let offset = if is_committed { RECORDS } else { 1 } as i64;
        let offsets = vec![PartitionOffset::new(from.to_owned(), 0, offset)];
        let sent = mover.ask(Question::SendOffsetsToTransaction { member, offsets });
        assert_eq!(sent, Ok(Reply::Transaction));
        assert_eq!(mover.ask(Question::EndTransaction { is_committed }), Ok(Reply::Transaction));
    }

    assert_eq!(read(broker, to, "read_committed", RECORDS), values);
    assert_eq!(read(broker, to, "read_uncommitted", 2 * RECORDS), [&values[..], &values].concat());
    let mut group = Reader::new(broker, &[("group.id", to)]);
    let committed = group.ask(Asked::Committed(vec![NamedPartition::new(from, 0)]));
    let Ok(ConsumerReply::Committed(committed)) = committed else { panic!("{committed:?}") };
    assert_eq!(committed.iter().map(|known| known.offset).collect::<Vec<_>>(), [RECORDS as i64]);
    group.close();
}
