//! What makes a batch be kept once, and batches in order: a producer id, and a sequence per partition (KIP-98, KIP-360; the
//! Java client's `TransactionManager`; its transactions are in `transaction.rs`).
//!
//! - A batch keeps its stamp for as long as it may have arrived: sent again, it is the same batch.
//! - Each leader of a partition is sent one batch at a time until it has kept one that came over this connection. It takes any
//!   sequence of a producer that it does not know, as one that is new or whose last batch lies before its log: had it refused the
//!   first batch and taken the second, the first could only come behind it. That is left where a broker forgets the producer
//!   unnoticed: by `producer.id.expiration.ms`, or between two of its terms while the connection stays.
//! - From then on batches that were not sent before follow one another without waiting. One that is sent again waits until
//!   those before it are answered, or it would be refused for the gap.
//! - No more than four follow one that is unanswered, over whichever connection: the next leader may take them while it is still
//!   under way to the last, and would have forgotten it by the time it is sent again.
//! - A sequence that cannot be used up (its batch was refused, given up while it may have arrived, or the broker has lost
//!   count) breaks the partition's sequences: once every stamped batch is answered the next epoch is taken without asking,
//!   and the partition begins it at sequence 0. Other partitions follow when theirs are answered. A late copy of an old
//!   batch is fenced. What is stamped behind a batch that waits for that epoch goes to no leader that may not know the producer.
//! - A batch that is refused for its sequence while a copy of it is still unaccounted for is given up: sent again in the next epoch
//!   it would be there twice if that copy came first. So is one that may have been appended under another id of its topic's name.
//! - Sequences go by a topic's name, not by its id: another id may be an earlier one, told by a broker that is behind. Back at the
//!   right topic a batch with another stamp would be there twice, or be taken for a copy of the first.
//! - When epochs run out, another producer id is asked for.
//!
//! Differs from the Java client: it does not wait for a leader's first answer, and loses a batch that was overtaken then
//! (KAFKA-15591); it gives the next epoch to batches under way too, so that one whose answer is lost may be there twice; and
//! once it was fenced it sends nothing any more, where this one takes another producer id.

use std::collections::VecDeque;

use kafka_wire::{InitProducerIdRequest, InitProducerIdResponse};

use super::{
    batch::{ProducerBatch, following},
    sender::SentBatch,
};
use crate::{
    client::{
        ClientError,
        message::{Answer, Head},
        turn::Turn,
    },
    config::producer::IDEMPOTENT_IN_FLIGHT_MAX,
    effect::Frame,
    error::ErrorCode,
    ids::*,
    record::ProducerStamp,
    time::Instant,
};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Identity {
    pub id: ProducerId,
    pub epoch: ProducerEpoch,
}

/// Whom a batch is sent to. Over another connection a broker may have come back, followed, and begun its log anew, while it is
/// still told as the leader of its former term.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Recipient {
    pub leader_epoch: LeaderEpoch,
    pub connection: ConnectionId,
}

/// How far the sequences of a partition are.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Sequences {
    /// Under whom `next` counts.
    counted: Option<Identity>,
    /// Whose leader `known_to` is.
    topic: TopicId,
    next: Sequence,
    /// Batches before `next`.
    stamped: u64,
    /// One is missing for good.
    pub is_broken: bool,
    /// The leader that last kept a batch of this producer id, in whichever epoch, and so refuses what comes behind a gap.
    pub known_to: Option<Recipient>,
}

impl Sequences {
    /// A topic made anew under its name counts its leaders anew, and has never seen the producer.
    pub fn aim_at(&mut self, topic: TopicId) {
        if self.topic != topic {
            (self.topic, self.known_to) = (topic, None);
        }
    }

    /// The answer to a batch that was given up may come when another producer id counts, or for a topic that is no more.
    pub fn on_kept(&mut self, sent: &SentBatch) {
        if self.counted.is_some_and(|identity| (Some(identity.id), self.topic) == (sent.producer, sent.topic_id)) {
            self.known_to = Some(sent.to);
        }
    }
}

#[derive(Clone, Debug, Default)]
pub(in crate::client) struct Idempotence {
    identity: Option<Identity>,
    /// Whether a batch waits for a producer id.
    is_wanted: bool,
    is_asked: bool,
    /// What the broker said instead, in this turn.
    refused: Option<ClientError>,
    failures: u32,
    rests_until: Instant,
}

