//! A member of a classic group.

use std::time::Duration;

use super::{
    super::{
        assignor::{Subscriber, subscriber::read_assignment},
        *,
    },
    stage::*,
};
use crate::client::reply::JoinedMember;

const SECOND: Duration = Duration::from_secs(1);
const COOPERATIVE: (&str, &str) =
    ("partition.assignment.strategy", "org.apache.kafka.clients.consumer.CooperativeStickyAssignor");

fn member(configs: &[(&str, &str)], partitions: &[PartitionIndex]) -> Stage {
    let mut stage = Stage::member(&[&[("group.protocol", "classic")], configs].concat(), partitions);
    stage.asked.clear();
    stage
}

/// What it said to its group, in words, with how many partitions it had when it joined.
fn said(stage: &mut Stage) -> Vec<(&'static str, i32, usize)> {
    let said = std::mem::take(&mut stage.asked).into_iter().filter_map(|(_, question)| match question {
        Question::JoinGroup { member, joining, .. } => {
            let said = Subscriber::read(String::new(), None, &joining.protocols[0].1).unwrap();
            Some(("join", member.epoch, said.owned.len()))
        }
        Question::SyncGroup { member, .. } => Some(("sync", member.epoch, 0)),
        Question::Heartbeat { member, .. } => Some(("beat", member.epoch, 0)),
        Question::LeaveGroup { member, .. } => Some(("leave", member.epoch, 0)),
        _ => None,
    });
    said.collect()
}

/// Others join: its coordinator says so with the next heartbeat.
fn disturb(stage: &mut Stage, now_has: &[PartitionIndex]) {
    (stage.assigned, stage.member_epoch) = (now_has.to_vec(), stage.member_epoch + 1);
    stage.refusals.push((Errand::Heartbeat, ErrorCode::RebalanceInProgress));
    stage.wait(3 * SECOND);
    assert!(stage.refusals.is_empty());
    stage.asked.clear();
}

#[test]
fn who_leads_says_who_reads_what() {
    let mut stage = Stage::new(&[("group.id", "g"), ("group.protocol", "classic")]);
    let other = Subscriber { topics: vec!["t".into()], ..Subscriber::default() }.write();
    stage.others = vec![JoinedMember { id: "other".to_owned(), instance: None, metadata: other }];
    stage.assigned = vec![0];
    stage.consumer.subscribe(stage.now.monotonic, Subscription::Topics(vec!["t".into()])).unwrap();
    assert_eq!(stage.poll(), Ok(Polled::Records(Vec::new())));
    let sync = stage.asked.iter().find_map(|(_, question)| match question {
        Question::SyncGroup { syncing, .. } => Some(syncing.clone()),
        _ => None,
    });
    let given = sync.unwrap().assignments.into_iter().map(|(id, given)| (id, read_assignment(&given).unwrap()));
    assert_eq!(given.collect::<Vec<_>>(), [("given".to_owned(), vec![of(0)]), ("other".to_owned(), vec![of(1)])]);
    assert_eq!(said(&mut stage), [("join", 0, 0), ("join", 0, 0), ("sync", 1, 0)]);
    assert_eq!(stage.poll(), Ok(Polled::Assigned(vec![of(0)])));
}

#[test]
fn who_leads_goes_on_asking_for_topics_that_only_others_read() {
    let mut stage = Stage::new(&[("group.id", "g"), ("group.protocol", "classic")]);
    let other = Subscriber { topics: vec!["t".into()], ..Subscriber::default() }.write();
    stage.others = vec![JoinedMember { id: "other".to_owned(), instance: None, metadata: other }];
    stage.assigned = Vec::new();
    stage.consumer.subscribe(stage.now.monotonic, Subscription::Topics(Vec::new())).unwrap();
    assert_eq!(stage.poll(), Ok(Polled::Records(Vec::new())));
    stage.consumer.topics.is_stale = true;
    let question = Question::Metadata { topics: Some(vec!["t".to_owned()]), create: false };
    assert_eq!(stage.consumer.next(stage.now), [(Errand::Topics, question)]);
}

#[test]
fn an_eager_member_gives_up_all_before_it_joins_again() {
    let mut stage = member(&[], &[0, 1]);
    stage.append(0, &["a"]);
    stage.run();
    assert_eq!(stage.values(), ["a"]);
    disturb(&mut stage, &[0]);
    // Nothing is given up before the application has asked for more, and then it is committed first.
    assert_eq!(stage.poll(), Ok(Polled::Records(Vec::new())));
    assert_eq!(stage.committed.get(&0).map(|offset| offset.offset), Some(1));
    assert_eq!(stage.poll(), Ok(Polled::Revoked(vec![of(0), of(1)])));
    assert_eq!(said(&mut stage), []);
    assert_eq!(stage.values(), [""; 0]);
    assert_eq!(said(&mut stage), [("join", 1, 0), ("sync", 2, 0)]);
    assert_eq!(stage.poll(), Ok(Polled::Assigned(vec![of(0)])));
}

