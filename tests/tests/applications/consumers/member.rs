//! An application with a consumer, and what it may count on: records of what it was told it has, none while paused, one after the other.

use std::{collections::BTreeMap, time::Duration};

use ottla_core::{
    client::{
        ClientError,
        consumer::{
            ConsumerOptions, NamedPartition, Polled, SeekTo, Subscription,
            machine::{Asked, ConsumerMachine, ConsumerReply},
        },
        question::OffsetAt,
    },
    config::{
        ConsumerConfig,
        consumer::{Assignor, Assignors, GroupProtocol, OffsetReset},
    },
    error::ErrorCode,
    ids::Offset,
    time::Instant,
};

use super::{CHURNED, SECOND, TOPICS, partitions};
use crate::{
    caller::Caller,
    cluster::{API_TIMEOUT, Application, Cluster, SESSION_TIMEOUT},
};

pub struct Member {
    config: ConsumerConfig,
    /// Each life has one of them.
    protocols: Vec<GroupProtocol>,
    wishes: Vec<Subscription>,
    life: Life,
    mood: Mood,
    acts_at: Instant,
    /// In all of its lives.
    pub read: BTreeMap<NamedPartition, Vec<Offset>>,
}

#[derive(Clone, Copy, PartialEq)]
enum Mood {
    /// One of so many calls is no poll.
    Fickle(u64),
    /// It closes before it goes, polls in time and seeks nowhere: in a cluster without faults no record comes twice.
    Gentle,
    Settled,
    Gone,
}

struct Life {
    consumer: Caller<ConsumerMachine>,
    subscription: Subscription,
    held: BTreeMap<NamedPartition, Held>,
    is_closed: bool,
}

#[derive(Default)]
struct Held {
    next: Option<Offset>,
    is_paused: bool,
}

impl Life {
    fn new(cluster: &mut Cluster, config: &ConsumerConfig, protocols: &[GroupProtocol]) -> Self {
        let config = ConsumerConfig { protocol: cluster.rng.one_of(protocols), ..config.clone() };
        let ConsumerConfig { protocol, instance, assignors, .. } = &config;
        cluster.tell(format_args!("a consumer: {protocol:?} {instance} {assignors:?}"));
        let (member, seed) = (format!("member-{}", cluster.number()), cluster.rng.next_u64());
        let options = ConsumerOptions { config, member, api_timeout: API_TIMEOUT, metadata_age_max: 5 * SECOND, seed };
        let machine = ConsumerMachine::new(cluster.client_options(), options);
        let consumer = Caller::new(cluster, machine);
        Self { consumer, subscription: Subscription::Nothing, held: BTreeMap::new(), is_closed: false }
    }
}

impl Member {
    /// Of one group. A static member that comes back to a classic one brings no rebalance about (KIP-345, KIP-814), so there neither
    /// what it wants may change, nor the topics, nor may it owe the second round of a cooperative one.
    pub fn some(cluster: &mut Cluster, is_churned: bool, is_gentle: bool) -> Vec<Self> {
        use GroupProtocol::{Classic, Consumer};
        // A group that becomes a classic one again has a generation that not all of its members know: those lose what they have.
        let both = if is_gentle { vec![Classic] } else { vec![Classic, Consumer] };
        let protocols = cluster.rng.one_of(&[vec![Classic], vec![Consumer], both]);
        // Nor is the last commit taken of a cooperative member that closes in the middle of a rebalance.
        let eager = [Assignor::Range, Assignor::RoundRobin, Assignor::Sticky];
        let assignors = Assignors(vec![cluster.rng.one_of(if is_gentle { &eager } else { &Assignor::ALL })]);
        let is_steady = !is_churned && assignors.0 != [Assignor::CooperativeSticky];
        let all = (0..=cluster.rng.below(4)).map(|index| {
            let is_static = cluster.rng.one_in(3) && (is_steady || !protocols.contains(&Classic));
            let wishes = if is_static && protocols.contains(&Classic) { 1 } else { 5 };
            let wishes = (0..wishes).map(|_| any_subscription(cluster)).collect();
            let rng = &mut cluster.rng;
            let config = ConsumerConfig {
                group: "group".to_owned(),
                instance: if is_static { format!("instance-{index}") } else { String::new() },
                assignors: assignors.clone(),
                remote_assignor: rng.one_of(&["", "uniform", "range"]).to_owned(),
                is_auto_commit: is_gentle || !rng.one_in(3),
                poll_records_max: rng.one_of(&[2, 500]),
                auto_commit_interval: SECOND,
                heartbeat_interval: SECOND / 2,
                session_timeout: SESSION_TIMEOUT,
                poll_interval_max: 4 * SECOND,
                offset_reset: OffsetReset::Earliest,
                ..ConsumerConfig::default()
            };
            let mood = if is_gentle { Mood::Gentle } else { Mood::Fickle(rng.one_of(&[2, 5, 20])) };
            let life = Life::new(cluster, &config, &protocols);
            Self {
                config,
                wishes,
                protocols: protocols.clone(),
                life,
                mood,
                acts_at: cluster.now,
                read: BTreeMap::new(),
            }
        });
        all.collect()
    }

