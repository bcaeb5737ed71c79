//! Being a member by the classic protocol: members join a generation together, and one of them says who reads what
//! (`AbstractCoordinator`, `ConsumerCoordinator`).
//!
//! ```text
//!       it gave up what it has to          all joined             if it leads                   all are told
//! Preparing ───────────────────▶ Joining ───────────▶ Assigning ─────────────▶ Syncing ───────────────────▶ Stable
//!     ▲                             │                                             ▲                            │
//!     │                             └───────────────── else ──────────────────────┘                            │
//!     └─────────────────── others come or go; what is to be read changes; the generation is over ──────────────┘
//! ```
//! It gives up everything before it joins again (eager), or only what it does not want any more (cooperative). What a
//! cooperative member is to give up for others it gives up in the new generation, and joins once more.

use std::sync::Arc;

use super::{
    Consumer,
    assignor::{
        self, Subscriber,
        subscriber::{Kept, read_assignment, write_assignment},
    },
    errand::Errand,
    membership::Standing,
    rebalance::Rebalance,
    subscription::Matching,
    target::Target,
};
use crate::{
    client::{
        ClientError, Question,
        question::{Joining, Syncing},
        reply::{ClusterMetadata, Joined},
    },
    config::consumer::Assignor,
    error::ErrorCode,
    ids::BrokerId,
    sorted::SortedSet,
    time::Instant,
    wire::Api,
};

#[derive(Clone, Debug, Default)]
pub(super) struct Classic {
    phase: Phase,
    /// By which its coordinator knows it. Empty: not at all.
    pub member: String,
    assignor: Option<Assignor>,
    /// What it said that it reads when it joined.
    subscribed: SortedSet<Arc<str>>,
    /// All that the group reads, by the partitions that it assigned as the leader.
    ///
    /// By its first SyncGroup of the generation: one that was not answered may be kept all the same, and then a second counts for
    /// nothing. Were the second remembered, nobody would read what was made between the two.
    led: assignor::Topics,
    kept: Option<Kept>,
    /// It gave up partitions for others, who get them in the next generation.
    has_given_up: bool,
    /// Of the last heartbeat. What is said of another one is no news.
    beat_in: i32,
}

#[derive(Clone, Debug, Default)]
enum Phase {
    #[default]
    Preparing,
    Joining,
    /// It asks for the partitions of all topics that these read.
    Assigning {
        members: Vec<Subscriber>,
        /// It led before its process began anew (KIP-814): what it assigned then stands, and it only watches the topics again.
        is_assigned: bool,
    },
    /// `None`: it was asked what it is to read.
    Syncing(Option<Syncing>),
    Stable,
}

impl Classic {
    /// Nobody knows it any more, or nobody shall.
    pub fn forget(&mut self) {
        *self = Self { kept: self.kept.take(), ..Self::default() };
    }

    /// Topics whose partitions it watches for the group.
    pub fn led(&self) -> impl Iterator<Item = &Arc<str>> {
        self.led.keys()
    }
}

impl Consumer {
    /// What it asks as a member.
    pub(super) fn take_part(&mut self, now: Instant, questions: &mut Vec<(Errand, Question)>) {
        let Some(coordinator) = self.membership.coordinator else { return };
        match self.membership.standing {
            Standing::Outside | Standing::Refused => return,
            Standing::Leaving => {
                let question = Question::LeaveGroup { coordinator, member: self.as_member() };
                return self.ask(now, questions, Errand::Leave, question);
            }
            Standing::Member => {}
        }
        if self.is_to_join_again() {
            self.prepare();
        }
        let knows_topics = !self.matching.as_ref().is_some_and(Matching::is_unknown);
        let may_join = knows_topics && self.has_target() && self.errands.may_begin(Errand::Join, now);
        let may_sync = self.errands.may_begin(Errand::Sync, now);
        match &mut self.classic.phase {
            Phase::Preparing if may_join => {
                self.classic.phase = Phase::Joining;
                let question = self.joining(coordinator);
                self.ask(now, questions, Errand::Join, question);
            }
            Phase::Assigning { members, .. } => {
                let topics: SortedSet<&Arc<str>> = members.iter().flat_map(|member| &member.topics).collect();
                let topics = topics.iter().map(|topic| topic.to_string()).collect();
                let question = Question::Metadata { topics: Some(topics), create: false };
                self.ask(now, questions, Errand::GroupTopics, question);
            }
            Phase::Syncing(syncing) if may_sync => {
                if let Some(syncing) = syncing.take() {
                    let member = self.as_member();
                    self.ask(now, questions, Errand::Sync, Question::SyncGroup { coordinator, member, syncing });
                }
            }
            _ => {}
        }
        self.say_that_it_is_there(now, coordinator, questions);
    }

