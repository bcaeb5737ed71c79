//! Replication as a broker does it for all its partitions: what it fetches of leaders, what it asks of the controller.

use std::sync::Arc;

use bytes::Bytes;

use super::{
    AlteredIsr, IsrProposal, Partition, Partitions, Peers, Placement, ReplicaFetch, ReplicaFetched, fetcher::Fetcher,
    leader::FollowerPosition, partitions::is_due, throttle::Throttles,
};
use crate::{
    error::ErrorCode,
    ids::*,
    log::LogDir,
    sorted::{SortedMap, SortedSet},
    time::{Instant, sooner},
    turn::Turn,
};

#[derive(Clone, Debug, Default)]
pub(super) struct Replication {
    /// `None`: this broker is on its own.
    peers: Option<Arc<Peers>>,
    /// By leader.
    fetchers: SortedMap<BrokerId, Fetcher>,
    /// Whose in-sync set is to be changed by the controller.
    proposing: SortedSet<TopicPartition>,
    /// When each broker last fetched here while it was active, whatever partitions that told of. That of a fenced one is kept: its
    /// silence counts when it comes back.
    fetched_at: SortedMap<BrokerId, Instant>,
    /// When leaders look for replicas that fell behind.
    laggards_at: Option<Instant>,
    pub throttles: Throttles,
}

impl Replication {
    /// `None`: this broker is on its own.
    pub fn peers(&self) -> Option<&Peers> {
        self.peers.as_deref()
    }

    /// What the partition would fetch may be something else than before.
    pub fn touch(&mut self, id: TopicPartition, partition: &Partition) {
        if let Some(fetcher) = partition.followed().and_then(|leader| self.fetchers.get_mut(&leader)) {
            fetcher.touch(id);
        }
    }

    pub fn next_deadline(&self, now: Instant) -> Option<Instant> {
        let fetchers = self.fetchers.values().filter_map(|fetcher| fetcher.next_deadline(now)).min();
        sooner(fetchers, self.laggards_at)
    }

    /// The partition follows another than before, or nobody.
    pub fn move_fetcher(&mut self, id: TopicPartition, before: Option<BrokerId>, after: Option<BrokerId>) {
        if let Some(fetcher) = before.and_then(|leader| self.fetchers.get_mut(&leader)).filter(|_| before != after) {
            fetcher.remove(id);
        }
        if let Some(leader) = after {
            self.fetchers.entry(leader).or_default().add(id);
        }
    }
}

impl Partitions {
    /// The brokers that there are, as far as committed metadata tells. Gives partitions whose watermark moved by that.
    pub fn set_peers(&mut self, turn: &mut Turn<'_>, peers: Peers) -> Vec<TopicPartition> {
        if self.replication.peers.as_deref() == Some(&peers) {
            return Vec::new();
        }
        let fetches_otherwise = self.replication.peers().is_some_and(|before| before.has_room != peers.has_room);
        let peers = Arc::new(peers);
        let mut moved = Vec::new();
        for (id, partition) in self.partitions.iter_mut() {
            if partition.set_peers(turn, &peers) {
                moved.push(*id);
            }
            if fetches_otherwise {
                self.replication.touch(*id, partition);
            }
        }
        self.replication.peers = Some(peers);
        moved
    }

    /// Whether leaders are told that this broker takes no records.
    pub fn is_said_to_be_full(&self) -> bool {
        self.replication.peers().is_some_and(|peers| !peers.has_room)
    }

    /// Whether something is led here that would take records if it were led elsewhere.
    pub fn is_better_led_elsewhere(&self) -> bool {
        self.is_said_to_be_full() && self.iter().any(Partition::is_better_led_elsewhere)
    }

    /// What the controller says of a partition that has a replica here.
    pub fn follow(&mut self, turn: &mut Turn<'_>, dir: &LogDir, id: TopicPartition, placement: &Placement) {
        let (Some(partition), Some(peers)) = (self.partitions.get_mut(&id), &self.replication.peers) else { return };
        let before = partition.followed();
        partition.count_fetches(turn, &self.replication.fetched_at);
        partition.follow(turn, dir, peers, placement);
        let after = partition.followed();
        self.replication.move_fetcher(id, before, after);
    }

    /// Nothing that the controller said before counts: what is here is led, and fetched, when it says so anew.
    pub fn withhold(&mut self, dir: &LogDir) {
        self.partitions.values_mut().for_each(|partition| partition.withhold(dir));
        self.replication.fetchers.values_mut().for_each(Fetcher::clear);
        self.replication.proposing.clear();
    }

    /// What leaders are to be asked now, each one thing. Each ends in `on_replicated` or `on_not_replicated`.
    pub fn take_fetches(&mut self, now: Instant) -> Vec<(BrokerId, ReplicaFetch)> {
        let (partitions, Replication { peers, throttles, fetchers, .. }) = (&self.partitions, &mut self.replication);
        let Some(peers) = peers else { return Vec::new() };
        let closed_until = throttles.follower.closed_until(now, peers.throttle.follower);
        let next = |(leader, fetcher): (&BrokerId, &mut Fetcher)| {
            let partition = |id| partitions.get(&id);
            Some((*leader, fetcher.next(now, partition, peers, closed_until)?))
        };
        fetchers.iter_mut().filter_map(next).collect()
    }

