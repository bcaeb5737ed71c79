//! Memory of requests that are read or in hand, and who waits for some.
//!
//! A frame is read on only once its length was set aside. Frames that are still under way leave a part to those that have come
//! whole: whoever only announces long ones cannot keep heartbeats and votes out. But for a frame of more than half of all memory, which
//! may take that part too, until it is closed for keeping others waiting. The native defaults allow none.

use std::time::Duration;

use crate::{
    ids::ConnectionId,
    sorted::{SortedMap, SortedSet},
    time::Instant,
};

/// How long a frame may wait for room before those are looked for that keep it. Heartbeats may be among them, so this is well
/// below Kafka's default of `broker.session.timeout.ms`. It is not below that of a page's brokers.
pub(super) const PATIENCE: Duration = Duration::from_secs(2);
/// One part in so many is left to whole frames.
const WHOLE_PART: u64 = 16;

#[derive(Clone, Debug)]
pub(super) struct Room {
    pub bytes_max: u64,
    /// Set aside.
    pub bytes: u64,
    /// Those whose next frame waits, and since when.
    starved: SortedMap<ConnectionId, Instant>,
    looked_at: Instant,
}

impl Room {
    pub fn new(bytes_max: u64) -> Self {
        Self { bytes_max, bytes: 0, starved: SortedMap::new(), looked_at: Instant(0) }
    }

    /// Sets `bytes` aside for a connection's next frame. False: it has to wait.
    pub fn take(&mut self, now: Instant, id: ConnectionId, bytes: u64, is_whole: bool) -> bool {
        // One that might never fit beside others is begun like a whole one, and is the last.
        let is_huge = bytes > self.bytes_max / 2;
        let fits = self.bytes + bytes <= self.bytes_max - self.bytes_max / WHOLE_PART;
        if self.bytes >= self.bytes_max || !(is_whole || is_huge || fits) {
            self.starved.entry(id).or_insert(now);
            return false;
        }
        self.starved.remove(&id);
        self.bytes += bytes;
        true
    }

    pub fn on_closed(&mut self, id: ConnectionId, bytes: u64) {
        self.starved.remove(&id);
        self.bytes -= bytes;
    }

    /// Who may try again, the one first that has waited longest.
    pub fn hopeful(&self) -> Vec<ConnectionId> {
        let starved = self.starved.iter().filter(|_| self.bytes < self.bytes_max);
        let in_order: SortedSet<(Instant, ConnectionId)> = starved.map(|(id, since)| (*since, *id)).collect();
        in_order.iter().map(|(_, id)| *id).collect()
    }

    /// When somebody will have waited too long.
    pub fn next_deadline(&self) -> Option<Instant> {
        self.starved.values().min().map(|since| self.looked_at.max(*since) + PATIENCE)
    }

    /// Whether those who keep others waiting are to be looked for now.
    pub fn take_due(&mut self, now: Instant) -> bool {
        let is_due = self.next_deadline().is_some_and(|at| at <= now);
        if is_due {
            self.looked_at = now;
        }
        is_due
    }
}
