//! What a broker tells whoever started it, from this thread or from another.

use std::{pin::Pin, rc::Rc, time::Duration};

use gloo_timers::future::sleep;
use ottla_core::{
    config::topic::OFFSETS_TOPIC,
    effect::{NodeCall, StorageErrorKind},
    host::Storage,
    ids::Offset,
    log::{DirState, Log, LogDir, Read},
    node::Node,
    replica::Partition,
    trace::event::Field,
};
use ottla_js::{
    broker::{JsQuorum, JsReplica, quorum, replicas},
    error::Refusal,
    memory,
    metadata::Newest,
    value::to_js,
};
use serde::{Deserialize, Serialize};
use wasm_bindgen::JsValue;

use super::{Broker, Indexes};
use crate::events;

const SETTLE_LOOK: Duration = Duration::from_millis(10);
const SETTLE_LOOKS: u32 = 300;
/// Of each log.
const SEGMENTS_TOLD: usize = 12;

/// What a promise of the page gives.
pub type Told = Result<JsValue, Refusal>;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Question {
    /// The page's `BrokerStanding`, with its replicas of a topic.
    Standing {
        topic: Option<String>,
    },
    /// `Figures`.
    Figures,
    /// `LogStanding` of each partition that it has.
    Logs,
    /// Its events from number `after` on. `before`: how many there were of the brokers that ran in its place.
    Trace {
        before: u64,
        after: u64,
    },
    /// The newest records of the metadata log as it has it; none of a broker on its own.
    Metadata,
    /// `Decided`. Nothing from a broker on its own, nor from one that has not caught up since it started.
    Decided {
        topic: String,
    },
    /// `Committed`.
    Committed,
    /// Answered once it serves clients.
    Ready,
    /// Answered once readers find all that was acknowledged, as far as it leads and knows leaders, or soon without it.
    Settled,
    /// Whether there ever was a group.
    HasOffsetsTopic,
    /// Answered once its log dir is offline, with the reason; with nothing if it is ended before. Refused if it ends by itself.
    Offline,
    /// A clean shutdown, answered once it is over. `with_all`: others are not to lead first what it leads.
    Stop {
        with_all: bool,
    },
    Suffer(Troubles),
    /// Its database is closed for a while.
    Rest,
}

/// What the page puts a broker through.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Troubles {
    /// Nothing happens in its process.
    pub is_paused: bool,
    /// Milliseconds that each commit takes longer than it has to.
    pub disk_delay_ms: u32,
    /// There is no room but for what is removed.
    pub is_disk_full: bool,
    /// Milliseconds that its wall clock is ahead.
    pub clock_ahead_ms: i32,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Standing<'a> {
    id: i32,
    state: &'static str,
    log_dir: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    why: Option<&'static str>,
    /// How often its log dir was opened.
    epoch: i32,
    #[serde(skip_serializing_if = "Option::is_none")]
    quorum: Option<JsQuorum>,
    partitions: Vec<JsReplica<'a>>,
}

/// What it takes, and how its log dir is.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Figures {
    pub log_dir: String,
    pub why: Option<String>,
    /// Its disk was filled on purpose, and keeps it from writing. That says nothing of the browser's room.
    pub is_filled: bool,
    /// Its database is. The log dir goes offline by that only at its next load or commit.
    pub is_closed: bool,
    pub durability: String,
    pub hot_bytes: f64,
    pub events: f64,
    pub stored_bytes: f64,
    /// Up to where it knows the cluster's metadata.
    pub metadata_end: Offset,
    /// Of the whole wasm instance.
    pub wasm_bytes: f64,
}

impl Figures {
    /// The browser has none for it, and not the page alone, which may play a full disk.
    pub fn is_out_of_room(&self) -> bool {
        !self.is_filled && self.log_dir == "read-only" && self.why.as_deref() == Some("no-space")
    }

    /// Whether the log dir is not well. One that is only being opened is.
    pub fn is_failing(&self) -> bool {
        self.log_dir == "read-only" || self.log_dir == "offline"
    }
}

/// What a broker has heard from the metadata quorum.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Decided {
    /// Of the quorum.
    pub epoch: i32,
    pub metadata_end: Offset,
    pub has_topic: bool,
}

