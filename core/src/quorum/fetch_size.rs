//! How much a member asks of its leader at once.
//!
//! An answer that cannot arrive within the request time-out would be asked for again for ever. To wait longer is no way out, as
//! it is for replicas: a leader resigns, and a follower stands for election, when fetches are rare. A batch is
//! never split: one that is too large for the link by itself holds the member up until a snapshot stands for it.

use std::time::Duration;

use super::AskId;
use crate::time::Instant;

/// Bytes. The most that a leader of ours gives.
const BYTES_MAX: u32 = 1024 * 1024;
const BYTES_MIN: u32 = 4 * 1024;

#[derive(Clone, Debug)]
pub(super) struct FetchSize {
    bytes: u32,
    /// The last Fetch or FetchSnapshot and when it was asked, until it is answered.
    unanswered: Option<(AskId, Instant)>,
}

impl Default for FetchSize {
    fn default() -> Self {
        Self { bytes: BYTES_MAX, unanswered: None }
    }
}

impl FetchSize {
    /// For the next question: a quarter, where the last was waited for in vain.
    pub fn next(&mut self, now: Instant, timeout: Duration) -> u32 {
        if self.unanswered.take().is_some_and(|(_, at)| now.since(at) >= timeout / 2) {
            self.bytes = (self.bytes / 4).max(BYTES_MIN);
        }
        self.bytes
    }

    pub fn on_asked(&mut self, now: Instant, ask: AskId) {
        self.unanswered = Some((ask, now));
    }

    /// It doubles where twice as much would have been in time too.
    pub fn on_answered(&mut self, now: Instant, ask: AskId, timeout: Duration) {
        if self.unanswered.take_if(|(asked, _)| *asked == ask).is_some_and(|(_, at)| now.since(at) < timeout / 2) {
            self.bytes = (self.bytes * 2).min(BYTES_MAX);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_shrinks_with_each_time_out_and_grows_back_with_quick_answers() {
        let (mut size, mut now, timeout) = (FetchSize::default(), Instant(0), Duration::from_secs(2));
        let mut kibibytes_after = |millis, is_answered| {
            size.on_asked(now, AskId(1));
            now = now + Duration::from_millis(millis);
            size.on_answered(now, AskId(if is_answered { 1 } else { 2 }), timeout);
            size.next(now, timeout) / 1024
        };
        assert_eq!(kibibytes_after(20, false), 1024, "nobody is there, which says nothing of the link");
        assert_eq!([2_000; 5].map(|millis| kibibytes_after(millis, false)), [256, 64, 16, 4, 4]);
        assert_eq!([1_900, 1_000, 999].map(|millis| kibibytes_after(millis, true)), [4, 4, 8]);
        assert_eq!([1; 8].map(|millis| kibibytes_after(millis, true)), [16, 32, 64, 128, 256, 512, 1024, 1024]);
    }
}
