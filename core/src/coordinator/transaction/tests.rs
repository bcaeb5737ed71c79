use super::*;
use crate::{coordinator::tests::OneTopic, record::internal::TransactionMarker, time::Timestamp};

const SHARD: TopicPartition = TopicPartition { topic: TopicId([9; 16]), partition: 3 };
const DAY: u64 = 86_400_000;

/// A coordinator over a log that takes everything and commits it at once.
struct Bench {
    coordinator: TransactionCoordinator,
    now: Now,
    end: Offset,
    /// All that was appended.
    log: Vec<TransactionRecord>,
    next_producer_id: ProducerId,
    requests: u64,
}

impl Bench {
    fn new() -> Self {
        Self::open(Vec::new(), 5)
    }

    /// With what the one before it left, in another epoch.
    fn open(log: Vec<TransactionRecord>, epoch: LeaderEpoch) -> Self {
        let now = Now { monotonic: Instant::from_millis(1_000), wall: Timestamp(1_000_000) };
        let mut decider = Decider::new(Transactions::default(), 0);
        for (offset, record) in (0..).zip(&log) {
            let (key, value) = crate::coordinator::LogRecord::encode(record);
            let read = crate::coordinator::LogRecord::read(&key, value.as_deref(), None).expect("what was written");
            decider.replay(offset, &read);
        }
        let mut coordinator = TransactionCoordinator::open(now, &BrokerConfig::default(), &OneTopic, epoch, decider);
        let end = log.len() as Offset;
        coordinator.on_committed(now, end);
        Self { coordinator, now, end, log, next_producer_id: 100 * i64::from(epoch), requests: 0 }
    }

    fn pass(&mut self, millis: u64) {
        self.now.monotonic = self.now.monotonic + Duration::from_millis(millis);
        self.now.wall = Timestamp(self.now.wall.0 + millis as i64);
        self.coordinator.on_tick(self.now, &OneTopic);
        self.commit();
    }

    fn commit(&mut self) {
        for decision in self.coordinator.take_decisions() {
            self.end += decision.records.len() as Offset;
            self.log.extend(decision.records.iter().cloned());
            self.coordinator.on_appended(self.now, self.end, decision);
        }
        self.coordinator.on_committed(self.now, self.end);
    }

    fn request(&mut self) -> RequestId {
        self.requests += 1;
        RequestId(self.requests)
    }

    fn init(
        &mut self,
        expected: Option<(ProducerId, ProducerEpoch)>,
    ) -> Result<(ProducerId, ProducerEpoch), ErrorCode> {
        let initializing = Initializing { request: self.request(), timeout_ms: 60_000, expected };
        let next = &mut self.next_producer_id;
        let mut draw = || {
            *next += 1;
            Ok(*next)
        };
        let given = self.coordinator.init_producer_id(self.now, &"pay".into(), initializing, &mut draw);
        self.commit();
        given
    }

    fn add(&mut self, (producer_id, epoch): (ProducerId, ProducerEpoch), topic: &str) -> Result<(), ErrorCode> {
        let adding = Adding { request: self.request(), producer_id, epoch, client_version: 0 };
        let added = self.coordinator.add_partitions(self.now, &"pay".into(), adding, [(topic.into(), 0)]);
        self.commit();
        added
    }

    fn end(
        &mut self,
        (producer_id, epoch): (ProducerId, ProducerEpoch),
        is_committed: bool,
        is_bumped: bool,
    ) -> Result<(ProducerId, ProducerEpoch), ErrorCode> {
        let ending = Ending { request: self.request(), producer_id, epoch, is_committed, is_bumped };
        let next = &mut self.next_producer_id;
        let mut draw = || {
            *next += 1;
            Ok(*next)
        };
        let ended = self.coordinator.end(self.now, &"pay".into(), ending, &mut draw);
        self.commit();
        ended
    }

    fn markings(&mut self) -> Vec<(BrokerId, Marking)> {
        let markings = self.coordinator.take_markings(self.now, SHARD, &|(topic, _)| match &**topic {
            "gone" => Whereabouts::Gone,
            "lost" => Whereabouts::Nowhere,
            _ => Whereabouts::At(BrokerId(topic.len() as i32)),
        });
        self.commit();
        markings
    }

