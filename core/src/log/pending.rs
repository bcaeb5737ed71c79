//! Appends on their way to storage: each is done with once its commit is, or is taken back.

use std::sync::Arc;

use super::{
    dir::LogDir,
    log::Log,
    producer_state::ProducerUndo,
    segment::{Segment, SegmentMark},
};
use crate::{ids::Offset, trace::Event, turn::Turn};

/// How to take one append back while it is not committed.
#[derive(Clone, Debug)]
pub(super) struct Pending {
    /// The log's end after it.
    pub(super) end: Offset,
    /// The active segment before it, and before a new one began for it.
    pub(super) segment: SegmentMark,
    pub(super) has_rolled: bool,
    pub(super) has_begun_epoch: bool,
    pub(super) producer: Option<ProducerUndo>,
}

impl Log {
    /// Something of it is on its way to storage.
    pub fn has_pending(&self) -> bool {
        self.is_appending() || self.swap.is_some()
    }

    /// Records of it are, or a new segment: that may be taken back.
    pub fn is_appending(&self) -> bool {
        !self.pending.is_empty()
    }

    /// A commit of it is done.
    pub(crate) fn on_committed(&mut self, end: Offset) {
        self.has_metadata = true;
        self.committed_end = self.committed_end.max(end);
        while self.pending.front().is_some_and(|pending| pending.end <= end) {
            self.pending.pop_front();
        }
    }

    /// A commit failed for certain: what is not committed was never written, and is taken back. Who appended is told
    /// `KAFKA_STORAGE_ERROR`; the next append is in a higher leader epoch, so that no offset has two contents in one.
    pub(crate) fn take_back(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir) {
        let from = self.log_end;
        self.take_back_swap(dir);
        while let Some(pending) = self.pending.pop_back() {
            match pending.has_rolled.then(|| self.sealed.pop_back()) {
                None => self.active.undo(pending.segment),
                Some(Some(sealed)) => {
                    self.active = Arc::unwrap_or_clone(sealed);
                    self.active.undo(pending.segment);
                }
                // All that was committed is deleted already, the segment before this one with it.
                Some(None) => self.active = Segment::new(&self.dir, self.committed_end, turn.now.wall),
            }
            if let Some(producer) = pending.producer {
                self.producers.undo(producer);
            }
            if pending.has_begun_epoch {
                self.epochs.truncate_last();
            }
        }
        self.log_end = self.committed_end;
        dir.free_hot(self.hot.truncate(self.log_end));
        self.snapshots.retain(|offset| *offset <= self.committed_end);
        if self.snapshots.last() == Some(&self.log_end) && !self.unsure_snapshots.contains(&self.log_end) {
            self.unsure_snapshots.push(self.log_end);
        }
        self.are_epochs_unsure = true;
        if self.log_start > self.log_end {
            // The start was moved beyond what could be kept: nothing is left but the offset to go on from.
            self.restart(turn, dir, self.log_start);
        }
        self.keep_start(dir);
        if self.log_end != from {
            self.rewrites += 1;
            let (topic, partition) = (self.id.topic, self.id.partition);
            turn.note(Event::LogTruncated { topic, partition, from, to: self.log_end });
        }
    }
}
