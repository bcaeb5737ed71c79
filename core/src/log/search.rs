//! ListOffsets by time: the first record at or after a timestamp (Kafka's `UnifiedLog.fetchOffsetByTimestamp`).
//!
//! Each search adds to `effort` what the batch took that it had to read.

use std::cmp::Reverse;

use bytes::Bytes;

use super::{
    Log,
    read::{ColdRange, TimestampSearch, cold_batches},
};
use crate::{
    error::ErrorCode,
    ids::Offset,
    record::{Batch, BatchHeader, Effort, STORED_BYTES_MAX},
    time::Timestamp,
};

/// Bytes searched by one load.
const SEARCH_BYTES: u32 = 256 * 1024;

impl Log {
    /// The first record from the log's start on whose timestamp is at or after `at_or_after`.
    pub fn search_timestamp(&self, at_or_after: Timestamp, effort: &mut Effort) -> TimestampSearch {
        self.search_from(self.log_start_offset(), at_or_after, effort)
    }

    /// Goes on after a load, of a range that the log has not let go of.
    ///
    /// # Errors
    /// `CorruptMessage` at a damaged batch. Told that there is no such record, a reader would go to the log's end.
    pub fn search_timestamp_in(
        &self,
        at_or_after: Timestamp,
        range: &ColdRange,
        bytes: Bytes,
        effort: &mut Effort,
    ) -> Result<TimestampSearch, ErrorCode> {
        let mut next = range.from;
        for batch in cold_batches(range, bytes) {
            let whole = batch.ok().filter(|(_, batch)| batch.crc_is_right());
            let (header, batch) = whole.ok_or(ErrorCode::CorruptMessage)?;
            if let Some(found) = find_in(range.from, at_or_after, &header, effort, || Some(batch)) {
                return Ok(found);
            }
            next = header.last_offset() + 1;
            if next >= range.below {
                // From here on the file may hold what was cut off.
                break;
            }
        }
        // Nothing whole was loaded: the file ended early or is gone, and asking again would go round for ever.
        if next == range.from {
            Err(ErrorCode::CorruptMessage)
        } else {
            Ok(self.search_from(next, at_or_after, effort))
        }
    }

    /// The first record that has the largest timestamp of all segments, even below the log's start, as in Kafka: no index knows the
    /// largest of what remains of a segment.
    pub fn search_max_timestamp(&self, effort: &mut Effort) -> TimestampSearch {
        let written = self.segments().filter(|segment| !segment.is_empty());
        match written.min_by_key(|segment| Reverse(segment.max_timestamp().0)) {
            Some(segment) => self.search_from(segment.base_offset(), segment.max_timestamp().0, effort),
            None => TimestampSearch::NotFound,
        }
    }

    fn search_from(&self, from: Offset, at_or_after: Timestamp, effort: &mut Effort) -> TimestampSearch {
        let found = self.segments_from(from).find(|segment| segment.max_timestamp().0 >= at_or_after);
        let Some(segment) = found.filter(|_| from < self.log_end_offset()) else {
            return TimestampSearch::NotFound;
        };
        let from = from.max(segment.offset_before_time(at_or_after));
        if self.hot.start().is_none_or(|start| start > from) {
            let range = self.cold_range(segment, from, self.log_end_offset(), (SEARCH_BYTES, true));
            return TimestampSearch::Load { at_or_after, range };
        }
        for batch in self.hot.from(from) {
            let Ok(header) = batch.header() else { continue };
            if let Some(found) = find_in(from, at_or_after, &header, effort, || batch.to_batch().ok()) {
                return found;
            }
        }
        TimestampSearch::NotFound
    }
}

fn find_in(
    from: Offset,
    at_or_after: Timestamp,
    header: &BatchHeader,
    effort: &mut Effort,
    batch: impl FnOnce() -> Option<Batch>,
) -> Option<TimestampSearch> {
    if header.max_timestamp < at_or_after {
        return None;
    }
    let leader_epoch = header.partition_leader_epoch;
    let records = batch()?.records(STORED_BYTES_MAX).ok()?;
    *effort += records.effort();
    let first = records.map_while(Result::ok).find(|record| record.timestamp >= at_or_after && record.offset >= from);
    match first {
        Some(first) => Some(TimestampSearch::Found { timestamp: first.timestamp, offset: first.offset, leader_epoch }),
        // P3: a header says -1 of records that are earlier than that, and so may all that follow.
        None => {
            (header.max_timestamp == Timestamp::NONE && header.record_count > 0).then_some(TimestampSearch::NotFound)
        }
    }
}
