//! ListOffsets (key 2, versions 1–11)
//!
//! Behaviour
//! - Tells of each partition the first offset (-2), the one that the next record gets (-1), the first record at or after
//!   a time, or the first with the largest time (-3). What lies at or beyond the high watermark is not told: -1 and -1.
//!   Readers of committed records see no further than to the first transaction that is open.
//! - Who has a replica id but -1 sees up to the log's end. Brokers do not come here, but kafka-python 3.0.0 to 3.0.11 say 0.
//! - Replica id -2 is answered by replicas that follow, too.
//! - A search for a time that needs bytes from storage waits in `wait/list_offsets`.
//! - There is no tiered storage: what is local begins where the log does (-4), nothing is tiered (-5) and nothing is on
//!   its way there (-6).
//! - A leader that does not know yet how far its replicas are has no end to tell, nor that there is no record of a time:
//!   OFFSET_NOT_AVAILABLE (KIP-207).
//! - A client that names the current leader epoch and is behind is FENCED_LEADER_EPOCH, ahead UNKNOWN_LEADER_EPOCH; a
//!   partition that is named twice is INVALID_REQUEST, a special time that the version does not have UNSUPPORTED_VERSION,
//!   an isolation level that there is not UNKNOWN_SERVER_ERROR.
//! - A replica that does not lead looks at that epoch first, and only then says NOT_LEADER_OR_FOLLOWER.
//!
//! Versions
//! - 2 isolation level · 4 leader epochs · 6 flexible · 7 largest time (KIP-734) · 8 local start (KIP-405)
//! - 9 tiered (KIP-1005) · 10 timeout · 11 on its way to be tiered (KIP-1023)
//!
//! Differs from Kafka
//! - A partition that is named twice is refused at each of its places; Kafka refuses it once.
//! - A search for a time goes on in the next segment where its records are deleted or compacted away; Kafka finds nothing then.

use std::collections::VecDeque;

use kafka_wire::{
    ListOffsetsRequest, ListOffsetsResponse,
    list_offsets_request::ListOffsetsPartition,
    list_offsets_response::{ListOffsetsPartitionResponse, ListOffsetsTopicResponse},
};

use super::{Ask, Handled, named_twice};
use crate::{
    broker::{
        Topics,
        wait::{
            Waits,
            list_offsets::{OffsetSearch, Sought},
        },
    },
    error::ErrorCode,
    ids::*,
    log::TimestampSearch,
    record::Effort,
    replica::{Partition, Sight},
    sorted::SortedMap,
    time::Timestamp,
    turn::Turn,
};

/// Times that are none (`ListOffsetsRequest`), and the version each came with.
const LATEST: i64 = -1;
const EARLIEST: i64 = -2;
const MAX_TIMESTAMP: i64 = -3;
const EARLIEST_LOCAL: i64 = -4;
const LATEST_TIERED: i64 = -5;
const EARLIEST_PENDING_UPLOAD: i64 = -6;
/// By rising distance from 0.
const SPECIAL_SINCE: [(i64, i16); 6] = [
    (LATEST, 1),
    (EARLIEST, 1),
    (MAX_TIMESTAMP, 7),
    (EARLIEST_LOCAL, 8),
    (LATEST_TIERED, 9),
    (EARLIEST_PENDING_UPLOAD, 11),
];

/// `IsolationLevel`.
const READ_UNCOMMITTED: i8 = 0;
const READ_COMMITTED: i8 = 1;
/// `ListOffsetsRequest.CONSUMER_REPLICA_ID`.
const CONSUMER: i32 = -1;
/// `ListOffsetsRequest.DEBUGGING_REPLICA_ID`.
const DEBUGGER: i32 = -2;

impl Topics {
    pub(in crate::broker) fn on_list_offsets(
        &mut self,
        turn: &mut Turn<'_>,
        ask: Ask,
        request: ListOffsetsRequest,
        waits: &mut Waits,
    ) -> Handled {
        // Each name by a number, so that a long one is not compared again for each of its partitions.
        let numbers: SortedMap<&str, usize> = request.topics.iter().map(|topic| &*topic.name).zip(0..).collect();
        let twice = named_twice(request.topics.iter().flat_map(|topic| {
            let number = numbers.get(&*topic.name);
            topic.partitions.iter().map(move |asked| (number, asked.partition_index))
        }));
        let mut response = ListOffsetsResponse::default();
        let mut sought = VecDeque::new();
        for topic in &request.topics {
            let mut told = ListOffsetsTopicResponse::default();
            told.name = topic.name.clone();
            let name = topic.name.as_str();
            let number = numbers.get(name);
            for asked in &topic.partitions {
                let mut row = ListOffsetsPartitionResponse::default();
                row.partition_index = asked.partition_index;
                let is_twice = twice.contains(&(number, asked.partition_index));
                let looked = check(ask, &request, is_twice, asked).and_then(|()| self.look_up(&request, name, asked));
                match looked {
                    Ok((id, None)) => {
                        let place = (response.topics.len() as u32, told.partitions.len() as u32);
                        sought.push_back(Sought { id, place, timestamp: asked.timestamp, sight: sight(&request) });
                    }
                    Ok((_, Some(found))) => tell(ask, &mut row, &found),
                    Err(error) => row.error_code = refuse(turn, ask, error),
                }
                told.partitions.push(row);
            }
            response.topics.push(told);
        }
        let search = OffsetSearch::new(turn, ask, response, sought, request.timeout_ms);
        waits.list_offsets.go_on(turn, self, &mut waits.unpacking, search)
    }

