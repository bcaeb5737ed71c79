//! What a leader takes from a client, and what it makes of it (Kafka's `LogValidator`).

use crate::{
    config::TopicConfig,
    error::ErrorCode,
    ids::Offset,
    record::*,
    time::{self, Timestamp},
};

/// Wrong records that one answer names, at most: a few bytes may decompress to very many (P3). So many are a full batch of
/// librdkafka's.
pub const RECORD_ERRORS_MAX: usize = 10_000;
const KEYLESS: &str = "Compacted topic cannot accept message without key";

/// A batch that a topic takes, compressed as it will be kept.
#[derive(Clone, Debug)]
pub struct Valid {
    batch: Batch,
    /// The largest of its records. `None`: the topic wants the time of the append.
    max_timestamp: Option<Timestamp>,
}

impl Valid {
    pub fn size(&self) -> usize {
        self.batch.size()
    }

    /// As it is appended now, and that time if the topic wants it.
    pub(super) fn stamp(mut self, now: Timestamp) -> (Batch, Option<Timestamp>) {
        match self.max_timestamp {
            Some(largest) => self.batch.stamp(TimestampType::CreateTime, largest),
            None => self.batch.stamp(TimestampType::LogAppendTime, now),
        }
        (self.batch, self.max_timestamp.is_none().then_some(now))
    }
}

/// Why a batch was not appended: what Kafka's ProduceResponse carries for it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AppendRefused {
    pub error: ErrorCode,
    /// Which records, by their places, and why: `record_errors` from version 8 on (KIP-467). A producer may send the others again.
    pub records: Vec<(i32, &'static str)>,
    pub message: Option<String>,
    /// Where the log begins, or -1. By that a producer knows whether its batches may have been deleted.
    pub log_start: Offset,
}

impl AppendRefused {
    pub fn new(error: ErrorCode, message: impl Into<String>) -> Self {
        Self { message: Some(message.into()), ..error.into() }
    }
}

impl From<ErrorCode> for AppendRefused {
    fn from(error: ErrorCode) -> Self {
        Self { error, records: Vec::new(), message: None, log_start: -1 }
    }
}

/// Whether a codec has to run for such a batch. Else the time that it takes goes by the bytes that were sent.
pub(super) fn takes_effort(header: &BatchHeader, config: &TopicConfig) -> bool {
    header.compression() != Ok(Compression::None) || other_codec(header, config).is_some()
}

fn other_codec(header: &BatchHeader, config: &TopicConfig) -> Option<Compression> {
    match config.compression_type {
        CompressionType::Fixed(codec) if header.compression() != Ok(codec) => Some(codec),
        _ => None,
    }
}

/// `partition`: its name, for people. Adds to `effort` what codecs took.
pub(super) fn validate(
    mut batch: Batch,
    config: &TopicConfig,
    now: Timestamp,
    partition: &str,
    effort: &mut Effort,
) -> Result<Valid, AppendRefused> {
    let header = *batch.header();
    check_size(&batch, config)?;
    if header.base_offset != 0 {
        let message = format!("The base offset of the record batch should be 0, but it is {}", header.base_offset);
        return Err(AppendRefused::new(ErrorCode::InvalidRecord, message));
    }
    let (limits, wants_keys) = (limits(config, now), config.cleanup_policy.is_compacted);
    let checked = batch.check(&limits);
    *effort += match checked {
        Ok(checked) => checked.effort,
        Err(why) if why == BatchError::Crc || header.compression() == Ok(Compression::None) => 0,
        // It may have been the last byte that was wrong.
        Err(_) => DECOMPRESSED_BYTES_MAX as Effort,
    };
    let checked = match checked {
        Ok(checked) if checked.has_keyless && wants_keys => {
            return Err(refused_records(&batch, &limits, true, partition));
        }
        Ok(checked) => checked,
        Err(BatchError::Timestamp) => {
            // P3: that walk did not get to count the headers, which take memory once records are read.
            batch.check(&BatchLimits::any_time(limits.decompressed_bytes_max)).map_err(refused_batch)?;
            return Err(refused_records(&batch, &limits, wants_keys, partition));
        }
        Err(other) => return Err(refused_batch(other)),
    };
    if let Some(codec) = other_codec(&header, config) {
        *effort += COMPRESSING * checked.effort.max(batch.size() as Effort);
        batch = compress_again(&batch, codec, config.message_bytes_max)?;
    }
    let max_timestamp = (config.timestamp_type == TimestampType::CreateTime).then_some(checked.max_timestamp);
    Ok(Valid { batch, max_timestamp })
}

