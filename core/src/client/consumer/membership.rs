//! Being a member of a group, and by the protocol of KIP-848: it says that it is there and what it has, and is told what it is
//! to have. What the classic protocol has instead is in `classic.rs`.

use std::time::Duration;

use super::{Consumer, Subscription, errand::Errand, rebalance::Rebalance, target::Target};
use crate::{
    client::{
        ClientError, Question,
        question::{GroupMember, MemberBeat},
        reply::MemberTold,
    },
    config::consumer::GroupProtocol,
    error::ErrorCode,
    ids::*,
    time::Instant,
};

/// Epochs that say something else than where a member is.
const JOINING: i32 = 0;
const LEAVING: i32 = -1;
/// A static member leaves to come back.
const AWAY: i32 = -2;
/// Until a coordinator has said how often it wants to hear of a member.
const INTERVAL: Duration = Duration::from_secs(5);

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Standing {
    /// Nothing is shared with a group.
    #[default]
    Outside,
    Member,
    /// It leaves as soon as the coordinator has heard it.
    Leaving,
    /// It cannot be a member until it subscribes anew.
    Refused,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Membership {
    pub standing: Standing,
    pub coordinator: Option<BrokerId>,
    /// 0: it is to join. In the classic protocol, its generation.
    pub epoch: i32,
    pub beat_at: Instant,
    pub target: Target,
}

impl Consumer {
    pub(super) fn is_classic(&self) -> bool {
        self.options.config.protocol == GroupProtocol::Classic
    }

    /// Of the member; in a classic group, its generation. 0: it is none yet.
    pub fn epoch(&self) -> i32 {
        self.membership.epoch
    }

    /// Who it is in requests that members send. Who only commits is nobody.
    pub(super) fn as_member(&self) -> GroupMember {
        let group = self.options.config.group.clone();
        match self.membership.standing {
            Standing::Member | Standing::Leaving => {
                let instance = Some(self.options.config.instance.clone()).filter(|instance| !instance.is_empty());
                let id = if self.is_classic() { &self.classic.member } else { &self.options.member };
                GroupMember { group, id: id.clone(), epoch: self.membership.epoch, instance }
            }
            Standing::Outside | Standing::Refused => self.as_nobody(),
        }
    }

    /// In whose name a producer sends its offsets to a transaction, so that they are refused once the partitions are others' (KIP-447).
    ///
    /// # Errors
    /// INVALID_GROUP_ID without a group. UNKNOWN_MEMBER_ID where it is neither a member nor assigned by hand, or has lost
    /// partitions and not told so yet: offsets of nobody, or of the member that it has become since, would be taken.
    pub fn group_metadata(&self) -> Result<GroupMember, ClientError> {
        match self.as_member() {
            member if member.group.is_empty() => Err(ErrorCode::InvalidGroupId.into()),
            _ if self.subscription == Subscription::Assigned => Ok(self.as_nobody()),
            member if member.epoch > 0 && self.lost.is_none() => Ok(member),
            _ => Err(ErrorCode::UnknownMemberId.into()),
        }
    }

    pub(super) fn as_nobody(&self) -> GroupMember {
        GroupMember { group: self.options.config.group.clone(), epoch: -1, ..GroupMember::default() }
    }

    /// And where it asks what was committed, which anybody may in a classic group.
    pub(super) fn as_reader(&self) -> GroupMember {
        if self.is_classic() { self.as_nobody() } else { self.as_member() }
    }

    pub(super) fn join(&mut self, now: Instant) {
        self.membership.standing = Standing::Member;
        self.membership.beat_at = now;
    }

    /// It says that it leaves, if anybody thinks that it is there.
    pub(super) fn leave_group(&mut self, now: Instant) {
        let is_known = match self.options.config.protocol {
            // A static member is waited for, as long as its session lasts.
            GroupProtocol::Classic => !self.classic.member.is_empty() && self.options.config.instance.is_empty(),
            GroupProtocol::Consumer => self.membership.epoch > 0 || self.errands.is_under_way(Errand::Heartbeat),
        };
        let is_there = matches!(self.membership.standing, Standing::Member | Standing::Leaving) && is_known;
        self.membership.standing = if is_there { Standing::Leaving } else { Standing::Outside };
        if !is_there {
            self.classic.forget();
            self.membership.epoch = JOINING;
        }
        (self.membership.beat_at, self.membership.target) = (now, Target::default());
    }

    pub(super) fn beat(&mut self, now: Instant) -> Option<Question> {
        let Membership { standing, coordinator, beat_at, .. } = self.membership;
        let is_leaving = standing == Standing::Leaving;
        if !(standing == Standing::Member || is_leaving) || beat_at > now {
            return None;
        }
        let coordinator = coordinator?;
        self.membership.beat_at = now + INTERVAL;
        let config = &self.options.config;
        let text = |text: &String| Some(text.clone()).filter(|text| !text.is_empty());
        let mut member = self.as_member();
        if is_leaving {
            member.epoch = if member.instance.is_some() { AWAY } else { LEAVING };
        }
        let owned = self.partitions.iter();
        let owned = owned.map(|(of, held)| TopicPartition { topic: held.topic_id, partition: of.partition });
        let beat = MemberBeat {
            member,
            topics: self.subscription.names().iter().map(|name| name.to_string()).collect(),
            regex: self.subscription.regex().map(str::to_owned),
            assignor: text(&config.remote_assignor),
            rebalance_timeout: config.poll_interval_max,
            owned: owned.collect(),
        };
        Some(Question::ConsumerGroupHeartbeat { coordinator, beat })
    }

    pub(super) fn on_told(&mut self, now: Instant, told: MemberTold) {
        if self.membership.standing == Standing::Leaving {
            // What was told before it had heard that is no news any more.
            if told.epoch < 0 {
                (self.membership.standing, self.membership.epoch) = (Standing::Outside, JOINING);
            }
            return;
        }
        if self.membership.standing == Standing::Member && told.epoch >= 0 {
            self.membership.epoch = told.epoch;
            // What has changed since it was sent is said at once.
            if self.membership.beat_at > now {
                self.membership.beat_at = now + told.interval;
            }
            if let Some(assignment) = told.assignment {
                self.membership.target = Target::Ids(assignment);
            }
        }
    }

    /// The coordinator did not answer, or not as it should.
    pub(super) fn on_beat_failed(&mut self, now: Instant, why: ClientError) {
        // Who left is not told from who is not known.
        let is_leaving = self.membership.standing == Standing::Leaving;
        self.membership.beat_at = now;
        match why.code() {
            Some(ErrorCode::FencedMemberEpoch | ErrorCode::UnknownMemberId | ErrorCode::GroupIdNotFound) => {
                self.membership.epoch = JOINING;
                match is_leaving {
                    true => self.membership.standing = Standing::Outside,
                    false => self.lose_all(),
                }
            }
            _ if self.is_of_coordinator(&why) => {}
            // Another one has not let go of the name yet.
            Some(ErrorCode::UnreleasedInstanceId) => {}
            _ if is_leaving => (self.membership.standing, self.membership.epoch) = (Standing::Outside, JOINING),
            _ => self.refuse(why),
        }
    }

    /// It cannot be a member now. As in Java, a classic one tries again with the poll after the one that tells of it.
    pub(super) fn refuse(&mut self, why: ClientError) {
        self.lose_all();
        self.classic.forget();
        // One that is fenced would take its name back, and so would the other one, for ever.
        let tries_again = self.is_classic() && why.code() != Some(ErrorCode::FencedInstanceId);
        self.membership.standing = if tries_again { Standing::Outside } else { Standing::Refused };
        self.membership.epoch = JOINING;
        self.problem = Some(why);
    }

    /// Whether asking again, or asking another broker, may help. What is known of the coordinator is forgotten then.
    pub(super) fn is_of_coordinator(&mut self, why: &ClientError) -> bool {
        let is_passing = why.is_retriable() || matches!(why, ClientError::Cancelled);
        let is_right_one = matches!(
            why.code(),
            Some(
                ErrorCode::CoordinatorLoadInProgress
                    | ErrorCode::UnstableOffsetCommit
                    | ErrorCode::UnknownTopicOrPartition
            )
        );
        if is_passing && !is_right_one {
            self.membership.coordinator = None;
        }
        is_passing
    }

    /// Others may read what it had, and it joins anew.
    pub(super) fn lose_all(&mut self) {
        self.let_go_of_all();
        self.give_up_commits();
    }

    pub(super) fn let_go_of_all(&mut self) {
        self.membership.target = Target::default();
        let is_told = std::mem::take(&mut self.rebalance) == Rebalance::Told;
        for (of, partition) in std::mem::take(&mut self.partitions) {
            // The application has heard the last of one that it was giving up, but may still mean to commit for it.
            self.lost.get_or_insert_default().extend((!is_told || !partition.is_revoked).then_some(of));
        }
        self.commits.forget_own();
    }

    /// Where the application does not ask for records any more, others are to have them. It joins again with the next poll.
    pub(super) fn give_way(&mut self, now: Instant) {
        let is_stuck = now.since(self.polled_at) > self.options.config.poll_interval_max;
        if is_stuck && self.membership.standing == Standing::Member && self.membership.epoch > 0 {
            self.lose_all();
            self.leave_group(now);
        }
    }
}
