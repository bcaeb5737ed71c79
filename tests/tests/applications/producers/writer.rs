//! An application with a producer, and all that it was told.

use std::{collections::BTreeMap, time::Duration};

use ottla_core::{
    client::{
        CallId, Client, ClientError, Question, Reply,
        question::{Content, NewRecords, ProducerRecord},
        reply::RecordMetadata,
    },
    config::{ProducerConfig, producer::PartitionerClass},
    error::ErrorCode,
    record::Compression,
    time::Instant,
};

use super::{Found, TOPIC};
use crate::{
    caller::Caller,
    cluster::{API_TIMEOUT, Application, Cluster},
};

pub struct Writer {
    config: ProducerConfig,
    producer: Caller<Client>,
    is_closed: bool,
    /// One of so many calls is not what the manual would have next.
    odds: u64,
    /// What it would have.
    next: Option<Question>,
    /// `None`: it has done enough.
    acts_at: Option<Instant>,
    /// By their values, which rise.
    sent: BTreeMap<u64, Sent>,
    /// By the call that began each.
    transactions: BTreeMap<CallId, Transaction>,
}

struct Sent {
    call: CallId,
    kept: Option<RecordMetadata>,
}

#[derive(Debug, Default)]
struct Transaction {
    may_be_committed: bool,
    /// As it was told.
    is_committed: Option<bool>,
}

fn producer(cluster: &mut Cluster, config: &ProducerConfig) -> Caller<Client> {
    let mut options = cluster.client_options();
    options.producer = config.clone();
    Caller::new(cluster, Client::new(options))
}

impl Writer {
    pub fn new(cluster: &mut Cluster) -> Self {
        let rng = &mut cluster.rng;
        let is_transactional = rng.one_in(2);
        let config = ProducerConfig {
            transactional_id: if is_transactional { "writer" } else { "" }.to_owned(),
            is_idempotent: is_transactional || !rng.one_in(4),
            batch_bytes: rng.one_of(&[0, 300, 16_384]),
            buffer_bytes: rng.one_of(&[2_000, 20_000, 1 << 20]),
            request_bytes_max: rng.one_of(&[1_500, 1 << 20]),
            compression: rng.one_of(&[Compression::None, Compression::Lz4]),
            linger: Duration::from_millis(rng.one_of(&[0, 5, 500])),
            block_max: Duration::from_millis(rng.one_of(&[1_000, 5_000])),
            delivery_timeout: API_TIMEOUT,
            in_flight_max: rng.one_of(&[1, 5]),
            retries: rng.one_of(&[1, u32::MAX, u32::MAX]),
            is_adaptive: rng.one_in(2),
            partitioner: rng.one_of(&[PartitionerClass::BuiltIn, PartitionerClass::RoundRobin]),
            transaction_timeout: Duration::from_secs(rng.one_of(&[3, 60])),
            ..ProducerConfig::default()
        };
        let (odds, next) = (rng.one_of(&[2, 5, 30]), is_transactional.then_some(Question::InitTransactions));
        cluster.tell(format_args!("{config:?}"));
        let (producer, (sent, transactions)) = (producer(cluster, &config), Default::default());
        Self { config, producer, is_closed: false, odds, next, acts_at: Some(cluster.now), sent, transactions }
    }

    fn act(&mut self, cluster: &mut Cluster) {
        self.acts_at = Some(cluster.now + cluster.span(&[0, 10, 200]));
        let is_quiet = self.producer.pending().next().is_none();
        let question = match (cluster.rng.one_in(self.odds), cluster.rng.below(40)) {
            _ if self.is_closed && is_quiet => return self.restart(cluster),
            (true, 0) => Question::Close { within: cluster.span(&[0, 3_000]) },
            (true, 1..=12) => return self.producer.cancel_one(cluster),
            (true, 13..=16) => Question::Flush,
            (true, 17..=19) => Question::InitTransactions,
            (true, 20..=25) => Question::BeginTransaction,
            (true, 26..=33) => Question::EndTransaction { is_committed: cluster.rng.one_in(2) },
            (true, _) => return self.send(cluster, true),
            (false, draw) => match self.next.clone() {
                Some(next) if is_quiet => next,
                Some(_) => return,
                None if draw < 10 && self.config.is_transactional() => Question::EndTransaction { is_committed: true },
                None => return self.send(cluster, false),
            },
        };
        self.ask(cluster, question);
    }

    fn restart(&mut self, cluster: &mut Cluster) {
        cluster.kill(self.producer.process);
        (self.producer, self.is_closed) = (producer(cluster, &self.config), false);
        self.next = self.config.is_transactional().then_some(Question::InitTransactions);
    }

    /// `is_odd`: some may be too large, or for a partition that there is not.
    fn send(&mut self, cluster: &mut Cluster, is_odd: bool) {
        let values = Vec::from_iter((0..=cluster.rng.below(4)).map(|_| cluster.number()));
        let rng = &mut cluster.rng;
        let records = values.iter().map(|value| ProducerRecord {
            topic: TOPIC.to_owned(),
            partition: rng.one_in(3).then(|| rng.below(3 + u64::from(is_odd)) as i32),
            key: if rng.one_in(2) { Content::Text(rng.below(9).to_string()) } else { Content::Null },
            value: Content::Text(format!("{value:<0$}", rng.below(if is_odd { 2_000 } else { 100 }) as usize)),
            ..ProducerRecord::default()
        });
        let question = Question::Produce(NewRecords { records: records.collect(), ..NewRecords::default() });
        let call = self.ask(cluster, question);
        self.sent.extend(values.into_iter().map(|value| (value, Sent { call, kept: None })));
    }

