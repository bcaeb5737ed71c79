//! Records a second, and CPU-seconds a gigabyte of values, of our producer and consumer and of kcat's.

use std::{io::Write, net::SocketAddr, time::Duration};

use ottla_core::{
    client::{Question, question::Content},
    rng::Rng,
};
use tempfile::NamedTempFile;

use super::{
    super::table::{Figure, Table, median},
    brokers::Broker,
    kcat, ours,
};

/// After a first one, in which a JVM is slow.
const ROUNDS: usize = 3;
/// Bytes of values per round.
const VOLUME: usize = 100_000_000;
/// Records that an application sends at once.
pub const AT_ONCE: usize = 5_000;

/// What is sent and read.
#[derive(Clone, Copy)]
pub struct Load {
    pub count: usize,
    /// Bytes of each value.
    pub record: usize,
    /// `batch.size`.
    pub batch: usize,
}

/// Bytes of a record and of a batch: once as the Java client and ours have it by default, and once as librdkafka has.
const CASES: [(usize, usize, &str); 2] = [(100, 16_384, "16 KiB"), (1024, 1_000_000, "1 MB")];

pub struct Measured {
    records_per_second: f64,
    cpu_per_gb: f64,
}

impl Measured {
    pub fn new(load: Load, took: Duration, cpu: Duration) -> Self {
        let gigabytes = (load.count * load.record) as f64 / 1e9;
        Self { records_per_second: load.count as f64 / took.as_secs_f64(), cpu_per_gb: cpu.as_secs_f64() / gigabytes }
    }

    fn medians<'a>(rounds: impl Iterator<Item = &'a Self> + Clone) -> Self {
        Self {
            records_per_second: median(rounds.clone().map(|round| round.records_per_second).collect()),
            cpu_per_gb: median(rounds.map(|round| round.cpu_per_gb).collect()),
        }
    }

    fn figures(&self) -> Vec<Figure> {
        vec![
            Figure { name: "records/s", value: self.records_per_second, aim: None },
            Figure { name: "CPU-s/GB", value: self.cpu_per_gb, aim: None },
        ]
    }
}

/// A producer's and a consumer's.
type Pair = [Measured; 2];
/// Ours, and kcat's where it is there.
type Round = (Pair, Result<Pair, String>);

pub fn measure(table: &mut Table, brokers: &[Broker]) {
    for (record, batch, size) in CASES {
        for broker in brokers {
            let name = |whose, what| format!("{} {whose} {what} {record} B × {size}", broker.name);
            let names = ["producer", "consumer"].map(|what| ["kcat", "our"].map(|whose| name(whose, what)));
            if !names.iter().flatten().any(|name| table.wants(name)) {
                continue;
            }
            match broker.address() {
                Ok(address) => {
                    let rounds = rounds(address, Load { count: VOLUME / record, record, batch });
                    (0..).zip(&names).for_each(|(which, names)| add(table, names, which, &rounds));
                }
                Err(why) => names.iter().flatten().for_each(|name| super::leave_out(name, &why)),
            }
        }
    }
}

/// A row of kcat's, and one of ours that is compared with it.
fn add(table: &mut Table, [theirs, ours]: &[String; 2], which: usize, rounds: &[Round]) {
    let our_medians = Measured::medians(rounds.iter().map(|(pair, _)| &pair[which]));
    let mut figures = our_medians.figures();
    match rounds.iter().find_map(|(_, pair)| pair.as_ref().err()) {
        None => {
            let medians = Measured::medians(rounds.iter().flat_map(|(_, pair)| pair).map(|pair| &pair[which]));
            table.add(theirs, &medians.figures());
            let (rate, cpu) = (medians.records_per_second, medians.cpu_per_gb);
            let times = |name, value| Figure { name, value, aim: None };
            figures.push(times("times kcat's rate", our_medians.records_per_second / rate));
            figures.push(times("times kcat's CPU", our_medians.cpu_per_gb / cpu));
        }
        Some(why) => super::leave_out(theirs, why),
    }
    table.add(ours, &figures);
}

fn rounds(broker: SocketAddr, load: Load) -> Vec<Round> {
    let lines = lines(load);
    (0..=ROUNDS).map(|_| round(broker, load, &lines)).skip(1).collect()
}

/// Both consumers read what our producer sent.
fn round(broker: SocketAddr, load: Load, lines: &NamedTempFile) -> Round {
    let mut asker = ours::producer(broker, &[("batch.size", &load.batch.to_string())]);
    for topic in ["ours", "theirs"] {
        asker.create_with(topic, 1, &[]);
        // Once it has a record, it serves.
        let call = ours::send(&mut asker, topic, &Content::Null, 1);
        ours::expect_kept(&mut asker, call);
    }
    let ours = [ours::produce(&mut asker, "ours", load), ours::consume(broker, "ours", load)];
    let produced = kcat::produce(broker, "theirs", lines.path(), load);
    let theirs = produced.and_then(|produced| Ok([produced, kcat::consume(broker, "ours", load)?]));
    let topics = vec!["ours".to_owned(), "theirs".to_owned()];
    asker.ask(Question::DeleteTopics { topics }).expect("they are deleted");
    (ours, theirs)
}

/// Values without a pattern, a line each.
fn lines(load: Load) -> NamedTempFile {
    let mut rng = Rng::new(1);
    let mut line = || {
        let letters = (0..load.record).map(|_| b'a' + rng.below(26) as u8);
        letters.chain(*b"\n").collect::<Vec<u8>>()
    };
    let some: Vec<Vec<u8>> = (0..AT_ONCE).map(|_| line()).collect();
    let mut file = NamedTempFile::new_in(env!("CARGO_TARGET_TMPDIR")).expect("a file to write");
    for sent in (0..load.count).step_by(AT_ONCE) {
        file.write_all(&some[..AT_ONCE.min(load.count - sent)].concat()).expect("it is written");
    }
    file
}
