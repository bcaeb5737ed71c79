//! Bad input for the members of a cluster: who sent it is told Kafka's error, the trace says so, and nothing of it is applied.

use std::collections::VecDeque;

use bytes::BytesMut;
use kafka_wire::*;
use kafka_wire_core::{ApiVersion, KafkaDecode, KafkaEncode, Uuid};

use super::{World, controllers, world};
use crate::{
    disk::Disk,
    effect::{Effect, Input, Listener, NodeAnswer, Outcome, StorageError, StorageErrorKind, WriteOp},
    error::{ErrorCode, Fatal},
    ids::{BrokerId, ConnectionId, LeaderEpoch, Offset},
    log::layout,
    machine::Machine,
    node::{Node, NodeOptions},
    quorum::{ElectionState, Standing},
    rng::Rng,
    time::{Instant, Now},
    trace::Event,
    wire::{Api, limits},
    world::clock::Clock,
};

const STRANGER: ConnectionId = ConnectionId(1 << 40);
/// Of nobody.
const UNKNOWN: i32 = 9;
const METADATA_TOPIC: &str = "__cluster_metadata";
const METADATA_TOPIC_ID: Uuid = Uuid::from_bytes([0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1]);

/// A copy of the active controller: what it is told reaches nobody else.
struct Copy {
    node: Node,
    now: Now,
}

/// All that a request to a member could change.
type State = (Standing, ElectionState, Offset, Offset, u64);

fn state(node: &Node) -> State {
    let cluster = node.cluster().expect("it serves");
    let log = cluster.log();
    (log.standing(), log.durable(), log.log().log_end_offset(), log.high_watermark(), cluster.image().digest())
}

impl Copy {
    fn of_controller(world: &World) -> Self {
        let id = controllers(world)[0];
        let server = world.servers().iter().find(|server| server.id == id).expect("it is one of them");
        Self { node: server.node.clone().expect("it runs"), now: server.clock.now(world.now()) }
    }

    fn epoch(&self) -> LeaderEpoch {
        state(&self.node).0.epoch
    }

    /// Asks as a peer does. Gives the answer, and the errors that the trace tells of; all else is as it was.
    fn ask<R, A>(&self, request: &R) -> (A, Vec<ErrorCode>)
    where
        R: KafkaRequest + KafkaEncode,
        A: KafkaDecode,
    {
        let api = Api::from_key(R::API_KEY.value()).expect("an API that is served");
        let version = *api.served().end();
        let mut frame = BytesMut::new();
        let (client, limits_out) = (Some("stranger".into()), OutboundFrameLimits::new(1 << 20));
        encode_request(&mut frame, 5, client, request, ApiVersion::new(version), limits_out).unwrap();

        let mut node = self.node.clone();
        let peer = "10.0.0.9:4000".to_owned();
        node.handle(
            self.now,
            Input::Opened { connection: STRANGER, listener: Listener::Broker, peer },
            &mut Vec::new(),
        );
        let (before, seen, mut effects) = (state(&node), node.trace().next(), Vec::new());
        node.handle(self.now, Input::Bytes { connection: STRANGER, bytes: frame.freeze() }, &mut effects);
        assert_eq!(state(&node), before, "{api:?}");

        let answer = effects.iter().find_map(|effect| match effect {
            Effect::Write { connection: STRANGER, frame } => Some(frame.to_bytes()),
            _ => None,
        });
        let answer = answer.unwrap_or_else(|| panic!("{api:?} is not answered"));
        let head = 8 + usize::from(api.has_tagged_response_header(version));
        let answer =
            A::decode_from_bytes(answer.slice(head..), ApiVersion::new(version), limits::decode_limits(1 << 20));
        let refused = node.trace().since(seen).filter_map(|traced| match traced.event {
            Event::RequestRefused { error, .. } => Some(error),
            _ => None,
        });
        (answer.unwrap(), refused.collect())
    }

    fn expect_refused<R, A>(&self, request: &R, error: ErrorCode, error_of: impl FnOnce(&A) -> i16)
    where
        R: KafkaRequest + KafkaEncode,
        A: KafkaDecode,
    {
        let (answer, told) = self.ask::<R, A>(request);
        assert_eq!((error_of(&answer), told), (error.code(), vec![error]), "{:?}", R::API_KEY);
    }
}

