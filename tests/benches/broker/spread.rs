//! What it costs that records go to many partitions: the program on files, in turn with Apache Kafka.
//!
//! Batches of 16 KiB go to one partition after the other, and their time goes on, so that both indexes grow.

use std::{
    net::SocketAddr,
    time::{Duration, Instant},
};

use bytes::Bytes;
use ottla_contract::frames;
use ottla_tests::{apache::Apache, client::RawClient, cpu, program::Program, tools::FOR_LONG};

use super::{
    dir_on_disk, leave_out,
    table::{Figure, Table, median},
};

const COUNTS: [i32; 4] = [1, 10, 100, 1_000];
const ROUNDS: usize = 3;
/// Of one round: 512 MiB, which is many times what a broker may have waiting for its disk.
const BATCHES: i32 = 32 * 1024;
const BATCHES_A_MILLISECOND: i32 = 64;
const IN_FLIGHT: usize = 16;
const TOPIC: &str = "spread";

struct Round {
    mb_per_second: f64,
    /// The longest time without an answer.
    pause: Duration,
}

pub fn measure(table: &mut Table) {
    for count in COUNTS {
        let name = format!("files spread over {count} partitions");
        if !table.wants(&name) {
            continue;
        }
        let requests = requests(count);
        let (mut ours, mut cpu, mut theirs) = (Vec::new(), Vec::new(), Vec::new());
        let apache = Apache::start(1, FOR_LONG).inspect_err(|why| leave_out("Apache Kafka", why));
        let mut to_apache = apache.as_ref().ok().map(|apache| connect(apache.addresses()[0], count, &requests));
        // Its JVM compiles meanwhile.
        to_apache.iter_mut().for_each(|client| _ = round(client, &requests));
        for _ in 0..ROUNDS {
            let dir = dir_on_disk();
            let host = Program::on_files(env!("CARGO_BIN_EXE_ottla-host"), dir.path());
            let mut client = connect(host.address(), count, &requests);
            let used = || cpu::of_process(host.id()).unwrap_or_default().as_secs_f64();
            let before = used();
            ours.push(round(&mut client, &requests));
            cpu.push((used() - before) / (megabytes(&requests) / 1e3));
            drop((host, dir));
            theirs.extend(to_apache.as_mut().map(|client| round(client, &requests).mb_per_second));
        }
        let rate = median(ours.iter().map(|round| round.mb_per_second).collect());
        let pause = median(ours.iter().map(|round| round.pause.as_secs_f64() * 1e3).collect());
        let mut figures = vec![("MB/s", rate), ("CPU-s/GB", median(cpu)), ("ms the longest pause", pause)];
        figures.extend(to_apache.map(|_| ("times Apache Kafka's rate", rate / median(theirs))));
        table.add(&name, &Vec::from_iter(figures.into_iter().map(|(name, value)| Figure { name, value, aim: None })));
    }
}

fn requests(partitions: i32) -> Vec<Bytes> {
    let batch = |millis| frames::batch(1_700_000_000_000 + i64::from(millis), &[[7; 1014].as_slice(); 16]);
    let batches = Vec::from_iter((0..BATCHES / BATCHES_A_MILLISECOND).map(batch));
    let request =
        |sent| frames::produce(2, -1, TOPIC, sent % partitions, &batches[(sent / BATCHES_A_MILLISECOND) as usize]);
    (0..BATCHES).map(request).collect()
}

fn megabytes(requests: &[Bytes]) -> f64 {
    requests.iter().map(Bytes::len).sum::<usize>() as f64 / 1e6
}

/// Makes the topic, and waits until each partition has taken a batch.
fn connect(address: SocketAddr, partitions: i32, requests: &[Bytes]) -> RawClient {
    let mut client = RawClient::connect(address).expect("a connection");
    let create = frames::create_topic(1, TOPIC, partitions, &[("retention.ms", "-1")]);
    assert_eq!(frames::created(client.ask(&create).expect("an answer")), 0, "creating the topic");
    for request in &requests[..partitions as usize] {
        while frames::produced(client.ask(request).expect("an answer")).error != 0 {}
    }
    client
}

fn round(client: &mut RawClient, requests: &[Bytes]) -> Round {
    // Nobody pays for what the other has left to the kernel.
    rustix::fs::sync();
    let begun = Instant::now();
    let (mut answered, mut pause) = (begun, Duration::ZERO);
    for sent in 0..requests.len() + IN_FLIGHT {
        if let Some(request) = requests.get(sent) {
            client.send(request).expect("a request taken");
        }
        if sent >= IN_FLIGHT {
            assert_eq!(frames::produced(client.receive().expect("an answer")).error, 0, "producing");
            pause = pause.max(std::mem::replace(&mut answered, Instant::now()).elapsed());
        }
    }
    Round { mb_per_second: megabytes(requests) / begun.elapsed().as_secs_f64(), pause }
}
