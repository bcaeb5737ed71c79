//! The producer's transactions (KIP-98): what it sends between a beginning and an end counts as a whole, or not at all.
//!
//! ```text
//!  Unready ──InitTransactions──▶ Ready ──BeginTransaction──▶ Open ──EndTransaction──▶ Ending ──▶ Ready
//!                                                             │ something was not kept            │
//!  Fenced: somebody else has the id                           └▶ Broken: it can only be aborted ──┘
//! ```
//! Every end brings the next epoch (KIP-890), in which sequences begin anew: whatever of a transaction is late is fenced.
//!
//! Differs from the Java client
//! - It asks for versions that leave it to brokers to add partitions (`transaction.version` 2). Of others it says Unsupported,
//!   unless it is told to speak those (`addition.rs`). Then its epoch stays over an end, and it is Unready after a transaction of
//!   which a request may still be under way: that would count for the next one (KAFKA-17754).
//! - An abort waits for what was sent before it too, and so has `default.api.timeout.ms`, not `max.block.ms`.
//! - Whoever was fenced may take the id back with InitTransactions; the Java client needs a new producer for it.

use std::collections::VecDeque;

use kafka_wire::{EndTxnRequest, EndTxnResponse, InitProducerIdRequest, InitProducerIdResponse};
use kafka_wire_core::StrBytes;

use super::{Addition, Producer, addition, coordinators::Coordinators, idempotence::Identity};
use crate::{
    client::{
        CallId, ClientError, Reply,
        connection::{Errand, Purpose},
        group::{find_coordinator, txn_offset_commit},
        links::{Lane, Links},
        message::{Answer, Head},
        metadata::Metadata,
        question::{GroupMember, PartitionOffset},
        turn::Turn,
    },
    effect::{Address, Frame},
    error::ErrorCode,
    ids::*,
    time::{self, Instant},
    wire::Api,
};

#[derive(Clone, Debug, Default)]
enum Stage {
    #[default]
    Unready,
    Ready,
    Open,
    /// Why it can only be aborted.
    Broken(ClientError),
    Ending {
        is_committed: bool,
    },
    /// Somebody else writes under its transactional id, or nobody may.
    Fenced(ClientError),
}

/// What is asked of a coordinator.
#[derive(Clone, Debug)]
pub(in crate::client) enum Step {
    Init,
    Add(Addition),
    /// Of the group's coordinator.
    Offsets {
        member: GroupMember,
        offsets: Vec<PartitionOffset>,
    },
    End {
        is_committed: bool,
    },
}

#[derive(Clone, Debug)]
struct Asked {
    call: CallId,
    step: Step,
    deadline: Instant,
}

#[derive(Clone, Debug, Default)]
pub(in crate::client) struct Transactions {
    stage: Stage,
    /// In the order asked. The first is under way.
    steps: VecDeque<Asked>,
    coordinators: Coordinators,
    /// Something was sent in the open one.
    pub(super) has_sent: bool,
    /// Something of its epoch may still come to a broker, or its sequences are broken.
    is_spent: bool,
    is_asking: bool,
    failures: u32,
    rests_until: Instant,
}

impl Transactions {
    pub fn len(&self) -> u32 {
        self.steps.len() as u32
    }

    /// Whether records may be sent.
    ///
    /// # Errors
    /// Why not.
    pub(super) fn check_open(&self) -> Result<(), ClientError> {
        match &self.stage {
            Stage::Open => Ok(()),
            Stage::Broken(why) | Stage::Fenced(why) => Err(why.clone()),
            _ => Err(ClientError::Invalid("a transactional producer sends within a transaction")),
        }
    }

    /// Something that was sent is not there. A commit that waits for it is not asked for any more.
    pub(super) fn on_refused(&mut self, why: &ClientError) {
        self.is_spent = true;
        if matches!(self.stage, Stage::Open | Stage::Ending { is_committed: true }) {
            self.stage = Stage::Broken(why.clone());
        }
    }

