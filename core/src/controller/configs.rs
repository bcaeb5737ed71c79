//! What is set while the cluster runs, for topics, groups, single brokers and all brokers (KIP-339, `ConfigurationControlManager`).

use std::sync::Arc;

use super::{
    Controller, Decision,
    catalog::{Refused, check_topic_name},
    config_edit::{ConfigEdit, ConfigOperation, edited_broker, edited_group, edited_topic},
    draft::Draft,
    features::ELIGIBLE_LEADER_REPLICAS,
    image::{ConfigResource, Image, ResourceKind},
    rules::MIN_IN_SYNC,
};
use crate::{
    config::TopicConfig,
    error::ErrorCode,
    ids::BrokerId,
    record::internal::metadata::{ClearElrRecord, ConfigRecord, MetadataRecord},
    sorted::SortedMap,
};

/// A sign and ten digits.
const BROKER_NAME_BYTES_MAX: usize = 11;

/// All edits of one resource, which are made together or not at all.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConfigAlteration {
    pub resource: ConfigResource,
    pub edits: Vec<ConfigEdit>,
}

impl<A> Controller<A> {
    /// IncrementalAlterConfigs: each resource is altered or refused for itself, in the order asked. Resources that are there
    /// twice are the caller's to refuse.
    ///
    /// # Errors
    /// Each of one resource: `UnknownTopicOrPartition`, `BrokerIdNotRegistered`, `InvalidConfig`, `InvalidRequest`,
    /// `InvalidTopicException`, `PolicyViolation`.
    pub fn alter_configs(
        &self,
        alterations: &[ConfigAlteration],
        validate_only: bool,
    ) -> Decision<Vec<Result<(), Refused>>> {
        let mut draft = self.draft();
        let results = alterations.iter().map(|alteration| draft.alter_config(alteration)).collect();
        draft.each(results, validate_only)
    }
}