    /// Every partition takes its marker. Gives what the markers said: epoch, and whether it is committed.
    fn mark(&mut self) -> Vec<(ProducerEpoch, bool)> {
        let markings = self.markings();
        for (_, marking) in &markings {
            let marked = marking.partitions.iter().map(|partition| (partition.clone(), None)).collect();
            self.coordinator.on_marked(self.now, marking, Some(&marked));
        }
        self.commit();
        markings.iter().map(|(_, marking)| (marking.marker.producer_epoch, marking.marker.is_committed)).collect()
    }

    fn status(&self) -> Status {
        self.coordinator.committed().get("pay").expect("it is known").status
    }
}

#[test]
fn a_transaction_begins_with_a_partition_and_is_over_when_all_of_them_know() {
    let mut bench = Bench::new();
    let me = bench.init(None).unwrap();
    assert_eq!((me, bench.status()), ((501, 0), Status::Empty));
    assert_eq!(bench.end(me, true, false), Err(ErrorCode::InvalidTxnState));
    for topic in ["a", "bb", "a"] {
        assert_eq!(bench.add(me, topic), Ok(()));
    }
    assert_eq!(bench.end(me, true, false), Ok(me));
    assert_eq!(bench.status(), Status::PrepareCommit);
    assert_eq!(bench.add(me, "a"), Err(ErrorCode::ConcurrentTransactions));
    assert_eq!(bench.end(me, true, false), Err(ErrorCode::ConcurrentTransactions));
    assert_eq!(bench.end(me, false, false), Err(ErrorCode::ConcurrentTransactions));
    assert_eq!(bench.mark(), [(0, true), (0, true)]);
    assert_eq!(bench.status(), Status::CompleteCommit);
    // Whoever did not hear it asks again.
    assert_eq!(bench.end(me, true, false), Ok(me));
    assert_eq!(bench.end(me, false, false), Err(ErrorCode::InvalidTxnState));
}

/// T4.
#[test]
fn an_end_that_raised_no_epoch_is_not_repeated_by_who_was_fenced() {
    for is_committed in [true, false] {
        let mut bench = Bench::new();
        let [old, new] = [(); 2].map(|()| bench.init(None).unwrap());
        bench.add(new, "a").unwrap();
        bench.end(new, is_committed, false).unwrap();
        bench.mark();
        assert_eq!(bench.end(old, is_committed, true), Err(ErrorCode::ProducerFenced));
    }
}

/// T4, T16: from the moment on at which somebody else was given the id, nothing of the one before has any effect.
#[test]
fn who_comes_fences_who_was_there() {
    let mut bench = Bench::new();
    let old = bench.init(None).unwrap();
    bench.add(old, "a").unwrap();
    assert_eq!(bench.init(None), Err(ErrorCode::ConcurrentTransactions));
    assert_eq!(bench.status(), Status::PrepareAbort);
    assert_eq!(bench.init(None), Err(ErrorCode::ConcurrentTransactions));
    // The marker's epoch is higher than the old producer's, so that its partitions refuse that too.
    assert_eq!(bench.mark(), [(1, false)]);
    let new = bench.init(None).unwrap();
    assert_eq!(new, (501, 2));
    assert_eq!(bench.add(old, "a"), Err(ErrorCode::ProducerFenced));
    assert_eq!(bench.end(old, true, false), Err(ErrorCode::ProducerFenced));
    assert_eq!(bench.end(old, true, true), Err(ErrorCode::ProducerFenced));
    assert_eq!(bench.init(Some(old)), Err(ErrorCode::ProducerFenced));
    assert_eq!(bench.add((4711, 2), "a"), Err(ErrorCode::InvalidProducerIdMapping));
    assert_eq!(bench.add(new, "a"), Ok(()));
}

/// KIP-360: a producer goes on after an error in the next epoch, and may ask for it twice.
#[test]
fn a_producer_that_says_who_it_is_goes_on() {
    let mut bench = Bench::new();
    let me = bench.init(None).unwrap();
    assert_eq!(bench.init(Some(me)), Ok((501, 1)));
    assert_eq!(bench.init(Some(me)), Ok((501, 1)));
    assert_eq!(bench.init(None), Ok((501, 2)));
    assert_eq!(bench.init(Some((501, 1))), Err(ErrorCode::ProducerFenced));
}

