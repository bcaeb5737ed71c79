//! A broker whose trace is held against its bytes. The page marks a request as done or refused by the trace alone, and each
//! handler has to think of that by itself.

mod errors;

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use ottla_core::{
    effect::{Effect, Frame, Input, NodeAnswer, NodeCall},
    ids::{ConnectionId, RequestId},
    machine::Machine,
    node::{Node, NodeOptions},
    time::{Instant, Now},
    trace::Event,
    wire::Api,
};

/// More than any turn makes.
const EVENTS_KEPT: u32 = 1 << 18;

/// A node that keeps its trace, and panics in the turn that writes an answer against P6.
#[derive(Clone, Debug)]
pub struct Audited {
    node: Node,
    /// Requests of each connection, in the order in which they are answered.
    waiting: BTreeMap<ConnectionId, VecDeque<Asked>>,
}

#[derive(Clone, Debug)]
struct Asked {
    request: RequestId,
    key: i16,
    version: i16,
    traced: BTreeSet<i16>,
}

impl Audited {
    pub fn new(options: NodeOptions) -> Self {
        Self { node: Node::new(NodeOptions { trace_kept: EVENTS_KEPT, ..options }), waiting: BTreeMap::new() }
    }

    pub fn node(&self) -> &Node {
        &self.node
    }
}

impl Machine for Audited {
    type Call = NodeCall;
    type Answer = NodeAnswer;

    fn handle(&mut self, now: Now, input: Input<NodeCall>, effects: &mut Vec<Effect<NodeAnswer>>) {
        let (first_event, first_effect) = (self.node.trace().next(), effects.len());
        self.node.handle(now, input, effects);
        let mut closed = Vec::new();
        for traced in self.node.trace().since(first_event) {
            match traced.event {
                Event::RequestReceived { request, connection, api_key: key, api_version: version, .. } => {
                    let asked = Asked { request, key, version, traced: BTreeSet::new() };
                    self.waiting.entry(connection).or_default().push_back(asked);
                }
                Event::RequestRefused { request, error } => {
                    if let Some(asked) = self.waiting.values_mut().flatten().find(|asked| asked.request == request) {
                        asked.traced.insert(error.code());
                    }
                }
                Event::ResponseOmitted { request } => {
                    self.waiting.values_mut().for_each(|waiting| waiting.retain(|asked| asked.request != request));
                }
                Event::ConnectionClosed { connection, .. } => closed.push(connection),
                _ => {}
            }
        }
        for effect in &effects[first_effect..] {
            if let Effect::Write { connection, frame } = effect
                && let Some(asked) = self.waiting.get_mut(connection).and_then(VecDeque::pop_front)
            {
                asked.check(frame);
            }
        }
        closed.iter().for_each(|connection| _ = self.waiting.remove(connection));
    }

    fn next_deadline(&self) -> Option<Instant> {
        self.node.next_deadline()
    }
}

impl Asked {
    fn check(&self, frame: &Frame) {
        let Self { key, version, traced, .. } = self;
        let Some(api) = Api::from_key(*key).filter(|api| api.serves(*version)) else { return };
        let codes = errors::codes_in(&frame.to_bytes().slice(4..), api, *version);
        let told: BTreeSet<i16> = codes.iter().copied().filter(|code| *code != 0).collect();
        let is_right = match told.is_empty() {
            // A request of nothing has no place for its refusal, and an envelope is refused with what is in it.
            true => traced.is_empty() || codes.is_empty() || api == Api::Envelope,
            false => !told.is_disjoint(traced),
        };
        assert!(is_right, "P6: {api:?} {version} is answered with the errors {told:?} and traced with {traced:?}");
    }
}