    /// `None`: it has to be searched for.
    fn look_up(
        &self,
        request: &ListOffsetsRequest,
        topic: &str,
        asked: &ListOffsetsPartition,
    ) -> Result<(TopicPartition, Option<TimestampSearch>), ErrorCode> {
        let partition = self.replica(topic, asked.partition_index)?;
        partition.check_leader_epoch(asked.current_leader_epoch)?;
        if !partition.is_led() && request.replica_id != DEBUGGER {
            return Err(ErrorCode::NotLeaderOrFollower);
        }
        let sight = sight(request);
        let at = |offset, leader_epoch| TimestampSearch::Found { timestamp: Timestamp::NONE, offset, leader_epoch };
        let found = match asked.timestamp {
            LATEST if is_unsure(partition, sight) => return Err(ErrorCode::OffsetNotAvailable),
            LATEST => at(partition.end_of(sight), partition.leader_epoch()),
            EARLIEST | EARLIEST_LOCAL => at(partition.log().log_start_offset(), partition.start_epoch().unwrap_or(-1)),
            LATEST_TIERED | EARLIEST_PENDING_UPLOAD => TimestampSearch::NotFound,
            _ => return Ok((partition.id(), None)),
        };
        Ok((partition.id(), Some(found)))
    }

    /// Looks for the first record at or after `timestamp`, or with the largest one, as far as memory goes.
    pub(in crate::broker) fn search(
        &self,
        Sought { id, timestamp, sight, .. }: Sought,
        effort: &mut Effort,
    ) -> Result<TimestampSearch, ErrorCode> {
        let log = self.searched(id, sight)?.log();
        let found = match timestamp {
            MAX_TIMESTAMP => log.search_max_timestamp(effort),
            time => log.search_timestamp(Timestamp(time), effort),
        };
        self.visible(id, found, sight)
    }

    /// The replica in which a search goes on. Who sees all of a log relies on no watermark, and so on no leader.
    pub(in crate::broker) fn searched(&self, id: TopicPartition, sight: Sight) -> Result<&Partition, ErrorCode> {
        if sight == Sight::All { self.replica_by_id(id) } else { self.readable_by_id(id) }
    }

    /// What of a search's end a client may see.
    pub(in crate::broker) fn visible(
        &self,
        id: TopicPartition,
        found: TimestampSearch,
        sight: Sight,
    ) -> Result<TimestampSearch, ErrorCode> {
        let partition = self.searched(id, sight)?;
        let seen = match found {
            TimestampSearch::Found { offset, .. } if offset >= partition.end_of(sight) => TimestampSearch::NotFound,
            seen => seen,
        };
        match seen {
            TimestampSearch::NotFound if is_unsure(partition, sight) => Err(ErrorCode::OffsetNotAvailable),
            seen => Ok(seen),
        }
    }
}

/// Clients from before KIP-207 are told something that they know to try again after.
pub(in crate::broker) fn refuse(turn: &mut Turn<'_>, ask: Ask, error: ErrorCode) -> i16 {
    let is_unknown = error == ErrorCode::OffsetNotAvailable && ask.version < 5;
    ask.refuse(turn, if is_unknown { ErrorCode::LeaderNotAvailable } else { error })
}

fn sight(request: &ListOffsetsRequest) -> Sight {
    match (request.replica_id, request.isolation_level) {
        (CONSUMER, READ_COMMITTED) => Sight::Committed,
        (CONSUMER, _) => Sight::Uncommitted,
        _ => Sight::All,
    }
}

/// Whether the leader before this one may have told of more. The log's end is never in doubt.
fn is_unsure(partition: &Partition, sight: Sight) -> bool {
    sight != Sight::All && !partition.is_end_known()
}

fn check(
    ask: Ask,
    request: &ListOffsetsRequest,
    is_twice: bool,
    asked: &ListOffsetsPartition,
) -> Result<(), ErrorCode> {
    let since = match asked.timestamp {
        0.. => Some(0),
        special => SPECIAL_SINCE.into_iter().find(|known| known.0 == special).map(|known| known.1),
    };
    if !matches!(request.isolation_level, READ_UNCOMMITTED | READ_COMMITTED) {
        Err(ErrorCode::UnknownServerError)
    } else if is_twice {
        Err(ErrorCode::InvalidRequest)
    } else if since.is_none_or(|since| ask.version < since) {
        Err(ErrorCode::UnsupportedVersion)
    } else {
        Ok(())
    }
}

/// Writes the end of a search into its row. A row that nothing was found for says -1 and -1.
pub(in crate::broker) fn tell(ask: Ask, row: &mut ListOffsetsPartitionResponse, found: &TimestampSearch) {
    if let TimestampSearch::Found { timestamp, offset, leader_epoch } = found {
        (row.timestamp, row.offset) = (timestamp.0, *offset);
        row.leader_epoch = if ask.version >= 4 { *leader_epoch } else { -1 };
    }
}

#[cfg(test)]
mod tests;
