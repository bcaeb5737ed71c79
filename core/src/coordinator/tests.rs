//! A coordinator over a log that is a list of records.

mod migration;
mod room;

use super::{
    group::{
        classic::{Joining, Syncing},
        consumer::{AWAY, Beating},
    },
    offsets::{CommittedOffset, Committing},
    *,
};
use crate::{rng::Rng, time::Timestamp};
use bytes::Bytes;

const WEEK: u64 = 7 * 24 * 3600;

fn at(seconds: u64) -> Now {
    Now { monotonic: Instant(seconds * 1_000_000), wall: Timestamp(seconds as i64 * 1000) }
}

/// The request has the offset's number.
fn committing(
    producer: Option<(ProducerId, ProducerEpoch)>,
    (member, generation): (&str, i32),
    offset: Offset,
) -> Committing<'_> {
    let request = RequestId(offset as u64);
    Committing { producer, request, member, instance: None, generation, retention: None, is_new: true }
}

fn committed(offset: Offset) -> CommittedOffset {
    let (topic, metadata) = ("t".into(), "".into());
    CommittedOffset { topic, topic_id: TopicId::ZERO, partition: 0, offset, leader_epoch: -1, metadata }
}

/// What was appended, of which `committed` so many are known to be.
struct Stage {
    coordinator: Coordinator,
    log: Vec<OffsetsRecord>,
    rng: Rng,
    room: Room,
}

impl Stage {
    fn new() -> Self {
        Self::load(&[], 0)
    }

    /// The next coordinator, which has read the log.
    fn load(log: &[OffsetsRecord], seconds: u64) -> Self {
        let mut decider = Decider::new(Recorded::default(), 0);
        (0..).zip(log).for_each(|(offset, record)| decider.replay(offset, record));
        let options =
            GroupOptions { initial_rebalance_delay: Duration::ZERO, ..GroupOptions::of(&BrokerConfig::default()) };
        Self {
            coordinator: Coordinator::begin(at(seconds), options, &OneTopic, decider),
            log: log.to_vec(),
            rng: Rng::new(1),
            room: Room::default(),
        }
    }

    fn append(&mut self, seconds: u64) {
        for decision in self.coordinator.take_decisions() {
            self.log.extend(decision.records.iter().cloned());
            self.coordinator.on_appended(at(seconds), self.log.len() as Offset, decision);
        }
    }

    /// Everything that is decided is appended and committed. Gives what was told.
    fn settle(&mut self, seconds: u64) -> Vec<(RequestId, Told)> {
        self.append(seconds);
        self.coordinator.on_committed(at(seconds), self.log.len() as Offset);
        self.append(seconds);
        self.coordinator.take_told()
    }

    fn commit(
        &mut self,
        seconds: u64,
        member: (&str, i32),
        offset: Offset,
    ) -> Result<Vec<Result<(), ErrorCode>>, ErrorCode> {
        self.commit_as(seconds, None, member, offset)
    }

    fn commit_in(
        &mut self,
        producer: Option<(ProducerId, ProducerEpoch)>,
        member: (&str, i32),
        offset: Offset,
    ) -> Result<Vec<Result<(), ErrorCode>>, ErrorCode> {
        self.commit_as(0, producer, member, offset)
    }

    /// Its marker comes.
    fn end_transaction(&mut self, producer_id: ProducerId, is_committed: bool) {
        let marker = TransactionMarker { producer_id, producer_epoch: 0, coordinator_epoch: 0, is_committed };
        self.coordinator.on_marker(self.log.len() as Offset, &marker);
        self.log.push(OffsetsRecord::TransactionEnded { producer_id, is_committed });
        self.settle(0);
    }

    fn commit_as(
        &mut self,
        seconds: u64,
        producer: Option<(ProducerId, ProducerEpoch)>,
        member: (&str, i32),
        offset: Offset,
    ) -> Result<Vec<Result<(), ErrorCode>>, ErrorCode> {
        self.coordinator.commit(
            at(seconds),
            &"g".into(),
            committing(producer, member, offset),
            vec![committed(offset)],
            self.room,
        )
    }

    fn offset(&self) -> Option<Offset> {
        let offsets = self.coordinator.committed().offsets().get("g")?;
        offsets.get(&("t".into(), 0)).map(|value| value.offset)
    }

