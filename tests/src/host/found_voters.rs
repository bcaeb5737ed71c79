//! Who votes, by the log dirs of a data directory. In Kafka its operator knows that, and formats a new disk accordingly.

use std::{
    fs,
    path::{Path, PathBuf},
};

use ottla_core::{
    ids::{BrokerId, DirectoryId, LeaderEpoch, Offset},
    log::{
        MetaProperties,
        layout::{META_PROPERTIES, METADATA_TOPIC, parse_partition_dir, partition_dir},
    },
    quorum::{ReplicaKey, Voters},
    record::{Batch, internal::ControlRecord},
};

pub(super) struct FoundVoters {
    /// As the command line says them.
    first: Vec<BrokerId>,
    /// The same, unless a log has named others since (KIP-853).
    current: Voters,
    /// Of those that it has named, who has the log dir that it was named with. `None`: none are named.
    intact: Option<Vec<BrokerId>>,
    /// Who has a metadata log, voter or not.
    with_log: Vec<BrokerId>,
}

impl FoundVoters {
    /// # Errors
    /// In words, where somebody has a log dir, and the voters that have are no majority.
    pub fn read(data: &Path, first: &[BrokerId]) -> Result<Self, String> {
        let log_dirs: Vec<FoundDir> = entries(data).filter_map(|dir| FoundDir::read(&dir)).collect();
        // None before a leader is elected, which a first start that was killed may not have come to.
        let latest = log_dirs.iter().filter_map(|dir| dir.log.as_ref()).max_by_key(|log| log.end);
        let (has_begun, named) = (latest.is_some(), latest.and_then(|log| log.voters.clone()));
        let in_any_dir = || Voters::new(first.iter().map(|&id| ReplicaKey { id, directory: DirectoryId::ZERO }));
        let (are_named, current) = (named.is_some(), named.unwrap_or_else(in_any_dir));
        let voting = || log_dirs.iter().filter(|dir| current.contains(dir.key));
        // Most voters had a metadata log when a topic was made. A new disk that has fetched none yet is as good as none.
        let has_topics = log_dirs.iter().any(|dir| dir.has_topics);
        let is_lost = |id: &BrokerId| !voting().any(|dir| dir.key.id == *id && (dir.log.is_some() || !has_topics));
        let lost = Vec::from_iter(current.ids().filter(is_lost));
        // Of two, each has all that was committed.
        let (all, left) = (current.ids().count(), current.ids().count() - lost.len());
        if (has_begun || has_topics) && left < current.majority() && (all, left) != (2, 1) {
            let lost = Vec::from_iter(lost.iter().map(BrokerId::to_string)).join(", ");
            return Err(format!(
                "too many voters' log dirs are lost or damaged ({lost}), and the others' logs would be removed"
            ));
        }
        let intact = are_named.then(|| voting().map(|dir| dir.key.id).collect());
        let with_log = log_dirs.iter().filter(|dir| dir.log.is_some()).map(|dir| dir.key.id).collect();
        Ok(Self { first: first.to_vec(), current, intact, with_log })
    }

    /// It has no metadata log, and others have.
    pub fn is_emptied(&self, node: BrokerId) -> bool {
        !self.with_log.is_empty() && !self.with_log.contains(&node)
    }

    /// Those that a node goes by until its own log names some. One on a new disk observes: by the first ones it might elect itself.
    pub fn for_node(&self, node: BrokerId) -> Vec<BrokerId> {
        match &self.intact {
            Some(intact) if !intact.contains(&node) => self.current.ids().filter(|id| *id != node).collect(),
            _ => self.first.clone(),
        }
    }
}

struct FoundDir {
    key: ReplicaKey,
    log: Option<FoundLog>,
    has_topics: bool,
}

impl FoundDir {
    /// `None` too of a log dir that was moved aside, as `broker-1.old`.
    fn read(path: &Path) -> Option<Self> {
        let MetaProperties { node, directory, .. } =
            MetaProperties::parse(&fs::read(path.join(META_PROPERTIES)).ok()?)?;
        let is_in_place = [true, false].into_iter().any(|is_broker| path.ends_with(log_dir_name(node.0, is_broker)));
        let is_of_topic = |dir: PathBuf| Some(parse_partition_dir(dir.file_name()?.to_str()?)?.0 != METADATA_TOPIC);
        is_in_place.then(|| Self {
            key: ReplicaKey { id: node, directory },
            log: FoundLog::read(path),
            has_topics: entries(path).any(|dir| is_of_topic(dir) == Some(true)),
        })
    }
}

/// A metadata log, as far as it can be read. Its node may be writing to it.
struct FoundLog {
    end: (LeaderEpoch, Offset),
    voters: Option<Voters>,
}

impl FoundLog {
    fn read(log_dir: &Path) -> Option<Self> {
        let mut files: Vec<PathBuf> = entries(&log_dir.join(&*partition_dir(METADATA_TOPIC, 0))).collect();
        files.sort();
        let of_kind = |kind: &'static str| files.iter().filter(move |file| file.extension() == Some(kind.as_ref()));
        let (mut end, mut voters) = (None, None);
        for bytes in of_kind("checkpoint").chain(of_kind("log")).filter_map(|file| fs::read(file).ok()) {
            for batch in Batch::split(bytes.into(), true).map_while(Result::ok).take_while(Batch::crc_is_right) {
                end = Some((batch.header().partition_leader_epoch, batch.header().last_offset()));
                voters = named_in(&batch).or(voters);
            }
        }
        Some(Self { end: end?, voters })
    }
}

fn named_in(batch: &Batch) -> Option<Voters> {
    let records = batch.header().is_control().then(|| ControlRecord::of_batch(batch))?.ok()?;
    records.iter().rev().find_map(|(_, record)| {
        let ControlRecord::Voters(named) = record else { return None };
        Some(Voters::new(named.voters.iter().map(|it| ReplicaKey { id: it.voter, directory: it.directory })))
    })
}

pub(super) fn keeping_partitions(data: &Path) -> impl Iterator<Item = BrokerId> {
    entries(data).filter_map(|dir| FoundDir::read(&dir)).filter(|dir| dir.has_topics).map(|dir| dir.key.id)
}

pub(super) fn log_dir_name(id: i32, is_broker: bool) -> String {
    format!("{}-{id}", if is_broker { "broker" } else { "controller" })
}

fn entries(dir: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    fs::read_dir(dir).into_iter().flatten().flatten().map(|entry| entry.path())
}
