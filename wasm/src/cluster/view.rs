//! What the page sees of a cluster by asking its brokers themselves.

use js_sys::Array;
use ottla_core::{
    client::reply::{ClusterMetadata, PartitionMetadata},
    ids::{BrokerId, Offset},
    sorted::sort_by,
};
use ottla_js::{memory, value::to_js};
use serde::Serialize;

use super::{Cluster, Told};
use crate::{
    broker::{Figures, Indexes, LogStanding, Question},
    together,
};

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Topic {
    name: String,
    id: String,
    is_internal: bool,
    partitions: Vec<Partition>,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Partition {
    partition: i32,
    leader: i32,
    leader_epoch: i32,
    replicas: Vec<i32>,
    in_sync: Vec<i32>,
    log_start: Offset,
    high_watermark: Offset,
    log_end: Offset,
    committed_end: Offset,
    last_stable_offset: Offset,
    bytes: f64,
    segments: u32,
    newest_segments: Vec<Segment>,
    indexes: Indexes,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Segment {
    base_offset: Offset,
    bytes: f64,
}

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Status {
    state: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    why: Option<String>,
    durability: String,
    hot_bytes: f64,
    events: f64,
    wasm_bytes: f64,
    stored_bytes: f64,
    uptime_ms: f64,
}

impl Cluster {
    /// What Metadata says, and for each partition what its leader's log says; without a leader, whoever has one.
    pub(super) async fn topics_of(&self, metadata: ClusterMetadata) -> Told {
        let seats = self.0.seats()?;
        let mut logs = together::all(seats.iter().map(|seat| async { (seat.id, seat.logs().await) })).await;
        logs.iter_mut().for_each(|(_, logs)| sort_by(logs, |one, other| key(one).cmp(&key(other))));
        let topics = metadata.topics.into_iter().filter(|topic| topic.error.is_none());
        let topics: Vec<_> = topics
            .map(|topic| {
                let id = topic.id.to_string();
                let partitions = topic.partitions.iter().map(|told| partition_of(&logs, &id, told)).collect();
                Topic { name: topic.name, is_internal: topic.is_internal, partitions, id }
            })
            .collect();
        Ok(to_js(&topics))
    }

    pub async fn status(&self) -> Told {
        let seats = self.0.seats()?;
        let figures = together::all(seats.iter().map(|seat| seat.figures())).await;
        let is_full = self.0.reserve.as_ref().is_some_and(|reserve| reserve.full().is_err());
        let (state, why) = match figures.iter().find(|figures| figures.is_failing() && !figures.is_filled) {
            _ if self.0.gone.borrow().is_some() => ("offline", Some("gone")),
            Some(figures) => (&*figures.log_dir, figures.why.as_deref()),
            None if is_full => ("read-only", Some("no-space")),
            None if self.is_read_only() => ("read-only", None),
            None => ("online", None),
        };
        let sum = |of: fn(&Figures) -> f64| figures.iter().map(of).sum::<f64>();
        let apart = seats.iter().zip(&figures).filter(|(seat, _)| seat.is_apart());
        Ok(to_js(&Status {
            state: state.to_owned(),
            why: why.map(str::to_owned),
            durability: figures
                .iter()
                .map(|figures| figures.durability.clone())
                .find(|word| !word.is_empty())
                .unwrap_or_default(),
            hot_bytes: sum(|figures| figures.hot_bytes),
            events: seats.iter().map(|seat| seat.events() as f64).sum(),
            wasm_bytes: memory::bytes() as f64 + apart.map(|(_, figures)| figures.wasm_bytes).sum::<f64>(),
            stored_bytes: sum(|figures| figures.stored_bytes),
            uptime_ms: self.0.home.world.clock.millis() - self.0.began,
        }))
    }

    /// Each broker, with its replicas of `topic`.
    pub async fn tell_brokers(&self, topic: Option<&str>) -> Told {
        let seats = self.0.seats()?;
        let standings = together::all(seats.iter().map(|seat| seat.standing(topic))).await;
        seats.iter().zip(&standings).for_each(|(seat, standing)| self.tell_chaos(seat.id, standing));
        Ok(standings.into_iter().collect::<Array>().into())
    }

    pub async fn trace(&self, broker: i32, after: u64) -> Told {
        Ok(self.0.seat(broker)?.trace(after).await)
    }

    /// The newest records of the metadata log that the broker has. None of a broker on its own.
    pub async fn metadata(&self, broker: i32) -> Told {
        self.0.seat(broker)?.ask(Question::Metadata).await
    }
}

fn key(log: &LogStanding) -> (&str, i32) {
    (&log.topic, log.partition)
}

/// Each broker's `logs` are in the order of their `key`: there may be ten thousand.
fn partition_of(logs: &[(BrokerId, Vec<LogStanding>)], topic: &str, told: &PartitionMetadata) -> Partition {
    let on = |logs: &[LogStanding]| {
        logs.binary_search_by(|log| key(log).cmp(&(topic, told.partition))).ok().map(|at| logs[at].clone())
    };
    let of_leader = logs.iter().find(|(broker, _)| Some(*broker) == told.leader).and_then(|(_, logs)| on(logs));
    let log = of_leader.or_else(|| logs.iter().find_map(|(_, logs)| on(logs)));
    let ids = |ids: &[BrokerId]| ids.iter().map(|id| id.0).collect();
    let offset = |of: fn(&LogStanding) -> Offset| log.as_ref().map_or(0, of);
    Partition {
        partition: told.partition,
        leader: told.leader.map_or(-1, |leader| leader.0),
        leader_epoch: told.leader_epoch,
        replicas: ids(&told.replicas),
        in_sync: ids(&told.in_sync),
        log_start: offset(|log| log.log_start),
        high_watermark: offset(|log| log.high_watermark),
        log_end: offset(|log| log.log_end),
        committed_end: offset(|log| log.committed_end),
        last_stable_offset: offset(|log| log.last_stable),
        bytes: log.as_ref().map_or(0.0, |log| log.bytes),
        segments: log.as_ref().map_or(0, |log| log.segments),
        indexes: log.as_ref().map_or_default(|log| log.indexes.clone()),
        newest_segments: log.map_or_default(|log| log.newest.into_iter().map(segment_of).collect()),
    }
}

fn segment_of((base_offset, bytes): (Offset, f64)) -> Segment {
    Segment { base_offset, bytes }
}
