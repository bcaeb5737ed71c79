//! Loads of the metadata log that fail one after the other. Storage may be short of something for a moment, or have lost a part
//! for good.

use std::time::Duration;

use super::MetadataLog;
use crate::{
    log::{DirState, LogDir},
    time::Instant,
    turn::Turn,
};

/// The member ends with the last of so many.
const FAILURES_MAX: u8 = 10;
const REST: Duration = Duration::from_millis(500);

#[derive(Clone, Debug, Default)]
pub(super) struct FailedLoads {
    /// Since one succeeded.
    count: u8,
    /// Nothing is read before.
    pub rests_until: Option<Instant>,
}

impl FailedLoads {
    pub fn on_loaded(&mut self) {
        self.count = 0;
    }
}

impl MetadataLog {
    /// Of its reader, or of a cut.
    pub(super) fn on_load_failed(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir) {
        if matches!(dir.state(), DirState::Offline(_)) {
            return;
        }
        self.failed_loads.count = self.failed_loads.count.saturating_add(1);
        match self.failed_loads.count {
            // Its file may have gone since, with what lay below the log's start.
            1 => self.load_again(turn, dir),
            FAILURES_MAX.. => self.enter_ended("the metadata log or its snapshot cannot be read".to_owned()),
            _ => self.failed_loads.rests_until = Some(turn.now.monotonic + REST),
        }
    }

    pub(super) fn load_again(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir) {
        self.failed_loads.rests_until = None;
        if let Some(cutting) = self.cut.take_if(|cutting| cutting.has_failed()) {
            let step = cutting.try_again(turn, dir, &mut self.log);
            self.on_cut_step(turn, dir, step);
        }
        self.perform(turn, dir);
    }
}
