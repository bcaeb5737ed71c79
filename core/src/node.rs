//! One broker process.
//!
//! ```text
//! New ──first tick──▶ Opening (recovery) ──▶ Serving ──stop──▶ Stopping ──▶ Ended
//!                        └──── cannot be opened ─────────────────────────────▲
//! ```
//! One of a cluster serves its peers first, and clients once the controller has unfenced it; before it stops, others lead what
//! it leads.

pub mod cluster;
mod opening;
mod serving;

use std::sync::Arc;

use self::{
    cluster::{Cluster, ClusterOptions},
    opening::Opening,
    serving::Serving,
};
use crate::{
    broker::{Broker, NetworkLimits, Topics, stages::StageTimes},
    config::BrokerConfig,
    effect::{Address, Effect, Input, NodeAnswer, NodeCall},
    error::Fatal,
    ids::BrokerId,
    log::{CommitOutcome, DirOptions, Mark},
    machine::Machine,
    rng::Rng,
    time::{Instant, Now},
    trace::{Event, Trace},
    turn::{Ids, Turn},
};

/// What a broker process is started with. Everything else it finds in its log dir.
#[derive(Clone, Debug)]
pub struct NodeOptions {
    /// What Metadata tells clients.
    pub address: Address,
    pub config: BrokerConfig,
    /// Of all its randomness.
    pub seed: u64,
    pub id: BrokerId,
    /// `None`: as the log dir says; a new one is drawn from the seed at the first start.
    pub cluster_id: Option<String>,
    /// Events that the trace keeps. With 0 it has no digest either.
    pub trace_kept: u32,
    /// Once it has stopped it can still be looked at, as its last turn has left it. Else it lets go of its memory.
    pub is_examined: bool,
    pub network: NetworkLimits,
    pub stages: StageTimes,
    pub dir: DirOptions,
    /// What operators call the log dir; `None`: as by Kafka's default.
    pub log_dir: Option<Arc<str>>,
    /// `None`: the broker is on its own, and keeps a catalog.
    pub cluster: Option<ClusterOptions>,
}

impl NodeOptions {
    /// Kafka's defaults, broker 1.
    pub fn new(address: Address) -> Self {
        Self {
            address,
            config: BrokerConfig::default(),
            seed: 0,
            id: BrokerId(1),
            cluster_id: None,
            trace_kept: 10_000,
            is_examined: false,
            network: NetworkLimits::default(),
            stages: StageTimes::default(),
            dir: DirOptions::default(),
            log_dir: None,
            cluster: None,
        }
    }
}

/// A broker process. Wants a `Tick` at once after it was made, with which recovery begins.
#[derive(Clone, Debug)]
pub struct Node {
    phase: Phase,
    /// Only a turn changes it.
    deadline: Option<Instant>,
    is_examined: bool,
    rng: Rng,
    ids: Ids,
    trace: Trace,
}

#[derive(Clone, Debug)]
enum Phase {
    New(Box<NodeOptions>),
    Opening(Box<Opening>),
    Serving(Box<Serving>),
    /// Its broker alone takes turns.
    Stopping(Box<Serving>),
    /// As `Ended`, of one that is examined.
    Stopped(Box<Serving>),
    Ended,
}

impl Node {
    pub fn new(options: NodeOptions) -> Self {
        Self {
            deadline: Some(Instant(0)),
            is_examined: options.is_examined,
            rng: Rng::new(options.seed),
            ids: Ids::default(),
            trace: Trace::new(options.id, options.trace_kept),
            phase: Phase::New(Box::new(options)),
        }
    }

    pub fn trace(&self) -> &Trace {
        &self.trace
    }

    /// Lets go of events before `number`, about.
    pub(crate) fn forget_trace_before(&mut self, number: u64) {
        self.trace.forget_before(number);
    }

    /// While it serves or stops, and from then on if it is examined.
    pub fn broker(&self) -> Option<&Broker> {
        match &self.phase {
            Phase::Serving(serving) | Phase::Stopping(serving) | Phase::Stopped(serving) => Some(&serving.broker),
            Phase::New(_) | Phase::Opening(_) | Phase::Ended => None,
        }
    }

    pub fn topics(&self) -> Option<&Topics> {
        self.broker().map(Broker::topics)
    }

    /// A clean shutdown is under way.
    pub fn is_stopping(&self) -> bool {
        matches!(self.phase, Phase::Stopping(_))
    }

    /// It is over, and still there to be examined.
    pub(crate) fn has_stopped(&self) -> bool {
        matches!(self.phase, Phase::Stopped(_))
    }

    /// While it serves as one of a cluster.
    pub fn cluster(&self) -> Option<&Cluster> {
        self.last_cluster().filter(|_| matches!(self.phase, Phase::Serving(_)))
    }

