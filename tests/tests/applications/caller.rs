//! A client's machine and the calls that it has not answered. Each is answered once, and in its time. And the machine leaves
//! nothing to a turn that it has not asked for.

use std::{collections::BTreeMap, fmt::Debug, time::Duration};

use ottla_core::{
    client::{
        CallId, Client, ClientCall, ClientError, Question, Reply,
        consumer::machine::{Asked, ConsumerCall, ConsumerMachine, ConsumerReply},
    },
    effect::{Effect, Input},
    machine::Machine,
    time::Instant,
    wire::Api,
};

use crate::cluster::{Application, Cluster, Process};

pub trait Callee: Machine<Answer: Debug> {
    type Asked: Clone + Debug;
    type Reply: Debug;

    /// `None`: it is cancelled.
    fn call(call: CallId, asked: Option<Self::Asked>) -> Self::Call;
    fn read(answer: Self::Answer) -> (CallId, Result<Self::Reply, ClientError>);
}

impl Callee for Client {
    type Asked = Question;
    type Reply = Reply;

    fn call(call: CallId, asked: Option<Question>) -> ClientCall {
        asked.map_or(ClientCall::Cancel { call }, |question| ClientCall::Ask { call, question })
    }

    fn read(answer: Self::Answer) -> (CallId, Result<Reply, ClientError>) {
        (answer.call, answer.result)
    }
}

impl Callee for ConsumerMachine {
    type Asked = Asked;
    type Reply = ConsumerReply;

    fn call(call: CallId, asked: Option<Asked>) -> ConsumerCall {
        asked.map_or(ConsumerCall::Cancel { call }, |what| ConsumerCall::Ask { call, what })
    }

    fn read(answer: Self::Answer) -> (CallId, Result<ConsumerReply, ClientError>) {
        (answer.call, answer.result)
    }
}

pub type Answered<M> = (CallId, <M as Callee>::Asked, Result<<M as Callee>::Reply, ClientError>);

pub struct Caller<M: Callee> {
    pub process: Process,
    machine: M,
    /// With when each is overdue.
    pending: BTreeMap<CallId, (M::Asked, Instant)>,
    /// In the order given, until somebody takes them.
    pub answers: Vec<Answered<M>>,
}

impl<M: Callee> Caller<M> {
    pub fn new(cluster: &mut Cluster, machine: M) -> Self {
        Self { process: cluster.spawn(), machine, pending: BTreeMap::new(), answers: Vec::new() }
    }

    pub fn pending(&self) -> impl Iterator<Item = (CallId, &M::Asked)> {
        self.pending.iter().map(|(call, (asked, _))| (*call, asked))
    }

    pub fn ask(&mut self, cluster: &mut Cluster, asked: M::Asked, within: Duration) -> CallId {
        let call = CallId(cluster.number());
        cluster.tell(format_args!("{:?} asks {}: {asked:?}", self.process, call.0));
        self.pending.insert(call, (asked.clone(), cluster.now + within + Duration::from_millis(1)));
        self.handle(cluster, Input::Call(M::call(call, Some(asked))));
        call
    }

    pub fn wait_for(&mut self, cluster: &mut Cluster, asked: M::Asked, within: Duration) -> M::Reply {
        self.result_of(cluster, asked.clone(), within).unwrap_or_else(|why| panic!("{cluster}: {why:?} to {asked:?}"))
    }

    /// No other application has a turn meanwhile.
    pub fn result_of(
        &mut self,
        cluster: &mut Cluster,
        asked: M::Asked,
        within: Duration,
    ) -> Result<M::Reply, ClientError> {
        self.ask(cluster, asked, within);
        while !self.pending.is_empty() {
            cluster.run(Duration::from_millis(10), &mut [self]);
        }
        self.answers.pop().unwrap().2
    }

    pub fn cancel_one(&mut self, cluster: &mut Cluster) {
        let nth = cluster.rng.below(self.pending.len() as u64 + 1) as usize;
        if let Some(&call) = self.pending.keys().nth(nth) {
            self.handle(cluster, Input::Call(M::call(call, None)));
            assert!(!self.pending.contains_key(&call), "{cluster}: {call:?} is not cancelled");
        }
    }

    fn handle(&mut self, cluster: &mut Cluster, input: Input<M::Call>) {
        if let Some((call, (asked, _))) = self.pending.iter().find(|(_, (_, overdue))| *overdue <= cluster.now) {
            panic!("{cluster}: not answered in time: {asked:?}, {call:?}");
        }
        let mut effects = Vec::new();
        if self.machine.next_deadline().is_none_or(|deadline| deadline > cluster.now) {
            self.machine.handle(cluster.clock(), Input::Tick, &mut effects);
            assert!(effects.iter().all(is_for_metadata), "{cluster}: it had no deadline for {effects:?}");
        }
        self.machine.handle(cluster.clock(), input, &mut effects);
        for effect in effects {
            let Some((call, result)) = cluster.perform(self.process, effect).map(M::read) else { continue };
            cluster.tell(format_args!("{:?} hears {}: {result:?}", self.process, call.0));
            let Some((asked, _)) = self.pending.remove(&call) else { panic!("{cluster}: answered twice: {call:?}") };
            self.answers.push((call, asked, result));
        }
    }
}

/// What is old or forgotten is asked for with whichever turn comes next.
fn is_for_metadata<Answer>(effect: &Effect<Answer>) -> bool {
    match effect {
        Effect::Write { frame, .. } => frame.to_bytes()[4..6] == Api::Metadata.key().to_be_bytes(),
        other => matches!(other, Effect::Dial { .. }),
    }
}

impl<M: Callee> Application for Caller<M> {
    fn next_turn(&self, cluster: &Cluster) -> Option<Instant> {
        self.pending.values().map(|(_, overdue)| *overdue).chain(cluster.next_turn(self.process, &self.machine)).min()
    }

    fn take_turn(&mut self, cluster: &mut Cluster) {
        let input = cluster.next_input(self.process);
        self.handle(cluster, input);
    }
}
