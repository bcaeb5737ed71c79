//! The program `ottla-host`, from outside.

use std::{
    io::{BufRead, BufReader, Read, Write},
    path::Path,
    process::{Command, Stdio},
    sync::{
        Arc,
        atomic::{AtomicUsize, Ordering},
    },
    time::{Duration, Instant},
};

use ottla_contract::frames::{self, BatchReader, FetchFrom};
use ottla_core::rng::Rng;
use ottla_tests::{
    client::{RawClient, now},
    program::Program,
};
use rustix::process::Signal;

const HOST: &str = env!("CARGO_BIN_EXE_ottla-host");

fn command(arguments: &[&str]) -> Command {
    let mut command = Command::new(HOST);
    command.args(arguments).stdin(Stdio::null());
    command
}

fn create(client: &mut RawClient) {
    let request = frames::create_topic(1, "topic", 1, &[]);
    assert_eq!(frames::created(client.ask(&request).unwrap()), 0);
}

/// Produces records that carry their own offsets until the broker is gone, counting those acknowledged.
fn produce_until_gone(client: &mut RawClient, acknowledged: &AtomicUsize) {
    loop {
        let offset = acknowledged.load(Ordering::SeqCst);
        let records = frames::batch(now(), &[value_at(offset).as_bytes()]);
        let Ok(answer) = client.ask(&frames::produce(2, -1, "topic", 0, &records)) else { return };
        let produced = frames::produced(answer);
        assert_eq!((produced.error, produced.base_offset), (0, offset as i64));
        acknowledged.store(offset + 1, Ordering::SeqCst);
    }
}

fn value_at(offset: usize) -> String {
    format!("record {offset}{}", ".".repeat(offset * 7919 % 3000))
}

/// Reads all records, each of which must be at the offset it names, and says how many.
fn read_all(client: &mut RawClient) -> usize {
    let mut next = 0;
    loop {
        let offset = next as i64;
        let from = FetchFrom { topic: "topic", partition: 0, offset, wait: 0, bytes_min: 1, bytes_max: 1 << 20 };
        let fetched = frames::fetched(client.ask(&frames::fetch(3, from)).unwrap());
        assert_eq!(fetched.error, 0);
        let before = next;
        let mut batches = BatchReader::new(fetched.records);
        while let Some(records) = batches.next_batch() {
            for (offset, value) in records {
                assert_eq!((offset as usize, &value[..]), (next, value_at(next).as_bytes()));
                next += 1;
            }
        }
        if next == before {
            return next;
        }
    }
}

/// K3.
#[test]
fn a_signal_is_a_clean_shutdown() {
    let dir = tempfile::tempdir().unwrap();
    let acknowledged = AtomicUsize::new(0);
    for (round, signal) in [Signal::INT, Signal::TERM].into_iter().enumerate() {
        let program = Program::on_files(HOST, dir.path());
        let mut client = program.connect();
        if round == 0 {
            create(&mut client);
        }
        assert_eq!(read_all(&mut client), round);
        let records = frames::batch(now(), &[value_at(round).as_bytes()]);
        let produced = frames::produced(client.ask(&frames::produce(2, 1, "topic", 0, &records)).unwrap());
        assert_eq!((produced.error, produced.base_offset), (0, round as i64));
        acknowledged.fetch_add(1, Ordering::SeqCst);
        program.signal(signal);
        assert!(program.wait().success());
    }
}

/// K1.
#[test]
fn a_kill_at_any_moment_keeps_what_was_acknowledged() {
    let dir = tempfile::tempdir().unwrap();
    let mut rng = Rng::new(41);
    let acknowledged = Arc::new(AtomicUsize::new(0));
    for round in 0..8 {
        let program = Program::on_files(HOST, dir.path());
        let mut client = program.connect();
        if round == 0 {
            create(&mut client);
        }
        let kept = read_all(&mut client);
        let expected = acknowledged.load(Ordering::SeqCst);
        assert!(kept >= expected, "{kept} of {expected} acknowledged records are there");
        // One more may have been written and not acknowledged.
        assert!(kept <= expected + 1, "{kept} records of {expected}");
        acknowledged.store(kept, Ordering::SeqCst);
        let count = acknowledged.clone();
        let producing = std::thread::spawn(move || produce_until_gone(&mut client, &count));
        std::thread::sleep(Duration::from_millis(30 + rng.below(120)));
        program.signal(Signal::KILL);
        program.wait();
        producing.join().unwrap();
    }
    assert!(acknowledged.load(Ordering::SeqCst) > 8, "nothing was produced");
}

