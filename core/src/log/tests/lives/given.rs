//! What a log was given, and what it must therefore say. None of the log's own code has a part in that.

use crate::{
    ids::*,
    log::Log,
    record::{Batch, BatchHeader, internal::TransactionMarker},
    sorted::SortedSet,
    time::Timestamp,
};

pub(super) const IDEMPOTENT: ProducerId = 7;

/// Batches of one record each, with their offsets. No two have the same time, not even in two logs.
#[derive(Clone, Debug, Default)]
pub(super) struct Given(pub Vec<Batch>);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fate {
    Committed,
    Aborted,
    Open,
}

impl Given {
    pub fn below(&self, end: Offset) -> Self {
        Self(self.0.iter().filter(|batch| batch.header().base_offset < end).cloned().collect())
    }

    fn fate(&self, header: &BatchHeader) -> Fate {
        let behind = self.0.iter().filter(|batch| batch.header().base_offset > header.base_offset);
        let mut markers = behind.filter_map(TransactionMarker::of_batch);
        match header.is_transactional().then(|| markers.find(|marker| marker.producer_id == header.producer_id)) {
            None | Some(Some(TransactionMarker { is_committed: true, .. })) => Fate::Committed,
            Some(Some(_)) => Fate::Aborted,
            Some(None) => Fate::Open,
        }
    }

    /// Those that compaction may take of a log that begins at `start`, by their times.
    pub fn needless(&self, start: Offset) -> Vec<Timestamp> {
        let mut keys = SortedSet::new();
        let is_needless = |batch: &&Batch| {
            let key = batch.records(1_000).unwrap().next().unwrap().unwrap().key;
            match self.fate(batch.header()) {
                _ if batch.header().is_control() || batch.header().base_offset < start => true,
                Fate::Committed => !keys.insert(key),
                fate => fate == Fate::Aborted,
            }
        };
        self.0.iter().rev().filter(is_needless).map(|batch| batch.header().max_timestamp).collect()
    }

    /// Of what was given up to the log's end. `found`: what is read from the log.
    pub fn check(&self, log: &Log, found: &[Batch], needless: &SortedSet<Timestamp>) -> Result<(), String> {
        let (start, end) = (log.log_start_offset(), log.log_end_offset());
        let given = Vec::from_iter(self.0.iter().map(Batch::header).filter(|header| header.base_offset >= start));
        if given.len() as Offset != end - start {
            return Err(format!("S1: not all of {start}..{end} was given"));
        }
        let mut kept = Vec::new();
        for header in given {
            let is_there = |found: &&BatchHeader| found.base_offset == header.base_offset && found.record_count > 0;
            match found.iter().map(Batch::header).find(is_there) {
                Some(found) if found.max_timestamp == header.max_timestamp => kept.push(header),
                None if needless.contains(&header.max_timestamp) => {}
                _ => return Err(format!("S4: offset {} is lost, or another", header.base_offset)),
            }
        }
        kept.retain(|header| !header.is_control());
        self.check_transactions(log, &kept)?;
        self.check_sequence(log, needless)
    }

    fn check_transactions(&self, log: &Log, kept: &[&BatchHeader]) -> Result<(), String> {
        for header in kept.iter().filter(|header| header.is_transactional()) {
            let is_listed = log.segments().flat_map(|segment| segment.aborted().iter()).any(|aborted| {
                aborted.producer_id == header.producer_id
                    && (aborted.first_offset..aborted.last_offset).contains(&header.base_offset)
            });
            if is_listed != (self.fate(header) == Fate::Aborted) {
                return Err(format!("T2: offset {} is {:?}", header.base_offset, self.fate(header)));
            }
        }
        // What began before the log does may be forgotten with its beginning.
        let end = log.log_end_offset();
        let open = |header: &BatchHeader| {
            (!header.is_control() && self.fate(header) == Fate::Open).then_some(header.base_offset)
        };
        for (producer, entry) in log.producers().iter().filter(|(_, entry)| entry.transaction_start.is_some()) {
            let mut own = self.0.iter().map(Batch::header).filter(|header| header.producer_id == producer);
            if !own.any(|header| open(header) == entry.transaction_start) {
                return Err(format!("T2: {producer} has nothing open at {:?}", entry.transaction_start));
            }
        }
        let least = self.0.iter().map(Batch::header).find_map(open).unwrap_or(end);
        let most = kept.iter().copied().find_map(open).unwrap_or(end);
        match log.producers().first_unstable(end).unwrap_or(end) {
            unstable if (least..=most).contains(&unstable) => Ok(()),
            unstable => Err(format!("T2: it is unstable from {unstable} on, not from {least}..={most}")),
        }
    }

    /// To know an earlier batch for the last is worse than to know none: the next one would be refused.
    fn check_sequence(&self, log: &Log, needless: &SortedSet<Timestamp>) -> Result<(), String> {
        let last = self.0.iter().map(Batch::header).rfind(|header| header.producer_id == IDEMPOTENT);
        let known = log.producers().get(IDEMPOTENT).and_then(|entry| entry.batches.back());
        match (last, known.map(|batch| batch.last_offset)) {
            (None, None) => Ok(()),
            (Some(last), None) if last.base_offset < log.log_start_offset() => Ok(()),
            (Some(last), known) if known == Some(last.base_offset) || needless.contains(&last.max_timestamp) => Ok(()),
            (last, known) => Err(format!("T1: {known:?} for {:?}", last.map(|last| last.base_offset))),
        }
    }
}
