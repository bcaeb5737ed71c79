//! A broker that follows another's partitions, told what their leader would say.

use std::{sync::Arc, time::Duration};

use super::broker::{Broker, config, logs_of, topics_of};
use crate::{
    config::{TopicConfig, throttled::ThrottledReplicas},
    effect::StorageErrorKind,
    error::ErrorCode,
    ids::*,
    log::tests::world::{Fault, World, batch, idempotent},
    record::{Batch, BatchBuilder, Compression},
    replica::{Fetched, Partitions, Peers, Placement, ReplicaFetch, ReplicaFetched, ThrottleRates},
    time::{Instant, Timestamp},
};

pub(super) const LEADER: BrokerId = BrokerId(2);
const NOW: Instant = Instant(0);

/// Broker 1, which follows both partitions of a topic that counts what is durable.
pub(super) fn follower() -> (Broker, [TopicPartition; 2]) {
    let mut broker = Broker::new(1);
    broker.create("t", 2, true, 1_000_000);
    assert!(broker.settle());
    let topic = broker.model.topics[0].id;
    let ids = [0, 1].map(|partition| TopicPartition { topic, partition });
    register(&mut broker, ids);
    (broker, ids)
}

fn peers(throttle: ThrottleRates) -> Peers {
    let active = [1, 2].map(|id| (BrokerId(id), 1)).into_iter().collect();
    Peers {
        me: BrokerId(1),
        active,
        lag_max: Duration::from_secs(30),
        fetch_bytes_max: 1 << 20,
        has_room: true,
        throttle,
    }
}

/// It forgets what it was told, and is told whom it follows.
fn register(broker: &mut Broker, ids: [TopicPartition; 2]) {
    let placement = Placement {
        leader: Some(LEADER),
        leader_epoch: 1,
        partition_epoch: 1,
        replicas: vec![BrokerId(1), LEADER],
        in_sync: vec![BrokerId(1), LEADER],
    };
    broker.turn(|turn, partitions, dir| {
        partitions.withhold(dir);
        partitions.set_peers(turn, peers(ThrottleRates::default()));
        ids.iter().for_each(|id| partitions.follow(turn, dir, *id, &placement));
    });
}

pub(super) fn fetch(broker: &mut Broker) -> Option<ReplicaFetch> {
    let fetches = broker.partitions.take_fetches(NOW);
    assert!(fetches.iter().all(|(leader, _)| *leader == LEADER));
    fetches.into_iter().next().map(|(_, fetch)| fetch)
}

/// What it goes without it hears of only when the leader's patience with that Fetch is over.
#[test]
fn it_asks_again_once_what_it_got_is_durable() {
    let (mut broker, [first, second]) = follower();
    let asked = fetch(&mut broker).expect("a first Fetch");
    assert_eq!(asked.named.iter().map(|(id, at)| (*id, at.offset)).collect::<Vec<_>>(), [(first, 0), (second, 0)]);

    let mut records = batch(3, 10, Timestamp(1));
    records.place(0, 1);
    let fetched =
        Fetched { error: None, high_watermark: 0, log_start: 0, diverging: None, records: records.to_bytes() };
    let answer = ReplicaFetched { session: 7, partitions: vec![(first, fetched)] };
    broker.turn(|turn, partitions, dir| partitions.on_replicated(turn, dir, LEADER, answer));
    assert_eq!(fetch(&mut broker), None, "it is on its way to storage");

    assert!(broker.settle());
    let asked = fetch(&mut broker).expect("a Fetch after the commit");
    assert_eq!((asked.session, asked.session_epoch, &asked.forgotten[..]), (7, 1, &[][..]));
    assert_eq!(asked.named.iter().map(|(id, at)| (*id, at.offset)).collect::<Vec<_>>(), [(first, 3)]);
}