/// T5 (KIP-890), and T01 without it (KAFKA-17754): an end that was delayed meets the next transaction.
#[test]
fn a_late_end_is_for_the_transaction_of_its_epoch() {
    let mut bench = Bench::new();
    let first = bench.init(None).unwrap();
    bench.add(first, "a").unwrap();
    let second = bench.end(first, true, true).unwrap();
    assert_eq!(second, (501, 1));
    assert_eq!(bench.end(first, true, true), Err(ErrorCode::ConcurrentTransactions));
    assert_eq!(bench.end(second, false, true), Err(ErrorCode::ConcurrentTransactions), "the next, and not fenced");
    assert_eq!(bench.mark(), [(1, true)]);
    assert_eq!(bench.end(first, true, true), Ok(second));
    assert_eq!(bench.end(first, false, true), Err(ErrorCode::InvalidTxnState));
    bench.add(second, "a").unwrap();
    assert_eq!(bench.end(first, true, true), Err(ErrorCode::ProducerFenced));
    assert_eq!(bench.status(), Status::Ongoing);
    assert_eq!(bench.end(second, false, true), Ok((501, 2)));
    bench.mark();
    // Nothing was sent, and there is another epoch all the same.
    assert_eq!(bench.end((501, 2), false, true), Ok((501, 3)));
    assert_eq!(bench.end((501, 3), true, true), Err(ErrorCode::InvalidTxnState));
    // Under version 1 the same end is taken for the next transaction's.
    let mut bench = Bench::new();
    let me = bench.init(None).unwrap();
    for _ in 0..2 {
        bench.add(me, "a").unwrap();
        assert_eq!(bench.end(me, true, false), Ok(me));
        bench.mark();
    }
}

#[test]
fn used_up_epochs_bring_another_producer_id() {
    let last = init::EPOCH_MAX;
    let known = |epoch| Transaction { epoch, timeout_ms: 9, updated: Timestamp(1), ..of_producer(7) };
    let log = vec![TransactionRecord { id: "pay".into(), value: Some(known(last)) }];
    let mut bench = Bench::open(log.clone(), 5);
    assert_eq!(bench.init(Some((7, last))), Ok((501, 0)));
    assert_eq!(bench.init(Some((7, last))), Ok((501, 0)), "the answer was lost");
    let mut bench = Bench::open(log, 5);
    bench.add((7, last), "a").unwrap();
    assert_eq!(bench.end((7, last), true, true), Ok((501, 0)));
    assert_eq!(bench.add((501, 0), "a"), Err(ErrorCode::ConcurrentTransactions), "which is not known everywhere");
    assert_eq!(bench.end((501, 0), false, true), Err(ErrorCode::ConcurrentTransactions));
    assert_eq!(bench.mark(), [(last + 1, true)]);
    assert_eq!(bench.end((7, last), true, true), Ok((501, 0)));
    assert_eq!(bench.add((501, 0), "a"), Ok(()));
}

/// T10: the epoch above the last is for fencing alone. In it no transaction could be ended.
#[test]
fn who_is_fenced_in_the_last_epoch_goes_on_with_another_id() {
    let last = init::EPOCH_MAX;
    let known = Transaction { epoch: last, ..of_producer(7) };
    let mut bench = Bench::open(vec![TransactionRecord { id: "pay".into(), value: Some(known) }], 5);
    bench.coordinator.set_bumping(true);
    bench.add((7, last), "a").unwrap();
    bench.pass(71_000);
    assert_eq!(bench.mark(), [(last + 1, false)]);
    assert_eq!(bench.add((7, last + 1), "a"), Err(ErrorCode::ProducerFenced));
    assert_eq!(bench.end((7, last), false, true), Err(ErrorCode::ProducerFenced));
    assert_eq!(bench.init(Some((7, last))), Err(ErrorCode::ProducerFenced));
    assert_eq!(bench.init(None), Ok((501, 0)));
}

