//! IncrementalAlterConfigs (key 44, versions 0–1)
//!
//! Behaviour
//! - Sets, unsets, appends to and subtracts from the configs of topics, groups and brokers (KIP-339). All edits of one
//!   resource are made or none; a resource that is named twice is refused.
//! - A group need not exist, and keeps its configs when it is deleted. A member goes by them from its next heartbeat on (KIP-848).
//! - A list that is not set is appended to, and subtracted from, as its default is.
//! - The answer waits until storage has the change.
//! - With `validate_only` everything is checked and nothing done.
//!
//! Versions
//! - 1 flexible
//!
//! Differs from Kafka
//! - A broker on its own takes no defaults for all brokers (the broker's empty name).
//! - In a cluster any broker takes the configs of another; Kafka wants that broker itself to be asked (INVALID_REQUEST).
//! - In a cluster a broker's id may have zeros in front only up to 11 characters: INVALID_REQUEST.
//! - Configs that no client sees at work (`flush.ms`, `preallocate`, `index.interval.bytes` …) are kept and change nothing.
//! - `errors.deadletterqueue.group.enable` is INVALID_CONFIG.
//! - Client metrics and loggers have no configs: INVALID_REQUEST. A group has its session timeout and its heartbeat interval.
//! - Of 10,000 groups at most configs are kept, and of none whose id has more than 1,000 bytes: POLICY_VIOLATION.
//! - The values of one resource's configs may have 2 KiB together, a topic's 512 bytes more for each partition: POLICY_VIOLATION.
//! - Segments and the cleaner's buffer may be smaller than Kafka's 1 MiB, and `log.retention.ms` may be 0.
//! - Threads go to any number at once, up to 10,000 for IO and 1,000 for the network; Kafka's are at most doubled or halved.
//! - Empty items of `cleanup.policy` are passed over, where Kafka refuses them. As a ratio, floating point's "not a number"
//!   is refused, where Kafka takes it.
//! - A broker on its own takes a `min.insync.replicas` for itself; Kafka refuses that while it keeps eligible leader replicas.
//! - A config of a broker that is not known is refused; Kafka keeps whatever a broker is told.
//! - An operation that does not exist is INVALID_REQUEST; there Kafka is at a loss (UNKNOWN_SERVER_ERROR).

use kafka_wire::{
    IncrementalAlterConfigsRequest, IncrementalAlterConfigsResponse,
    incremental_alter_configs_request::AlterConfigsResource,
    incremental_alter_configs_response::AlterConfigsResourceResponse,
};
use kafka_wire_core::{KafkaEncode, StrBytes};

use super::{
    Ask, Handled,
    describe_configs::{BROKER_RESOURCE, GROUP_RESOURCE, ResourceName, TOPIC_RESOURCE, resource_key},
    named_twice,
};
use crate::{
    broker::{Topics, decide::Due},
    controller::{
        Catalog, Change, ConfigAlteration, ConfigEdit, ConfigOperation, Controller, Decision, Refused,
        image::{ConfigResource, ResourceKind},
    },
    error::ErrorCode,
    turn::Turn,
};

/// The request has no timeout of its own; this is the default of the clients' `default.api.timeout.ms`.
const TIMEOUT_MS: i32 = 60_000;

/// What a resource is told, by this API and by AlterConfigs.
pub(super) type Row = AlterConfigsResourceResponse;

impl Topics {
    pub(in crate::broker) fn on_incremental_alter_configs(
        &mut self,
        turn: &mut Turn<'_>,
        ask: Ask,
        request: IncrementalAlterConfigsRequest,
    ) -> Handled {
        self.alter_configs(turn, ask, &request, response)
    }

    /// Does what `request` says, whichever API said it; `answer` puts it in that one's words.
    pub(super) fn alter_configs<R: KafkaEncode>(
        &mut self,
        turn: &mut Turn<'_>,
        ask: Ask,
        request: &IncrementalAlterConfigsRequest,
        answer: impl Fn(Vec<Row>) -> R,
    ) -> Handled {
        let mut changes = Vec::new();
        let mut rows = Vec::with_capacity(request.resources.len());
        let twice = named_twice(request.resources.iter().map(key));
        for resource in &request.resources {
            let edited = match twice.contains(&key(resource)) {
                false => self.alter_asked(resource, request.validate_only, &mut changes),
                true => Err(Refused::new(ErrorCode::InvalidRequest, "Each resource must appear at most once.")),
            };
            rows.push(told(turn, ask, resource, edited));
        }
        if changes.is_empty() {
            return ask.reply(&answer(rows));
        }
        let version = self.carry_out(turn, changes);
        ask.after_commit(version, TIMEOUT_MS, |error| {
            let mut rows = rows.clone();
            for row in rows.iter_mut().filter(|row| row.error_code == 0) {
                row.error_code = error.map_or(0, ErrorCode::code);
            }
            answer(rows)
        })
    }

