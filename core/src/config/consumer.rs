//! What a consumer can be told (`org.apache.kafka.clients.consumer.ConsumerConfig`). What all clients share is in
//! `client/options.rs`.
//!
//! Differs from the Java client: `partition.assignment.strategy` takes Kafka's own assignors, and at least one.

use std::time::Duration;

use super::{
    ConfigError, configs,
    topic::check_name,
    value::{Kind, Value, int_millis, named, positive},
};

/// Where a partition is read from that the group has not read, or no longer can from where it was (`auto.offset.reset`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum OffsetReset {
    Earliest,
    #[default]
    Latest,
    /// The application is told.
    None,
    /// From the first record that is no older than this (KIP-1106).
    ByDuration(Duration),
}

/// Which records are given out (`isolation.level`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum IsolationLevel {
    #[default]
    ReadUncommitted = 0,
    /// None of a transaction that is open or was aborted.
    ReadCommitted = 1,
}

/// How members of a group agree on who reads what (`group.protocol`).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum GroupProtocol {
    /// One of them says so.
    #[default]
    Classic,
    /// Their coordinator does (KIP-848).
    Consumer,
}

/// How the leader of a classic group assigns partitions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Assignor {
    /// Of each topic a run to each member.
    Range,
    /// One partition after the other to one member after the other.
    RoundRobin,
    /// As even as it can be, and as much as can be stays where it is.
    Sticky,
    /// The same, and nobody gives up what he keeps.
    CooperativeSticky,
}

/// `partition.assignment.strategy`, the best first.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Assignors(pub Vec<Assignor>);

configs! { ConsumerConfig;
    /// How often it is committed how far the application has come.
    auto_commit_interval: Duration = "auto.commit.interval.ms", false, "5000", int_millis;
    /// Where it stands: it reads from replicas that stand there too, if brokers know of any (KIP-392).
    rack: String = "client.rack", false, "";
    /// Where a partition is read from that the group has not read.
    offset_reset: OffsetReset = "auto.offset.reset", false, "latest";
    /// Whether it is committed without being asked for how far the application has come.
    is_auto_commit: bool = "enable.auto.commit", false, "true";
    /// Bytes of an answer to one request.
    fetch_bytes_max: u32 = "fetch.max.bytes", false, "52428800";
    /// How long a broker waits for `fetch.min.bytes`.
    fetch_wait_max: Duration = "fetch.max.wait.ms", false, "500", int_millis;
    /// Bytes that a broker waits for.
    fetch_bytes_min: u32 = "fetch.min.bytes", false, "1";
    /// The group that it shares its topics with.
    group: String = "group.id", false, "", named;
    /// Under which name it comes back into the group after a while, to what it had.
    instance: String = "group.instance.id", false, "", |name| check_name(name);
    /// How the group agrees on who reads what.
    protocol: GroupProtocol = "group.protocol", false, "classic";
    /// Who assigns partitions, by its name among the coordinator's.
    remote_assignor: String = "group.remote.assignor", false, "";
    /// How often a member of a classic group says that it is there.
    heartbeat_interval: Duration = "heartbeat.interval.ms", false, "3000", int_millis;
    /// Which records are given out.
    isolation: IsolationLevel = "isolation.level", false, "read_uncommitted";
    /// Bytes of one partition in an answer.
    partition_bytes_max: u32 = "max.partition.fetch.bytes", false, "1048576";
    /// After this without a poll the application counts as stuck, and others read what it had.
    poll_interval_max: Duration = "max.poll.interval.ms", false, "300000", |span| positive(span).and(int_millis(span));
    /// Records that one poll gives.
    poll_records_max: u32 = "max.poll.records", false, "500", positive;
    /// How members of a classic group can have their partitions assigned.
    assignors: Assignors = "partition.assignment.strategy", false, "org.apache.kafka.clients.consumer.RangeAssignor,org.apache.kafka.clients.consumer.CooperativeStickyAssignor";
    /// After this without a heartbeat others read what the member of a classic group had.
    session_timeout: Duration = "session.timeout.ms", false, "45000", int_millis;
}