#[test]
fn a_fetch_without_what_is_throttled_waits_only_until_that_is_paid_off() {
    let (mut broker, [first, _]) = follower();
    let mut records = batch(3, 10, Timestamp(1));
    records.place(0, 1);
    let rates = ThrottleRates { follower: 10 * records.size() as u64, ..ThrottleRates::default() };
    let config = TopicConfig { follower_throttled: ThrottledReplicas::All, ..config(true, 1_000_000) };
    broker.turn(|turn, partitions, dir| {
        partitions.set_peers(turn, peers(rates));
        partitions.get_mut(first).unwrap().reconfigure(turn, dir, Arc::new(config));
        assert_eq!(partitions.take_fetches(turn.now.monotonic).remove(0).1.wait_max, None);
    });
    let answer = ReplicaFetched { session: 7, partitions: vec![(first, told(&[records], 50, None))] };
    let now = broker.turn(|turn, partitions, dir| {
        partitions.on_replicated(turn, dir, LEADER, answer);
        turn.now.monotonic
    });
    assert!(broker.settle());
    let (_, asked) = broker.partitions.take_fetches(now).remove(0);
    assert_eq!((asked.forgotten, asked.wait_max), (vec![first], Some(Duration::from_millis(100))));
}

#[test]
fn a_trickle_to_one_that_is_in_sync_leaves_the_rest_of_the_rate_to_another() {
    let (mut broker, ids @ [first, _]) = follower();
    let mut records = batch(3, 10, Timestamp(1));
    let rates = ThrottleRates { follower: 100 * records.size() as u64, ..ThrottleRates::default() };
    let config = Arc::new(TopicConfig { follower_throttled: ThrottledReplicas::All, ..config(true, 1_000_000) });
    let mut now = broker.turn(|turn, partitions, dir| {
        partitions.set_peers(turn, peers(rates));
        ids.iter().for_each(|id| partitions.get_mut(*id).unwrap().reconfigure(turn, dir, Arc::clone(&config)));
        turn.now.monotonic
    });
    for offset in [0, 3, 6] {
        assert_eq!(broker.partitions.take_fetches(now).remove(0).1.forgotten, []);
        now = now + Duration::from_millis(100);
        records.place(offset, 1);
        let answer = ReplicaFetched {
            session: 7,
            partitions: vec![(first, told(std::slice::from_ref(&records), offset, None))],
        };
        broker.turn(|turn, partitions, dir| {
            turn.now.monotonic = now;
            partitions.on_replicated(turn, dir, LEADER, answer)
        });
        assert!(broker.settle());
    }
}

/// An answer that is taken for another position's may say that the logs part where they do not.
#[test]
fn who_registers_anew_waits_for_the_fetch_that_is_under_way_and_takes_nothing_of_it() {
    let (mut broker, ids) = follower();
    fetch(&mut broker).expect("a first Fetch");
    register(&mut broker, ids);
    assert_eq!(fetch(&mut broker), None);
    let answer =
        ReplicaFetched { session: 7, partitions: vec![(ids[0], told(&[batch(3, 10, Timestamp(1))], 0, None))] };
    broker.turn(|turn, partitions, dir| partitions.on_replicated(turn, dir, LEADER, answer));
    let asked = fetch(&mut broker).expect("the next Fetch");
    assert_eq!((asked.session_epoch, asked.named.iter().map(|(_, at)| at.offset).collect()), (0, vec![0, 0]));
}

/// In the session it would be answered at once, with an error that is about nothing here: each Fetch by the next.
#[test]
fn what_is_deleted_is_no_part_of_the_session_any_more() {
    let (mut broker, [first, second]) = follower();
    fetch(&mut broker).expect("a first Fetch");
    let answer = ReplicaFetched { session: 7, partitions: Vec::new() };
    broker.turn(|turn, partitions, dir| partitions.on_replicated(turn, dir, LEADER, answer));
    broker.turn(|_, partitions, _| drop(partitions.take(first)));
    let asked = fetch(&mut broker).expect("a Fetch for the other one");
    assert_eq!((asked.session, &asked.named[..], asked.forgotten), (7, &[][..], vec![first]));

    let answer = ReplicaFetched { session: 7, partitions: Vec::new() };
    broker.turn(|turn, partitions, dir| partitions.on_replicated(turn, dir, LEADER, answer));
    broker.turn(|_, partitions, _| drop(partitions.take(second)));
    assert_eq!(fetch(&mut broker).expect("the session's end").forgotten, [second]);
    let answer = ReplicaFetched { session: 0, partitions: Vec::new() };
    broker.turn(|turn, partitions, dir| partitions.on_replicated(turn, dir, LEADER, answer));
    assert_eq!(fetch(&mut broker), None);
}

