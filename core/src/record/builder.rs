//! Makes a batch out of records: a client's producer, and a broker whose topic asks for another codec.

use super::{
    Batch, BatchError, BatchHeader, Compression, HEADER_BYTES, Header, Record, header::LENGTH_PREFIX_BYTES, varint,
};
use crate::{ids::*, time::Timestamp};

/// Of a record over its fields: its length, its attributes, its timestamp's and its offset's deltas
/// (`DefaultRecord.MAX_RECORD_OVERHEAD`).
const RECORD_OVERHEAD_BYTES_MAX: usize = 21;

/// Who sends the batch, if the producer is idempotent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ProducerStamp {
    pub producer_id: ProducerId,
    pub producer_epoch: ProducerEpoch,
    pub base_sequence: Sequence,
    pub is_transactional: bool,
}

#[derive(Clone, Debug)]
pub struct BatchBuilder {
    compression: Compression,
    records: Vec<u8>,
    record_count: i32,
    base_timestamp: Timestamp,
    max_timestamp: Timestamp,
}

impl BatchBuilder {
    pub fn new(compression: Compression) -> Self {
        Self {
            compression,
            records: Vec::new(),
            record_count: 0,
            base_timestamp: Timestamp::NONE,
            max_timestamp: Timestamp::NONE,
        }
    }

    /// Adds a record; its offset delta is the number of records before it.
    pub fn append(&mut self, timestamp: Timestamp, key: Option<&[u8]>, value: Option<&[u8]>, headers: &[Header]) {
        if self.record_count == 0 {
            self.base_timestamp = timestamp;
        }
        self.append_at(i64::from(self.record_count), timestamp, (key, value, headers));
    }

    fn append_at(
        &mut self,
        offset_delta: i64,
        timestamp: Timestamp,
        (key, value, headers): (Option<&[u8]>, Option<&[u8]>, &[Header]),
    ) {
        self.max_timestamp = self.max_timestamp.max(timestamp);
        let timestamp_delta = timestamp.0.wrapping_sub(self.base_timestamp.0);
        let len = record_size(timestamp_delta, offset_delta, key, value, headers);
        let records = &mut self.records;
        records.reserve(len + 5);
        varint::put(records, len as i64);
        records.push(0);
        varint::put(records, timestamp_delta);
        varint::put(records, offset_delta);
        put_nullable(records, key);
        put_nullable(records, value);
        varint::put(records, headers.len() as i64);
        for header in headers {
            put_nullable(records, Some(&header.key));
            put_nullable(records, header.value.as_deref());
        }
        self.record_count += 1;
    }

    pub fn record_count(&self) -> i32 {
        self.record_count
    }

    /// Size of the batch if it were finished now, before compression.
    pub fn size(&self) -> usize {
        HEADER_BYTES + self.records.len()
    }

    /// Bytes that `append` would add.
    pub fn size_of_next(
        &self,
        timestamp: Timestamp,
        key: Option<&[u8]>,
        value: Option<&[u8]>,
        headers: &[Header],
    ) -> usize {
        let timestamp_delta = if self.record_count == 0 { 0 } else { timestamp.0.wrapping_sub(self.base_timestamp.0) };
        let len = record_size(timestamp_delta, i64::from(self.record_count), key, value, headers);
        varint::size(len as i64) + len
    }

    /// Bytes of a batch of one record, at most (`AbstractRecords.estimateSizeInBytesUpperBound`).
    pub fn size_max(key: Option<&[u8]>, value: Option<&[u8]>, headers: &[Header]) -> usize {
        HEADER_BYTES + RECORD_OVERHEAD_BYTES_MAX + fields_size(key, value, headers)
    }

    /// As `finish`, of control records.
    pub fn finish_control(self, producer: Option<ProducerStamp>) -> Batch {
        let mut batch = self.finish(producer);
        batch.set_control();
        batch
    }

