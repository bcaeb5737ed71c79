//! What a consumer is given of placeholders.

use super::*;
use crate::{log::Read, trace::Event};

/// A follower has in memory what its leader compacted, and may come to lead.
#[test]
fn placeholders_in_memory_are_holes_for_a_consumer_but_for_the_last() {
    let mut broker = Broker::new();
    for _ in 0..2 {
        broker.put(&[("key", Some("value"))], None);
        broker.append(Batch::placeholder(0, 1, 0));
        broker.append(Batch::placeholder(0, 0, 0));
    }
    let ends = |read| match read {
        Ok(Read::Hot(frame)) => {
            Batch::split(frame.to_bytes(), false).map(|batch| batch.unwrap().header().last_offset()).collect::<Vec<_>>()
        }
        other => panic!("{other:?}"),
    };
    assert_eq!(ends(broker.log.read(0, 8, 1 << 20, true)), [0, 2, 3, 4, 6, 7]);
    assert_eq!(ends(broker.log.read_sparse(0, 8, (1 << 20, true))), [0, 4, 7]);
    assert_eq!(ends(broker.log.read_sparse(2, 8, (0, true))), [4]);
    assert_eq!(ends(broker.log.read_sparse(1, 4, (0, true))), [3]);
}

/// They have no time index, like a segment whose swap was cut short.
#[test]
fn emptied_segments_do_not_have_the_others_read_at_a_start() {
    let mut broker = Broker::new();
    // Its header stays.
    broker.put(&[("key", Some("value"))], stamp(5, 0));
    (0..20).for_each(|_| _ = broker.put(&[("key", Some("value"))], None));
    (0..200).for_each(|key| _ = broker.put(&[(&key.to_string(), Some("value"))], None));
    broker.compact().unwrap();
    assert!(broker.log.segments().take(2).all(Segment::is_emptied));
    for _ in 0..2 {
        broker.log.checkpoint(&mut broker.dir, Offset::MAX);
        broker.dir.checkpoint();
        assert!(broker.settle());
    }
    let reopened = broker.reopened();
    reopened.assert_whole();
    assert_eq!(reopened.told(), broker.told());
    let scanned = reopened.world.trace.since(0).filter_map(|traced| match traced.event {
        Event::LogRecovered { bytes_scanned, .. } => Some(bytes_scanned),
        Event::LogMended { why, .. } => panic!("{why:?}"),
        _ => None,
    });
    let (scanned, all) = (scanned.sum::<u64>(), broker.log.segments().map(Segment::size).sum::<u64>());
    assert!((1..all / 10).contains(&scanned), "{scanned} of {all} bytes");
}

#[test]
fn one_load_gets_past_emptied_segments_unless_the_readers_sight_ends_with_them() {
    let mut broker = Broker::new();
    for _ in 0..40 {
        broker.put(&[("key", Some("value"))], None);
    }
    broker.compact().unwrap();
    let emptied = broker.log.segments().take_while(|segment| !segment.has_records()).count();
    assert!(emptied > 2, "{emptied}");
    let base = |segment| broker.log.segments().nth(segment).unwrap().base_offset();
    for (below, next) in [(40, Some(base(emptied))), (base(1), None), (base(2), None)] {
        let Ok(Read::Cold(range)) = broker.log.read_sparse(0, below, (1 << 20, true)) else { panic!("in memory") };
        let found = Log::cut(&range, broker.world.disk.load(&range.file, range.at, range.len).unwrap()).unwrap();
        assert!(Batch::parse(found.to_bytes()).unwrap().header().is_placeholder());
        assert_eq!(range.goes_on_at(&found), next);
    }
}

/// R12. Of the mutant `small-logs`, `squalls` with seed 1725.
#[test]
fn an_emptied_segment_counts_among_the_bytes_that_retention_lets_go() {
    let mut broker = Broker::new();
    (0..5).for_each(|sequence| _ = broker.put(&[("key", Some("value"))], stamp(5, sequence)));
    (0..6).for_each(|_| _ = broker.put(&[("key", Some("value"))], None));
    broker.compact().unwrap();
    let (emptied, next) = (&broker.log.sealed[0], &broker.log.sealed[1]);
    assert!(emptied.is_emptied() && next.has_records() && next.size() < emptied.size());
    broker.config.set("cleanup.policy", "compact,delete").unwrap();
    broker.config.set("retention.bytes", &(broker.log.size() - next.size()).to_string()).unwrap();
    broker.log.retain(&mut broker.world.turn(), &mut broker.dir, &broker.config, Offset::MAX);
    assert_eq!(broker.log.log_start_offset(), 0);
}
