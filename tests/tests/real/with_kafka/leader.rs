//! Our leader of a partition beside Apache Kafka's, under a drawn clock: followers lag, fall silent, are fenced and come back, and
//! replicas move. Both must propose the same in-sync replicas at the same moments, and have the same watermarks.

mod history;
mod others;

use ottla_core::rng::Rng;
use ottla_tests::effort::Effort;

use self::{
    history::History,
    others::{Controller, Follower},
};
use super::script::{Script, expect_the_same};

/// Beyond the first ones: those that failed.
const RARE: [u64; 7] = [221, 922, 1269, 1725, 2146, 2506, 3558];
const DRAWS: usize = 200;

fn drawn(seed: u64) -> Script {
    let rng = &mut Rng::new(seed);
    let history = &mut History::new(rng.one_of(&[1, 2, 3]));
    let (mut controller, mut followers) = (Controller::new(), [2, 3, 4].map(Follower::new));
    controller.publish(history);
    let rarity = rng.one_of(&[1, 4]);
    for _ in 0..DRAWS {
        let follower = &mut followers[rng.below(3) as usize];
        match rng.below(100) {
            0 => controller.elect_again(history),
            1 => controller.reassign(history, follower.at.replica),
            2..5 => controller.turn_over(&mut follower.at, rng),
            5..10 => follower.is_silent = rng.one_in(3),
            10 => history.delete(),
            11..18 => controller.publish(history),
            18..35 => controller.step(history),
            35..50 => history.pass_a_second(),
            50..60 if rng.one_in(rarity) => history.append(),
            _ => follower.fetch(history, rng),
        }
        // Differs (`read.rs`): earlier epochs of a log whose records are all deleted.
        let log = history.partition().log();
        let back = rng.below(if log.log_start_offset() == log.log_end_offset() { 2 } else { 6 }) as i32;
        history.look((controller.placement.leader_epoch + 1 - back).max(-1));
    }
    std::mem::take(&mut history.lines)
}

#[test]
fn our_leader_keeps_in_sync_whom_that_of_apache_kafka_does() {
    let seeds = (0..if Effort::asked() == Effort::Full { 4_000 } else { 150 }).chain(RARE);
    let told = expect_the_same("leader/Lead.java", seeds, drawn);
    for answer in ["agree", "INELIGIBLE_REPLICA", "INVALID_UPDATE_VERSION"] {
        assert!(told.contains(answer), "no proposal met with {answer}");
    }
}
