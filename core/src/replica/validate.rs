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

/// A batch as it will be kept, and when it was stamped if the topic wants that.
#[derive(Debug)]
pub(super) struct Valid {
    pub(super) batch: Batch,
    pub(super) append_time: Option<Timestamp>,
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

/// `partition`: its name, for people.
pub(super) fn validate(
    mut batch: Batch,
    config: &TopicConfig,
    now: Timestamp,
    partition: &str,
) -> Result<Valid, AppendRefused> {
    let header = *batch.header();
    check_size(&batch, config)?;
    if header.base_offset != 0 {
        let message = format!("The base offset of the record batch should be 0, but it is {}", header.base_offset);
        return Err(AppendRefused::new(ErrorCode::InvalidRecord, message));
    }
    let (limits, wants_keys) = (limits(config, now), config.cleanup_policy.is_compacted);
    let checked = match batch.check(&limits) {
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
    if let CompressionType::Fixed(codec) = config.compression_type
        && header.compression() != Ok(codec)
    {
        batch = compress_again(&batch, codec)?;
        check_size(&batch, config)?;
    }
    match config.timestamp_type {
        TimestampType::LogAppendTime => {
            batch.stamp(TimestampType::LogAppendTime, now);
            Ok(Valid { batch, append_time: Some(now) })
        }
        TimestampType::CreateTime => {
            batch.stamp(TimestampType::CreateTime, checked.max_timestamp);
            Ok(Valid { batch, append_time: None })
        }
    }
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

fn compress_again(batch: &Batch, codec: Compression) -> Result<Batch, AppendRefused> {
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
    Ok(builder.finish(producer))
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
