//! How far the application has come, kept by the group's coordinator: one commit after the other, so that the last one counts.

use std::collections::VecDeque;

use super::{
    Answered, Consumer, ConsumerError, NamedPartition, errand::Errand, membership::Standing, rebalance::Rebalance,
};
use crate::{
    client::{CallId, ClientError, Question, question::PartitionOffset},
    error::ErrorCode,
    ids::{Offset, TopicId},
    time::Instant,
};

#[derive(Clone, Debug)]
struct Commit {
    /// `None`: of its own accord.
    call: Option<CallId>,
    offsets: Vec<PartitionOffset>,
    /// By the application. Else they are all that it has read.
    are_named: bool,
    /// It is tried again until then.
    until: Instant,
    /// Its member has lost its place since it was sent.
    is_outdated: bool,
    /// The last of its member's in which that had all its partitions, once one is given up. In a later one it would be taken, over
    /// what the next owner has committed.
    epoch: Option<i32>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Commits {
    queue: VecDeque<Commit>,
    /// Its answer is due.
    under_way: Option<Commit>,
    /// When the next one is made without being asked for.
    pub due_at: Instant,
}

impl Commits {
    fn all(&self) -> impl Iterator<Item = &Commit> {
        self.under_way.iter().chain(&self.queue)
    }

    pub fn is_empty(&self) -> bool {
        self.all().next().is_none()
    }

    /// When the first that waits is given up.
    pub fn next_deadline(&self) -> Option<Instant> {
        self.under_way
            .iter()
            .filter(|commit| commit.call.is_some())
            .chain(&self.queue)
            .next()
            .map(|commit| commit.until)
    }

    /// Whether one is not answered that nobody asked for.
    pub fn has_own(&self) -> bool {
        self.all().any(|commit| commit.call.is_none())
    }

    /// What was said to the coordinator may be kept all the same. `false`: it was answered.
    pub fn cancel(&mut self, call: CallId) -> bool {
        let found = self.under_way.iter_mut().chain(&mut self.queue).find(|commit| commit.call == Some(call));
        found.map(|commit| commit.call = None).is_some()
    }

    /// The member, which is in `epoch`, gives the partition up.
    pub fn on_given_up(&mut self, of: &NamedPartition, epoch: i32) {
        for commit in self.under_way.iter_mut().chain(&mut self.queue) {
            if commit.offsets.iter().any(|offset| offset.is(&of.topic, of.partition)) {
                commit.epoch.get_or_insert(epoch);
            }
        }
    }

    /// What nobody waits for is not said, nor said again, of a partition that is read again from before it.
    pub fn take_back(&mut self, of: &NamedPartition, is_read_again: impl Fn(Offset) -> bool) {
        for commit in self.under_way.iter_mut().chain(&mut self.queue).filter(|commit| commit.call.is_none()) {
            commit.offsets.retain(|offset| !(offset.is(&of.topic, of.partition) && is_read_again(offset.offset)));
        }
        self.queue.retain(|commit| !commit.offsets.is_empty());
    }

    /// What it says is not so any more, or is said anew.
    pub fn forget_own(&mut self) {
        self.queue.retain(|commit| commit.call.is_some());
    }
}

impl Consumer {
    /// Commits what the application had worked off when it last asked for more.
    pub(super) fn commit_all(&mut self, now: Instant) {
        let offsets = self.worked_off();
        self.commits.due_at = now + self.options.config.auto_commit_interval;
        self.commits.forget_own();
        if !offsets.is_empty() {
            self.queue_commit(now, None, offsets, false);
        }
    }

    fn queue_commit(&mut self, now: Instant, call: Option<CallId>, mut offsets: Vec<PartitionOffset>, are_named: bool) {
        for offset in offsets.iter_mut().filter(|offset| offset.topic_id.is_zero()) {
            let held = self.partitions.get(&NamedPartition::new(&offset.topic, offset.partition));
            offset.topic_id = match held.map(|held| held.topic_id) {
                // One without an id would have all of them go by name.
                Some(TopicId::ZERO) => self.topics.id(&offset.topic),
                id => id.unwrap_or(TopicId::ZERO),
            };
        }
        let until = now + self.options.api_timeout;
        self.commits.queue.push_back(Commit { call, offsets, are_named, until, is_outdated: false, epoch: None });
    }

    /// Sent in the member's next epoch they would be taken, over what others have committed meanwhile.
    pub(super) fn give_up_commits(&mut self) {
        self.commits.under_way.iter_mut().for_each(|commit| commit.is_outdated = true);
        while let Some(commit) = self.commits.queue.pop_front() {
            self.answer_commit(commit.call, Err(ErrorCode::UnknownMemberId.into()));
        }
    }

