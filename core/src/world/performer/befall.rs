//! Faults happen.

use std::time::Duration;

use super::{
    super::{
        Phase, World,
        fault::Fault,
        network::{Lateness, Path, Peer},
        operator,
        schedule::Occurrence,
        server::{MemoryLimits, Server, StorageMood},
        stranger,
        swarm::Row,
    },
    storage::REOPEN_AFTER,
};
use crate::{disk::CrashGrain, effect::*, node::Node, quorum::ReplicaKey, rng::Rng, time::Instant};

/// After so long whoever stops a broker kills it.
const STOP_MAX: Duration = Duration::from_secs(10);

impl World {
    pub(in crate::world) fn befall(&mut self, fault: Fault) {
        if self.phase != Phase::Faults {
            return;
        }
        self.invariants.on_fault(&fault);
        self.note_fault(&fault);
        let now = self.now;
        match fault {
            Fault::Silence { path } => path.directions().for_each(|(from, to)| self.network.silence(from, to)),
            Fault::Abandon { visitor, late } => self.restart_visitor(visitor, late),
            Fault::Replay { visitor, after } => self.replay(visitor, after),
            Fault::Lag { one_in, most, duration } => {
                self.network.lag = Lateness { until: now + duration, one_in, most };
            }
            Fault::SlowApi { api, most, duration } => {
                self.network.slow_api = Some((api, Lateness { until: now + duration, one_in: 4, most }));
            }
            Fault::Cut { path, duration } => self.cut(path, now + duration),
            Fault::Clog { path, duration } => self.clog(path, now + duration),
            Fault::Reset { visitor } => self.reset(visitor),
            Fault::Hostile { server, frames } => self.send_strangers(server, frames),
            Fault::Kill { server, down } => self.take_down(server, false, down),
            Fault::PowerLoss { server, down } => self.take_down(server, true, down),
            Fault::ForgetNames { server, down } => self.forget_names(server, down),
            Fault::Restart { server, down } => self.restart(server, down),
            Fault::Pause { server, duration } => self.pause(server, now + duration),
            Fault::ReplaceDisk { server, down } => {
                self.take_down(server, false, down);
                self.servers[server as usize].is_replaced = true;
            }
            Fault::ClockStep { server, millis } => self.servers[server as usize].clock.step(millis),
            Fault::RaiseVersion { server } => {
                self.meet_stranger(server, operator::raise_kraft_version().into_iter().collect())
            }
            Fault::ChangeVoter { server, votes } => self.change_voter(server, votes),
            Fault::LowMemory { server, request_bytes, hot_bytes, duration } => {
                self.take_memory(server, MemoryLimits { request_bytes, hot_bytes }, now + duration);
            }
            Fault::StorageFails { server, calls } => self.fail_next(server, calls, StorageErrorKind::Broken),
            Fault::Quota { server, calls } => self.fail_next(server, calls, StorageErrorKind::NoSpace),
            Fault::Abort { server, calls } => self.fail_next(server, calls, StorageErrorKind::Aborted),
            Fault::StorageLost { server } => self.mood(server).is_lost = true,
            Fault::Rot { server } => self.rot(server),
            Fault::Misdirect { server } => self.mood(server).is_misdirected = true,
            Fault::Misread { server } => self.mood(server).is_misread = true,
            Fault::LoseWrite { server } => self.mood(server).is_dropped = true,
            Fault::DiskFull { server, room, duration } => self.fill_disk(server, room, now + duration),
            Fault::SlowDisk { server, times, duration } => self.mood(server).slow = Some((times, now + duration)),
            Fault::ConnectionLost { server, times } => {
                let mood = self.mood(server);
                (mood.is_gone, mood.unopened) = (true, times);
            }
            Fault::Unopened { server, times } => {
                self.mood(server).unopened = times;
                self.take_down(server, false, REOPEN_AFTER);
            }
            Fault::Evict { server } => {
                self.mood(server).is_gone = true;
                self.servers[server as usize].is_replaced = true;
            }
            Fault::Blocked { server, duration } => self.block(server, now + duration),
            Fault::MemoryOnly { server, room } => self.keep_in_memory(server, room),
            Fault::AtCall { server, call, way } => _ = self.mood(server).at_call.insert(call, way),
        }
    }

