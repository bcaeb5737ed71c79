//! Scripts that are odd, and still come to the end that they say.

use super::told;
use crate::{
    ids::{BrokerId, TopicPartition},
    time::Instant,
    world::{Phase, World, scenario::Scenario, server::Server},
};

fn world(text: &str) -> World {
    World::new(Scenario::parse(&format!("ottla 1\n{text}\n")).unwrap_or_else(|why| panic!("{why}")))
}

fn ended(text: &str) -> World {
    let mut world = world(text);
    world.run_until(Instant::from_millis(600_000));
    assert_eq!((world.violation(), world.phase()), (None, Phase::Over), "{}", told(&world));
    world
}

#[test]
fn a_wait_at_the_end_is_waited() {
    for script in ["wait 30s", "wait until 30s", "start wait 30s", "at 10s wait 20s"] {
        assert!(ended(script).now() >= Instant::from_millis(30_000), "{script}");
    }
}

#[test]
fn what_was_asked_through_a_process_that_ends_is_answered() {
    ended("create topic t\nat 1s fetch t 0 wait=5s; expect error DISCONNECTED\nat 2s client visitor-1");
}

#[test]
fn a_script_that_does_much_at_once_is_no_machine_that_goes_round() {
    ended(&"start heal\n".repeat(5_100));
}

#[test]
fn what_a_cut_held_back_arrives_when_it_is_healed_early() {
    for path in ["broker-2>broker-3", "broker-3>broker-2", "broker-2<>broker-3"] {
        ended(&format!(
            "brokers 3\nvoters 1\nwait 6s\ncreate topic t assignment=2:3; expect ok\nwait 1s\ncut {path} for 5m\n\
             wait 1s\nproduce t k v acks=1; expect ok\nwait 50s\nheal\nexpect event IsrExpanded within 1500ms"
        ));
    }
}

/// The pause is shorter than the client's patience, which would send its records again.
#[test]
fn what_came_during_a_pause_is_overtaken_by_nothing() {
    for fault in ["cut", "clog"] {
        for end in ["at 2800ms heal", "at 2800ms wait 1s"] {
            ended(&format!(
                "create topic t\nproduce t k a acks=1\nat 2s pause 1 for 1s; start produce t k b acks=1\n\
                 at 2500ms {fault} visitor-1>broker-1 for 500ms; produce t k c acks=1; expect offset 2\n{end}"
            ));
        }
    }
}

#[test]
fn what_was_slow_is_done_when_it_is_healed() {
    for fault in ["slow disk 1 times=10000", "lag one-in=1 most=5m"] {
        ended(&format!(
            "row commit\ncreate topic t\nproduce t k v\n{fault} for 50ms\nstart produce t k v\nwait 100ms\nheal\n\
             expect event HighWatermarkMoved within 100ms"
        ));
    }
}

#[test]
fn the_end_of_a_fault_is_not_the_end_of_the_next() {
    let lasts = |fault: &str, is_felt: fn(&Server) -> bool| {
        for between in ["wait 1s", "heal", "heal; wait 1s"] {
            let mut world = world(&format!("at 1s {fault} for 5s; {between}; {fault} for 20s\nat 40s wait 1s"));
            let felt = [15_000, 30_000].map(|at| {
                world.run_until(Instant::from_millis(at));
                is_felt(&world.servers[0])
            });
            assert_eq!(felt, [true, false], "{fault}; {between}");
        }
    };
    lasts("kill 1", |server| server.node.is_none());
    lasts("low memory 1 requests=0 batches=900", |server| server.memory.is_some());
    ended(
        "create topic t\nfill disk 1 room=0 for 2s; fill disk 1 room=0 for 20s\nwait 5s\nstart produce t k v\nexpect event LogDirReadOnly within 1s",
    );
}

#[test]
fn a_restart_of_who_is_stopping_keeps_it_down_for_longer() {
    ended("expect serving 1 within 5s\nrestart 1 for 1s; restart 1 for 20s\nwait 10s\nexpect down 1 within 1ms");
}

#[test]
fn a_shorter_block_takes_the_place_of_a_longer_one() {
    let blocked = "block storage 1 for 20s; kill 1 for 1s; wait 2s; block storage 1 for 1s";
    ended(&format!("create topic t\nproduce t k v\n{blocked}\nexpect serving 1 within 8s"));
}

#[test]
fn a_consumer_that_takes_no_bytes_is_answered_at_once() {
    ended("create topic t\nsubscribe t group.id=g fetch.max.bytes=0\nwait 3500ms");
}

#[test]
fn logs_and_events_are_looked_for_at_every_broker() {
    let partitions = (0..3).map(|partition| {
        format!("produce t k v partition={partition}; expect event BatchAppended; expect log end t {partition} is 1\n")
    });
    ended(&format!("brokers 3\nvoters 3\ncreate topic t replicas=1 partitions=3\n{}", partitions.collect::<String>()));
}

#[test]
fn a_topic_lies_where_its_assignment_says() {
    let world = ended(
        "brokers 3\nvoters 1\nexpect serving 2 within 10s\nexpect serving 3 within 10s\n\
         create topic t assignment=2:9; expect error INVALID_REPLICA_ASSIGNMENT\n\
         create topic t assignment=3:1,2:3; expect ok",
    );
    let cluster = world.servers[0].node.as_ref().and_then(|node| node.cluster()).expect("it is a voter");
    let topic = cluster.image().topic_named("t").expect("it was made").id();
    for (partition, replicas) in [(0, [3, 1]), (1, [2, 3])] {
        let placed = cluster.image().partition(TopicPartition { topic, partition }).expect("it has two");
        assert_eq!(placed.replicas, replicas.map(BrokerId));
    }
}

#[test]
fn a_leader_may_answer_alone_where_only_the_script_has_given_it_followers() {
    ended("brokers 2\nvoters 1\nwait 6s\ncreate topic t assignment=1:2; expect ok\nproduce t k v acks=1; expect ok");
}

#[test]
fn a_command_that_comes_when_healing_is_put_off_plays_again() {
    let mut first = world("seed 3\nduration 3s\nfaults none\nmessages.per.minute 1000000");
    first.run_until(Instant::from_millis(5_500));
    first.command("reset visitor-1").expect("it is a command");
    first.run();
    let mut again = World::new(first.journal());
    again.run();
    assert_eq!((again.steps(), again.digest()), (first.steps(), first.digest()));
}

#[test]
fn nothing_is_commanded_that_no_journal_could_say() {
    let mut world = world("duration 1m\ncreate topic t");
    let line = format!("produce t k {}\n", "v".repeat(100));
    assert!(world.command(&line.repeat(80)).is_err());
    assert_eq!(world.steps(), 0);
    let much = format!("at 1h produce t k {} records=1000 times=8", "v".repeat(8_000));
    assert!(self::world(&much).command(much.trim_start_matches("at 1h ")).is_err());
}
