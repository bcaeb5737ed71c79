//! When retention is applied, beside every `log.retention.check.interval.ms`.

use std::{sync::Arc, time::Duration};

use super::broker::{Broker, config};
use crate::{
    config::{BrokerConfig, TopicConfig, value::Limit},
    ids::TopicPartition,
    log::tests::world::batch,
    time::Timestamp,
};

fn with_an_old_record() -> (Broker, TopicPartition) {
    let mut broker = Broker::new(1);
    broker.create("t", 1, true, 1_000_000);
    let id = TopicPartition { topic: broker.model.topics[0].id, partition: 0 };
    broker.append(id, batch(1, 10, Timestamp(1_000))).unwrap();
    assert!(broker.settle());
    (broker, id)
}

/// Tests of applications replay records of long ago, and change a config meanwhile.
#[test]
fn at_once_for_another_retention_and_not_for_any_other_config() {
    let (mut broker, id) = with_an_old_record();
    let mut start_after = |config| {
        broker.turn(|turn, partitions, dir| {
            let partition = partitions.get_mut(id).unwrap();
            partition.reconfigure(turn, dir, Arc::new(config));
            partition.log().log_start_offset()
        })
    };
    assert_eq!(start_after(config(true, 2_000_000)), 0);
    assert_eq!(start_after(TopicConfig { retention: Limit(Some(60_000)), ..config(true, 2_000_000) }), 1);
}

#[test]
fn half_a_minute_after_a_start() {
    let (mut broker, _) = with_an_old_record();
    let shortened = broker.turn(|turn, partitions, dir| {
        [0, 29, 1].map(|seconds| {
            turn.now.monotonic = turn.now.monotonic + Duration::from_secs(seconds);
            partitions.on_tick(turn, dir, &BrokerConfig::default()).len()
        })
    });
    assert_eq!(shortened, [0, 0, 1]);
}
