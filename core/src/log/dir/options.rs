//! What a log dir is opened with.

use std::time::Duration;

/// Sizes and times of a log dir. Kafka's names where Kafka has one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DirOptions {
    /// Memory for batches that are committed. What is not committed comes on top.
    pub hot_bytes_max: u64,
    /// `producer.id.expiration.ms`.
    pub producer_expiration: Duration,
    /// `producer.id.expiration.check.interval.ms`: how often such producers are looked for.
    pub producer_expiration_check: Duration,
    /// `log.flush.offset.checkpoint.interval.ms`: how often recovery points are written, at least.
    pub checkpoint: Duration,
    /// `replica.high.watermark.checkpoint.interval.ms`.
    pub high_watermarks: Duration,
    /// Recovery points are also written after this many bytes for every eight logs that they go to, which bounds what an unclean start
    /// reads again.
    pub checkpoint_bytes: u64,
    /// Size of the document that is given up when storage is full.
    pub kept_room: u32,
    /// How often a read-only dir looks whether there is room again.
    pub retry: Duration,
    /// Bytes that recovery loads at once.
    pub load_bytes: u32,
}

impl Default for DirOptions {
    fn default() -> Self {
        Self {
            hot_bytes_max: 64 * 1024 * 1024,
            producer_expiration: Duration::from_secs(86_400),
            producer_expiration_check: Duration::from_secs(600),
            checkpoint: Duration::from_secs(60),
            high_watermarks: Duration::from_secs(5),
            checkpoint_bytes: 16 * 1024 * 1024,
            kept_room: 128 * 1024,
            retry: Duration::from_secs(5),
            load_bytes: 1024 * 1024,
        }
    }
}
