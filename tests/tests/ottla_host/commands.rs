//! Commands on its standard input.

use std::{
    io::{BufRead, BufReader, Write},
    process::Stdio,
    time::Duration,
};

use ottla_contract::frames;
use ottla_tests::{client::RawClient, program::Program};
use rustix::process::Signal;

use crate::{command, commanded, create, produce_one};

#[test]
fn standard_input_says_what_becomes_of_a_broker() {
    assert_does_as_told(commanded(&["--port", "0"]));
}

/// K1, K3 and K4 of real processes.
#[test]
fn standard_input_says_what_becomes_of_a_process() {
    let dir = tempfile::tempdir().unwrap();
    assert_does_as_told(commanded(&["--port", "0", "--processes", "--data", dir.path().to_str().unwrap()]));
}

fn assert_does_as_told(mut program: Program) {
    let mut say = |line: &str, done: &str| {
        program.say(line);
        assert_eq!(program.next_line(), done);
        program.address()
    };
    let address = say("pause 1", "paused 1");
    say("resume 1", "resumed 1");
    let mut client = RawClient::connect(address).unwrap();
    create(&mut client);
    assert_eq!(produce_one(&mut client), 0);
    for (end, ended, offset) in [("kill 1", "killed 1", 1), ("stop 1", "stopped 1", 2)] {
        say(end, ended);
        assert!(client.ask(&frames::api_versions(9)).is_err());
        assert!(RawClient::connect(address).is_err());
        assert_eq!(say("start 1", "started 1"), address);
        client = RawClient::connect(address).unwrap();
        // What it had is there, in memory too.
        assert_eq!(produce_one(&mut client), offset);
    }
}

/// It is told to stop before it listens for signals, more often than not.
#[test]
fn a_process_that_has_only_just_begun_stops_too() {
    let dir = tempfile::tempdir().unwrap();
    let mut program = commanded(&["--port", "0", "--processes", "--data", dir.path().to_str().unwrap()]);
    program.say("stop 1");
    assert_eq!(program.next_line(), "stopped 1");
    for _ in 0..10 {
        program.say("start 1\nstop 1");
        let line = std::iter::repeat_with(|| program.next_line()).find(|line| line != "started 1");
        assert_eq!(line.unwrap(), "stopped 1");
    }
}

#[test]
fn a_broker_that_stands_still_answers_when_it_goes_on() {
    assert_stands_still(commanded(&["--port", "0"]));
}

#[test]
fn a_process_that_stands_still_answers_when_it_goes_on() {
    let dir = tempfile::tempdir().unwrap();
    assert_stands_still(commanded(&["--port", "0", "--processes", "--data", dir.path().to_str().unwrap()]));
}

fn assert_stands_still(mut program: Program) {
    let mut client = program.connect();
    client.ask(&frames::api_versions(1)).unwrap();
    program.say("pause 1");
    assert_eq!(program.next_line(), "paused 1");
    client.send(&frames::api_versions(2)).unwrap();
    let (answered, answer) = std::sync::mpsc::channel();
    std::thread::spawn(move || answered.send(client.receive().is_ok()));
    let silence = answer.recv_timeout(Duration::from_millis(300));
    program.say("resume 1");
    assert_eq!(program.next_line(), "resumed 1");
    assert!(silence.is_err());
    assert_eq!(answer.recv(), Ok(true));
    // One that stands still can be stopped.
    program.say("pause 1");
    program.signal(Signal::TERM);
    assert!(program.wait().success());
}

#[test]
fn a_command_that_cannot_be_done_is_one_line_on_stderr() {
    let mut program = commanded(&["--port", "0"]);
    let mut stderr = BufReader::new(program.stderr().unwrap());
    let no_command = "is none of kill, pause, resume, stop and start with a broker's number";
    let mut refuse = |line: &str, why: &str| {
        program.say(line);
        let mut said = String::new();
        stderr.read_line(&mut said).unwrap();
        assert_eq!(said, format!("ottla-host: {why}\n"));
    };
    refuse("kill 2", "there is no broker 2");
    refuse("kill 0", "there is no broker 0");
    refuse("start 1", "broker 1 runs");
    refuse("make tea", &format!("`make tea` {no_command}"));
    program.say("kill 1");
    assert_eq!(program.next_line(), "killed 1");
    let mut refuse = |line: &str| {
        program.say(line);
        let mut said = String::new();
        stderr.read_line(&mut said).unwrap();
        assert_eq!(said, "ottla-host: broker 1 does not run\n");
    };
    ["kill 1", "stop 1", "pause 1", "resume 1"].into_iter().for_each(&mut refuse);
    program.signal(Signal::TERM);
    assert!(program.wait().success());
}

#[test]
fn it_goes_on_when_nobody_listens_any_more() {
    let mut child =
        command(&["--port", "0"]).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    BufReader::new(child.stdout.take().unwrap()).read_line(&mut String::new()).unwrap();
    child.stdin.take().unwrap().write_all(b"pause 1\n\xff\nkill -2147483648\n").unwrap();
    let mut said = String::new();
    BufReader::new(child.stderr.take().unwrap()).read_line(&mut said).unwrap();
    child.kill().and_then(|()| child.wait()).unwrap();
    assert_eq!(said, "ottla-host: there is no broker -2147483648\n");
}
