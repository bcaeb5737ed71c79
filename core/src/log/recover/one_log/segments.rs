//! The segments of a log that is read back: which there are, from where on they are read, and where each ends.

use std::collections::VecDeque;

use bytes::Bytes;

use super::{
    LogRecovery, Stage,
    aborts::{Abort, follow},
};
use crate::{
    effect::WriteOp,
    error::Fatal,
    ids::*,
    log::{
        index::{OffsetIndex, TimeIndex},
        layout::{self, LogFile},
        leader_epoch::LeaderEpochs,
        recover::scan::{Begin, Scan, Scanned},
        segment::Segment,
    },
    record::BatchHeader,
    time::Timestamp,
    trace::event::Mended,
};

/// A segment larger than this without an index is read, so that readers need not load it whole.
const UNINDEXED_BYTES_MAX: u64 = 1024 * 1024;

impl LogRecovery {
    /// Decides which segments there are and from where on they are read.
    pub(super) fn enter_segments(&mut self) -> Result<(), Fatal> {
        self.before_segments = (self.cut.len(), self.write.len());
        let found: VecDeque<_> = self.log_files().filter(|(base, _)| *base >= self.first_base).collect();
        let is_kept = |base: Offset| {
            self.files.contains_key(&LogFile::Log(base)) && found.front().is_some_and(|first| first.0 <= base)
        };
        let is_stray = |file: &&LogFile| match file {
            LogFile::Log(base) | LogFile::Index(base) | LogFile::TimeIndex(base) | LogFile::TransactionIndex(base) => {
                !is_kept(*base)
            }
            _ => false,
        };
        for file in self.files.keys().filter(is_stray).copied().collect::<Vec<_>>() {
            self.note_mended(Mended::StrayFiles);
            self.remove(file);
        }
        let Some(&(first, _)) = found.front() else {
            self.next_offset = self.start;
            return Ok(());
        };
        if first > self.start {
            // Files of a log's beginning go only after its start is durable: the first ones never were. Unless its epochs
            // know of a later start, and the dir has no document of starts: then somebody has removed that.
            let is_start_lost = !self.is_start_noted && self.epochs.rows().first().is_some_and(|row| row.1 > 0);
            if self.durable() > 0 || is_start_lost {
                return Err(self.fatal(format!("begins at {first} instead of {}", self.start)));
            }
            (self.next_offset, self.waiting) = (self.start, found);
            self.drop_waiting();
            return Ok(());
        }
        let knows_epochs = self.epochs.rows().first().is_some_and(|row| row.1 <= first.max(self.start));
        let has_snapshot = self.files.contains_key(&LogFile::Snapshot(self.snapshot)) && self.snapshot > 0;
        self.read_from = match knows_epochs && has_snapshot && self.below_snapshot.is_indexed() {
            true => self.point.min(self.snapshot).max(first),
            false => first,
        };
        if !knows_epochs {
            if found.iter().any(|(_, len)| *len > 0) {
                self.note_mended(Mended::EpochsMissing);
            }
            self.epochs = LeaderEpochs::default();
        }
        (self.next_offset, self.waiting) = (first, found);
        self.enter_next_segment()
    }

    fn enter_next_segment(&mut self) -> Result<(), Fatal> {
        let Some((base, len)) = self.waiting.pop_front() else { return Ok(()) };
        if base != self.next_offset {
            // Of a log that was removed while it was compacted, any of the files may be left that were becoming one.
            let is_unindexed = |before: &Segment| !self.has_time_index(before.base_offset());
            let may_overlap = self.durable() == 0 && self.segments.last().is_some_and(is_unindexed);
            if (base < self.next_offset && !may_overlap) || self.next_offset < self.durable() {
                return Err(self.fatal(format!("a segment begins at {base} instead of {}", self.next_offset)));
            }
            // The end of the segment before was not durable when the crash came, and nothing behind it either.
            self.waiting.push_front((base, len));
            self.drop_waiting();
            return Ok(());
        }
        self.stage = Stage::Index(Segment::new(&self.dir, base, self.now), len);
        Ok(())
    }