/// A topic's first record waits for that where a follower hears of it before its leader does.
#[test]
fn who_is_refused_asks_again_soon_and_then_less_and_less() {
    let (mut broker, [first, second]) = follower();
    let refused = Fetched {
        error: Some(ErrorCode::UnknownTopicOrPartition),
        high_watermark: -1,
        log_start: -1,
        diverging: None,
        records: bytes::Bytes::new(),
    };
    let mut rests = Vec::new();
    for _ in 0..8 {
        let now = broker.world.turn().now.monotonic;
        assert_eq!(broker.partitions.take_fetches(now).len(), 1);
        let partitions = [first, second].map(|id| (id, refused.clone())).into();
        let answer = ReplicaFetched { session: 0, partitions };
        broker.turn(|turn, partitions, dir| partitions.on_replicated(turn, dir, LEADER, answer));
        assert_eq!(broker.partitions.take_fetches(now), []);
        let next = broker.partitions.replication.next_deadline(now).expect("it asks again");
        let millis = (next.0 - now.0) / 1_000;
        rests.push(millis);
        broker.world.pass(millis);
    }
    assert_eq!(rests, [25, 50, 100, 200, 400, 800, 1_000, 1_000]);
}

pub(super) fn told(records: &[Batch], high_watermark: Offset, diverging: Option<(LeaderEpoch, Offset)>) -> Fetched {
    let records: Vec<u8> = records.iter().flat_map(|batch| batch.to_bytes().to_vec()).collect();
    Fetched { error: None, high_watermark, log_start: 0, diverging, records: records.into() }
}

/// The broker is told something of one partition, and all that follows from that is done.
fn tell(broker: &mut Broker, id: TopicPartition, fetched: Fetched) {
    fetch(broker).expect("it asks");
    let answer = ReplicaFetched { session: 7, partitions: vec![(id, fetched)] };
    broker.turn(|turn, partitions, dir| partitions.on_replicated(turn, dir, LEADER, answer));
    assert!(broker.settle());
    for _ in 0..2 {
        broker.world.pass(5_000);
        broker.turn(|turn, partitions, dir| partitions.on_tick(turn, dir, &Default::default()));
        assert!(broker.settle());
    }
}

/// The process ends: where the next run's log ends, and what it takes for committed.
fn opened(broker: &Broker, id: TopicPartition) -> (Offset, Offset) {
    let mut world = World::on(broker.world.disk.clone(), 2);
    let opened =
        world.open(|document| logs_of(&topics_of(document.as_ref()))).expect("power is there").expect("it opens");
    let mut partitions = Partitions::open(&opened.dir, opened.logs, |_| Arc::new(config(true, 1_000_000)));
    partitions.withhold(&opened.dir);
    let partition = partitions.get(id).expect("a replica");
    (partition.log().log_end_offset(), partition.high_watermark())
}

#[test]
fn its_next_run_begins_with_the_high_watermark() {
    let (mut broker, [first, second]) = follower();
    let batches = [0, 3].map(|at| {
        let mut records = batch(3, 10, Timestamp(1));
        records.place(at, 0);
        records
    });
    tell(&mut broker, first, told(&batches, 3, None));
    assert_eq!(opened(&broker, first), (6, 3));
    assert_eq!(opened(&broker, second), (0, 0));
    // What is cut off is not taken for committed when something else is there.
    tell(&mut broker, first, told(&[], 3, Some((0, 0))));
    assert_eq!(opened(&broker, first), (0, 0));
    tell(&mut broker, first, told(&batches, 0, None));
    assert_eq!(opened(&broker, first), (6, 0));
}

/// L4: its leader tells it once, whatever the cleaner is at when that comes.
#[test]
fn a_watermark_is_taken_at_every_step_of_a_compaction() {
    let (mut broker, [first, _]) = follower();
    let mut config = config(true, 400);
    config.set("cleanup.policy", "compact").unwrap();
    broker.turn(|turn, partitions, dir| partitions.get_mut(first).unwrap().reconfigure(turn, dir, Arc::new(config)));
    let keyed = |at| {
        let mut records = BatchBuilder::new(Compression::None);
        records.append(Timestamp(1), Some(b"key"), Some(&[7; 200]), &[]);
        let mut records = records.finish(None);
        records.place(at, 0);
        records
    };
    let batches: Vec<Batch> = (0..99).map(keyed).collect();
    tell(&mut broker, first, told(&batches, 4, None));
    broker.world.pass(60_000);
    broker.end_turn();
    let mut swapping = 0;
    for high_watermark in 5..99 {
        fetch(&mut broker).expect("it asks");
        assert!(broker.world.next_call().is_none() || broker.step());
        swapping += u32::from(broker.partitions.get(first).unwrap().log().has_pending());
        let answer = ReplicaFetched { session: 7, partitions: vec![(first, told(&[], high_watermark, None))] };
        broker.turn(|turn, partitions, dir| partitions.on_replicated(turn, dir, LEADER, answer));
        assert_eq!(broker.partitions.get(first).unwrap().high_watermark(), high_watermark);
    }
    assert!(swapping > 0);
}