fn check_size(batch: &Batch, config: &TopicConfig) -> Result<(), AppendRefused> {
    let (size, most) = (batch.size() as u64, u64::from(config.message_bytes_max));
    if size > most {
        let message = format!("The record batch size is {size} bytes, which exceeds the maximum of {most}");
        return Err(AppendRefused::new(ErrorCode::MessageTooLarge, message));
    }
    Ok(())
}

fn limits(config: &TopicConfig, now: Timestamp) -> BatchLimits {
    let compressed_record_bytes_max = config.compressed_record_bytes_max as usize;
    let any_time = BatchLimits { compressed_record_bytes_max, ..BatchLimits::any_time(DECOMPRESSED_BYTES_MAX) };
    match config.timestamp_type {
        TimestampType::CreateTime => BatchLimits {
            timestamp_min: Timestamp(now.0.saturating_sub(time::long_millis(config.timestamp_before_max))),
            timestamp_max: Timestamp(now.0.saturating_add(time::long_millis(config.timestamp_after_max))),
            ..any_time
        },
        // The producer's times are overwritten, whatever they are.
        TimestampType::LogAppendTime => any_time,
    }
}

fn compress_again(batch: &Batch, codec: Compression, bytes_max: u32) -> Result<Batch, AppendRefused> {
    let header = batch.header();
    let mut builder = BatchBuilder::new(codec);
    for record in batch.records(DECOMPRESSED_BYTES_MAX).map_err(refused_batch)? {
        let record = record.map_err(refused_batch)?;
        builder.append(record.timestamp, record.key.as_deref(), record.value.as_deref(), &record.headers);
    }
    let producer = header.has_producer().then_some(ProducerStamp {
        producer_id: header.producer_id,
        producer_epoch: header.producer_epoch,
        base_sequence: header.base_sequence,
        is_transactional: header.is_transactional(),
    });
    builder.finish_within(producer, bytes_max as usize).ok_or_else(|| {
        let message =
            format!("In its topic's compression.type the record batch exceeds the maximum of {bytes_max} bytes");
        AppendRefused::new(ErrorCode::MessageTooLarge, message)
    })
}

/// The walk stops at the first record that is wrong. Only a batch that has one is read again, for all of them.
fn refused_records(batch: &Batch, limits: &BatchLimits, wants_keys: bool, partition: &str) -> AppendRefused {
    let untimely = BatchError::Timestamp.why();
    let (mut wrong, mut has_untimely) = (Vec::new(), false);
    let records = batch.records(limits.decompressed_bytes_max).into_iter().flatten().map_while(Result::ok);
    for (index, record) in (0..).zip(records) {
        let why = match record.key {
            None if wants_keys => KEYLESS,
            _ if limits.allows(record.timestamp) => continue,
            _ => untimely,
        };
        has_untimely |= why == untimely;
        if wrong.len() < RECORD_ERRORS_MAX {
            wrong.push((index, why));
        }
    }
    let refused = match has_untimely {
        true => AppendRefused::new(
            ErrorCode::InvalidTimestamp,
            "One or more records have been rejected due to invalid timestamp",
        ),
        false => AppendRefused::new(ErrorCode::InvalidRecord, format!("{KEYLESS} in topic partition {partition}.")),
    };
    AppendRefused { records: wrong, ..refused }
}

fn refused_batch(error: BatchError) -> AppendRefused {
    AppendRefused::new(error.code(), error.why())
}
