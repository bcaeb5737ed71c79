//! Reading a log: batches by reference, or the range of a file that must be loaded first.

use bytes::Bytes;

use super::{Log, hot::HotBatch, segment::Segment};
use crate::{
    effect::{FileName, Frame},
    error::ErrorCode,
    ids::{LeaderEpoch, Offset},
    record::{Batch, BatchHeader, HEADER_BYTES},
    time::Timestamp,
};

/// Whole batches from the one that holds the asked offset on.
#[derive(Clone, Debug)]
pub enum Read {
    /// In memory. Empty where there is nothing below the bound.
    Hot(Frame),
    /// Not in memory: load it (through `LogDir::load`), then hand the bytes to `Log::cut`.
    Cold(ColdRange),
}

/// A range of a segment's file that holds what was asked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ColdRange {
    pub file: FileName,
    pub at: u64,
    /// Of the batch at `at`: its last offset by the index; at the file's beginning, its first by the file's name.
    pub indexed: Offset,
    pub len: u64,
    /// Of `len`, what surely holds the first batch that is asked for.
    pub first: u64,
    pub from: Offset,
    pub below: Offset,
    pub bytes_max: u32,
    pub at_least_one: bool,
    /// Of a reader who is given holes (`Log::read_sparse`): where what it may see ends, in whichever segment.
    pub sparse_to: Option<Offset>,
    /// How often the log had been compacted or cut.
    pub rewrites: u32,
    /// Where it began then. Only the search for the largest timestamp looks below.
    pub log_start: Offset,
}

impl ColdRange {
    /// Whether both are for the same batches, however many bytes of them.
    pub fn is_of_the_same(&self, other: &Self) -> bool {
        (&self.file, self.rewrites, self.from, self.below) == (&other.file, other.rewrites, other.from, other.below)
    }

    /// Where a reader who is given holes reads on, if all that `Log::cut` found is a placeholder that it is not to get.
    pub fn goes_on_at(&self, records: &Frame) -> Option<Offset> {
        let only = records.parts().first().filter(|_| records.len() == HEADER_BYTES as u64)?;
        let header = BatchHeader::parse(only).ok()?;
        is_hole(&header, self.sparse_to).then(|| header.last_offset() + 1)
    }

    /// The range cut to `bytes`, as far as that leaves the first batch whole where one is due.
    pub fn at_most(mut self, bytes: u64) -> Self {
        let least = if self.at_least_one { self.first } else { 0 };
        self.len = self.len.min(bytes.max(least));
        self
    }
}

/// The first record at or after a time; or what must be loaded to go on looking.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TimestampSearch {
    Found {
        timestamp: Timestamp,
        offset: Offset,
        leader_epoch: LeaderEpoch,
    },
    NotFound,
    /// Load the range (through `LogDir::load`), then hand both and the bytes to `Log::search_timestamp_in`.
    Load {
        at_or_after: Timestamp,
        range: ColdRange,
    },
}

impl Log {
    /// Batches from the one holding `from` up to `below` (exclusive), at most `bytes_max` unless `at_least_one` and the
    /// first is larger. A batch that reaches beyond `below` is left out.
    ///
    /// # Errors
    /// `OffsetOutOfRange` below the log's start or above its end.
    pub fn read(&self, from: Offset, below: Offset, bytes_max: u32, at_least_one: bool) -> Result<Read, ErrorCode> {
        self.check_offset(from)?;
        Ok(self.read_at(from, below.min(self.log_end_offset()), (bytes_max, at_least_one), false))
    }