    pub(super) fn on_indexes(&mut self, mut segment: Segment, len: u64) -> Result<(), Fatal> {
        if segment.base_offset() >= self.read_from {
            self.enter_scan(segment, len, 0);
            return Ok(());
        }
        let next = self.waiting.front().map(|next| next.0);
        // Not if it ends right there: the commit that sealed it may have been lost, and with it the last of the indexes.
        let is_durable = next.is_some_and(|next| next < self.read_from);
        let in_segment = |relative: u32| next.is_none_or(|next| segment.base_offset() + i64::from(relative) < next);
        let [offsets, times] = &self.stored_indexes;
        let offsets = OffsetIndex::decode(offsets, len)
            .filter(|offsets| offsets.last().map_or(len <= UNINDEXED_BYTES_MAX, |last| in_segment(last.0)));
        // Zeros would say that all of it is of 1970, and due for retention.
        let is_sane = |last: (Timestamp, u32)| in_segment(last.1) && last != (Timestamp(0), 0);
        match offsets.zip(TimeIndex::decode(times).filter(|times| times.last().is_none_or(is_sane))) {
            Some((offsets, times)) if is_durable && !times.is_empty() => {
                segment.restore(offsets, times, len);
                *segment.aborted_mut() = self.aborted.get(&segment.base_offset()).cloned().unwrap_or_default();
                self.segments.push(segment);
                self.next_offset = next.unwrap_or(self.next_offset);
                self.enter_next_segment()?;
            }
            // The first entry of the one comes with that of the other.
            Some((offsets, times)) if !is_durable && (offsets.is_empty() || !times.is_empty()) => {
                segment.restore(offsets, times, len);
                let position = segment.rewind(self.read_from);
                self.enter_scan(segment, len, position);
            }
            // It is emptied, or the log would be read from here on (`unindexed.rs`).
            Some(_) if is_durable && times.is_empty() => self.enter_scan(segment, len, 0),
            _ => {
                self.note_mended(Mended::IndexDamaged);
                self.enter_scan(segment, len, 0);
            }
        }
        Ok(())
    }

    fn enter_scan(&mut self, segment: Segment, len: u64, position: u64) {
        let next = self.waiting.front().map(|next| next.0);
        let base = segment.base_offset();
        let begin = match segment.offsets().last() {
            Some((relative, _)) if position > 0 => Begin::IndexedBatch { last_offset: base + i64::from(relative) },
            _ => Begin::Offset(base),
        };
        let mut scan = Box::new(Scan::new(segment, len, begin));
        // Read only because its indexes are lost: the rest is known of it.
        scan.is_rebuilt = next.is_some_and(|next| next <= self.read_from);
        scan.point = if scan.is_rebuilt { Offset::MAX } else { self.durable() };
        self.stage = if position > 0 { Stage::First(scan) } else { Stage::Scan(scan) };
    }

    pub(super) fn on_scanned(&mut self, mut scan: Box<Scan>, bytes: Bytes) -> Result<(), Fatal> {
        let before = scan.segment.size();
        let epoch_max = self.epoch_max.unwrap_or(LeaderEpoch::MAX);
        let (base, mut aborted, mut is_abort_lost) = (scan.segment.base_offset(), Vec::new(), false);
        let scanned = scan.read(bytes, |batch| {
            let header = batch.header();
            if header.partition_leader_epoch > epoch_max {
                return false;
            }
            // What lies before the start may be of a log that was cut down to there, and of later epochs.
            let is_as_noted = || self.stored_epochs.epoch_at(self.start) <= Some(header.partition_leader_epoch);
            let is_deleted = header.last_offset() < self.start;
            if is_deleted || (header.base_offset <= self.start && (self.durable() == 0 || is_as_noted())) {
                self.epochs = LeaderEpochs::default();
            }
            if notice_epoch(header, &mut self.epochs, self.has_read_batches) {
                self.has_read_batches = true;
                if header.has_producer() && header.base_offset >= self.snapshot {
                    aborted.extend(follow(&mut self.producers, batch, self.now));
                } else if header.is_transactional() {
                    match self.follow_below_snapshot(base, batch) {
                        Abort::NothingNew => {}
                        Abort::Found(found) => aborted.push(found),
                        Abort::Lost => is_abort_lost = true,
                    }
                }
                return true;
            }
            false
        });
        if is_abort_lost {
            self.read_all_anew();
            return Ok(());
        }
        aborted.into_iter().for_each(|aborted| scan.segment.aborted_mut().push(aborted));
        self.bytes_scanned += scan.segment.size() - before;
        match scanned {
            Scanned::More => {
                self.stage = Stage::Scan(scan);
                Ok(())
            }
            Scanned::Misled => {
                self.note_mended(Mended::IndexMisled);
                self.enter_scan(Segment::new(&self.dir, base, self.now), scan.len(), 0);
                Ok(())
            }
            Scanned::Damaged(why) => Err(Fatal::new(scan.segment.log_file(), why)),
            Scanned::End { cut } => self.on_segment_end(scan, cut),
        }
    }

