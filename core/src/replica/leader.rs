//! A leader's knowledge of the other replicas: how far each is, and who is in sync (KIP-497, KIP-841, KIP-903, KIP-966).
//!
//! ```text
//! Settled ──a replica caught up or fell behind──▶ Wanted ──sent──▶ Sent ──agreed to more──▶ Settled
//!    ▲                                              ▲               │ refused, or agreed to fewer
//!    │                                              └─ unanswered ──┤
//!    └──────── the partition's next epoch ────────── Overtaken ◀────┘
//! ```
//! Until the controller has agreed, whoever may be in sync counts: the committed set and the proposed one together, the
//! *maximal* in-sync set.
//!
//! Differs from Kafka: a leader that stays into another epoch forgets where its followers are, since somebody else may have led in
//! between. And the high watermark moves as soon as a replica that was joining is refused, fenced or found to lag; Kafka's with the
//! next records. A replica that leaves counts until the metadata says so; in Kafka until the controller's answer does.
//!
//! Differs from Kafka, where a broker whose only disk is full halts: here it serves what it has. It neither leads nor is in sync where
//! `min.insync.replicas` others have room, and says that it has none by fetching 0 bytes.

use std::{cmp::Ordering, sync::Arc};

use super::{AlteredIsr, IsrProposal, Peers, Placement, ProposedReplica};
use crate::{error::ErrorCode, ids::*, sorted::SortedMap, time::Instant};

/// Another replica, as its Fetches tell of it.
#[derive(Clone, Copy, Debug)]
struct Follower {
    /// Where its log ended, and began, at its latest Fetch in this leader epoch.
    seen: Option<Seen>,
    /// When it last had everything that there was.
    caught_up_at: Option<Instant>,
    /// Its latest Fetch asked for no bytes, whether or not it was at a place that this log has.
    is_full: bool,
}

#[derive(Clone, Copy, Debug)]
struct Seen {
    log_end: Offset,
    log_start: Offset,
    /// Of its broker.
    epoch: BrokerEpoch,
    at: Instant,
    /// Where the leader's log ended then.
    leader_end: Offset,
}

/// What a follower's Fetch says of its log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FollowerPosition {
    pub replica: BrokerId,
    /// Of its broker's registration.
    pub epoch: BrokerEpoch,
    pub log_end: Offset,
    pub log_start: Offset,
    /// It can take more records.
    pub has_room: bool,
}

#[derive(Clone, Debug)]
struct Proposed {
    in_sync: Vec<BrokerId>,
    stage: Stage,
    /// A copy of it was sent and not answered: it may still come to the controller, whatever is said of a later one.
    is_loose: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    Wanted,
    Sent,
    /// What the controller has now comes with the metadata.
    Overtaken,
}

/// Who is in sync, and why the high watermark is where it is.
#[derive(Clone, Debug)]
pub(super) struct Leader {
    peers: Arc<Peers>,
    placement: Placement,
    /// Where the log ended when this epoch began. Who is in sync has everything before it.
    epoch_start: Offset,
    followers: SortedMap<BrokerId, Follower>,
    proposed: Option<Proposed>,
}

impl Leader {
    pub fn new(now: Instant, peers: Arc<Peers>, placement: Placement, epoch_start: Offset) -> Self {
        let mut leader = Self { peers, placement, epoch_start, followers: SortedMap::new(), proposed: None };
        leader.follow_replicas(now);
        leader
    }

    pub fn placement(&self) -> &Placement {
        &self.placement
    }

    pub fn epoch_start(&self) -> Offset {
        self.epoch_start
    }

    pub fn set_peers(&mut self, peers: &Arc<Peers>) {
        self.peers = Arc::clone(peers);
    }

    /// The controller says something new of the partition, in the same leader epoch.
    pub fn follow(&mut self, now: Instant, placement: &Placement) {
        match placement.partition_epoch.cmp(&self.placement.partition_epoch) {
            Ordering::Less => return,
            // The answer to a proposal came first. It does not tell of replicas.
            Ordering::Equal => {}
            Ordering::Greater => self.proposed = None,
        }
        self.placement = placement.clone();
        self.follow_replicas(now);
    }

