//! What may not be in a history. Names and definitions are those of Jepsen's Kafka checker, as far as they apply to one
//! partition at a time.
//!
//! - `inconsistent-offsets`: an offset had two values.
//! - `duplicate`: a value that was sent once only stands at two offsets. Not if the second was appended by a replica that began
//!   behind the first (`invariant/beginnings.rs`).
//! - `lost-write`: a value was acknowledged, a later one was read, and it was not.
//! - `unseen`: the same of a value behind which nothing was read.
//! - `G1a`: a value that was refused was read.
//! - `precommitted-read`: a value was read before it was sent.
//! - `poll-skip`, `nonmonotonic-poll`: between two polls of one reader values are left out, or come again.
//! - `int-poll-skip`, `int-nonmonotonic-poll`: the same within one poll.
//! - `nonmonotonic-send`: of two sends the later one stands before the earlier one.
//! - `offset-rewrite` (ours): a value does not stand where its acknowledgement says.
//!
//! Where values stand is taken from everything that was read and from acknowledgements. A log may have gaps: only what is known
//! to hold something can be left out, and of a compacted log only the last record of a key.
//!
//! Transactions bring `G1b`, `G1c` and their kin: a pass of its own over the same `Standing`.

use std::ops::Range;

use super::{Anomaly, History, Key, Operation, Outcome, Recorded, TransferEnd};
use crate::{
    ids::Offset,
    sorted::{SortedMap, SortedSet},
    time::Instant,
};

/// Where the values of one log stand.
#[derive(Debug, Default)]
struct Standing {
    at: SortedSet<(Offset, u64)>,
    /// Of those that were read, where.
    read: SortedSet<(u64, Offset)>,
    /// The last readers': from where on, and what.
    last: Option<(Offset, SortedSet<u64>)>,
    /// Of each key where they found its last record.
    latest: SortedMap<u64, Offset>,
    /// The last offset that anybody read.
    bound: Option<Offset>,
    /// The offsets that hold something which compaction has taken from no replica, in order.
    lasting: Vec<Offset>,
}

impl Standing {
    fn note(&mut self, offset: Offset, value: u64) {
        self.at.insert((offset, value));
    }

    /// What is at an offset: one value, or the log contradicts itself.
    fn values(&self, offset: Offset) -> Vec<u64> {
        self.at.range((offset, u64::MIN)..=(offset, u64::MAX)).map(|(_, value)| *value).collect()
    }

    /// Where a value was read.
    fn offsets(&self, value: u64) -> Vec<Offset> {
        self.read.range((value, Offset::MIN)..=(value, Offset::MAX)).map(|(_, offset)| *offset).collect()
    }

    /// Whether who reads `to` right after `from` has missed something.
    fn skips(&self, from: Offset, to: Offset) -> bool {
        to > from + 1 && self.lasting.get(self.lasting.partition_point(|at| *at <= from)).is_some_and(|next| *next < to)
    }
}

impl History {
    /// Everything in it that may not be. Of a log that `has_lost` records, as it may, only the order within a poll is checked.
    /// `was_unknown`: whether the replica that appended at the second offset began behind the first.
    pub fn check(
        &self,
        has_lost: impl Fn(Key) -> bool,
        key_of: impl Fn(u64) -> Option<u64>,
        was_unknown: impl Fn(Key, Offset, Offset) -> bool,
    ) -> Vec<Anomaly> {
        let mut standings = self.standings(&key_of);
        let mut found = Vec::new();
        self.check_within_polls(&standings, &has_lost, &mut found);
        standings.retain(|key, _| !has_lost(*key));
        check_offsets(&standings, &mut found);
        self.check_sends(&standings, &key_of, &was_unknown, &mut found);
        self.check_polls(&standings, &mut found);
        self.check_order_of_sends(&standings, &mut found);
        self.check_order_under_way(&standings, &was_unknown, &mut found);
        found
    }

