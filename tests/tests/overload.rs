//! L13: a cluster that has more to do than it can does not make more of it for itself (decision 43).
//!
//! Time is a world's, so these rates are the same on any machine.

use std::{ops::Range, time::Duration};

use ottla_core::{
    time::Instant,
    trace::Event,
    world::{World, scenario::Scenario},
};
use ottla_tests::effort::Effort;

/// Each broker can handle 50 requests a second, and a hundred clients, which wait as long as Java's do, ask nearly as much.
const BUSY: &str = "ottla 1
    brokers 3\nvoters 3\nreplicas 3\nrow commit
    config num.io.threads=1\nconfig min.insync.replicas=2\nstage.handle 10ms..30ms
    visitors 100\nmembers 6\ntopics 1\npartitions 6\nwork send poll\nbeat 2s
    client.request.timeout 30s\nclient.delivery.timeout 120s\nclient.api.timeout 60s
    duration 55s\n";

fn worlds(text: String) -> impl Iterator<Item = World> {
    let seeds = if Effort::asked() == Effort::Full { 6 } else { 1 };
    (1..=seeds).map(move |seed| World::new(Scenario::parse_with_seed(&text, seed).unwrap()))
}

fn second(second: u64) -> Instant {
    Instant(0) + Duration::from_secs(second)
}

/// Records that are acknowledged in these seconds.
fn records(world: &mut World, seconds: Range<u64>) -> u64 {
    world.run_until(second(seconds.start));
    let before = world.records_under_faults();
    world.run_until(second(seconds.end));
    world.records_under_faults() - before
}

/// Each of `faults` lasts from second 30 to 40.
fn recovers_from(faults: &[&str]) {
    let lines: String = faults.iter().map(|fault| format!("at 30s {fault} for 10s\n")).collect();
    for mut world in worlds(BUSY.to_owned() + &lines) {
        let [before, during, after] = [20..30, 30..40, 45..55].map(|seconds| records(&mut world, seconds));
        let seen = format!("seed {}: {before} records before, {during} meanwhile, {after} after", world.swarm().seed);
        assert!((400..600).contains(&before), "the clients send 500, and none is left over from the start; {seen}");
        assert!(during < before * 3 / 4, "it was no overload; {seen}");
        assert!(after > before * 3 / 4, "{seen}");
        world.run();
        assert_eq!(world.violation(), None, "{seen}");
    }
}

#[test]
fn throughput_is_back_after_all_clients_came_at_once() {
    recovers_from(&["pause 1", "pause 2", "pause 3"]);
}

#[test]
fn throughput_is_back_after_disks_were_slow() {
    recovers_from(&["slow disk 1 times=2000", "slow disk 2 times=2000", "slow disk 3 times=2000"]);
}

#[test]
fn throughput_is_back_after_two_brokers_had_the_work_of_three() {
    recovers_from(&["kill 1"]);
}

/// Twenty times as much is asked, for good. The short queue holds the clients' processors up.
#[test]
fn no_crowd_of_clients_unseats_the_controller_or_fences_a_broker() {
    for queue in [500, 2] {
        let text = BUSY.replace("beat 2s", "beat 100ms") + &format!("config queued.max.requests={queue}");
        for mut world in worlds(text) {
            let (mut seen, mut activated, mut fenced, mut deepest) = ([0; 3], 0, 0, 0);
            while world.now() < second(40) && world.step() {
                let traces = world.servers().iter().map(|server| server.trace()).zip(&mut seen);
                for (trace, seen) in traces.filter_map(|(trace, seen)| Some((trace?, seen))) {
                    for traced in trace.since(std::mem::replace(seen, trace.next())) {
                        match traced.event {
                            Event::ControllerActivated { .. } => activated += 1,
                            Event::BrokerFenced { .. } => fenced += 1,
                            Event::RequestQueued { depth, .. } => deepest = deepest.max(depth),
                            _ => {}
                        }
                    }
                }
            }
            let which = format!("seed {}, a queue of {queue}", world.swarm().seed);
            assert!(deepest >= queue.min(100), "{which}: {deepest} that wait are no crowd");
            assert_eq!((activated, fenced, world.violation()), (1, 0, None), "{which}");
        }
    }
}
