//! A dir by itself: what is one commit, what waits for what, and how it comes back from a full disk.

use super::*;
use crate::{
    config::TopicConfig,
    ids::TopicId,
    log::{
        Log, OpenLog, Opened, Origin, checkpoint,
        read::ColdRange,
        tests::{
            disk::Disk,
            world::{Fault, World, batch},
        },
    },
};

fn put(name: &str, bytes: usize) -> WriteOp {
    WriteOp::Put { file: name.into(), bytes: vec![7; bytes].into() }
}

fn append(name: &str, at: u64, bytes: &'static [u8]) -> WriteOp {
    WriteOp::Append { file: name.into(), at, bytes: Bytes::from_static(bytes).into() }
}

/// A dir on an empty disk, and its world.
fn new_dir(disk: Disk) -> (LogDir, World) {
    let mut world = World::on(disk, 1);
    let Opened { dir, .. } = world.open(|_| Vec::new()).unwrap().unwrap();
    (dir, world)
}

/// A dir that has just found no room for an append.
fn full_dir() -> (LogDir, World) {
    let (mut dir, mut world) = new_dir(Disk::default());
    dir.enqueue([append("a-0/x", 0, &[1; 500])], None, true);
    settle(&mut dir, &mut world);
    world.disk.capacity = Some(world.disk.used() as u64);
    dir.enqueue([append("a-0/x", 500, &[2; 100])], None, true);
    settle(&mut dir, &mut world);
    assert_eq!(dir.state(), DirState::ReadOnly(StorageErrorKind::NoSpace));
    (dir, world)
}

/// Does the storage call that is due and gives what became of it.
fn step(dir: &mut LogDir, world: &mut World) -> Option<CommitOutcome> {
    let input = world.perform()?;
    let turn = &mut world.turn();
    let outcome = match input {
        Input::Committed { io } => dir.on_committed(turn, io),
        Input::Failed { io, why } => dir.on_failed(turn, io, why),
        other => panic!("{other:?}"),
    };
    dir.issue(turn);
    outcome
}

fn settle(dir: &mut LogDir, world: &mut World) {
    dir.issue(&mut world.turn());
    while step(dir, world).is_some() {}
}

fn commit_of(world: &mut World) -> (Vec<WriteOp>, bool) {
    match world.next_call() {
        Some(Effect::Commit { ops, sync, .. }) => (ops.clone(), *sync),
        other => panic!("no commit: {other:?}"),
    }
}

/// S1.
#[test]
fn a_barrier_holds_though_nothing_stood_behind_it_when_a_commit_was_issued() {
    let (mut dir, mut world) = new_dir(Disk::default());
    for name in ["first", "second"] {
        dir.enqueue([put(name, 1)], None, false);
        dir.barrier();
    }
    dir.issue(&mut world.turn());
    dir.enqueue([put("third", 1)], None, false);
    step(&mut dir, &mut world);
    assert_eq!(commit_of(&mut world), (vec![put("second", 1)], true));
}

#[test]
fn a_new_log_names_its_topic_once_and_again_where_that_was_taken_back() {
    let (mut dir, mut world) = new_dir(Disk::default());
    let id = TopicPartition { topic: TopicId([1; 16]), partition: 0 };
    let mut log = Log::create(&mut world.turn(), &mut dir, id, "a");
    for _ in 0..2 {
        for _ in 0..3 {
            let batch = (batch(1, 1, world.now.wall), Origin::Coordinator);
            log.append(&mut world.turn(), &mut dir, &TopicConfig::default(), 0, batch).unwrap();
        }
        let (ops, document) = (std::mem::take(dir.back()).ops, checkpoint::metadata_document("a-0", id.topic));
        assert_eq!(ops.iter().filter(|op| **op == document).count(), 1);
        log.take_back(&mut world.turn(), &mut dir);
    }
}

