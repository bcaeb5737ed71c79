//! The coordinators of one kind that this broker is: one for each partition of their topic that it leads.
//!
//! ```text
//!  a request ──▶ coordinator ──decisions──▶ the partition's log ──high watermark──▶ coordinator ──told──▶ wait/coordinator
//! ```
//! A partition that is led in another epoch than before has a new coordinator, which begins with reading the log: what the
//! one before it had appended may not be there any more (G8).
//!
//! Differs from Kafka: a coordinator is COORDINATOR_NOT_AVAILABLE while 10,000 of its decisions are not committed, or 16 MiB of their records,
//! or 128 MiB of all of its kind at its broker.

use std::{collections::VecDeque, time::Duration};

use bytes::Bytes;
use kafka_wire_core::KafkaEncode;

use super::{
    Topics,
    api::{Ask, Handled},
    wait::{
        Released,
        coordinator::{CoordinatorWaits, DecisionAnswers, answer},
    },
};
use crate::{
    coordinator::{DecisionOf, Loader, LogRecord, RecordOf, Shard, TopicView, partition_of},
    error::ErrorCode,
    ids::*,
    log::Origin,
    record::{Batch, BatchBuilder, Compression, ProducerStamp},
    sorted::SortedMap,
    time::{Instant, sooner},
    trace::event::CloseReason,
    turn::Turn,
};

/// P3: a coordinator keeps its records until they are committed, long after whoever asked for them has gone. Of one, and of all: one log that
/// is stuck does not stop the others.
const UNCOMMITTED_BYTES_MAX: usize = 16 * 1024 * 1024;
const ALL_UNCOMMITTED_BYTES_MAX: usize = 8 * UNCOMMITTED_BYTES_MAX;
/// About what a record takes as a value, beside its bytes. Not `size_of`, which is another in wasm (P5).
const RECORD_VALUE_BYTES: usize = 256;

#[derive(Clone, Debug)]
struct Seat<S: Shard> {
    /// In which the partition is led.
    epoch: LeaderEpoch,
    state: SeatState<S>,
    uncommitted: Uncommitted,
}

/// What a coordinator's records at and beyond the high watermark take.
#[derive(Clone, Debug, Default)]
struct Uncommitted {
    /// Of each decision: the offset after its records, and their bytes.
    decisions: VecDeque<(Offset, usize)>,
    /// The sum of those.
    bytes: usize,
}

impl Uncommitted {
    fn on_appended(&mut self, end: Offset, bytes: usize) {
        self.decisions.push_back((end, bytes));
        self.bytes += bytes;
    }

    fn on_committed(&mut self, high_watermark: Offset) {
        while let Some((_, bytes)) = self.decisions.pop_front_if(|(end, _)| *end <= high_watermark) {
            self.bytes -= bytes;
        }
    }
}

#[derive(Clone, Debug)]
enum SeatState<S: Shard> {
    Loading(Loader<S>),
    Active(S),
}

#[derive(Clone, Debug)]
pub struct Seats<S: Shard> {
    /// Of the partitions of the topic that are led here.
    seats: SortedMap<TopicPartition, Seat<S>>,
    waits: CoordinatorWaits,
}

impl<S: Shard> Default for Seats<S> {
    fn default() -> Self {
        Self { seats: SortedMap::new(), waits: CoordinatorWaits::default() }
    }
}

impl<S: Shard> Seats<S> {
    /// The coordinators that are at work.
    pub fn coordinators(&self) -> impl Iterator<Item = (TopicPartition, &S)> {
        self.seats.iter().filter_map(|(id, seat)| match &seat.state {
            SeatState::Active(coordinator) => Some((*id, coordinator)),
            SeatState::Loading(_) => None,
        })
    }

    pub(super) fn coordinators_mut(&mut self) -> impl Iterator<Item = (TopicPartition, &mut S)> {
        self.seats.iter_mut().filter_map(|(id, seat)| match &mut seat.state {
            SeatState::Active(coordinator) => Some((*id, coordinator)),
            SeatState::Loading(_) => None,
        })
    }

    /// The logs that coordinators to be still read.
    pub fn loading(&self) -> impl Iterator<Item = TopicPartition> {
        self.seats.iter().filter(|(_, seat)| matches!(seat.state, SeatState::Loading(_))).map(|(id, _)| *id)
    }

