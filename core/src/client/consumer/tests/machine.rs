//! Each call is answered in its time, though no broker ever says a word.

use super::{
    super::{machine::*, *},
    stage::*,
};
use crate::{
    client::{ClientOptions, question::OffsetAt},
    effect::{Address, Input},
    machine::Machine,
    time::Timestamp,
};

const GROUP: &[(&str, &str)] = &[("group.id", "g")];
const CLOSE: Asked = Asked::Close { within: Duration::from_secs(30) };

/// Asks all at once. Gives for each after how many microseconds it was answered, and its error.
fn answers(configs: &[(&str, &str)], all: &[Asked]) -> Vec<(u64, Option<ClientError>)> {
    let nobody = Address { host: "nobody".to_owned(), port: 1 };
    let client = ClientOptions { api_timeout: Duration::from_secs(99), ..ClientOptions::new(vec![nobody]) };
    let mut machine = ConsumerMachine::new(client, options(configs));
    let mut calls = (0..).zip(all.to_vec()).map(|(call, what)| ConsumerCall::Ask { call: CallId(call), what });
    let mut answers = SortedMap::new();
    while answers.len() < all.len() {
        let tick = || (machine.next_deadline().expect("who waits has a deadline"), Input::Tick);
        let (at, input) = calls.next().map_or_else(tick, |call| (Instant(0), Input::Call(call)));
        let mut effects = Vec::new();
        machine.handle(Now { monotonic: at, wall: Timestamp(0) }, input, &mut effects);
        let told = effects.into_iter().filter_map(|effect| effect.without_answer::<()>().err());
        answers.extend(told.map(|answer| (answer.call, (at.0, answer.result.err()))));
    }
    answers.values().cloned().collect()
}

#[test]
fn a_time_out_is_told_in_the_turn_in_which_it_comes() {
    let told = answers(&[], &[Asked::Offsets(vec![(of(0), OffsetAt::Latest)])]);
    assert_eq!(told, [(60_000_000, Some(ClientError::TimedOut(None)))]);
}

#[test]
fn a_member_that_nobody_knows_closes_at_once() {
    let subscribe = Asked::Subscribe(Subscription::Topics(vec!["t".into()]));
    assert_eq!(answers(GROUP, &[subscribe, Asked::Poll { within: Duration::ZERO }, CLOSE])[2], (0, None));
}

#[test]
fn what_waits_when_it_closes_is_told_so_and_what_comes_after() {
    for asked in [Asked::Committed(vec![of(0)]), Asked::Poll { within: Duration::from_secs(9) }] {
        let closed = (0, Some(ClientError::Closed));
        assert_eq!(answers(GROUP, &[asked.clone(), CLOSE, asked]), [closed.clone(), (0, None), closed]);
    }
}

#[test]
fn without_a_group_nobody_is_asked_what_was_committed() {
    assert_eq!(answers(&[], &[Asked::Committed(vec![of(0)])]), [(0, Some(ErrorCode::InvalidGroupId.into()))]);
}
