//! Its clients: where they are sent, how many there may be, and those that misbehave.

use std::{
    io::Read,
    process::{Command, Stdio},
    time::Duration,
};

use ottla_contract::frames;
use ottla_tests::{insist::insist_on, program::Program};

use crate::{ALL, HOST, command, commanded, create, produce_one, with_unread_answer};

#[test]
fn clients_are_told_the_addresses_that_are_advertised() {
    let advertised = "advertised.listeners=PLAINTEXT://proxy:7001";
    for (brokers, ports) in [("1", &[7001_i32][..]), ("2", &[7001, 7002])] {
        let program = commanded(&["--port", "0", "--brokers", brokers, "--config", advertised]);
        let mut client = program.connect();
        for port in ports {
            let address = [&b"\0\x05proxy"[..], &port.to_be_bytes()].concat();
            // A broker serves a moment before it has heard that the other does.
            let ask = || client.ask(&frames::metadata(1, "topic", false)).unwrap();
            insist_on(&format!("{port} is told"), ask, |answer| {
                answer.windows(address.len()).any(|bytes| bytes == address)
            });
        }
        program.stop();
    }
}

#[test]
fn connections_leave_descriptors_for_the_log_dir() {
    let dir = tempfile::tempdir().unwrap();
    let mut shell = Command::new("sh");
    shell.args(["-c", "ulimit -n 64; exec \"$@\"", "sh", HOST, "--port", "0"]);
    shell.args(["--config", "log.flush.interval.messages=1", "--data"]).arg(dir.path());
    let mut program = Program::spawn(shell.stderr(Stdio::piped()));
    let mut client = program.connect();
    let mut idle: Vec<_> = (0..64).map(|_| std::net::TcpStream::connect(program.address()).unwrap()).collect();
    let last = idle.last_mut().unwrap();
    last.set_read_timeout(Some(Duration::from_secs(30))).unwrap();
    assert_eq!(last.read(&mut [0]).unwrap(), 0, "one too many is closed");
    create(&mut client);
    assert_eq!(produce_one(&mut client), 0);
    let stderr = program.stderr().unwrap();
    program.stop();
    let said = std::io::read_to_string(stderr).unwrap();
    assert!(said.contains("ulimit -n") && said.lines().count() == 1, "{said}");
}

#[test]
fn answers_that_nobody_reads_are_bounded_for_all_connections_together() {
    let (program, mut modest) = with_unread_answer();
    // They share their records, and so may be 8 GiB.
    let mut greedy: Vec<_> = (0..128).map(|_| program.connect()).collect();
    for client in &mut greedy {
        client.send(&frames::fetch(3, ALL).repeat(10)).unwrap();
    }
    assert!(greedy.iter_mut().any(|client| (0..10).any(|_| client.receive().is_err())));
    assert_eq!(frames::fetched(modest.receive().unwrap()).error, 0);
}

#[test]
fn a_hundred_readers_of_the_same_records_all_get_them() {
    let (program, _) = with_unread_answer();
    let mut readers: Vec<_> = (0..100).map(|_| program.connect()).collect();
    readers.iter_mut().for_each(|client| client.send(&frames::fetch(3, ALL)).unwrap());
    // The newest would be given up last.
    assert!(readers.iter_mut().rev().step_by(11).all(|client| client.receive().is_ok()));
}

#[test]
fn a_client_that_speaks_tls_is_told_of_on_stderr() {
    let mut program = Program::spawn(command(&["--port", "0"]).stderr(Stdio::piped()));
    let client_hello = [0x16, 3, 1, 2, 0, 1];
    assert!(program.connect().ask(&client_hello).is_err());
    let stderr = program.stderr().unwrap();
    program.stop();
    let said = std::io::read_to_string(stderr).unwrap();
    assert!(said.starts_with("broker 1 closed a connection: ") && said.contains("TLS"), "{said}");
    assert_eq!(said.lines().count(), 1, "{said}");
}