impl ConsumerConfig {
    /// The defaults with these set.
    ///
    /// # Errors
    /// As the Java client: what cannot be committed without a group is not promised to be, and what one protocol has is not
    /// set for the other.
    pub fn with(configs: &[(&str, &str)]) -> Result<Self, ConfigError> {
        let mut config = Self::default();
        for (name, value) in configs {
            config.set(name, value.trim())?;
        }
        let wrong = |name, why: &str| Err(ConfigError::InvalidValue { name, why: why.to_owned() });
        let is_set = |name: &str| configs.iter().any(|(set, value)| *set == name && !value.trim().is_empty());
        if config.group.is_empty() {
            if config.is_auto_commit && is_set("enable.auto.commit") {
                return wrong("enable.auto.commit", "without a group.id nothing is committed");
            }
            config.is_auto_commit = false;
        }
        let of_others: &[&str] = match config.protocol {
            GroupProtocol::Classic => &["group.remote.assignor"],
            GroupProtocol::Consumer => {
                &["heartbeat.interval.ms", "session.timeout.ms", "partition.assignment.strategy"]
            }
        };
        if let Some(name) = Self::ROWS.iter().map(|row| row.name).find(|name| of_others.contains(name) && is_set(name))
        {
            return wrong(name, "the group.protocol does not have it");
        }
        if !config.group.is_empty() && config.heartbeat_interval >= config.session_timeout {
            return wrong("heartbeat.interval.ms", "Heartbeat must be set lower than the session timeout");
        }
        Ok(config)
    }
}

impl Value for OffsetReset {
    const KIND: Kind = Kind::String;
    fn parse(text: &str) -> Result<Self, String> {
        match text {
            "earliest" => Ok(Self::Earliest),
            "latest" => Ok(Self::Latest),
            "none" => Ok(Self::None),
            _ => text
                .strip_prefix("by_duration:")
                .and_then(parse_duration)
                .map(Self::ByDuration)
                .ok_or_else(|| "must be one of earliest, latest, none, by_duration:PnDTnHnMn.nS".to_owned()),
        }
    }
    fn print(&self) -> String {
        match self {
            Self::Earliest => "earliest".to_owned(),
            Self::Latest => "latest".to_owned(),
            Self::None => "none".to_owned(),
            Self::ByDuration(time) => format!("by_duration:PT{}S", time.as_secs_f64()),
        }
    }
}

/// Of ISO 8601 what `java.time.Duration` reads, but for signs: days, hours, minutes and seconds, these with a fraction.
fn parse_duration(text: &str) -> Option<Duration> {
    let (days, times) = match text.strip_prefix('P')?.split_once('T') {
        Some((days, times)) if !times.is_empty() => (days, times),
        Some(_) => return None,
        None => (text.strip_prefix('P')?, ""),
    };
    let mut seconds = 0.0;
    let mut parts = 0;
    for (mut left, units) in [(days, &[('D', 86_400.0)][..]), (times, &[('H', 3_600.0), ('M', 60.0), ('S', 1.0)][..])] {
        for (unit, worth) in units {
            let Some((number, rest)) = left.split_once(*unit) else { continue };
            let is_number = number.bytes().all(|byte| byte.is_ascii_digit() || (*unit == 'S' && byte == b'.'));
            seconds += number.parse::<f64>().ok().filter(|_| is_number)? * worth;
            (left, parts) = (rest, parts + 1);
        }
        if !left.is_empty() {
            return None;
        }
    }
    Duration::try_from_secs_f64(seconds).ok().filter(|_| parts > 0)
}

impl Value for GroupProtocol {
    const KIND: Kind = Kind::String;
    fn parse(text: &str) -> Result<Self, String> {
        match text {
            text if text.eq_ignore_ascii_case("classic") => Ok(Self::Classic),
            text if text.eq_ignore_ascii_case("consumer") => Ok(Self::Consumer),
            _ => Err("String must be one of (case insensitive): CONSUMER, CLASSIC".to_owned()),
        }
    }
    fn print(&self) -> String {
        match self {
            Self::Classic => "classic",
            Self::Consumer => "consumer",
        }
        .to_owned()
    }
}

impl Assignor {
    pub const ALL: [Self; 4] = [Self::Range, Self::RoundRobin, Self::Sticky, Self::CooperativeSticky];