    /// And while it stops: as its last turn as a member has left it.
    pub(crate) fn last_cluster(&self) -> Option<&Cluster> {
        match &self.phase {
            Phase::Serving(serving) | Phase::Stopping(serving) | Phase::Stopped(serving) => serving.cluster.as_deref(),
            _ => None,
        }
    }
}

impl Machine for Node {
    type Call = NodeCall;
    type Answer = NodeAnswer;

    fn handle(&mut self, now: Now, input: Input<NodeCall>, effects: &mut Vec<Effect<NodeAnswer>>) {
        // Splitting the borrow once, here, is what keeps every handler below free of RefCell.
        let Self { phase, rng, ids, trace, .. } = self;
        let mut turn = Turn { now, rng, trace, ids, effects };
        let next = match phase {
            Phase::New(options) => begin(&mut turn, options, &input),
            Phase::Opening(opening) => opening.on_input(&mut turn, input),
            Phase::Serving(serving) => serving.on_input(&mut turn, input),
            Phase::Stopping(serving) => stop(&mut turn, &mut serving.broker, input),
            Phase::Stopped(_) | Phase::Ended => {
                refuse_connection(&mut turn, &input);
                None
            }
        };
        match next {
            Some(Next::Phase(next)) => *phase = next,
            Some(Next::Stopping) => {
                if let Phase::Serving(serving) = std::mem::replace(phase, Phase::Ended) {
                    *phase = Phase::Stopping(serving);
                }
            }
            Some(Next::Stopped) => {
                if let Phase::Serving(serving) | Phase::Stopping(serving) = std::mem::replace(phase, Phase::Ended)
                    && self.is_examined
                {
                    *phase = Phase::Stopped(serving);
                }
            }
            None => {}
        }
        self.deadline = match &self.phase {
            Phase::New(_) => Some(Instant(0)),
            Phase::Serving(serving) => serving.next_deadline(now.monotonic),
            Phase::Opening(_) | Phase::Stopping(_) | Phase::Stopped(_) | Phase::Ended => None,
        };
    }

    fn next_deadline(&self) -> Option<Instant> {
        self.deadline
    }
}

enum Next {
    Phase(Phase),
    /// The broker stays as it is.
    Stopping,
    Stopped,
}

fn begin(turn: &mut Turn<'_>, options: &mut NodeOptions, input: &Input<NodeCall>) -> Option<Next> {
    refuse_connection(turn, input);
    match input {
        Input::Call(NodeCall::Stop | NodeCall::StopWithAll) => return Some(enter_ended(turn)),
        Input::Call(NodeCall::LimitMemory { request_bytes, hot_bytes }) => {
            options.network.request_memory_max = *request_bytes;
            options.dir.hot_bytes_max = *hot_bytes;
            return None;
        }
        Input::Tick => {}
        _ => return None,
    }
    Some(Next::Phase(Phase::Opening(Box::new(Opening::begin(turn, options)))))
}

/// Requests wait for their end; what comes in is not read.
fn stop(turn: &mut Turn<'_>, broker: &mut Broker, input: Input<NodeCall>) -> Option<Next> {
    refuse_connection(turn, &input);
    let outcome = match input {
        Input::Committed { io } => broker.on_committed(turn, io),
        Input::Failed { io, why } => broker.on_failed(turn, io, why),
        Input::Loaded { io, bytes } => {
            broker.on_loaded(turn, io, &bytes);
            None
        }
        Input::Closed { connection } => {
            broker.on_closed(turn, connection);
            None
        }
        _ => None,
    };
    let is_over = match outcome {
        Some(CommitOutcome::Committed(marks)) => marks.contains(&Mark::CleanShutdown),
        // The next start recovers.
        Some(CommitOutcome::Failed { .. }) => true,
        None => false,
    };
    if is_over {
        return Some(enter_stopped(turn, broker));
    }
    broker.go_on_stopping(turn);
    None
}

fn enter_stopped(turn: &mut Turn<'_>, broker: &mut Broker) -> Next {
    broker.close_all(turn);
    enter_ended(turn)
}

fn enter_ended(turn: &mut Turn<'_>) -> Next {
    turn.note(Event::BrokerStopped {});
    turn.effects.push(Effect::Answer(NodeAnswer::Stopped));
    Next::Stopped
}

fn enter_failed(turn: &mut Turn<'_>, fatal: Fatal) -> Next {
    turn.note(Event::BrokerFailed {});
    turn.note(Event::BrokerStopped {});
    turn.effects.push(Effect::Answer(NodeAnswer::CannotOpen(fatal)));
    Next::Phase(Phase::Ended)
}

/// Nobody is served outside `Serving`.
fn refuse_connection(turn: &mut Turn<'_>, input: &Input<NodeCall>) {
    if let Input::Opened { connection, .. } = input {
        turn.effects.push(Effect::Close { connection: *connection });
    }
}
