//! Keeps the last record of each key (Kafka's `LogCleaner` and `Cleaner`).
//!
//! ```text
//! Learning ─what was written last of each key─▶ Writing ─a new file for some segments─▶ (the log takes it: `swap.rs`)
//!                                                  ▲───────────── the next ones ───────────────────┘
//! ```
//!
//! It works in steps of one load each, so that requests are answered in between. S4: the last record of each key stays, in order;
//! nothing at or beyond the last stable offset is touched.
//!
//! Differs from Kafka: a batch without records holds the place of those that are gone; a producer's last marker stays whole,
//! where Kafka empties it; and with `max.compaction.lag.ms`, dirty segments from before a restart are overdue at once. Outside transactions
//! the headers of a producer's last five batches stay, not only of its last: a new replica would refuse the retry of another,
//! which is then written twice.

mod filter;
mod keys;
mod swap;
#[cfg(test)]
mod tests;

use std::{ops::Range, sync::Arc};

use bytes::Bytes;

use self::filter::{Filter, Left};
pub(super) use self::swap::Swap;
use super::{
    Log,
    dir::LogDir,
    segment::{SEGMENT_BYTES_MAX, Segment},
};
use crate::{
    config::TopicConfig,
    effect::{FileName, Frame, WriteOp},
    ids::*,
    record::{Batch, BatchHeader, HEADER_BYTES},
    time::{self, Timestamp},
    trace::Event,
    turn::Turn,
};

/// Read and worked on at once: a few milliseconds.
const STEP_BYTES: u64 = 64 * 1024;
/// A step ends with the batch by which it has taken this much: 2 kB may hold 64 MiB.
const STEP_EFFORT: u64 = 4 * 1024 * 1024;
/// While more waits for storage, a step waits for what the last one wrote. L11: not for the rest, which producers may keep up for ever.
const QUEUED_BYTES_MAX: u64 = 4 * 1024 * 1024;

/// How far it came.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Step {
    Working,
    /// Below this offset nothing is left to be done.
    Done(Offset),
    /// The log changed under it, would outgrow a segment, or is damaged (S2: what cannot be read is left as it is).
    GivenUp {
        is_damaged: bool,
    },
}

/// One log's, from its beginning to an end that does not move.
#[derive(Clone, Debug)]
pub(crate) struct Compaction {
    id: TopicPartition,
    /// What is still to be read, oldest first.
    segments: Vec<Arc<Segment>>,
    dirty_from: Offset,
    filter: Filter,
    /// What is being written. `None`: keys are learnt.
    writing: Option<Writing>,
    /// Of the segments: which, and from where on it is read next.
    at: (usize, u64),
    /// The batch that is read next needs so many bytes.
    batch_bytes: u64,
    load: Option<IoId>,
    /// The dir's `committed_bytes` by which all that it has written is among them.
    written_by: u64,
}

/// A file that takes the place of the first segments.
#[derive(Clone, Debug)]
struct Writing {
    count: usize,
    segment: Segment,
    file: FileName,
    /// Where the next batch has to begin, and the last to end. Logs are dense (decision 15): recovery would refuse any other file, and
    /// by then the segments that it was made of would be gone.
    unread: Range<Offset>,
    /// Offsets behind what was written that nothing is left of: first, last, leader epoch.
    gap: Option<(Offset, Offset, LeaderEpoch)>,
    /// Markers that are gone, rising.
    gone: Vec<Offset>,
}

impl Compaction {
    /// Of a log whose part from `cleaned_to` on is dirty. `None`: it is not worth it yet, by what its topic says.
    pub fn begin(
        turn: &mut Turn<'_>,
        log: &Log,
        config: &TopicConfig,
        (cleaned_to, stable): (Offset, Offset),
        key_bytes_max: u64,
    ) -> Option<Self> {
        let now = turn.now.wall;
        let age = |time: Timestamp| now.0.saturating_sub(time.0);
        let lag_min = time::long_millis(config.compaction_lag_min);
        let lag_max = time::long_millis(config.compaction_lag_max);
        let ends = log.sealed.iter().skip(1).map(|next| next.base_offset()).chain([log.active.base_offset()]);
        // Without a lag nothing waits, not even for a record of the future.
        let is_ripe = |segment: &Segment| lag_min == 0 || !segment.has_records() || age(segment.latest()) >= lag_min;
        let sealed = log.sealed.iter().zip(ends);
        let is_overdue = sealed.clone().any(|(segment, end)| end > cleaned_to && age(segment.earliest()) > lag_max);
        // What is clean waits for nothing: a record of the future in it would hold up all behind it for ever.
        let settled = sealed.take_while(|(segment, end)| *end <= stable && (*end <= cleaned_to || is_ripe(segment)));
        let (mut segments, mut dirty, mut clean) = (Vec::new(), 0, 0);
        for (segment, end) in settled {
            match end > cleaned_to {
                true => dirty += segment.size(),
                false => clean += segment.size(),
            }
            segments.push(segment.clone());
        }
        let is_worth_it = dirty as f64 > config.dirty_ratio_min.0 * (dirty + clean) as f64;
        if dirty == 0 || !(is_worth_it || is_overdue) || log.is_swapping() {
            return None;
        }
        let (topic, partition) = (log.id().topic, log.id().partition);
        turn.note(Event::CompactionBegun { topic, partition, from: cleaned_to, dirty, clean });
        let kept = time::long_millis(config.delete_retention);
        let horizon = Timestamp(now.0.saturating_add(kept));
        let first = segments.iter().rposition(|segment| segment.base_offset() <= cleaned_to).unwrap_or(0);
        Some(Self {
            id: log.id(),
            segments,
            dirty_from: cleaned_to,
            filter: Filter::new(log, key_bytes_max, (now, horizon)),
            writing: None,
            at: (first, 0),
            batch_bytes: 0,
            load: None,
            written_by: 0,
        })
    }

