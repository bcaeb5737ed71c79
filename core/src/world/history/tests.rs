//! Small histories: each anomaly in one of its own, and what looks like one and is none.

use super::*;
use crate::sorted::sort;

const KEY: Key = Key { topic: 0, partition: 0 };

/// Operations of one visitor, each begun after the one before has ended.
fn history(operations: impl IntoIterator<Item = Operation>) -> History {
    let mut history = History::default();
    for (operation, at) in operations.into_iter().zip(1..) {
        let (begun, ended) = (Instant(at * 10), Instant(at * 10 + 5));
        history.push(Recorded { visitor: 1, begun, ended, operation });
    }
    history
}

fn send(values: &[u64], outcome: Outcome) -> Operation {
    Operation::Send { key: KEY, values: values.to_vec(), outcome, is_once: true }
}

fn kept(values: &[u64], base: Offset) -> Operation {
    send(values, Outcome::Acknowledged(base))
}

fn poll(records: &[(Offset, u64)]) -> Operation {
    Operation::Poll { key: KEY, records: records.to_vec() }
}

fn read(start: Offset, records: &[(Offset, u64)]) -> Operation {
    Operation::Read { key: KEY, start, records: records.to_vec() }
}

fn codes(history: &History) -> Vec<&'static str> {
    let mut codes: Vec<_> =
        history.check(|_| false, |_| None, |_, _, _| false).into_iter().map(|anomaly| anomaly.code).collect();
    sort(&mut codes);
    codes.dedup();
    codes
}

fn found(operations: impl IntoIterator<Item = Operation>) -> Vec<&'static str> {
    codes(&history(operations))
}

#[test]
fn what_must_be_is_no_anomaly() {
    let sound = [
        kept(&[1, 2], 0),
        poll(&[(0, 1)]),
        send(&[3], Outcome::Unknown),
        send(&[4], Outcome::Refused),
        kept(&[5], 3),
        poll(&[(1, 2), (2, 3)]),
        poll(&[]),
        poll(&[(3, 5)]),
        read(0, &[(0, 1), (1, 2), (2, 3), (3, 5)]),
    ];
    assert_eq!(found(sound), Vec::<&str>::new());
    assert_eq!(found([]), Vec::<&str>::new());
}

#[test]
fn an_offset_has_one_value() {
    assert_eq!(found([send(&[1], Outcome::Unknown), poll(&[(0, 1)]), read(0, &[(0, 2)])]), ["inconsistent-offsets"]);
    assert_eq!(found([kept(&[1], 0), kept(&[2], 0)]), ["inconsistent-offsets", "nonmonotonic-send"]);
}

#[test]
fn a_value_has_one_offset() {
    let twice = [(0, 1), (1, 1)];
    assert_eq!(found([kept(&[1], 0), read(0, &twice)]), ["duplicate"]);
    let retried = Operation::Send { key: KEY, values: vec![1], outcome: Outcome::Acknowledged(0), is_once: false };
    assert_eq!(found([retried, read(0, &twice)]), Vec::<&str>::new(), "nobody promised that");
}

#[test]
fn only_a_replica_that_began_behind_the_first_excuses_a_second_offset() {
    let twice = history([kept(&[1], 2), poll(&[(0, 1), (1, 2), (2, 1)])]);
    let second_unread = history([kept(&[1], 2), poll(&[(0, 1), (1, 2)])]);
    let mut swapped = History::default();
    for operation in [kept(&[1], 2), kept(&[2], 0)] {
        swapped.push(Recorded { visitor: 1, begun: Instant(10), ended: Instant(15), operation });
    }
    for (history, code) in [(twice, "duplicate"), (second_unread, "offset-rewrite"), (swapped, "nonmonotonic-send")] {
        let found = |unknown| {
            let anomalies = history.check(|_| false, |_| None, |_, earlier, later| (earlier, later) == unknown);
            anomalies.first().map(|anomaly| anomaly.code)
        };
        assert_eq!([(0, 2), (0, 1), (2, 0)].map(found), [None, Some(code), Some(code)]);
    }
}

#[test]
fn what_was_acknowledged_is_there() {
    assert_eq!(found([kept(&[1], 0), kept(&[2], 1), read(0, &[(1, 2)])]), ["lost-write"]);
    assert_eq!(found([kept(&[1], 0), kept(&[2], 1), read(0, &[(0, 1)])]), ["unseen"]);
    assert_eq!(found([kept(&[1], 0), poll(&[(0, 1)]), read(0, &[])]), ["unseen"], "it was there once");
    assert_eq!(found([kept(&[1], 0), kept(&[2], 1), read(1, &[(1, 2)])]), Vec::<&str>::new(), "it was deleted");
    assert_eq!(found([send(&[1], Outcome::Unknown), read(0, &[])]), Vec::<&str>::new());
    assert_eq!(found([kept(&[1], 0)]), Vec::<&str>::new(), "nobody has looked");
}

#[test]
fn what_was_acknowledged_is_where_it_was_said_to_be() {
    assert_eq!(found([kept(&[1], 0), read(0, &[(1, 1)])]), ["offset-rewrite"]);
}

#[test]
fn what_was_refused_is_not_there() {
    assert_eq!(found([send(&[1], Outcome::Refused), read(0, &[(0, 1)])]), ["G1a"]);
}

