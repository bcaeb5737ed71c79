//! Batches on their way: a request for each broker, as many at once as its connection takes.
//!
//! A batch goes when it is full, when it lingered long enough, or when room is needed. Whatever else goes to the same broker
//! goes along, the oldest first.

use std::time::Duration;

use kafka_wire_core::{StrBytes, Uuid};

use super::{
    Producer, addition,
    answer::{self, Outcome, Refusal, Told},
    batch::ProducerBatch,
    idempotence::Recipient,
};
use crate::{
    client::{
        ClientError,
        connection::{Connection, Errand, Purpose},
        links::{Lane, Links},
        message::Answer,
        metadata::{Metadata, Place},
        turn::Turn,
    },
    config::producer::Acks,
    effect::{Address, Frame},
    error::ErrorCode,
    ids::{PartitionIndex, ProducerId, TopicId},
    sorted::sort_by,
    time,
    wire::{
        Api,
        produce::{ProducePartition, ProduceRequest, ProduceTopic},
    },
};

/// The last version that tells topics by name (KIP-516).
const TOPIC_NAMES_UP_TO: i16 = 12;

/// A request whose answer is due.
#[derive(Clone, Debug)]
pub(super) struct Request {
    pub number: u64,
    pub batches: Vec<SentBatch>,
}

#[derive(Clone, Debug)]
pub(super) struct SentBatch {
    pub topic: String,
    pub topic_id: TopicId,
    pub to: Recipient,
    pub partition: PartitionIndex,
    pub number: u64,
    /// Of its stamp, if it had one.
    pub producer: Option<ProducerId>,
}

/// The next batch of a partition.
struct Next {
    address: Address,
    place: Place,
    topic: String,
    partition: PartitionIndex,
    number: u64,
    /// It alone is reason enough for a request.
    is_ready: bool,
}

/// What is in a request so far.
#[derive(Default)]
struct Load {
    acks: Option<Acks>,
    bytes: u64,
}

impl Producer {
    /// Sends a request to every broker that something is ready for.
    pub(super) fn send(&mut self, turn: &mut Turn<'_>, links: &mut Links, metadata: &mut Metadata) {
        if !self.is_any_ready(turn) {
            return;
        }
        let mut next = self.next_batches(turn, metadata);
        sort_by(&mut next, |one, other| (&one.address, one.number).cmp(&(&other.address, other.number)));
        for to_broker in next.chunk_by(|one, other| one.address == other.address) {
            if to_broker.iter().any(|next| next.is_ready)
                && let Some(connection) = links.ready(turn, &to_broker[0].address, Lane::Produce)
            {
                self.send_to(turn, connection, to_broker);
            }
        }
    }

    fn linger(&self, turn: &Turn<'_>) -> Duration {
        if self.is_in_haste() { Duration::ZERO } else { turn.options.producer.linger }
    }

    fn is_any_ready(&self, turn: &mut Turn<'_>) -> bool {
        let (now, linger) = (turn.now.monotonic, self.linger(turn));
        let mut is_any = false;
        for queue in self.accumulator.topics.values().flat_map(|topic| topic.queues.values()) {
            match queue.is_ready(now, linger) {
                Ok(is_ready) => is_any |= is_ready,
                Err(from) => turn.wake_at(from),
            }
        }
        is_any
    }

