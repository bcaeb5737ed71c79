//! What topics and the broker are told while they run (KIP-339, `ConfigurationControlManager`).

use std::sync::Arc;

use super::{Catalog, Change, Refused, topics::check_topic_name};
use crate::{
    config::{
        BrokerConfig, ConfigError, TopicConfig,
        value::{Kind, items},
    },
    error::ErrorCode,
    ids::TopicId,
    sorted::{SortedMap, SortedSet},
};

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

impl Catalog {
    /// What the broker was started with, before anything was set while it ran.
    pub fn started_config(&self) -> &BrokerConfig {
        &self.started_config
    }

    /// What the broker goes by now.
    pub fn running_config(&self) -> &BrokerConfig {
        &self.config
    }

    /// What a topic without overrides is told.
    pub fn topic_config_default(&self) -> TopicConfig {
        TopicConfig::of_broker(&self.config)
    }

    pub(super) fn topic_config(&self, overrides: &SortedMap<String, String>) -> Result<TopicConfig, Refused> {
        topic_config(self.topic_config_default(), overrides)
    }

    /// What a topic's own configs would be after the edits. Changes nothing.
    pub fn plan_topic_configs(&self, topic: &str, edits: &[ConfigEdit]) -> Result<SortedMap<String, String>, Refused> {
        let unknown =
            || Refused::new(ErrorCode::UnknownTopicOrPartition, format!("The topic '{topic}' does not exist."));
        check_topic_name(topic)?;
        let topic = self.topic_named(topic).ok_or_else(unknown)?;
        edited_topic(self.topic_config_default(), &topic.overrides, edits)
    }

    pub fn configure_topic(&mut self, topic: &str, edits: &[ConfigEdit]) -> Result<Vec<Change>, Refused> {
        let overrides = self.plan_topic_configs(topic, edits)?;
        let config = Arc::new(self.topic_config(&overrides)?);
        let id = self.names.get(topic).copied().unwrap_or(TopicId::ZERO);
        let Some(topic) = self.topics.get_mut(&id) else { return Ok(Vec::new()) };
        (topic.overrides, topic.config) = (overrides, config);
        self.version += 1;
        Ok(vec![Change::TopicConfigured(id)])
    }

    /// What was set on the broker while it ran.
    pub fn broker_overrides(&self) -> &SortedMap<String, String> {
        &self.broker_overrides
    }

    /// What the broker's own configs would be after the edits. Changes nothing.
    pub fn plan_broker_configs(&self, edits: &[ConfigEdit]) -> Result<SortedMap<String, String>, Refused> {
        edited_broker(&self.started_config, &self.broker_overrides, edits)
    }

    pub fn configure_broker(&mut self, edits: &[ConfigEdit]) -> Result<Vec<Change>, Refused> {
        let overrides = self.plan_broker_configs(edits)?;
        self.config = self.broker_config(&overrides)?;
        self.broker_overrides = overrides;
        self.refresh_topic_configs();
        self.version += 1;
        Ok(vec![Change::BrokerConfigured])
    }

    /// The broker's values have changed, which topics go by where they do not set their own.
    pub(super) fn refresh_topic_configs(&mut self) {
        let default = self.topic_config_default();
        for topic in self.topics.values_mut() {
            let mut config = default.clone();
            for (name, value) in &topic.overrides {
                // Checked when it was taken, by whoever decided: of another build it may be one that this one has not.
                _ = config.set(name, value);
            }
            topic.config = Arc::new(config);
        }
    }

    pub(super) fn broker_config(&self, overrides: &SortedMap<String, String>) -> Result<BrokerConfig, Refused> {
        broker_config(&self.started_config, overrides)
    }
}

fn topic_config(mut config: TopicConfig, overrides: &SortedMap<String, String>) -> Result<TopicConfig, Refused> {
    for (name, value) in overrides {
        config.set(name, value).map_err(|why| refused("topic", value, why))?;
    }
    Ok(config)
}

/// What a topic would go by that is asked to have these configs of its own.
///
/// # Errors
/// `InvalidConfig` for a name that is not known, a value that it does not take, and values that contradict each other.
pub(in crate::controller) fn checked_topic_config(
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

fn broker_config(started: &BrokerConfig, overrides: &SortedMap<String, String>) -> Result<BrokerConfig, Refused> {
    let mut config = started.clone();
    for (name, value) in overrides {
        // Kafka has one code for a topic's bad value and another for a broker's.
        let refused = |why| Refused { error: ErrorCode::InvalidRequest, ..refused("broker", value, why) };
        config.set(name, value).map_err(refused)?;
    }
    Ok(config)
}

/// A topic's own configs after the edits, if it can have them.
pub(in crate::controller) fn edited_topic(
    default: TopicConfig,
    overrides: &SortedMap<String, String>,
    edits: &[ConfigEdit],
) -> Result<SortedMap<String, String>, Refused> {
    let overrides =
        edited(overrides, edits, "topic", |name| TopicConfig::row(name).map(|row| (row.kind, row.default)))?;
    checked_topic_config(default, &overrides)?;
    Ok(overrides)
}

/// A broker's own configs after the edits, if it can have them.
pub(in crate::controller) fn edited_broker(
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
    let overrides =
        edited(overrides, edits, "broker", |name| BrokerConfig::row(name).map(|row| (row.kind, row.default)))?;
    broker_config(started, &overrides)?;
    Ok(overrides)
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
        edited.insert(edit.name.clone(), edit.applied_to(before, kind)?);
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
