//! A whole broker at its two doors: what comes in by which, and how what its peers ask is answered.

use std::assert_matches;

use bytes::Bytes;
use kafka_wire::*;

use super::*;
use crate::{
    broker::{
        Broker, NetworkLimits,
        decide::Due,
        peer::{Asked, Lost, Member, Reply},
        stages::{Span, StageTimes},
    },
    controller::{Controller, ControllerOptions, Decision, Image, Moment},
    decider::Decided,
    quorum::{Answer, Question, ReplicaKey, Said, Standing},
    record::internal::metadata::{MetadataRecord, RegisterBrokerRecord},
};

const PEER: ConnectionId = ConnectionId(1);
const CLIENT: ConnectionId = ConnectionId(2);

struct Stage {
    broker: Broker,
    now: Instant,
    rng: Rng,
    ids: Ids,
    trace: Trace,
    effects: Vec<Effect<NodeAnswer>>,
}

impl Stage {
    /// With a connection at each door.
    fn new() -> Self {
        Self::of(Broker::new(TestBroker::new().topics, NetworkLimits::default(), StageTimes::default()))
    }

    fn of(broker: Broker) -> Self {
        let (rng, ids, trace) = (Rng::new(1), Ids::default(), Trace::new(BrokerId(1), 100));
        let mut stage = Self { broker, now: Instant(1_000), rng, ids, trace, effects: Vec::new() };
        let key = ReplicaKey { id: BrokerId(1), directory: DirectoryId([1; 16]) };
        let address = Address { host: "broker".to_owned(), port: 9093 };
        stage.broker.join(Member { cluster_id: "a-cluster".to_owned(), key, address });
        stage.broker.open_to_clients();
        stage.turn(|broker, turn| {
            broker.on_opened(turn, PEER, (Listener::Broker, "10.0.0.2:4000"));
            broker.on_opened(turn, CLIENT, (Listener::Client, "10.0.0.9:4000"));
        });
        assert!(stage.effects.is_empty());
        stage
    }

