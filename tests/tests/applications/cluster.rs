//! Brokers, connections and time. Disks lose nothing, so whatever was acknowledged by all is there.

use std::{collections::BTreeMap, fmt, time::Duration};

use ottla_core::{
    client::ClientOptions,
    config::BrokerConfig,
    disk::Disk,
    effect::{Effect, Input, Listener, NodeAnswer, Outcome, StorageError, StorageErrorKind},
    ids::{BrokerId, ConnectionId},
    machine::Machine,
    node::{NodeOptions, cluster::ClusterOptions},
    rng::Rng,
    time::{Instant, Now, Timestamp},
    world::{address, peer_address},
};
use ottla_tests::{audit::Audited, driven::answer_of_disk};

pub const REQUEST_TIMEOUT: Duration = Duration::from_secs(3);
pub const API_TIMEOUT: Duration = Duration::from_secs(5);
pub const SESSION_TIMEOUT: Duration = Duration::from_secs(6);

/// One life of a broker or of a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Process(u64);

pub struct Cluster {
    pub rng: Rng,
    pub now: Instant,
    /// Faults happen until then.
    pub calm_at: Instant,
    seed: u64,
    is_told: bool,
    size: i32,
    config: BrokerConfig,
    brokers: Vec<Broker>,
    /// Both ends, and how long it is from one to the other.
    links: BTreeMap<ConnectionId, ([Process; 2], Duration)>,
    inboxes: BTreeMap<Process, BTreeMap<(Instant, u64), Input<()>>>,
    numbers: u64,
    fault_at: Instant,
}

struct Broker {
    process: Process,
    machine: Audited,
    disk: Disk,
    /// It takes no turn before.
    wakes_at: Instant,
}

/// Whoever takes turns beside the brokers.
pub trait Application {
    fn next_turn(&self, cluster: &Cluster) -> Option<Instant>;
    fn take_turn(&mut self, cluster: &mut Cluster);
}

impl Cluster {
    pub fn new(seed: u64, is_told: bool) -> Self {
        let size = if seed.is_multiple_of(3) { 3 } else { 1 };
        Self::start(seed, is_told, size, Self::config(size))
    }

    pub fn of(size: i32, config: BrokerConfig) -> Self {
        Self::start(1, false, size, config)
    }

    fn start(seed: u64, is_told: bool, size: i32, config: BrokerConfig) -> Self {
        let (brokers, links, inboxes) = Default::default();
        let (rng, now) = (Rng::new(seed), Instant(0));
        let mut cluster = Self {
            rng,
            now,
            calm_at: now,
            seed,
            is_told,
            size,
            config,
            brokers,
            links,
            inboxes,
            numbers: 0,
            fault_at: now,
        };
        for index in 0..cluster.size as usize {
            let (process, machine) = (cluster.spawn(), cluster.machine(index));
            cluster.brokers.push(Broker { process, machine, disk: Disk::default(), wakes_at: now });
        }
        cluster.run(Duration::from_secs(8), &mut []);
        cluster
    }

    pub fn config(size: i32) -> BrokerConfig {
        BrokerConfig {
            flush_messages: 1,
            offsets_partitions: 1,
            transactions_partitions: 1,
            replication_factor_default: size,
            group_initial_rebalance_delay: 100,
            consumer_session_timeout: SESSION_TIMEOUT.as_millis() as u32,
            consumer_heartbeat_interval: 500,
            ..BrokerConfig::default()
        }
    }

    fn ids(&self) -> impl Iterator<Item = BrokerId> + use<> {
        (1..=self.size).map(BrokerId)
    }

    fn machine(&mut self, index: usize) -> Audited {
        let id = BrokerId(index as i32 + 1);
        let config = self.config.clone();
        let voters = self.ids().map(|id| (id, peer_address(id))).collect();
        let cluster = (self.size > 1).then(|| ClusterOptions::new(voters, peer_address(id)));
        let (seed, cluster_id) = (self.rng.next_u64(), Some("b3R0bGEtYXBwbGljYXRpbw".to_owned()));
        Audited::new(NodeOptions { id, config, cluster, seed, cluster_id, ..NodeOptions::new(address(id)) })
    }

    pub fn client_options(&mut self) -> ClientOptions {
        ClientOptions {
            request_timeout: REQUEST_TIMEOUT,
            api_timeout: API_TIMEOUT,
            seed: self.rng.next_u64(),
            ..ClientOptions::new(self.ids().map(address).collect())
        }
    }

    /// Never the same twice.
    pub fn number(&mut self) -> u64 {
        self.numbers += 1;
        self.numbers
    }

    /// Up to one of so many milliseconds.
    pub fn span(&mut self, most: &[u64]) -> Duration {
        let most = self.rng.one_of(most);
        Duration::from_micros(self.rng.below(most * 1_000 + 1))
    }

    pub fn tell(&self, what: fmt::Arguments<'_>) {
        if self.is_told {
            println!("{self}: {:.300}", what.to_string());
        }
    }

