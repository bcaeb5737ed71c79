//! Producer ids, epochs and sequences: that a batch is kept once, and in its place.

use super::*;

#[test]
fn a_batch_whose_answer_is_lost_is_not_kept_twice() {
    let mut stage = Stage::new(Script::default());
    stage.script.next(Api::Produce, Reaction::CloseAfter);
    stage.script.next(Api::Produce, Reaction::CloseAfter);
    assert_eq!(produce(&mut stage, "one"), kept(0));
    assert_eq!(produce(&mut stage, "two"), kept(1));
    assert_eq!(stage.script.heard_of(Api::Produce).len(), 4);
    assert_eq!(stamps(&stage), [(0, 0), (0, 1)]);
}

#[test]
fn others_wait_for_what_is_sent_again() {
    let mut stage = Stage::new(Script::default());
    stage.script.next(Api::Produce, Reaction::Close);
    let calls: Vec<CallId> = ["a", "b", "c", "d"].map(|value| ask(&mut stage, value)).into();
    let other = stage.ask(to(1, "other"));
    assert!(stage.result(other).is_some(), "another partition does not wait");
    assert_eq!(stage.script.heard_of(Api::Produce).len(), 2);
    for (offset, call) in calls.into_iter().enumerate() {
        assert_eq!(first(stage.until_answered(call)), kept(offset as i64));
    }
    assert_eq!((stamps(&stage), counts(&stage)), (vec![(0, 0), (0, 1)], vec![1, 3]));
}

/// KAFKA-15591.
#[test]
fn nothing_follows_a_partitions_first_batch_until_it_is_kept() {
    let mut stage = Stage::new(Script::default());
    stage.script.next(Api::Produce, Reaction::Silence);
    let calls: Vec<CallId> = ["a", "b"].map(|value| ask(&mut stage, value)).into();
    let [heard] = stage.script.heard_of(Api::Produce)[..] else { panic!("one is under way") };
    let (connection, bytes) = (heard.connection, heard.frame(&refused(heard, ErrorCode::NotLeaderOrFollower)));
    stage.input(Input::Bytes { connection, bytes });
    for (offset, call) in (0..).zip(calls) {
        assert_eq!(first(stage.until_answered(call)), kept(offset));
    }
    assert_eq!(stamps(&stage), [(0, 0), (0, 1)]);
}

#[test]
fn order_is_kept_when_the_first_of_many_is_lost() {
    let mut stage = Stage::new(Script::default());
    assert_eq!(produce(&mut stage, "first"), kept(0));
    (0..3).for_each(|_| stage.script.next(Api::Produce, Reaction::Silence));
    let calls: Vec<CallId> = ["a", "b", "c"].map(|value| ask(&mut stage, value)).into();
    // The broker never had the first of them, and takes none of the others.
    let heard: Vec<Heard> = stage.script.heard_of(Api::Produce)[1..].iter().map(|heard| (*heard).clone()).collect();
    let refused = refused(&heard[0], ErrorCode::NotEnoughReplicas);
    stage.input(Input::Bytes { connection: heard[0].connection, bytes: heard[0].frame(&refused) });
    heard[1..].iter().for_each(|heard| answer(&mut stage, heard));
    for (offset, call) in (1..).zip(calls) {
        assert_eq!(first(stage.until_answered(call)), kept(offset));
    }
    assert_eq!(stamps(&stage), [(0, 0), (0, 1), (0, 2), (0, 3)]);
}

#[test]
fn what_follows_a_refused_batch_goes_on_in_the_next_epoch() {
    let mut stage = Stage::new(Script::default());
    assert_eq!(produce(&mut stage, "first"), kept(0));
    (0..3).for_each(|_| stage.script.next(Api::Produce, Reaction::Silence));
    let calls: Vec<CallId> = ["a", "b", "c"].map(|value| ask(&mut stage, value)).into();
    let heard: Vec<Heard> = stage.script.heard_of(Api::Produce)[1..].iter().map(|heard| (*heard).clone()).collect();
    let body = refused(&heard[0], ErrorCode::InvalidRecord);
    stage.input(Input::Bytes { connection: heard[0].connection, bytes: heard[0].frame(&body) });
    heard[1..].iter().for_each(|heard| answer(&mut stage, heard));
    assert_eq!(first(stage.until_answered(calls[0])), Err(ErrorCode::InvalidRecord.into()));
    assert_eq!(first(stage.until_answered(calls[1])), kept(1));
    assert_eq!(first(stage.until_answered(calls[2])), kept(2));
    assert_eq!(stamps(&stage), [(0, 0), (1, 0), (1, 1)]);
}

