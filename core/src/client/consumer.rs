//! A consumer: of topics that it shares with a group (KIP-848), or of partitions that it was given.
//!
//! ```text
//!                     ┌── membership: heartbeats ──▶ rebalance: given up, taken ──┐
//!  subscribe, poll ──▶│                                                          ▼
//!                     │   positions: where was the group? ──▶ fetches ──▶ buffers ──▶ records, with the next poll
//!                     └── commits: how far the application has come ◀──────────────────────────┘
//! ```
//! It asks through a client: `next` gives questions, `on_reply` takes their answers (`consumer/machine.rs` has both in one).
//! What a poll gives counts as done with the next poll: its records are worked off, what is given up is given up.
//!
//! Differs from the Java consumer
//! - A listener is no callback: a poll tells what is to be given up, and what is new, in place of records.
//! - Topics are not created by being read. A name that none can have is refused by `subscribe` and `assign`, not by a poll.
//! - A topic that is made anew is read as any new one is, not from the position in the one before.
//! - One that is fenced, or that a group of KIP-848 refuses, says so once, and joins again when it subscribes again.
//! - A leader that assigns twice in one generation has its group join again if topics have changed between the two.
//! - A poll ends once it has unpacked 16 MiB.
//! - It goes back to an earlier leader epoch once the cluster has long named no other.
//! - It leaves it to a broker's session that partitions take turns at `fetch.max.bytes`; without one they are served in their order.

pub mod assignor;
mod buffer;
mod classic;
mod commits;
mod errand;
mod error;
mod fetches;
mod finds;
pub mod machine;
mod membership;
mod partition;
mod poll;
mod positions;
mod rebalance;
mod seek;
mod session;
mod subscription;
mod target;
#[cfg(test)]
mod tests;
mod topics;

use std::{sync::Arc, time::Duration};

use self::{
    classic::Classic,
    commits::Commits,
    errand::{Errands, Lease},
    finds::Find,
    membership::{Membership, Standing},
    partition::Partition,
    rebalance::Rebalance,
    session::Session,
    subscription::Matching,
    topics::Topics,
};
pub use self::{
    errand::Errand,
    error::ConsumerError,
    partition::{NamedPartition, Position},
    poll::{ConsumerRecord, Polled},
    seek::SeekTo,
    subscription::Subscription,
};
use super::{CallId, ClientError, Question, Reply, question::PartitionOffset, reply::FoundOffset};
use crate::{
    config::ConsumerConfig,
    error::ErrorCode,
    ids::*,
    rng::Rng,
    sorted::{SortedMap, SortedSet},
    time::{Instant, Now},
};

#[derive(Clone, Debug)]
pub struct ConsumerOptions {
    pub config: ConsumerConfig,
    /// Random, its own for as long as its process lives.
    pub member: String,
    /// `default.api.timeout.ms`.
    pub api_timeout: Duration,
    /// `metadata.max.age.ms`.
    pub metadata_age_max: Duration,
    /// Of its randomness.
    pub seed: u64,
}

/// What became of a call that had to be asked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Answered {
    Done,
    Committed(Vec<PartitionOffset>),
    /// One for each that was asked for, in order. `None`: no record is so late.
    Offsets(Vec<Option<FoundOffset>>),
}

#[derive(Clone, Debug)]
pub struct Consumer {
    options: ConsumerOptions,
    rng: Rng,
    errands: Errands,
    subscription: Subscription,
    matching: Option<Matching>,
    membership: Membership,
    /// Of a member of a classic group.
    classic: Classic,
    rebalance: Rebalance,
    topics: Topics,
    partitions: SortedMap<NamedPartition, Partition>,
    last_lease: Lease,
    sessions: SortedMap<BrokerId, Session>,
    /// Answers to fetches so far.
    arrivals: u64,
    commits: Commits,
    finds: SortedMap<CallId, Find>,
    polled_at: Instant,
    /// What is wrong beyond one partition, for the next poll.
    problem: Option<ClientError>,
    /// It has had partitions and lost its place since the application last asked: those that it has not heard the last of.
    lost: Option<Vec<NamedPartition>>,
    answers: Vec<(CallId, Result<Answered, ClientError>)>,
    is_closing: bool,
}

