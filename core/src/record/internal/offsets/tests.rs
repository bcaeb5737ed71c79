use super::*;
use crate::{ids::TopicId, record::internal::table::NamedField, rng::Rng, time::Timestamp};
use proptest::prelude::*;

fn text(of: &str) -> Arc<str> {
    of.into()
}

fn committed(offset: i64) -> OffsetCommitValue {
    OffsetCommitValue {
        offset,
        leader_epoch: 4,
        metadata: text("m"),
        commit_timestamp: Timestamp(7),
        expire_timestamp: None,
        topic_id: TopicId::ZERO,
    }
}

fn group() -> GroupMetadataValue {
    let member = MemberMetadata {
        member_id: text("c-1"),
        group_instance_id: Some(text("i")),
        client_id: text("c"),
        client_host: text("/127.0.0.1"),
        rebalance_timeout: 300_000,
        session_timeout: 45_000,
        subscription: Bytes::from_static(b"\0\x01"),
        assignment: Bytes::new(),
    };
    GroupMetadataValue {
        protocol_type: text("consumer"),
        generation: 3,
        protocol: Some(text("range")),
        leader: Some(text("c-1")),
        current_state_timestamp: Some(Timestamp(9)),
        members: vec![member],
    }
}

fn commit(value: Option<OffsetCommitValue>) -> OffsetsRecord {
    OffsetsRecord::OffsetCommit { group: text("g"), topic: text("t"), partition: 1, value }
}

#[test]
fn an_offset_has_kafkas_bytes() {
    let (key, value) = commit(Some(committed(5))).encode();
    assert_eq!(&key[..], b"\0\x01\0\x01g\0\x01t\0\0\0\x01");
    let expected = b"\0\x03\0\0\0\0\0\0\0\x05\0\0\0\x04\0\x01m\0\0\0\0\0\0\0\x07";
    assert_eq!(value.as_deref(), Some(&expected[..]));
    assert_eq!(commit(None).encode(), (key, None));
}

#[test]
fn every_version_of_an_offset_is_read() {
    let key = b"\0\0\0\x01g\0\x01t\0\0\0\x01";
    let read = |value: &[u8]| OffsetsRecord::decode(key, Some(value));
    let old = OffsetCommitValue { leader_epoch: -1, ..committed(5) };
    assert_eq!(read(b"\0\0\0\0\0\0\0\0\0\x05\0\x01m\0\0\0\0\0\0\0\x07"), Ok(commit(Some(old.clone()))));
    let kept = OffsetCommitValue { expire_timestamp: Some(Timestamp(8)), ..old };
    let bytes = b"\0\x01\0\0\0\0\0\0\0\x05\0\x01m\0\0\0\0\0\0\0\x07\0\0\0\0\0\0\0\x08";
    assert_eq!(read(bytes), Ok(commit(Some(kept.clone()))));
    assert_eq!(commit(Some(kept)).encode().1.as_deref(), Some(&bytes[..]));
    let compact = b"\0\x04\0\0\0\0\0\0\0\x05\0\0\0\x04\x02m\0\0\0\0\0\0\0\x07\0";
    assert_eq!(read(compact), Ok(commit(Some(committed(5)))));
    let of_topic = commit(Some(OffsetCommitValue { topic_id: TopicId(*b"0123456789abcdef"), ..committed(5) }));
    let tagged = [&compact[..compact.len() - 1], b"\x01\0\x100123456789abcdef"].concat();
    assert_eq!((of_topic.encode().1.as_deref(), read(&tagged)), (Some(&tagged[..]), Ok(of_topic.clone())));
    assert_eq!(read(b"\0\x05"), Err(Malformed::Version));
}

