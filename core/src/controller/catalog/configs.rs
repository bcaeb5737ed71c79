//! What topics and the broker are told while they run (KIP-339, `ConfigurationControlManager`).

use std::sync::Arc;

use super::{Catalog, Change, Refused, topics::check_topic_name};
use crate::{
    config::{BrokerConfig, TopicConfig},
    controller::config_edit::{ConfigEdit, broker_config, edited_broker, edited_topic, topic_config},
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
        edited_topic(self.topic_config_default(), &topic.overrides, edits)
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
