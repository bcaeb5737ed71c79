//! Brokers of one cluster, each with a door for clients and one for its peers, on a thread of its own or in a process.

use std::{net::SocketAddr, ops::Range, path::PathBuf, sync::Arc, time::Duration};

use ottla_core::{
    effect::Address,
    host::MemoryStorage,
    ids::{BrokerId, TopicId},
};

use super::{
    CannotStart, Command, Host, Membership, Neighbours, OnReady, OnRecovery, Options, Panicked, Stop, StorageOption,
    Verb, address_of, cluster_dir::ClusterDir, port::HeldPort, process::Process, running::Running,
};

/// What a cluster is started with.
#[derive(Clone, Debug)]
pub struct ClusterOptions {
    pub brokers: u16,
    /// Nodes that vote and keep no partitions, numbered behind the brokers. Without any, brokers vote.
    pub controllers: u16,
    /// The first so many brokers that vote then; 1 to as many as there are. `None`, of a single broker: it is on its own (decision 4).
    pub voters: Option<u16>,
    /// Of the first broker's clients; the others' follow. 0: any free ones.
    pub port: u16,
    /// `None`: in memory. Brokers have a directory each in it, `broker-1` and so on; one on its own has all of it.
    pub dir: Option<PathBuf>,
    /// Each broker is a process of this program, which understands `BrokerArguments`; it needs a `dir`. `None`: a thread.
    pub program: Option<PathBuf>,
    /// Kafka's names and values.
    pub configs: Vec<(String, String)>,
    /// `broker.rack` of the first broker and so on; then from the front again.
    pub racks: Vec<String>,
}

/// What a cluster tells its owner, from whatever thread.
#[derive(Debug)]
pub enum Told {
    /// How far a recovery is, in bytes read of bytes to read.
    Recovering(u64, u64),
    /// It serves clients.
    Ready(BrokerId),
    /// Why, in words.
    CannotStart(BrokerId, String),
    /// A clean shutdown that was asked for is done.
    Stopped(BrokerId, Result<(), Panicked>),
    /// A life of it ended, which one since the beginning. Whether anybody had asked for that, the cluster knows.
    Ended(BrokerId, u32),
    /// The same, by a signal to its process.
    Killed(BrokerId, u32),
    /// The same, by a signal that its process took for the wish of a clean shutdown.
    Terminated(BrokerId, u32),
}

pub type OnTold = Arc<dyn Fn(Told) + Send + Sync>;

pub struct Cluster {
    /// Brokers, then controllers.
    seats: Vec<Seat>,
    brokers: u16,
    program: Option<PathBuf>,
    /// Those that run on threads of this process.
    neighbours: Neighbours,
    on_told: OnTold,
    /// Of a quorum's nodes that keep files.
    dir: Option<ClusterDir>,
}

/// A node's place, whether or not it runs.
struct Seat {
    options: Options,
    clients: HeldPort,
    _peers: HeldPort,
    /// How often it was started.
    life: u32,
    state: State,
}

enum State {
    Down,
    Up(Running),
    /// On a thread that waits for its end.
    Stopping,
}

