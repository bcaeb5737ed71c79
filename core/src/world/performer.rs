//! What becomes of effects and of what was scheduled: the world's host.

mod application;
mod befall;
mod misfortune;
mod storage;
mod traffic;

use std::time::Duration;

use self::storage::REOPEN_AFTER;
use super::{
    Phase, World,
    clock::Clock,
    director::SCRIPT,
    invariant::Loss,
    network::Peer,
    schedule::{Dialler, Occurrence},
    visitor::last_readers::READ_PATIENCE,
    visitor::topic_name,
};
use crate::{
    client::{ClientAnswer, ClientCall, Question},
    effect::*,
    ids::DialId,
    machine::Machine,
};

/// Between two segments that get smaller. Before a log's first one the cleaner reads all that is dirty, a segment at a time.
const CLEANER_PATIENCE: Duration = Duration::from_secs(60);

impl World {
    pub(super) fn happen(&mut self, occurrence: Occurrence) {
        match occurrence {
            Occurrence::Start { server } => self.start(server),
            Occurrence::Overdue { server, life } => {
                let found = &self.servers[server as usize];
                if let Some(down) = found.stopping.filter(|_| found.life == life) {
                    self.take_down(server, false, down);
                }
            }
            Occurrence::Beat { visitor } => self.beat(visitor),
            Occurrence::Dial { dialler, dial, address } => self.dial(dialler, dial, &address),
            Occurrence::Refused { dialler, dial } => self.refuse(dialler, dial),
            Occurrence::Bytes { connection, to_server, bytes } => self.arrive(connection, to_server, bytes),
            Occurrence::Closed { connection, to_server } => self.hear_closed(connection, to_server),
            Occurrence::Release { connection, to_server } => self.release(connection, to_server),
            Occurrence::Stranger { server, frames } => self.meet_stranger(server, frames),
            Occurrence::Storage { server, life, call, effect } => self.store(server, (life, call), *effect),
            Occurrence::Wake { server } => self.wake(server),
            Occurrence::Room { server } => {
                let server = &mut self.servers[server as usize];
                if self.now >= server.storage.full_until {
                    server.disk.set_capacity(server.storage.capacity);
                }
            }
            Occurrence::Memory { server } => {
                self.servers[server as usize].memory.take_if(|(_, until)| self.now >= *until);
                self.limit_memory(server);
            }
            Occurrence::Fault(fault) => self.befall(fault),
            Occurrence::Heal => self.heal(),
            // A log of hundreds of small segments takes as many Fetches, and as many steps of compaction.
            Occurrence::Deadline
                if self.now.since(self.invariants.shrunk_at) < CLEANER_PATIENCE
                    || self.phase == Phase::Reading
                        && self.visitors.iter().any(|visitor| visitor.is_reading_on(self.now)) =>
            {
                self.schedule.push(self.now + READ_PATIENCE, Occurrence::Deadline);
            }
            Occurrence::Deadline => {
                let swarm = &self.scenario.swarm;
                if self.invariants.is_over(self.now, self.phase, swarm, &self.servers, &self.visitors) {
                    self.invariants.check_what_was_seen(self.now, swarm, &self.servers, &self.history);
                    self.phase = Phase::Over;
                    self.note_phase();
                }
            }
        }
    }

    fn start(&mut self, index: u32) {
        let server = &self.servers[index as usize];
        if server.node.is_some() || self.now < server.down_until {
            return;
        }
        let blocked_until = server.storage.blocked_until;
        if self.now < blocked_until {
            // Another tab has the database: opening it does not end.
            return self.schedule.push(blocked_until, Occurrence::Start { server: index });
        }
        if self.servers[index as usize].is_replaced {
            self.replace_disk(index);
        }
        let seed = self.rng.next_u64();
        let server = &mut self.servers[index as usize];
        server.storage.has_failed = false;
        server.storage.is_gone = server.storage.unopened > 0;
        server.storage.unopened = server.storage.unopened.saturating_sub(1);
        server.start(seed);
        self.hand_to_server(index, Input::Tick);
    }

    fn beat(&mut self, index: u32) {
        let is_behind = self.is_behind();
        let visitor = &mut self.visitors[index as usize];
        let (calls, next) = visitor.beat(&self.scenario.swarm, self.now, is_behind, &mut self.history);
        if let Some(after) = next {
            self.schedule.push(self.now + after, Occurrence::Beat { visitor: index });
        }
        self.note_news(index);
        calls.into_iter().for_each(|call| self.hand_to_visitor(index, Input::Call(call)));
        let frames = std::mem::take(&mut self.visitors[index as usize].frames);
        if !frames.is_empty() {
            self.meet_stranger(0, frames);
        }
    }

    pub(super) fn hand_to_server(&mut self, index: u32, input: Input<NodeCall>) {
        let server = &mut self.servers[index as usize];
        let is_paused = server.node.is_some() && self.now < server.paused_until;
        match input {
            Input::Tick if is_paused => {}
            Input::Tick => self.have_server_take(index, input),
            // What comes in the very moment that a pause ends overtakes nothing.
            _ if is_paused || !server.waiting.is_empty() => server.waiting.push_back(input),
            _ => self.have_server_take(index, input),
        }
    }

