//! Apache Kafka's tools against three of our brokers: they print what they print against three of Apache Kafka.
//!
//! Differs from Kafka: features that are not built are not listed (`share.version`, `streams.version`);
//! `metadata.version` begins at 4.4; APIs of shares, tokens and credentials are UNSUPPORTED; `log.retention.ms`
//! has a default.

mod compacted;
mod configs;
mod controller;
mod kills;
mod moves;
mod quorum;
mod streams;
mod topics;
mod voters;

use std::{
    net::SocketAddr,
    sync::{Mutex, MutexGuard, PoisonError},
};

use ottla_tests::program::Program;

use super::{apache::apache_cluster, tool::Tool};
use crate::HOST;

const STATUS: &[&str] = &["describe", "--status"];

fn start() -> Program {
    Program::start(HOST, &["--brokers", "3", "--port", "0"])
}

/// Both clusters, and what one tool says of each.
struct Both {
    ours: Program,
    /// Apache Kafka's is shared, and what is set on all of it shows in what tools say.
    _alone: MutexGuard<'static, ()>,
}

impl Both {
    fn start() -> Self {
        static APACHE: Mutex<()> = Mutex::new(());
        let alone = APACHE.lock().unwrap_or_else(PoisonError::into_inner);
        Self { ours: start(), _alone: alone }
    }

    /// Ours first. `broker`: which one is asked, from 0 on.
    fn addresses(&self, broker: usize) -> [SocketAddr; 2] {
        [self.ours.addresses()[broker], apache_cluster()[broker]]
    }

    fn said(&self, broker: usize, tool: Tool, arguments: &[&str]) -> [String; 2] {
        self.addresses(broker).map(|address| tool.said(address, arguments))
    }
}

/// The value behind a label of `kafka-metadata-quorum describe --status`.
fn value<'a>(status: &'a str, label: &str) -> &'a str {
    let found = status.lines().find_map(|line| line.strip_prefix(label)?.strip_prefix(':'));
    found.unwrap_or_else(|| panic!("no {label} in {status}")).trim()
}
