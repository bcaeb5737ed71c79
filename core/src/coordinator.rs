//! Coordinators: who is in a group, who of it reads what, and up to where it was read.
//!
//! ```text
//!   a group's name ──hash──▶ a partition of `__consumer_offsets` ──▶ the broker that leads it coordinates the group
//!
//!   Loading ──all of the log is known and committed──▶ Active ──leadership goes──▶ gone: whoever waits is told NOT_COORDINATOR
//! ```
//! What must outlive a coordinator is decided as records (`decider.rs`) and is told once they are committed (G5, G8). What
//! need not is here alone: who waits for whom, and when members were last heard of (`GroupCoordinatorShard`).

mod consumers;
mod deadlines;
pub mod group;
mod load;
mod migration;
pub mod offsets;
mod recorded;
mod room;
mod shard;
#[cfg(test)]
mod tests;
mod told;
pub mod transaction;

use std::{collections::VecDeque, sync::Arc, time::Duration};

use self::{
    deadlines::Deadlines,
    group::{classic::Stored, consumer::Sessions},
    room::Weights,
};
pub use self::{
    group::classic::Classic,
    load::Loader,
    recorded::{Offsets, Recorded},
    room::Room,
    shard::{DecisionOf, LogRecord, RecordOf, Shard, TopicView},
    told::{Joined, Outbox, Refusal, Synced, Told},
};
use crate::{
    config::{BrokerConfig, group::MigrationPolicy, topic::OFFSETS_TOPIC},
    decider::{self, Decider, Released},
    error::ErrorCode,
    ids::*,
    record::internal::{OffsetsRecord, TransactionMarker},
    sorted::{SortedMap, SortedSet},
    time::{Instant, Now, sooner},
};

pub type GroupId = Arc<str>;
pub type MemberId = Arc<str>;
/// Records to be appended, and what waits until they are committed.
pub type Decision = decider::Decision<OffsetsRecord, Due>;

/// How many groups one coordinator keeps. A group more is refused with GROUP_MAX_SIZE_REACHED (G08).
const GROUPS_MAX: usize = 10_000;
/// How long anybody waits for a decision to be committed: the default of `offsets.commit.timeout.ms`.
pub const COMMIT_PATIENCE: Duration = Duration::from_secs(5);

/// What waits for a decision to be committed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Due {
    Nobody,
    Asked(RequestId),
    /// A classic member of a consumer group, for this answer.
    Told(RequestId, Told),
    Classic(GroupId, Stored),
}

/// What the broker's configs say of groups.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct GroupOptions {
    pub session_timeout_min: Duration,
    pub session_timeout_max: Duration,
    pub consumer_session_timeout: Duration,
    pub initial_rebalance_delay: Duration,
    pub members_max: u32,
    pub consumer_members_max: u32,
    pub migration_policy: MigrationPolicy,
    pub metadata_bytes_max: u32,
    pub retention: Duration,
    pub retention_check: Duration,
}

impl GroupOptions {
    pub fn of(config: &BrokerConfig) -> Self {
        let millis = |span: u32| Duration::from_millis(u64::from(span));
        Self {
            session_timeout_min: millis(config.group_session_timeout_min),
            session_timeout_max: millis(config.group_session_timeout_max),
            consumer_session_timeout: millis(config.consumer_session_timeout),
            initial_rebalance_delay: millis(config.group_initial_rebalance_delay),
            members_max: config.group_members_max,
            consumer_members_max: config.consumer_members_max,
            migration_policy: config.migration_policy,
            metadata_bytes_max: config.offset_metadata_bytes_max,
            retention: Duration::from_secs(60 * u64::from(config.offsets_retention_minutes)),
            retention_check: config.offsets_retention_check,
        }
    }
}

/// The partition of `__consumer_offsets` that a group belongs to, of so many: by the hash that Java has for texts.
pub fn partition_of(group: &str, partitions: i32) -> PartitionIndex {
    let hash = group.encode_utf16().fold(0_i32, |hash, unit| hash.wrapping_mul(31).wrapping_add(i32::from(unit)));
    hash.checked_abs().unwrap_or(0) % partitions.max(1)
}

/// The coordinator of the groups of one partition.
#[derive(Clone, Debug)]
pub struct Coordinator {
    options: GroupOptions,
    decider: Decider<Recorded, Due>,
    /// Groups of the classic protocol, and those that only have offsets.
    classics: SortedMap<GroupId, Classic>,
    /// Exactly the groups of the consumer protocol, whose state is all in the records.
    sessions: SortedMap<GroupId, Sessions>,
    deadlines: Deadlines,
    weights: Weights,
    /// What members wait for of what is appended, in its order, and until when. Other requests have their deadline in the broker.
    awaited: VecDeque<(Instant, Due)>,
    /// When offsets are looked through for those that are kept for too long.
    retention_at: Instant,
    out: Outbox,
    decisions: Vec<Decision>,
}