impl Draft<'_> {
    fn alter_config(&mut self, alteration: &ConfigAlteration) -> Result<(), Refused> {
        let ConfigAlteration { resource, edits } = alteration;
        let current = own_values(&self.image, resource);
        let wanted = match resource.kind {
            ResourceKind::Topic => self.edited_topic(&resource.name, &current, edits)?,
            ResourceKind::Broker => self.edited_broker(resource, &current, edits)?,
            ResourceKind::Group => {
                let configured = self.image.configs().resources();
                edited_group(&self.rules.options.config, (&resource.name, &current), edits, configured)?
            }
            ResourceKind::ClientMetrics => {
                let why = format!("Unknown resource type {}", resource.kind as i8);
                return Err(Refused::new(ErrorCode::InvalidRequest, why));
            }
        };
        self.check_batch(edits.len() + 1)?;
        let mut is_min_in_sync_set = false;
        for edit in edits {
            let value = wanted.get(&edit.name);
            // A broker takes a value again though it is the same: what it read beside it may be another (KAFKA-14136).
            if value != current.get(&edit.name) || resource.kind == ResourceKind::Broker {
                self.set_config(resource, &edit.name, value.map(|value| value.as_str().into()));
                is_min_in_sync_set |= edit.name == MIN_IN_SYNC;
            }
        }
        if is_min_in_sync_set && self.is_elr_enabled() {
            let topic_name = if resource.kind == ResourceKind::Topic { Arc::clone(&resource.name) } else { "".into() };
            self.push(MetadataRecord::ClearElr(ClearElrRecord { topic_name }));
        }
        Ok(())
    }

    fn edited_topic(
        &self,
        topic: &str,
        current: &SortedMap<String, String>,
        edits: &[ConfigEdit],
    ) -> Result<SortedMap<String, String>, Refused> {
        if topic.is_empty() {
            return Err(Refused::new(ErrorCode::InvalidRequest, "Default topic resources are not allowed."));
        }
        check_topic_name(topic)?;
        let Some(found) = self.image.topic_named(topic) else {
            let why = format!("The topic '{topic}' does not exist.");
            return Err(Refused::new(ErrorCode::UnknownTopicOrPartition, why));
        };
        edited_topic(TopicConfig::of_broker(self.broker_config()), (found.count(), current), edits)
    }

    fn edited_broker(
        &self,
        resource: &ConfigResource,
        current: &SortedMap<String, String>,
        edits: &[ConfigEdit],
    ) -> Result<SortedMap<String, String>, Refused> {
        self.check_broker(&resource.name)?;
        let wanted = edited_broker(&self.rules.options.config, current, edits)?;
        self.check_min_in_sync(resource, edits)?;
        Ok(wanted)
    }

    /// Who is eligible depends on it, so all brokers must go by the same.
    fn check_min_in_sync(&self, resource: &ConfigResource, edits: &[ConfigEdit]) -> Result<(), Refused> {
        let Some(edit) = edits.iter().find(|edit| edit.name == MIN_IN_SYNC) else { return Ok(()) };
        if self.image.feature_level(ELIGIBLE_LEADER_REPLICAS) == 0 {
            return Ok(());
        }
        let refuse = |why| Err(Refused::new(ErrorCode::InvalidConfig, why));
        match (resource.name.is_empty(), edit.operation) {
            (false, _) => refuse("Broker-level min.insync.replicas cannot be altered while ELR is enabled."),
            (true, ConfigOperation::Delete) => {
                refuse("Cluster-level min.insync.replicas cannot be removed while ELR is enabled.")
            }
            (true, _) => Ok(()),
        }
    }

    fn check_broker(&self, name: &str) -> Result<(), Refused> {
        if name.is_empty() {
            return Ok(());
        }
        // P3: each spelling is a resource of its own, as in Kafka.
        let Some(id) = name.parse::<i32>().ok().filter(|_| name.len() <= BROKER_NAME_BYTES_MAX) else {
            let why = format!("Node id must be an integer, but it is: {name}");
            return Err(Refused::new(ErrorCode::InvalidRequest, why));
        };
        if id < 0 {
            return Err(Refused::new(ErrorCode::InvalidRequest, "Invalid negative broker ID."));
        }
        let id = BrokerId(id);
        if self.image.broker(id).is_some() || self.image.controllers().contains_key(&id) {
            return Ok(());
        }
        Err(Refused::new(ErrorCode::BrokerIdNotRegistered, format!("No broker with id {id} found.")))
    }

    fn set_config(&mut self, resource: &ConfigResource, name: &str, value: Option<Arc<str>>) {
        self.push(MetadataRecord::Config(ConfigRecord {
            resource_type: resource.kind as i8,
            resource_name: Arc::clone(&resource.name),
            name: name.into(),
            value,
        }));
    }

    /// Eligible replicas begin to be kept: the least size of an in-sync set becomes the cluster's, and no single broker's.
    pub fn fix_min_in_sync(&mut self) {
        let all = ConfigResource::all_brokers();
        if self.image.configs().value(&all, MIN_IN_SYNC).is_none() {
            let value = self.rules.options.config.min_in_sync_replicas.to_string();
            self.set_config(&all, MIN_IN_SYNC, Some(value.into()));
        }
        let is_single = |resource: &&ConfigResource| resource.kind == ResourceKind::Broker && !resource.name.is_empty();
        let resources = self.image.configs().iter().filter(|(_, values)| values.contains_key(MIN_IN_SYNC));
        let single: Vec<_> = resources.map(|(resource, _)| resource).filter(is_single).cloned().collect();
        single.iter().for_each(|resource| self.set_config(resource, MIN_IN_SYNC, None));
    }
}

fn own_values(image: &Image, resource: &ConfigResource) -> SortedMap<String, String> {
    let values = image.configs().get(resource).into_iter().flatten();
    values.map(|(name, value)| (name.to_string(), value.to_string())).collect()
}
