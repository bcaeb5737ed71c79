//! Compaction of a log on a disk that power may leave at any moment.

mod broker;
mod holes;
mod merging;
mod padded;
mod retention;

use std::{assert_matches, time::Duration};

use self::broker::*;
use super::*;
use crate::{
    effect::{Input, StorageErrorKind},
    log::{
        OpenLog, Origin,
        aborted::AbortedTransaction,
        tests::{
            check::{assert_epochs_are_the_batches, assert_indexes_are_fresh, read_from},
            follower::truncate,
            world::{Ended, Fault, World},
        },
    },
    record::{BatchBuilder, Compression, ProducerStamp, Record, internal::TransactionMarker},
    sorted::SortedMap,
    time::Timestamp,
};

fn stamp(producer_id: ProducerId, base_sequence: Sequence) -> Option<ProducerStamp> {
    Some(ProducerStamp { producer_id, producer_epoch: 0, base_sequence, is_transactional: false })
}

/// Enough for several segments.
fn written() -> Broker {
    let mut broker = Broker::new();
    for round in 0..12 {
        let value = format!("{round:>50}");
        broker.put(&[("a", Some(&value)), ("b", Some(&value))], None);
        broker.put(&[(&format!("only-{round}"), Some(&value))], None);
        broker.put(&[("c", Some(&value)), ("a", Some(&value))], None);
    }
    broker
}

/// S4.
#[test]
fn the_last_record_of_each_key_stays_where_it_was() {
    let mut broker = written();
    let (before, segments) = (broker.told(), broker.log.segment_count());
    let (latest, end) = (broker.latest(), broker.log.log_end_offset());
    let to = broker.compact().expect("it is worth it");
    assert_eq!(to, broker.log.active.base_offset());
    let after = broker.told();
    assert!(after.len() * 2 < before.len() && after.iter().all(|record| before.contains(record)));
    assert_eq!((broker.latest(), broker.log.log_end_offset()), (latest, end));
    let of_a = after.iter().filter(|(offset, key, _)| *offset < to && key == "a").count();
    assert_eq!(of_a, 1, "{after:?}");
    broker.assert_whole();
    assert!(broker.log.segment_count() == segments, "{segments} segments are still large");
    assert_eq!(broker.compact(), None, "nothing is dirty");

    // What is left of several fits into one by the next time.
    for _ in 0..12 {
        broker.put(&[("a", Some("later")), ("b", Some("later"))], None);
    }
    let (latest, segments) = (broker.latest(), broker.log.segment_count());
    broker.compact().expect("a tenth of it is new");
    assert!(broker.log.segment_count() < segments - 5, "{} of {segments}", broker.log.segment_count());
    broker.assert_whole();
    assert_eq!(broker.latest(), latest);
    let reopened = broker.reopened();
    assert_eq!((reopened.told(), reopened.dir.compacted_to(ID)), (broker.told(), broker.dir.compacted_to(ID)));
}

#[test]
fn a_log_that_was_made_anew_meanwhile_is_not_taken_for_compacted() {
    let mut broker = written();
    let mut running = broker.begin(10_000).unwrap();
    while !running.segments.is_empty() {
        assert_eq!(broker.step(&mut running), Some(Step::Working));
    }
    let mut anew = Broker::new();
    assert_eq!(anew.step(&mut running), Some(Step::Done(0)));
}

/// Within what holds the place of others, too.
#[test]
fn it_is_read_from_every_offset() {
    let mut broker = written();
    broker.compact().unwrap();
    let all = broker.batches();
    for from in 0..broker.log.log_end_offset() {
        for bytes_max in [1, 200, 1 << 20] {
            let read = read_from(&broker.log, &broker.world.disk, from, bytes_max).unwrap();
            let expected = all.iter().filter(|batch| batch.header().last_offset() >= from);
            assert!(read.iter().eq(expected), "from {from}");
        }
    }
}

