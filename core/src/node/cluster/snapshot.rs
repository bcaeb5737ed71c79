//! Snapshots of the image stand in for the log behind them: a start reads the latest, and what follows it.

use bytes::Bytes;

use super::Cluster;
use crate::{
    broker::Broker,
    ids::Offset,
    quorum::{CommittedBatch, LogPosition, SnapshotRefused},
    record::internal::metadata::MetadataRecord,
    time::Timestamp,
    turn::Turn,
};

/// `metadata.log.max.record.bytes.between.snapshots`.
pub(super) const BYTES_BETWEEN: u64 = 20 * 1024 * 1024;
/// A batch of a snapshot ends with the record that brings it to so many bytes.
const BATCH_BYTES: usize = 64 * 1024;

/// How far the image is, and what the log has grown by since the last snapshot.
#[derive(Clone, Debug, Default)]
pub(super) struct Progress {
    end: LogPosition,
    timestamp: Timestamp,
    bytes: u64,
}

impl Progress {
    pub fn end(&self) -> Offset {
        self.end.offset
    }

    pub fn on_batch(&mut self, batch: &CommittedBatch) {
        (self.end, self.timestamp) = (batch.end, batch.timestamp);
        self.bytes += batch.size as u64;
    }

    /// A snapshot stands for everything before it.
    pub fn begin_at(&mut self, end: LogPosition) {
        *self = Self { end, ..Self::default() };
    }
}

impl Cluster {
    /// Writes a snapshot where enough was committed since the last one.
    pub(super) fn keep_snapshot(&mut self, turn: &mut Turn<'_>, broker: &mut Broker) {
        let end = self.progress.end();
        // Q9: a controller that decides has its records before they are read back, which may take a load.
        let is_whole = self.incoming.is_none() && self.log.told_end() == end && self.controller.image_end() <= end;
        let is_due = self.progress.bytes >= self.options.snapshot_bytes;
        if is_due && is_whole && !self.controller.is_in_transaction() {
            // Where it cannot be now it can later: the log has everything.
            self.progress.bytes = 0;
            _ = self.write_snapshot(turn, broker);
        }
    }

    fn write_snapshot(&mut self, turn: &mut Turn<'_>, broker: &mut Broker) -> Result<(), SnapshotRefused> {
        let (end, timestamp) = (self.progress.end, self.progress.timestamp);
        self.log.begin_snapshot(turn, broker.dir_mut(), end, timestamp.0)?;
        let records: Vec<Bytes> = self.controller.image().to_records().iter().map(MetadataRecord::encode).collect();
        for records in batches(&records) {
            self.log.add_to_snapshot(turn, broker.dir_mut(), records)?;
        }
        self.log.finish_snapshot(turn, broker.dir_mut())
    }
}

fn batches(records: &[Bytes]) -> impl Iterator<Item = &[Bytes]> {
    let mut bytes = 0;
    records.chunk_by(move |last, _| {
        bytes += last.len();
        let has_room = bytes < BATCH_BYTES;
        if !has_room {
            bytes = 0;
        }
        has_room
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn batches_are_bounded_by_their_bytes() {
        let lengths = |len, count| {
            let records = vec![Bytes::from(vec![0; len]); count];
            batches(&records).map(<[_]>::len).collect::<Vec<_>>()
        };
        assert_eq!(lengths(32_000, 7), [3, 3, 1]);
        assert_eq!(lengths(10, 2_000), [2_000]);
    }
}