    /// One member, stable in generation 1. Gives its id.
    fn join(&mut self) -> MemberId {
        self.join_as("c")
    }

    fn join_as(&mut self, client_id: &str) -> MemberId {
        let joining = Joining {
            request: RequestId(100),
            member: None,
            instance: None,
            client_id: client_id.into(),
            client_host: "/h".into(),
            session_timeout: Duration::from_secs(10),
            rebalance_timeout: Duration::from_secs(60),
            protocol_type: "consumer".into(),
            protocols: vec![("range".into(), Bytes::from_static(b"\0\0\0\0\0\x01\0\x01t"))],
            must_know_id: false,
            may_skip_assignment: true,
        };
        self.coordinator.join((at(0), &mut self.rng), &OneTopic, &"g".into(), joining, self.room);
        self.coordinator.on_tick(at(0), &OneTopic);
        let told = self.settle(0);
        let [(_, Told::Joined(joined))] = &told[..] else { panic!("{told:?}") };
        let syncing = Syncing {
            request: RequestId(101),
            member: Arc::clone(&joined.member),
            instance: None,
            generation: 1,
            protocol_type: None,
            protocol: None,
            assignments: SortedMap::new(),
        };
        self.coordinator.sync(at(0), &OneTopic, &"g".into(), syncing, self.room);
        assert_eq!(self.settle(0).len(), 1);
        Arc::clone(&joined.member)
    }
}

#[test]
fn an_offset_is_told_once_it_is_committed() {
    // G5, G8
    let mut stage = Stage::new();
    assert_eq!(stage.commit(0, ("", -1), 5), Ok(vec![Ok(())]));
    stage.append(0);
    assert_eq!((stage.offset(), stage.coordinator.take_told()), (None, Vec::new()));
    assert_eq!(stage.settle(0), [(RequestId(5), Told::Stored(Ok(())))]);
    assert_eq!(stage.offset(), Some(5));
    assert_eq!(Stage::load(&stage.log, 1).offset(), Some(5));
}

/// T6.
#[test]
fn offsets_of_a_transaction_count_once_it_is_committed() {
    for is_committed in [true, false] {
        let mut stage = Stage::new();
        stage.commit(0, ("", -1), 5).unwrap();
        stage.settle(0);
        stage.commit_in(Some((7, 0)), ("", -1), 9).unwrap();
        stage.settle(0);
        let is_pending = |stage: &Stage| stage.coordinator.committed().is_pending(&"g".into(), &"t".into(), 0);
        assert_eq!((stage.offset(), is_pending(&stage)), (Some(5), true));
        assert!(is_pending(&Stage::load(&stage.log, 1)));
        stage.end_transaction(7, is_committed);
        assert_eq!((stage.offset(), is_pending(&stage)), (Some(if is_committed { 9 } else { 5 }), false));
    }
}

/// T15. Brokers ask the group after they have asked for the transaction, and in the turn in which they keep the offset.
#[test]
fn nothing_is_pending_of_a_generation_that_is_over() {
    let mut stage = Stage::new();
    let member = stage.join();
    assert_eq!(stage.commit_in(Some((7, 0)), (&member, 0), 9), Err(ErrorCode::IllegalGeneration));
    stage.settle(1);
    assert!(!stage.coordinator.committed().is_pending(&"g".into(), &"t".into(), 0));
    stage.end_transaction(7, true);
    assert_eq!(stage.offset(), None);
}

#[test]
fn what_is_committed_after_an_offset_of_a_transaction_stands() {
    let mut stage = Stage::new();
    stage.commit_in(Some((7, 0)), ("", -1), 9).unwrap();
    stage.commit(0, ("", -1), 12).unwrap();
    stage.settle(0);
    stage.end_transaction(7, true);
    assert_eq!(stage.offset(), Some(12));
    // A group that has nothing but offsets that may yet count is not forgotten.
    let mut stage = Stage::new();
    stage.commit_in(Some((7, 0)), ("", -1), 9).unwrap();
    stage.settle(0);
    stage.coordinator.expire_offsets(at(2 * WEEK));
    stage.coordinator.on_tick(at(2 * WEEK), &OneTopic);
    stage.settle(2 * WEEK);
    stage.end_transaction(7, true);
    assert_eq!(stage.offset(), Some(9));
}

