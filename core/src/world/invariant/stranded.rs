//! Partitions that nobody may lead though every broker is there. They wait for an operator who says that whoever is left will do.
//!
//! Kafka comes to that in four ways: all who had everything may have lost it (`losses.rs`); who led last has lost its disk, and the others
//! who were eligible have ended uncleanly or were forgotten at an operator's word; somebody has changed `min.insync.replicas` while nobody
//! was in sync (both `eligible.rs`); or eligible replicas were turned off and the last one in sync has lost its disk. A world's operator
//! acts on these, and on no other.
//! Where a disk was lost that is true of Kafka's controller alone: its brokers would tell it of the new one (`controller/directories.rs`).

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
            let (eligibility, losses) = (&self.quorum.eligibility, &self.replication.losses);
            let is_last_suspect = matches!(decided.in_sync[..], [last] if losses.is_suspect(id, last.0 as u32 - 1));
            let is_last_leader_gone =
                matches!(decided.last_known_eligible[..], [last] if in_sync::has_another_disk(image, decided, last));
            let may_none_be_eligible = decided.replicas.iter().all(|replica| {
                let later = eligibility.in_sync_after(id, *replica, &decided.replicas);
                losses.may_be_passed_over(id, replica.0 as u32 - 1, later)
                    || eligibility.is_forgotten(image, id, *replica)
            });
            let is_excused = is_last_leader_gone && may_none_be_eligible
                || eligibility.has_left_nobody(image, id)
                || eligibility.were_turned_off() && is_last_suspect;
            if self.replication.must_keep(id) && !is_excused {
                self.violated(now, "L2", format!("{id:?}: nobody may lead, and nothing was lost: {decided:?}"));
            }
            self.replication.losses.expose(id);
            self.mark("an operator elects uncleanly");
            stranded.extend(image.topic(id.topic).map(|topic| (topic.name().to_string(), id.partition)));
        }
        stranded
    }
}
