//! L11: once all is settled, a disk holds the logs of its broker's replicas, and nothing of any other.

use super::Checked;
use crate::{
    controller::Image,
    log::{
        Log,
        layout::{self, LogFile},
    },
    world::server::Server,
};

pub(super) fn check(server: &Server) -> Checked {
    let Some((node, topics)) = server.node.as_ref().and_then(|node| Some((node, node.topics()?))) else {
        return Ok(());
    };
    let is_placed = |log: &&Log| {
        let decided = |image: &Image| image.partition(log.id()).is_some_and(|it| it.replicas.contains(&server.id));
        topics.catalog.image().is_none_or(decided)
    };
    let metadata = node.cluster().map(|cluster| cluster.log());
    let logs = topics.partitions.iter().map(|partition| partition.log()).filter(is_placed);
    let logs: Vec<&Log> = logs.chain(metadata.map(|metadata| metadata.log())).collect();
    for entry in server.disk.list("") {
        let Some((dir, file)) = layout::parse(&entry.file) else { continue };
        let is_of = |log: &&Log| match file {
            LogFile::Log(base) | LogFile::Index(base) | LogFile::TimeIndex(base) | LogFile::TransactionIndex(base) => {
                log.segments().any(|segment| segment.base_offset() == base)
            }
            LogFile::Snapshot(offset) => offset <= log.log_end_offset(),
            LogFile::Checkpoint(offset, _) => offset >= log.log_start_offset(),
            LogFile::LeaderEpochs | LogFile::PartitionMetadata => true,
            LogFile::Leftover => false,
        };
        if !logs.iter().filter(|log| **log.directory() == *dir).any(is_of) {
            return Err(("L11", format!("{} of {} is left over, {} bytes", entry.file, server.id, entry.len)));
        }
    }
    Ok(())
}
