//! What it starts with, what it refuses, and what it says of its disk.

use std::{
    io::{BufRead, BufReader, Read},
    path::Path,
    process::{Command, Stdio},
};

use ottla_contract::frames;
use ottla_tests::{client::now, program::Program};
use rustix::process::Signal;

use crate::{HOST, command, commanded, create};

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
fn a_broker_that_has_partitions_is_not_left_out_without_a_word() {
    let dir = tempfile::tempdir().unwrap();
    let said = |brokers| {
        let data = dir.path().to_str().unwrap();
        let mut program = commanded(&["--port", "0", "--voters", "1", "--brokers", brokers, "--data", data]);
        let stderr = program.stderr().unwrap();
        program.stop();
        std::io::read_to_string(stderr).unwrap()
    };
    assert_eq!(said("3"), "");
    std::fs::create_dir(dir.path().join("broker-3/orders-0")).unwrap();
    let said = said("1");
    assert!(said.contains("broker-3 has partitions") && said.lines().count() == 1, "{said}");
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
