//! The broker's one walk over a batch (`LogValidator`).

use super::{
    Batch, BatchError, BatchHeader, Compression, DECOMPRESSED_BYTES_MAX, Effort, TimestampType, records::RecordHead,
    varint::Reader,
};
use crate::{ids::Offset, time::Timestamp};

/// Records and headers of one batch together. Each may be a few bytes in it, and is a hundred for who reads it: the cleaner,
/// a search by time (P3).
const PARTS_MAX: usize = 1_000_000;
/// What the records of a batch in a log may be. They can be more than was taken: where compaction sets a delete horizon, each
/// record's time is counted from that, in up to ten bytes more.
pub const STORED_BYTES_MAX: usize = DECOMPRESSED_BYTES_MAX + 10 * PARTS_MAX;

/// How much a batch may cost.
#[derive(Clone, Copy, Debug)]
pub struct BatchLimits {
    /// Bytes after decompression: `DECOMPRESSED_BYTES_MAX` in a broker.
    pub decompressed_bytes_max: usize,
    /// `max.decompressed.message.bytes`: of one record of a compressed batch, without its length.
    pub compressed_record_bytes_max: usize,
    /// What `message.timestamp.before.max.ms` and `.after.max.ms` allow, as absolute bounds.
    pub timestamp_min: Timestamp,
    pub timestamp_max: Timestamp,
}

impl BatchLimits {
    /// Bounds on what it decompresses to only.
    pub fn any_time(decompressed_bytes_max: usize) -> Self {
        Self {
            decompressed_bytes_max,
            compressed_record_bytes_max: usize::MAX,
            timestamp_min: Timestamp(i64::MIN),
            timestamp_max: Timestamp(i64::MAX),
        }
    }

    /// -1 is a record without a timestamp, which no bound is about.
    pub fn allows(&self, timestamp: Timestamp) -> bool {
        timestamp == Timestamp::NONE || (self.timestamp_min..=self.timestamp_max).contains(&timestamp)
    }
}

/// What the walk found out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Checked {
    pub record_count: i32,
    /// The largest timestamp of the records, which the header may state wrongly.
    pub max_timestamp: Timestamp,
    /// Delta of the first record that has it (ListOffsets by max timestamp).
    pub max_timestamp_offset_delta: Offset,
    /// Some record has no key, which a compacted topic refuses.
    pub has_keyless: bool,
    /// What decompression took.
    pub effort: Effort,
}

pub(super) fn check(batch: &Batch, limits: &BatchLimits) -> Result<Checked, BatchError> {
    let header = batch.header();
    if !batch.crc_is_right() {
        return Err(BatchError::Crc);
    }
    check_header(header)?;
    match header.compression()? {
        Compression::None => walk(header, batch.body_bytes(), limits),
        codec => {
            let (records, effort) = codec.unpack(batch.body_bytes(), limits.decompressed_bytes_max)?;
            check_sizes(&records, limits.compressed_record_bytes_max)?;
            Ok(Checked { effort, ..walk(header, &records, limits)? })
        }
    }
}

/// A second walk, but only where all the records together are more than one may be: never, unless the topic says so.
fn check_sizes(records: &[u8], bytes_max: usize) -> Result<(), BatchError> {
    let mut reader = Reader::new(records);
    while reader.rest().len() > bytes_max
        && let Some(Some(record)) = reader.take_nullable()
    {
        if record.len() > bytes_max {
            return Err(BatchError::RecordTooLarge);
        }
    }
    Ok(())
}

fn check_header(header: &BatchHeader) -> Result<(), BatchError> {
    if header.is_control() || header.has_delete_horizon() {
        return Err(BatchError::Attributes);
    }
    if header.record_count <= 0 {
        return Err(BatchError::Count);
    }
    if header.last_offset_delta != header.record_count - 1 {
        return Err(BatchError::Offsets);
    }
    if header.timestamp_type() == TimestampType::LogAppendTime {
        return Err(BatchError::Timestamp);
    }
    if header.has_producer() && (header.base_sequence < 0 || header.producer_epoch < 0) {
        return Err(BatchError::Sequence);
    }
    if header.is_transactional() && !header.has_producer() {
        return Err(BatchError::Attributes);
    }
    Ok(())
}

fn walk(header: &BatchHeader, records: &[u8], limits: &BatchLimits) -> Result<Checked, BatchError> {
    let mut checked = Checked {
        record_count: header.record_count,
        max_timestamp: Timestamp::NONE,
        max_timestamp_offset_delta: 0,
        has_keyless: false,
        effort: 0,
    };
    let mut reader = Reader::new(records);
    let (mut headers, mut delta_before) = (0, None);
    for index in 0..header.record_count {
        let (head, has_key, its_headers) = walk_record(&mut reader).ok_or(BatchError::Record)?;
        headers += its_headers;
        if head.offset_delta != index {
            return Err(BatchError::Offsets);
        }
        // Where records come fast, most have the millisecond of the one before.
        if delta_before != Some(head.timestamp_delta) {
            delta_before = Some(head.timestamp_delta);
            let timestamp = header.base_timestamp.0.checked_add(head.timestamp_delta).map(Timestamp);
            let timestamp = timestamp.filter(|at| limits.allows(*at)).ok_or(BatchError::Timestamp)?;
            if timestamp > checked.max_timestamp {
                (checked.max_timestamp, checked.max_timestamp_offset_delta) = (timestamp, i64::from(index));
            }
        }
        checked.has_keyless |= !has_key;
    }
    match reader.rest().is_empty() {
        true if header.record_count as usize + headers > PARTS_MAX => Err(BatchError::TooLarge),
        true => Ok(checked),
        false => Err(BatchError::Count),
    }
}

/// Goes past one record. Says whether it has a key, and how many headers.
fn walk_record(records: &mut Reader<'_>) -> Option<(RecordHead, bool, usize)> {
    let (head, mut reader) = RecordHead::read(records)?;
    let has_key = reader.take_nullable()?.is_some();
    reader.take_nullable()?;
    let headers = reader.take_len()??;
    for _ in 0..headers {
        reader.take_nullable()??;
        reader.take_nullable()?;
    }
    reader.rest().is_empty().then_some((head, has_key, headers))
}
