//! What is said of a leader that no broker would say: the checks find it.

use super::*;
use crate::{
    time::Instant,
    world::{World, scenario::Scenario},
};

/// Three brokers that all have two records of one partition, of epoch 0.
fn replicated() -> (World, ReplicationGhost, TopicPartition) {
    let text = "ottla 1\nbrokers 3\nvoters 3\ncreate topic t replicas=3\nproduce t k v; produce t k w\nwait 1h\n";
    let mut world = World::new(Scenario::parse(text).expect("it is a scenario"));
    world.run_until(Instant::from_millis(20_000));
    let ghost = world.invariants().replication.clone();
    let (id, committed) = ghost.committed.iter().next().expect("something is committed");
    assert_eq!((committed.end, committed.epoch), (2, Some(0)));
    (world, ghost.clone(), *id)
}

fn code(checked: Checked) -> Option<&'static str> {
    checked.err().map(|(code, _)| code)
}

#[test]
fn an_epoch_has_one_leader_and_is_never_gone_back_to() {
    let (world, mut ghost, id) = replicated();
    let [one, two, _] = world.servers() else { panic!("there are three") };
    assert_eq!(code(ghost.on_leader(one, id, 5, 1)), None);
    assert_eq!(code(ghost.clone().on_leader(two, id, 5, 1)), None);
    assert_eq!(code(ghost.clone().on_leader(two, id, 5, 2)), Some("R7"));
    assert_eq!(code(ghost.on_leader(one, id, 4, 1)), Some("R7"));
}

#[test]
fn a_leader_has_all_that_was_committed_and_of_the_same_epoch() {
    let (world, ghost, id) = replicated();
    for (end, epoch, expected) in [(2, 0, None), (3, 0, Some("R1")), (2, 1, Some("R1"))] {
        let mut ghost = ghost.clone();
        let committed = ghost.committed.get_mut(&id).expect("it was there");
        (committed.end, committed.epoch) = (end, Some(epoch));
        assert_eq!(code(ghost.on_leader(&world.servers()[0], id, 5, 1)), expected, "up to {end}, of {epoch}");
    }
}

#[test]
fn a_loss_that_may_be_is_seen_where_compaction_may_have_been() {
    let (world, mut ghost, id) = replicated();
    let server = &world.servers()[0];
    ghost.committed.remove(&id);
    ghost.begin_compaction(id, 2);
    assert_eq!(code(ghost.on_high_watermark(server, id, 0, 2)), None);
    ghost.losses.expose(id);
    for (later, is_lost) in [(0, false), (1, true)] {
        let committed = ghost.committed.get_mut(&id).expect("the watermark has moved");
        committed.epoch = committed.epoch.map(|epoch| epoch + later);
        assert_eq!(code(ghost.on_leader(server, id, 5, 1)), None);
        assert_eq!(ghost.losses.has_lost(|lost| lost == id), is_lost);
    }
}
