//! Members of both protocols in one group.

mod rolling;

use super::*;
use crate::{
    coordinator::group::consumer::{Beaten, LEAVING},
    record::internal::offsets::embedded::{Assignment, ByTopic, LATEST_VERSION, Subscription},
};

const TOPIC: TopicId = TopicId([1; 16]);

fn named(partitions: &[PartitionIndex]) -> ByTopic {
    vec![("t".into(), partitions.to_vec())]
}

fn listed(named: ByTopic) -> Vec<PartitionIndex> {
    named.into_iter().flat_map(|(_, partitions)| partitions).collect()
}

pub(super) fn joining(request: u64, member: &str, owned: &[PartitionIndex]) -> Joining {
    let said = Subscription { topics: vec!["t".into()], owned: named(owned), ..Subscription::default() };
    Joining {
        request: RequestId(request),
        member: (!member.is_empty()).then(|| member.into()),
        instance: None,
        client_id: "c".into(),
        client_host: "/h".into(),
        session_timeout: Duration::from_secs(10),
        rebalance_timeout: Duration::from_secs(20),
        protocol_type: "consumer".into(),
        protocols: vec![("range".into(), said.encode())],
        must_know_id: false,
        may_skip_assignment: true,
    }
}

pub(super) fn syncing(request: u64, joined: &Joined, given: &[(&MemberId, &[PartitionIndex])]) -> Syncing {
    let encoded = |partitions| Assignment { partitions: named(partitions), user_data: None }.encode(LATEST_VERSION);
    Syncing {
        request: RequestId(request),
        member: Arc::clone(&joined.member),
        instance: None,
        generation: joined.generation,
        protocol_type: None,
        protocol: None,
        assignments: given.iter().map(|(member, partitions)| (Arc::clone(member), encoded(partitions))).collect(),
    }
}

pub(super) fn beating(member: &str, epoch: i32, owned: &[PartitionIndex]) -> Beating {
    Beating {
        member: member.into(),
        epoch,
        topics: Some(vec!["t".into()]),
        rebalance_timeout: Some(20_000),
        owned: Some(owned.iter().map(|&partition| TopicPartition { topic: TOPIC, partition }).collect()),
        ..Beating::default()
    }
}

fn given(beaten: &Beaten) -> Vec<PartitionIndex> {
    beaten.assignment.iter().flatten().map(|given| given.partition).collect()
}

impl Stage {
    pub(super) fn ask_to_join(&mut self, joining: Joining) {
        self.coordinator.join((at(0), &mut self.rng), &OneTopic, &"g".into(), joining, self.room);
        self.coordinator.on_tick(at(0), &OneTopic);
    }

    pub(super) fn joined(&mut self, member: &str, owned: &[PartitionIndex]) -> Joined {
        self.ask_to_join(joining(0, member, owned));
        let Some((_, Told::Joined(joined))) = self.settle(0).pop() else { panic!("it waits") };
        joined
    }

    /// As a leader it gives itself `own`.
    pub(super) fn synced(&mut self, joined: &Joined, own: &[PartitionIndex]) -> Result<Vec<PartitionIndex>, ErrorCode> {
        self.coordinator.sync(at(0), &OneTopic, &"g".into(), syncing(0, joined, &[(&joined.member, own)]), self.room);
        let Some((_, Told::Synced(synced))) = self.settle(0).pop() else { panic!("it waits") };
        synced.map(|synced| listed(Assignment::decode(&synced.assignment).unwrap().partitions))
    }

    pub(super) fn beat(&mut self, beating: &Beating) -> Result<Beaten, Refusal> {
        self.coordinator.beat(at(0), &OneTopic, (RequestId(u64::MAX), &"g".into()), beating, self.room)
    }

    fn heard(&mut self, seconds: u64, joined: &Joined) -> Result<(), ErrorCode> {
        self.coordinator.heartbeat(at(seconds), &"g".into(), (&joined.member, None, joined.generation))
    }

    pub(super) fn kind(&self) -> Vec<(&'static str, &'static str)> {
        self.coordinator.listed().map(|group| (group.kind, group.state)).collect()
    }

    /// A classic member that has both partitions.
    pub(super) fn of_one() -> (Self, Joined) {
        let mut stage = Self::new();
        let joined = stage.joined("", &[]);
        assert_eq!(stage.synced(&joined, &[0, 1]), Ok(vec![0, 1]));
        (stage, joined)
    }