impl Cluster {
    /// Starts all brokers. Each says when it is ready.
    pub fn start(options: ClusterOptions, on_told: OnTold) -> Result<Self, CannotStart> {
        let ClusterOptions { brokers, controllers, voters, port, dir, program, configs, racks } = options;
        let ports = (0..brokers + controllers).map(|index| {
            let port = if port == 0 || index >= brokers { 0 } else { port.saturating_add(index) };
            Ok((HeldPort::take(port)?, HeldPort::take(0)?))
        });
        let ports = ports.collect::<Result<Vec<_>, CannotStart>>()?;
        // Whoever starts knows where all the others are.
        let peers = ports.iter().zip(1..).map(|((_, peers), id)| (BrokerId(id), address_of(peers.address())));
        let peers: Vec<(BrokerId, Address)> = peers.collect();
        let (voting, quorum) = match controllers {
            0 => voters.map(|voters| (0..voters, format!("--voters {voters}"))).unzip(),
            _ => {
                (Some(brokers..brokers + controllers), Some(format!("--brokers {brokers} --controllers {controllers}")))
            }
        };
        let shared = match &dir {
            Some(dir) => ClusterDir::open(dir, quorum.as_deref()).map_err(CannotStart::Storage)?,
            None => None,
        };
        let membership = voting.map(|voting| Membership {
            cluster_id: shared.as_ref().and_then(|dir| dir.cluster_id.clone()).unwrap_or_else(new_cluster_id),
            peers,
            voters: voting.map(|index| BrokerId(i32::from(index) + 1)).collect(),
            emptied: Vec::new(),
            brokers: (1..=i32::from(brokers)).map(BrokerId).collect(),
        });
        let neighbours = Neighbours::default();
        let mut cluster = Self { seats: Vec::new(), brokers, program, neighbours, on_told, dir: shared };
        let mut racks = racks.iter().cycle();
        for ((clients, peers), id) in ports.into_iter().zip(1..) {
            let is_broker = id <= i32::from(brokers);
            let storage = match (&cluster.dir, &dir) {
                (Some(shared), _) => {
                    let log_dir = shared.place(id, is_broker, [clients.address(), peers.address()]);
                    StorageOption::Files(log_dir.map_err(CannotStart::Storage)?)
                }
                (None, Some(dir)) => StorageOption::Files(dir.clone()),
                (None, None) => StorageOption::Memory(MemoryStorage::default()),
            };
            let rack = racks.next().map(|rack| ("broker.rack".to_owned(), rack.clone()));
            let (port, configs) = (clients.address().port(), configs.iter().cloned().chain(rack).collect());
            let options = Options { id: BrokerId(id), port, storage, configs, membership: membership.clone() };
            cluster.seats.push(Seat { options, clients, _peers: peers, life: 0, state: State::Down });
        }
        cluster.begin(0..cluster.seats.len())?;
        Ok(cluster)
    }

    /// Of brokers and controllers.
    pub fn nodes(&self) -> usize {
        self.seats.len()
    }

    /// Brokers of an earlier start that are not of this one, though their log dirs have partitions.
    pub fn left_out(&self) -> Vec<BrokerId> {
        let keeping = self.dir.iter().flat_map(ClusterDir::keeping_partitions);
        keeping.filter(|id| id.0 > i32::from(self.brokers)).collect()
    }

    /// What all that run on threads of this process took so far.
    pub fn cpu_time(&self) -> Duration {
        let running = self.seats.iter().filter_map(|seat| match &seat.state {
            State::Up(running) => running.cpu_time(),
            State::Down | State::Stopping => None,
        });
        running.sum()
    }

    /// Where clients reach the brokers.
    pub fn addresses(&self) -> impl Iterator<Item = SocketAddr> {
        self.seats.iter().take(usize::from(self.brokers)).map(|seat| seat.clients.address())
    }

    /// Does what was said on standard input, or begins to: `Told` says when a broker that starts is ready, and when one that
    /// stops has.
    ///
    /// # Errors
    /// Why it cannot be done, in words.
    pub fn carry_out(&mut self, command: Command) -> Result<(), String> {
        let Command { verb, broker } = command;
        let index =
            usize::try_from(broker).ok().and_then(|id| id.checked_sub(1)).filter(|index| *index < self.seats.len());
        let index = index.ok_or_else(|| format!("there is no broker {broker}"))?;
        let is_down = match (&mut self.seats[index].state, verb) {
            (State::Up(running), Verb::Pause) => {
                running.pause();
                return Ok(());
            }
            (State::Up(running), Verb::Resume) => {
                running.resume();
                return Ok(());
            }
            (State::Up(_), Verb::Start) => return Err(format!("broker {broker} runs")),
            (State::Up(_), Verb::Kill | Verb::Stop) => false,
            (State::Stopping, _) => return Err(format!("broker {broker} is stopping")),
            (State::Down, _) => true,
        };
        match verb {
            Verb::Start => return self.begin(index..index + 1).map_err(|why| why.to_string()),
            _ if is_down => return Err(format!("broker {broker} does not run")),
            Verb::Kill => self.take(index).into_iter().for_each(Running::kill),
            _ => self.stop(index, Stop::OfOne),
        }
        Ok(())
    }

