//! WriteTxnMarkers (key 27, versions 1–2)
//!
//! Behaviour
//! - A transaction's coordinator tells the leaders of its partitions how it ended; each writes that down for its readers and
//!   answers when all in-sync replicas have it. `kafka-transactions abort` asks the same for a transaction that hangs.
//! - A marker of a coordinator that another has followed is TRANSACTION_COORDINATOR_FENCED, of a producer's earlier epoch
//!   INVALID_PRODUCER_EPOCH.
//! - In `__consumer_offsets` the group's coordinator learns by it which offsets count.
//!
//! Versions
//! - 2 whether every end of a transaction raises the producer's epoch (KIP-1228)
//!
//! Differs from Kafka
//! - Once a request has written 50,000 markers, or queued 64 MiB for storage, its others are REQUEST_TIMED_OUT, and their coordinator sends
//!   them again. So is one for a group's coordinator that has 10,000 decisions and markers which are not committed.
//! - A marker is written whatever the topic's `max.message.bytes`. Where it is larger, Kafka's transaction stays prepared.

use std::sync::Arc;

use kafka_wire::{
    WriteTxnMarkersRequest, WriteTxnMarkersResponse,
    write_txn_markers_request::{WritableTxnMarker, WritableTxnMarkerTopic},
    write_txn_markers_response::{
        WritableTxnMarkerPartitionResult, WritableTxnMarkerResult, WritableTxnMarkerTopicResult,
    },
};
use kafka_wire_core::StrBytes;

use super::{Ask, Handled, produce::Place};
use crate::{
    broker::{
        Topics,
        groups::Groups,
        wait::produce::{AppendAnswer, Awaited, ParkedProduce, ProduceWaits},
    },
    config::topic::OFFSETS_TOPIC,
    coordinator::{
        Shard,
        transaction::{Marking, NamedPartition},
    },
    error::ErrorCode,
    ids::*,
    record::internal::TransactionMarker,
    turn::Turn,
};

const ACKS_TIMEOUT_MS: i32 = 30_000;
/// What one request adds to what waits for storage (P3). It may have any number of markers for one log, and each may roll that, with a
/// snapshot of all producers before it. What others have queued does not count: transactions end however busy the disk is.
const QUEUED_BYTES_MAX: u64 = 64 * 1024 * 1024;
/// Four bytes ask for one, which takes a kilobyte until storage has it (P3). A coordinator of ours sends fewer.
const WRITTEN_MAX: usize = 50_000;
/// From this `transaction.version` on every end raises the producer's epoch.
const BUMPED_FROM: i8 = 2;

/// What became of each marker in each partition.
#[derive(Clone, Debug)]
pub(in crate::broker) struct MarkersAnswer {
    response: WriteTxnMarkersResponse,
    /// A `Place` counts topics through all markers. Of each: its marker's place, and its own in that.
    topics: Vec<(usize, usize)>,
}

impl MarkersAnswer {
    pub fn set_failed(&mut self, turn: &mut Turn<'_>, ask: Ask, place: Place, error: ErrorCode) {
        if let Some(row) = self.at(place) {
            row.error_code = ask.refuse(turn, error);
        }
    }

    /// Markers, topics and partitions.
    pub fn rows(&self) -> usize {
        let of_marker = |marker: &WritableTxnMarkerResult| {
            1 + marker.topics.iter().map(|topic| 1 + topic.partitions.len()).sum::<usize>()
        };
        self.response.markers.iter().map(of_marker).sum()
    }

    fn at(&mut self, Place(topic, partition): Place) -> Option<&mut WritableTxnMarkerPartitionResult> {
        let (marker, topic) = *self.topics.get(topic as usize)?;
        self.response.markers.get_mut(marker)?.topics.get_mut(topic)?.partitions.get_mut(partition as usize)
    }

    pub fn reply(&self, ask: Ask) -> Handled {
        ask.reply(&self.response)
    }
}

