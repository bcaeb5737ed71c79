//! What is said to whoever runs the host of connections that a broker closes. Their clients see no more than the end.

use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};

use ottla_core::trace::event::CloseReason;

/// Clients connect again at once, and do the same.
const AGAIN_AFTER: Duration = Duration::from_secs(60);

#[derive(Debug, Default)]
pub(super) struct Disconnections {
    said_at: BTreeMap<CloseReason, Instant>,
}

impl Disconnections {
    /// The reason in words, if it is news.
    pub(super) fn on_closed(&mut self, now: Instant, why: CloseReason) -> Option<&'static str> {
        if self.said_at.get(&why).is_some_and(|at| now < *at + AGAIN_AFTER) {
            return None;
        }
        self.said_at.insert(why, now);
        words(why)
    }
}

fn words(why: CloseReason) -> Option<&'static str> {
    Some(match why {
        CloseReason::Peer | CloseReason::Idle | CloseReason::Stopping => return None,
        CloseReason::FrameLength => {
            "it does not speak Kafka in PLAINTEXT (TLS? HTTP?), or its request is above socket.request.max.bytes"
        }
        CloseReason::UnknownApi => "it asked for an API that is not served here",
        CloseReason::UnsupportedVersion => {
            "it asked in a version that is not served: Kafka 4 has dropped those of old clients (KIP-896)"
        }
        CloseReason::StorageFailed => "this broker cannot write its log dir, and serves nobody until it can",
        CloseReason::Undecodable => "its request could not be read",
        CloseReason::Unencodable => "the version of its request cannot hold the answer",
        CloseReason::Acks0Failed => "its records with acks=0 were refused; with acks=1 it would be told why",
        CloseReason::Unfinished => "it did not finish a request, while others waited for that memory",
        CloseReason::Hoarding => "its request held memory too long, while others waited for it",
        CloseReason::NoController => "no controller answered its request",
        CloseReason::TooMany => "there are too many",
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_reason_is_said_once_a_minute_and_the_usual_ones_never() {
        let (mut disconnections, start) = (Disconnections::default(), Instant::now());
        let mut is_said = |second, why| disconnections.on_closed(start + Duration::from_secs(second), why).is_some();
        assert_eq!([0, 59, 60, 61].map(|second| is_said(second, CloseReason::FrameLength)), [true, false, true, false]);
        assert!(is_said(61, CloseReason::UnknownApi));
        assert!(!is_said(61, CloseReason::Idle) && !is_said(61, CloseReason::Stopping));
    }
}
