//! Kafka Streams counts words with `exactly_once_v2` while brokers are killed and started again, one at a time: every word
//! is counted once (T1, T4).

use std::{
    io::{BufRead, BufReader, Read},
    process::{Command, Stdio},
    thread::sleep,
    time::{Duration, Instant},
};

use ottla_core::rng::Rng;
use ottla_tests::program::Program;

use super::kills::{kill_and_start, wait_until_whole};
use crate::{HOST, is_full, tools::java};

const BROKERS: u64 = 3;

/// How often each broker is killed, at least, and how long they are.
fn effort() -> (u64, Duration) {
    if is_full() { (10, Duration::from_secs(180)) } else { (1, Duration::ZERO) }
}

#[test]
fn words_are_counted_exactly_once_through_every_kill() {
    let seed = u64::from(std::process::id());
    println!("seed {seed}");
    let mut rng = Rng::new(seed);
    let (dir, state) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let mut command = Command::new(HOST);
    command.args(["--brokers", "3", "--processes", "--port", "0", "--config", "group.initial.rebalance.delay.ms=0"]);
    let mut host = Program::spawn_commanded(command.arg("--data").arg(dir.path()).stdin(Stdio::piped()));
    let addresses = host.addresses().to_vec();

    let mut command = java("cluster/streams/Count.java");
    command.arg(addresses.iter().map(ToString::to_string).collect::<Vec<_>>().join(",")).arg(state.path());
    let mut counting = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().expect("it starts");
    let mut said = BufReader::new(counting.stdout.take().expect("its output is piped"));
    let mut first = String::new();
    said.read_line(&mut first).unwrap();
    assert_eq!(first, "counting\n");

    let ((rounds, least), begun, mut kills) = (effort(), Instant::now(), 0);
    while kills < rounds * BROKERS || begun.elapsed() < least {
        wait_until_whole(&addresses, "counts");
        sleep(Duration::from_millis(rng.below(1_000)));
        kill_and_start(&mut host, 1 + kills % BROKERS, Duration::from_millis(rng.below(2_000)));
        kills += 1;
    }
    // It writes until its input ends, and then counts the rest.
    drop(counting.stdin.take());
    let mut last = String::new();
    said.read_to_string(&mut last).unwrap();
    assert!(counting.wait().unwrap().success(), "{last}");
    let counted: u64 = last.trim().strip_prefix("counted ").expect(&last).parse().unwrap();
    println!("{kills} kills, {counted} words");
    assert!(counted > 1_000, "nothing was tried");
    host.stop();
}