#[test]
fn what_cannot_be_had_is_one_line_and_exit_code_2() {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("file");
    std::fs::write(&file, "no directory").unwrap();
    let locked = dir.path().join("locked");
    let running = Program::on_files(HOST, &locked);
    let port = running.address().port().to_string();
    let cases: &[(&[&str], &str)] = &[
        (&["--port", &port], "is in use"),
        (&["--port", "0", "--config", "no.such.config=1"], "unknown config `no.such.config`"),
        (&["--port", "0", "--config", "num.io.threads=many"], "num.io.threads: Not a number of type INT"),
        (&["--port", "0", "--config", "num.io.threads"], "not of the form NAME=VALUE"),
        (&["--port", "0", "--data", file.to_str().unwrap()], "cannot use"),
        (&["--port", "0", "--data", "/proc/no/such"], "cannot use /proc/no/such"),
        (&["--port", "0", "--data", locked.to_str().unwrap()], "another host has it open"),
        (&["--port", "0", "--brokers", "3", "--voters", "4"], "at least one votes and at most all do"),
        (&["--port", "0", "--brokers", "0"], "at least one broker"),
        (&["--port", "0", "--controllers", "1", "--voters", "1"], "controllers vote, all of them and nobody else"),
        (&["--port", "0", "--storage", "files"], "needs --data"),
        (&["--port", "0", "--processes"], "--processes needs --data"),
        (&["--port", "0", "--processes", "--data", locked.to_str().unwrap()], "another host has it open"),
    ];
    cases.iter().for_each(|(arguments, expected)| assert_refused(arguments, expected));
}

fn assert_refused(arguments: &[&str], expected: &str) {
    let output = command(arguments).output().unwrap();
    let said = String::from_utf8(output.stderr).unwrap();
    assert_eq!(output.status.code(), Some(2), "{arguments:?}: {said}");
    assert!(said.contains(expected) && said.lines().count() == 1, "{arguments:?} said `{said}`");
    assert!(output.stdout.is_empty());
}

/// Other voters would know of no topic, and the brokers would remove their logs.
#[test]
fn a_data_directory_is_for_the_quorum_that_it_was_made_with() {
    let (several, one) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let on = |dir: &Path, arguments: &str| format!("--port 0 --data {} {arguments}", dir.display());
    let start = |line: String| Program::start(HOST, &line.split(' ').collect::<Vec<_>>());
    let refuse = |line: String, why: &str| assert_refused(&line.split(' ').collect::<Vec<_>>(), why);
    let program = start(on(several.path(), "--brokers 2 --voters 2"));
    refuse(on(several.path(), "--brokers 2 --voters 2"), "another host has it open");
    program.stop();
    refuse(on(several.path(), "--brokers 2 --controllers 1"), "made with `--voters 2`, not with `--brokers 2 --c");
    refuse(on(several.path(), "--brokers 3"), "made with `--voters 2`, not with `--voters 3`");
    refuse(on(several.path(), "--brokers 1"), "made with `--voters 2`, not for one broker on its own");
    // It may grow, and any log dir says which cluster it is.
    std::fs::rename(several.path().join("broker-1"), one.path().join("aside")).unwrap();
    let id = |dir: &Path| std::fs::read_to_string(dir.join("meta.properties")).unwrap();
    let id = |dir: &Path| id(dir).lines().find(|line| line.starts_with("cluster.id")).unwrap().to_owned();
    start(on(several.path(), "--brokers 3 --voters 2")).stop();
    assert_eq!(id(&several.path().join("broker-3")), id(&one.path().join("aside")));
    // One is gone, and one has begun anew and fetched nothing yet.
    std::fs::create_dir(several.path().join("broker-3/orders-0")).unwrap();
    for lost in ["broker-1", "broker-2/__cluster_metadata-0"] {
        std::fs::remove_dir_all(several.path().join(lost)).unwrap();
    }
    refuse(on(several.path(), "--brokers 3 --voters 2"), "are lost or damaged (1, 2)");

    let one = one.path().join("alone");
    start(on(&one, "--brokers 1")).stop();
    refuse(on(&one, "--brokers 3"), "made for one broker");
    std::os::unix::fs::symlink(several.path(), one.join("moved-0")).unwrap();
    refuse(on(&one, "--brokers 1"), "moved-0 is a symbolic link");
}