/// T1: the leader before has appended two batches, and is slow to say of the second that it leads no more.
#[test]
fn the_next_leader_is_not_made_to_forget_a_batch_that_is_under_way_to_the_last() {
    let mut stage = Stage::new(Script::default());
    assert_eq!(produce(&mut stage, "first"), kept(0));
    let mut calls = Vec::new();
    for value in ["a", "b"] {
        stage.script.next(Api::Produce, Reaction::Silence);
        calls.push(ask(&mut stage, value));
    }
    let appended: Vec<Heard> = stage.script.heard_of(Api::Produce).into_iter().skip(1).cloned().collect();
    appended.iter().for_each(|heard| drop(stage.script.body_of(heard)));
    let refuse = |stage: &mut Stage, heard: &Heard| {
        stage.script.new_leader = Some((2, 4));
        let body = stage.script.refusal_of(heard, ErrorCode::NotLeaderOrFollower);
        stage.input(Input::Bytes { connection: heard.connection, bytes: heard.frame(&body) });
    };
    refuse(&mut stage, &appended[0]);
    calls.extend(["c", "d", "e", "f", "g"].map(|value| ask(&mut stage, value)));
    assert_eq!(stamps(&stage).len(), 7, "four follow b");
    refuse(&mut stage, &appended[1]);
    for (offset, call) in (1..).zip(calls) {
        assert_eq!(first(stage.until_answered(call)), kept(offset));
    }
    assert_eq!(stamps(&stage), [0, 1, 2, 3, 4, 5, 6, 7].map(|sequence| (0, sequence)));
}

/// It may never have had a batch of this producer, and would take the second before the first.
#[test]
fn nothing_follows_to_a_new_leader_until_it_has_kept_a_batch() {
    let mut stage = Stage::new(Script::default());
    assert_eq!(produce(&mut stage, "first"), kept(0));
    stage.script.next(Api::Produce, Reaction::Error(ErrorCode::NotLeaderOrFollower));
    stage.script.next(Api::Produce, Reaction::Silence);
    stage.script.new_leader = Some((2, 4));
    let calls: Vec<CallId> = ["a", "b"].map(|value| ask(&mut stage, value)).into();
    let [_, _refused, again] = stage.script.heard_of(Api::Produce)[..] else { panic!("b waits") };
    let again = again.clone();
    answer(&mut stage, &again);
    for (offset, call) in (1..).zip(calls) {
        assert_eq!(first(stage.until_answered(call)), kept(offset));
    }
}

/// The broker may have come back and forgotten the producer, and lead again between two batches.
#[test]
fn nothing_follows_over_a_new_connection_until_a_batch_is_kept() {
    let mut stage = Stage::new(Script::default());
    assert_eq!(produce(&mut stage, "first"), kept(0));
    let connection = stage.script.heard_of(Api::Produce)[0].connection;
    stage.input(Input::Closed { connection });
    stage.script.next(Api::Produce, Reaction::Silence);
    let calls: Vec<CallId> = ["a", "b"].map(|value| ask(&mut stage, value)).into();
    stage.pass(Duration::from_secs(2));
    let [_, alone] = stage.script.heard_of(Api::Produce)[..] else { panic!("b waits") };
    let alone = alone.clone();
    answer(&mut stage, &alone);
    for (offset, call) in (1..).zip(calls) {
        assert_eq!(first(stage.until_answered(call)), kept(offset));
    }
}