    /// Everything, or `offsets`. Answered once it is kept.
    pub fn commit(&mut self, now: Instant, call: CallId, offsets: Option<Vec<PartitionOffset>>) {
        if self.options.config.group.is_empty() {
            let why = ClientError::from(ErrorCode::InvalidGroupId);
            return self.answers.push((call, Err(why)));
        }
        if self.lost.is_some() {
            // The application has yet to hear of that, and means partitions that are others' by now.
            return self.answer_commit(Some(call), Err(ErrorCode::UnknownMemberId.into()));
        }
        let are_named = offsets.is_some();
        let offsets = offsets.unwrap_or_else(|| {
            self.note_worked_off();
            self.worked_off()
        });
        match offsets.is_empty() {
            true => self.answers.push((call, Ok(Answered::Done))),
            false => self.queue_commit(now, Some(call), offsets, are_named),
        }
    }

    fn worked_off(&self) -> Vec<PartitionOffset> {
        let positions = self.partitions.iter().filter_map(|(of, partition)| Some((of, partition.worked_off?)));
        positions.map(|(of, position)| PartitionOffset::of(of, position)).collect()
    }

    /// The application is done with all that it was given.
    pub(super) fn note_worked_off(&mut self) {
        for partition in self.partitions.values_mut() {
            partition.worked_off = partition.position();
        }
    }

    pub(super) fn next_commit(&mut self, now: Instant) -> Option<Question> {
        let is_member = self.membership.standing == Standing::Member && self.membership.epoch > 0;
        // The last commit before partitions are given up has its time, which no later one may renew.
        let is_last_made = self.is_closing || self.rebalance == Rebalance::Committing;
        let is_due = self.options.config.is_auto_commit && self.commits.due_at <= now && !is_last_made;
        if is_due && (is_member || !self.subscription.is_shared()) {
            // As Java's consumer: a coordinator that lost what it had said, with a disk or a machine, hears it again.
            self.commit_all(now);
        }
        // It may be kept all the same.
        let late = self.commits.under_way.as_mut().filter(|commit| commit.until <= now);
        let late = late.and_then(|commit| commit.call.take());
        self.answer_commit(late, Err(ClientError::TimedOut(None)));
        while let Some(late) = self.commits.queue.pop_front_if(|commit| commit.until <= now) {
            self.answer_commit(late.call, Err(ClientError::TimedOut(None)));
        }
        let coordinator = self.membership.coordinator.filter(|_| self.errands.may_begin(Errand::Commit, now))?;
        self.commits.under_way = self.commits.queue.pop_front();
        let (commit, mut member) = (self.commits.under_way.as_ref()?, self.as_member());
        member.epoch = commit.epoch.unwrap_or(member.epoch);
        Some(Question::OffsetCommit { coordinator, member, offsets: commit.offsets.clone() })
    }

    pub(super) fn on_commit_kept(&mut self) {
        let kept = self.commits.under_way.take();
        self.answer_commit(kept.and_then(|commit| commit.call), Ok(()));
    }

    /// It is tried again where that may help: on another coordinator, or once the member knows its epoch.
    pub(super) fn on_commit_failed(&mut self, now: Instant, why: ClientError) {
        let Some(mut failed) = self.commits.under_way.take() else { return };
        if why.code() == Some(ErrorCode::UnknownTopicOrPartition) {
            // The offsets of the topics that are there are kept. Only who has asked may want to wait for one that is yet to come.
            let count = failed.offsets.len();
            failed.offsets.retain(|offset| !self.topics.is_gone(&offset.topic, offset.topic_id));
            self.topics.is_stale = true;
            if failed.call.is_none() || failed.are_named && failed.offsets.len() < count {
                return self.answer_commit(failed.call, Err(why));
            }
            // Had they been kept, they would have gone with their topic.
            if failed.offsets.is_empty() {
                return self.answer_commit(failed.call, Ok(()));
            }
        }
        let is_stale = why.code() == Some(ErrorCode::StaleMemberEpoch);
        // The next heartbeat tells the member where it is.
        if is_stale || matches!(why.code(), Some(ErrorCode::IllegalGeneration | ErrorCode::UnknownMemberId)) {
            self.membership.beat_at = now;
        }
        let may_help = is_stale && failed.epoch.is_none() || self.is_of_coordinator(&why);
        match may_help && !failed.is_outdated && !failed.offsets.is_empty() {
            true => self.commits.queue.push_front(failed),
            false => self.answer_commit(failed.call, Err(why)),
        }
    }

    fn answer_commit(&mut self, call: Option<CallId>, result: Result<(), ClientError>) {
        if let Some(call) = call {
            let failed = |why| ConsumerError::CommitFailed(Box::new(why)).into();
            self.answers.push((call, result.map(|()| Answered::Done).map_err(failed)));
        }
    }
}
