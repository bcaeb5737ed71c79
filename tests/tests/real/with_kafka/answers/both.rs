//! Both sides at once, and the list of what they answer differently.

use std::{
    fmt::Write,
    net::SocketAddr,
    sync::{
        LazyLock,
        atomic::{AtomicU32, Ordering},
    },
};

use bytes::Bytes;
use ottla_core::{effect::Address, ids::BrokerId};
use ottla_tests::{
    apache::CONFIGS,
    audit::Audited,
    host::{Host, Membership, Options, node_options},
};

use super::{Ask, Outcome, Side, show};
use crate::with_kafka::apache::apache;

pub struct Both {
    pub kafka: Side,
    pub ours: Side,
    /// Of ours.
    address: SocketAddr,
    differences: String,
    asked: u32,
}

/// Asks both what `story` asks, and fails with all that they answer differently.
pub fn compare(story: impl FnOnce(&mut Both)) {
    compare_with(*OURS, story);
}

/// `compare`, of what a broker on its own does not do.
pub fn compare_clusters(story: impl FnOnce(&mut Both)) {
    compare_with(*CLUSTER, story);
}

fn compare_with(ours: SocketAddr, story: impl FnOnce(&mut Both)) {
    let mut both = Both::connect_to(ours);
    story(&mut both);
    assert!(both.asked > 0, "nothing was asked");
    let differences = both.differences;
    assert!(differences.is_empty(), "- Apache Kafka, + ours\n{differences}");
}

fn owned((name, value): (&str, &str)) -> (String, String) {
    (name.to_owned(), value.to_owned())
}

/// One broker of ours for all of them, as there is one Kafka.
static OURS: LazyLock<SocketAddr> = LazyLock::new(|| if is_clustered() { *CLUSTER } else { start(Options::default()) });

/// `OTTLA_CLUSTERED=1`: every story is of a cluster. That is a run of its own, since Kafka has the topics of a story once.
fn is_clustered() -> bool {
    std::env::var_os("OTTLA_CLUSTERED").is_some()
}

/// The same, in a cluster that has no others.
static CLUSTER: LazyLock<SocketAddr> = LazyLock::new(|| {
    // Nobody is to reach it there.
    let address = Address { host: "127.0.0.1".to_owned(), port: 1 };
    let membership = Membership {
        cluster_id: "b3R0bGEtdGVzdHMtYXNrLQ".to_owned(),
        peers: vec![(BrokerId(1), address)],
        voters: vec![BrokerId(1)],
        emptied: Vec::new(),
        brokers: vec![BrokerId(1)],
    };
    start(Options { membership: Some(membership), ..Options::default() })
});

/// Told as Apache Kafka is. It ends with the tests. They ask for nearly every refusal there is, so it is audited (P6).
fn start(options: Options) -> SocketAddr {
    let options = Options { configs: CONFIGS.map(owned).to_vec(), ..options };
    let host = Host::start_machine(options, Box::new(|_, _| {}), |seed| Audited::new(node_options(seed)));
    let host = host.expect("it starts");
    let address = host.address();
    std::mem::forget(host);
    address
}

impl Both {
    pub fn connect() -> Self {
        Self::connect_to(*OURS)
    }

    fn connect_to(ours: SocketAddr) -> Self {
        static STORIES: AtomicU32 = AtomicU32::new(0);
        let marker = format!("marker-{}", STORIES.fetch_add(1, Ordering::Relaxed));
        Self {
            kafka: Side::connect("Apache Kafka", apache(), marker.clone()),
            ours: Side::connect("ours", ours, marker),
            address: ours,
            differences: String::new(),
            asked: 0,
        }
    }

    pub fn is_of_cluster(&self) -> bool {
        self.address == *CLUSTER
    }

    pub fn create(&mut self, name: &str, partitions: i32, configs: &[(&str, &str)]) {
        self.kafka.create(name, partitions, configs);
        self.ours.create(name, partitions, configs);
    }

    pub fn catch_up(&mut self) {
        self.kafka.catch_up();
        self.ours.catch_up();
    }

    /// Asks both for the same and gives Kafka's answer and ours, as they came.
    pub fn ask<R: Ask>(&mut self, what: &str, version: i16, request: impl Fn(&Side) -> R) -> [Outcome<R::Response>; 2] {
        self.ask_settled(what, version, request, |_| {})
    }

    /// `ask`, comparing only what `settle` leaves of the answers.
    pub fn ask_settled<R: Ask>(
        &mut self,
        what: &str,
        version: i16,
        request: impl Fn(&Side) -> R,
        settle: impl Fn(&mut R::Response),
    ) -> [Outcome<R::Response>; 2] {
        let outcomes = [&mut self.kafka, &mut self.ours].map(|side| {
            let request = request(side);
            side.ask(version, &request)
        });
        let mut settled = outcomes.clone();
        for outcome in &mut settled {
            if let Outcome::Answer(answer) = outcome {
                settle(answer);
            }
        }
        let [kafka, ours] = &settled;
        self.note(&format!("{} {version}: {what}", short_name::<R>()), self.kafka.show(kafka), self.ours.show(ours));
        outcomes
    }

    /// Sends the same bytes to both.
    pub fn ask_bytes(&mut self, what: &str, frame: &[u8]) -> [Option<Bytes>; 2] {
        let outcomes = [&mut self.kafka, &mut self.ours].map(|side| side.ask_bytes(frame));
        let [kafka, ours] = &outcomes;
        self.note(what, self.kafka.show(kafka), self.ours.show(ours));
        outcomes
    }

    /// Adds what differs of two texts to what the test will say.
    pub fn note(&mut self, what: &str, kafka: String, ours: String) {
        self.asked += 1;
        if kafka != ours {
            let _ = writeln!(self.differences, "{what}\n{}", show::difference(&kafka, &ours));
        }
    }
}

fn short_name<R>() -> &'static str {
    let name = std::any::type_name::<R>();
    name.rsplit("::").next().unwrap_or(name).trim_end_matches("Request")
}
