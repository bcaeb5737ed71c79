//! All that a client knows, and the life of a call: asked, admitted, waiting, answered once.

use super::{
    CallId, ClientError, ClientOptions, Question, Reply,
    calls::{Call, Calls},
    dispatch::Target,
    links::Links,
    metadata::Metadata,
    producer::{Producer, Step},
    turn::Turn,
};
use crate::{effect::Address, time::Instant};

/// The ways in are in `inbound`, the ways out in `outbound`.
#[derive(Clone, Debug, Default)]
pub(super) struct State {
    pub calls: Calls,
    pub links: Links,
    pub metadata: Metadata,
    pub producer: Producer,
    /// By `ClientCall::Doubt`.
    pub doubted: Vec<Address>,
}

impl State {
    pub fn unanswered(&self) -> u32 {
        self.calls.len() + self.producer.unanswered()
    }

    pub fn next_deadline(&self, options: &ClientOptions) -> Option<Instant> {
        let producer = self.producer.next_deadline(&options.producer);
        [self.calls.next_deadline(), self.links.next_deadline(), producer].into_iter().flatten().min()
    }

    pub fn on_ask(&mut self, turn: &mut Turn<'_>, id: CallId, question: Question) {
        let is_way_out = matches!(question, Question::Flush | Question::Close { .. } | Question::EndTransaction { .. });
        let is_full = self.unanswered() >= turn.options.calls_max.saturating_mul(if is_way_out { 2 } else { 1 });
        if let Err(why) = question.check().and(if is_full { Err(ClientError::Full) } else { Ok(()) }) {
            if matches!(question, Question::Produce(_) | Question::SendOffsetsToTransaction { .. }) {
                self.producer.on_not_taken();
            }
            return turn.answer(id, Err(why));
        }
        let time = match question {
            Question::Produce(new) => return self.producer.on_send(turn, id, new),
            Question::Pipeline => return turn.answer(id, Ok(Reply::Pipeline(self.producer.pipeline()))),
            Question::Flush => return self.producer.on_flush(id),
            Question::Close { within } => return self.producer.on_close(id, turn.now.monotonic + within),
            Question::InitTransactions => return self.producer.on_transaction_step(turn, id, Step::Init),
            Question::BeginTransaction => return self.producer.on_begin_transaction(turn, id),
            Question::AddToTransaction(addition) => {
                return self.producer.on_transaction_step(turn, id, Step::Add(addition));
            }
            Question::SendOffsetsToTransaction { member, offsets } => {
                return self.producer.on_transaction_step(turn, id, Step::Offsets { member, offsets });
            }
            Question::EndTransaction { is_committed } => {
                return self.producer.on_transaction_step(turn, id, Step::End { is_committed });
            }
            _ => turn.options.api_timeout.saturating_add(question.wait()),
        };
        let lane = self.calls.lane_of(&question);
        let (deadline, from) = (turn.now.monotonic + time, turn.now.monotonic);
        self.calls.insert(id, Call { question, lane, deadline, from, failures: 0, problem: None, sent: None });
        self.calls.wait(id);
    }

    /// Answers a call that has not been answered, whatever becomes of what was sent.
    pub fn give_up(&mut self, turn: &mut Turn<'_>, id: CallId, why: ClientError) {
        let Some(call) = self.calls.get_mut(id) else {
            if self.producer.cancel(turn, id) {
                turn.answer(id, Err(why));
            }
            return;
        };
        if let Some((connection, _)) = call.sent.take() {
            self.links.abandon(turn, connection, id);
        }
        self.finish(turn, id, Err(why));
    }

    pub fn finish(&mut self, turn: &mut Turn<'_>, id: CallId, result: Result<Reply, ClientError>) {
        let Some(call) = self.calls.remove(id) else { return };
        for topic in call.question.changed_topics() {
            self.metadata.forget(topic);
        }
        turn.answer(id, result);
    }

    /// What was asked did not reach who should answer it, or he said that it may work later. What is known of him is
    /// forgotten.
    pub fn fail(&mut self, turn: &mut Turn<'_>, id: CallId, why: ClientError) {
        let Some(call) = self.calls.get(id) else { return };
        match call.question.target() {
            Target::Leader(topic, _) => self.metadata.forget(topic),
            Target::Controller => self.metadata.forget_controller(),
            Target::Any | Target::Broker(_) => {}
        }
        self.rest_or_finish(turn, id, why);
    }

    pub fn rest_or_finish(&mut self, turn: &mut Turn<'_>, id: CallId, why: ClientError) {
        match self.calls.get(id).is_some_and(|call| call.question.is_asked_again(&why)) {
            true => self.rest(turn, id, why),
            false => self.finish(turn, id, Err(why)),
        }
    }

    /// The call is asked again after a while.
    pub fn rest(&mut self, turn: &mut Turn<'_>, id: CallId, why: ClientError) {
        let Some(call) = self.calls.get_mut(id) else { return };
        call.sent = None;
        call.failures = call.failures.saturating_add(1);
        call.from = turn.retry_at(call.failures);
        call.problem = Some(why);
        turn.wake_at(call.from);
        self.calls.wait(id);
    }
}