#[test]
fn what_is_queued_meanwhile_is_the_next_commit_and_appends_to_one_file_are_one_op() {
    let (mut dir, mut world) = new_dir(Disk::default());
    dir.enqueue([append("a-0/x", 0, b"one")], None, false);
    dir.issue(&mut world.turn());
    for (at, bytes) in [(3, b"two"), (6, b"six")] {
        dir.enqueue([append("a-0/x", at, bytes), append("a-0/y", at - 3, bytes)], None, false);
        dir.issue(&mut world.turn());
    }
    dir.enqueue([put("document", 4)], Some(Mark::Catalog(3)), true);
    assert_eq!(dir.queued_bytes(), 3 + 4 * 3 + 4);
    assert_eq!(commit_of(&mut world), (vec![append("a-0/x", 0, b"one")], false));
    assert_eq!(step(&mut dir, &mut world), Some(CommitOutcome::Committed(vec![])));
    let (ops, sync) = commit_of(&mut world);
    let joined: Vec<_> =
        ops.iter().map(|op| if let WriteOp::Append { bytes, .. } = op { bytes.len() } else { 0 }).collect();
    assert_eq!((joined, sync), (vec![6, 6, 0], true));
    assert_eq!(step(&mut dir, &mut world), Some(CommitOutcome::Committed(vec![Mark::Catalog(3)])));
    assert_eq!((world.disk.file("a-0/x").unwrap(), dir.queued_bytes()), (&b"onetwosix"[..], 0));
}

#[test]
fn a_name_is_free_again_only_once_what_had_it_is_gone() {
    let (mut dir, mut world) = new_dir(Disk::default());
    dir.enqueue([put("a-0/partition.metadata", 1), append("a-0/x", 0, b"old")], None, true);
    settle(&mut dir, &mut world);
    dir.enqueue([put(layout::CATALOG, 2)], Some(Mark::Catalog(1)), true);
    dir.retire(["a-0/x".into(), "a-0/partition.metadata".into()]);
    dir.enqueue([put("a-0/partition.metadata", 3), append("a-0/x", 0, b"new")], None, true);
    dir.issue(&mut world.turn());
    let remove = |file: &str| WriteOp::Remove { file: file.into() };
    let expected = [
        vec![put(layout::CATALOG, 2)],
        vec![remove("a-0/x")],
        vec![remove("a-0/partition.metadata")],
        vec![put("a-0/partition.metadata", 3), append("a-0/x", 0, b"new")],
    ];
    for ops in expected {
        assert_eq!(commit_of(&mut world), (ops, true));
        step(&mut dir, &mut world);
    }
    assert!(world.next_call().is_none());
}

/// S1: a crash between the two would leave a log that ends below its recovery point, and its dir would never open again.
#[test]
fn a_checkpoint_does_not_let_a_cut_go_before_its_recovery_point() {
    let id = TopicPartition { topic: TopicId([1; 16]), partition: 0 };
    let (mut dir, mut world) = new_dir(Disk::default());
    dir.add_log(id, "a-0".into(), 0, 19);
    dir.enqueue([append("a-0/x", 0, &[1; 19])], None, true);
    dir.issue(&mut world.turn());
    dir.cut_log(id, 14, [("a-0/x".into(), Cut::Bytes(14))]);
    dir.checkpoint();
    step(&mut dir, &mut world);
    let bytes = dir.offsets_document(&SortedMap::from([(id, 14)]));
    assert_eq!(commit_of(&mut world), (vec![WriteOp::Put { file: layout::RECOVERY_POINTS.into(), bytes }], true));
    step(&mut dir, &mut world);
    assert_eq!(commit_of(&mut world), (vec![WriteOp::Truncate { file: "a-0/x".into(), len: 14 }], true));
}

