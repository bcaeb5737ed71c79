//! Records of `__consumer_offsets` and `__transaction_state`, and what members of classic groups say.

use std::sync::Arc;

use bytes::Bytes;
use ottla_core::{
    ids::TopicId,
    record::internal::{
        offsets::{embedded::*, *},
        transactions::{PartitionsOfTopic, TransactionLogValue, encode_key},
    },
    time::Timestamp,
};

pub fn add_all(add: &mut impl FnMut(&'static str, &str, Vec<u8>)) {
    let partitions: ByTopic = vec![("t".into(), vec![0, 2])];
    let (topics, user_data) = (vec!["t".into(), "u".into()], Some(Bytes::from_static(b"own")));
    let said =
        Subscription { topics, user_data, owned: partitions.clone(), generation: Some(3), rack: Some("a".into()) };
    let (said, given) = (said.encode(), Assignment { partitions, user_data: None }.encode(LATEST_VERSION));
    add("subscriptions", "subscription", said.to_vec());
    add("subscriptions", "assignment", given.to_vec());
    let mut add = |name: &str, (key, value): (Bytes, Option<Bytes>)| {
        add("coordinators", name, [&[key.len() as u8], &key[..], &value.unwrap_or_default()].concat());
    };
    for (name, record) in of_classic_group(&said, given).into_iter().chain(of_consumer_group(said)) {
        add(name, record.encode());
    }
    let partitions = Some(vec![PartitionsOfTopic { topic: "t".into(), partitions: vec![1] }]);
    let value = TransactionLogValue { producer_id: 7, status: 1, partitions, client_version: 2, ..Default::default() };
    add("transaction", (encode_key("x"), Some(value.encode())));
}

fn of_classic_group(said: &Bytes, assignment: Bytes) -> [(&'static str, OffsetsRecord); 2] {
    let member = MemberMetadata {
        member_id: "m".into(),
        group_instance_id: Some("i".into()),
        client_id: "c".into(),
        client_host: "/h".into(),
        rebalance_timeout: 300_000,
        session_timeout: 45_000,
        subscription: said.clone(),
        assignment,
    };
    let generation = GroupMetadataValue {
        protocol_type: "consumer".into(),
        generation: 3,
        protocol: Some("range".into()),
        leader: Some("m".into()),
        current_state_timestamp: Some(Timestamp(9)),
        members: vec![member],
    };
    let offset = OffsetCommitValue {
        offset: 5,
        leader_epoch: 1,
        metadata: "note".into(),
        commit_timestamp: Timestamp(7),
        expire_timestamp: None,
        topic_id: TopicId([1; 16]),
    };
    [
        ("generation", OffsetsRecord::GroupMetadata { group: "g".into(), value: Some(generation) }),
        (
            "offset",
            OffsetsRecord::OffsetCommit { group: "g".into(), topic: "t".into(), partition: 1, value: Some(offset) },
        ),
    ]
}

fn of_consumer_group(metadata: Bytes) -> [(&'static str, OffsetsRecord); 4] {
    let (group, member, topic_id) = (|| Arc::from("g"), || Arc::from("m"), TopicId([1; 16]));
    let supported_protocols = vec![ClassicProtocol { name: "range".into(), metadata }];
    let who = ConsumerGroupMemberMetadataValue {
        subscribed_topic_names: vec!["t".into()],
        subscribed_topic_regex: Some("u.*".into()),
        classic_member_metadata: Some(ClassicMemberMetadata { session_timeout: 45_000, supported_protocols }),
        ..Default::default()
    };
    let owned = OwnedTopic { topic_id, partitions: vec![0, 2], assignment_epochs: Some(vec![1, 3]) };
    let has = ConsumerGroupCurrentMemberAssignmentValue {
        member_epoch: 3,
        assigned_partitions: vec![owned],
        ..Default::default()
    };
    let target = ConsumerGroupTargetAssignmentMemberValue {
        topic_partitions: vec![AssignedTopic { topic_id, partitions: vec![0] }],
    };
    let epoch = ConsumerGroupMetadataValue { epoch: 3, metadata_hash: 11 };
    [
        ("epoch", OffsetsRecord::ConsumerGroupMetadata { group: group(), value: Some(epoch) }),
        ("member", OffsetsRecord::ConsumerGroupMemberMetadata { group: group(), member: member(), value: Some(who) }),
        (
            "has",
            OffsetsRecord::ConsumerGroupCurrentMemberAssignment { group: group(), member: member(), value: Some(has) },
        ),
        (
            "target",
            OffsetsRecord::ConsumerGroupTargetAssignmentMember {
                group: group(),
                member: member(),
                value: Some(target),
            },
        ),
    ]
}
