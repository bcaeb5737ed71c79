//! Our controller's decisions beside those of Apache Kafka's, in drawn histories of four brokers.
//!
//! ```text
//! a request ──▶ ours ──▶ records ──▶ the log that both follow
//!     └───────▶ Kafka's ──▶ records, which are only compared by what they would make of the cluster
//! ```
//! So one difference begets no other. Those that are meant are in `meant.rs`, and each of them must be met.

mod brokers;
mod disks;
mod history;
mod meant;
mod operator;

use std::collections::BTreeMap;

use ottla_core::{
    controller::{ELIGIBLE_LEADER_REPLICAS, Image},
    decider::Decided,
    record::internal::MetadataRecord,
};
use ottla_tests::effort::Effort;

use self::{
    brokers::BROKERS,
    disks::disk,
    history::{History, Step},
    meant::Meant,
};
use crate::tools::{java, run};

/// Beyond the first hundred: some with a difference that is rare, and one that failed.
const RARE: [u64; 7] = [146, 485, 539, 616, 622, 10_440, 10_999];
/// From this seed on, brokers' disks change.
const WITH_DISKS: u64 = 10_000;
const DRAWS: usize = 200;

fn drawn(seed: u64) -> History {
    let mut history = History::new(seed);
    for broker in BROKERS {
        history.any_registration(broker);
        history.heartbeat(&history.alive(broker));
    }
    history.do_disks_change = seed >= WITH_DISKS;
    for _ in 0..DRAWS {
        let (broker, topic, partition) =
            (history.rng.one_of(&BROKERS), history.rng.one_of(&["a", "b"]), history.rng.one_of(&[0, 0, 1]));
        match history.rng.below(100) {
            0..30 => history.any_heartbeat(broker),
            30..44 => history.any_registration(broker),
            44..50 => history.silence(broker),
            50..52 => history.unregister(broker),
            52 => history.fail_over(),
            53 => history.feature(),
            54..56 => history.configure(""),
            _ if history.image().topic_named(topic).is_none() => history.create(topic),
            56..60 => history.configure(topic),
            60..64 => history.grow(topic, 2),
            64..68 => history.elect(topic, partition),
            68..76 => history.reassign(topic, partition),
            _ => history.alter(topic, partition),
        }
    }
    history
}

/// What becomes of `before` by records in hexadecimal digits.
fn applied(before: &Image, records: &str) -> Image {
    let mut image = before.clone();
    for digits in records.split_whitespace() {
        let bytes: Vec<u8> =
            (0..digits.len()).step_by(2).map(|at| u8::from_str_radix(&digits[at..at + 2], 16).unwrap()).collect();
        image.apply(&MetadataRecord::decode(&bytes).expect("a record"), 0);
    }
    image
}

/// The differences of one step.
///
/// # Errors
/// The first that is not meant.
fn differences(step: &Step, said: &str) -> Result<Vec<Meant>, String> {
    let (reply, records) = said.split_once('|').expect("a reply and records");
    if reply != step.reply {
        let meant = Meant::of_reply(step, reply).ok_or_else(|| format!("ours: {}\nKafka: {reply}", step.reply))?;
        return Ok(vec![meant]);
    }
    let after = applied(&step.before, records);
    let [ours, theirs] = [&step.after, &after].map(|image| {
        let brokers = image.brokers().values().map(|one| {
            let disks = (&one.directories, one.cordoned_directories.as_deref().unwrap_or_default());
            (one.id, one.epoch, one.is_fenced, one.in_controlled_shutdown, disks)
        });
        let partitions = image.topics().partitions().count();
        (brokers.collect::<Vec<_>>(), partitions, image.configs(), image.feature_level(ELIGIBLE_LEADER_REPLICAS))
    });
    if ours != theirs {
        return Err(format!("ours: {ours:?}\nKafka: {theirs:?}"));
    }
    let mut met = Vec::new();
    for topic in step.after.topics().iter() {
        for (index, ours) in topic.partitions().iter() {
            // By its name: each draws its own id for a new topic.
            let [before, theirs] =
                [&step.before, &after].map(|image| image.topic_named(topic.name())?.partitions().get(index));
            if theirs != Some(ours) {
                let meant = before
                    .zip(theirs)
                    .and_then(|(before, theirs)| Meant::of_partition(step, topic.name(), before, ours, theirs));
                met.push(meant.ok_or_else(|| format!("before: {before:?}\nours: {ours:?}\nKafka: {theirs:?}"))?);
            }
        }
    }
    Ok(met)
}

/// What Kafka says to each request of a script.
fn ask(script: &str) -> String {
    String::from_utf8(run(&mut java("controller/Decide.java"), script.as_bytes()).expect_success()).unwrap()
}

#[test]
fn our_controller_decides_as_that_of_apache_kafka() {
    let count = if Effort::asked() == Effort::Full { 3_000 } else { 100 };
    let seeds = || (0..count).chain(WITH_DISKS..WITH_DISKS + count).chain(RARE);
    // Each is drawn twice: thousands are too large to keep.
    let script: String = seeds().map(|seed| drawn(seed).script).collect();
    let said = ask(&script);
    let mut said = said.lines();
    let (mut steps, mut met) = (0, BTreeMap::new());
    for seed in seeds() {
        for (at, step) in drawn(seed).steps.iter().enumerate() {
            let found = differences(step, said.next().expect("a line for each request"));
            for meant in found.unwrap_or_else(|what| panic!("seed {seed}, step {at}: {}\n{what}", step.request)) {
                met.entry(meant).or_insert((0, seed)).0 += 1;
            }
            steps += 1;
        }
    }
    println!("{steps} decisions; how often each difference was met, and in which seed first: {met:?}");
    assert_eq!(met.into_keys().collect::<Vec<_>>(), Meant::ALL);
}

/// L2 excuses this (`world/invariant/stranded.rs`).
#[test]
fn nobody_leads_where_the_last_leader_lost_its_disk_and_the_other_was_killed() {
    let (mut history, [leader, other, ..]) = (History::new(0), BROKERS);
    let begin = |history: &mut History, broker, run, number| {
        history.register(broker, run, -1, &[disk(broker, number)]);
        history.heartbeat(&history.alive(broker));
    };
    begin(&mut history, leader, 1, 0);
    begin(&mut history, other, 1, 0);
    history.create_on("a", vec![leader, other]);
    history.set("a", "min.insync.replicas", Some("2"));
    history.silence(other);
    history.silence(leader);
    let partition = |history: &History| history.image().topics().partitions().next().unwrap().1.clone();
    assert_eq!(partition(&history).eligible, [leader, other]);
    begin(&mut history, other, 2, 0);
    begin(&mut history, leader, 2, 1);
    assert!(history.image().is_active(leader) && history.image().is_active(other));
    assert_eq!((partition(&history).leader, partition(&history).last_known_eligible), (None, vec![leader]));
    let said = ask(&history.script);
    let found = Vec::from_iter(history.steps.iter().zip(said.lines()).map(|(step, said)| differences(step, said)));
    assert_eq!(found, vec![Ok(vec![]); history.steps.len()]);
}
