//! Produces that wait for the high watermark or for storage (Kafka's `DelayedProduce`).

use super::{
    Released, STORAGE_PATIENCE,
    room::{ROW_BYTES, has_room},
};
use crate::{
    broker::{
        Topics,
        api::{
            Ask, Handled,
            produce::{Place, ProduceAnswer},
            write_txn_markers::MarkersAnswer,
        },
        current_leader::CurrentLeader,
    },
    error::ErrorCode,
    ids::*,
    purgatory::Purgatory,
    sorted::SortedSet,
    time,
    trace::{Event, event::WaitReason},
    turn::Turn,
};

/// The end that a partition has to reach.
#[derive(Clone, Copy, Debug)]
pub(in crate::broker) struct Awaited {
    pub id: TopicPartition,
    /// Behind the last record of the batch.
    pub end: Offset,
    pub place: Place,
}

/// What whoever appended is told.
#[derive(Clone, Debug)]
pub(in crate::broker) enum AppendAnswer {
    Produce(ProduceAnswer),
    Markers(MarkersAnswer),
}

#[derive(Clone, Debug)]
pub(in crate::broker) struct ParkedProduce {
    pub ask: Ask,
    /// acks=-1: the high watermark has to pass; otherwise what storage has.
    pub is_all: bool,
    pub answer: AppendAnswer,
    /// What has not happened yet.
    pub awaited: Vec<Awaited>,
}

#[derive(Clone, Debug, Default)]
pub(in crate::broker) struct ProduceWaits {
    parked: Purgatory<TopicPartition, ParkedProduce>,
}

impl AppendAnswer {
    fn set_failed(&mut self, turn: &mut Turn<'_>, ask: Ask, place: Place, error: ErrorCode) {
        match self {
            Self::Produce(answer) => answer.set_failed(turn, ask, place, error),
            Self::Markers(answer) => answer.set_failed(turn, ask, place, error),
        }
    }

    fn set_not_led(&mut self, turn: &mut Turn<'_>, ask: Ask, place: Place, leader: CurrentLeader) {
        match self {
            Self::Produce(answer) => answer.set_not_led(turn, ask, place, leader),
            Self::Markers(answer) => answer.set_failed(turn, ask, place, ErrorCode::NotLeaderOrFollower),
        }
    }

    fn reply(self, ask: Ask) -> Handled {
        match self {
            Self::Produce(answer) => answer.reply(ask),
            Self::Markers(answer) => answer.reply(ask),
        }
    }
}

impl ParkedProduce {
    fn kept_bytes(&self) -> usize {
        match &self.answer {
            AppendAnswer::Produce(answer) => answer.rows() * ROW_BYTES,
            AppendAnswer::Markers(answer) => answer.rows() * ROW_BYTES,
        }
    }

    /// Takes off what has happened. True if nothing is left to wait for.
    fn settle(&mut self, turn: &mut Turn<'_>, topics: &Topics) -> bool {
        let Self { ask, is_all, answer, awaited } = self;
        awaited.retain(|awaited| match topics.partition(awaited.id.topic, awaited.id.partition) {
            Ok(partition) => {
                let reached = if *is_all { partition.high_watermark() } else { partition.log().committed_end() };
                if reached >= awaited.end && *is_all && !partition.has_enough_in_sync() {
                    answer.set_failed(turn, *ask, awaited.place, ErrorCode::NotEnoughReplicasAfterAppend);
                }
                reached < awaited.end
            }
            Err(ErrorCode::NotLeaderOrFollower) => {
                answer.set_not_led(turn, *ask, awaited.place, topics.current_leader(awaited.id));
                false
            }
            Err(error) => {
                answer.set_failed(turn, *ask, awaited.place, error);
                false
            }
        });
        awaited.is_empty()
    }

    fn fail(mut self, turn: &mut Turn<'_>, error: ErrorCode) -> (Ask, Handled) {
        for awaited in std::mem::take(&mut self.awaited) {
            self.answer.set_failed(turn, self.ask, awaited.place, error);
        }
        (self.ask, self.answer.reply(self.ask))
    }
}

impl ProduceWaits {
    /// Answers what need not wait, parks what must. `timeout` in milliseconds.
    pub fn finish(
        &mut self,
        turn: &mut Turn<'_>,
        topics: &Topics,
        mut produce: ParkedProduce,
        timeout: i32,
    ) -> Handled {
        if produce.settle(turn, topics) {
            return produce.answer.reply(produce.ask);
        }
        if !has_room(produce.kept_bytes(), self.parked.iter().map(|(.., other)| other.kept_bytes())) {
            return produce.fail(turn, ErrorCode::RequestTimedOut).1;
        }
        // Kafka has written before its time-out begins: without followers, no time at all is enough there.
        let has_followers = |of: &Awaited| topics.catalog.placed(of.id).is_some_and(|placed| placed.in_sync.len() > 1);
        let (why, timeout) = match produce.is_all && (timeout > 0 || produce.awaited.iter().any(has_followers)) {
            true => (WaitReason::HighWatermark, time::span(timeout)),
            false => (WaitReason::Flush, STORAGE_PATIENCE),
        };
        turn.note(Event::RequestParked { request: produce.ask.request, why });
        let mut keys: Vec<TopicPartition> = produce.awaited.iter().map(|awaited| awaited.id).collect();
        keys.dedup();
        self.parked.park(turn.now.monotonic + timeout, keys, produce);
        Handled::Parked
    }

    /// Something happened to these partitions.
    pub fn on_touched(&mut self, turn: &mut Turn<'_>, topics: &Topics, ids: &SortedSet<TopicPartition>) -> Released {
        let done = self.parked.release_any(ids.iter().copied(), |produce| produce.settle(turn, topics));
        done.into_iter()
            .map(|produce| {
                turn.note(Event::RequestReleased { request: produce.ask.request, expired: false });
                (produce.ask, produce.answer.reply(produce.ask))
            })
            .collect()
    }

    /// A commit failed, and with it everything queued: nobody's batch will be on storage by waiting.
    pub fn on_dir_failed(&mut self, turn: &mut Turn<'_>) -> Released {
        let all = self.parked.take_where(|_| true);
        all.into_iter()
            .map(|produce| {
                turn.note(Event::RequestReleased { request: produce.ask.request, expired: false });
                produce.fail(turn, ErrorCode::KafkaStorageError)
            })
            .collect()
    }

    pub fn on_closed(&mut self, connection: ConnectionId) {
        self.parked.take_where(|produce| produce.ask.connection == connection);
    }

    pub fn next_deadline(&self) -> Option<crate::time::Instant> {
        self.parked.next_deadline()
    }

    /// Whose time is over is told so; the batches stay and may still count.
    pub fn expire(&mut self, turn: &mut Turn<'_>) -> Released {
        let due = self.parked.expire(turn.now.monotonic);
        due.into_iter()
            .map(|produce| {
                turn.note(Event::RequestReleased { request: produce.ask.request, expired: true });
                produce.fail(turn, ErrorCode::RequestTimedOut)
            })
            .collect()
    }

    pub fn requests(&self) -> impl Iterator<Item = RequestId> {
        self.parked.iter().map(|(.., produce)| produce.ask.request)
    }

    pub fn len(&self) -> usize {
        self.parked.len()
    }
}
