//! One file per Kafka API. Each gives the part of the broker that it needs a method `on_<api>`, called once per request
//! with the decoded message, which says in `Handled` what became of it.
//!
//! ```text
//! impl Topics {
//!     pub(in crate::broker) fn on_create_topics(
//!         &mut self,
//!         turn: &mut Turn<'_>,
//!         ask: Ask,
//!         request: CreateTopicsRequest,
//!     ) -> Handled
//! ```
//!
//! A handler that changed the catalog calls `Topics::carry_out` and answers with `Ask::after_commit`.

mod add_offsets_to_txn;
pub(super) mod add_partitions_to_txn;
pub(super) mod add_raft_voter;
pub(super) mod alter_client_quotas;
pub(super) mod alter_configs;
pub(super) mod alter_partition_reassignments;
mod alter_replica_log_dirs;
mod api_versions;
mod consumer_group_describe;
pub(super) mod consumer_group_heartbeat;
pub(super) mod create_acls;
pub(super) mod create_partitions;
pub(super) mod create_topics;
pub(super) mod delete_acls;
mod delete_groups;
mod delete_records;
pub(super) mod delete_topics;
pub(super) mod describe_acls;
mod describe_client_quotas;
mod describe_cluster;
mod describe_configs;
mod describe_groups;
mod describe_log_dirs;
mod describe_producers;
pub(super) mod describe_quorum;
mod describe_topic_partitions;
mod describe_transactions;
pub(super) mod describe_user_scram_credentials;
pub(super) mod elect_leaders;
mod end_txn;
pub(super) mod fetch;
mod find_coordinator;
mod heartbeat;
pub(super) mod incremental_alter_configs;
mod init_producer_id;
pub(super) mod join_group;
mod leave_group;
mod list_config_resources;
mod list_groups;
pub(super) mod list_offsets;
pub(super) mod list_partition_reassignments;
mod list_transactions;
mod metadata;
mod offset_commit;
mod offset_delete;
mod offset_fetch;
mod offset_for_leader_epoch;
pub(super) mod produce;
pub(super) mod remove_raft_voter;
pub(super) mod sync_group;
mod txn_offset_commit;
pub(super) mod unregister_broker;
pub(super) mod update_features;
pub(super) mod write_txn_markers;

use std::time::Duration;

use bytes::Bytes;
use kafka_wire_core::{KafkaDecode, KafkaEncode};

use super::named::{Named, NamedTopic, each_once, keep_last, named_twice};
use crate::{
    effect::{Frame, Listener},
    error::ErrorCode,
    ids::{ConnectionId, RequestId},
    time,
    trace::{Event, event::CloseReason},
    turn::Turn,
    wire::{Api, message},
};

/// Everything that can be done to a topic, as a broker without an authorizer tells it (`AclEntry.supportedOperations`):
/// READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS, each the bit of its code.
const TOPIC_OPERATIONS: i32 = 1 << 3 | 1 << 4 | 1 << 5 | 1 << 6 | 1 << 7 | 1 << 8 | 1 << 10 | 1 << 11;
/// And to the cluster: CREATE, ALTER, DESCRIBE, CLUSTER_ACTION, DESCRIBE_CONFIGS, ALTER_CONFIGS, IDEMPOTENT_WRITE.
const CLUSTER_OPERATIONS: i32 = 1 << 5 | 1 << 7 | 1 << 8 | 1 << 9 | 1 << 10 | 1 << 11 | 1 << 12;

/// Who asks, in which version, and where the answer goes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Ask {
    pub request: RequestId,
    pub connection: ConnectionId,
    pub listener: Listener,
    pub api: Api,
    pub version: i16,
    pub correlation: i32,
}

/// What became of a request in the turn that handled it.
#[derive(Clone, Debug)]
pub(super) enum Handled {
    /// Here is the answer: a whole frame, length and header included.
    Reply(Frame),
    /// The answer waits until storage has the catalog of this version, no longer than `timeout`.
    AfterCommit { version: u64, timeout: Duration, answers: Box<CommitAnswers> },
    /// The handler parked it in `wait/`, where its answer will come from.
    Parked,
    /// It is done and nobody expects an answer (a Produce with acks=0).
    Silent,
    /// There is no answer; the connection ends.
    Close(CloseReason),
}