/// One log, under the ids of its topic and partition.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct LogStanding {
    pub topic: String,
    pub partition: i32,
    pub log_start: Offset,
    pub high_watermark: Offset,
    pub log_end: Offset,
    pub committed_end: Offset,
    pub bytes: f64,
    pub segments: u32,
    pub last_stable: Offset,
    /// Base offset and bytes of the newest segments, oldest first.
    pub newest: Vec<(Offset, f64)>,
    pub indexes: Indexes,
}

/// What memory knows to be in storage, which the next broker in its place has to find there.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Committed {
    pub cluster_id: String,
    pub epoch: i32,
    /// Of each log: `topic ID partition N`.
    pub ends: Vec<(String, Offset)>,
}

impl Broker {
    pub fn answer(self: &Rc<Self>, question: Question) -> Pin<Box<dyn Future<Output = Told>>> {
        let broker = Rc::clone(self);
        Box::pin(async move {
            Ok(match question {
                Question::Standing { topic } => to_js(&broker.standing(&broker.look(), topic.as_deref())),
                Question::Figures => to_js(&broker.figures()),
                Question::Logs => to_js(&logs(&broker.look())),
                Question::Trace { before, after } => events::pull(broker.look().trace(), before, after),
                Question::Metadata => broker.metadata().await?,
                Question::Decided { topic } => to_js(&broker.decided(&topic)),
                Question::Committed => to_js(&Committed::of(&broker.look())),
                Question::Ready => broker.ready().await.map(|()| JsValue::UNDEFINED)?,
                Question::Settled => broker.settled().await.into(),
                Question::HasOffsetsTopic => broker
                    .look()
                    .topics()
                    .is_some_and(|topics| topics.catalog.topic_named(OFFSETS_TOPIC).is_some())
                    .into(),
                Question::Offline => broker.offline().await?.map_or(JsValue::UNDEFINED, |why| word(why).into()),
                Question::Stop { with_all } => {
                    let how = if with_all { NodeCall::StopWithAll } else { NodeCall::Stop };
                    broker.stop(how).await;
                    JsValue::UNDEFINED
                }
                Question::Rest => {
                    broker.storage().rest();
                    JsValue::UNDEFINED
                }
                Question::Suffer(troubles) => {
                    broker.suffer(troubles);
                    JsValue::UNDEFINED
                }
            })
        })
    }

    fn standing<'a>(&self, node: &'a Node, topic: Option<&str>) -> Standing<'a> {
        let dir = node.topics().map(|topics| &topics.dir);
        let (log_dir, why) = dir.map_or(("opening", None), |dir| named(dir.state()));
        Standing {
            id: self.id.0,
            state: match self.is_running() {
                false => "down",
                true if self.held.is_on() => "paused",
                true if node.is_stopping() => "stopping",
                true => "serving",
            },
            log_dir,
            why,
            epoch: dir.map_or(-1, LogDir::epoch),
            quorum: quorum(node),
            partitions: topic.map_or_default(|topic| replicas(node, Some(topic))),
        }
    }

    fn figures(&self) -> Figures {
        let node = self.look();
        let dir = node.topics().map(|topics| &topics.dir);
        let (log_dir, why) = dir.map_or(("opening", None), |dir| named(dir.state()));
        Figures {
            log_dir: log_dir.to_owned(),
            why: why.map(str::to_owned),
            is_filled: why == Some("no-space") && self.storage().is_filled(),
            is_closed: self.storage().is_closed(),
            durability: self.storage().durability().to_owned(),
            hot_bytes: dir.map_or(0, LogDir::hot_bytes) as f64,
            events: node.trace().next() as f64,
            stored_bytes: self.storage().used() as f64,
            metadata_end: node.cluster().map_or(0, |cluster| cluster.followed_end()),
            wasm_bytes: memory::bytes() as f64,
        }
    }

    fn decided(&self, topic: &str) -> Option<Decided> {
        let node = self.look();
        let cluster = node.cluster().filter(|_| matches!(self.ready.peek(), Some(Ok(Ok(())))))?;
        Some(Decided {
            epoch: cluster.log().standing().epoch,
            metadata_end: cluster.followed_end(),
            has_topic: cluster.image().topic_named(topic).is_some(),
        })
    }

    fn suffer(&self, troubles: Troubles) {
        self.storage().slow_down(Duration::from_millis(troubles.disk_delay_ms.into()));
        self.storage().fill(troubles.is_disk_full);
        self.clock.set_ahead(troubles.clock_ahead_ms);
        self.held.set(troubles.is_paused);
    }

    /// A leader knows where its log ends for readers once enough others have asked it for more (KIP-207).
    async fn settled(&self) -> bool {
        for _ in 0..SETTLE_LOOKS {
            let is_settled = self.look().topics().is_some_and(|topics| {
                let has_leader = |partition: &Partition| partition.is_led() || partition.followed().is_some();
                topics.partitions.iter().all(|partition| has_leader(partition) && partition.is_end_known())
            });
            if is_settled || !self.is_running() {
                return is_settled;
            }
            sleep(SETTLE_LOOK).await;
        }
        false
    }

    async fn metadata(&self) -> Told {
        let mut newest = Newest::default();
        loop {
            let read = newest.read(&self.look());
            let batches = match read {
                None => break,
                Some(Read::Hot(batches)) => batches,
                Some(Read::Cold(range)) => {
                    let bytes = self.storage().load(range.file.clone(), range.at, range.len).await?;
                    // Cut off meanwhile: what was read before is told.
                    let Ok(batches) = Log::cut(&range, bytes) else { break };
                    batches
                }
            };
            if !newest.take(&batches) {
                break;
            }
        }
        Ok(newest.records.into())
    }
}