impl Idempotence {
    /// Makes the batch at `index` ready to be sent `to` a leader; `first` is the first sequence of a new producer id. `false`:
    /// a producer id will be asked for first, or other batches of the partition are to be answered.
    pub(super) fn stamp(
        &mut self,
        sequences: &mut Sequences,
        batches: &mut VecDeque<ProducerBatch>,
        index: usize,
        (to, first): (Recipient, Sequence),
        is_transactional: bool,
    ) -> Result<bool, ClientError> {
        if batches[index].stamp.is_some() {
            return Ok(batches.iter().take(index).all(|batch| batch.stamp.is_none()));
        }
        let Some(identity) = self.identity else {
            self.is_wanted = true;
            return self.refused.clone().map_or(Ok(false), Err);
        };
        let is_counted = sequences.counted == Some(identity);
        if is_transactional && is_counted && sequences.is_broken {
            // The next epoch comes with the transaction's end.
            return Err(ErrorCode::TransactionAbortable.into());
        }
        if !is_counted || sequences.is_broken {
            if batches.iter().any(|batch| batch.stamp.is_some()) {
                return Ok(false);
            }
            let identity = if is_counted { self.next_epoch(identity) } else { Some(identity) };
            let Some(identity) = identity else {
                self.is_wanted = true;
                return Ok(false);
            };
            let next = if identity.epoch == 0 { first } else { 0 };
            let is_same = sequences.counted.is_some_and(|before| before.id == identity.id);
            let (topic, known_to) = (sequences.topic, sequences.known_to.filter(|_| is_same));
            *sequences = Sequences { counted: Some(identity), topic, next, stamped: 0, is_broken: false, known_to };
        }
        let oldest = batches.iter().take(index).find(|batch| batch.stamp.is_some());
        let is_known = sequences.known_to == Some(to);
        let under_way_max = if is_known { IDEMPOTENT_IN_FLIGHT_MAX } else { 1 };
        if oldest.is_some_and(|oldest| sequences.stamped >= oldest.stamped_after + u64::from(under_way_max)) {
            return Ok(false);
        }
        let Some(Identity { id, epoch }) = sequences.counted else { return Ok(false) };
        let batch = &mut batches[index];
        let stamp =
            ProducerStamp { producer_id: id, producer_epoch: epoch, base_sequence: sequences.next, is_transactional };
        batch.stamp(stamp);
        batch.stamped_after = sequences.stamped;
        sequences.stamped += 1;
        sequences.next = following(sequences.next, batch.tickets.len() as u32);
        Ok(true)
    }

    fn next_epoch(&mut self, spent: Identity) -> Option<Identity> {
        self.identity = spent.epoch.checked_add(1).map(|epoch| Identity { epoch, ..spent });
        self.identity
    }

    pub(super) fn identity(&self) -> Option<Identity> {
        self.identity
    }

    /// What a transactional producer goes on with.
    pub(super) fn begin_epoch(&mut self, identity: Identity) {
        self.identity = Some(identity);
    }

    /// The producer id is of no use any more.
    pub fn forget(&mut self) {
        self.identity = None;
    }

    pub fn is_due(&self, turn: &mut Turn<'_>) -> bool {
        let is_free = turn.options.producer.transactional_id.is_empty();
        let is_wanted = self.is_wanted && is_free && !self.is_asked && self.identity.is_none();
        if is_wanted && self.rests_until > turn.now.monotonic {
            turn.wake_at(self.rests_until);
            return false;
        }
        is_wanted
    }

    pub fn ask(&mut self, head: Head<'_>) -> Result<Frame, ClientError> {
        let mut request = InitProducerIdRequest::default();
        request.transactional_id = None;
        request.transaction_timeout_ms = i32::MAX;
        self.is_asked = true;
        head.frame(&request)
    }

    /// The answer to `ask`.
    pub fn on_answer(&mut self, answer: &Answer) -> Result<(), ClientError> {
        let told: InitProducerIdResponse = answer.decode()?;
        if let Some(error) = ClientError::from_answer(told.error_code, None) {
            return Err(error);
        }
        if told.producer_id < 0 || told.producer_epoch < 0 {
            return Err(answer.bad());
        }
        self.identity = Some(Identity { id: told.producer_id, epoch: told.producer_epoch });
        (self.is_asked, self.failures) = (false, 0);
        Ok(())
    }

    /// There is no producer id. It is asked for again if the reason may pass; else those who wait hear it.
    pub fn on_lost(&mut self, turn: &mut Turn<'_>, why: ClientError) {
        self.is_asked = false;
        self.failures = self.failures.saturating_add(1);
        self.rests_until = turn.retry_at(self.failures);
        self.refused = (!why.is_retriable()).then_some(why);
    }

    /// At the start of the walk over what waits, which says anew what is wanted.
    pub fn begin_walk(&mut self) {
        self.is_wanted = false;
    }

    pub fn end_turn(&mut self) {
        self.refused = None;
    }
}