    fn on_segment_end(&mut self, scan: Box<Scan>, cut: u64) -> Result<(), Fatal> {
        let next_offset = scan.next_offset();
        let mut segment = scan.segment;
        if cut > 0 {
            self.bytes_cut += cut;
            self.note_mended(Mended::TornEnd);
            let (file, len) = (segment.log_file().clone(), segment.size());
            self.cut.push(WriteOp::Truncate { file, len });
            self.drop_waiting();
        }
        self.next_offset = next_offset;
        self.drop_compacted();
        let is_sealed = self.waiting.front().is_some_and(|next| next.0 == next_offset);
        if is_sealed {
            segment.seal(&mut Vec::new());
        }
        if self.stored_indexes != [segment.offsets().encode_from(0), segment.times().encode_from(0)] {
            self.mend_indexes(&segment, scan.kept_entries, is_sealed);
        }
        self.mend_aborted(&mut segment);
        self.segments.push(segment);
        self.enter_next_segment()
    }

    /// `kept`: how many entries of each were believed.
    fn mend_indexes(&mut self, segment: &Segment, mut kept: (u32, u32), is_sealed: bool) {
        let base = segment.base_offset();
        let lens = [
            (LogFile::Index(base), u64::from(kept.0) * OffsetIndex::ENTRY_BYTES),
            (LogFile::TimeIndex(base), u64::from(kept.1) * TimeIndex::ENTRY_BYTES),
        ];
        for (file, len) in lens {
            if self.files.get(&file).is_some_and(|found| *found > len) {
                self.cut.push(WriteOp::Truncate { file: layout::path(&self.dir, file), len });
            }
        }
        if is_sealed && kept.1 == 0 && !segment.times().is_empty() {
            // Whole or not at all, and after the other index: once it is there, the segment is not read again (`compact/swap.rs`).
            if !segment.offsets().is_empty() {
                self.cut.push(WriteOp::Put { file: segment.index(), bytes: segment.offsets().encode_from(0) });
            }
            self.write.push(WriteOp::Put { file: segment.time_index(), bytes: segment.times().encode_from(0) });
            kept = (segment.offsets().len(), segment.times().len());
        }
        segment.write_indexes(kept, &mut self.write);
    }

    /// Segments that lie in the one before: the end came when compaction had put it in their place, and they were not removed yet.
    fn drop_compacted(&mut self) {
        while self.waiting.get(1).is_some_and(|after| after.0 <= self.next_offset)
            && let Some((base, _)) = self.waiting.pop_front()
        {
            self.note_mended(Mended::StrayFiles);
            self.remove_segment(base);
        }
    }

    /// What follows a torn end was never durable.
    fn drop_waiting(&mut self) {
        for (base, len) in std::mem::take(&mut self.waiting) {
            self.note_mended(Mended::LaterSegments);
            self.bytes_cut += len;
            self.remove_segment(base);
        }
    }

    fn remove_segment(&mut self, base: Offset) {
        let indexes = [LogFile::Index(base), LogFile::TimeIndex(base), LogFile::TransactionIndex(base)];
        for file in [LogFile::Log(base)].into_iter().chain(indexes) {
            if self.files.contains_key(&file) {
                self.remove(file);
            }
        }
    }
}

/// Takes notice of a batch's leader epoch. What the checkpoint says of offsets from the first batch read on is forgotten
/// before (B19). False if the epoch is lower than one before it, which no log has.
fn notice_epoch(header: &BatchHeader, epochs: &mut LeaderEpochs, has_read_batches: bool) -> bool {
    if !has_read_batches {
        epochs.truncate_end(header.base_offset);
    }
    let epoch = header.partition_leader_epoch;
    if epoch < 0 || epochs.latest().is_some_and(|latest| latest > epoch) {
        return false;
    }
    epochs.assign(epoch, header.base_offset);
    true
}