    /// As `read`, for a consumer, who finds holes where compaction has left placeholders, as it would in Kafka. Only the one that
    /// ends at `below` is given: nothing else would take it there.
    ///
    /// # Errors
    /// Those of `read`.
    pub fn read_sparse(&self, from: Offset, below: Offset, most: (u32, bool)) -> Result<Read, ErrorCode> {
        self.check_offset(from)?;
        let below = below.min(self.log_end_offset());
        // Of emptied segments in a row only the last is loaded: all of them may take longer than the reader waits, each time it asks.
        let emptied =
            self.segments_from(from).take_while(|segment| segment.base_offset() < below && segment.is_emptied());
        let from = emptied.map(Segment::base_offset).fold(from, Offset::max);
        Ok(self.read_at(from, below, most, true))
    }

    fn check_offset(&self, from: Offset) -> Result<(), ErrorCode> {
        let is_there = (self.log_start_offset()..=self.log_end_offset()).contains(&from);
        is_there.ok_or(ErrorCode::OffsetOutOfRange)
    }

    /// As `read`, of whole batches where segments have them, though they may lie below the log's start.
    pub(super) fn read_whole(&self, from: Offset, below: Offset, bytes_max: u32) -> Read {
        self.read_at(from, below.min(self.log_end_offset()), (bytes_max, true), false)
    }

    fn read_at(&self, from: Offset, below: Offset, (bytes_max, at_least_one): (u32, bool), is_sparse: bool) -> Read {
        let sparse_to = is_sparse.then_some(below);
        if from >= below {
            return Read::Hot(Frame::default());
        }
        if self.hot.start().is_some_and(|start| start <= from) {
            let mut frame = Frame::default();
            let is_given = |batch: &&HotBatch| {
                batch.size() > HEADER_BYTES as u64 || !batch.header().is_ok_and(|header| is_hole(&header, sparse_to))
            };
            for batch in self.hot.from(from).filter(is_given) {
                let is_first = at_least_one && frame.is_empty();
                if batch.last_offset >= below || (!is_first && frame.len() + batch.size() > u64::from(bytes_max)) {
                    break;
                }
                batch.push_to(&mut frame);
            }
            return Read::Hot(frame);
        }
        Read::Cold(ColdRange {
            sparse_to,
            ..self.cold_range(self.segment_of(from), from, below, (bytes_max, at_least_one))
        })
    }

    /// Bytes that memory has of the batches from the one holding `from` up to `below`.
    pub fn hot_bytes_between(&self, from: Offset, below: Offset) -> u64 {
        self.hot.bytes_between(from, below)
    }

    /// Of the batch in memory that holds `offset`, which the log's start may have passed.
    pub(crate) fn hot_header(&self, offset: Offset) -> Option<BatchHeader> {
        self.hot.start().filter(|start| *start <= offset)?;
        self.hot.from(offset).next()?.header().ok()
    }

    /// The range of `segment` to load for the batches from the one holding `from` on.
    pub(super) fn cold_range(&self, segment: &Segment, from: Offset, below: Offset, most: (u32, bool)) -> ColdRange {
        let (bytes_max, at_least_one) = most;
        // Where memory has batches the file may still hold what was cut off before them.
        let below = self.hot.start().map_or(below, |start| below.min(start));
        let (at, indexed) = segment.position_before(from);
        let (begun, ended) = segment.positions_after(from);
        // To the end of the batch that holds `from`, which may not be the one at `at`; and as far as `bytes_max` may reach
        // from where it begins.
        let first = ended.saturating_sub(at);
        let wanted = begun.saturating_sub(at).saturating_add(u64::from(bytes_max));
        let len = first.max(wanted).min(segment.size().saturating_sub(at));
        ColdRange {
            file: segment.log_file().clone(),
            at,
            indexed,
            len,
            first: first.min(len),
            from,
            below,
            bytes_max,
            at_least_one,
            sparse_to: None,
            rewrites: self.rewrites,
            log_start: self.log_start,
        }
    }

    /// The log is no longer the one that the range was of, nor is what it knows of aborted transactions: retention or compaction
    /// took the segment, or a cut may have taken a marker behind it.
    pub fn has_let_go_of(&self, range: &ColdRange) -> bool {
        self.rewrites != range.rewrites
            || range.from.max(range.log_start) < self.log_start
            || range.below > self.log_end
    }

