//! What a producer can be told (`org.apache.kafka.clients.producer.ProducerConfig`). What all clients share is in
//! `client/options.rs`.

use std::time::Duration;

use super::{
    ConfigError,
    batch::Compression,
    configs,
    value::{Kind, Value, int_millis, named, positive},
};

/// When a batch counts as kept.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Acks {
    /// At once; nobody says that it is.
    None = 0,
    /// When the leader has it.
    Leader = 1,
    /// When every in-sync replica has it.
    #[default]
    All = -1,
}

/// Who chooses the partition of a record that names none (`partitioner.class`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum PartitionerClass {
    /// By the key, or one partition after the other as batches are filled (KIP-794).
    #[default]
    BuiltIn,
    /// Each record goes to the next partition, whatever its key.
    RoundRobin,
}

configs! { ProducerConfig;
    /// When a batch counts as kept.
    acks: Acks = "acks", false, "all";
    /// Bytes of a batch before it is closed; a larger record is a batch of its own.
    batch_bytes: u32 = "batch.size", false, "16384";
    /// Bytes of all batches that are not answered.
    buffer_bytes: u64 = "buffer.memory", false, "33554432";
    /// The codec that batches are compressed with.
    compression: Compression = "compression.type", false, "none";
    /// From the moment a record is in a batch until it is given up.
    delivery_timeout: Duration = "delivery.timeout.ms", false, "120000", int_millis;
    /// Whether a batch is kept once however often it is sent. Only with `acks=all`.
    is_idempotent: bool = "enable.idempotence", false, "true";
    /// How long a batch that is not full waits for more records.
    linger: Duration = "linger.ms", false, "5";
    /// How long a record may wait for its topic to be known and for room in the buffer, and a step of a transaction for its end.
    block_max: Duration = "max.block.ms", false, "60000";
    /// Requests to one broker that are not answered.
    in_flight_max: u32 = "max.in.flight.requests.per.connection", false, "5", positive;
    /// Bytes of a record, and of the batches that travel in one request.
    request_bytes_max: u32 = "max.request.size", false, "1048576";
    /// Whether partitions whose batches pile up are chosen less often.
    is_adaptive: bool = "partitioner.adaptive.partitioning.enable", false, "true";
    /// Who chooses the partition of a record that names none.
    partitioner: PartitionerClass = "partitioner.class", false, "";
    /// Whether records with a key go where those without one go.
    ignores_keys: bool = "partitioner.ignore.keys", false, "false";
    /// How often a batch is sent again.
    retries: u32 = "retries", false, "2147483647";
    /// After so long without an end the coordinator aborts a transaction.
    transaction_timeout: Duration = "transaction.timeout.ms", false, "60000", int_millis;
    /// Who writes under it does so in transactions, and fences whoever did before. Not set: without them.
    transactional_id: String = "transactional.id", false, "", named;
}

impl ProducerConfig {
    pub fn is_transactional(&self) -> bool {
        !self.transactional_id.is_empty()
    }

