//! A fetch session with one broker (KIP-227, `FetchSessionHandler`): it remembers what was said, so that only what is new has
//! to be.

use super::{errand::Lease, partition::NamedPartition};
use crate::{
    client::{
        ClientError,
        question::SessionPartition,
        reply::{SessionFetched, SessionRecords},
    },
    error::ErrorCode,
    ids::{LeaderEpoch, Offset, TopicId},
    sorted::SortedMap,
};

/// A partition as it was asked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Asked {
    pub lease: Lease,
    pub topic_id: TopicId,
    pub offset: Offset,
    pub leader_epoch: LeaderEpoch,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Session {
    /// 0: there is none, or the broker wants none.
    id: i32,
    /// Of the next request. 0: it says all, and begins a session.
    epoch: i32,
    /// What the broker knows of, as it was asked for last.
    asked: SortedMap<NamedPartition, Asked>,
    /// The first that had records for a request that said all. Those behind it are asked for first, or it could fill every answer.
    /// While a session lasts the broker sees to that.
    served: Option<NamedPartition>,
}

/// What a request has to say.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Saying {
    pub session: i32,
    pub epoch: i32,
    pub partitions: Vec<SessionPartition>,
    pub forgotten: Vec<SessionPartition>,
}

impl Session {
    /// `wanted` is all that is to be fetched.
    pub fn next(&mut self, wanted: SortedMap<NamedPartition, Asked>) -> Saying {
        let before = std::mem::replace(&mut self.asked, wanted);
        let is_known = |of: &NamedPartition, asked: &Asked| self.epoch > 0 && before.get(of) == Some(asked);
        let passed = self.asked.keys().filter(|of| Some(*of) <= self.served.as_ref()).count();
        let in_turn = self.asked.iter().skip(passed).chain(self.asked.iter().take(passed));
        let partitions = in_turn.filter(|(of, asked)| !is_known(of, asked)).map(said).collect();
        // A topic that was made anew is another one.
        let is_gone = |of: &NamedPartition, before: &Asked| {
            self.asked.get(of).is_none_or(|asked| asked.topic_id != before.topic_id)
        };
        let forgotten = before.iter().filter(|(of, before)| self.epoch > 0 && is_gone(of, before)).map(said);
        Saying { session: self.id, epoch: self.epoch, partitions, forgotten: forgotten.collect() }
    }

    /// Whether the broker has been asked for it, and says no more of it than what is new.
    pub fn has(&self, of: &NamedPartition) -> bool {
        self.asked.contains_key(of)
    }

    /// The next request says all, and all is answered.
    pub fn begin_anew(&mut self) {
        self.epoch = 0;
    }

    /// Partitions that an answer may tell of.
    pub fn len(&self) -> u32 {
        self.asked.len() as u32
    }

    /// What was asked of a partition that an answer names by its topic's name or id.
    pub fn find(&self, told: &SessionRecords) -> Option<(&NamedPartition, &Asked)> {
        self.asked.iter().find(|(of, asked)| {
            let is_topic =
                if told.topic_id.is_zero() { *of.topic == *told.topic } else { asked.topic_id == told.topic_id };
            is_topic && of.partition == told.partition
        })
    }

    pub fn on_answer(&mut self, fetched: &SessionFetched) {
        self.id = fetched.session;
        let served = fetched.partitions.iter().find(|told| self.epoch == 0 && !told.records.is_empty());
        self.served = served.and_then(|told| self.find(told)).map(|(of, _)| of.clone());
        // A broker that remembers nothing is told all each time.
        self.epoch = if self.id == 0 { 0 } else { self.epoch.checked_add(1).unwrap_or(1) };
    }

    /// The next request begins another one.
    pub fn on_error(&mut self, why: &ClientError) {
        if why.code() == Some(ErrorCode::FetchSessionIdNotFound) {
            self.id = 0;
        }
        self.begin_anew();
    }
}

fn said((of, asked): (&NamedPartition, &Asked)) -> SessionPartition {
    SessionPartition {
        topic: of.topic.to_string(),
        topic_id: asked.topic_id,
        partition: of.partition,
        offset: asked.offset,
        leader_epoch: asked.leader_epoch,
    }
}
