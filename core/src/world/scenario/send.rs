//! A Produce as no good client would send it: whose it is, and where in its producer's sequence, is the script's.
//!
//! ```text
//! send orders 0 producer=7 epoch=0 sequence=2147483645 records=3 acks=all
//! send orders 0 producer=7 sequence=0 key=k                 with that key
//! send orders 0 producer=7 sequence=0 transactional.id=t    in the transaction that `t` has open, or has not
//! ```
//! It goes to the broker that leads the partition.

use std::fmt;

use super::{
    request::{RECORDS_MAX, acks, acks_word, place, write_unless},
    words::{Quoted, Word, Words, Wrong},
};
use crate::{
    client::question::Acks,
    ids::*,
    record::{Batch, BatchBuilder, Compression, ProducerStamp},
    time::Timestamp,
};

/// A short line is a large batch, and all lines of a script may be under way at once.
const KEY_BYTES_MAX: usize = 64 * 1024;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Send {
    pub topic: String,
    pub partition: PartitionIndex,
    pub stamp: Stamp,
    pub transactional_id: Option<String>,
    /// Of each record.
    pub key: Option<String>,
    pub records: u32,
    pub acks: Acks,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Stamp {
    pub producer: ProducerId,
    pub epoch: ProducerEpoch,
    pub sequence: Sequence,
}

pub(super) fn parse(words: &mut Words<'_>) -> Result<Send, Wrong> {
    let acks = acks(words)?;
    let records = words.number_option("records", RECORDS_MAX)?.unwrap_or(1) as u32;
    let stamp = Stamp {
        producer: words.number_option("producer", i64::MAX as u64)?.ok_or("producer= is missing")? as ProducerId,
        epoch: words.number_option("epoch", i16::MAX as u64)?.unwrap_or(0) as ProducerEpoch,
        sequence: words.number_option("sequence", i32::MAX as u64)?.ok_or("sequence= is missing")? as Sequence,
    };
    let transactional_id = words.option("transactional.id").map(Word::text).transpose()?;
    let key = words.option("key").map(Word::text).transpose()?;
    let (topic, partition) = place(words)?;
    if records == 0 {
        return Err("a batch has at least one record".to_owned());
    }
    if key.as_ref().is_some_and(|key| key.len() * records as usize > KEY_BYTES_MAX) {
        return Err(format!("the keys of one batch have at most {KEY_BYTES_MAX} bytes together"));
    }
    Ok(Send { topic, partition, stamp, transactional_id, key, records, acks })
}

impl Send {
    pub fn batch(&self, timestamp: Timestamp) -> Batch {
        let mut builder = BatchBuilder::new(Compression::None);
        for number in 0..self.records {
            let value = format!("{}-{number}", self.stamp.sequence);
            builder.append(timestamp, self.key.as_ref().map(String::as_bytes), Some(value.as_bytes()), &[]);
        }
        builder.finish(Some(ProducerStamp {
            producer_id: self.stamp.producer,
            producer_epoch: self.stamp.epoch,
            base_sequence: self.stamp.sequence,
            is_transactional: self.transactional_id.is_some(),
        }))
    }
}

impl fmt::Display for Send {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Stamp { producer, epoch, sequence } = self.stamp;
        write!(f, "send {} {} producer={producer}", Quoted(&self.topic), self.partition)?;
        write!(f, " epoch={epoch} sequence={sequence}")?;
        self.transactional_id.iter().try_for_each(|id| write!(f, " transactional.id={}", Quoted(id)))?;
        self.key.iter().try_for_each(|key| write!(f, " key={}", Quoted(key)))?;
        write_unless(f, self.records == 1, format_args!(" records={}", self.records))?;
        write_unless(f, self.acks == Acks::All, format_args!(" acks={}", acks_word(self.acks)))
    }
}