/// What who reads what is committed is told, by key.
fn committed(broker: &Broker) -> Vec<(String, Offset)> {
    let aborted: Vec<_> = broker.log.segments().flat_map(|segment| segment.aborted().iter().copied()).collect();
    let is_aborted = |batch: &Batch| {
        let (producer, offset) = (batch.header().producer_id, batch.header().base_offset);
        let holds = |one: &AbortedTransaction| one.first_offset <= offset && offset <= one.last_offset;
        aborted.iter().any(|one| one.producer_id == producer && holds(one))
    };
    let batches = broker.batches();
    let read = batches.iter().filter(|batch| !batch.header().is_control() && !is_aborted(batch));
    let records = read.flat_map(|batch| batch.records(1 << 20).unwrap()).map(Result::unwrap);
    let by_key = records.map(|record| (String::from_utf8(record.key.unwrap().to_vec()).unwrap(), record.offset));
    by_key.collect::<SortedMap<String, Offset>>().into_iter().collect()
}

/// T2, across the end of a compaction.
#[test]
fn whatever_call_ends_in_a_loss_of_power_what_was_aborted_stays_so() {
    let mut broker = Broker::new();
    let stamp = Some(ProducerStamp { producer_id: 8, producer_epoch: 0, base_sequence: 0, is_transactional: true });
    let marker = TransactionMarker { producer_id: 8, producer_epoch: 0, is_committed: false, coordinator_epoch: 1 };
    let fill = |broker: &mut Broker| (0..9).for_each(|_| _ = broker.put(&[("other", Some("it fills segments"))], None));
    broker.put(&[("a", Some("kept")), ("b", Some("kept"))], None);
    fill(&mut broker);
    broker.put(&[("a", Some("aborted")), ("d", Some("aborted"))], stamp);
    broker.append(marker.batch(Timestamp(1)));
    fill(&mut broker);
    // Recovery reads no more of what is durable.
    for _ in 0..2 {
        broker.log.checkpoint(&mut broker.dir, Offset::MAX);
        broker.dir.checkpoint();
        assert!(broker.settle());
    }
    let told = |broker: &Broker| committed(broker).into_iter().filter(|(key, _)| key != "other").collect::<Vec<_>>();
    let before = told(&broker);
    assert_eq!(before, [("a".to_owned(), 0), ("b".to_owned(), 1)]);
    broker.compact_losing_power(|mut next, at| {
        assert_eq!(told(&next), before, "{at}");
        next.compact();
        assert_eq!(told(&next), before, "{at}, and compacted again");
    });
}

#[test]
fn whatever_call_ends_in_a_loss_of_power_nothing_is_lost() {
    let broker = written();
    let latest = broker.latest();
    broker.compact_losing_power(|mut next, at| {
        assert_eq!(next.latest(), latest, "{at}");
        next.assert_whole();
        next.compact();
        assert_eq!(next.latest(), latest, "{at}, and compacted again");
        next.assert_whole();
    });
}

#[test]
fn whatever_call_fails_nothing_is_lost() {
    let broker = written();
    let latest = broker.latest();
    for call in 0.. {
        let mut broker = broker.reopened();
        broker.world.fault = Some((broker.world.calls + call, Fault::Definite(StorageErrorKind::NoSpace)));
        broker.compact();
        if !broker.world.is_fault_past() {
            assert!(call > 10, "{call} calls");
            break;
        }
        assert_eq!(broker.latest(), latest, "call {call}");
        broker.world.pass(10_000);
        broker.dir.on_tick(&mut broker.world.turn());
        assert!(broker.settle());
        broker.log.resume_swap(&mut broker.dir);
        assert!(broker.settle() && !broker.log.is_swapping());
        broker.assert_whole();
        broker.compact();
        assert_eq!(broker.latest(), latest, "call {call}");
        broker.assert_whole();
    }
}