#[test]
fn a_checkpoint_waits_for_more_bytes_where_they_go_to_many_logs() {
    let (mut dir, mut world) = new_dir(Disk::default());
    dir.options.checkpoint_bytes = 20_000;
    let kilobytes_until_due = |logs: i32| {
        dir.checkpoint();
        settle(&mut dir, &mut world);
        (1..100).find(|written| {
            let id = TopicPartition { topic: TopicId([1; 16]), partition: written % logs };
            dir.enqueue([put("document", 1_000)], Some(Mark::LogEnd(id, 1)), false);
            settle(&mut dir, &mut world);
            dir.is_checkpoint_due()
        })
    };
    assert_eq!([8, 9, 24, 1].map(kilobytes_until_due), [20, 40, 60, 20].map(Some));
}

#[test]
fn what_is_under_way_of_a_removed_log_says_nothing_of_the_next_one() {
    let id = TopicPartition { topic: TopicId([1; 16]), partition: 0 };
    let other = TopicPartition { partition: 1, ..id };
    let (mut dir, mut world) = new_dir(Disk::default());
    dir.add_log(id, "a-0".into(), 0, 5);
    dir.add_log(other, "a-1".into(), 0, 0);
    dir.checkpoint();
    dir.set_log_start(id, 2);
    dir.enqueue([append("a-0/x", 0, b"in flight")], Some(Mark::LogEnd(id, 7)), true);
    dir.issue(&mut world.turn());
    dir.enqueue([append("a-0/x", 9, b"queued")], Some(Mark::LogEnd(id, 9)), true);
    dir.enqueue([], Some(Mark::Compacted(id)), true);
    dir.enqueue([append("a-1/x", 0, b"stays")], Some(Mark::LogEnd(other, 1)), true);
    // The partition moves away and back.
    dir.remove_log(id, 0);
    dir.add_log(id, "a-0".into(), 0, 0);
    let mut told = Vec::new();
    while let Some(CommitOutcome::Committed(marks)) = step(&mut dir, &mut world) {
        told.extend(marks);
        assert_eq!((dir.durable_log_start(id), dir.recovery_point(id), dir.durable_end(id)), (0, 0, 0));
    }
    assert_eq!(told, [Mark::LogEnd(other, 1)]);
}

#[test]
fn a_failed_commit_takes_the_queue_along_and_what_must_be_is_tried_again() {
    let (mut dir, mut world) = new_dir(Disk::default());
    let epoch = dir.epoch();
    dir.enqueue([append("a-0/x", 0, b"x")], Some(Mark::Catalog(8)), false);
    dir.issue(&mut world.turn());
    dir.enqueue([put(layout::CATALOG, 9)], Some(Mark::Catalog(9)), true);
    dir.retire(["a-0/old".into()]);
    world.fault = Some((world.calls, Fault::Definite(StorageErrorKind::Aborted)));
    let state = DirState::ReadOnly(StorageErrorKind::Aborted);
    let lost = vec![Mark::Catalog(8), Mark::Catalog(9)];
    assert_eq!(step(&mut dir, &mut world), Some(CommitOutcome::Failed { lost, state }));
    assert!(world.next_call().is_none(), "not before it is time");
    let at = dir.next_deadline().unwrap();
    assert_eq!(at, world.now.monotonic + dir.options().retry);
    world.pass(dir.options().retry.as_millis() as u64);
    dir.on_tick(&mut world.turn());
    dir.issue(&mut world.turn());
    assert_eq!(commit_of(&mut world), (vec![put(layout::CATALOG, 9)], true));
    assert_eq!(step(&mut dir, &mut world), Some(CommitOutcome::Committed(vec![Mark::Catalog(9)])));
    assert_eq!(commit_of(&mut world).0, [WriteOp::Remove { file: "a-0/old".into() }]);
    assert_eq!((dir.state(), dir.epoch()), (state, epoch));
    settle(&mut dir, &mut world);
    assert_eq!((dir.state(), dir.epoch(), dir.next_deadline()), (DirState::Online, epoch + 1, None));
    let known = world.disk.file(layout::BROKER_EPOCH).unwrap();
    assert_eq!(crate::log::checkpoint::read_broker_epoch(known), Some(epoch + 1));
}