/// A leader that does not know the producer would take it as it is, and the one before it only behind it.
#[test]
fn a_batch_behind_one_that_waits_for_the_next_epoch_is_not_offered_to_a_new_leader() {
    let mut stage = Stage::new(Script::default());
    assert_eq!(produce(&mut stage, "first"), kept(0));
    (0..2).for_each(|_| stage.script.next(Api::Produce, Reaction::Silence));
    stage.script.next(Api::Produce, Reaction::Error(ErrorCode::NotLeaderOrFollower));
    let calls: Vec<CallId> = ["a", "b"].map(|value| ask(&mut stage, value)).into();
    let heard: Vec<Heard> = stage.script.heard_of(Api::Produce)[1..].iter().map(|heard| (*heard).clone()).collect();
    stage.script.new_leader = Some((2, 4));
    for (heard, error) in heard.iter().zip([ErrorCode::OutOfOrderSequenceNumber, ErrorCode::NotEnoughReplicas]) {
        stage.input(Input::Bytes { connection: heard.connection, bytes: heard.frame(&refused(heard, error)) });
    }
    for (offset, call) in (1..).zip(calls) {
        assert_eq!(first(stage.until_answered(call)), kept(offset));
    }
    assert_eq!(stamps(&stage), [(0, 0), (1, 0), (1, 1)]);
    assert_eq!(stage.script.heard_of(Api::Produce).len(), 4 + 2, "the new leader hears each once");
}

#[test]
fn a_gap_in_the_sequences_begins_the_next_epoch() {
    let mut stage = Stage::new(Script::default());
    assert_eq!(produce(&mut stage, "one"), kept(0));
    stage.script.next(Api::Produce, Reaction::Error(ErrorCode::OutOfOrderSequenceNumber));
    assert_eq!(produce(&mut stage, "two"), kept(1));
    assert_eq!(produce(&mut stage, "three"), kept(2));
    assert_eq!(stamps(&stage), [(0, 0), (1, 0), (1, 1)]);
    assert_eq!(stage.script.heard_of(Api::InitProducerId).len(), 1, "the epoch is taken without asking");
}

/// T1: its first copy may come after what was missing before it, and before anything of the next epoch.
#[test]
fn a_batch_behind_a_gap_is_given_up_if_a_copy_may_still_arrive() {
    let mut stage = Stage::new(Script::default());
    stage.script.next(Api::Produce, Reaction::Close);
    stage.script.next(Api::Produce, Reaction::Error(ErrorCode::OutOfOrderSequenceNumber));
    assert_eq!(produce(&mut stage, "one"), Err(ErrorCode::OutOfOrderSequenceNumber.into()));
    assert_eq!(produce(&mut stage, "two"), kept(0));
    assert_eq!(stamps(&stage), [(1, 0)]);
}

#[test]
fn a_batch_that_is_refused_begins_the_next_epoch() {
    for error in [ErrorCode::MessageTooLarge, ErrorCode::InvalidProducerEpoch, ErrorCode::InvalidRecord] {
        let mut stage = Stage::new(Script::default());
        stage.script.next(Api::Produce, Reaction::Error(error));
        assert_eq!(produce(&mut stage, "one"), Err(ClientError::Kafka(error, None)));
        assert_eq!(produce(&mut stage, "two"), kept(0));
        assert_eq!(stamps(&stage), [(1, 0)]);
    }
}

#[test]
fn other_partitions_follow_into_the_next_epoch() {
    let mut stage = Stage::new(Script::default());
    assert_eq!(produce(&mut stage, "one"), kept(0));
    stage.script.next(Api::Produce, Reaction::Error(ErrorCode::InvalidRecord));
    assert!(first(stage.answer_to(to(1, "v"))).is_err());
    assert!(first(stage.answer_to(to(1, "v"))).is_ok());
    assert_eq!(produce(&mut stage, "two"), kept(1));
    assert_eq!(stamps(&stage), [(0, 0), (1, 0)]);
}

#[test]
fn a_producer_that_is_fenced_asks_for_another_id() {
    let mut stage = Stage::new(Script::default());
    stage.script.next(Api::Produce, Reaction::Error(ErrorCode::ProducerFenced));
    assert_eq!(produce(&mut stage, "one"), Err(ClientError::Kafka(ErrorCode::ProducerFenced, None)));
    assert_eq!(produce(&mut stage, "two"), kept(0));
    let header = *stage.script.kept[&0].batches[0].header();
    assert_eq!((header.producer_id, header.producer_epoch, header.base_sequence), (101, 0, 0));
}

