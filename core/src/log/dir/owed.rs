//! What a dir owes storage whatever becomes of a commit: the catalog, its documents, cuts, and the removal of files. It is kept as state,
//! and queued in the one order in which a crash at any point does no harm.

use super::{DirState, LogDir, Mark};
use crate::{effect::WriteOp, log::layout, sorted::SortedSet, turn::Turn};

impl LogDir {
    /// Of a commit that has failed, or was behind one. `catalog_mark`: who waits for the catalog in it.
    pub(super) fn owe_again(&mut self, ops: Vec<WriteOp>, catalog_mark: Option<Mark>) {
        for op in ops {
            match op {
                WriteOp::Remove { file } if &*file != layout::KEPT_ROOM => _ = self.garbage.insert(file),
                WriteOp::Put { file, bytes } if &*file == layout::CATALOG => {
                    self.lost_catalog = Some((bytes, catalog_mark));
                }
                WriteOp::Put { file, .. } if &*file == layout::LOG_STARTS => self.is_log_starts_dirty = true,
                WriteOp::Put { file, .. } if &*file == layout::RECOVERY_POINTS => {
                    self.is_recovery_points_dirty = true;
                }
                WriteOp::Put { file, .. } if &*file == layout::HIGH_WATERMARKS => {
                    self.high_watermarks.is_dirty = true;
                }
                WriteOp::Put { file, .. } if &*file == layout::COMPACTED => self.compacted.is_dirty = true,
                _ => {}
            }
        }
    }

    /// Whether what is kept as state is queued now. A read-only dir tries it along with work that somebody asked for, or
    /// when it is time to look again, and not in every turn.
    pub(super) fn is_work_of_its_own_due(&self, turn: &Turn<'_>) -> bool {
        match self.state {
            DirState::Online => true,
            DirState::ReadOnly(_) => {
                self.queue.iter().any(|work| !work.is_empty())
                    || self.is_log_start_awaited
                    || self.room.retry_at().is_some_and(|at| at <= turn.now.monotonic)
                    || self.room.is_probe_due()
            }
            DirState::Offline(_) => false,
        }
    }

    /// The documents go first: a removed log must be out of them before its directory's name is free. Before them goes
    /// the catalog that says that it is removed.
    pub(super) fn queue_own_work(&mut self) {
        let (garbage, cuts) = (std::mem::take(&mut self.garbage), std::mem::take(&mut self.cuts));
        if let Some((bytes, mark)) = self.lost_catalog.take() {
            self.enqueue([WriteOp::Put { file: layout::CATALOG.into(), bytes }], mark, true);
        }
        let has_removed_logs = std::mem::take(&mut self.has_removed_logs);
        if has_removed_logs {
            self.barrier();
        }
        if self.is_log_starts_dirty && (has_removed_logs || !cuts.is_empty()) {
            // A log that begins anew may begin earlier than it did, and what is left of a removed one seems to begin at 0. No
            // recovery point may still promise what lies between.
            self.queue_recovery_points();
            self.queue_lost_epochs(&cuts);
            self.barrier();
        }
        self.queue_owed_metadata(&garbage);
        self.queue_log_starts();
        self.queue_recovery_points();
        self.queue_noted();
        if has_removed_logs {
            // Their files may go later, when there is nothing queued to sync by.
            self.barrier();
        }
        self.queue_cuts(cuts);
        self.garbage = garbage;
        self.queue_garbage();
        self.queue_owed_metadata(&SortedSet::new());
    }
}