    /// Whether every coordinator here is at work.
    pub(super) fn is_loaded(&self) -> bool {
        self.loading().next().is_none()
    }

    /// The coordinator of what has this name.
    ///
    /// # Errors
    /// `NotCoordinator` where another broker is it, or none; `CoordinatorLoadInProgress`; `CoordinatorNotAvailable` while
    /// it has decided too much that is not committed.
    pub(super) fn coordinator(&mut self, topics: &Topics, name: &str) -> Result<&mut S, ErrorCode> {
        let topic = topics.catalog.topic_named(S::TOPIC).ok_or(ErrorCode::NotCoordinator)?;
        let id = TopicPartition { topic: topic.id, partition: partition_of(name, topic.partitions) };
        let has_room = self.seats.get(&id).is_some_and(|seat| seat.uncommitted.bytes < UNCOMMITTED_BYTES_MAX)
            && self.seats.values().map(|seat| seat.uncommitted.bytes).sum::<usize>() < ALL_UNCOMMITTED_BYTES_MAX;
        Some(self.coordinator_of(id)?)
            .filter(|found| has_room && found.has_room_to_decide())
            .ok_or(ErrorCode::CoordinatorNotAvailable)
    }

    /// # Errors
    /// `NotCoordinator`; `CoordinatorLoadInProgress`.
    pub(super) fn coordinator_of(&mut self, id: TopicPartition) -> Result<&mut S, ErrorCode> {
        match self.seats.get_mut(&id).map(|seat| &mut seat.state) {
            Some(SeatState::Active(coordinator)) => Ok(coordinator),
            Some(SeatState::Loading(_)) => Err(ErrorCode::CoordinatorLoadInProgress),
            None => Err(ErrorCode::NotCoordinator),
        }
    }

    /// A member's answer, if it is there; else it waits.
    pub(super) fn told_or_parked(&mut self, turn: &mut Turn<'_>, topics: &Topics, ask: Ask, name: &str) -> Handled {
        let found = self.coordinator(topics, name).ok();
        let told = found.and_then(|found| found.take_told_to(ask.request));
        match told {
            Some(told) => answer(turn, ask, told),
            None => self.waits.park_member(turn, ask),
        }
    }

    /// The answer once all that was decided for the request is committed; `response` is asked for it (`None`), and for
    /// those that tell an error.
    pub(super) fn after_commit<R: KafkaEncode>(
        &mut self,
        turn: &mut Turn<'_>,
        ask: Ask,
        response: impl Fn(Option<ErrorCode>) -> R,
    ) -> Handled {
        let left = self.coordinators().map(|(_, coordinator)| coordinator.decisions_for(ask.request)).sum();
        if left == 0 {
            return ask.reply(&response(None));
        }
        let errors = (ErrorCode::NotCoordinator, ErrorCode::CoordinatorNotAvailable);
        let too_large = ask.failed_answer(ErrorCode::UnknownServerError, &response);
        match ask.commit_answers(errors, response).zip(too_large) {
            Some((of_commit, too_large)) => {
                self.waits.park_commits(turn, ask, left, DecisionAnswers { of_commit, too_large })
            }
            None => Handled::Close(CloseReason::Unencodable),
        }
    }

    /// Something happened to a partition: its coordinator begins, goes on, or goes.
    pub(super) fn on_touched(&mut self, turn: &mut Turn<'_>, topics: &mut Topics, id: TopicPartition) -> Released {
        if !self.seats.contains_key(&id)
            && topics.catalog.topic_named(S::TOPIC).is_none_or(|topic| topic.id != id.topic)
        {
            return Released::new();
        }
        let led = topics.readable_by_id(id).ok();
        let epoch = led.map(|partition| partition.leader_epoch());
        let mut released = Released::new();
        if self.seats.get(&id).is_some_and(|seat| Some(seat.epoch) != epoch) {
            released.extend(self.unload(turn, id));
        }
        let Some(partition) = led else { return released };
        let seat = self.seats.entry(id).or_insert_with(|| Seat {
            epoch: partition.leader_epoch(),
            state: SeatState::Loading(Loader::new(turn.now.monotonic, partition)),
            uncommitted: Uncommitted::default(),
        });
        seat.uncommitted.on_committed(partition.high_watermark());
        match &mut seat.state {
            SeatState::Active(coordinator) => coordinator.on_committed(turn.now, partition.high_watermark()),
            SeatState::Loading(_) => self.load_on(turn, topics, id),
        }
        released.extend(self.carry_out(turn, topics));
        released
    }

