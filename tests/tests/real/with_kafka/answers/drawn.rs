//! Conversations that nobody wrote: each side is led through the same draws, and the first answer that differs is told.
//!
//! No answer is waited for by the clock, and none depends on it.

mod classic;
mod log;
mod members;
mod transactions;

use std::fmt::Debug;

use kafka_wire::{
    DeleteGroupsRequest, OffsetDeleteRequest,
    offset_delete_request::{OffsetDeleteRequestPartition, OffsetDeleteRequestTopic},
};
use ottla_core::rng::Rng;
use ottla_tests::{effort::Effort, insist::insist};

use super::{Ask, Both, Side, groups::fetching, text, with};

const DRAWS: usize = 40;

/// One conversation with one side.
struct Talk<'a> {
    side: &'a mut Side,
    rng: Rng,
    /// Of its group, and of its transactional id.
    name: String,
    /// Which it shares with the others of its kind.
    topic: &'static str,
    seed: i32,
    /// What was asked, if that may have changed something, and what was said.
    heard: Vec<(String, String)>,
}

fn seeds() -> i32 {
    if Effort::asked() == Effort::Full { 300 } else { 15 }
}

fn compare_talks(both: &mut Both, topic: &'static str, lead: impl Fn(&mut Talk<'_>)) {
    for seed in 0..seeds() {
        let [kafka, ours] = [&mut both.kafka, &mut both.ours].map(|side| {
            let (rng, name) = (Rng::new(seed as u64), format!("{topic}-{seed}"));
            let mut talk = Talk { side, rng, name, topic, seed, heard: Vec::new() };
            lead(&mut talk);
            talk.heard
        });
        let at = kafka.iter().zip(&ours).position(|(kafka, ours)| kafka != ours).unwrap_or(kafka.len() - 1);
        let asked = kafka[..=at].iter().filter(|(what, _)| !what.is_empty());
        let told: String = asked.map(|(what, said)| format!("\n  {what}: {said}")).collect();
        let [kafka, ours] = [kafka, ours].map(|heard| format!("{}: {}", heard[at].0, heard[at].1));
        both.note(&format!("{topic}, seed {seed}{told}"), kafka, ours);
    }
}

impl Talk<'_> {
    /// What is added to an epoch or a sequence number: mostly nothing.
    fn slip(&mut self) -> i32 {
        if self.rng.one_in(5) { self.rng.one_of(&[-2, -1, -1, 1]) } else { 0 }
    }

    fn ask<R: Ask>(&mut self, version: i16, request: &R) -> R::Response {
        let name = self.side.name;
        self.side.ask(version, request).answer().unwrap_or_else(|| panic!("{name} does not answer {request:?}"))
    }

    fn until<T>(&mut self, mut look: impl FnMut(&mut Self) -> Option<T>) -> T {
        let what = format!("{} gets on in {}", self.side.name, self.name);
        insist(&what, || look(self).ok_or_else(|| self.heard.clone()))
    }

    fn hear(&mut self, what: impl Into<String>, said: impl Debug) {
        self.heard.push((what.into(), format!("{said:?}")));
    }

    /// What the state is seen to be.
    fn see(&mut self, seen: impl Debug) {
        self.hear("", seen);
    }

    /// Another each time.
    fn next_offset(&self) -> i64 {
        self.heard.len() as i64
    }

    fn see_offsets(&mut self, require_stable: bool) {
        let mut request = fetching(self.side, 8, &self.name, Some(&[self.topic]));
        request.require_stable = require_stable;
        let group = self.ask(8, &request).groups.remove(0);
        let rows = group.topics.iter().flat_map(|topic| &topic.partitions);
        self.see((
            "offsets",
            group.error_code,
            rows.map(|row| (row.error_code, row.committed_offset)).collect::<Vec<_>>(),
        ));
    }

    /// The group, or its offset of partition 0.
    fn delete(&mut self) {
        if self.rng.one_in(2) {
            let told =
                self.ask(2, &with(|request: &mut DeleteGroupsRequest| request.groups_names = vec![text(&self.name)]));
            return self.hear("DeleteGroups", told.results[0].error_code);
        }
        let topic = with(|topic: &mut OffsetDeleteRequestTopic| {
            (topic.name, topic.partitions) = (text(self.topic), vec![OffsetDeleteRequestPartition::default()]);
        });
        let request = with(|request: &mut OffsetDeleteRequest| {
            (request.group_id, request.topics) = (text(&self.name), vec![topic])
        });
        let told = self.ask(0, &request);
        self.hear("OffsetDelete", (told.error_code, told.topics.first().map(|topic| topic.partitions[0].error_code)));
    }

    /// Of partition 0 or 1. Gives which, and the error.
    fn commit(&mut self, (member, instance): (&str, Option<&str>), epoch: i32) -> (i32, i16) {
        let (mut request, index) =
            (super::members::committing(&self.name, epoch, self.topic), self.rng.one_of(&[0, 1]));
        (request.member_id, request.group_instance_id) = (text(member), instance.map(text));
        let partition = &mut request.topics[0].partitions[0];
        (partition.partition_index, partition.committed_offset) = (index, self.next_offset());
        (index, self.ask(9, &request).topics[0].partitions[0].error_code)
    }
}