    /// And `m`, of the consumer protocol, which waits for one of them.
    pub(super) fn mixed() -> (Self, Joined) {
        let (mut stage, joined) = Self::of_one();
        assert_eq!(given(&stage.beat(&beating("m", 0, &[])).unwrap()), []);
        stage.settle(0);
        (stage, joined)
    }

    /// The next coordinator, where only the last record of each key is left.
    pub(super) fn compacted(&self) -> Self {
        let last: SortedMap<Bytes, usize> = self.log.iter().map(|record| record.encode().0).zip(0..).collect();
        let kept = self.log.iter().zip(0..).filter(|(record, at)| last[&record.encode().0] == *at);
        Self::load(&kept.map(|(record, _)| record.clone()).collect::<Vec<_>>(), 0)
    }
}

#[test]
fn a_group_changes_its_kind_as_far_as_the_policy_allows() {
    use crate::config::group::MigrationPolicy::*;
    for (policy, is_upgraded, is_joined, is_downgraded) in [
        (Bidirectional, true, true, true),
        (Upgrade, true, true, false),
        (Downgrade, false, true, true),
        (Disabled, false, false, false),
    ] {
        let ((mut classic, _), (mut mixed, _)) = (Stage::of_one(), Stage::mixed());
        (classic.coordinator.options.migration_policy, mixed.coordinator.options.migration_policy) = (policy, policy);
        let refusal = classic.beat(&beating("m", 0, &[])).err().map(|refusal| refusal.error);
        assert_eq!(refusal, (!is_upgraded).then_some(ErrorCode::GroupIdNotFound), "{policy:?}");
        assert_eq!(
            mixed.joined("", &[]).error,
            (!is_joined).then_some(ErrorCode::InconsistentGroupProtocol),
            "{policy:?}"
        );
        mixed.beat(&beating("m", LEAVING, &[])).unwrap();
        mixed.settle(0);
        assert_eq!(mixed.kind()[0].0, if is_downgraded { "classic" } else { "consumer" }, "{policy:?}");
    }
}

#[test]
fn a_classic_member_gives_up_what_the_coordinator_assigns_to_another() {
    let (mut stage, before) = Stage::mixed();
    assert_eq!(stage.kind(), [("consumer", "Reconciling")]);
    assert_eq!(stage.heard(0, &before), Err(ErrorCode::RebalanceInProgress));
    assert_eq!(stage.synced(&before, &[]), Err(ErrorCode::RebalanceInProgress));
    // Cooperative: it keeps all until it has heard what it is to give up.
    let revoking = stage.joined(&before.member, &[0, 1]);
    let kept = stage.synced(&revoking, &[]).unwrap();
    assert_eq!((revoking.generation, revoking.leader, kept.len()), (before.generation, None, 1));
    assert_eq!(given(&stage.beat(&beating("m", 2, &[])).unwrap()), []);
    let after = stage.joined(&before.member, &kept);
    assert_eq!((after.generation, stage.synced(&after, &[]), stage.heard(0, &after)), (2, Ok(kept.clone()), Ok(())));
    assert_eq!(stage.heard(0, &before), Err(ErrorCode::IllegalGeneration));
    assert_eq!(given(&stage.beat(&beating("m", 2, &[])).unwrap()), [1 - kept[0]]);
}

#[test]
fn what_a_member_may_still_read_is_not_given_when_the_group_changes_its_kind() {
    // G1. Its leader has taken both from it, which it has not joined without yet.
    let (mut stage, joined) = Stage::of_one();
    let joined = stage.joined(&joined.member, &[0, 1]);
    assert_eq!(stage.synced(&joined, &[]), Ok(vec![]));
    assert_eq!(given(&stage.beat(&beating("m", 0, &[])).unwrap()), []);
}

#[test]
fn a_classic_member_that_does_not_join_or_does_not_sync_is_gone() {
    // L7
    for has_joined in [false, true] {
        let (mut stage, mut joined) = Stage::mixed();
        if has_joined {
            joined = stage.joined(&joined.member, &[]);
        }
        let is_member = [0, 9, 18, 19, 20].map(|seconds| {
            stage.coordinator.on_tick(at(seconds), &OneTopic);
            stage.settle(seconds);
            stage.heard(seconds, &joined) != Err(ErrorCode::UnknownMemberId)
        });
        assert_eq!(is_member, [true, true, true, true, false]);
    }
}