    fn load_on(&mut self, turn: &mut Turn<'_>, topics: &mut Topics, id: TopicPartition) {
        let Some(seat) = self.seats.get_mut(&id) else { return };
        let (SeatState::Loading(loader), Some(partition)) = (&mut seat.state, topics.partitions.get(id)) else {
            return;
        };
        if loader.read_on(turn, &mut topics.dir, partition) {
            let mut coordinator =
                S::open(turn.now, &topics.catalog.config, topics, seat.epoch, loader.clone().finish());
            coordinator.on_committed(turn.now, partition.high_watermark());
            seat.state = SeatState::Active(coordinator);
        }
    }

    /// Whoever waited is told to look for another coordinator.
    fn unload(&mut self, turn: &mut Turn<'_>, id: TopicPartition) -> Released {
        match self.seats.remove(&id).map(|seat| seat.state) {
            Some(SeatState::Active(coordinator)) => {
                let told = coordinator.unload().into_iter();
                told.flat_map(|(request, told)| self.waits.on_told(turn, request, told)).collect()
            }
            _ => Released::new(),
        }
    }

    /// Logs lose what was not committed, and coordinators have decided on it: each begins anew, once its partition is told.
    pub(super) fn on_dir_failed(&mut self, turn: &mut Turn<'_>) -> Released {
        let seats: Vec<TopicPartition> = self.seats.keys().copied().collect();
        seats.into_iter().flat_map(|id| self.unload(turn, id)).collect()
    }

    /// What was loaded for a coordinator that begins; `None`: the load failed.
    pub(super) fn on_loaded(&mut self, turn: &mut Turn<'_>, topics: &mut Topics, io: IoId, bytes: Option<&Bytes>) {
        for (id, seat) in self.seats.iter_mut() {
            if let SeatState::Loading(loader) = &mut seat.state
                && loader.is_loading(io)
            {
                loader.on_loaded(turn.now.monotonic, bytes);
                topics.touch(*id);
            }
        }
    }

    pub(super) fn on_tick(&mut self, turn: &mut Turn<'_>, topics: &mut Topics) -> Released {
        let now = turn.now.monotonic;
        for (id, seat) in self.seats.iter_mut() {
            match &mut seat.state {
                SeatState::Active(coordinator) => coordinator.on_tick(turn.now, topics),
                SeatState::Loading(loader) if loader.next_deadline().is_some_and(|at| at <= now) => topics.touch(*id),
                SeatState::Loading(_) => {}
            }
        }
        let mut released = self.carry_out(turn, topics);
        released.extend(self.waits.expire(turn));
        released
    }

    pub(super) fn next_deadline(&self) -> Option<Instant> {
        let seats = self.seats.values().filter_map(|seat| match &seat.state {
            SeatState::Active(coordinator) => coordinator.next_deadline(),
            SeatState::Loading(loader) => loader.next_deadline(),
        });
        sooner(seats.min(), self.waits.next_deadline())
    }

    /// Nobody is there to be answered.
    pub(super) fn on_closed(&mut self, connection: ConnectionId) {
        self.waits.on_closed(connection);
    }

    pub(super) fn requests(&self) -> impl Iterator<Item = RequestId> {
        self.waits.requests()
    }

    pub(super) fn parked(&self) -> usize {
        self.waits.len()
    }

