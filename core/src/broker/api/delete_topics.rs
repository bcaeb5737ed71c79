//! DeleteTopics (key 20, versions 1–6)
//!
//! Behaviour
//! - Each topic goes or is refused for itself; one that is named twice is refused.
//! - With `delete.topic.enable=false` all are TOPIC_DELETION_DISABLED, before version 3 INVALID_REQUEST.
//! - The answer waits until storage has lost the topics, no longer than the client's timeout.
//!
//! Versions
//! - 4 flexible · 5 error messages · 6 by topic id
//!
//! Differs from Kafka
//! - Nothing a client can see.

use kafka_wire::{
    DeleteTopicsRequest, DeleteTopicsResponse, delete_topics_request::DeleteTopicState,
    delete_topics_response::DeletableTopicResult,
};
use kafka_wire_core::{StrBytes, Uuid};

use super::{Ask, Handled, each_once};
use crate::{
    broker::{Topics, decide::Due},
    controller::{Catalog, Controller, Decision, Image, Refused, image::TopicRegistration},
    error::ErrorCode,
    ids::TopicId,
    sorted::SortedSet,
    turn::Turn,
};

impl Topics {
    pub(in crate::broker) fn on_delete_topics(
        &mut self,
        turn: &mut Turn<'_>,
        ask: Ask,
        request: DeleteTopicsRequest,
    ) -> Handled {
        if !self.catalog.config.delete_topics {
            let error = disabled(turn, ask);
            return ask.reply(&refusal(request, error));
        }
        let timeout_ms = request.timeout_ms;
        let asked = asked(request);
        let mut changes = Vec::new();
        let mut results = Vec::with_capacity(asked.len());
        for (told, meant) in rows(&self.catalog, &asked) {
            let gone = meant.and_then(|(name, id)| {
                changes.extend(self.catalog.delete_topic(id)?);
                Ok((name, id))
            });
            results.push(deleted_result(turn, ask, told, gone));
        }
        let answer = move |error: Option<ErrorCode>| {
            let mut response = DeleteTopicsResponse::default();
            response.responses = results.clone();
            for result in response.responses.iter_mut().filter(|result| result.error_code == 0) {
                result.error_code = error.map_or(0, ErrorCode::code);
            }
            response
        };
        if changes.is_empty() {
            return ask.reply(&answer(None));
        }
        let version = self.carry_out(turn, changes);
        ask.after_commit(version, timeout_ms, answer)
    }
}

/// The name and id by which a topic is told if it is refused.
type Told<'a> = (&'a Option<StrBytes>, Uuid);
/// The name and id of a topic that there is.
type Meant = Result<(String, TopicId), Refused>;

/// What topics there are, by whoever decides.
trait Known {
    fn id_of(&self, name: &str) -> Option<TopicId>;
    fn name_of(&self, id: TopicId) -> Option<String>;
}

impl Known for Catalog {
    fn id_of(&self, name: &str) -> Option<TopicId> {
        self.topic_named(name).map(|topic| topic.id)
    }

    fn name_of(&self, id: TopicId) -> Option<String> {
        self.topic(id).map(|topic| topic.name.clone())
    }
}

impl Known for Image {
    fn id_of(&self, name: &str) -> Option<TopicId> {
        self.topic_named(name).map(TopicRegistration::id)
    }

    fn name_of(&self, id: TopicId) -> Option<String> {
        self.topic(id).map(|topic| topic.name().to_string())
    }
}

/// What the controller decides.
pub(in crate::broker) fn decide(
    turn: &mut Turn<'_>,
    controller: &Controller<Due>,
    ask: Ask,
    request: DeleteTopicsRequest,
) -> Decision<Due> {
    let refused = refusal(request.clone(), ErrorCode::NotController);
    if !controller.options().config.delete_topics {
        return Decision::new(Vec::new(), ask.due(&refusal(request, disabled(turn, ask)), &refused));
    }
    let asked = asked(request);
    let rows = rows(controller.decided(), &asked);
    let ids: Vec<TopicId> = rows.iter().filter_map(|(_, meant)| Some(meant.as_ref().ok()?.1)).collect();
    let decision = controller.delete_topics(&ids);
    decision.map(|deleted| {
        let mut deleted = deleted.into_iter();
        let results = rows.into_iter().map(|(told, found)| {
            let gone = found.and_then(|named| deleted.next().unwrap_or(Ok(())).map(|()| named));
            deleted_result(turn, ask, told, gone)
        });
        let mut response = DeleteTopicsResponse::default();
        response.responses = results.collect();
        ask.due(&response, &refused)
    })
}

