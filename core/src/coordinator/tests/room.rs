//! What groups may keep (P3).

use super::{
    migration::{beating, joining, syncing},
    *,
};
use crate::{coordinator::group::consumer::LEAVING, record::internal::offsets::embedded::Subscription};

const MIB: usize = 1024 * 1024;
const FULL: ErrorCode = ErrorCode::GroupMaxSizeReached;

/// So many topics, of six bytes each as it says them.
fn naming(member: &str, count: usize) -> Joining {
    let topics = (0..count).map(|number| format!("{number:04}").into()).collect();
    let said = Subscription { topics, ..Subscription::default() };
    Joining { protocols: vec![("range".into(), said.encode())], ..joining(0, member, &[]) }
}

impl Stage {
    /// The groups of its broker take all but so much, whatever it does from here on.
    fn leave_room(&mut self, bytes: usize) {
        self.room = Room { taken: 128 * MIB - bytes };
    }

    fn commit_with(&mut self, producer: Option<ProducerId>, partition: PartitionIndex, metadata: &str) -> bool {
        let offset = CommittedOffset { partition, metadata: metadata.into(), ..committed(1) };
        let committing = committing(producer.map(|id| (id, 0)), ("", -1), 1);
        let told = self.coordinator.commit(at(0), &"g".into(), committing, vec![offset], self.room);
        self.settle(0);
        told.inspect_err(|error| assert_eq!(*error, ErrorCode::InvalidCommitOffsetSize)).is_ok()
    }

    fn refused(&mut self) -> Option<ErrorCode> {
        match self.settle(0).pop()?.1 {
            Told::Joined(joined) => joined.error,
            Told::Synced(synced) => synced.err(),
            Told::Stored(stored) => stored.err(),
        }
    }

    fn delete(&mut self) {
        self.coordinator.delete(RequestId(0), &"g".into()).unwrap();
        self.settle(0);
    }
}

#[test]
fn new_groups_leave_a_quarter_to_those_that_are_there() {
    let (group, offset) = (512 + 1, 128 + 2);
    let mut stage = Stage::new();
    stage.leave_room(32 * MIB + group + offset - 1);
    assert!(!stage.commit_with(None, 0, ""));
    stage.ask_to_join(joining(0, "", &[]));
    assert_eq!(stage.refused(), Some(FULL));
    assert_eq!(stage.beat(&beating("m", 0, &[])).unwrap_err().error, FULL);
    assert_eq!((stage.kind(), stage.log.len()), (Vec::new(), 0));
    stage.leave_room(32 * MIB + group + offset);
    assert_eq!([0, 1].map(|partition| stage.commit_with(None, partition, "")), [true; 2]);
    assert_eq!(stage.coordinator.kept_bytes(), group + 2 * offset);
}

#[test]
fn an_offset_that_is_there_is_committed_again_without_room() {
    let mut stage = Stage::new();
    assert!(stage.commit_with(None, 0, "four"));
    // As at a broker that has taken over another's groups.
    stage.room = Room { taken: 200 * MIB };
    let tried = [(None, 0, "five!"), (None, 1, ""), (Some(7), 0, ""), (None, 0, "FOUR"), (None, 0, "")];
    let taken = tried.map(|(producer, partition, metadata)| stage.commit_with(producer, partition, metadata));
    assert_eq!(taken, [false, false, false, true, true]);
}

#[test]
fn offsets_give_back_their_room_however_they_go() {
    let mut stage = Stage::new();
    for (producer, partition) in [(Some(7), 0), (Some(7), 0), (Some(8), 0), (None, 0), (Some(8), 1), (Some(9), 1)] {
        assert!(stage.commit_with(producer, partition, "four"));
    }
    assert_eq!(stage.coordinator.kept_bytes(), 513 + 5 * 130 + 3 * 4, "two are overtaken");
    stage.end_transaction(7, false);
    stage.end_transaction(8, true);
    assert_eq!(stage.coordinator.kept_bytes(), 513 + 3 * 134);
    stage.delete();
    assert_eq!((stage.coordinator.kept_bytes(), stage.coordinator.committed().groups().len()), (0, 0));
}

#[test]
fn a_classic_group_rebalances_without_room_and_does_not_grow() {
    let (mut stage, joined) = Stage::of_one();
    stage.leave_room(0);
    for (member, owned) in [("", &[][..]), (&joined.member, &[0])] {
        stage.ask_to_join(joining(0, member, owned));
        assert_eq!(stage.refused(), Some(FULL));
    }
    let again = stage.joined(&joined.member, &[]);
    assert_eq!((stage.synced(&again, &[0, 1, 2]), stage.synced(&again, &[1, 0])), (Err(FULL), Ok(vec![1, 0])));
}

#[test]
fn a_static_member_comes_back_without_room() {
    let mut stage = Stage::new();
    let is_taken = |stage: &mut Stage, instance: &str| {
        stage.ask_to_join(Joining { instance: Some(instance.into()), ..joining(0, "", &[]) });
        stage.refused() != Some(FULL)
    };
    assert!(is_taken(&mut stage, "i"));
    stage.leave_room(0);
    assert_eq!(["j", "i"].map(|instance| is_taken(&mut stage, instance)), [false, true]);
}

