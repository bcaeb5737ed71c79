//! What a member finds on its storage: whose it is, which logs are there, and what is damaged.

use std::assert_matches;

use super::net::key;
use crate::{
    config::TopicConfig,
    effect::{Input, WriteOp},
    error::{ErrorCode, Fatal},
    ids::*,
    log::{
        DirState, Identity, Log, LogDir, Opened, Origin, Recovery, RecoveryStep, layout,
        tests::{
            disk::Disk,
            world::{World, batch},
        },
    },
    quorum::*,
    record::internal::{
        ControlRecord,
        control::{SnapshotFooterRecord, SnapshotHeaderRecord},
    },
    time::Timestamp,
    trace::Event,
};

const TOPIC: TopicPartition = TopicPartition { topic: TopicId([9; 16]), partition: 4 };

fn identity(cluster: Option<&str>, node: i32) -> Identity {
    Identity { cluster_id: cluster.map(str::to_owned), node: BrokerId(node) }
}

pub(super) fn open(world: &mut World, identity: &Identity) -> Result<Opened, Fatal> {
    let options = world.options;
    let mut recovery = Recovery::start(&mut world.turn(), options);
    loop {
        let input = world.perform().expect("power stays on while it opens");
        let turn = &mut world.turn();
        let mut step = match input {
            Input::Committed { io } => recovery.on_committed(turn, io),
            Input::Failed { io, why } => recovery.on_failed(turn, io, why),
            Input::Loaded { io, bytes } => recovery.on_loaded(turn, io, bytes),
            Input::Listed { io, entries } => recovery.on_listed(turn, io, entries),
            other => panic!("{other:?}"),
        };
        if let RecoveryStep::Catalog(_) = step {
            step = recovery.open_member(turn, identity);
        }
        match step {
            RecoveryStep::Done(opened) => return Ok(*opened),
            RecoveryStep::Failed(fatal) => return Err(fatal),
            RecoveryStep::Working { .. } => {}
            RecoveryStep::Catalog(_) => unreachable!("it is asked for once"),
        }
    }
}

/// The dir of node 1 of cluster `c`, with some records of a topic.
fn used() -> Disk {
    let mut world = World::new(1);
    let mut opened = open(&mut world, &identity(Some("c"), 1)).unwrap();
    let turn = &mut world.turn();
    let mut log = Log::create(turn, &mut opened.dir, TOPIC, "topic");
    let config = TopicConfig { flush_messages: 1, ..TopicConfig::default() };
    log.append(turn, &mut opened.dir, &config, 0, (batch(3, 10, Timestamp(5)), Origin::Coordinator)).unwrap();
    commit_all(&mut world, &mut opened.dir);
    world.disk
}

fn commit_all(world: &mut World, dir: &mut LogDir) {
    dir.issue(&mut world.turn());
    while let Some(Input::Committed { io }) = world.perform() {
        dir.on_committed(&mut world.turn(), io);
        dir.issue(&mut world.turn());
    }
}

/// The first of so many voters, as it starts on the world's disk.
fn member(world: &mut World, voters: usize) -> (MetadataLog, LogDir) {
    let mut opened = open(world, &identity(Some("c"), 1)).unwrap();
    let found = FoundLog::new(opened.logs.remove(0), opened.member.take().unwrap()).unwrap();
    let voters = (key(0), Voters::new((0..voters).map(key)));
    (MetadataLog::open(&mut world.turn(), &mut opened.dir, found, voters, QuorumOptions::default()), opened.dir)
}

/// Until nothing is left to write or read. No time passes.
fn serve(world: &mut World, log: &mut MetadataLog, dir: &mut LogDir) {
    dir.issue(&mut world.turn());
    while let Some(input) = world.perform() {
        let turn = &mut world.turn();
        match input {
            Input::Committed { io } => dir.on_committed(turn, io).iter().for_each(|it| log.on_outcome(turn, dir, it)),
            Input::Loaded { io, bytes } => {
                dir.on_loaded(turn, io, &bytes);
                log.on_loaded(turn, dir, io, Some(&bytes));
            }
            other => panic!("{other:?}"),
        }
        dir.issue(turn);
    }
}

#[test]
fn the_only_voter_waits_for_nobody() {
    for (voters, epochs) in [(1, [Some(1), Some(2)]), (2, [None, None])] {
        let mut world = World::new(1);
        for epoch in epochs {
            let (log, dir) = &mut member(&mut world, voters);
            serve(&mut world, log, dir);
            assert_eq!((log.leads(), log.standing().epoch), (epoch, epoch.unwrap_or(0)));
        }
    }
}