/// The answers to a request whose change is on its way to storage: one of them is sent.
#[derive(Clone, Debug)]
pub(super) struct CommitAnswers {
    pub done: Frame,
    /// Storage refused the change.
    pub failed: FailedAnswer,
    /// The request's time is over. The change may still happen.
    pub late: FailedAnswer,
}

impl CommitAnswers {
    pub fn bytes(&self) -> usize {
        (self.done.len() + self.failed.frame.len() + self.late.frame.len()) as usize
    }
}

/// An answer that tells an error, made before it is known whether it goes.
#[derive(Clone, Debug)]
pub(super) struct FailedAnswer {
    error: ErrorCode,
    pub frame: Frame,
}

impl FailedAnswer {
    /// It goes: only now is the request refused (P6).
    pub fn tell(self, turn: &mut Turn<'_>, ask: Ask) -> Handled {
        ask.refuse(turn, self.error);
        Handled::Reply(self.frame)
    }
}

impl Ask {
    /// Traces that this error is told (P6), and gives its number.
    pub fn refuse(self, turn: &mut Turn<'_>, error: ErrorCode) -> i16 {
        turn.note(Event::RequestRefused { request: self.request, error });
        error.code()
    }

    pub fn reply(self, response: &impl KafkaEncode) -> Handled {
        self.frame(self.version, response).map_or(Handled::Close(CloseReason::Unencodable), Handled::Reply)
    }

    /// The answer to a request that changed the catalog: `response` is asked for the one to send when storage has the
    /// change (`None`) and for those that tell an error.
    pub fn after_commit<R: KafkaEncode>(
        self,
        version: u64,
        timeout_ms: i32,
        response: impl Fn(Option<ErrorCode>) -> R,
    ) -> Handled {
        self.after_commit_or((ErrorCode::KafkaStorageError, ErrorCode::RequestTimedOut), version, timeout_ms, response)
    }

    /// `after_commit`, with other errors for a commit that fails and for one that is late.
    pub fn after_commit_or<R: KafkaEncode>(
        self,
        errors: (ErrorCode, ErrorCode),
        version: u64,
        timeout_ms: i32,
        response: impl Fn(Option<ErrorCode>) -> R,
    ) -> Handled {
        let Some(answers) = self.commit_answers(errors, response) else {
            return Handled::Close(CloseReason::Unencodable);
        };
        let timeout = time::span(timeout_ms);
        Handled::AfterCommit { version, timeout, answers }
    }

    /// `None` if the version cannot say them.
    pub fn commit_answers<R: KafkaEncode>(
        self,
        (failed, late): (ErrorCode, ErrorCode),
        response: impl Fn(Option<ErrorCode>) -> R,
    ) -> Option<Box<CommitAnswers>> {
        let done = self.frame(self.version, &response(None))?;
        let (failed, late) = (self.failed_answer(failed, &response)?, self.failed_answer(late, &response)?);
        Some(Box::new(CommitAnswers { done, failed, late }))
    }

    /// `None` if the version cannot say it.
    pub fn failed_answer<R: KafkaEncode>(
        self,
        error: ErrorCode,
        response: &impl Fn(Option<ErrorCode>) -> R,
    ) -> Option<FailedAnswer> {
        Some(FailedAnswer { error, frame: self.frame(self.version, &response(Some(error)))? })
    }

    /// A whole frame: length, header, `response` as of `version`. `None` if the version cannot say it.
    pub fn frame(self, version: i16, response: &impl KafkaEncode) -> Option<Frame> {
        message::response_frame(self.api, version, self.correlation, response).ok()
    }
}

/// Reads a request's body, all of it.
pub(super) fn decode<M: KafkaDecode>(ask: Ask, body: Bytes) -> Result<M, CloseReason> {
    message::decode(body, ask.version).map_err(|_| CloseReason::Undecodable)
}

#[cfg(test)]
mod tests;