#[test]
fn a_cooperative_member_gives_up_what_others_get_and_joins_once_more() {
    let mut stage = member(&[COOPERATIVE], &[0, 1]);
    disturb(&mut stage, &[0]);
    assert_eq!(stage.poll(), Ok(Polled::Records(Vec::new())));
    assert_eq!(said(&mut stage), []);
    assert_eq!(stage.poll(), Ok(Polled::Revoked(vec![of(1)])));
    stage.member_epoch = 3;
    assert_eq!(stage.values(), [""; 0]);
    assert_eq!(said(&mut stage), [("join", 2, 1), ("sync", 3, 0)]);
    stage.wait(SECOND);
    assert_eq!(said(&mut stage), []);
}

#[test]
fn a_generation_that_is_over_takes_all_with_it() {
    for code in [ErrorCode::IllegalGeneration, ErrorCode::UnknownMemberId] {
        let mut stage = member(&[("enable.auto.commit", "false")], &[0]);
        stage.append(0, &["a"]);
        stage.run();
        assert_eq!(stage.values(), ["a"]);
        stage.refusals.push((Errand::Commit, code));
        stage.consumer.commit(stage.now.monotonic, CallId(1), None);
        stage.run();
        let (_, result) = stage.consumer.take_answers().remove(0);
        assert_eq!(result.unwrap_err().exception(), "CommitFailedException");
        stage.refusals.push((Errand::Heartbeat, code));
        stage.wait(3 * SECOND);
        stage.wait(SECOND);
        assert_eq!(stage.poll(), Ok(Polled::Lost(vec![of(0)])));
        assert_eq!(stage.poll(), Ok(Polled::Assigned(vec![of(0)])));
    }
}

/// A static member that has just been told of it.
fn refused(errand: Errand, code: ErrorCode, exception: &str) -> Stage {
    let mut stage = member(&[("group.instance.id", "i")], &[0]);
    if errand != Errand::Heartbeat {
        disturb(&mut stage, &[0]);
        _ = (stage.poll(), stage.poll());
    }
    stage.refusals.push((errand, code));
    stage.wait(3 * SECOND);
    let told = (0..4).find_map(|_| stage.poll().err());
    assert_eq!(told.map(|why| why.exception()).as_deref(), Some(exception));
    stage.asked.clear();
    stage.wait(10 * SECOND);
    assert_eq!(said(&mut stage), []);
    stage
}

#[test]
fn who_is_fenced_is_told_and_stays_away() {
    let mut stage = refused(Errand::Heartbeat, ErrorCode::FencedInstanceId, "FencedInstanceIdException");
    _ = (stage.poll(), stage.poll());
    stage.wait(10 * SECOND);
    assert_eq!(said(&mut stage), []);
}

#[test]
fn who_does_not_fit_is_told_and_tries_again_with_the_next_poll() {
    for (errand, code, exception) in [
        (Errand::Join, ErrorCode::InconsistentGroupProtocol, "InconsistentGroupProtocolException"),
        (Errand::Sync, ErrorCode::GroupMaxSizeReached, "GroupMaxSizeReachedException"),
    ] {
        let mut stage = refused(errand, code, exception);
        let polled = [(); 3].map(|()| stage.poll());
        assert!(polled.contains(&Ok(Polled::Assigned(vec![of(0)]))), "{polled:?}");
    }
}

#[test]
fn it_leaves_unless_it_is_to_come_back() {
    for (configs, last) in [(vec![], vec![("leave", 1, 0)]), (vec![("group.instance.id", "i")], vec![])] {
        let mut stage = member(&configs, &[0]);
        stage.consumer.close(stage.now.monotonic);
        stage.run();
        assert!(stage.consumer.is_gone());
        assert_eq!(said(&mut stage), last);
    }
}

#[test]
fn who_does_not_ask_for_records_gives_way_until_he_does() {
    let mut stage = member(&[("max.poll.interval.ms", "10000")], &[0]);
    for _ in 0..4 {
        stage.wait(3 * SECOND);
    }
    assert_eq!(said(&mut stage).last(), Some(&("leave", 1, 0)));
    assert_eq!(stage.poll(), Ok(Polled::Lost(vec![of(0)])));
    assert_eq!(said(&mut stage)[0], ("join", 0, 0));
}