    /// As members of a group call it.
    pub fn name(self) -> &'static str {
        match self {
            Self::Range => "range",
            Self::RoundRobin => "roundrobin",
            Self::Sticky => "sticky",
            Self::CooperativeSticky => "cooperative-sticky",
        }
    }

    fn class(self) -> &'static str {
        match self {
            Self::Range => "org.apache.kafka.clients.consumer.RangeAssignor",
            Self::RoundRobin => "org.apache.kafka.clients.consumer.RoundRobinAssignor",
            Self::Sticky => "org.apache.kafka.clients.consumer.StickyAssignor",
            Self::CooperativeSticky => "org.apache.kafka.clients.consumer.CooperativeStickyAssignor",
        }
    }
}

impl Value for Assignors {
    const KIND: Kind = Kind::List;
    fn parse(text: &str) -> Result<Self, String> {
        let find = |class: &str| Assignor::ALL.into_iter().find(|assignor| assignor.class() == class.trim());
        let all: Option<Vec<_>> = text.split(',').map(find).collect();
        all.map(Self).ok_or_else(|| "must be classes of Kafka's own assignors".to_owned())
    }
    fn print(&self) -> String {
        self.0.iter().map(|assignor| assignor.class()).collect::<Vec<_>>().join(",")
    }
}

impl Value for IsolationLevel {
    const KIND: Kind = Kind::String;
    fn parse(text: &str) -> Result<Self, String> {
        match text {
            "read_uncommitted" => Ok(Self::ReadUncommitted),
            "read_committed" => Ok(Self::ReadCommitted),
            _ => Err("String must be one of: read_committed, read_uncommitted".to_owned()),
        }
    }
    fn print(&self) -> String {
        match self {
            Self::ReadUncommitted => "read_uncommitted",
            Self::ReadCommitted => "read_committed",
        }
        .to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nothing_is_committed_without_a_group() {
        assert!(!ConsumerConfig::with(&[]).unwrap().is_auto_commit);
        assert!(ConsumerConfig::with(&[("group.id", "g")]).unwrap().is_auto_commit);
        assert!(ConsumerConfig::with(&[("enable.auto.commit", "true")]).is_err());
        for name in ["group.id", "group.instance.id"] {
            assert!(ConsumerConfig::with(&[(name, "")]).is_err());
        }
        assert!(ConsumerConfig::with(&[("max.poll.records", "0")]).is_err());
    }

    #[test]
    fn what_one_protocol_has_is_not_set_for_the_other() {
        let by = |protocol, name, value| {
            ConsumerConfig::with(&[("group.id", "g"), ("group.protocol", protocol), (name, value)])
        };
        assert!(by("classic", "session.timeout.ms", "10000").is_ok());
        assert!(by("Consumer", "group.remote.assignor", "range").is_ok());
        for (name, value) in [
            ("session.timeout.ms", "10000"),
            ("heartbeat.interval.ms", "1"),
            ("partition.assignment.strategy", "org.apache.kafka.clients.consumer.StickyAssignor"),
        ] {
            assert!(by("consumer", name, value).is_err(), "{name}");
        }
        assert!(by("classic", "group.remote.assignor", "range").is_err());
        assert!(by("classic", "heartbeat.interval.ms", "45000").is_err());
        assert!(by("classic", "partition.assignment.strategy", "range").is_err());
        assert!(by("kafka", "group.id", "g").is_err());
    }

    #[test]
    fn a_reset_reads_back_from_its_text() {
        let by = |seconds| OffsetReset::ByDuration(Duration::from_secs_f64(seconds));
        let known = [
            ("earliest", OffsetReset::Earliest),
            ("none", OffsetReset::None),
            ("by_duration:PT1H30M", by(5400.0)),
            ("by_duration:P2D", by(172_800.0)),
            ("by_duration:P1DT0.5S", by(86_400.5)),
        ];
        for (text, reset) in known {
            assert_eq!(OffsetReset::parse(text), Ok(reset), "{text}");
            assert_eq!(OffsetReset::parse(&reset.print()), Ok(reset), "{text}");
        }
        for text in
            ["", "soon", "by_duration:", "by_duration:P", "by_duration:PT", "by_duration:PT1X", "by_duration:PT-1S"]
        {
            assert!(OffsetReset::parse(text).is_err(), "{text}");
        }
    }
}
