//! The command line of a broker's process.

use std::{ffi::OsString, path::PathBuf};

use clap::Args;
use ottla_core::{effect::Address, ids::BrokerId};

use crate::host::{Membership, Options, StorageOption};

/// What follows `ottla-host broker`: one broker, told everything that its host decided.
#[derive(Clone, Debug, Args)]
pub struct BrokerArguments {
    #[arg(long)]
    id: i32,
    /// Where clients connect
    #[arg(long)]
    port: u16,
    /// Its log dir
    #[arg(long, value_name = "DIR")]
    data: PathBuf,
    #[arg(long = "config", value_name = "NAME=VALUE", value_parser = config)]
    configs: Vec<(String, String)>,
    /// Of the cluster that it is a member of
    #[arg(long, allow_hyphen_values = true)]
    cluster_id: Option<String>,
    /// Those of its peers that vote
    #[arg(long = "voter", value_name = "ID")]
    voters: Vec<i32>,
    /// Those that have lost their log dirs
    #[arg(long, value_name = "ID")]
    emptied: Vec<i32>,
    /// Those that keep partitions
    #[arg(long = "broker", value_name = "ID")]
    brokers: Vec<i32>,
    /// Where the members reach each other, itself among them
    #[arg(long = "peer", value_name = "ID@HOST:PORT", value_parser = peer)]
    peers: Vec<(BrokerId, Address)>,
}

/// A config as it is given on a command line.
///
/// # Errors
/// In words, where it is not of the form `NAME=VALUE`.
pub fn config(text: &str) -> Result<(String, String), String> {
    let (name, value) = text.split_once('=').ok_or_else(|| format!("--config {text}: not of the form NAME=VALUE"))?;
    Ok((name.trim().to_owned(), value.to_owned()))
}

/// As `controller.quorum.voters` has them.
fn peer(text: &str) -> Result<(BrokerId, Address), String> {
    let parsed = text.split_once('@').and_then(|(id, address)| {
        let (host, port) = address.rsplit_once(':')?;
        Some((BrokerId(id.parse().ok()?), Address { host: host.to_owned(), port: port.parse().ok()? }))
    });
    parsed.ok_or_else(|| format!("--peer {text}: not of the form ID@HOST:PORT"))
}

impl BrokerArguments {
    /// The whole line, from `broker` on. A broker in memory has none: it would end with its process.
    pub(super) fn write(options: &Options) -> Vec<OsString> {
        let StorageOption::Files(dir) = &options.storage else { panic!("a process keeps its records in files") };
        let mut line: Vec<OsString> = vec!["broker".into()];
        let mut add = |name: &str, value: OsString| line.extend([OsString::from(name), value]);
        add("--id", options.id.to_string().into());
        add("--port", options.port.to_string().into());
        add("--data", dir.into());
        for (name, value) in &options.configs {
            add("--config", format!("{name}={value}").into());
        }
        if let Some(Membership { cluster_id, peers, voters, emptied, brokers }) = &options.membership {
            add("--cluster-id", cluster_id.into());
            for (name, ids) in [("--voter", voters), ("--emptied", emptied), ("--broker", brokers)] {
                ids.iter().for_each(|id| add(name, id.to_string().into()));
            }
            for (id, Address { host, port }) in peers {
                add("--peer", format!("{id}@{host}:{port}").into());
            }
        }
        line
    }

    pub fn options(self) -> Options {
        let Self { id, port, data, configs, cluster_id, voters, emptied, brokers, peers } = self;
        let membership = cluster_id.map(|cluster_id| Membership {
            cluster_id,
            peers,
            voters: voters.into_iter().map(BrokerId).collect(),
            emptied: emptied.into_iter().map(BrokerId).collect(),
            brokers: brokers.into_iter().map(BrokerId).collect(),
        });
        Options { id: BrokerId(id), port, storage: StorageOption::Files(data), configs, membership }
    }
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;

    #[derive(Parser)]
    struct Line {
        #[command(flatten)]
        arguments: BrokerArguments,
    }

    #[test]
    fn a_process_is_told_all_that_its_host_decided() {
        let address = |port| Address { host: "127.0.0.1".to_owned(), port };
        let peers = vec![(BrokerId(1), address(9)), (BrokerId(2), address(10))];
        let alone = Options {
            id: BrokerId(2),
            port: 7,
            storage: StorageOption::Files("/a b/c".into()),
            configs: vec![("log.retention.ms".to_owned(), "-1".to_owned())],
            membership: None,
        };
        let voters = vec![BrokerId(1), BrokerId(2)];
        // An id may begin with a dash.
        let broker = Membership {
            cluster_id: "-x_".to_owned(),
            peers,
            voters,
            emptied: vec![BrokerId(1)],
            brokers: vec![BrokerId(2)],
        };
        let controller = Membership { brokers: vec![BrokerId(1)], ..broker.clone() };
        let member = |membership| Options { membership: Some(membership), ..alone.clone() };
        for options in [member(broker), member(controller), alone.clone()] {
            let line = Line::try_parse_from(BrokerArguments::write(&options)).unwrap_or_else(|why| panic!("{why}"));
            assert_eq!(format!("{:?}", line.arguments.options()), format!("{options:?}"));
        }
    }
}
