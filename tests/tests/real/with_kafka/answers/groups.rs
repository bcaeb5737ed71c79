//! Groups of the classic protocol: from the coordinator that is looked for to the group that is deleted.

use std::collections::BTreeMap;

use bytes::Bytes;
use kafka_wire::{
    DeleteGroupsRequest, DescribeGroupsRequest, FindCoordinatorRequest, HeartbeatRequest, JoinGroupRequest,
    JoinGroupResponse, LeaveGroupRequest, ListGroupsRequest, OffsetCommitRequest, OffsetDeleteRequest,
    OffsetFetchRequest, SyncGroupRequest,
    join_group_request::JoinGroupRequestProtocol,
    leave_group_request::MemberIdentity,
    offset_commit_request::{OffsetCommitRequestPartition, OffsetCommitRequestTopic},
    offset_delete_request::{OffsetDeleteRequestPartition, OffsetDeleteRequestTopic},
    offset_fetch_request::{OffsetFetchRequestGroup, OffsetFetchRequestTopic, OffsetFetchRequestTopics},
    sync_group_request::SyncGroupRequestAssignment,
};
use kafka_wire_core::StrBytes;
use ottla_core::wire::Api;

use super::{Both, Outcome, Side, compare, text, with};

/// What a consumer of the topic `grouped` is told.
const ASSIGNMENT: &[u8] = b"\0\0\0\0\0\x01\0\x07grouped\0\0\0\x01\0\0\0\0\xff\xff\xff\xff";

fn finding(version: i16, kind: i8, keys: &[&str]) -> FindCoordinatorRequest {
    with(|request: &mut FindCoordinatorRequest| {
        if version >= 1 {
            request.key_type = kind;
        }
        match version {
            4.. => request.coordinator_keys = keys.iter().map(|key| text(key)).collect(),
            _ => request.key = text(keys[0]),
        }
    })
}

/// Waits until both have a coordinator.
pub(super) fn find(both: &mut Both) {
    for side in [&mut both.kafka, &mut both.ours] {
        side.ask_until(3, &finding(3, 0, &["any"]), |told| told.error_code == 0);
        let heartbeat = with(|request: &mut HeartbeatRequest| request.group_id = text("any"));
        // Until it has loaded it says that all is well.
        side.ask_until(3, &heartbeat, |told| told.error_code == 25);
    }
}

#[test]
fn coordinators_are_found() {
    compare(|both| {
        find(both);
        for version in Api::FindCoordinator.served() {
            both.ask("of a group", version, |_| finding(version, 0, &["found"]));
            both.ask("without a name", version, |_| finding(version, 0, &[""]));
            if version >= 1 {
                both.ask_settled(
                    "an unknown kind",
                    version,
                    |_| finding(version, 9, &["found"]),
                    |answer| {
                        // Ours has no words for it.
                        answer.error_message = None;
                        answer.coordinators.iter_mut().for_each(|found| found.error_message = None);
                    },
                );
            }
            if version >= 4 {
                both.ask("several", version, |_| finding(version, 0, &["one", "two", "one"]));
                both.ask("none", version, |_| finding(version, 0, &[]));
            }
        }
    });
}

/// Of a consumer of the topic that the group's name begins with.
pub(super) fn joining(group: &str, member: &StrBytes) -> JoinGroupRequest {
    let topic = topic_of(group).as_bytes();
    let subscription =
        Bytes::from([b"\0\0\0\0\0\x01\0", &[topic.len() as u8][..], topic, b"\xff\xff\xff\xff"].concat());
    with(|request: &mut JoinGroupRequest| {
        (request.group_id, request.member_id) = (text(group), member.clone());
        (request.session_timeout_ms, request.rebalance_timeout_ms) = (30_000, -1);
        request.protocol_type = text("consumer");
        request.protocols = ["range", "roundrobin"]
            .map(|name| {
                with(|protocol: &mut JoinGroupRequestProtocol| {
                    (protocol.name, protocol.metadata) = (text(name), subscription.clone());
                })
            })
            .to_vec();
    })
}

