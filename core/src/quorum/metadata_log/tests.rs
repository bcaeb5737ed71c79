mod net;
mod storage;

use std::{assert_matches, time::Duration};

use self::net::{Net, Trouble, add, key, update};
use crate::{
    error::ErrorCode,
    quorum::{Role, VoterChange},
    trace::Event,
};

const SECOND: Duration = Duration::from_secs(1);
/// Of a snapshot, in bytes.
const LARGE: usize = 3 * super::READ_BYTES as usize;

#[test]
fn members_over_disks_commit_what_they_append() {
    for voters in [1, 3] {
        let mut net = Net::new(1, voters, Trouble::default());
        net.run_for(10 * SECOND);
        net.expect_converged("nothing goes wrong");
        assert!(net.committed() > 100, "{} records", net.committed());
        assert_eq!(net.highest_epoch(), 1);
    }
}

/// A start goes on from what is durable: the same records, a higher epoch.
#[test]
fn a_member_that_starts_again_has_what_was_committed() {
    let mut net = Net::new(2, 1, Trouble::default());
    net.run_for(5 * SECOND);
    let before = net.committed();
    net.lose_power(0);
    net.run_for(10 * SECOND);
    net.expect_converged("after a loss of power");
    assert!(net.committed() > before && net.highest_epoch() > 1);
}

/// Q8: who was away gets the snapshot that stands for what the leader keeps no more, then the records behind it.
#[test]
fn who_is_below_the_leaders_log_start_gets_its_snapshot() {
    catch_up_by_a_snapshot(60_000);
}

/// No world has one so large. Its batches lie across the ends of pieces.
#[test]
fn a_large_snapshot_is_fetched_and_read_piece_by_piece() {
    catch_up_by_a_snapshot(LARGE);
}

/// L11. As long as it counts as being written, the member takes no snapshot of its own.
#[test]
fn half_a_snapshot_goes_where_the_next_leader_has_the_records() {
    let (mut net, leader, away) = behind_a_snapshot(LARGE);
    let has_begun = (0..4_000).any(|_| {
        net.run_for(SECOND / 1_000);
        net.has_file(away, ".part")
    });
    net.cut_off(leader);
    net.run_for(20 * SECOND);
    assert!(has_begun && net.snapshots_loaded() == 0 && net.told_end(away) > net.log_start(leader));
    assert!(net.take_snapshot(away));
    net.run_for(SECOND);
    assert!(!net.has_file(away, ".part"));
}

/// With the leader, and who is back just now.
fn behind_a_snapshot(size: usize) -> (Net, usize, usize) {
    let mut net = Net::new(3, 3, Trouble::default());
    net.run_for(4 * SECOND);
    let leader = net.leader().expect("one leads");
    let away = (leader + 1) % 3;
    net.cut_off(away);
    net.run_for(4 * SECOND);
    assert!(net.take_snapshot_of(leader, size));
    net.run_for(2 * SECOND);
    let start = net.log_start(leader);
    assert!(start > net.told_end(away), "the log begins at {start}");
    net.heal();
    (net, leader, away)
}

fn catch_up_by_a_snapshot(size: usize) {
    let (mut net, leader, away) = behind_a_snapshot(size);
    let start = net.log_start(leader);
    net.run_for(4 * SECOND);
    net.expect_converged("after the snapshot");
    assert!(net.log_start(away) >= start && net.snapshots_loaded() >= 1);
    // It goes on from there after a loss of power too.
    net.lose_power(away);
    net.run_for(8 * SECOND);
    net.expect_converged("after a loss of power behind the snapshot");
}

/// No leader reminds an observer of itself, so each piece outlasts its fetch time-out.
#[test]
fn an_observer_whose_disk_is_slow_gets_past_a_snapshot() {
    for size in [60_000, 2_500_000] {
        let (mut net, observer) = (Net::with_observers(3, (3, 1), false, Trouble::default()), 3);
        net.cut_off(observer);
        net.run_for(6 * SECOND);
        assert!(net.take_snapshot_of(net.leader().expect("one leads"), size));
        net.run_for(SECOND);
        net.slow_storage(observer, 3 * SECOND);
        net.heal();
        net.run_for(60 * SECOND);
        assert_eq!((net.snapshots_loaded(), net.noted.first()), (1, None), "{size} bytes");
    }
}

/// A MiB would take five times the request time-out.
#[test]
fn a_member_behind_a_slow_link_catches_up() {
    let (mut net, _, away) = behind_a_snapshot(LARGE);
    net.slow_link(away, 100_000);
    net.run_for(60 * SECOND);
    net.expect_converged("in smaller pieces");
}

