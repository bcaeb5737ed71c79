//! Files that nobody needs any more, and when they go.

use std::sync::Arc;

use super::{DirState, LogDir};
use crate::{
    effect::{FileName, WriteOp},
    log::layout::{self, LogFile},
};

/// Logs whose files go at once. Appends wait for that, and a disk may take ten milliseconds for each.
const REMOVED_LOGS_MAX: usize = 32;

impl LogDir {
    /// Removes `files` once what is queued in this turn is durable. A name may be used again at once.
    pub fn retire(&mut self, files: impl IntoIterator<Item = FileName>) {
        self.garbage.extend(files);
    }

    /// What is retired goes before anything that is queued from here on. Else it may wait for much of that.
    pub(in crate::log) fn queue_retired(&mut self) {
        if !self.garbage.is_empty() {
            self.queue_own_work();
        }
    }

    /// All files of the log in the directory `name`. They wait for their turn, or until a new log has that name.
    pub(in crate::log) fn retire_log(&mut self, name: Arc<str>, files: Vec<FileName>) {
        self.removed.insert(name, files);
    }

    pub(super) fn retire_removed(&mut self, name: &str) {
        let files = self.removed.remove(name);
        self.retire(files.into_iter().flatten());
    }

    pub(super) fn retire_all_removed(&mut self) {
        let removed = std::mem::take(&mut self.removed);
        self.retire(removed.into_iter().flat_map(|(_, files)| files));
    }

    /// Before a commit is issued. A dir that is read-only takes no appends, and may need all of their room.
    pub(super) fn retire_next_removed(&mut self) {
        if self.removed.len() <= REMOVED_LOGS_MAX || self.state != DirState::Online {
            return self.retire_all_removed();
        }
        if !self.queue.iter().flat_map(|work| &work.ops).any(|op| matches!(op, WriteOp::Remove { .. })) {
            let next: Vec<Arc<str>> = self.removed.keys().take(REMOVED_LOGS_MAX).cloned().collect();
            next.iter().for_each(|name| self.retire_removed(name));
        }
    }

    pub(super) fn uses_name_of_garbage(&self, op: &WriteOp) -> bool {
        match op {
            WriteOp::Append { file, .. } | WriteOp::Put { file, .. } => self.garbage.contains(file),
            _ => false,
        }
    }

    /// Queues the removal of garbage behind everything queued so far.
    pub(super) fn queue_garbage(&mut self) {
        if self.garbage.is_empty() {
            return;
        }
        let (garbage, mut stages) = (std::mem::take(&mut self.garbage), [const { Vec::new() }; 3]);
        for file in garbage.iter() {
            let stage = match layout::parse(file) {
                // Of a segment that stays it vouches for the other indexes (`compact/swap.rs`).
                Some((dir, LogFile::TimeIndex(base))) if !garbage.contains(&layout::path(dir, LogFile::Log(base))) => 0,
                // A directory in which it is missing is of the topic that the catalog names, not of one deleted before.
                Some((_, LogFile::PartitionMetadata)) => 2,
                _ => 1,
            };
            stages[stage].push(file.clone());
        }
        for files in stages {
            self.barrier();
            for file in files {
                self.back().push(WriteOp::Remove { file });
            }
        }
        self.barrier();
    }
}
