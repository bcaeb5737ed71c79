use kafka_wire::{
    FetchResponse,
    fetch_request::{FetchPartition, FetchTopic},
};

use super::*;
use crate::{
    broker::tests::{Asked, TestBroker, batch},
    effect::Outcome,
    log::Origin,
    record::{BatchBuilder, Compression, ProducerStamp, internal::TransactionMarker},
    replica::{Peers, Placement},
    wire::Api,
};

const READ_COMMITTED: i8 = 1;

fn fetch(broker: &mut TestBroker, offset: Offset) -> Asked {
    wait_for(broker, 1, &[(offset, 1 << 20)])
}

/// `partitions`: from where, and at most how many bytes.
fn wait_for(broker: &mut TestBroker, bytes: i32, partitions: &[(Offset, i32)]) -> Asked {
    ask(broker, &request(bytes, partitions))
}

fn request(bytes: i32, partitions: &[(Offset, i32)]) -> FetchRequest {
    let mut request = FetchRequest::default();
    (request.replica_id, request.isolation_level) = (-1, READ_COMMITTED);
    (request.min_bytes, request.max_bytes, request.max_wait_ms) = (bytes, 1 << 20, 500);
    let mut topic = FetchTopic::default();
    topic.topic = "one".into();
    for (partition, (offset, share)) in (0..).zip(partitions) {
        let mut row = FetchPartition::default();
        (row.partition, row.fetch_offset, row.partition_max_bytes) = (partition, *offset, *share);
        topic.partitions.push(row);
    }
    request.topics.push(topic);
    request
}

fn ask(broker: &mut TestBroker, request: &FetchRequest) -> Asked {
    broker.ask_with_waits((Api::Fetch, 12), request, |topics, turn, ask, request, waits| {
        waits.fetch.on_fetch(turn, topics, ask, request)
    })
}

/// Its error, whether it has records, and how many transactions it says were aborted.
fn told(asked: &Asked) -> (i16, bool, usize) {
    let response: FetchResponse = asked.answer();
    let row = &response.responses[0].partitions[0];
    let has_records = row.records.as_ref().is_some_and(|records| !records.is_empty());
    (row.error_code, has_records, row.aborted_transactions.as_ref().map_or(0, Vec::len))
}

#[test]
fn nothing_is_given_of_what_was_let_go_while_it_was_loaded() {
    let mut broker = TestBroker::cold();
    let topic = broker.with_topic("one", 1, &[("segment.bytes", "100")]);
    for times in [[1, 2], [3, 4], [5, 6]] {
        broker.append(topic, 0, &times);
    }
    let first = fetch(&mut broker, 0);
    let second = fetch(&mut broker, 2);
    assert!(first.is_parked() && second.is_parked());
    // Who was aborted there is known no longer: its records would count.
    broker.turn(|topics, turn| {
        let partition = topics.partitions.get_mut(TopicPartition { topic, partition: 0 }).unwrap();
        partition.delete_records(turn, &mut topics.dir, 2).unwrap();
    });
    let [first] = broker.load().try_into().unwrap();
    assert_eq!(told(&first), (ErrorCode::OffsetOutOfRange.code(), false, 0));
    let [second] = broker.load().try_into().unwrap();
    assert_eq!(told(&second), (0, true, 0));
}

/// T2: a marker may have been in what is gone, and then its transaction is open again.
#[test]
fn what_was_loaded_while_the_log_lost_its_end_is_read_anew() {
    let mut broker = TestBroker::cold();
    let topic = broker.with_topic("one", 1, &[]);
    broker.append(topic, 0, &[1, 2]);
    broker.append_uncommitted(topic, 0, &[3]);
    assert!(fetch(&mut broker, 0).is_parked());
    broker.fail_commit(Outcome::Definite);
    assert!(broker.load().is_empty());
    let [answer] = broker.load().try_into().unwrap();
    assert_eq!(answer.answer::<FetchResponse>().responses[0].partitions[0].last_stable_offset, 2);
    assert_eq!(told(&answer), (0, true, 0));
}

