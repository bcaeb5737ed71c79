//! CPU time and memory, as the kernel counts them.

use std::{
    process::Child,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use rustix::{
    process::{Pid, WaitId, WaitIdOptions, waitid},
    time::{ClockId, clock_gettime},
};

/// CPU time of the calling thread so far.
pub fn this_thread() -> Duration {
    let time = clock_gettime(ClockId::ThreadCPUTime);
    Duration::new(time.tv_sec as u64, time.tv_nsec as u32)
}

/// What some threads have used together, each counting itself. A clone made for a thread counts that one's share.
#[derive(Clone, Debug, Default)]
pub struct CpuClock {
    nanos: Arc<AtomicU64>,
    counted: u64,
}

impl CpuClock {
    /// Adds what the calling thread has used since it last did so with this clone.
    pub fn count_this_thread(&mut self) {
        let used = this_thread().as_nanos() as u64;
        self.nanos.fetch_add(used.saturating_sub(self.counted), Ordering::Relaxed);
        self.counted = used;
    }

    pub fn total(&self) -> Duration {
        Duration::from_nanos(self.nanos.load(Ordering::Relaxed))
    }
}

/// CPU time of another process so far. `None`: it is gone, or there is no `/proc`.
pub fn of_process(id: u32) -> Option<Duration> {
    let stat = std::fs::read_to_string(format!("/proc/{id}/stat")).ok()?;
    // Behind its name in brackets, which may have blanks: the 12th and 13th are in ticks, of which a second has 100.
    let mut fields = stat.rsplit_once(')')?.1.split_ascii_whitespace().skip(11);
    let mut ticks = || fields.next()?.parse::<u64>().ok();
    Some(Duration::from_millis(10 * (ticks()? + ticks()?)))
}

/// All that a child has used, once it has ended. It is still to be waited for.
pub fn of_child(child: &Child) -> Duration {
    let id = WaitId::Pid(Pid::from_child(child));
    // What was counted is there until then.
    let _ = waitid(id, WaitIdOptions::EXITED | WaitIdOptions::NOWAIT);
    of_process(child.id()).unwrap_or_default()
}

/// Bytes of memory that another process has. `None`: as above.
pub fn memory_of_process(id: u32) -> Option<u64> {
    let status = std::fs::read_to_string(format!("/proc/{id}/status")).ok()?;
    let kibibytes = status.lines().find_map(|line| line.strip_circumfix("VmRSS:", "kB"))?;
    Some(kibibytes.trim().parse::<u64>().ok()? * 1024)
}