    /// A committed record that is there to the end, and that no member was given, though their group says it `has_read` that part.
    pub(in crate::world) fn passed_over(
        &self,
        has_read: impl Fn(Key) -> Option<Range<Offset>>,
        key_of: impl Fn(u64) -> Option<u64>,
    ) -> Option<(Key, Offset)> {
        let mut owed = self.committed();
        self.given().for_each(|(_, _, value)| _ = owed.remove(&value));
        self.kept().filter(|_| !self.has_group_read_more).find_map(|recorded| {
            let Operation::Read { key, records, .. } = &recorded.operation else { return None };
            let (read, latest) = (has_read(*key)?, latest(records, &key_of));
            let mut missed = records.iter().filter(|(at, value)| read.contains(at) && owed.contains(value));
            let (at, _) = missed.find(|(at, value)| key_of(*value).is_none_or(|key| latest.get(&key) == Some(at)))?;
            Some((*key, *at))
        })
    }

    /// Values that count if they are in a log: not those that may have been aborted, which compaction takes whatever is behind
    /// them, nor a script's, of which nothing is known.
    fn committed(&self) -> SortedSet<u64> {
        let mut committed = SortedSet::new();
        for recorded in self.recorded() {
            if let Operation::Send { values, .. } = &recorded.operation {
                committed.extend(values.iter().copied());
            }
        }
        let others = self.transfers().filter(|transfer| transfer.end != TransferEnd::Committed);
        others.flat_map(|transfer| &transfer.values).for_each(|(_, value)| _ = committed.remove(value));
        committed
    }

    fn kept(&self) -> impl Iterator<Item = &Recorded> {
        self.recorded().filter(|recorded| !self.is_forgotten(recorded.operation.key()))
    }

    fn standings(&self, key_of: &impl Fn(u64) -> Option<u64>) -> SortedMap<Key, Standing> {
        let mut standings: SortedMap<Key, Standing> = SortedMap::new();
        for recorded in self.kept() {
            let standing = standings.entry(recorded.operation.key()).or_default();
            match &recorded.operation {
                Operation::Send { values, outcome: Outcome::Acknowledged(base), .. } => {
                    for (value, offset) in values.iter().zip(*base..) {
                        standing.note(offset, *value);
                    }
                }
                Operation::Poll { records, .. } | Operation::Read { records, .. } => {
                    for (offset, value) in records {
                        standing.note(*offset, *value);
                        standing.read.insert((*value, *offset));
                        standing.bound = standing.bound.max(Some(*offset));
                    }
                    if let Operation::Read { start, .. } = &recorded.operation {
                        standing.last = Some((*start, records.iter().map(|(_, value)| *value).collect()));
                        standing.latest = latest(records, key_of);
                    }
                }
                Operation::Send { .. } | Operation::Reset { .. } => {}
            }
        }
        let committed = self.committed();
        for Standing { at, latest, lasting, .. } in standings.values_mut() {
            let lasts = |(offset, value): &&(Offset, u64)| {
                key_of(*value).is_none_or(|key| latest.get(&key) == Some(offset) && committed.contains(value))
            };
            *lasting = at.iter().filter(lasts).map(|(offset, _)| *offset).collect();
        }
        standings
    }

