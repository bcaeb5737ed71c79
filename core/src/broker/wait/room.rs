//! Room for what waiting requests keep (P3).
//!
//! The network counts their frames. But four bytes of a frame name a partition, whose row in an answer to be takes a hundred.
//!
//! Differs from Kafka: where the requests that wait for the same kind of thing keep 64 MiB, the next large one does not wait. It is
//! answered as if its time were over. The controller decides on no client's request while its answers that wait are as much.

/// Of one kind of wait. The last request may exceed it: one that could never wait would be sent again, and appended again, for ever.
const KEPT_BYTES_MAX: usize = 64 * 1024 * 1024;
/// So much any request may keep: those that keep much cannot lock it out.
const KEPT_BYTES_FREE: usize = 4 * 1024;
/// About what a topic or a partition takes in a request that waits, with what watches it.
pub(super) const ROW_BYTES: usize = 128;

/// Whether a request that keeps `bytes` may wait beside `others`, which are counted only for a large one.
pub(super) fn has_room(bytes: usize, others: impl Iterator<Item = usize>) -> bool {
    bytes <= KEPT_BYTES_FREE || !is_full(others)
}

/// Whether requests that keep so much leave no room.
pub(in crate::broker) fn is_full(kept: impl Iterator<Item = usize>) -> bool {
    kept.sum::<usize>() >= KEPT_BYTES_MAX
}

#[cfg(test)]
mod tests;
