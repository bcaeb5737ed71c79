//! Compressed records, whole and damaged, in batches whose CRC is right.
//!
//! Kafka reads them with the code of its consumers. What only we took would stop each of those for good.

use ottla_core::record::{Compression, HEADER_BYTES};

use super::{Both, Side, batch_at, producing};

const OF_OTHERS: &str = include_str!("../../../../fixtures/compressed.txt");

/// One record, compressed.
struct Stream {
    codec: Compression,
    bytes: Vec<u8>,
    what: String,
}

impl Stream {
    fn all() -> Vec<Self> {
        let mut all = Vec::from_iter(OF_OTHERS.lines().filter(|line| !line.starts_with('#')).map(Self::parse));
        let record = all.remove(0).bytes;
        for codec in Compression::ALL.into_iter().skip(1) {
            let halves = record.chunks(record.len() / 2 + 1).flat_map(|half| codec.compress(half));
            all.push(Self { codec, bytes: codec.compress(&record), what: format!("our {}", codec.name()) });
            all.push(Self { codec, bytes: halves.collect(), what: format!("our {}, in two", codec.name()) });
        }
        let plain = batch_at(1_000, &[b"value"]).with(|batch| {
            batch.records[0].key = Some(b"key");
            batch.records[0].headers = vec![("name", Some(b"1")), ("", None)];
        });
        let bytes = plain.bytes()[HEADER_BYTES..].to_vec();
        all.push(Self { codec: Compression::None, bytes, what: "a key and headers".to_owned() });
        all
    }

    fn parse(line: &str) -> Self {
        let [codec, bytes, what] = Vec::from_iter(line.splitn(3, ' '))[..] else { panic!("{line}") };
        Self { codec: Compression::named(codec).unwrap(), bytes: hex::decode(bytes).unwrap(), what: what.to_owned() }
    }

    /// With each bit flipped, cut at each byte, and with bytes behind it.
    fn damaged(&self) -> impl Iterator<Item = Self> {
        let but = |how: String, change: &dyn Fn(&mut Vec<u8>)| {
            let mut bytes = self.bytes.clone();
            change(&mut bytes);
            Self { codec: self.codec, bytes, what: format!("{}: {how}", self.what) }
        };
        let len = self.bytes.len();
        let flip = move |bit: usize| but(format!("bit {bit}"), &|bytes| bytes[bit / 8] ^= 1 << (bit % 8));
        let resize = move |to: usize| but(format!("{to} bytes for {len}"), &|bytes| bytes.resize(to, 0));
        (0..8 * len).map(flip).chain((0..len + 20).filter(move |to| *to != len).map(resize))
    }

    fn is_taken(&self, side: &mut Side, topic: &str) -> bool {
        let mut batch = batch_at(1_000, &[b""]);
        (batch.attributes, batch.records, batch.rest) = (self.codec as i16, Vec::new(), self.bytes.clone());
        let answer = side.ask(12, &producing(topic, 0, batch.bytes())).answer().expect("an answer");
        answer.responses[0].partition_responses[0].error_code == 0
    }
}

#[test]
fn the_same_kinds_of_stream_are_taken() {
    let mut both = Both::connect();
    both.create("streams", 1, &[]);
    for side in [&mut both.kafka, &mut both.ours] {
        let refused = Stream::all().into_iter().filter(|stream| !stream.is_taken(side, "streams"));
        let refused = Vec::from_iter(refused.map(|stream| stream.what));
        assert_eq!(refused, ["lz4 -c -B128 -BD record", "lz4 -c -l record", "our lz4, in two"], "{}", side.name);
    }
}

/// Kafka is not asked about what we refuse: it overlooks some, and believes a length of hundreds of megabytes.
#[test]
fn what_is_taken_of_damaged_streams_kafka_takes_too() {
    let mut both = Both::connect();
    both.create("damaged", 1, &[]);
    for stream in Stream::all() {
        let taken = stream.damaged().filter(|damaged| damaged.is_taken(&mut both.ours, "damaged"));
        let only_here = taken.filter(|damaged| !damaged.is_taken(&mut both.kafka, "damaged"));
        let only_here = Vec::from_iter(only_here.map(|damaged| damaged.what));
        // A listed difference: `ruzstd` looks neither at two reserved bits of a block, nor at where a single stream of literals ends.
        let known = match (stream.codec, &*stream.what) {
            (_, "zstd -c -19 --no-check < record") => 22,
            (_, "our zstd, in two") => 4,
            (Compression::Zstd, _) => 2,
            _ => 0,
        };
        assert_eq!(only_here.len(), known, "{}: {only_here:?}", stream.what);
    }
}
