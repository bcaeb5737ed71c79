//! A cluster at the limits of what it takes: what it took, it goes on with.

use std::{
    sync::{Arc, mpsc},
    time::Duration,
};

use ottla_contract::frames::{self, FetchFrom};
use ottla_tests::{
    client::{RawClient, now},
    host::{Cluster, ClusterOptions, Command, Told, Verb},
};

struct Running {
    cluster: Cluster,
    told: mpsc::Receiver<Told>,
}

impl Running {
    fn start(brokers: u16, controllers: u16) -> Self {
        let (configs, racks) = (Vec::new(), Vec::new());
        let voters = (brokers > 1).then_some(1);
        let options =
            ClusterOptions { brokers, controllers, voters, port: 0, dir: None, program: None, configs, racks };
        let (tell, told) = mpsc::channel();
        let cluster = Cluster::start(options, Arc::new(move |told| _ = tell.send(told))).unwrap();
        let mut running = Self { cluster, told };
        (0..brokers + controllers).for_each(|_| running.wait_for(|told| matches!(told, Told::Ready(_))));
        running
    }

    fn wait_for(&mut self, is_it: fn(&Told) -> bool) {
        loop {
            let told = self.told.recv_timeout(Duration::from_secs(120)).expect("the cluster goes on");
            if self.cluster.on_told(told).as_ref().is_some_and(is_it) {
                return;
            }
        }
    }

    fn first(&self) -> RawClient {
        RawClient::connect(self.cluster.addresses().next().unwrap()).unwrap()
    }
}

/// L4.
#[test]
fn a_batch_larger_than_any_other_frame_is_replicated() {
    let running = Running::start(2, 0);
    let mut client = running.first();
    let configs = [("max.message.bytes", "30000000"), ("min.insync.replicas", "2")];
    assert_eq!(frames::created(client.ask(&frames::create_replicated_topic(1, "t", &[1, 2], &configs)).unwrap()), 0);
    let nothing = FetchFrom { topic: "t", partition: 0, offset: 0, wait: 0, bytes_min: 0, bytes_max: 0 };
    while frames::fetched(client.ask(&frames::fetch(2, nothing)).unwrap()).error != 0 {}
    let batch = frames::batch(now(), &[&vec![7; 17 << 20]]);
    assert_eq!(frames::produced(client.ask(&frames::produce(3, -1, "t", 0, &batch)).unwrap()).error, 0);
}

/// L1, L5: it takes a record for each of them, and one more, to let it go.
#[test]
fn a_broker_of_as_many_partitions_as_there_can_be_leaves_and_comes_back() {
    let mut running = Running::start(1, 1);
    let mut client = running.first();
    for topic in ["a", "b"] {
        assert_eq!(frames::created(client.ask(&frames::create_topic(1, topic, 5_000, &[])).unwrap()), 0);
    }
    running.cluster.carry_out(Command { verb: Verb::Stop, broker: 1 }).unwrap();
    running.wait_for(|told| matches!(told, Told::Stopped(..)));
    running.cluster.carry_out(Command { verb: Verb::Start, broker: 1 }).unwrap();
    running.wait_for(|told| matches!(told, Told::Ready(_)));
}
