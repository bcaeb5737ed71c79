//! Which directories of a broker went offline (KIP-858), and which take no more (KIP-1066).

use super::draft::Draft;
use crate::ids::*;

impl Draft<'_> {
    /// A broker tells which of its directories went offline, and which take no more replicas.
    pub fn set_directories(&mut self, id: BrokerId, offline: &[DirectoryId], cordoned: Option<&[DirectoryId]>) {
        let Some(broker) = self.image.broker(id) else { return };
        let is_offline = |directory: &DirectoryId| offline.contains(directory);
        let (gone, online): (Vec<_>, Vec<_>) = broker.directories.iter().copied().partition(is_offline);
        let is_cordoned_as_before =
            cordoned.is_none_or(|cordoned| broker.cordoned_directories.as_deref().unwrap_or_default() == cordoned);
        if !is_cordoned_as_before {
            let cordoned = cordoned.map(<[_]>::to_vec);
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