    pub fn id(&self) -> TopicPartition {
        self.id
    }

    pub fn is_loading(&self, io: IoId) -> bool {
        self.load == Some(io)
    }

    /// Goes on unless it waits for storage.
    pub fn go_on(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir, log: &mut Log, config: &TopicConfig) -> Step {
        let is_ahead = dir.queued_bytes() > QUEUED_BYTES_MAX && dir.committed_bytes() < self.written_by;
        if self.load.is_some() || log.is_swapping() || is_ahead {
            return Step::Working;
        }
        if self.segments.is_empty() {
            // Only now: what was written last has taken its place. The log may have been cut since, or made anew.
            return Step::Done(self.filter.known_to().min(log.active.base_offset()));
        }
        let gone = self.segments.partition_point(|segment| log.has_let_go(segment));
        if gone == self.segments.len() || !log.has_segments(&self.segments[gone..]) {
            return self.give_up(dir, false);
        }
        if gone > 0 {
            self.pass_over(dir, log, config, gone);
        }
        let last = self.writing.as_ref().map_or(self.segments.len(), |writing| writing.count);
        if self.at.0 < last {
            let (segment, at) = (&self.segments[self.at.0], self.at.1);
            let len = STEP_BYTES.max(self.batch_bytes).min(segment.size() - at);
            self.load = Some(dir.load_part(turn, segment.log_file().clone(), at, len));
            return Step::Working;
        }
        if self.writing.as_ref().is_some_and(|writing| writing.unread.start != writing.unread.end) {
            return self.give_up(dir, true);
        }
        match self.writing.take() {
            None => self.end_learning(),
            Some(writing) => {
                let replaced: Vec<_> = self.segments.drain(..writing.count).collect();
                writing.finish(dir, log, &replaced);
            }
        }
        if !self.segments.is_empty() {
            self.begin_writing(dir, log, config);
        }
        Step::Working
    }

    /// Its load ended. `None`: the log is gone, the load failed.
    pub fn on_loaded(&mut self, dir: &mut LogDir, log: Option<&Log>, bytes: Option<&Bytes>) -> Step {
        self.load = None;
        if log.is_some_and(|log| !log.has_segments(&self.segments)) {
            // A file that was cut or removed meanwhile would look damaged. The next step sees what is left.
            return Step::Working;
        }
        let bytes = bytes.filter(|_| log.is_some());
        match bytes.is_some_and(|bytes| self.take(dir, bytes.clone())) {
            true => Step::Working,
            false => self.give_up(dir, bytes.is_some()),
        }
    }

    /// What was written is of no use: its end may not have got to storage.
    pub fn give_up(&mut self, dir: &mut LogDir, is_damaged: bool) -> Step {
        dir.retire(self.writing.take().map(|writing| writing.file));
        Step::GivenUp { is_damaged }
    }

    /// The first segments have gone with the log's beginning. L11: begun anew each time, it would never end where retention lets one go
    /// more often than it gets through. What it has learnt holds; a file that was to replace them is begun again with those that are left.
    fn pass_over(&mut self, dir: &mut LogDir, log: &Log, config: &TopicConfig, gone: usize) {
        self.segments.drain(..gone);
        self.at = self.at.0.checked_sub(gone).map_or((0, 0), |segment| (segment, self.at.1));
        self.batch_bytes = 0;
        if let Some(writing) = self.writing.take() {
            dir.retire([writing.file]);
            self.filter.forget_transactions();
            self.begin_writing(dir, log, config);
        }
    }

    /// All keys that there is room for are known. Of segments that begin behind them nothing is written.
    fn end_learning(&mut self) {
        let end = self.filter.known_to();
        self.segments.retain(|segment| segment.base_offset() < end);
    }