    fn check_sends(
        &self,
        standings: &SortedMap<Key, Standing>,
        key_of: &impl Fn(u64) -> Option<u64>,
        was_unknown: &impl Fn(Key, Offset, Offset) -> bool,
        found: &mut Vec<Anomaly>,
    ) {
        let mut begun: SortedMap<u64, Instant> = SortedMap::new();
        let committed = self.committed();
        for recorded in self.kept() {
            let Operation::Send { key, values, outcome, is_once } = &recorded.operation else { continue };
            let Some(standing) = standings.get(key) else { continue };
            for (value, place) in values.iter().zip(0..) {
                begun.insert(*value, recorded.begun);
                let at = standing.offsets(*value);
                let mut anomaly = |code, what: String| found.push(Anomaly { code, what: format!("{key:?}: {what}") });
                if *is_once && at.windows(2).any(|both| !was_unknown(*key, both[0], both[1])) {
                    anomaly("duplicate", format!("{value} at {at:?}"));
                }
                match outcome {
                    Outcome::Refused if !at.is_empty() => {
                        anomaly("G1a", format!("{value} was refused and was read at {at:?}"));
                    }
                    Outcome::Acknowledged(base) => {
                        let offset = base + place;
                        let is_elsewhere = at.iter().any(|at| !was_unknown(*key, offset.min(*at), offset.max(*at)));
                        if *is_once && is_elsewhere && !at.contains(&offset) {
                            anomaly("offset-rewrite", format!("{value} was acknowledged at {offset} and is at {at:?}"));
                        }
                        // S4: compaction takes what was written again later.
                        let is_overwritten = || {
                            let is_older = |key| standing.latest.get(&key) > Some(&offset);
                            key_of(*value).is_some_and(|key| is_older(key) || !committed.contains(value))
                        };
                        let is_missing = |(start, seen): &(Offset, SortedSet<u64>)| {
                            offset >= *start && !seen.contains(value) && !is_overwritten()
                        };
                        if standing.last.as_ref().is_some_and(is_missing) {
                            let is_within = standing.bound.is_some_and(|bound| offset < bound);
                            let code = if is_within { "lost-write" } else { "unseen" };
                            anomaly(code, format!("{value} was acknowledged at {offset} and is not there"));
                        }
                    }
                    Outcome::Refused | Outcome::Unknown => {}
                }
            }
        }
        self.check_times(&begun, found);
    }

    fn check_times(&self, begun: &SortedMap<u64, Instant>, found: &mut Vec<Anomaly>) {
        for recorded in self.kept() {
            let Some(records) = recorded.operation.records() else { continue };
            for (offset, value) in records {
                if begun.get(value).is_some_and(|begun| *begun > recorded.ended) {
                    let what =
                        format!("{:?}: {value} was read at {offset} before it was sent", recorded.operation.key());
                    found.push(Anomaly { code: "precommitted-read", what });
                }
            }
        }
    }

    /// Where something may be gone (`has_gaps`), a marker may lie in its place, and nobody reads that.
    fn check_within_polls(
        &self,
        standings: &SortedMap<Key, Standing>,
        has_gaps: impl Fn(Key) -> bool,
        found: &mut Vec<Anomaly>,
    ) {
        for recorded in self.kept() {
            let Some(records) = recorded.operation.records() else { continue };
            let key = recorded.operation.key();
            let Some(standing) = standings.get(&key) else { continue };
            for pair in records.windows(2) {
                let (before, after) = (pair[0].0, pair[1].0);
                let code = match after > before {
                    true if standing.skips(before, after) && !has_gaps(key) => "int-poll-skip",
                    true => continue,
                    false => "int-nonmonotonic-poll",
                };
                found.push(Anomaly { code, what: format!("{key:?}: from {before} to {after}") });
            }
        }
    }

    /// Between two polls of one reader, unless it was told to go on elsewhere.
    fn check_polls(&self, standings: &SortedMap<Key, Standing>, found: &mut Vec<Anomaly>) {
        let mut left_off: SortedMap<(u32, Key), Offset> = SortedMap::new();
        for recorded in self.kept() {
            let reader = (recorded.visitor, recorded.operation.key());
            match &recorded.operation {
                Operation::Reset { .. } => _ = left_off.remove(&reader),
                Operation::Poll { key, records } => {
                    let (Some((first, _)), Some((last, _))) = (records.first(), records.last()) else { continue };
                    let before = left_off.insert(reader, *last);
                    let code = match standings.get(key).zip(before) {
                        Some((standing, before)) if standing.skips(before, *first) => "poll-skip",
                        Some((_, before)) if *first <= before => "nonmonotonic-poll",
                        _ => continue,
                    };
                    let what = format!("{key:?}: visitor {} left off at {before:?} and goes on at {first}", reader.0);
                    found.push(Anomaly { code, what });
                }
                Operation::Send { .. } | Operation::Read { .. } => {}
            }
        }
    }

