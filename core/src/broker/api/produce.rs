//! Produce (key 0, versions 3–13)
//!
//! Behaviour
//! - Each partition takes exactly one batch or refuses it for itself; what was sent is checked before it is kept.
//! - Of a partition that is named twice the last one counts.
//! - acks=0 is never answered; if something was refused, the connection ends, which is the only way to say so.
//! - acks=1 is answered once this broker's storage has the batch, and has synced it where the topic flushes.
//! - acks=-1 waits in `wait/produce` until the high watermark has passed the last record, no longer than the timeout.
//! - A batch that an idempotent producer sent before is not kept again; its first offset is answered, as late as it was.
//! - Before the first batch of a transaction is taken its coordinator is asked about the partition, or is to add it from version
//!   12 on (KIP-890).
//! - A batch that is refused for records without a key, or for their times, is told with each of them (KIP-467).
//! - Who does not lead the partition says who does, and where that broker is (KIP-951).
//!
//! Versions
//! - 5 log start offset · 7 zstd · 8 record errors · 9 flexible · 10 current leader · 12 implicit transaction add · 13 topic ids
//!
//! Differs from Kafka
//! - `max.decompressed.message.bytes` is for what is produced. In Kafka, compaction and searches by time fail at larger records too.
//! - A transactional batch without a transactional id is TRANSACTIONAL_ID_AUTHORIZATION_FAILED, but alone: Kafka refuses the
//!   whole request.
//! - INVALID_RECORD also for what Kafka takes: offsets that are not consecutive in an uncompressed batch, a delete
//!   horizon, an idempotent batch without an epoch, bytes behind the batch. INVALID_TIMESTAMP for a batch that says to
//!   have the time of its append on a topic that keeps its producers'.
//! - MESSAGE_TOO_LARGE also for a batch whose records are more than 64 MiB, or more than a million with their headers, for
//!   more than 8 MiB in zstd above level 19, and for more than 65,536 blocks of gzip or zstd.
//! - Compressed batches may wait for their turn in `wait/unpacking`, where in Kafka each request has a thread.
//! - Once `compression.type` has made a request's batches 32 MiB larger, its other compressed ones are REQUEST_TIMED_OUT and not kept.
//!   With acks=0 nobody sends them again.
//! - INVALID_RECORD for records that do not decompress, where Kafka mostly says UNKNOWN_SERVER_ERROR. Also for damage that Kafka
//!   overlooks, such as a wrong sum of an LZ4 frame or bytes behind gzip. Some damage inside a block of zstd or LZ4 only Kafka finds.
//! - OUT_OF_ORDER_SEQUENCE_NUMBER where a log's very first batch has overtaken one at sequence 0 that this broker has just refused.
//!   Kafka 4.4 takes it, and then never the other (KAFKA-15591).
//! - A transactional batch of an epoch that is yet to come leaves no trace. After one, Kafka may want the producer's next at sequence 0.
//! - A refusal has words of its own, and has some where Kafka's has none. Of a request 10,000 wrong records are named at most.
//! - A Produce waits for storage in `wait/produce` where Kafka's thread would block. With acks=-1 its timeout runs meanwhile;
//!   with acks=0 only the reads behind it wait, and a commit that fails does not end its connection.

mod checking;

use std::sync::Arc;

use kafka_wire_core::{StrBytes, Uuid};

pub(in crate::broker) use self::checking::Checking;
use super::{Ask, Handled, NamedTopic, keep_last};
use crate::{
    broker::{
        Topics,
        current_leader::{CurrentLeader, add_endpoint},
        first_batches::Sender,
        wait::{
            Waits,
            asking::{AskedTransaction, Asking, Begun},
            produce::{AppendAnswer, Awaited, ParkedProduce},
            unpacking::Unpacking,
        },
    },
    error::ErrorCode,
    ids::*,
    log::{Appended, Origin},
    record::BatchHeader,
    replica::{AppendRefused, Partition, Valid},
    time::{Instant, Timestamp},
    trace::event::CloseReason,
    turn::Turn,
    wire::{
        produce::{ProducePartition, ProduceRequest, ProduceTopic},
        produce_answer::{ProduceAnswerWriter, ProducedRow},
    },
};