fn loading_a_deleted_topic() -> TestBroker {
    let mut broker = TestBroker::cold();
    let topic = broker.with_topic("one", 1, &[]);
    broker.append(topic, 0, &[1, 2]);
    assert!(fetch(&mut broker, 0).is_parked());
    broker.turn(|topics, turn| {
        let changes = topics.catalog.delete_topic(topic).unwrap();
        topics.carry_out(turn, changes);
    });
    broker
}

/// T2: nobody knows any more what was aborted there.
#[test]
fn nothing_is_given_of_a_log_that_went_while_it_was_loaded() {
    let mut broker = loading_a_deleted_topic();
    let [answer] = broker.load().try_into().unwrap();
    assert_eq!(told(&answer), (ErrorCode::UnknownTopicOrPartition.code(), false, 0));
}

#[test]
fn a_log_that_has_the_name_of_the_one_that_was_loaded_is_read_anew() {
    let mut broker = loading_a_deleted_topic();
    let topic = broker.with_topic("one", 1, &[]);
    broker.append(topic, 0, &[3, 4]);
    assert!(broker.load().is_empty());
    assert_eq!(broker.load().len(), 1);
}

/// T2: told of an abort whose marker is gone, a reader would drop all that the producer sent later.
#[test]
fn what_may_be_of_a_compacted_file_is_not_given_with_the_aborts_of_the_old_one() {
    let mut broker = TestBroker::cold();
    let topic = broker.with_topic("one", 1, &[("segment.bytes", "100"), ("cleanup.policy", "compact")]);
    let mut keyed = BatchBuilder::new(Compression::None);
    keyed.append(broker.now.wall, Some(b"k"), Some(b"v"), &[]);
    let stamp = ProducerStamp { producer_id: 7, producer_epoch: 0, base_sequence: 0, is_transactional: true };
    let abort = TransactionMarker { producer_id: 7, producer_epoch: 0, coordinator_epoch: 0, is_committed: false };
    broker.append_batch(topic, 0, (keyed.finish(Some(stamp)), Origin::Coordinator));
    broker.turn(|topics, turn| {
        let (partition, request) =
            (topics.partitions.get_mut(TopicPartition { topic, partition: 0 }), turn.next_request());
        partition.unwrap().end_transaction(turn, &mut topics.dir, request, (&abort, false)).unwrap();
    });
    broker.commit();
    broker.now.monotonic = broker.now.monotonic + Duration::from_secs(60);
    broker.turn(|_, _| ());
    while broker.loads() > 0 {
        broker.load();
        broker.turn(|_, _| ());
    }
    assert!(broker.topics.partitions.iter().all(|partition| partition.log().is_swapping()));
    assert!(fetch(&mut broker, 0).is_parked());
    assert!(broker.load().is_empty());
    broker.now.monotonic = broker.now.monotonic + 2 * OVERTIME_MAX;
    let [late] = broker.load().try_into().unwrap();
    assert_eq!(told(&late), (0, false, 0));
    assert!(fetch(&mut broker, 0).is_parked());
    // Only indexes are missing from here on, for as long as the disk is full.
    broker.fail_commit(Outcome::Definite);
    let [answer] = broker.load().try_into().unwrap();
    assert_eq!(told(&answer), (0, true, 1));
}

/// Whether the one Fetch that waits is known to be short without gathering, and its answer if it gets one.
fn look_again(broker: &mut TestBroker) -> (bool, Option<Asked>) {
    broker.turn_with_waits(|topics, waits, turn| {
        let is_short = waits.fetch.parked.iter().all(|(.., fetching)| topics.is_short_of(turn.now.monotonic, fetching));
        let touched = topics.take_touched();
        (is_short, waits.fetch.on_touched(turn, topics, &touched).pop().map(Asked::from))
    })
}

