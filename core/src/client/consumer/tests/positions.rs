//! Where partitions are read.

use std::time::Duration;

use super::{super::*, stage::*};

/// One that was given partition 0 of a log with three records.
fn assigned(configs: &[(&str, &str)]) -> Stage {
    let mut stage = Stage::new(configs);
    stage.append(0, &["a", "b", "c"]);
    stage.consumer.assign(stage.now.monotonic, vec![of(0)]).unwrap();
    stage.run();
    stage
}

fn offset(stage: &Stage) -> Option<Offset> {
    stage.consumer.position(&of(0)).unwrap().map(|position| position.offset)
}

#[test]
fn it_begins_where_the_policy_says() {
    assert_eq!(offset(&assigned(&[])), Some(3));
    let mut stage = assigned(&[("auto.offset.reset", "earliest"), ("max.poll.records", "2")]);
    assert_eq!((stage.values(), stage.values()), (vec!["a".to_owned(), "b".to_owned()], vec!["c".to_owned()]));
    let mut stage = assigned(&[("auto.offset.reset", "none")]);
    assert_eq!(stage.poll().unwrap_err().exception(), "NoOffsetForPartitionException");
    stage.consumer.seek(&of(0), SeekTo::offset(1)).unwrap();
    stage.run();
    assert_eq!(stage.values(), ["b", "c"]);
}

#[test]
fn it_is_read_from_where_the_application_seeks() {
    let mut stage = assigned(&[]);
    stage.consumer.seek(&of(0), SeekTo::Beginning).unwrap();
    stage.wait(Duration::from_secs(1));
    // Fetched, and of no use any more.
    stage.consumer.seek(&of(0), SeekTo::offset(2)).unwrap();
    stage.run();
    assert_eq!(stage.values(), ["c"]);
    stage.consumer.seek(&of(0), SeekTo::End).unwrap();
    stage.append(0, &["d"]);
    stage.run();
    assert_eq!((stage.values(), offset(&stage)), (Vec::new(), Some(4)));
    let refused = stage.consumer.seek(&of(1), SeekTo::End).unwrap_err();
    assert_eq!(refused.exception(), "IllegalStateException");
}

#[test]
fn what_is_paused_is_not_given_out_before_it_is_resumed() {
    let mut stage = assigned(&[("auto.offset.reset", "earliest")]);
    stage.consumer.pause(&of(0)).unwrap();
    assert_eq!(stage.values(), [""; 0]);
    stage.consumer.resume(&of(0)).unwrap();
    assert_eq!(stage.values(), ["a", "b", "c"]);
}

#[test]
fn an_offset_that_is_gone_is_no_place_to_stay() {
    for (reset, exception) in [("earliest", None), ("none", Some("OffsetOutOfRangeException"))] {
        let mut stage = assigned(&[("auto.offset.reset", reset)]);
        stage.consumer.seek(&of(0), SeekTo::offset(9)).unwrap();
        stage.run();
        // What was refused rests before it is asked again.
        stage.wait(Duration::from_secs(2));
        match exception {
            None => assert_eq!(stage.values(), ["a", "b", "c"]),
            Some(exception) => assert_eq!(stage.poll().unwrap_err().exception(), exception),
        }
    }
}

/// Two records were read, then another broker leads that has but one of them.
#[test]
fn what_a_new_leader_does_not_have_is_found_out() {
    for (reset, exception) in [("earliest", None), ("none", Some("LogTruncationException"))] {
        let mut stage = assigned(&[("auto.offset.reset", reset)]);
        stage.consumer.seek(&of(0), SeekTo::offset(1)).unwrap();
        stage.run();
        assert_eq!(stage.values(), ["b", "c"]);
        stage.logs.clear();
        stage.append(0, &["a"]);
        stage.leader_epoch = 4;
        stage.append(0, &["B", "C", "D"]);
        stage.epoch_end = Some((3, 1));
        stage.refusals.push((Errand::Fetch(BROKER), ErrorCode::FencedLeaderEpoch));
        stage.run();
        stage.wait(Duration::from_secs(2));
        match exception {
            None => assert_eq!(stage.values(), ["B", "C", "D"]),
            Some(exception) => assert_eq!(stage.poll().unwrap_err().exception(), exception),
        }
    }
}

#[test]
fn a_session_says_only_what_is_new() {
    let mut stage = Stage::new(&[("auto.offset.reset", "earliest")]);
    stage.consumer.assign(stage.now.monotonic, vec![of(0), of(1)]).unwrap();
    stage.run();
    stage.append(0, &["a"]);
    stage.run();
    assert_eq!(stage.values(), ["a"]);
    let fetches = std::mem::take(&mut stage.asked).into_iter().filter_map(|(_, question)| match question {
        Question::SessionFetch(fetch) => Some((fetch.session, fetch.epoch, fetch.partitions.len())),
        _ => None,
    });
    assert_eq!(fetches.collect::<Vec<_>>(), [(0, 0, 2), (7, 1, 1)]);
    stage.consumer.assign(stage.now.monotonic, vec![of(1)]).unwrap();
    stage.append(1, &["x"]);
    stage.run();
    assert_eq!(stage.values(), ["x"]);
    let last = stage.asked.iter().rev().find_map(|(_, question)| match question {
        Question::SessionFetch(fetch) => Some((fetch.epoch, fetch.forgotten.len())),
        _ => None,
    });
    assert_eq!(last, Some((2, 1)));
}

