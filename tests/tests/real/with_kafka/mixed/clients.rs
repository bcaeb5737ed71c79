//! Transactions that are open, and groups that are stable, while their coordinators change.

use std::{assert_matches, net::SocketAddr};

use ottla_core::{
    client::{
        ClientOptions, Question, Reply,
        consumer::{Subscription, machine::Asked},
        question::{Content, NewRecords, ProducerRecord},
    },
    config::ProducerConfig,
    effect::Address,
};
use ottla_tests::{
    asker::Asker,
    reader::{Reader, poll_until},
};

pub const TOPIC: &str = "mixed";
/// Of three coordinators each gets one, whatever comes before it in a name.
const NAMES: [&str; 3] = ["a", "b", "c"];

pub struct Clients {
    producers: [Asker; 3],
    /// Each alone in its group.
    readers: Vec<Reader>,
    open: Vec<String>,
    committed: Vec<String>,
}

impl Clients {
    pub fn start(broker: SocketAddr) -> Self {
        let readers =
            ["classic", "consumer"].iter().flat_map(|protocol| NAMES.map(|name| reader(broker, protocol, name)));
        let mut readers: Vec<_> = readers.collect();
        poll_until(&mut readers, "all have joined", |readers| readers.iter().all(|one| one.assigned.len() == 3));
        Self { producers: NAMES.map(|name| producer(broker, name)), readers, open: Vec::new(), committed: Vec::new() }
    }

    /// Each producer writes to each partition, in a transaction that stays open.
    pub fn write(&mut self, what: &str) {
        for (name, producer) in NAMES.iter().zip(&mut self.producers) {
            let value = |partition| format!("{what}, {name} to {partition}");
            let record = |partition| ProducerRecord {
                topic: TOPIC.to_owned(),
                partition: Some(partition),
                value: Content::Text(value(partition)),
                ..ProducerRecord::default()
            };
            assert_eq!(producer.ask(Question::BeginTransaction), Ok(Reply::Transaction));
            let new = NewRecords { records: (0..3).map(record).collect(), ..NewRecords::default() };
            let told = producer.ask(Question::Produce(new));
            assert_matches!(&told, Ok(Reply::Produce(kept)) if kept.iter().all(Result::is_ok), "{what}");
            self.open.extend((0..3).map(value));
        }
    }

    /// And every group has read what is committed, once, and nothing else.
    pub fn end(&mut self, is_committed: bool) {
        for producer in &mut self.producers {
            assert_eq!(producer.ask(Question::EndTransaction { is_committed }), Ok(Reply::Transaction));
        }
        self.committed.extend(self.open.drain(..).filter(|_| is_committed));
        self.committed.sort();
        let count = self.committed.len();
        poll_until(&mut self.readers, "all is read", |readers| readers.iter().all(|one| one.values.len() >= count));
        for reader in &mut self.readers {
            reader.values.sort();
            assert_eq!(reader.values, self.committed);
            reader.ask(Asked::Commit(None)).expect("its coordinator knows it, in the generation that it has");
        }
    }

    pub fn close(mut self) {
        self.readers.iter_mut().for_each(Reader::close);
    }
}

fn producer(broker: SocketAddr, name: &str) -> Asker {
    let options = ClientOptions::new(vec![Address { host: broker.ip().to_string(), port: broker.port() }]);
    let configs = [("transactional.id", name), ("transaction.timeout.ms", "600000")];
    let producer = ProducerConfig::with(&configs, options.request_timeout).unwrap();
    let mut producer = Asker::with_options(ClientOptions { producer, ..options });
    assert_eq!(producer.ask(Question::InitTransactions), Ok(Reply::Transaction));
    producer
}

fn reader(broker: SocketAddr, protocol: &str, name: &str) -> Reader {
    let configs = [
        ("group.protocol", protocol),
        ("group.id", &format!("{protocol}-{name}")),
        ("auto.offset.reset", "earliest"),
        ("isolation.level", "read_committed"),
    ];
    let mut reader = Reader::new(broker, &configs);
    reader.ask(Asked::Subscribe(Subscription::Topics(vec![TOPIC.into()]))).expect("it subscribes");
    reader
}