impl Topics {
    pub(in crate::broker) fn on_write_txn_markers(
        &mut self,
        turn: &mut Turn<'_>,
        ask: Ask,
        request: &WriteTxnMarkersRequest,
        (groups, waits): (&mut Groups, &mut ProduceWaits),
    ) -> Handled {
        let (mut response, mut topics, mut awaited) = (WriteTxnMarkersResponse::default(), Vec::new(), Vec::new());
        let enough = self.dir.queued_bytes() + QUEUED_BYTES_MAX;
        for asked in &request.markers {
            let marker = TransactionMarker {
                producer_id: asked.producer_id,
                producer_epoch: asked.producer_epoch,
                coordinator_epoch: asked.coordinator_epoch,
                is_committed: asked.transaction_result,
            };
            let is_bumped = asked.transaction_version >= BUMPED_FROM;
            let mut told = WritableTxnMarkerResult::default();
            told.producer_id = asked.producer_id;
            for topic in &asked.topics {
                let mut rows = WritableTxnMarkerTopicResult::default();
                rows.name = topic.name.clone();
                let name = topic.name.as_str();
                for index in &topic.partition_indexes {
                    let mut row = WritableTxnMarkerPartitionResult::default();
                    row.partition_index = *index;
                    let ended = match awaited.len() < WRITTEN_MAX && self.dir.queued_bytes() < enough {
                        true => self.end_transaction(turn, ask.request, (name, *index), (&marker, is_bumped), groups),
                        false => Err(ErrorCode::RequestTimedOut),
                    };
                    let place = Place(topics.len() as u32, rows.partitions.len() as u32);
                    match ended {
                        Ok((id, end)) => awaited.push(Awaited { id, end, place }),
                        Err(error) => row.error_code = ask.refuse(turn, error),
                    }
                    rows.partitions.push(row);
                }
                topics.push((response.markers.len(), told.topics.len()));
                told.topics.push(rows);
            }
            response.markers.push(told);
        }
        let answer = AppendAnswer::Markers(MarkersAnswer { response, topics });
        waits.finish(turn, self, ParkedProduce { ask, is_all: true, answer, awaited }, ACKS_TIMEOUT_MS)
    }

    fn end_transaction(
        &mut self,
        turn: &mut Turn<'_>,
        request: RequestId,
        (topic, index): (&str, PartitionIndex),
        (marker, is_bumped): (&TransactionMarker, bool),
        groups: &mut Groups,
    ) -> Result<(TopicPartition, Offset), ErrorCode> {
        let id = self.readable(topic, index)?.id();
        // Whoever reads the log for its groups would have to begin anew.
        let coordinator = match topic == OFFSETS_TOPIC {
            true => Some(groups.coordinator_of(id).map_err(|_| ErrorCode::NotLeaderOrFollower)?),
            false => None,
        };
        // P3: it keeps each until that is committed.
        if coordinator.as_ref().is_some_and(|found| !found.has_room_to_decide()) {
            return Err(ErrorCode::RequestTimedOut);
        }
        let partition = self.partitions.get_mut(id).ok_or(ErrorCode::UnknownTopicOrPartition)?;
        let end = partition.end_transaction(turn, &mut self.dir, request, (marker, is_bumped))?;
        if let Some(coordinator) = coordinator {
            coordinator.on_marker(end - 1, marker);
        }
        self.touch(id);
        Ok((id, end))
    }
}

/// What a coordinator asks of one broker.
pub(in crate::broker) fn request(marking: &[Marking]) -> WriteTxnMarkersRequest {
    let mut request = WriteTxnMarkersRequest::default();
    request.markers = marking.iter().map(written).collect();
    request
}

fn written(Marking { marker, is_bumped, partitions, .. }: &Marking) -> WritableTxnMarker {
    let mut written = WritableTxnMarker::default();
    (written.producer_id, written.producer_epoch) = (marker.producer_id, marker.producer_epoch);
    (written.coordinator_epoch, written.transaction_result) = (marker.coordinator_epoch, marker.is_committed);
    written.transaction_version = if *is_bumped { BUMPED_FROM } else { 0 };
    for (topic, index) in partitions {
        match written.topics.last_mut().filter(|last| *last.name == **topic) {
            Some(last) => last.partition_indexes.push(*index),
            None => {
                let mut of_topic = WritableTxnMarkerTopic::default();
                (of_topic.name, of_topic.partition_indexes) = (StrBytes::from(&**topic), vec![*index]);
                written.topics.push(of_topic);
            }
        }
    }
    written
}

/// What came of each marker, in the order asked.
pub(in crate::broker) fn answer(response: WriteTxnMarkersResponse) -> Vec<Vec<(NamedPartition, Option<ErrorCode>)>> {
    let error = |code: i16| (code != 0).then(|| ErrorCode::from_code(code).unwrap_or(ErrorCode::UnknownServerError));
    let of_marker = |marker: WritableTxnMarkerResult| {
        let rows = marker.topics.into_iter().flat_map(|topic| {
            let name: Arc<str> = Arc::from(&*topic.name);
            topic
                .partitions
                .into_iter()
                .map(move |row| ((Arc::clone(&name), row.partition_index), error(row.error_code)))
        });
        rows.collect()
    };
    response.markers.into_iter().map(of_marker).collect()
}