    fn ask(&mut self, cluster: &mut Cluster, question: Question) -> CallId {
        let within = match question {
            Question::Produce(_) | Question::Flush => self.config.block_max + self.config.delivery_timeout,
            Question::Close { within } => within,
            _ => API_TIMEOUT,
        };
        self.is_closed |= matches!(question, Question::Close { .. });
        self.producer.ask(cluster, question, within)
    }

    fn take_answers(&mut self, cluster: &Cluster) {
        for (call, question, result) in std::mem::take(&mut self.producer.answers) {
            match (question, result) {
                (_, Ok(Reply::Produce(told))) => {
                    let sent = self.sent.range_mut(call.0 - told.len() as u64..call.0);
                    sent.zip(told).for_each(|((_, sent), told)| sent.kept = told.ok());
                }
                // It was not taken, and is in no transaction.
                (Question::Produce(_), Err(why)) if why != ClientError::Cancelled => {
                    self.sent.retain(|_, sent| sent.call != call);
                }
                (_, Ok(Reply::Flush)) => {
                    let mut before = self.producer.pending().take_while(|(pending, _)| *pending < call);
                    assert!(!before.any(|(_, it)| matches!(it, Question::Produce(_))), "{cluster}: flushed early");
                }
                (Question::InitTransactions, Ok(_)) => self.next = Some(Question::BeginTransaction),
                (Question::BeginTransaction, Ok(_)) => {
                    self.transactions.insert(call, Transaction::default());
                    self.next = None;
                }
                (Question::EndTransaction { is_committed }, result) => {
                    self.on_ended(cluster, call, is_committed, result)
                }
                (question, Err(_)) if self.next.as_ref() == Some(&question) => {
                    self.next = Some(Question::EndTransaction { is_committed: true });
                }
                _ => {}
            }
        }
    }

    fn on_ended(&mut self, cluster: &Cluster, call: CallId, is_committed: bool, result: Result<Reply, ClientError>) {
        let is_wrong = result.as_ref().is_err_and(|why| why.code() == Some(ErrorCode::InvalidTxnState));
        assert!(!is_wrong || cluster.calm_at > Instant(0), "{cluster}: it has ended what was not open");
        self.next = self.config.is_transactional().then_some(match result {
            Ok(_) => Question::BeginTransaction,
            Err(_) if is_committed => Question::EndTransaction { is_committed: false },
            Err(_) => Question::InitTransactions,
        });
        if let Some((_, transaction)) = self.transactions.range_mut(..call).next_back() {
            transaction.may_be_committed |= is_committed && !matches!(result, Err(ClientError::Invalid(_)));
            let before = result.ok().and_then(|_| transaction.is_committed.replace(is_committed));
            assert!(before != Some(!is_committed), "{cluster}: ended both ways");
        }
    }

    /// All is answered; then it ends what is open, in whichever way that goes, and its next records are kept.
    pub fn finish(&mut self, cluster: &mut Cluster) {
        self.acts_at = None;
        cluster.run(6 * API_TIMEOUT, &mut [self]);
        if self.is_closed {
            self.restart(cluster);
        }
        let [commit, abort] = [true, false].map(|is_committed| Question::EndTransaction { is_committed });
        let ways = [commit.clone(), abort, Question::InitTransactions, Question::BeginTransaction];
        for question in ways {
            self.ask_and_wait(cluster, question);
        }
        let from = cluster.number();
        self.send(cluster, false);
        self.ask_and_wait(cluster, commit);
        let is_kept = self.sent.range(from..).any(|(_, sent)| sent.kept.is_some());
        let is_committed = self.transactions.values().last().is_none_or(|last| last.is_committed == Some(true));
        // One try more may not be enough for who has to find its leaders anew.
        assert!(is_kept && is_committed || self.config.retries == 1, "{cluster}: it works no more");
    }

    fn ask_and_wait(&mut self, cluster: &mut Cluster, question: Question) {
        self.ask(cluster, question);
        self.take_answers(cluster);
        while self.producer.pending().next().is_some() {
            cluster.run(Duration::from_millis(10), &mut [self]);
        }
    }

    pub fn assert_kept(&self, cluster: &Cluster, found: &Found) {
        assert!(found.keys().all(|value| self.sent.contains_key(value)), "{cluster}: what was not taken is there");
        let (mut ends, mut are_there) = (BTreeMap::new(), BTreeMap::new());
        for (value, Sent { call, kept }) in &self.sent {
            let places = found.get(value).map_or(&[][..], Vec::as_slice);
            assert!(places.len() <= 1 || !self.config.is_idempotent, "{cluster}: twice: {value} at {places:?}");
            if let Some((begun, transaction)) = self.transactions.range(..call).next_back() {
                let told = transaction.is_committed.or((!transaction.may_be_committed).then_some(false));
                let is_there = *are_there.entry(begun).or_insert(told.unwrap_or(!places.is_empty()));
                assert!(places.is_empty() != is_there, "{cluster}: of {transaction:?}, {value} is at {places:?}");
                if !is_there {
                    continue;
                }
            }
            if let Some(RecordMetadata { partition, offset: Some(offset), .. }) = *kept {
                assert!(places.contains(&(partition, offset)), "{cluster}: elsewhere: {value} at {places:?}");
                let follows = ends.insert(partition, offset) < Some(offset);
                assert!(follows || !self.config.is_idempotent, "{cluster}: out of order: {value} at {places:?}");
            }
        }
    }
}

impl Application for Writer {
    fn next_turn(&self, cluster: &Cluster) -> Option<Instant> {
        self.producer.next_turn(cluster).into_iter().chain(self.acts_at).min()
    }

    fn take_turn(&mut self, cluster: &mut Cluster) {
        match self.acts_at.is_some_and(|at| at <= cluster.now) {
            true => self.act(cluster),
            false => self.producer.take_turn(cluster),
        }
        self.take_answers(cluster);
    }
}
