//! One partition that is read, and where.

use std::{sync::Arc, time::Duration};

use super::{
    buffer::Buffer,
    errand::{Errand, Lease},
};
use crate::{client::ClientError, config::consumer::OffsetReset, ids::*, time::Instant};

/// A partition as applications know it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct NamedPartition {
    pub topic: Arc<str>,
    pub partition: PartitionIndex,
}

impl NamedPartition {
    pub fn new(topic: &str, partition: PartitionIndex) -> Self {
        Self { topic: topic.into(), partition }
    }
}

/// The next record to be given out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Position {
    pub offset: Offset,
    /// Of the last record that was read. `None`: that is not known, and its leader's log is taken as it is.
    pub epoch: Option<LeaderEpoch>,
}

impl Position {
    pub fn at(offset: Offset) -> Self {
        Self { offset, epoch: None }
    }
}

/// Where it is read next.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Place {
    /// Where the group was: its coordinator is to be asked.
    Committed,
    /// Where the policy says: its leader is to be asked.
    Reset(OffsetReset),
    /// At the first record that is no older, or else at that end. The end is asked for first: what is written between the two
    /// questions would lie before it.
    Within(Duration, Offset),
    At(Position),
    /// There, if the new leader has what was read before.
    Unsure(Position),
}

#[derive(Clone, Debug)]
pub(super) struct Partition {
    pub lease: Lease,
    /// Of the topic that its place is in: as a coordinator has named it, or else as a leader has served it. Zero: not known yet.
    pub topic_id: TopicId,
    pub place: Place,
    /// Whose answer is to settle its place. Any other's is to what was asked before a seek, or of an earlier leader.
    pub awaits: Option<Errand>,
    /// Why it has no position, for the next poll.
    pub problem: Option<ClientError>,
    /// Whose log the position is known to fit, or is being asked about.
    pub leader_epoch: LeaderEpoch,
    /// For so long the group's offset may be of a leader that this consumer has not heard of. Not for ever: it may as well be of an
    /// earlier topic of that name.
    pub may_be_ahead_until: Instant,
    /// Where the application was when it asked for more.
    pub worked_off: Option<Position>,
    pub is_paused: bool,
    /// It is about to be given up.
    pub is_revoked: bool,
    pub buffer: Option<Buffer>,
    /// Up to where records may be read, as its leader last said. -1: it has not.
    pub end: Offset,
    /// A replica that is nearer than the leader, and until when it is taken for that.
    pub nearer: Option<(BrokerId, Instant)>,
}

impl Partition {
    pub fn new(lease: Lease, topic_id: TopicId, place: Place) -> Self {
        Self {
            lease,
            topic_id,
            place,
            awaits: None,
            problem: None,
            leader_epoch: -1,
            may_be_ahead_until: Instant::default(),
            worked_off: None,
            is_paused: false,
            is_revoked: false,
            buffer: None,
            end: -1,
            nearer: None,
        }
    }

    pub fn position(&self) -> Option<Position> {
        match self.place {
            Place::At(position) | Place::Unsure(position) => Some(position),
            Place::Committed | Place::Reset(_) | Place::Within(..) => None,
        }
    }

    /// Goes on from there. What was fetched or asked is of elsewhere.
    pub fn move_to(&mut self, place: Place) {
        (self.place, self.awaits, self.problem, self.buffer) = (place, None, None, None);
    }

    /// Whom to read from, if not from its leader.
    pub fn nearer(&self, now: Instant) -> Option<BrokerId> {
        self.nearer.filter(|(_, until)| now < *until).map(|(id, _)| id)
    }
}
