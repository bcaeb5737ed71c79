//! Two nodes of ours and two of Apache Kafka's, told that they are one cluster.

use std::{
    collections::BTreeMap,
    net::SocketAddr,
    path::PathBuf,
    sync::mpsc::{self, Receiver},
};

use ottla_core::{effect::Address, error::Fatal, ids::BrokerId};
use ottla_tests::{
    apache::{Apache, CLUSTER_ID, free_ports},
    asker::PATIENCE,
    host::{Host, Membership, Neighbours, Options, StorageOption},
    tools::FOR_SHORT,
};
use tempfile::TempDir;

/// Brokers and voters.
pub const OURS: [usize; 2] = [1, 2];
pub const THEIR_CONTROLLER: usize = 3;
pub const THEIR_BROKER: usize = 4;

/// Each broker coordinates a third, and has replicas of all.
const CONFIGS: [(&str, &str); 6] = [
    ("group.initial.rebalance.delay.ms", "0"),
    ("offsets.topic.num.partitions", "3"),
    ("offsets.topic.replication.factor", "3"),
    ("transaction.state.log.num.partitions", "3"),
    ("transaction.state.log.replication.factor", "3"),
    ("transaction.state.log.min.isr", "1"),
];

pub struct Nodes {
    ours: BTreeMap<usize, Host>,
    theirs: BTreeMap<usize, Apache>,
    /// By id: for clients, and for peers.
    ports: BTreeMap<usize, (u16, u16)>,
    dir: TempDir,
    /// Of records between two snapshots of ours.
    snapshot_bytes: u32,
}

impl Nodes {
    /// Ours found it: Kafka would turn on features that we lack.
    pub fn found(snapshot_bytes: u32) -> Self {
        let (ports, dir) =
            ((1..).zip(free_ports(4).into_iter().zip(free_ports(4))).collect(), tempfile::tempdir().unwrap());
        let mut nodes = Self { ours: BTreeMap::new(), theirs: BTreeMap::new(), ports, dir, snapshot_bytes };
        OURS.map(|id| nodes.begin(id)).iter().for_each(wait_until_ready);
        nodes
    }

    pub fn start_theirs(&mut self, ids: &[usize]) {
        for (id, properties) in self.their_properties().into_iter().filter(|(id, _)| ids.contains(id)) {
            let clients = (id == THEIR_BROKER).then(|| self.ports[&id].0);
            let started = Apache::start_as(&[(id, properties)], clients.as_slice(), 3, FOR_SHORT);
            self.theirs.insert(id, started.unwrap_or_else(|why| panic!("{why}")));
        }
    }

    pub fn address(&self, broker: usize) -> SocketAddr {
        ([127, 0, 0, 1], self.ports[&broker].0).into()
    }

    pub fn log_dir(&self, id: usize) -> PathBuf {
        self.theirs.get(&id).map_or_else(|| self.dir.path().join(id.to_string()), |theirs| theirs.log_dir(id))
    }

    pub fn stop(&mut self, id: usize) {
        self.ours.remove(&id).expect("it runs").stop().expect("it ends well");
    }

    pub fn start_again(&mut self, id: usize) {
        wait_until_ready(&self.begin(id));
    }

    pub fn kill_their_controller(&mut self) {
        self.theirs.remove(&THEIR_CONTROLLER);
    }

    fn voters(&self) -> Vec<(BrokerId, Address)> {
        let address = |id| Address { host: "127.0.0.1".to_owned(), port: self.ports[&id].1 };
        (1..=THEIR_CONTROLLER).map(|id| (BrokerId(id as i32), address(id))).collect()
    }

    fn begin(&mut self, id: usize) -> Receiver<Result<(), Fatal>> {
        let (peers, (ready, is_ready)) = (self.voters(), mpsc::channel());
        let voters = peers.iter().map(|(id, _)| *id).collect();
        let mut configs = Vec::from(CONFIGS.map(|(name, value)| (name.to_owned(), value.to_owned())));
        configs.push(("metadata.log.max.record.bytes.between.snapshots".to_owned(), self.snapshot_bytes.to_string()));
        let options = Options {
            id: BrokerId(id as i32),
            port: self.ports[&id].0,
            storage: StorageOption::Files(self.log_dir(id)),
            configs,
            membership: Some(Membership {
                cluster_id: CLUSTER_ID.to_owned(),
                peers,
                voters,
                emptied: Vec::new(),
                brokers: OURS.into_iter().chain([THEIR_BROKER]).map(|id| BrokerId(id as i32)).collect(),
            }),
        };
        let on_ready = Box::new(move |result| _ = ready.send(result));
        let host = Host::begin(options, Neighbours::default(), Box::new(|_, _| {}), on_ready);
        self.ours.insert(id, host.expect("it begins"));
        is_ready
    }

    /// We have one listener for all peers, CONTROLLER. Kafka wants two names, so its broker calls the voters' otherwise.
    fn their_properties(&self) -> [(usize, String); 2] {
        let voters = Vec::from_iter(self.voters().iter().map(|(id, at)| format!("{id}@{}:{}", at.host, at.port)));
        let both = format!("controller.quorum.voters={}\n", voters.join(","))
            + &CONFIGS.map(|(name, value)| format!("{name}={value}\n")).concat();
        let ((_, voters), (clients, peers)) = (self.ports[&THEIR_CONTROLLER], self.ports[&THEIR_BROKER]);
        let controller = format!(
            "{both}process.roles=controller
listeners=CONTROLLER://127.0.0.1:{voters}
controller.listener.names=CONTROLLER"
        );
        let broker = format!(
            "{both}process.roles=broker
listeners=PLAINTEXT://127.0.0.1:{clients},CONTROLLER://127.0.0.1:{peers}
inter.broker.listener.name=CONTROLLER
controller.listener.names=QUORUM
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,QUORUM:PLAINTEXT"
        );
        [(THEIR_CONTROLLER, controller), (THEIR_BROKER, broker)]
    }
}

fn wait_until_ready(is_ready: &Receiver<Result<(), Fatal>>) {
    is_ready.recv_timeout(PATIENCE).expect("it is let in").expect("its log dir opens");
}