fn disabled(turn: &mut Turn<'_>, ask: Ask) -> ErrorCode {
    let error = if ask.version < 3 { ErrorCode::InvalidRequest } else { ErrorCode::TopicDeletionDisabled };
    ask.refuse(turn, error);
    error
}

/// Every topic is told the same.
pub(in crate::broker) fn refusal(request: DeleteTopicsRequest, error: ErrorCode) -> DeleteTopicsResponse {
    let mut response = DeleteTopicsResponse::default();
    let refused = asked(request).into_iter().map(|topic| {
        let mut result = DeletableTopicResult::default();
        // Versions before 6 have no null names.
        result.name = Some(topic.name.unwrap_or_default());
        result.topic_id = topic.topic_id;
        result.error_code = error.code();
        result
    });
    response.responses = refused.collect();
    response
}

/// Names alone are what versions before 6 say.
fn asked(request: DeleteTopicsRequest) -> Vec<DeleteTopicState> {
    let named = request.topic_names.into_iter().map(|name| {
        let mut topic = DeleteTopicState::default();
        topic.name = Some(name);
        topic
    });
    request.topics.into_iter().chain(named).collect()
}

/// One for each row of the answer.
fn rows<'a>(known: &impl Known, asked: &'a [DeleteTopicState]) -> Vec<(Told<'a>, Meant)> {
    let both_ways = named_both_ways(known, asked);
    let row = |(topic, is_twice): (&'a DeleteTopicState, bool)| {
        match if is_twice { Err(duplicate(topic)) } else { meant(known, topic) } {
            // It is told by its name.
            Ok(id) if both_ways.contains(&id) && topic.name.is_none() => None,
            Ok(id) if both_ways.contains(&id) => {
                let why = "The provided topic name maps to an ID that was already supplied.";
                Some(((&topic.name, Uuid::from_bytes(id.0)), Err(Refused::new(ErrorCode::InvalidRequest, why))))
            }
            id => Some(((&topic.name, topic.topic_id), id.map(|id| (known.name_of(id).unwrap_or_default(), id)))),
        }
    };
    each_once(asked, key).into_iter().filter_map(row).collect()
}

/// Topics that are named and whose id is there too.
fn named_both_ways(known: &impl Known, asked: &[DeleteTopicState]) -> SortedSet<TopicId> {
    let by_id: SortedSet<TopicId> = asked.iter().map(|topic| key(topic).1).collect();
    let named = asked.iter().filter_map(|topic| known.id_of(topic.name.as_deref()?));
    named.filter(|id| by_id.contains(id)).collect()
}

/// The topic that is meant, whether or not it may be named so.
fn meant(known: &impl Known, asked: &DeleteTopicState) -> Result<TopicId, Refused> {
    let id = TopicId(asked.topic_id.to_bytes());
    let refuse = |error, why: &str| Err(Refused::new(error, why));
    match (&asked.name, id.is_zero()) {
        (None, true) => refuse(ErrorCode::InvalidRequest, "Neither topic name nor id were specified."),
        (Some(_), false) => refuse(ErrorCode::InvalidRequest, "You may not specify both topic name and topic id."),
        (None, false) if known.name_of(id).is_some() => Ok(id),
        (None, false) => refuse(ErrorCode::UnknownTopicId, "This server does not host this topic ID."),
        (Some(name), true) => match known.id_of(name) {
            Some(id) => Ok(id),
            None => refuse(ErrorCode::UnknownTopicOrPartition, "This server does not host this topic-partition."),
        },
    }
}

fn key(asked: &DeleteTopicState) -> (Option<&str>, TopicId) {
    (asked.name.as_deref(), TopicId(asked.topic_id.to_bytes()))
}

fn duplicate(asked: &DeleteTopicState) -> Refused {
    let what = if asked.name.is_some() { "Duplicate topic name." } else { "Duplicate topic id." };
    Refused::new(ErrorCode::InvalidRequest, what)
}

fn deleted_result(turn: &mut Turn<'_>, ask: Ask, (name, id): Told<'_>, gone: Meant) -> DeletableTopicResult {
    let mut result = DeletableTopicResult::default();
    match gone {
        Ok((name, id)) => {
            result.name = Some(StrBytes::from(name));
            result.topic_id = Uuid::from_bytes(id.0);
        }
        Err(refused) => {
            result.name = name.clone();
            result.topic_id = id;
            result.error_code = ask.refuse(turn, refused.error);
            result.error_message = refused.message.map(StrBytes::from);
        }
    }
    // Versions before 6 have no null names.
    if ask.version < 6 && result.name.is_none() {
        result.name = Some(StrBytes::from(""));
    }
    result
}
