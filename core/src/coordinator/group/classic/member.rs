//! One member of a classic group.

use std::{sync::Arc, time::Duration};

use bytes::Bytes;

use super::Joining;
use crate::{
    coordinator::{Joined, Outbox, Told},
    error::ErrorCode,
    ids::RequestId,
    sorted::SortedSet,
    time::Instant,
};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Member {
    /// Set on static members.
    pub instance: Option<Arc<str>>,
    pub client_id: Arc<str>,
    pub client_host: Arc<str>,
    /// How long it may take to join again.
    pub rebalance_timeout: Duration,
    /// It is gone when it was silent for this long.
    pub session_timeout: Duration,
    /// How it can assign, best first, each with what it wants to be known by the group's leader.
    pub protocols: Vec<(Arc<str>, Bytes)>,
    pub assignment: Bytes,
    /// It is gone unless it is heard before; `None` while it waits for others.
    pub(super) deadline: Option<Instant>,
    /// Its first JoinGroup is not answered: nobody would hear from it again if it were lost (KAFKA-7610).
    pub(super) is_new: bool,
    /// Its requests that wait.
    pub(super) joining: Option<RequestId>,
    pub(super) syncing: Option<RequestId>,
    /// It has not asked for its assignment in this generation.
    pub(super) owes_sync: bool,
}

impl Member {
    pub(super) fn new(joining: &Joining) -> Self {
        let mut member = Self {
            instance: joining.instance.clone(),
            client_id: Arc::clone(&joining.client_id),
            client_host: Arc::clone(&joining.client_host),
            rebalance_timeout: Duration::ZERO,
            session_timeout: Duration::ZERO,
            protocols: Vec::new(),
            assignment: Bytes::new(),
            deadline: None,
            is_new: true,
            joining: None,
            syncing: None,
            owes_sync: false,
        };
        member.update(joining);
        member
    }

    /// Takes what its latest JoinGroup says.
    pub(super) fn update(&mut self, joining: &Joining) {
        (self.rebalance_timeout, self.session_timeout) = (joining.rebalance_timeout, joining.session_timeout);
        self.protocols.clone_from(&joining.protocols);
    }

    pub(super) fn see(&mut self, now: Instant) {
        self.deadline = Some(now + self.session_timeout);
    }

    /// Whether it need not be heard of: it waits for others.
    pub(super) fn is_waiting(&self) -> bool {
        !self.is_new && (self.joining.is_some() || self.syncing.is_some())
    }

    /// Of its protocols and its assignment.
    pub fn metadata_bytes(&self) -> usize {
        self.protocols.iter().map(|(name, metadata)| name.len() + metadata.len()).sum::<usize>() + self.assignment.len()
    }

    pub fn supports(&self, protocol: &str) -> bool {
        self.protocols.iter().any(|(name, _)| **name == *protocol)
    }

    /// What it wants to be known where the group assigns by `protocol`.
    pub fn metadata(&self, protocol: Option<&str>) -> Bytes {
        let found = self.protocols.iter().find(|(name, _)| Some(&**name) == protocol);
        found.map_or_default(|(_, metadata)| metadata.clone())
    }

    /// The first of `candidates` that it likes.
    pub(super) fn vote(&self, candidates: &SortedSet<Arc<str>>) -> Option<Arc<str>> {
        self.protocols.iter().map(|(name, _)| name).find(|name| candidates.contains(*name)).cloned()
    }

    /// Answers what it waits for. Who was no member any more has no id.
    pub(super) fn reject(self, error: ErrorCode, out: &mut Outbox) {
        if let Some(request) = self.joining {
            out.told.push((request, Told::Joined(Joined::refused("".into(), error))));
        }
        if let Some(request) = self.syncing {
            out.told.push((request, Told::Synced(Err(error))));
        }
    }
}