/// What a leader sends is looked at before it takes the place of a log: of a damaged snapshot nothing is applied, and the next
/// one is taken.
#[test]
fn a_damaged_snapshot_of_the_leaders_is_not_taken() {
    let mut net = Net::new(8, 3, Trouble::default());
    net.run_for(4 * SECOND);
    let leader = net.leader().expect("one leads");
    let away = (leader + 1) % 3;
    net.cut_off(away);
    net.run_for(2 * SECOND);
    assert!(net.take_snapshot(leader));
    net.run_for(SECOND);
    net.damage(leader, ".checkpoint", |bytes| bytes[100] ^= 1);
    let before = net.told_end(away);
    net.heal();
    net.run_for(3 * SECOND);
    assert_eq!((net.told_end(away), net.snapshots_loaded()), (before, 0));
    assert_matches!(net.noted[..], [Event::SnapshotRefused { .. }, ..]);
    assert!(net.noted.len() < 10, "it rests in between: {} times", net.noted.len());
    assert!(net.take_snapshot(leader));
    net.run_for(5 * SECOND);
    net.expect_converged("after a sound snapshot");
}

/// A metadata log that is shorter than it was, or ends in the middle of a batch, is what it still holds: the rest is fetched.
#[test]
fn what_is_cut_off_a_metadata_log_is_fetched_again() {
    let mut net = Net::new(10, 3, Trouble::default());
    net.run_for(4 * SECOND);
    let member = (net.leader().expect("one leads") + 1) % 3;
    net.lose_power(member);
    net.damage(member, ".log", |bytes| bytes.truncate(bytes.len() / 2));
    net.run_for(10 * SECOND);
    net.expect_converged("after the log was cut off");
}

/// With who led, is cut off, and has records that nobody else has.
fn with_a_tail() -> (Net, usize) {
    let mut net = Net::new(4, 3, Trouble::default());
    net.run_for(4 * SECOND);
    let leader = net.leader().expect("one leads");
    net.cut_off(leader);
    net.run_for(10 * SECOND);
    let tail = net.log_end(leader) - net.told_end(leader);
    assert!(tail > 5, "{tail} records that are not committed");
    (net, leader)
}

/// A leader that was cut off keeps what nobody else has; when it is back it cuts that off, though it was restarted and has
/// nothing of its log in memory.
#[test]
fn a_tail_that_nobody_else_has_is_cut_off() {
    for restarts in [false, true] {
        let (mut net, leader) = with_a_tail();
        if restarts {
            net.lose_power(leader);
        }
        net.heal();
        net.run_for(10 * SECOND);
        net.expect_converged("the tail is gone");
        assert!(net.cuts() > 0);
    }
}

#[test]
fn loads_that_fail_for_a_while_end_no_member_that_reads_its_log_or_cuts_it() {
    for is_cutting in [false, true] {
        let (mut net, member) = with_a_tail();
        net.lose_power(member);
        if is_cutting {
            net.run_for(5 * SECOND);
        }
        net.fail_loads(member, 9);
        net.heal();
        net.run_for(20 * SECOND);
        net.expect_converged("storage gives it again");
        assert!(net.cuts() > 0 && !net.has_failing_loads(member));
    }
}

/// S3, Q2: after a commit that failed a leader leads no more in that epoch, and is a member again when the dir is.
#[test]
fn a_leader_whose_commit_fails_leads_no_more_in_its_epoch() {
    let mut net = Net::new(5, 3, Trouble::default());
    net.run_for(4 * SECOND);
    let leader = net.leader().expect("one leads");
    net.fail_next_commit(leader);
    net.run_for(SECOND / 2);
    assert!(net.quorum(leader).is_none_or(|quorum| !matches!(quorum.role(), Role::Leader(_))));
    net.run_for(20 * SECOND);
    net.expect_converged("the dir is back");
    assert!(net.quorum(leader).is_some() && net.highest_epoch() > 1);
}

/// Q1 to Q10 as far as members show them, over disks that lose power and fail, links that are cut, snapshots all the time.
#[test]
fn nothing_committed_is_lost_or_changed_by_trouble() {
    let (mut elections, mut snapshots, mut cuts) = (0, 0, 0);
    for seed in 0..40 {
        let mut net = Net::new(seed, [3, 3, 1, 5][seed as usize % 4], Trouble::draw(seed));
        net.run_for(20 * SECOND);
        net.heal();
        net.run_for(25 * SECOND);
        net.expect_converged(&format!("seed {seed}"));
        elections += net.highest_epoch();
        (snapshots, cuts) = (snapshots + net.snapshots_loaded(), cuts + net.cuts());
    }
    assert!(elections > 80 && snapshots > 5 && cuts > 5, "{elections} epochs, {snapshots} snapshots, {cuts} cuts");
}