    pub fn wants(&self, topic: &str) -> bool {
        match &self.life.subscription {
            Subscription::Topics(names) => names.iter().any(|name| **name == *topic),
            Subscription::Pattern(either) => either.split('|').any(|name| name == topic),
            Subscription::Nothing | Subscription::Assigned => false,
        }
    }

    /// Whether it has it of the group.
    pub fn shares(&self, of: &NamedPartition) -> bool {
        self.life.subscription != Subscription::Assigned && self.life.held.contains_key(of)
    }

    /// `None`: it does not have it.
    pub fn position(&mut self, cluster: &mut Cluster, of: &NamedPartition) -> Option<Option<Offset>> {
        self.life.consumer.ask(cluster, Asked::Assignment, Duration::ZERO);
        let Ok(ConsumerReply::Assignment(all)) = self.life.consumer.answers.remove(0).2 else { unreachable!() };
        assert!(all.iter().map(|(of, ..)| of).eq(self.life.held.keys()), "{cluster}: it was not told of {all:?}");
        all.iter().find(|(one, ..)| one == of).map(|(_, position, _)| position.map(|position| position.offset))
    }

    /// From now on it only polls.
    pub fn settle(&mut self, cluster: &mut Cluster) {
        self.mood = Mood::Settled;
        partitions().into_iter().for_each(|of| self.ask(cluster, Asked::Resume(vec![of])));
    }

    /// Though it is given much longer.
    pub fn close_within(&mut self, cluster: &mut Cluster, within: Duration) {
        (self.mood, self.life.is_closed) = (Mood::Gone, true);
        self.life.consumer.ask(cluster, Asked::Close { within: 100 * within }, within);
    }

    fn act(&mut self, cluster: &mut Cluster) {
        self.acts_at = cluster.now + cluster.span(&[0, 20, 200]);
        let is_polling = self.life.consumer.pending().any(|(_, asked)| matches!(asked, Asked::Poll { .. }));
        let asked = match self.mood {
            Mood::Gone => return,
            _ if self.life.is_closed && self.life.consumer.pending().next().is_none() => return self.restart(cluster),
            Mood::Fickle(odds) if cluster.rng.one_in(odds) => return self.follow_a_whim(cluster),
            Mood::Gentle if cluster.rng.one_in(60) => Asked::Close { within: 30 * SECOND },
            Mood::Gentle if cluster.rng.one_in(30) => Asked::Subscribe(cluster.rng.one_of(&self.wishes)),
            Mood::Gentle if is_polling && cluster.rng.one_in(30) => return self.life.consumer.cancel_one(cluster),
            _ if is_polling || self.life.is_closed => return,
            _ if self.life.subscription == Subscription::Nothing => Asked::Subscribe(cluster.rng.one_of(&self.wishes)),
            _ => Asked::Poll { within: cluster.span(&[0, 1_000, 1_000, 10_000]) },
        };
        self.ask(cluster, asked);
    }

    fn follow_a_whim(&mut self, cluster: &mut Cluster) {
        let of = cluster.rng.one_of(&partitions());
        let asked = match cluster.rng.below(32) {
            0 => return self.restart(cluster),
            1 => return self.acts_at = cluster.now + cluster.span(&[8_000]),
            2..=4 => return self.life.consumer.cancel_one(cluster),
            5 => Asked::Close { within: cluster.span(&[0, 10_000]) },
            6 => Asked::Subscribe(Subscription::Nothing),
            7..=10 => Asked::Subscribe(cluster.rng.one_of(&self.wishes)),
            11 => Asked::Assign(vec![of, cluster.rng.one_of(&partitions())]),
            12..=14 => Asked::Seek(vec![(of, SeekTo::Beginning)]),
            // Never past what was read.
            15..=17 => {
                let last = self.read.get(&of).and_then(|read| read.last()).copied().unwrap_or_default();
                Asked::Seek(vec![(of, SeekTo::offset(cluster.rng.below(last as u64 + 1) as Offset))])
            }
            18..=20 => Asked::Pause(vec![of]),
            21..=23 => Asked::Resume(vec![of]),
            24 => Asked::Position(of),
            25 => Asked::Committed(vec![of]),
            26 => Asked::Offsets(vec![(of.clone(), OffsetAt::Earliest), (of, OffsetAt::Latest)]),
            _ => Asked::Commit(None),
        };
        self.ask(cluster, asked);
    }

    fn restart(&mut self, cluster: &mut Cluster) {
        cluster.kill(self.life.consumer.process);
        self.life = Life::new(cluster, &self.config, &self.protocols);
    }