#[test]
fn who_was_given_another_id_is_not_fenced_before_the_markers_nor_aborted_by_its_old_one_after() {
    let old = (7, init::EPOCH_MAX);
    let known = Transaction { epoch: old.1, ..of_producer(old.0) };
    let mut bench = Bench::open(vec![TransactionRecord { id: "pay".into(), value: Some(known) }], 5);
    bench.add(old, "a").unwrap();
    let new = bench.end(old, true, true).unwrap();
    assert_eq!(bench.init(Some(new)), Err(ErrorCode::ConcurrentTransactions));
    bench.mark();
    bench.add(new, "a").unwrap();
    assert_eq!((bench.init(Some(old)), bench.status()), (Err(ErrorCode::ProducerFenced), Status::Ongoing));
}

fn of_producer(producer_id: ProducerId) -> Transaction {
    Transaction {
        producer_id,
        previous_producer_id: -1,
        next_producer_id: -1,
        epoch: 0,
        last_epoch: -1,
        timeout_ms: 60_000,
        status: Status::Empty,
        partitions: crate::sorted::SortedSet::new(),
        started: Timestamp::NONE,
        updated: Timestamp(1_000_000),
        client_version: 0,
    }
}

/// T8, T10: it ends though its producer says nothing, who is fenced by that.
#[test]
fn a_transaction_that_takes_too_long_is_aborted() {
    let mut bench = Bench::new();
    let me = bench.init(None).unwrap();
    bench.add(me, "a").unwrap();
    bench.pass(59_000);
    assert_eq!(bench.status(), Status::Ongoing);
    bench.pass(12_000);
    assert_eq!((bench.status(), bench.mark()), (Status::PrepareAbort, vec![(1, false)]));
    assert_eq!(bench.end(me, true, false), Err(ErrorCode::ProducerFenced));
    assert_eq!(bench.init(Some(me)), Err(ErrorCode::ProducerFenced));
    assert_eq!(bench.init(None), Ok((501, 2)));
    bench.pass(8 * DAY);
    assert!(bench.coordinator.committed().is_empty());
    assert_eq!(bench.end(me, true, false), Err(ErrorCode::InvalidProducerIdMapping));
}

/// KIP-890: who was too slow goes on in the next epoch, unless somebody else came.
#[test]
fn a_producer_that_was_too_slow_may_go_on() {
    for is_followed in [false, true] {
        let mut bench = Bench::new();
        bench.coordinator.set_bumping(true);
        let me = bench.init(None).unwrap();
        bench.add(me, "a").unwrap();
        bench.pass(71_000);
        assert_eq!(bench.mark(), [(1, false)]);
        assert_eq!(bench.end(me, true, true), Err(ErrorCode::ProducerFenced), "nothing of it is committed");
        if is_followed {
            assert_eq!(bench.init(None), Ok((501, 2)));
        }
        let given = if is_followed { Err(ErrorCode::ProducerFenced) } else { Ok((501, 1)) };
        assert_eq!(bench.end(me, false, true), given);
        assert_eq!(bench.init(Some(me)), given);
    }
}

/// The one before it committed only a part of what this one found: what is marked once is not marked again.
#[test]
fn a_transaction_that_is_over_is_not_marked_again() {
    let mut bench = Bench::new();
    let me = bench.init(None).unwrap();
    bench.add(me, "a").unwrap();
    bench.end(me, true, false).unwrap();
    let log = bench.log;
    let mut decider = Decider::new(Transactions::default(), 0);
    let end = log.len() as Offset;
    (0..).zip(&log).for_each(|(offset, record)| decider.replay(offset, record));
    decider.on_record(end, TransactionRecord { id: "other".into(), value: None });
    let now = bench.now;
    let mut coordinator = TransactionCoordinator::open(now, &BrokerConfig::default(), &OneTopic, 6, decider);
    coordinator.on_committed(now, end);
    let at = |_: &NamedPartition| Whereabouts::At(BrokerId(1));
    let markings = coordinator.take_markings(now, SHARD, &at);
    let marked = vec![(markings[0].1.partitions[0].clone(), None)];
    coordinator.on_marked(now, &markings[0].1, Some(&marked));
    let complete = coordinator.take_decisions().remove(0);
    coordinator.on_appended(now, end + 2, complete);
    coordinator.on_committed(now, end);
    assert_eq!(coordinator.take_markings(now, SHARD, &at), []);
}

