//! That what is sent between a beginning and an end counts as a whole, or not at all.

use std::assert_matches;

use kafka_wire::{EndTxnRequest, FindCoordinatorRequest};

use super::{questions::*, stage::*};
use crate::{
    client::{
        ClientCall, ClientError, ClientOptions, Question, Reply,
        question::{Addition, GroupMember, PartitionOffset},
    },
    config::ProducerConfig,
    effect::Input,
    error::ErrorCode,
    record::Batch,
    wire::Api,
};

const COMMIT: Question = Question::EndTransaction { is_committed: true };
const ABORT: Question = Question::EndTransaction { is_committed: false };

fn mover(script: Script) -> Stage {
    Stage::with_configs(script, &[("linger.ms", "0"), ("transactional.id", "mover")])
}

/// A producer that may begin.
fn ready() -> Stage {
    let mut stage = mover(Script::default());
    assert_eq!(stage.answer_to(Question::InitTransactions), Ok(Reply::Transaction));
    stage
}

fn begun() -> Stage {
    let mut stage = ready();
    assert_eq!(stage.answer_to(Question::BeginTransaction), Ok(Reply::Transaction));
    stage
}

fn offsets() -> Question {
    offsets_of("g")
}

fn offsets_of(group: &str) -> Question {
    let (topic, metadata) = ("t".to_owned(), String::new());
    let offset = PartitionOffset { metadata, ..PartitionOffset::new(topic, 1, 5) };
    let member = GroupMember { group: group.to_owned(), ..GroupMember::default() };
    Question::SendOffsetsToTransaction { member, offsets: vec![offset] }
}

/// Of each EndTxn that was heard, whether it commits.
fn ends(stage: &Stage) -> Vec<bool> {
    stage.script.heard_of(Api::EndTxn).iter().map(|heard| heard.decode::<EndTxnRequest>().committed).collect()
}

fn invalid(result: Result<Reply, ClientError>) {
    assert_matches!(result, Err(ClientError::Invalid(_)));
}

#[test]
fn a_step_is_given_up_after_max_block_ms() {
    let mut stage = Stage::with_configs(Script::default(), &[("max.block.ms", "700"), ("transactional.id", "mover")]);
    stage.script.next(Api::InitProducerId, Reaction::Silence);
    let began = stage.now.monotonic;
    assert_eq!(stage.answer_to(Question::InitTransactions), Err(ClientError::TimedOut(None)));
    assert_eq!(stage.now.monotonic.since(began).as_millis(), 700);
}

#[test]
fn each_transaction_has_its_epoch() {
    let mut stage = begun();
    for is_committed in [true, false] {
        stage.answer_to(Question::Produce(records(&["a"]))).unwrap();
        stage.answer_to(Question::Produce(records(&["b"]))).unwrap();
        assert_eq!(stage.answer_to(Question::EndTransaction { is_committed }), Ok(Reply::Transaction));
        assert_eq!(stage.answer_to(Question::BeginTransaction), Ok(Reply::Transaction));
    }
    let of = |batch: &Batch| (batch.header().producer_epoch, batch.header().base_sequence);
    let kept = &stage.script.kept[&0].batches;
    assert!(kept.iter().all(|batch| batch.header().is_transactional() && batch.header().producer_id == MOVER));
    assert_eq!(kept.iter().map(of).collect::<Vec<_>>(), [(0, 0), (0, 1), (1, 0), (1, 1)]);
}

