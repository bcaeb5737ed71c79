//! Two members of the classic protocol. With two, a JoinGroup that has to wait is seen to have come: it begins a rebalance.

use std::thread::{self, JoinHandle};

use bytes::Bytes;
use kafka_wire::{
    DescribeGroupsRequest, JoinGroupRequest, JoinGroupResponse, LeaveGroupRequest,
    describe_groups_response::DescribedGroup, leave_group_request::MemberIdentity,
    sync_group_request::SyncGroupRequestAssignment,
};
use kafka_wire_core::StrBytes;
use ottla_core::error::ErrorCode;
use ottla_tests::client::RawClient;

use super::{DRAWS, Talk, compare_talks};
use crate::with_kafka::answers::{
    compare,
    groups::{beating, find, joining, syncing},
    side::decoded,
    text, with,
};

#[derive(Default)]
struct Member {
    /// Empty: it has none.
    id: StrBytes,
    /// That of its run before, which may still be heard.
    earlier_id: StrBytes,
    instance: Option<StrBytes>,
    generation: i32,
    joining: Option<JoinHandle<JoinGroupResponse>>,
}

#[derive(Default)]
struct Group {
    members: [Member; 2],
    leader: StrBytes,
    protocol: Option<StrBytes>,
}

fn described(talk: &mut Talk<'_>) -> DescribedGroup {
    talk.ask(5, &with(|request: &mut DescribeGroupsRequest| request.groups = vec![text(&talk.name)])).groups.remove(0)
}

fn is_preparing(group: &DescribedGroup) -> bool {
    &*group.group_state == "PreparingRebalance"
}

impl Group {
    fn step(&mut self, talk: &mut Talk<'_>) {
        let seat = talk.rng.one_of(&[0, 1]);
        let seat = if self.members[seat].joining.is_some() { 1 - seat } else { seat };
        let (member, is_zombie) = (&self.members[seat], talk.rng.one_in(8));
        let id = if is_zombie { member.earlier_id.clone() } else { member.id.clone() };
        let (instance, generation) = (member.instance.clone(), member.generation + talk.slip());
        let who = format!("{seat} {instance:?} (zombie {is_zombie}, has an id {}) in {generation}", !id.is_empty());
        match talk.rng.below(20) {
            0 => talk.delete(),
            1 | 2 => {
                let leaving = with(|one: &mut MemberIdentity| (one.member_id, one.group_instance_id) = (id, instance));
                let request = with(|request: &mut LeaveGroupRequest| {
                    (request.group_id, request.members) = (text(&talk.name), vec![leaving])
                });
                let told = talk.ask(5, &request);
                talk.hear(
                    format!("LeaveGroup {who}"),
                    (told.error_code, told.members.first().map(|one| one.error_code)),
                );
            }
            3 | 4 => {
                let mut request = beating(&talk.name, &id, generation);
                request.group_instance_id = instance;
                let told = talk.ask(4, &request);
                talk.hear(format!("Heartbeat {who}"), told.error_code);
            }
            5..8 => {
                let told = talk.commit((&id, instance.as_deref()), generation);
                talk.hear(format!("OffsetCommit {who}"), told);
            }
            // A follower would wait for its leader, unseen.
            8..13 if id == self.leader || &*described(talk).group_state != "CompletingRebalance" => {
                let mut request = syncing(5, &talk.name, &id, generation);
                (request.group_instance_id, request.protocol_name) = (instance, self.protocol.clone());
                request.assignments = self.assignments(talk);
                let told = talk.ask(5, &request);
                talk.hear(format!("SyncGroup {who}"), (told.error_code, told.protocol_name, told.assignment));
            }
            _ => self.join(talk, seat),
        }
    }

    /// Now and then somebody is left out.
    fn assignments(&self, talk: &mut Talk<'_>) -> Vec<SyncGroupRequestAssignment> {
        let offset = talk.next_offset();
        let members = self.members.iter().enumerate().filter(|_| !talk.rng.one_in(5));
        let given = members.map(|(seat, member)| (member.id.clone(), Bytes::from(format!("{seat} at {offset}"))));
        given
            .map(|given| with(|one: &mut SyncGroupRequestAssignment| (one.member_id, one.assignment) = given))
            .collect()
    }