#[test]
fn who_would_make_a_group_a_classic_one_again_needs_room_too() {
    for (room, refused, kind) in [(1_000, Some(FULL), "consumer"), (10_000, None, "classic")] {
        let (mut stage, _) = Stage::of_one();
        stage.beat(&Beating { instance: Some("i".into()), ..beating("m", 0, &[]) }).unwrap();
        stage.settle(0);
        stage.beat(&Beating { instance: Some("i".into()), ..beating("m", AWAY, &[]) }).unwrap();
        stage.settle(0);
        stage.leave_room(room);
        stage.ask_to_join(Joining { instance: Some("i".into()), ..joining(0, "", &[0; 1_000]) });
        assert_eq!((stage.refused(), stage.kind()[0].0), (refused, kind));
    }
}

#[test]
fn what_a_member_said_before_counts_until_another_record_is_written() {
    let mut stage = Stage::new();
    let joined = stage.joined("", &[0; 1_000]);
    stage.synced(&joined, &[]).unwrap();
    let again = stage.joined(&joined.member, &[]);
    let before = stage.coordinator.kept_bytes();
    stage.coordinator.sync(at(0), &OneTopic, &"g".into(), syncing(0, &again, &[]), stage.room);
    assert_eq!(stage.refused(), None);
    assert_eq!([before, stage.coordinator.kept_bytes()].map(|bytes| bytes / 1_000), [5, 1]);
}

#[test]
fn the_topics_that_a_classic_member_names_count_from_its_join_until_the_next_generation() {
    let (mut stage, first) = Stage::of_one();
    stage.leave_room(37_990);
    stage.ask_to_join(naming(&first.member, 1_001));
    assert_eq!(stage.refused(), Some(FULL));
    stage.ask_to_join(naming(&first.member, 1_000));
    assert_eq!(stage.refused(), None);
    // It waits for the newcomer, who was only told its id.
    stage.ask_to_join(Joining { must_know_id: true, ..naming("", 0) });
    stage.ask_to_join(naming(&first.member, 0));
    assert_eq!((stage.kind()[0].1, stage.coordinator.kept_bytes() / 1_000), ("PreparingRebalance", 36));
}

#[test]
fn named_topics_count_in_a_consumer_group_too_whichever_protocol_has_them() {
    for (room, refused) in [(38_000, Some(FULL)), (40_000, None)] {
        let (mut stage, _) = Stage::mixed();
        let mut both = joining(0, "", &[]);
        both.protocols.push(("sticky".into(), naming("", 1_000).protocols.remove(0).1));
        stage.leave_room(room);
        stage.ask_to_join(both);
        assert_eq!(stage.refused(), refused);
    }
}

#[test]
fn a_group_that_has_become_a_classic_one_takes_what_it_does_for_the_next_coordinator() {
    let (mut stage, _) = Stage::mixed();
    stage.beat(&beating("m", LEAVING, &[])).unwrap();
    stage.settle(0);
    assert_eq!(stage.coordinator.kept_bytes(), stage.compacted().coordinator.kept_bytes());
}

#[test]
fn a_member_needs_room_for_its_partitions_and_none_on_its_way_to_them() {
    let mut stage = Stage::new();
    stage.beat(&beating("m", 0, &[])).unwrap();
    stage.settle(0);
    let member = 512 + "gm".len() + 32 + "t".len() + 48;
    assert_eq!(stage.coordinator.kept_bytes(), 513 + member + 48);
    stage.leave_room(member - 1);
    assert_eq!(stage.beat(&beating("n", 0, &[])).unwrap_err().error, FULL);
    stage.ask_to_join(joining(0, "", &[]));
    assert_eq!(stage.refused(), Some(FULL));
    stage.leave_room(member);
    let mut given = Vec::new();
    for (member, epoch, owned) in [("n", 0, &[][..]), ("m", 2, &[0, 1]), ("m", 2, &[0]), ("n", 3, &[])] {
        given.push(stage.beat(&beating(member, epoch, owned)).unwrap().assignment.unwrap().len());
        stage.settle(0);
        stage.leave_room(0);
    }
    assert_eq!(given, [0, 1, 1, 1]);
}

#[test]
fn members_give_back_their_room_whatever_their_group_has_become() {
    let (mut stage, _) = Stage::mixed();
    assert_eq!(stage.compacted().coordinator.kept_bytes(), stage.coordinator.kept_bytes());
    stage.beat(&beating("m", LEAVING, &[])).unwrap();
    stage.settle(0);
    assert_eq!(stage.kind()[0].0, "classic");
    stage.coordinator.on_tick(at(100), &OneTopic);
    stage.settle(100);
    stage.delete();
    assert_eq!(stage.coordinator.kept_bytes(), 0);
}