    fn have_server_take(&mut self, index: u32, input: Input<NodeCall>) {
        let server = &mut self.servers[index as usize];
        let Some(node) = &mut server.node else { return };
        match &input {
            Input::Bytes { connection, bytes } if !self.network.is_dialler(*connection, Peer::Server(index)) => {
                self.invariants.on_bytes(index, *connection, bytes, self.now);
            }
            Input::Closed { connection } => _ = server.unread.remove(connection),
            _ => {}
        }
        let mut effects = Vec::new();
        node.handle(server.clock.now(self.now), input, &mut effects);
        effects.into_iter().for_each(|effect| self.perform_for_server(index, effect));
    }

    pub(super) fn hand_to_visitor(&mut self, index: u32, input: Input<ClientCall>) {
        if index == SCRIPT {
            return self.hand_to_script(input);
        }
        self.note_asked(index, &input);
        if let Input::Call(ClientCall::Ask { question: Question::DeleteTopics { topics }, .. }) = &input {
            let swarm = &self.scenario.swarm;
            let deleted = swarm.keys().filter(|key| topics.contains(&topic_name(key.topic)));
            deleted.for_each(|key| self.history.forget(key));
        }
        let visitor = &mut self.visitors[index as usize];
        let mut effects = Vec::new();
        visitor.client.handle(Clock::default().now(self.now), input, &mut effects);
        effects.into_iter().for_each(|effect| self.perform_for_visitor(index, effect));
    }

    fn perform_for_server(&mut self, index: u32, effect: Effect<NodeAnswer>) {
        match effect {
            Effect::Write { connection, .. } if !self.network.has(connection) => {}
            Effect::Write { connection, frame } => {
                let bytes = frame.to_bytes();
                let is_asked = self.network.is_dialler(connection, Peer::Server(index));
                self.send(connection, is_asked, &bytes);
                if !is_asked {
                    self.invariants.on_frame(connection, bytes);
                }
            }
            Effect::Pause { connection } => self.set_paused(index, connection, true),
            Effect::Resume { connection } => self.set_paused(index, connection, false),
            Effect::Close { connection } => {
                self.close(connection, self.network.is_dialler(connection, Peer::Server(index)));
            }
            Effect::Dial { dial, address } => {
                let life = self.servers[index as usize].life;
                self.schedule_dial(Dialler::server(index, life), dial, address);
            }
            Effect::Answer(answer) => self.told(index, &answer),
            storage => self.call_storage(index, storage),
        }
    }

    fn told(&mut self, index: u32, answer: &NodeAnswer) {
        match answer {
            NodeAnswer::Ready => self.servers[index as usize].is_ready = true,
            NodeAnswer::Recovering { .. } | NodeAnswer::Disconnected(_) => {}
            NodeAnswer::Stopped => {
                // It may have committed, and said so, in its last turn.
                self.examine();
                let server = &mut self.servers[index as usize];
                self.invariants.on_ended(server, Loss::Nothing);
                let down = server.stopping.unwrap_or_default();
                self.start_after(index, down);
                self.end(index);
            }
            NodeAnswer::CannotOpen(_) if self.servers[index as usize].storage.has_failed => {
                // Storage failed while it was opened: a host tries again.
                self.invariants.mark("opening failed");
                self.end(index);
                self.start_after(index, REOPEN_AFTER);
            }
            NodeAnswer::CannotOpen(_) if self.invariants.may_not_open(index) => {
                // Its files are not what was written, and it says so: somebody puts another disk in.
                self.end(index);
                self.servers[index as usize].is_replaced = true;
                self.start_after(index, REOPEN_AFTER);
            }
            NodeAnswer::CannotOpen(why) => self.invariants.cannot_open(self.now, index, why),
        }
    }

    /// The process is gone, and its connections hear of it.
    fn end(&mut self, index: u32) {
        self.invariants.on_gone(index);
        self.servers[index as usize].end();
        for connection in self.network.of_server(index) {
            self.close(connection, false);
        }
        for connection in self.network.of_dialler(Peer::Server(index)) {
            self.close(connection, true);
        }
    }

    fn schedule_dial(&mut self, dialler: Dialler, dial: DialId, address: Address) {
        let at = self.now + self.scenario.swarm.latency.draw(&mut self.rng);
        self.schedule.push(at, Occurrence::Dial { dialler, dial, address });
    }

    fn perform_for_visitor(&mut self, index: u32, effect: Effect<ClientAnswer>) {
        match effect {
            Effect::Write { connection, frame } => self.send(connection, true, &frame.to_bytes()),
            Effect::Pause { .. } | Effect::Resume { .. } => {}
            Effect::Close { connection } => self.close(connection, true),
            Effect::Dial { dial, address } => {
                let life = self.visitors[index as usize].life;
                self.schedule_dial(Dialler::visitor(index, life), dial, address);
            }
            Effect::Answer(answer) => {
                self.note_answered(index, &answer);
                self.invariants.on_served(self.now, &answer);
                if self.director.asked(&answer) {
                    return self.on_script_answered(answer);
                }
                let calls = self.visitors[index as usize].on_answer(answer, self.now, &mut self.history);
                self.note_news(index);
                calls.into_iter().for_each(|call| self.hand_to_visitor(index, Input::Call(call)));
            }
            // A client keeps nothing.
            Effect::Commit { .. } | Effect::Load { .. } | Effect::List { .. } => {}
        }
    }
}