    /// What a loaded range holds of what was asked of `read`. Where that is nothing but holes it is the last of them, for
    /// `ColdRange::goes_on_at`.
    ///
    /// # Errors
    /// S2: CRC-bad data is never served. `CorruptMessage` where the first batch is damaged, or is not there; damage further on
    /// ends what is given, and is met by the next read.
    pub fn cut(range: &ColdRange, bytes: Bytes) -> Result<Frame, ErrorCode> {
        let mut frame = Frame::default();
        let (mut is_found, mut hole) = (false, None);
        for batch in cold_batches(range, bytes) {
            let (header, batch) = match batch {
                Err(_) if !frame.is_empty() => break,
                batch => batch?,
            };
            is_found = true;
            let is_passed = is_hole(&header, range.sparse_to);
            let is_first = range.at_least_one && frame.is_empty();
            let has_room = is_first || is_passed || frame.len() + batch.size() as u64 <= u64::from(range.bytes_max);
            let is_over = header.last_offset() >= range.below || !has_room;
            // The first is looked at before its bounds are believed: damaged, it may seem to reach beyond everything.
            if frame.is_empty() && !batch.crc_is_right() {
                return Err(ErrorCode::CorruptMessage);
            }
            if is_over || !(frame.is_empty() || batch.crc_is_right()) {
                break;
            }
            match is_passed {
                true => hole = Some(batch),
                false => batch.push_to(&mut frame),
            }
        }
        if let Some(hole) = hole.filter(|_| frame.is_empty()) {
            hole.push_to(&mut frame);
        }
        // The range holds the whole batch that was asked for, unless the file was cut off.
        if is_found { Ok(frame) } else { Err(ErrorCode::CorruptMessage) }
    }
}

/// Whether a reader who is given holes up to `sparse_to` finds one in the place of this batch: a placeholder, or a header that is
/// kept for its producer's sake.
fn is_hole(header: &BatchHeader, sparse_to: Option<Offset>) -> bool {
    header.record_count == 0
        && !header.is_transactional()
        && sparse_to.is_some_and(|end| header.last_offset().saturating_add(1) < end)
}

/// The whole batches of a loaded range, from the one that holds `from` on. Their CRCs are not checked; their offsets
/// are, which lie outside the CRC. Each follows the one before it. The first is where the index says, or else the second follows
/// it; and it is not beyond `from`, where a damaged index could have led.
pub(super) fn cold_batches(
    range: &ColdRange,
    bytes: Bytes,
) -> impl Iterator<Item = Result<(BatchHeader, Batch), ErrorCode>> {
    let ColdRange { at, indexed, from, .. } = *range;
    let mut rest = bytes;
    let mut next = None;
    std::iter::from_fn(move || {
        loop {
            let header = match BatchHeader::parse(&rest) {
                Ok(header) if header.size() <= rest.len() => header,
                // The range ends in the middle of a batch.
                Ok(_) => return None,
                Err(_) if rest.len() < HEADER_BYTES => return None,
                Err(_) => return Some(Err(ErrorCode::CorruptMessage)),
            };
            let bytes = rest.split_to(header.size());
            let end = header.last_offset().saturating_add(1);
            let is_in_place = match next.replace(end) {
                Some(begins) => header.base_offset == begins,
                None => {
                    let is_indexed = indexed == if at == 0 { header.base_offset } else { header.last_offset() };
                    header.base_offset <= from && (is_indexed || rest.starts_with(&end.to_be_bytes()))
                }
            };
            if !is_in_place || header.last_offset() < header.base_offset {
                rest.clear();
                return Some(Err(ErrorCode::CorruptMessage));
            }
            if header.last_offset() < from {
                continue;
            }
            return Some(Batch::parse(bytes).map(|batch| (header, batch)).map_err(|_| ErrorCode::CorruptMessage));
        }
    })
    .fuse()
}