/// T3: whoever coordinates next says the same, in a higher epoch (T7).
#[test]
fn markers_are_sent_until_they_are_there() {
    let mut bench = Bench::new();
    let me = bench.init(None).unwrap();
    ["a", "bb", "gone", "lost"].iter().for_each(|topic| bench.add(me, topic).unwrap());
    bench.end(me, true, false).unwrap();
    let markings = bench.markings();
    assert_eq!(markings.iter().map(|(broker, _)| broker.0).collect::<Vec<_>>(), [1, 2]);
    assert_eq!(bench.markings(), [], "both are being told");
    let answer = |marking: &Marking, error| vec![(marking.partitions[0].clone(), error)];
    let [(_, one), (_, other)] = &markings[..] else { unreachable!() };
    bench.coordinator.on_marked(bench.now, one, Some(&answer(one, Some(ErrorCode::InvalidProducerEpoch))));
    bench.coordinator.on_marked(bench.now, other, None);
    bench.pass(60);
    assert_eq!(bench.markings(), markings[1..]);
    assert_eq!(bench.coordinator.unmarked("pay").len(), 2);
    let mut next = Bench::open(bench.log, 6);
    let (_, again) = &next.markings()[0];
    assert_eq!(again.marker, TransactionMarker { coordinator_epoch: 6, ..one.marker });
    assert_eq!(next.status(), Status::PrepareCommit);
}

#[test]
fn a_partition_is_verified_only_while_its_transaction_is_open() {
    let mut bench = Bench::new();
    let me = bench.init(None).unwrap();
    let verify = |bench: &Bench, me, topic: &str| bench.coordinator.verify_partition("pay", me, &(topic.into(), 0));
    assert_eq!(verify(&bench, me, "a"), Err(ErrorCode::TransactionAbortable));
    bench.add(me, "a").unwrap();
    assert_eq!(verify(&bench, me, "a"), Ok(()));
    assert_eq!(verify(&bench, me, "b"), Err(ErrorCode::TransactionAbortable));
    assert_eq!(verify(&bench, (me.0, 1), "a"), Err(ErrorCode::ProducerFenced));
    assert_eq!(verify(&bench, (8, 0), "a"), Err(ErrorCode::InvalidProducerIdMapping));
    bench.end(me, false, false).unwrap();
    assert_eq!(verify(&bench, me, "a"), Err(ErrorCode::ConcurrentTransactions));
    bench.mark();
    assert_eq!(verify(&bench, me, "a"), Err(ErrorCode::TransactionAbortable));
}

/// T8. Its log's `max.message.bytes` was lowered for a while.
#[test]
fn an_end_that_the_log_refuses_is_written_later_without_more_markers() {
    let mut bench = Bench::new();
    let producer = bench.init(None).unwrap();
    bench.add(producer, "gone").unwrap();
    bench.end(producer, true, false).unwrap();
    bench.coordinator.take_markings(bench.now, SHARD, &|_| Whereabouts::Gone);
    let [complete] = bench.coordinator.take_decisions().try_into().expect("one decision");
    bench.coordinator.on_refused(bench.now, complete, ErrorCode::UnknownServerError);
    assert_eq!((bench.mark(), bench.status()), (vec![], Status::PrepareCommit));
    assert_eq!(bench.coordinator.next_marking(bench.now.monotonic), Some(bench.now.monotonic + marking::REST));
    assert!(bench.coordinator.unmarked("pay").is_empty());
    bench.pass(marking::REST.as_millis() as u64);
    assert_eq!((bench.mark(), bench.status()), (vec![], Status::CompleteCommit));
}

#[test]
fn times_that_no_broker_allows_are_refused() {
    let mut bench = Bench::new();
    for timeout_ms in [-1, 0, 900_001] {
        let initializing = Initializing { request: RequestId(1), timeout_ms, expected: None };
        let given = bench.coordinator.init_producer_id(bench.now, &"pay".into(), initializing, &mut || Ok(1));
        assert_eq!(given, Err(ErrorCode::InvalidTransactionTimeout));
    }
}