    fn alter_asked(
        &mut self,
        resource: &AlterConfigsResource,
        validate_only: bool,
        changes: &mut Vec<Change>,
    ) -> Result<(), Refused> {
        let edits = edits(resource)?;
        let name = &*resource.resource_name;
        match resource.resource_type {
            TOPIC_RESOURCE if name.is_empty() => {
                let why = "Default topic resources are not allowed.";
                return Err(Refused::new(ErrorCode::InvalidRequest, why));
            }
            TOPIC_RESOURCE if validate_only => drop(self.catalog.plan_topic_configs(name, &edits)?),
            TOPIC_RESOURCE => changes.extend(self.catalog.configure_topic(name, &edits)?),
            GROUP_RESOURCE if validate_only => drop(self.catalog.plan_group_configs(name, &edits)?),
            GROUP_RESOURCE => changes.extend(self.catalog.configure_group(name, &edits)?),
            BROKER_RESOURCE => {
                check_altered_broker(&self.catalog, name)?;
                match validate_only {
                    true => drop(self.catalog.plan_broker_configs(&edits)?),
                    false => changes.extend(self.catalog.configure_broker(&edits)?),
                }
            }
            other => {
                let why = format!("Unknown resource type {other}");
                return Err(Refused::new(ErrorCode::InvalidRequest, why));
            }
        }
        Ok(())
    }
}

/// A broker is told about itself only.
fn check_altered_broker(catalog: &Catalog, name: &str) -> Result<(), Refused> {
    let why = match name.parse::<i32>() {
        Ok(id) if id == catalog.broker.0 => return Ok(()),
        Ok(_) => format!("Unexpected broker id, expected {}, but received {name}", catalog.broker),
        Err(_) if name.is_empty() => "A broker on its own takes no defaults for all brokers: name it.".to_owned(),
        Err(_) => format!("Node id must be an integer, but it is: {name}"),
    };
    Err(Refused::new(ErrorCode::InvalidRequest, why))
}

fn key(resource: &AlterConfigsResource) -> (i8, ResourceName<'_>) {
    resource_key(resource.resource_type, &resource.resource_name)
}

fn edits(resource: &AlterConfigsResource) -> Result<Vec<ConfigEdit>, Refused> {
    let edits = resource.configs.iter().map(|config| {
        let unknown =
            || Refused::new(ErrorCode::InvalidRequest, format!("Unknown operation {}", config.config_operation));
        Ok(ConfigEdit {
            name: config.name.to_string(),
            operation: ConfigOperation::from_number(config.config_operation).ok_or_else(unknown)?,
            value: config.value.as_deref().map(str::to_owned),
        })
    });
    edits.collect()
}

/// What the controller decides.
pub(in crate::broker) fn decide(
    turn: &mut Turn<'_>,
    controller: &Controller<Due>,
    ask: Ask,
    request: IncrementalAlterConfigsRequest,
) -> Decision<Due> {
    let decision = decide_rows(turn, controller, ask, &request);
    decision.map(|rows| ask.due(&response(rows), &refusal(&request, ErrorCode::NotController)))
}

/// `decide`, whichever API asked.
pub(super) fn decide_rows(
    turn: &mut Turn<'_>,
    controller: &Controller<Due>,
    ask: Ask,
    request: &IncrementalAlterConfigsRequest,
) -> Decision<Vec<Row>> {
    let twice = named_twice(request.resources.iter().map(key));
    let mut alterations = Vec::new();
    let checked: Vec<Result<(), Refused>> = request
        .resources
        .iter()
        .map(|resource| match twice.contains(&key(resource)) {
            true => Err(Refused::new(ErrorCode::InvalidRequest, "Each resource must appear at most once.")),
            false => alteration(resource).map(|alteration| alterations.push(alteration)),
        })
        .collect();
    controller.alter_configs(&alterations, request.validate_only).map(|altered| {
        let mut altered = altered.into_iter();
        let rows = request.resources.iter().zip(checked).map(|(resource, checked)| {
            let edited = checked.and_then(|()| altered.next().unwrap_or(Ok(())));
            told(turn, ask, resource, edited)
        });
        rows.collect()
    })
}

/// Every resource is told the same.
pub(in crate::broker) fn refusal(
    request: &IncrementalAlterConfigsRequest,
    error: ErrorCode,
) -> IncrementalAlterConfigsResponse {
    let refused = request.resources.iter().map(|resource| {
        let mut row = row(resource);
        row.error_code = error.code();
        row
    });
    response(refused.collect())
}

fn response(rows: Vec<Row>) -> IncrementalAlterConfigsResponse {
    let mut response = IncrementalAlterConfigsResponse::default();
    response.responses = rows;
    response
}

fn told(turn: &mut Turn<'_>, ask: Ask, resource: &AlterConfigsResource, edited: Result<(), Refused>) -> Row {
    let mut row = row(resource);
    if let Err(refused) = edited {
        row.error_code = ask.refuse(turn, refused.error);
        row.error_message = refused.message.map(StrBytes::from);
    }
    row
}

fn row(resource: &AlterConfigsResource) -> Row {
    let mut row = Row::default();
    row.resource_type = resource.resource_type;
    row.resource_name = resource.resource_name.clone();
    // Its default is empty text, which would be a message.
    row.error_message = None;
    row
}

fn alteration(resource: &AlterConfigsResource) -> Result<ConfigAlteration, Refused> {
    let unknown =
        || Refused::new(ErrorCode::InvalidRequest, format!("Unknown resource type {}", resource.resource_type));
    let kind = ResourceKind::from_number(resource.resource_type).ok_or_else(unknown)?;
    let name = (&*resource.resource_name).into();
    Ok(ConfigAlteration { resource: ConfigResource { kind, name }, edits: edits(resource)? })
}