const ACKS_ALL: i16 = -1;
/// The first version that leaves it to the leader to add partitions to transactions.
const ADDED_FROM: i16 = 12;

/// What became of the batches of a request, as it will be told.
#[derive(Clone, Debug)]
pub(in crate::broker) struct ProduceAnswer {
    topics: Vec<ProducedTopic>,
}

#[derive(Clone, Debug)]
struct ProducedTopic {
    name: StrBytes,
    id: Uuid,
    partitions: Vec<Produced>,
}

#[derive(Clone, Debug)]
struct Produced {
    partition: PartitionIndex,
    result: Result<Appended, AppendRefused>,
    /// What its producer asked for did not happen after the append. The offset is told all the same.
    failed: Option<ErrorCode>,
    /// Where the log began when it took the batch.
    log_start: Offset,
    /// Who leads it, where this broker does not.
    leader: Option<Box<CurrentLeader>>,
}

/// A partition's place in an answer: of its topic, and in it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::broker) struct Place(pub u32, pub u32);

impl ProduceAnswer {
    pub fn set_failed(&mut self, turn: &mut Turn<'_>, ask: Ask, place: Place, error: ErrorCode) {
        ask.refuse(turn, error);
        if let Some(produced) = self.at(place) {
            produced.failed = Some(error);
        }
    }

    /// This broker leads it no more: it may be there, if whoever leads next has it.
    pub fn set_not_led(&mut self, turn: &mut Turn<'_>, ask: Ask, place: Place, leader: CurrentLeader) {
        self.set_failed(turn, ask, place, ErrorCode::NotLeaderOrFollower);
        if let Some(produced) = self.at(place) {
            produced.leader = Some(Box::new(leader));
        }
    }

    /// Topics and partitions.
    pub fn rows(&self) -> usize {
        self.topics.iter().map(|topic| 1 + topic.partitions.len()).sum()
    }

    fn at(&mut self, Place(topic, partition): Place) -> Option<&mut Produced> {
        self.topics.get_mut(topic as usize)?.partitions.get_mut(partition as usize)
    }

    fn has_refused(&self) -> bool {
        self.topics.iter().flat_map(|topic| &topic.partitions).any(|produced| produced.result.is_err())
    }

    pub fn reply(self, ask: Ask) -> Handled {
        let mut answer = ProduceAnswerWriter::new(ask.correlation, ask.version, self.topics.len());
        for topic in &self.topics {
            answer.topic(&topic.name, topic.id, topic.partitions.len());
            topic.partitions.iter().for_each(|produced| answer.row(produced.row()));
            answer.end_topic();
        }
        let mut endpoints = Vec::new();
        let leaders =
            self.topics.iter().flat_map(|topic| &topic.partitions).filter_map(|produced| produced.leader.as_deref());
        leaders.for_each(|leader| add_endpoint(&mut endpoints, leader));
        Handled::Reply(answer.finish(&endpoints))
    }
}

impl Topics {
    /// What is to be asked of the transaction's coordinator before the request is handled: nothing, where none has `begun`.
    pub(in crate::broker) fn ask_of_batches(
        &mut self,
        turn: &Turn<'_>,
        ask: Ask,
        request: &ProduceRequest,
    ) -> Option<Asking> {
        let transactional_id = request.transactional_id.as_deref()?;
        let (mut partitions, mut begun, mut producer) = (Vec::new(), Vec::new(), None);
        let mut has_left_out = false;
        for topic in &request.topics {
            let found = self.find(&topic.name, TopicId(topic.id.to_bytes())).ok();
            let Some((topic_id, name)) = found.map(|found| (found.id, Arc::from(found.name.as_str()))) else {
                has_left_out = true;
                continue;
            };
            for sent in &topic.partitions {
                let id = TopicPartition { topic: topic_id, partition: sent.partition };
                let Some(header) = header_of(sent).filter(BatchHeader::is_transactional) else { continue };
                let Some(partition) = self.partitions.get_mut(id).filter(|partition| partition.is_led()) else {
                    has_left_out = true;
                    continue;
                };
                let of_batch = (header.producer_id, header.producer_epoch);
                // Kafka lets one request have batches of one producer only; others are refused for what they are.
                if *producer.get_or_insert(of_batch) != of_batch {
                    continue;
                }
                // Where each transaction has an epoch of its own it begins at 0, however little is known of its producer.
                let is_new = ask.version >= ADDED_FROM && partition.log().producers().get(header.producer_id).is_none();
                let first_sequence = if is_new { 0 } else { header.base_sequence };
                if let Some(guard) = partition.begin_asking(turn, of_batch, first_sequence) {
                    begun.push(Begun { id, first_sequence, guard });
                    partitions.push((Arc::clone(&name), sent.partition));
                }
            }
        }
        let (id, adds) = (Arc::from(transactional_id), ask.version >= ADDED_FROM);
        let asked = AskedTransaction { id, producer: producer?, adds, partitions };
        Some(Asking { asked, begun, has_left_out })
    }

