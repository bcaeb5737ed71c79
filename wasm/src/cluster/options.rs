//! What a cluster is started with, as the page gives it.

use std::time::Duration;

use ottla_core::config::BrokerConfig;
use ottla_js::error::Refusal;
use serde::Deserialize;

use crate::convert::Pairs;

const NAME_BYTES_MAX: usize = 64;
/// How many brokers a cluster can have: one on its own, which keeps a catalog, or as many as make a quorum.
pub const SIZES: [u16; 2] = [1, BROKERS];
/// Of a new cluster.
pub const BROKERS: u16 = 3;

#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct StartOptions {
    pub name: String,
    pub storage: StorageKind,
    pub durability: Durable,
    pub open: Open,
    /// `None`: as many as it has, and `BROKERS` for one that is not there.
    pub brokers: Option<u16>,
    pub workers: Workers,
    /// Broker configs, by Kafka's names, over the defaults of a tab.
    pub config: Pairs<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum StorageKind {
    IndexedDb,
    Memory,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Durable {
    Relaxed,
    Strict,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Open {
    Exclusive,
    /// Under a name of its own.
    Copy,
    /// In memory, as it stands at the start. The database is never written.
    ReadOnly,
}

/// Where its brokers run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Workers {
    /// All on this thread.
    One,
    /// Each in a Worker of its own, where it has a database and there are others.
    Each,
}

impl Default for StartOptions {
    fn default() -> Self {
        Self {
            name: "default".to_owned(),
            storage: StorageKind::IndexedDb,
            durability: Durable::Relaxed,
            open: Open::Exclusive,
            brokers: None,
            workers: Workers::One,
            config: Pairs::default(),
        }
    }
}

impl StartOptions {
    pub fn check(&self) -> Result<(), Refusal> {
        check_cluster_name(&self.name)?;
        if self.brokers.is_some_and(|brokers| !SIZES.contains(&brokers)) {
            return Err(Refusal::invalid(format!("a cluster has 1 or {BROKERS} brokers")));
        }
        if self.storage == StorageKind::Memory && self.open != Open::Exclusive {
            return Err(Refusal::invalid("a cluster in memory can only be opened as its own"));
        }
        self.broker_config(BROKERS).map(|_| ())
    }

    /// Whether they fit a cluster that was made with so many brokers.
    pub fn check_size(&self, found: u16) -> Result<u16, Refusal> {
        match self.brokers {
            Some(asked) if asked != found => {
                Err(Refusal::invalid(format!("`{}` was made with {found} brokers, not with {asked}", self.name)))
            }
            _ => Ok(found),
        }
    }

    pub fn broker_config(&self, brokers: u16) -> Result<BrokerConfig, Refusal> {
        // All brokers of a tab die together: what is acknowledged is in storage. A topic lies on all of them.
        let replication_factor_default = i32::from(brokers);
        // Most of them: whoever starts again leaves the in-sync set, and were one allowed to be left in it, all would wait
        // for that one. It costs nothing, since without most of them there is no controller either.
        let min_in_sync_replicas = u32::from(brokers / 2 + 1);
        let mut config = BrokerConfig {
            flush_messages: 1,
            replication_factor_default,
            min_in_sync_replicas,
            // Messages within a page take microseconds, and whoever has killed a broker waits for the next leader.
            broker_session_timeout: 1_500,
            broker_heartbeat_interval: 300,
            // A tab starts often and lives for minutes (decision 41).
            offsets_partitions: 6,
            transactions_partitions: 6,
            offsets_retention_check: Duration::from_secs(60),
            transactional_id_expiration_check: 60_000,
            ..BrokerConfig::default()
        };
        for (name, value) in &self.config.0 {
            config.set(name, value)?;
        }
        Ok(config)
    }
}

/// 1 to 64 of a–z, 0–9 and `-`.
pub fn check_cluster_name(name: &str) -> Result<(), Refusal> {
    let is_letter = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-';
    if (1..=NAME_BYTES_MAX).contains(&name.len()) && name.bytes().all(is_letter) {
        return Ok(());
    }
    Err(Refusal::invalid("a cluster's name is 1 to 64 of a-z, 0-9 and `-`"))
}

/// The name of the `number`th copy.
pub(super) fn copy_name(name: &str, number: u32) -> String {
    let suffix = format!("-copy-{number}");
    format!("{}{suffix}", &name[..name.len().min(NAME_BYTES_MAX - suffix.len())])
}