    fn mood(&mut self, server: u32) -> &mut StorageMood {
        &mut self.servers[server as usize].storage
    }

    fn block(&mut self, server: u32, until: Instant) {
        let mood = self.mood(server);
        mood.is_gone = true;
        if std::mem::replace(&mut mood.blocked_until, until) > until {
            // A start may wait for the end of the block before.
            self.schedule.push(until, Occurrence::Start { server });
        }
    }

    fn replay(&mut self, visitor: u32, after: Duration) {
        for connection in self.network.of_dialler(Peer::Visitor(visitor)) {
            let Some(link) = self.network.links.get(&connection) else { continue };
            let (server, frames) = (link.server, vec![link.last_request.clone()]);
            self.schedule.push(self.now + after, Occurrence::Stranger { server, frames });
        }
    }

    fn cut(&mut self, path: Path, until: Instant) {
        path.directions().for_each(|(from, to)| self.network.cut(from, to, until));
    }

    fn clog(&mut self, path: Path, until: Instant) {
        self.cut(path, until);
        for (from, to) in path.directions() {
            for (connection, to_server) in self.network.between(from, to) {
                self.hold(connection, to_server, until);
            }
        }
    }

    /// The first broker that serves is asked, and tells with which log dir the other one is registered.
    fn change_voter(&mut self, server: u32, votes: bool) {
        let Some(asked) = self.servers.iter().position(Server::is_serving) else { return };
        let (id, cluster) =
            (self.servers[server as usize].id, self.servers[asked].node.as_ref().and_then(Node::cluster));
        let Some(broker) = cluster.and_then(|cluster| cluster.image().broker(id)) else { return };
        let frame = operator::change_voter(ReplicaKey { id, directory: broker.default_directory() }, votes);
        self.meet_stranger(asked as u32, frame.into_iter().collect());
    }

    fn send_strangers(&mut self, server: u32, frames: u32) {
        let heard = self.network.links.values().map(|link| &link.last_request);
        let frames = stranger::frames(heard, frames, &mut Rng::new(self.rng.next_u64()));
        self.meet_stranger(server, frames);
    }

    fn forget_names(&mut self, server: u32, down: Duration) {
        // IndexedDB keeps the order of what it loses.
        let is_of_files = self.scenario.swarm.row != Row::CommitRelaxed;
        let found = &mut self.servers[server as usize];
        found.grain_next = (is_of_files && found.node.is_some()).then_some(CrashGrain::Names);
        self.take_down(server, true, down);
    }

    fn restart(&mut self, server: u32, down: Duration) {
        let found = &mut self.servers[server as usize];
        if found.is_serving() {
            found.stopping = Some(down);
            self.schedule.push(self.now + STOP_MAX, Occurrence::Overdue { server, life: found.life });
            self.hand_to_server(server, Input::Call(NodeCall::Stop));
        } else if found.node.is_none() {
            self.start_after(server, down);
        } else {
            found.stopping = found.stopping.map(|before| before.max(down));
        }
    }

    fn pause(&mut self, server: u32, until: Instant) {
        self.servers[server as usize].paused_until = until;
        self.schedule.push(until, Occurrence::Wake { server });
    }

    fn take_memory(&mut self, server: u32, left: MemoryLimits, until: Instant) {
        self.servers[server as usize].memory = Some((left, until));
        self.limit_memory(server);
        self.schedule.push(until, Occurrence::Memory { server });
    }

    fn fail_next(&mut self, server: u32, calls: u32, kind: StorageErrorKind) {
        self.mood(server).failing.push_back((calls, kind));
    }

    fn rot(&mut self, server: u32) {
        let rotten = self.servers[server as usize].disk.rot_some(&mut self.rng);
        rotten.iter().for_each(|file| self.damaged(server, file));
    }

    fn fill_disk(&mut self, server: u32, room: u64, until: Instant) {
        self.mood(server).full_until = until;
        let disk = &mut self.servers[server as usize].disk;
        disk.set_capacity(Some(disk.used() + room));
        self.schedule.push(until, Occurrence::Room { server });
    }

    fn keep_in_memory(&mut self, server: u32, room: u64) {
        let found = &mut self.servers[server as usize];
        found.storage.is_volatile = true;
        found.storage.capacity = Some(found.disk.used() + room);
        found.disk.set_capacity(found.storage.capacity);
    }
}
