//! What partitions and topics cost that nobody uses: three brokers in one process keep each on all three.

use std::{
    thread::sleep,
    time::{Duration, Instant},
};

use ottla_contract::frames;
use ottla_tests::{
    client::{RawClient, now},
    cpu,
    program::Program,
};

use super::table::{Aim, Figure, Table, median};

const CROWDS: [Crowd; 5] = [
    Crowd::Partitions(10),
    Crowd::Partitions(100),
    Crowd::Partitions(1_000),
    Crowd::Partitions(5_000),
    Crowd::Topics(3_500),
];
/// After they were made.
const SETTLING: Duration = Duration::from_secs(5);
const IDLE: Duration = Duration::from_secs(10);
/// Of each cluster, in turn with the one that has the fewest: how threads fall on cores differs more than what is measured.
const ROUNDS: usize = 7;
/// Of one round. What a process has used is told in hundredths of a second.
const BATCHES: u32 = 4_000;
/// What a batch may cost, of what it costs among the fewest.
const AIM: f64 = 1.2;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Crowd {
    /// Of one topic.
    Partitions(u32),
    /// Of one partition each.
    Topics(u32),
}

pub fn measure(table: &mut Table) {
    let name = |crowd| match crowd {
        Crowd::Partitions(count) => format!("three brokers idle partitions {count}"),
        Crowd::Topics(count) => format!("three brokers idle topics {count}"),
    };
    let wanted: Vec<Crowd> = CROWDS.into_iter().filter(|crowd| table.wants(&name(*crowd))).collect();
    if wanted.is_empty() {
        return;
    }
    let mut fewest = Cluster::start(CROWDS[0]);
    for crowd in wanted {
        let mut other = (crowd != CROWDS[0]).then(|| Cluster::start(crowd));
        let (mut first, mut micros) = (Vec::new(), Vec::new());
        for _ in 0..ROUNDS {
            first.push(fewest.micros_per_batch());
            micros.extend(other.as_mut().map(Cluster::micros_per_batch));
        }
        let first = median(first);
        let micros = if micros.is_empty() { first } else { median(micros) };
        let measured = other.as_ref().unwrap_or(&fewest);
        table.add(
            &name(crowd),
            &[
                Figure { name: "MB", value: measured.megabytes, aim: None },
                Figure { name: "% of a CPU", value: measured.idle * 100.0, aim: None },
                Figure { name: "CPU-µs a batch", value: micros, aim: None },
                Figure { name: "times the first", value: micros / first, aim: Some(Aim::AtMost(AIM)) },
            ],
        );
        if let Some(other) = other {
            other.host.stop();
        }
    }
    fewest.host.stop();
}

struct Cluster {
    host: Program,
    client: RawClient,
    megabytes: f64,
    /// CPUs, while nobody asks for anything.
    idle: f64,
}

impl Cluster {
    fn start(crowd: Crowd) -> Self {
        let (topics, partitions) = match crowd {
            Crowd::Partitions(count) => (1, count),
            Crowd::Topics(count) => (count, 1),
        };
        let partitions = format!("num.partitions={partitions}");
        let arguments =
            ["--brokers", "3", "--port", "0", "--config", &partitions, "--config", "default.replication.factor=3"];
        let host = Program::start(env!("CARGO_BIN_EXE_ottla-host"), &arguments);
        let mut client = host.connect();
        client.ask(&frames::metadata(1, "idle", true)).expect("an answer");
        for name in (1..topics).map(|number| format!("idle-{number}")).chain(["busy".to_owned()]) {
            let created = client.ask(&frames::create_replicated_topic(2, &name, &[1, 2, 3], &[])).expect("an answer");
            assert_eq!(frames::created(created), 0, "creating a topic");
        }
        sleep(SETTLING);
        let (before, begun) = (cpu_of(&host), Instant::now());
        sleep(IDLE);
        let idle = (cpu_of(&host) - before).as_secs_f64() / begun.elapsed().as_secs_f64();
        let megabytes = cpu::memory_of_process(host.id()).expect("the host runs") as f64 / 1e6;
        let mut cluster = Self { host, client, megabytes, idle };
        // While the allocator and the sockets' buffers grow.
        cluster.micros_per_batch();
        cluster
    }

    fn micros_per_batch(&mut self) -> f64 {
        let request = frames::produce(3, -1, "busy", 0, &frames::batch(now(), &[&[7; 1024]]));
        let (before, begun) = (cpu_of(&self.host), Instant::now());
        for _ in 0..BATCHES {
            assert_eq!(frames::produced(self.client.ask(&request).expect("an answer")).error, 0, "producing");
        }
        let took = (cpu_of(&self.host) - before).as_secs_f64() - self.idle * begun.elapsed().as_secs_f64();
        took * 1e6 / f64::from(BATCHES)
    }
}

fn cpu_of(host: &Program) -> Duration {
    cpu::of_process(host.id()).expect("the host runs")
}