#[test]
fn a_batch_given_up_under_way_cannot_come_back() {
    let mut stage = Stage::new(Script::default());
    assert_eq!(produce(&mut stage, "one"), kept(0));
    stage.script.next(Api::Produce, Reaction::Silence);
    let call = ask(&mut stage, "lost");
    let late = stage.script.heard_of(Api::Produce)[1].clone();
    stage.input(Input::Call(ClientCall::Cancel { call }));
    assert_eq!(stage.result(call), Some(&Err(ClientError::Cancelled)));
    // The same connection: its answer is still due when the next batch goes out.
    let next = ask(&mut stage, "two");
    assert_eq!(stamps(&stage), [(0, 0), (1, 0)]);
    assert_eq!(stage.result(next), None, "answers come in order");
    let answer = late.frame(&refused(&late, ErrorCode::InvalidProducerEpoch));
    stage.input(Input::Bytes { connection: late.connection, bytes: answer });
    assert_eq!(stage.result(call), Some(&Err(ClientError::Cancelled)));
}

#[test]
fn without_idempotence_no_producer_id_is_asked_for() {
    let mut stage = Stage::new(Script::default());
    for acks in [Acks::Leader, Acks::None] {
        for _ in 0..3 {
            let new = NewRecords { acks: Some(acks), ..records(&["v"]) };
            assert!(first(stage.answer_to(Question::Produce(new))).is_ok());
        }
    }
    assert_eq!(stage.script.kept[&0].batches.len(), 6);
    assert_eq!(stage.script.heard_of(Api::InitProducerId).len(), 0);
}

#[test]
fn a_producer_id_that_is_refused_is_said() {
    let mut stage = Stage::new(Script::default());
    stage.script.next(Api::InitProducerId, Reaction::Error(ErrorCode::ClusterAuthorizationFailed));
    let refused = ClientError::Kafka(ErrorCode::ClusterAuthorizationFailed, None);
    assert_eq!(produce(&mut stage, "v"), Err(refused));
    stage.script.next(Api::InitProducerId, Reaction::Error(ErrorCode::CoordinatorNotAvailable));
    assert_eq!(produce(&mut stage, "v"), kept(0));
}

#[test]
fn sequences_go_on_in_a_topic_made_anew_unless_its_leader_wants_0() {
    for (refusal, stamp) in [(None, (0, 1)), (Some(ErrorCode::OutOfOrderSequenceNumber), (1, 0))] {
        let mut stage = Stage::new(Script::default());
        assert_eq!(produce(&mut stage, "one"), kept(0));
        stage.script.topic_id = [9; 16];
        stage.script.kept.insert(0, Default::default());
        for error in [ErrorCode::UnknownTopicId].into_iter().chain(refusal) {
            stage.script.next(Api::Produce, Reaction::Error(error));
        }
        assert_eq!(produce(&mut stage, "two"), kept(0));
        assert_eq!(stamps(&stage), [stamp]);
    }
}

#[test]
fn a_record_is_kept_once_though_a_broker_has_told_of_an_earlier_topic() {
    for at_first in [Reaction::Error(ErrorCode::NotLeaderOrFollower), Reaction::CloseAfter] {
        let mut stage = Stage::new(Script::default());
        assert_eq!(produce(&mut stage, "one"), kept(0));
        let right = std::mem::replace(&mut stage.script.topic_id, [9; 16]);
        stage.script.next(Api::Produce, at_first);
        stage.script.next(Api::Produce, Reaction::Error(ErrorCode::UnknownTopicId));
        let two = ask(&mut stage, "two");
        while stage.script.heard_of(Api::Produce).len() < 3 {
            stage.tick();
        }
        stage.script.topic_id = right;
        assert_eq!(first(stage.until_answered(two)), kept(1));
    }
}

/// Under another stamp it would be kept once more, back at the right topic.
#[test]
fn a_batch_that_may_be_in_one_topic_is_given_up_where_another_of_that_name_refuses_its_sequence() {
    let mut stage = Stage::new(Script::default());
    assert_eq!(produce(&mut stage, "one"), kept(0));
    stage.script.topic_id = [9; 16];
    for error in [ErrorCode::NotEnoughReplicasAfterAppend, ErrorCode::OutOfOrderSequenceNumber] {
        stage.script.next(Api::Produce, Reaction::Error(error));
    }
    assert_eq!(produce(&mut stage, "two").map_err(|why| why.code()), Err(Some(ErrorCode::OutOfOrderSequenceNumber)));
    assert_eq!(stamps(&stage), [(0, 0)]);
}

