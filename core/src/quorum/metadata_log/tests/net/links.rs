//! What a test does to the links between members, and what they do to what is sent.

use super::{Happening, Net};
use crate::quorum::Said;

impl Net {
    /// Nothing gets to the member or from it.
    pub fn cut_off(&mut self, member: usize) {
        for other in 0..self.members.len() {
            self.cuts.insert((other, member), ());
            self.cuts.insert((member, other), ());
        }
    }

    pub fn slow_link(&mut self, member: usize, bytes_per_second: u64) {
        self.members[member].bytes_per_second = bytes_per_second;
    }

    pub(super) fn send(&mut self, from: usize, to: usize, event: Happening) {
        let is_lost = self.rng.below(1_000) < self.trouble.loss;
        if self.cuts.contains_key(&(from, to)) || is_lost {
            return;
        }
        let most = if self.rng.below(1_000) < self.trouble.late { 5_000_000 } else { 3_000 };
        let takes = 200 + self.rng.below(most) + bytes_of(&event) * 1_000_000 / self.members[to].bytes_per_second;
        self.after(takes, event);
    }
}

/// Of the log or a snapshot: all else is small.
fn bytes_of(event: &Happening) -> u64 {
    let Happening::Answer { answer, .. } = event else { return 0 };
    match &answer.said {
        Ok(Said::Fetched { records, .. }) => records.bytes.len() as u64,
        Ok(Said::SnapshotFetched { bytes, .. }) => bytes.len() as u64,
        _ => 0,
    }
}
