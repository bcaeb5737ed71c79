//! What a broker says of the batches of a request (`Sender.completeBatch`, `TransactionManager.canRetry`).

use kafka_wire::{ProduceResponse, produce_response::PartitionProduceResponse};
use kafka_wire_core::StrBytes;

use super::sender::{Request, SentBatch};
use crate::{
    client::{ClientError, message::Answer},
    effect::Address,
    error::ErrorCode,
    ids::{BrokerId, LeaderEpoch, Offset},
    sorted::SortedMap,
    time::Timestamp,
};

/// The earliest version that tells topics by their id (KIP-516).
const TOPIC_IDS_FROM: i16 = 13;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Outcome {
    Kept {
        /// `None`: it was there already, and the broker has forgotten where.
        base_offset: Option<Offset>,
        append_time: Option<Timestamp>,
    },
    /// Send it again as it is: it may be there already, and then it is found.
    Again(ClientError),
    /// The broker has another count of what this producer sent.
    Miscounted(ClientError),
    /// Two smaller ones may be taken.
    TooLarge(ClientError),
    Refused(Refusal),
    /// As `Refused`, and the producer id is fenced for good.
    Fenced(ClientError),
}

/// A batch that the broker will never take.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Refusal {
    pub error: ClientError,
    /// The records that it is refused for, and what the broker says of each (KIP-467). None: it says nothing.
    pub records: SortedMap<u32, Option<String>>,
}

/// Of one batch.
#[derive(Debug)]
pub(super) struct Told {
    pub outcome: Outcome,
    /// Who leads the partition now, if the broker says so (KIP-951).
    pub leader: Option<(BrokerId, LeaderEpoch, Option<Address>)>,
}

/// One for each batch of the request.
///
/// # Errors
/// `BadAnswer` if it says nothing of one.
pub(super) fn read(answer: &Answer, request: &Request) -> Result<Vec<Told>, ClientError> {
    let told: ProduceResponse = answer.decode()?;
    let each = |batch: &SentBatch| {
        let partition = find(&told, answer.version, batch).ok_or(answer.bad())?;
        let leader = &partition.current_leader;
        let endpoint = told.node_endpoints.iter().find(|node| node.node_id == leader.leader_id);
        let address = endpoint
            .and_then(|node| Some(Address { host: node.host.to_string(), port: u16::try_from(node.port).ok()? }));
        let is_told = leader.leader_id >= 0 && leader.leader_epoch >= 0;
        let leader = is_told.then_some((BrokerId(leader.leader_id), leader.leader_epoch, address));
        Ok(Told { outcome: outcome(partition, batch)?, leader })
    };
    request.batches.iter().map(each).collect()
}

fn find<'a>(told: &'a ProduceResponse, version: i16, batch: &SentBatch) -> Option<&'a PartitionProduceResponse> {
    let topic = told.responses.iter().find(|topic| match version {
        ..TOPIC_IDS_FROM => *topic.name == *batch.topic,
        _ => topic.topic_id.to_bytes() == batch.topic_id.0,
    })?;
    topic.partition_responses.iter().find(|partition| partition.index == batch.partition)
}

fn outcome(partition: &PartitionProduceResponse, batch: &SentBatch) -> Result<Outcome, ClientError> {
    let Some(error) = ClientError::from_answer(partition.error_code, partition.error_message.as_deref()) else {
        return Ok(Outcome::Kept {
            base_offset: (partition.base_offset >= 0).then_some(partition.base_offset),
            append_time: (partition.log_append_time_ms >= 0).then_some(Timestamp(partition.log_append_time_ms)),
        });
    };
    Ok(match error.code().unwrap_or(ErrorCode::UnknownServerError) {
        // So old that the broker has forgotten where it is, but it is there.
        ErrorCode::DuplicateSequenceNumber => Outcome::Kept { base_offset: None, append_time: None },
        // The broker will know its log start in time.
        ErrorCode::UnknownProducerId if batch.producer.is_some() && partition.log_start_offset == -1 => {
            Outcome::Again(error)
        }
        ErrorCode::UnknownProducerId | ErrorCode::OutOfOrderSequenceNumber if batch.producer.is_some() => {
            Outcome::Miscounted(error)
        }
        ErrorCode::ProducerFenced | ErrorCode::InvalidProducerIdMapping => Outcome::Fenced(error),
        ErrorCode::MessageTooLarge => Outcome::TooLarge(error),
        code if code.is_retriable() => Outcome::Again(error),
        _ => Outcome::Refused(Refusal { error, records: refused(partition) }),
    })
}

fn refused(partition: &PartitionProduceResponse) -> SortedMap<u32, Option<String>> {
    let words = |text: &StrBytes| text.to_string();
    let errors = partition.record_errors.iter();
    errors
        .filter_map(|error| {
            Some((u32::try_from(error.batch_index).ok()?, error.batch_index_error_message.as_ref().map(words)))
        })
        .collect()
}

impl Refusal {
    pub fn of(error: ClientError) -> Self {
        Self { error, records: SortedMap::new() }
    }

    /// What the record at `index` is answered with.
    pub fn of_record(&self, index: u32) -> ClientError {
        match (&self.error, self.records.get(&index)) {
            (ClientError::Kafka(code, _), Some(Some(words))) => ClientError::Kafka(*code, Some(words.clone())),
            (ClientError::Kafka(code, _), None) if !self.records.is_empty() => {
                ClientError::Kafka(*code, Some("another record of its batch was refused".to_owned()))
            }
            (error, _) => error.clone(),
        }
    }
}
