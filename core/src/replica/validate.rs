//! What a leader takes from a client, and what it makes of it (Kafka's `LogValidator`).

use crate::{
    config::TopicConfig,
    error::ErrorCode,
    record::*,
    time::{self, Timestamp},
};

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
    /// Which record, and why: `record_errors` from version 8 on.
    pub record: Option<(i32, &'static str)>,
    pub message: Option<String>,
}

impl From<ErrorCode> for AppendRefused {
    fn from(error: ErrorCode) -> Self {
        Self { error, record: None, message: None }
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
        return Err(refused(ErrorCode::InvalidRecord, message));
    }
    let checked = batch.check(&limits(config, now)).map_err(refused_batch)?;
    if let Some(index) = checked.keyless.filter(|_| config.cleanup_policy.is_compacted) {
        let why = "Compacted topic cannot accept message without key";
        let message = Some(format!("{why} in topic partition {partition}."));
        return Err(AppendRefused { error: ErrorCode::InvalidRecord, record: Some((index, why)), message });
    }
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
        return Err(refused(ErrorCode::MessageTooLarge, message));
    }
    Ok(())
}

fn limits(config: &TopicConfig, now: Timestamp) -> BatchLimits {
    match config.timestamp_type {
        TimestampType::CreateTime => BatchLimits {
            decompressed_bytes_max: DECOMPRESSED_BYTES_MAX,
            timestamp_min: Timestamp(now.0.saturating_sub(time::long_millis(config.timestamp_before_max))),
            timestamp_max: Timestamp(now.0.saturating_add(time::long_millis(config.timestamp_after_max))),
        },
        // The producer's times are overwritten, whatever they are.
        TimestampType::LogAppendTime => BatchLimits::any_time(DECOMPRESSED_BYTES_MAX),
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

fn refused_batch(error: BatchError) -> AppendRefused {
    AppendRefused {
        error: error.code(),
        record: error.record().map(|index| (index, error.why())),
        message: Some(error.to_string()),
    }
}

fn refused(error: ErrorCode, message: impl Into<String>) -> AppendRefused {
    AppendRefused { error, record: None, message: Some(message.into()) }
}