    /// What could go, with where its leader is. Who leads the others is asked for if they are ready.
    fn next_batches(&mut self, turn: &mut Turn<'_>, metadata: &mut Metadata) -> Vec<Next> {
        let (now, linger) = (turn.now.monotonic, self.linger(turn));
        let (mut all, mut lost) = (Vec::new(), Vec::new());
        for (topic, held) in self.accumulator.topics.iter_mut() {
            for (&partition, queue) in held.queues.iter_mut() {
                let Some(index) = queue.next().filter(|index| queue.batches[*index].from <= now) else { continue };
                let is_ready = queue.is_ready(now, linger) == Ok(true);
                let place = match metadata.leader(turn, topic, partition) {
                    Ok(Some(place)) => place,
                    Ok(None) => continue,
                    Err(error) => {
                        lost.push((topic.clone(), partition, queue.batches[index].number, error));
                        continue;
                    }
                };
                queue.sequences.aim_at(place.topic_id);
                let Some(address) = place.address.clone() else { continue };
                let number = queue.batches[index].number;
                all.push(Next { address, place, topic: topic.clone(), partition, number, is_ready });
            }
        }
        for (topic, partition, number, error) in lost {
            let (of, why) = ((topic.as_str(), partition, number), ClientError::from(error));
            match why.is_retriable() {
                true => self.rest(turn, of, why),
                false => self.refuse(turn, of, &Refusal::of(why)),
            }
        }
        all
    }

    /// One request with as many of the batches as it takes.
    fn send_to(&mut self, turn: &mut Turn<'_>, connection: &mut Connection, next: &[Next]) {
        let mut load = Load::default();
        let (mut sent, mut topics) = (Vec::new(), Vec::new());
        for next in next {
            let to = Recipient { leader_epoch: next.place.leader_epoch, connection: connection.id() };
            let Some(batch) = self.admit(turn, next, to, &mut load) else { continue };
            let (producer, mut records) = (batch.stamp.map(|stamp| stamp.producer_id), Frame::default());
            batch.sealed().iter().for_each(|batch| batch.push_to(&mut records));
            push(&mut topics, next, records);
            let Next { topic, partition, number, place, .. } = next;
            let (topic, topic_id) = (topic.clone(), place.topic_id);
            sent.push(SentBatch { topic, topic_id, to, partition: *partition, number: *number, producer });
        }
        let Some(acks) = load.acks else { return };
        self.has_moved = true;
        self.next_request += 1;
        let request = Request { number: self.next_request, batches: sent };
        let timeout = turn.options.request_timeout;
        let versions = addition::versions(turn.options, Api::Produce);
        let errand = Errand {
            api: Api::Produce,
            purpose: Purpose::Produce(request.number),
            deadline: turn.now.monotonic + timeout,
            version_max: match request.batches.iter().any(|batch| batch.topic_id.is_zero()) {
                true => TOPIC_NAMES_UP_TO.min(*versions.end()),
                false => *versions.end(),
            },
            is_answered: acks != Acks::None,
        };
        let timeout = time::millis(timeout);
        let id = Some(turn.options.producer.transactional_id.as_str()).filter(|id| !id.is_empty());
        let is_transactional = id.is_some();
        let message = ProduceRequest { transactional_id: id.map(StrBytes::from), acks: acks as i16, timeout, topics };
        let written =
            connection.send(turn, errand, |head| match is_transactional && head.version < *versions.start() {
                true => Err(ClientError::Unsupported(Api::Produce)),
                false => Ok(message.encode(head.correlation, Some(head.client_id), head.version)),
            });
        match written {
            Err(why) => self.refuse_all(turn, &request, &why),
            Ok(()) if acks == Acks::None => {
                let kept = Outcome::Kept { base_offset: None, append_time: None };
                request.batches.iter().for_each(|batch| self.on_outcome(turn, batch, kept.clone()));
            }
            Ok(()) => self.requests.push(request),
        }
    }

