//! What one group of the consumer protocol can be told (`GroupConfig`, KIP-848). Its members have no say in these.

use std::ops::RangeInclusive;

use super::{
    BrokerConfig, configs,
    value::{Kind, Value, positive},
};

configs! { GroupConfig;
    /// In milliseconds: a member that is silent for so long is one no more.
    session_timeout: u32 = "consumer.session.timeout.ms", true, "45000", positive;
    /// In milliseconds: how often a member is to be heard of.
    heartbeat_interval: u32 = "consumer.heartbeat.interval.ms", true, "5000", positive;
}

impl GroupConfig {
    /// What a group without configs of its own goes by.
    pub fn of_broker(broker: &BrokerConfig) -> Self {
        Self {
            session_timeout: broker.consumer_session_timeout,
            heartbeat_interval: broker.consumer_heartbeat_interval,
        }
    }

    /// The broker's config that a group goes by where it does not set `name` itself.
    pub fn synonym(name: &str) -> Option<&'static str> {
        BrokerConfig::row(&format!("group.{name}")).map(|row| row.name)
    }

    /// The value of a row, and what a broker lets a group set it to.
    pub fn bounded(&mut self, name: &str, broker: &BrokerConfig) -> Option<(&mut u32, RangeInclusive<u32>)> {
        match name {
            "consumer.session.timeout.ms" => Some((
                &mut self.session_timeout,
                broker.consumer_session_timeout_min..=broker.consumer_session_timeout_max,
            )),
            "consumer.heartbeat.interval.ms" => Some((
                &mut self.heartbeat_interval,
                broker.consumer_heartbeat_interval_min..=broker.consumer_heartbeat_interval_max,
            )),
            _ => None,
        }
    }
}

/// `group.consumer.migration.policy` of a broker. A group without members goes either way, whatever it says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MigrationPolicy {
    Bidirectional,
    /// From the classic protocol to the consumer protocol only.
    Upgrade,
    /// Back only.
    Downgrade,
    /// Neither way, and no group has members of both protocols.
    Disabled,
}

impl MigrationPolicy {
    pub fn may_upgrade(self) -> bool {
        matches!(self, Self::Bidirectional | Self::Upgrade)
    }

    pub fn may_downgrade(self) -> bool {
        matches!(self, Self::Bidirectional | Self::Downgrade)
    }
}

impl Value for MigrationPolicy {
    const KIND: Kind = Kind::String;
    fn parse(text: &str) -> Result<Self, String> {
        let all = [Self::Bidirectional, Self::Upgrade, Self::Downgrade, Self::Disabled];
        let found = all.into_iter().find(|policy| policy.print().eq_ignore_ascii_case(text.trim()));
        found.ok_or_else(|| {
            "String must be one of (case insensitive): DISABLED, DOWNGRADE, UPGRADE, BIDIRECTIONAL".into()
        })
    }
    fn print(&self) -> String {
        match self {
            Self::Bidirectional => "bidirectional",
            Self::Upgrade => "upgrade",
            Self::Downgrade => "downgrade",
            Self::Disabled => "disabled",
        }
        .to_owned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_row_has_its_synonym_and_its_bounds() {
        let broker = BrokerConfig::default();
        for row in GroupConfig::ROWS {
            let synonym = GroupConfig::synonym(row.name).and_then(BrokerConfig::row).expect(row.name);
            assert_eq!((row.default, row.kind), (synonym.default, synonym.kind), "{}", row.name);
            let mut config = GroupConfig::default();
            let (value, bounds) = config.bounded(row.name, &broker).expect(row.name);
            assert!(value.to_string() == row.default && bounds.contains(value), "{}", row.name);
        }
    }
}