impl Coordinator {
    /// All of the log is in `decider`: decides from here on.
    pub fn begin(now: Now, options: GroupOptions, topics: &dyn TopicView, mut decider: Decider<Recorded, Due>) -> Self {
        decider.enter_active();
        let mut coordinator = Self {
            options,
            classics: SortedMap::new(),
            sessions: SortedMap::new(),
            deadlines: Deadlines::default(),
            weights: Weights::default(),
            awaited: VecDeque::new(),
            retention_at: now.monotonic + options.retention_check,
            out: Outbox::default(),
            decisions: Vec::new(),
            decider,
        };
        for id in &coordinator.recorded().groups() {
            if coordinator.recorded().consumers().contains_key(id) {
                coordinator.time_sessions(topics, id);
            }
            coordinator.load_group(now, id);
        }
        coordinator
    }

    /// As the log has it. One that has no record of its own is an empty classic one.
    fn load_group(&mut self, now: Now, id: &GroupId) {
        if let Some(mut group) = self.classics.remove(id) {
            group.unload(&mut self.out);
        }
        if let Some(group) = self.recorded().consumers().get(id).cloned() {
            let sessions = self.sessions_of(id);
            sessions.keep_to(now.monotonic, &group);
            sessions.topics_version = 0;
        } else {
            let written = self.recorded().classics().get(id);
            let group = written.map_or_else(|| Classic::new(now), |value| Classic::load(now, value));
            self.classics.insert(Arc::clone(id), group);
            self.sessions.remove(id);
        }
        self.on_changed(id);
    }

    /// The log did not take these records: who was to come or go has not, and a group is there, of the kind that it was.
    fn take_back(&mut self, now: Now, records: &[OffsetsRecord]) {
        let changed = records.iter().filter_map(|record| match record {
            OffsetsRecord::ConsumerGroupMetadata { group, .. }
            | OffsetsRecord::ConsumerGroupMemberMetadata { group, .. } => Some(Arc::clone(group)),
            // One that the log never took would be in the way of every expiry.
            OffsetsRecord::GroupMetadata { group, value: None } if self.recorded().has(group) => {
                Some(Arc::clone(group))
            }
            _ => None,
        });
        for id in &changed.collect::<SortedSet<GroupId>>() {
            self.load_group(now, id);
            // L7: else its last member of the consumer protocol could never go.
            self.with_sessions(id, |sessions| sessions.is_too_large |= migration::changes_kind(records));
        }
    }

    /// Everything that was decided, committed or not.
    fn recorded(&self) -> &Recorded {
        self.decider.active().unwrap_or(self.decider.committed())
    }

    /// What everybody may be told (G8).
    pub fn committed(&self) -> &Recorded {
        self.decider.committed()
    }

    pub fn classics(&self) -> &SortedMap<GroupId, Classic> {
        &self.classics
    }

    /// A transaction ended: its marker stands at `offset`, the log's end.
    pub fn on_marker(&mut self, offset: Offset, marker: &TransactionMarker) {
        let (producer_id, is_committed) = (marker.producer_id, marker.is_committed);
        self.decider.on_record(offset, OffsetsRecord::TransactionEnded { producer_id, is_committed });
    }

    fn release(&mut self, now: Now, released: Released<Due>) {
        self.awaited.pop_front_if(|(_, due)| *due == released.reply);
        self.settle(now, released.reply, Ok(()));
    }

    fn settle(&mut self, now: Now, due: Due, result: Result<(), ErrorCode>) {
        match due {
            Due::Nobody => {}
            Due::Asked(request) => self.out.told.push((request, Told::Stored(result))),
            Due::Told(request, told) => {
                self.out.told.push((request, result.map_or_else(|error| told.refused(error), |()| told.clone())));
            }
            Due::Classic(id, then) => self.with_classic(&id, |group, options, out| {
                group.on_stored(now, options, (then, result), out);
            }),
        }
    }

    /// Has the group do something, and takes from it what is to be written down. Nothing where it is gone.
    fn with_classic<R: Default>(
        &mut self,
        id: &GroupId,
        act: impl FnOnce(&mut Classic, &GroupOptions, &mut Outbox) -> R,
    ) -> R {
        let Some(group) = self.classics.get_mut(id) else { return R::default() };
        let result = act(group, &self.options, &mut self.out);
        for (value, then) in self.out.take_stores() {
            let record = OffsetsRecord::GroupMetadata { group: Arc::clone(id), value: Some(value) };
            self.decisions.push(Decision::new(vec![record], Due::Classic(Arc::clone(id), then)));
        }
        self.on_changed(id);
        result
    }

    /// As `with_classic`, where a member is only heard of. P2: the group is not weighed for each heartbeat.
    fn hear_classic<R>(&mut self, id: &GroupId, hear: impl FnOnce(&mut Classic) -> R) -> Option<R> {
        let result = hear(self.classics.get_mut(id)?);
        self.reschedule(id);
        Some(result)
    }

