//! Records of `__transaction_state`: what a transaction's coordinator decided (`TransactionLogKey`, `TransactionLogValue`).
//!
//! Written is version 1 of the value, as by a Kafka whose `transaction.version` is not 0, so that `kafka-dump-log
//! --transaction-log-decoder` reads what stands here. Version 0 is of clusters before that, and is not read.

use std::sync::Arc;

use bytes::Bytes;

use super::{
    field::Field,
    reader::{Malformed, Reader},
    table::structures,
};
use crate::ids::*;

const KEY_VERSION: i16 = 0;
const VERSION: i16 = 1;

structures! {
    TransactionLogValue {
        producer_id: ProducerId = "producerId" or -1,
        /// That of the record before.
        previous_producer_id: ProducerId = "previousProducerId" tag 0 or -1,
        /// The one that comes with the end of this transaction.
        next_producer_id: ProducerId = "nextProducerId" tag 1 or -1,
        producer_epoch: ProducerEpoch = "producerEpoch" or -1,
        timeout_ms: i32 = "transactionTimeoutMs",
        status: i8 = "transactionStatus",
        /// None where nothing was begun.
        partitions: Option<Vec<PartitionsOfTopic>> = "transactionPartitions",
        last_update: i64 = "transactionLastUpdateTimestampMs" or -1,
        start: i64 = "transactionStartTimestampMs" or -1,
        client_version: i16 = "clientTransactionVersion" tag 2,
    }
    PartitionsOfTopic {
        topic: Arc<str> = "topic" or "".into(),
        partitions: Vec<PartitionIndex> = "partitionIds",
    }
}

/// The record's key: whose transactions they are.
pub fn encode_key(transactional_id: &str) -> Bytes {
    let mut key = KEY_VERSION.to_be_bytes().to_vec();
    key.extend_from_slice(&(transactional_id.len() as i16).to_be_bytes());
    key.extend_from_slice(transactional_id.as_bytes());
    key.into()
}

/// # Errors
/// Bytes that are no key of this version.
pub fn decode_key(key: &[u8]) -> Result<Arc<str>, Malformed> {
    let mut reader = Reader::new(key);
    if i16::from_be_bytes(reader.take_array()?) != KEY_VERSION {
        return Err(Malformed::Version);
    }
    let length = u32::try_from(i16::from_be_bytes(reader.take_array()?)).map_err(|_| Malformed::Null)?;
    std::str::from_utf8(reader.take_bytes(length)?).map(Arc::from).map_err(|_| Malformed::Text)
}

impl TransactionLogValue {
    pub fn encode(&self) -> Bytes {
        let mut bytes = VERSION.to_be_bytes().to_vec();
        self.write(&mut bytes, VERSION);
        bytes.into()
    }

    /// # Errors
    /// Bytes that are no value of this version.
    pub fn decode(bytes: &[u8]) -> Result<Self, Malformed> {
        let mut reader = Reader::new(bytes);
        match i16::from_be_bytes(reader.take_array()?) {
            VERSION => Self::read(&mut reader, VERSION),
            _ => Err(Malformed::Version),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rng::Rng;

    #[test]
    fn keys_and_values_read_back_and_damage_is_refused() {
        let mut rng = Rng::new(5);
        for _ in 0..200 {
            let value = TransactionLogValue::draw(&mut rng);
            let bytes = value.encode();
            assert_eq!(TransactionLogValue::decode(&bytes), Ok(value));
            assert!(TransactionLogValue::decode(&bytes[..bytes.len() - 1]).is_err());
        }
        let key = encode_key("pay");
        assert_eq!(key[..], [0, 0, 0, 3, b'p', b'a', b'y']);
        assert_eq!(decode_key(&key).as_deref(), Ok("pay"));
        assert_eq!(decode_key(&key[..6]), Err(Malformed::Truncated));
        assert_eq!(decode_key(&[0, 1, 0, 0]), Err(Malformed::Version));
    }

    /// The bytes of the schema: an open transaction of one partition, nothing tagged but the client's version.
    #[test]
    fn a_value_has_kafkas_bytes() {
        let partitions = Some(vec![PartitionsOfTopic { topic: "t".into(), partitions: vec![3] }]);
        let value = TransactionLogValue {
            producer_id: 1,
            producer_epoch: 2,
            timeout_ms: 4,
            status: 1,
            partitions,
            last_update: 5,
            start: 6,
            client_version: 2,
            ..TransactionLogValue::default()
        };
        let number = |last: u8| [0, 0, 0, 0, 0, 0, 0, last];
        let head = [&[0, 1][..], &number(1), &[0, 2], &[0, 0, 0, 4], &[1]].concat();
        let partitions = [2, 2, b't', 2, 0, 0, 0, 3, 0];
        let expected = [&head[..], &partitions, &number(5), &number(6), &[1, 2, 2, 0, 2]].concat();
        assert_eq!(value.encode(), expected);
    }
}