/// The first commit after a start resumes swaps, and on a slow disk the cleaner has begun one by then.
#[test]
fn a_swap_that_is_under_way_is_not_forgotten_when_swaps_are_resumed() {
    let (mut broker, mut undisturbed) = (written(), written());
    let to = broker.compact_with(10_000, |broker| broker.log.resume_swap(&mut broker.dir));
    assert_eq!(to, undisturbed.compact());
    let sizes = |broker: &Broker| broker.log.segments().map(Segment::size).collect::<Vec<_>>();
    assert_eq!(sizes(&broker), sizes(&undisturbed));
    broker.assert_whole();
}

/// No checksum tells: a batch's offset lies outside its own.
#[test]
fn batches_that_do_not_follow_each_other_replace_nothing() {
    let is_twice = |batches: &mut [Batch]| batches[1] = batches[0].clone();
    let ends_late = |batches: &mut [Batch]| {
        let mut builder = BatchBuilder::new(Compression::None);
        (0..2).for_each(|_| builder.append(Timestamp(1), Some(b"a"), Some(b"1"), &[]));
        let last = batches.last_mut().unwrap();
        let (header, mut longer) = (*last.header(), builder.finish(None));
        longer.place(header.base_offset, header.partition_leader_epoch);
        *last = longer;
    };
    for spoil in [is_twice, ends_late] {
        let mut broker = Broker::new();
        (0..12).for_each(|_| _ = broker.put(&[("a", Some("ten bytes."))], None));
        let (first, end) = (broker.log.sealed[0].clone(), broker.log.sealed[1].base_offset());
        let mut batches = broker.batches()[..end as usize].to_vec();
        spoil(&mut batches);
        let mut bytes = Frame::default();
        batches.iter().for_each(|batch| batch.push_to(&mut bytes));
        assert_eq!(bytes.len(), first.size());
        let file = first.log_file().clone();
        let ops = [WriteOp::Remove { file: file.clone() }, WriteOp::Append { file, at: 0, bytes }];
        broker.world.disk.commit(&ops, true).unwrap();
        assert_eq!(broker.compact(), None);
        assert!(broker.settle() && Arc::ptr_eq(&broker.log.sealed[0], &first));
        assert!(!broker.world.disk.names().iter().any(|name| name.ends_with(".cleaned")));
    }
}

#[test]
fn a_key_that_is_larger_than_the_memory_for_keys_is_got_past() {
    let mut broker = written();
    let latest = broker.latest();
    assert_eq!(broker.compact_with(1, |_| {}), Some(1));
    assert_eq!(broker.compact_with(1, |_| {}), Some(2));
    assert_eq!(broker.latest(), latest);
    broker.assert_whole();
}

/// KIP-534: readers have `delete.retention.ms` to see that a key is gone.
#[test]
fn a_record_without_a_value_stays_for_a_while() {
    let mut broker = Broker::new();
    broker.config.delete_retention = Duration::from_secs(60);
    broker.put(&[("a", Some("1")), ("b", Some("1"))], None);
    broker.put(&[("a", None)], None);
    let fill = |broker: &mut Broker| {
        (0..8).for_each(|_| _ = broker.put(&[("other", Some("a value that fills segments"))], None));
    };
    let of_a = |broker: &Broker| broker.told().into_iter().filter(|(_, key, _)| key == "a").collect::<Vec<_>>();
    fill(&mut broker);
    broker.compact().unwrap();
    assert_eq!(of_a(&broker), [(2, "a".to_owned(), None)]);
    broker.world.pass(59_000);
    fill(&mut broker);
    broker.compact().unwrap();
    assert_eq!(of_a(&broker).len(), 1);
    broker.world.pass(2_000);
    fill(&mut broker);
    broker.compact().unwrap();
    assert_eq!(of_a(&broker), []);
    assert_eq!(broker.latest().get("b").map(String::as_str), Some("1"));
    broker.assert_whole();
}