    /// Whether consumers may read a partition here (KIP-392, B25). Who follows has everything below its own high watermark, and
    /// serves it while it hears of the leader: then the watermark moves.
    pub fn is_readable(&self, now: Instant, partition: &Partition) -> bool {
        let Replication { peers: Some(peers), fetchers, .. } = &self.replication else { return partition.is_led() };
        let fetcher = partition.followed().and_then(|leader| fetchers.get(&leader));
        let is_fresh = fetcher.is_some_and(|fetcher| fetcher.has_heard(now, peers.lag_max));
        partition.is_led() || (is_fresh && !partition.is_mending())
    }

    /// A leader answered. Gives partitions whose watermark moved by that.
    pub fn on_replicated(
        &mut self,
        turn: &mut Turn<'_>,
        dir: &mut LogDir,
        leader: BrokerId,
        fetched: ReplicaFetched,
    ) -> Vec<TopicPartition> {
        let mut moved = Vec::new();
        let now = turn.now.monotonic;
        let Replication { peers: Some(peers), fetchers, throttles, .. } = &mut self.replication else { return moved };
        let Some(fetcher) = fetchers.get_mut(&leader) else { return moved };
        for (id, fetched) in fetched.partitions {
            let Some(partition) = self.partitions.get_mut(&id) else { continue };
            // Another may lead it by now, or the same in another epoch.
            if partition.followed() == Some(leader) && fetcher.is_awaited(now, id, partition) {
                let before = partition.high_watermark();
                if partition.config().follower_throttled.contains(id.partition, peers.me) {
                    // Paid off from when it was asked for. Else each answer for one that is in sync would close the throttle just as
                    // the next Fetch is made, and those that catch up would be in none (L6).
                    throttles.follower.note(fetcher.asked_at, peers.throttle.follower, fetched.records.len() as u64);
                }
                let has_records = !fetched.records.is_empty();
                match partition.on_fetched(turn, dir, fetched) {
                    Ok(()) => fetcher.on_taken(id, has_records),
                    Err(_) => fetcher.rest(now, id),
                }
                if partition.high_watermark() != before {
                    moved.push(id);
                }
            }
        }
        fetcher.on_answer(now, fetched.session);
        moved
    }

    /// The leader could not be asked, did not answer, or refused the request as a whole.
    pub fn on_not_replicated(&mut self, now: Instant, leader: BrokerId, why: Option<ErrorCode>) {
        let is_session = matches!(
            why,
            Some(
                ErrorCode::FetchSessionIdNotFound
                    | ErrorCode::InvalidFetchSessionEpoch
                    | ErrorCode::FetchSessionTopicIdError
            )
        );
        if let Some(fetcher) = self.replication.fetchers.get_mut(&leader) {
            fetcher.on_lost(now, is_session);
        }
    }

    /// A follower's Fetch says where it is. True if a watermark moved.
    pub fn on_position(&mut self, turn: &mut Turn<'_>, id: TopicPartition, at: FollowerPosition) -> bool {
        let Some(partition) = self.partitions.get_mut(&id) else { return false };
        partition.count_fetches(turn, &self.replication.fetched_at);
        let has_moved = partition.on_position(turn, at);
        if partition.is_changing_in_sync() {
            self.replication.proposing.insert(id);
        }
        has_moved
    }

    /// A follower's Fetch has said all its positions, if it had any.
    pub fn on_fetched_by(&mut self, now: Instant, replica: BrokerId) {
        if self.replication.peers().is_some_and(|peers| peers.active.contains_key(&replica)) {
            self.replication.fetched_at.insert(replica, now);
        }
    }

    /// Every now and then leaders look who fell behind (`ReplicaManager.maybeShrinkIsr`). Gives partitions whose watermark moved
    /// by that.
    pub(super) fn look_for_laggards(&mut self, turn: &mut Turn<'_>) -> Vec<TopicPartition> {
        let mut moved = Vec::new();
        let Some(every) = self.replication.peers.as_ref().map(|peers| peers.lag_max / 2) else { return moved };
        if is_due(&mut self.replication.laggards_at, turn.now.monotonic, every) {
            for (id, partition) in self.partitions.iter_mut() {
                partition.count_fetches(turn, &self.replication.fetched_at);
                if partition.may_shrink(turn) {
                    self.replication.proposing.insert(*id);
                }
                // L3: a replica that was about to join and stays behind has no set to be taken out of. Its time is just over.
                if partition.advance(turn) {
                    moved.push(*id);
                }
            }
        }
        moved
    }

    /// What is to be asked of the controller now, once. Each ends in `on_proposal_answer`.
    pub fn take_proposals(&mut self) -> Vec<IsrProposal> {
        let proposing = std::mem::take(&mut self.replication.proposing);
        proposing.into_iter().filter_map(|id| self.partitions.get_mut(&id)?.take_proposal()).collect()
    }

    /// What the controller said to a proposal; `None`: nothing.
    pub fn on_proposal_answer(
        &mut self,
        turn: &mut Turn<'_>,
        id: TopicPartition,
        answer: Option<Result<AlteredIsr, ErrorCode>>,
    ) {
        let Some(partition) = self.partitions.get_mut(&id) else { return };
        partition.count_fetches(turn, &self.replication.fetched_at);
        if partition.on_proposal_answer(turn, answer) {
            self.replication.proposing.insert(id);
        }
    }

    /// A load ended. `None`: it failed. True if it was the cleaner's, or for a replica whose end is
    /// cut off.
    pub fn on_loaded(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir, io: IoId, bytes: Option<&Bytes>) -> bool {
        if self.on_cleaner_loaded(turn.now.monotonic, dir, io, bytes) {
            return true;
        }
        for (id, partition) in self.partitions.iter_mut() {
            if partition.on_loaded(turn, dir, io, bytes) {
                self.replication.touch(*id, partition);
                return true;
            }
        }
        false
    }
}