fn settled(script: &str) -> World {
    let serving = "expect serving 1 within 10s\nexpect serving 2 within 10s\nexpect serving 3 within 10s\n";
    // A snapshot has to be durable for what is to be damaged.
    let mut world = world(&format!("row commit\n{serving}{script}"));
    world.run_until(Instant::from_millis(20_000));
    assert_eq!(world.violation(), None);
    world
}

/// Each request of the quorum's and of the controller's that names a cluster.
#[test]
fn what_is_of_another_cluster_is_refused() {
    let controller = Copy::of_controller(&settled(""));
    macro_rules! expect_refused {
        ($($request:ident => $response:ident),* $(,)?) => {$(
            let mut request = $request::default();
            request.cluster_id = Some("another".into());
            controller.expect_refused(&request, ErrorCode::InconsistentClusterId, |told: &$response| told.error_code);
        )*};
    }
    expect_refused! {
        VoteRequest => VoteResponse,
        BeginQuorumEpochRequest => BeginQuorumEpochResponse,
        EndQuorumEpochRequest => EndQuorumEpochResponse,
        FetchSnapshotRequest => FetchSnapshotResponse,
        AddRaftVoterRequest => AddRaftVoterResponse,
        RemoveRaftVoterRequest => RemoveRaftVoterResponse,
        UpdateRaftVoterRequest => UpdateRaftVoterResponse,
    }
    let mut fetch = fetch(controller.epoch(), (0, 0));
    fetch.cluster_id = Some("another".into());
    controller.expect_refused(&fetch, ErrorCode::InconsistentClusterId, |told: &FetchResponse| told.error_code);
    let mut registration = BrokerRegistrationRequest::default();
    (registration.broker_id, registration.cluster_id) = (UNKNOWN, "another".into());
    let error_of = |told: &BrokerRegistrationResponse| told.error_code;
    controller.expect_refused(&registration, ErrorCode::InconsistentClusterId, error_of);
}

/// Of the metadata log, by an observer whose log ends at `(epoch, offset)`.
fn fetch(leader_epoch: LeaderEpoch, (epoch, offset): (LeaderEpoch, Offset)) -> FetchRequest {
    let mut partition = fetch_request::FetchPartition::default();
    partition.current_leader_epoch = leader_epoch;
    (partition.last_fetched_epoch, partition.fetch_offset) = (epoch, offset);
    let mut topic = fetch_request::FetchTopic::default();
    (topic.topic_id, topic.partitions) = (METADATA_TOPIC_ID, vec![partition]);
    let mut request = FetchRequest::default();
    (request.replica_state.replica_id, request.topics) = (UNKNOWN, vec![topic]);
    request
}

#[test]
fn a_fetch_from_the_future_is_refused_or_told_where_the_log_ends() {
    let controller = Copy::of_controller(&settled(""));
    let epoch = controller.epoch();
    let error_of = |told: &FetchResponse| told.responses[0].partitions[0].error_code;
    controller.expect_refused(&fetch(epoch + 5, (0, 0)), ErrorCode::UnknownLeaderEpoch, error_of);
    let end = state(&controller.node).2;
    let (told, refused) = controller.ask::<_, FetchResponse>(&fetch(epoch, (epoch, end + 100)));
    let diverging = &told.responses[0].partitions[0].diverging_epoch;
    assert_eq!(((diverging.epoch, diverging.end_offset), refused), ((epoch, end), vec![]));
}