    pub fn run(&mut self, span: Duration, applications: &mut [&mut dyn Application]) {
        let until = self.now + span;
        let mut turns_at_once = 0;
        loop {
            let of_broker = |it: &Broker| Some(self.next_turn(it.process, &it.machine)?.max(it.wakes_at));
            let turns = self.brokers.iter().map(of_broker).chain(applications.iter().map(|it| it.next_turn(self)));
            let next = turns.enumerate().filter_map(|(index, at)| Some((at?, index))).min();
            let Some((at, index)) = next.filter(|(at, _)| *at <= until) else { return self.now = until };
            turns_at_once = if at > self.now { 0 } else { turns_at_once + 1 };
            assert!(turns_at_once < 100_000, "{self}: time stands still");
            self.now = self.now.max(at);
            match index.checked_sub(self.brokers.len()) {
                _ if (self.fault_at..self.calm_at).contains(&self.now) => self.fail(),
                Some(index) => applications[index].take_turn(self),
                None => self.serve(index),
            }
        }
    }

    fn fail(&mut self) {
        self.fault_at = self.now + self.span(&[500, 8_000, 20_000]);
        let index = self.rng.below(self.brokers.len() as u64) as usize;
        let (process, away) = (self.brokers[index].process, self.span(&[0, 1_000, 12_000]));
        if self.rng.one_in(4) {
            self.tell(format_args!("a commit of broker {} fails", index + 1));
            let (outcome, kind) = (Outcome::Definite, StorageErrorKind::Aborted);
            return self.brokers[index].disk.fail_next_commit(StorageError { outcome, kind, detail: String::new() });
        }
        self.brokers[index].wakes_at = (self.now + away).min(self.calm_at);
        let is_killed = self.rng.one_in(2);
        self.tell(format_args!("broker {} is away for {away:?}; killed: {is_killed}", index + 1));
        if is_killed {
            self.kill(process);
            (self.brokers[index].process, self.brokers[index].machine) = (self.spawn(), self.machine(index));
        }
    }

    fn serve(&mut self, index: usize) {
        let (process, mut effects) = (self.brokers[index].process, Vec::new());
        let (now, input) = (self.clock(), self.next_input(process));
        self.brokers[index].machine.handle(now, input, &mut effects);
        for effect in effects {
            match answer_of_disk(&mut self.brokers[index].disk, effect) {
                Ok(input) => self.post(process, Duration::from_micros(300), input),
                Err(Effect::Answer(NodeAnswer::CannotOpen(_))) => self.brokers[index].machine = self.machine(index),
                Err(effect) => _ = self.perform(process, effect),
            }
        }
    }

    pub fn spawn(&mut self) -> Process {
        let process = Process(self.number());
        self.inboxes.insert(process, BTreeMap::new());
        process
    }

    pub fn kill(&mut self, process: Process) {
        self.inboxes.remove(&process);
        for (connection, _) in self.links.clone().into_iter().filter(|(_, (ends, _))| ends.contains(&process)) {
            self.perform::<()>(process, Effect::Close { connection });
        }
    }

    pub fn clock(&self) -> Now {
        Now { monotonic: self.now, wall: Timestamp(1_700_000_000_000 + (self.now.0 / 1_000) as i64) }
    }

    pub fn next_turn(&self, process: Process, machine: &impl Machine) -> Option<Instant> {
        self.inboxes[&process].keys().next().map(|(at, _)| *at).into_iter().chain(machine.next_deadline()).min()
    }

    pub fn next_input<Call>(&mut self, process: Process) -> Input<Call> {
        let first = self.inboxes.get_mut(&process).unwrap().first_entry().filter(|first| first.key().0 <= self.now);
        first.map_or(Input::Tick, |first| first.remove().without_call().unwrap())
    }

    /// Gives back what is for the application.
    pub fn perform<Answer>(&mut self, from: Process, effect: Effect<Answer>) -> Option<Answer> {
        match effect {
            Effect::Answer(answer) => return Some(answer),
            Effect::Write { connection, frame } => {
                self.send(from, connection, Input::Bytes { connection, bytes: frame.to_bytes() });
            }
            Effect::Close { connection } => {
                self.send(from, connection, Input::Closed { connection });
                self.links.remove(&connection);
            }
            Effect::Dial { dial, address: to } => {
                let (id, broker) = self.ids().zip(&self.brokers).find(|(id, _)| address(*id).host == to.host).unwrap();
                let listens = broker.machine.node().broker().map(|_| broker.process);
                let (connection, latency) = (ConnectionId(self.number()), self.span(&[1, 30]));
                let Some(process) = listens else {
                    self.post(from, latency, Input::DialFailed { dial, why: "refused".to_owned() });
                    return None;
                };
                self.links.insert(connection, ([from, process], latency));
                let listener = if to == address(id) { Listener::Client } else { Listener::Broker };
                self.post(process, latency, Input::Opened { connection, listener, peer: String::new() });
                self.post(from, latency, Input::Dialled { dial, connection });
            }
            _ => {}
        }
        None
    }

    fn send(&mut self, from: Process, connection: ConnectionId, input: Input<()>) {
        if let Some(&([one, other], latency)) = self.links.get(&connection) {
            self.post(if one == from { other } else { one }, latency, input);
        }
    }

    fn post(&mut self, to: Process, after: Duration, input: Input<()>) {
        let at = (self.now + after, self.number());
        if let Some(inbox) = self.inboxes.get_mut(&to) {
            inbox.insert(at, input);
        }
    }
}

impl fmt::Display for Cluster {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "seed {} at {} ms", self.seed, self.now.0 / 1_000)
    }
}
