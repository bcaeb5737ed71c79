//! What one side is asked and says, in words that have none of its ids.

use std::{collections::BTreeMap, fmt::Debug};

use bytes::{Buf, Bytes};
use kafka_wire::{
    ConsumerGroupDescribeRequest, DescribeGroupsRequest, OffsetFetchRequest,
    consumer_group_describe_response::Assignment, offset_fetch_request::OffsetFetchRequestGroup,
};
use kafka_wire_core::Uuid;
use ottla_core::rng::Rng;

use super::{seen::Seen, side::Side};
use crate::with_kafka::answers::{Ask, decoded, framed, text, with};

pub const GROUP: &str = "group";
pub const TOPICS: [&str; 2] = ["a", "b"];

/// Of each of `TOPICS`, rising.
pub type Partitions = [Vec<i32>; 2];

pub struct History<'a> {
    pub side: &'a mut dyn Side,
    pub rng: Rng,
    /// Of `TOPICS`: the id, and how many partitions.
    pub topics: [(Uuid, i32); 2],
    pub lines: Vec<String>,
    /// In milliseconds.
    now: u64,
    correlation: i32,
    answers: BTreeMap<i32, Bytes>,
    pub seen: Seen,
}

impl<'a> History<'a> {
    pub fn new(side: &'a mut dyn Side, rng: Rng) -> Self {
        let topics = TOPICS.map(|topic| (side.create(topic, 3), 3));
        Self {
            side,
            rng,
            topics,
            lines: Vec::new(),
            now: 0,
            correlation: 0,
            answers: BTreeMap::new(),
            seen: Seen::default(),
        }
    }

    pub fn hear(&mut self, what: &str, said: impl Debug) {
        self.lines.push(format!("{} {what}: {said:?}", self.now));
    }

    pub fn wait(&mut self, millis: u64) {
        self.now += millis;
        self.side.wait(millis);
    }

    /// Gives what its answer is taken by.
    pub fn send<R: Ask>(&mut self, client: &str, version: i16, request: &R) -> (i32, i16) {
        self.correlation += 1;
        self.side.send(framed((client, self.correlation), version, request));
        (self.correlation, version)
    }

    pub fn take<R: Ask>(&mut self, (correlation, version): (i32, i16)) -> Option<R::Response> {
        self.answers.extend(self.side.take_answers().into_iter().map(|answer| (answer.clone().get_i32(), answer)));
        Some(decoded::<R>(version, self.answers.remove(&correlation)?).answer().expect("an answer"))
    }

    pub fn ask<R: Ask>(&mut self, client: &str, version: i16, request: &R) -> R::Response {
        let sent = self.send(client, version, request);
        self.take::<R>(sent).unwrap_or_else(|| panic!("{request:?} waits"))
    }

    /// Without those of topics that are gone.
    pub fn by_topic<'b>(&self, some: impl Iterator<Item = (Uuid, &'b Vec<i32>)> + Clone) -> Partitions {
        self.topics
            .map(|(topic, _)| sorted(some.clone().filter(|(id, _)| *id == topic).flat_map(|(_, some)| some.clone())))
    }

    pub fn change_topic(&mut self) {
        let at = self.rng.one_of(&[0, 1]);
        if self.rng.one_in(2) {
            self.topics[at].1 += 1;
            self.side.grow(TOPICS[at], self.topics[at].1);
            self.hear("grows", TOPICS[at]);
        } else {
            self.topics[at].0 = self.side.create(TOPICS[at], self.topics[at].1);
            self.hear("is created anew", TOPICS[at]);
        }
    }

    /// Notes how the group is described, if that has changed.
    pub fn look(&mut self) {
        let described = self.classic_group().map(|group| (group, Vec::new())).or_else(|| self.consumer_group());
        let (group, consumers) = described.unwrap_or_else(|| ("none".to_owned(), Vec::new()));
        let seen = format!("{group}, offsets {:?}", self.offsets());
        if seen != self.seen.words {
            self.hear("group", format_args!("{seen}"));
            self.seen = self.seen.next(seen, consumers);
        }
    }

    fn classic_group(&mut self) -> Option<String> {
        let request = with(|request: &mut DescribeGroupsRequest| request.groups = vec![text(GROUP)]);
        let group = self.ask("operator", 6, &request).groups.pop().filter(|group| group.error_code == 0)?;
        let members = group.members.iter().map(|one| &*one.client_id);
        Some(format!("classic {} {:?} {:?}", &*group.group_state, &*group.protocol_data, sorted(members)))
    }

    /// With the names of its members of that protocol.
    fn consumer_group(&mut self) -> Option<(String, Vec<String>)> {
        let request = with(|request: &mut ConsumerGroupDescribeRequest| request.group_ids = vec![text(GROUP)]);
        let group = self.ask("operator", 1, &request).groups.pop().filter(|group| group.error_code == 0)?;
        let of =
            |some: &Assignment| self.by_topic(some.topic_partitions.iter().map(|one| (one.topic_id, &one.partitions)));
        let members = group.members.iter();
        let members =
            members.map(|one| (&*one.client_id, one.member_epoch, of(&one.assignment), of(&one.target_assignment)));
        let epochs = (group.group_epoch, group.assignment_epoch);
        let consumers = group.members.iter().filter(|one| one.member_type == 1).map(|one| one.client_id.to_string());
        Some((format!("consumer {} {epochs:?} {:?}", &*group.group_state, sorted(members)), consumers.collect()))
    }

    fn offsets(&mut self) -> Vec<i64> {
        let group = with(|group: &mut OffsetFetchRequestGroup| (group.group_id, group.topics) = (text(GROUP), None));
        let told = self.ask("operator", 8, &with(|request: &mut OffsetFetchRequest| request.groups = vec![group]));
        sorted(told.groups[0].topics.iter().flat_map(|topic| &topic.partitions).map(|one| one.committed_offset))
    }
}

pub fn sorted<T: Ord>(all: impl Iterator<Item = T>) -> Vec<T> {
    let mut all: Vec<T> = all.collect();
    all.sort_unstable();
    all
}