    /// As many segments as fit into one by what they are now (`Cleaner.groupSegmentsBySize`).
    fn begin_writing(&mut self, dir: &mut LogDir, log: &Log, config: &TopicConfig) {
        let first = &self.segments[0];
        let (base, mut size) = (first.base_offset(), 0);
        let fits = |(segment, behind): &(&Arc<Segment>, &Segment)| {
            size += segment.size();
            // Positions and relative offsets have 31 bits, and so does what a batch without records spans.
            size <= u64::from(config.segment_bytes) && behind.base_offset() - base <= i64::from(i32::MAX)
        };
        let count = self.segments.iter().zip(log.segments_from(base).skip(1)).take_while(fits).count().max(1);
        let segment = Segment::new(log.directory(), base, self.segments[count - 1].latest());
        let file: FileName = format!("{}.cleaned", segment.log_file()).into();
        // Of one that was given up.
        dir.enqueue([WriteOp::Remove { file: file.clone() }], None, false);
        let behind = log.segments_from(base).nth(count).unwrap_or(&log.active);
        let unread = base..behind.base_offset();
        self.writing = Some(Writing { count, segment, file, unread, gap: None, gone: Vec::new() });
        (self.at, self.batch_bytes) = ((0, 0), 0);
    }

    /// False: something in it is damaged, or what is left of it has grown beyond what a segment holds.
    fn take(&mut self, dir: &mut LogDir, mut bytes: Bytes) -> bool {
        let (before, asked) = (self.at, std::mem::take(&mut self.batch_bytes).max(STEP_BYTES));
        let (mut ops, enough) = (Vec::new(), self.filter.effort() + STEP_EFFORT);
        while !bytes.is_empty() && self.filter.effort() < enough {
            let header = match BatchHeader::parse(&bytes) {
                Ok(header) => header,
                Err(_) if bytes.len() < HEADER_BYTES => break,
                Err(_) => return false,
            };
            if header.size() > bytes.len() {
                self.batch_bytes = header.size() as u64;
                break;
            }
            let Ok(batch) = Batch::parse(bytes.split_to(header.size())) else { return false };
            if !batch.crc_is_right() {
                return false;
            }
            self.at.1 += header.size() as u64;
            let done = match &mut self.writing {
                None => self.filter.learn(&batch, self.dirty_from),
                Some(writing) if header.base_offset != writing.unread.start => return false,
                // Compressed anew, a batch may be hundreds of times as large as its producer made it.
                Some(writing) if writing.segment.size() > SEGMENT_BYTES_MAX => return false,
                Some(writing) => self.filter.left_of(&batch).map(|left| {
                    writing.take(&batch, left, &mut ops);
                    true
                }),
            };
            match done {
                Ok(true) => {}
                Ok(false) => {
                    // No room for more keys: what is known is made use of, if that is anything.
                    self.at = (self.segments.len(), 0);
                    return self.filter.known_to() > self.dirty_from;
                }
                Err(_) => return false,
            }
        }
        let has_written = !ops.is_empty();
        dir.enqueue(ops, None, false);
        if has_written {
            self.written_by = dir.committed_bytes() + dir.queued_bytes();
        }
        // The file is shorter than it was, or a damaged batch claims more than there is.
        let is_stuck = self.at == before && self.batch_bytes <= asked;
        if self.segments.get(self.at.0).is_some_and(|segment| self.at.1 >= segment.size()) {
            self.at = (self.at.0 + 1, 0);
        }
        !is_stuck
    }
}

impl Writing {
    fn take(&mut self, batch: &Batch, left: Left, ops: &mut Vec<WriteOp>) {
        let header = batch.header();
        self.unread.start = header.last_offset() + 1;
        match left {
            Left::All => self.put(batch, ops),
            Left::Part(part) => self.put(&part, ops),
            Left::Nothing => {
                if header.is_control() {
                    self.gone.push(header.base_offset);
                }
                let epoch = header.partition_leader_epoch;
                let first = match self.gap {
                    Some((first, _, of)) if of == epoch => first,
                    _ => {
                        self.end_gap(ops);
                        header.base_offset
                    }
                };
                self.gap = Some((first, header.last_offset(), epoch));
            }
        }
    }

    fn put(&mut self, batch: &Batch, ops: &mut Vec<WriteOp>) {
        self.end_gap(ops);
        let mut bytes = Frame::with_capacity(2);
        batch.push_to(&mut bytes);
        ops.push(WriteOp::Append { file: self.file.clone(), at: self.segment.size(), bytes });
        self.segment.note(batch.header());
    }

    fn end_gap(&mut self, ops: &mut Vec<WriteOp>) {
        if let Some((first, last, epoch)) = self.gap.take() {
            self.put(&Batch::placeholder(first, last, epoch), ops);
        }
    }

    fn finish(mut self, dir: &mut LogDir, log: &mut Log, replaced: &[Arc<Segment>]) {
        let mut ops = Vec::new();
        self.end_gap(&mut ops);
        dir.enqueue(ops, None, false);
        self.segment.seal(&mut Vec::new());
        // With its marker gone a reader would take all that the producer sent later for aborted.
        let aborted = replaced.iter().flat_map(|segment| segment.aborted().iter());
        for aborted in aborted.filter(|aborted| self.gone.binary_search(&aborted.last_offset).is_err()) {
            self.segment.aborted_mut().push(*aborted);
        }
        if let Some(marker) = self.gone.last() {
            log.drop_snapshots_before(dir, *marker);
        }
        log.begin_swap(dir, replaced, self.segment, self.file);
    }
}
