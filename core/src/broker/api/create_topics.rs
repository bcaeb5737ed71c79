//! CreateTopics (key 19, versions 2–7)
//!
//! Behaviour
//! - Each topic is created or refused for itself; one that is named twice is refused.
//! - The answer waits until storage has the topics, no longer than the client's timeout.
//! - With `validate_only` everything is checked and nothing done.
//!
//! Versions
//! - 4 defaults as -1 · 5 flexible, the topic's configs · 7 topic ids
//!
//! Differs from Kafka
//! - With `validate_only` there is no id; Kafka tells one that nobody will have.
//! - `segment.bytes` may be as small as 1; Kafka wants 1 MiB.
//! - Configs that no client sees at work (`flush.ms`, `preallocate`, `index.interval.bytes` …) are kept and change nothing.
//! - `errors.deadletterqueue.group.enable` is INVALID_CONFIG.
//! - A cluster tells every config that was not asked for as a default, wherever its value was set.
//! - With a timeout of 0 the topic is created all the same; Kafka creates nothing.
//! - Of two new names that make the same metric the second is refused in one request too.
//! - A partition has 30 replicas at most, with those that a move brings; beyond them it is POLICY_VIOLATION.
//! - The values of a topic's configs may have 2 KiB together, and 512 bytes more for each partition; beyond them it is POLICY_VIOLATION.
//! - A cluster holds 4,000 topics and 10,000 partitions at most; beyond them it is POLICY_VIOLATION.

use kafka_wire::{
    CreateTopicsRequest, CreateTopicsResponse,
    create_topics_request::CreatableTopic,
    create_topics_response::{CreatableTopicConfigs, CreatableTopicResult},
};
use kafka_wire_core::{StrBytes, Uuid};

use super::{
    Ask, Handled,
    describe_configs::{ConfigSource, topic_source},
    each_once,
};
use crate::{
    broker::{Topics, decide::Due},
    config::{InertConfig, TopicConfig},
    controller::{Change, Controller, CreatedTopic, Decision, NewTopic, Refused, Topic, catalog::check_topic_name},
    error::ErrorCode,
    ids::BrokerId,
    sorted::SortedMap,
    turn::Turn,
};

/// What a request that only validates would have made so far: it needs room too.
#[derive(Default)]
struct Planned {
    topics: usize,
    partitions: i32,
}

impl Topics {
    pub(in crate::broker) fn on_create_topics(
        &mut self,
        turn: &mut Turn<'_>,
        ask: Ask,
        request: CreateTopicsRequest,
    ) -> Handled {
        let (mut changes, mut planned) = (Vec::new(), Planned::default());
        let mut results = Vec::with_capacity(request.topics.len());
        for (asked, is_twice) in each_once(&request.topics, |asked| &asked.name) {
            let made = match is_twice {
                true => Err(duplicate()),
                false if request.validate_only => self.plan_asked(asked, &mut planned),
                false => self.create_asked(turn, asked, &mut changes),
            };
            results.push(self.created_result(turn, ask, asked, made));
        }
        let answer = move |error: Option<ErrorCode>| {
            let mut response = CreateTopicsResponse::default();
            response.topics = results.clone();
            for result in response.topics.iter_mut().filter(|result| result.error_code == 0) {
                if let Some(error) = error {
                    *result = failed(result.name.clone(), error);
                }
            }
            response
        };
        if changes.is_empty() {
            return ask.reply(&answer(None));
        }
        let version = self.carry_out(turn, changes);
        ask.after_commit(version, request.timeout_ms, answer)
    }

    fn plan_asked(&self, asked: &CreatableTopic, before: &mut Planned) -> Result<Topic, Refused> {
        check_topic_name(&asked.name)?;
        let topic = self.catalog.plan_topic(&new_topic(asked)?)?;
        let with_it =
            Planned { topics: before.topics + 1, partitions: before.partitions.saturating_add(topic.partitions) };
        self.catalog.check_room(with_it.topics, with_it.partitions, topic.is_internal)?;
        *before = with_it;
        Ok(topic)
    }

    fn create_asked(
        &mut self,
        turn: &mut Turn<'_>,
        asked: &CreatableTopic,
        changes: &mut Vec<Change>,
    ) -> Result<Topic, Refused> {
        check_topic_name(&asked.name)?;
        let new = new_topic(asked)?;
        changes.extend(self.catalog.create_topic(turn.rng, &new)?);
        self.catalog.topic_named(&new.name).cloned().ok_or_else(gone)
    }

    fn created_result(
        &self,
        turn: &mut Turn<'_>,
        ask: Ask,
        asked: &CreatableTopic,
        made: Result<Topic, Refused>,
    ) -> CreatableTopicResult {
        let topic = match made {
            Ok(topic) => topic,
            Err(refused) => {
                ask.refuse(turn, refused.error);
                let mut result = failed(asked.name.clone(), refused.error);
                result.error_message = refused.message.map(StrBytes::from);
                return result;
            }
        };
        let mut result = CreatableTopicResult::default();
        result.name = asked.name.clone();
        result.topic_id = Uuid::from_bytes(topic.id.0);
        result.num_partitions = topic.partitions;
        result.replication_factor = 1;
        // Its default is empty text, which would be a message.
        result.error_message = None;
        result.configs = Some(told_configs(asked, &topic.config, |name| topic_source(&self.catalog, &topic, name)));
        result
    }
}