#[test]
fn offsets_of_an_open_transaction_go_with_their_topic() {
    let mut stage = Stage::new();
    stage.commit_in(Some((7, 0)), ("", -1), 9).unwrap();
    stage.settle(0);
    stage.coordinator.on_topics_deleted(&["s", "t"].into_iter().collect());
    stage.settle(0);
    stage.end_transaction(7, true);
    assert_eq!(stage.offset(), None);
}

#[test]
fn an_offset_that_an_open_transaction_commits_anew_does_not_expire() {
    let mut stage = Stage::new();
    stage.commit(0, ("", -1), 5).unwrap();
    stage.commit_as(2 * WEEK, Some((7, 0)), ("", -1), 9).unwrap();
    stage.settle(2 * WEEK);
    stage.coordinator.expire_offsets(at(2 * WEEK));
    stage.settle(2 * WEEK);
    stage.end_transaction(7, true);
    assert_eq!(stage.offset(), Some(9));
}

/// One topic of two partitions.
pub(super) struct OneTopic;

impl TopicView for OneTopic {
    fn version(&self) -> u64 {
        1
    }

    fn topic(&self, _: &str) -> Option<(TopicId, i32)> {
        Some((TopicId([1; 16]), 2))
    }

    fn name(&self, _: TopicId) -> Option<&str> {
        Some("t")
    }

    fn names(&self) -> Vec<&str> {
        vec!["t"]
    }

    fn session_timeout(&self, group: &str) -> Option<Duration> {
        (group == "patient").then_some(Duration::from_secs(60))
    }
}

#[test]
fn a_group_has_its_own_session_timeout_with_the_next_coordinator_too() {
    let mut first = Stage::new();
    let beating = Beating {
        member: "m".into(),
        topics: Some(vec!["t".into()]),
        rebalance_timeout: Some(1000),
        ..Beating::default()
    };
    for group in ["g", "patient"] {
        first.coordinator.beat(at(0), &OneTopic, (RequestId(1), &group.into()), &beating, first.room).unwrap();
        first.settle(0);
    }
    for mut stage in [Stage::load(&first.log, 0), first] {
        let members_at = |seconds| {
            stage.coordinator.on_tick(at(seconds), &OneTopic);
            stage.settle(seconds);
            ["g", "patient"].map(|group| stage.coordinator.committed().consumers()[group].members.len())
        };
        assert_eq!([44, 45, 59, 60].map(members_at), [[1, 1], [0, 1], [0, 1], [0, 0]]);
    }
}

#[test]
fn a_static_member_that_is_away_has_its_session_whatever_it_was_to_give_up() {
    let mut stage = Stage::new();
    for (member, epoch) in [("a", 0), ("b", 0), ("a", 2), ("a", AWAY)] {
        let (instance, topics) = (Some(member.into()), Some(vec!["t".into()]));
        let beating = Beating {
            member: member.into(),
            epoch,
            instance,
            topics,
            rebalance_timeout: Some(1000),
            ..Beating::default()
        };
        stage.coordinator.beat(at(0), &OneTopic, (RequestId(1), &"g".into()), &beating, stage.room).unwrap();
        stage.settle(0);
    }
    let members_at = |seconds| {
        stage.coordinator.on_tick(at(seconds), &OneTopic);
        stage.settle(seconds);
        stage.coordinator.committed().consumers()["g"].members.len()
    };
    assert_eq!([44, 45, 45].map(members_at), [2, 1, 0], "one goes with each tick");
}

#[test]
fn who_waits_for_a_coordinator_that_goes_looks_for_another() {
    let mut stage = Stage::new();
    stage.commit(0, ("", -1), 5).unwrap();
    stage.append(0);
    assert_eq!(stage.coordinator.unload(), [(RequestId(5), Told::Stored(Err(ErrorCode::NotCoordinator)))]);
}

#[test]
fn only_members_of_the_generation_commit() {
    // G5, G6
    let mut stage = Stage::new();
    let member = stage.join();
    assert_eq!(stage.commit(1, ("", -1), 1), Err(ErrorCode::UnknownMemberId));
    assert_eq!(stage.commit(1, (&member, 2), 1), Err(ErrorCode::IllegalGeneration));
    assert_eq!(stage.commit(1, ("x", 1), 1), Err(ErrorCode::UnknownMemberId));
    assert_eq!(stage.commit(1, (&member, 1), 1), Ok(vec![Ok(())]));
}

