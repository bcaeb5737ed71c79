//! What consumers of the classic protocol put into the bytes that their group passes on and writes down: what each wants and
//! has, and what it is given (`ConsumerProtocolSubscription`, `ConsumerProtocolAssignment`).
//!
//! A later version only adds fields at the end, so that one which is not known is read as the latest that is, and what
//! follows the fields is passed over (`ConsumerProtocol`).

use std::sync::Arc;

use bytes::Bytes;

use super::layout::Layout::Plain;
use crate::{
    ids::PartitionIndex,
    record::internal::reader::{Malformed, Reader},
};

/// As Java's consumer says it.
pub const LATEST_VERSION: i16 = 3;
/// Of one list. A name of two bytes takes many more once it is read (P3).
const TOPICS_MAX: u32 = 100_000;

/// Partitions, by the names of their topics.
pub type ByTopic = Vec<(Arc<str>, Vec<PartitionIndex>)>;

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Subscription {
    pub topics: Vec<Arc<str>>,
    /// What only its assignor knows to read.
    pub user_data: Option<Bytes>,
    /// What it reads while it joins (version 1, KIP-429).
    pub owned: ByTopic,
    /// In which it was given them (version 2, KIP-792).
    pub generation: Option<i32>,
    /// Version 3 (KIP-881).
    pub rack: Option<Arc<str>>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Assignment {
    pub partitions: ByTopic,
    pub user_data: Option<Bytes>,
}

impl Subscription {
    /// # Errors
    /// Bytes that are no subscription.
    pub fn decode(bytes: &[u8]) -> Result<Self, Malformed> {
        let mut reader = Reader::new(bytes);
        let version = take_version(&mut reader)?;
        let topics = take_topics(&mut reader, |reader| Plain.take_text(reader))?;
        let mut said = Self { topics, user_data: take_user_data(&mut reader)?, ..Self::default() };
        if version >= 1 {
            said.owned = take_partitions(&mut reader)?;
        }
        if version >= 2 {
            said.generation = Some(i32::from_be_bytes(reader.take_array()?)).filter(|generation| *generation >= 0);
        }
        if version >= 3 {
            said.rack = Plain.take_optional_text(&mut reader)?;
        }
        Ok(said)
    }

    /// Only the topics, which stand first in every version, whatever follows them.
    ///
    /// # Errors
    /// As `decode`.
    pub fn decode_topics(bytes: &[u8]) -> Result<Vec<Arc<str>>, Malformed> {
        let mut reader = Reader::new(bytes);
        take_version(&mut reader)?;
        take_topics(&mut reader, |reader| Plain.take_text(reader))
    }

    /// How many `decode_topics` would give at most, without reading them.
    pub fn count_topics(bytes: &[u8]) -> usize {
        let mut reader = Reader::new(bytes);
        let count = take_version(&mut reader).and_then(|_| Plain.take_count(&mut reader));
        count.ok().filter(|count| *count <= TOPICS_MAX).map_or(0, |count| reader.left().min(count as usize))
    }

    /// In the latest version.
    pub fn encode(&self) -> Bytes {
        let mut bytes = LATEST_VERSION.to_be_bytes().to_vec();
        put_count(&mut bytes, self.topics.len());
        self.topics.iter().for_each(|topic| Plain.put_text(&mut bytes, topic));
        put_user_data(&mut bytes, self.user_data.as_deref());
        put_partitions(&mut bytes, &self.owned);
        bytes.extend_from_slice(&self.generation.unwrap_or(-1).to_be_bytes());
        Plain.put_optional_text(&mut bytes, self.rack.as_deref());
        bytes.into()
    }
}

impl Assignment {
    /// # Errors
    /// Bytes that are no assignment.
    pub fn decode(bytes: &[u8]) -> Result<Self, Malformed> {
        let mut reader = Reader::new(bytes);
        take_version(&mut reader)?;
        Ok(Self { partitions: take_partitions(&mut reader)?, user_data: take_user_data(&mut reader)? })
    }

    /// Its fields are the same in every version.
    pub fn encode(&self, version: i16) -> Bytes {
        let mut bytes = version.to_be_bytes().to_vec();
        put_partitions(&mut bytes, &self.partitions);
        put_user_data(&mut bytes, self.user_data.as_deref());
        bytes.into()
    }
}

/// The one that it is read as.
///
/// # Errors
/// There is none, or it is below 0.
pub fn take_version(reader: &mut Reader<'_>) -> Result<i16, Malformed> {
    match i16::from_be_bytes(reader.take_array()?) {
        ..0 => Err(Malformed::Version),
        version => Ok(version.min(LATEST_VERSION)),
    }
}

/// # Errors
/// Bytes that are no list of topics with their partitions.
pub fn take_partitions(reader: &mut Reader<'_>) -> Result<ByTopic, Malformed> {
    take_topics(reader, |reader| {
        let (topic, mut partitions) = (Plain.take_text(reader)?, Vec::new());
        for _ in 0..Plain.take_count(reader)? {
            partitions.push(i32::from_be_bytes(reader.take_array()?));
        }
        Ok((topic, partitions))
    })
}

pub fn put_partitions(bytes: &mut Vec<u8>, topics: &ByTopic) {
    put_count(bytes, topics.len());
    for (topic, partitions) in topics {
        Plain.put_text(bytes, topic);
        put_count(bytes, partitions.len());
        partitions.iter().for_each(|partition| bytes.extend_from_slice(&partition.to_be_bytes()));
    }
}

fn take_topics<T>(
    reader: &mut Reader<'_>,
    take: fn(&mut Reader<'_>) -> Result<T, Malformed>,
) -> Result<Vec<T>, Malformed> {
    let count = Plain.take_count(reader)?;
    if count > TOPICS_MAX {
        return Err(Malformed::Truncated);
    }
    let mut topics = Vec::new();
    for _ in 0..count {
        topics.push(take(reader)?);
    }
    Ok(topics)
}

fn take_user_data(reader: &mut Reader<'_>) -> Result<Option<Bytes>, Malformed> {
    let Ok(length) = u32::try_from(i32::from_be_bytes(reader.take_array()?)) else { return Ok(None) };
    Ok(Some(Bytes::copy_from_slice(reader.take_bytes(length)?)))
}

fn put_user_data(bytes: &mut Vec<u8>, user_data: Option<&[u8]>) {
    match user_data {
        Some(user_data) => Plain.put_bytes(bytes, user_data),
        None => bytes.extend_from_slice(&(-1_i32).to_be_bytes()),
    }
}

fn put_count(bytes: &mut Vec<u8>, count: usize) {
    bytes.extend_from_slice(&(count as i32).to_be_bytes());
}
