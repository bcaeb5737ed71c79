//! A classic group: one input, and who is told what.

use std::assert_matches;

use super::*;
use crate::coordinator::Synced;
use bytes::Bytes;

const SECOND: u64 = 1_000_000;

fn at(seconds: u64) -> Now {
    Now { monotonic: Instant(seconds * SECOND), wall: Timestamp(seconds as i64 * 1000) }
}

fn options() -> GroupOptions {
    GroupOptions::of(&crate::config::BrokerConfig::default())
}

fn joining(request: u64, member: Option<&str>) -> Joining {
    Joining {
        request: RequestId(request),
        member: member.map(Arc::from),
        instance: None,
        client_id: "c".into(),
        client_host: "/h".into(),
        session_timeout: Duration::from_secs(10),
        rebalance_timeout: Duration::from_secs(60),
        protocol_type: CONSUMERS.into(),
        protocols: vec![("range".into(), Bytes::from_static(b"\0\0\0\0\0\x01\0\x01t"))],
        must_know_id: false,
        may_skip_assignment: true,
    }
}

/// A group, and what it said since it was last looked at.
struct Stage {
    group: Classic,
    out: Outbox,
}

impl Stage {
    fn new() -> Self {
        Self { group: Classic::new(at(0)), out: Outbox::default() }
    }

    /// Members `a` and `b`, stable in generation 1.
    fn of_two() -> Self {
        let mut stage = Self::new();
        stage.join(0, joining(1, None), "a");
        stage.join(1, joining(2, None), "b");
        // Somebody came while it waited: it waits once more.
        stage.tick(3);
        stage.tick(6);
        assert_eq!(stage.joined(), [(1, None, 1), (2, None, 1)]);
        stage.sync(3, "b", 1);
        stage.sync(4, "a", 1);
        stage.store(Ok(()));
        assert_eq!(stage.synced(), [(4, Ok("of a")), (3, Ok("of b"))]);
        assert_eq!(stage.group.phase(), Phase::Stable);
        stage
    }

    /// Member `a` of instance `i`, stable in generation 1.
    fn of_static(rebalance_timeout: Duration) -> Self {
        let mut stage = Self::new();
        stage.join(0, Joining { instance: Some("i".into()), rebalance_timeout, ..joining(1, None) }, "a");
        stage.tick(3);
        stage.sync(2, "a", 1);
        stage.store(Ok(()));
        stage.out.told.clear();
        stage
    }

    fn join(&mut self, seconds: u64, joining: Joining, new_id: &str) {
        self.group.join(at(seconds), &options(), (joining, new_id.into()), &mut self.out);
    }

    /// As the leader would assign.
    fn sync(&mut self, request: u64, member: &str, generation: i32) {
        let of = |member: &str| (Arc::from(member), Bytes::from(format!("of {member}")));
        let syncing = Syncing {
            request: RequestId(request),
            member: member.into(),
            instance: None,
            generation,
            protocol_type: None,
            protocol: None,
            assignments: [of("a"), of("b"), of("c")].into_iter().collect(),
        };
        self.group.sync(syncing, &mut self.out);
    }

    fn tick(&mut self, seconds: u64) {
        self.group.on_tick(at(seconds), &options(), &mut self.out);
    }

    /// What it wrote down is committed, or refused.
    fn store(&mut self, result: Result<(), ErrorCode>) {
        for (_, then) in self.out.take_stores() {
            self.group.on_stored(at(6), &options(), (then, result), &mut self.out);
        }
    }

    /// Who was told what of a generation: request, error, generation.
    fn joined(&mut self) -> Vec<(u64, Option<ErrorCode>, i32)> {
        let told = std::mem::take(&mut self.out.told).into_iter();
        told.map(|(request, told)| match told {
            Told::Joined(joined) => (request.0, joined.error, joined.generation),
            other => panic!("{other:?}"),
        })
        .collect()
    }

    fn synced(&mut self) -> Vec<(u64, Result<&'static str, ErrorCode>)> {
        let word = |synced: Synced| match &*synced.assignment {
            b"of a" => "of a",
            b"of b" => "of b",
            _ => "nothing",
        };
        let told = std::mem::take(&mut self.out.told).into_iter();
        told.map(|(request, told)| match told {
            Told::Synced(synced) => (request.0, synced.map(word)),
            other => panic!("{other:?}"),
        })
        .collect()
    }