#[test]
fn nothing_is_read_before_it_is_sent() {
    assert_eq!(found([poll(&[(0, 1)]), kept(&[1], 0)]), ["precommitted-read"]);
}

#[test]
fn a_poll_leaves_nothing_out_and_brings_nothing_again() {
    let three = [(0, 1), (1, 2), (2, 3)];
    assert_eq!(found([poll(&[(0, 1), (2, 3)]), read(0, &three)]), ["int-poll-skip"]);
    assert_eq!(found([poll(&[(1, 2), (0, 1)]), read(0, &three)]), ["int-nonmonotonic-poll"]);
    assert_eq!(found([poll(&[(0, 1), (0, 1)]), read(0, &three)]), ["int-nonmonotonic-poll"]);
    // A gap in which nothing ever stood is none.
    assert_eq!(found([poll(&[(0, 1), (2, 3)]), read(0, &[(0, 1), (2, 3)])]), Vec::<&str>::new());
}

#[test]
fn a_reader_goes_on_where_it_left_off() {
    let three = [(0, 1), (1, 2), (2, 3)];
    assert_eq!(found([poll(&[(0, 1)]), poll(&[(2, 3)]), read(0, &three)]), ["poll-skip"]);
    assert_eq!(found([poll(&[(0, 1), (1, 2)]), poll(&[(1, 2)]), read(0, &three)]), ["nonmonotonic-poll"]);
    let reset = Operation::Reset { key: KEY };
    assert_eq!(found([poll(&[(0, 1)]), reset.clone(), poll(&[(2, 3)]), read(0, &three)]), Vec::<&str>::new());
    assert_eq!(found([poll(&[(1, 2)]), reset, poll(&[(0, 1)]), read(0, &three)]), Vec::<&str>::new());
}

#[test]
fn sends_keep_their_order() {
    assert_eq!(found([kept(&[2], 1), kept(&[1], 0)]), ["nonmonotonic-send"]);
    let overtaken = |is_once| {
        let mut history = History::default();
        for (value, base, begun, ended) in [(2, 0, 15, 20), (1, 1, 10, 25)] {
            let operation =
                Operation::Send { key: KEY, values: vec![value], outcome: Outcome::Acknowledged(base), is_once };
            history.push(Recorded { visitor: 1, begun: Instant(begun), ended: Instant(ended), operation });
        }
        codes(&history)
    };
    assert_eq!(overtaken(false), Vec::<&str>::new(), "what is sent again may be overtaken");
    assert_eq!(overtaken(true), ["nonmonotonic-send"]);
}

#[test]
fn what_a_row_lets_power_take_is_no_anomaly() {
    let lost = history([kept(&[1], 0), kept(&[2], 1), read(0, &[(0, 3)])]);
    assert_eq!(codes(&lost), ["inconsistent-offsets", "unseen"]);
    assert_eq!(codes(&lost), ["inconsistent-offsets", "unseen"], "this row lets it take nothing");
    assert_eq!(lost.check(|key| key == KEY, |_| None, |_, _, _| false), []);
    // Within one answer order is kept all the same.
    let shuffled = history([poll(&[(1, 2), (0, 1)])]);
    assert_eq!(shuffled.check(|key| key == KEY, |_| None, |_, _, _| false).len(), 1);
}

#[test]
fn of_a_damaged_log_nothing_is_promised() {
    let mut damaged = history([kept(&[1], 0), read(0, &[])]);
    damaged.forget(KEY);
    assert_eq!(codes(&damaged), Vec::<&str>::new());
}

/// Odd values have one key, even ones another.
#[test]
fn of_a_compacted_log_only_the_last_record_of_a_key_is_missed() {
    let all = [(0, 1), (1, 2), (2, 4), (3, 3)];
    let first_of = |polls: &[&[usize]]| {
        let polls = polls.iter().map(|places| poll(&Vec::from_iter(places.iter().map(|place| all[*place]))));
        let found = history([kept(&[1, 2, 4, 3], 0)].into_iter().chain(polls).chain([read(0, &all)])).check(
            |_| false,
            |value| Some(value % 2),
            |_, _, _| false,
        );
        found.first().map(|anomaly| anomaly.code)
    };
    assert_eq!(first_of(&[&[0, 2, 3]]), None);
    assert_eq!(first_of(&[&[0], &[2, 3]]), None);
    assert_eq!(first_of(&[&[0, 1, 3]]), Some("int-poll-skip"));
    assert_eq!(first_of(&[&[0, 1], &[3]]), Some("poll-skip"));
}

#[test]
fn a_group_was_given_what_it_says_it_has_read() {
    let mut history = history([kept(&[1, 2, 4], 0), read(0, &[(0, 1), (1, 2), (2, 4), (3, 9)])]);
    [1, 4].into_iter().for_each(|value| history.push_given(Instant(0), KEY, value));
    let missed = [0..3, 0..1, 2..4].map(|read| history.passed_over(|_| Some(read.clone()), |_| None));
    assert_eq!(missed, [Some((KEY, 1)), None, None]);
    assert_eq!(history.passed_over(|_| Some(0..3), |value| Some(value % 2)), None, "it was written again");
    let (values, end) = (vec![(KEY, 2)], TransferEnd::Aborted);
    history.push_transfer(Transfer { visitor: 1, values, offset: None, end, commits_since: None });
    assert_eq!(history.passed_over(|_| Some(0..3), |_| None), None);
}
