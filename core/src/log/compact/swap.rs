//! A compacted file takes the place of the segments that it was made of.
//!
//! ```text
//! the file is durable ─▶ old time indexes go ─▶ the other indexes go ─▶ it gets the first one's name ─▶ the others go, new indexes
//! come ─▶ the time index, too
//! ```
//!
//! Each is durable before the next. A segment without a time index has no index that can be trusted: it is read when the log is opened,
//! so whenever the end comes recovery finds how far the first file reaches, that those behind it are in it already, and which
//! transactions were aborted. So a time index goes first and comes last, and is whole whenever it is there.

use std::sync::Arc;

use crate::{
    effect::{FileName, WriteOp},
    log::{Log, Mark, dir::LogDir, layout, segment::Segment},
    trace::Event,
    turn::Turn,
};

/// What is under way. Until it is done nothing is cut off.
#[derive(Clone, Debug)]
pub(in crate::log) enum Swap {
    /// The log's beginning has to stay: the first segment's name is the file's soon.
    Naming { replaced: Vec<Arc<Segment>>, segment: Arc<Segment>, file: FileName },
    /// What is there has its names. Indexes of it may be missing; they are on their way, or wait until the dir can be written.
    Indexing { segments: Vec<Arc<Segment>>, is_queued: bool },
}

impl Swap {
    /// What may be there under a name that is no segment's.
    pub fn unnamed_files(&self) -> Vec<FileName> {
        match self {
            Self::Naming { file, .. } => vec![file.clone()],
            Self::Indexing { segments, .. } => {
                segments.iter().map(|segment| layout::part(&segment.time_index())).collect()
            }
        }
    }
}

impl Log {
    pub(crate) fn is_swapping(&self) -> bool {
        self.swap.is_some()
    }

    /// Whether segments have to stay at the log's beginning.
    pub(in crate::log) fn is_beginning_held(&self) -> bool {
        matches!(self.swap, Some(Swap::Naming { .. }))
    }

    /// What is loaded under that name may be of the old file or of the new.
    pub(crate) fn is_replacing(&self, file: &FileName) -> bool {
        matches!(&self.swap, Some(Swap::Naming { segment, .. }) if segment.log_file() == file)
    }

    /// It lay before the first that there is.
    pub(super) fn has_let_go(&self, segment: &Segment) -> bool {
        self.segments().next().is_some_and(|first| segment.base_offset() < first.base_offset())
    }

    /// They are still there, one behind the other.
    pub(super) fn has_segments(&self, segments: &[Arc<Segment>]) -> bool {
        let Some(first) = segments.first() else { return true };
        let at = self.sealed.partition_point(|sealed| sealed.base_offset() < first.base_offset());
        let found = self.sealed.range(at..).take(segments.len());
        found.len() == segments.len() && found.zip(segments).all(|(found, segment)| Arc::ptr_eq(found, segment))
    }

    pub(super) fn begin_swap(&mut self, dir: &mut LogDir, replaced: &[Arc<Segment>], segment: Segment, file: FileName) {
        dir.barrier();
        remove_indexes(dir, replaced);
        let name = WriteOp::Rename { from: file.clone(), to: segment.log_file().clone() };
        dir.enqueue([name], Some(Mark::Compacted(self.id)), true);
        dir.barrier();
        self.swap = Some(Swap::Naming { replaced: replaced.to_vec(), segment: Arc::new(segment), file });
    }

    /// A step of it is durable.
    pub(crate) fn on_compacted(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir) {
        let Some(Swap::Naming { replaced, segment, .. }) = self.swap.take() else { return };
        self.rewrites += 1;
        let (topic, partition, segments) = (self.id.topic, self.id.partition, replaced.len() as u32);
        let (before, after) = (replaced.iter().map(|segment| segment.size()).sum(), segment.size());
        turn.note(Event::SegmentsCompacted {
            topic,
            partition,
            offset: segment.base_offset(),
            segments,
            before,
            after,
        });
        let at = self.sealed.partition_point(|sealed| sealed.base_offset() < segment.base_offset());
        self.sealed.drain(at..at + replaced.len());
        self.sealed.insert(at, segment.clone());
        let end = self.sealed.get(at + 1).map_or(self.active.base_offset(), |next| next.base_offset());
        // Memory still has what is gone.
        dir.free_hot(self.hot.forget_below(end));
        dir.retire(replaced.iter().skip(1).map(|segment| segment.log_file().clone()));
        self.write_indexes(dir, vec![segment]);
    }

    /// A commit failed for certain, and all that was queued with it.
    pub(in crate::log) fn take_back_swap(&mut self, dir: &mut LogDir) {
        let segments = match self.swap.take() {
            None => return,
            Some(Swap::Naming { replaced, file, .. }) => {
                dir.retire([file]);
                replaced
            }
            Some(Swap::Indexing { segments, .. }) => segments,
        };
        self.swap = Some(Swap::Indexing { segments, is_queued: false });
    }

    /// The dir can be written: indexes that are missing are.
    pub(crate) fn resume_swap(&mut self, dir: &mut LogDir) {
        // One that is under way has to stay known: its file gets the name all the same.
        let waiting = self.swap.take_if(|swap| matches!(swap, Swap::Indexing { is_queued: false, .. }));
        let Some(Swap::Indexing { segments, .. }) = waiting else { return };
        remove_indexes(dir, &segments);
        self.write_indexes(dir, segments);
    }

    /// There are none.
    fn write_indexes(&mut self, dir: &mut LogDir, segments: Vec<Arc<Segment>>) {
        // With a time index a file is taken to end where the next one begins: none may be left that lies within it.
        dir.queue_retired();
        let (mut ops, mut names) = (Vec::new(), Vec::new());
        // Retention may have let go of some meanwhile.
        for segment in segments.iter().filter(|segment| self.has_segments(std::slice::from_ref(segment))) {
            names.extend(segment.write_all_indexes(&mut ops));
        }
        dir.enqueue(ops, None, true);
        dir.barrier();
        dir.enqueue(names, Some(Mark::Compacted(self.id)), true);
        self.swap = Some(Swap::Indexing { segments, is_queued: true });
    }
}

fn remove_indexes(dir: &mut LogDir, segments: &[Arc<Segment>]) {
    let remove = |file| WriteOp::Remove { file };
    dir.enqueue(segments.iter().map(|segment| remove(segment.time_index())), None, true);
    dir.barrier();
    dir.enqueue(segments.iter().flat_map(|segment| segment.other_indexes()).map(remove), None, true);
    dir.barrier();
}
