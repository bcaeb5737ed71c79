//! The memory of this wasm instance.

use std::{cell::Cell, hint::black_box};

/// How much more than it needs is asked for at once, at most.
const AHEAD_BYTES_MAX: u64 = 16 << 20;

/// Its size, which never falls.
pub fn bytes() -> u64 {
    #[cfg(target_arch = "wasm32")]
    return core::arch::wasm32::memory_size(0) as u64 * 65_536;
    #[cfg(not(target_arch = "wasm32"))]
    return 0;
}

/// Where it has grown since the last call, lets it grow by an eighth more.
///
/// Rust's allocator asks for 64 KiB at a time, and in V8 each time is dear. Pages that nobody touches cost nothing.
///
/// Called between pieces of work, since an allocator that does it by itself takes `unsafe` and is no faster: in Node a world of
/// 200 MB ran at 45 times real time with this, at 27 with `talc` instead, and at 44 with a `talc` that grew in the same steps.
pub fn grow_ahead() {
    thread_local!(static KNOWN: Cell<u64> = const { Cell::new(0) });
    if bytes() > KNOWN.get() {
        let mut room = Vec::<u8>::new();
        // Where there is no more, whoever needs it finds out.
        let _ = room.try_reserve_exact((bytes() / 8).min(AHEAD_BYTES_MAX) as usize);
        drop(black_box(room));
        KNOWN.set(bytes());
    }
}