/// A session tells where a partition ends once, and then only when that changes.
#[test]
fn the_end_of_a_quiet_partition_is_learned_though_its_session_has_told_it() {
    let lag = |stage: &Stage| stage.consumer.assignment().map(|(.., lag)| lag).collect::<Vec<_>>();
    // The first answer is to what was asked before the seek.
    let mut stage = assigned(&[]);
    stage.consumer.seek(&of(0), SeekTo::offset(3)).unwrap();
    (0..2).for_each(|_| stage.wait(Duration::from_secs(1)));
    assert_eq!(lag(&stage), [Some(0)]);
    // It is given up and taken again while a fetch waits, so that the session never forgets it.
    stage.consumer.assign(stage.now.monotonic, vec![of(1)]).unwrap();
    stage.consumer.assign(stage.now.monotonic, vec![of(0)]).unwrap();
    stage.run();
    assert_eq!(lag(&stage), [None]);
    (0..2).for_each(|_| stage.wait(Duration::from_secs(1)));
    assert_eq!(lag(&stage), [Some(0)]);
}

/// KIP-392.
#[test]
fn a_nearer_replica_is_read_for_as_long_as_it_can_be() {
    const NEARER: BrokerId = BrokerId(2);
    let mut stage = Stage::new(&[("auto.offset.reset", "earliest"), ("client.rack", "here")]);
    let from = |stage: &mut Stage| {
        let fetched = stage.errands().into_iter().filter(|errand| matches!(errand, Errand::Fetch(_)));
        fetched.collect::<Vec<_>>()
    };
    stage.nearer = Some((NEARER, 1));
    stage.append(0, &["a"]);
    stage.consumer.assign(stage.now.monotonic, vec![of(0)]).unwrap();
    stage.run();
    assert_eq!(from(&mut stage), [Errand::Fetch(BROKER), Errand::Fetch(NEARER)]);
    assert_eq!(stage.values(), ["a"]);
    assert_eq!(from(&mut stage), [Errand::Fetch(NEARER)]);
    // It has lost what it had, which is no reason to begin anew: its leader has it all.
    stage.nearer = Some((NEARER, 0));
    stage.append(0, &["b"]);
    stage.run();
    stage.wait(Duration::from_secs(2));
    assert_eq!(stage.values(), ["b"]);
    assert!(from(&mut stage).contains(&Errand::Fetch(BROKER)));
    // Nobody is taken for nearer for ever.
    stage.nearer = Some((NEARER, 9));
    stage.wait(Duration::from_secs(1));
    stage.errands();
    stage.wait(Duration::from_secs(301));
    assert!(from(&mut stage).contains(&Errand::Fetch(BROKER)));
}

#[test]
fn what_was_asked_before_a_seek_is_no_answer_to_it() {
    let mut stage = Stage::new(&[]);
    stage.append(0, &["a", "b"]);
    stage.consumer.assign(stage.now.monotonic, vec![of(0)]).unwrap();
    stage.answer(Errand::Topics, Question::Metadata { topics: None, create: false });
    let for_the_end = stage.consumer.next(stage.now);
    assert!(for_the_end.iter().any(|(errand, _)| matches!(errand, Errand::Start(_))));
    stage.consumer.seek(&of(0), SeekTo::Beginning).unwrap();
    for_the_end.into_iter().for_each(|(errand, question)| stage.answer(errand, question));
    stage.run();
    assert_eq!(stage.values(), ["a", "b"]);
}

/// A member of `g` that is about to be given partition 0, of which `committed` was committed.
fn successor(stage: &mut Stage, committed: Position) {
    stage.committed.insert(0, PartitionOffset::of(&of(0), committed));
    (stage.assigned, stage.member_epoch) = (vec![0], 2);
    stage.wait(Duration::from_secs(5));
    assert_eq!(stage.poll(), Ok(Polled::Assigned(vec![of(0)])));
}

#[test]
fn a_committed_offset_is_doubted_as_one_that_was_read() {
    let mut stage = Stage::member(&[], &[]);
    stage.append(0, &["a"]);
    stage.leader_epoch = 4;
    stage.append(0, &["B", "C", "D"]);
    stage.epoch_end = Some((3, 1));
    successor(&mut stage, Position { offset: 3, epoch: Some(3) });
    assert_eq!(stage.values(), ["B", "C", "D"]);
}

/// T6.
#[test]
fn it_waits_for_an_offset_that_a_transaction_is_about_to_commit() {
    let mut stage = Stage::member(&[], &[]);
    stage.append(0, &["a", "b"]);
    stage.refusals.push((Errand::Committed, ErrorCode::UnstableOffsetCommit));
    successor(&mut stage, Position::at(0));
    stage.committed.insert(0, PartitionOffset::of(&of(0), Position::at(1)));
    stage.wait(Duration::from_secs(1));
    assert_eq!(stage.values(), ["b"]);
}

#[test]
fn who_begins_an_hour_ago_misses_nothing_that_is_written_while_it_asks() {
    for rounds in 0..5 {
        let mut stage = Stage::new(&[("auto.offset.reset", "by_duration:PT1H")]);
        stage.append(0, &["old"]);
        stage.now.wall.0 += 7_200_000;
        stage.consumer.assign(stage.now.monotonic, vec![of(0)]).unwrap();
        for _ in 0..rounds {
            stage.consumer.next(stage.now).into_iter().for_each(|(errand, question)| stage.answer(errand, question));
        }
        stage.append(0, &["new"]);
        stage.run();
        assert_eq!(stage.values(), ["new"], "after {rounds} rounds");
    }
}
