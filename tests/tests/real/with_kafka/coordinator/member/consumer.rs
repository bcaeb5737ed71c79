//! A member as it speaks the consumer protocol (KIP-848).

use kafka_wire::{ConsumerGroupHeartbeatRequest, consumer_group_heartbeat_request::TopicPartitions};

use super::{GROUP, History, Member};
use crate::with_kafka::answers::{text, with};

impl Member {
    fn beating(&self, epoch: i32) -> ConsumerGroupHeartbeatRequest {
        with(|request: &mut ConsumerGroupHeartbeatRequest| {
            (request.group_id, request.member_id, request.member_epoch) = (text(GROUP), text(&self.name()), epoch);
            request.instance_id = self.instance.clone();
        })
    }

    pub(super) fn beat(&mut self, history: &mut History<'_>) {
        let mut request = self.beating(self.epoch);
        request.subscribed_topic_names = Some(self.topics.iter().map(|topic| text(topic)).collect());
        if self.epoch == 0 {
            (request.rebalance_timeout_ms, request.server_assignor) =
                (self.timeout(self.rebalance_timeout), Some(text("range")));
        }
        if !history.rng.one_in(3) {
            self.owned = self.given.clone();
        }
        let owned = history.topics.iter().zip(self.owned.clone()).filter(|(_, some)| !some.is_empty());
        let owned =
            owned.map(|((id, _), some)| with(|one: &mut TopicPartitions| (one.topic_id, one.partitions) = (*id, some)));
        request.topic_partitions = Some(owned.collect());
        let told = history.ask(&self.name(), 1, &request);
        let given = told
            .assignment
            .map(|all| history.by_topic(all.topic_partitions.iter().map(|one| (one.topic_id, &one.partitions))));
        let (name, Self { epoch, topics, owned, rebalance_timeout, .. }) = (self.name(), &self);
        let what = format!("{name} beats in {epoch} for {topics:?} with {owned:?}, {rebalance_timeout} ms");
        history.hear(&what, (told.error_code, told.member_epoch, &given));
        if told.error_code != 0 {
            return self.forget();
        }
        (self.id, self.epoch) = (request.member_id, told.member_epoch);
        self.given = given.unwrap_or_else(|| self.given.clone());
    }

    pub(super) fn say_last_heartbeat(&self, history: &mut History<'_>) {
        let epoch = if self.instance.is_some() { history.rng.one_of(&[-1, -2, -2]) } else { -1 };
        let told = history.ask(&self.name(), 1, &self.beating(epoch));
        history.hear(&format!("{} leaves with {epoch}", self.name()), told.error_code);
    }
}
