//! What becomes of a batch: its records are kept, or it is sent again, or each of them is told why not.

use super::{
    Producer,
    accumulator::BatchName,
    answer::{Outcome, Refusal},
    batch::ProducerBatch,
    pipeline::EndedBatch,
    record::RecordMetadata,
    sender::SentBatch,
    unanswered::Ticket,
};
use crate::{
    client::{CallId, ClientError, turn::Turn},
    config::ProducerConfig,
    ids::{Offset, PartitionIndex},
    time::Instant,
};

fn ended(
    (topic, partition, number): BatchName<'_>,
    records: usize,
    result: Result<Option<Offset>, ClientError>,
) -> EndedBatch {
    EndedBatch { number, topic: topic.to_owned(), partition, records: records as u32, result }
}

impl Producer {
    pub(super) fn on_outcome(&mut self, turn: &mut Turn<'_>, sent: &SentBatch, outcome: Outcome) {
        let of = (sent.topic.as_str(), sent.partition, sent.number);
        if let Outcome::Again(why) | Outcome::Miscounted(why) = &outcome
            && let Some(batch) = self.accumulator.queue(of.0, of.1).and_then(|queue| queue.get_mut(of.2))
        {
            batch.on_sent_back(sent.topic_id, why);
        }
        match outcome {
            Outcome::Kept { base_offset, append_time } => {
                self.has_moved = true;
                if let Some(queue) = self.accumulator.queue(&sent.topic, sent.partition) {
                    queue.sequences.on_kept(sent);
                }
                let tickets = self.accumulator.remove(of, true).map_or_default(|batch| batch.tickets);
                self.past.push(ended(of, tickets.len(), Ok(base_offset)));
                for (offset, ticket) in (0..).zip(tickets) {
                    let offset = base_offset.map(|base| base.saturating_add(offset));
                    let kept = RecordMetadata { partition: sent.partition, offset, append_time };
                    ticket.into_iter().for_each(|ticket| self.unanswered.on_outcome(turn, ticket, Ok(kept)));
                }
            }
            Outcome::Again(why) => self.rest(turn, of, why),
            Outcome::Miscounted(why) => self.on_miscounted(turn, of, why),
            Outcome::TooLarge(why) => {
                if !self.accumulator.split(of) {
                    self.refuse(turn, of, &Refusal::of(why));
                }
            }
            Outcome::Refused(refusal) => self.refuse(turn, of, &refusal),
            Outcome::Fenced(why) => {
                self.refuse(turn, of, &Refusal::of(why));
                if !turn.options.producer.is_transactional() {
                    self.idempotence.forget();
                }
            }
        }
    }

    /// The batch is not taken under the sequence that it has.
    pub(super) fn on_miscounted(&mut self, turn: &mut Turn<'_>, of: BatchName<'_>, why: ClientError) {
        match self.accumulator.queue(of.0, of.1).is_some_and(|queue| queue.on_miscounted(of.2)) {
            true => self.refuse(turn, of, &Refusal::of(why)),
            false => self.rest(turn, of, why),
        }
    }

    /// The batch is sent again after a while, unless it was sent as often as it may be.
    pub(super) fn rest(&mut self, turn: &mut Turn<'_>, of: BatchName<'_>, why: ClientError) {
        let queue = self.accumulator.queue(of.0, of.1);
        let Some(batch) = queue.and_then(|queue| queue.get_mut(of.2)) else { return };
        if batch.attempts > turn.options.producer.retries {
            return self.refuse(turn, of, &Refusal::of(why));
        }
        batch.is_under_way = false;
        batch.rests = batch.rests.saturating_add(1);
        batch.from = turn.retry_at(batch.rests);
        batch.problem = Some(why);
        turn.wake_at(batch.from);
        self.past.retried += 1;
    }

    /// Nobody waits for the batch any more. It may be there all the same.
    pub(super) fn refuse(&mut self, turn: &mut Turn<'_>, of: BatchName<'_>, refusal: &Refusal) {
        self.has_moved = true;
        self.transactions.on_refused(&refusal.error);
        let tickets = self.accumulator.remove(of, false).map_or_default(|batch| batch.tickets);
        self.past.push(ended(of, tickets.len(), Err(refusal.of_record(0))));
        for (index, ticket) in (0..).zip(tickets) {
            let Some(ticket) = ticket else { continue };
            self.unanswered.on_outcome(turn, ticket, Err(refusal.of_record(index)));
        }
    }

