//! A producer of either protocol (KIP-890), which now and then says a wrong epoch or sequence number. Each has its own partition.

use kafka_wire::{
    AddOffsetsToTxnRequest, DescribeProducersRequest, DescribeTransactionsRequest, FetchRequest,
    describe_producers_request::TopicRequest,
    fetch_request::{FetchPartition, FetchTopic},
};
use ottla_core::error::ErrorCode;

use super::{DRAWS, Talk, compare_talks, seeds};
use crate::with_kafka::answers::{
    compare_clusters,
    groups::find,
    text,
    transactions::{adding, begin, ending, init, offsets, producing},
    with,
};

#[derive(Default)]
struct Producer {
    id: i64,
    /// As its coordinator has it.
    epoch: i16,
    state: String,
    /// The next that its partition expects.
    sequence: i32,
    has_written: bool,
    /// Its epoch is raised with each end, and it announces nothing.
    is_bumped: bool,
}

impl Producer {
    fn step(&mut self, talk: &mut Talk<'_>) {
        let epoch = (self.epoch + talk.slip() as i16).max(0);
        match talk.rng.below(20) {
            0 => self.init(talk, None),
            1 | 2 => self.init(talk, Some(epoch)),
            3..8 if !self.is_bumped => self.announce(talk, epoch),
            3..12 => self.produce(talk, epoch),
            12..14 => self.commit(talk, epoch),
            14 => talk.delete(),
            15 => {
                let told = talk.commit(("", None), -1);
                talk.hear("OffsetCommit", told);
            }
            _ => self.end(talk, epoch),
        }
    }

    /// Without an epoch it is another run, perhaps of the other protocol.
    fn init(&mut self, talk: &mut Talk<'_>, epoch: Option<i16>) {
        let mut request = init(&talk.name);
        request.transaction_timeout_ms = 900_000;
        match epoch {
            Some(epoch) => (request.producer_id, request.producer_epoch) = (self.id, epoch),
            None => self.is_bumped = talk.rng.one_in(2),
        }
        let version = talk.rng.one_of(&[3, 4, 5]);
        let told = talk.ask(version, &request);
        talk.hear(format!("InitProducerId {version} in {epoch:?}"), (told.error_code, told.producer_epoch));
    }

    fn announce(&self, talk: &mut Talk<'_>, epoch: i16) {
        let version = talk.rng.one_of(&[1, 3]);
        if talk.rng.one_in(3) {
            let request = with(|request: &mut AddOffsetsToTxnRequest| {
                (request.transactional_id, request.group_id) = (text(&talk.name), text(&talk.name));
                (request.producer_id, request.producer_epoch) = (self.id, epoch);
            });
            let told = talk.ask(version, &request);
            return talk.hear(format!("AddOffsetsToTxn {version} in {epoch}"), told.error_code);
        }
        let mut request = adding(&talk.name, self.id, epoch, 0);
        let topic = &mut request.v3_and_below_topics[0];
        (topic.name, topic.partitions) = (text(talk.topic), vec![talk.seed]);
        let told = talk.ask(version, &request).results_by_topic_v3_and_below.remove(0);
        talk.hear(
            format!("AddPartitionsToTxn {version} in {epoch}"),
            told.results_by_partition[0].partition_error_code,
        );
    }

    fn produce(&mut self, talk: &mut Talk<'_>, epoch: i16) {
        // Differs: a log's very first batch begins at 0, and an epoch that is yet to come leaves no trace.
        let epoch = epoch.min(self.epoch);
        let sequence = if self.has_written { (self.sequence + talk.slip()).max(0) } else { 0 };
        let mut request = producing(Some(&talk.name), self.id, epoch, sequence);
        let topic = &mut request.topic_data[0];
        (topic.name, topic.partition_data[0].index) = (text(talk.topic), talk.seed);
        let version = if self.is_bumped { 12 } else { talk.rng.one_of(&[9, 11]) };
        let ask = || talk.ask(version, &request).responses.remove(0).partition_responses.remove(0);
        let told = verified(ask, |told| told.error_code);
        self.has_written |= told.error_code == 0;
        talk.hear(format!("Produce {version} in {epoch} at {sequence}"), (told.error_code, told.base_offset));
    }

