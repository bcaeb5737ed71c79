//! Our producer beside Apache Kafka's own: the same defaults and exceptions, and of the same records the same partitions and
//! batches.
//!
//! Theirs is asked through its accumulator (`producer/Accumulate.java`), ours over TCP with a broker of ours behind it.

use std::{collections::BTreeMap, fmt::Write};

use ottla_core::{
    client::{
        ClientError, ClientOptions, Question, Reply,
        question::{Content, FetchFrom, NewRecords, ProducerRecord},
    },
    config::{ConsumerConfig, ProducerConfig},
    effect::Address,
    error::ErrorCode,
    ids::PartitionIndex,
    record::{Batch, Compression, Header},
    rng::Rng,
    time::Timestamp,
};
use ottla_tests::{
    asker::Asker,
    host::{Host, Options},
};

use crate::tools::{java, run};

const NOON: i64 = 1_700_000_000_000;
const RECORDS_BYTES_MAX: usize = 1 << 24;

/// Records that are sent at once.
struct Case {
    topic: &'static str,
    partitions: i32,
    batch_size: u32,
    codec: Compression,
    records: Vec<ProducerRecord>,
}

/// What a producer made of them.
#[derive(Debug, Default)]
struct Made {
    partitions: Vec<PartitionIndex>,
    /// Records before which it chose another partition for those without a key.
    switches: Vec<usize>,
    batches: Vec<(PartitionIndex, Batch)>,
}

fn record(rng: &mut Rng, topic: &str, key: Option<u64>) -> ProducerRecord {
    let mut bytes = |below: u64| Content::Bytes((0..rng.below(below)).map(|_| (rng.next_u64() % 7) as u8).collect());
    let (key, value) = (key.map_or(Content::Null, &mut bytes), bytes(600));
    let value = if rng.below(20) == 0 { Content::Null } else { value };
    let header = |index| Header {
        key: format!("header {index}").into(),
        value: (index % 2 == 0).then(|| vec![index as u8; index].into()),
    };
    let headers = (0..rng.below(4) as usize).map(header).collect();
    let timestamp = Some(Timestamp(NOON + rng.below(100_000) as i64));
    ProducerRecord { topic: topic.to_owned(), partition: None, key, value, headers, timestamp }
}

fn cases() -> Vec<Case> {
    let mut rng = Rng::new(1);
    let mut case = |topic, partitions, codec, (count, key): (usize, Option<u64>)| {
        let records = (0..count).map(|_| record(&mut rng, topic, key)).collect();
        Case { topic, partitions, batch_size: 16_384, codec, records }
    };
    vec![
        case("keyed", 7, Compression::None, (10_000, Some(40))),
        case("gzip", 2, Compression::Gzip, (500, Some(40))),
        case("snappy", 2, Compression::Snappy, (500, Some(40))),
        case("lz4", 2, Compression::Lz4, (500, Some(40))),
        case("zstd", 2, Compression::Zstd, (500, Some(40))),
        case("keyless", 600, Compression::None, (3_000, None)),
    ]
}

/// As the Java program reads it.
fn lines(case: &Case) -> String {
    let Case { topic, partitions, batch_size, codec, records } = case;
    let word = |bytes: Option<&[u8]>| match bytes {
        None => "-".to_owned(),
        Some(bytes) => format!("={}", hex::encode(bytes)),
    };
    let mut lines = format!("topic {topic} {partitions} {batch_size} {}\n", codec.name());
    for record in records {
        let [key, value] = [&record.key, &record.value].map(|content| content.clone().serialize());
        let timestamp = record.timestamp.unwrap_or_default();
        write!(lines, "{timestamp} {} {}", word(key.as_deref()), word(value.as_deref())).unwrap();
        for header in &record.headers {
            write!(lines, " {} {}", word(Some(&header.key)), word(header.value.as_deref())).unwrap();
        }
        lines.push('\n');
    }
    lines
}

/// What Apache Kafka's producer makes of each case, and the pairs that it tells: its defaults, and exceptions by their number.
fn theirs(cases: &[Case]) -> (Vec<Made>, BTreeMap<String, String>) {
    let said = run(&mut java("producer/Accumulate.java"), cases.iter().map(lines).collect::<String>().as_bytes());
    let said = String::from_utf8(said.expect_success()).unwrap();
    let (mut all, mut told, mut switched) = (Vec::new(), BTreeMap::new(), 0);
    for line in said.lines() {
        let (what, rest) = line.split_once(' ').unwrap();
        if matches!(what, "default" | "error") {
            let (name, value) = rest.split_once('=').unwrap();
            told.insert(name.to_owned(), value.to_owned());
            continue;
        }
        if what == "topic" {
            all.push(Made::default());
            switched = 1;
            continue;
        }
        let made: &mut Made = all.last_mut().unwrap();
        let (partition, rest) = rest.split_once(' ').unwrap();
        let partition = partition.parse().unwrap();
        match what {
            "record" => {
                let switches: u32 = rest.parse().unwrap();
                if switches > switched {
                    made.switches.push(made.partitions.len());
                    switched = switches;
                }
                made.partitions.push(partition);
            }
            _ => {
                let digits = rest.as_bytes().chunks(2).map(|pair| std::str::from_utf8(pair).unwrap());
                let bytes: Vec<u8> = digits.map(|pair| u8::from_str_radix(pair, 16).unwrap()).collect();
                made.batches.push((partition, Batch::parse(bytes.into()).unwrap()));
            }
        }
    }
    (all, told)
}

