//! A consumer and the client it asks through, as one machine.

use std::time::Duration;

use super::{Answered, Consumer, ConsumerOptions, Errand, NamedPartition, Polled, Position, SeekTo, Subscription};
use crate::{
    client::{
        CallId, Client, ClientCall, ClientError, ClientOptions,
        question::{GroupMember, OffsetAt, PartitionOffset},
        reply::FoundOffset,
    },
    effect::{Effect, Input},
    machine::Machine,
    sorted::SortedMap,
    time::{Instant, Now, sooner},
};

/// What the application asks of its consumer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ConsumerCall {
    /// Answered exactly once.
    Ask { call: CallId, what: Asked },
    /// The call is answered with `Cancelled`, unless it has been answered.
    Cancel { call: CallId },
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Asked {
    Subscribe(Subscription),
    Assign(Vec<NamedPartition>),
    /// Answered as soon as there is something to tell, and with no records when the time is over. One at a time.
    Poll {
        within: Duration,
    },
    /// All of them, or none.
    Seek(Vec<(NamedPartition, SeekTo)>),
    Pause(Vec<NamedPartition>),
    Resume(Vec<NamedPartition>),
    Assignment,
    GroupMetadata,
    /// Answered once it is known.
    Position(NamedPartition),
    /// All that was given out, or these.
    Commit(Option<Vec<PartitionOffset>>),
    Committed(Vec<NamedPartition>),
    Offsets(Vec<(NamedPartition, OffsetAt)>),
    /// Answered once it has committed and left, or cannot in time. Commits that were asked for go on; all else is `Closed`.
    Close {
        within: Duration,
    },
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConsumerAnswer {
    pub call: CallId,
    pub result: Result<ConsumerReply, ClientError>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ConsumerReply {
    Done,
    Polled(Polled),
    Position(Position),
    /// With where each is read next, and how many records lie before it there.
    Assignment(Vec<(NamedPartition, Option<Position>, Option<u64>)>),
    GroupMetadata(GroupMember),
    Committed(Vec<PartitionOffset>),
    Offsets(Vec<Option<FoundOffset>>),
}

#[derive(Clone, Debug)]
pub struct ConsumerMachine {
    client: Client,
    consumer: Consumer,
    calls: u64,
    /// What the client was asked for.
    errands: SortedMap<CallId, Errand>,
    /// Calls that wait for something to be there, until when.
    waiting: SortedMap<CallId, (Waiting, Instant)>,
    deadline: Option<Instant>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Waiting {
    Poll,
    Position(NamedPartition),
    Close,
}

type Effects = Vec<Effect<ConsumerAnswer>>;

impl ConsumerMachine {
    pub fn new(client: ClientOptions, consumer: ConsumerOptions) -> Self {
        Self {
            client: Client::new(client),
            consumer: Consumer::new(consumer),
            calls: 0,
            errands: SortedMap::new(),
            waiting: SortedMap::new(),
            deadline: None,
        }
    }

    fn on_ask(&mut self, now: Instant, call: CallId, what: Asked, effects: &mut Effects) {
        let consumer = &mut self.consumer;
        if consumer.is_closing && !matches!(what, Asked::Close { .. } | Asked::Assignment) {
            return answer(effects, call, Err(ClientError::Closed));
        }
        let done = match what {
            Asked::Subscribe(to) => consumer.subscribe(now, to),
            Asked::Assign(partitions) => consumer.assign(now, partitions),
            Asked::Seek(places) => consumer.seek_all(&places),
            Asked::Pause(partitions) => partitions.iter().try_for_each(|of| consumer.pause(of)),
            Asked::Resume(partitions) => partitions.iter().try_for_each(|of| consumer.resume(of)),
            Asked::Assignment => {
                let all = consumer.assignment().map(|(of, position, lag)| (of.clone(), position, lag));
                return answer(effects, call, Ok(ConsumerReply::Assignment(all.collect())));
            }
            Asked::GroupMetadata => {
                return answer(effects, call, consumer.group_metadata().map(ConsumerReply::GroupMetadata));
            }
            Asked::Poll { .. } if self.waiting.values().any(|(waiting, _)| *waiting == Waiting::Poll) => {
                Err(ClientError::Invalid("a consumer is polled once at a time"))
            }
            Asked::Poll { within } => return self.wait(call, Waiting::Poll, now + within),
            Asked::Position(of) => {
                let until = now + self.consumer.options.api_timeout;
                return self.wait(call, Waiting::Position(of), until);
            }
            Asked::Close { within } => {
                consumer.close(now);
                return self.wait(call, Waiting::Close, now + within);
            }
            Asked::Commit(offsets) => return consumer.commit(now, call, offsets),
            Asked::Committed(of) => return consumer.find_committed(now, call, of),
            Asked::Offsets(of) => return consumer.find_offsets(now, call, of),
        };
        answer(effects, call, done.map(|()| ConsumerReply::Done));
    }

    fn wait(&mut self, call: CallId, waiting: Waiting, until: Instant) {
        self.waiting.insert(call, (waiting, until));
    }

    fn cancel(&mut self, call: CallId, effects: &mut Effects) {
        if self.waiting.remove(&call).is_some() || self.consumer.cancel(call) {
            answer(effects, call, Err(ClientError::Cancelled));
        }
    }

    /// Has the consumer ask, and the client with it, until neither has anything to add.
    fn drive(&mut self, now: Now, input: Option<Input<ClientCall>>, effects: &mut Effects) {
        let mut inputs: Vec<Input<ClientCall>> = input.into_iter().collect();
        // To find that there is nothing to ask may end a call, or begin a rebalance: that takes a round more to tell.
        let mut quiet_rounds = 0;
        while quiet_rounds < 2 {
            let mut client_effects = Vec::new();
            for input in inputs.drain(..) {
                self.client.handle(now, input, &mut client_effects);
            }
            for effect in client_effects {
                match effect.without_answer() {
                    Ok(effect) => effects.push(effect),
                    Err(told) => {
                        if let Some(errand) = self.errands.remove(&told.call) {
                            self.consumer.on_reply(now.monotonic, errand, told.result);
                        }
                    }
                }
            }
            self.tell(now.monotonic, effects);
            for (errand, question) in self.consumer.next(now) {
                self.calls += 1;
                self.errands.insert(CallId(self.calls), errand);
                inputs.push(Input::Call(ClientCall::Ask { call: CallId(self.calls), question }));
            }
            quiet_rounds = if inputs.is_empty() { quiet_rounds + 1 } else { 0 };
        }
    }

    /// Answers whoever waits for what is there, or has waited long enough.
    fn tell(&mut self, now: Instant, effects: &mut Effects) {
        for (call, (waiting, until)) in self.waiting.clone() {
            let is_over = until <= now;
            let told = match waiting {
                Waiting::Poll | Waiting::Position(_) if self.consumer.is_closing => Some(Err(ClientError::Closed)),
                Waiting::Poll => match self.consumer.poll(now) {
                    Ok(Polled::Records(records)) if records.is_empty() && !is_over => None,
                    polled => Some(polled.map(ConsumerReply::Polled)),
                },
                Waiting::Position(of) => match self.consumer.position(&of) {
                    Ok(None) if is_over => Some(Err(ClientError::TimedOut(None))),
                    position => position.map(|found| found.map(ConsumerReply::Position)).transpose(),
                },
                Waiting::Close => (is_over || self.consumer.is_gone()).then_some(Ok(ConsumerReply::Done)),
            };
            if let Some(result) = told {
                self.waiting.remove(&call);
                answer(effects, call, result);
            }
        }
        for (call, result) in self.consumer.take_answers() {
            let result = result.map(|answered| match answered {
                Answered::Done => ConsumerReply::Done,
                Answered::Committed(offsets) => ConsumerReply::Committed(offsets),
                Answered::Offsets(offsets) => ConsumerReply::Offsets(offsets),
            });
            answer(effects, call, result);
        }
    }
}

fn answer(effects: &mut Effects, call: CallId, result: Result<ConsumerReply, ClientError>) {
    effects.push(Effect::Answer(ConsumerAnswer { call, result }));
}

impl Machine for ConsumerMachine {
    type Call = ConsumerCall;
    type Answer = ConsumerAnswer;

    fn handle(&mut self, now: Now, input: Input<ConsumerCall>, effects: &mut Effects) {
        let input = match input.without_call() {
            Ok(input) => Some(input),
            Err(ConsumerCall::Ask { call, what }) => {
                self.on_ask(now.monotonic, call, what, effects);
                None
            }
            Err(ConsumerCall::Cancel { call }) => {
                self.cancel(call, effects);
                None
            }
        };
        self.drive(now, input, effects);
        let waiting = self.waiting.values().map(|(_, until)| *until).min();
        let own = sooner(waiting, self.consumer.next_deadline(now.monotonic));
        self.deadline = sooner(own, self.client.next_deadline());
    }

    fn next_deadline(&self) -> Option<Instant> {
        self.deadline
    }
}