    /// Why what waits to be asked next cannot be.
    fn refusal(&self) -> Option<ClientError> {
        match (&self.stage, &self.steps.front()?.step) {
            (Stage::Broken(why), Step::Add(_) | Step::Offsets { .. } | Step::End { is_committed: true }) => {
                Some(why.clone())
            }
            // It broke while the commit waited, and was aborted before the commit's turn came.
            (Stage::Ending { is_committed: false }, Step::End { is_committed: true }) => {
                Some(ClientError::Invalid("the transaction is being aborted"))
            }
            _ => None,
        }
    }

    fn fence(&mut self, why: ClientError) {
        self.stage = Stage::Fenced(why);
    }

    /// Steps end in their order, however little time a later one has.
    fn next_deadline(&self) -> Option<Instant> {
        self.steps.front().map(|asked| asked.deadline)
    }

    /// Whether the step makes sense now; `Some(Ok)`: it is done already.
    fn begin(&mut self, step: &Step) -> Option<Result<(), ClientError>> {
        let invalid = |why| Some(Err(ClientError::Invalid(why)));
        match (&self.stage, step) {
            // Whether or not it is answered, the epoch that it has may be over: no transaction begins in it.
            (Stage::Unready | Stage::Ready, Step::Init) => {
                self.stage = Stage::Unready;
                None
            }
            (Stage::Fenced(_), Step::Init) => None,
            (_, Step::Init) => invalid("a transaction is not over"),
            (Stage::Fenced(why), _) => Some(Err(why.clone())),
            (Stage::Open, Step::Add(_) | Step::Offsets { .. }) => None,
            (Stage::Broken(why), Step::Add(_) | Step::Offsets { .. } | Step::End { is_committed: true }) => {
                Some(Err(why.clone()))
            }
            (Stage::Open | Stage::Broken(_), Step::End { is_committed }) => {
                self.stage = Stage::Ending { is_committed: *is_committed };
                None
            }
            // Nobody knows what became of the one before.
            (Stage::Ending { is_committed: before }, Step::End { is_committed }) if before == is_committed => None,
            _ => invalid("there is no transaction for it"),
        }
    }
}

impl Producer {
    pub fn on_begin_transaction(&mut self, turn: &mut Turn<'_>, call: CallId) {
        let begun = match &self.transactions.stage {
            Stage::Ready => Ok(Reply::Transaction),
            Stage::Fenced(why) => Err(why.clone()),
            _ => Err(ClientError::Invalid("the producer is not ready for a transaction")),
        };
        if begun.is_ok() {
            (self.transactions.stage, self.transactions.has_sent) = (Stage::Open, false);
        }
        turn.answer(call, begun);
    }

    /// Records or offsets were not taken at all. To send them again does not help, whatever was in the way.
    pub fn on_not_taken(&mut self) {
        if matches!(self.transactions.stage, Stage::Open) {
            self.transactions.on_refused(&ErrorCode::TransactionAbortable.into());
        }
    }

    pub fn on_transaction_step(&mut self, turn: &mut Turn<'_>, call: CallId, step: Step) {
        if turn.options.producer.transactional_id.is_empty() {
            return turn.answer(call, Err(ClientError::Invalid("there is no transactional.id")));
        }
        match self.transactions.begin(&step) {
            Some(result) => turn.answer(call, result.map(|()| Reply::Transaction)),
            None => {
                let is_abort = matches!(step, Step::End { is_committed: false });
                let patience = if is_abort { turn.options.api_timeout } else { turn.options.producer.block_max };
                let deadline = turn.now.monotonic + patience;
                self.transactions.steps.push_back(Asked { call, step, deadline });
            }
        }
    }

