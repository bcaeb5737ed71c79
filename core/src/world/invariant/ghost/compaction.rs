//! What compaction may make of a log: S4.

use bytes::Bytes;

use super::{Checked, FoundLog, Ghost, Kept, Part, contents, log_in, records};
use crate::{
    ids::{Offset, ProducerId, TopicPartition},
    record::{Batch, Record, internal::TransactionMarker},
    sorted::{SortedMap, SortedSet},
    world::server::Server,
};

/// A record that compaction has to leave.
#[derive(Clone, Copy, Debug)]
pub(super) struct Needed {
    pub offset: Offset,
    /// Of a tombstone: only for as long as this record of its key is there.
    deletes: Option<Offset>,
}

impl Ghost {
    /// Somebody keeps of each key the last record alone, up to there.
    pub fn set_compacted_to(&mut self, offset: Offset) {
        self.compacted_to = offset;
    }

    /// Whether a compaction was done when the process ended nobody saw. Behind what it may have come to, the log is as it was.
    pub(super) fn take_compacted(&mut self, found: &FoundLog) {
        let compacted = &found.batches[..found.batches.partition_point(|kept| kept.base < self.compacted_to)];
        let Some(last) = compacted.last() else { return };
        let behind: Vec<Kept> = self.batches.iter_from(self.number_of(last.end())).copied().collect();
        self.replace(found.start, &[compacted, &behind].concat());
    }

    /// S1, S4: a compaction that was broken off has left what must stay, as far as the log was promised.
    pub fn check_broken_off(&mut self, server: &Server, id: TopicPartition) -> Checked {
        self.must_stay.retain(|needed| needed.offset < self.promised);
        let Some(log) = log_in(server, id).filter(|_| !self.must_stay.is_empty()) else { return Ok(()) };
        self.check_records(id, log.log_start_offset(), &contents(server, log, id)?)
    }

    pub fn on_compaction_begun(&mut self, server: &Server, id: TopicPartition) -> Checked {
        let Some(log) = log_in(server, id) else { return Ok(()) };
        self.must_stay = must_stay(&contents(server, log, id)?, self.high_watermark, self.decided_to);
        Ok(())
    }

    /// S4: compaction leaves every offset where it was, and what must stay.
    pub fn on_compacted(&mut self, server: &Server, id: TopicPartition) -> Checked {
        let Some(log) = log_in(server, id) else { return Ok(()) };
        let start = log.log_start_offset();
        let batches = contents(server, log, id)?;
        // What was appended in the same step is looked at next.
        let left = batches.iter().map(|batch| Kept::of(batch.header())).filter(|kept| kept.base < self.end);
        let left: Vec<Kept> = left.collect();
        if left.last().map_or(start, Kept::end) != self.end.max(start) {
            return Err(("S4", format!("{id:?} ended at {}, and compacted at {:?}", self.end, left.last())));
        }
        self.check_markers(id, start, &left)?;
        self.check_records(id, start, &batches)?;
        self.replace(start, &left);
        Ok(())
    }

    fn check_records(&self, id: TopicPartition, start: Offset, left: &[Batch]) -> Checked {
        let left: SortedSet<Offset> = left.iter().flat_map(records).map(|record| record.offset).collect();
        let mut gone = self.must_stay.iter().filter(|needed| needed.offset >= start && !left.contains(&needed.offset));
        gone.try_for_each(|&Needed { offset, deletes }| match deletes {
            None => Err(("S4", format!("{id:?}: {offset} is gone, and nothing stable had taken its place"))),
            Some(older) if older >= start && left.contains(&older) => {
                Err(("S4", format!("{id:?}: the tombstone at {offset} is gone, and {older} of its key is not")))
            }
            Some(_) => Ok(()),
        })
    }

    /// S4: a marker stays for as long as a record of its transaction does.
    fn check_markers(&self, id: TopicPartition, start: Offset, left: &[Kept]) -> Checked {
        let mut with_records = SortedSet::new();
        for had in self.batches.iter_from(self.number_of(start)) {
            let Some(part) = had.in_transaction else { continue };
            let in_its_place = left.get(left.partition_point(|kept| kept.last < had.last));
            let stays = in_its_place.is_some_and(|kept| kept.last == had.last && kept.in_transaction == Some(part));
            match part {
                Part::Records if stays => _ = with_records.insert(had.producer),
                Part::Records => {}
                Part::Marker => {
                    let is_needed = with_records.remove(&had.producer);
                    if is_needed && !stays {
                        return Err(("S4", format!("{id:?}: {had:?} is gone, and records of its transaction are not")));
                    }
                }
            }
        }
        Ok(())
    }
}

/// All records from the last stable offset on, and before it the last of each key that was not aborted.
fn must_stay(batches: &[Batch], high_watermark: Offset, decided_to: Offset) -> Vec<Needed> {
    let (stable, aborted) = transactions(batches, high_watermark, decided_to);
    let mut needed = Vec::new();
    // Of each key the records with a value, and the last one.
    let mut keys: SortedMap<Bytes, (Vec<Offset>, Offset)> = SortedMap::new();
    for batch in batches {
        let counts = !batch.header().is_control() && !aborted.contains(&batch.header().base_offset);
        for Record { offset, key, value, .. } in records(batch) {
            if offset >= stable {
                needed.push(Needed { offset, deletes: None });
            } else if let Some(key) = key.filter(|_| counts) {
                let (values, last) = keys.entry(key).or_default();
                values.extend(value.map(|_| offset));
                *last = offset;
            }
        }
    }
    for (values, offset) in keys.into_values() {
        match values.last() == Some(&offset) {
            true => needed.push(Needed { offset, deletes: None }),
            false => needed.extend(values.into_iter().map(|older| Needed { offset, deletes: Some(older) })),
        }
    }
    needed
}

/// The last stable offset, and where aborted batches begin. By the batches alone: what the broker knows of them may be wrong.
///
/// Markers count up to `decided_to`. A broker starts with the watermark that it noted last, and its snapshot of the producers may be
/// newer: a transaction whose marker all in-sync replicas had is not open again because the watermark begins in the middle of it.
fn transactions(batches: &[Batch], high_watermark: Offset, decided_to: Offset) -> (Offset, SortedSet<Offset>) {
    let mut open: SortedMap<ProducerId, Vec<Offset>> = SortedMap::new();
    let mut aborted = SortedSet::new();
    for batch in batches.iter().take_while(|batch| batch.header().base_offset < decided_to) {
        let header = batch.header();
        if let Some(marker) = TransactionMarker::of_batch(batch) {
            aborted.extend(open.remove(&marker.producer_id).filter(|_| !marker.is_committed).into_iter().flatten());
        } else if header.is_transactional() && header.record_count > 0 {
            open.entry(header.producer_id).or_default().push(header.base_offset);
        }
    }
    (open.into_values().flatten().fold(high_watermark, Offset::min), aborted)
}
