//! What requests that waited for a coordinator are told.

use std::sync::Arc;

use bytes::Bytes;

use super::{MemberId, group::classic::Stored};
use crate::{error::ErrorCode, ids::RequestId, record::internal::offsets::GroupMetadataValue};

/// Why something is not done, in words for whoever asked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Refusal {
    pub error: ErrorCode,
    pub message: String,
}

impl Refusal {
    pub fn new(error: ErrorCode, message: impl Into<String>) -> Self {
        Self { error, message: message.into() }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Told {
    Joined(Joined),
    Synced(Result<Synced, ErrorCode>),
    /// What was decided for it is committed, or will not be as far as anybody here can say.
    Stored(Result<(), ErrorCode>),
}

impl Told {
    /// What is told in its place where that is not committed.
    pub fn refused(&self, error: ErrorCode) -> Self {
        match self {
            Self::Joined(joined) => Self::Joined(Joined::refused(Arc::clone(&joined.member), error)),
            Self::Synced(_) => Self::Synced(Err(error)),
            Self::Stored(_) => Self::Stored(Err(error)),
        }
    }
}

/// A generation, as a member that joined is told of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Joined {
    /// Then nothing but `member` says anything.
    pub error: Option<ErrorCode>,
    pub member: MemberId,
    pub generation: i32,
    pub protocol_type: Option<Arc<str>>,
    pub protocol: Option<Arc<str>>,
    pub leader: Option<MemberId>,
    pub may_skip_assignment: bool,
    /// Id, static instance and metadata of all, for the leader; none for others.
    pub members: Vec<(MemberId, Option<Arc<str>>, Bytes)>,
}

impl Joined {
    pub fn refused(member: MemberId, error: ErrorCode) -> Self {
        Self {
            error: Some(error),
            member,
            generation: -1,
            protocol_type: None,
            protocol: None,
            leader: None,
            may_skip_assignment: false,
            members: Vec::new(),
        }
    }
}

/// What a member reads in this generation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Synced {
    pub protocol_type: Option<Arc<str>>,
    pub protocol: Option<Arc<str>>,
    pub assignment: Bytes,
}

/// What a group has to say, and to write down.
#[derive(Clone, Debug, Default)]
pub struct Outbox {
    pub told: Vec<(RequestId, Told)>,
    stores: Vec<(GroupMetadataValue, Stored)>,
}

impl Outbox {
    /// The group is to be written down; `then` waits for it.
    pub fn store(&mut self, value: GroupMetadataValue, then: Stored) {
        self.stores.push((value, then));
    }

    pub fn take_stores(&mut self) -> Vec<(GroupMetadataValue, Stored)> {
        std::mem::take(&mut self.stores)
    }
}