    fn join(&mut self, talk: &mut Talk<'_>, seat: usize) {
        let member = &mut self.members[seat];
        if member.instance.is_some() && talk.rng.one_in(3) {
            member.earlier_id = std::mem::take(&mut member.id);
        }
        let mut request = joining(&talk.name, &member.id);
        (request.session_timeout_ms, request.rebalance_timeout_ms) = (300_000, 300_000);
        request.group_instance_id = member.instance.clone();
        let (version, protocols) = (talk.rng.one_of(&[5, 9]), talk.rng.one_of(&[0..2, 0..2, 0..2, 0..2, 0..1, 1..2]));
        let what = format!(
            "JoinGroup {version} {seat} {:?} (has an id {}) with {protocols:?}",
            member.instance,
            !member.id.is_empty()
        );
        request.protocols = request.protocols[protocols].to_vec();
        if member.id.is_empty() && member.instance.is_none() {
            let told = talk.ask(version, &request);
            talk.hear(&what, told.error_code);
            if told.error_code != ErrorCode::MemberIdRequired.code() {
                return;
            }
            request.member_id = told.member_id;
        }
        let (frame, address, before) = (talk.side.frame(version, &request), talk.side.address, described(talk));
        let joining = thread::spawn(move || {
            let answer = RawClient::connect(address).and_then(|mut client| client.ask(&frame)).expect("an answer");
            decoded::<JoinGroupRequest>(version, answer).answer().expect("an answer")
        });
        let is_waiting = talk.until(|talk| {
            let now = described(talk);
            let is_waiting =
                is_preparing(&now) && now.members.len() == 2 && !(is_preparing(&before) && before.members.len() == 2);
            (is_waiting || joining.is_finished()).then_some(is_waiting)
        });
        talk.hear(what, if is_waiting { "waits" } else { "is answered" });
        member.joining = Some(joining);
        if !is_waiting {
            self.take_answer(talk, seat);
        }
    }

    fn take_answer(&mut self, talk: &mut Talk<'_>, seat: usize) {
        let member = &mut self.members[seat];
        let Some(told) = member.joining.take().map(|joining| joining.join().expect("an answer")) else { return };
        let lead = (told.leader == told.member_id, told.members.len(), told.skip_assignment);
        talk.hear(format!("{seat} is told"), (told.error_code, told.generation_id, &told.protocol_name, lead));
        if told.error_code == 0 {
            (member.id, member.generation) = (told.member_id, told.generation_id);
            (self.leader, self.protocol) = (told.leader, told.protocol_name);
        } else if told.error_code == ErrorCode::UnknownMemberId.code() {
            member.earlier_id = std::mem::take(&mut member.id);
        }
    }

    fn look(&mut self, talk: &mut Talk<'_>) {
        let group = described(talk);
        let members = group
            .members
            .iter()
            .map(|one| (one.group_instance_id.as_deref(), &one.member_assignment, one.member_metadata.len()));
        let mut members: Vec<_> = members.collect();
        members.sort_unstable();
        talk.see((group.error_code, &group.group_state, &group.protocol_type, &group.protocol_data, members));
        if !is_preparing(&group) {
            (0..2).for_each(|seat| self.take_answer(talk, seat));
        }
    }
}

#[test]
fn drawn_classic_groups_go_the_same_way() {
    compare(|both| {
        both.create("paired", 2, &[]);
        find(both);
        compare_talks(both, "paired", |talk| {
            let mut group = Group::default();
            for (seat, member) in group.members.iter_mut().enumerate() {
                member.instance = talk.rng.one_in(2).then(|| text(&format!("static-{seat}")));
            }
            let mut steps = 0;
            while steps < DRAWS || group.members.iter().any(|member| member.joining.is_some()) {
                group.step(talk);
                group.look(talk);
                steps += 1;
            }
            talk.see_offsets(false);
        });
    });
}