    fn say_that_it_is_there(&mut self, now: Instant, coordinator: BrokerId, questions: &mut Vec<(Errand, Question)>) {
        let is_known = self.membership.epoch > 0 && !matches!(self.classic.phase, Phase::Joining);
        if is_known && self.membership.beat_at <= now && self.errands.may_begin(Errand::Heartbeat, now) {
            let config = &self.options.config;
            self.membership.beat_at = now + config.heartbeat_interval;
            self.classic.beat_in = self.membership.epoch;
            let question =
                Question::Heartbeat { coordinator, member: self.as_member(), within: config.session_timeout };
            self.ask(now, questions, Errand::Heartbeat, question);
        }
    }

    fn joining(&mut self, coordinator: BrokerId) -> Question {
        self.classic.subscribed = self.subscribed();
        let config = &self.options.config;
        let subscriber = Subscriber {
            topics: self.classic.subscribed.iter().cloned().collect(),
            owned: self.partitions.keys().cloned().collect(),
            generation: Some(self.membership.epoch).filter(|generation| *generation > 0),
            ..Subscriber::default()
        };
        let protocols = config.assignors.0.iter().map(|assignor| {
            let user_data = Kept::user_data(self.classic.kept.as_ref(), *assignor);
            (assignor.name(), Subscriber { user_data, ..subscriber.clone() }.write())
        });
        let joining = Joining {
            session_timeout: config.session_timeout,
            rebalance_timeout: config.poll_interval_max,
            protocols: protocols.collect(),
        };
        Question::JoinGroup { coordinator, member: self.as_member(), joining }
    }

    /// Whether there are topics that its group wants to read and that there were not when it was told last.
    pub(crate) fn lacks_led_topics(&self) -> bool {
        self.classic.led.iter().any(|(_, count)| *count == 0)
    }

    /// It has what it is to have, and nothing else.
    fn has_target(&self) -> bool {
        let Target::Names(target) = &self.membership.target else { return false };
        self.rebalance == Rebalance::Settled && target.iter().eq(self.partitions.keys())
    }

    fn is_to_join_again(&self) -> bool {
        let Classic { phase: Phase::Stable, has_given_up, subscribed, led, .. } = &self.classic else { return false };
        let is_told = |(topic, count): (&Arc<str>, &u32)| self.topics.partitions(topic) == *count;
        (*has_given_up && self.has_target()) || *subscribed != self.subscribed() || !led.iter().all(is_told)
    }

    /// It gives up what it has to before it joins the next generation.
    fn prepare(&mut self) {
        let is_cooperative = self.options.config.assignors.0.iter().all(|assignor| assignor.is_cooperative());
        let subscribed = self.subscribed();
        let kept = self.partitions.keys().filter(|of| is_cooperative && subscribed.contains(&of.topic));
        self.membership.target = Target::Names(kept.cloned().collect());
        // Before it is stable it may join the same generation again.
        if matches!(self.classic.phase, Phase::Stable) {
            self.classic.led = assignor::Topics::new();
        }
        self.classic.phase = Phase::Preparing;
    }

    pub(super) fn on_joined(&mut self, now: Instant, joined: Joined) {
        let (Standing::Member, Phase::Joining) = (self.membership.standing, &self.classic.phase) else { return };
        self.classic.member = joined.member;
        if joined.generation == 0 {
            return self.classic.phase = Phase::Preparing;
        }
        let Some(assignor) = Assignor::from_name(&joined.protocol) else {
            return self.refuse(ErrorCode::InconsistentGroupProtocol.into());
        };
        self.classic.assignor = Some(assignor);
        if joined.generation != self.membership.epoch || joined.members.is_empty() {
            self.classic.led = assignor::Topics::new();
        }
        (self.membership.epoch, self.membership.beat_at) =
            (joined.generation, now + self.options.config.heartbeat_interval);
        // Who cannot be understood gets nothing.
        let members = joined.members.into_iter();
        let members = members.filter_map(|member| Subscriber::read(member.id, member.instance, &member.metadata));
        let members: Vec<Subscriber> = members.collect();
        self.classic.phase = match members.is_empty() {
            true => Phase::Syncing(Some(Syncing { protocol: assignor.name(), assignments: Vec::new() })),
            false => Phase::Assigning { members, is_assigned: joined.is_assigned },
        };
    }