#[test]
fn offsets_outlive_their_group_by_the_retention() {
    // G7, G02: whoever coordinates the group, and however long it was loaded.
    let mut stage = Stage::new();
    let member = stage.join();
    stage.commit(1, (&member, 1), 5).unwrap();
    stage.settle(1);
    for seconds in (5..WEEK + 100).step_by(100_000) {
        assert_eq!(stage.coordinator.heartbeat(at(seconds), &"g".into(), (&member, None, 1)), Ok(()));
    }
    stage.coordinator.expire_offsets(at(WEEK + 100));
    stage.settle(WEEK + 100);
    assert_eq!(stage.offset(), Some(5), "the group reads the topic");
    // The member is gone.
    stage.coordinator.on_tick(at(2 * WEEK), &OneTopic);
    stage.settle(2 * WEEK);
    let mut next = Stage::load(&stage.log, 3 * WEEK - 1);
    next.coordinator.expire_offsets(at(3 * WEEK - 1));
    next.settle(3 * WEEK - 1);
    assert_eq!(next.offset(), Some(5));
    next.coordinator.expire_offsets(at(3 * WEEK));
    next.settle(3 * WEEK);
    assert_eq!((next.offset(), next.coordinator.classics().len()), (None, 0));
    assert_eq!(*Stage::load(&next.log, 3 * WEEK).coordinator.committed(), Recorded::default());
}

#[test]
fn a_group_stays_whose_deletion_the_log_refuses_unless_the_log_has_nothing_of_it() {
    let stays = |is_committed: bool| {
        let mut stage = Stage::new();
        let refuse = |stage: &mut Stage| {
            for decision in stage.coordinator.take_decisions() {
                stage.coordinator.on_refused(at(0), decision, ErrorCode::UnknownServerError);
            }
        };
        stage.commit(0, ("", -1), 5).unwrap();
        if is_committed {
            _ = stage.settle(0)
        } else {
            refuse(&mut stage)
        }
        stage.coordinator.delete(RequestId(9), &"g".into()).unwrap();
        refuse(&mut stage);
        stage.coordinator.listed().count() == 1
    };
    assert_eq!([true, false].map(stays), [true, false]);
}

#[test]
fn a_group_falls_to_the_partition_that_java_says() {
    // `"a".hashCode()` is 97; the hash of the last is `Integer.MIN_VALUE`, whose absolute value is taken for 0.
    for (group, partition) in [("", 0), ("a", 47), ("console-consumer-1", 24), ("polygenelubricants", 0)] {
        assert_eq!(partition_of(group, 50), partition, "{group}");
    }
}

#[test]
fn the_longest_client_id_makes_a_member_id_that_can_be_said() {
    assert_eq!(Stage::new().join_as(&"c".repeat(32_767)).len(), 32_767);
}

#[test]
fn a_long_group_id_is_not_written_without_end() {
    // P3
    let (mut stage, id) = (Stage::new(), "g".repeat(32_767).into());
    let committing = Committing {
        request: RequestId(1),
        member: "",
        instance: None,
        generation: -1,
        retention: None,
        producer: None,
        is_new: true,
    };
    let offset = CommittedOffset {
        topic: "t".into(),
        topic_id: TopicId::ZERO,
        partition: 0,
        offset: 0,
        leader_epoch: -1,
        metadata: "".into(),
    };
    let mut commit =
        |count| stage.coordinator.commit(at(0), &id, committing, vec![offset.clone(); count], stage.room).err();
    assert_eq!((commit(300), commit(200)), (Some(ErrorCode::InvalidCommitOffsetSize), None));
}

#[test]
fn for_more_to_give_up_a_member_has_more_time_and_for_the_same_it_has_not() {
    use super::group::consumer::ConsumerMember;
    let mut member = ConsumerMember::default();
    member.metadata.rebalance_timeout = 10_000;
    let mut sessions = Sessions::new(Duration::from_secs(45));
    for (seconds, kept, deadline) in [(0, 2, 10), (3, 2, 10), (6, 1, 16)] {
        [member.assigned, member.revoking] = [0..kept, kept..3]
            .map(|some| some.map(|partition| TopicPartition { topic: TopicId([1; 16]), partition }).collect());
        sessions.see(at(seconds).monotonic, &"m".into(), &member);
        assert_eq!(sessions.next_deadline(), Some(at(deadline).monotonic));
    }
}