/// T5: the EndTxn that was lost may still come, and would end the next transaction of its epoch.
#[test]
fn before_kip_890_an_epoch_lasts_until_a_request_is_lost() {
    let options = ClientOptions { is_before_kip_890: true, ..ClientOptions::new(vec![address(1)]) };
    let producer = ProducerConfig::with(&[("transactional.id", "mover")], options.request_timeout).unwrap();
    let mut stage = Stage::with_options(Script::default(), ClientOptions { producer, ..options });
    stage.answer_to(Question::InitTransactions).unwrap();
    for is_lost in [false, true] {
        let addition = Question::AddToTransaction(Addition::Offsets("g".to_owned()));
        for question in [Question::BeginTransaction, addition, offsets(), Question::Produce(records(&["a"]))] {
            stage.answer_to(question).unwrap();
        }
        if is_lost {
            stage.script.next(Api::EndTxn, Reaction::Close);
        }
        let end = stage.ask(COMMIT);
        assert_eq!(stage.until_answered(end), Ok(Reply::Transaction));
    }
    invalid(stage.answer_to(Question::BeginTransaction));
    let of = |batch: &Batch| (batch.header().producer_epoch, batch.header().base_sequence);
    assert_eq!(stage.script.kept[&0].batches.iter().map(of).collect::<Vec<_>>(), [(0, 0), (0, 1)]);
    let versions = [Api::Produce, Api::TxnOffsetCommit, Api::EndTxn].map(|api| stage.script.heard_of(api)[0].version);
    assert_eq!(versions, [10, 3, 3]);
}

#[test]
fn nothing_is_sent_outside_of_a_transaction() {
    let mut stage = mover(Script::default());
    invalid(stage.answer_to(Question::BeginTransaction));
    invalid(stage.answer_to(COMMIT));
    let mut stage = ready();
    assert_matches!(first(stage.answer_to(Question::Produce(records(&["a"])))), Err(ClientError::Invalid(_)));
    invalid(stage.answer_to(offsets()));
    invalid(stage.answer_to(ABORT));
    assert_eq!(stage.script.heard_of(Api::Produce).len(), 0);
    invalid(Stage::new(Script::default()).answer_to(Question::InitTransactions));
}

#[test]
fn an_end_waits_for_what_was_sent_before_it() {
    let mut stage = begun();
    stage.script.next(Api::Produce, Reaction::Close);
    let sent = stage.ask(Question::Produce(records(&["a"])));
    let end = stage.ask(COMMIT);
    assert_eq!((stage.result(end), stage.script.heard_of(Api::EndTxn).len()), (None, 0));
    assert!(first(stage.until_answered(sent)).is_ok());
    assert_eq!(stage.until_answered(end), Ok(Reply::Transaction));
}

#[test]
fn nobody_is_asked_to_end_what_is_empty() {
    let mut stage = begun();
    assert_eq!(stage.answer_to(COMMIT), Ok(Reply::Transaction));
    assert_eq!(stage.script.heard_of(Api::EndTxn).len(), 0);
    stage.answer_to(Question::BeginTransaction).unwrap();
    assert_eq!(stage.answer_to(offsets()), Ok(Reply::Transaction));
    assert_eq!(stage.answer_to(COMMIT), Ok(Reply::Transaction));
    assert_eq!(stage.script.heard_of(Api::EndTxn).len(), 1, "offsets count too");
}

#[test]
fn what_is_not_whole_can_only_be_aborted() {
    let mut stage = begun();
    stage.script.next(Api::Produce, Reaction::Error(ErrorCode::InvalidRecord));
    assert_eq!(first(stage.answer_to(Question::Produce(records(&["a"])))), Err(ErrorCode::InvalidRecord.into()));
    assert!(stage.answer_to(COMMIT).is_err());
    assert_eq!(stage.answer_to(ABORT), Ok(Reply::Transaction));
    assert_eq!(stage.answer_to(Question::BeginTransaction), Ok(Reply::Transaction));
}

#[test]
fn a_commit_that_waits_for_what_is_refused_is_not_asked_for() {
    let mut stage = begun();
    stage.script.next(Api::Produce, Reaction::Close);
    stage.script.next(Api::Produce, Reaction::Error(ErrorCode::InvalidRecord));
    let (sent, end) = (stage.ask(Question::Produce(records(&["a"]))), stage.ask(COMMIT));
    assert_eq!(first(stage.until_answered(sent)), Err(ErrorCode::InvalidRecord.into()));
    assert_eq!(stage.until_answered(end), Err(ErrorCode::InvalidRecord.into()));
    assert_eq!(stage.script.heard_of(Api::EndTxn).len(), 0);
    assert_eq!(stage.answer_to(ABORT), Ok(Reply::Transaction));
}