    fn follow_replicas(&mut self, now: Instant) {
        let Self { peers, placement, followers, .. } = self;
        followers.retain(|id, _| placement.replicas.contains(id));
        for id in placement.replicas.iter().filter(|id| **id != peers.me) {
            // Who is in sync has a lag's time to show it.
            let caught_up_at = placement.in_sync.contains(id).then_some(now);
            followers.entry(*id).or_insert(Follower { seen: None, caught_up_at, is_full: false });
        }
    }

    pub fn has_replica(&self, id: BrokerId) -> bool {
        self.followers.contains_key(&id)
    }

    /// Whether there are as many in sync as the topic wants, or as there are replicas.
    pub fn has_enough_in_sync(&self, wanted: u32) -> bool {
        self.placement.in_sync.len() >= self.placement.replicas.len().min(wanted as usize)
    }

    /// R5, B07: whoever may be in sync by now.
    pub fn is_maximal(&self, id: BrokerId) -> bool {
        self.placement.in_sync.contains(&id)
            || self.proposed.as_ref().is_some_and(|proposed| proposed.in_sync.contains(&id))
    }

    /// Whether a replica, this one too, can take no records while enough of those in sync can (decision 40).
    fn is_in_the_way(&self, id: BrokerId, in_sync_min: u32) -> bool {
        let has_room = |id: &BrokerId| match *id == self.peers.me {
            true => Some(self.peers.has_room),
            false => self.followers.get(id).filter(|it| it.is_full || it.seen.is_some()).map(|it| !it.is_full),
        };
        let with_room = || self.placement.in_sync.iter().filter(|id| has_room(id) == Some(true)).count();
        has_room(&id) == Some(false) && with_room() >= in_sync_min as usize
    }

    /// Fewer than the minimum will do if they all have room: `acks=1` is taken there, and the lead cannot go round among the full.
    pub fn is_to_hand_over(&self, in_sync_min: u32) -> bool {
        let others = self.placement.in_sync.len().saturating_sub(1) as u32;
        others > 0 && self.is_in_the_way(self.peers.me, in_sync_min.min(others))
    }

    pub fn has_proposal(&self) -> bool {
        self.proposed.is_some()
    }

    /// A follower says where it is. True if its log's end or start moved, or its room came or went.
    pub fn on_position(&mut self, now: Instant, at: FollowerPosition, leader_end: Offset) -> bool {
        let Some(follower) = self.followers.get_mut(&at.replica) else { return false };
        let before = follower.seen;
        // A request of an earlier run that was under way for long. The run that is registered is always heard, as in Kafka: one
        // Fetch with an epoch that nobody has would silence it for good.
        if before.is_some_and(|seen| seen.epoch > at.epoch) && !self.peers.is_eligible(at.replica, at.epoch) {
            return false;
        }
        if at.log_end >= leader_end {
            follower.caught_up_at = Some(now);
        } else if let Some(seen) = before.filter(|seen| at.log_end >= seen.leader_end) {
            follower.caught_up_at = follower.caught_up_at.max(Some(seen.at));
        }
        let FollowerPosition { epoch, log_end, log_start, has_room, .. } = at;
        follower.seen = Some(Seen { log_end, log_start, epoch, at: now, leader_end });
        let had_room = !std::mem::replace(&mut follower.is_full, !has_room);
        had_room != has_room || before.is_none_or(|seen| (seen.log_end, seen.log_start) != (log_end, log_start))
    }

    /// A follower's log does not fit this one, and it has no room to mend that. True if that is news.
    pub fn on_stuck(&mut self, id: BrokerId) -> bool {
        self.followers.get_mut(&id).is_some_and(|follower| !std::mem::replace(&mut follower.is_full, true))
    }

    /// Who is level at `log_end` is taken to have been so until now: its Fetches tell of no partition that nothing happens to.
    pub fn credit_level(&mut self, now: Instant, log_end: Offset) {
        for (id, follower) in self.followers.iter_mut() {
            if self.placement.in_sync.contains(id) && follower.seen.is_some_and(|seen| seen.log_end == log_end) {
                follower.caught_up_at = Some(now);
            }
        }
    }