    /// The defaults with these set.
    ///
    /// # Errors
    /// As the Java client: idempotence that is asked for and cannot be had, a delivery that ends before its first request.
    pub fn with(configs: &[(&str, &str)], request_timeout: Duration) -> Result<Self, ConfigError> {
        let mut config = Self::default();
        for (name, value) in configs {
            config.set(name, value.trim())?;
        }
        let is_transactional = config.is_transactional();
        let is_set = |name: &str| configs.iter().any(|(set, _)| *set == name);
        let wrong = |name, why: &str| Err(ConfigError::InvalidValue { name, why: why.to_owned() });
        if is_transactional && !config.is_idempotent {
            return wrong("transactional.id", "a transactional producer needs enable.idempotence");
        }
        if config.is_idempotent && (is_transactional || is_set("enable.idempotence")) {
            if config.acks != Acks::All {
                return wrong("acks", "an idempotent producer needs all");
            }
            if config.retries == 0 {
                return wrong("retries", "an idempotent producer needs more than 0");
            }
        }
        // Since Kafka 4.0 this one does not switch idempotence off without a word.
        if config.is_idempotent && config.in_flight_max > IDEMPOTENT_IN_FLIGHT_MAX {
            return wrong("max.in.flight.requests.per.connection", "an idempotent producer needs 5 or fewer");
        }
        config.is_idempotent &= config.retries > 0;
        // What need not wait is tried before its time is over.
        config.block_max = config.block_max.max(Duration::from_millis(1));
        let least = config.linger.saturating_add(request_timeout);
        if config.delivery_timeout < least {
            if is_set("delivery.timeout.ms") {
                return wrong("delivery.timeout.ms", "is less than linger.ms and request.timeout.ms together");
            }
            config.delivery_timeout = least;
        }
        Ok(config)
    }
}

/// Batches of a producer that a broker remembers of each partition: those that may come again.
pub(crate) const IDEMPOTENT_IN_FLIGHT_MAX: u32 = 5;

impl Value for Acks {
    const KIND: Kind = Kind::String;
    fn parse(text: &str) -> Result<Self, String> {
        match text {
            "all" | "-1" => Ok(Self::All),
            "1" => Ok(Self::Leader),
            "0" => Ok(Self::None),
            _ => Err("String must be one of: all, -1, 0, 1".to_owned()),
        }
    }
    fn print(&self) -> String {
        match self {
            Self::All => "all",
            Self::Leader => "1",
            Self::None => "0",
        }
        .to_owned()
    }
}

impl Value for Compression {
    const KIND: Kind = Kind::String;
    fn parse(text: &str) -> Result<Self, String> {
        Self::named(text).ok_or_else(|| "String must be one of: none, gzip, snappy, lz4, zstd".to_owned())
    }
    fn print(&self) -> String {
        self.name().to_owned()
    }
}

/// The Java client's name of its own class, which has no other form.
const ROUND_ROBIN: &str = "org.apache.kafka.clients.producer.RoundRobinPartitioner";

impl Value for PartitionerClass {
    const KIND: Kind = Kind::String;
    fn parse(text: &str) -> Result<Self, String> {
        match text {
            "" => Ok(Self::BuiltIn),
            ROUND_ROBIN => Ok(Self::RoundRobin),
            _ => Err(format!("there is only {ROUND_ROBIN}, and none")),
        }
    }
    fn print(&self) -> String {
        match self {
            Self::BuiltIn => "",
            Self::RoundRobin => ROUND_ROBIN,
        }
        .to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const REQUEST_TIMEOUT: Duration = Duration::from_secs(30);

    fn with(configs: &[(&str, &str)]) -> Result<ProducerConfig, ConfigError> {
        ProducerConfig::with(configs, REQUEST_TIMEOUT)
    }

    #[test]
    fn idempotence_is_refused_only_to_who_asked_for_it() {
        assert_eq!(with(&[]), Ok(ProducerConfig::default()));
        for (name, value) in [("acks", "1"), ("retries", "0")] {
            let Err(ConfigError::InvalidValue { name: refused, .. }) =
                with(&[(name, value), ("enable.idempotence", "true")])
            else {
                panic!("{name}={value}")
            };
            assert_eq!(refused, name);
            assert!(with(&[(name, value)]).is_ok());
        }
        assert!(!with(&[("retries", "0")]).unwrap().is_idempotent);
    }

    #[test]
    fn a_delivery_lasts_as_long_as_its_first_request() {
        let config = with(&[("linger.ms", "100000")]).unwrap();
        assert_eq!(config.delivery_timeout, Duration::from_secs(130));
        assert!(with(&[("delivery.timeout.ms", "30000")]).is_err());
        assert!(with(&[("delivery.timeout.ms", "30005")]).is_ok());
    }
}