    /// Asks what is to be asked next, unless records are to go first.
    pub fn drive_transaction(
        &mut self,
        turn: &mut Turn<'_>,
        links: &mut Links,
        metadata: &mut Metadata,
        addresses: &[Address],
    ) {
        // A step that ends without being asked makes way for the next one at once.
        let mut waiting = usize::MAX;
        while self.transactions.steps.len() < waiting {
            waiting = self.transactions.steps.len();
            self.drive_step(turn, links, metadata, addresses);
        }
    }

    fn drive_step(&mut self, turn: &mut Turn<'_>, links: &mut Links, metadata: &mut Metadata, addresses: &[Address]) {
        let Some(Asked { call, step, .. }) = self.transactions.steps.front().cloned() else { return };
        if self.transactions.is_asking || self.unanswered.has_before(call) {
            return;
        }
        if let Some(why) = self.transactions.refusal() {
            return self.finish_step(turn, Err(why));
        }
        if self.transactions.rests_until > turn.now.monotonic {
            return turn.wake_at(self.transactions.rests_until);
        }
        if matches!(step, Step::End { .. }) && !self.transactions.has_sent {
            return self.finish_step(turn, Ok(()));
        }
        self.transactions.coordinators.turn_to(step.group());
        let broker = *self.transactions.coordinators.current();
        let place = match broker.map(|broker| metadata.broker(broker)).transpose() {
            Ok(Some(None)) => return,
            Ok(found) => found.flatten(),
            // It is not there yet, or no longer.
            Err(_) => {
                *self.transactions.coordinators.current() = None;
                return self.rest_step(turn);
            }
        };
        let (api, connection) = match place.and_then(|place| place.address) {
            Some(address) => (step.api(), links.ready(turn, &address, Lane::Ask)),
            None => (Api::FindCoordinator, links.any(turn, addresses, Lane::Ask)),
        };
        let Some(connection) = connection else { return };
        let deadline = turn.now.monotonic + turn.options.request_timeout;
        let version_max = if api == Api::TxnOffsetCommit { txn_offset_commit::BY_NAME_UP_TO } else { i16::MAX };
        let versions = addition::versions(turn.options, api);
        let version_max = version_max.min(*versions.end());
        let errand = Errand { api, purpose: Purpose::Transaction, deadline, version_max, is_answered: true };
        let (id, identity) = (turn.options.producer.transactional_id.clone(), self.idempotence.identity());
        let timeout = time::millis(turn.options.producer.transaction_timeout);
        let (kind, key) = self.transactions.coordinators.key(&id);
        let sent = connection.send(turn, errand, |head| match api {
            Api::FindCoordinator => find_coordinator::request_of(head, kind, key),
            _ if head.version < *versions.start() => Err(ClientError::Unsupported(api)),
            _ => step.request(head, &id, identity, timeout),
        });
        match sent {
            Ok(()) => {
                self.transactions.is_asking = true;
                // Whatever is heard of them, they may be in the transaction, and would be in the next one if it did not end.
                self.transactions.has_sent |= matches!(step, Step::Add(_) | Step::Offsets { .. }) && api == step.api();
            }
            Err(why) => self.finish_step(turn, Err(why)),
        }
    }

    /// # Errors
    /// What makes the connection not worth keeping.
    pub fn on_transaction_answer(&mut self, turn: &mut Turn<'_>, answer: &Answer) -> Result<(), ClientError> {
        self.transactions.is_asking = false;
        let Some(Asked { step, .. }) = self.transactions.steps.front().cloned() else { return Ok(()) };
        let told = match (answer.api, &step) {
            (Api::FindCoordinator, _) => {
                let (_, key) = self.transactions.coordinators.key(&turn.options.producer.transactional_id);
                let found = find_coordinator::read(answer, key);
                found.map(|broker| *self.transactions.coordinators.current() = Some(broker)).map(|()| false)
            }
            (Api::InitProducerId, _) => read_init(answer).map(|identity| self.begin_epoch(identity)).map(|()| true),
            (Api::EndTxn, _) if turn.options.is_before_kip_890 => read_unbumped_end(answer).map(|()| true),
            (Api::EndTxn, _) => read_end(answer).map(|identity| self.begin_epoch(identity)).map(|()| true),
            (api, Step::Add(addition)) if api == addition.api() => addition.read(answer).map(|()| true),
            (Api::TxnOffsetCommit, Step::Offsets { offsets, .. }) => {
                txn_offset_commit::read(answer, offsets).map(|()| true)
            }
            // Whoever asked does not wait any more.
            (Api::AddPartitionsToTxn | Api::AddOffsetsToTxn | Api::TxnOffsetCommit, _) => Ok(false),
            _ => Err(answer.bad()),
        };
        match told {
            Ok(true) => self.finish_step(turn, Ok(())),
            Ok(false) => self.transactions.failures = 0,
            Err(why @ ClientError::BadAnswer(_)) => return Err(why),
            Err(why) => self.on_step_refused(turn, why),
        }
        Ok(())
    }