    /// But not for longer than its broker has fetched at all: who fell silent while nothing was written gets no new time by an append.
    pub fn discount_silence(&mut self, fetched_at: &SortedMap<BrokerId, Instant>) {
        for (id, follower) in self.followers.iter_mut() {
            if let (Some(seen), Some(latest)) = (follower.seen, fetched_at.get(id)) {
                follower.caught_up_at = follower.caught_up_at.min(Some(seen.at.max(*latest)));
            }
        }
    }

    /// Whether the replica is in sync and said that it has everything.
    pub fn is_level(&self, id: BrokerId, log_end: Offset) -> bool {
        let seen = self.followers.get(&id).and_then(|follower| follower.seen);
        self.placement.in_sync.contains(&id) && seen.is_some_and(|seen| seen.log_end == log_end)
    }

    /// What all that count have, `own_end` being this replica's part. `None`: it must stay where it is.
    ///
    /// A replica that is about to join counts too, or it would never reach a watermark that runs ahead of it.
    pub fn watermark(&self, now: Instant, own_end: Offset, log_end: Offset, in_sync_min: u32) -> Option<Offset> {
        if !self.has_enough_in_sync(in_sync_min) {
            return None;
        }
        let mut watermark = own_end;
        for (id, follower) in self.followers.iter() {
            let is_joining = || {
                self.is_caught_up(follower, now, log_end)
                    && follower.seen.is_some_and(|seen| self.peers.is_eligible(*id, seen.epoch))
                    && !self.is_in_the_way(*id, in_sync_min)
            };
            if self.is_maximal(*id) || is_joining() {
                watermark = watermark.min(follower.seen?.log_end);
            }
        }
        Some(watermark)
    }

    /// Where every live replica's log begins at least, `own_start` being this one's. One that is out of sync and has no room gets no
    /// further than one that is down.
    pub fn low_watermark(&self, own_start: Offset) -> Offset {
        let live = self.followers.iter().filter(|(id, follower)| {
            self.peers.active.contains_key(id) && (!follower.is_full || self.is_maximal(**id))
        });
        live.map(|(_, follower)| follower.seen.map_or(0, |seen| seen.log_start)).fold(own_start, Offset::min)
    }

    /// Whom of the replicas in sync that are near a reader it may read from: who has what it asks for, and most beyond that
    /// (`RackAwareReplicaSelector`).
    pub fn nearest(&self, offset: Offset, is_near: impl Fn(BrokerId) -> bool) -> Option<BrokerId> {
        let candidate = |(id, follower): (&BrokerId, &Follower)| {
            let seen = follower.seen.filter(|seen| (seen.log_start..=seen.log_end).contains(&offset))?;
            let may_serve = self.placement.in_sync.contains(id) && is_near(*id);
            may_serve.then_some((seen.log_end, follower.caught_up_at, *id))
        };
        self.followers.iter().filter_map(candidate).max().map(|(.., id)| id)
    }

    fn is_caught_up(&self, follower: &Follower, now: Instant, log_end: Offset) -> bool {
        follower.seen.is_some_and(|seen| seen.log_end == log_end)
            || follower.caught_up_at.is_some_and(|at| now.since(at) <= self.peers.lag_max)
    }

    /// R9, B06: proposes a replica that has everything below the watermark and before this epoch. True if it does.
    pub fn may_grow(&mut self, id: BrokerId, high_watermark: Offset, in_sync_min: u32) -> bool {
        let seen = self.followers.get(&id).and_then(|follower| follower.seen);
        let joins = self.proposed.is_none()
            && !self.placement.in_sync.contains(&id)
            && !self.is_in_the_way(id, in_sync_min)
            && seen.is_some_and(|seen| {
                seen.log_end >= high_watermark.max(self.epoch_start) && self.peers.is_eligible(id, seen.epoch)
            });
        if joins {
            let in_sync = self.placement.in_sync.iter().copied().chain([id]).collect();
            self.propose(in_sync, false);
        }
        joins
    }

    /// Proposes to go on without replicas that had not everything for longer than the lag that is allowed. True if it does.
    ///
    /// The watermark is not moved here: until the controller agrees the old set decides, because a refused change would
    /// otherwise have shown readers records that can vanish.
    pub fn may_shrink(&mut self, now: Instant, log_end: Offset) -> bool {
        self.may_go_without(&|leader, id| {
            !leader.followers.get(&id).is_some_and(|follower| leader.is_caught_up(follower, now, log_end))
        })
    }