#[test]
fn the_only_voter_is_not_started_again_without_its_log_dir() {
    let dir = tempfile::tempdir().unwrap();
    let mut host = Command::new(HOST);
    host.args(["--port", "0", "--brokers", "2", "--voters", "1", "--data"]).arg(dir.path());
    let mut program = Program::spawn_commanded(host.stdin(Stdio::piped()).stderr(Stdio::piped()));
    program.say("kill 1");
    assert_eq!(program.next_line(), "killed 1");
    std::fs::rename(dir.path().join("broker-1"), dir.path().join("broker-1.old")).unwrap();
    program.say("start 1");
    let said = BufReader::new(program.stderr().unwrap()).lines().next().unwrap().unwrap();
    assert!(said.contains("are lost or damaged (1)"), "{said}");
    assert!(!dir.path().join("broker-1").exists());
}

#[test]
fn connections_leave_descriptors_for_the_log_dir() {
    let dir = tempfile::tempdir().unwrap();
    let mut shell = Command::new("sh");
    shell.args(["-c", "ulimit -n 64; exec \"$@\"", "sh", HOST, "--port", "0"]);
    let program = Program::spawn(shell.args(["--config", "log.flush.interval.messages=1", "--data"]).arg(dir.path()));
    let mut client = program.connect();
    let mut idle: Vec<_> = (0..64).map(|_| std::net::TcpStream::connect(program.address()).unwrap()).collect();
    let last = idle.last_mut().unwrap();
    last.set_read_timeout(Some(Duration::from_secs(30))).unwrap();
    assert_eq!(last.read(&mut [0]).unwrap(), 0, "one too many is closed");
    create(&mut client);
    assert_eq!(produce_one(&mut client), 0);
}

