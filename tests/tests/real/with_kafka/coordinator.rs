//! Our group coordinator beside Apache Kafka's, both under a clock that is drawn with all else: sessions end, rebalances time out,
//! offsets expire, coordinators take over, and a group of up to four changes its kind.

mod history;
mod member;
mod seen;
mod side;

use std::collections::BTreeSet;

use ottla_core::rng::Rng;
use ottla_tests::effort::Effort;

use self::{
    history::History,
    member::{Member, Protocol},
    side::{Kafka, Side},
};
use super::clocked::Clocked;

/// What a member may speak when it starts: in a third of the histories each.
const PROTOCOLS: [&[Protocol]; 3] =
    [&[Protocol::Classic], &[Protocol::Consumer], &[Protocol::Classic, Protocol::Classic, Protocol::Consumer]];
const STATES: [&str; 8] = [
    "classic Empty",
    "classic PreparingRebalance",
    "classic CompletingRebalance",
    "classic Stable",
    "consumer Empty",
    "consumer Assigning",
    "consumer Reconciling",
    "consumer Stable",
];
/// Beyond the first ones: those that failed.
const RARE: [u64; 3] = [446, 877, 1716];
const DRAWS: usize = 150;
/// Requests come at multiples of so many milliseconds, and each kind of time-out ends somewhere else in between: what is due at once
/// has no order in Kafka.
const GRID: u64 = 500;

fn drawn(side: &mut dyn Side, seed: u64) -> Vec<String> {
    let protocols = PROTOCOLS[seed as usize % PROTOCOLS.len()];
    let mut rng = Rng::new(seed);
    side.begin(&[
        ("group.initial.rebalance.delay.ms", rng.one_of(&[0, 3_130]).to_string()),
        ("group.consumer.session.timeout.ms", 45_250.to_string()),
        ("offsets.retention.minutes", 1.to_string()),
        ("offsets.retention.check.interval.ms", 17_000.to_string()),
    ]);
    let (pace, count) = (rng.one_of(&[500, 1_500, 5_000]), rng.one_of(&[2, 3, 4]));
    let history = &mut History::new(side, rng);
    let mut members: Vec<_> = (0..count).map(|seat| Member::new(history, seat, protocols)).collect();
    let look = |history: &mut History<'_>, members: &mut [Member]| {
        members.iter_mut().for_each(|member| _ = member.take_answer(history));
        history.look();
    };
    for _ in 0..DRAWS {
        let longest = if history.rng.one_in(40) { 80_000 } else { pace };
        let span = GRID * (1 + history.rng.below(longest / GRID));
        history.wait(span);
        look(history, &mut members);
        match history.rng.below(60) {
            0 if history.seen.may_change_coordinator() => {
                history.side.restart();
                history.hear("another coordinator", ());
                members.iter_mut().for_each(Member::on_connection_lost);
            }
            1 => history.change_topic(),
            _ => members[history.rng.below(count as u64) as usize].step(history, protocols),
        }
        look(history, &mut members);
    }
    history.hear("the end", ());
    std::mem::take(&mut history.lines)
}

/// What the group became while it had members.
fn changes_of_kind(lines: &[String]) -> Vec<String> {
    let groups = lines.iter().filter_map(|line| line.split_once(" group: ")?.1.split_once(' '));
    let kinds = groups.map(|(kind, rest)| (kind != "none," && !rest.starts_with("Empty")).then_some(kind));
    let changes = kinds.clone().zip(kinds.skip(1)).filter_map(|(before, after)| before.zip(after));
    changes.filter(|(before, after)| before != after).map(|(_, after)| after.to_owned()).collect()
}

#[test]
fn our_group_coordinator_answers_as_that_of_apache_kafka() {
    let count = if Effort::asked() == Effort::Full { 3_000 } else { 90 };
    let (mut kafka, mut ours) = (Kafka::start(), Clocked::start(&[]));
    let (mut unseen, mut lines, mut differences) = (STATES.to_vec(), 0, Vec::new());
    let mut changes = BTreeSet::new();
    for seed in (0..count).chain(RARE) {
        let (theirs, ours) = (drawn(&mut kafka, seed), drawn(&mut ours, seed));
        if let Some(at) = theirs.iter().zip(&ours).position(|(theirs, ours)| theirs != ours) {
            println!("groups, seed {seed}\n  {}\n  - {}\n  + {}", theirs[..at].join("\n  "), theirs[at], ours[at]);
            differences.push(seed);
        }
        unseen.retain(|state| !theirs.iter().any(|line| line.contains(state)));
        changes.extend(changes_of_kind(&theirs));
        lines += theirs.len();
    }
    println!("{lines} lines were compared");
    assert!(differences.is_empty(), "Kafka (-) and we (+) differ in the seeds {differences:?}");
    assert!(unseen.is_empty(), "no group was {unseen:?}");
    assert_eq!(Vec::from_iter(changes), ["classic", "consumer"]);
}
