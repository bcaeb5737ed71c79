//! Time as a value. The core never reads a clock; it is told.

use std::{fmt, ops::Add, time::Duration};

/// A point of the monotonic clock, in microseconds since an origin that only its host knows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Instant(pub u64);

impl Instant {
    pub const fn from_millis(millis: u64) -> Self {
        Self(millis * 1000)
    }

    /// The next multiple of `every`. What is first due then is not put off by being begun anew.
    pub fn next_round(self, every: Duration) -> Self {
        let micros = (Self(0) + every).0.max(1);
        Self(self.0 - self.0 % micros) + every
    }

    /// Time passed since `earlier`, zero if that lies ahead.
    pub const fn since(self, earlier: Self) -> Duration {
        Duration::from_micros(self.0.saturating_sub(earlier.0))
    }
}

/// The span that a message or a record gives in milliseconds. One below zero is none.
pub fn span(millis: i32) -> Duration {
    Duration::from_millis(millis.max(0) as u64)
}

/// A span in whole milliseconds, as messages and records give it: 24 days at most.
pub fn millis(span: Duration) -> i32 {
    i32::try_from(span.as_millis()).unwrap_or(i32::MAX)
}

/// A span in whole milliseconds, as it lies between two timestamps.
pub fn long_millis(span: Duration) -> i64 {
    i64::try_from(span.as_millis()).unwrap_or(i64::MAX)
}

/// The earlier of two deadlines, where there are any.
pub fn sooner(one: Option<Instant>, other: Option<Instant>) -> Option<Instant> {
    match (one, other) {
        (Some(one), Some(other)) => Some(one.min(other)),
        (one, None) => one,
        (None, other) => other,
    }
}

impl Add<Duration> for Instant {
    type Output = Self;

    fn add(self, duration: Duration) -> Self {
        Self(self.0.saturating_add(u64::try_from(duration.as_micros()).unwrap_or(u64::MAX)))
    }
}

/// A point of the wall clock, in milliseconds since 1970, as records carry it. May go backwards.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Timestamp(pub i64);

impl Timestamp {
    /// A record without a timestamp, and the answer where none was found.
    pub const NONE: Self = Self(-1);
}

impl fmt::Display for Timestamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// Both clocks as they stood when an input was taken. Journalled with it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Now {
    pub monotonic: Instant,
    pub wall: Timestamp,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_round_ends_at_the_same_time_whenever_it_is_begun() {
        assert_eq!([20, 29, 30].map(|now| Instant(now).next_round(Duration::from_micros(10)).0), [30, 30, 40]);
    }

    /// A config may say so. Its microseconds are a multiple of 2^64.
    #[test]
    fn what_is_due_after_longer_than_can_be_counted_is_never_due() {
        assert_eq!(Instant(7) + Duration::from_millis(1 << 62), Instant(u64::MAX));
    }
}
