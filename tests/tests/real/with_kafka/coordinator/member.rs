//! An application that reads in the group: by either protocol, restarted now and then, and not always quick.

mod classic;
mod consumer;

use kafka_wire::{
    OffsetCommitRequest,
    offset_commit_request::{OffsetCommitRequestPartition, OffsetCommitRequestTopic},
};
use kafka_wire_core::StrBytes;

use self::classic::Doing;
use super::history::{GROUP, History, Partitions, TOPICS};
use crate::with_kafka::answers::{text, with};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Protocol {
    #[default]
    Classic,
    Consumer,
}

#[derive(Default)]
pub struct Member {
    seat: i32,
    instance: Option<StrBytes>,
    /// Rises with every id that it has. Ids begin with its name, so that both sides have them in one order.
    run: i32,
    protocol: Protocol,
    topics: &'static [&'static str],
    rebalance_timeout: i32,
    /// Empty: it has none.
    id: StrBytes,
    /// Or its generation.
    epoch: i32,
    given: Partitions,
    owned: Partitions,
    doing: Doing,
}

impl Member {
    pub fn new(history: &mut History<'_>, seat: i32, protocols: &[Protocol]) -> Self {
        let instance = history.rng.one_in(3).then(|| text(&format!("{seat}s")));
        let mut member = Self { seat, instance, ..Self::default() };
        member.restart(history, protocols);
        member
    }

    fn name(&self) -> String {
        let kind = if self.protocol == Protocol::Classic { "classic" } else { "consumer" };
        format!("{}{}.{:03}.{kind}", self.seat, if self.instance.is_some() { "s" } else { "" }, self.run)
    }

    /// About so many milliseconds, and a span that nobody else has (`GRID`).
    fn timeout(&self, millis: i32) -> i32 {
        millis + 4 * self.run + self.seat
    }

    pub fn step(&mut self, history: &mut History<'_>, protocols: &[Protocol]) {
        match (history.rng.below(30), self.protocol) {
            (0, _) => self.restart(history, protocols),
            (1, protocol) => {
                if protocol == Protocol::Classic {
                    self.leave_group(history)
                } else {
                    self.say_last_heartbeat(history)
                }
                self.restart(history, protocols);
            }
            (2, _) => self.subscribe(history),
            (3..6, _) => self.commit(history),
            (_, Protocol::Classic) => self.go_on(history),
            (_, Protocol::Consumer) if self.epoch == 0 && !history.seen.may_turn() => {}
            (_, Protocol::Consumer) => self.beat(history),
        }
    }

    fn restart(&mut self, history: &mut History<'_>, protocols: &[Protocol]) {
        self.protocol = history.rng.one_of(protocols);
        self.forget();
        self.rebalance_timeout = history.rng.one_of(&[4_300, 12_300, 50_300, 400_300]);
        if self.topics.is_empty() || history.rng.one_in(4) {
            self.subscribe(history);
        }
    }

    fn forget(&mut self) {
        self.run += 1;
        (self.id, self.epoch, self.given, self.owned, self.doing) = Default::default();
    }

    fn subscribe(&mut self, history: &mut History<'_>) {
        self.topics = history.rng.one_of(&[&TOPICS[..], &TOPICS[..1], &TOPICS[..1], &TOPICS[1..]]);
        self.join_soon();
    }

    /// Each time another offset.
    fn commit(&self, history: &mut History<'_>) {
        let (name, index) = (history.rng.one_of(&TOPICS), history.rng.one_of(&[0, 2]));
        let offset = history.lines.len() as i64;
        let epoch = if self.id.is_empty() { -1 } else { self.epoch - i32::from(history.rng.one_in(5)) };
        let partition = with(|one: &mut OffsetCommitRequestPartition| {
            (one.partition_index, one.committed_offset) = (index, offset)
        });
        let request = with(|request: &mut OffsetCommitRequest| {
            (request.group_id, request.member_id) = (text(GROUP), self.id.clone());
            (request.group_instance_id, request.generation_id_or_member_epoch) = (self.instance.clone(), epoch);
            request.topics = vec![with(|topic: &mut OffsetCommitRequestTopic| {
                (topic.name, topic.partitions) = (text(name), vec![partition])
            })];
        });
        let error = history.ask(&self.name(), 9, &request).topics[0].partitions[0].error_code;
        history.hear(&format!("{} commits {offset} of {name} {index} in {epoch}", self.name()), error);
    }
}
