//! AddPartitionsToTxn and AddOffsetsToTxn: what a producer from before KIP-890 tells its coordinator before it writes. librdkafka and
//! Java clients before 4.0 are such.

use std::ops::RangeInclusive;

use kafka_wire::{
    AddOffsetsToTxnRequest, AddOffsetsToTxnResponse, AddPartitionsToTxnRequest, AddPartitionsToTxnResponse,
    add_partitions_to_txn_request::AddPartitionsToTxnTopic,
};

use super::idempotence::Identity;
use crate::{
    client::{
        ClientError, ClientOptions,
        message::{Answer, Head},
    },
    effect::Frame,
    ids::PartitionIndex,
    wire::Api,
};

/// What becomes part of a transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Addition {
    Partition(String, PartitionIndex),
    /// The partition in which the offsets of this group are kept.
    Offsets(String),
}

/// Which of them a transaction may speak. From those of KIP-890 on brokers add to it, and its end brings the next epoch.
pub(super) fn versions(options: &ClientOptions, api: Api) -> RangeInclusive<i16> {
    let (last_before, first_of) = match api {
        Api::Produce => (10, 12),
        Api::TxnOffsetCommit | Api::EndTxn => (3, 5),
        Api::InitProducerId => (4, 0),
        Api::AddPartitionsToTxn | Api::AddOffsetsToTxn => return 0..=3,
        _ => return 0..=i16::MAX,
    };
    if options.is_before_kip_890 { 0..=last_before } else { first_of..=i16::MAX }
}

impl Addition {
    pub(in crate::client) fn api(&self) -> Api {
        match self {
            Self::Partition(..) => Api::AddPartitionsToTxn,
            Self::Offsets(_) => Api::AddOffsetsToTxn,
        }
    }

    pub(super) fn request(&self, head: Head<'_>, id: &str, producer: Identity) -> Result<Frame, ClientError> {
        match self {
            Self::Partition(topic, partition) => {
                let mut row = AddPartitionsToTxnTopic::default();
                (row.name, row.partitions) = (topic.as_str().into(), vec![*partition]);
                let mut request = AddPartitionsToTxnRequest::default();
                (request.v3_and_below_transactional_id, request.v3_and_below_topics) = (id.into(), vec![row]);
                (request.v3_and_below_producer_id, request.v3_and_below_producer_epoch) = (producer.id, producer.epoch);
                head.frame(&request)
            }
            Self::Offsets(group) => {
                let mut request = AddOffsetsToTxnRequest::default();
                (request.transactional_id, request.group_id) = (id.into(), group.as_str().into());
                (request.producer_id, request.producer_epoch) = (producer.id, producer.epoch);
                head.frame(&request)
            }
        }
    }

    pub(super) fn read(&self, answer: &Answer) -> Result<(), ClientError> {
        let error = match self {
            Self::Partition(..) => {
                let told: AddPartitionsToTxnResponse = answer.decode()?;
                let topic = told.results_by_topic_v3_and_below.first();
                topic.and_then(|topic| topic.results_by_partition.first()).ok_or(answer.bad())?.partition_error_code
            }
            Self::Offsets(_) => answer.decode::<AddOffsetsToTxnResponse>()?.error_code,
        };
        ClientError::from_answer(error, None).map_or(Ok(()), Err)
    }
}