    fn ask(&mut self, cluster: &mut Cluster, asked: Asked) {
        let within = match asked {
            Asked::Poll { within } | Asked::Close { within } => within,
            Asked::Position(_) | Asked::Commit(_) | Asked::Committed(_) | Asked::Offsets(_) => API_TIMEOUT,
            _ => Duration::ZERO,
        };
        self.life.is_closed |= matches!(asked, Asked::Close { .. });
        self.life.consumer.ask(cluster, asked, within);
        self.take_answers(cluster);
    }

    fn take_answers(&mut self, cluster: &Cluster) {
        for (_, asked, result) in std::mem::take(&mut self.life.consumer.answers) {
            match (asked, result) {
                (_, Ok(ConsumerReply::Polled(polled))) => self.on_polled(cluster, polled),
                (asked, Ok(_)) => self.life.on_done(asked),
                // What its last process had sent came late, and took the place back.
                (_, Err(why)) if why.code() == Some(ErrorCode::FencedInstanceId) => self.life.is_closed = true,
                (_, Err(ClientError::Closed)) if self.life.is_closed => {}
                (_, Err(ClientError::Cancelled)) => {}
                (Asked::Poll { .. }, Err(why)) => panic!("{cluster}: a poll fails with {why:?}"),
                (_, Err(ClientError::TimedOut(_) | ClientError::Consumer(_))) => {}
                (asked, Err(why)) => panic!("{cluster}: {why:?} to {asked:?}"),
            }
        }
    }

    fn on_polled(&mut self, cluster: &Cluster, polled: Polled) {
        let held = &mut self.life.held;
        match polled {
            Polled::Assigned(all) => {
                let are_new = all.iter().all(|of| held.insert(of.clone(), Held::default()).is_none());
                assert!(are_new && !all.is_empty(), "{cluster}: assigned twice: {all:?}");
            }
            Polled::Revoked(all) | Polled::Lost(all) => {
                let were_held = all.iter().all(|of| held.remove(of).is_some());
                assert!(were_held && !all.is_empty(), "{cluster}: taken, and was not had: {all:?}");
            }
            Polled::Records(records) => {
                for read in records {
                    let (of, offset) = (NamedPartition::new(&read.topic, read.partition), read.record.offset);
                    let Some(Held { next, is_paused: false }) = self.life.held.get_mut(&of) else {
                        panic!("{cluster}: a record of what is not read: {of:?}");
                    };
                    let follows = next.replace(offset + 1).is_none_or(|next| next == offset);
                    assert!(follows || &*of.topic == CHURNED, "{cluster}: out of order: {offset} of {of:?}");
                    let is_by_name = matches!(self.life.subscription, Subscription::Topics(_));
                    assert!(!is_by_name || self.wants(&of.topic), "{cluster}: not subscribed to {of:?}");
                    self.read.entry(of).or_default().push(offset);
                }
            }
        }
    }
}

impl Life {
    fn on_done(&mut self, asked: Asked) {
        let was_assigned = self.subscription == Subscription::Assigned;
        let mut change = |all: Vec<NamedPartition>, change: &dyn Fn(&mut Held)| {
            self.held.iter_mut().filter(|(of, _)| all.contains(of)).for_each(|(_, held)| change(held));
        };
        match asked {
            Asked::Seek(places) => {
                for (of, to) in places {
                    let next = if let SeekTo::Position(to) = to { to.offset } else { 0 };
                    change(vec![of], &|held| held.next = Some(next));
                }
            }
            Asked::Pause(all) => change(all, &|held| held.is_paused = true),
            Asked::Resume(all) => change(all, &|held| held.is_paused = false),
            Asked::Subscribe(to) => {
                self.held.retain(|_, _| !was_assigned && to != Subscription::Nothing);
                self.subscription = to;
            }
            Asked::Assign(all) => {
                self.held.retain(|of, _| was_assigned && all.contains(of));
                all.into_iter().for_each(|of| _ = self.held.entry(of).or_default());
                self.subscription = Subscription::Assigned;
            }
            _ => {}
        }
    }
}

fn any_subscription(cluster: &mut Cluster) -> Subscription {
    let names = Vec::from_iter((0..=cluster.rng.below(3)).map(|_| cluster.rng.one_of(&TOPICS)));
    match cluster.rng.one_in(3) {
        true => Subscription::Pattern(names.join("|")),
        false => Subscription::Topics(names.into_iter().map(Into::into).collect()),
    }
}

impl Application for Member {
    fn next_turn(&self, cluster: &Cluster) -> Option<Instant> {
        self.life.consumer.next_turn(cluster).into_iter().chain([self.acts_at]).min()
    }

    fn take_turn(&mut self, cluster: &mut Cluster) {
        match self.acts_at <= cluster.now {
            true => self.act(cluster),
            false => self.life.consumer.take_turn(cluster),
        }
        self.take_answers(cluster);
    }
}