#[test]
fn a_full_disk_takes_a_deletion_and_then_appends_again() {
    let (mut dir, mut world) = full_dir();
    // Not full enough to keep the deletion out: the kept room is given up for it.
    dir.enqueue([put(layout::CATALOG, 60)], Some(Mark::Catalog(1)), true);
    dir.retire(["a-0/x".into()]);
    settle(&mut dir, &mut world);
    assert_eq!(dir.state(), DirState::Online);
    assert!(world.disk.file("a-0/x").is_none());
    assert_eq!(world.disk.file(layout::KEPT_ROOM).unwrap().len(), 64, "and kept again");
    dir.enqueue([append("b-0/x", 0, &[2; 100])], None, true);
    settle(&mut dir, &mut world);
    assert_eq!(dir.state(), DirState::Online);
}

/// L5.
#[test]
fn a_dir_that_always_has_work_looks_for_room_all_the_same() {
    let (mut dir, mut world) = full_dir();
    world.disk.capacity = None;
    dir.enqueue([put("document", 1)], None, true);
    dir.issue(&mut world.turn());
    for _ in 0..10 {
        dir.enqueue([put("document", 1)], None, true);
        world.pass(dir.options().retry.as_millis() as u64 / 4);
        dir.on_tick(&mut world.turn());
        step(&mut dir, &mut world);
    }
    assert_eq!(dir.state(), DirState::Online);
}

/// Opening on a full disk costs the kept room. There are no appends then, but deleting is possible.
#[test]
fn a_dir_that_opens_on_a_full_disk_is_read_only_until_there_is_room() {
    let (mut dir, mut world) = new_dir(Disk::default());
    dir.enqueue([append("a-0/x", 0, &[1; 500]), put(layout::CATALOG, 60)], None, true);
    settle(&mut dir, &mut world);
    let mut disk = world.disk;
    disk.lose(layout::BROKER_EPOCH);
    disk.capacity = Some(disk.used() as u64);
    let mut world = World::on(disk, 1);
    let topic = TopicPartition { topic: TopicId([1; 16]), partition: 0 };
    let logs = |_| vec![OpenLog { id: topic, topic: "c".to_owned() }];
    let mut dir = world.open(logs).unwrap().unwrap().dir;
    assert_eq!(dir.state(), DirState::ReadOnly(StorageErrorKind::NoSpace));
    assert!(world.disk.file(layout::KEPT_ROOM).is_none());
    world.disk.capacity = None;
    world.pass(10_000);
    dir.on_tick(&mut world.turn());
    settle(&mut dir, &mut world);
    assert_eq!(dir.state(), DirState::Online);
    assert_eq!(world.disk.file(layout::KEPT_ROOM).unwrap().len(), 64);
}

#[test]
fn a_failed_load_is_no_failure_of_the_dir_unless_storage_is_gone() {
    let (mut dir, mut world) = new_dir(Disk::default());
    let (bytes_max, at_least_one) = (10, true);
    let range = ColdRange {
        file: "a-0/gone".into(),
        at: 0,
        indexed: 0,
        len: 9,
        first: 9,
        from: 0,
        below: 1,
        bytes_max,
        at_least_one,
        sparse_to: None,
        rewrites: 0,
        log_start: 0,
    };
    for (why, state) in [
        (StorageErrorKind::Missing, DirState::Online),
        (StorageErrorKind::Gone, DirState::Offline(StorageErrorKind::Gone)),
    ] {
        let io = dir.load(&mut world.turn(), &range);
        let why = crate::log::tests::disk::definite(why);
        let outcome = dir.on_failed(&mut world.turn(), io, why);
        assert_eq!((outcome.is_some(), dir.state()), (state != DirState::Online, state));
    }
    dir.enqueue([put("document", 1)], Some(Mark::Catalog(1)), true);
    world.effects.clear();
    dir.issue(&mut world.turn());
    assert!(world.effects.is_empty() && dir.queued_bytes() == 0);
}