#[test]
fn a_request_that_adds_to_one_transaction_twice_loses_no_partition() {
    let mut bench = Bench::new();
    let (producer_id, epoch) = bench.init(None).unwrap();
    let adding = Adding { request: bench.request(), producer_id, epoch, client_version: 2 };
    let added =
        ["a", "b"].map(|topic| bench.coordinator.add_partitions(bench.now, &"pay".into(), adding, [(topic.into(), 0)]));
    assert_eq!(added, [Ok(()), Err(ErrorCode::ConcurrentTransactions)]);
    bench.commit();
    assert!(bench.coordinator.committed().get("pay").unwrap().partitions.contains(&("a".into(), 0)));
}

#[test]
fn one_id_too_many_takes_the_place_of_the_longest_idle_and_of_none_in_a_transaction() {
    let mut first = Bench::new();
    let me = first.init(None).unwrap();
    first.add(me, "a").unwrap();
    // The higher its number, the longer ago.
    let full = |idle: &[usize]| {
        let record = |number: usize| {
            let like = first.log[usize::from(!idle.contains(&number))].value.clone().unwrap();
            let value = Some(Transaction { updated: Timestamp(1_000_000 - number as i64), ..like });
            TransactionRecord { id: number.to_string().into(), value }
        };
        Bench::open((0..IDS_MAX).map(record).collect(), 6)
    };
    assert_eq!(full(&[]).init(None), Err(ErrorCode::PolicyViolation));
    let mut bench = full(&[3, 7]);
    assert_eq!([bench.init(None), bench.init(None)], [Ok((601, 0)), Ok((601, 1))]);
    let kept = bench.coordinator.committed();
    assert_eq!((kept.len(), kept.get("3").is_some(), kept.get("7").is_some()), (IDS_MAX, true, false));
}

/// P3.
#[test]
fn long_ids_have_a_mebibyte_together() {
    let mut bench = Bench::new();
    let mut init = |id: String| {
        let initializing = Initializing { request: bench.request(), timeout_ms: 60_000, expected: None };
        let given = bench.coordinator.init_producer_id(bench.now, &id.into(), initializing, &mut || Ok(1));
        bench.commit();
        given.err()
    };
    let long = |number: usize| format!("{number:016640}");
    assert_eq!((0..100).find_map(|number| Some((number, init(long(number))?))), Some((64, ErrorCode::PolicyViolation)));
    assert_eq!([long(0), "x".repeat(256), "x".repeat(257)].map(init), [None, None, Some(ErrorCode::PolicyViolation)]);
}

/// P3.
#[test]
fn transactions_have_so_many_partitions_together_and_each_a_few() {
    let mut bench = Bench::new();
    let pay = bench.init(None).unwrap();
    for id in ["a", "b", "c"] {
        let initializing = Initializing { request: bench.request(), timeout_ms: 60_000, expected: None };
        bench.coordinator.init_producer_id(bench.now, &id.into(), initializing, &mut || Ok(pay.0)).unwrap();
    }
    bench.commit();
    let add = |bench: &mut Bench, id: &str, partitions: i32| {
        let adding = Adding { request: bench.request(), producer_id: pay.0, epoch: pay.1, client_version: 0 };
        bench.coordinator.add_partitions(
            bench.now,
            &id.into(),
            adding,
            (0..partitions).map(|index| ("t".into(), index)),
        )
    };
    let full = Err(ErrorCode::ConcurrentTransactions);
    assert_eq!(
        [add(&mut bench, "pay", 60_000), add(&mut bench, "a", 40_001)],
        [Ok(()), full],
        "nothing is appended yet"
    );
    bench.commit();
    for (id, partitions, told) in [("a", 39_000, Ok(())), ("a", 40_000, Ok(())), ("b", 9, full), ("b", 8, Ok(()))] {
        assert_eq!(add(&mut bench, id, partitions), told, "{id}: {partitions}");
        bench.commit();
    }
    bench.end(pay, true, false).unwrap();
    assert_eq!(add(&mut bench, "c", 9), full, "they are kept until they have their markers");
    bench.mark();
    assert_eq!(add(&mut bench, "c", 59_992), Ok(()));
}
