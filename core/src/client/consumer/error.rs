//! What goes wrong with a consumer alone.

use std::fmt;

use super::partition::NamedPartition;
use crate::{client::ClientError, error::ErrorCode, ids::Offset};

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ConsumerError {
    /// Nobody has read these, and `auto.offset.reset` is `none`.
    NoOffset(Vec<NamedPartition>),
    /// The log does not have the offset, and `auto.offset.reset` is `none`.
    OutOfRange { of: NamedPartition, offset: Offset },
    /// Records before `offset` were read that the partition's new leader does not have; from where on, if that is known.
    Truncated { of: NamedPartition, offset: Offset, diverges_at: Option<Offset> },
    /// The batch there is damaged, or the broker refuses it. It is asked for again until the application seeks past it.
    Unreadable { of: NamedPartition, offset: Offset, why: Box<ClientError> },
    /// Others may read what was read here again.
    CommitFailed(Box<ClientError>),
    /// The partition is somebody else's.
    NotAssigned(NamedPartition),
}

impl ConsumerError {
    /// Kafka's name of the error that says the same, or a word of our own.
    pub fn name(&self) -> &'static str {
        match self {
            Self::NoOffset(_) => "no-offset",
            Self::OutOfRange { .. } => "OFFSET_OUT_OF_RANGE",
            Self::Truncated { .. } => "truncated",
            Self::Unreadable { why, .. } | Self::CommitFailed(why) => why.name(),
            Self::NotAssigned(_) => "not-assigned",
        }
    }

    /// The class of the exception that the Java client would throw.
    pub fn exception(&self) -> String {
        String::from(match self {
            Self::Unreadable { why, .. } => return why.exception(),
            Self::NoOffset(_) => "NoOffsetForPartitionException",
            Self::OutOfRange { .. } => "OffsetOutOfRangeException",
            Self::Truncated { .. } => "LogTruncationException",
            Self::CommitFailed(why) => match why.code() {
                Some(ErrorCode::RebalanceInProgress) => "RebalanceInProgressException",
                Some(ErrorCode::FencedInstanceId) => "FencedInstanceIdException",
                _ => "CommitFailedException",
            },
            Self::NotAssigned(_) => "IllegalStateException",
        })
    }
}

impl fmt::Display for ConsumerError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoOffset(partitions) => {
                f.write_str("nobody has said from where to read ")?;
                for (index, of) in partitions.iter().enumerate() {
                    write!(f, "{}{of}", if index > 0 { ", " } else { "" })?;
                }
                Ok(())
            }
            Self::OutOfRange { of, offset } => write!(f, "{of} has no offset {offset}"),
            Self::Truncated { of, offset, diverges_at: Some(at) } => {
                write!(f, "{of} was read up to {offset}, and its new leader has other records from {at} on")
            }
            Self::Truncated { of, offset, diverges_at: None } => {
                write!(f, "{of} was read up to {offset}, and its new leader knows nothing of that")
            }
            Self::Unreadable { of, offset, why } => write!(f, "{of} cannot be read at offset {offset}: {why}"),
            Self::CommitFailed(why) => write!(f, "what was read is not committed: {why}"),
            Self::NotAssigned(of) => write!(f, "{of} is not assigned to this consumer"),
        }
    }
}

impl fmt::Display for NamedPartition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}", self.topic, self.partition)
    }
}

impl From<ConsumerError> for ClientError {
    fn from(why: ConsumerError) -> Self {
        Self::Consumer(why)
    }
}