#[test]
fn a_classic_member_has_the_session_that_it_asked_for() {
    let (mut stage, _) = Stage::mixed();
    let members = [9, 10].map(|seconds| {
        stage.coordinator.on_tick(at(seconds), &OneTopic);
        stage.settle(seconds);
        stage.coordinator.committed().consumers()["g"].members.len()
    });
    assert_eq!(members, [2, 1]);
}

#[test]
fn those_who_are_left_join_again_whoever_coordinates_them() {
    // L7: what `m` had would be read by nobody.
    let (mut stage, joined) = Stage::mixed();
    let joined = stage.joined(&joined.member, &[]);
    stage.synced(&joined, &[]).unwrap();
    stage.beat(&beating("m", LEAVING, &[])).unwrap();
    assert_eq!(stage.kind(), [("classic", "PreparingRebalance")], "once, though nothing is committed");
    stage.settle(0);
    for mut stage in [stage.compacted(), stage] {
        assert_eq!(stage.heard(0, &joined), Err(ErrorCode::RebalanceInProgress));
        let again = stage.joined(&joined.member, &[]);
        assert_eq!((again.generation, again.leader), (joined.generation + 1, Some(again.member)));
    }
}

#[test]
fn a_member_keeps_what_it_has_while_its_group_turns_back_and_forth() {
    // G1
    let (mut stage, _) = Stage::mixed();
    stage.beat(&beating("m", LEAVING, &[])).unwrap();
    stage.settle(0);
    assert_eq!(given(&stage.beat(&beating("n", 0, &[])).unwrap()), []);
}

#[test]
fn who_waits_for_others_when_the_group_changes_its_kind_is_to_join_again() {
    let (mut stage, _) = Stage::of_one();
    stage.ask_to_join(joining(7, "", &[]));
    assert_eq!(stage.settle(0), []);
    stage.beat(&beating("m", 0, &[])).unwrap();
    let told = stage.coordinator.take_told();
    let [(RequestId(7), Told::Joined(refused))] = &told[..] else { panic!("{told:?}") };
    assert_eq!(refused.error, Some(ErrorCode::RebalanceInProgress));
}

#[test]
fn a_group_is_of_the_kind_that_it_was_where_the_log_does_not_take_the_change() {
    let refuse = |stage: &mut Stage| {
        for decision in stage.coordinator.take_decisions() {
            stage.coordinator.on_refused(at(0), decision, ErrorCode::UnknownServerError);
        }
    };
    let (mut stage, joined) = Stage::of_one();
    stage.beat(&beating("m", 0, &[])).unwrap();
    refuse(&mut stage);
    assert_eq!((stage.kind(), stage.heard(0, &joined)), (vec![("classic", "Stable")], Ok(())));
    assert!(stage.coordinator.sessions.is_empty());
    let (mut stage, _) = Stage::mixed();
    stage.beat(&beating("m", LEAVING, &[])).unwrap();
    refuse(&mut stage);
    assert_eq!(stage.kind(), [("consumer", "Reconciling")]);
    // L7: it goes all the same.
    stage.beat(&beating("m", LEAVING, &[])).unwrap();
    stage.settle(0);
    assert_eq!(stage.kind(), [("consumer", "Assigning")]);
    stage.coordinator.on_tick(at(10), &OneTopic);
    stage.settle(10);
    assert_eq!(stage.kind(), [("consumer", "Empty")], "the other has a session");
}

#[test]
fn a_group_changes_its_kind_in_one_batch() {
    // G1
    let (mut stage, _) = Stage::of_one();
    let indivisible = [("m", 0), ("n", 0), ("n", LEAVING), ("m", LEAVING)].map(|(member, epoch)| {
        stage.beat(&beating(member, epoch, &[])).unwrap();
        let is_indivisible = Coordinator::is_indivisible(&stage.coordinator.decisions[0]);
        stage.settle(0);
        is_indivisible
    });
    assert_eq!(indivisible, [true, false, false, true]);
}

#[test]
fn a_group_that_is_classic_again_knows_all_that_its_members_can() {
    let (mut stage, joined) = Stage::mixed();
    let mut both = joining(0, &joined.member, &[]);
    let sticky = ("sticky".into(), both.protocols[0].1.clone());
    both.protocols.push(sticky.clone());
    stage.ask_to_join(both);
    stage.settle(0);
    stage.beat(&beating("m", LEAVING, &[])).unwrap();
    stage.settle(0);
    stage.ask_to_join(Joining { protocols: vec![sticky], ..joining(7, "", &[]) });
    assert_eq!(stage.settle(0), [], "it waits for the other");
}

