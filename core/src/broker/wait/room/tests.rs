//! P3: large requests that wait, one after the other, while storage commits nothing.

use bytes::BytesMut;
use kafka_wire::{
    delete_records_request::{DeleteRecordsPartition, DeleteRecordsTopic},
    fetch_request::{FetchPartition, FetchTopic},
    list_offsets_request::{ListOffsetsPartition, ListOffsetsTopic},
    offset_commit_request::{OffsetCommitRequestPartition, OffsetCommitRequestTopic},
    produce_request::{PartitionProduceData, TopicProduceData},
    write_txn_markers_request::{WritableTxnMarker, WritableTxnMarkerTopic},
    *,
};
use kafka_wire_core::{ApiVersion, KafkaEncode};

use crate::{
    broker::{
        api::Handled,
        groups::Groups,
        handlers,
        tests::{Asked, TestBroker, batch, with},
        wait::unpacking::Share,
    },
    config::topic::OFFSETS_TOPIC,
    error::ErrorCode,
    ids::{TopicId, TopicPartition},
    wire::Api,
};

const TIMED_OUT: i16 = ErrorCode::RequestTimedOut.code();

/// How many wait, and the answer to the first that does not.
fn until_full(mut ask: impl FnMut() -> Asked) -> (usize, Asked) {
    let asked = (0..1_000).map(|waiting| (waiting, ask())).find(|(_, asked)| !asked.is_parked());
    asked.expect("there is no end to those that wait")
}

/// Of one partition, `t-0`, that has a record.
fn broker() -> TestBroker {
    let mut broker = TestBroker::new();
    let topic = broker.with_topic("t", 1, &[]);
    broker.append(topic, 0, &[1]);
    broker
}

fn markers(broker: &mut TestBroker, groups: &mut Groups, named: &[&[(&str, Vec<i32>)]]) -> Asked {
    let topic = |(name, partitions): &(&str, Vec<i32>)| {
        with(|topic: &mut WritableTxnMarkerTopic| {
            (topic.name, topic.partition_indexes) = ((*name).into(), partitions.clone())
        })
    };
    let marker =
        |topics: &&[_]| with(|marker: &mut WritableTxnMarker| marker.topics = topics.iter().map(topic).collect());
    let request = with(|request: &mut WriteTxnMarkersRequest| request.markers = named.iter().map(marker).collect());
    broker.ask_with_waits((Api::WriteTxnMarkers, 1), &request, |topics, turn, ask, request, waits| {
        topics.on_write_txn_markers(turn, ask, &request, (groups, &mut waits.produce))
    })
}

fn errors(asked: &Asked) -> Vec<i16> {
    let told: WriteTxnMarkersResponse = asked.answer();
    let rows = told.markers.iter().flat_map(|marker| &marker.topics).flat_map(|topic| &topic.partitions);
    rows.map(|row| row.error_code).collect()
}

/// Storage commits, and those that waited for the partition are answered.
fn catch_up(broker: &mut TestBroker, topic: TopicId) -> Vec<Asked> {
    broker.commit();
    let touched = [TopicPartition { topic, partition: 0 }].into_iter().collect();
    let released = broker.turn_with_waits(|topics, waits, turn| waits.produce.on_touched(turn, topics, &touched));
    released.into_iter().map(Asked::from).collect()
}

#[test]
fn produces_of_many_partitions_wait_while_there_is_room_and_small_ones_always() {
    let mut broker = broker();
    let produce = |broker: &mut TestBroker, partitions: i32| {
        let mut sent =
            Vec::from_iter((0..partitions).map(|index| with(|sent: &mut PartitionProduceData| sent.index = index)));
        sent[0].records = Some(batch(&[1]).to_bytes());
        let data = with(|data: &mut TopicProduceData| (data.name, data.partition_data) = ("t".into(), sent));
        let request = with(|request: &mut ProduceRequest| (request.acks, request.topic_data) = (1, vec![data]));
        broker.ask_with_waits((Api::Produce, 9), &request, |topics, turn, ask, request, waits| {
            let mut body = BytesMut::new();
            request.encode_into(&mut body, ApiVersion::new(9)).unwrap();
            handlers::on_produce(turn, topics, waits, (ask, body.freeze()), None).unwrap()
        })
    };
    // With its topic, an eighth of all.
    let (waiting, refused) = until_full(|| produce(&mut broker, 65_535));
    assert_eq!(
        (waiting, refused.answer::<ProduceResponse>().responses[0].partition_responses[0].error_code),
        (8, TIMED_OUT)
    );
    assert_eq!([31, 32].map(|partitions| produce(&mut broker, partitions).is_parked()), [true, false]);
    let topic = broker.topics.catalog.topic_named("t").unwrap().id;
    assert_eq!(catch_up(&mut broker, topic).len(), 9);
    assert!(produce(&mut broker, 65_535).is_parked());
}

