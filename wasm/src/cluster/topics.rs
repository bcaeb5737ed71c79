//! Creating and deleting topics.
//!
//! A request whose answer is lost with a controller or a broker is asked again, and then refused for what it did itself: the topic
//! exists already, or no more. Kafka's clients hear that, here too. But the page's time-outs are so short that a busy machine
//! brings an election about, and it has its brokers at hand: so its own calls look first, and take such a refusal for done.
//! Whoever made the same change during that same election cannot be told from them.

use futures::future::join;
use ottla_core::{
    client::{Question, Reply},
    error::ErrorCode,
};
use wasm_bindgen::JsValue;

use super::{Cluster, Told, calls::unexpected, process::told};
use crate::{
    broker::{self, Decided},
    convert,
};

/// What a change of a topic meets.
struct Situation {
    /// By the broker that knows most. `None`: none can tell.
    has_topic: Option<bool>,
    /// Of the quorum.
    epoch: Option<i32>,
    /// Which process runs in each seat, where one does.
    runs: Vec<Option<u32>>,
}

impl Cluster {
    pub async fn create_topic(&self, topic: JsValue) -> Told {
        self.check_writable()?;
        let topic = convert::new_topic(topic)?;
        let name = topic.name.clone();
        self.change(&name, Question::CreateTopics { topics: vec![topic], validate_only: false }).await
    }

    pub async fn delete_topic(&self, name: String) -> Told {
        self.check_writable()?;
        let delete = || self.change(&name, Question::DeleteTopics { topics: vec![name.clone()] });
        let (deleted, has_made_room) = match self.needs_room_of(&name).await {
            false => return delete().await,
            // A broker on its own does not start without the logs that its catalog names.
            true if self.brokers() == 1 => (Ok(delete().await?), self.make_room_of(&name).await),
            true => join(delete(), self.make_room_of(&name)).await,
        };
        if !has_made_room? || deleted.is_ok() {
            return deleted;
        }
        match delete().await {
            // The first try came through after all.
            Err(why) if why.code == "UNKNOWN_TOPIC_OR_PARTITION" => Ok(JsValue::UNDEFINED),
            deleted => deleted,
        }
    }

    async fn change(&self, topic: &str, question: Question) -> Told {
        let before = self.situation(topic).await;
        let refused = match self.ask(question, None).await? {
            Reply::CreateTopics(mut created) => created.pop().and_then(Result::err),
            Reply::DeleteTopics(mut deleted) => deleted.pop().and_then(Result::err),
            _ => return Err(unexpected()),
        };
        if let Some(why) = refused
            && !before.is_own_doing(why.code(), &self.situation(topic).await)
        {
            return Err(self.in_words_of_storage(why.into()).await);
        }
        self.known_to_all().await;
        Ok(JsValue::UNDEFINED)
    }

    async fn situation(&self, topic: &str) -> Situation {
        let seats = self.0.seats().unwrap_or_default();
        let runs = seats.iter().map(|seat| seat.is_running().then(|| seat.run.get())).collect();
        let mut heard: Vec<Decided> = Vec::new();
        for seat in seats.iter().filter(|seat| seat.is_worth_asking()) {
            heard.extend(told::<Decided>(seat.ask(broker::Question::Decided { topic: topic.to_owned() })).await);
        }
        let has_topic = heard.iter().max_by_key(|decided| decided.metadata_end).map(|decided| decided.has_topic);
        let epoch = heard.iter().map(|decided| decided.epoch).max();
        Situation { has_topic, epoch, runs }
    }
}

impl Situation {
    /// Whether the reason of a refusal came about only since, and an answer may have been lost meanwhile.
    fn is_own_doing(&self, error: Option<ErrorCode>, now: &Self) -> bool {
        let is_new = match error {
            Some(ErrorCode::TopicAlreadyExists) => self.has_topic == Some(false),
            Some(ErrorCode::UnknownTopicOrPartition) => self.has_topic == Some(true),
            _ => false,
        };
        is_new && (now.epoch != self.epoch || now.runs != self.runs)
    }
}
