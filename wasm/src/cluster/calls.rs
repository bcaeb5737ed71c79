//! What travels as Kafka's requests, through the client.
//!
//! Any broker is asked, and it may hear of a change later than the one that took it: so each change ends when all know it.

use std::time::Duration;

use gloo_timers::future::sleep;
use ottla_core::{
    client::{
        Question, Reply,
        question::{ConfigResource, OffsetAt},
    },
    error::ErrorCode,
    ids::{Offset, PartitionIndex},
};
use ottla_js::error::Refusal;
use wasm_bindgen::JsValue;
use web_sys::AbortSignal;

use super::{Cluster, Told, reserve::Reserve};
use crate::{convert, together};

/// Between two looks at what brokers know, and how many there are.
const LOOK: Duration = Duration::from_millis(10);
const LOOKS_MAX: u32 = 50;
/// What a partition without its leader, a cluster without its controller, or a client that is sent away is answered with.
const STORAGE_MAY_SAY_MORE: [&str; 5] =
    ["KAFKA_STORAGE_ERROR", "LEADER_NOT_AVAILABLE", "NETWORK_EXCEPTION", "NOT_LEADER_OR_FOLLOWER", "REQUEST_TIMED_OUT"];

impl Cluster {
    pub async fn topics(&self) -> Told {
        match self.ask(Question::Metadata { topics: None, create: false }, None).await? {
            Reply::Metadata(metadata) => self.topics_of(metadata).await,
            _ => Err(unexpected()),
        }
    }

    pub async fn configs(&self, topic: String) -> Told {
        let question = Question::DescribeConfigs { resource: ConfigResource::Topic(topic), names: None };
        match self.ask(question, None).await? {
            Reply::DescribeConfigs(entries) => {
                Ok(entries.iter().map(convert::config_entry).collect::<js_sys::Array>().into())
            }
            _ => Err(unexpected()),
        }
    }

    pub async fn alter_configs(&self, topic: String, edits: JsValue) -> Told {
        self.check_writable()?;
        self.ask(convert::alter_configs(topic, edits)?, None).await?;
        self.known_to_all().await;
        Ok(JsValue::UNDEFINED)
    }

    pub async fn delete_records(&self, topic: String, partition: PartitionIndex, before: Offset) -> Told {
        self.check_writable()?;
        match self.ask(Question::DeleteRecords { topic, partition, before }, None).await? {
            Reply::DeleteRecords(start) => Ok(js_sys::BigInt::from(start).into()),
            _ => Err(unexpected()),
        }
    }

    pub async fn produce(&self, request: JsValue, signal: Option<AbortSignal>) -> Told {
        self.check_writable()?;
        self.check_not_gone()?;
        let question = convert::produce(request)?;
        let topic = match &question {
            Question::Produce(new) => new.records.first().map(|record| record.topic.clone()),
            _ => None,
        };
        let full = self.0.reserve.as_ref().map(Reserve::full).transpose()?;
        let answer = self.0.client()?.ask_unless(question, signal, full);
        let told = answer.await.and_then(|reply| match reply {
            Reply::Produce(records) => Ok(records.into_iter().collect::<Result<Vec<_>, _>>()?),
            _ => Err(unexpected()),
        });
        let told = match (told, self.0.reserve.as_ref().map(Reserve::full)) {
            (Ok(told), _) => told,
            // It was called off because room has run out: were it tried on, it could use up what is left.
            (Err(_), Some(Err(full))) => return Err(full),
            (Err(why), _) => return Err(self.in_words_of_storage(why).await),
        };
        let first = told.first().ok_or_else(unexpected)?;
        Ok(convert::produced(&topic.unwrap_or_default(), first))
    }

    pub async fn fetch(&self, request: JsValue, signal: Option<AbortSignal>) -> Told {
        match self.ask(convert::fetch(request)?, signal).await? {
            Reply::Fetch(fetched) => convert::fetched(&fetched),
            _ => Err(unexpected()),
        }
    }

    pub async fn offset(&self, topic: String, partition: PartitionIndex, at: JsValue) -> Told {
        let at: OffsetAt = convert::offset_at(&at)?;
        match self.ask(Question::ListOffsets { topic, partition, at }, None).await? {
            Reply::ListOffsets(found) => Ok(found.map_or(JsValue::UNDEFINED, convert::found_offset)),
            _ => Err(unexpected()),
        }
    }

    pub(super) async fn ask(&self, question: Question, signal: Option<AbortSignal>) -> Result<Reply, Refusal> {
        self.check_not_gone()?;
        let answer = self.0.client()?.ask(question, signal);
        match answer.await {
            Ok(reply) => Ok(reply),
            Err(why) => Err(self.in_words_of_storage(why).await),
        }
    }

    /// Waits until every broker that runs knows what any of them knows now. Not for long: one may be paused, or hear nobody.
    pub(super) async fn known_to_all(&self) {
        let mut target = None;
        for _ in 0..LOOKS_MAX {
            let seats = self.0.seats().unwrap_or_default();
            let running = seats.iter().filter(|seat| seat.is_worth_asking());
            let ends = together::all(running.map(|seat| async { seat.figures().await.metadata_end })).await;
            let target = *target.get_or_insert(ends.iter().copied().max().unwrap_or_default());
            if ends.iter().all(|end| *end >= target) {
                return;
            }
            sleep(LOOK).await;
        }
    }

    /// Metadata gives the partitions of a log dir that is offline no leader, as Kafka does, and a produce waits for one
    /// until its time is over. Here the dirs are at hand, and say what it is that the leader waits for.
    pub(super) async fn in_words_of_storage(&self, refusal: Refusal) -> Refusal {
        if !STORAGE_MAY_SAY_MORE.contains(&refusal.code) {
            return refusal;
        }
        for seat in self.0.seats().unwrap_or_default() {
            let dir = seat.figures().await;
            if dir.is_failing() {
                let why = dir.why.unwrap_or_default();
                let detail = format!("the log dir of broker {} is {} ({why})", seat.id, dir.log_dir);
                return Refusal::kafka(ErrorCode::KafkaStorageError, Some(detail));
            }
        }
        if refusal.code == "KAFKA_STORAGE_ERROR" && refusal.detail.is_none() {
            return Refusal { detail: Some("storage failed while this was under way".to_owned()), ..refusal };
        }
        refusal
    }

    pub(crate) fn check_writable(&self) -> Result<(), Refusal> {
        match self.is_read_only() {
            true => Err(Refusal::new("read-only", "this is a snapshot, which nothing can be written to")),
            false => Ok(()),
        }
    }
}

/// The client answers each question with the answer of its name.
pub(super) fn unexpected() -> Refusal {
    Refusal::kafka(ErrorCode::UnknownServerError, Some("an answer to something else".to_owned()))
}
