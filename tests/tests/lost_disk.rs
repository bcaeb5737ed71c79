//! Brokers have lost their log dirs between two runs of the host (decision 37).

use std::{
    io::Read,
    path::Path,
    process::{Command, Stdio},
};

use ottla_core::{
    client::{Question, Reply},
    ids::BrokerId,
};
use ottla_tests::{asker::Asker, program::Program};

const HOST: &str = env!("CARGO_BIN_EXE_ottla-host");

fn start(data: &Path, replicas: u8) -> Program {
    let mut host = Command::new(HOST);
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

/// Or a broker that has crashed could be left as the last in sync, and lead with what it has lost.
#[test]
fn no_later_controller_fences_its_new_run() {
    let (dir, mut host) = (tempfile::tempdir().unwrap(), Command::new(HOST));
    host.args(["--port", "0", "--brokers", "4", "--voters", "3", "--config", "default.replication.factor=1", "--data"]);
    Program::spawn(host.arg(dir.path())).stop();
    std::fs::remove_dir_all(dir.path().join("broker-4")).unwrap();
    let mut program = Program::spawn_commanded(host.stdin(Stdio::piped()));
    Asker::new(program.address()).create("t", 4);
    for voter in 1..=3 {
        program.say(&format!("kill {voter}\nstart {voter}"));
        assert_eq!([program.next_line(), program.next_line()], [format!("killed {voter}"), format!("started {voter}")]);
    }
    let asked = Asker::new(program.addresses()[2]).ask(Question::Metadata { topics: None, create: false });
    let Ok(Reply::Metadata(told)) = asked else { panic!("{asked:?}") };
    let own = told.topics[0].partitions.iter().find(|partition| partition.replicas == [BrokerId(4)]);
    assert_eq!(own.map(|partition| partition.leader_epoch), Some(0));
}

#[test]
fn two_of_four_voters_are_too_many() {
    let (dir, mut host) = (tempfile::tempdir().unwrap(), Command::new(HOST));
    host.args(["--port", "0", "--brokers", "4", "--voters", "4", "--data"]).arg(dir.path());
    Program::spawn(&mut host).stop();
    ["broker-1", "broker-2"].iter().for_each(|lost| std::fs::remove_dir_all(dir.path().join(lost)).unwrap());
    let mut child = host.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    // Until it has ended, or says that it is ready.
    _ = child.stdout.take().unwrap().read(&mut [0]).unwrap();
    child.kill().unwrap();
    let said = String::from_utf8(child.wait_with_output().unwrap().stderr).unwrap();
    assert!(said.contains("are lost or damaged (1, 2)"), "{said}");
}