    /// Checks the batches that are left, and appends all of them in the turn in which it has checked the last: from its first append
    /// on a request has to hear of every change of leader and every failed commit, which it does in `wait/produce`.
    pub(in crate::broker) fn on_produce(
        &mut self,
        turn: &mut Turn<'_>,
        mut produce: Checking,
        waits: &mut Waits,
    ) -> Handled {
        match produce.go_on(turn, self, &mut waits.unpacking.share) {
            true => self.append_all(turn, produce, waits),
            false => waits.unpacking.park(turn, Unpacking::Produce(produce)),
        }
    }

    fn append_all(&mut self, turn: &mut Turn<'_>, produce: Checking, waits: &mut Waits) -> Handled {
        let Checking { ask, request, verified, body, keeps, checked, .. } = produce;
        let ProduceRequest { acks, timeout, topics, .. } = request;
        let hot_before = self.dir.hot_bytes();
        let mut answer = ProduceAnswer { topics: Vec::with_capacity(topics.len()) };
        let (mut awaited, mut checked) = (Vec::new(), checked.into_iter());
        for ProduceTopic { name, id, partitions } in topics {
            let mut produced = Vec::with_capacity(partitions.len());
            let id_bytes = id.to_bytes();
            let named = if name.is_empty() { &id_bytes } else { name.as_bytes() };
            for (sent, (id, valid)) in partitions.iter().zip(checked.by_ref()) {
                let place = Place(answer.topics.len() as u32, produced.len() as u32);
                let origin = Origin::Client(verified.guard(id));
                let result = self.unless_ahead(turn.now.monotonic, id, (named, sent), valid, |topics, valid| {
                    topics.append_checked(turn, ask, acks, id, (valid, origin))
                });
                let (mut log_start, mut leader) = (-1, None);
                match &result {
                    Ok(appended) => {
                        log_start = self.partitions.get(id).map_or(-1, |found| found.log().log_start_offset());
                        awaited.push(Awaited { id, end: appended.last_offset + 1, place });
                    }
                    Err(refused) => {
                        ask.refuse(turn, refused.error);
                        let is_elsewhere = refused.error == ErrorCode::NotLeaderOrFollower;
                        leader = is_elsewhere.then(|| Box::new(self.current_leader(id)));
                    }
                }
                produced.push(Produced { partition: id.partition, result, failed: None, log_start, leader });
            }
            answer.topics.push(ProducedTopic { name, id, partitions: produced });
        }
        // What was refused or here already is as dead a weight as what is no record.
        if keeps.buffer && self.dir.hot_bytes().saturating_sub(hot_before) * 2 < body.len() as u64 {
            awaited
                .iter()
                .for_each(|Awaited { id, .. }| self.partitions.get_mut(*id).into_iter().for_each(Partition::copy_last));
        }
        if acks == 0 {
            waits.unanswered.on_appended(self, ask.connection, &awaited);
            return if answer.has_refused() { Handled::Close(CloseReason::Acks0Failed) } else { Handled::Silent };
        }
        waits.produce.finish(
            turn,
            self,
            ParkedProduce { ask, is_all: acks == ACKS_ALL, answer: AppendAnswer::Produce(answer), awaited },
            timeout,
        )
    }

