//! What is seen of our log, in the words of `Keep.java`.

use kafka_wire::{
    FetchRequest, ListOffsetsRequest,
    fetch_request::{FetchPartition, FetchTopic},
    fetch_response::AbortedTransaction,
    list_offsets_request::{ListOffsetsPartition, ListOffsetsTopic},
};
use ottla_core::record::Batch;

use super::history::{History, TOPIC};
use crate::with_kafka::answers::{text, with};

const BYTES_MAX: i32 = 1 << 20;
const EARLIEST: i64 = -2;
const LARGEST: i64 = -3;

pub struct Look {
    /// What was done since the one before.
    pub after: String,
    pub what: String,
    pub seen: String,
}

impl History {
    fn note(&mut self, what: &str, seen: String) {
        self.script += &format!("{what}\n");
        self.looks.push(Look { after: std::mem::take(&mut self.done), what: what.to_owned(), seen });
    }

    pub fn fetch(&mut self, offset: i64, only_committed: bool) -> (Vec<Batch>, Vec<AbortedTransaction>) {
        let partitions =
            vec![with(|one: &mut FetchPartition| (one.fetch_offset, one.partition_max_bytes) = (offset, BYTES_MAX))];
        let topics = vec![with(|one: &mut FetchTopic| (one.topic, one.partitions) = (text(TOPIC), partitions))];
        let request = with(|request: &mut FetchRequest| {
            (request.topics, request.isolation_level) = (topics, only_committed.into())
        });
        let told = self.ours.ask(12, &request).responses.remove(0).partitions.remove(0);
        assert_eq!(told.error_code, 0);
        let batches = Batch::split(told.records.unwrap_or_default(), false).map(|batch| batch.expect("a batch"));
        (batches.collect(), told.aborted_transactions.unwrap_or_default())
    }

    /// An offset, and its time.
    fn list(&mut self, time: i64) -> (i64, i64) {
        let partitions = vec![with(|one: &mut ListOffsetsPartition| one.timestamp = time)];
        let topics = vec![with(|one: &mut ListOffsetsTopic| (one.name, one.partitions) = (text(TOPIC), partitions))];
        let request = with(|request: &mut ListOffsetsRequest| (request.replica_id, request.topics) = (-1, topics));
        let told = self.ours.ask(9, &request).topics.remove(0).partitions.remove(0);
        (told.offset, told.timestamp)
    }

    pub fn start(&mut self) -> i64 {
        self.list(EARLIEST).0
    }

    /// As a reader of what is committed finds them, and behind that as any other.
    pub fn see_records(&mut self) {
        let start = self.start();
        let (mut next, mut seen) = (start, Vec::new());
        for only_committed in [true, false] {
            while let Some((batches, mut aborted)) =
                Some(self.fetch(next, only_committed)).filter(|told| !told.0.is_empty())
            {
                for batch in batches {
                    let header = batch.header();
                    let is_its = |one: &AbortedTransaction| {
                        one.producer_id == header.producer_id && one.first_offset <= header.last_offset()
                    };
                    aborted.retain(|one| !(header.is_control() && is_its(one)));
                    let mark = if header.is_control() {
                        "*"
                    } else if aborted.iter().any(is_its) {
                        "x"
                    } else {
                        ""
                    };
                    let offsets =
                        batch.records(BYTES_MAX as usize).expect("records").map(|one| one.expect("a record").offset);
                    seen.extend(offsets.filter(|offset| *offset >= start).map(|offset| format!("{offset}{mark}")));
                    next = header.last_offset() + 1;
                }
            }
        }
        self.note("records", format!("{start} {next} {}", seen.join(" ")));
    }

    pub fn find(&mut self, is_compacted: bool) {
        let time = if self.rng.one_in(4) { LARGEST } else { self.now() + 3_000 - 500 * self.rng.below(40) as i64 };
        let (offset, found) = self.list(time);
        // Differs (`compact.rs`): of a marker Kafka may have only the batch.
        if is_compacted && offset >= 0 && self.fetch(offset, false).0[0].header().is_control() {
            return;
        }
        self.note(&format!("find {time}"), format!("{offset} {found}"));
    }

    pub fn see_files(&mut self, indexes: &[&str]) {
        let files = self.ours.broker.files();
        let segments = files.iter().filter_map(|(name, log)| {
            let base: i64 = name.strip_circumfix(&format!("{TOPIC}-0/"), ".log")?.parse().ok()?;
            let index = |kind: &&str| files.get(&*name.replace(".log", kind)).map_or_default(hex::encode);
            Some(format!("{base}:{}:{}", log.len(), indexes.iter().map(index).collect::<Vec<_>>().join(":")))
        });
        self.note(&format!("files {}", indexes.join(" ")), segments.collect::<Vec<_>>().join(" "));
    }
}