    /// It never got into a batch, and its transaction is not whole without it.
    pub(super) fn refuse_record(&mut self, turn: &mut Turn<'_>, ticket: Ticket, why: ClientError) {
        self.transactions.on_refused(&why);
        self.past.refused += 1;
        self.unanswered.on_outcome(turn, ticket, Err(why));
    }

    /// Gives up what had its time.
    pub fn expire(&mut self, turn: &mut Turn<'_>, trouble: Option<&ClientError>) {
        let now = turn.now.monotonic;
        if self.closes_at.take_if(|until| *until <= now).is_some() {
            self.refuse_everything(turn, &ClientError::Closed);
        }
        self.expire_steps(turn);
        let config = &turn.options.producer;
        let timed_out =
            |problem: Option<&ClientError>| ClientError::TimedOut(problem.or(trouble).map(|why| Box::new(why.clone())));
        for of in self.batches(&|batch| (batch.created + config.delivery_timeout <= now).then_some(true)) {
            let of = (of.0.as_str(), of.1, of.2);
            let queue = self.accumulator.queue(of.0, of.1);
            let problem = queue.and_then(|queue| queue.get_mut(of.2)).and_then(|batch| batch.problem.clone());
            self.refuse(turn, of, &Refusal::of(timed_out(problem.as_ref())));
        }
        for (arrival, problem) in self.arrivals.take(&|arrival| arrival.since + config.block_max <= now) {
            self.refuse_record(turn, arrival.ticket, timed_out(problem.as_ref()));
        }
    }

    /// What was asked may happen all the same: of a batch that others wait for too, every record travels. Whether the call was
    /// there.
    pub fn cancel(&mut self, turn: &mut Turn<'_>, call: CallId) -> bool {
        if self.flushes.contains(&call) {
            self.flushes.retain(|flush| *flush != call);
            return true;
        }
        if !self.unanswered.remove(call) {
            return self.cancel_step(call);
        }
        self.transactions.on_refused(&ClientError::Cancelled);
        self.arrivals.take(&|arrival| arrival.ticket.call == call);
        for batch in self.accumulator.batches_mut() {
            for ticket in &mut batch.tickets {
                *ticket = ticket.filter(|ticket| ticket.call != call);
            }
        }
        for of in self.batches(&|batch| Some(batch.tickets.iter().all(Option::is_none))) {
            self.refuse(turn, (&of.0, of.1, of.2), &Refusal::of(ClientError::Cancelled));
        }
        true
    }

    fn refuse_everything(&mut self, turn: &mut Turn<'_>, why: &ClientError) {
        for of in self.batches(&|_| Some(true)) {
            self.refuse(turn, (&of.0, of.1, of.2), &Refusal::of(why.clone()));
        }
        for (arrival, _) in self.arrivals.take(&|_| true) {
            self.refuse_record(turn, arrival.ticket, why.clone());
        }
    }

    /// The names of some batches. `None` of one: nor is any behind it in its queue.
    fn batches(&self, is_one: &dyn Fn(&ProducerBatch) -> Option<bool>) -> Vec<(String, PartitionIndex, u64)> {
        let mut found = Vec::new();
        for (topic, held) in self.accumulator.topics.iter() {
            for (partition, queue) in held.queues.iter() {
                let ones = queue.batches.iter().map_while(|batch| Some(is_one(batch)?.then_some(batch))).flatten();
                found.extend(ones.map(|batch| (topic.clone(), *partition, batch.number)));
            }
        }
        found
    }

    /// When the first of all that waits has had its time.
    pub fn next_deadline(&self, config: &ProducerConfig) -> Option<Instant> {
        let queues = self.accumulator.topics.values().flat_map(|topic| topic.queues.values());
        // The first batch of a queue is the oldest.
        let batches = queues.filter_map(|queue| Some(queue.batches.front()?.created + config.delivery_timeout));
        let arrivals = self.arrivals.oldest().map(|since| since + config.block_max);
        batches.chain(arrivals).chain(self.closes_at).chain(self.next_step_deadline()).min()
    }
}
