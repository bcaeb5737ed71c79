//! Partitions that nobody may lead though every broker is there. They wait for an operator who says that whoever is left will do.
//!
//! Kafka comes to that in two ways: all who had everything may have lost it (`losses.rs`), or somebody has changed
//! `min.insync.replicas` while nobody was in sync (`eligible.rs`). A world's operator acts on these, and on no other.

use super::{Invariants, in_sync, quorum};
use crate::{ids::PartitionIndex, time::Instant, world::server::Server};

impl Invariants {
    /// By their topics' names. Whoever asks has them elected uncleanly: from now on they may lose something.
    pub(in crate::world) fn give_up_stranded(
        &mut self,
        now: Instant,
        servers: &[Server],
    ) -> Vec<(String, PartitionIndex)> {
        let Some(image) = in_sync::controller(servers) else { return Vec::new() };
        let is_everybody_there =
            || quorum::check_settled(servers, 0).is_ok() && servers.iter().all(|server| image.is_active(server.id));
        let mut stranded = Vec::new();
        for (id, decided) in image.topics().partitions() {
            if decided.leader.is_some() || !in_sync::is_stranded(image, decided) || !is_everybody_there() {
                continue;
            }
            if self.replication.must_keep(id) && !self.quorum.eligibility.has_left_nobody(image, id) {
                self.violated(now, "L2", format!("{id:?}: nobody may lead, and nothing was lost: {decided:?}"));
            }
            self.replication.losses.expose(id);
            self.mark("an operator elects uncleanly");
            stranded.extend(image.topic(id.topic).map(|topic| (topic.name().to_string(), id.partition)));
        }
        stranded
    }
}
