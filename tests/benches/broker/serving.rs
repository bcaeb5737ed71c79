//! Who serves while a row is measured: one broker, or three that replicate.

use std::{net::SocketAddr, sync::mpsc, time::Duration};

use ottla_contract::frames::{self, FetchFrom};
use ottla_tests::{
    client::RawClient,
    host::{Cluster, ClusterOptions, Command, Host, StorageOption, Told, Verb},
};

use super::Server;

pub enum Serving {
    One(Host),
    Three(Cluster),
}

impl Serving {
    pub fn start(server: Server, storage: StorageOption) -> Self {
        match server {
            Server::Replicated => Self::Three(three()),
            server => Self::One(server.start(storage)),
        }
    }

    /// Of the broker that leads the topic's partition.
    pub fn address(&self) -> SocketAddr {
        match self {
            Self::One(host) => host.address(),
            Self::Three(cluster) => cluster.addresses().next().expect("the first of three"),
        }
    }

    /// One partition, on all that serve. Returns once its leader knows of it.
    pub fn create(&self, client: &mut RawClient, topic: &str, configs: &[(&str, &str)]) {
        let request = match self {
            Self::One(_) => frames::create_topic(1, topic, 1, configs),
            Self::Three(_) => frames::create_replicated_topic(1, topic, &[1, 2, 3], configs),
        };
        assert_eq!(frames::created(client.ask(&request).expect("an answer")), 0, "creating the topic");
        let nothing = FetchFrom { topic, partition: 0, offset: 0, wait: 0, bytes_min: 0, bytes_max: 0 };
        while frames::fetched(client.ask(&frames::fetch(2, nothing)).expect("an answer")).error != 0 {}
    }

    pub fn cpu_time(&self) -> Duration {
        match self {
            Self::One(host) => host.cpu_time(),
            Self::Three(cluster) => cluster.cpu_time(),
        }
    }

    pub fn end(self) {
        match self {
            Self::One(host) => host.kill(),
            Self::Three(mut cluster) => {
                (1..=3).for_each(|broker| {
                    cluster.carry_out(Command { verb: Verb::Kill, broker }).expect("a broker to kill")
                });
            }
        }
    }
}

fn three() -> Cluster {
    let options = ClusterOptions {
        brokers: 3,
        controllers: 0,
        voters: Some(3),
        port: 0,
        dir: None,
        program: None,
        configs: Vec::new(),
        racks: Vec::new(),
    };
    let (tell, told) = mpsc::channel();
    let cluster = Cluster::start(options, std::sync::Arc::new(move |told| _ = tell.send(told))).expect("a cluster");
    for _ in 0..3 {
        told.iter().find(|told| matches!(told, Told::Ready(_))).expect("a broker that serves");
    }
    cluster
}