#[test]
fn markers_that_find_no_room_are_each_told_in_their_place() {
    let (mut broker, mut groups) = (broker(), Groups::default());
    let unknown = ErrorCode::UnknownTopicOrPartition.code();
    let named: [&[_]; 3] =
        [&[("t", vec![1, 0]), ("t", vec![0])], &[], &[("none", vec![0; 100_000]), ("t", vec![0, 1])]];
    let (waiting, refused) = until_full(|| markers(&mut broker, &mut groups, &named));
    let told = [vec![unknown, TIMED_OUT, TIMED_OUT], vec![unknown; 100_000], vec![TIMED_OUT, unknown]];
    assert_eq!((waiting, errors(&refused)), (6, told.concat()));
}

#[test]
fn one_request_writes_so_many_markers_only() {
    let (mut broker, mut groups) = (TestBroker::new(), Groups::default());
    let topic = broker.with_topic("t", 1, &[]);
    markers(&mut broker, &mut groups, &[&[("t", vec![0; 50_001])]]);
    assert_eq!(errors(&catch_up(&mut broker, topic)[0])[49_999..], [0, TIMED_OUT]);
}

fn fetch(broker: &mut TestBroker, request: &FetchRequest) -> Asked {
    broker.ask_with_waits((Api::Fetch, 4), request, |topics, turn, ask, request, waits| {
        waits.fetch.on_fetch(turn, topics, ask, request)
    })
}

#[test]
fn a_fetch_that_finds_no_room_is_told_what_there_is() {
    let mut broker = TestBroker::new();
    broker.with_topic("t", 4_096, &[]);
    let partitions = (0..4_096).map(|index| with(|asked: &mut FetchPartition| asked.partition = index)).collect();
    let topic = with(|topic: &mut FetchTopic| (topic.topic, topic.partitions) = ("t".into(), partitions));
    let request = with(|request: &mut FetchRequest| {
        (request.replica_id, request.min_bytes, request.max_wait_ms, request.topics) = (-1, 1, 500, vec![topic]);
    });
    let (waiting, told) = until_full(|| fetch(&mut broker, &request));
    assert_eq!((waiting, told.answer::<FetchResponse>().responses[0].partitions.len()), (128, 4_096));
    assert_eq!(broker.refused(), []);
}

/// Of one partition, `t-0`, whose first record has to be loaded.
fn cold() -> TestBroker {
    let mut broker = TestBroker::cold();
    let topic = broker.with_topic("t", 1, &[("segment.bytes", "100")]);
    [[1, 2], [3, 4]].iter().for_each(|times| broker.append(topic, 0, times));
    broker
}

#[test]
fn a_fetch_that_finds_no_room_has_nothing_loaded() {
    let mut broker = cold();
    let asked =
        |index| with(|asked: &mut FetchPartition| (asked.partition, asked.partition_max_bytes) = (index, 1_000));
    let topic =
        with(|topic: &mut FetchTopic| (topic.topic, topic.partitions) = ("t".into(), (0..65_536).map(asked).collect()));
    let request = with(|request: &mut FetchRequest| (request.replica_id, request.topics) = (-1, vec![topic]));
    let (waiting, told) = until_full(|| fetch(&mut broker, &request));
    let told = &told.answer::<FetchResponse>().responses[0].partitions[0];
    assert_eq!((waiting, told.error_code, told.high_watermark, told.records.as_deref()), (8, 0, 4, Some(&[][..])));
}

#[test]
fn searches_that_wait_for_a_load_or_for_their_turn_share_their_room() {
    let mut broker = cold();
    let asked = |index| with(|asked: &mut ListOffsetsPartition| (asked.partition_index, asked.timestamp) = (index, 2));
    let topic = with(|topic: &mut ListOffsetsTopic| {
        (topic.name, topic.partitions) = ("t".into(), (0..65_535).map(asked).collect())
    });
    let request = with(|request: &mut ListOffsetsRequest| (request.replica_id, request.topics) = (-1, vec![topic]));
    let search = |broker: &mut TestBroker| {
        broker.ask_with_waits((Api::ListOffsets, 1), &request, |topics, turn, ask, request, waits| {
            topics.on_list_offsets(turn, ask, request, waits)
        })
    };
    assert!((0..3).all(|_| search(&mut broker).is_parked()));
    broker.waits.unpacking.share = Share::Spent(broker.now.monotonic);
    let (waiting, refused) = until_full(|| search(&mut broker));
    assert_eq!((broker.waits.list_offsets.len(), waiting), (3, 5));
    assert_eq!(refused.answer::<ListOffsetsResponse>().topics[0].partitions[0].error_code, TIMED_OUT);
}