#[test]
fn who_waits_for_many_bytes_has_nothing_gathered_until_they_are_there() {
    let size = batch(&[1]).size() as i32;
    // What is waited for, the shares of two partitions, and where batches come: the last one makes it enough.
    let cases: [(i32, [i32; 2], &[PartitionIndex]); 4] = [
        (3 * size, [1 << 20; 2], &[0, 1, 0]),
        (3 * size + 1, [1 << 20; 2], &[0, 1, 0, 1]),
        // A partition counts with no more than its share, and with all of that once it has more.
        (2 * size + 1, [size + 1, 1 << 20], &[0, 0, 0, 0, 1]),
        // The first batch counts whole.
        (size, [1, 1], &[1]),
    ];
    for (bytes, shares, arrivals) in cases {
        let mut broker = TestBroker::new();
        let topic = broker.with_topic("one", 2, &[]);
        assert!(wait_for(&mut broker, bytes, &shares.map(|share| (0, share))).is_parked());
        for (count, partition) in (1..).zip(arrivals) {
            broker.append(topic, *partition, &[1]);
            let (is_short, answer) = look_again(&mut broker);
            let is_last = count == arrivals.len();
            assert_eq!((is_short, answer.is_some()), (!is_last, is_last), "{bytes} bytes, batch {count}");
        }
    }
}

#[test]
fn who_waits_for_many_bytes_hears_of_an_error_at_once() {
    let mut broker = TestBroker::new();
    let topic = broker.with_topic("one", 1, &[]);
    broker.append(topic, 0, &[1, 2]);
    assert!(wait_for(&mut broker, 1 << 20, &[(0, 1 << 20)]).is_parked());
    broker.turn(|topics, turn| {
        let id = TopicPartition { topic, partition: 0 };
        topics.partitions.get_mut(id).unwrap().delete_records(turn, &mut topics.dir, 2).unwrap();
        topics.touch(id);
    });
    assert_eq!(told(&look_again(&mut broker).1.unwrap()), (ErrorCode::OffsetOutOfRange.code(), false, 0));
}

/// P2: compaction may have made one batch of what lies on both sides of it.
#[test]
fn who_finds_only_a_batch_across_the_watermark_waits_and_loads_it_once() {
    let mut broker = TestBroker::cold();
    let topic = broker.with_topic("one", 1, &[("flush.messages", "1")]);
    broker.append(topic, 0, &[1, 2]);
    broker.turn(|topics, turn| {
        let (id, me) = (TopicPartition { topic, partition: 0 }, topics.catalog.broker);
        let (active, lag_max, fetch_bytes_max, throttle) = Default::default();
        let peers = Peers { me, active, lag_max, fetch_bytes_max, has_room: true, throttle };
        let replicas = vec![me, BrokerId(9)];
        let placement =
            Placement { leader: Some(me), leader_epoch: 9, partition_epoch: 0, in_sync: replicas.clone(), replicas };
        topics.dir.note_high_watermark(id, 1);
        let partition = topics.partitions.get_mut(id).unwrap();
        partition.withhold(&topics.dir);
        partition.follow(turn, &topics.dir, &peers.into(), &placement);
    });
    assert!(fetch(&mut broker, 0).is_parked());
    assert_eq!(broker.loads(), 1);
    assert!(broker.load().is_empty());
    assert_eq!((broker.loads(), broker.turn_with_waits(|_, waits, _| waits.fetch.parked.len())), (0, 1));
}

#[test]
fn a_load_that_never_ends_is_an_error_of_its_partition_alone() {
    let mut broker = TestBroker::cold();
    let topic = broker.with_topic("one", 2, &[]);
    (0..2).for_each(|partition| broker.append(topic, partition, &[1]));
    assert!(wait_for(&mut broker, 1, &[(0, 1 << 10); 2]).is_parked());
    assert!(broker.load().is_empty());
    let answer = broker.turn_with_waits(|topics, waits, turn| {
        turn.now.monotonic = waits.fetch.next_deadline().unwrap();
        Asked::from(waits.fetch.expire(turn, topics).pop().unwrap())
    });
    assert_eq!(told(&answer), (0, true, 0));
    let late = &answer.answer::<FetchResponse>().responses[0].partitions[1];
    assert_eq!(late.error_code, ErrorCode::KafkaStorageError.code());
    assert!(broker.load().is_empty());
}

/// Opens a session of two empty partitions, and gives its next request, which names neither.
fn in_session(broker: &mut TestBroker) -> FetchRequest {
    look_again(broker);
    let (mut first, mut next) = (request(0, &[(0, 1 << 10); 2]), request(1, &[]));
    first.session_epoch = 0;
    (next.session_id, next.session_epoch) = (ask(broker, &first).answer::<FetchResponse>().session_id, 1);
    next
}

