//! Many partitions in one question to their leader.

use kafka_wire::{ListOffsetsRequest, OffsetForLeaderEpochRequest};

use super::stage::*;
use crate::{
    client::{
        ClientError, Question, Reply,
        consumer::NamedPartition,
        question::{Led, OffsetAt},
    },
    error::ErrorCode,
    ids::{BrokerId, PartitionIndex},
    wire::Api,
};

type Named = (&'static str, PartitionIndex);

const THREE: [Named; 3] = [("t", 0), ("t", 2), ("u", 1)];

fn led<T: Copy>(all: &[Named], asked: T) -> Vec<Led<T>> {
    all.iter().map(|(topic, index)| Led { of: NamedPartition::new(topic, *index), leader_epoch: 5, asked }).collect()
}

fn both(all: &[Named]) -> [Question; 2] {
    let broker = BrokerId(1);
    [
        Question::LeaderOffsets { broker, partitions: led(all, OffsetAt::Latest) },
        Question::OffsetForLeaderEpoch { broker, partitions: led(all, 2) },
    ]
}

fn offsets(reply: Reply) -> Vec<(NamedPartition, Result<i64, ClientError>)> {
    match reply {
        Reply::LeaderOffsets(each) => {
            each.into_iter().map(|(of, told)| (of, told.map(|it| it.unwrap().offset))).collect()
        }
        Reply::OffsetForLeaderEpoch(each) => {
            each.into_iter().map(|(of, told)| (of, told.map(|it| it.unwrap().1))).collect()
        }
        other => panic!("{other:?}"),
    }
}

#[test]
fn each_has_its_own_answer_in_every_version() {
    let expected = [("u", 1, 43), ("t", 2, 44), ("t", 0, 42)];
    let expected = expected.map(|(topic, partition, offset)| (NamedPartition::new(topic, partition), Ok(offset)));
    for question in both(&THREE) {
        let api = question.api();
        for version in api.served() {
            let script = Script::with_versions(|other| if other == api { version } else { *other.served().end() });
            let mut stage = Stage::new(script);
            assert_eq!(offsets(stage.answer_to(question.clone()).unwrap()), expected, "{api:?} {version}");
            assert_eq!(stage.script.heard_of(api).len(), 1);
        }
    }
}

#[test]
fn the_leader_hears_in_which_epoch_it_is_asked_and_that_only_what_is_committed_counts() {
    let mut stage = Stage::new(Script::default());
    let mut partitions = led(&THREE, OffsetAt::Earliest);
    partitions[1].asked = OffsetAt::LastStable;
    let [_, of_epochs] = both(&THREE);
    for question in [Question::LeaderOffsets { broker: BrokerId(1), partitions }, of_epochs] {
        stage.answer_to(question).unwrap();
    }
    let listed: ListOffsetsRequest = stage.script.heard_of(Api::ListOffsets)[0].decode();
    let asked = &listed.topics[0].partitions[1];
    assert_eq!(
        (listed.topics.len(), listed.isolation_level, asked.timestamp, asked.current_leader_epoch),
        (2, 1, -1, 5)
    );
    let ended: OffsetForLeaderEpochRequest = stage.script.heard_of(Api::OffsetForLeaderEpoch)[0].decode();
    let asked = &ended.topics[0].partitions[1];
    assert_eq!((ended.topics.len(), asked.leader_epoch, asked.current_leader_epoch), (2, 2, 5));
}

/// Who leads instead is for the reader to find out, which knows what it has read of whom.
#[test]
fn who_asks_hears_at_once_of_errors_and_of_a_lost_connection() {
    for question in both(&THREE) {
        let mut stage = Stage::new(Script::default());
        stage.script.next(question.api(), Reaction::Error(ErrorCode::FencedLeaderEpoch));
        let told = offsets(stage.answer_to(question.clone()).unwrap());
        assert!(told.iter().all(|(_, told)| *told == Err(ErrorCode::FencedLeaderEpoch.into())), "{told:?}");
        stage.script.next(question.api(), Reaction::Close);
        assert_eq!(stage.answer_to(question), Err(ClientError::Disconnected));
    }
}

#[test]
fn an_answer_that_leaves_one_out_or_tells_of_one_twice_or_of_another_is_none() {
    let [first, second, third] = THREE;
    for told in [&[first, second][..], &[first, second, second, third], &[first, second, ("t", 1)]] {
        for (asked, answered) in both(&THREE).into_iter().zip(both(told)) {
            let (mut stage, api) = (Stage::new(Script::default()), asked.api());
            let _ = stage.answer_to(answered);
            let heard = stage.script.heard_of(api)[0].clone();
            let body = stage.script.body_of(&heard);
            stage.script.next(api, Reaction::Body(body));
            assert_eq!(stage.answer_to(asked), Err(ClientError::BadAnswer(api)), "{told:?}");
        }
    }
}