pub(super) type Members = BTreeMap<&'static str, StrBytes>;

/// Joins until it is a member. Each side has its own id for it.
pub(super) fn join(both: &mut Both, version: i16, group: &str) -> Members {
    let request = |member: &StrBytes| {
        let mut request = joining(group, member);
        if version >= 1 {
            request.rebalance_timeout_ms = 30_000;
        }
        request
    };
    let mut members = Members::new();
    let take = |both: &mut Both, [kafka, ours]: [Outcome<JoinGroupResponse>; 2], members: &mut Members| {
        for (side, outcome) in [(&mut both.kafka, kafka), (&mut both.ours, ours)] {
            let member = outcome.answer().expect("an answer").member_id;
            assert!(member.starts_with("ottla-tests-"), "{} calls it {member:?}", side.name);
            side.call(&member, "member");
            members.insert(side.name, member);
        }
    };
    let settle = |answer: &mut JoinGroupResponse| {
        // Ids are compared once it is known what stands for them.
        answer.member_id = StrBytes::default();
        answer.leader = StrBytes::default();
        answer.members.iter_mut().for_each(|member| member.member_id = StrBytes::default());
    };
    let outcomes = both.ask_settled("a first time", version, |_| request(&StrBytes::default()), settle);
    take(both, outcomes, &mut members);
    both.ask("again", version, |side| request(&members[side.name]));
    members
}

pub(super) fn syncing(version: i16, group: &str, member: &StrBytes, generation: i32) -> SyncGroupRequest {
    with(|request: &mut SyncGroupRequest| {
        (request.group_id, request.member_id, request.generation_id) = (text(group), member.clone(), generation);
        if version >= 5 {
            (request.protocol_type, request.protocol_name) = (Some(text("consumer")), Some(text("range")));
        }
        request.assignments = vec![with(|given: &mut SyncGroupRequestAssignment| {
            (given.member_id, given.assignment) = (member.clone(), Bytes::from_static(ASSIGNMENT));
        })];
    })
}

pub(super) fn beating(group: &str, member: &StrBytes, generation: i32) -> HeartbeatRequest {
    with(|request: &mut HeartbeatRequest| {
        (request.group_id, request.member_id, request.generation_id) = (text(group), member.clone(), generation);
    })
}

fn topic_of(group: &str) -> &str {
    group.split('-').next().unwrap_or_default()
}

/// Of a topic that has the same name as the group begins with, and of one that is missing.
fn committing(side: &Side, version: i16, group: &str, (member, generation): (&StrBytes, i32)) -> OffsetCommitRequest {
    let partition = |index: i32, metadata: &str| {
        with(|partition: &mut OffsetCommitRequestPartition| {
            (partition.partition_index, partition.committed_offset) = (index, 3);
            partition.committed_metadata = Some(text(metadata));
        })
    };
    let topic = |name: &str| {
        with(|topic: &mut OffsetCommitRequestTopic| {
            match version {
                10.. => topic.topic_id = side.topic_id(name),
                _ => topic.name = text(name),
            }
            topic.partitions =
                vec![partition(0, &"é".repeat(3000)), partition(1, &"long".repeat(2000)), partition(9, "")];
        })
    };
    with(|request: &mut OffsetCommitRequest| {
        (request.group_id, request.member_id) = (text(group), member.clone());
        request.generation_id_or_member_epoch = generation;
        request.topics = vec![topic(topic_of(group)), topic("missing")];
    })
}