    /// The batch, if it may go with those before it. It is on its way then.
    fn admit(&mut self, turn: &mut Turn<'_>, next: &Next, to: Recipient, load: &mut Load) -> Option<&ProducerBatch> {
        let Next { topic, partition, number, .. } = next;
        let queue = self.accumulator.queue(topic, *partition)?;
        let index = queue.batches.iter().position(|batch| batch.number == *number)?;
        let batch = &queue.batches[index];
        let (size, wanted) = (batch.size(), batch.settings.acks);
        let bytes_max = u64::from(turn.options.producer.request_bytes_max);
        if load.acks.is_some_and(|acks| acks != wanted || load.bytes + size > bytes_max) {
            return None;
        }
        if queue.would_overtake(index, to) {
            self.on_miscounted(turn, (topic, *partition, *number), ErrorCode::OutOfOrderSequenceNumber.into());
            return None;
        }
        if turn.options.producer.is_idempotent && wanted == Acks::All {
            let aim = (to, turn.options.first_sequence);
            let is_transactional = turn.options.producer.is_transactional();
            match self.idempotence.stamp(&mut queue.sequences, &mut queue.batches, index, aim, is_transactional) {
                Ok(true) => self.transactions.has_sent = true,
                Ok(false) => return None,
                Err(why) => {
                    self.refuse(turn, (topic, *partition, *number), &Refusal::of(why));
                    return None;
                }
            }
        }
        *load = Load { acks: Some(wanted), bytes: load.bytes + size };
        self.accumulator.send_off((topic, *partition, *number))
    }

    /// The answer to the request of this number.
    ///
    /// # Errors
    /// What makes the connection not worth keeping.
    pub fn on_answer(
        &mut self,
        turn: &mut Turn<'_>,
        metadata: &mut Metadata,
        number: u64,
        answer: &Answer,
    ) -> Result<(), ClientError> {
        let Some(index) = self.requests.iter().position(|request| request.number == number) else { return Ok(()) };
        let told = answer::read(answer, &self.requests[index])?;
        let request = self.requests.remove(index);
        for (batch, Told { outcome, leader }) in request.batches.iter().zip(told) {
            let is_passing = matches!(outcome, Outcome::Again(_));
            self.on_outcome(turn, batch, outcome);
            let (topic, partition) = (&batch.topic, batch.partition);
            if !is_passing {
                continue;
            }
            let mut learn =
                |(leader, epoch, address)| metadata.learn_leader((topic, partition), (leader, epoch), address);
            if !leader.is_some_and(&mut learn) {
                metadata.forget(topic);
                continue;
            }
            // A new leader is asked at once.
            let queue = self.accumulator.queue(topic, partition);
            let batch = queue.and_then(|queue| queue.get_mut(batch.number));
            batch.into_iter().for_each(|batch| batch.from = turn.now.monotonic);
        }
        Ok(())
    }

    /// There will be no answer to the request of this number.
    pub fn on_lost(&mut self, turn: &mut Turn<'_>, metadata: &mut Metadata, number: u64) {
        let Some(index) = self.requests.iter().position(|request| request.number == number) else { return };
        for batch in self.requests.remove(index).batches {
            metadata.forget(&batch.topic);
            let queue = self.accumulator.queue(&batch.topic, batch.partition);
            let sent = queue.and_then(|queue| queue.get_mut(batch.number));
            sent.into_iter().for_each(|sent| sent.may_arrive = true);
            self.on_outcome(turn, &batch, Outcome::Again(ClientError::Disconnected));
        }
    }

    /// Nor will the request be sent again.
    pub fn on_refused(&mut self, turn: &mut Turn<'_>, number: u64, why: &ClientError) {
        if let Some(index) = self.requests.iter().position(|request| request.number == number) {
            let request = self.requests.remove(index);
            self.refuse_all(turn, &request, why);
        }
    }

    fn refuse_all(&mut self, turn: &mut Turn<'_>, request: &Request, why: &ClientError) {
        for batch in &request.batches {
            self.refuse(turn, (&batch.topic, batch.partition, batch.number), &Refusal::of(why.clone()));
        }
    }
}

/// Batches of one topic stand together.
fn push(topics: &mut Vec<ProduceTopic>, next: &Next, records: Frame) {
    let partition = ProducePartition { partition: next.partition, records: Some(records) };
    match topics.iter_mut().find(|topic| *topic.name == *next.topic) {
        Some(topic) => topic.partitions.push(partition),
        None => topics.push(ProduceTopic {
            name: StrBytes::from(next.topic.as_str()),
            id: Uuid::from_bytes(next.place.topic_id.0),
            partitions: vec![partition],
        }),
    }
}
