//! What coordinators have in common (Kafka's `CoordinatorShard`): each is of one partition of a topic of its own, has read
//! that, and decides on it.

use std::{fmt::Debug, time::Duration};

use bytes::Bytes;

use super::Told;
use crate::{
    config::BrokerConfig,
    decider::{Decided, Decider, Decision},
    error::ErrorCode,
    ids::*,
    record::internal::TransactionMarker,
    time::{Instant, Now},
};

/// A record of a coordinator's log, in bytes that Kafka's own coordinators read.
pub trait LogRecord: Clone + Debug {
    fn encode(&self) -> (Bytes, Option<Bytes>);

    /// `producer`: in whose transaction it stands. `None`: it is of a Kafka to come.
    fn read(key: &[u8], value: Option<&[u8]>, producer: Option<(ProducerId, ProducerEpoch)>) -> Option<Self>;

    /// By how many bytes a record that must follow this one can be longer. Without room for those, this one is not appended.
    fn growth(&self) -> usize {
        0
    }

    /// How a transaction ended in this partition, if that says something here.
    fn of_marker(_: &TransactionMarker) -> Option<Self> {
        None
    }
}

/// The topics there are and what is set for groups, as the coordinator's broker knows them.
pub trait TopicView {
    /// Another number: something may have changed.
    fn version(&self) -> u64;
    /// The topic's id, and how many partitions it has.
    fn topic(&self, name: &str) -> Option<(TopicId, i32)>;
    fn name(&self, topic: TopicId) -> Option<&str>;
    /// Of all there are.
    fn names(&self) -> Vec<&str>;
    /// Of a group's members of the consumer protocol. `None`: the broker's.
    fn session_timeout(&self, _group: &str) -> Option<Duration> {
        None
    }
}

/// The records of a shard's log.
pub type RecordOf<S> = <<S as Shard>::State as Decided>::Record;
pub type DecisionOf<S> = Decision<RecordOf<S>, <S as Shard>::Due>;

pub trait Shard: Clone + Debug {
    type State: Decided<Record: LogRecord, After = ()> + Default + Debug;
    /// What waits for a decision to be committed.
    type Due: Clone + Debug;

    /// The topic that it decides on.
    const TOPIC: &'static str;

    /// All of the log is in `decider`: decides from here on, in the epoch in which the partition is led.
    fn open(
        now: Now,
        config: &BrokerConfig,
        topics: &dyn TopicView,
        epoch: LeaderEpoch,
        decider: Decider<Self::State, Self::Due>,
    ) -> Self;

    /// Whether more may wait for its commit (P3).
    fn has_room_to_decide(&self) -> bool;

    /// Records that are to be appended now, each with its `on_appended` or `on_refused`.
    fn take_decisions(&mut self) -> Vec<DecisionOf<Self>>;

    /// The decision's records are in the log, the last of them before `end`.
    fn on_appended(&mut self, now: Now, end: Offset, decision: DecisionOf<Self>);

    /// The log did not take them, and its leader is the same: what was decided did not happen.
    fn on_refused(&mut self, now: Now, decision: DecisionOf<Self>, error: ErrorCode);

    /// Everything below the high watermark is committed.
    fn on_committed(&mut self, now: Now, high_watermark: Offset);

    /// Answers to requests that waited here.
    fn take_told(&mut self) -> Vec<(RequestId, Told)>;

    /// What a request is told, if that is clear already.
    fn take_told_to(&mut self, _: RequestId) -> Option<Told> {
        None
    }

    /// How many decisions for a request are not appended yet. It is told `Stored` of each.
    fn decisions_for(&self, request: RequestId) -> usize;

    /// Who asked for it, and in whose transaction it is written.
    fn asked_by(decision: &DecisionOf<Self>) -> (Option<RequestId>, Option<(ProducerId, ProducerEpoch)>);

    /// Whether it is to be refused rather than appended in several batches, of which a log may lose the last.
    fn is_indivisible(_: &DecisionOf<Self>) -> bool {
        false
    }

    /// Somebody else decides from here on, or nobody. Gives the answers to all that waited.
    fn unload(self) -> Vec<(RequestId, Told)>;

    fn next_deadline(&self) -> Option<Instant>;

    fn on_tick(&mut self, now: Now, topics: &dyn TopicView);
}