    /// A classic group may have changed, come or gone.
    fn on_changed(&mut self, id: &GroupId) {
        self.weigh_classic(id);
        self.reschedule(id);
    }

    fn reschedule(&mut self, id: &GroupId) {
        let classic = self.classics.get(id).and_then(Classic::next_deadline);
        let consumer = self.sessions.get(id).and_then(Sessions::next_deadline);
        self.deadlines.set(id, sooner(classic, consumer));
    }

    fn has_room_for_group(&self) -> bool {
        self.classics.len() + self.sessions.len() < GROUPS_MAX
    }
}

impl Shard for Coordinator {
    type State = Recorded;
    type Due = Due;

    const TOPIC: &'static str = OFFSETS_TOPIC;

    fn open(
        now: Now,
        config: &BrokerConfig,
        topics: &dyn TopicView,
        _: LeaderEpoch,
        decider: Decider<Recorded, Due>,
    ) -> Self {
        Self::begin(now, GroupOptions::of(config), topics, decider)
    }

    fn asked_by(decision: &Decision) -> (Option<RequestId>, Option<(ProducerId, ProducerEpoch)>) {
        let request = match decision.reply {
            Due::Asked(request) | Due::Told(request, _) => Some(request),
            Due::Nobody | Due::Classic(..) => None,
        };
        (request, decision.records.first().and_then(OffsetsRecord::producer))
    }

    fn is_indivisible(decision: &Decision) -> bool {
        migration::changes_kind(&decision.records)
    }

    fn has_room_to_decide(&self) -> bool {
        self.decider.has_room()
    }

    fn take_decisions(&mut self) -> Vec<Decision> {
        std::mem::take(&mut self.decisions)
    }

    fn take_told(&mut self) -> Vec<(RequestId, Told)> {
        std::mem::take(&mut self.out.told)
    }

    fn take_told_to(&mut self, request: RequestId) -> Option<Told> {
        let at = self.out.told.iter().position(|(told, _)| *told == request)?;
        Some(self.out.told.remove(at).1)
    }

    fn decisions_for(&self, request: RequestId) -> usize {
        self.decisions.iter().filter(|decision| decision.reply == Due::Asked(request)).count()
    }

    fn on_appended(&mut self, now: Now, end: Offset, decision: Decision) {
        if !matches!(decision.reply, Due::Nobody | Due::Asked(_) | Due::Classic(_, Stored::Nothing)) {
            self.awaited.push_back((now.monotonic + COMMIT_PATIENCE, decision.reply.clone()));
        }
        let classic = match decision.records.last() {
            Some(OffsetsRecord::GroupMetadata { group, .. }) => Some(Arc::clone(group)),
            _ => None,
        };
        let released = self.decider.on_appended(end, decision);
        classic.iter().for_each(|id| self.weigh_classic(id));
        released.into_iter().for_each(|released| self.release(now, released));
    }

    fn on_refused(&mut self, now: Now, decision: Decision, error: ErrorCode) {
        self.take_back(now, &decision.records);
        self.settle(now, decision.reply, Err(error));
    }

    fn on_committed(&mut self, now: Now, high_watermark: Offset) {
        for released in self.decider.on_committed(high_watermark) {
            self.release(now, released);
        }
    }

    fn unload(mut self) -> Vec<(RequestId, Told)> {
        for due in self.decider.step_down() {
            match due {
                Due::Asked(request) => {
                    self.out.told.push((request, Told::Stored(Err(ErrorCode::NotCoordinator))));
                }
                Due::Told(request, told) => self.out.told.push((request, told.refused(ErrorCode::NotCoordinator))),
                // Its members wait for it, and are told with them.
                Due::Classic(..) | Due::Nobody => {}
            }
        }
        for group in self.classics.values_mut() {
            group.unload(&mut self.out);
        }
        self.out.told
    }

    fn next_deadline(&self) -> Option<Instant> {
        let awaited = self.awaited.front().map(|(until, _)| *until);
        sooner(sooner(self.deadlines.first(), awaited), Some(self.retention_at))
    }

    fn on_tick(&mut self, now: Now, topics: &dyn TopicView) {
        // It may be committed yet, and is then told to nobody.
        while let Some((_, due)) = self.awaited.pop_front_if(|(until, _)| *until <= now.monotonic) {
            self.settle(now, due, Err(ErrorCode::CoordinatorNotAvailable));
        }
        for id in self.deadlines.due(now.monotonic) {
            self.with_classic(&id, |group, options, out| group.on_tick(now, options, out));
            self.expire_sessions(now, topics, &id);
        }
        if self.retention_at <= now.monotonic {
            self.retention_at = now.monotonic + self.options.retention_check;
            self.expire_offsets(now);
        }
    }
}