/// What ours makes of the case, by what its broker keeps.
fn ours(host: &Host, case: &Case) -> Made {
    let broker = host.address();
    let options = ClientOptions::new(vec![Address { host: broker.ip().to_string(), port: broker.port() }]);
    let batch_size = case.batch_size.to_string();
    let configs = [
        ("linger.ms", "60000"),
        ("buffer.memory", "268435456"),
        ("enable.idempotence", "false"),
        ("compression.type", case.codec.name()),
        ("batch.size", &batch_size),
    ];
    let producer = ProducerConfig::with(&configs, options.request_timeout).unwrap();
    let mut asker = Asker::with_options(ClientOptions { producer, ..options });
    // The records are years old.
    asker.create_with(case.topic, case.partitions, &[("flush.messages", "1"), ("retention.ms", "-1")]);
    let call = asker.start(Question::Produce(NewRecords { records: case.records.clone(), ..NewRecords::default() }));
    assert_eq!(asker.ask(Question::Flush), Ok(Reply::Flush));
    let Ok(Reply::Produce(kept)) = asker.wait(call) else { panic!("{}", case.topic) };
    let partitions: Vec<PartitionIndex> = kept.into_iter().map(|kept| kept.unwrap().partition).collect();
    let switches = (1..partitions.len()).filter(|index| partitions[*index] != partitions[index - 1]).collect();
    let mut batches = Vec::new();
    for partition in 0..case.partitions.min(10) {
        let mut next = 0;
        loop {
            let fetched = asker.fetch(FetchFrom::new(case.topic, partition, next)).unwrap();
            for mut batch in fetched.batches {
                next = batch.header().last_offset() + 1;
                batch.place(0, -1);
                batches.push((partition, batch));
            }
            if next >= fetched.high_watermark {
                break;
            }
        }
    }
    Made { partitions, switches, batches }
}

#[test]
fn our_producer_makes_of_records_what_theirs_does() {
    // Retention has its turn on any machine, not only on one that is slow.
    let configs = vec![("log.retention.check.interval.ms".to_owned(), "50".to_owned())];
    let host = Host::start(Options { configs, ..Options::default() }).unwrap();
    let cases = cases();
    let (theirs, told) = theirs(&cases);
    for (case, theirs) in cases.iter().zip(theirs) {
        let ours = ours(&host, case);
        if case.topic == "keyless" {
            assert!(theirs.switches.len() > 20, "{:?}", theirs.switches);
            assert_eq!(ours.switches, theirs.switches);
            continue;
        }
        assert_eq!(ours.partitions, theirs.partitions, "{}", case.topic);
        assert_eq!(ours.batches.len(), theirs.batches.len(), "{}", case.topic);
        for ((partition, ours), (of, theirs)) in ours.batches.iter().zip(&theirs.batches) {
            assert_eq!(partition, of, "{}", case.topic);
            if case.codec == Compression::None {
                assert_eq!(ours.to_bytes(), theirs.to_bytes());
            }
            let [ours, theirs] = [ours, theirs].map(|batch| {
                assert_eq!(batch.header().compression(), Ok(case.codec));
                batch.records(RECORDS_BYTES_MAX).unwrap().map(Result::unwrap).collect::<Vec<_>>()
            });
            assert_eq!(ours, theirs, "{}", case.topic);
        }
    }
    for row in ProducerConfig::ROWS {
        // No class is none.
        assert_eq!(row.default, told[row.name].replace("null", ""), "{}", row.name);
    }
    for row in ConsumerConfig::ROWS {
        let theirs = told[&format!("consumer:{}", row.name)].replace("null", "");
        // A list of classes.
        let theirs = theirs.trim_matches(['[', ']']).replace("class ", "").replace(", ", ",");
        assert_eq!(row.default, theirs, "{}", row.name);
    }
    for error in ErrorCode::ALL {
        assert_eq!(ClientError::from(*error).exception(), told[&error.code().to_string()], "{error}");
    }
}
