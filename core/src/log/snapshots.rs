//! The files that say what producers had sent up to an offset: when one is written, and which are kept.
//!
//! ```text
//!                          high watermark                           recovery point  end
//! ──── gone ──── for a cut ──────┼── where segments begin ── for a start ─┼── all ──┤
//! ```
//! Without one a cut reads the whole log, and forgets whoever wrote only before its start (T1). Only an unclean election cuts below
//! the high watermark. Kafka keeps one for each segment there, too.

use super::{
    Log, LogDir,
    layout::{self, LogFile},
};
use crate::{effect::WriteOp, ids::Offset};

impl Log {
    /// What producers sent up to the log's end, as a file.
    pub(super) fn snapshot(&mut self) -> WriteOp {
        if self.snapshots.last() != Some(&self.log_end) {
            self.snapshots.push(self.log_end);
        }
        self.unsure_snapshots.retain(|offset| *offset < self.log_end && self.snapshots.contains(offset));
        WriteOp::Put {
            file: layout::path(&self.dir, LogFile::Snapshot(self.log_end)),
            bytes: self.producers.snapshot(),
        }
    }

    /// Queues a snapshot, so that a start need not read what lies before it, and the removal of those that nothing will go back to.
    pub(crate) fn checkpoint(&mut self, dir: &mut LogDir, high_watermark: Offset) {
        // Not by the one that is written now: the removals may be done without it.
        let point = dir.recovery_point(self.id);
        let (for_cut, for_start) = (self.snapshot_up_to(point.min(high_watermark)), self.snapshot_up_to(point));
        let mut ops = Vec::new();
        if self.snapshots.last() != Some(&self.log_end) || self.unsure_snapshots.contains(&self.log_end) {
            ops.push(self.snapshot());
        }
        for offset in std::mem::take(&mut self.snapshots) {
            // It serves a cut once the segments before it are gone.
            let is_for_later = offset > for_cut && self.segment_of(offset).base_offset() == offset;
            if offset == for_cut || is_for_later || offset >= for_start {
                self.snapshots.push(offset);
            } else {
                ops.push(WriteOp::Remove { file: layout::path(&self.dir, LogFile::Snapshot(offset)) });
            }
        }
        dir.enqueue(ops, None, false);
    }

    /// Compaction is about to take the marker at `marker`. Whoever read on from a snapshot before it might find a transaction that never
    /// ends (T2), so those go first.
    pub(super) fn drop_snapshots_before(&mut self, dir: &mut LogDir, marker: Offset) {
        let count = self.snapshots.partition_point(|offset| *offset <= marker);
        for offset in self.snapshots.drain(..count) {
            dir.retire([layout::path(&self.dir, LogFile::Snapshot(offset))]);
        }
        dir.queue_retired();
    }

    /// The newest that is there for certain; 0 without one.
    fn snapshot_up_to(&self, most: Offset) -> Offset {
        let serves = |offset: &Offset| *offset <= most && !self.unsure_snapshots.contains(offset);
        self.snapshots.iter().copied().rfind(serves).unwrap_or(0)
    }
}