#[test]
fn records_are_deleted_though_the_request_finds_no_room() {
    let mut broker = broker();
    let row = |index| with(|row: &mut DeleteRecordsPartition| (row.partition_index, row.offset) = (index, 1));
    let topic = with(|topic: &mut DeleteRecordsTopic| {
        (topic.name, topic.partitions) = ("t".into(), (0..65_535).map(row).collect())
    });
    let request = with(|request: &mut DeleteRecordsRequest| request.topics = vec![topic]);
    let (waiting, refused) = until_full(|| {
        broker.ask_with_waits((Api::DeleteRecords, 0), &request, |topics, turn, ask, request, waits| {
            topics.on_delete_records(turn, ask, request, &mut waits.delete_records)
        })
    });
    assert_eq!((waiting, refused.answer::<DeleteRecordsResponse>().topics[0].partitions[0].error_code), (8, TIMED_OUT));
    let told = broker
        .commit()
        .into_iter()
        .map(|asked| asked.answer::<DeleteRecordsResponse>().topics[0].partitions[0].low_watermark);
    assert_eq!(Vec::from_iter(told), [1; 8]);
}

#[test]
fn a_change_of_the_catalog_that_finds_no_room_is_late() {
    let mut broker = TestBroker::new();
    let (waiting, refused) = until_full(|| {
        broker.ask_with_waits((Api::SyncGroup, 0), &SyncGroupRequest::default(), |_, turn, ask, _, waits| {
            let response = |error: Option<ErrorCode>| {
                with(|told: &mut SyncGroupResponse| {
                    (told.error_code, told.assignment) = (error.map_or(0, ErrorCode::code), vec![0; 1 << 20].into())
                })
            };
            let Handled::AfterCommit { version, timeout, answers } = ask.after_commit(1, 500, response) else {
                panic!("no answers")
            };
            waits.commit.park(turn, ask, version, timeout, answers)
        })
    });
    assert_eq!((waiting, refused.answer::<SyncGroupResponse>().error_code), (22, TIMED_OUT));
}

/// The coordinators of as many partitions, whose logs commit when storage does.
struct Coordinating {
    broker: TestBroker,
    groups: Groups,
    topic: TopicId,
}

impl Coordinating {
    fn new(partitions: i32) -> Self {
        let mut broker = broker();
        let topic = broker.with_topic(OFFSETS_TOPIC, partitions, &[("flush.messages", "1")]);
        let mut stage = Self { broker, groups: Groups::default(), topic };
        (0..partitions).for_each(|partition| stage.touch(partition));
        stage
    }

    fn touch(&mut self, partition: i32) {
        let id = TopicPartition { topic: self.topic, partition };
        self.broker.turn(|topics, turn| self.groups.on_touched(turn, topics, id));
    }

    /// Commits `t-0` so many times with 4,000 bytes of metadata, and names topics that are not there.
    fn commit(&mut self, group: &str, times: usize, unknown: &[String]) -> Asked {
        let row =
            with(|row: &mut OffsetCommitRequestPartition| row.committed_metadata = Some("m".repeat(4_000).into()));
        let topic = |name: &str, times| {
            with(|topic: &mut OffsetCommitRequestTopic| {
                (topic.name, topic.partitions) = (name.into(), vec![row.clone(); times])
            })
        };
        let topics = [topic("t", times)].into_iter().chain(unknown.iter().map(|name| topic(name, 0))).collect();
        let request =
            with(|request: &mut OffsetCommitRequest| (request.group_id, request.topics) = (group.into(), topics));
        self.broker.ask((Api::OffsetCommit, 8), &request, |topics, turn, ask, request| {
            let handled = self.groups.on_offset_commit(turn, topics, ask, request);
            self.groups.carry_out(turn, topics);
            handled
        })
    }
}

fn is_unavailable(asked: &Asked) -> bool {
    asked.answer::<OffsetCommitResponse>().topics[0].partitions[0].error_code
        == ErrorCode::CoordinatorNotAvailable.code()
}

#[test]
fn a_coordinator_keeps_so_many_answers_only() {
    let mut stage = Coordinating::new(1);
    // Four answers of a megabyte for each.
    let (waiting, refused) = until_full(|| stage.commit("g", 1, &vec!["x".repeat(25_000); 40]));
    assert_eq!((waiting, is_unavailable(&refused)), (17, true));
    assert!(stage.commit("g", 1, &[]).is_parked());
}

#[test]
fn coordinators_keep_so_many_records_only_each_and_together() {
    let mut stage = Coordinating::new(9);
    // Each of these has another coordinator, and "c" that of partition 0.
    let filled = ["c", "d", "e", "f", "g", "h", "i", "j", "k"].map(|group| {
        let (waiting, refused) = until_full(|| stage.commit(group, 1_020, &[]));
        assert!(is_unavailable(&refused));
        waiting
    });
    // Each commit is a little over 4 MiB.
    assert_eq!(filled, [4, 4, 4, 4, 4, 4, 4, 3, 0]);
    stage.broker.commit();
    stage.touch(0);
    assert_eq!(["c", "d", "k"].map(|group| stage.commit(group, 1, &[]).is_parked()), [true, false, true]);
}

#[test]
fn a_coordinator_keeps_so_many_markers_only() {
    let Coordinating { mut broker, mut groups, topic } = Coordinating::new(1);
    markers(&mut broker, &mut groups, &[&[(OFFSETS_TOPIC, vec![0; 10_001])]]);
    assert_eq!(errors(&catch_up(&mut broker, topic)[0])[9_999..], [0, TIMED_OUT]);
}