    /// T17: an empty log takes no batch that has overtaken its producer's first.
    fn unless_ahead(
        &mut self,
        now: Instant,
        id: TopicPartition,
        (topic, sent): (&[u8], &ProducePartition),
        valid: Result<Valid, AppendRefused>,
        append: impl FnOnce(&mut Self, Valid) -> Result<Appended, AppendRefused>,
    ) -> Result<Appended, AppendRefused> {
        let Some(header) = header_of(sent).filter(BatchHeader::has_producer) else { return append(self, valid?) };
        let sender = || Sender::of(&header, topic, id.partition);
        if header.base_sequence == 0 {
            let result = valid.and_then(|valid| append(self, valid));
            self.first_batches.note(now, sender(), result.as_ref().err().map(|refused| refused.error));
            return result;
        }
        let valid = valid?;
        let is_empty = self.partition(id.topic, id.partition).is_ok_and(|led| led.log().log_end_offset() == 0);
        if is_empty && self.first_batches.is_awaited(now, sender()) {
            return Err(with_log_start(ErrorCode::OutOfOrderSequenceNumber.into(), 0));
        }
        append(self, valid)
    }

    /// Turns may have passed since it was checked.
    fn append_checked(
        &mut self,
        turn: &mut Turn<'_>,
        ask: Ask,
        acks: i16,
        id: TopicPartition,
        batch: (Valid, Origin),
    ) -> Result<Appended, AppendRefused> {
        self.partition(id.topic, id.partition)?;
        let partition = self.partitions.get_mut(id).ok_or(ErrorCode::UnknownTopicOrPartition)?;
        let log_start = partition.log().log_start_offset();
        let appended = check_in_sync(partition, acks)
            .and_then(|()| partition.append_valid(turn, &mut self.dir, ask.request, batch))
            .map_err(|refused| with_log_start(refused, log_start))?;
        self.touch(id);
        Ok(appended)
    }
}

/// Reads a request's body, with one batch for each partition.
pub(in crate::broker) fn decode(ask: Ask, body: bytes::Bytes) -> Result<ProduceRequest, CloseReason> {
    let mut request = ProduceRequest::decode(body, ask.version).map_err(|_| CloseReason::Undecodable)?;
    keep_last(&mut request.topics);
    Ok(request)
}

impl NamedTopic for ProduceTopic {
    type Partition = ProducePartition;

    fn key(&self) -> (&str, Uuid) {
        (&self.name, self.id)
    }

    fn partitions(&mut self) -> &mut Vec<ProducePartition> {
        &mut self.partitions
    }

    fn index(sent: &ProducePartition) -> PartitionIndex {
        sent.partition
    }
}

fn header_of(sent: &ProducePartition) -> Option<BatchHeader> {
    BatchHeader::parse(sent.records.as_ref()?.parts().first()?).ok()
}

fn check_in_sync(partition: &Partition, acks: i16) -> Result<(), AppendRefused> {
    match acks == ACKS_ALL && !partition.has_enough_in_sync() {
        true => Err(ErrorCode::NotEnoughReplicas.into()),
        false => Ok(()),
    }
}

/// Kafka does not look at the log for what it expects to go wrong (`ReplicaManager.appendToLocalLog`).
fn with_log_start(refused: AppendRefused, log_start: Offset) -> AppendRefused {
    match refused.error {
        ErrorCode::CorruptMessage
        | ErrorCode::MessageTooLarge
        | ErrorCode::RecordListTooLarge
        | ErrorCode::NotLeaderOrFollower
        | ErrorCode::KafkaStorageError => refused,
        _ => AppendRefused { log_start, ..refused },
    }
}

impl Produced {
    fn row(&self) -> ProducedRow<'_> {
        let (partition, nowhere, never) = (self.partition, -1, Timestamp::NONE);
        let current_leader = self.leader.as_ref().and_then(|leader| leader.named());
        match &self.result {
            Ok(appended) => ProducedRow {
                partition,
                error: self.failed.map_or(0, ErrorCode::code),
                base_offset: appended.base_offset,
                append_time: appended.append_time.unwrap_or(never),
                log_start: self.log_start,
                records: &[],
                message: None,
                current_leader,
            },
            Err(refused) => ProducedRow {
                partition,
                error: refused.error.code(),
                base_offset: nowhere,
                append_time: never,
                log_start: refused.log_start,
                records: &refused.records,
                message: refused.message.as_deref(),
                current_leader,
            },
        }
    }
}
