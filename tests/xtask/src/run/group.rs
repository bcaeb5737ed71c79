//! Programs that are ended together with all they have started: when they hang, when they are done, on Ctrl-C.

use std::{
    collections::BTreeSet,
    fs::File,
    io,
    process::{Child, Command, ExitStatus, Stdio},
    sync::{Mutex, MutexGuard},
    thread,
    time::{Duration, Instant},
};

/// A program that says nothing for so long hangs. One that still says something may take as long as its machine needs.
const PATIENCE: Duration = Duration::from_secs(20 * 60);
/// How often a running program is asked whether it has ended.
const GLANCE: Duration = Duration::from_millis(50);
/// How long those told to end have before they are killed.
const GRACE: Duration = Duration::from_secs(3);
/// As shells count an end by Ctrl-C (128 + SIGINT).
const INTERRUPTED: i32 = 130;

/// The groups that run, by the process id of their first member.
static RUNNING: Mutex<BTreeSet<u32>> = Mutex::new(BTreeSet::new());

fn running() -> MutexGuard<'static, BTreeSet<u32>> {
    RUNNING.lock().expect("nothing panics under this lock")
}

/// How a group ended.
#[derive(Debug)]
pub enum End {
    Exited(ExitStatus),
    /// It hung, and was killed.
    Silent,
}

/// From here on Ctrl-C ends every group before it ends us: groups of their own do not hear it.
pub fn end_all_on_interrupt() {
    let handler = || {
        // Held to the end: whoever sees its program end would start the next one, which would outlive us.
        let groups = running();
        for group in groups.iter() {
            signal(*group, Signal::Terminate);
        }
        if !groups.is_empty() {
            thread::sleep(GRACE);
        }
        for group in groups.iter() {
            signal(*group, Signal::Kill);
        }
        std::process::exit(INTERRUPTED);
    };
    if let Err(why) = ctrlc::set_handler(handler) {
        eprintln!("Ctrl-C will not end what was started: {why}");
    }
}

/// Runs a program to its end. Both its outputs go into `log`.
pub fn run(command: &mut Command, log: &File) -> io::Result<End> {
    run_within(command, log, PATIENCE)
}

fn run_within(command: &mut Command, log: &File, patience: Duration) -> io::Result<End> {
    command.stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log.try_clone()?);
    of_its_own(command);
    let mut groups = running();
    let mut child = command.spawn()?;
    let group = child.id();
    groups.insert(group);
    drop(groups);
    let end = wait(&mut child, log, patience);
    // The first has ended, or is to be; nothing it started may outlive it and disturb the next.
    signal(group, Signal::Kill);
    running().remove(&group);
    end
}

fn wait(child: &mut Child, log: &File, patience: Duration) -> io::Result<End> {
    let (mut said, mut at) = (0, Instant::now());
    while at.elapsed() < patience {
        let length = log.metadata()?.len();
        if length != said {
            (said, at) = (length, Instant::now());
        }
        if let Some(status) = child.try_wait()? {
            return Ok(End::Exited(status));
        }
        thread::sleep(GLANCE);
    }
    // Asked first: a browser is in a group of its own, and is ended by who started it.
    signal(child.id(), Signal::Terminate);
    thread::sleep(GRACE);
    signal(child.id(), Signal::Kill);
    child.wait()?;
    Ok(End::Silent)
}

#[derive(Clone, Copy, Debug)]
enum Signal {
    Terminate,
    Kill,
}

#[cfg(unix)]
fn of_its_own(command: &mut Command) {
    std::os::unix::process::CommandExt::process_group(command, 0);
}

/// To every member. That there is none left is no error.
#[cfg(unix)]
fn signal(group: u32, signal: Signal) {
    use rustix::process::{Pid, Signal as Unix, kill_process_group};
    let Some(group) = i32::try_from(group).ok().and_then(Pid::from_raw) else { return };
    let _ = kill_process_group(
        group,
        match signal {
            Signal::Terminate => Unix::TERM,
            Signal::Kill => Unix::KILL,
        },
    );
}

#[cfg(not(unix))]
fn of_its_own(_: &mut Command) {}

#[cfg(not(unix))]
fn signal(group: u32, _: Signal) {
    let group = group.to_string();
    let _ = Command::new("taskkill")
        .args(["/T", "/F", "/PID", &group])
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .status();
}

#[cfg(all(test, unix))]
mod tests {
    use std::assert_matches;

    use super::*;

    fn log() -> File {
        tempfile::tempfile().unwrap()
    }

    #[test]
    fn a_hanging_program_is_ended_with_its_children() {
        let dir = tempfile::tempdir().unwrap();
        // The grandchild does not hear when it is asked to end, and would say that it has outlived its group.
        let script = "(trap '' TERM; for _ in $(seq 600); do sleep 0.1; test -e over && touch alive; done) & sleep 60";
        let start = Instant::now();
        let mut hanging = Command::new("sh");
        let end =
            run_within(hanging.args(["-c", script]).current_dir(&dir), &log(), Duration::from_millis(200)).unwrap();
        assert_matches!(end, End::Silent);
        assert!(start.elapsed() < Duration::from_secs(20));
        File::create(dir.path().join("over")).unwrap();
        thread::sleep(Duration::from_secs(1));
        assert!(!dir.path().join("alive").exists());
    }

    #[test]
    fn a_program_that_says_something_may_take_its_time() {
        let script = "for _ in 1 2 3 4 5 6 7 8 9 10 11 12; do sleep 0.2; echo here; done";
        let end = run_within(Command::new("sh").args(["-c", script]), &log(), Duration::from_secs(2)).unwrap();
        assert_matches!(end, End::Exited(status) if status.success());
    }

    /// In a process of its own, which is this test once more.
    #[test]
    fn nothing_is_started_after_an_interrupt() {
        const STARTED: &str = "OTTLA_STARTED";
        if let Some(started) = std::env::var_os(STARTED) {
            end_all_on_interrupt();
            run(Command::new("sh").args(["-c", "kill -INT $PPID; sleep 60"]), &log()).unwrap();
            run(Command::new("touch").arg(started), &log()).unwrap();
            return;
        }
        let dir = tempfile::tempdir().unwrap();
        let started = dir.path().join("started");
        let mut again = Command::new(std::env::current_exe().unwrap());
        let ended = again.arg("nothing_is_started_after_an_interrupt").env(STARTED, &started).output().unwrap();
        assert_eq!((ended.status.code(), started.exists()), (Some(INTERRUPTED), false));
    }

    #[test]
    fn an_ended_program_gives_its_status() {
        let end = run(Command::new("sh").args(["-c", "exit 3"]), &log()).unwrap();
        assert_matches!(end, End::Exited(status) if status.code() == Some(3));
    }
}