    fn begin_epoch(&mut self, identity: Identity) {
        self.idempotence.begin_epoch(identity);
        self.transactions.is_spent = false;
    }

    pub fn on_transaction_lost(&mut self, turn: &mut Turn<'_>, why: ClientError) {
        self.transactions.is_spent = true;
        (self.transactions.is_asking, *self.transactions.coordinators.current()) = (false, None);
        match why.is_retriable() {
            true => self.rest_step(turn),
            false => self.finish_step(turn, Err(why)),
        }
    }

    /// Nobody answers there: another broker coordinates soon what it did.
    pub fn on_unreachable(&mut self, is_there: impl Fn(BrokerId) -> bool) {
        self.transactions.coordinators.forget(is_there);
    }

    fn on_step_refused(&mut self, turn: &mut Turn<'_>, why: ClientError) {
        let code = why.code().unwrap_or(ErrorCode::UnknownServerError);
        let is_of_group = self.transactions.coordinators.is_for_group();
        match code {
            code if code.is_retriable() => {
                if matches!(code, ErrorCode::NotCoordinator | ErrorCode::CoordinatorNotAvailable) {
                    *self.transactions.coordinators.current() = None;
                }
                self.rest_step(turn);
            }
            code if code == ErrorCode::TransactionAbortable || (is_of_group && !is_fencing(code)) => {
                self.transactions.on_refused(&why);
                self.finish_step(turn, Err(why));
            }
            _ => {
                self.transactions.fence(why.clone());
                self.finish_step(turn, Err(why));
            }
        }
    }

    fn rest_step(&mut self, turn: &mut Turn<'_>) {
        self.transactions.failures = self.transactions.failures.saturating_add(1);
        self.transactions.rests_until = turn.retry_at(self.transactions.failures);
        turn.wake_at(self.transactions.rests_until);
    }

    fn finish_step(&mut self, turn: &mut Turn<'_>, result: Result<(), ClientError>) {
        let Some(Asked { call, step, .. }) = self.transactions.steps.pop_front() else { return };
        (self.transactions.failures, self.has_moved) = (0, true);
        match (&step, &result) {
            (Step::End { .. }, Ok(())) if turn.options.is_before_kip_890 && self.transactions.is_spent => {
                self.transactions.stage = Stage::Unready;
            }
            (Step::Init | Step::End { .. }, Ok(())) => self.transactions.stage = Stage::Ready,
            (Step::Add(_) | Step::Offsets { .. }, Err(why)) => self.transactions.on_refused(why),
            _ => {}
        }
        let result = result.map(|()| Reply::Transaction);
        turn.answer(call, result.clone());
        // Who has asked for the same meanwhile has it too. To ask again would be to ask it of the next transaction.
        while result.is_ok()
            && let Some(same) = self.transactions.steps.pop_front_if(|next| next.step.repeats(&step))
        {
            turn.answer(same.call, result.clone());
        }
    }

