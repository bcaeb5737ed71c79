//! A producer with little memory and little patience, which is flushed, cancelled and closed, and whose transactions are begun and
//! ended whether the last call was answered or not.
//!
//! Once all that is over it still works, and the logs have what it was told.

mod writer;

use std::{collections::BTreeMap, time::Duration};

use ottla_core::{
    client::{
        Client,
        consumer::{
            ConsumerOptions, NamedPartition, Polled,
            machine::{Asked, ConsumerMachine, ConsumerReply},
        },
    },
    config::ConsumerConfig,
    ids::{Offset, PartitionIndex},
};

use self::writer::Writer;
use crate::{
    caller::Caller,
    cluster::{API_TIMEOUT, Cluster},
    consumers::creation,
};

const TOPIC: &str = "a";

/// Where each value is, however often.
type Found = BTreeMap<u64, Vec<(PartitionIndex, Offset)>>;

pub fn run(mut cluster: Cluster) {
    let operator = Client::new(cluster.client_options());
    Caller::new(&mut cluster, operator).wait_for(&mut cluster, creation(&[TOPIC]), API_TIMEOUT);
    let span = Duration::from_secs(cluster.rng.one_of(&[3, 10, 30]));
    if cluster.rng.one_in(2) {
        cluster.calm_at = cluster.now + span;
    }
    let mut writer = Writer::new(&mut cluster);
    cluster.run(span, &mut [&mut writer]);
    writer.finish(&mut cluster);
    let found = read_committed(&mut cluster);
    writer.assert_kept(&cluster, &found);
}

fn read_committed(cluster: &mut Cluster) -> Found {
    let config = ConsumerConfig::with(&[("auto.offset.reset", "earliest"), ("isolation.level", "read_committed")]);
    let (config, member, within) = (config.unwrap(), String::new(), API_TIMEOUT);
    let options = ConsumerOptions { config, member, api_timeout: within, metadata_age_max: within, seed: 0 };
    let machine = ConsumerMachine::new(cluster.client_options(), options);
    let (mut reader, mut found) = (Caller::new(cluster, machine), Found::new());
    reader.wait_for(cluster, Asked::Assign((0..3).map(|index| NamedPartition::new(TOPIC, index)).collect()), within);
    while let ConsumerReply::Polled(Polled::Records(records)) = reader.wait_for(cluster, Asked::Poll { within }, within)
        && !records.is_empty()
    {
        for read in records {
            let value = str::from_utf8(&read.record.value.unwrap()).unwrap().trim().parse().unwrap();
            found.entry(value).or_default().push((read.partition, read.record.offset));
        }
    }
    found
}
