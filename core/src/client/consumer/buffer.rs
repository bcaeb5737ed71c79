//! Records of one partition that were fetched and not given out.
//!
//! Control batches are for brokers and never given out; of a transaction that was aborted a reader of what is committed gets
//! nothing (`CompletedFetch`).

use std::collections::VecDeque;

use super::partition::Position;
use crate::{
    client::ClientError,
    config::consumer::IsolationLevel,
    ids::*,
    record::{Batch, Effort, Record, Records},
    sorted::{SortedSet, sort},
};

/// A batch decompresses to no more.
const BATCH_BYTES_MAX: usize = 1 << 28;
/// What the key of an abort marker says behind its version.
const ABORT: [u8; 2] = [0, 0];

#[derive(Clone, Debug)]
pub(super) struct Buffer {
    /// Of the answer that brought it. What came first is given out first, or a partition that always has more would starve the others.
    pub arrival: u64,
    batches: VecDeque<Batch>,
    /// Why nothing more can be read.
    failure: Option<ClientError>,
    /// What is left of the batch that stood first, and its leader epoch.
    current: Option<(Records, LeaderEpoch, Offset)>,
    isolation: IsolationLevel,
    /// Where transactions begin that were aborted, and whose they are; in the order of their offsets.
    aborted: VecDeque<(Offset, ProducerId)>,
    /// Producers whose records are of an aborted transaction from here on.
    aborting: SortedSet<ProducerId>,
}

impl Buffer {
    pub fn new(
        arrival: u64,
        batches: Vec<Batch>,
        isolation: IsolationLevel,
        mut aborted: Vec<(Offset, ProducerId)>,
    ) -> Self {
        sort(&mut aborted);
        let (batches, aborted) = (batches.into(), aborted.into());
        Self { arrival, batches, failure: None, current: None, isolation, aborted, aborting: SortedSet::new() }
    }

    /// In the place of records: it is told in their turn, and not to who has gone elsewhere meanwhile.
    pub fn failed(arrival: u64, why: ClientError) -> Self {
        Self { failure: Some(why), ..Self::new(arrival, Vec::new(), IsolationLevel::ReadUncommitted, Vec::new()) }
    }

    /// The next record from `position` on, which moves behind it. `None`: that was all. A batch adds to `effort` when it is begun.
    pub fn next(&mut self, position: &mut Position, effort: &mut Effort) -> Result<Option<Record>, ClientError> {
        loop {
            if let Some((records, epoch, last)) = &mut self.current {
                match records.next().transpose().map_err(ClientError::Corrupt)? {
                    Some(record) if record.offset < position.offset => continue,
                    Some(record) => {
                        *position = Position { offset: record.offset.saturating_add(1), epoch: Some(*epoch) };
                        return Ok(Some(record));
                    }
                    None => {
                        // Compaction leaves batches that end behind their last record.
                        *position =
                            Position { offset: position.offset.max(last.saturating_add(1)), epoch: Some(*epoch) };
                        self.current = None;
                    }
                }
            }
            let Some(batch) = self.batches.pop_front() else { return self.failure.take().map_or(Ok(None), Err) };
            let (epoch, last) = (batch.header().partition_leader_epoch, batch.header().last_offset());
            if self.is_given_out(&batch)? {
                let records = batch.records(BATCH_BYTES_MAX).map_err(ClientError::Corrupt)?;
                *effort += records.effort();
                self.current = Some((records, epoch, last));
            } else {
                *position = Position { offset: position.offset.max(last.saturating_add(1)), epoch: Some(epoch) };
            }
        }
    }

    fn is_given_out(&mut self, batch: &Batch) -> Result<bool, ClientError> {
        let header = batch.header();
        if self.isolation == IsolationLevel::ReadCommitted && header.has_producer() {
            while self.aborted.front().is_some_and(|(first, _)| *first <= header.last_offset()) {
                self.aborting.extend(self.aborted.pop_front().map(|(_, producer)| producer));
            }
            if header.is_control() {
                let mut records = batch.records(BATCH_BYTES_MAX).map_err(ClientError::Corrupt)?;
                let marker = records.next().transpose().map_err(ClientError::Corrupt)?;
                let key = marker.and_then(|marker| marker.key);
                if key.is_some_and(|key| key.get(2..4) == Some(&ABORT)) {
                    self.aborting.remove(&header.producer_id);
                }
            } else if header.is_transactional() && self.aborting.contains(&header.producer_id) {
                return Ok(false);
            }
        }
        Ok(!header.is_control())
    }
}
