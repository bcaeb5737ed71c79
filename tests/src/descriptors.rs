//! File descriptors, which connections and log dirs draw on together. A log dir that gets none cannot be synced, and goes offline.

use rustix::{
    fd::AsRawFd,
    process::{Resource, Rlimit, getrlimit, setrlimit},
};

/// What macOS gives where it says that there is no limit (`OPEN_MAX`).
const UNLIMITED: u64 = 10_240;

/// How many this process may have.
pub fn limit() -> u64 {
    getrlimit(Resource::Nofile).current.unwrap_or(u64::MAX)
}

/// Takes all that the system allows, as the JVM does: shells begin with 256 or 1,024.
pub fn raise_limit() {
    let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
    let current = current.map(|current| current.max(maximum.unwrap_or(UNLIMITED)));
    // With fewer there is room for fewer connections.
    let _ = setrlimit(Resource::Nofile, Rlimit { current, maximum });
}

/// Whether a descriptor that was just given is of the last quarter, which is for files. The lowest that is free is given.
pub fn is_needed_for_files(given: &impl AsRawFd) -> bool {
    given.as_raw_fd() as u64 >= limit() / 4 * 3
}

/// Whether one that was just given is of the first half, which files may keep: a quarter is left for connections.
pub fn is_to_spare(given: &impl AsRawFd) -> bool {
    (given.as_raw_fd() as u64) < limit() / 2
}
