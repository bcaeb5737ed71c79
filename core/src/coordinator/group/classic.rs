//! A group whose members agree among themselves who reads what (the classic protocol, `ClassicGroup`).
//!
//! ```text
//!            somebody joins             all have joined, or their time is over        the leader's assignment is stored
//!   Empty ────────────────▶ Preparing ─────────────────────────────────▶ Completing ─────────────────────────▶ Stable
//!     ▲                      │    ▲                                           │                                  │
//!     └──── nobody is left ──┘    └──── somebody joins, leaves, is silent, or did not ask for its assignment ────┘
//! ```
//! Members join and sync by requests that wait here until the others have done the same. What must outlive this
//! coordinator is one record (`GroupMetadataValue`), written when a generation has its assignment or has nobody.

mod assignment;
mod clock;
mod join;
mod leave;
mod member;
mod record;
#[cfg(test)]
mod tests;

use std::{sync::Arc, time::Duration};

pub use self::{assignment::Syncing, join::Joining, leave::Leaving, member::Member, record::Stored};
use crate::{
    coordinator::{GroupOptions, Joined, MemberId, Outbox, Told},
    error::ErrorCode,
    ids::RequestId,
    sorted::{SortedMap, SortedSet},
    time::{Instant, Now, Timestamp},
};

/// Of groups whose members are consumers (`ConsumerProtocol.PROTOCOL_TYPE`).
pub const CONSUMERS: &str = "consumer";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Phase {
    Empty,
    /// Members are told to join again.
    Preparing(Gathering),
    /// All have joined. The leader is to say who reads what.
    Completing,
    Stable,
}

/// Members are waited for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Gathering {
    /// No longer than until then.
    until: Instant,
    /// The group was empty. As long as newcomers come, others may follow: it is waited again, in `left` at most.
    is_first: bool,
    has_newcomer: bool,
    left: Duration,
}

#[derive(Clone, Debug)]
pub struct Classic {
    phase: Phase,
    /// When the group came to be in its phase.
    since: Timestamp,
    /// Rises with every rebalance.
    generation: i32,
    /// `None`: it only keeps offsets.
    protocol_type: Option<Arc<str>>,
    /// How members assign, chosen from what all of them can.
    protocol: Option<Arc<str>>,
    leader: Option<MemberId>,
    members: SortedMap<MemberId, Member>,
    /// Static members (KIP-345): exactly the members that have an instance id.
    instances: SortedMap<Arc<str>, MemberId>,
    /// Ids that were given out and not joined with, and until when they may be (KIP-394).
    expected: SortedMap<MemberId, Instant>,
    /// Until when all members are to have asked for their assignment.
    sync_by: Option<Instant>,
    /// What consumers subscribe to; `None` where that cannot be known.
    subscribed: Option<SortedSet<Arc<str>>>,
}

impl Classic {
    pub fn new(now: Now) -> Self {
        Self {
            phase: Phase::Empty,
            since: now.wall,
            generation: 0,
            protocol_type: None,
            protocol: None,
            leader: None,
            members: SortedMap::new(),
            instances: SortedMap::new(),
            expected: SortedMap::new(),
            sync_by: None,
            subscribed: None,
        }
    }

    pub fn phase(&self) -> Phase {
        self.phase
    }

