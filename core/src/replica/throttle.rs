//! How fast replicas that are not in sync catch up, where an operator says so (KIP-73, `ReplicationQuotaManager`).
//!
//! Differs from Kafka, which measures over eleven seconds and may send ten at once after a pause: here what was sent is paid off
//! at the rate, and nothing more goes before it is.

use std::time::Duration;

use super::{Partition, Partitions};
use crate::{
    ids::{BrokerId, TopicPartition},
    time::Instant,
};

/// Bytes per second.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ThrottleRates {
    /// `leader.replication.throttled.rate`: of what is sent to followers.
    pub leader: u64,
    /// `follower.replication.throttled.rate`: of what is fetched of leaders.
    pub follower: u64,
}

impl Default for ThrottleRates {
    fn default() -> Self {
        Self { leader: u64::MAX, follower: u64::MAX }
    }
}

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Throttle {
    /// Bytes that were too many at `since`.
    owed: u64,
    since: Instant,
}

impl Throttle {
    /// They are paid off from `now` on, or behind what was noted later than that.
    pub fn note(&mut self, now: Instant, rate: u64, bytes: u64) {
        // What goes to replicas that are in sync counts, and is never held back: it would add up for ever.
        let owed = self.owed(now, rate).min(rate.saturating_mul(WINDOW_SECONDS));
        *self = Self { owed: owed.saturating_add(bytes), since: now.max(self.since) };
    }

    /// Until when nothing more may go. `None`: something may.
    pub fn closed_until(&self, now: Instant, rate: u64) -> Option<Instant> {
        let micros = u128::from(self.owed(now, rate)) * 1_000_000 / u128::from(rate.max(1));
        // P2: rounded down, or without any rate the second of two Fetches in one moment would wait its time out.
        (micros > 0).then(|| now + Duration::from_micros(u64::try_from(micros).unwrap_or(u64::MAX).min(DAY_MICROS)))
    }

    fn owed(&self, now: Instant, rate: u64) -> u64 {
        let paid = u128::from(rate) * now.since(self.since).as_micros() / 1_000_000;
        self.owed.saturating_sub(u64::try_from(paid).unwrap_or(u64::MAX))
    }
}

/// Of what is sent to followers, and of what is fetched of leaders.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Throttles {
    pub leader: Throttle,
    pub follower: Throttle,
}

impl Partitions {
    /// Until when this leader has nothing for the replica. One that is in sync is served, or it would not stay so.
    pub fn withheld_until(&self, now: Instant, partition: &Partition, replica: BrokerId) -> Option<Instant> {
        let peers = self.replication.peers()?;
        let is_throttled = partition.config().leader_throttled.contains(partition.id().partition, peers.me)
            && !partition.placement()?.in_sync.contains(&replica);
        is_throttled.then(|| self.replication.throttles.leader.closed_until(now, peers.throttle.leader))?
    }

    /// So much of the partition was sent to a follower.
    pub fn note_sent(&mut self, now: Instant, id: TopicPartition, bytes: u64) {
        let Some(peers) = self.replication.peers() else { return };
        let throttled = self.get(id).map(|partition| &partition.config().leader_throttled);
        if bytes > 0 && throttled.is_some_and(|throttled| throttled.contains(id.partition, peers.me)) {
            let rate = peers.throttle.leader;
            self.replication.throttles.leader.note(now, rate, bytes);
        }
    }
}

/// As long as Kafka remembers what was sent.
const WINDOW_SECONDS: u64 = 11;
/// It is looked at again by then.
const DAY_MICROS: u64 = 86_400_000_000;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_was_sent_is_paid_off_at_the_rate() {
        let at = Instant::from_millis;
        let mut throttle = Throttle::default();
        assert_eq!(throttle.closed_until(at(0), 1_000), None);
        throttle.note(at(0), 1_000, 3_000);
        assert_eq!(throttle.closed_until(at(0), 1_000), Some(at(3_000)));
        assert_eq!(throttle.closed_until(at(2_000), 1_000), Some(at(3_000)));
        // Another rate holds at once.
        assert_eq!(throttle.closed_until(at(2_000), 1_000_000), None);
        throttle.note(at(2_000), 1_000, 500);
        assert_eq!(throttle.closed_until(at(2_000), 1_000), Some(at(3_500)));
        assert_eq!(throttle.closed_until(at(3_500), 1_000), None);
        // A pause is no credit.
        throttle.note(at(60_000), 1_000, 1_000);
        assert_eq!(throttle.closed_until(at(60_000), 1_000), Some(at(61_000)));
        assert!(throttle.closed_until(at(60_000), 0).is_some());
        assert_eq!(throttle.closed_until(at(60_000), u64::MAX), None, "no rate is no limit");
        (0..100).for_each(|_| throttle.note(at(60_000), 1_000, 1_000));
        assert_eq!(throttle.closed_until(at(60_000), 1_000), Some(at(72_000)), "what is long ago is forgotten");
    }
}
