//! Values of committed offsets and of groups of the classic protocol. Written in the layout of old, which every Kafka reads
//! (KIP-915), unless there is a topic's id to say; read in both.

use std::sync::Arc;

use bytes::Bytes;

use super::layout::Layout;
use crate::{
    ids::{LeaderEpoch, Offset, TopicId},
    record::internal::{
        field::Field,
        reader::{Malformed, Reader},
    },
    time::Timestamp,
};

/// Both values have compact lengths from here on, and no later version.
const COMPACT_VERSION: i16 = 4;
const TOPIC_ID_TAG: u32 = 0;

/// Up to where a group has read a partition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OffsetCommitValue {
    /// Of the next record to be read.
    pub offset: Offset,
    /// Of the last record that was; -1: not told.
    pub leader_epoch: LeaderEpoch,
    /// Whatever the client likes to keep with it.
    pub metadata: Arc<str>,
    pub commit_timestamp: Timestamp,
    /// Where the client said itself how long it is kept (versions 2 to 4 of OffsetCommit).
    pub expire_timestamp: Option<Timestamp>,
    /// Zero: it is not known, and the offset is of whichever topic has the name.
    pub topic_id: TopicId,
}

impl OffsetCommitValue {
    pub(super) fn encode(&self) -> Bytes {
        let version = match self.expire_timestamp {
            Some(_) => 1,
            None if self.topic_id.is_zero() => 3,
            None => COMPACT_VERSION,
        };
        let mut bytes = version.to_be_bytes().to_vec();
        bytes.extend_from_slice(&self.offset.to_be_bytes());
        if version >= 3 {
            bytes.extend_from_slice(&self.leader_epoch.to_be_bytes());
        }
        match version {
            COMPACT_VERSION => self.metadata.write(&mut bytes, version),
            _ => Layout::Plain.put_text(&mut bytes, &self.metadata),
        }
        bytes.extend_from_slice(&self.commit_timestamp.0.to_be_bytes());
        if let Some(expire) = self.expire_timestamp {
            bytes.extend_from_slice(&expire.0.to_be_bytes());
        }
        if version == COMPACT_VERSION {
            // One tagged field, its tag, and its length.
            bytes.extend_from_slice(&[1, TOPIC_ID_TAG as u8, 16]);
            bytes.extend_from_slice(&self.topic_id.0);
        }
        bytes.into()
    }

    pub(super) fn decode(value: &[u8]) -> Result<Self, Malformed> {
        let (version, layout, mut reader) = versioned(value)?;
        let offset = i64::from_be_bytes(reader.take_array()?);
        let leader_epoch = if version >= 3 { i32::from_be_bytes(reader.take_array()?) } else { -1 };
        let metadata = layout.take_text(&mut reader)?;
        let commit_timestamp = Timestamp(i64::from_be_bytes(reader.take_array()?));
        let expire = if version == 1 { i64::from_be_bytes(reader.take_array()?) } else { -1 };
        let mut topic_id = TopicId::ZERO;
        if layout == Layout::Compact {
            reader.take_tags(|tag, field| {
                if tag == TOPIC_ID_TAG {
                    topic_id = TopicId(field.take_array()?);
                }
                Ok(tag == TOPIC_ID_TAG)
            })?;
        }
        let expire_timestamp = (expire != -1).then_some(Timestamp(expire));
        Ok(Self { offset, leader_epoch, metadata, commit_timestamp, expire_timestamp, topic_id })
    }

    /// Whether it may be of the topic that has its name now. Zero: none has.
    pub fn is_of(&self, topic: TopicId) -> bool {
        self.topic_id.is_zero() || topic.is_zero() || self.topic_id == topic
    }
}

/// A group of the classic protocol, whole, as its last rebalance left it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GroupMetadataValue {
    /// `consumer` of consumers.
    pub protocol_type: Arc<str>,
    pub generation: i32,
    pub protocol: Option<Arc<str>>,
    pub leader: Option<Arc<str>>,
    /// When the group came to be as it is.
    pub current_state_timestamp: Option<Timestamp>,
    pub members: Vec<MemberMetadata>,
}

