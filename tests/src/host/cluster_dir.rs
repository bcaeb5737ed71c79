//! The data directory of several nodes: a log dir for each, and who votes among them.

use std::{
    collections::BTreeSet,
    fs, io,
    net::SocketAddr,
    path::{Path, PathBuf},
};

use ottla_core::{
    broker::peer::LISTENER_NAME,
    ids::BrokerId,
    log::{
        MetaProperties,
        layout::{CATALOG, META_PROPERTIES},
    },
};
use rustix::fd::OwnedFd;

use super::found_voters::{FoundVoters, keeping_partitions, log_dir_name};
use crate::{
    java::path_property,
    storage::files::{CannotOpen, lock},
};

/// Who votes, as the command line says it. Other voters would begin a metadata log of their own, in which there are no
/// topics, and every broker would remove its logs.
const QUORUM: &str = "quorum.arguments";

pub(super) struct ClusterDir {
    path: PathBuf,
    /// The one that any of its log dirs was made for.
    pub cluster_id: Option<String>,
    _lock: OwnedFd,
}

impl ClusterDir {
    /// `quorum`: the arguments that say who votes. `None`, of both: a broker on its own, which has all of the directory.
    ///
    /// # Errors
    /// Where it was made for others, or another host has it.
    pub fn open(path: &Path, quorum: Option<&str>) -> Result<Option<Self>, CannotOpen> {
        let cannot = |why: String| CannotOpen { dir: path.to_owned(), why };
        let lock = lock(path)?;
        let cluster_id = cluster_id(path).map_err(|why| cannot(why.to_string()))?;
        let before = cluster_id.as_ref().and_then(|_| fs::read_to_string(path.join(QUORUM)).ok());
        match (quorum, before.as_deref().map(str::trim)) {
            (None, Some(before)) => {
                return Err(cannot(format!("it was made with `{before}`, not for one broker on its own")));
            }
            (None, _) if cluster_id.is_some() => return Err(cannot("it was made for a metadata quorum".to_owned())),
            (None, _) => return Ok(None),
            (Some(_), _) if path.join(CATALOG).exists() => {
                return Err(cannot("it was made for one broker on its own".to_owned()));
            }
            (Some(now), Some(before)) if now != before => {
                return Err(cannot(format!("it was made with `{before}`, not with `{now}`")));
            }
            (Some(_), Some(_)) => {}
            (Some(now), None) => {
                keep(&path.join(QUORUM), &format!("{now}\n")).map_err(|why| cannot(why.to_string()))?
            }
        }
        Ok(Some(Self { path: path.to_owned(), cluster_id, _lock: lock }))
    }

    /// Who votes by now, where `first` did at the first start.
    ///
    /// # Errors
    /// Where too many have lost their log dirs: the empty ones could elect one that lacks what was committed.
    pub fn voters(&self, first: &[BrokerId]) -> Result<FoundVoters, CannotOpen> {
        FoundVoters::read(&self.path, first).map_err(|why| CannotOpen { dir: self.path.clone(), why })
    }

    /// Whose log dirs have some of a topic.
    pub fn keeping_partitions(&self) -> BTreeSet<BrokerId> {
        keeping_partitions(&self.path).collect()
    }

    /// A node's log dir, with its properties beside it.
    pub fn place(&self, id: i32, is_broker: bool, addresses: [SocketAddr; 2]) -> Result<PathBuf, CannotOpen> {
        let log_dir = self.path.join(log_dir_name(id, is_broker));
        let written = fs::write(log_dir.with_extension("properties"), properties(id, is_broker, &log_dir, addresses));
        written.map(|()| log_dir).map_err(|why| CannotOpen { dir: self.path.clone(), why: why.to_string() })
    }
}

fn keep(file: &Path, text: &str) -> io::Result<()> {
    fs::write(file, text)?;
    // With its name.
    file.ancestors().take(2).try_for_each(|path| fs::File::open(path)?.sync_all())
}

fn cluster_id(path: &Path) -> io::Result<Option<String>> {
    let mut entries = fs::read_dir(path)?.map(|entry| Ok(entry?.path())).collect::<io::Result<Vec<_>>>()?;
    entries.sort();
    let mut documents = entries.iter().filter_map(|dir| fs::read(dir.join(META_PROPERTIES)).ok());
    Ok(documents.find_map(|document| Some(MetaProperties::parse(&document)?.cluster_id)))
}

/// What Kafka's tools read of a node beside its log dir: `kafka-metadata-quorum add-controller` takes it as its config.
fn properties(id: i32, is_broker: bool, log_dir: &Path, [clients, peers]: [SocketAddr; 2]) -> String {
    let (roles, door) = match is_broker {
        true => ("broker,controller", format!("PLAINTEXT://{clients},")),
        false => ("controller", String::new()),
    };
    format!(
        "process.roles={roles}\nnode.id={id}\nlisteners={door}{LISTENER_NAME}://{peers}\n\
         controller.listener.names={LISTENER_NAME}\nlog.dirs={}\n",
        path_property(log_dir)
    )
}