pub(super) fn fetching(side: &Side, version: i16, group: &str, names: Option<&[&str]>) -> OffsetFetchRequest {
    with(|request: &mut OffsetFetchRequest| {
        if version < 8 {
            request.group_id = text(group);
            request.topics = names.map(|names| {
                let topic = |name: &&str| {
                    with(|topic: &mut OffsetFetchRequestTopic| {
                        (topic.name, topic.partition_indexes) = (text(name), vec![0, 1, 9]);
                    })
                };
                names.iter().map(topic).collect()
            });
            return;
        }
        let topic = |name: &&str| {
            with(|topic: &mut OffsetFetchRequestTopics| {
                match version {
                    10.. => topic.topic_id = side.topic_id(name),
                    _ => topic.name = text(name),
                }
                topic.partition_indexes = vec![0, 1, 9];
            })
        };
        request.groups = vec![with(|asked: &mut OffsetFetchRequestGroup| {
            asked.group_id = text(group);
            asked.topics = names.map(|names| names.iter().map(topic).collect());
        })];
    })
}

#[test]
fn a_member_joins_and_leaves_in_every_version() {
    compare(|both| {
        both.create("grouped", 2, &[]);
        find(both);
        for version in Api::JoinGroup.served() {
            let group = format!("joined-{version}");
            let members = join(both, version, &group);
            let sync = version.min(*Api::SyncGroup.served().end());
            both.ask("of another generation", sync, |side| syncing(sync, &group, &members[side.name], 7));
            both.ask("without its protocol", 5, |side| syncing(4, &group, &members[side.name], 1));
            both.ask("the leader's", sync, |side| syncing(sync, &group, &members[side.name], 1));
            both.ask("again", sync, |side| syncing(sync, &group, &members[side.name], 1));
            for beat in Api::Heartbeat.served() {
                both.ask("a member's", beat, |side| beating(&group, &members[side.name], 1));
                both.ask("of another generation", beat, |side| beating(&group, &members[side.name], 2));
                both.ask("a stranger's", beat, |_| beating(&group, &text("stranger"), 1));
                both.ask("without a group", beat, |_| beating("", &text("stranger"), 1));
            }
            for described in Api::DescribeGroups.served() {
                both.ask("two", described, |_| {
                    with(|request: &mut DescribeGroupsRequest| {
                        request.groups = vec![text(&group), text("joined-missing")];
                        request.include_authorized_operations = described >= 3;
                    })
                });
            }
            both.ask("one with members", 2, |_| deleting(&group));
            let leave = version.min(*Api::LeaveGroup.served().end());
            let leaving = |member: &StrBytes| {
                with(|request: &mut LeaveGroupRequest| {
                    request.group_id = text(&group);
                    match leave {
                        3.. => request.members = vec![with(|one: &mut MemberIdentity| one.member_id = member.clone())],
                        _ => request.member_id = member.clone(),
                    }
                })
            };
            both.ask("a stranger", leave, |_| leaving(&text("stranger")));
            both.ask("a member", leave, |side| leaving(&members[side.name]));
            both.ask("again", leave, |side| leaving(&members[side.name]));
        }
    });
}

#[test]
fn who_may_not_join_is_told_why() {
    compare(|both| {
        find(both);
        for version in Api::JoinGroup.served() {
            let mut refused = |what: &str, change: &dyn Fn(&mut JoinGroupRequest)| {
                both.ask(what, version, |_| {
                    let mut request = joining("refused", &StrBytes::default());
                    if version >= 1 {
                        request.rebalance_timeout_ms = 30_000;
                    }
                    change(&mut request);
                    request
                });
            };
            refused("without a group", &|request| request.group_id = StrBytes::default());
            refused("a short session", &|request| request.session_timeout_ms = 10);
            refused("a long session", &|request| request.session_timeout_ms = i32::MAX);
            refused("with an id of nobody", &|request| request.member_id = text("stranger"));
            refused("without a protocol", &|request| request.protocols.clear());
            refused("without a type", &|request| request.protocol_type = StrBytes::default());
        }
    });
}

fn deleting(group: &str) -> DeleteGroupsRequest {
    with(|request: &mut DeleteGroupsRequest| request.groups_names = vec![text(group), text("offsets-missing")])
}