    /// A clean shutdown of every broker that runs.
    pub fn stop_all(&mut self) {
        (0..self.seats.len()).for_each(|index| self.stop(index, Stop::OfAll));
    }

    /// Whether a broker runs or is about to end.
    pub fn is_anyone_up(&self) -> bool {
        self.seats.iter().any(|seat| !matches!(seat.state, State::Down))
    }

    /// What was told of a broker is known here too. Gives it back if it is news: an end that was asked for is none.
    pub fn on_told(&mut self, told: Told) -> Option<Told> {
        let (id, ended) = match &told {
            Told::Recovering(..) | Told::Ready(_) => return Some(told),
            Told::Stopped(id, _) | Told::CannotStart(id, _) => (id, None),
            Told::Ended(id, life) | Told::Killed(id, life) | Told::Terminated(id, life) => (id, Some(*life)),
        };
        let seat = self.seats.get_mut((id.0 - 1) as usize)?;
        let is_news = ended.is_none_or(|life| life == seat.life && matches!(seat.state, State::Up(_)));
        if is_news {
            seat.state = State::Down;
        }
        is_news.then_some(told)
    }

    /// For each a new life on what the last one kept.
    fn begin(&mut self, seats: Range<usize>) -> Result<(), CannotStart> {
        let first = self.seats.first().and_then(|seat| seat.options.membership.as_ref());
        let found = self.dir.as_ref().zip(first).map(|(dir, first)| dir.voters(&first.voters));
        let found = found.transpose().map_err(CannotStart::Storage)?;
        for seat in &mut self.seats[seats] {
            let mut options = seat.options.clone();
            if let Some((membership, found)) = options.membership.as_mut().zip(found.as_ref()) {
                membership.voters = found.for_node(options.id);
                membership.emptied =
                    membership.peers.iter().map(|(id, _)| *id).filter(|id| found.is_emptied(*id)).collect();
            }
            seat.life += 1;
            seat.state = State::Up(match &self.program {
                Some(program) => {
                    let started = Process::start(program, &options, seat.life, self.on_told.clone());
                    Running::Process(started.map_err(CannotStart::Platform)?)
                }
                None => Running::Thread(on_thread(options, seat.life, &self.neighbours, &self.on_told)?),
            });
        }
        Ok(())
    }

    fn take(&mut self, index: usize) -> Option<Running> {
        match std::mem::replace(&mut self.seats[index].state, State::Down) {
            State::Up(running) => Some(running),
            other => {
                self.seats[index].state = other;
                None
            }
        }
    }

    fn stop(&mut self, index: usize, what: Stop) {
        let Some(running) = self.take(index) else { return };
        self.seats[index].state = State::Stopping;
        let (id, on_told) = (self.seats[index].options.id, self.on_told.clone());
        std::thread::spawn(move || on_told(Told::Stopped(id, running.stop(what))));
    }
}

fn on_thread(options: Options, life: u32, neighbours: &Neighbours, on_told: &OnTold) -> Result<Host, CannotStart> {
    let id = options.id;
    // Lives as long as the broker's thread does, however that ends.
    let ending = Ending { on_told: on_told.clone(), id, life };
    let on_recovery: OnRecovery = Box::new(move |done, total| (ending.on_told)(Told::Recovering(done, total)));
    let on_told = on_told.clone();
    let on_ready: OnReady = Box::new(move |ready| match ready {
        Ok(()) => on_told(Told::Ready(id)),
        Err(why) => on_told(Told::CannotStart(id, CannotStart::Recovery(why).to_string())),
    });
    Host::begin(options, neighbours.clone(), on_recovery, on_ready)
}

/// Tells that a broker's thread ended when it is dropped.
struct Ending {
    on_told: OnTold,
    id: BrokerId,
    life: u32,
}

impl Drop for Ending {
    fn drop(&mut self) {
        (self.on_told)(Told::Ended(self.id, self.life));
    }
}

fn new_cluster_id() -> String {
    let half = |name: &str| std::hash::BuildHasher::hash_one(&std::hash::RandomState::new(), name);
    TopicId((u128::from(half("high")) << 64 | u128::from(half("low"))).to_be_bytes()).to_string()
}
