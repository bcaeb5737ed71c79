//! A topic that keeps of each key the last record, while it is written and brokers are killed: what is read in the end are the last
//! values (S4), and `kafka-dump-log` reads what is left of the segments.

use std::{
    collections::BTreeMap,
    net::SocketAddr,
    process::{Command, Stdio},
    sync::atomic::{AtomicBool, Ordering},
    thread::scope,
    time::Duration,
};

use ottla_contract::frames::{self, FetchFrom};
use ottla_core::{
    record::{Batch, BatchBuilder, Compression},
    time::Timestamp,
};
use ottla_tests::{client::RawClient, insist::insist, program::Program};

use super::{
    Tool,
    kills::{kill_and_start, partitions, wait_until_whole},
};
use crate::{HOST, is_full, with_kafka::dump::Dump};

const TOPIC: &str = "compacted";
const BATCH: u64 = 100;
const CONFIGS: [&str; 4] =
    ["cleanup.policy=compact", "segment.bytes=1048576", "min.cleanable.dirty.ratio=0.3", "min.insync.replicas=2"];

/// Records and keys.
fn sizes() -> (u64, u64) {
    if is_full() { (1_000_000, 10_000) } else { (100_000, 1_000) }
}

/// Keys come in an order that is not that of their numbers.
fn key(record: u64, keys: u64) -> String {
    format!("key-{}", record * 7_919 % keys)
}

/// Sends until it is kept; whoever leads then. A batch that is there twice changes nothing.
fn send(addresses: &[SocketAddr], client: &mut Option<RawClient>, batch: &Batch) {
    let request = frames::produce(2, -1, TOPIC, 0, &batch.to_bytes());
    insist("a batch is taken", || {
        match client.as_mut().map(|client| client.ask(&request).map(|answer| frames::produced(answer).error)) {
            Some(Ok(0)) => Ok(()),
            refused => {
                *client = leader(addresses);
                Err(refused)
            }
        }
    });
}

fn leader(addresses: &[SocketAddr]) -> Option<RawClient> {
    let id = addresses.iter().find_map(|address| Some(partitions(*address, TOPIC).ok()?.get(&0)?.0))?;
    RawClient::connect(*addresses.get(usize::try_from(id).ok()?.checked_sub(1)?)?).ok()
}

/// How many records there are, and the last value of each key.
fn read(addresses: &[SocketAddr]) -> (u64, BTreeMap<String, u64>) {
    let mut client = leader(addresses).expect("one leads");
    let (mut count, mut latest, mut offset) = (0, BTreeMap::new(), 0);
    loop {
        let from = FetchFrom { topic: TOPIC, partition: 0, offset, wait: 0, bytes_min: 1, bytes_max: 1 << 20 };
        let fetched = frames::fetched(client.ask(&frames::fetch(3, from)).expect("an answer"));
        assert_eq!(fetched.error, 0, "at {offset}");
        if fetched.records.is_empty() {
            return (count, latest);
        }
        for batch in Batch::split(fetched.records, true) {
            let batch = batch.expect("a batch");
            assert!(batch.crc_is_right());
            for record in batch.records(1 << 20).expect("records") {
                let record = record.expect("a record");
                let text =
                    |bytes: Option<bytes::Bytes>| String::from_utf8(bytes.expect("it has one").to_vec()).unwrap();
                latest.insert(text(record.key), text(record.value).trim().parse().unwrap());
                count += 1;
            }
            offset = batch.header().last_offset() + 1;
        }
    }
}

#[test]
fn the_last_value_of_each_key_outlives_every_kill() {
    let (records, keys) = sizes();
    let dir = tempfile::tempdir().unwrap();
    let mut command = Command::new(HOST);
    command.args(["--brokers", "3", "--processes", "--port", "0", "--config", "log.cleaner.backoff.ms=200", "--data"]);
    let mut host = Program::spawn_commanded(command.arg(dir.path()).stdin(Stdio::piped()));
    let addresses = host.addresses().to_vec();
    let configs = CONFIGS.iter().flat_map(|config| ["--config", config]);
    let arguments = ["--create", "--topic", TOPIC, "--partitions", "1", "--replication-factor", "3"];
    Tool::Topics.said(addresses[0], &arguments.into_iter().chain(configs).collect::<Vec<_>>());
    wait_until_whole(&addresses, TOPIC);

    let is_written = AtomicBool::new(false);
    let mut kills = 0;
    scope(|scope| {
        scope.spawn(|| {
            let mut client = None;
            for first in (0..records).step_by(BATCH as usize) {
                let mut builder = BatchBuilder::new(Compression::None);
                for record in first..first + BATCH {
                    let value = format!("{record:>50}");
                    builder.append(Timestamp(1), Some(key(record, keys).as_bytes()), Some(value.as_bytes()), &[]);
                }
                send(&addresses, &mut client, &builder.finish(None));
            }
            is_written.store(true, Ordering::SeqCst);
        });
        while !is_written.load(Ordering::SeqCst) || kills < 3 {
            kill_and_start(&mut host, 1 + kills % 3, Duration::ZERO);
            wait_until_whole(&addresses, TOPIC);
            kills += 1;
        }
    });
    let written: BTreeMap<String, u64> = (0..records).map(|record| (key(record, keys), record)).collect();
    let left = insist("less than a third is left", || {
        let (count, latest) = read(&addresses);
        assert!(latest == written, "{} keys are there, {} were written", latest.len(), written.len());
        if count < records / 3 { Ok(count) } else { Err(count) }
    });
    println!("{kills} kills; of {records} records over {keys} keys {left} are left");
    host.stop();
    let broker = std::fs::read_dir(dir.path()).unwrap().map(|entry| entry.unwrap().path()).find(|path| path.is_dir());
    let dump = Dump::of(&broker.expect("a broker's folder"), TOPIC);
    assert!(dump.says("isvalid: true") && !dump.says("isvalid: false") && !dump.says("invalid bytes"));
}