/// Those that were asked for are told as they were written.
fn told_configs(
    asked: &CreatableTopic,
    config: &TopicConfig,
    source: impl Fn(&'static str) -> ConfigSource,
) -> Vec<CreatableTopicConfigs> {
    let names = TopicConfig::ROWS.iter().map(|row| row.name).chain(InertConfig::ROWS.iter().map(|row| row.name));
    let told = names.filter_map(|name| {
        let (value, source) = match asked.configs.iter().rfind(|own| &*own.name == name) {
            Some(own) => (own.value.clone(), ConfigSource::DynamicTopic),
            None => {
                let value = config.get(name).or_else(|| Some(InertConfig::row(name)?.default.to_owned()))?;
                (Some(StrBytes::from(value)), source(name))
            }
        };
        let mut told = CreatableTopicConfigs::default();
        (told.name, told.value, told.config_source) = (StrBytes::from(name), value, source as i8);
        Some(told)
    });
    told.collect()
}

/// What the controller decides. Topics that cannot be asked for at all are refused beside those that it creates.
pub(in crate::broker) fn decide(
    turn: &mut Turn<'_>,
    controller: &Controller<Due>,
    ask: Ask,
    request: CreateTopicsRequest,
) -> Decision<Due> {
    let mut rows: Vec<(&CreatableTopic, Result<(), Refused>)> = Vec::with_capacity(request.topics.len());
    let mut new = Vec::new();
    for (asked, is_twice) in each_once(&request.topics, |asked| &asked.name) {
        let meant = match is_twice {
            true => Err(duplicate()),
            false => check_topic_name(&asked.name).and_then(|()| new_topic(asked)),
        };
        rows.push((asked, meant.map(|topic| new.push(topic))));
    }
    let decision = controller.create_topics(turn.rng, &new, request.validate_only);
    decision.map(|created| {
        let mut created = created.into_iter();
        let mut response = CreateTopicsResponse::default();
        for (asked, meant) in rows {
            let made = meant.and_then(|()| created.next().unwrap_or_else(|| Err(gone())));
            response.topics.push(decided_result(turn, ask, asked, made, request.validate_only));
        }
        ask.due(&response, &refusal(&request, ErrorCode::NotController))
    })
}

pub(super) fn duplicate() -> Refused {
    Refused::new(ErrorCode::InvalidRequest, "Duplicate topic name.")
}

fn gone() -> Refused {
    Refused::new(ErrorCode::UnknownServerError, "the topic is gone again")
}

fn decided_result(
    turn: &mut Turn<'_>,
    ask: Ask,
    asked: &CreatableTopic,
    made: Result<CreatedTopic, Refused>,
    validate_only: bool,
) -> CreatableTopicResult {
    let created = match made {
        Ok(created) => created,
        Err(refused) => {
            let mut result = failed(asked.name.clone(), ErrorCode::UnknownServerError);
            result.error_code = ask.refuse(turn, refused.error);
            result.error_message = refused.message.map(StrBytes::from);
            return result;
        }
    };
    let mut result = failed(asked.name.clone(), ErrorCode::UnknownServerError);
    result.error_code = 0;
    result.topic_id = if validate_only { Uuid::ZERO } else { Uuid::from_bytes(created.id.0) };
    result.num_partitions = created.partitions;
    result.replication_factor = created.replication_factor;
    result.configs = Some(told_configs(asked, &created.config, |_| ConfigSource::Default));
    result
}

/// Every topic is told the same.
pub(in crate::broker) fn refusal(request: &CreateTopicsRequest, error: ErrorCode) -> CreateTopicsResponse {
    let mut response = CreateTopicsResponse::default();
    response.topics = request.topics.iter().map(|asked| failed(asked.name.clone(), error)).collect();
    response
}

fn failed(name: StrBytes, error: ErrorCode) -> CreatableTopicResult {
    let mut result = CreatableTopicResult::default();
    result.name = name;
    result.error_code = error.code();
    result.error_message = None;
    result.num_partitions = -1;
    result.replication_factor = -1;
    result.configs = Some(Vec::new());
    result
}

fn new_topic(asked: &CreatableTopic) -> Result<NewTopic, Refused> {
    let mut overrides = SortedMap::new();
    for config in &asked.configs {
        let null = || {
            let why = format!("Null value not supported for topic configs: {}", &*config.name);
            Refused::new(ErrorCode::InvalidConfig, why)
        };
        overrides.insert(config.name.to_string(), config.value.as_deref().ok_or_else(null)?.to_owned());
    }
    let brokers = |ids: &[i32]| ids.iter().copied().map(BrokerId).collect();
    let assignments = asked.assignments.iter().map(|given| (given.partition_index, brokers(&given.broker_ids)));
    Ok(NewTopic {
        name: asked.name.to_string(),
        partitions: asked.num_partitions,
        replication_factor: asked.replication_factor,
        assignments: assignments.collect(),
        overrides,
    })
}
