//! Members of the consumer protocol (KIP-848) that come back, commit late, and are sent away. Kafka assigns a little after it has
//! answered, so that only what becomes of a request is compared.

use std::collections::BTreeMap;

use kafka_wire::{
    ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse, LeaveGroupRequest, OffsetCommitRequest,
    leave_group_request::MemberIdentity,
    offset_commit_request::{OffsetCommitRequestPartition, OffsetCommitRequestTopic},
};
use ottla_tests::insist::insist;

use super::{
    Both, Side, compare,
    groups::find,
    text,
    transactions::{begin, offsets},
    with,
};

/// Of each side, by its name.
type Epochs = BTreeMap<&'static str, i32>;

/// Of a static member where the group is called so.
fn beating(group: &str, epoch: i32, topics: &[&str]) -> ConsumerGroupHeartbeatRequest {
    with(|request: &mut ConsumerGroupHeartbeatRequest| {
        (request.group_id, request.member_id, request.member_epoch) = (text(group), text("member"), epoch);
        request.instance_id = group.starts_with("static").then(|| text("instance"));
        request.rebalance_timeout_ms = 30_000;
        request.subscribed_topic_names = Some(topics.iter().map(|topic| text(topic)).collect());
        request.topic_partitions = Some(Vec::new());
    })
}

/// The only member goes on from these epochs until it has all of the topics.
fn subscribe(both: &mut Both, group: &str, from: &Epochs, topics: &[&str]) -> Epochs {
    let subscribe_one = |side: &mut Side| {
        let mut epoch = from.get(side.name).copied().unwrap_or(0);
        insist(&format!("{} has assigned all", side.name), || {
            let told = side.ask(1, &beating(group, epoch, topics)).answer().expect("an answer");
            assert_eq!(told.error_code, 0, "{}: {:?}", side.name, told.error_message);
            epoch = told.member_epoch;
            match told.assignment {
                Some(given) if given.topic_partitions.len() == topics.len() => Ok((side.name, epoch)),
                given => Err(given),
            }
        })
    };
    [&mut both.kafka, &mut both.ours].map(subscribe_one).into_iter().collect()
}

/// A member that had the topic of its group's name in an early epoch, and `-later` too in a late one.
fn early_and_late(both: &mut Both, group: &str) -> (Epochs, Epochs) {
    let later = format!("{group}-later");
    both.create(group, 1, &[]);
    both.create(&later, 1, &[]);
    find(both);
    let early = subscribe(both, group, &Epochs::new(), &[group]);
    let late = subscribe(both, group, &early, &[group, &later]);
    (early, late)
}

fn only_error(told: &mut ConsumerGroupHeartbeatResponse) {
    (told.member_epoch, told.error_message, told.assignment) = (0, None, None);
}

pub(super) fn committing(group: &str, epoch: i32, topic: &str) -> OffsetCommitRequest {
    with(|request: &mut OffsetCommitRequest| {
        (request.group_id, request.member_id) = (text(group), text("member"));
        request.generation_id_or_member_epoch = epoch;
        request.topics = vec![with(|asked: &mut OffsetCommitRequestTopic| {
            (asked.name, asked.partitions) = (text(topic), vec![OffsetCommitRequestPartition::default()]);
        })];
    })
}

#[test]
fn a_member_that_was_fenced_joins_again_under_its_name() {
    compare(|both| {
        let (_, late) = early_and_late(both, "rejoined");
        let topics = ["rejoined", "rejoined-later"];
        both.ask_settled("ahead", 1, |side| beating("rejoined", late[side.name] + 1, &topics), only_error);
        both.ask_settled("anew", 1, |_| beating("rejoined", 0, &topics), only_error);
        both.ask("of a blank group", 1, |_| beating(" ", 0, &topics));
    });
}

#[test]
fn a_commit_of_an_earlier_epoch_counts_for_what_the_member_had_then() {
    compare(|both| {
        let (early, late) = early_and_late(both, "late");
        let ids = begin(both, "late");
        for (what, epochs, more, topic) in [
            ("in its epoch", &late, 0, "late-later"),
            ("early, of what it had", &early, 0, "late"),
            ("early, of what came later", &early, 0, "late-later"),
            ("before it had anything", &early, -1, "late"),
            ("ahead", &late, 1, "late"),
        ] {
            let epoch = |side: &Side| epochs[side.name] + more;
            both.ask(what, 9, |side| committing("late", epoch(side), topic));
            for version in [5, 6] {
                both.ask(what, version, |side| {
                    let mut request = offsets("late", ids[side.name], 0, ("member", epoch(side)));
                    let asked = &mut request.topics[0];
                    asked.name = text(if version < 6 { topic } else { "" });
                    if version >= 6 {
                        asked.topic_id = side.topic_id(topic);
                    }
                    request.group_id = text("late");
                    request
                });
            }
        }
        both.ask("in a version without epochs", 8, |side| committing("late", late[side.name], "late"));
    });
}

#[test]
fn an_operator_sends_a_member_away() {
    compare(|both| {
        let (_, late) = early_and_late(both, "static");
        for (member, instance) in [
            ("", Some("nobody")),
            ("nobody", None),
            ("other", Some("instance")),
            ("", Some("instance")),
            ("member", None),
        ] {
            let request = with(|request: &mut LeaveGroupRequest| {
                request.group_id = text("static");
                request.members = vec![with(|one: &mut MemberIdentity| {
                    (one.member_id, one.group_instance_id) = (text(member), instance.map(text));
                })];
            });
            both.ask(&format!("{member:?} {instance:?}"), 5, |_| request.clone());
        }
        both.ask_settled("after it", 1, |side| beating("static", late[side.name], &["static"]), only_error);
    });
}
