//! Processes that end and begin again, and whoever is reset with them.

use std::time::Duration;

use super::super::{World, invariant::Loss, network::Peer, schedule::Occurrence, server::MemoryLimits, swarm::Row};
use crate::{effect::*, ids::ConnectionId};

impl World {
    /// The process ends mid-air.
    pub(super) fn crash(&mut self, index: u32, loses_power: bool) {
        let server = &mut self.servers[index as usize];
        let grain = server.grain_next.take().unwrap_or(self.scenario.swarm.grain());
        // What a process that is gone has left unsynced goes with the power, too.
        if server.node.is_none() && !loses_power {
            return;
        }
        if server.node.is_some() && !server.is_ready {
            self.invariants.mark("opening was broken off");
        }
        let loss = if loses_power { Loss::Unsynced } else { Loss::Process };
        self.invariants.on_ended(server, loss);
        let torn: Vec<_> = server.in_flight.drain(..).collect();
        if let Some(Effect::Commit { ops, .. }) = torn.into_iter().next() {
            server.disk.tear(ops, grain, &mut self.rng);
        }
        if loses_power {
            server.disk.crash(grain, &mut self.rng);
        }
        if loses_power && self.scenario.swarm.row == Row::Append {
            self.invariants.on_loss(index);
        }
        self.end(index);
    }

    pub(super) fn take_down(&mut self, index: u32, loses_power: bool, down: Duration) {
        let down = down.max(self.servers[index as usize].stopping.unwrap_or_default());
        self.crash(index, loses_power);
        self.start_after(index, down);
    }

    /// Unless something else keeps it down for longer.
    pub(super) fn start_after(&mut self, index: u32, down: Duration) {
        let until = &mut self.servers[index as usize].down_until;
        *until = (self.now + down).max(*until);
        self.schedule.push(*until, Occurrence::Start { server: index });
    }

    /// What memory there is, told to the process.
    pub(super) fn limit_memory(&mut self, index: u32) {
        let server = &self.servers[index as usize];
        let MemoryLimits { request_bytes, hot_bytes } = server.memory_limits();
        self.hand_to_server(index, Input::Call(NodeCall::LimitMemory { request_bytes, hot_bytes }));
    }

    /// A pause is over: what came meanwhile is taken, one in a step, before all that comes later.
    pub(super) fn wake(&mut self, index: u32) {
        let server = &mut self.servers[index as usize];
        let Some(input) = server.waiting.pop_front_if(|_| self.now >= server.paused_until) else { return };
        self.schedule.push_first(self.now, Occurrence::Wake { server: index });
        match input {
            Input::Bytes { connection, bytes } if server.unread.contains(&connection) => {
                // They wait in the network again, before all that came later: if their sender is gone since, for ever.
                let mut unread = vec![bytes];
                server.waiting.retain(|input| match input {
                    Input::Bytes { connection: of, bytes } if *of == connection => {
                        unread.push(bytes.clone());
                        false
                    }
                    _ => true,
                });
                if let Some(link) = self.network.links.get_mut(&connection) {
                    unread.append(&mut link.to_server.held);
                    link.to_server.held = unread;
                }
            }
            input => self.have_server_take(index, input),
        }
    }

    /// A visitor's process ends and another begins. What the first has sent is under way, and `late`.
    pub(super) fn restart_visitor(&mut self, visitor: u32, late: Duration) {
        self.note_calls_lost(visitor);
        self.on_calls_lost(visitor);
        self.visitors[visitor as usize].restart(&self.scenario.swarm, self.now, &mut self.history);
        for connection in self.network.of_dialler(Peer::Visitor(visitor)) {
            self.hold(connection, true, self.now + late);
            self.close(connection, true);
        }
    }

    /// Both ends of a visitor's connections hear that they are gone; of what was under way some arrives.
    pub(super) fn reset(&mut self, visitor: u32) {
        for connection in self.network.of_dialler(Peer::Visitor(visitor)) {
            let late = self.rng.below(2) == 0;
            let Some(link) = self.network.links.get_mut(&connection) else { continue };
            let due = if late { link.to_server.last_due.max(self.now) } else { self.now };
            self.schedule.push(self.now, Occurrence::Closed { connection, to_server: false });
            self.schedule.push(due, Occurrence::Closed { connection, to_server: true });
        }
    }

    /// A visitor hears that those of its connections are gone that were silenced. Healing leaves them as they are, for clients to get
    /// away from; but each takes a request's whole time, and two of them all that a call has.
    pub(in crate::world) fn end_silence(&mut self, visitor: u32) {
        for connection in self.network.of_dialler(Peer::Visitor(visitor)) {
            let Some(link) = self.network.links.get_mut(&connection) else { continue };
            if std::mem::take(&mut link.to_dialler.is_silent) || link.to_server.is_silent {
                self.schedule.push(self.now, Occurrence::Closed { connection, to_server: false });
            }
        }
    }

    /// Nothing that was sent is held any longer, and strangers are gone.
    pub(in crate::world) fn heal_network(&mut self) {
        let hindered = self.network.heal(self.now);
        // It was put off when it was sent, as if the fault would last.
        self.schedule.hasten(self.now, |occurrence| match *occurrence {
            Occurrence::Dial { .. } => true,
            Occurrence::Bytes { connection, to_server, .. } | Occurrence::Closed { connection, to_server } => {
                hindered.contains(&(connection, to_server))
            }
            _ => false,
        });
        // At once: it may be the last thing that happens.
        for connection in self.network.of_dialler(Peer::Stranger) {
            if let Some(link) = self.network.links.get_mut(&connection) {
                link.to_server.held.clear();
                (link.to_server.held_until, link.to_server.is_paused) = (self.now, false);
            }
            self.hear_closed(connection, true);
        }
        let links: Vec<ConnectionId> = self.network.links.keys().copied().collect();
        for connection in links {
            for to_server in [true, false] {
                if let Some(link) = self.network.links.get_mut(&connection) {
                    link.direction(to_server).held_until = self.now;
                }
                self.schedule.push(self.now, Occurrence::Release { connection, to_server });
            }
        }
    }

    pub(in crate::world) fn heal_server(&mut self, index: u32) {
        let server = &mut self.servers[index as usize];
        if server.storage.slow.is_some() {
            server.commits_until = self.now;
            self.schedule.hasten(self.now, |it| matches!(it, Occurrence::Storage { server, .. } if *server == index));
        }
        let is_gone = server.storage.heal();
        server.disk.set_capacity(None);
        server.memory = None;
        server.stopping = server.stopping.map(|_| Duration::ZERO);
        server.paused_until = server.paused_until.min(self.now);
        if !server.waiting.is_empty() {
            self.schedule.push_first(self.now, Occurrence::Wake { server: index });
        }
        if is_gone {
            self.reopen(index);
        }
        self.limit_memory(index);
        self.servers[index as usize].down_until = self.now;
        if self.servers[index as usize].node.is_none() {
            self.schedule.push(self.now, Occurrence::Start { server: index });
        }
    }
}
