//! What is said of commits that fail to whoever runs the host. Clients are told no more than `KAFKA_STORAGE_ERROR`.

use std::{
    path::PathBuf,
    time::{Duration, Instant},
};

use ottla_core::effect::{Outcome, StorageError, StorageErrorKind};

/// A broker tries again every few seconds, for as long as it runs.
const AGAIN_AFTER: Duration = Duration::from_secs(60);

#[derive(Debug)]
pub(super) struct Complaints {
    dir: PathBuf,
    refused_at: Option<Instant>,
}

impl Complaints {
    pub(super) fn of(dir: PathBuf) -> Self {
        Self { dir, refused_at: None }
    }

    /// One line, if it is news.
    pub(super) fn on_failed(&mut self, now: Instant, why: &StorageError) -> Option<String> {
        let state = match (why.outcome, why.kind) {
            (Outcome::Unknown, _) => "is offline until its broker starts again",
            (_, StorageErrorKind::Gone) => return None,
            _ if self.refused_at.is_some_and(|at| now < at + AGAIN_AFTER) => return None,
            (_, StorageErrorKind::NoSpace) => "is full, and takes no records until there is room",
            _ => "cannot be written",
        };
        self.refused_at = Some(now);
        Some(format!("the log dir {} {state}: {}", self.dir.display(), why.detail))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refusal_is_said_once_a_minute_and_the_end_at_once() {
        let (mut complaints, start) = (Complaints::of("data".into()), Instant::now());
        let mut is_said = |second, outcome, kind| {
            let why = StorageError { outcome, kind, detail: String::new() };
            complaints.on_failed(start + Duration::from_secs(second), &why).is_some()
        };
        let said = [0, 5, 59, 60, 65].map(|second| is_said(second, Outcome::Definite, StorageErrorKind::NoSpace));
        assert_eq!(said, [true, false, false, true, false]);
        assert!(is_said(66, Outcome::Unknown, StorageErrorKind::NoSpace));
        assert!(!is_said(600, Outcome::Definite, StorageErrorKind::Gone));
    }
}