    /// It leads, and knows what there is to be assigned. `false`: it was told of what another generation read.
    pub(super) fn on_group_topics(&mut self, now: Instant, told: ClusterMetadata) -> bool {
        let names: SortedSet<Arc<str>> = told.topics.iter().map(|topic| topic.name.as_str().into()).collect();
        self.topics.on_told(now, told);
        let (Phase::Assigning { members, is_assigned }, Some(assignor)) = (&self.classic.phase, self.classic.assignor)
        else {
            return true;
        };
        let topics = members.iter().flat_map(|member| &member.topics);
        if !topics.clone().all(|topic| names.contains(topic)) {
            return false;
        }
        let topics = topics.map(|topic| (Arc::clone(topic), self.topics.partitions(topic)));
        let topics: assignor::Topics = topics.collect();
        let assigned = if *is_assigned { Vec::new() } else { assignor.assign(&topics, members) };
        let assignments = members.iter().zip(&assigned);
        let assignments = assignments.map(|(member, given)| (member.id.clone(), write_assignment(given))).collect();
        self.classic.phase = Phase::Syncing(Some(Syncing { protocol: assignor.name(), assignments }));
        if self.classic.led.is_empty() {
            self.classic.led = topics;
        }
        true
    }

    pub(super) fn on_synced(&mut self, assignment: &[u8]) {
        let (Phase::Syncing(None), Some(assignor)) = (&self.classic.phase, self.classic.assignor) else { return };
        let Some(partitions) = read_assignment(assignment) else {
            return self.refuse(ClientError::BadAnswer(Api::SyncGroup));
        };
        self.classic.phase = Phase::Stable;
        // It reads something else since it joined.
        if !partitions.iter().all(|of| self.may_read(&of.topic)) {
            return self.prepare();
        }
        self.classic.has_given_up = self.partitions.keys().any(|of| !partitions.contains(of));
        self.membership.target = Target::Names(partitions.iter().cloned().collect());
        self.classic.kept = Some(Kept { assignor, generation: self.membership.epoch, partitions });
    }

    /// What its coordinator did not answer, or not well.
    pub(super) fn on_part_failed(&mut self, errand: Errand, why: ClientError) {
        if self.membership.standing != Standing::Member {
            if errand == Errand::Leave && !self.is_of_coordinator(&why) {
                self.on_left();
            }
            return;
        }
        let is_beat = errand == Errand::Heartbeat;
        let is_news = match (errand, &self.classic.phase) {
            (Errand::Join, Phase::Joining) | (Errand::Sync, Phase::Syncing(None)) => true,
            (Errand::Heartbeat, phase) => {
                !matches!(phase, Phase::Joining) && self.classic.beat_in == self.membership.epoch
            }
            _ => false,
        };
        if !is_news {
            return;
        }
        match why.code() {
            // Others wait for it already: it is about to join.
            Some(ErrorCode::RebalanceInProgress) if is_beat && !matches!(self.classic.phase, Phase::Stable) => {}
            Some(ErrorCode::RebalanceInProgress) => self.prepare(),
            Some(code @ (ErrorCode::IllegalGeneration | ErrorCode::UnknownMemberId)) => {
                if code == ErrorCode::UnknownMemberId {
                    self.classic.member.clear();
                }
                self.membership.epoch = 0;
                self.lose_all();
                self.prepare();
            }
            _ if !self.is_of_coordinator(&why) => self.refuse(why),
            _ if !is_beat => self.prepare(),
            _ => {}
        }
    }

    pub(super) fn on_left(&mut self) {
        self.classic.forget();
        (self.membership.standing, self.membership.epoch) = (Standing::Outside, 0);
    }
}