#[test]
fn groups_read_back_and_what_is_not_known_is_passed_over() {
    let record = OffsetsRecord::GroupMetadata { group: text("g"), value: Some(group()) };
    let (key, value) = record.encode();
    assert_eq!(&key[..], b"\0\x02\0\x01g");
    assert_eq!(OffsetsRecord::decode(&key, value.as_deref()), Ok(record));
    assert_eq!(OffsetsRecord::decode(b"\0\x0b\0\x01g", None), Ok(OffsetsRecord::Unknown(11)));
    assert_eq!(OffsetsRecord::decode(b"\0", None), Err(Malformed::Truncated));
}

#[test]
fn names_are_kafkas() {
    let value = ConsumerGroupMetadataValue { epoch: 2, metadata_hash: 0 };
    let expected: Vec<NamedField> = vec![("epoch", "2".to_owned())];
    assert_eq!(value.fields(), expected);
}

#[test]
fn a_members_protocol_is_written_as_kafka_writes_it() {
    let protocol = ClassicProtocol { name: text("r"), metadata: Bytes::from_static(&[1, 2]) };
    let classic = ClassicMemberMetadata { session_timeout: 7, supported_protocols: vec![protocol] };
    let printed = r#"{"sessionTimeoutMs":7,"supportedProtocols":[{"name":"r","metadata":"AQI="}]}"#;
    for (classic_member_metadata, tags, printed) in [
        (None, &b"\x01\0\x01\0"[..], "null"),
        (Some(classic), b"\x01\0\x0d\x01\0\0\0\x07\x02\x02r\x03\x01\x02\0\0", printed),
    ] {
        let value = ConsumerGroupMemberMetadataValue { classic_member_metadata, ..Default::default() };
        assert_eq!(versioned(&value), [b"\0\0\0\0\x01\x01\x01\0\xff\xff\xff\xff\0", tags].concat());
        assert_eq!(value.fields().pop(), Some(("classicMemberMetadata", printed.to_owned())));
    }
}

#[test]
fn a_subscription_of_a_version_to_come_is_read_as_the_latest() {
    let said = embedded::Subscription {
        topics: vec![text("t")],
        user_data: Some(Bytes::from_static(b"u")),
        owned: vec![(text("t"), vec![1, 2])],
        generation: Some(4),
        rack: Some(text("r")),
    };
    let later = [&[0, 9], &said.encode()[2..], b"more"].concat();
    assert_eq!(embedded::Subscription::decode(&later), Ok(said));
    // P3
    let nameless = [&[0, 0][..], &100_001_i32.to_be_bytes(), &[0; 200_002]].concat();
    assert_eq!(embedded::Subscription::decode_topics(&nameless), Err(Malformed::Truncated));
}

proptest! {
    #[test]
    fn records_of_the_consumer_protocol_read_back(seed: u64) {
        let rng = &mut Rng::new(seed);
        let (group, member) = (text("g"), text("m"));
        let records = [
            OffsetsRecord::ConsumerGroupMetadata { group: group.clone(), value: Some(Field::draw(rng)) },
            OffsetsRecord::ConsumerGroupMemberMetadata {
                group: group.clone(), member: member.clone(), value: Some(Field::draw(rng)),
            },
            OffsetsRecord::ConsumerGroupTargetAssignmentMember {
                group: group.clone(), member: member.clone(), value: Some(Field::draw(rng)),
            },
            OffsetsRecord::ConsumerGroupCurrentMemberAssignment { group, member, value: Some(Field::draw(rng)) },
        ];
        for record in records {
            let (key, value) = record.encode();
            prop_assert_eq!(OffsetsRecord::decode(&key, value.as_deref()), Ok(record));
        }
    }

    #[test]
    fn no_bytes_are_too_strange(kind in 0_u8..18, key: Vec<u8>, value: Option<Vec<u8>>) {
        let key = [&[0, kind], &key[..]].concat();
        if let Ok(record) = OffsetsRecord::decode(&key, value.as_deref()) {
            let (key, value) = record.encode();
            if !key.is_empty() {
                prop_assert_eq!(OffsetsRecord::decode(&key, value.as_deref()), Ok(record));
            }
        }
    }
}
