//! The program `ottla-host`, from outside.

mod commands;
mod connections;
mod signals;
mod start;

use std::process::{Command, Stdio};

use ottla_contract::frames::{self, FetchFrom};
use ottla_tests::{
    client::{RawClient, now},
    program::Program,
};

const HOST: &str = env!("CARGO_BIN_EXE_ottla-host");

fn command(arguments: &[&str]) -> Command {
    let mut command = Command::new(HOST);
    command.args(arguments).stdin(Stdio::null());
    command
}

/// A host that takes commands.
fn commanded(arguments: &[&str]) -> Program {
    Program::spawn_commanded(Command::new(HOST).args(arguments).stdin(Stdio::piped()).stderr(Stdio::piped()))
}

fn create(client: &mut RawClient) {
    let request = frames::create_topic(1, "topic", 1, &[]);
    assert_eq!(frames::created(client.ask(&request).unwrap()), 0);
}

/// Gives its offset.
fn produce_one(client: &mut RawClient) -> i64 {
    let records = frames::batch(now(), &[b"value"]);
    frames::produced(client.ask(&frames::produce(2, -1, "topic", 0, &records)).unwrap()).base_offset
}

/// 22 MB, of a host `with_unread_answer`.
const ALL: FetchFrom =
    FetchFrom { topic: "topic", partition: 0, offset: 0, wait: 0, bytes_min: 1, bytes_max: 50 << 20 };

/// A stop waits a while for the last answers to go out, which a peer that reads nothing holds up.
fn with_unread_answer() -> (Program, RawClient) {
    let program = Program::start(HOST, &["--port", "0"]);
    let mut client = program.connect();
    create(&mut client);
    let records = frames::batch(now(), &[&vec![7; 900_000]]);
    for _ in 0..24 {
        assert_eq!(frames::produced(client.ask(&frames::produce(2, 1, "topic", 0, &records)).unwrap()).error, 0);
    }
    client.send(&frames::fetch(3, ALL)).unwrap();
    client.peek().unwrap();
    (program, client)
}
