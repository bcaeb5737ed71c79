//! A visitor that is a member of the world's one group, with a consumer of its own. Where there are transactions it reads what
//! is committed.

use std::time::Duration;

use super::{TOPIC, Visitor, What, name_of, topic_name};
use crate::{
    client::{
        ClientCall, ClientError, Reply,
        consumer::{Consumer, ConsumerOptions, ConsumerRecord, Errand, Polled, Subscription},
    },
    config::{
        ConsumerConfig,
        consumer::{Assignor, Assignors, GroupProtocol, IsolationLevel, OffsetReset},
    },
    error::ErrorCode,
    ids::Offset,
    sorted::SortedMap,
    time::{Instant, Now, Timestamp},
    world::{
        history::{History, Key, Operation, Recorded},
        swarm::{self, Swarm},
    },
};

/// The group that all members are in.
pub(in crate::world) const GROUP: &str = "members";
/// What is damaged is never read to its end, and a coordinator whose log is damaged never answers.
const PATIENCE: Duration = Duration::from_secs(120);
/// In histories a visitor's member is a reader of its own.
const MEMBERS: u32 = 1_000;
/// How often a member that waits for the others to end looks around.
pub(super) const LOOK: Duration = Duration::from_millis(100);

/// Half of all worlds have a group of the classic protocol, with each of the ways to assign.
fn protocol(Swarm { seed, migrants, .. }: &Swarm, index: u32, life: u32) -> (GroupProtocol, Assignors) {
    let has_switched = index < *migrants && !life.is_multiple_of(2);
    let protocol =
        if seed.is_multiple_of(2) != has_switched { GroupProtocol::Consumer } else { GroupProtocol::Classic };
    (protocol, Assignors(vec![Assignor::ALL[(seed / 2 % 4) as usize]]))
}

/// The first `members` visitors are; each process of one is another member.
pub(super) fn of(swarm: &Swarm, index: u32, life: u32, is_static: bool) -> Option<Consumer> {
    (index < swarm.members && swarm.topics > 0).then(|| {
        let (protocol, assignors) = protocol(swarm, index, life);
        let config = ConsumerConfig {
            group: GROUP.to_owned(),
            instance: if is_static { name_of(index) } else { String::new() },
            protocol,
            assignors,
            heartbeat_interval: Duration::from_secs(1),
            session_timeout: Duration::from_secs(10),
            offset_reset: OffsetReset::Earliest,
            auto_commit_interval: Duration::from_secs(1),
            poll_interval_max: Duration::from_secs(10),
            poll_records_max: u32::MAX,
            fetch_wait_max: Duration::from_millis(300),
            rack: swarm::rack(swarm.racks, index),
            isolation: if swarm.movers > 0 { IsolationLevel::ReadCommitted } else { IsolationLevel::ReadUncommitted },
            ..ConsumerConfig::default()
        };
        let mut consumer = Consumer::new(ConsumerOptions {
            config,
            member: format!("{}-{life}", name_of(index)),
            api_timeout: Duration::from_secs(10),
            metadata_age_max: Duration::from_secs(300),
            seed: u64::from(life) << 32 | u64::from(index),
        });
        subscribe(&mut consumer, Instant::default(), swarm.topics);
        consumer
    })
}

fn subscribe(consumer: &mut Consumer, now: Instant, topics: u32) {
    let topics = (0..topics).map(|topic| topic_name(topic).into()).collect();
    // One that is closed stays so.
    _ = consumer.subscribe(now, Subscription::Topics(topics));
}

fn value_of(read: &ConsumerRecord) -> Option<(Offset, Key, u64)> {
    let topic = read.topic.strip_prefix(TOPIC)?.parse().ok()?;
    let value = u64::from_be_bytes(*read.record.value.as_ref()?.first_chunk()?);
    Some((read.record.offset, Key { topic, partition: read.partition }, value))
}

impl Visitor {
    /// What its member asks now.
    pub(super) fn drive(&mut self, now: Instant, history: &mut History) -> Vec<ClientCall> {
        self.member.take_if(|_| self.winds_up_since.is_some_and(|since| now.since(since) > PATIENCE));
        let Some(member) = &mut self.member else { return Vec::new() };
        // What was read is worked off by being read.
        let polled = match &mut self.reader {
            None => match member.poll(now) {
                // What its last process had sent came late, and took the place back.
                Err(why) if why.code() == Some(ErrorCode::FencedInstanceId) => {
                    subscribe(member, now, self.topics);
                    None
                }
                polled => polled.ok(),
            },
            Some(reader) if reader.stalls_until <= now => {
                history.has_group_read_more |= reader.config.group == GROUP;
                reader.note(member.poll(now));
                None
            }
            Some(_) => None,
        };
        // Nobody waits for them.
        _ = member.take_answers();
        let questions = member.next(Now { monotonic: now, wall: Timestamp::default() });
        if let Some(Polled::Records(records)) = polled {
            self.note_read(now, &records, history);
        }
        questions.into_iter().map(|(errand, question)| self.ask(now, What::Member(errand), question)).collect()
    }

    fn note_read(&self, now: Instant, records: &[ConsumerRecord], history: &mut History) {
        let values = records.iter().filter_map(value_of);
        values.clone().for_each(|(_, key, value)| history.push_given(now, key, value));
        if self.reads_nearby && !self.reads_committed {
            let mut polls: SortedMap<Key, Vec<(Offset, u64)>> = SortedMap::new();
            values.for_each(|(offset, key, value)| polls.entry(key).or_default().push((offset, value)));
            for (key, records) in polls {
                // It goes on where somebody else left off, or before.
                for operation in [Operation::Reset { key }, Operation::Poll { key, records }] {
                    history.push(Recorded { visitor: MEMBERS + self.index, begun: now, ended: now, operation });
                }
            }
        }
    }

    pub(super) fn on_member_reply(&mut self, now: Instant, errand: Errand, result: Result<Reply, ClientError>) {
        if let Some(member) = &mut self.member {
            member.on_reply(now, errand, result);
        }
    }

    /// Nothing of it is under way but what its member asks.
    pub(in crate::world) fn has_ended_work(&self) -> bool {
        !self.is_moving() && self.pending.values().all(|pending| matches!(pending.what, What::Member(_)))
    }

    /// All others have ended their work: its member reads what is there, and commits.
    pub(in crate::world) fn wind_up(&mut self, now: Instant) {
        self.winds_up_since.get_or_insert(now);
        if self.reader.is_some() {
            self.unsubscribe(now);
        }
    }

    /// The group has read all there is.
    pub(in crate::world) fn leave_group(&mut self, now: Instant) {
        self.member.iter_mut().for_each(|member| member.close(now));
    }

    pub(in crate::world) fn has_member(&self) -> bool {
        self.member.as_ref().is_some_and(|member| !member.is_gone())
    }
}