/// R8: what has to be read for a cut cannot be loaded for a moment.
#[test]
fn a_load_that_fails_cuts_nothing_off() {
    let (mut broker, [first, _]) = follower();
    let batches = [0, 3, 6].map(|at| {
        let mut records = batch(3, 10, Timestamp(1));
        records.place(at, 0);
        records
    });
    tell(&mut broker, first, told(&batches, 6, None));
    broker.turn(|_, _, dir| dir.limit_memory(0));
    let ends = |broker: &Broker| {
        let partition = broker.partitions.get(first).expect("a replica");
        (partition.log().log_end_offset(), partition.high_watermark())
    };
    broker.world.fault = Some((broker.world.calls, Fault::Definite(StorageErrorKind::NoSpace)));
    tell(&mut broker, first, told(&[], 6, Some((0, 6))));
    assert_eq!(ends(&broker), (9, 6));
    tell(&mut broker, first, told(&[], 6, Some((0, 6))));
    assert_eq!(ends(&broker), (6, 6));
}

/// R8: retention comes while a cut reads the log.
#[test]
fn nothing_is_let_go_under_a_cut() {
    let (mut broker, [first, _]) = follower();
    let reconfigure = |broker: &mut Broker, retention: &str| {
        let mut config = config(true, 400);
        config.set("retention.bytes", retention).unwrap();
        broker
            .turn(|turn, partitions, dir| partitions.get_mut(first).unwrap().reconfigure(turn, dir, Arc::new(config)));
    };
    reconfigure(&mut broker, "-1");
    let now = broker.world.now.wall;
    let of_producer = |at| {
        let mut records = idempotent(1, now, (7, 0, at));
        records.place(at.into(), 0);
        records
    };
    tell(&mut broker, first, told(&(0..40).map(of_producer).collect::<Vec<_>>(), 30, None));
    // No snapshot from before the cut is kept then: all of the log is read.
    for at in 40..43 {
        broker.world.pass(60_000);
        tell(&mut broker, first, told(&[of_producer(at)], 30, None));
    }
    broker.turn(|_, _, dir| dir.limit_memory(0));
    fetch(&mut broker).expect("it asks");
    let answer = ReplicaFetched { session: 7, partitions: vec![(first, told(&[], 30, Some((0, 35))))] };
    broker.turn(|turn, partitions, dir| partitions.on_replicated(turn, dir, LEADER, answer));
    assert!(broker.partitions.get(first).unwrap().is_mending());
    reconfigure(&mut broker, "1500");
    assert!(broker.settle());
    assert_eq!(broker.partitions.get(first).unwrap().log().log_end_offset(), 35);
}

/// Its leader lost what this log had let go of: there is nothing to be cut off, and still it is to begin anew.
#[test]
fn who_parts_below_its_own_beginning_begins_there() {
    let (mut broker, [first, _]) = follower();
    let batches = [0, 3].map(|at| {
        let mut records = batch(3, 10, Timestamp(1));
        records.place(at, 0);
        records
    });
    tell(&mut broker, first, told(&batches, 6, None));
    tell(&mut broker, first, Fetched { log_start: 6, ..told(&[], 6, None) });
    tell(&mut broker, first, told(&[], 4, Some((0, 4))));
    let asked = fetch(&mut broker).expect("a Fetch from there on");
    let [(_, position)] = asked.named[..] else { panic!("{asked:?}") };
    assert_eq!((position.offset, position.log_start, position.last_fetched_epoch), (4, 4, -1));
}

