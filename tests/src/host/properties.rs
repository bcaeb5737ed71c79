//! What a `server.properties` of Apache Kafka says, as far as this host goes by it.

use std::{num::NonZeroU32, time::Duration};

use ottla_core::{
    config::{BrokerConfig, ConfigError},
    effect::Address,
    ids::BrokerId,
    log::DirOptions,
    node::cluster::ClusterOptions,
};

/// Where clients are sent, if not to where the broker listens: to a proxy, a port that is forwarded, another name of this machine.
const ADVERTISED: &str = "advertised.listeners";

/// What a number sets.
type Set<T> = fn(&mut T, u64);

/// What a member of the quorum is started with. No client is told of these, and a broker on its own has no use for them.
const QUORUM: [(&str, Set<ClusterOptions>); 5] = [
    ("controller.quorum.election.backoff.max.ms", |of, ms| of.quorum.election_backoff_max = Duration::from_millis(ms)),
    ("controller.quorum.election.timeout.ms", |of, ms| of.quorum.election_timeout = Duration::from_millis(ms)),
    ("controller.quorum.fetch.timeout.ms", |of, ms| of.quorum.fetch_timeout = Duration::from_millis(ms)),
    ("controller.quorum.request.timeout.ms", |of, ms| of.quorum.request_timeout = Duration::from_millis(ms)),
    ("metadata.log.max.record.bytes.between.snapshots", |of, bytes| of.snapshot_bytes = bytes),
];

/// What a log dir is opened with. No client is told of these either.
const DIR: [(&str, Set<DirOptions>); 2] = [
    ("producer.id.expiration.check.interval.ms", |of, ms| of.producer_expiration_check = Duration::from_millis(ms)),
    ("producer.id.expiration.ms", |of, ms| of.producer_expiration = Duration::from_millis(ms)),
];

/// Kafka's names for a time in other units: the row that they stand for, and their milliseconds. The finest that is said counts.
const COARSE: [(&str, &str, i64); 4] = [
    ("log.retention.hours", "log.retention.ms", 3_600_000),
    ("log.retention.minutes", "log.retention.ms", 60_000),
    ("log.roll.hours", "log.roll.ms", 3_600_000),
    ("log.roll.jitter.hours", "log.roll.jitter.ms", 3_600_000),
];

/// Kafka's names that tests commonly set, and that change nothing here which a client could see (decision 18).
const INERT: [&str; 19] = [
    "allow.everyone.if.no.acl.found",
    "background.threads",
    "controller.listener.names",
    "controller.socket.timeout.ms",
    "group.coordinator.append.linger.ms",
    "inter.broker.listener.name",
    "log.cleaner.threads",
    "log.flush.interval.ms",
    "log.index.interval.bytes",
    "log.initial.task.delay.ms",
    "log.segment.delete.delay.ms",
    "num.recovery.threads.per.data.dir",
    "num.replica.fetchers",
    "replica.high.watermark.checkpoint.interval.ms",
    "replica.socket.timeout.ms",
    "share.coordinator.state.topic.min.isr",
    "share.coordinator.state.topic.replication.factor",
    "socket.receive.buffer.bytes",
    "socket.send.buffer.bytes",
];

/// What cannot be turned off.
const ALWAYS: [&str; 2] = ["controlled.shutdown.enable", "log.cleaner.enable"];

/// What the host is told in another way, and how.
const OTHERWISE: [(&str, &str); 9] = [
    ("broker.id", "brokers are numbered from 1"),
    ("node.id", "brokers are numbered from 1"),
    ("listener.security.protocol.map", "it speaks PLAINTEXT only"),
    ("listeners", "it listens on 127.0.0.1, where --port says"),
    ("log.dir", "records are kept where --data says"),
    ("log.dirs", "records are kept where --data says"),
    ("controller.quorum.voters", "the quorum is as --brokers and --controllers say"),
    ("zookeeper.connect", "the quorum is as --brokers and --controllers say"),
    ("process.roles", "the quorum is as --brokers and --controllers say"),
];

