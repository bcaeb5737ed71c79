//! What becomes of the configs that are set when they are edited (KIP-339), whoever keeps them: the quorum or a catalog.

use super::catalog::Refused;
use crate::{
    config::{
        BrokerConfig, ConfigError, GroupConfig, InertConfig, TopicConfig,
        value::{Kind, items},
    },
    error::ErrorCode,
    sorted::{SortedMap, SortedSet},
};

/// Longest value that is kept, as in Kafka.
const VALUE_BYTES_MAX: usize = i16::MAX as usize;

/// All values of one resource together (P3): a number may have 32 KiB of zeros in front. Unpadded they take less than half of this,
/// but for a topic's two lists of throttled replicas, in which each partition may have 30 of them.
const VALUES_BYTES_MAX: usize = 2_048;
const VALUES_BYTES_OF_PARTITION: usize = 512;

/// Anybody can make up a group: none gets configs once so many resources have some, nor one of a longer id (P3).
const CONFIGURED_MAX: usize = 10_000;
const GROUP_ID_BYTES_MAX: usize = 1_000;

/// What one edit does (`AlterConfigOp.OpType`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ConfigOperation {
    Set,
    Delete,
    /// To a list.
    Append,
    /// From a list.
    Subtract,
}

impl ConfigOperation {
    pub fn from_number(number: i8) -> Option<Self> {
        [Self::Set, Self::Delete, Self::Append, Self::Subtract].into_iter().nth(usize::try_from(number).ok()?)
    }
}

/// One edit of one config.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConfigEdit {
    pub name: String,
    pub operation: ConfigOperation,
    pub value: Option<String>,
}

pub(super) fn topic_config(
    mut config: TopicConfig,
    overrides: &SortedMap<String, String>,
) -> Result<TopicConfig, Refused> {
    for (name, value) in overrides {
        let set = match InertConfig::row(name) {
            Some(_) => InertConfig::default().set(name, value),
            None => config.set(name, value),
        };
        set.map_err(|why| refused("topic", value, why))?;
    }
    Ok(config)
}

/// What a topic would go by that is asked to have these configs of its own.
///
/// # Errors
/// `InvalidConfig` for a name that is not known, a value that it does not take, and values that contradict each other.
pub(super) fn checked_topic_config(
    default: TopicConfig,
    overrides: &SortedMap<String, String>,
) -> Result<TopicConfig, Refused> {
    let config = topic_config(default, overrides)?;
    let (least, most) = (config.compaction_lag_min.as_millis(), config.compaction_lag_max.as_millis());
    if least > most {
        let why =
            format!("conflict topic config setting min.compaction.lag.ms ({least}) > max.compaction.lag.ms ({most})");
        return Err(Refused::new(ErrorCode::InvalidConfig, why));
    }
    Ok(config)
}

/// Whether a resource of so many partitions may keep these values. What had more `before` may be edited while it does not grow.
///
/// # Errors
/// `PolicyViolation`.
pub(super) fn check_size(
    before: &SortedMap<String, String>,
    wanted: &SortedMap<String, String>,
    partitions: i32,
) -> Result<(), Refused> {
    let bytes = |values: &SortedMap<String, String>| values.values().map(String::len).sum::<usize>();
    let bytes_max = VALUES_BYTES_MAX + VALUES_BYTES_OF_PARTITION * partitions as usize;
    if bytes(wanted) <= bytes_max.max(bytes(before)) {
        return Ok(());
    }
    let why = format!("The values of these configs may have {bytes_max} bytes together.");
    Err(Refused::new(ErrorCode::PolicyViolation, why))
}

pub(super) fn broker_config(
    started: &BrokerConfig,
    overrides: &SortedMap<String, String>,
) -> Result<BrokerConfig, Refused> {
    let mut config = started.clone();
    for (name, value) in overrides {
        // Kafka has one code for a topic's bad value and another for a broker's.
        let refused = |why| Refused { error: ErrorCode::InvalidRequest, ..refused("broker", value, why) };
        config.set(name, value).map_err(refused)?;
    }
    Ok(config)
}

/// A topic's own configs after the edits, if it can have them.
pub(super) fn edited_topic(
    default: TopicConfig,
    (partitions, overrides): (i32, &SortedMap<String, String>),
    edits: &[ConfigEdit],
) -> Result<SortedMap<String, String>, Refused> {
    let row = |name: &str| {
        let inert = || InertConfig::row(name).map(|row| (row.kind, row.default));
        TopicConfig::row(name).map(|row| (row.kind, row.default)).or_else(inert)
    };
    let wanted = edited(overrides, edits, "topic", row)?;
    checked_topic_config(default, &wanted)?;
    check_size(overrides, &wanted, partitions)?;
    Ok(wanted)
}

/// A broker's own configs after the edits, if it can have them.
pub(super) fn edited_broker(
    started: &BrokerConfig,
    overrides: &SortedMap<String, String>,
    edits: &[ConfigEdit],
) -> Result<SortedMap<String, String>, Refused> {
    let is_fixed = |edit: &&ConfigEdit| {
        edit.operation != ConfigOperation::Delete && BrokerConfig::row(&edit.name).is_some_and(|row| !row.dynamic)
    };
    if let Some(edit) = edits.iter().find(is_fixed) {
        let why = format!("Cannot update these configs dynamically: [{}]", edit.name);
        return Err(Refused::new(ErrorCode::InvalidRequest, why));
    }
    let wanted = edited(overrides, edits, "broker", |name| BrokerConfig::row(name).map(|row| (row.kind, row.default)))?;
    broker_config(started, &wanted)?;
    check_size(overrides, &wanted, 0)?;
    Ok(wanted)
}

