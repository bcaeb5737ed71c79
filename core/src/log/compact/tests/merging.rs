//! Several segments become one, and the end comes in the middle of it.

use super::*;

/// Its next compaction makes one segment of many, in each of which a producer of its own has its last batch.
fn about_to_merge() -> Broker {
    let mut broker = Broker::new();
    for producer in 0..12 {
        broker.put(&[("a", Some(&format!("{producer:>100}")))], stamp(producer, 0));
    }
    broker.config.segment_bytes = 100_000;
    // Recovery reads no more of what is durable, and has a snapshot for each segment.
    broker.dir.checkpoint();
    assert!(broker.settle());
    broker
}

/// T1, L8: with a time index the merged file is taken to end where the next one begins, so those in it must be gone by then.
#[test]
fn whatever_call_ends_in_a_loss_of_power_no_producer_is_forgotten() {
    let merged = about_to_merge().compact_losing_power(|next, at| {
        let known = Vec::from_iter(next.log.producers().iter().map(|(producer, _)| producer));
        assert_eq!(known, Vec::from_iter(0..12), "{at}");
        next.assert_whole();
    });
    assert_eq!(merged.log.segment_count(), 2);
}
