//! What is said to whoever runs the host of connections that a broker closes, or the host before it. Their clients see no more than the end.

use std::{
    collections::BTreeMap,
    io::{self, Write},
    sync::{Mutex, PoisonError},
    time::{Duration, Instant},
};

use ottla_core::trace::event::CloseReason;

/// Clients connect again at once, and do the same.
const AGAIN_AFTER: Duration = Duration::from_secs(60);

/// When each reason was said last.
#[derive(Debug)]
pub(super) struct Disconnections<Why>(BTreeMap<Why, Instant>);

impl<Why: Ord> Disconnections<Why> {
    pub const fn new() -> Self {
        Self(BTreeMap::new())
    }

    fn is_news(&mut self, now: Instant, why: Why) -> bool {
        let is_news = self.0.get(&why).is_none_or(|at| now >= *at + AGAIN_AFTER);
        if is_news {
            self.0.insert(why, now);
        }
        is_news
    }
}

impl Disconnections<CloseReason> {
    /// The reason in words, if it is news.
    pub fn on_closed(&mut self, now: Instant, why: CloseReason) -> Option<&'static str> {
        words(why).filter(|_| self.is_news(now, why))
    }
}

/// Why a transport gives a connection up. Its machine sees no more than that the peer has left.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Dropped {
    TooMany,
    NoDescriptor,
    Unread,
}

impl Dropped {
    /// If it is news in this process.
    pub fn say(self) {
        static SAID: Mutex<Disconnections<Dropped>> = Mutex::new(Disconnections::new());
        let words = match self {
            Self::TooMany => "its broker has as many as it takes",
            Self::NoDescriptor => "the file descriptors that are left are needed for logs (`ulimit -n`)",
            Self::Unread => "it did not read its answers, which took too much memory",
        };
        if SAID.lock().unwrap_or_else(PoisonError::into_inner).is_news(Instant::now(), self) {
            let _ = writeln!(io::stderr(), "the host closed a connection: {words}");
        }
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
        let (mut disconnections, start) = (Disconnections::new(), Instant::now());
        let mut is_said = |second, why| disconnections.on_closed(start + Duration::from_secs(second), why).is_some();
        assert_eq!([0, 59, 60, 61].map(|second| is_said(second, CloseReason::FrameLength)), [true, false, true, false]);
        assert!(is_said(61, CloseReason::UnknownApi));
        assert!(!is_said(61, CloseReason::Idle) && !is_said(61, CloseReason::Stopping));
    }
}
