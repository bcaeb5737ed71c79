//! Durable segments without a time index.
//!
//! From one it was taken away, and what else is known of its batches cannot be trusted (`compact/swap.rs`): the log is read from there on.
//! Another holds nothing but batches without records, which have no time. Most compacted logs begin with such a one.

use bytes::Bytes;

use super::{LogRecovery, Stage};
use crate::{
    ids::Offset,
    log::layout::LogFile,
    record::{Batch, HEADER_BYTES},
};

#[derive(Clone, Copy, Debug)]
pub(super) struct Unindexed {
    pub base: Offset,
    /// Where the next segment begins.
    end: Offset,
    /// Of its file.
    len: u64,
}

impl Unindexed {
    /// One that reaches further has just taken the place of those behind it.
    fn is_emptied(self, bytes: Bytes) -> bool {
        let end = Batch::split(bytes, false).try_fold(self.base, |_, batch| {
            let header = *batch.ok()?.header();
            (header.record_count == 0).then(|| header.last_offset().saturating_add(1))
        });
        end == Some(self.end)
    }
}

impl LogRecovery {
    pub(super) fn enter_unindexed(&mut self) {
        let (mut found, mut end) = (Vec::new(), Offset::MAX);
        for (base, len) in self.log_files().rev().take_while(|(base, _)| *base >= self.first_base) {
            if end <= self.point && !self.has_time_index(base) {
                found.push(Unindexed { base, end, len });
            }
            end = base;
        }
        self.enter_next_unindexed(found);
    }

    pub(super) fn on_unindexed(&mut self, segment: Unindexed, behind: Vec<Unindexed>, bytes: Bytes) {
        if segment.is_emptied(bytes) { self.enter_next_unindexed(behind) } else { self.enter_snapshots(segment.base) }
    }

    fn enter_next_unindexed(&mut self, mut left: Vec<Unindexed>) {
        match left.pop() {
            Some(next) if next.len.is_multiple_of(HEADER_BYTES as u64) && next.len <= self.load_bytes.into() => {
                self.stage = Stage::Unindexed(next, left);
            }
            next => self.enter_snapshots(next.map_or(Offset::MAX, |next| next.base)),
        }
    }

    /// Goes on with the latest snapshot of the producers that can be had.
    fn enter_snapshots(&mut self, trusted_to: Offset) {
        // T1, T2: what came after an older one is not all there any more.
        let serving = self.first_base..=self.point.max(self.start).min(trusted_to);
        let of_snapshot = |file: &LogFile| if let LogFile::Snapshot(offset) = file { Some(*offset) } else { None };
        self.stage = Stage::Snapshot(
            self.files.keys().filter_map(of_snapshot).filter(|offset| serving.contains(offset)).collect(),
        );
    }
}