/// # Errors
/// The first name that is not known, or value that cannot be.
pub fn broker_config(properties: &[(String, String)]) -> Result<BrokerConfig, ConfigError> {
    let mut config = BrokerConfig::default();
    for (coarse, fine, unit) in COARSE {
        for (_, value) in properties.iter().filter(|(name, _)| name == coarse) {
            let why = |_| ConfigError::InvalidValue { name: coarse, why: "Not a number of type INT".to_owned() };
            let count: i32 = value.trim().parse().map_err(why)?;
            config.set(fine, &(i64::from(count) * unit).max(-1).to_string())?;
        }
    }
    for (name, value) in properties {
        if let Some((name, how)) = OTHERWISE.into_iter().find(|(known, _)| known == name) {
            return Err(ConfigError::InvalidValue { name, why: how.to_owned() });
        }
        match ALWAYS.into_iter().find(|known| known == name) {
            Some(_) if value.trim().eq_ignore_ascii_case("true") => {}
            Some(name) => return Err(ConfigError::InvalidValue { name, why: "it is always true".to_owned() }),
            None if is_inert(name) || COARSE.iter().any(|(coarse, ..)| coarse == name) => {}
            None if name == ADVERTISED => drop(listener(value)?),
            None if one_of(&QUORUM, name, value)?.is_some() || one_of(&DIR, name, value)?.is_some() => {}
            None => config.set(name, value)?,
        }
    }
    Ok(config)
}

/// Where clients are told that a broker is, by where it listens. The properties are of the first, and the others' ports follow its;
/// port 0 is the one listened at.
pub(super) fn advertised(
    properties: &[(String, String)],
    broker: BrokerId,
) -> Result<impl FnOnce(Address) -> Address + use<>, ConfigError> {
    let said = properties.iter().rfind(|(name, _)| name == ADVERTISED);
    let mut said = said.map(|(_, value)| listener(value)).transpose()?;
    if let Some(Address { port: port @ 1.., .. }) = &mut said {
        let why = format!("the port of broker {} would be above 65535", broker.0);
        let own = u16::try_from(i64::from(*port) + i64::from(broker.0.max(1) - 1));
        *port = own.map_err(|_| ConfigError::InvalidValue { name: ADVERTISED, why })?;
    }
    Ok(|own| match said {
        Some(Address { host, port: 0 }) => Address { host, ..own },
        said => said.unwrap_or(own),
    })
}

fn listener(value: &str) -> Result<Address, ConfigError> {
    let parse = || {
        let (host, port) = value.trim().strip_prefix("PLAINTEXT://")?.rsplit_once(':')?;
        let host = host.strip_circumfix('[', ']').unwrap_or(host);
        let is_name = host.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-._:%".contains(&byte));
        (is_name && (1..=253).contains(&host.len()))
            .then_some(Address { host: host.to_owned(), port: port.parse().ok()? })
    };
    let why = "it is one listener, PLAINTEXT://HOST:PORT; the other brokers' ports follow".to_owned();
    parse().ok_or(ConfigError::InvalidValue { name: ADVERTISED, why })
}

/// Sets what the properties say of the quorum. `broker_config` has refused those that cannot be.
pub(super) fn set_quorum(options: &mut ClusterOptions, properties: &[(String, String)]) {
    for (set, number) in properties.iter().filter_map(|(name, value)| one_of(&QUORUM, name, value).ok()?) {
        set(options, number);
    }
    // A leader that has nothing to say must not be taken for dead.
    let quorum = &mut options.quorum;
    quorum.fetch_wait = quorum.fetch_wait.min(quorum.fetch_timeout.min(quorum.request_timeout) / 4);
}

/// What the properties say of a log dir. `broker_config` has refused those that cannot be.
pub(super) fn dir_options(properties: &[(String, String)]) -> DirOptions {
    let mut options = DirOptions::default();
    for (set, number) in properties.iter().filter_map(|(name, value)| one_of(&DIR, name, value).ok()?) {
        set(&mut options, number);
    }
    options
}