    /// Appends what coordinators decided, and answers whom they tell something.
    pub(super) fn carry_out(&mut self, turn: &mut Turn<'_>, topics: &mut Topics) -> Released {
        let (mut told, mut lost) = (Vec::new(), Vec::new());
        for (id, seat) in self.seats.iter_mut() {
            let SeatState::Active(coordinator) = &mut seat.state else { continue };
            loop {
                let decisions = coordinator.take_decisions();
                if decisions.is_empty() {
                    break;
                }
                for decision in decisions {
                    match append::<S>(turn, topics, *id, &decision) {
                        Ok((end, bytes)) => {
                            if bytes > 0 {
                                seat.uncommitted.on_appended(end, bytes);
                            }
                            coordinator.on_appended(turn.now, end, decision);
                        }
                        Err(ErrorCode::MessageTooLarge) => {
                            coordinator.on_refused(turn.now, decision, ErrorCode::UnknownServerError);
                        }
                        Err(_) => {
                            coordinator.on_refused(turn.now, decision, ErrorCode::NotCoordinator);
                            lost.push(*id);
                        }
                    }
                }
            }
            told.extend(coordinator.take_told());
        }
        let answered = told.into_iter().flat_map(|(request, told)| self.waits.on_told(turn, request, told));
        let mut released: Released = answered.collect();
        for id in lost {
            // It begins anew where it may.
            released.extend(self.unload(turn, id));
            topics.touch(id);
        }
        released
    }
}

impl TopicView for Topics {
    fn version(&self) -> u64 {
        self.catalog.topics_version()
    }

    fn topic(&self, name: &str) -> Option<(TopicId, i32)> {
        self.catalog.topic_named(name).map(|topic| (topic.id, topic.partitions))
    }

    fn name(&self, topic: TopicId) -> Option<&str> {
        self.catalog.topic(topic).map(|topic| &*topic.name)
    }

    fn names(&self) -> Vec<&str> {
        self.catalog.topics().map(|topic| &*topic.name).collect()
    }

    fn session_timeout(&self, group: &str) -> Option<Duration> {
        Some(Duration::from_millis(self.catalog.group_config(group).session_timeout.into()))
    }
}

/// Appends the decision's records, in as many batches as they need. Gives the offset after them, and about what they take as values.
fn append<S: Shard>(
    turn: &mut Turn<'_>,
    topics: &mut Topics,
    id: TopicPartition,
    decision: &DecisionOf<S>,
) -> Result<(Offset, usize), ErrorCode> {
    let partition = topics.partitions.get_mut(id).ok_or(ErrorCode::NotLeaderOrFollower)?;
    let mut end = partition.log().log_end_offset();
    let (request, producer) = S::asked_by(decision);
    let stamp = producer.map(|(producer_id, producer_epoch)| ProducerStamp {
        producer_id,
        producer_epoch,
        base_sequence: 0,
        is_transactional: true,
    });
    // What the log would refuse is found before anything is appended.
    let bytes_max = partition.config().message_bytes_max.min(partition.config().segment_bytes);
    let batches = batches::<RecordOf<S>>(turn, &decision.records, bytes_max as usize, stamp)?;
    if batches.len() > 1 && S::is_indivisible(decision) {
        return Err(ErrorCode::MessageTooLarge);
    }
    let bytes = decision.records.len() * RECORD_VALUE_BYTES + batches.iter().map(Batch::size).sum::<usize>();
    let request = request.unwrap_or_else(|| turn.next_request());
    for batch in batches {
        let appended = partition
            .append(turn, &mut topics.dir, request, (batch, Origin::Coordinator))
            .map_err(|refused| refused.error)?;
        end = appended.last_offset + 1;
    }
    topics.touch(id);
    Ok((end, bytes))
}

/// # Errors
/// `MessageTooLarge` of a record that fits in no batch.
fn batches<R: LogRecord>(
    turn: &Turn<'_>,
    records: &[R],
    bytes_max: usize,
    producer: Option<ProducerStamp>,
) -> Result<Vec<Batch>, ErrorCode> {
    let mut batches = Vec::new();
    let mut builder = BatchBuilder::new(Compression::None);
    for record in records {
        let (key, value) = record.encode();
        let size = key.len() + value.as_ref().map_or(0, Bytes::len) + RECORD_OVERHEAD + record.growth();
        if builder.record_count() > 0 && builder.size() + size > bytes_max {
            batches.push(std::mem::replace(&mut builder, BatchBuilder::new(Compression::None)).finish(producer));
        }
        if builder.size() + size > bytes_max {
            return Err(ErrorCode::MessageTooLarge);
        }
        builder.append(turn.now.wall, Some(&key), value.as_deref(), &[]);
    }
    if builder.record_count() > 0 {
        batches.push(builder.finish(producer));
    }
    Ok(batches)
}

/// What a record takes beside its key and value, at most.
const RECORD_OVERHEAD: usize = 32;
