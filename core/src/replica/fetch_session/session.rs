//! One session: what its reader fetches, and what of that there may be something to tell of.

use super::{FetchKey, FetchPosition, Known, SessionReader, Told};
use crate::{
    ids::{Offset, TopicPartition},
    purgatory::Ticket,
    sorted::{SortedMap, SortedSet},
    time::Instant,
};

/// Partitions that sessions pass over until something happens to them, each with the session that does, and its name there.
pub(super) type Quiet = SortedMap<(TopicPartition, i32), FetchKey>;

#[derive(Clone, Debug)]
struct Cached {
    position: FetchPosition,
    /// Place in the order of service: the partition that gave records goes behind all others.
    turn: u64,
    /// As last told; -1 where nothing was.
    high_watermark: Offset,
    log_start: Offset,
    /// Where it is in `Quiet`, if it is there.
    quiet: Option<TopicPartition>,
}

#[derive(Clone, Debug)]
pub(super) struct Session {
    pub id: i32,
    pub epoch: i32,
    pub reader: SessionReader,
    pub last_used: Instant,
    /// The latest request that was parked.
    pub parked: Option<Ticket>,
    next_turn: u64,
    partitions: SortedMap<FetchKey, Cached>,
    /// Exactly the turns of all partitions that are not quiet.
    due: SortedSet<(u64, FetchKey)>,
}

impl Session {
    pub fn new(id: i32, epoch: i32, reader: SessionReader, now: Instant) -> Self {
        let (partitions, due) = (SortedMap::new(), SortedSet::new());
        Self { id, epoch, reader, last_used: now, parked: None, next_turn: 0, partitions, due }
    }

    pub fn len(&self) -> usize {
        self.partitions.len()
    }

    pub fn update(&mut self, quiet: &mut Quiet, named: Vec<(FetchKey, FetchPosition)>, forgotten: Vec<FetchKey>) {
        for (key, position) in named {
            self.put(quiet, key, position);
        }
        for key in forgotten {
            self.wake(quiet, &key);
            if let Some(cached) = self.partitions.remove(&key) {
                self.due.remove(&(cached.turn, key));
            }
        }
    }

    /// The reader wants the partition from there on.
    pub fn put(&mut self, quiet: &mut Quiet, key: FetchKey, position: FetchPosition) {
        if let Some(cached) = self.partitions.get_mut(&key) {
            if cached.position.current_leader_epoch != position.current_leader_epoch {
                // It did not take an answer that was under way when it heard of the new epoch.
                cached.high_watermark = -1;
            }
            cached.position = position;
            return self.wake(quiet, &key);
        }
        let cached = Cached { position, turn: self.next_turn, high_watermark: -1, log_start: -1, quiet: None };
        self.next_turn += 1;
        self.due.insert((cached.turn, key.clone()));
        self.partitions.insert(key, cached);
    }

    /// There may be something to tell of the partition.
    pub fn wake(&mut self, quiet: &mut Quiet, key: &FetchKey) {
        if let Some(cached) = self.partitions.get_mut(key)
            && let Some(id) = cached.quiet.take()
        {
            quiet.remove(&(id, self.id));
            self.due.insert((cached.turn, key.clone()));
        }
    }

    /// What there may be something to tell of, in order of service.
    pub fn due(&self) -> Vec<(FetchKey, FetchPosition)> {
        let position = |key: &FetchKey| self.partitions.get(key).map(|cached| cached.position);
        self.due.iter().filter_map(|(_, key)| Some((key.clone(), position(key)?))).collect()
    }

    pub fn is_worth_telling(&mut self, quiet: &mut Quiet, key: &FetchKey, told: Told) -> bool {
        let Some(cached) = self.partitions.get_mut(key) else { return true };
        let has_changed = cached.high_watermark != told.high_watermark || cached.log_start != told.log_start;
        // What was told with an error is told again in full once the error is gone.
        cached.high_watermark = if told.is_urgent { -1 } else { told.high_watermark };
        cached.log_start = told.log_start;
        if told.has_had_turn {
            self.due.remove(&(cached.turn, key.clone()));
            cached.turn = self.next_turn;
            self.next_turn += 1;
            self.due.insert((cached.turn, key.clone()));
        }
        if let Some(id) = told.quiet {
            self.due.remove(&(cached.turn, key.clone()));
            cached.quiet = Some(id);
            quiet.insert((id, self.id), key.clone());
        }
        has_changed || told.has_had_turn || told.is_urgent
    }

    pub fn known(&self, key: &FetchKey) -> Option<Known> {
        let Cached { position, high_watermark, log_start, .. } = self.partitions.get(key)?;
        Some(Known {
            replica: self.reader.replica,
            offset: position.offset,
            high_watermark: *high_watermark,
            log_start: *log_start,
        })
    }

    /// It ends.
    pub fn leave(&self, quiet: &mut Quiet) {
        for id in self.partitions.values().filter_map(|cached| cached.quiet) {
            quiet.remove(&(id, self.id));
        }
    }
}