/// T08 (KAFKA-5490): what it sends next has to follow the last. T1: it may send any of them again.
#[test]
fn of_each_producer_the_last_five_batches_stay_without_their_records() {
    let mut broker = Broker::new();
    (0..7).for_each(|sequence| _ = broker.put(&[("a", Some("1"))], stamp(5, sequence)));
    (0..9).for_each(|_| _ = broker.put(&[("a", Some("a value that fills segments"))], None));
    broker.compact().unwrap();
    let batches = broker.batches();
    let of_producer: Vec<_> = batches.iter().map(Batch::header).filter(|header| header.producer_id == 5).collect();
    let left = Vec::from_iter(of_producer.iter().map(|header| (header.record_count, header.base_sequence)));
    assert_eq!(left, [2, 3, 4, 5, 6].map(|sequence| (0, sequence)));
    // Nothing is left but the batches.
    let gone: Vec<_> = broker.world.disk.names().into_iter().filter(|name| name.ends_with(".snapshot")).collect();
    let remove: Vec<_> = gone.into_iter().map(|file| WriteOp::Remove { file }).collect();
    broker.world.disk.commit(&remove, true).unwrap();
    let mut reopened = broker.reopened();
    assert_eq!(reopened.log.producers().get(5).unwrap().batches.back().unwrap().last_sequence, 6);
    reopened.put(&[("a", Some("3"))], stamp(5, 7));
}

/// T09 (KAFKA-14055).
#[test]
fn of_a_transaction_that_was_aborted_nothing_stays_and_its_marker_goes_last() {
    let mut broker = Broker::new();
    broker.config.delete_retention = Duration::from_secs(60);
    let stamp = |producer_id, base_sequence| {
        Some(ProducerStamp { producer_id, producer_epoch: 0, base_sequence, is_transactional: true })
    };
    let marker = |producer_id, is_committed| TransactionMarker {
        producer_id,
        producer_epoch: 0,
        is_committed,
        coordinator_epoch: 1,
    };
    broker.put(&[("a", Some("kept"))], None);
    broker.put(&[("a", Some("aborted")), ("b", Some("aborted"))], stamp(8, 0));
    broker.append(marker(8, false).batch(Timestamp(1)));
    broker.put(&[("c", Some("committed"))], stamp(9, 0));
    broker.append(marker(9, true).batch(Timestamp(1)));
    broker.put(&[("d", Some("later"))], stamp(8, 2));
    broker.append(marker(8, true).batch(Timestamp(1)));
    let fill = |broker: &mut Broker| {
        (0..8).for_each(|_| _ = broker.put(&[("other", Some("a value that fills segments"))], None));
    };
    let markers = |broker: &Broker| broker.batches().iter().filter(|batch| batch.header().is_control()).count();
    let aborted = |broker: &Broker| broker.log.segments().map(|segment| segment.aborted().count()).sum::<u32>();
    fill(&mut broker);
    broker.compact().unwrap();
    let kept: Vec<_> = broker
        .told()
        .into_iter()
        .filter(|(_, _, value)| value.as_deref() != Some("a value that fills segments"))
        .collect();
    let values: Vec<_> = kept
        .iter()
        .filter_map(|(_, _, value)| value.as_deref())
        .filter(|value| value.chars().all(char::is_alphabetic))
        .collect();
    assert_eq!(values, ["kept", "committed", "later"]);
    assert_eq!((markers(&broker), aborted(&broker)), (3, 1));
    fill(&mut broker);
    broker.compact().unwrap();
    broker.world.pass(61_000);
    fill(&mut broker);
    broker.compact().unwrap();
    assert_eq!(
        (markers(&broker), aborted(&broker)),
        (2, 0),
        "what was committed is still there, and so are its markers"
    );
    broker.assert_whole();
}

