//! What is done to our log, and written down for Kafka's.

use kafka_wire::{
    DeleteRecordsRequest, EndTxnRequest, FindCoordinatorRequest, InitProducerIdRequest,
    delete_records_request::{DeleteRecordsPartition, DeleteRecordsTopic},
};
use ottla_contract::frames;
use ottla_core::rng::Rng;

use super::looks::Look;
use crate::with_kafka::{
    answers::{batch_at, producing, text, with},
    clocked::Clocked,
};

pub const TOPIC: &str = "kept";
const TRANSACTIONAL: i16 = 1 << 4;

struct Producer {
    /// `None`: it is only idempotent.
    name: Option<&'static str>,
    id: i64,
    epoch: i16,
    sequence: i32,
}

pub struct History {
    pub ours: Clocked,
    pub rng: Rng,
    /// For `Keep.java`.
    pub script: String,
    pub looks: Vec<Look>,
    /// What was done since the last look, in words.
    pub done: String,
    pub end: i64,
    producers: [Producer; 3],
}

impl History {
    pub fn new(rng: Rng, configs: &[(&str, &str)]) -> Self {
        let every_second =
            ["log.retention.check.interval.ms", "log.cleaner.backoff.ms"].map(|name| (name, 1_000.to_string()));
        let mut ours = Clocked::start(&every_second);
        assert_eq!(frames::created(ours.ask_bytes(frames::create_topic(0, TOPIC, 1, configs))), 0);
        ours.ask(3, &with(|request: &mut FindCoordinatorRequest| (request.key, request.key_type) = (text("any"), 1)));
        let producers = [Some("one"), Some("another"), None].map(|name| {
            let request = with(|request: &mut InitProducerIdRequest| {
                (request.transactional_id, request.transaction_timeout_ms) = (name.map(text), 900_000);
            });
            // The first finds no ids in stock.
            let told = (0..2).map(|_| ours.ask(4, &request)).find(|told| told.error_code == 0).expect("an id");
            Producer { name, id: told.producer_id, epoch: told.producer_epoch, sequence: 0 }
        });
        let mut history =
            Self { ours, rng, script: String::new(), looks: Vec::new(), done: String::new(), end: 0, producers };
        let configs: String = configs.iter().map(|(name, value)| format!(" {name} {value}")).collect();
        history.tell(&format!("begin{configs}"));
        history
    }

    pub fn now(&self) -> i64 {
        self.ours.broker.wall().0
    }

    fn tell(&mut self, line: &str) {
        self.script += &format!("at {}\n{line}\n", self.now());
        self.done += &format!("  {} {line}\n", self.now());
    }

    /// Kafka's log gets what ours has appended.
    fn pass_on(&mut self, what: &str) {
        for batch in self.fetch(self.end, false).0 {
            self.done += &format!("  offset {}, {} bytes: {what}\n", self.end, batch.size());
            self.script += &format!("append {}\n", hex::encode(batch.to_bytes()));
            self.end = batch.header().last_offset() + 1;
        }
    }

    /// Only by this does Kafka remove segments below the start, which we do at once.
    pub fn pass_a_second(&mut self) {
        self.ours.wait(1_000);
        self.tell("tidy");
    }

    pub fn restart(&mut self) {
        // Differs (`producer_state.rs`): Kafka may forget an open transaction whose records are deleted.
        if self.start() > 0 {
            (0..2).for_each(|producer| self.end_transaction(producer));
        }
        self.ours.broker.stop();
        self.ours.restart();
        self.tell("restart");
        self.pass_a_second();
    }

    pub fn produce(&mut self) {
        let first = self.now() + self.rng.one_of(&[0, 0, 0, 0, -500, -7_000, 2_000]);
        let value = vec![b'.'; self.rng.one_of(&[1, 400, 1_500])];
        let mut batch = batch_at(first, &vec![&*value; self.rng.one_of(&[1, 1, 3])]);
        for record in &mut batch.records {
            record.key = Some(self.rng.one_of(&[b"a", b"a", b"a", b"b", b"b", b"c", b"d", b"e"]));
            record.value.take_if(|_| self.rng.one_in(5));
            record.timestamp_delta = record.offset_delta * self.rng.one_of(&[-500, 0, 500]);
            batch.max_timestamp = batch.max_timestamp.max(first + record.timestamp_delta);
        }
        let mut name = None;
        if let Some(producer) = self.producers.get_mut(self.rng.below(6) as usize) {
            batch = batch.by_producer(producer.id, producer.epoch, producer.sequence);
            (name, batch.attributes) = (producer.name, producer.name.map_or(0, |_| TRANSACTIONAL));
            producer.sequence += batch.count;
        }
        let mut request = producing(TOPIC, 0, batch.bytes());
        request.transactional_id = name.map(text);
        assert_eq!(self.ours.ask(12, &request).responses[0].partition_responses[0].error_code, 0);
        let records = batch
            .records
            .iter()
            .map(|one| (one.key.unwrap()[0] as char, one.value.is_some(), first + one.timestamp_delta));
        self.pass_on(&format!("{:?} of {}", records.collect::<Vec<_>>(), batch.producer_id));
    }

    pub fn end_transaction(&mut self, producer: usize) {
        let (producer, commits) = (&mut self.producers[producer], self.rng.one_in(2));
        let Some(name) = producer.name.filter(|_| producer.sequence > 0) else { return };
        let told = self.ours.ask(
            5,
            &with(|request: &mut EndTxnRequest| {
                (request.transactional_id, request.committed) = (text(name), commits);
                (request.producer_id, request.producer_epoch) = (producer.id, producer.epoch);
            }),
        );
        assert_eq!(told.error_code, 0);
        (producer.epoch, producer.sequence) = (told.producer_epoch, 0);
        self.pass_on(&format!("{} {}", told.producer_id, if commits { "commits" } else { "aborts" }));
    }

    pub fn delete(&mut self) {
        let offset = (self.end - self.rng.one_of(&[0, 1, 4, 15])).max(0);
        let partitions = vec![with(|one: &mut DeleteRecordsPartition| one.offset = offset)];
        let topics = vec![with(|one: &mut DeleteRecordsTopic| (one.name, one.partitions) = (text(TOPIC), partitions))];
        self.ours
            .ask(2, &with(|request: &mut DeleteRecordsRequest| (request.topics, request.timeout_ms) = (topics, 1_000)));
        self.tell(&format!("delete {offset}"));
        self.pass_a_second();
    }
}