/// Loads until there is an answer.
fn with_records(broker: &mut TestBroker) -> Vec<PartitionIndex> {
    let asked = std::iter::repeat_with(|| broker.load()).flatten().next().unwrap();
    let rows = asked.answer::<FetchResponse>().responses.into_iter().flat_map(|topic| topic.partitions);
    rows.filter(|row| row.records.as_ref().is_some_and(|bytes| !bytes.is_empty()))
        .map(|row| row.partition_index)
        .collect()
}

#[test]
fn a_partition_that_cannot_be_loaded_does_not_take_the_room_of_every_answer() {
    let mut broker = TestBroker::cold();
    let topic = broker.with_topic("one", 2, &[]);
    let mut next = in_session(&mut broker);
    (0..2).for_each(|partition| broker.append(topic, partition, &[1]));
    look_again(&mut broker);
    next.max_bytes = 1;
    assert!(ask(&mut broker, &next).is_parked());
    broker.now.monotonic = broker.now.monotonic + STORAGE_PATIENCE;
    assert_eq!(broker.turn_with_waits(|topics, waits, turn| waits.fetch.expire(turn, topics).len()), 1);
    next.session_epoch = 2;
    assert!(ask(&mut broker, &next).is_parked());
    assert_eq!(with_records(&mut broker), [1]);
}

#[test]
fn who_reads_anew_looks_at_what_has_come_to_the_session_meanwhile() {
    let mut broker = TestBroker::cold();
    let topic = broker.with_topic("one", 2, &[]);
    let next = in_session(&mut broker);
    broker.append(topic, 0, &[1]);
    look_again(&mut broker);
    assert!(ask(&mut broker, &next).is_parked());
    broker.append(topic, 1, &[2]);
    broker.append_uncommitted(topic, 0, &[3]);
    broker.fail_commit(Outcome::Definite);
    look_again(&mut broker);
    assert_eq!(with_records(&mut broker), [0, 1]);
}

/// P3.
#[test]
fn of_the_requests_of_a_session_only_the_latest_waits() {
    let mut broker = TestBroker::new();
    broker.with_topic("one", 1, &[]);
    let mut request = request(0, &[(0, 1 << 20)]);
    request.session_epoch = 0;
    request.session_id = ask(&mut broker, &request).answer::<FetchResponse>().session_id;
    request.min_bytes = 1;
    for epoch in 1..=3 {
        request.session_epoch = epoch;
        assert!(ask(&mut broker, &request).is_parked());
    }
    let released = broker.turn_with_waits(|topics, waits, turn| waits.fetch.expire(turn, topics));
    let errors = released.into_iter().map(|one| Asked::from(one).answer::<FetchResponse>().error_code);
    assert_eq!(Vec::from_iter(errors), [ErrorCode::InvalidFetchSessionEpoch.code(); 2]);
    assert_eq!(broker.waits.fetch.len(), 1);
    let out_of_time = broker.trace.since(0).filter_map(|traced| match traced.event {
        Event::RequestReleased { expired, .. } => Some(expired),
        _ => None,
    });
    assert_eq!(Vec::from_iter(out_of_time), [false; 2]);
}

/// `KafkaApis.handleFetchRequest`: their clients would not try again.
#[test]
fn old_versions_are_not_told_of_storage() {
    for (version, error) in [(5, ErrorCode::NotLeaderOrFollower), (6, ErrorCode::KafkaStorageError)] {
        let mut broker = TestBroker::cold();
        let topic = broker.with_topic("one", 1, &[("segment.bytes", "100")]);
        [[1, 2], [3, 4]].iter().for_each(|times| broker.append(topic, 0, times));
        broker.ask_with_waits(
            (Api::Fetch, version),
            &request(1, &[(0, 1 << 20)]),
            |topics, turn, ask, request, waits| waits.fetch.on_fetch(turn, topics, ask, request),
        );
        broker.now.monotonic = broker.now.monotonic + STORAGE_PATIENCE;
        let mut released = broker.turn_with_waits(|topics, waits, turn| waits.fetch.expire(turn, topics));
        assert_eq!(told(&released.remove(0).into()).0, error.code(), "version {version}");
    }
}
