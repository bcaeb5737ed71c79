//! Records of `__consumer_offsets`: what a group's coordinator decided (`GroupCoordinatorRecordSerde`).
//!
//! A record's key begins with its kind as 16 bits, then says of which group it is; the value begins with its version. No
//! value means: forget it. Read are all versions; written are those that Kafka 4.4 writes, so that its own coordinator and
//! `kafka-dump-log --offsets-decoder` read what stands here.

mod classic;
mod consumer;
pub mod embedded;
mod layout;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use bytes::Bytes;

use self::layout::Layout;
pub use self::{
    classic::{GroupMetadataValue, MemberMetadata, OffsetCommitValue},
    consumer::*,
};
use super::{
    field::Field,
    reader::{Malformed, Reader},
};
use crate::ids::{PartitionIndex, ProducerEpoch, ProducerId};

/// Declares the records of the consumer protocol (KIP-848), whose values are all of version 0: `Name { keys } = kind`.
macro_rules! offsets_records {
    ($($(#[$doc:meta])* $name:ident { $($key:ident),* } = $kind:literal, $value:ident;)*) => {
        /// One record. `None` where a value stands forgets what an earlier one said.
        #[derive(Clone, Debug, PartialEq, Eq)]
        pub enum OffsetsRecord {
            /// Up to where a group has read a partition.
            OffsetCommit {
                group: Arc<str>,
                topic: Arc<str>,
                partition: PartitionIndex,
                value: Option<OffsetCommitValue>,
            },
            /// A group of the classic protocol.
            GroupMetadata { group: Arc<str>, value: Option<GroupMetadataValue> },
            $($(#[$doc])* $name { $($key: Arc<str>,)* value: Option<$value> },)*
            /// An offset that counts once its producer's transaction is committed. That it is one its batch says, not its bytes.
            InTransaction { producer: (ProducerId, ProducerEpoch), offset: Box<Self> },
            /// The marker of a transaction.
            TransactionEnded { producer_id: ProducerId, is_committed: bool },
            /// Of a kind that is not served here: share and streams groups, and what is to come.
            Unknown(i16),
        }

        impl OffsetsRecord {
            fn consumer_key_and_value(&self) -> (Vec<u8>, Option<Bytes>) {
                match self {
                    $(Self::$name { $($key,)* value } => {
                        let mut bytes = i16::to_be_bytes($kind).to_vec();
                        $(Layout::Plain.put_text(&mut bytes, $key);)*
                        (bytes, value.as_ref().map(versioned))
                    })*
                    _ => (Vec::new(), None),
                }
            }

            fn read_consumer(kind: i16, _key: &mut Reader<'_>, value: Option<&[u8]>) -> Result<Self, Malformed> {
                Ok(match kind {
                    $($kind => Self::$name {
                        $($key: Layout::Plain.take_text(_key)?,)*
                        value: value.map(read_versioned).transpose()?,
                    },)*
                    kind => Self::Unknown(kind),
                })
            }
        }
    };
}

offsets_records! {
    /// A group of the consumer protocol, and its epoch.
    ConsumerGroupMetadata { group } = 3, ConsumerGroupMetadataValue;
    /// Who a member is, and what it subscribes to.
    ConsumerGroupMemberMetadata { group, member } = 5, ConsumerGroupMemberMetadataValue;
    /// The epoch that the target assignment is of.
    ConsumerGroupTargetAssignmentMetadata { group } = 6, ConsumerGroupTargetAssignmentMetadataValue;
    /// What a member is to have.
    ConsumerGroupTargetAssignmentMember { group, member } = 7, ConsumerGroupTargetAssignmentMemberValue;
    /// What a member has, and what it is to give up.
    ConsumerGroupCurrentMemberAssignment { group, member } = 8, ConsumerGroupCurrentMemberAssignmentValue;
}

/// Kinds of keys that stand apart from the others. Of offsets there are two, and the same is in both.
const OFFSET_COMMIT: i16 = 1;
const GROUP_METADATA: i16 = 2;

impl OffsetsRecord {
    /// The record's key and value.
    pub fn encode(&self) -> (Bytes, Option<Bytes>) {
        let (key, value) = match self {
            Self::InTransaction { offset, .. } => return offset.encode(),
            Self::OffsetCommit { group, topic, partition, value } => {
                let mut key = OFFSET_COMMIT.to_be_bytes().to_vec();
                Layout::Plain.put_text(&mut key, group);
                Layout::Plain.put_text(&mut key, topic);
                key.extend_from_slice(&partition.to_be_bytes());
                (key, value.as_ref().map(OffsetCommitValue::encode))
            }
            Self::GroupMetadata { group, value } => {
                let mut key = GROUP_METADATA.to_be_bytes().to_vec();
                Layout::Plain.put_text(&mut key, group);
                (key, value.as_ref().map(GroupMetadataValue::encode))
            }
            other => other.consumer_key_and_value(),
        };
        (key.into(), value)
    }

    /// In whose transaction it is written.
    pub fn producer(&self) -> Option<(ProducerId, ProducerEpoch)> {
        if let Self::InTransaction { producer, .. } = self { Some(*producer) } else { None }
    }

    /// # Errors
    /// Bytes that are none of the versions known.
    pub fn decode(key: &[u8], value: Option<&[u8]>) -> Result<Self, Malformed> {
        let mut key = Reader::new(key);
        let kind = i16::from_be_bytes(key.take_array()?);
        match kind {
            0 | OFFSET_COMMIT => Ok(Self::OffsetCommit {
                group: Layout::Plain.take_text(&mut key)?,
                topic: Layout::Plain.take_text(&mut key)?,
                partition: i32::from_be_bytes(key.take_array()?),
                value: value.map(OffsetCommitValue::decode).transpose()?,
            }),
            GROUP_METADATA => Ok(Self::GroupMetadata {
                group: Layout::Plain.take_text(&mut key)?,
                value: value.map(GroupMetadataValue::decode).transpose()?,
            }),
            kind => Self::read_consumer(kind, &mut key, value),
        }
    }
}

fn versioned(value: &impl Field) -> Bytes {
    let mut bytes = vec![0, 0];
    value.write(&mut bytes, 0);
    bytes.into()
}

fn read_versioned<V: Field>(bytes: &[u8]) -> Result<V, Malformed> {
    let mut reader = Reader::new(bytes);
    match i16::from_be_bytes(reader.take_array()?) {
        0 => V::read(&mut reader, 0),
        _ => Err(Malformed::Version),
    }
}