#[test]
fn who_begins_anew_tells_of_that_once_it_is_durable() {
    let (mut broker, [first, _]) = follower();
    fetch(&mut broker).expect("a first Fetch");
    let fetched = Fetched { error: Some(ErrorCode::OffsetOutOfRange), log_start: 6, ..told(&[], 6, None) };
    let answer = ReplicaFetched { session: 7, partitions: vec![(first, fetched)] };
    broker.turn(|turn, partitions, dir| partitions.on_replicated(turn, dir, LEADER, answer));
    assert_eq!(fetch(&mut broker), None, "it is on its way to storage");
    assert!(broker.settle());
    let asked = fetch(&mut broker).expect("a Fetch after the commit");
    assert_eq!(asked.named.iter().map(|(id, at)| (*id, at.offset)).collect::<Vec<_>>(), [(first, 6)]);
}

/// Whether it still knows a producer of whom it has offsets 0 to 6, once its leader, in epoch 1, begins at `log_start`.
fn knows_its_producer(had: (LeaderEpoch, Offset), log_start: Offset) -> bool {
    knows_its_producer_after(register, had, log_start)
}

fn knows_its_producer_after(
    meanwhile: impl Fn(&mut Broker, [TopicPartition; 2]),
    (epoch, high_watermark): (LeaderEpoch, Offset),
    log_start: Offset,
) -> bool {
    let (mut broker, ids @ [first, _]) = follower();
    let batches = [0, 3].map(|at| {
        let mut records = idempotent(3, broker.world.now.wall, (7, 0, at));
        records.place(at.into(), epoch);
        records
    });
    tell(&mut broker, first, told(&batches, high_watermark, None));
    meanwhile(&mut broker, ids);
    if log_start < 6 {
        tell(&mut broker, first, Fetched { log_start, ..told(&[], 6, Some((0, 3))) });
    }
    tell(&mut broker, first, Fetched { log_start, ..told(&[], 6, None) });
    let log = broker.partitions.get(first).expect("it is there").log();
    assert_eq!(log.log_end_offset(), log_start.max(3));
    log.producers().iter().next().is_some()
}

/// R3: a leader that has deleted all that they could be compared by says the same of logs that agree and of logs that do not.
#[test]
fn what_ends_at_its_leaders_start_is_kept_only_if_it_is_known_to_be_the_leaders() {
    assert!(!knows_its_producer((0, 3), 6), "its end is in doubt");
    assert!(!knows_its_producer((0, 0), 3), "and what a cut would leave");
    assert!(knows_its_producer((0, 6), 6), "it was committed");
    assert!(knows_its_producer((0, 3), 3), "what a cut leaves was");
    assert!(knows_its_producer((1, 3), 6), "this leader appended it");
    assert!(knows_its_producer_after(|_, _| {}, (0, 3), 6), "it remembers that this leader sent it");
    assert!(knows_its_producer((0, 0), 2), "the leader has something of it");
}

/// The leader's log was cut within a batch, and nothing in it is older than what this one has.
#[test]
fn who_has_only_what_its_leader_let_go_begins_with_the_leaders_first_batch() {
    let (mut broker, [first, _]) = follower();
    let placed = |records, at, epoch| {
        let mut batch = batch(records, 10, Timestamp(1));
        batch.place(at, epoch);
        batch
    };
    tell(&mut broker, first, told(&[placed(4, 0, 1)], 4, None));
    let theirs = Fetched { log_start: 4, ..told(&[placed(5, 2, 2)], 7, None) };
    tell(&mut broker, first, theirs);
    let log = broker.partitions.get(first).expect("it is there").log();
    assert_eq!((log.log_start_offset(), log.log_end_offset(), log.latest_epoch()), (4, 7, 2));
}

#[test]
fn what_its_leader_has_let_go_of_whole_takes_no_room_here() {
    let (mut broker, [first, _]) = follower();
    let mut records = batch(3, 10, Timestamp(1));
    records.place(0, 1);
    for (end, records) in [(0, records.to_bytes()), (3, bytes::Bytes::new())] {
        fetch(&mut broker).expect("a Fetch");
        let fetched = Fetched { error: None, high_watermark: end, log_start: end, diverging: None, records };
        let answer = ReplicaFetched { session: 7, partitions: vec![(first, fetched)] };
        broker.turn(|turn, partitions, dir| partitions.on_replicated(turn, dir, LEADER, answer));
        assert!(broker.settle());
    }
    assert_eq!(broker.partitions.get(first).unwrap().log().size(), 0);
}
