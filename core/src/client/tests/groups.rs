//! Many groups in one question to their coordinator.

use bytes::Bytes;
use kafka_wire::{
    ConsumerGroupDescribeResponse, DescribeGroupsResponse, OffsetFetchRequest, OffsetFetchResponse,
    consumer_group_describe_response, describe_groups_response,
    offset_fetch_response::{OffsetFetchResponseGroup, OffsetFetchResponsePartitions, OffsetFetchResponseTopics},
};

use super::stage::*;
use crate::{
    client::{ClientError, Question, Reply, group::OFFSETS_BY_NAME_UP_TO, question::GroupMember, reply::GroupType},
    error::ErrorCode,
    ids::BrokerId,
    wire::Api,
};

fn all_three(groups: &[&str]) -> [Question; 3] {
    let (coordinator, groups) = (BrokerId(1), groups.iter().map(|id| id.to_string()).collect::<Vec<_>>());
    [
        Question::DescribeGroups { coordinator, groups: groups.clone(), kind: GroupType::Classic },
        Question::DescribeGroups { coordinator, groups: groups.clone(), kind: GroupType::Consumer },
        Question::GroupOffsets { coordinator, groups },
    ]
}

/// Each has its id for a state, or for the name of the topic that it has read. The one called `gone` is.
fn telling(api: Api, groups: &[&str]) -> Bytes {
    let error = |id: &str| if id == "gone" { ErrorCode::GroupIdNotFound.code() } else { 0 };
    let (mut classic, mut consumer) = (DescribeGroupsResponse::default(), ConsumerGroupDescribeResponse::default());
    let mut offsets = OffsetFetchResponse::default();
    for &id in groups {
        let mut group = describe_groups_response::DescribedGroup::default();
        (group.group_id, group.group_state, group.error_code) = (id.into(), id.into(), error(id));
        classic.groups.push(group);
        let mut group = consumer_group_describe_response::DescribedGroup::default();
        (group.group_id, group.group_state, group.error_code) = (id.into(), id.into(), error(id));
        consumer.groups.push(group);
        let (mut group, mut topic) = (OffsetFetchResponseGroup::default(), OffsetFetchResponseTopics::default());
        (topic.name, topic.partitions) = (id.into(), vec![OffsetFetchResponsePartitions::default()]);
        (group.group_id, group.topics, group.error_code) = (id.into(), vec![topic], error(id));
        offsets.groups.push(group);
    }
    match api {
        Api::DescribeGroups => encoded(&classic, *api.served().end()),
        Api::ConsumerGroupDescribe => encoded(&consumer, *api.served().end()),
        _ => encoded(&offsets, OFFSETS_BY_NAME_UP_TO),
    }
}

fn answered(question: Question, told: &[&str]) -> Result<Vec<String>, ClientError> {
    let mut stage = Stage::new(Script::default());
    stage.script.next(question.api(), Reaction::Body(telling(question.api(), told)));
    Ok(match stage.answer_to(question)? {
        Reply::DescribeGroups(groups) => groups.into_iter().map(|group| group.state).collect(),
        Reply::GroupOffsets(groups) => groups.into_iter().map(|offsets| offsets[0].topic.clone()).collect(),
        other => panic!("{other:?}"),
    })
}

#[test]
fn each_has_its_own_answer_in_whichever_order_they_are_told_of() {
    for question in all_three(&["b", "c", "a"]) {
        assert_eq!(answered(question, &["c", "a", "b"]).unwrap(), ["b", "c", "a"]);
    }
}

#[test]
fn the_error_of_one_is_that_of_all() {
    for question in all_three(&["a", "gone"]) {
        assert_eq!(answered(question, &["a", "gone"]), Err(ErrorCode::GroupIdNotFound.into()));
    }
}

#[test]
fn an_answer_that_leaves_one_out_or_tells_of_one_twice_or_of_another_is_none() {
    for told in [&["a"][..], &["a", "a"], &["a", "b", "b"], &["a", "c"]] {
        for question in all_three(&["a", "b"]) {
            let api = question.api();
            assert_eq!(answered(question, told), Err(ClientError::BadAnswer(api)), "{told:?}");
        }
    }
}

/// What a broker that knows no later version hears.
fn offset_fetch(version: i16, question: Question) -> Result<OffsetFetchRequest, ClientError> {
    let script = Script::with_versions(|api| if api == Api::OffsetFetch { version } else { *api.served().end() });
    let mut stage = Stage::new(script);
    stage.script.next(Api::OffsetFetch, Reaction::Close);
    let why = stage.answer_to(question).unwrap_err();
    stage.script.heard_of(Api::OffsetFetch).first().map(|heard| heard.decode()).ok_or(why)
}

/// T6.
#[test]
fn a_member_asks_for_stable_offsets_and_for_none_if_it_names_no_partition() {
    for version in *Api::OffsetFetch.served().start()..=OFFSETS_BY_NAME_UP_TO {
        let (coordinator, member) = (BrokerId(1), GroupMember::default());
        let asked = offset_fetch(version, Question::OffsetFetch { coordinator, member, partitions: vec![] }).unwrap();
        let named =
            asked.groups.first().map_or(asked.topics.map(|topics| topics.len()), |of| of.topics.as_ref().map(Vec::len));
        assert_eq!((asked.require_stable, named), (version >= 7, Some(0)), "{version}");
    }
}

#[test]
fn an_administrator_asks_for_all_offsets_and_waits_for_no_transaction() {
    let [.., question] = all_three(&["a", "b"]);
    assert_eq!(offset_fetch(7, question.clone()), Err(ClientError::Unsupported(Api::OffsetFetch)));
    let asked = offset_fetch(8, question).unwrap();
    let groups: Vec<_> = asked.groups.iter().map(|group| (&*group.group_id, group.topics.is_none())).collect();
    assert_eq!((asked.require_stable, groups), (false, vec![("a", true), ("b", true)]));
}