#[test]
fn a_classic_group_whose_members_have_said_too_much_stays_one() {
    // P3
    let (mut stage, _) = Stage::of_one();
    stage.ask_to_join(joining(7, "", &vec![0; 300_000]));
    assert!(stage.beat(&beating("m", 0, &[])).unwrap_err().message.ends_with("is too large."));
}

#[test]
fn a_classic_member_is_answered_once_its_step_is_committed_or_by_nobody_here() {
    // G8
    let (mut stage, joined) = Stage::mixed();
    stage.ask_to_join(joining(7, &joined.member, &[]));
    stage.append(0);
    assert_eq!(stage.coordinator.take_told(), []);
    let refused = Told::Joined(Joined::refused(joined.member, ErrorCode::NotCoordinator));
    assert_eq!(stage.coordinator.unload(), [(RequestId(7), refused)]);
}

#[test]
fn members_wait_five_seconds_for_a_log_that_commits_nothing() {
    let late = ErrorCode::CoordinatorNotAvailable;
    let told_late = |stage: &mut Stage| {
        stage.append(0);
        assert_eq!(stage.coordinator.next_deadline(), Some(at(5).monotonic));
        stage.coordinator.on_tick(at(5), &OneTopic);
        stage.coordinator.take_told()
    };
    let mut stage = Stage::new();
    let joined = stage.joined("", &[]);
    stage.coordinator.sync(
        at(0),
        &OneTopic,
        &"g".into(),
        syncing(7, &joined, &[(&joined.member, &[0, 1])]),
        stage.room,
    );
    assert_eq!(told_late(&mut stage), [(RequestId(7), Told::Synced(Err(late)))]);
    assert_eq!((stage.settle(6), stage.kind()), (vec![], vec![("classic", "PreparingRebalance")]));

    let (mut stage, joined) = Stage::mixed();
    stage.ask_to_join(joining(7, &joined.member, &[]));
    assert_eq!(told_late(&mut stage), [(RequestId(7), Told::Joined(Joined::refused(joined.member, late)))]);

    // What is committed leaves no deadline behind.
    assert_eq!(Stage::of_one().0.coordinator.next_deadline(), Some(at(10).monotonic));
}

#[test]
fn a_static_member_changes_its_protocol_both_ways() {
    let mut stage = Stage::new();
    let classic = || Joining { instance: Some("i".into()), ..joining(0, "", &[]) };
    stage.ask_to_join(classic());
    let Some((_, Told::Joined(joined))) = stage.settle(0).pop() else { panic!("it waits") };
    stage.synced(&joined, &[0, 1]).unwrap();
    let beaten = stage.beat(&Beating { instance: Some("i".into()), ..beating("m", 0, &[]) }).unwrap();
    stage.settle(0);
    let fenced = stage.coordinator.heartbeat(at(0), &"g".into(), (&joined.member, Some("i"), joined.generation));
    assert_eq!((given(&beaten), fenced), (vec![0, 1], Err(ErrorCode::FencedInstanceId)));
    stage.ask_to_join(classic());
    let Some((_, Told::Joined(back))) = stage.settle(0).pop() else { panic!("it waits") };
    assert_eq!((back.error, stage.kind()), (None, vec![("classic", "CompletingRebalance")]));
}

#[test]
fn compaction_leaves_a_member_what_it_has_though_it_said_something_new_of_itself() {
    // G8
    let mut stage = Stage::new();
    for (epoch, rack) in [(0, "a"), (2, "b")] {
        stage.beat(&Beating { rack: Some(rack.into()), ..beating("m", epoch, &[]) }).unwrap();
        stage.settle(0);
    }
    assert_eq!(stage.compacted().coordinator.committed(), stage.coordinator.committed());
}

#[test]
fn a_consumer_group_has_a_most_size_of_its_own() {
    let (mut stage, _) = Stage::mixed();
    (stage.coordinator.options.members_max, stage.coordinator.options.consumer_members_max) = (2, 3);
    stage.beat(&beating("third", 0, &[])).unwrap();
    stage.settle(0);
    assert_eq!(stage.beat(&beating("fourth", 0, &[])).unwrap_err().error, ErrorCode::GroupMaxSizeReached);
}
