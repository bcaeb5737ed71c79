//! The checks themselves: they miss a record that no log has, and blame no broker for what a script has done.

use crate::{
    client::ClientError,
    time::Instant,
    world::{
        World,
        happened::{What, Who},
        history::{Key, Operation, Outcome, Recorded},
        scenario::Scenario,
    },
};

const FOUR: &str = "ottla 1\nbrokers 4\nvoters 3\nreplicas 3\ntopics 1\nwork send poll\nduration 12s\n";

/// The code that the world ends with, in which such a record is said to have been acknowledged.
fn ending(script: &str, key: Key) -> Option<&'static str> {
    ending_after(script, key, |_| {})
}

fn ending_after(script: &str, key: Key, meanwhile: impl FnOnce(&mut World)) -> Option<&'static str> {
    let text = format!("{FOUR}{script}");
    let mut world = World::new(Scenario::parse(&text).expect("it is a scenario"));
    world.run_until(Instant::from_millis(1_000));
    let operation =
        Operation::Send { key, values: vec![7 << 40], outcome: Outcome::Acknowledged(1 << 20), is_once: true };
    world.history.push(Recorded { visitor: 7, begun: world.now, ended: world.now, operation });
    meanwhile(&mut world);
    world.run();
    world.violation().map(|violation| violation.code)
}

const KEY: Key = Key { topic: 0, partition: 0 };

/// R1: one replica of three is nobody's excuse, though it is as many as must be in sync.
#[test]
fn a_fault_that_took_nothing_turns_no_check_off() {
    let faults = [
        "",
        "at 8s kill 1 for 10ms\n",
        "row commit\nat 8s power off 1 for 10ms\n",
        "config min.insync.replicas=2\nat 8s replace disk 4\n",
    ];
    for script in faults {
        assert_eq!(ending(script, KEY), Some("unseen"), "{script}");
    }
}

#[test]
fn damage_excuses_only_the_log_that_it_is_in() {
    let endings = ["stays-0-1", "stays-0-0"].map(|dir| {
        ending_after("partitions 2\n", KEY, |world| {
            world.run_until(Instant::from_millis(8_000));
            (2..4).for_each(|server| _ = world.invariants.on_damaged(server, &format!("{dir}/{:020}.log", 0)));
        })
    });
    assert_eq!(endings, [Some("unseen"), None]);
}

#[test]
fn a_partition_that_nobody_can_read_is_missed() {
    assert_eq!(ending("", Key { topic: 5, partition: 0 }), Some("unseen"));
}

/// L3: every replica is in sync, and no record is taken.
#[test]
fn a_last_record_that_is_refused_is_missed() {
    let mut world = World::new(Scenario::parse(FOUR).expect("it is a scenario"));
    world.history.last_refusals.push((KEY, ClientError::Disconnected));
    world.run();
    assert_eq!(world.violation().map(|violation| violation.code), Some("L3"));
}

/// The Lab says of that event that every check has passed.
#[test]
fn a_world_that_fails_its_last_checks_is_not_told_as_over() {
    let last_phase = |refusals: &[(Key, ClientError)]| {
        let mut world = World::new(Scenario::parse(FOUR).expect("it is a scenario"));
        world.history.last_refusals.extend_from_slice(refusals);
        world.run();
        world.happened(Who::World).rev().find_map(|happened| match happened.what {
            What::Phase(phase) => Some(phase),
            _ => None,
        })
    };
    assert_eq!([last_phase(&[]), last_phase(&[(KEY, ClientError::Disconnected)])], [Some("over"), Some("reading")]);
}

/// P2: what was on its way has an end, however much of it arrives at one moment.
#[test]
fn a_burst_is_not_taken_for_a_machine_that_goes_round() {
    let text = "ottla 1\npieces bytes\nat 1s hostile 1 frames=1000\nwait 1s\n";
    let mut world = World::new(Scenario::parse(text).expect("it is a scenario"));
    world.run();
    assert_eq!(world.violation(), None);
}

#[test]
fn nothing_is_expected_of_a_topic_that_a_script_has_deleted() {
    assert_eq!(ending("at 8s delete topic stays-0\n", KEY), None);
}

#[test]
fn what_a_script_may_do_breaks_nothing() {
    let scripts = [
        "at 6s create topic one replicas=1; produce one k v; expect ok; power off 1; power off 2; power off 3; power off 4",
        "at 6s alter topic stays-0 max.message.bytes=50",
        "at 6s alter topic stays-0 cleanup.policy=compact",
        "at 11999ms restart 1 for 1h",
        "at 6s client visitor-1 max.request.size=10",
        "at 1s client visitor-1 enable.idempotence=false\nat 3s cut broker-1>visitor-1 for 3s; cut broker-2>visitor-1 for 3s; \
         cut broker-3>visitor-1 for 3s; cut broker-4>visitor-1 for 3s",
    ];
    for script in scripts {
        let text = format!("{FOUR}config min.insync.replicas=2\n{script}\n");
        let mut world = World::new(Scenario::parse(&text).expect("it is a scenario"));
        world.run();
        assert_eq!(world.violation(), None, "{script}");
    }
}
