//! What compaction costs: megabytes a second that it goes through, and for how long at most it keeps requests waiting. A broker alone,
//! driven by hand, its storage in memory.

use std::time::{Duration, Instant};

use ottla_contract::{Driven, frames};
use ottla_core::{
    config::BrokerConfig,
    effect::{Address, Effect, Input, NodeAnswer, NodeCall},
    host::MemoryStorage,
    machine::Machine,
    node::{Node, NodeOptions},
    record::{BatchBuilder, Compression},
    time::{self, Now, Timestamp},
};

use super::table::{Aim, Figure, Table};

const BATCHES: u32 = 8_000;
const RECORDS: u32 = 100;
const KEYS: u32 = 10_000;
/// By the broker's clock: all is written before.
const BACKOFF: &str = "60000";
/// In a tab; natively it should be well below.
const STEP_MILLIS: f64 = 4.0;

/// How long its turns take.
#[derive(Clone)]
struct Timed {
    node: Node,
    longest: Duration,
    sum: Duration,
}

impl Machine for Timed {
    type Call = NodeCall;
    type Answer = NodeAnswer;

    fn handle(&mut self, now: Now, input: Input<NodeCall>, effects: &mut Vec<Effect<NodeAnswer>>) {
        let begun = Instant::now();
        self.node.handle(now, input, effects);
        let took = begun.elapsed();
        (self.longest, self.sum) = (self.longest.max(took), self.sum + took);
    }

    fn next_deadline(&self) -> Option<time::Instant> {
        self.node.next_deadline()
    }
}

pub fn measure(table: &mut Table) {
    for (name, codec) in [("none", Compression::None), ("lz4", Compression::Lz4)] {
        let name = format!("compaction, codec {name}");
        if table.wants(&name) {
            let (bytes, longest, sum) = compact(codec);
            let (megabytes, millis) = (bytes as f64 / 1e6, longest.as_secs_f64() * 1e3);
            table.add(
                &name,
                &[
                    Figure { name: "MB/s", value: megabytes / sum.as_secs_f64(), aim: None },
                    Figure { name: "ms the longest step", value: millis, aim: Some(Aim::AtMost(STEP_MILLIS)) },
                ],
            );
        }
    }
}

/// Bytes that were there, the longest turn, and all of them.
fn compact(codec: Compression) -> (u64, Duration, Duration) {
    let mut config = BrokerConfig::default();
    config.set("log.cleaner.backoff.ms", BACKOFF).expect("a config");
    let options = NodeOptions { config, ..NodeOptions::new(Address { host: "broker".to_owned(), port: 9092 }) };
    let timed = Timed { node: Node::new(options), longest: Duration::ZERO, sum: Duration::ZERO };
    let mut broker = Driven::start(timed, MemoryStorage::default());
    broker.open(1);
    let configs = [("cleanup.policy", "compact"), ("segment.bytes", "1048576")];
    assert_eq!(frames::created(broker.ask(1, &frames::create_topic(1, "t", 1, &configs))), 0);
    let mut bytes = 0;
    for batch in 0..BATCHES {
        let mut builder = BatchBuilder::new(codec);
        for record in 0..RECORDS {
            let key = (batch * RECORDS + record).wrapping_mul(2_654_435_761) % KEYS;
            let value = format!("{key:>100}");
            builder.append(Timestamp(1_700_000_000_000), Some(key.to_string().as_bytes()), Some(value.as_bytes()), &[]);
        }
        let batch = builder.finish(None).to_bytes();
        bytes += batch.len() as u64;
        assert_eq!(frames::produced(broker.ask(1, &frames::produce(2, 1, "t", 0, &batch))).error, 0);
        // It may want to rest from decompressing.
        broker.wait(2);
    }
    (broker.machine.longest, broker.machine.sum) = (Duration::ZERO, Duration::ZERO);
    broker.wait(120_000);
    let left: u64 = broker.storage.used();
    assert!(left < bytes / 2, "{left} of {bytes} bytes are left");
    (bytes, broker.machine.longest, broker.machine.sum)
}
