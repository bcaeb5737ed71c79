//! Many syncs side by side: each mostly waits for the disk, which answers those that wait together with one flush.

use std::{
    sync::atomic::{AtomicUsize, Ordering},
    thread,
};

// On Apple's systems `fsync` leaves what was written in the drive's cache.
#[cfg(target_vendor = "apple")]
pub(super) use rustix::fs::{fcntl_fullfsync as sync_dir, fcntl_fullfsync as sync_file};
#[cfg(not(target_vendor = "apple"))]
pub(super) use rustix::fs::{fdatasync as sync_file, fsync as sync_dir};
use rustix::io::Errno;

use crate::{cpu::CpuClock, descriptors};

const THREADS_MAX: u64 = 16;
/// Fewer are not worth starting a thread.
const SYNCS_A_THREAD: u64 = 4;
/// Each thread may open what it syncs. All of them take one in so many of a process's descriptors at most.
const SHARE: u64 = 128;

#[derive(Clone, Debug)]
pub(super) struct Syncs {
    /// Where threads that help are counted.
    pub(super) cpu_clock: CpuClock,
}

impl Syncs {
    /// Calls `sync` for each, in any order, and fails if one did.
    pub(super) fn all<T: Sync>(&self, of: &[T], sync: impl Fn(&T) -> Result<(), Errno> + Sync) -> Result<(), Errno> {
        let threads = (of.len() as u64 / SYNCS_A_THREAD).min(THREADS_MAX);
        if threads < 2 {
            return of.iter().try_for_each(sync);
        }
        let next = AtomicUsize::new(0);
        let work = || std::iter::from_fn(|| of.get(next.fetch_add(1, Ordering::Relaxed))).try_for_each(&sync);
        let help = || {
            let done = work();
            self.cpu_clock.clone().count_this_thread();
            done
        };
        thread::scope(|scope| {
            // A thread that cannot be had leaves its share to the others.
            let start = |_| thread::Builder::new().spawn_scoped(scope, help).ok();
            let others = Vec::from_iter((1..threads.min(descriptors::limit() / SHARE)).map_while(start));
            others.into_iter().map(|other| other.join().unwrap_or(Err(Errno::IO))).fold(work(), Result::and)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_is_synced_once() {
        for count in [0, 1, 7, 8, 500] {
            let calls = Vec::from_iter((0..count).map(|_| AtomicUsize::new(0)));
            let sync = |calls: &AtomicUsize| {
                calls.fetch_add(1, Ordering::Relaxed);
                Ok(())
            };
            assert_eq!(Syncs { cpu_clock: CpuClock::default() }.all(&calls, sync), Ok(()));
            assert!(calls.into_iter().all(|calls| calls.into_inner() == 1));
        }
    }

    #[test]
    fn a_failure_is_told_whichever_thread_meets_it() {
        let caller = thread::current().id();
        for is_the_callers in [true, false] {
            let (begun, both) = (AtomicUsize::new(0), std::sync::Barrier::new(2));
            let sync = |(): &()| {
                if begun.fetch_add(1, Ordering::Relaxed) < 2 {
                    both.wait();
                }
                if (thread::current().id() == caller) == is_the_callers { Err(Errno::NOSPC) } else { Ok(()) }
            };
            let for_two = [(); 2 * SYNCS_A_THREAD as usize];
            assert_eq!(Syncs { cpu_clock: CpuClock::default() }.all(&for_two, sync), Err(Errno::NOSPC));
        }
    }
}