#[test]
fn nothing_is_touched_that_may_still_be_aborted() {
    let mut broker = Broker::new();
    broker.put(&[("a", Some("1"))], None);
    broker.put(
        &[("a", Some("2"))],
        Some(ProducerStamp { producer_id: 8, producer_epoch: 0, base_sequence: 0, is_transactional: true }),
    );
    (0..9).for_each(|_| _ = broker.put(&[("a", Some("a value that fills segments"))], None));
    assert_eq!(broker.compact(), None);
}

/// S5: no producer is known by a batch beyond the log's end.
#[test]
fn a_cut_within_what_holds_the_place_of_others_goes_by_no_snapshot_from_within_it() {
    let mut broker = Broker::new();
    broker.put(&[("kept", Some("v"))], stamp(7, 0));
    broker.put(&[("a", Some("v"))], stamp(8, 0));
    broker.log.checkpoint(&mut broker.dir, Offset::MAX);
    (1..20).for_each(|sequence| _ = broker.put(&[("a", Some("v"))], stamp(8, sequence)));
    broker.compact().unwrap();
    assert_eq!(truncate(&mut broker.world, &mut broker.dir, &mut broker.log, 2), 1);
    assert_eq!(broker.log.producers.iter().map(|(id, _)| id).collect::<Vec<_>>(), [7]);
    assert!(broker.settle());
    broker.assert_whole();
}

/// L11.
#[test]
fn it_ends_though_others_keep_storage_busy() {
    let mut broker = written();
    let mut running = broker.begin(10_000).unwrap();
    let bytes = Bytes::from(vec![0; QUEUED_BYTES_MAX as usize + 1]);
    let mut steps = (0..500).map(|_| {
        broker.dir.enqueue([WriteOp::Put { file: "other".into(), bytes: bytes.clone() }], None, false);
        broker.step(&mut running).expect("power is there")
    });
    assert_matches!(steps.find(|step| *step != Step::Working), Some(Step::Done(_)));
}

#[test]
fn a_log_that_is_cut_off_meanwhile_is_left_alone() {
    let mut broker = written();
    let mut running = broker.begin(10_000).unwrap();
    let end = broker.log.sealed[1].base_offset();
    truncate(&mut broker.world, &mut broker.dir, &mut broker.log, end);
    let step = running.go_on(&mut broker.world.turn(), &mut broker.dir, &mut broker.log, &broker.config);
    assert_eq!(step, Step::GivenUp { is_damaged: false });
}

#[test]
fn a_file_that_is_cut_while_it_is_loaded_is_not_taken_for_damaged() {
    let mut broker = written();
    let mut running = broker.begin(10_000).unwrap();
    running.go_on(&mut broker.world.turn(), &mut broker.dir, &mut broker.log, &broker.config);
    truncate(&mut broker.world, &mut broker.dir, &mut broker.log, 0);
    assert_eq!(running.on_loaded(&mut broker.dir, Some(&broker.log), Some(&Bytes::new())), Step::Working);
    assert_eq!(broker.step(&mut running), Some(Step::GivenUp { is_damaged: false }));
}

#[test]
fn where_memory_ends_before_the_keys_do_the_rest_comes_later() {
    let mut broker = Broker::new();
    for round in 0..40 {
        broker.put(&[(&format!("key-{:02}", round % 20), Some("a value that is longer than its key"))], None);
    }
    let latest = broker.latest();
    let mut running = broker.begin(700).unwrap();
    let to = loop {
        match running.go_on(&mut broker.world.turn(), &mut broker.dir, &mut broker.log, &broker.config) {
            Step::Done(to) => break to,
            step => assert_eq!(step, Step::Working),
        }
        broker.dir.issue(&mut broker.world.turn());
        if let Some(input) = broker.world.perform()
            && let Some((_, bytes)) = broker.take(input)
        {
            assert_eq!(running.on_loaded(&mut broker.dir, Some(&broker.log), bytes.as_ref()), Step::Working);
        }
    };
    assert!((1..20).contains(&to), "{to}");
    assert!(broker.settle());
    assert_eq!(broker.latest(), latest);
    broker.assert_whole();
}

