//! Durable segments without a time index.
//!
//! From one it was taken away, and what else is known of its batches cannot be trusted (`compact/swap.rs`): the log is read from there on.
//! Another holds nothing but placeholders, which have no time. Most compacted logs begin with such a one.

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
            header.is_placeholder().then(|| header.last_offset().saturating_add(1))
        });
        end == Some(self.end)
    }
}

impl LogRecovery {
    pub(super) fn enter_unindexed(&mut self) {
        let (mut found, mut end) = (Vec::new(), Offset::MAX);
        for (file, &len) in self.files.iter().rev() {
            let LogFile::Log(base) = *file else { continue };
            if end <= self.point && self.files.get(&LogFile::TimeIndex(base)).is_none_or(|len| *len == 0) {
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
        let most = self.point.max(self.start).min(trusted_to);
        let of_snapshot = |file: &LogFile| if let LogFile::Snapshot(offset) = file { Some(*offset) } else { None };
        self.stage =
            Stage::Snapshot(self.files.keys().filter_map(of_snapshot).filter(|offset| *offset <= most).collect());
    }
}
