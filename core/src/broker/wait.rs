//! Requests that cannot be answered yet: Kafka's purgatory, one file per kind of wait.
//!
//! A parked request is a row with a reason and a deadline. What may make its condition true hands over the partitions it
//! touched; what it was waiting for decides the answer, once. Those in `unpacking` and `behind` have no deadline: they wait for
//! the work before them.

pub(super) mod asking;
mod behind;
pub(super) mod commit;
pub(super) mod coordinator;
pub(super) mod delete_records;
pub(super) mod envelope;
pub(super) mod fetch;
pub(super) mod forward;
pub(super) mod list_offsets;
pub(super) mod peer;
pub(super) mod produce;
pub(super) mod room;
pub(super) mod unanswered;
pub(super) mod unpacking;

use std::time::Duration;

use self::{
    asking::AskingWaits, behind::Behind, commit::CommitWaits, delete_records::DeleteRecordsWaits, envelope::Envelopes,
    fetch::FetchWaits, forward::ForwardWaits, list_offsets::ListOffsetsWaits, peer::PeerWaits, produce::ProduceWaits,
    unanswered::UnansweredAppends, unpacking::UnpackingWaits,
};
use super::{
    NetworkLimits,
    api::{Ask, Handled},
};
use crate::{
    ids::{ConnectionId, RequestId},
    time::Instant,
};

/// For a request that waits for storage alone, and has no time-out for that in Kafka. Storage answers long before, or is given up.
pub(super) const STORAGE_PATIENCE: Duration = Duration::from_secs(60);

/// What became of requests that were parked.
pub(super) type Released = Vec<(Ask, Handled)>;

#[derive(Clone, Debug, Default)]
pub(super) struct Waits {
    pub asking: AskingWaits,
    pub unpacking: UnpackingWaits,
    behind: Behind,
    pub produce: ProduceWaits,
    pub unanswered: UnansweredAppends,
    pub fetch: FetchWaits,
    pub list_offsets: ListOffsetsWaits,
    pub delete_records: DeleteRecordsWaits,
    pub commit: CommitWaits,
    pub peer: PeerWaits,
    pub forward: ForwardWaits,
    pub envelopes: Envelopes,
}

impl Waits {
    pub fn new(limits: NetworkLimits) -> Self {
        Self {
            fetch: FetchWaits::new(limits.fetch_sessions_max),
            unpacking: UnpackingWaits::new(limits.unpacking_share),
            ..Self::default()
        }
    }

    pub fn deadlines(&self, is_storage_behind: bool) -> [Option<Instant>; 8] {
        [
            self.asking.next_deadline(),
            self.unpacking.next_deadline(is_storage_behind),
            self.produce.next_deadline(),
            self.fetch.next_deadline(),
            self.list_offsets.next_deadline(),
            self.delete_records.next_deadline(),
            self.commit.next_deadline(),
            self.forward.next_deadline(),
        ]
    }

    /// All that are parked.
    pub fn requests(&self) -> impl Iterator<Item = RequestId> {
        let reads = self.fetch.requests().chain(self.list_offsets.requests());
        let changes = self.delete_records.requests().chain(self.commit.requests());
        let unpacking = self.unpacking.asks().map(|ask| ask.request);
        let appends = self.asking.requests().chain(self.behind()).chain(self.produce.requests());
        appends.chain(unpacking).chain(reads).chain(changes).chain(self.peer.requests()).chain(self.forward.requests())
    }

    /// Nobody is there to be answered.
    pub fn on_closed(&mut self, connection: ConnectionId) {
        self.asking.on_closed(connection);
        self.unpacking.on_closed(connection);
        self.behind.remove(&connection);
        self.produce.on_closed(connection);
        self.fetch.on_closed(connection);
        self.list_offsets.on_closed(connection);
        self.delete_records.on_closed(connection);
        self.commit.on_closed(connection);
        self.peer.on_closed(connection);
        self.forward.on_closed(connection);
        self.envelopes.on_closed(connection);
    }
}
