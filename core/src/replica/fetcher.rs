//! What a broker fetches of one leader: all partitions that follow it, in one session (KIP-227), one request at a time.

use std::time::Duration;

use super::{Fetched, Partition, Peers, fetch_session::FetchPosition};
use crate::{
    ids::TopicPartition,
    sorted::{SortedMap, SortedSet},
    time::{Instant, sooner},
};

/// `replica.fetch.backoff.ms`.
const BACKOFF: Duration = Duration::from_millis(1000);
/// The first rest after a refusal, each further one twice as long. Kafka begins with the longest, so that the first record of a
/// topic waits a second where a follower heard of it before the leader did.
const FIRST_REST: Duration = Duration::from_millis(25);

/// One Fetch of a follower. Topics go by their ids.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ReplicaFetch {
    pub session: i32,
    pub session_epoch: i32,
    /// What the leader does not know yet.
    pub named: Vec<(TopicPartition, FetchPosition)>,
    pub forgotten: Vec<TopicPartition>,
    /// Some are left out for so long, throttled or refused. Were it to wait longer at the leader, so would they.
    pub wait_max: Option<Duration>,
}

#[derive(Clone, Copy, Debug)]
struct Rest {
    length: Duration,
    /// `None`: it is over.
    until: Option<Instant>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Fetcher {
    /// All that follow this leader, each with its turn: who got records last is last.
    partitions: SortedMap<TopicPartition, u64>,
    last_turn: u64,
    session: i32,
    /// 0: the next request begins a session.
    session_epoch: i32,
    /// What is in the session, from where on, as the leader was told.
    told: SortedMap<TopicPartition, FetchPosition>,
    /// What may want something else than it was told.
    changed: SortedSet<TopicPartition>,
    /// Refused since the leader last had something for them.
    refused: SortedMap<TopicPartition, Rest>,
    is_asking: bool,
    /// When it began to, the last time.
    pub asked_at: Instant,
    rests_until: Instant,
    /// When the leader answered last.
    heard_at: Option<Instant>,
}

impl Fetcher {
    pub fn add(&mut self, id: TopicPartition) {
        self.partitions.insert(id, 0);
        self.refused.remove(&id);
        self.changed.insert(id);
    }

    pub fn remove(&mut self, id: TopicPartition) {
        self.partitions.remove(&id);
        self.refused.remove(&id);
        self.changed.insert(id);
    }

    /// Nothing follows this leader any more. A Fetch that is under way stays so: were another one sent behind it, each answer
    /// from then on would be taken for that to the request after its own.
    pub fn clear(&mut self) {
        *self = Self { is_asking: self.is_asking, ..Self::default() };
    }

    /// Its position may be another.
    pub fn touch(&mut self, id: TopicPartition) {
        if self.partitions.contains_key(&id) {
            self.changed.insert(id);
        }
    }

    /// What is to be asked now. `closed_until`: until when none of those that are throttled are asked for.
    pub fn next<'a>(
        &mut self,
        now: Instant,
        partition: impl Fn(TopicPartition) -> Option<&'a Partition>,
        peers: &Peers,
        closed_until: Option<Instant>,
    ) -> Option<ReplicaFetch> {
        if self.is_asking || self.rests_until > now {
            return None;
        }
        self.end_rests(now);
        // A Fetch that went without them would keep what they have from the leader for as long as it waits there. All
        // that one answer brought is written at once, and no other comes before the next Fetch.
        let following = self.changed.iter().filter(|id| self.partitions.contains_key(id));
        let is_soon_ready = |partition: &Partition| partition.is_writing() || partition.is_beginning && peers.has_room;
        if following.filter_map(|id| partition(*id)).any(is_soon_ready) {
            return None;
        }
        if let Some(until) = closed_until {
            let is_throttled = |id| partition(id).is_some_and(|partition| partition.is_throttled(peers.me));
            // The throttle may be raised or taken away meanwhile.
            self.rest_all(until.min(now + BACKOFF), is_throttled);
        }
        if self.session_epoch == 0 {
            self.told.clear();
            self.changed = self.partitions.keys().copied().collect();
        }
        let fetch = self.tell_changes(|id| partition(id)?.fetch_position(now, peers.bytes_to_fetch()));
        // A session without partitions ends by itself.
        if self.told.is_empty() {
            let ends = !fetch.forgotten.is_empty();
            self.session_epoch = 0;
            self.is_asking = ends;
            return ends.then_some(fetch);
        }
        (self.is_asking, self.asked_at) = (true, now);
        Some(ReplicaFetch { wait_max: self.first_rest_end(now).map(|end| end.since(now)), ..fetch })
    }