#[test]
fn who_leads_hears_of_new_partitions() {
    let mut stage = member(&[("enable.auto.commit", "false")], &[0, 1]);
    stage.logs.insert(2, Vec::new());
    stage.assigned = vec![0, 1, 2];
    stage.wait(Duration::from_secs(299));
    assert_eq!(stage.poll(), Ok(Polled::Records(Vec::new())));
    stage.wait(SECOND);
    assert_eq!(stage.poll(), Ok(Polled::Revoked(vec![of(0), of(1)])));
    assert_eq!(stage.poll(), Ok(Polled::Records(Vec::new())));
    assert_eq!(stage.poll(), Ok(Polled::Assigned(vec![of(0), of(1), of(2)])));
}

/// Its coordinator may have kept what it was told first, and then says that to all who ask in that generation.
#[test]
fn who_assigns_twice_in_a_generation_begins_another_if_there_is_more_by_now() {
    for (partitions, second, generations) in [(2, 1, vec![1, 1]), (3, 1, vec![1, 1, 2]), (3, 2, vec![1, 2])] {
        let mut stage = Stage::new(&[("group.id", "g"), ("group.protocol", "classic")]);
        stage.consumer.subscribe(stage.now.monotonic, Subscription::Topics(vec!["t".into()])).unwrap();
        stage.refusals.push((Errand::Sync, ErrorCode::RequestTimedOut));
        let mut synced = Vec::new();
        for _ in 0..30 {
            stage.now.monotonic = stage.now.monotonic + SECOND;
            stage.consumer.poll(stage.now.monotonic).unwrap();
            for (errand, question) in stage.consumer.next(stage.now) {
                if let Question::SyncGroup { member, .. } = &question {
                    synced.push(member.epoch);
                    stage.logs.extend((0..partitions).map(|partition| (partition, Vec::new())));
                    // Once a group is stable, its leader's JoinGroup begins another generation.
                    stage.member_epoch = if synced.len() == 1 { second } else { member.epoch + 1 };
                }
                stage.answer(errand, question);
            }
        }
        assert_eq!(synced, generations);
    }
}

#[test]
fn who_comes_back_to_lead_assigns_nothing_and_still_hears_of_new_partitions() {
    let mut stage = Stage::new(&[("group.id", "g"), ("group.protocol", "classic"), ("group.instance.id", "i")]);
    (stage.assigned, stage.is_assigned) = (vec![0, 1], true);
    stage.consumer.subscribe(stage.now.monotonic, Subscription::Topics(vec!["t".into()])).unwrap();
    assert_eq!(stage.poll(), Ok(Polled::Records(Vec::new())));
    assert_eq!(stage.poll(), Ok(Polled::Assigned(vec![of(0), of(1)])));
    let assigned = stage.asked.iter().filter_map(|(_, question)| match question {
        Question::SyncGroup { syncing, .. } => Some(syncing.assignments.len()),
        _ => None,
    });
    assert_eq!(assigned.collect::<Vec<_>>(), [0]);
    stage.logs.insert(2, Vec::new());
    stage.wait(Duration::from_secs(299));
    assert_eq!(stage.poll(), Ok(Polled::Records(Vec::new())));
    stage.wait(SECOND);
    assert_eq!(stage.poll(), Ok(Polled::Records(Vec::new())));
    assert_eq!(stage.poll(), Ok(Polled::Revoked(vec![of(0), of(1)])));
}

#[test]
fn it_finds_the_topics_of_an_expression_itself() {
    let mut stage = Stage::new(&[("group.id", "g"), ("group.protocol", "classic")]);
    let refused = stage.consumer.subscribe(stage.now.monotonic, Subscription::Pattern("(".to_owned()));
    assert_eq!(refused.unwrap_err().exception(), "InvalidRegularExpression");
    stage.assigned = vec![0, 1];
    stage.consumer.subscribe(stage.now.monotonic, Subscription::Pattern("[s-u]".to_owned())).unwrap();
    assert_eq!(stage.poll(), Ok(Polled::Records(Vec::new())));
    let joined = stage.asked.iter().find_map(|(_, question)| match question {
        Question::JoinGroup { joining, .. } => Subscriber::read(String::new(), None, &joining.protocols[0].1),
        _ => None,
    });
    assert_eq!(joined.unwrap().topics, ["t".into()]);
    assert_eq!(stage.poll(), Ok(Polled::Assigned(vec![of(0), of(1)])));
}

#[test]
fn what_it_is_to_read_changes_by_joining_again() {
    let mut stage = member(&[COOPERATIVE], &[0]);
    stage.assigned = Vec::new();
    stage.consumer.subscribe(stage.now.monotonic, Subscription::Topics(vec!["u".into()])).unwrap();
    stage.run();
    assert_eq!(stage.poll(), Ok(Polled::Records(Vec::new())));
    assert_eq!(stage.poll(), Ok(Polled::Revoked(vec![of(0)])));
    assert_eq!(stage.poll(), Ok(Polled::Records(Vec::new())));
    assert!(said(&mut stage).contains(&("join", 1, 0)));
}