/// What is written meanwhile is not taken along by a look that finds no room, and stands in what was kept back.
#[test]
fn a_full_disk_goes_on_taking_metadata() {
    let (mut dir, mut world) = full_dir();
    assert!(dir.takes_metadata());
    dir.enqueue([append("m-0/x", 0, &[3; 20])], Some(Mark::Catalog(1)), true);
    dir.issue(&mut world.turn());
    assert_eq!(step(&mut dir, &mut world), Some(CommitOutcome::Committed(vec![Mark::Catalog(1)])));
    assert!(world.disk.file(layout::KEPT_ROOM).is_none());

    world.pass(10_000);
    dir.on_tick(&mut world.turn());
    dir.issue(&mut world.turn());
    dir.enqueue([append("m-0/x", 20, &[3; 20])], Some(Mark::Catalog(2)), true);
    assert_eq!(step(&mut dir, &mut world), None, "there is no room yet");
    assert_eq!(step(&mut dir, &mut world), Some(CommitOutcome::Committed(vec![Mark::Catalog(2)])));
    assert!(dir.takes_metadata());

    dir.enqueue([append("m-0/x", 40, &[3; 90])], Some(Mark::Catalog(3)), true);
    settle(&mut dir, &mut world);
    assert!(!dir.takes_metadata(), "the kept room is used up");
    world.pass(10_000);
    dir.on_tick(&mut world.turn());
    assert!(dir.takes_metadata(), "it is worth another try now and then");
}

#[test]
fn an_append_waits_for_few_of_the_logs_that_go_and_for_the_one_whose_name_it_takes() {
    let (mut dir, mut world) = new_dir(Disk::default());
    for number in 100..300 {
        dir.retire_log(format!("a-{number}").into(), vec![format!("a-{number}/x").into()]);
    }
    dir.issue(&mut world.turn());
    dir.add_log(TopicPartition { topic: TopicId([1; 16]), partition: 299 }, "a-299".into(), 0, 0);
    dir.enqueue([append("a-299/x", 0, b"new")], None, false);
    let mut ops = Vec::new();
    while world.next_call().is_some() {
        ops.extend(commit_of(&mut world).0);
        step(&mut dir, &mut world);
    }
    assert_eq!(ops[32..34], [WriteOp::Remove { file: "a-299/x".into() }, append("a-299/x", 0, b"new")]);
    assert_eq!(ops.len(), 201);
}

/// A dir whose one log has just been removed. Its files wait for their turn.
fn dir_without_its_log() -> (LogDir, World) {
    let (mut dir, world) = new_dir(Disk::default());
    let id = TopicPartition { topic: TopicId([1; 16]), partition: 0 };
    dir.add_log(id, "a-0".into(), 0, 9);
    dir.remove_log(id, 0);
    (dir, world)
}

/// Or a start would miss what was durable of it.
#[test]
fn it_is_made_durable_that_a_removed_log_has_no_recovery_point() {
    let (mut dir, mut world) = dir_without_its_log();
    dir.issue(&mut world.turn());
    let (ops, sync) = commit_of(&mut world);
    assert!(sync && matches!(&ops[..], [WriteOp::Put { file, .. }] if &**file == layout::RECOVERY_POINTS));
}

#[test]
fn the_catalog_without_a_topic_goes_before_cuts_and_before_the_next_that_may_have_its_name() {
    let (mut dir, mut world) = dir_without_its_log();
    dir.cut_log(TopicPartition { topic: TopicId([2; 16]), partition: 0 }, 0, [("b-0/x".into(), Cut::Nothing)]);
    (1..3).for_each(|bytes| dir.enqueue([put(layout::CATALOG, bytes)], None, true));
    dir.issue(&mut world.turn());
    assert_eq!(commit_of(&mut world), (vec![put(layout::CATALOG, 1)], true));
}