/// What a group goes by. A broker may have been started with other bounds since it was set, and may not know all of it.
pub(super) fn group_config(broker: &BrokerConfig, overrides: &SortedMap<String, String>) -> GroupConfig {
    let mut config = GroupConfig::of_broker(broker);
    for (name, value) in overrides {
        if let (Ok(()), Some((value, bounds))) = (config.set(name, value), config.bounded(name, broker)) {
            *value = (*value).max(*bounds.start()).min(*bounds.end());
        }
    }
    config
}

/// A group's own configs after the edits, if it can have them. It need not exist. `configured`: how many resources have some.
pub(super) fn edited_group(
    broker: &BrokerConfig,
    (group, overrides): (&str, &SortedMap<String, String>),
    edits: &[ConfigEdit],
    configured: usize,
) -> Result<SortedMap<String, String>, Refused> {
    if group.is_empty() {
        return Err(Refused::new(ErrorCode::InvalidRequest, "Default group resources are not allowed."));
    }
    let wanted = edited(overrides, edits, "group", |name| GroupConfig::row(name).map(|row| (row.kind, row.default)))?;
    let invalid = |why: String| Err(Refused::new(ErrorCode::InvalidConfig, why));
    let mut config = GroupConfig::of_broker(broker);
    for (name, value) in wanted.iter().filter(|(name, _)| GroupConfig::row(name).is_some()) {
        config.set(name, value).map_err(|why| refused("group", value, why))?;
        if let Some((_, bounds)) = config.bounded(name, broker).filter(|(value, bounds)| !bounds.contains(value)) {
            return invalid(format!("{name} must be in the range {} to {} inclusive.", bounds.start(), bounds.end()));
        }
    }
    if wanted.is_empty() {
        return Ok(wanted);
    }
    if config.session_timeout <= config.heartbeat_interval {
        return invalid("consumer.session.timeout.ms must be greater than consumer.heartbeat.interval.ms".to_owned());
    }
    if overrides.is_empty() && (configured >= CONFIGURED_MAX || group.len() > GROUP_ID_BYTES_MAX) {
        let why =
            format!("Configs are kept of {CONFIGURED_MAX} groups, whose ids have {GROUP_ID_BYTES_MAX} bytes at most.");
        return Err(Refused::new(ErrorCode::PolicyViolation, why));
    }
    check_size(overrides, &wanted, 0)?;
    Ok(wanted)
}

/// What was set, after the edits. `row`: a config's kind and its default.
fn edited(
    overrides: &SortedMap<String, String>,
    edits: &[ConfigEdit],
    of: &str,
    row: fn(&str) -> Option<(Kind, &'static str)>,
) -> Result<SortedMap<String, String>, Refused> {
    let mut edited = overrides.clone();
    let mut names = SortedSet::new();
    for edit in edits {
        if !names.insert(&edit.name) {
            return Err(Refused::new(ErrorCode::InvalidRequest, "Error due to duplicate config keys"));
        }
        // What is not known cannot have been set, so there is nothing to unset.
        if edit.operation == ConfigOperation::Delete {
            edited.remove(&edit.name);
            continue;
        }
        let (kind, default) =
            row(&edit.name).ok_or_else(|| refused(of, "", ConfigError::UnknownName(edit.name.clone())))?;
        let before = overrides.get(&edit.name).map_or(default, String::as_str);
        let value = edit.applied_to(before, kind)?;
        if value.len() > VALUE_BYTES_MAX {
            let why = format!(
                "The configuration value cannot be added because it exceeds the maximum value size of {VALUE_BYTES_MAX} bytes."
            );
            return Err(Refused::new(ErrorCode::InvalidConfig, why));
        }
        edited.insert(edit.name.clone(), value);
    }
    Ok(edited)
}

impl ConfigEdit {
    fn applied_to(&self, before: &str, kind: Kind) -> Result<String, Refused> {
        let value = self.value.as_deref().ok_or_else(|| {
            Refused::new(ErrorCode::InvalidRequest, format!("Null value not supported for : {}", self.name))
        })?;
        match (self.operation, kind) {
            (ConfigOperation::Append, Kind::List) => Ok(kind.normal(&[before, ",", value].concat())),
            (ConfigOperation::Subtract, Kind::List) => {
                let gone: SortedSet<&str> = items(value).collect();
                Ok(items(before).filter(|item| !gone.contains(item)).collect::<Vec<_>>().join(","))
            }
            (ConfigOperation::Append | ConfigOperation::Subtract, _) => {
                let operation = if self.operation == ConfigOperation::Append { "APPEND" } else { "SUBTRACT" };
                let why = format!("Can't {operation} to key {} because its type is not LIST.", self.name);
                Err(Refused::new(ErrorCode::InvalidConfig, why))
            }
            _ => Ok(value.trim().to_owned()),
        }
    }
}

/// What a client is told of a config that cannot be, in Kafka's words.
fn refused(of: &str, value: &str, why: ConfigError) -> Refused {
    let message = match why {
        ConfigError::UnknownName(name) => format!("Unknown {of} config name: {name}"),
        ConfigError::InvalidValue { name, why } => format!("Invalid value {value} for configuration {name}: {why}"),
    };
    Refused::new(ErrorCode::InvalidConfig, message)
}