/// T09: whoever reads the log anew would find a transaction that nobody ends.
#[test]
fn a_marker_stays_with_the_empty_batch_of_its_transaction() {
    let mut broker = Broker::new();
    broker.config.delete_retention = Duration::ZERO;
    let stamp = ProducerStamp { producer_id: 8, producer_epoch: 0, base_sequence: 0, is_transactional: true };
    broker.put(&[("a", Some("1"))], Some(stamp));
    let marker = TransactionMarker { producer_id: 8, producer_epoch: 0, is_committed: true, coordinator_epoch: 1 };
    broker.append(marker.batch(Timestamp(1)));
    for _ in 0..4 {
        overwrite(&mut broker);
        broker.compact().unwrap();
        broker.world.pass(1);
    }
    let of_producer = broker.batches().into_iter().filter(|batch| batch.header().producer_id == 8);
    assert_eq!(of_producer.map(|batch| batch.header().is_control()).collect::<Vec<_>>(), [false, true]);
}

/// Some segments of nothing but `a`.
fn overwrite(broker: &mut Broker) {
    (0..9).for_each(|_| _ = broker.put(&[("a", Some("a value that fills segments"))], None));
}

#[test]
fn a_record_of_the_future_holds_nothing_up() {
    let mut broker = Broker::new();
    let mut early = BatchBuilder::new(Compression::None);
    early.append(Timestamp(broker.world.now.wall.0 + 3_000_000), Some(b"early"), Some(b"1"), &[]);
    broker.append(early.finish(None));
    for lag in [0, 1] {
        broker.config.compaction_lag_min = Duration::from_millis(lag);
        overwrite(&mut broker);
        broker.world.pass(2);
        assert_eq!(broker.compact(), Some(broker.log.active.base_offset()), "with a lag of {lag} ms");
    }
}

/// KIP-354.
#[test]
fn what_is_overdue_is_compacted_however_little_was_written() {
    let mut broker = Broker::new();
    broker.config.compaction_lag_max = Duration::from_secs(1);
    broker.put(&[("a", Some("secret"))], None);
    broker.put(&[("a", None)], None);
    broker.world.pass(1_001);
    broker.put(&[("b", Some("1"))], None);
    broker.compact().unwrap();
    assert_eq!(broker.told()[0], (1, "a".to_owned(), None));
}

#[test]
fn what_is_overdue_is_so_after_a_restart_though_its_segment_has_later_records() {
    let mut broker = Broker::new();
    broker.put(&[("a", Some("secret"))], None);
    broker.world.pass(1_001);
    overwrite(&mut broker);
    let mut reopened = broker.reopened();
    reopened.config.set("min.cleanable.dirty.ratio", "1").unwrap();
    assert_eq!(reopened.compact(), None);
    reopened.config.compaction_lag_max = Duration::from_secs(1);
    assert_eq!(reopened.compact(), Some(reopened.log.active.base_offset()));
}

#[test]
fn a_segment_of_which_nothing_is_left_does_not_keep_older_records_after_a_restart() {
    let mut broker = Broker::new();
    overwrite(&mut broker);
    broker.compact().unwrap();
    broker.world.pass(8_000);
    let mut reopened = broker.reopened();
    assert!(!reopened.log.segments().next().unwrap().has_records());
    reopened.config.set("cleanup.policy", "compact,delete").unwrap();
    reopened.config.set("retention.ms", "10000").unwrap();
    let mut start_after = |millis| {
        reopened.world.pass(millis);
        let end = reopened.log.log_end_offset();
        reopened.log.retain(&mut reopened.world.turn(), &mut reopened.dir, &reopened.config, end);
        reopened.log.log_start_offset()
    };
    assert_eq!((start_after(0), start_after(2_001)), (0, 9));
}