/// Kafka tells the partitions that are not there before the others.
fn commit(both: &mut Both, what: &str, version: i16, group: &str, (member, generation): (&StrBytes, i32)) {
    let request = |side: &Side| committing(side, version, group, (member, generation));
    both.ask_settled(what, version, request, |answer| {
        for topic in &mut answer.topics {
            topic.partitions.sort_by_key(|partition| partition.partition_index);
        }
    });
}

#[test]
fn offsets_are_committed_fetched_and_deleted() {
    compare(|both| {
        both.create("offsets", 2, &[]);
        find(both);
        let nobody = StrBytes::default();
        for version in Api::OffsetCommit.served() {
            let group = format!("offsets-{version}");
            commit(both, "of nobody", version, &group, (&nobody, -1));
            commit(both, "of a stranger", version, &group, (&text("stranger"), 1));
            commit(both, "of a missing group", version, "offsets-missing", (&nobody, 4));
        }
        for version in Api::OffsetFetch.served() {
            let group = "offsets-9";
            let names: &[&str] = &["offsets", "missing"];
            both.ask("some", version, |side| fetching(side, version, group, Some(names)));
            both.ask("of a missing group", version, |side| fetching(side, version, "offsets-missing", Some(names)));
            both.ask("none", version, |side| fetching(side, version, group, Some(&[])));
            if version >= 2 {
                both.ask("all", version, |side| fetching(side, version, group, None));
                both.ask("all of a missing group", version, |side| fetching(side, version, "offsets-missing", None));
            }
        }
        let forgetting = |group: &str| {
            with(|request: &mut OffsetDeleteRequest| {
                request.group_id = text(group);
                request.topics = vec![with(|topic: &mut OffsetDeleteRequestTopic| {
                    topic.name = text("offsets");
                    topic.partitions = [0, 1, 9]
                        .map(|index| {
                            with(|partition: &mut OffsetDeleteRequestPartition| partition.partition_index = index)
                        })
                        .to_vec();
                })];
            })
        };
        both.ask_settled(
            "some",
            0,
            |_| forgetting("offsets-9"),
            |answer| {
                for topic in &mut answer.topics {
                    topic.partitions.sort_by_key(|partition| partition.partition_index);
                }
            },
        );
        both.ask("of a missing group", 0, |_| forgetting("offsets-missing"));
        both.ask("without a group", 0, |_| forgetting(""));
        for version in Api::DeleteGroups.served() {
            both.ask("one and a missing one", version, |_| deleting(&format!("offsets-{}", version + 2)));
        }
        let twice = with(|request: &mut DeleteGroupsRequest| request.groups_names = vec![text("offsets-7"); 2]);
        both.ask("one twice", 2, |_| twice.clone());
    });
}

#[test]
fn groups_are_listed() {
    compare(|both| {
        find(both);
        both.create("listing", 2, &[]);
        commit(both, "of nobody", 8, "listing-offsets", (&StrBytes::default(), -1));
        for version in Api::ListGroups.served() {
            let filters: &[(&[&str], &[&str])] = match version {
                5.. => &[(&[], &[]), (&[" empty "], &[]), (&["Dead"], &[]), (&[], &["Classic"]), (&[], &["consumer"])],
                4 => &[(&[], &[]), (&["Empty"], &[]), (&["Stable"], &[])],
                _ => &[(&[], &[])],
            };
            for (states, types) in filters {
                let words = |words: &[&str]| words.iter().map(|word| text(word)).collect();
                let request = with(|request: &mut ListGroupsRequest| {
                    (request.states_filter, request.types_filter) = (words(states), words(types));
                });
                // Other tests have groups of their own.
                both.ask_settled(
                    &format!("{states:?} {types:?}"),
                    version,
                    |_| request.clone(),
                    |answer| {
                        answer.groups.retain(|group| group.group_id.starts_with("listing-"));
                    },
                );
            }
        }
    });
}