#[test]
fn who_is_no_voter_is_refused() {
    let mut world = settled("");
    let controller = Copy::of_controller(&world);
    let mut asked = vote_request::PartitionData::default();
    (asked.replica_id, asked.replica_epoch) = (2, controller.epoch() + 1);
    let mut topic = vote_request::TopicData::default();
    (topic.topic_name, topic.partitions) = (METADATA_TOPIC.into(), vec![asked]);
    let mut vote = VoteRequest::default();
    (vote.voter_id, vote.topics) = (UNKNOWN, vec![topic]);
    let error_of = |told: &VoteResponse| told.topics[0].partitions[0].error_code;
    controller.expect_refused(&vote, ErrorCode::InvalidVoterKey, error_of);

    let mut listener = update_raft_voter_request::Listener::default();
    (listener.name, listener.host, listener.port) = ("CONTROLLER".into(), "nowhere".into(), 9093);
    let mut update = UpdateRaftVoterRequest::default();
    (update.voter_id, update.current_leader_epoch) = (UNKNOWN, controller.epoch());
    (update.voter_directory_id, update.listeners) = (Uuid::from_bytes([7; 16]), vec![listener]);
    update.cluster_id = None;
    let error_of = |told: &UpdateRaftVoterResponse| told.error_code;
    controller.expect_refused(&update, ErrorCode::VoterNotFound, error_of);
    // So much that no follower could fetch it is as little taken as a little too much.
    let (mut many, mut long) = (update.clone(), update.clone());
    many.listeners = vec![update.listeners[0].clone(); 17];
    long.listeners[0].host = "x".repeat(256).as_str().into();
    controller.expect_refused(&many, ErrorCode::InvalidRequest, error_of);
    controller.expect_refused(&long, ErrorCode::InvalidRequest, error_of);

    let mut removal = RemoveRaftVoterRequest::default();
    (removal.voter_id, removal.voter_directory_id) = (UNKNOWN, Uuid::from_bytes([7; 16]));
    removal.cluster_id = None;
    let error_of = |told: &RemoveRaftVoterResponse| told.error_code;
    controller.expect_refused(&removal, ErrorCode::UnsupportedVersion, error_of);
    // All that begin anew are of the newest build; then the log can name its voters.
    world.command("restart 1 for 100ms; wait 5s; restart 2 for 100ms; wait 5s; restart 3 for 100ms; wait 5s").unwrap();
    world.run_until(Instant::from_millis(40_000));
    let named = |world: &World| Copy::of_controller(world).node.cluster().unwrap().log().named_voters().is_some();
    for id in 1..=3 {
        world.command(&format!("raise version {id}")).unwrap();
    }
    world.run_until(Instant::from_millis(45_000));
    assert!(named(&world), "the log names its voters");
    Copy::of_controller(&world).expect_refused(&removal, ErrorCode::VoterNotFound, error_of);
}

/// Another process with the id of a broker that is there, and one that is not told of its successor.
#[test]
fn two_brokers_with_one_id_are_told_apart() {
    let controller = Copy::of_controller(&settled(""));
    let cluster = controller.node.cluster().expect("it serves");
    let mut registration = BrokerRegistrationRequest::default();
    let cluster_id = &cluster.links().member().cluster_id;
    (registration.broker_id, registration.cluster_id) = (2, cluster_id.as_str().into());
    registration.incarnation_id = Uuid::from_bytes([7; 16]);
    let error_of = |told: &BrokerRegistrationResponse| told.error_code;
    controller.expect_refused(&registration, ErrorCode::DuplicateBrokerRegistration, error_of);
    let mut heartbeat = BrokerHeartbeatRequest::default();
    (heartbeat.broker_id, heartbeat.broker_epoch) = (2, cluster.image().broker(BrokerId(2)).unwrap().epoch - 1);
    let error_of = |told: &BrokerHeartbeatResponse| told.error_code;
    controller.expect_refused(&heartbeat, ErrorCode::StaleBrokerEpoch, error_of);
}

/// Starts a node on `disk`, with nobody else there. Gives what it noted, and why it does not go on.
fn start(disk: Disk, options: &NodeOptions) -> (Vec<Event>, Option<Fatal>) {
    start_and_lose(disk, options, |_| false)
}