    fn turn<T>(&mut self, work: impl FnOnce(&mut Broker, &mut Turn<'_>) -> T) -> T {
        let Self { broker, now, rng, ids, trace, effects } = self;
        let now = Now { monotonic: *now, wall: Timestamp(0) };
        let mut turn = Turn { now, rng, trace, ids, effects };
        let done = work(broker, &mut turn);
        broker.finish_turn(&mut turn);
        // Storage is nothing to these.
        turn.effects.retain(|effect| !matches!(effect, Effect::Commit { .. }));
        assert_eq!(broker.audit().forgotten, None);
        done
    }

    /// Decides on what clients want, none of which makes a record, and answers it.
    fn decide(&mut self, controller: &mut Controller<Due>) {
        for (_, asked) in self.broker.take_asked() {
            let Asked::ByClient(wish) = asked else { panic!("{asked:?}") };
            self.turn(|broker, turn| {
                let Some(decision) = broker.decide(turn, controller, wish) else { return };
                let Due::Asked(answer) = decision.reply else { panic!("nobody is answered") };
                broker.answer_due(turn, *answer, decision.records.is_empty());
            });
        }
    }

    fn ask<R: KafkaRequest + KafkaEncode>(&mut self, connection: ConnectionId, version: i16, request: &R) -> Bytes {
        let (client, limits) = (Some("me".into()), OutboundFrameLimits::new(1 << 20));
        let mut frame = BytesMut::new();
        encode_request(&mut frame, 5, client, request, ApiVersion::new(version), limits).unwrap();
        let frame = frame.freeze();
        self.turn(|broker, _| broker.on_bytes(connection, frame.clone()));
        frame.slice(4..)
    }

    /// What a client of the controller's own is told.
    fn decided<R, A>(&mut self, controller: &mut Controller<Due>, version: i16, request: &R) -> A
    where
        R: KafkaRequest + KafkaEncode,
        A: KafkaDecode,
    {
        self.ask(CLIENT, version, request);
        self.decide(controller);
        let Some(Effect::Write { frame, .. }) = self.effects.pop() else { panic!("no answer") };
        let api = Api::from_key(R::API_KEY.value()).expect("an API that is served");
        let head = 8 + usize::from(api.has_tagged_response_header(version));
        decoded(frame.to_bytes().slice(head..), version)
    }

    /// The one answer that was written, past its length, correlation and empty tags. `None`: the connection was closed.
    fn answer(&mut self, connection: ConnectionId) -> Option<Bytes> {
        let told = self.effects.pop_if(|effect| matches!(effect, Effect::Answer(_)));
        let effect = self.effects.pop().expect("something was done");
        assert!(self.effects.is_empty(), "{effect:?} and {:?}", self.effects);
        assert_eq!(told.is_some(), matches!(effect, Effect::Close { .. }), "its operator is told why it closes");
        match effect {
            Effect::Write { connection: to, frame } if to == connection => {
                let frame = frame.to_bytes();
                assert_eq!(frame[4..8], 5_i32.to_be_bytes());
                Some(frame.slice(9..))
            }
            Effect::Close { connection: closed } if closed == connection => None,
            other => panic!("{other:?}"),
        }
    }
}

/// Of a cluster of one broker.
fn controller() -> Controller<Due> {
    let mut image = Image::default();
    let broker = RegisterBrokerRecord { broker_id: BrokerId(1), fenced: false, ..RegisterBrokerRecord::default() };
    image.apply(&MetadataRecord::RegisterBroker(broker), 0);
    let mut controller = Controller::new(ControllerOptions::new("a-cluster", BrokerId(1)), image, 1);
    controller.activate(Moment { now: Instant(0), next_offset: 1 });
    controller
}

fn decoded<M: KafkaDecode>(body: Bytes, version: i16) -> M {
    M::decode_from_bytes(body, ApiVersion::new(version), limits::decode_limits(1 << 20)).unwrap()
}

fn vote() -> VoteRequest {
    let mut partition = vote_request::PartitionData::default();
    (partition.replica_id, partition.replica_epoch) = (2, 7);
    let mut topic = vote_request::TopicData::default();
    (topic.topic_name, topic.partitions) = ("__cluster_metadata".into(), vec![partition]);
    let mut request = VoteRequest::default();
    (request.cluster_id, request.voter_id, request.topics) = (Some("a-cluster".into()), 1, vec![topic]);
    request
}

/// Nothing is made by it, so that it is answered at once.
fn create() -> CreateTopicsRequest {
    let mut topic = create_topics_request::CreatableTopic::default();
    (topic.name, topic.num_partitions, topic.replication_factor) = ("new".into(), 1, 1);
    let mut request = CreateTopicsRequest::default();
    (request.topics, request.validate_only, request.timeout_ms) = (vec![topic], true, 1_000);
    request
}

#[test]
fn nobody_comes_in_by_the_brokers_door_of_who_is_on_its_own() {
    let mut stage = Stage::new();
    let alone = Broker::new(TestBroker::new().topics, NetworkLimits::default(), StageTimes::default());
    stage.broker = alone;
    stage.turn(|broker, turn| broker.on_opened(turn, PEER, (Listener::Broker, "10.0.0.2:4000")));
    assert_matches!(stage.effects[..], [Effect::Close { connection: PEER }]);
}

#[test]
fn a_vote_is_for_who_stands_above_and_answered_by_it() {
    let mut stage = Stage::new();
    stage.ask(PEER, 2, &vote());
    let asked = stage.broker.take_asked();
    let [(request, Asked::Quorum { question: Question::Vote { epoch: 7, .. }, .. })] = asked[..] else {
        panic!("{asked:?}")
    };
    assert!(stage.effects.is_empty() && stage.broker.take_asked().is_empty());
    let standing = Standing { epoch: 7, leader: None };
    let reply = Reply::Quorum { answer: Answer { standing, said: Ok(Said::Vote { is_granted: true }) }, leader: None };
    stage.turn(|broker, turn| broker.answer_peer(turn, request, reply.clone()));
    let told: VoteResponse = decoded(stage.answer(PEER).unwrap(), 2);
    assert!(told.topics[0].partitions[0].vote_granted);
    // One answer each, and none for who is gone.
    stage.turn(|broker, turn| broker.answer_peer(turn, request, reply.clone()));
    stage.ask(PEER, 2, &vote());
    let (request, _) = stage.broker.take_asked()[0];
    stage.turn(|broker, turn| broker.on_closed(turn, PEER));
    stage.turn(|broker, turn| broker.answer_peer(turn, request, reply));
    assert!(stage.effects.is_empty());
}

/// L13. One client is with the handler, one in the queue, and one holds the processor up.
#[test]
fn what_is_for_the_controller_passes_clients_and_a_replicas_fetch_does_not() {
    let fetch = |name: &str| {
        let mut topic = fetch_request::FetchTopic::default();
        (topic.topic, topic.partitions) = (name.into(), vec![Default::default()]);
        let mut request = FetchRequest::default();
        (request.replica_id, request.topics) = (2, vec![topic]);
        request
    };
    let is_taken_at_once = |ask: &dyn Fn(&mut Stage) -> Bytes| {
        let mut topics = TestBroker::new().topics;
        let config = &mut topics.catalog.config;
        (config.io_threads, config.network_threads, config.queued_requests_max) = (1, 1, 1);
        let stages = StageTimes { handle: Span { min: 1_000, max: 1_000 }, ..StageTimes::default() };
        let mut stage = Stage::of(Broker::new(topics, NetworkLimits::default(), stages));
        for client in (3..6).map(ConnectionId) {
            stage.turn(|broker, turn| broker.on_opened(turn, client, (Listener::Client, "10.0.0.9:4000")));
            stage.ask(client, 0, &ApiVersionsRequest::default());
        }
        let before = stage.trace.next();
        ask(&mut stage);
        stage.trace.since(before).any(|traced| matches!(traced.event, Event::RequestDequeued { .. }))
    };
    assert!(is_taken_at_once(&|stage| stage.ask(PEER, 2, &vote())));
    assert!(is_taken_at_once(&|stage| stage.ask(PEER, 12, &fetch("__cluster_metadata"))));
    assert!(!is_taken_at_once(&|stage| stage.ask(PEER, 12, &fetch("orders"))));
    assert!(!is_taken_at_once(&|stage| stage.ask(CLIENT, 12, &fetch("__cluster_metadata"))));
}

#[test]
fn a_clients_door_knows_no_votes() {
    let mut stage = Stage::new();
    stage.ask(CLIENT, 2, &vote());
    assert_eq!(stage.answer(CLIENT), None);
    assert!(stage.broker.take_asked().is_empty());
}

#[test]
fn another_clusters_vote_is_refused_here() {
    let mut stage = Stage::new();
    let mut request = vote();
    request.cluster_id = Some("another".into());
    stage.ask(PEER, 2, &request);
    let told: VoteResponse = decoded(stage.answer(PEER).unwrap(), 2);
    assert_eq!(told.error_code, ErrorCode::InconsistentClusterId.code());
    assert!(stage.broker.take_asked().is_empty());
}

#[test]
fn what_the_controller_answers_waits_for_it() {
    let mut stage = Stage::new();
    let frame = stage.ask(CLIENT, 7, &create());
    let now = stage.now;
    assert!(stage.effects.is_empty() && stage.broker.take_forwards(now).is_empty());
    stage.broker.on_controller(Some(BrokerId(3)), false);
    let sendings = stage.broker.take_forwards(now);
    assert_eq!((sendings[0].to, &sendings[0].letter.frame), (BrokerId(3), &frame));
    assert_eq!(sendings[0].letter.host, std::net::IpAddr::from([10, 0, 0, 9]));
    let request = sendings[0].request;
    stage.turn(|broker, turn| broker.on_forwarded(turn, request, Err(Lost::Refused(ErrorCode::NotController))));
    assert!(stage.effects.is_empty());
    let answer = Bytes::from_static(b"\0\0\0\x05\0answer");
    stage.turn(|broker, turn| broker.on_forwarded(turn, request, Ok(answer)));
    assert_eq!(stage.answer(CLIENT), Some(Bytes::from_static(b"answer")));
}

#[test]
fn what_waits_for_a_controller_is_decided_by_who_becomes_it() {
    let mut stage = Stage::new();
    stage.ask(CLIENT, 7, &create());
    assert!(!stage.turn(Broker::take_over), "somebody else may be it");
    stage.broker.on_controller(Some(BrokerId(1)), true);
    assert!(stage.turn(Broker::take_over));
    stage.decide(&mut controller());
    assert!(stage.answer(CLIENT).is_some());
}

#[test]
fn what_is_in_an_envelope_is_answered_in_one() {
    let mut envelope = EnvelopeRequest::default();
    let mut inner = BytesMut::new();
    let limits = OutboundFrameLimits::new(1 << 20);
    encode_request(&mut inner, 77, Some("client".into()), &create(), ApiVersion::new(7), limits).unwrap();
    envelope.request_data = inner.freeze().slice(4..);
    envelope.request_principal = Some(Bytes::from_static(b"\0\0\x05User\x0aANONYMOUS\0\0"));
    envelope.client_host_address = Bytes::from_static(&[127, 0, 0, 1]);
    let mut stage = Stage::new();
    stage.broker.on_controller(Some(BrokerId(3)), false);
    stage.ask(PEER, 0, &envelope);
    let told: EnvelopeResponse = decoded(stage.answer(PEER).unwrap(), 0);
    assert_eq!((told.error_code, told.response_data), (ErrorCode::NotController.code(), None));
    stage.broker.on_controller(Some(BrokerId(1)), true);
    let mut controller = controller();
    stage.ask(PEER, 0, &envelope);
    stage.decide(&mut controller);
    let told: EnvelopeResponse = decoded(stage.answer(PEER).unwrap(), 0);
    let answer = told.response_data.unwrap();
    assert_eq!((told.error_code, &answer[..4]), (0, &77_i32.to_be_bytes()[..]));
    let created: CreateTopicsResponse = decoded(answer.slice(5..), 7);
    assert_eq!((&*created.topics[0].name, created.topics[0].error_code), ("new", 0));
    // What would cost a client its connection costs the peer nothing.
    envelope.request_data = envelope.request_data.slice(..envelope.request_data.len() - 1);
    stage.ask(PEER, 0, &envelope);
    stage.decide(&mut controller);
    let told: EnvelopeResponse = decoded(stage.answer(PEER).unwrap(), 0);
    assert_eq!(told.error_code, ErrorCode::InvalidRequest.code());
    // A client of the controller's own is answered here.
    stage.ask(CLIENT, 7, &create());
    stage.decide(&mut controller);
    assert!(stage.answer(CLIENT).is_some());
}

/// P3.
#[test]
fn a_controller_whose_log_commits_nothing_keeps_so_many_answers_only() {
    let (mut stage, mut controller) = (Stage::new(), controller());
    stage.broker.on_controller(Some(BrokerId(1)), true);
    controller.on_appended(2, Decision::new(vec![MetadataRecord::NoOp], Due::Nobody));
    // Each answer repeats the names, and there are two to each request.
    let mut request = ElectLeadersRequest::default();
    let topics = (0..33).map(|number| {
        let mut topic = elect_leaders_request::TopicPartitions::default();
        (topic.topic, topic.partitions) = (format!("{number:030000}").into(), vec![0]);
        topic
    });
    request.topic_partitions = Some(topics.collect());
    let mut is_decided = |controller: &mut Controller<Due>| {
        stage.ask(CLIENT, 2, &request);
        let Some((_, Asked::ByClient(wish))) = stage.broker.take_asked().pop() else { panic!("no wish") };
        let decision = stage.turn(|broker, turn| broker.decide(turn, controller, wish));
        // Whoever asks leaves, and comes again.
        stage.turn(|broker, turn| broker.on_closed(turn, CLIENT));
        stage.turn(|broker, turn| broker.on_opened(turn, CLIENT, (Listener::Client, "10.0.0.9:4000")));
        decision.map(|decision| controller.on_appended(2, decision)).is_some()
    };
    assert_eq!((0..100).position(|_| !is_decided(&mut controller)), Some(34));
    controller.on_committed(2);
    assert!(is_decided(&mut controller));
}

#[test]
fn versions_are_told_by_who_asks() {
    let mut stage = Stage::new();
    let mut keys = |connection| {
        let mut request = ApiVersionsRequest::default();
        (request.client_software_name, request.client_software_version) = ("me".into(), "1".into());
        stage.ask(connection, 3, &request);
        let Some(Effect::Write { frame, .. }) = stage.effects.pop() else { panic!("no answer") };
        let told: ApiVersionsResponse = decoded(frame.to_bytes().slice(8..), 3);
        told.api_keys.iter().map(|told| told.api_key).collect::<Vec<i16>>()
    };
    let (peers, clients) = (keys(PEER), keys(CLIENT));
    assert_eq!(peers.len(), Api::ALL.len());
    assert!(peers.contains(&Api::Vote.key()) && !clients.contains(&Api::Vote.key()));
    assert!(clients.iter().all(|key| peers.contains(key)));
}

/// What administrators ask of the controller, each in every version, where there is no such thing.
#[test]
fn what_is_not_there_is_refused_by_the_controller() {
    let (mut stage, mut controller) = (Stage::new(), controller());
    stage.broker.on_controller(Some(BrokerId(1)), true);
    let unknown = ErrorCode::UnknownTopicOrPartition.code();
    for version in Api::ElectLeaders.served() {
        let mut topic = elect_leaders_request::TopicPartitions::default();
        (topic.topic, topic.partitions) = ("none".into(), vec![4]);
        let mut request = ElectLeadersRequest::default();
        request.topic_partitions = Some(vec![topic]);
        let told: ElectLeadersResponse = stage.decided(&mut controller, version, &request);
        let told = &told.replica_election_results[0];
        let of_partition = &told.partition_result[0];
        assert_eq!((&*told.topic, of_partition.partition_id, of_partition.error_code), ("none", 4, unknown));
        request.topic_partitions = None;
        let told: ElectLeadersResponse = stage.decided(&mut controller, version, &request);
        assert_eq!(told.replica_election_results, []);
        if version >= 1 {
            request.election_type = 5;
            let told: ElectLeadersResponse = stage.decided(&mut controller, version, &request);
            assert_eq!(told.error_code, ErrorCode::InvalidRequest.code());
        }
    }
    for version in Api::AlterPartitionReassignments.served() {
        let mut partition = alter_partition_reassignments_request::ReassignablePartition::default();
        partition.replicas = Some(vec![1]);
        let mut topic = alter_partition_reassignments_request::ReassignableTopic::default();
        (topic.name, topic.partitions) = ("none".into(), vec![partition]);
        let mut request = AlterPartitionReassignmentsRequest::default();
        request.topics = vec![topic];
        let told: AlterPartitionReassignmentsResponse = stage.decided(&mut controller, version, &request);
        assert_eq!((told.error_code, told.responses[0].partitions[0].error_code), (0, unknown));
    }
    let request = ListPartitionReassignmentsRequest::default();
    let told: ListPartitionReassignmentsResponse = stage.decided(&mut controller, 0, &request);
    assert_eq!((told.error_code, told.topics), (0, vec![]));
    for version in Api::AlterClientQuotas.served() {
        let mut entity = alter_client_quotas_request::EntityData::default();
        (entity.entity_type, entity.entity_name) = ("user".into(), Some("ann".into()));
        let mut edit = alter_client_quotas_request::OpData::default();
        (edit.key, edit.value) = ("no_such_rate".into(), 1.0);
        let mut entry = alter_client_quotas_request::EntryData::default();
        (entry.entity, entry.ops) = (vec![entity], vec![edit]);
        let mut request = AlterClientQuotasRequest::default();
        request.entries = vec![entry];
        let told: AlterClientQuotasResponse = stage.decided(&mut controller, version, &request);
        assert_eq!(told.entries[0].error_code, ErrorCode::InvalidRequest.code());
        assert_eq!(told.entries[0].entity[0].entity_name.as_deref(), Some("ann"));
    }
}