#[test]
fn a_batch_that_too_few_were_in_sync_for_is_in_no_topic() {
    let mut stage = Stage::new(Script::default());
    assert_eq!(produce(&mut stage, "one"), kept(0));
    stage.script.topic_id = [9; 16];
    stage.script.kept.insert(0, Default::default());
    for error in [ErrorCode::NotEnoughReplicas, ErrorCode::OutOfOrderSequenceNumber] {
        stage.script.next(Api::Produce, Reaction::Error(error));
    }
    assert_eq!(produce(&mut stage, "two"), kept(0));
}

/// `max.message.bytes` was lowered after the whole was appended.
#[test]
fn halves_of_a_batch_that_may_be_kept_get_no_other_stamp() {
    use ErrorCode::*;
    let mut stage = Stage::new(Script::default());
    for error in [NotEnoughReplicasAfterAppend, MessageTooLarge, OutOfOrderSequenceNumber, OutOfOrderSequenceNumber] {
        stage.script.next(Api::Produce, Reaction::Error(error));
    }
    let refused = vec![Err(OutOfOrderSequenceNumber.into()); 2];
    assert_eq!(stage.answer_to(Question::Produce(records(&["a", "b"]))), Ok(Reply::Produce(refused)));
}

/// The first is cut off from its controller, the second had none left and gets some.
#[test]
fn brokers_without_producer_ids_are_asked_in_turn() {
    let mut script = Script::default();
    for _ in 0..3 {
        script.next(Api::InitProducerId, Reaction::Error(ErrorCode::CoordinatorLoadInProgress));
    }
    let mut stage = Stage::with_options(script, ClientOptions::new(vec![address(1), address(2)]));
    assert!(first(stage.answer_to(Question::Produce(records(&["a"])))).is_ok());
    let asked: Vec<_> = stage.script.heard_of(Api::InitProducerId).iter().map(|heard| heard.connection).collect();
    assert_eq!(asked.len(), 4);
    assert!(asked[1..].windows(2).all(|pair| pair[0] != pair[1]), "{asked:?}");
}

#[test]
fn after_a_time_out_another_broker_is_asked_who_leads_unless_that_is_silent_too() {
    for is_silent in [false, true] {
        let mut stage = Stage::with_options(Script::default(), ClientOptions::new(vec![address(1), address(2)]));
        assert_eq!(produce(&mut stage, "one"), kept(0));
        stage.script.next(Api::Produce, Reaction::Silence);
        if is_silent {
            stage.script.next(Api::ApiVersions, Reaction::Silence);
        }
        let began = stage.now.monotonic;
        assert_eq!(produce(&mut stage, "two"), kept(1));
        assert_eq!(stage.now.monotonic.since(began).as_secs(), 30);
        let asked = stage.script.heard_of(Api::Metadata);
        assert_eq!(asked[0].connection == asked[1].connection, is_silent);
    }
}

#[test]
fn a_late_answer_to_the_last_producer_id_does_not_say_that_the_next_is_known() {
    let mut stage = Stage::new(Script::default());
    (0..3).for_each(|_| stage.script.next(Api::Produce, Reaction::Silence));
    stage.ask(to(1, "fenced"));
    let call = ask(&mut stage, "given up");
    stage.input(Input::Call(ClientCall::Cancel { call }));
    let [fenced, late] = [0, 1].map(|index| stage.script.heard_of(Api::Produce)[index].clone());
    let bytes = fenced.frame(&stage.script.refusal_of(&fenced, ErrorCode::ProducerFenced));
    stage.input(Input::Bytes { connection: fenced.connection, bytes });
    ask(&mut stage, "the first of the next id");
    answer(&mut stage, &late);
    ask(&mut stage, "it could overtake that");
    assert_eq!(stage.script.heard_of(Api::Produce).len(), 3);
}