    fn beat(&mut self, seconds: u64, member: &str, generation: i32) -> Result<(), ErrorCode> {
        self.group.heartbeat(at(seconds), member, None, generation)
    }
}

#[test]
fn the_first_members_wait_for_others_and_no_longer_than_a_rebalance_may_take() {
    let mut stage = Stage::new();
    stage.join(0, joining(1, None), "a");
    assert_eq!(stage.group.next_deadline(), Some(at(3).monotonic));
    for round in 1..20 {
        stage.join(round * 3, joining(round + 1, None), &format!("m{round}"));
        stage.tick(round * 3);
        assert!(stage.joined().is_empty(), "round {round}");
    }
    stage.tick(60);
    assert_eq!(stage.joined().len(), 20);
}

#[test]
fn a_member_that_joins_has_the_others_join_again() {
    let mut stage = Stage::of_two();
    stage.join(7, joining(5, None), "c");
    assert_eq!(stage.beat(7, "a", 1), Err(ErrorCode::RebalanceInProgress));
    stage.join(8, joining(6, Some("a")), "");
    assert!(stage.joined().is_empty());
    stage.join(8, joining(7, Some("b")), "");
    assert_eq!(stage.joined(), [(6, None, 2), (7, None, 2), (5, None, 2)]);
    // G5: what the generation before read is not committed by this one's members.
    assert_eq!(stage.group.check_commit(at(8), "a", None, 1), Err(ErrorCode::IllegalGeneration));
    assert_eq!(stage.group.check_commit(at(8), "a", None, 2), Err(ErrorCode::RebalanceInProgress));
}

#[test]
fn who_does_not_join_again_is_gone() {
    let mut stage = Stage::of_two();
    stage.join(7, joining(5, None), "c");
    stage.join(8, joining(6, Some("a")), "");
    // It is heard of, and does not join.
    for seconds in (8..67).step_by(5) {
        assert_eq!(stage.beat(seconds, "b", 1), Err(ErrorCode::RebalanceInProgress));
    }
    stage.tick(66);
    assert!(stage.joined().is_empty());
    stage.tick(67);
    assert_eq!(stage.joined(), [(6, None, 2), (5, None, 2)]);
    assert_eq!(stage.beat(68, "b", 2), Err(ErrorCode::UnknownMemberId));
}

#[test]
fn a_silent_member_is_gone_after_its_session() {
    let mut stage = Stage::of_two();
    assert_eq!(stage.beat(15, "a", 1), Ok(()));
    stage.tick(16);
    assert_eq!(stage.group.members().keys().map(|id| &**id).collect::<Vec<_>>(), ["a"]);
    assert_eq!(stage.beat(16, "a", 1), Err(ErrorCode::RebalanceInProgress));
}

#[test]
fn an_assignment_that_is_not_stored_is_told_to_nobody() {
    let mut stage = Stage::of_two();
    stage.join(7, joining(5, Some("a")), "");
    stage.join(7, joining(6, Some("b")), "");
    stage.joined();
    stage.sync(7, "a", 2);
    stage.sync(8, "b", 2);
    assert!(stage.synced().is_empty());
    stage.store(Err(ErrorCode::UnknownServerError));
    let refused = Err(ErrorCode::UnknownServerError);
    assert_eq!(stage.synced(), [(7, refused), (8, refused)]);
    assert_matches!(stage.group.phase(), Phase::Preparing(_));
}

#[test]
fn who_does_not_ask_for_its_assignment_is_gone() {
    let mut stage = Stage::of_two();
    stage.join(7, joining(5, Some("a")), "");
    stage.join(7, joining(6, Some("b")), "");
    stage.joined();
    stage.sync(7, "a", 2);
    stage.store(Ok(()));
    for seconds in (8..67).step_by(5) {
        assert_eq!((stage.beat(seconds, "a", 2), stage.beat(seconds, "b", 2)), (Ok(()), Ok(())));
    }
    stage.tick(67);
    assert_eq!(stage.group.members().len(), 1);
    assert_eq!(stage.beat(67, "a", 2), Err(ErrorCode::RebalanceInProgress));
}

