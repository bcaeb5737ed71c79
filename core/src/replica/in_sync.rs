//! Who is in sync with a partition that is led here, and how that changes (KIP-497). The rules are those of `leader.rs`.
//!
//! ```text
//! a follower's position, or its silence ──▶ a proposal ──the controller──▶ its answer ──▶ the high watermark may move
//! ```

use super::{AlteredIsr, FollowerPosition, IsrProposal, Partition, Placement, partition::Role};
use crate::{error::ErrorCode, ids::*, sorted::SortedMap, time::Instant, trace::Event, turn::Turn};

impl Partition {
    /// The in-sync replicas as the controller has them; `None` where this broker does not lead, or is alone.
    pub fn placement(&self) -> Option<&Placement> {
        match &self.role {
            Role::Leader(leader) => Some(leader.placement()),
            _ => None,
        }
    }

    /// Whether a broker that says to have a replica has one, as far as this leader knows.
    pub fn has_replica(&self, id: BrokerId) -> bool {
        matches!(&self.role, Role::Leader(leader) if leader.has_replica(id))
    }

    /// Whether the high watermark waits for the replica: it is in sync, or may be by now.
    pub fn is_maximal(&self, replica: BrokerId) -> bool {
        matches!(&self.role, Role::Leader(leader) if leader.is_maximal(replica))
    }

    /// Whether the controller was asked for another in-sync set, or is to be, and it is not settled what came of it.
    pub fn is_changing_in_sync(&self) -> bool {
        matches!(&self.role, Role::Leader(leader) if leader.has_proposal())
    }

    /// Whether a producer that wants all in-sync replicas may be served (`min.insync.replicas`, as far as there are replicas).
    pub fn has_enough_in_sync(&self) -> bool {
        match &self.role {
            Role::Leader(leader) => leader.has_enough_in_sync(self.config.min_in_sync_replicas),
            _ => true,
        }
    }

    /// Whether it is led here without room, and would take records elsewhere.
    pub(super) fn is_better_led_elsewhere(&self) -> bool {
        matches!(&self.role, Role::Leader(leader) if leader.is_to_hand_over(self.config.min_in_sync_replicas))
    }

    /// Makes up for the Fetches that passed the partition over, before a lag is judged or the in-sync set changes.
    pub(super) fn count_fetches(&mut self, turn: &Turn<'_>, fetched_at: &SortedMap<BrokerId, Instant>) {
        if let Role::Leader(leader) = &mut self.role {
            leader.credit_level(turn.now.monotonic, self.log.log_end_offset());
            leader.discount_silence(fetched_at);
        }
    }

    /// A follower has everything below its position. True if a watermark moved, high or low; or if it had everything and has not
    /// any more: then a Fetch came late, and what the follower says next is to be heard though nothing changed there.
    pub fn on_position(&mut self, turn: &mut Turn<'_>, at: FollowerPosition) -> bool {
        let (now, log_end, low) = (turn.now.monotonic, self.log.log_end_offset(), self.low_watermark());
        let Role::Leader(leader) = &mut self.role else { return false };
        let was_level = leader.is_level(at.replica, log_end);
        let is_new = leader.on_position(now, at, log_end);
        // R9: what lies before this log's start may be of another history. The answer has the follower let go of it.
        let has_only_what_is_gone = at.log_start < at.log_end && at.log_end == self.log.log_start_offset();
        if !has_only_what_is_gone {
            leader.may_grow(at.replica, self.high_watermark, self.config.min_in_sync_replicas);
        }
        leader.may_go_without_the_full(self.config.min_in_sync_replicas);
        if !is_new {
            return false;
        }
        let has_fallen = was_level && !leader.is_level(at.replica, log_end);
        let has_moved = self.advance(turn);
        has_moved || has_fallen || self.low_watermark() != low
    }

    /// A follower's log does not fit this one, and it has no room to mend that. True if the low watermark may have moved.
    pub fn on_stuck(&mut self, replica: BrokerId) -> bool {
        let Role::Leader(leader) = &mut self.role else { return false };
        leader.on_stuck(replica)
    }

    /// True if some fell behind, and the controller is to be asked.
    pub fn may_shrink(&mut self, turn: &Turn<'_>) -> bool {
        let end = self.log.log_end_offset();
        let Role::Leader(leader) = &mut self.role else { return false };
        leader.may_shrink(turn.now.monotonic, end)
    }

    /// What is to be asked of the controller now.
    pub fn take_proposal(&mut self) -> Option<IsrProposal> {
        let id = self.id();
        match &mut self.role {
            Role::Leader(leader) => leader.take_proposal(id),
            _ => None,
        }
    }

    /// What the controller said to a proposal; `None`: nothing. True if another one is to be sent.
    pub fn on_proposal_answer(&mut self, turn: &mut Turn<'_>, answer: Option<Result<AlteredIsr, ErrorCode>>) -> bool {
        let Role::Leader(leader) = &mut self.role else { return false };
        let before = leader.placement().in_sync.clone();
        let asks_again = match answer {
            Some(answer) => leader.on_answer(turn.now.monotonic, answer),
            None => leader.on_unanswered(),
        };
        self.on_in_sync(turn, &before);
        self.advance(turn);
        asks_again
    }

    /// Tells who joined the in-sync replicas and who left them.
    pub(super) fn on_in_sync(&self, turn: &mut Turn<'_>, before: &[BrokerId]) {
        let (Some(placement), TopicPartition { topic, partition }) = (self.placement(), self.id()) else { return };
        let after = &placement.in_sync;
        for replica in after.iter().filter(|id| !before.contains(id)) {
            turn.note(Event::IsrExpanded { topic, partition, replica: replica.0 });
        }
        for replica in before.iter().filter(|id| !after.contains(id)) {
            turn.note(Event::IsrShrunk { topic, partition, replica: replica.0 });
        }
    }
}