#[test]
fn offsets_of_which_nobody_knows_are_not_committed() {
    let mut stage = begun();
    stage.script.next(Api::TxnOffsetCommit, Reaction::Silence);
    let sent = stage.ask(offsets());
    stage.input(Input::Call(ClientCall::Cancel { call: sent }));
    assert_eq!(stage.answer_to(COMMIT), Err(ClientError::Cancelled));
    assert_eq!(stage.answer_to(ABORT), Ok(Reply::Transaction));
    assert_eq!(ends(&stage), [false], "or the next transaction would commit them");
}

#[test]
fn an_abort_does_not_let_the_commit_go_that_waited_before_it() {
    let mut stage = begun();
    stage.script.next(Api::Produce, Reaction::Close);
    stage.ask(Question::Produce(records(&["a"])));
    let dropped = stage.ask(Question::Produce(records(&["b"])));
    let commit = stage.ask(COMMIT);
    stage.input(Input::Call(ClientCall::Cancel { call: dropped }));
    assert_eq!(stage.answer_to(ABORT), Ok(Reply::Transaction));
    invalid(stage.until_answered(commit));
    assert_eq!(ends(&stage), [false]);
}

#[test]
fn a_record_that_never_got_into_a_batch_is_missed_too() {
    let mut stage = begun();
    stage.answer_to(Question::Produce(records(&["a"]))).unwrap();
    let refused = first(stage.answer_to(Question::Produce(records(&[&"b".repeat(2 << 20)])))).unwrap_err();
    assert_eq!(stage.answer_to(COMMIT), Err(refused));
    assert_eq!(stage.answer_to(ABORT), Ok(Reply::Transaction));
    assert_eq!(ends(&stage), [false]);
}

#[test]
fn a_commit_does_not_go_without_the_offsets_that_it_waited_for() {
    let mut stage = begun();
    stage.script.next(Api::TxnOffsetCommit, Reaction::Error(ErrorCode::CoordinatorLoadInProgress));
    stage.script.next(Api::TxnOffsetCommit, Reaction::Error(ErrorCode::IllegalGeneration));
    stage.ask(offsets());
    assert_eq!(stage.answer_to(COMMIT), Err(ErrorCode::IllegalGeneration.into()));
    assert_eq!(ends(&stage), [false; 0]);
}

#[test]
fn records_for_which_there_was_no_room_are_missed_too() {
    let configs = [("linger.ms", "0"), ("transactional.id", "mover")];
    let options = ClientOptions { calls_max: 1, ..ClientOptions::new(vec![address(1)]) };
    let producer = ProducerConfig::with(&configs, options.request_timeout).unwrap();
    let mut stage = Stage::with_options(Script::default(), ClientOptions { producer, ..options });
    stage.answer_to(Question::InitTransactions).unwrap();
    stage.answer_to(Question::BeginTransaction).unwrap();
    stage.script.next(Api::Produce, Reaction::Close);
    let sent = stage.ask(Question::Produce(records(&["a"])));
    assert_eq!(stage.answer_to(Question::Produce(records(&["b"]))), Err(ClientError::Full));
    stage.until_answered(sent).unwrap();
    assert_eq!(stage.answer_to(COMMIT), Err(ErrorCode::TransactionAbortable.into()));
}

#[test]
fn a_coordinator_that_is_gone_is_looked_for_again() {
    let mut stage = begun();
    stage.answer_to(Question::Produce(records(&["a"]))).unwrap();
    stage.script.next(Api::EndTxn, Reaction::Close);
    assert_eq!(stage.answer_to(COMMIT), Ok(Reply::Transaction));
    assert_eq!(stage.script.heard_of(Api::FindCoordinator).len(), 2);
    stage.answer_to(Question::BeginTransaction).unwrap();
    stage.down.push(address(1));
    for connection in std::mem::take(&mut stage.open) {
        stage.input(Input::Closed { connection });
    }
    let sent = stage.ask(offsets());
    stage.down.clear();
    assert_eq!(stage.until_answered(sent), Ok(Reply::Transaction));
    stage.answer_to(Question::Produce(records(&["b"]))).unwrap();
    assert_eq!(stage.answer_to(COMMIT), Ok(Reply::Transaction));
    assert_eq!(stage.script.heard_of(Api::FindCoordinator).len(), 4);
}