    /// Whoever waits for too long is told so: what he asked for may happen.
    pub(super) fn expire_steps(&mut self, turn: &mut Turn<'_>) {
        while self.transactions.next_deadline().is_some_and(|deadline| deadline <= turn.now.monotonic) {
            self.finish_step(turn, Err(ClientError::TimedOut(None)));
        }
    }

    pub(super) fn next_step_deadline(&self) -> Option<Instant> {
        self.transactions.next_deadline()
    }

    /// Whether the call was there.
    pub(super) fn cancel_step(&mut self, call: CallId) -> bool {
        let Some(at) = self.transactions.steps.iter().position(|asked| asked.call == call) else { return false };
        // Nobody knows whether they are in the transaction.
        if let Some(Asked { step: Step::Add(_) | Step::Offsets { .. }, .. }) = self.transactions.steps.remove(at) {
            self.transactions.on_refused(&ClientError::Cancelled);
        }
        true
    }
}

impl Step {
    fn repeats(&self, before: &Self) -> bool {
        match (self, before) {
            (Self::End { is_committed }, Self::End { is_committed: before }) => is_committed == before,
            both => matches!(both, (Self::Init, Self::Init)),
        }
    }

    /// Whose coordinator is asked, if not that of the transaction.
    fn group(&self) -> Option<&str> {
        let Self::Offsets { member, .. } = self else { return None };
        Some(&member.group)
    }

    fn api(&self) -> Api {
        match self {
            Self::Init => Api::InitProducerId,
            Self::Add(addition) => addition.api(),
            Self::Offsets { .. } => Api::TxnOffsetCommit,
            Self::End { .. } => Api::EndTxn,
        }
    }

    fn request(
        &self,
        head: Head<'_>,
        id: &str,
        identity: Option<Identity>,
        timeout_ms: i32,
    ) -> Result<Frame, ClientError> {
        let Identity { id: producer_id, epoch } = identity.unwrap_or(Identity { id: -1, epoch: -1 });
        match self {
            Self::Init => {
                let mut request = InitProducerIdRequest::default();
                request.transactional_id = Some(StrBytes::from(id));
                request.transaction_timeout_ms = timeout_ms;
                head.frame(&request)
            }
            Self::Add(addition) => addition.request(head, id, Identity { id: producer_id, epoch }),
            Self::Offsets { member, offsets, .. } => {
                txn_offset_commit::request(head, (id, producer_id, epoch), member, offsets)
            }
            Self::End { is_committed } => {
                let mut request = EndTxnRequest::default();
                request.transactional_id = StrBytes::from(id);
                (request.producer_id, request.producer_epoch) = (producer_id, epoch);
                request.committed = *is_committed;
                head.frame(&request)
            }
        }
    }
}

/// Its epoch is not the producer's any more, or its id.
fn is_fencing(code: ErrorCode) -> bool {
    matches!(
        code,
        ErrorCode::ProducerFenced
            | ErrorCode::InvalidProducerEpoch
            | ErrorCode::InvalidProducerIdMapping
            | ErrorCode::TransactionalIdAuthorizationFailed
    )
}

fn read_init(answer: &Answer) -> Result<Identity, ClientError> {
    let told: InitProducerIdResponse = answer.decode()?;
    identity(answer, told.error_code, (told.producer_id, told.producer_epoch))
}

fn read_end(answer: &Answer) -> Result<Identity, ClientError> {
    let told: EndTxnResponse = answer.decode()?;
    identity(answer, told.error_code, (told.producer_id, told.producer_epoch))
}

fn read_unbumped_end(answer: &Answer) -> Result<(), ClientError> {
    ClientError::from_answer(answer.decode::<EndTxnResponse>()?.error_code, None).map_or(Ok(()), Err)
}

fn identity(answer: &Answer, error: i16, (id, epoch): (ProducerId, ProducerEpoch)) -> Result<Identity, ClientError> {
    match ClientError::from_answer(error, None) {
        Some(error) => Err(error),
        None if id < 0 || epoch < 0 => Err(answer.bad()),
        None => Ok(Identity { id, epoch }),
    }
}