/// KIP-853, Q11: an observer that has caught up becomes a voter, a voter goes, a leader that removes itself hands over; all
/// of it is in the log and in snapshots, so that whoever starts again knows it.
#[test]
fn voters_come_and_go_one_at_a_time() {
    let mut net = Net::with_observers(6, (3, 1), true, Trouble::default());
    net.run_for(5 * SECOND);
    let ids = |net: &Net| net.described().voters.iter().map(|voter| voter.key.id.0).collect::<Vec<_>>();
    assert_eq!((ids(&net), net.described().observers.len()), (vec![1, 2, 3], 1));
    net.change_voters(add(3));
    net.change_voters(VoterChange::Remove(key(0)));
    assert_eq!(net.changed, [Err(ErrorCode::RequestTimedOut)], "Q11: the one before is not committed");
    net.run_for(SECOND);
    assert_eq!((net.changed.pop(), ids(&net)), (Some(Ok(())), vec![1, 2, 3, 4]));
    net.change_voters(add(3));
    assert_eq!(net.changed.pop(), Some(Err(ErrorCode::DuplicateVoter)));
    net.change_voters(VoterChange::Remove(key(7)));
    assert_eq!(net.changed.pop(), Some(Err(ErrorCode::VoterNotFound)));
    net.change_voters(update(net.highest_epoch(), 3));
    net.run_for(SECOND);
    assert_eq!(net.changed.pop(), Some(Ok(())));
    let leader = net.leader().expect("one leads");
    net.change_voters(VoterChange::Remove(key(leader)));
    net.run_for(5 * SECOND);
    assert_eq!(net.changed.pop(), Some(Ok(())));
    assert_ne!(net.leader(), Some(leader));
    assert!(!ids(&net).contains(&(leader as i32 + 1)) && ids(&net).len() == 3);
    // Whoever leads next took it from the log; whoever was away takes it from a snapshot.
    let leader = net.leader().expect("one leads");
    assert!(net.take_snapshot(leader));
    net.run_for(SECOND);
    let before = ids(&net);
    (0..4).for_each(|member| net.lose_power(member));
    net.run_for(20 * SECOND);
    assert_eq!(ids(&net), before);
    net.expect_converged("after all lost power");
}

/// Q11, L6: voters come and go in the midst of trouble. Whoever was one, or is one that nobody else knows of yet, is not left
/// behind in an epoch of its own.
#[test]
fn nobody_is_left_behind_by_changes_of_the_voters() {
    let mut changes = 0;
    for seed in 0..60 {
        let mut net = Net::with_observers(seed, (3, 2), true, Trouble::draw_with_changes(seed));
        net.run_for(20 * SECOND);
        net.heal();
        net.run_for(25 * SECOND);
        net.expect_converged(&format!("seed {seed}"));
        changes += net.changed.iter().filter(|changed| changed.is_ok()).count();
    }
    assert!(changes > 60, "{changes} changes");
}

/// What DescribeQuorum tells: who is how far, and since when.
#[test]
fn a_leader_tells_how_far_everybody_is() {
    let mut net = Net::with_observers(7, (3, 1), false, Trouble::default());
    net.run_for(5 * SECOND);
    let away = (net.leader().expect("one leads") + 1) % 3;
    net.cut_off(away);
    let before = net.described();
    net.run_for(2 * SECOND);
    let after = net.described();
    let of =
        |told: &crate::quorum::Described| told.voters.iter().find(|voter| voter.key == key(away)).copied().unwrap();
    assert_eq!(of(&before).log_end, of(&after).log_end);
    assert!(of(&after).fetched_at <= of(&before).fetched_at.map(|at| at + SECOND));
    assert!(after.high_watermark > before.high_watermark && after.observers[0].key == key(3));
    let ends: Vec<_> = after.voters.iter().filter(|voter| voter.key != key(away)).collect();
    assert!(ends.iter().all(|voter| voter.caught_up_at > of(&after).caught_up_at), "{ends:?}");
    net.change_voters(add(3));
    assert_eq!(net.changed.pop(), Some(Err(ErrorCode::UnsupportedVersion)), "the log does not name its voters");
}