    /// A send that began after another had been acknowledged stands behind it.
    fn check_order_of_sends(&self, standings: &SortedMap<Key, Standing>, found: &mut Vec<Anomaly>) {
        // In the order in which they ended: when, and the furthest offset until then.
        let mut ended: SortedMap<(u32, Key), Vec<(Instant, Offset)>> = SortedMap::new();
        for recorded in self.kept() {
            let Operation::Send { key, outcome: Outcome::Acknowledged(base), .. } = &recorded.operation else {
                continue;
            };
            let before = ended.entry((recorded.visitor, *key)).or_default();
            let earlier = before.partition_point(|(ended, _)| *ended <= recorded.begun);
            if let Some((_, furthest)) = earlier.checked_sub(1).and_then(|last| before.get(last))
                && standings.contains_key(key)
                && base <= furthest
            {
                let what = format!("{key:?}: visitor {} sent to {base} after {furthest}", recorded.visitor);
                found.push(Anomaly { code: "nonmonotonic-send", what });
            }
            let furthest = before.last().map_or(*base, |(_, furthest)| *base.max(furthest));
            before.push((recorded.ended, furthest));
        }
    }

    /// Under a producer id sends keep their order though they are under way together.
    fn check_order_under_way(
        &self,
        standings: &SortedMap<Key, Standing>,
        was_unknown: &impl Fn(Key, Offset, Offset) -> bool,
        found: &mut Vec<Anomaly>,
    ) {
        // In the order in which they were begun, which is nearly that in which they ended: the first value, and its offset.
        let mut sent: SortedMap<(u32, Key), Vec<(u64, Offset)>> = SortedMap::new();
        for Recorded { visitor, operation, .. } in self.kept() {
            let Operation::Send { key, values, outcome: Outcome::Acknowledged(base), is_once: true } = operation else {
                continue;
            };
            let Some(value) = values.first().filter(|_| standings.contains_key(key)) else { continue };
            let others = sent.entry((*visitor, *key)).or_default();
            let place = others.partition_point(|(other, _)| other < value);
            let (before, behind) = others.split_at(place);
            // The earlier one may be acknowledged where it was appended a second time, and the later one where it was first.
            let is_swapped = |earlier, later| later < earlier && !was_unknown(*key, later, earlier);
            if before.last().is_some_and(|(_, at)| is_swapped(*at, *base))
                || behind.first().is_some_and(|(_, at)| is_swapped(*base, *at))
            {
                let what =
                    format!("{key:?}: what visitor {visitor} sent to {base} has changed places with another send");
                found.push(Anomaly { code: "nonmonotonic-send", what });
            }
            others.insert(place, (*value, *base));
        }
    }
}

/// Of each key where its last record is.
fn latest(records: &[(Offset, u64)], key_of: &impl Fn(u64) -> Option<u64>) -> SortedMap<u64, Offset> {
    records.iter().filter_map(|(offset, value)| Some((key_of(*value)?, *offset))).collect()
}

fn check_offsets(standings: &SortedMap<Key, Standing>, found: &mut Vec<Anomaly>) {
    for (key, standing) in standings {
        let neighbours = standing.at.iter().zip(standing.at.iter().skip(1));
        let twice: SortedSet<Offset> =
            neighbours.filter(|(one, other)| one.0 == other.0).map(|((offset, _), _)| *offset).collect();
        for offset in twice {
            let values = standing.values(offset);
            found.push(Anomaly { code: "inconsistent-offsets", what: format!("{key:?} at {offset}: {values:?}") });
        }
    }
}

impl Operation {
    fn key(&self) -> Key {
        match self {
            Self::Send { key, .. } | Self::Poll { key, .. } | Self::Reset { key } | Self::Read { key, .. } => *key,
        }
    }

    fn records(&self) -> Option<&[(Offset, u64)]> {
        match self {
            Self::Poll { records, .. } | Self::Read { records, .. } => Some(records),
            Self::Send { .. } | Self::Reset { .. } => None,
        }
    }
}