    fn end_rests(&mut self, now: Instant) {
        for (id, rest) in self.refused.iter_mut() {
            if rest.until.take_if(|until| *until <= now).is_some() {
                self.changed.insert(*id);
            }
        }
    }

    fn first_rest_end(&self, now: Instant) -> Option<Instant> {
        self.refused.values().filter_map(|rest| rest.until).filter(|until| *until > now).min()
    }

    fn rest_all(&mut self, until: Instant, is_meant: impl Fn(TopicPartition) -> bool) {
        for id in self.partitions.keys().filter(|id| is_meant(**id)) {
            self.refused.insert(*id, Rest { length: FIRST_REST, until: Some(until) });
            self.changed.insert(*id);
        }
    }

    /// A request that says what the leader was not told: from where on a partition is wanted, or that it is not.
    fn tell_changes(&mut self, wanted: impl Fn(TopicPartition) -> Option<FetchPosition>) -> ReplicaFetch {
        let mut fetch =
            ReplicaFetch { session: self.session, session_epoch: self.session_epoch, ..ReplicaFetch::default() };
        let mut in_turn = SortedSet::new();
        for id in std::mem::take(&mut self.changed) {
            // The first may fill the answer. Of those that are in its session the leader keeps the turns itself.
            let turn = self.partitions.get(&id).filter(|_| !self.told.contains_key(&id));
            in_turn.insert((turn.copied().unwrap_or(0), id));
        }
        for &(_, id) in in_turn.iter() {
            let is_resting = self.refused.get(&id).is_some_and(|rest| rest.until.is_some());
            let is_wanted = self.partitions.contains_key(&id) && !is_resting;
            match wanted(id).filter(|_| is_wanted) {
                Some(position) if self.told.get(&id) != Some(&position) => {
                    self.told.insert(id, position);
                    fetch.named.push((id, position));
                }
                Some(_) => {}
                None if self.told.remove(&id).is_some() => fetch.forgotten.push(id),
                None => {}
            }
        }
        fetch
    }

    /// Whether the leader answered within that time.
    pub fn has_heard(&self, now: Instant, within: Duration) -> bool {
        self.heard_at.is_some_and(|at| now.since(at) <= within)
    }

    /// The leader answered, in this session (0: it keeps none).
    pub fn on_answer(&mut self, now: Instant, session: i32) {
        (self.is_asking, self.heard_at) = (false, Some(now));
        (self.session, self.session_epoch) = match (session, self.told.is_empty()) {
            (0, _) | (_, true) => (0, 0),
            (session, false) if self.session_epoch == i32::MAX => (session, 1),
            (session, false) => (session, self.session_epoch + 1),
        };
    }

    /// Whether an answer for the partition is one to where it is. It goes on from elsewhere then.
    pub fn is_awaited(&mut self, now: Instant, id: TopicPartition, partition: &Partition) -> bool {
        self.changed.insert(id);
        let Some(told) = self.told.get(&id) else { return false };
        partition.fetch_position(now, told.bytes_max).is_some_and(|position| position.is_same_place(told))
    }

    /// The leader refused it: it is asked for again after a while.
    pub fn rest(&mut self, now: Instant, id: TopicPartition) {
        let length = self.refused.get(&id).map_or(FIRST_REST, |rest| BACKOFF.min(2 * rest.length));
        self.refused.insert(id, Rest { length, until: Some(now + length) });
        self.changed.insert(id);
    }

    /// The leader had something for it.
    pub fn on_taken(&mut self, id: TopicPartition, has_records: bool) {
        self.refused.remove(&id);
        if let Some(turn) = self.partitions.get_mut(&id).filter(|_| has_records) {
            self.last_turn += 1;
            *turn = self.last_turn;
        }
    }

    /// There is no answer, or none to the request as a whole. `is_session`: the session alone was refused.
    pub fn on_lost(&mut self, now: Instant, is_session: bool) {
        (self.is_asking, self.session_epoch) = (false, 0);
        if !is_session {
            self.rests_until = now + BACKOFF;
        }
    }

    /// When there may be something to ask that there is not now.
    pub fn next_deadline(&self, now: Instant) -> Option<Instant> {
        let rests = Some(self.rests_until).filter(|until| *until > now && !self.partitions.is_empty());
        if self.is_asking { None } else { sooner(rests, self.first_rest_end(now)) }
    }
}

/// What one leader answered.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ReplicaFetched {
    pub session: i32,
    pub partitions: Vec<(TopicPartition, Fetched)>,
}