/// As `start`, on storage that is gone for the loads of some files.
fn start_and_lose(mut disk: Disk, options: &NodeOptions, is_gone: fn(&str) -> bool) -> (Vec<Event>, Option<Fatal>) {
    let mut node = Node::new(options.clone());
    let (mut inputs, mut fatal) = (VecDeque::from([Input::Tick]), None);
    while let Some(input) = inputs.pop_front() {
        let mut effects = Vec::new();
        node.handle(Clock::default().now(Instant(0)), input, &mut effects);
        for effect in effects {
            inputs.extend(match effect {
                Effect::List { io, prefix } => Some(Input::Listed { io, entries: disk.list(&prefix) }),
                Effect::Load { io, file, .. } if is_gone(&file) => {
                    let (outcome, kind) = (Outcome::Unknown, StorageErrorKind::Gone);
                    Some(Input::Failed { io, why: StorageError { outcome, kind, detail: String::new() } })
                }
                Effect::Load { io, file, at, len } => {
                    Some(Input::Loaded { io, bytes: disk.load(&file, at, len).expect("it is there") })
                }
                Effect::Commit { io, ops, sync } => {
                    disk.commit(ops, sync).expect("there is room");
                    Some(Input::Committed { io })
                }
                Effect::Answer(NodeAnswer::CannotOpen(why)) => {
                    fatal = Some(why);
                    None
                }
                _ => None,
            });
        }
    }
    (node.trace().since(0).map(|traced| traced.event).collect(), fatal)
}

/// Its second server has stopped, and has a snapshot.
fn with_a_stopped_member() -> World {
    let topics: String = (0..30).map(|topic| format!("create topic t{topic} partitions=3\nexpect ok\n")).collect();
    settled(&format!("{topics}restart 2 for 60s\n"))
}

#[test]
fn the_dir_hears_of_the_end_of_every_load_of_the_metadata_log() {
    let world = with_a_stopped_member();
    let server = &world.servers()[1];
    let (events, _) = start(server.disk.clone(), &server.options);
    let issued = events.iter().filter(|event| matches!(event, Event::LoadIssued { .. })).count();
    assert_eq!(events.iter().filter(|event| matches!(event, Event::LoadDone { .. })).count(), issued);

    // W02: storage that is gone is no damage. The dir is offline, and may be opened again.
    let (events, fatal) = start_and_lose(server.disk.clone(), &server.options, |file| file.ends_with(".checkpoint"));
    assert_eq!(fatal, None);
    assert!(events.iter().any(|event| matches!(event, Event::LogDirOffline { .. })), "{events:?}");
}

#[test]
fn a_member_does_not_begin_with_what_is_damaged_or_anothers() {
    let world = with_a_stopped_member();
    let server = &world.servers()[1];
    assert!(server.node.is_none(), "it has stopped");
    let file_with = |ending: &str| {
        let files = server.disk.list(METADATA_TOPIC).into_iter().map(|entry| entry.file);
        files.into_iter().find(|file| file.ends_with(ending)).expect("there is one")
    };
    let refused = |disk: Disk, options: &NodeOptions| {
        let (events, fatal) = start(disk, options);
        let fatal = fatal.expect("it does not go on");
        assert!(events.ends_with(&[Event::BrokerFailed {}, Event::BrokerStopped {}]), "{events:?}");
        fatal.file
    };
    let sound = start(server.disk.clone(), &server.options);
    assert_eq!(sound.1, None);

    let mut rotten = server.disk.clone();
    rotten.rot(&file_with(".checkpoint"), &mut Rng::new(1));
    assert_eq!(refused(rotten, &server.options), METADATA_TOPIC);
    let mut forgetful = server.disk.clone();
    forgetful.commit(vec![WriteOp::Truncate { file: layout::QUORUM_STATE.into(), len: 20 }], true).unwrap();
    assert_eq!(refused(forgetful, &server.options), layout::QUORUM_STATE);
    let anothers = [
        NodeOptions { cluster_id: Some("another".to_owned()), ..server.options.clone() },
        NodeOptions { id: BrokerId(3), ..server.options.clone() },
    ];
    for options in anothers {
        assert_eq!(refused(server.disk.clone(), &options), layout::META_PROPERTIES);
    }

    // What was cut off may have been committed: it must not vote as if it had never been there (Q4).
    let mut shorter = server.disk.clone();
    let log = file_with(".log");
    let len = shorter.len(&log).unwrap() / 2;
    shorter.commit(vec![WriteOp::Truncate { file: log.clone(), len }], true).unwrap();
    assert_eq!(refused(shorter, &server.options), *log);
}
