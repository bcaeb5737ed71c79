//! What came with acks=0 and is on its way to storage. Its Produce is done, so that the next may come. But a read behind it on the
//! same connection stays in the request queue: Kafka has written by then, and without followers shows those records.

use super::produce::Awaited;
use crate::{
    broker::{Topics, api::Ask},
    ids::ConnectionId,
    log::CommitOutcome,
    sorted::SortedMap,
    wire::Api,
};

#[derive(Clone, Debug, Default)]
pub(in crate::broker) struct UnansweredAppends {
    /// Commits end in their order, so the latest stands for all. Each goes with its commit, whatever becomes of its connection.
    latest: SortedMap<ConnectionId, Awaited>,
}

impl UnansweredAppends {
    pub fn on_appended(&mut self, topics: &Topics, connection: ConnectionId, appended: &[Awaited]) {
        if let Some(latest) = appended.iter().rfind(|append| is_under_way(topics, append)) {
            self.latest.insert(connection, *latest);
        }
    }

    pub fn on_outcome(&mut self, topics: &Topics, outcome: &CommitOutcome) {
        match outcome {
            CommitOutcome::Committed(_) => self.latest.retain(|_, append| is_under_way(topics, append)),
            CommitOutcome::Failed { .. } => self.latest.clear(),
        }
    }

    /// Those are held up whose answer goes by the high watermark.
    pub fn holds_up(&self, ask: Ask) -> bool {
        matches!(ask.api, Api::Fetch | Api::ListOffsets | Api::DeleteRecords)
            && self.latest.contains_key(&ask.connection)
    }
}

fn is_under_way(topics: &Topics, append: &Awaited) -> bool {
    // The log may have been cut since, or be a new one.
    topics
        .partitions
        .get(append.id)
        .is_some_and(|of| of.log().committed_end() < append.end.min(of.log().log_end_offset()))
}
