//! One of three brokers has lost its log dir between two runs of the host (decision 37).

use std::{
    path::Path,
    process::{Command, Stdio},
};

use ottla_tests::{asker::Asker, program::Program};

fn start(data: &Path, replicas: u8) -> Program {
    let mut host = Command::new(env!("CARGO_BIN_EXE_ottla-host"));
    host.args(["--port", "0", "--brokers", "3", "--config", "min.insync.replicas=1", "--config"]);
    host.arg(format!("default.replication.factor={replicas}")).arg("--data").arg(data);
    Program::spawn_commanded(host.stdin(Stdio::piped()))
}

/// Who is elected and who registers last is a race, so each has its turn. `behind` gives who is stopped before the topic is made.
fn assert_kept(behind: fn(usize) -> Option<usize>) {
    let lose = |lost: usize| {
        let (dir, replicas) = (tempfile::tempdir().unwrap(), if behind(lost).is_some() { 2 } else { 3 });
        let mut program = start(dir.path(), replicas);
        if let Some(behind) = behind(lost) {
            program.say(&format!("stop {behind}"));
            assert_eq!(program.next_line(), format!("stopped {behind}"));
        }
        let mut asker = Asker::new(program.addresses()[lost - 1]);
        asker.create("t", 1);
        assert_eq!(asker.produce("kept"), Ok(Some(0)));
        program.stop();
        std::fs::remove_dir_all(dir.path().join(format!("broker-{lost}"))).unwrap();
        let program = start(dir.path(), replicas);
        assert_eq!(Asker::new(program.address()).produce("next"), Ok(Some(1)), "without the disk of {lost}");
    };
    std::thread::scope(|scope| (1..=3).for_each(|lost| _ = scope.spawn(move || lose(lost))));
}

#[test]
fn it_elects_nobody_who_is_behind() {
    assert_kept(|lost| Some(lost % 3 + 1));
}

#[test]
fn the_others_lead_what_it_had() {
    assert_kept(|_| None);
}
