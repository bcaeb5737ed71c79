//! What a broker does by the controller's word, and since when that word is meant for it.

use super::TestBroker;
use crate::{
    controller::image::{Image, PartitionRegistration, ResourceKind},
    decider::Decided,
    ids::*,
    log::DirState,
    record::internal::metadata::*,
};

const PARTITION: TopicPartition = TopicPartition { topic: TopicId([7; 16]), partition: 0 };
const ME: BrokerId = BrokerId(1);

fn registered(epoch: BrokerEpoch, fenced: bool) -> MetadataRecord {
    MetadataRecord::RegisterBroker(RegisterBrokerRecord {
        broker_id: ME,
        broker_epoch: epoch,
        fenced,
        ..RegisterBrokerRecord::default()
    })
}

/// A broker that has heard nothing yet, and three records by which it has the only replica.
fn member() -> (TestBroker, Image) {
    let mut broker = TestBroker::new();
    broker.topics.enter_cluster();
    assert_eq!(broker.topics.catalog.broker, ME);
    let placed = PartitionRegistration::new(vec![ME], vec![DirectoryId::UNASSIGNED], vec![ME]).to_record(PARTITION);
    let topic = TopicRecord { name: "t".into(), topic_id: PARTITION.topic };
    let mut image = Image::default();
    let records = [registered(0, false), MetadataRecord::Topic(topic), MetadataRecord::Partition(placed)];
    (0..).zip(&records).for_each(|(offset, record)| image.apply(record, offset));
    (broker, image)
}

/// R1: its storage failed, and what it lost with that the controller does not know yet.
#[test]
fn who_begins_anew_leads_nothing_by_what_was_decided_for_it_before() {
    let (mut broker, mut image) = member();
    let mut follow = |image: &Image, end, registration| {
        broker.turn(|topics, turn| topics.follow(turn, image, end, registration));
        broker.topics.partitions.get(PARTITION).is_some_and(|partition| partition.is_led())
    };
    assert!(follow(&image, 3, Some(0)));

    assert!(!follow(&image, 3, None));
    let change = PartitionChangeRecord { topic_id: PARTITION.topic, leader: ME, ..PartitionChangeRecord::default() };
    image.apply(&MetadataRecord::PartitionChange(change), 3);
    assert!(!follow(&image, 4, None), "nor by what it had not heard of");

    image.apply(&registered(4, false), 4);
    assert!(!follow(&image, 4, Some(4)));
    assert!(follow(&image, 5, Some(4)));
}

/// R1: the topic was made anew while the broker was down, and it hears of that together with its registration.
#[test]
fn a_log_that_is_removed_at_a_start_takes_no_files_of_its_successor() {
    let mut broker = TestBroker::new();
    let stray = broker.with_topic("t", 1, &[]);
    // While a commit is in flight, the removal waits, and the next append gets before it.
    broker.append_uncommitted(stray, 0, &[1, 2, 3]);
    // As a member finds it: the log is there, and its topic not known.
    broker.topics.catalog = TestBroker::new().topics.catalog;
    broker.topics.enter_cluster();
    broker.turn(|topics, turn| topics.follow(turn, &member().1, 3, Some(0)));
    for time in [4, 5] {
        broker.append(PARTITION.topic, 0, &[time]);
    }
    let log = broker.topics.partitions.get(PARTITION).unwrap().log();
    assert_eq!((broker.topics.dir.state(), log.committed_end()), (DirState::Online, 2));
}

/// R12.
#[test]
fn who_is_fenced_applies_only_the_retention_that_holds_when_it_is_back() {
    let retention = |bytes: &str| {
        let (resource_type, resource_name) = (ResourceKind::Topic as i8, "t".into());
        let (name, value) = ("retention.bytes".into(), Some(bytes.into()));
        MetadataRecord::Config(ConfigRecord { resource_type, resource_name, name, value })
    };
    for (last, start) in [("-1", 0), ("0", 1)] {
        let (mut broker, mut image) = member();
        broker.turn(|topics, turn| topics.follow(turn, &image, 3, Some(0)));
        broker.append(PARTITION.topic, 0, &[broker.now.wall.0]);
        let records = [registered(0, true), retention("0"), retention(last), registered(0, false)];
        let starts = (3..).zip(records).map(|(offset, record)| {
            image.apply(&record, offset);
            broker.turn(|topics, turn| topics.follow(turn, &image, offset + 1, Some(0)));
            broker.topics.partitions.get(PARTITION).unwrap().log().log_start_offset()
        });
        assert_eq!(Vec::from_iter(starts), [0, 0, 0, start]);
    }
}