    /// The same for replicas that are in the way: the next record would wait for them for as long as they may lag.
    pub fn may_go_without_the_full(&mut self, in_sync_min: u32) -> bool {
        self.may_go_without(&|leader, id| leader.is_in_the_way(id, in_sync_min))
    }

    fn may_go_without(&mut self, is_meant: &dyn Fn(&Self, BrokerId) -> bool) -> bool {
        let stays = |id: &BrokerId| *id == self.peers.me || !is_meant(self, *id);
        let shrinks = self.proposed.is_none() && !self.placement.in_sync.iter().all(stays);
        if shrinks {
            self.propose(self.placement.in_sync.iter().copied().filter(stays).collect(), false);
        }
        shrinks
    }

    fn propose(&mut self, in_sync: Vec<BrokerId>, is_loose: bool) {
        self.proposed = Some(Proposed { in_sync, stage: Stage::Wanted, is_loose });
    }

    /// What is to be asked of the controller now, once.
    pub fn take_proposal(&mut self, id: TopicPartition) -> Option<IsrProposal> {
        let proposed = self.proposed.as_mut().filter(|proposed| proposed.stage == Stage::Wanted)?;
        proposed.stage = Stage::Sent;
        let seen = |broker: &BrokerId| match *broker == self.peers.me {
            true => self.peers.active.get(broker).copied(),
            false => self.followers.get(broker).and_then(|follower| Some(follower.seen?.epoch)),
        };
        let in_sync =
            proposed.in_sync.iter().map(|broker| ProposedReplica { broker: *broker, epoch: seen(broker) }).collect();
        let Placement { leader_epoch, partition_epoch, .. } = self.placement;
        Some(IsrProposal { id, leader_epoch, partition_epoch, in_sync, is_recovering: false })
    }

    /// What came of a proposal: the partition as it is then, or why not. True if another proposal is to be sent.
    pub fn on_answer(&mut self, now: Instant, answer: Result<AlteredIsr, ErrorCode>) -> bool {
        let Some(proposed) = self.proposed.as_mut().filter(|proposed| proposed.stage == Stage::Sent) else {
            return false;
        };
        // R2: who leaves may stay eligible by a minimum that this leader has not heard of. The metadata tells of both, in order.
        let keeps_all = |altered: &AlteredIsr| self.placement.in_sync.iter().all(|id| altered.in_sync.contains(id));
        match answer {
            Ok(altered) if altered.leader_epoch == self.placement.leader_epoch && keeps_all(&altered) => {
                self.proposed = None;
                let AlteredIsr { leader, leader_epoch, partition_epoch, in_sync } = altered;
                let replicas = self.placement.replicas.clone();
                self.follow(now, &Placement { leader, leader_epoch, partition_epoch, replicas, in_sync });
                false
            }
            // The controller has the partition as this leader has it, and did nothing. An earlier copy that it may still
            // get would find it so too: a change to what is already so gives the partition its next epoch (B22).
            Err(ErrorCode::IneligibleReplica | ErrorCode::OperationNotAttempted) => {
                let is_loose = proposed.is_loose;
                self.proposed = None;
                if is_loose {
                    self.propose(self.placement.in_sync.clone(), true);
                }
                is_loose
            }
            Ok(_)
            | Err(
                ErrorCode::UnknownTopicOrPartition
                | ErrorCode::UnknownTopicId
                | ErrorCode::FencedLeaderEpoch
                | ErrorCode::InvalidUpdateVersion
                | ErrorCode::InvalidRequest
                | ErrorCode::NewLeaderElected,
            ) => {
                proposed.stage = Stage::Overtaken;
                false
            }
            Err(_) => self.on_unanswered(),
        }
    }

    /// Nobody knows whether the controller got it. True: it is to be sent again.
    pub fn on_unanswered(&mut self) -> bool {
        let sent = self.proposed.as_mut().filter(|proposed| proposed.stage == Stage::Sent);
        let Some(proposed) = sent else { return false };
        (proposed.stage, proposed.is_loose) = (Stage::Wanted, true);
        true
    }
}

#[cfg(test)]
mod tests;
