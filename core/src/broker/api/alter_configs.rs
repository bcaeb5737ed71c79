//! AlterConfigs (key 33, versions 0–2)
//!
//! Behaviour
//! - Gives a resource exactly these configs: what is set on it and not named is unset. For clients from before
//!   IncrementalAlterConfigs, which does the work.
//!
//! Versions
//! - 2 flexible
//!
//! Differs from Kafka
//! - As IncrementalAlterConfigs does.

use kafka_wire::{
    AlterConfigsRequest, AlterConfigsResponse, IncrementalAlterConfigsRequest,
    alter_configs_request::AlterConfigsResource as Asked,
    alter_configs_response::AlterConfigsResourceResponse,
    incremental_alter_configs_request::{AlterConfigsResource, AlterableConfig},
};
use kafka_wire_core::StrBytes;

use super::{
    Ask, Handled,
    describe_configs::{BROKER_RESOURCE, GROUP_RESOURCE, TOPIC_RESOURCE, resource_key},
    incremental_alter_configs::{Row, decide_rows},
    named_twice,
};
use crate::{
    broker::{Topics, decide::Due},
    controller::{
        ConfigOperation, Controller, Decision,
        image::{ConfigResource, ResourceKind},
    },
    error::ErrorCode,
    turn::Turn,
};

impl Topics {
    pub(in crate::broker) fn on_alter_configs(
        &mut self,
        turn: &mut Turn<'_>,
        ask: Ask,
        request: AlterConfigsRequest,
    ) -> Handled {
        let edits = as_edits(&request, |resource| {
            let name = &*resource.resource_name;
            let set = match resource.resource_type {
                TOPIC_RESOURCE => self.catalog.topic_named(name).map(|topic| topic.overrides.clone()),
                GROUP_RESOURCE => Some(self.catalog.group_overrides(name)),
                BROKER_RESOURCE => Some(self.catalog.broker_overrides().clone()),
                _ => None,
            };
            set.unwrap_or_default().keys().cloned().collect()
        });
        self.alter_configs(turn, ask, &edits, response)
    }
}

/// What the controller decides.
pub(in crate::broker) fn decide(
    turn: &mut Turn<'_>,
    controller: &Controller<Due>,
    ask: Ask,
    request: AlterConfigsRequest,
) -> Decision<Due> {
    let edits = as_edits(&request, |resource| {
        let name = (&*resource.resource_name).into();
        let of = ResourceKind::from_number(resource.resource_type).map(|kind| ConfigResource { kind, name });
        let set = of.and_then(|of| controller.decided().configs().get(&of));
        set.into_iter().flat_map(|set| set.keys().map(ToString::to_string)).collect()
    });
    let decision = decide_rows(turn, controller, ask, &edits);
    decision.map(|rows| ask.due(&response(rows), &refusal(&request, ErrorCode::NotController)))
}

/// Every resource is told the same.
pub(in crate::broker) fn refusal(request: &AlterConfigsRequest, error: ErrorCode) -> AlterConfigsResponse {
    let mut response = AlterConfigsResponse::default();
    let refused = request.resources.iter().map(|resource| {
        let mut told = AlterConfigsResourceResponse::default();
        (told.error_code, told.error_message) = (error.code(), None);
        (told.resource_type, told.resource_name) = (resource.resource_type, resource.resource_name.clone());
        told
    });
    response.responses = refused.collect();
    response
}

fn response(rows: Vec<Row>) -> AlterConfigsResponse {
    let mut response = AlterConfigsResponse::default();
    let told = rows.into_iter().map(|row| {
        let mut told = AlterConfigsResourceResponse::default();
        (told.error_code, told.error_message) = (row.error_code, row.error_message);
        (told.resource_type, told.resource_name) = (row.resource_type, row.resource_name);
        told
    });
    response.responses = told.collect();
    response
}

/// The same as IncrementalAlterConfigs says it. `set`: the names of what is set on a resource.
fn as_edits(request: &AlterConfigsRequest, set: impl Fn(&Asked) -> Vec<String>) -> IncrementalAlterConfigsRequest {
    let edit = |name: StrBytes, operation: ConfigOperation, value: Option<StrBytes>| {
        let mut edit = AlterableConfig::default();
        (edit.name, edit.config_operation, edit.value) = (name, operation as i8, value);
        edit
    };
    let twice =
        named_twice(request.resources.iter().map(|asked| resource_key(asked.resource_type, &asked.resource_name)));
    let resources = request.resources.iter().map(|asked| {
        let mut resource = AlterConfigsResource::default();
        (resource.resource_type, resource.resource_name) = (asked.resource_type, asked.resource_name.clone());
        // It will be refused, and a few bytes would stand for all that is set each time.
        if twice.contains(&resource_key(asked.resource_type, &asked.resource_name)) {
            return resource;
        }
        let wanted = asked.configs.iter();
        let wanted = wanted.map(|config| edit(config.name.clone(), ConfigOperation::Set, config.value.clone()));
        let is_wanted = |name: &String| asked.configs.iter().any(|config| &*config.name == name.as_str());
        let others = set(asked).into_iter().filter(|name| !is_wanted(name));
        let others = others.map(|name| edit(StrBytes::from(name), ConfigOperation::Delete, None));
        resource.configs = wanted.chain(others).collect();
        resource
    });
    let mut edits = IncrementalAlterConfigsRequest::default();
    (edits.resources, edits.validate_only) = (resources.collect(), request.validate_only);
    edits
}

#[cfg(test)]
mod tests;
