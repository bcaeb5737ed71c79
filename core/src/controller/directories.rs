//! In which of its directories a broker keeps a replica (KIP-858), and which take no more (KIP-1066).

use super::{
    draft::Draft,
    image::{Image, PartitionRegistration},
};
use crate::ids::*;

/// Those of `replicas` whose broker has another disk than they are thought to be on. Thought to be there, they could never lead.
///
/// Differs from Kafka, whose brokers say themselves on which disk a replica is (AssignReplicasToDirs). Here that is noted once
/// it is in sync, or no replica has its old disk: an empty disk is not to lead as the last known while another has records, unless
/// somebody asks for an unclean election. A topic that allows those gets one in the controller's next round, every five minutes.
pub(super) fn moved(
    image: &Image,
    partition: &PartitionRegistration,
    replicas: &[BrokerId],
) -> Vec<(BrokerId, DirectoryId)> {
    let moved_to = |replica: &BrokerId| match (image.broker(*replica)?, partition.directory(*replica)?) {
        (broker, before) if !broker.has_online(before) && broker.directories.len() == 1 => {
            Some((*replica, broker.default_directory()))
        }
        _ => None,
    };
    replicas.iter().filter_map(moved_to).collect()
}

impl Draft<'_> {
    /// Where all replicas of a partition have lost their disks there is nobody to wait for: it begins anew on the new ones.
    pub fn move_if_all_lost(&mut self, id: TopicPartition) {
        let Some(mut edit) = self.edit(id) else { return };
        let moved = moved(&self.image, edit.current(), &edit.replicas);
        if moved.len() == edit.replicas.len() {
            moved.into_iter().for_each(|(replica, directory)| edit.place(replica, directory));
            self.carry_out(edit);
        }
    }

    /// A broker tells which of its directories went offline, and which take no more replicas.
    pub fn set_directories(&mut self, id: BrokerId, offline: &[DirectoryId], cordoned: Option<&[DirectoryId]>) {
        let Some(broker) = self.image.broker(id) else { return };
        let is_offline = |directory: &DirectoryId| offline.contains(directory);
        let (gone, online): (Vec<_>, Vec<_>) = broker.directories.iter().copied().partition(is_offline);
        // P3: of those that it has registered, which are few.
        let own =
            |named: &[DirectoryId]| broker.directories.iter().copied().filter(|own| named.contains(own)).collect();
        let cordoned: Option<Vec<DirectoryId>> = cordoned.map(own);
        if cordoned.as_deref().is_some_and(|now| broker.cordoned_directories.as_deref().unwrap_or_default() != now) {
            self.change_registration(id, |change| change.cordoned_log_dirs = cordoned);
        }
        if gone.is_empty() {
            return;
        }
        let in_gone = self.partitions_where(|(_, partition)| {
            partition.directory(id).is_some_and(|directory| gone.contains(&directory))
        });
        for partition in in_gone {
            let Some(mut edit) = self.edit(partition) else { continue };
            edit.in_sync.retain(|replica| *replica != id);
            edit.without = Some(id);
            self.carry_out(edit);
        }
        self.change_registration(id, |change| change.log_dirs = online);
    }
}
