//! What the log of a transactions' coordinator says.

use std::sync::Arc;

use bytes::Bytes;

use super::{NamedPartition, TransactionalId};
use crate::{
    coordinator::LogRecord,
    decider::Decided,
    ids::*,
    record::internal::transactions::{PartitionsOfTopic, TransactionLogValue, decode_key, encode_key},
    sorted::{SortedMap, SortedSet},
    time::Timestamp,
};

macro_rules! statuses {
    ($($name:ident = $number:literal,)*) => {
        /// Where a transaction stands, under Kafka's name and number (`TransactionState`).
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum Status { $($name = $number,)* }

        impl Status {
            pub fn name(self) -> &'static str {
                match self { $(Self::$name => stringify!($name),)* }
            }

            fn from_number(number: i8) -> Option<Self> {
                match number { $($number => Some(Self::$name),)* _ => None }
            }
        }
    };
}
statuses! { Empty = 0, Ongoing = 1, PrepareCommit = 2, PrepareAbort = 3, CompleteCommit = 4, CompleteAbort = 5, }

/// Those that Kafka knows beside ours: none of them is ever written.
const STATUSES_UNWRITTEN: [&str; 2] = ["Dead", "PrepareEpochFence"];

/// Of the tagged fields that an end may add to a transaction's record: the next producer id, and the client's version.
const END_BYTES: usize = (2 + 8) + (2 + 2);

impl Status {
    pub fn is_prepared(self) -> bool {
        matches!(self, Self::PrepareCommit | Self::PrepareAbort)
    }

    /// How it ended; `None`: it has not.
    pub fn is_committed(self) -> Option<bool> {
        match self {
            Self::PrepareCommit | Self::CompleteCommit => Some(true),
            Self::PrepareAbort | Self::CompleteAbort => Some(false),
            Self::Empty | Self::Ongoing => None,
        }
    }

    pub fn is_known(name: &str) -> bool {
        (0..6).filter_map(Self::from_number).any(|status| status.name() == name) || STATUSES_UNWRITTEN.contains(&name)
    }
}

/// What is known of one transactional id.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Transaction {
    pub producer_id: ProducerId,
    /// That of the record before. Where it is another its epochs were used up, and its producer may not have heard of this one.
    pub previous_producer_id: ProducerId,
    /// The one that the producer goes on with once this transaction is over; -1: the same.
    pub next_producer_id: ProducerId,
    /// -1: nobody was given one yet.
    pub epoch: ProducerEpoch,
    /// The one before it, if its producer asked for the next itself. Not in the record, as in Kafka.
    pub last_epoch: ProducerEpoch,
    pub timeout_ms: i32,
    pub status: Status,
    pub partitions: SortedSet<NamedPartition>,
    /// -1: no transaction was begun since the producer came.
    pub started: Timestamp,
    pub updated: Timestamp,
    /// 2: its producer gets another epoch with every end (KIP-890).
    pub client_version: i16,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TransactionRecord {
    pub id: TransactionalId,
    /// `None` forgets it.
    pub value: Option<Transaction>,
}

/// By transactional id.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Transactions {
    by_id: SortedMap<TransactionalId, Transaction>,
    /// Of all of them together.
    partitions: usize,
}

impl Transactions {
    pub fn get(&self, id: &str) -> Option<&Transaction> {
        self.by_id.get(id)
    }

    pub fn iter(&self) -> impl Iterator<Item = (&TransactionalId, &Transaction)> {
        self.by_id.iter()
    }

    pub fn len(&self) -> usize {
        self.by_id.len()
    }

    /// How many all transactions have together.
    pub fn partitions(&self) -> usize {
        self.partitions
    }

    pub fn is_empty(&self) -> bool {
        self.by_id.is_empty()
    }
}

impl Decided for Transactions {
    type Record = TransactionRecord;
    type After = ();

    fn apply(&mut self, TransactionRecord { id, value }: &TransactionRecord, _: Offset) {
        let before = match value {
            Some(value) => self.by_id.insert(Arc::clone(id), value.clone()),
            None => self.by_id.remove(id),
        };
        self.partitions += value.as_ref().map_or(0, |value| value.partitions.len());
        self.partitions -= before.map_or(0, |before| before.partitions.len());
    }
}

impl LogRecord for TransactionRecord {
    fn encode(&self) -> (Bytes, Option<Bytes>) {
        (encode_key(&self.id), self.value.as_ref().map(|value| written(value).encode()))
    }

    fn read(key: &[u8], value: Option<&[u8]>, _: Option<(ProducerId, ProducerEpoch)>) -> Option<Self> {
        let id = decode_key(key).ok()?;
        let value = match value {
            Some(value) => Some(read(TransactionLogValue::decode(value).ok()?)?),
            None => None,
        };
        Some(Self { id, value })
    }

    /// T8: what is open can be ended.
    fn growth(&self) -> usize {
        self.value.as_ref().filter(|value| value.status == Status::Ongoing).map_or(0, |_| END_BYTES)
    }
}

fn written(value: &Transaction) -> TransactionLogValue {
    let mut partitions: Vec<PartitionsOfTopic> = Vec::new();
    for (topic, index) in value.partitions.iter() {
        match partitions.last_mut().filter(|last| last.topic == *topic) {
            Some(last) => last.partitions.push(*index),
            None => partitions.push(PartitionsOfTopic { topic: Arc::clone(topic), partitions: vec![*index] }),
        }
    }
    TransactionLogValue {
        producer_id: value.producer_id,
        previous_producer_id: value.previous_producer_id,
        next_producer_id: value.next_producer_id,
        producer_epoch: value.epoch,
        timeout_ms: value.timeout_ms,
        status: value.status as i8,
        partitions: (value.status != Status::Empty).then_some(partitions),
        last_update: value.updated.0,
        start: value.started.0,
        client_version: value.client_version,
    }
}

fn read(value: TransactionLogValue) -> Option<Transaction> {
    let partitions = value.partitions.into_iter().flatten();
    let partitions = partitions.flat_map(|PartitionsOfTopic { topic, partitions }| {
        partitions.into_iter().map(move |index| (Arc::clone(&topic), index))
    });
    Some(Transaction {
        producer_id: value.producer_id,
        previous_producer_id: value.previous_producer_id,
        next_producer_id: value.next_producer_id,
        epoch: value.producer_epoch,
        last_epoch: -1,
        timeout_ms: value.timeout_ms,
        status: Status::from_number(value.status)?,
        partitions: partitions.collect(),
        started: Timestamp(value.start),
        updated: Timestamp(value.last_update),
        client_version: value.client_version,
    })
}