#[test]
fn a_full_disk_is_named_to_whoever_runs_it() {
    let dir = tempfile::tempdir().unwrap();
    let mut shell = Command::new("sh");
    shell.args(["-c", "ulimit -f 4096; exec \"$@\"", "sh", HOST, "--port", "0", "--data"]);
    let mut program = Program::spawn(shell.arg(dir.path()).stderr(Stdio::piped()));
    let mut client = program.connect();
    create(&mut client);
    let request = frames::produce(2, -1, "topic", 0, &frames::batch(now(), &[&vec![7; 500_000]]));
    let mut errors = (0..20).map(|_| frames::produced(client.ask(&request).unwrap()).error);
    assert_eq!(errors.find(|error| *error != 0), Some(56), "KAFKA_STORAGE_ERROR");
    let stderr = program.stderr().unwrap();
    drop(program);
    let said = std::io::read_to_string(stderr).unwrap();
    assert!(said.starts_with(&format!("the log dir {} is full", dir.path().display())), "{said}");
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

/// A host that takes commands.
fn commanded(arguments: &[&str]) -> Program {
    Program::spawn_commanded(Command::new(HOST).args(arguments).stdin(Stdio::piped()).stderr(Stdio::piped()))
}

/// Gives its offset.
fn produce_one(client: &mut RawClient) -> i64 {
    let records = frames::batch(now(), &[b"value"]);
    frames::produced(client.ask(&frames::produce(2, -1, "topic", 0, &records)).unwrap()).base_offset
}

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

#[test]
fn a_broker_that_stands_still_answers_when_it_goes_on() {
    assert_stands_still(commanded(&["--port", "0"]));
}

#[test]
fn a_process_that_stands_still_answers_when_it_goes_on() {
    let dir = tempfile::tempdir().unwrap();
    assert_stands_still(commanded(&["--port", "0", "--processes", "--data", dir.path().to_str().unwrap()]));
}

/// `process.roles`: those that vote keep no partitions.
#[test]
fn controllers_need_not_be_brokers() {
    let mut program = commanded(&["--port", "0", "--brokers", "2", "--controllers", "3"]);
    assert_eq!(program.addresses().len(), 2);
    create(&mut program.connect());
    for id in 4..=5 {
        program.say(&format!("stop {id}"));
        assert_eq!(program.next_line(), format!("stopped {id}"));
        program.say(&format!("start {id}"));
        assert_eq!(program.next_line(), format!("started {id}"));
    }
    program.signal(Signal::TERM);
    assert!(program.wait().success());
}

#[test]
fn clients_are_told_the_addresses_that_are_advertised() {
    let advertised = "advertised.listeners=PLAINTEXT://proxy:7001";
    for (brokers, ports) in [("1", &[7001_i32][..]), ("2", &[7001, 7002])] {
        let program = commanded(&["--port", "0", "--brokers", brokers, "--config", advertised]);
        let mut client = program.connect();
        for port in ports {
            let address = [&b"\0\x05proxy"[..], &port.to_be_bytes()].concat();
            // A broker serves a moment before it has heard that the other does.
            let is_told = (0..1_000).any(|_| {
                std::thread::sleep(Duration::from_millis(10));
                let answer = client.ask(&frames::metadata(1, "topic", false)).unwrap();
                answer.windows(address.len()).any(|bytes| bytes == address)
            });
            assert!(is_told, "{port} of {brokers}");
        }
        program.stop();
    }
}

/// However the host ends, and whether or not its processes could hear of it.
#[test]
fn no_process_outlives_the_host() {
    let dir = tempfile::tempdir().unwrap();
    let data = dir.path().to_str().unwrap();
    let arguments = ["--port", "0", "--brokers", "3", "--processes", "--data", data];
    for signal in [Signal::TERM, Signal::INT, Signal::KILL] {
        let mut program = commanded(&arguments);
        program.say("pause 2");
        assert_eq!(program.next_line(), "paused 2");
        let addresses = program.addresses().to_vec();
        let begun = Instant::now();
        program.signal(signal);
        assert_eq!(program.wait().success(), signal != Signal::KILL);
        // Those that stop together wait for nobody to lead what they led.
        assert!(begun.elapsed() < Duration::from_secs(8), "took {:?}", begun.elapsed());
        while addresses.iter().any(|address| RawClient::connect(*address).is_ok()) {
            assert!(signal == Signal::KILL && begun.elapsed() < Duration::from_secs(20), "a broker lives on");
            std::thread::sleep(Duration::from_millis(5));
        }
    }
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
    std::thread::sleep(Duration::from_millis(200));
    (program, client)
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
fn a_second_sigterm_changes_nothing() {
    let (program, _client) = with_unread_answer();
    program.signal(Signal::TERM);
    std::thread::sleep(Duration::from_millis(100));
    program.signal(Signal::TERM);
    assert_eq!(program.wait().code(), Some(0));
}

#[test]
fn a_second_ctrl_c_aborts() {
    let (program, _client) = with_unread_answer();
    let begun = Instant::now();
    program.signal(Signal::INT);
    std::thread::sleep(Duration::from_millis(100));
    program.signal(Signal::INT);
    assert_eq!(program.wait().code(), Some(130));
    assert!(begun.elapsed() < Duration::from_millis(800), "took {:?}", begun.elapsed());
}

#[test]
fn nothing_is_said_on_stderr_by_a_quick_start() {
    let mut program = Program::spawn(command(&["--port", "0"]).stderr(Stdio::piped()));
    program.signal(Signal::TERM);
    let mut stderr = program.stderr().unwrap();
    assert!(program.wait().success());
    let mut said = String::new();
    stderr.read_to_string(&mut said).unwrap();
    assert_eq!(said, "");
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
