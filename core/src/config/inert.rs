//! Configs of a topic that are checked, kept and told, and change nothing (decision 18).
//!
//! No client can tell whether a Kafka goes by them: they tune how it writes its files, or belong to something that is off there
//! by default. A value that would turn such a thing on is refused.

use super::{configs, value::within};

configs! { InertConfig;
    /// Kept, and without effect here: a codec has one level.
    gzip_level: i32 = "compression.gzip.level", true, "-1", |level| if matches!(level, -1 | 1..=9) { Ok(()) } else { Err("Value must be between 1 and 9 or equal to -1".into()) };
    /// Kept, and without effect here: a codec has one level.
    lz4_level: i32 = "compression.lz4.level", true, "9", |level| within((*level).into(), 1, 17);
    /// Kept, and without effect here: a codec has one level.
    zstd_level: i32 = "compression.zstd.level", true, "3", |level| within((*level).into(), -131_072, 22);
    /// Kept, and without effect here: the files of a segment go with it.
    file_delete_delay: u64 = "file.delete.delay.ms", true, "60000";
    /// Kept, and without effect here, as in a Kafka without `log.flush.scheduler.interval.ms`.
    flush_interval: u64 = "flush.ms", true, "9223372036854775807";
    /// Kept, and without effect here: the indexes have an entry for every 4096 bytes.
    index_interval_bytes: u32 = "index.interval.bytes", true, "4096";
    /// Kept, and without effect here: files grow as they are written.
    preallocate: bool = "preallocate", true, "false";
    /// Only `false`: all segments are kept by the brokers.
    remote_storage: bool = "remote.storage.enable", true, "false", |is_on| if *is_on { Err("There is no remote storage".into()) } else { Ok(()) };
    /// Kept, and without effect where there is no remote storage.
    local_retention_bytes: i64 = "local.retention.bytes", true, "-2", |bytes| within(*bytes, -2, i64::MAX);
    /// Kept, and without effect where there is no remote storage.
    local_retention: i64 = "local.retention.ms", true, "-2", |time| within(*time, -2, i64::MAX);
    /// Kept, and without effect where there is no remote storage.
    remote_copy_lag_bytes: i64 = "remote.copy.lag.bytes", true, "-1", |bytes| within(*bytes, -1, i64::MAX);
    /// Kept, and without effect where there is no remote storage.
    remote_copy_lag: i64 = "remote.copy.lag.ms", true, "0", |time| within(*time, -1, i64::MAX);
    /// Kept, and without effect where there is no remote storage.
    remote_copy_disable: bool = "remote.log.copy.disable", true, "false";
    /// Kept, and without effect where there is no remote storage.
    remote_delete_on_disable: bool = "remote.log.delete.on.disable", true, "false";
}
