//! What topics, groups and the broker are told while they run (KIP-339, `ConfigurationControlManager`).

use std::sync::Arc;

use super::{Catalog, Change, Refused, follow::values, topics::check_topic_name};
use crate::{
    config::{BrokerConfig, GroupConfig, TopicConfig},
    controller::{
        config_edit::{
            ConfigEdit, broker_config, edited_broker, edited_group, edited_topic, group_config, topic_config,
        },
        image::{ConfigResource, ResourceKind},
    },
    error::ErrorCode,
    ids::TopicId,
    sorted::SortedMap,
};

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
        edited_topic(self.topic_config_default(), (topic.partitions, &topic.overrides), edits)
    }

    pub fn configure_topic(&mut self, topic: &str, edits: &[ConfigEdit]) -> Result<Vec<Change>, Refused> {
        let overrides = self.plan_topic_configs(topic, edits)?;
        let config = Arc::new(self.topic_config(&overrides)?);
        let id = self.names.get(topic).unwrap_or(TopicId::ZERO);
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

    /// What was set for a group, whether or not there is one.
    pub fn group_overrides(&self, group: &str) -> SortedMap<String, String> {
        match self.image() {
            Some(image) => values(image, &ConfigResource::group(group)),
            None => self.group_overrides.get(group).cloned().unwrap_or_default(),
        }
    }

    pub fn group_config(&self, group: &str) -> GroupConfig {
        group_config(&self.config, &self.group_overrides(group))
    }

    /// The names of all resources of a kind for which something is set, of those that need not exist for that.
    pub fn configured(&self, kind: ResourceKind) -> Vec<String> {
        match self.image() {
            Some(image) => {
                let of_kind = image.configs().iter().filter(|(resource, _)| resource.kind == kind);
                of_kind.map(|(resource, _)| resource.name.to_string()).collect()
            }
            None if kind == ResourceKind::Group => self.group_overrides.keys().cloned().collect(),
            None => Vec::new(),
        }
    }

    /// What a group's own configs would be after the edits. Changes nothing.
    pub fn plan_group_configs(&self, group: &str, edits: &[ConfigEdit]) -> Result<SortedMap<String, String>, Refused> {
        edited_group(&self.config, (group, &self.group_overrides(group)), edits, self.group_overrides.len())
    }

    pub fn configure_group(&mut self, group: &str, edits: &[ConfigEdit]) -> Result<Vec<Change>, Refused> {
        match self.plan_group_configs(group, edits)? {
            overrides if overrides.is_empty() => self.group_overrides.remove(group),
            overrides => self.group_overrides.insert(group.to_owned(), overrides),
        };
        self.version += 1;
        Ok(vec![Change::GroupConfigured])
    }

    /// The broker's values have changed, which topics go by where they do not set their own.
    pub(super) fn refresh_topic_configs(&mut self) {
        let default = self.topic_config_default();
        for topic in self.topics.values_mut() {
            let mut config = default.clone();
            for (name, value) in &topic.overrides {
                // Checked when it was taken, by whoever decided. It may be inert, or of another build that has more.
                _ = config.set(name, value);
            }
            topic.config = Arc::new(config);
        }
    }

    pub(super) fn broker_config(&self, overrides: &SortedMap<String, String>) -> Result<BrokerConfig, Refused> {
        broker_config(&self.started_config, overrides)
    }
}
