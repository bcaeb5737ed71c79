//! A classic group that a member of the consumer protocol joins, and leaves again (KIP-848).

use bytes::Bytes;
use kafka_wire::{
    ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse, ConsumerGroupHeartbeatRequest, DescribeGroupsRequest,
    JoinGroupRequest,
};
use kafka_wire_core::StrBytes;

use super::{
    Both, Side, compare,
    groups::{Members, beating, find, join, joining, syncing},
    members::committing,
    text, with,
};

/// It reads nothing of what the classic member does, so that no assignor decides what is compared.
fn other(group: &str, epoch: i32) -> ConsumerGroupHeartbeatRequest {
    with(|request: &mut ConsumerGroupHeartbeatRequest| {
        (request.group_id, request.member_id, request.member_epoch) = (text(group), text("other"), epoch);
        if epoch == 0 {
            (request.rebalance_timeout_ms, request.topic_partitions) = (30_000, Some(Vec::new()));
            request.subscribed_topic_names = Some(vec![text("never-created")]);
        }
    })
}

fn rejoining(group: &str, member: &StrBytes) -> JoinGroupRequest {
    let mut request = joining(group, member);
    request.rebalance_timeout_ms = 30_000;
    request
}

/// A group of one, stable in generation 1, that was given `assignment`.
fn stable(both: &mut Both, group: &str, assignment: &'static [u8]) -> Members {
    find(both);
    let members = join(both, 9, group);
    both.ask("as the leader", 5, |side| {
        let mut request = syncing(5, group, &members[side.name], 1);
        request.assignments[0].assignment = Bytes::from_static(assignment);
        request
    });
    members
}

const NOTHING: &[u8] = b"\0\0\0\0\0\0\xff\xff\xff\xff";

/// Kafka assigns a little after it has answered.
fn await_target(side: &mut Side, group: &str) {
    side.ask_until(1, &other(group, 0), |told| told.member_epoch >= 2);
}

#[test]
fn a_classic_member_stays_while_its_group_changes_its_kind_and_back() {
    compare(|both| {
        let group = "rolled";
        both.create(group, 1, &[]);
        let members = stable(both, group, NOTHING);
        let member = |side: &Side| &members[side.name];
        both.ask("of who does not join", 1, |_| other(group, 3));
        [&mut both.kafka, &mut both.ours].into_iter().for_each(|side| await_target(side, group));
        let describing = with(|request: &mut ConsumerGroupDescribeRequest| request.group_ids = vec![text(group)]);
        let kinds = |told: &mut ConsumerGroupDescribeResponse| told.groups[0].members.sort_by_key(|it| it.member_type);
        both.ask_settled("mixed", 1, |_| describing.clone(), kinds);
        for generation in [1, 2] {
            both.ask("before it has joined", 4, |side| beating(group, member(side), generation));
            both.ask("before it has joined", 5, |side| syncing(5, group, member(side), generation));
            for version in [8, 9] {
                both.ask("of a classic member", version, |side| {
                    let mut request = committing(group, generation, group);
                    request.member_id = member(side).clone();
                    request
                });
            }
        }
        both.ask("of the other protocol", 4, |_| beating(group, &text("other"), 2));
        let unfit: [fn(&mut JoinGroupRequest); 2] = [
            |request| request.protocol_type = text("connect"),
            |request| request.protocols.iter_mut().for_each(|protocol| protocol.name = text("sticky")),
        ];
        for unfit in unfit {
            both.ask("unfit", 9, |_| with_changed(rejoining(group, &text("")), unfit));
        }
        both.ask("led by nobody", 9, |side| rejoining(group, member(side)));
        both.ask("by another protocol", 5, |side| {
            with_changed(syncing(5, group, member(side), 2), |request| request.protocol_name = Some(text("sticky")))
        });
        both.ask("of the coordinator", 5, |side| syncing(5, group, member(side), 2));
        both.ask("in its own epoch", 4, |side| beating(group, member(side), 2));
        both.ask("the last of its kind", 1, |_| other(group, -1));
        let describing = with(|request: &mut DescribeGroupsRequest| request.groups = vec![text(group)]);
        both.ask("classic again", 6, |_| describing.clone());
        both.ask("classic again", 4, |side| beating(group, member(side), 2));
        both.ask("as the leader again", 9, |side| rejoining(group, member(side)));
    });
}

fn with_changed<T>(mut request: T, change: impl FnOnce(&mut T)) -> T {
    change(&mut request);
    request
}

#[test]
fn a_group_whose_assignments_are_its_own_matter_stays_classic() {
    compare(|both| {
        for (group, assignment) in [("custom", &b"\0\0\0\0\0\0\0\0\0\x01x"[..]), ("malformed", b"\0\0\0")] {
            let members = stable(both, group, assignment);
            both.ask(group, 1, |_| other(group, 0));
            both.ask("as it was", 4, |side| beating(group, &members[side.name], 1));
        }
    });
}