/// L11.
#[test]
fn a_snapshot_that_is_getting_its_name_gives_way_to_no_other() {
    let mut world = World::new(1);
    let (log, dir) = &mut member(&mut world, 3);
    let mut bytes = Vec::new();
    let (header, footer) = (SnapshotHeaderRecord::default(), SnapshotFooterRecord::default());
    for (offset, record) in (0..).zip([ControlRecord::SnapshotHeader(header), ControlRecord::SnapshotFooter(footer)]) {
        let mut batch = ControlRecord::batch(&[record], Timestamp(5));
        batch.place(offset, 1);
        bytes.extend(batch.to_bytes());
    }
    for offset in [10, 20] {
        let (snapshot, size) = (LogPosition { epoch: 1, offset }, bytes.len() as u64);
        let piece = SnapshotPiece { snapshot, size, position: 0, bytes: bytes.clone().into() };
        log.store_snapshot(&mut world.turn(), dir, piece);
    }
    serve(&mut world, log, dir);
    let refused = world.trace.since(0).map(|it| it.event).filter(|it| matches!(it, Event::SnapshotRefused { .. }));
    assert_eq!(refused.collect::<Vec<_>>(), [Event::SnapshotRefused { epoch: 1, offset: 20 }]);
    // It follows nobody, so that it has no use for the first one either.
    assert_eq!(world.disk.names().iter().find(|name| name.contains("0000000001.checkpoint")), None);
}

#[test]
fn a_snapshot_is_no_work_for_a_dir_that_is_read_only() {
    let mut world = World::new(1);
    let (log, dir) = &mut member(&mut world, 3);
    serve(&mut world, log, dir);
    world.disk.capacity = Some(0);
    dir.enqueue([WriteOp::Put { file: "any".into(), bytes: "more".into() }], None, true);
    dir.issue(&mut world.turn());
    let Some(Input::Failed { io, why }) = world.perform() else { panic!("the disk is full") };
    dir.on_failed(&mut world.turn(), io, why);
    world.disk.capacity = None;
    serve(&mut world, log, dir);
    let piece =
        SnapshotPiece { snapshot: LogPosition { epoch: 1, offset: 10 }, size: 100, position: 0, bytes: "".into() };
    log.store_snapshot(&mut world.turn(), dir, piece);
    assert!(matches!(dir.state(), DirState::ReadOnly(_)) && dir.is_idle());
}

/// Q5.
#[test]
fn nobody_hears_of_an_epoch_whose_commit_fails() {
    let mut world = World::new(1);
    let (log, dir) = &mut member(&mut world, 1);
    assert_eq!((log.standing().epoch, log.durable().epoch), (1, 0));
    log.take_told();
    let from = LogPosition { epoch: 0, offset: 0 };
    let fetch = Question::Fetch { epoch: 0, replica: key(1), from, bytes_max: 900, high_watermark: 0 };
    log.on_question(&mut world.turn(), dir, RequestId(7), fetch);
    dir.issue(&mut world.turn());
    world.disk.capacity = Some(0);
    let Some(Input::Failed { io, why }) = world.perform() else { panic!("the disk is full") };
    let outcome = dir.on_failed(&mut world.turn(), io, why).unwrap();
    log.on_outcome(&mut world.turn(), dir, &outcome);
    let answer = Answer { standing: Standing { epoch: 0, leader: None }, said: Err(ErrorCode::KafkaStorageError) };
    assert_eq!(log.take_told().first(), Some(&Told::Answer { request: RequestId(7), answer }));
}

/// Thousands of new partitions are no work for storage, which the metadata log shares. One that begins behind 0 is there all
/// the same: offsets before it were given (R10).
#[test]
fn an_empty_log_is_kept_only_for_where_it_begins() {
    let mut world = World::new(1);
    let mut opened = open(&mut world, &identity(Some("c"), 1)).unwrap();
    commit_all(&mut world, &mut opened.dir);
    let mut log = Log::create(&mut world.turn(), &mut opened.dir, TOPIC, "topic");
    assert!(opened.dir.is_idle());
    log.restart_at(&mut world.turn(), &mut opened.dir, 7);
    commit_all(&mut world, &mut opened.dir);
    let opened = open(&mut World::on(world.disk, 2), &identity(Some("c"), 1)).unwrap();
    let found: Vec<_> = opened.logs.iter().map(|log| (log.id(), log.log_end_offset())).collect();
    assert_eq!(found, [(METADATA_PARTITION, 0), (TOPIC, 7)]);
}

