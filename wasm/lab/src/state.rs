//! What a world is like at a moment, as the page's `LabState`.

use ottla_core::{
    client::consumer::Consumer,
    ids::BrokerId,
    log::{Log, Read},
    time::Instant,
    world::{World, scenario::BUILD, server::Server, timeline::Timeline, visitor::reader::Reader},
};
use ottla_js::{
    broker::{JsQuorum, JsReplica, quorum, replicas},
    metadata::Newest,
    value::to_js,
};
use serde::Serialize;
use wasm_bindgen::JsValue;

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct JsState<'a> {
    now: f64,
    end: f64,
    duration: f64,
    step: f64,
    phase: &'static str,
    digest: String,
    seed: String,
    build: &'static str,
    notes: Vec<&'static str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    violation: Option<JsViolation<'a>>,
    brokers: Vec<JsBroker<'a>>,
    topics: Vec<JsTopic<'a>>,
    decided: Vec<JsDecided<'a>>,
    committed: Vec<JsCommitted<'a>>,
    visitors: Vec<JsVisitor>,
    snapshots: JsSnapshots,
}

#[derive(Serialize)]
struct JsViolation<'a> {
    code: &'static str,
    at: f64,
    what: &'a str,
}

#[derive(Serialize)]
struct JsBroker<'a> {
    id: i32,
    state: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    quorum: Option<JsQuorum>,
    partitions: Vec<JsReplica<'a>>,
}

/// A partition as the metadata log has it, whoever of its replicas is up.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct JsDecided<'a> {
    topic: &'a str,
    partition: i32,
    /// -1: nobody.
    leader: i32,
    leader_epoch: i32,
    replicas: Vec<i32>,
    in_sync: Vec<i32>,
    /// Out of sync, but they have all that was committed.
    eligible: Vec<i32>,
}

/// Up to where a group has read a partition, by its coordinator.
#[derive(Serialize)]
struct JsCommitted<'a> {
    group: &'a str,
    topic: &'a str,
    partition: i32,
    offset: f64,
}

#[derive(Serialize)]
struct JsTopic<'a> {
    id: String,
    name: &'a str,
}

#[derive(Serialize)]
struct JsVisitor {
    index: u32,
    waiting: Vec<JsWaiting>,
    #[serde(skip_serializing_if = "Option::is_none")]
    consumer: Option<JsConsumer>,
}

/// What the script has a visitor read.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct JsConsumer {
    group: String,
    /// Of the member; in a classic group, its generation.
    epoch: i32,
    is_stalled: bool,
    assigned: Vec<JsAssigned>,
    /// Newest last.
    read: Vec<JsRead>,
    read_count: f64,
}

#[derive(Serialize)]
struct JsAssigned {
    topic: String,
    partition: i32,
    /// -1: it is being asked for.
    position: f64,
}

#[derive(Serialize)]
struct JsRead {
    topic: String,
    partition: i32,
    offset: f64,
    #[serde(skip_serializing_if = "Option::is_none")]
    value: Option<String>,
}

#[derive(Serialize)]
struct JsWaiting {
    question: &'static str,
    since: f64,
}

#[derive(Serialize)]
struct JsSnapshots {
    count: u32,
    bytes: f64,
}

pub(super) fn of(timeline: &Timeline) -> JsValue {
    let world = timeline.world();
    to_js(&JsState {
        now: micros(world.now()),
        end: micros(timeline.end()),
        duration: world.swarm().duration.as_micros() as f64,
        step: world.steps() as f64,
        phase: world.phase().name(),
        digest: format!("{:016x}", world.digest()),
        seed: world.swarm().seed.to_string(),
        build: BUILD,
        notes: timeline.notes().iter().map(|note| note.name()).collect(),
        violation: world.violation().map(|violation| JsViolation {
            code: violation.code,
            at: micros(violation.at),
            what: &violation.what,
        }),
        brokers: world.servers().iter().map(|server| broker(server, world.now())).collect(),
        topics: world.topics().map(|(id, name)| JsTopic { id: id.to_string(), name }).collect(),
        decided: decided(world),
        committed: committed(world),
        visitors: (0..world.visitors().len() as u32).map(|index| visitor(world, index)).collect(),
        snapshots: JsSnapshots { count: timeline.snapshot_count(), bytes: timeline.snapshot_bytes() as f64 },
    })
}