    fn commit(&self, talk: &mut Talk<'_>, epoch: i16) {
        let mut request = offsets(&talk.name, self.id, epoch, ("", -1));
        (request.group_id, request.topics[0].name) = (text(&talk.name), text(talk.topic));
        request.topics[0].partitions[0].committed_offset = talk.next_offset();
        let version = if self.is_bumped { 5 } else { talk.rng.one_of(&[3, 4]) };
        let error = verified(|| talk.ask(version, &request).topics[0].partitions[0].error_code, |error| *error);
        talk.hear(format!("TxnOffsetCommit {version} in {epoch}"), error);
    }

    fn end(&self, talk: &mut Talk<'_>, epoch: i16) {
        // Differs: a commit that comes after its transaction was aborted.
        let is_late = self.is_bumped && self.state == "CompleteAbort" && epoch + 1 == self.epoch;
        let is_committed = talk.rng.one_in(2) && !is_late;
        let version = if self.is_bumped { 5 } else { talk.rng.one_of(&[1, 4]) };
        let told = talk.ask(version, &ending(&talk.name, self.id, epoch, is_committed));
        talk.hear(
            format!("EndTxn {version} in {epoch}, committed {is_committed}"),
            (told.error_code, told.producer_epoch),
        );
    }

    /// Once all markers are written.
    fn look(&mut self, talk: &mut Talk<'_>) {
        let request =
            with(|request: &mut DescribeTransactionsRequest| request.transactional_ids = vec![text(&talk.name)]);
        let told = talk.until(|talk| {
            talk.ask(0, &request).transaction_states.pop().filter(|told| !told.transaction_state.starts_with("Prepare"))
        });
        (self.id, self.epoch, self.state) = (told.producer_id, told.producer_epoch, told.transaction_state.to_string());
        talk.see((&self.state, self.epoch, told.topics.len(), told.transaction_start_time_ms >= 0));
        let topic = with(|topic: &mut TopicRequest| {
            (topic.name, topic.partition_indexes) = (text(talk.topic), vec![talk.seed])
        });
        let told = talk.ask(0, &with(|request: &mut DescribeProducersRequest| request.topics = vec![topic]));
        let known = told.topics[0].partitions[0].active_producers.first();
        talk.see(("producer", known.map(|one| (one.producer_epoch, one.last_sequence, one.current_txn_start_offset))));
        self.sequence =
            known.filter(|one| one.producer_epoch == i32::from(self.epoch)).map_or(0, |one| one.last_sequence + 1);
        let require_stable = talk.rng.one_in(2);
        talk.see_offsets(require_stable);
    }
}

/// Kafka verifies requests that come together as one, and words the refusals of all for the version of the first, which may be another
/// test's (`AddPartitionsToTxnManager`). Such a refusal changes nothing, so it is asked for until it is the same twice.
fn verified<T>(mut ask: impl FnMut() -> T, error_of: impl Fn(&T) -> i16) -> T {
    let unverified = [ErrorCode::InvalidTxnState, ErrorCode::TransactionAbortable].map(ErrorCode::code);
    let mut before = None;
    loop {
        let told = ask();
        let error = error_of(&told);
        if !unverified.contains(&error) || before.replace(error) == Some(error) {
            return told;
        }
    }
}

/// As a reader of what is committed.
fn read(talk: &mut Talk<'_>) {
    let partition = with(|one: &mut FetchPartition| (one.partition, one.partition_max_bytes) = (talk.seed, 1 << 20));
    let topic = with(|topic: &mut FetchTopic| (topic.topic, topic.partitions) = (text(talk.topic), vec![partition]));
    let request = with(|request: &mut FetchRequest| (request.isolation_level, request.topics) = (1, vec![topic]));
    let told = talk.ask(12, &request).responses.remove(0).partitions.remove(0);
    let aborted: Vec<_> = told.aborted_transactions.iter().flatten().map(|aborted| aborted.first_offset).collect();
    talk.see(("read", told.high_watermark, told.last_stable_offset, aborted, told.records.map(|bytes| bytes.len())));
}

#[test]
fn drawn_transactions_go_the_same_way() {
    compare_clusters(|both| {
        // Its records are decades older than their markers, and one segment is to have both.
        both.create("transacted", seeds(), &[("segment.ms", "9000000000000")]);
        find(both);
        begin(both, "transacted");
        compare_talks(both, "transacted", |talk| {
            let mut producer = Producer::default();
            producer.init(talk, None);
            producer.look(talk);
            for _ in 0..DRAWS {
                producer.step(talk);
                producer.look(talk);
                read(talk);
            }
        });
    });
}
