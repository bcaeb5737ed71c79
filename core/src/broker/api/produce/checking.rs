//! A Produce before its first append: its batches are checked one by one, over as many turns as that takes.

use bytes::Bytes;

use super::{ACKS_ALL, check_in_sync, with_log_start};
use crate::{
    broker::{
        Topics,
        api::Ask,
        wait::{asking::Verified, unpacking::Share},
    },
    effect::Frame,
    error::ErrorCode,
    ids::*,
    record::{Batch, BatchError, Compression},
    replica::{AppendRefused, Partition, RECORD_ERRORS_MAX, Valid},
    turn::Turn,
    wire::produce::{ProduceRequest, ProduceTopic},
};

/// The first version in which a batch may be compressed with zstd (KIP-110).
const ZSTD_FROM: i16 = 7;
/// The first version that knows TRANSACTION_ABORTABLE.
const ABORTABLE_FROM: i16 = 11;
/// P3: a hundred bytes for each partition may be a megabyte in the codec of their topic.
const GROWN_BYTES_MAX: u64 = 32 << 20;

#[derive(Clone, Debug)]
pub(in crate::broker) struct Checking {
    pub ask: Ask,
    pub(super) request: ProduceRequest,
    pub verified: Verified,
    /// What the request was read from.
    pub body: Bytes,
    pub(super) keeps: Keeps,
    /// Of each batch so far, in the order of the request.
    pub(super) checked: Vec<(TopicPartition, Result<Valid, AppendRefused>)>,
    /// Where in the request the next one is: its topic, and its place in that.
    next: (usize, usize),
    /// Wrong records that the answer may still name.
    errors_left: usize,
    grown_bytes: u64,
}

impl Checking {
    pub fn new(ask: Ask, request: ProduceRequest, body: Bytes, verified: Verified) -> Self {
        let (keeps, checked) = (Keeps::of(&request.topics, body.len() as u64), Vec::new());
        Self {
            ask,
            request,
            verified,
            body,
            keeps,
            checked,
            next: (0, 0),
            errors_left: RECORD_ERRORS_MAX,
            grown_bytes: 0,
        }
    }

    /// True once all are checked. False: the next one takes effort, and the share is spent.
    pub(super) fn go_on(&mut self, turn: &Turn<'_>, topics: &Topics, share: &mut Share) -> bool {
        while let Some(topic) = self.request.topics.get(self.next.0) {
            let named = TopicId(topic.id.to_bytes());
            let found = topics.find(&topic.name, named).map(|topic| topic.id);
            for sent in &topic.partitions[self.next.1..] {
                let id = TopicPartition { topic: found.unwrap_or(named), partition: sent.partition };
                let admitted =
                    found.map_err(AppendRefused::from).and_then(|_| self.admit(topics, id, sent.records.as_ref()));
                let takes_effort =
                    admitted.as_ref().is_ok_and(|(partition, batch)| partition.takes_effort(batch.header()));
                if takes_effort && share.is_spent() {
                    return false;
                }
                let mut valid = admitted.and_then(|(partition, batch)| {
                    let valid = share.spend(turn.now.monotonic, |effort| partition.validate(turn, batch, effort));
                    valid.map_err(|refused| with_log_start(refused, partition.log().log_start_offset()))
                });
                match &mut valid {
                    Ok(valid) => {
                        self.grown_bytes +=
                            (valid.size() as u64).saturating_sub(sent.records.as_ref().map_or(0, Frame::len));
                    }
                    Err(refused) => {
                        refused.records = refused.records.iter().copied().take(self.errors_left).collect();
                        self.errors_left -= refused.records.len();
                    }
                }
                self.checked.push((id, valid));
                self.next.1 += 1;
            }
            self.next = (self.next.0 + 1, 0);
        }
        true
    }

