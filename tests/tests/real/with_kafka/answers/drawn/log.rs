//! One log: idempotent producers that repeat and skip, times in no order, a start that moves, and readers.

use kafka_wire::{
    DeleteRecordsRequest, FetchRequest, ListOffsetsRequest,
    delete_records_request::{DeleteRecordsPartition, DeleteRecordsTopic},
    fetch_request::{FetchPartition, FetchTopic},
    list_offsets_request::{ListOffsetsPartition, ListOffsetsTopic},
};
use ottla_core::record::Batch;

use super::{DRAWS, Talk, compare_talks, seeds};
use crate::with_kafka::answers::{compare, produce::producing, records::batch_at, text, with};

/// Times lie within a second from here. It is ahead, so that no producer expires by them.
const TIME: i64 = 4_000_000_000_000;

/// Its epoch, its first sequence number, and how many records it has.
type Sent = (i16, i32, i32);

#[derive(Default)]
struct Log {
    end: i64,
    /// Of two producers, what was appended.
    sent: [Vec<Sent>; 2],
}

impl Log {
    fn next_of(&self, talk: &mut Talk<'_>, producer: usize) -> Sent {
        let (sent, count) = (&self.sent[producer], talk.rng.one_of(&[1, 2, 4]));
        let (epoch, next) = sent.last().map_or((0, 0), |(epoch, first, count)| (*epoch, first + count));
        match talk.rng.below(12) {
            // Differs: a log's very first batch begins at 0.
            _ if self.end == 0 => (0, 0, count),
            0..3 if !sent.is_empty() => talk.rng.one_of(sent),
            3 => (epoch + 1, talk.rng.one_of(&[0, 0, next]), count),
            _ => (epoch, (next + talk.slip()).max(0), count),
        }
    }

    fn produce(&mut self, talk: &mut Talk<'_>) {
        let producer = talk.rng.one_of(&[0, 0, 1]);
        let sent @ (epoch, sequence, count) = self.next_of(talk, producer);
        let (first, value) = (TIME + 100 * talk.rng.below(8) as i64, vec![b'.'; talk.rng.one_of(&[1, 100, 1_500])]);
        let mut batch = batch_at(first, &vec![&*value; count as usize]).by_producer(producer as i64, epoch, sequence);
        batch
            .records
            .iter_mut()
            .skip(1)
            .for_each(|record| record.timestamp_delta = talk.rng.one_of(&[-100, 0, 100, 200]));
        let times: Vec<_> = batch.records.iter().map(|record| first + record.timestamp_delta - TIME).collect();
        batch.max_timestamp = TIME + times.iter().max().expect("it has records");
        let told = talk
            .ask(12, &producing(talk.topic, talk.seed, batch.bytes()))
            .responses
            .remove(0)
            .partition_responses
            .remove(0);
        talk.hear(format!("Produce of {producer}, {sent:?} at {times:?}"), (told.error_code, told.base_offset));
        if told.base_offset == self.end {
            self.end += i64::from(count);
            self.sent[producer].push(sent);
        }
    }

    /// From -1 to one beyond the end.
    fn any_offset(&self, talk: &mut Talk<'_>) -> i64 {
        talk.rng.below(self.end as u64 + 3) as i64 - 1
    }

    fn delete(&self, talk: &mut Talk<'_>) {
        let offset = self.any_offset(talk);
        let partition =
            with(|one: &mut DeleteRecordsPartition| (one.partition_index, one.offset) = (talk.seed, offset));
        let topic =
            with(|topic: &mut DeleteRecordsTopic| (topic.name, topic.partitions) = (text(talk.topic), vec![partition]));
        let request =
            with(|request: &mut DeleteRecordsRequest| (request.topics, request.timeout_ms) = (vec![topic], 30_000));
        let told = talk.ask(2, &request).topics.remove(0).partitions.remove(0);
        talk.hear(format!("DeleteRecords before {offset}"), (told.error_code, told.low_watermark));
    }

    fn fetch(&self, talk: &mut Talk<'_>) {
        let (offset, bytes) = (self.any_offset(talk), talk.rng.one_of(&[0, 1, 500, 8_000, 1 << 20]));
        let partition = with(|one: &mut FetchPartition| {
            (one.partition, one.fetch_offset, one.partition_max_bytes) = (talk.seed, offset, bytes)
        });
        let topic =
            with(|topic: &mut FetchTopic| (topic.topic, topic.partitions) = (text(talk.topic), vec![partition]));
        let told = talk
            .ask(12, &with(|request: &mut FetchRequest| request.topics = vec![topic]))
            .responses
            .remove(0)
            .partitions
            .remove(0);
        let batches = Batch::split(told.records.unwrap_or_default(), true).map(|batch| batch.expect("a batch"));
        let batches: Vec<_> = batches.map(|batch| (batch.header().base_offset, batch.size())).collect();
        talk.see(("Fetch", offset, bytes, told.error_code, told.log_start_offset, told.high_watermark, batches));
    }

    fn list(&self, talk: &mut Talk<'_>) {
        let time = if talk.rng.one_in(2) {
            talk.rng.one_of(&[-1, -2, -3, -3, -4])
        } else {
            TIME + 50 * talk.rng.below(21) as i64
        };
        let partition = with(|one: &mut ListOffsetsPartition| (one.partition_index, one.timestamp) = (talk.seed, time));
        let topic =
            with(|topic: &mut ListOffsetsTopic| (topic.name, topic.partitions) = (text(talk.topic), vec![partition]));
        let request = with(|request: &mut ListOffsetsRequest| (request.replica_id, request.topics) = (-1, vec![topic]));
        let told = talk.ask(9, &request).topics.remove(0).partitions.remove(0);
        talk.see(("ListOffsets", time, told.error_code, told.offset, told.timestamp, told.leader_epoch));
    }
}

#[test]
fn drawn_logs_go_the_same_way() {
    compare(|both| {
        both.create("logged", seeds(), &[("message.timestamp.after.max.ms", &i64::MAX.to_string())]);
        compare_talks(both, "logged", |talk| {
            let mut log = Log::default();
            for _ in 0..DRAWS {
                if talk.rng.one_in(12) {
                    log.delete(talk)
                } else {
                    log.produce(talk)
                }
                log.fetch(talk);
                log.list(talk);
            }
        });
    });
}