#[test]
fn a_dir_is_of_one_node_of_one_cluster() {
    let disk = used();
    let open = |cluster, node| open(&mut World::on(disk.clone(), 2), &identity(cluster, node));
    let opened = open(Some("c"), 1).unwrap();
    let member = opened.member.unwrap();
    assert_eq!((&*member.properties.cluster_id, member.properties.node), ("c", BrokerId(1)));
    assert_eq!(open(None, 1).unwrap().member.unwrap().properties, member.properties, "it stays what it is");
    for (cluster, node) in [(Some("other"), 1), (Some("c"), 2)] {
        let fatal = open(cluster, node).map(|_| ()).unwrap_err();
        assert_eq!(fatal.file, layout::META_PROPERTIES, "{fatal}");
    }
    let mut lost = disk.clone();
    lost.lose(layout::META_PROPERTIES);
    let fatal = super::storage::open(&mut World::on(lost, 2), &identity(Some("c"), 1)).map(|_| ()).unwrap_err();
    assert_eq!(fatal.file, layout::META_PROPERTIES, "{fatal}");
}

/// Which logs there should be is known only once the metadata log is read: all that are there open, by what their own
/// document says.
#[test]
fn all_logs_that_are_there_open() {
    let mut disk = used();
    let stray = WriteOp::Append {
        file: "begun-0/00000000000000000000.log".into(),
        at: 0,
        bytes: bytes::Bytes::from_static(&[1; 9]).into(),
    };
    disk.commit(&[stray], true).unwrap();
    let mut world = World::on(disk, 3);
    let opened = open(&mut world, &identity(Some("c"), 1)).unwrap();
    let found: Vec<_> = opened.logs.iter().map(|log| (log.id(), log.log_end_offset())).collect();
    assert_eq!(found, [(METADATA_PARTITION, 0), (TOPIC, 3)]);
    assert_eq!(world.disk.file("begun-0/00000000000000000000.log"), None, "of no topic, and never durable");
}

#[test]
fn a_damaged_election_state_is_told() {
    let member = |state: &'static [u8]| crate::log::OpenedMember {
        properties: crate::log::MetaProperties {
            cluster_id: "c".to_owned(),
            node: BrokerId(1),
            directory: key(0).directory,
        },
        quorum_state: Some(bytes::Bytes::from_static(state)),
        checkpoints: Vec::new(),
    };
    let log = || open(&mut World::new(1), &identity(None, 1)).unwrap().logs.remove(0);
    let fatal = FoundLog::new(log(), member(b"{\"leaderId\":1")).map(|_| ()).unwrap_err();
    assert_eq!(fatal.file, layout::QUORUM_STATE);
    let good = ElectionState { epoch: 3, ..ElectionState::default() }.document();
    let found = FoundLog::new(log(), member(good.leak().as_bytes())).unwrap();
    assert_eq!(found.state.epoch, 3);
}

/// A corrupt snapshot is found, told in words, and nothing of it is applied.
#[test]
fn a_damaged_snapshot_ends_the_member() {
    use super::net::{Net, Trouble};
    let second = std::time::Duration::from_secs(1);
    let mut net = Net::new(9, 1, Trouble::default());
    net.run_for(4 * second);
    assert!(net.take_snapshot(0));
    net.run_for(second);
    net.lose_power(0);
    let told = net.restart_with(0, |disk| {
        let file = disk.names().into_iter().find(|name| name.ends_with(".checkpoint")).expect("a snapshot");
        disk.damage(&file, |bytes| *bytes.last_mut().unwrap() ^= 1);
    });
    assert_matches!(&told[..], [Told::Fatal(why)] if why.contains("damaged"));
}

#[test]
fn a_log_that_cannot_be_read_for_seconds_ends_the_member() {
    let mut world = World::new(1);
    let (log, dir) = &mut member(&mut world, 1);
    serve(&mut world, log, dir);
    let (log, dir) = &mut member(&mut world, 1);
    let began = world.now.monotonic;
    for _ in 0..10 {
        assert_eq!(log.take_told(), []);
        world.now.monotonic = log.next_deadline(began).unwrap_or(began);
        log.on_tick(&mut world.turn(), dir);
        let Some(Input::Loaded { io, .. }) = world.perform() else { panic!("nothing is loaded") };
        log.on_loaded(&mut world.turn(), dir, io, None);
    }
    assert_matches!(&log.take_told()[..], [Told::Fatal(why)] if why.contains("cannot be read"));
    assert_eq!(world.now.monotonic.since(began).as_secs(), 4);
}