impl Consumer {
    pub fn new(options: ConsumerOptions) -> Self {
        Self {
            rng: Rng::new(options.seed),
            options,
            errands: Errands::default(),
            subscription: Subscription::Nothing,
            matching: None,
            membership: Membership::default(),
            classic: Classic::default(),
            rebalance: Rebalance::Settled,
            topics: Topics::default(),
            partitions: SortedMap::new(),
            last_lease: Lease::default(),
            sessions: SortedMap::new(),
            arrivals: 0,
            commits: Commits::default(),
            finds: SortedMap::new(),
            polled_at: Instant::default(),
            problem: None,
            lost: None,
            answers: Vec::new(),
            is_closing: false,
        }
    }

    /// It commits how far it has come, unless that is the application's to do, and leaves; then it `is_gone`.
    pub fn close(&mut self, now: Instant) {
        if self.is_closing {
            return;
        }
        self.is_closing = true;
        self.answers.extend(std::mem::take(&mut self.finds).into_keys().map(|call| (call, Err(ClientError::Closed))));
        self.note_worked_off();
        if self.options.config.is_auto_commit {
            self.commit_all(now);
        }
    }

    pub fn is_gone(&self) -> bool {
        self.is_closing
            && self.commits.is_empty()
            && matches!(self.membership.standing, Standing::Outside | Standing::Refused)
    }

    /// What is to be asked now.
    pub fn next(&mut self, now: Now) -> Vec<(Errand, Question)> {
        let (wall, now) = (now.wall, now.monotonic);
        let mut questions = Vec::new();
        if self.is_gone() {
            return questions;
        }
        self.give_way(now);
        self.errands.retain_rests(|errand| match errand {
            Errand::Find(call, _) => self.finds.contains_key(call),
            _ => true,
        });
        self.ask_for_coordinator(now, &mut questions);
        if let Some(commit) = self.next_commit(now) {
            self.ask(now, &mut questions, Errand::Commit, commit);
        }
        if self.is_closing && self.commits.is_empty() && self.membership.standing == Standing::Member {
            self.leave_group(now);
        }
        if self.is_classic() {
            self.take_part(now, &mut questions);
        } else if self.errands.may_begin(Errand::Heartbeat, now)
            && let Some(beat) = self.beat(now)
        {
            self.ask(now, &mut questions, Errand::Heartbeat, beat);
        }
        self.find(now, &mut questions);
        if !self.is_closing {
            self.ask_for_topics(now, &mut questions);
            self.doubt();
            self.look_up_committed(now, &mut questions);
            self.look_up_at_leaders(Now { monotonic: now, wall }, &mut questions);
            self.fetch(now, &mut questions);
        }
        questions
    }

    /// When `next` may have something to ask though nothing was answered.
    pub fn next_deadline(&self, now: Instant) -> Option<Instant> {
        let is_member = matches!(self.membership.standing, Standing::Member | Standing::Leaving);
        let stuck = self.polled_at + self.options.config.poll_interval_max + Duration::from_micros(1);
        let deadlines = [
            is_member.then_some(self.membership.beat_at),
            is_member.then_some(stuck),
            self.options.config.is_auto_commit.then_some(self.commits.due_at),
            self.commits.next_deadline(),
            self.finds.values().map(Find::until).min(),
            self.errands.next_deadline(now),
        ];
        // What is due and could not be asked waits for an answer.
        deadlines.into_iter().flatten().filter(|at| *at > now).min().filter(|_| !self.is_gone())
    }

    fn ask(&mut self, now: Instant, questions: &mut Vec<(Errand, Question)>, errand: Errand, question: Question) {
        if self.errands.may_begin(errand, now) {
            self.errands.begin(errand);
            questions.push((errand, question));
        }
    }

    fn ask_for_coordinator(&mut self, now: Instant, questions: &mut Vec<(Errand, Question)>) {
        let is_wanted = !self.options.config.group.is_empty() && self.membership.coordinator.is_none();
        if is_wanted {
            let group = self.options.config.group.clone();
            self.ask(now, questions, Errand::Coordinator, Question::FindCoordinator { group });
        }
    }

    fn wants_topics(&self, now: Instant, age_max: Duration) -> bool {
        self.membership.target.is_unnamed(&self.topics)
            || self.lacks_led_topics()
            || self.matching.as_ref().is_some_and(Matching::is_unknown)
            || self.topics.is_wanted(now, age_max, self.partitions.keys())
    }

