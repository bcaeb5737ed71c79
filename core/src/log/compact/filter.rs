//! What of each batch stays (Kafka's `Cleaner.shouldRetainRecord`, `CleanedTransactionMetadata`; KIP-534).

use super::keys::Keys;
use crate::{
    ids::*,
    log::Log,
    record::{Batch, BatchError, BatchHeader, COMPRESSING, Compression, Effort, Record, Records, STORED_BYTES_MAX},
    sorted::{SortedMap, SortedSet},
    time::Timestamp,
};

/// What is left of a batch.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Left {
    All,
    Part(Batch),
    Nothing,
}

#[derive(Clone, Debug)]
pub(super) struct Filter {
    keys: Keys,
    /// Below it `keys` know what was written last; from here on everything stays.
    known_to: Offset,
    /// Of transactions that were aborted: whose, and from where to its marker.
    aborted: SortedMap<(ProducerId, Offset), Offset>,
    /// Producers of whose transaction batches were found, and its marker not yet.
    in_transaction: SortedSet<ProducerId>,
    /// Of each producer the epoch, and where its last batch ends if it sent one in that.
    producers: SortedMap<ProducerId, (ProducerEpoch, Option<Offset>)>,
    /// Where the batches end that producers may send again, and by which a leader knows that.
    repeatable: SortedSet<Offset>,
    now: Timestamp,
    /// Until when tombstones stay that are seen for the first time.
    horizon: Timestamp,
    /// Of all records that were looked at, or compressed again.
    effort: Effort,
}

impl Filter {
    pub fn new(log: &Log, key_bytes_max: u64, (now, horizon): (Timestamp, Timestamp)) -> Self {
        let aborted = log.segments().flat_map(|segment| segment.aborted().iter());
        let last = |(id, entry): (ProducerId, &crate::log::producer_state::ProducerEntry)| {
            (id, (entry.epoch, entry.batches.back().map(|batch| batch.last_offset)))
        };
        let repeatable = log.producers().iter().flat_map(|(_, entry)| &entry.batches);
        Self {
            keys: Keys::new(key_bytes_max),
            known_to: 0,
            aborted: aborted.map(|one| ((one.producer_id, one.first_offset), one.last_offset)).collect(),
            in_transaction: SortedSet::new(),
            producers: log.producers().iter().map(last).collect(),
            repeatable: repeatable.map(|batch| batch.last_offset).collect(),
            now,
            horizon,
            effort: 0,
        }
    }

    pub fn known_to(&self) -> Offset {
        self.known_to
    }

    pub fn effort(&self) -> Effort {
        self.effort
    }

    /// The next batch is the first of its log: no transaction has any before it.
    pub fn forget_transactions(&mut self) {
        self.in_transaction = SortedSet::new();
    }

    fn records(&mut self, batch: &Batch) -> Result<Records, BatchError> {
        batch.records(STORED_BYTES_MAX).inspect(|records| self.effort += records.effort())
    }

    /// Takes notice of a batch's keys, from `from` on. False: there is no room for all of them, and nothing behind it is known.
    pub fn learn(&mut self, batch: &Batch, from: Offset) -> Result<bool, BatchError> {
        let header = batch.header();
        if header.last_offset() >= from && !header.is_control() && !self.is_aborted(header) {
            for record in self.records(batch)? {
                let Record { offset, key, .. } = record?;
                if offset >= from && key.is_some_and(|key| !self.keys.put(&key, offset)) {
                    self.known_to = offset;
                    return Ok(false);
                }
            }
        }
        self.known_to = header.last_offset() + 1;
        Ok(true)
    }

    pub fn left_of(&mut self, batch: &Batch) -> Result<Left, BatchError> {
        let header = batch.header();
        if header.is_control() {
            return self.left_of_marker(batch);
        }
        // Also of one without records: who reads the log anew would find a transaction that never ends.
        if header.is_transactional() {
            self.in_transaction.insert(header.producer_id);
        }
        // T1: a replica may have nothing else to know them by. What is of a transaction was answered before that ended.
        let is_repeatable = !header.is_transactional() && self.repeatable.contains(&header.last_offset());
        let is_needed = is_repeatable || self.is_last_of_producer(header);
        if header.record_count == 0 {
            return Ok(if is_needed { Left::All } else { Left::Nothing });
        }
        let (mut kept, effort_before) = (Vec::new(), self.effort);
        if !self.is_aborted(header) {
            for record in self.records(batch)? {
                let record = record?;
                if self.stays(&record, header.delete_horizon()) {
                    kept.push(record);
                }
            }
        }
        let has_tombstone = kept.iter().any(|record| record.value.is_none());
        let horizon = header.delete_horizon().or(has_tombstone.then_some(self.horizon));
        if kept.len() == header.record_count as usize && horizon == header.delete_horizon() {
            return Ok(Left::All);
        }
        match kept.is_empty() {
            // Its sequence is what the next one has to follow (T08).
            true if is_needed => Ok(Left::Part(batch.with_only(&[], None)?)),
            true => Ok(Left::Nothing),
            false => {
                if header.compression()? != Compression::None {
                    self.effort += COMPRESSING * (self.effort - effort_before);
                }
                Ok(Left::Part(batch.with_only(&kept, horizon)?))
            }
        }
    }

    /// T09: a marker stays as long as anything of its transaction was there, and for its readers a while longer.
    fn left_of_marker(&mut self, batch: &Batch) -> Result<Left, BatchError> {
        let header = batch.header();
        let had_records = self.in_transaction.remove(&header.producer_id);
        if had_records || header.last_offset() >= self.known_to {
            return Ok(Left::All);
        }
        match header.delete_horizon() {
            None => {
                let records = self.records(batch)?.collect::<Result<Vec<_>, _>>()?;
                Ok(Left::Part(batch.with_only(&records, Some(self.horizon))?))
            }
            Some(horizon) if horizon <= self.now && !self.is_last_of_producer(header) => Ok(Left::Nothing),
            Some(_) => Ok(Left::All),
        }
    }

    fn stays(&self, record: &Record, horizon: Option<Timestamp>) -> bool {
        if record.offset >= self.known_to {
            return true;
        }
        // Kafka lets go of what has no key, too: no compacted topic takes it.
        let Some(key) = &record.key else { return false };
        let is_latest = self.keys.latest(key).is_none_or(|latest| record.offset >= latest);
        is_latest && (record.value.is_some() || horizon.is_none_or(|horizon| self.now < horizon))
    }

    fn is_aborted(&self, header: &BatchHeader) -> bool {
        let of_producer = (header.producer_id, 0)..=(header.producer_id, header.base_offset);
        let before = self.aborted.range(of_producer).next_back();
        header.is_transactional() && before.is_some_and(|(_, marker)| *marker > header.base_offset)
    }

    fn is_last_of_producer(&self, header: &BatchHeader) -> bool {
        self.producers.get(&header.producer_id).is_some_and(|(epoch, last)| match last {
            Some(last) => *last == header.last_offset(),
            None => header.is_control() && *epoch == header.producer_epoch,
        })
    }
}
