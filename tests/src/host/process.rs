//! A broker in a process of its own, which the host starts, hears of and ends.
//!
//! ```text
//! host ── command line (`BrokerArguments`) · standard input, whose end is the host's ──▶ broker
//! host ◀── standard output, a line each (`Said`) · exit code ── broker
//! ```
//! It leads a process group of its own: a terminal's Ctrl-C is the host's alone to hear, and a process that stands still is
//! hung up by the kernel when the host is gone.

mod arguments;
mod said;

use std::{
    io::{self, BufRead, BufReader},
    os::unix::process::{CommandExt, ExitStatusExt},
    path::Path,
    process::{Child, ChildStdin, ChildStdout, Command, Stdio},
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

use ottla_core::ids::BrokerId;
use rustix::process::{Pid, Signal, WaitId, WaitIdOptions, kill_process, waitid};

pub use self::{
    arguments::{BrokerArguments, config},
    said::Said,
};
use super::{OnTold, Options, Panicked, Stop, Told};

/// Killed where it is dropped.
pub(super) struct Process {
    child: SharedChild,
    /// Open for as long as somebody wants the broker.
    _leash: ChildStdin,
}

/// Whoever holds the lock may signal the process: it was not waited for, so its number is no other's.
#[derive(Clone)]
struct SharedChild(Arc<Mutex<Child>>);

impl Process {
    /// `program` understands `BrokerArguments`. `life`: which process of the broker it is.
    pub fn start(program: &Path, options: &Options, life: u32, on_told: OnTold) -> io::Result<Self> {
        let mut command = Command::new(program);
        command.args(BrokerArguments::write(options)).process_group(0);
        let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?;
        let (leash, stdout) = child.stdin.take().zip(child.stdout.take()).expect("both are piped");
        let child = SharedChild(Arc::new(Mutex::new(child)));
        let (id, heard) = (options.id, child.clone());
        std::thread::Builder::new()
            .name(format!("ottla-process-{id}"))
            .spawn(move || hear((id, life), stdout, &heard, &on_told))?;
        Ok(Self { child, _leash: leash })
    }

    /// Returns when it stands still.
    pub fn pause(&self) {
        self.child.signal(Signal::STOP);
        let pid = Pid::from_child(&self.child.lock());
        let seen = WaitIdOptions::STOPPED | WaitIdOptions::EXITED | WaitIdOptions::NOWAIT;
        // An error: it has ended.
        let _ = waitid(WaitId::Pid(pid), seen);
    }

    pub fn resume(&self) {
        self.child.signal(Signal::CONT);
    }

    pub fn stop(self, what: Stop) -> Result<(), Panicked> {
        let signal = match what {
            Stop::OfOne => Signal::TERM,
            Stop::OfAll => Signal::INT,
        };
        self.child.signal(signal);
        let status = self.child.lock().wait();
        // One that does not listen for signals yet dies of them, and has opened nothing.
        let has_stopped = status.is_ok_and(|status| status.success() || status.signal() == Some(signal.as_raw()));
        has_stopped.ok_or(Panicked)
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        let mut child = self.child.lock();
        let _ = child.kill();
        let _ = child.wait();
    }
}

impl SharedChild {
    fn lock(&self) -> MutexGuard<'_, Child> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn signal(&self, signal: Signal) {
        let mut child = self.lock();
        if matches!(child.try_wait(), Ok(None)) {
            let _ = kill_process(Pid::from_child(&child), signal);
        }
    }
}

/// Passes on what it says until it ends, and how it did.
fn hear((id, life): (BrokerId, u32), stdout: ChildStdout, child: &SharedChild, on_told: &OnTold) {
    for line in BufReader::new(stdout).lines().map_while(Result::ok) {
        match line.parse() {
            Ok(Said::Recovering(done, total)) => on_told(Told::Recovering(done, total)),
            Ok(Said::Ready) => on_told(Told::Ready(id)),
            Ok(Said::Refused(why)) => on_told(Told::CannotStart(id, why)),
            Err(said::NothingSaid) => {}
        }
    }
    let status = child.lock().wait();
    on_told(match status {
        Ok(status) if status.signal().is_some() => Told::Killed(id, life),
        Ok(status) if status.success() => Told::Terminated(id, life),
        _ => Told::Ended(id, life),
    });
}