    /// What is left of a batch when only `records` stay: their offsets, its last offset and whoever sent it are what they
    /// were. `horizon`: until then its tombstones stay, or the marker that it is (KIP-534).
    pub(super) fn remaining(
        of: &BatchHeader,
        records: &[Record],
        horizon: Option<Timestamp>,
    ) -> Result<Batch, BatchError> {
        let compression = if records.is_empty() { Compression::None } else { of.compression()? };
        let mut builder = Self::new(compression);
        builder.base_timestamp = horizon.or(records.first().map(|record| record.timestamp)).unwrap_or(Timestamp::NONE);
        for Record { offset, timestamp, key, value, headers } in records {
            builder.append_at(offset - of.base_offset, *timestamp, (key.as_deref(), value.as_deref(), headers));
        }
        let (base_timestamp, max_timestamp, record_count) =
            (builder.base_timestamp, builder.max_timestamp, builder.record_count);
        let body = builder.take_body(usize::MAX);
        let header = BatchHeader {
            length: length_of(&body),
            attributes: of.attributes_for(compression, horizon.is_some()),
            base_timestamp,
            max_timestamp,
            record_count,
            ..*of
        };
        let mut batch = Batch::from_parts(header, body.into());
        batch.seal();
        Ok(batch)
    }

    fn take_body(&mut self, enough: usize) -> Vec<u8> {
        match self.compression {
            Compression::None => std::mem::take(&mut self.records),
            codec => codec.compress_until(&self.records, enough),
        }
    }

    /// The batch at offset 0, leader epoch -1, CRC set.
    pub fn finish(mut self, producer: Option<ProducerStamp>) -> Batch {
        let body = self.take_body(usize::MAX);
        self.around(body, producer)
    }

    /// The same, unless it would be more than `bytes_max`.
    pub fn finish_within(mut self, producer: Option<ProducerStamp>, bytes_max: usize) -> Option<Batch> {
        let room = bytes_max.checked_sub(HEADER_BYTES)?;
        let body = self.take_body(room);
        (body.len() <= room).then(|| self.around(body, producer))
    }

    fn around(self, body: Vec<u8>, producer: Option<ProducerStamp>) -> Batch {
        let Self { compression, record_count, base_timestamp, max_timestamp, .. } = self;
        let header = BatchHeader {
            base_offset: 0,
            length: length_of(&body),
            partition_leader_epoch: -1,
            magic: 2,
            crc: 0,
            attributes: BatchHeader::attributes_of(
                compression,
                producer.is_some_and(|producer| producer.is_transactional),
            ),
            last_offset_delta: record_count - 1,
            base_timestamp,
            max_timestamp,
            producer_id: producer.map_or(-1, |producer| producer.producer_id),
            producer_epoch: producer.map_or(-1, |producer| producer.producer_epoch),
            base_sequence: producer.map_or(-1, |producer| producer.base_sequence),
            record_count,
        };
        let mut batch = Batch::from_parts(header, body.into());
        batch.seal();
        batch
    }
}

fn length_of(body: &[u8]) -> i32 {
    (HEADER_BYTES - LENGTH_PREFIX_BYTES + body.len()) as i32
}

fn put_nullable(bytes: &mut Vec<u8>, field: Option<&[u8]>) {
    match field {
        None => varint::put(bytes, -1),
        Some(field) => {
            varint::put(bytes, field.len() as i64);
            bytes.extend_from_slice(field);
        }
    }
}

fn nullable_size(field: Option<&[u8]>) -> usize {
    field.map_or(1, |field| varint::size(field.len() as i64) + field.len())
}

/// Bytes after the record's own length.
fn record_size(
    timestamp_delta: i64,
    offset_delta: i64,
    key: Option<&[u8]>,
    value: Option<&[u8]>,
    headers: &[Header],
) -> usize {
    1 + varint::size(timestamp_delta) + varint::size(offset_delta) + fields_size(key, value, headers)
}

fn fields_size(key: Option<&[u8]>, value: Option<&[u8]>, headers: &[Header]) -> usize {
    let headers_size: usize =
        headers.iter().map(|header| nullable_size(Some(&header.key)) + nullable_size(header.value.as_deref())).sum();
    nullable_size(key) + nullable_size(value) + varint::size(headers.len() as i64) + headers_size
}