    fn ask_for_topics(&mut self, now: Instant, questions: &mut Vec<(Errand, Question)>) {
        // Those that match an expression may be any.
        let errand = if self.subscription.regex().is_some() { Errand::AllTopics } else { Errand::Topics };
        if !self.errands.may_begin(errand, now) || !self.wants_topics(now, self.options.metadata_age_max) {
            return;
        }
        let read = self.subscription.names().iter().chain(self.partitions.keys().map(|of| &of.topic));
        let names: SortedSet<&Arc<str>> = read.chain(self.classic.led()).collect();
        let topics = (errand == Errand::Topics).then(|| names.iter().map(|name| name.to_string()).collect());
        self.ask(now, questions, errand, Question::Metadata { topics, create: false });
    }

    /// An answer to what it asked.
    pub fn on_reply(&mut self, now: Instant, errand: Errand, result: Result<Reply, ClientError>) {
        let is_well = match (errand, result) {
            (Errand::Find(call, index), result) => self.on_found(call, index, result),
            (errand, Ok(reply)) => self.on_answer(now, errand, reply),
            (errand, Err(why)) => {
                self.on_error(now, errand, why);
                false
            }
        };
        match is_well {
            true => self.errands.end(errand),
            false => self.errands.fail(errand, now, &mut self.rng),
        }
    }

    /// Whether it may be asked again at once.
    fn on_answer(&mut self, now: Instant, errand: Errand, reply: Reply) -> bool {
        match (errand, reply) {
            (Errand::Topics | Errand::AllTopics, Reply::Metadata(told)) => {
                if errand == Errand::AllTopics {
                    self.matching.iter_mut().for_each(|matching| matching.on_told(&told));
                    self.topics.forget_all_but(&told, self.partitions.keys());
                }
                let refused = told.topics.iter().filter_map(|topic| topic.error).find(|error| !error.is_retriable());
                self.problem = self.problem.take().or(refused.map(ClientError::from));
                self.topics.on_told(now, told);
                return !self.wants_topics(now, Duration::MAX);
            }
            (Errand::GroupTopics, Reply::Metadata(told)) => return self.on_group_topics(now, told),
            (_, Reply::JoinGroup(joined)) => self.on_joined(now, joined),
            (_, Reply::SyncGroup(assignment)) => self.on_synced(&assignment),
            (Errand::Leave, _) => self.on_left(),
            (_, Reply::Coordinator(broker)) => self.membership.coordinator = Some(broker),
            (_, Reply::ConsumerGroupHeartbeat(told)) => self.on_told(now, told),
            (Errand::Committed, Reply::OffsetFetch(offsets)) => self.on_committed(now, &offsets),
            (_, Reply::OffsetCommit) => self.on_commit_kept(),
            (_, Reply::LeaderOffsets(found)) => return self.on_starts(errand, found),
            (_, Reply::OffsetForLeaderEpoch(ends)) => return self.on_validated(errand, ends),
            (Errand::Fetch(broker), Reply::SessionFetch(fetched)) => return self.on_fetched(now, broker, fetched),
            _ => {}
        }
        true
    }

    fn on_error(&mut self, now: Instant, errand: Errand, why: ClientError) {
        match errand {
            Errand::Join | Errand::Sync | Errand::Leave => self.on_part_failed(errand, why),
            Errand::Heartbeat if self.is_classic() => self.on_part_failed(errand, why),
            Errand::Heartbeat => self.on_beat_failed(now, why),
            Errand::Commit => self.on_commit_failed(now, why),
            Errand::Fetch(broker) => self.on_fetch_failed(broker, why),
            Errand::Committed if !self.is_of_coordinator(&why) => self.on_committed_failed(now, why),
            Errand::Coordinator if !why.is_retriable() => _ = self.problem.get_or_insert(why),
            Errand::Start(_) | Errand::Validate(_) => self.on_leader_failed(why),
            _ => {}
        }
    }

    fn on_committed_failed(&mut self, now: Instant, why: ClientError) {
        match why.code() {
            // The next heartbeat tells the member where it is.
            Some(ErrorCode::StaleMemberEpoch | ErrorCode::UnknownMemberId) => self.membership.beat_at = now,
            _ => _ = self.problem.get_or_insert(why),
        }
    }

    /// Calls that are answered.
    pub fn take_answers(&mut self) -> Vec<(CallId, Result<Answered, ClientError>)> {
        std::mem::take(&mut self.answers)
    }
}
