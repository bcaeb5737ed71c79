//! Which logs' files are not what was written (D2, D3, D4): of those nothing more is promised than that it is told.

use std::sync::Arc;

use super::{ghost::log_in, index_of};
use crate::{
    ids::TopicPartition,
    log::layout::{self, METADATA_TOPIC},
    sorted::SortedSet,
    world::server::Server,
};

#[derive(Clone, Debug, Default)]
pub(super) struct Damage {
    /// By server, directories of logs; the empty name for all of them.
    damaged: SortedSet<(u32, Arc<str>)>,
}

impl Damage {
    /// A document of the broker's own stands for all of its logs.
    pub fn add(&mut self, server: u32, file: &str) {
        let dir = layout::parse(file).map(|(dir, _)| dir);
        self.damaged.insert((server, dir.unwrap_or_default().into()));
    }

    /// Its disk is another one.
    pub fn forget(&mut self, server: u32) {
        self.damaged.retain(|(damaged, _)| *damaged != server);
    }

    pub fn is_none(&self) -> bool {
        self.damaged.is_empty()
    }

    pub fn is_in(&self, server: &Server, dir: &str) -> bool {
        let index = index_of(server);
        ["", dir].into_iter().any(|dir| self.damaged.contains(&(index, dir.into())))
    }

    pub fn is_in_log(&self, server: &Server, id: TopicPartition) -> bool {
        log_in(server, id).is_some_and(|log| self.is_in(server, log.directory()))
    }

    /// It is in the log, or in that of the metadata, by which its broker keeps it.
    pub fn reaches(&self, server: &Server, id: TopicPartition) -> bool {
        self.is_in_log(server, id) || self.is_in(server, &layout::partition_dir(METADATA_TOPIC, 0))
    }

    pub fn is_on(&self, server: u32) -> bool {
        self.damaged.iter().any(|(damaged, _)| *damaged == server)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        time::Instant,
        world::{World, scenario::Scenario},
    };

    /// R1: all of a partition's replicas are in sync again after a loss of power.
    #[test]
    fn a_replica_is_sound_again_beside_a_damaged_log_of_another_partition() {
        let text = "ottla 1\nbrokers 3\nvoters 3\nreplicas 3\ntopics 1\npartitions 2\nrow append\nwork send poll\n\
            config min.insync.replicas=1\nduration 30s\nat 6s power off 3 for 100ms\n";
        let kept = ["stays-0-1", "stays-0-0", "__cluster_metadata-0"].map(|dir| {
            let mut world = World::new(Scenario::parse(text).expect("it is a scenario"));
            world.run_until(Instant::from_millis(5_000));
            world.invariants.on_damaged(2, &format!("{dir}/{:020}.log", 0));
            world.run_until(Instant::from_millis(25_000));
            let (topic, _) = world.invariants.topics.iter().find(|(_, name)| *name == "stays-0").expect("its id");
            world.invariants.replication.must_keep(TopicPartition { topic: *topic, partition: 0 })
        });
        assert_eq!(kept, [true, false, false]);
    }
}