/// A member of such a group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MemberMetadata {
    pub member_id: Arc<str>,
    pub group_instance_id: Option<Arc<str>>,
    pub client_id: Arc<str>,
    pub client_host: Arc<str>,
    /// In milliseconds, as `session_timeout`.
    pub rebalance_timeout: i32,
    pub session_timeout: i32,
    /// As the client made it, for the protocol that was chosen.
    pub subscription: Bytes,
    /// As the group's leader made it.
    pub assignment: Bytes,
}

impl GroupMetadataValue {
    pub(super) fn encode(&self) -> Bytes {
        let plain = Layout::Plain;
        let mut bytes = 3_i16.to_be_bytes().to_vec();
        plain.put_text(&mut bytes, &self.protocol_type);
        bytes.extend_from_slice(&self.generation.to_be_bytes());
        plain.put_optional_text(&mut bytes, self.protocol.as_deref());
        plain.put_optional_text(&mut bytes, self.leader.as_deref());
        bytes.extend_from_slice(&self.current_state_timestamp.map_or(-1, |at| at.0).to_be_bytes());
        bytes.extend_from_slice(&(self.members.len() as i32).to_be_bytes());
        for member in &self.members {
            plain.put_text(&mut bytes, &member.member_id);
            plain.put_optional_text(&mut bytes, member.group_instance_id.as_deref());
            plain.put_text(&mut bytes, &member.client_id);
            plain.put_text(&mut bytes, &member.client_host);
            bytes.extend_from_slice(&member.rebalance_timeout.to_be_bytes());
            bytes.extend_from_slice(&member.session_timeout.to_be_bytes());
            plain.put_bytes(&mut bytes, &member.subscription);
            plain.put_bytes(&mut bytes, &member.assignment);
        }
        bytes.into()
    }

    pub(super) fn decode(value: &[u8]) -> Result<Self, Malformed> {
        let (version, layout, mut reader) = versioned(value)?;
        let protocol_type = layout.take_text(&mut reader)?;
        let generation = i32::from_be_bytes(reader.take_array()?);
        let protocol = layout.take_optional_text(&mut reader)?;
        let leader = layout.take_optional_text(&mut reader)?;
        let since = if version >= 2 { i64::from_be_bytes(reader.take_array()?) } else { -1 };
        let current_state_timestamp = (since != -1).then_some(Timestamp(since));
        let mut members = Vec::new();
        for _ in 0..layout.take_count(&mut reader)? {
            members.push(MemberMetadata::read(&mut reader, version, layout)?);
        }
        layout.pass_tags(&mut reader)?;
        Ok(Self { protocol_type, generation, protocol, leader, current_state_timestamp, members })
    }
}

impl MemberMetadata {
    fn read(reader: &mut Reader<'_>, version: i16, layout: Layout) -> Result<Self, Malformed> {
        let member_id = layout.take_text(reader)?;
        let group_instance_id = if version >= 3 { layout.take_optional_text(reader)? } else { None };
        let (client_id, client_host) = (layout.take_text(reader)?, layout.take_text(reader)?);
        let rebalance = if version >= 1 { Some(i32::from_be_bytes(reader.take_array()?)) } else { None };
        let session_timeout = i32::from_be_bytes(reader.take_array()?);
        let member = Self {
            member_id,
            group_instance_id,
            client_id,
            client_host,
            // Of old both were one.
            rebalance_timeout: rebalance.unwrap_or(session_timeout),
            session_timeout,
            subscription: layout.take_bytes(reader)?,
            assignment: layout.take_bytes(reader)?,
        };
        layout.pass_tags(reader)?;
        Ok(member)
    }
}

fn versioned(value: &[u8]) -> Result<(i16, Layout, Reader<'_>), Malformed> {
    let mut reader = Reader::new(value);
    match i16::from_be_bytes(reader.take_array()?) {
        version @ 0..COMPACT_VERSION => Ok((version, Layout::Plain, reader)),
        COMPACT_VERSION => Ok((COMPACT_VERSION, Layout::Compact, reader)),
        _ => Err(Malformed::Version),
    }
}