    /// All that can be said against a batch without reading its records, in Kafka's order.
    fn admit<'a>(
        &self,
        topics: &'a Topics,
        id: TopicPartition,
        sent: Option<&Frame>,
    ) -> Result<(&'a Partition, Batch), AppendRefused> {
        let (version, acks) = (self.ask.version, self.request.acks);
        if !matches!(acks, ACKS_ALL..=1) {
            return Err(ErrorCode::InvalidRequiredAcks.into());
        }
        let batch = only_batch(version, self.keeps.records(sent))?;
        if batch.header().is_transactional() && self.request.transactional_id.is_none() {
            return Err(ErrorCode::TransactionalIdAuthorizationFailed.into());
        }
        let topic = topics.catalog.topic(id.topic);
        if let Some(error) = topic.and_then(|topic| self.verified.error(&topic.name, id.partition)) {
            return Err(unverified(version, error));
        }
        let partition = topics.partition(id.topic, id.partition)?;
        let header = batch.header();
        if header.is_transactional()
            && self.verified.may_be_left_out(id)
            && !partition.log().producers().has_transaction(header.producer_id, header.producer_epoch)
        {
            // So it was when the request came. Its producer sends it again.
            return Err(ErrorCode::NotLeaderOrFollower.into());
        }
        if topic.is_some_and(|topic| topic.is_internal) {
            return Err(AppendRefused::new(ErrorCode::InvalidTopicException, "Cannot append to an internal topic"));
        }
        check_in_sync(partition, acks)
            .map_err(|refused| with_log_start(refused, partition.log().log_start_offset()))?;
        partition.check_writable(&topics.dir)?;
        if self.grown_bytes >= GROWN_BYTES_MAX && batch.header().compression() != Ok(Compression::None) {
            // A producer that hears of it sends it again, and the batches before it no more.
            let why = "The batches before this one have grown too large by their topics' compression.type";
            return Err(AppendRefused::new(ErrorCode::RequestTimedOut, why));
        }
        Ok((partition, batch))
    }
}

/// What the transaction's coordinator says against a batch, as producers understand it.
fn unverified(version: i16, error: ErrorCode) -> AppendRefused {
    match error {
        ErrorCode::ProducerFenced => ErrorCode::InvalidProducerEpoch.into(),
        ErrorCode::TransactionAbortable if version < ABORTABLE_FROM => {
            AppendRefused::new(ErrorCode::InvalidTxnState, "Partition was not added to the transaction")
        }
        // Older producers do not try again after all of these; after this one they do.
        ErrorCode::ConcurrentTransactions
        | ErrorCode::NetworkException
        | ErrorCode::CoordinatorLoadInProgress
        | ErrorCode::CoordinatorNotAvailable
        | ErrorCode::NotCoordinator => AppendRefused::new(
            ErrorCode::NotEnoughReplicas,
            "Unable to verify the partition has been added to the transaction",
        ),
        error => error.into(),
    }
}

/// The one batch a partition of a request carries (`ProduceRequest.validateRecords`).
fn only_batch(version: i16, bytes: Bytes) -> Result<Batch, AppendRefused> {
    let batch = Batch::parse(bytes).map_err(|why| match why {
        BatchError::Truncated => AppendRefused::new(
            ErrorCode::InvalidRecord,
            "A Produce request must have exactly one record batch per partition",
        ),
        BatchError::Magic(magic @ (..0 | 3..)) => {
            AppendRefused::new(ErrorCode::CorruptMessage, format!("Invalid magic found in record: {magic}"))
        }
        BatchError::Magic(_) => AppendRefused::new(
            ErrorCode::InvalidRecord,
            "A Produce request may only contain record batches with magic version 2",
        ),
        other => AppendRefused::new(other.code(), other.why()),
    })?;
    if version < ZSTD_FROM && batch.header().compression() == Ok(Compression::Zstd) {
        let why = "Produce requests before version 7 must not use ZStandard compression";
        return Err(AppendRefused::new(ErrorCode::UnsupportedCompressionType, why));
    }
    Ok(batch)
}

/// Whether records stay where they came in: not if they would pin a frame of which they are less than half.
#[derive(Clone, Copy, Debug)]
pub(super) struct Keeps {
    pub buffer: bool,
}

impl Keeps {
    fn of(topics: &[ProduceTopic], frame_bytes: u64) -> Self {
        let sent = topics.iter().flat_map(|topic| &topic.partitions).filter_map(|sent| sent.records.as_ref());
        Self { buffer: sent.map(Frame::len).sum::<u64>() * 2 >= frame_bytes }
    }

    fn records(self, sent: Option<&Frame>) -> Bytes {
        let bytes = sent.map_or_default(Frame::to_bytes);
        if self.buffer { bytes } else { Bytes::copy_from_slice(&bytes) }
    }
}
