//! What can be wrong with a batch, and what Kafka answers for it.

use std::fmt;

use crate::error::ErrorCode;

/// Why bytes are not a batch we keep.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BatchError {
    /// Fewer bytes than the header or the length claims, or more than one batch where one was due.
    Truncated,
    /// A length that no batch can have.
    Length,
    /// Magic 0 and 1 are formats of old; anything else nobody knows.
    Magic(i8),
    Crc,
    /// A control batch, or an attribute that a client may not set.
    Attributes,
    Count,
    Offsets,
    /// Outside what the topic allows.
    Timestamp,
    Sequence,
    UnknownCompression,
    /// The compressed bytes do not decompress.
    Compressed,
    /// More bytes once they are decompressed, more blocks, or more records and headers, than are allowed.
    TooLarge,
    /// A record's own lengths do not add up.
    Record,
    /// One record of a compressed batch is larger than the topic allows.
    RecordTooLarge,
}

impl BatchError {
    /// What Kafka answers for it (`DefaultRecordBatch.ensureValid`, `LogValidator`).
    pub fn code(self) -> ErrorCode {
        match self {
            Self::Truncated | Self::Length | Self::Crc => ErrorCode::CorruptMessage,
            // Its CRC is right, so it is as it was made. After CORRUPT_MESSAGE a producer would send it again and again.
            Self::Compressed => ErrorCode::InvalidRecord,
            Self::Timestamp => ErrorCode::InvalidTimestamp,
            Self::UnknownCompression => ErrorCode::UnsupportedCompressionType,
            Self::TooLarge => ErrorCode::MessageTooLarge,
            Self::Magic(_)
            | Self::Attributes
            | Self::Count
            | Self::Offsets
            | Self::Sequence
            | Self::Record
            | Self::RecordTooLarge => ErrorCode::InvalidRecord,
        }
    }

    /// In words, as `record_errors` and `error_message` of a Produce answer carry them.
    pub fn why(self) -> &'static str {
        match self {
            Self::Truncated => "the record set is not exactly one whole batch",
            Self::Length => "the batch's length is impossible",
            Self::Magic(_) => "the batch's magic is not 2",
            Self::Crc => "the batch's CRC-32C does not match its bytes",
            Self::Attributes => "the batch carries attributes that a client may not set",
            Self::Count => "the batch's record count is not that of its records",
            Self::Offsets => "the batch's offsets are not consecutive",
            Self::Timestamp => "the timestamp is outside what the topic allows",
            Self::Sequence => "an idempotent batch has no base sequence",
            Self::UnknownCompression => "the batch names a codec that does not exist",
            Self::Compressed => "the compressed records do not decompress",
            Self::TooLarge => "the batch holds more than is allowed, once it is decompressed",
            Self::Record => "a record's lengths do not add up",
            Self::RecordTooLarge => "a record is larger than max.decompressed.message.bytes, once it is decompressed",
        }
    }
}

impl fmt::Display for BatchError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.why())
    }
}

impl std::error::Error for BatchError {}
