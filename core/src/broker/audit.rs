//! What an onlooker may ask of a broker as a whole, counted anew each time: the page and the world's invariants do.

use super::Broker;
use crate::{
    ids::{RequestId, TopicPartition},
    sorted::SortedSet,
    wire::Api,
};

/// What is in memory for requests, and what of it nobody works on.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Audit {
    /// Bytes of requests that are being read or in hand, and what the broker counts for them and allows.
    pub request_bytes: u64,
    pub request_bytes_counted: u64,
    pub request_bytes_max: u64,
    /// The most that any connection delivered beyond what it has in hand.
    pub read_ahead_most: u64,
    /// Requests that are read and not answered, and those among them that wait for something.
    pub in_hand: usize,
    pub parked: usize,
    /// A request in hand that is neither queued nor handled nor parked.
    pub forgotten: Option<RequestId>,
    pub sessions: usize,
    pub session_partitions: usize,
    /// A partition that a session takes for quiet, and its reader does not know what happened to it.
    pub missed: Option<TopicPartition>,
}

/// How many requests are parked, by what they wait for: what the page shows of the purgatory.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Parked {
    pub produce: u32,
    /// Of consumers.
    pub fetch: u32,
    /// Of brokers that follow: they always wait for more.
    pub replica_fetch: u32,
    pub list_offsets: u32,
    pub commit: u32,
    pub groups: u32,
    pub transactions: u32,
}

impl Parked {
    /// Somebody waits who is no follower.
    pub fn has_clients(&self) -> bool {
        Self { replica_fetch: 0, ..*self } != Self::default()
    }
}

impl Broker {
    pub fn parked(&self) -> Parked {
        let unpacking = |api| self.waits.unpacking.asks().filter(|ask| ask.api == api).count();
        Parked {
            produce: (self.waits.produce.len() + self.waits.behind().count() + unpacking(Api::Produce)) as u32,
            fetch: (self.waits.fetch.len() - self.waits.fetch.replicas()) as u32,
            replica_fetch: self.waits.fetch.replicas() as u32,
            list_offsets: (self.waits.list_offsets.len() + unpacking(Api::ListOffsets)) as u32,
            commit: (self.waits.commit.len() + self.waits.delete_records.len()) as u32,
            groups: self.groups.parked() as u32,
            transactions: (self.transactions.parked() + self.waits.asking.len()) as u32,
        }
    }

    /// Takes time as requests are in hand: a look now and then, not one per request.
    pub fn audit(&self) -> Audit {
        let mut audit = self.network.audit();
        let parked = self.waits.requests().chain(self.groups.requests()).chain(self.transactions.requests());
        // What the broker asks itself came over no connection.
        let parked: Vec<RequestId> = parked.filter(|request| !self.own.is_own(*request)).collect();
        audit.parked = parked.len();
        (audit.sessions, audit.session_partitions) = self.waits.fetch.sessions();
        audit.missed = self.waits.fetch.missed(&self.topics);
        let in_work = self.queue.requests().chain(self.handlers.requests()).chain(self.network.receiving());
        let attended: SortedSet<RequestId> = in_work.chain(parked).collect();
        audit.forgotten = self.network.unanswered().find(|request| !attended.contains(request));
        audit
    }
}
