//! What is said on the command line.

use std::path::PathBuf;

use clap::{Parser, Subcommand, ValueEnum};
use ottla_tests::host::{BrokerArguments, ClusterOptions, config};

/// Unless others are given. Only a segment that is full is compacted, and with Kafka's 100 MiB each of these topics may take 5 GB
/// a broker. The largest batch fits.
const IN_MEMORY: [&str; 2] = ["offsets.topic.segment.bytes=2097152", "transaction.state.log.segment.bytes=2097152"];

/// As many as a test or a tab needs.
const BROKERS_MAX: u16 = 100;

/// Kafka brokers on 127.0.0.1. Standard input takes `kill N`, `pause N`, `resume N`, `stop N` and `start N`, a line each
#[derive(Debug, Parser)]
#[command(version, args_conflicts_with_subcommands = true, disable_help_subcommand = true)]
pub struct Arguments {
    #[command(subcommand)]
    pub only: Option<Only>,
    #[command(flatten)]
    pub cluster: ClusterArguments,
}

#[derive(Debug, Subcommand)]
pub enum Only {
    /// One broker, as `--processes` starts each. It ends when its standard input does
    #[command(hide = true)]
    Broker(BrokerArguments),
}

#[derive(Debug, clap::Args)]
pub struct ClusterArguments {
    /// How many brokers
    #[arg(long, default_value_t = 1)]
    brokers: u16,
    /// How many of them vote in the metadata quorum: three of three and more, one of two, if not told. A single broker has a
    /// quorum, and with it quotas and features that can be changed, only if told
    #[arg(long)]
    voters: Option<u16>,
    /// So many nodes more, numbered behind the brokers, vote in their place and keep no partitions
    #[arg(long, default_value_t = 0)]
    controllers: u16,
    /// Each broker is a process of its own, which `kill N` ends by SIGKILL and `pause N` stops; needs --data
    #[arg(long)]
    processes: bool,
    /// Where clients connect to the first broker, the others' ports follow; 0 takes any free ones
    #[arg(long, default_value_t = 19092)]
    port: u16,
    /// Keep records in files under this directory, which is made if it is missing
    #[arg(long, value_name = "DIR")]
    data: Option<PathBuf>,
    /// Kafka's configs by name; may be given several times
    #[arg(long = "config", value_name = "NAME=VALUE")]
    configs: Vec<String>,
    /// Where the brokers stand, one after the other (`broker.rack`), as in A,B,C
    #[arg(long, value_delimiter = ',')]
    racks: Vec<String>,
    /// Where records are kept: files if there is a data directory, otherwise memory
    #[arg(long)]
    storage: Option<StorageKind>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum StorageKind {
    Memory,
    Files,
}

impl ClusterArguments {
    /// # Errors
    /// What cannot be had, in words.
    pub fn options(self) -> Result<ClusterOptions, String> {
        let brokers = self.brokers;
        let controllers = self.controllers;
        if !(1..=BROKERS_MAX).contains(&brokers) {
            return Err(format!("at least one broker is needed, and at most {BROKERS_MAX}"));
        }
        if controllers > BROKERS_MAX || (controllers > 0 && self.voters.is_some()) {
            return Err(format!("controllers vote, all of them and nobody else, and there are at most {BROKERS_MAX}"));
        }
        let voters = self.voters.or((brokers > 1).then_some(if brokers < 3 { 1 } else { 3 }));
        if let Some(voters) = voters.filter(|voters| !(1..=brokers).contains(voters)) {
            return Err(format!("of {brokers} brokers at least one votes and at most all do: --voters {voters}"));
        }
        let dir = match (self.storage, self.data) {
            (None | Some(StorageKind::Files), Some(dir)) => Some(dir),
            (None | Some(StorageKind::Memory), None) => None,
            (Some(StorageKind::Files), None) => return Err("--storage files needs --data DIR".to_owned()),
            (Some(StorageKind::Memory), Some(_)) => {
                return Err("--storage memory keeps nothing under --data".to_owned());
            }
        };
        let program = match (self.processes, &dir) {
            (true, None) => return Err("--processes needs --data DIR: a process takes its memory along".to_owned()),
            (true, Some(_)) => Some(std::env::current_exe().map_err(|why| why.to_string())?),
            (false, _) => None,
        };
        let own = IN_MEMORY.into_iter().filter(|_| dir.is_none());
        let configs = own.chain(self.configs.iter().map(String::as_str)).map(config).collect::<Result<_, String>>()?;
        Ok(ClusterOptions { brokers, controllers, voters, port: self.port, dir, program, configs, racks: self.racks })
    }
}