#[test]
fn first_joins_that_are_tried_again_do_not_make_a_group_grow() {
    // G08
    let mut stage = Stage::new();
    let few = GroupOptions { members_max: 3, ..options() };
    for request in 1..=5 {
        let first = Joining { must_know_id: true, ..joining(request, None) };
        stage.group.join(at(0), &few, (first, format!("m{request}").into()), &mut stage.out);
    }
    let (required, full) = (Some(ErrorCode::MemberIdRequired), Some(ErrorCode::GroupMaxSizeReached));
    assert_eq!(stage.joined(), [(1, required, -1), (2, required, -1), (3, required, -1), (4, full, -1), (5, full, -1)]);
    // Nobody came back with its id.
    stage.tick(10);
    assert!(stage.group.expected.is_empty());
}

#[test]
fn a_static_member_that_is_back_fences_who_it_was() {
    // G6
    let mut stage = Stage::of_static(Duration::from_secs(60));
    stage.join(4, Joining { instance: Some("i".into()), ..joining(3, None) }, "b");
    assert!(stage.out.told.is_empty(), "it is told once that is written down");
    stage.store(Ok(()));
    let [(RequestId(3), Told::Joined(joined))] = &stage.out.told[..] else { panic!("{:?}", stage.out.told) };
    assert_eq!((joined.generation, joined.may_skip_assignment, &*joined.member), (1, true, "b"));
    let fenced = stage.group.check_commit(at(5), "a", Some("i"), 1);
    assert_eq!(fenced, Err(ErrorCode::FencedInstanceId));
    assert_eq!(stage.group.check_commit(at(5), "b", Some("i"), 1), Ok(()));
}

#[test]
fn a_static_member_with_no_time_to_join_is_not_waited_for_without_a_pause() {
    // P2
    let mut stage = Stage::of_static(Duration::ZERO);
    stage.group.prepare(at(7), &options(), &mut stage.out);
    stage.tick(7);
    assert!(stage.group.next_deadline() > Some(at(7).monotonic));
}

#[test]
fn what_is_assigned_to_strangers_is_not_kept() {
    // P3
    let mut stage = Stage::new();
    stage.join(0, joining(1, None), "a");
    stage.tick(3);
    stage.sync(2, "a", 1);
    let assignments = [("a".into(), Bytes::from("of a"))].into_iter().collect();
    assert_eq!(stage.out.take_stores().remove(0).1, Stored::Assigned { generation: 1, assignments });
}

#[test]
fn a_group_that_is_written_down_comes_back_as_it_was() {
    // G8
    let mut stage = Stage::of_two();
    stage.group.write_down(&mut stage.out);
    let (value, _) = stage.out.take_stores().remove(0);
    let mut loaded = Classic::load(at(100), &value);
    assert_eq!(loaded.phase(), Phase::Stable);
    assert_eq!(loaded.members().get("b").map(|member| member.assignment.clone()), Some(Bytes::from("of b")));
    assert_eq!(loaded.heartbeat(at(109), "a", None, 1), Ok(()));
    assert!(loaded.is_subscribed_to("t") && !loaded.is_subscribed_to("u"));
    loaded.on_tick(at(110), &options(), &mut stage.out);
    assert_eq!(loaded.members().len(), 1, "who is not heard of is gone");
}

#[test]
fn the_last_member_leaves_an_empty_group() {
    let mut stage = Stage::of_two();
    let leaving = |member: &str| Leaving { member: Some(member.into()), instance: None };
    let left = stage.group.leave(at(7), &options(), &[leaving("a"), leaving("b"), leaving("x")], &mut stage.out);
    assert_eq!(left, [Ok(()), Ok(()), Err(ErrorCode::UnknownMemberId)]);
    assert_eq!((stage.group.phase(), stage.group.generation()), (Phase::Empty, 2));
    let (value, _) = stage.out.take_stores().remove(0);
    assert!(value.members.is_empty());
    // G7: its offsets are kept from here on.
    assert_eq!(stage.group.idle_since(Timestamp(1)), Some(Timestamp(7000)));
}