    /// As Kafka's tools name it.
    pub fn phase_name(&self) -> &'static str {
        match self.phase {
            Phase::Empty => "Empty",
            Phase::Preparing(_) => "PreparingRebalance",
            Phase::Completing => "CompletingRebalance",
            Phase::Stable => "Stable",
        }
    }

    pub fn is_empty(&self) -> bool {
        self.phase == Phase::Empty
    }

    pub fn generation(&self) -> i32 {
        self.generation
    }

    pub fn protocol_type(&self) -> Option<&Arc<str>> {
        self.protocol_type.as_ref()
    }

    pub fn protocol(&self) -> Option<&Arc<str>> {
        self.protocol.as_ref()
    }

    pub fn members(&self) -> &SortedMap<MemberId, Member> {
        &self.members
    }

    /// Ids that were given out and not joined with (KIP-394).
    pub fn expected(&self) -> impl Iterator<Item = &MemberId> {
        self.expected.keys()
    }

    /// The topics that its members read, as far as that is known.
    pub fn subscribed(&self) -> impl Iterator<Item = &Arc<str>> {
        self.subscribed.iter().flatten()
    }

    pub fn has_consumers(&self) -> bool {
        self.protocol_type.as_deref() == Some(CONSUMERS)
    }

    /// Whether its members may read the topic: then its offsets stay.
    pub fn is_subscribed_to(&self, topic: &str) -> bool {
        self.subscribed.as_ref().map_or(self.has_consumers(), |topics| topics.contains(topic))
    }

    /// Since when offsets committed at `committed` are kept for nobody; `None` while they are not (`OffsetExpirationCondition`).
    pub fn idle_since(&self, committed: Timestamp) -> Option<Timestamp> {
        match (&self.protocol_type, self.phase) {
            (None, _) => Some(committed),
            (Some(_), Phase::Empty) => Some(self.since),
            (Some(_), Phase::Stable) if self.has_consumers() && self.subscribed.is_some() => Some(committed),
            _ => None,
        }
    }

    /// # Errors
    /// `FencedInstanceId` where another member took over the static instance; `UnknownMemberId`.
    fn check_member(&self, member: &str, instance: Option<&str>) -> Result<(), ErrorCode> {
        if let Some(instance) = instance {
            match self.instances.get(instance) {
                None => return Err(ErrorCode::UnknownMemberId),
                Some(holder) if **holder != *member => return Err(ErrorCode::FencedInstanceId),
                Some(_) => {}
            }
        }
        self.members.contains_key(member).ok_or(ErrorCode::UnknownMemberId)
    }

    /// A member is there.
    ///
    /// # Errors
    /// Of `check_member`; `IllegalGeneration`; `RebalanceInProgress`: it is to join again.
    pub fn heartbeat(
        &mut self,
        now: Now,
        member: &str,
        instance: Option<&str>,
        generation: i32,
    ) -> Result<(), ErrorCode> {
        self.check_member(member, instance)?;
        if generation != self.generation {
            return Err(ErrorCode::IllegalGeneration);
        }
        self.see(now, member);
        match self.phase {
            Phase::Empty => Err(ErrorCode::UnknownMemberId),
            Phase::Preparing(_) => Err(ErrorCode::RebalanceInProgress),
            Phase::Completing | Phase::Stable => Ok(()),
        }
    }

    /// Whether offsets may be committed by who says to be this member (G5, G6).
    ///
    /// # Errors
    /// Of `check_member`; `IllegalGeneration`; `RebalanceInProgress` while members do not know what they read.
    pub fn check_commit(
        &mut self,
        now: Now,
        member: &str,
        instance: Option<&str>,
        generation: i32,
    ) -> Result<(), ErrorCode> {
        if generation < 0 && self.is_empty() {
            // Somebody who is in no group, or an operator.
            return Ok(());
        }
        if generation < 0 && member.is_empty() && instance.is_none() {
            return Err(ErrorCode::UnknownMemberId);
        }
        self.check_member(member, instance)?;
        if generation != self.generation {
            return Err(ErrorCode::IllegalGeneration);
        }
        if self.phase == Phase::Completing {
            return Err(ErrorCode::RebalanceInProgress);
        }
        self.see(now, member);
        Ok(())
    }

    fn see(&mut self, now: Now, member: &str) {
        if let Some(member) = self.members.get_mut(member) {
            member.see(now.monotonic);
        }
    }

    fn enter(&mut self, now: Now, phase: Phase) {
        (self.phase, self.since) = (phase, now.wall);
    }

    /// This broker coordinates the group no more.
    pub fn unload(&mut self, out: &mut Outbox) {
        self.reject_all(ErrorCode::NotCoordinator, out);
    }

    /// Whoever waits is told so.
    pub fn reject_all(&mut self, error: ErrorCode, out: &mut Outbox) {
        for (id, member) in self.members.iter_mut() {
            if let Some(request) = member.joining.take() {
                out.told.push((request, Told::Joined(Joined::refused(Arc::clone(id), error))));
            }
            if let Some(request) = member.syncing.take() {
                out.told.push((request, Told::Synced(Err(error))));
            }
        }
    }

    /// A member goes, and whatever it waited for is told so.
    fn remove(&mut self, member: &str, out: &mut Outbox) {
        self.expected.remove(member);
        let Some(removed) = self.members.remove(member) else { return };
        if let Some(instance) = &removed.instance {
            self.instances.remove(instance);
        }
        if self.leader.as_deref() == Some(member) {
            self.leader = self.members.keys().next().cloned();
        }
        removed.reject(ErrorCode::UnknownMemberId, out);
    }

    /// The longest time that any member needs to join again.
    fn rebalance_timeout(&self) -> Duration {
        self.members.values().map(|member| member.rebalance_timeout).max().unwrap_or_default()
    }
}

/// Tells somebody who waits for the same as a member that asks again.
fn supersede(waiting: &mut Option<RequestId>, by: RequestId) -> Option<RequestId> {
    waiting.replace(by).filter(|before| *before != by)
}

/// How many members a group may have, with those that are expected (G08).
fn members_max(options: &GroupOptions) -> usize {
    (options.members_max as usize).min(MEMBERS_MAX)
}

/// Kafka has no bound of its own: a group of more has never been of use to anybody.
const MEMBERS_MAX: usize = 10_000;