fn one_of<T>(table: &[(&'static str, Set<T>)], name: &str, value: &str) -> Result<Option<(Set<T>, u64)>, ConfigError> {
    let Some(&(name, set)) = table.iter().find(|(known, _)| *known == name) else { return Ok(None) };
    let why = |_| ConfigError::InvalidValue { name, why: format!("it is a number from 1 to {}", u32::MAX) };
    Ok(Some((set, value.trim().parse::<NonZeroU32>().map_err(why)?.get().into())))
}

/// Whether it is taken, and changes nothing.
pub fn is_inert(name: &str) -> bool {
    INERT.contains(&name)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn owned(properties: &[(&str, &str)]) -> Vec<(String, String)> {
        properties.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect()
    }

    fn of(properties: &[(&str, &str)]) -> Result<BrokerConfig, String> {
        broker_config(&owned(properties)).map_err(|why| why.to_string())
    }

    #[test]
    fn the_finest_unit_counts_in_whatever_order() {
        let retention = |properties: &[(&str, &str)]| of(properties).unwrap().retention.0;
        assert_eq!(retention(&[("log.retention.hours", "2")]), Some(7_200_000));
        assert_eq!(retention(&[("log.retention.minutes", "1"), ("log.retention.hours", "2")]), Some(60_000));
        assert_eq!(retention(&[("log.retention.ms", "5"), ("log.retention.minutes", "1")]), Some(5));
        assert_eq!(retention(&[("log.retention.hours", "-1")]), None);
    }

    #[test]
    fn a_fetch_of_the_quorum_waits_for_less_than_its_time_out() {
        let name = "controller.quorum.fetch.timeout.ms";
        let mut options = ClusterOptions::new(Default::default(), crate::host::address_of(([127, 0, 0, 1], 1).into()));
        set_quorum(&mut options, &[(name.to_owned(), "400".to_owned())]);
        assert_eq!([options.quorum.fetch_timeout, options.quorum.fetch_wait], [400, 100].map(Duration::from_millis));
        assert_eq!(of(&[(name, "400")]), Ok(BrokerConfig::default()));
        assert_eq!(of(&[(name, "0")]).unwrap_err(), format!("{name}: it is a number from 1 to 4294967295"));
    }

    #[test]
    fn each_name_sets_its_own_part_of_the_quorum() {
        let mut options = ClusterOptions::new(Default::default(), crate::host::address_of(([127, 0, 0, 1], 1).into()));
        let properties = [
            ("controller.quorum.election.backoff.max.ms", "11"),
            ("controller.quorum.election.timeout.ms", "12"),
            ("controller.quorum.request.timeout.ms", "16"),
            ("metadata.log.max.record.bytes.between.snapshots", "14"),
        ];
        set_quorum(&mut options, &owned(&properties));
        let quorum = options.quorum;
        let times = [quorum.election_backoff_max, quorum.election_timeout, quorum.request_timeout, quorum.fetch_wait];
        assert_eq!((times, options.snapshot_bytes), ([11, 12, 16, 4].map(Duration::from_millis), 14));
    }

    #[test]
    fn producers_are_forgotten_when_it_is_said() {
        let properties = [("producer.id.expiration.ms", "5"), ("producer.id.expiration.check.interval.ms", "7")];
        let dir = dir_options(&owned(&properties));
        assert_eq!([dir.producer_expiration, dir.producer_expiration_check], [5, 7].map(Duration::from_millis));
        assert_eq!(of(&properties), Ok(BrokerConfig::default()));
        assert!(of(&[("producer.id.expiration.ms", "0")]).is_err());
    }

    #[test]
    fn clients_are_sent_where_it_is_said() {
        let told = |listener: &str, broker| {
            let properties = [(ADVERTISED, listener)];
            of(&properties)?;
            let own = Address { host: "127.0.0.1".to_owned(), port: 7 };
            let tell = advertised(&owned(&properties), BrokerId(broker)).map_err(|why| why.to_string())?;
            let Address { host, port } = tell(own);
            Ok::<_, String>(format!("{host} {port}"))
        };
        assert_eq!(told("PLAINTEXT://proxy:9092", 1).unwrap(), "proxy 9092");
        assert_eq!(told("PLAINTEXT://[::1]:9092", 3).unwrap(), "::1 9094");
        assert_eq!(told("PLAINTEXT://localhost:0", 3).unwrap(), "localhost 7");
        assert!(told("PLAINTEXT://proxy:65534", 3).unwrap_err().contains("broker 3 would be above 65535"));
        for wrong in ["proxy:1", "SSL://proxy:1", "PLAINTEXT://:1", "PLAINTEXT://a:65536", "PLAINTEXT://a:1,B://b:2"] {
            assert!(told(wrong, 1).unwrap_err().contains("PLAINTEXT://HOST:PORT"), "{wrong}");
        }
    }

    #[test]
    fn nothing_is_passed_over_that_a_client_could_see() {
        assert_eq!(of(&[("num.replica.fetchers", "4"), ("log.cleaner.enable", "true")]), Ok(BrokerConfig::default()));
        assert_eq!(of(&[("log.cleaner.enable", "false")]).unwrap_err(), "log.cleaner.enable: it is always true");
        assert_eq!(of(&[("log.dirs", "/x")]).unwrap_err(), "log.dirs: records are kept where --data says");
        assert_eq!(of(&[("no.such", "1")]).unwrap_err(), "unknown config `no.such`");
        assert!(INERT.iter().chain(&ALWAYS).all(|name| BrokerConfig::row(name).is_none()));
    }
}