/// By the word of who has followed the log furthest. Kafka's own topics are left out.
fn decided(world: &World) -> Vec<JsDecided<'_>> {
    let members = world.servers().iter().filter_map(|server| server.node.as_ref()?.cluster());
    let Some(member) = members.max_by_key(|member| member.image_end()) else { return Vec::new() };
    let ids = |ids: &[BrokerId]| ids.iter().map(|id| id.0).collect();
    let topics = member.image().topics().iter().filter(|topic| !topic.name().starts_with("__"));
    let partitions = topics.flat_map(|topic| topic.partitions().iter().map(move |found| (&**topic.name(), found)));
    let decided = partitions.map(|(topic, (partition, found))| JsDecided {
        topic,
        partition: *partition,
        leader: found.leader.map_or(-1, |leader| leader.0),
        leader_epoch: found.leader_epoch,
        replicas: ids(&found.replicas),
        in_sync: ids(&found.in_sync),
        eligible: ids(&found.eligible),
    });
    decided.collect()
}

fn committed(world: &World) -> Vec<JsCommitted<'_>> {
    let brokers = world.servers().iter().filter_map(|server| server.node.as_ref()?.broker());
    let coordinators = brokers.flat_map(|broker| broker.groups().coordinators().map(|(_, found)| found.committed()));
    let groups = coordinators.flat_map(|committed| committed.offsets().iter());
    let committed = groups.flat_map(|(group, offsets)| {
        offsets.iter().map(move |((topic, partition), value)| JsCommitted {
            group,
            topic,
            partition: *partition,
            offset: value.offset as f64,
        })
    });
    committed.collect()
}

fn broker(server: &Server, now: Instant) -> JsBroker<'_> {
    let node = server.node.as_ref();
    JsBroker {
        id: server.id.0,
        state: server.state(now).name(),
        quorum: node.and_then(quorum),
        partitions: node.map_or_default(|node| replicas(node, None)),
    }
}

pub(super) fn metadata(world: &World, broker: i32) -> JsValue {
    let mut newest = Newest::default();
    let server = world.servers().iter().find(|server| server.id.0 == broker);
    let Some((server, node)) = server.and_then(|server| Some((server, server.node.as_ref()?))) else {
        return newest.records.into();
    };
    while let Some(read) = newest.read(node) {
        let batches = match read {
            Read::Hot(batches) => batches,
            Read::Cold(range) => {
                let bytes = server.disk.load(&range.file, range.at, range.len);
                let Some(batches) = bytes.ok().and_then(|bytes| Log::cut(&range, bytes).ok()) else { break };
                batches
            }
        };
        if !newest.take(&batches) {
            break;
        }
    }
    newest.records.into()
}

fn visitor(world: &World, index: u32) -> JsVisitor {
    let waiting = world.waiting(index).iter();
    let waiting = waiting.map(|waiting| JsWaiting { question: waiting.question, since: micros(waiting.since) });
    let consumer =
        world.visitors()[index as usize].reader().map(|(reader, found)| consumer(reader, found, world.now()));
    JsVisitor { index: index + 1, waiting: waiting.collect(), consumer }
}

fn consumer(reader: &Reader, consumer: &Consumer, now: Instant) -> JsConsumer {
    let assigned = consumer.assignment().map(|(of, position, _)| JsAssigned {
        topic: of.topic.to_string(),
        partition: of.partition,
        position: position.map_or(-1.0, |position| position.offset as f64),
    });
    let read = reader.read.iter().map(|read| JsRead {
        topic: read.topic.to_string(),
        partition: read.partition,
        offset: read.offset as f64,
        value: read.value.clone(),
    });
    JsConsumer {
        group: reader.config.group.clone(),
        epoch: consumer.epoch(),
        is_stalled: reader.stalls_until > now,
        assigned: assigned.collect(),
        read: read.collect(),
        read_count: reader.read_count as f64,
    }
}

fn micros(at: Instant) -> f64 {
    at.0 as f64
}
