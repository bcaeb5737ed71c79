//! Lives that once ended badly.

use super::{
    Step::{self, *},
    live,
};

/// With many draws of what an end leaves.
fn live_often(parts: &[&[Step]]) {
    (0..12).for_each(|seed| live(&parts.concat(), 100 * seed));
}

/// Four segments that will become one, known to be durable. An aborted transaction is in the first.
const SETTLED: &[Step] = &[WriteInTransaction(0), Abort(0), Write(12), Settle, Checkpoint, Settle, Checkpoint, Settle];

/// T2: what was left of a deleted segment had the start go back to a snapshot before it.
#[test]
fn a_transaction_that_ended_in_a_half_deleted_segment_is_not_open_again() {
    live_often(&[&[WriteInTransaction(0), Write(3), Commit(0), Write(2), Checkpoint, Write(4), Settle, Delete(90)]]);
}

/// T1.
#[test]
fn a_snapshot_from_before_the_log_does_not_stand_in_for_a_lost_one() {
    let written = [Write(3), WriteIdempotently, Write(6), Store(2), WriteIdempotently];
    live_often(&[&written, &[FailAfter(1), Rest, Settle, Retain]]);
}

/// S5: the next start took batches of an earlier epoch for damage.
#[test]
fn epochs_that_were_cut_off_do_not_come_back_by_a_failed_commit() {
    for commits in 0..3 {
        live_often(&[&[Write(1), NextEpoch, Write(3), Settle, FailAfter(commits), Cut(30)]]);
    }
}

#[test]
fn what_lies_before_the_start_may_be_of_a_later_epoch() {
    live_often(&[&[NextEpoch, Write(8), Settle, Delete(50), Cut(0), Write(2), Settle, Delete(50)]]);
}

/// R10: DeleteRecords is answered by it.
#[test]
fn a_start_that_was_on_its_way_is_not_durable_of_a_log_that_begins_earlier() {
    live_often(&[&[Write(5), Settle, Delete(20), BeginAnew(0), Settle]]);
}

/// S1.
#[test]
fn the_start_may_be_raised_into_segments_that_are_becoming_one() {
    for commits in 2..10 {
        live_often(&[SETTLED, &[Compact, Store(commits), Delete(50)]]);
    }
}

/// T2: a time index outlasted the transaction index.
#[test]
fn a_compaction_that_fails_forgets_no_abort() {
    for commits in 0..10 {
        live_often(&[SETTLED, &[Compact, FailAfter(commits)]]);
    }
}

/// What was left of it kept the broker from starting, or stayed for ever.
#[test]
fn a_replica_may_move_away_at_any_step_of_a_compaction() {
    for commits in 2..12 {
        live_often(&[SETTLED, &[Compact, Store(commits), Move]]);
        live_often(&[SETTLED, &[Compact, FailAfter(commits), Settle, Move]]);
    }
}

/// T2: the marker was deleted before it was committed, and then taken back.
#[test]
fn no_transaction_is_open_in_a_log_of_which_nothing_could_be_kept() {
    live_often(&[&[WriteInTransaction(0), Settle, FailAfter(0), Commit(0), DeleteAll]]);
}

/// T2: a start read on from a snapshot in which the transaction was open.
#[test]
fn no_snapshot_outlasts_a_marker_behind_it() {
    let written = [Write(2), WriteInTransaction(0), Commit(0), Write(6), Settle, Delete(30)];
    live_often(&[&written, &[Compact, Settle, Write(3), Settle, Compact]]);
}

/// The check's own: it took the log for what that was before a cut, where another producer's transaction began at the same offset.
#[test]
fn an_open_transaction_is_told_from_one_that_was_cut_off() {
    let cut = [WriteIdempotently, NextEpoch, NextEpoch, NextEpoch, NextEpoch, WriteInTransaction(1), Store(2), Cut(0)];
    let failed = [FailAfter(0), Store(1), Rest, FailAfter(5), Store(1), Write(1), NextEpoch];
    let written = [WriteInTransaction(0), Store(3), WriteInTransaction(0), Write(1), Settle, Delete(40)];
    let ended = [DeleteAll, Store(2), LosePower, Commit(1)];
    live(&[&cut[..], &failed, &written, &[Write(1); 5], &ended].concat(), 2_225_171_363_908_823_009);
}
