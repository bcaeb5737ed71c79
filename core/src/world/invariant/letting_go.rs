//! R12: a log's start moves only as far as DeleteRecords has asked, its retention allows, or another replica's has by right.
//!
//! Every other check takes what lies below a log's start for let go, and so would never miss what was let go too early.

use bytes::Bytes;
use kafka_wire::DeleteRecordsRequest;

use super::{Checked, ghost::Kept};
use crate::{
    config::TopicConfig,
    effect::Listener,
    ids::{ConnectionId, Offset, PartitionIndex, TopicPartition},
    sorted::SortedMap,
    time::Timestamp,
    wire::{Api, RequestHead, message},
};

/// DeleteRecords: as far as readers see.
const ALL: Offset = -1;

#[derive(Clone, Debug, Default)]
pub(super) struct LettingGo {
    /// What brokers were asked to delete, and have neither done nor answered. One whose connection has ended may still have its turn.
    asked: Vec<Asked>,
    /// The furthest that any replica's start was.
    starts: SortedMap<TopicPartition, Offset>,
    /// By server: the furthest that it had read the metadata log while the replica was in use.
    known: SortedMap<(u32, TopicPartition), Offset>,
}

#[derive(Clone, Debug)]
struct Asked {
    /// By its connection and its correlation id.
    request: (ConnectionId, i32),
    topic: String,
    partition: PartitionIndex,
    below: Offset,
    /// The server that has it in hand. Until then it may wait for long behind another on its connection, and gives no right.
    read_by: Option<u32>,
    /// In this step, whose events are still to be looked at.
    is_answered: bool,
}

/// A replica whose log begins at `to` from `now` on, by its broker's clock.
pub(super) struct Move<'a> {
    pub server: u32,
    pub id: TopicPartition,
    pub topic: &'a str,
    pub config: &'a TopicConfig,
    pub to: Offset,
    pub high_watermark: Offset,
    pub now: Timestamp,
}

impl LettingGo {
    /// A request has come to a broker. `head`: the front of its frame, without the length.
    pub fn on_request(&mut self, connection: ConnectionId, head: &[u8]) {
        if !head.starts_with(&Api::DeleteRecords.key().to_be_bytes()) {
            return;
        }
        let Ok((head, body)) = RequestHead::decode(Bytes::copy_from_slice(head), Listener::Client, u32::MAX) else {
            return;
        };
        let Ok(request) = message::decode::<DeleteRecordsRequest>(body, head.version) else { return };
        for topic in &request.topics {
            self.asked.extend(topic.partitions.iter().map(|asked| Asked {
                request: (connection, head.correlation),
                topic: topic.name.to_string(),
                partition: asked.partition_index,
                below: asked.offset,
                read_by: None,
                is_answered: false,
            }));
        }
    }

    /// A broker has taken a request off its connection.
    pub fn on_read(&mut self, server: u32, request: (ConnectionId, i32)) {
        self.asked.iter_mut().filter(|asked| asked.request == request).for_each(|asked| asked.read_by = Some(server));
    }

    /// A broker writes a frame, with its length.
    pub fn on_frame(&mut self, connection: ConnectionId, frame: &[u8]) {
        let request = frame.get(4..).and_then(<[u8]>::first_chunk).map(|id| (connection, i32::from_be_bytes(*id)));
        self.asked.iter_mut().for_each(|asked| asked.is_answered |= Some(asked.request) == request);
    }

    /// The step is over: a request that was answered gives no right from here on.
    pub fn settle(&mut self) {
        self.asked.retain(|asked| !asked.is_answered);
    }

    /// Nobody can tell why a log begins there: it is damaged, or gone again.
    pub fn excuse(&mut self, id: TopicPartition, start: Offset) {
        let furthest = self.starts.entry(id).or_default();
        *furthest = start.max(*furthest);
    }

    pub fn furthest_start(&self, id: TopicPartition) -> Offset {
        self.starts.get(&id).copied().unwrap_or(0)
    }

    pub fn on_in_use(&mut self, replica: (u32, TopicPartition), image_end: Offset) {
        let known = self.known.entry(replica).or_default();
        *known = image_end.max(*known);
    }

    /// The config that a broker has gives no right while that broker knows less than it did.
    pub fn check_informed(&self, replica: (u32, TopicPartition), image_end: Offset) -> Checked {
        match self.known.get(&replica).filter(|known| image_end < **known) {
            Some(known) => Err(("R12", format!("{:?} lets go by the metadata of {image_end}, not {known}", replica.1))),
            None => Ok(()),
        }
    }

    /// `batches`: all that the replica had, the last one first.
    pub fn on_move<'a>(&mut self, moved: &Move<'_>, batches: impl Iterator<Item = &'a Kept>) -> Checked {
        let (id, to) = (moved.id, moved.to);
        let before = self.furthest_start(id);
        self.excuse(id, to);
        if to <= before || self.take_request(moved, to) {
            return Ok(());
        }
        match moved.retained(before, batches) {
            Some(kept) if !(to == moved.high_watermark && self.take_request(moved, ALL)) => {
                Err(("R12", format!("{id:?} begins at {to} at {}, and nobody has let go of {kept:?}", moved.now)))
            }
            _ => Ok(()),
        }
    }

    fn take_request(&mut self, moved: &Move<'_>, below: Offset) -> bool {
        let meant = (Some(moved.server), moved.topic, moved.id.partition, below);
        let is_meant = |asked: &Asked| (asked.read_by, asked.topic.as_str(), asked.partition, asked.below) == meant;
        let at = self.asked.iter().position(is_meant);
        at.map(|at| self.asked.remove(at)).is_some()
    }
}

impl Move<'_> {
    /// The last batch that goes from `from` on, though it is not old and has less than `retention.bytes` behind it.
    fn retained<'a>(&self, from: Offset, batches: impl Iterator<Item = &'a Kept>) -> Option<&'a Kept> {
        let TopicConfig { cleanup_policy, retention, retention_bytes, .. } = self.config;
        let is_old = |latest: Timestamp| {
            retention
                .0
                .is_some_and(|kept| self.now.0.saturating_sub(latest.0) > i64::try_from(kept).unwrap_or(i64::MAX))
        };
        let mut behind = 0;
        for batch in batches.take_while(|batch| batch.end() > from) {
            let is_beyond = retention_bytes.0.is_some_and(|kept| behind >= kept);
            let is_due = |latest| cleanup_policy.is_deleted && (is_beyond || is_old(latest));
            if batch.base() < self.to && batch.latest().is_some_and(|latest| !is_due(latest)) {
                return Some(batch);
            }
            behind += u64::from(batch.size());
        }
        None
    }
}

#[cfg(test)]
mod tests;