fn logs(node: &Node) -> Vec<LogStanding> {
    let Some(topics) = node.topics() else { return Vec::new() };
    let standing = |found: &Partition| LogStanding {
        topic: found.id().topic.to_string(),
        partition: found.id().partition,
        log_start: found.log().log_start_offset(),
        high_watermark: found.high_watermark(),
        log_end: found.log().log_end_offset(),
        committed_end: found.log().committed_end(),
        bytes: found.log().size() as f64,
        segments: found.log().segment_count(),
        last_stable: found.last_stable_offset(),
        newest: newest(found.log()),
        indexes: Indexes::of(found.log()),
    };
    topics.partitions.iter().map(standing).collect()
}

fn newest(log: &Log) -> Vec<(Offset, f64)> {
    let segments = log.segments().rev().take(SEGMENTS_TOLD);
    let mut newest: Vec<_> = segments.map(|segment| (segment.base_offset(), segment.size() as f64)).collect();
    newest.reverse();
    newest
}

impl Committed {
    /// `None`: it never came to know.
    fn of(node: &Node) -> Option<Self> {
        let topics = node.topics()?;
        let name =
            |partition: &Partition| format!("topic {} partition {}", partition.id().topic, partition.id().partition);
        let ends = topics.partitions.iter().map(|partition| (name(partition), partition.log().committed_end()));
        Some(Self {
            cluster_id: topics.catalog.cluster_id.clone(),
            epoch: topics.dir.epoch(),
            ends: ends.filter(|(_, end)| *end > 0).collect(),
        })
    }

    /// What is missing in `found`, in words.
    pub fn missing_in(&self, found: &Self) -> Option<String> {
        if found.cluster_id != self.cluster_id {
            return Some(format!("the database holds cluster {}, not {}", found.cluster_id, self.cluster_id));
        }
        if found.epoch <= self.epoch {
            return Some(format!("the database is of epoch {}, memory of {}", found.epoch - 1, self.epoch));
        }
        let end_of = |name| found.ends.iter().find(|(found, _)| found == name).map_or(0, |(_, end)| *end);
        let lost = self.ends.iter().find(|(name, end)| end_of(name) < *end);
        lost.map(|(name, end)| format!("{name} ends at {} in the database, at {end} in memory", end_of(name)))
    }
}

fn named(state: DirState) -> (&'static str, Option<&'static str>) {
    match state {
        DirState::Online => ("online", None),
        DirState::ReadOnly(why) => ("read-only", Some(word(why))),
        DirState::Offline(why) => ("offline", Some(word(why))),
    }
}

/// As the trace says it.
pub fn word(why: StorageErrorKind) -> &'static str {
    match Field::from(why) {
        Field::Word(word) => word,
        Field::Number(_) | Field::Topic(_) => "",
    }
}
