//! A member as it speaks the classic protocol.

use kafka_wire::{
    HeartbeatRequest, JoinGroupRequest, JoinGroupResponse, LeaveGroupRequest, SyncGroupRequest, SyncGroupResponse,
    join_group_request::JoinGroupRequestProtocol, leave_group_request::MemberIdentity,
    sync_group_request::SyncGroupRequestAssignment,
};
use kafka_wire_core::StrBytes;
use ottla_core::{
    error::ErrorCode,
    record::internal::offsets::embedded::{Assignment, ByTopic, Subscription},
};

use super::{GROUP, History, Member, Partitions, TOPICS};
use crate::with_kafka::{
    answers::{text, with},
    coordinator::history::sorted,
};

#[derive(Default)]
pub(super) enum Doing {
    #[default]
    ToJoin,
    Joining((i32, i16)),
    /// With the members that it leads.
    ToSync(Vec<StrBytes>),
    Syncing((i32, i16)),
    Reading,
}

fn named(partitions: &Partitions) -> ByTopic {
    TOPICS.map(Into::into).into_iter().zip(partitions.clone()).filter(|(_, some)| !some.is_empty()).collect()
}

impl Member {
    pub(super) fn go_on(&mut self, history: &mut History<'_>) {
        match &self.doing {
            _ if !self.id.is_empty() && history.rng.one_in(6) => _ = self.heartbeat(history),
            Doing::ToJoin if !self.id.is_empty() && !history.seen.may_join_with_id() => self.forget(),
            Doing::ToJoin if self.instance.as_ref().is_some_and(|own| !history.seen.may_join_as(own)) => {}
            Doing::ToJoin => self.join(history),
            Doing::ToSync(led) => self.doing = Doing::Syncing(self.sync(history, led)),
            Doing::Reading => self.heed(self.heartbeat(history), Doing::Reading),
            Doing::Joining(_) | Doing::Syncing(_) => {}
        }
    }

    pub(super) fn join_soon(&mut self) {
        if matches!(self.doing, Doing::Reading | Doing::ToSync(_)) {
            self.doing = Doing::ToJoin;
        }
    }

    pub fn on_connection_lost(&mut self) {
        match self.doing {
            Doing::Joining(_) if self.id.is_empty() => self.forget(),
            Doing::Joining(_) | Doing::Syncing(_) => self.doing = Doing::ToJoin,
            _ => {}
        }
    }

    pub fn take_answer(&mut self, history: &mut History<'_>) -> Option<()> {
        match self.doing {
            Doing::Joining(sent) => history.take::<JoinGroupRequest>(sent).map(|told| self.on_joined(history, told)),
            Doing::Syncing(sent) => history.take::<SyncGroupRequest>(sent).map(|told| self.on_synced(history, &told)),
            _ => None,
        }
    }

    fn heed(&mut self, error: i16, next: Doing) {
        match error {
            0 => self.doing = next,
            _ if error == ErrorCode::RebalanceInProgress.code() => self.doing = Doing::ToJoin,
            _ if error == ErrorCode::IllegalGeneration.code() => (self.doing, self.given) = Default::default(),
            _ => self.forget(),
        }
    }

    fn join(&mut self, history: &mut History<'_>) {
        let topics = self.topics.iter().map(|topic| (*topic).into()).collect();
        let is_cooperative = history.seen.may_say_what_it_has() && history.rng.one_in(2);
        let owned = if is_cooperative { named(&self.given) } else { Vec::new() };
        let said = Subscription { topics, owned, ..Subscription::default() };
        let timeouts =
            (self.timeout(history.rng.one_of(&[10_000, 30_000, 30_000])), self.timeout(self.rebalance_timeout));
        let request = with(|request: &mut JoinGroupRequest| {
            (request.group_id, request.member_id) = (text(GROUP), self.id.clone());
            (request.group_instance_id, request.protocol_type) = (self.instance.clone(), text("consumer"));
            (request.session_timeout_ms, request.rebalance_timeout_ms) = timeouts;
            request.protocols = vec![with(|one: &mut JoinGroupRequestProtocol| {
                (one.name, one.metadata) = (text("range"), said.encode())
            })];
        });
        history.hear(&format!("{} joins", self.name()), (self.topics, said.owned, timeouts));
        self.doing = Doing::Joining(history.send(&self.name(), 9, &request));
    }