#[test]
fn the_coordinator_of_a_group_is_found_once_and_again_when_it_has_moved() {
    let mut stage = begun();
    stage.script.next(Api::TxnOffsetCommit, Reaction::Error(ErrorCode::NotCoordinator));
    for question in [offsets(), offsets(), offsets_of("h"), COMMIT] {
        assert_eq!(stage.answer_to(question), Ok(Reply::Transaction));
    }
    let sought = stage.script.heard_of(Api::FindCoordinator).into_iter().map(|heard| {
        let request: FindCoordinatorRequest = heard.decode();
        format!("{} {}", request.key_type, &*request.coordinator_keys[0])
    });
    assert_eq!(Vec::from_iter(sought), ["1 mover", "0 g", "0 g", "0 h"]);
}

#[test]
fn a_fenced_producer_says_so_until_it_has_the_id_again() {
    let mut stage = begun();
    stage.answer_to(Question::Produce(records(&["a"]))).unwrap();
    stage.script.next(Api::EndTxn, Reaction::Error(ErrorCode::ProducerFenced));
    let fenced = Err(ClientError::from(ErrorCode::ProducerFenced));
    assert_eq!(stage.answer_to(COMMIT), fenced);
    assert_eq!(stage.answer_to(Question::BeginTransaction), fenced);
    assert_eq!(stage.answer_to(ABORT), fenced);
    assert_eq!(stage.answer_to(Question::InitTransactions), Ok(Reply::Transaction));
    assert_eq!(stage.answer_to(Question::BeginTransaction), Ok(Reply::Transaction));
}

#[test]
fn a_coordinator_that_moved_is_found_again() {
    let mut stage = begun();
    stage.answer_to(Question::Produce(records(&["a"]))).unwrap();
    stage.script.next(Api::EndTxn, Reaction::Error(ErrorCode::NotCoordinator));
    stage.script.next(Api::EndTxn, Reaction::Error(ErrorCode::ConcurrentTransactions));
    assert_eq!(stage.answer_to(COMMIT), Ok(Reply::Transaction));
    assert_eq!((stage.script.heard_of(Api::FindCoordinator).len(), stage.script.heard_of(Api::EndTxn).len()), (2, 3));
}

/// Its answer would end that transaction for the client alone, whose next commit would then take these records along.
#[test]
fn no_transaction_begins_while_the_id_is_taken_anew() {
    let mut stage = ready();
    stage.script.next(Api::InitProducerId, Reaction::Silence);
    let call = stage.ask(Question::InitTransactions);
    invalid(stage.answer_to(Question::BeginTransaction));
    stage.input(Input::Call(ClientCall::Cancel { call }));
    invalid(stage.answer_to(Question::BeginTransaction));
}

#[test]
fn a_commit_that_is_called_twice_is_asked_for_once() {
    let mut stage = begun();
    stage.script.next(Api::Produce, Reaction::Close);
    stage.ask(Question::Produce(records(&["a"])));
    for call in [stage.ask(COMMIT), stage.ask(COMMIT)] {
        assert_eq!(stage.until_answered(call), Ok(Reply::Transaction));
    }
    assert_eq!(ends(&stage), [true]);
}

#[test]
fn offsets_that_are_refused_leave_the_transaction_as_the_refusal_says() {
    // Whether they may be sent again, and whether it may be aborted.
    for (error, expected) in [
        (ErrorCode::IllegalGeneration, [false, true]),
        (ErrorCode::TransactionAbortable, [false, true]),
        (ErrorCode::ProducerFenced, [false, false]),
    ] {
        let mut stage = begun();
        stage.script.next(Api::TxnOffsetCommit, Reaction::Error(error));
        assert_eq!(stage.answer_to(offsets()), Err(error.into()));
        assert_eq!([offsets(), ABORT].map(|question| stage.answer_to(question).is_ok()), expected, "{error}");
    }
}