    fn on_joined(&mut self, history: &mut History<'_>, mut told: JoinGroupResponse) {
        let said = (told.error_code, told.generation_id, told.members.len(), told.skip_assignment);
        history.hear(&format!("{} has joined", self.name()), said);
        if told.error_code == ErrorCode::MemberIdRequired.code() {
            // A consumer group takes any id, and Kafka's gives one that does not begin with the name.
            let is_named = told.member_id.starts_with(&self.name());
            (self.id, self.doing) = (if is_named { told.member_id } else { text(&self.name()) }, Doing::ToJoin);
            return;
        }
        if told.error_code == 0 {
            (self.id, self.epoch) = (told.member_id, told.generation_id);
        }
        told.members.sort_by_key(|one| one.group_instance_id.as_ref().unwrap_or(&one.member_id).to_string());
        self.heed(told.error_code, Doing::ToSync(told.members.into_iter().map(|one| one.member_id).collect()));
        if self.id.is_empty() {
            self.forget();
        }
    }

    fn sync(&self, history: &mut History<'_>, led: &[StrBytes]) -> (i32, i16) {
        let dealt = (0..).zip(led).map(|(first, member)| {
            let partitions = named(&history.topics.map(|(_, count)| (first..count).step_by(led.len()).collect()));
            let given = Assignment { partitions, user_data: None }.encode(3);
            with(|one: &mut SyncGroupRequestAssignment| (one.member_id, one.assignment) = (member.clone(), given))
        });
        let request = with(|request: &mut SyncGroupRequest| {
            (request.group_id, request.member_id, request.generation_id) = (text(GROUP), self.id.clone(), self.epoch);
            (request.group_instance_id, request.assignments) = (self.instance.clone(), dealt.collect());
        });
        history.hear(&format!("{} syncs", self.name()), self.epoch);
        history.send(&self.name(), 4, &request)
    }

    fn on_synced(&mut self, history: &mut History<'_>, told: &SyncGroupResponse) {
        let given = Assignment::decode(&told.assignment).unwrap_or_default().partitions;
        let given =
            TOPICS.map(|topic| sorted(given.iter().filter(|one| *one.0 == *topic).flat_map(|one| one.1.clone())));
        history.hear(&format!("{} has synced", self.name()), (told.error_code, &given));
        if told.error_code == 0 {
            self.given = given;
        }
        self.heed(told.error_code, Doing::Reading);
    }

    fn heartbeat(&self, history: &mut History<'_>) -> i16 {
        let request = with(|request: &mut HeartbeatRequest| {
            (request.group_id, request.member_id, request.generation_id) = (text(GROUP), self.id.clone(), self.epoch);
            request.group_instance_id = self.instance.clone();
        });
        let error = history.ask(&self.name(), 4, &request).error_code;
        history.hear(&format!("{} beats in {}", self.name(), self.epoch), error);
        error
    }

    pub(super) fn leave_group(&self, history: &mut History<'_>) {
        let who = with(|one: &mut MemberIdentity| {
            (one.member_id, one.group_instance_id) = (self.id.clone(), self.instance.clone())
        });
        let request =
            with(|request: &mut LeaveGroupRequest| (request.group_id, request.members) = (text(GROUP), vec![who]));
        let told = history.ask(&self.name(), 5, &request);
        history.hear(
            &format!("{} leaves", self.name()),
            told.members.first().map_or(told.error_code, |one| one.error_code),
        );
    }
}
