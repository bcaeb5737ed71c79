//! What our client asks of many partitions or groups in one request, as it has to work with any Kafka of one broker.

use std::net::SocketAddr;

use ottla_core::{
    client::{
        Question, Reply,
        consumer::NamedPartition,
        question::{GroupMember, Led, NewRecords, OffsetAt, PartitionOffset, ProducerRecord},
        reply::GroupType,
    },
    error::ErrorCode,
    ids::BrokerId,
};

use crate::{asker::Asker, insist::insist};

/// Two topics, of which each partition has as many records as its place among all of them says.
fn partitions(asker: &mut Asker, name: &str) -> Vec<NamedPartition> {
    let topics = [format!("{name}-a"), format!("{name}-b")];
    topics.iter().for_each(|topic| asker.create(topic, 2));
    let all: Vec<_> = topics.iter().flat_map(|topic| (0..2).map(|index| NamedPartition::new(topic, index))).collect();
    let records = all.iter().zip(1..).flat_map(|(of, count)| {
        vec![ProducerRecord { topic: of.topic.to_string(), partition: Some(of.partition), ..Default::default() }; count]
    });
    let new = NewRecords { records: records.collect(), ..NewRecords::default() };
    let Ok(Reply::Produce(kept)) = asker.ask(Question::Produce(new)) else { panic!("{name} takes nothing") };
    assert!(kept.iter().all(Result::is_ok), "{kept:?}");
    all
}

/// The last one is asked in an epoch that is yet to come.
fn led<T: Copy>(all: &[NamedPartition], asked: T) -> Vec<Led<T>> {
    all.iter().zip([0, 0, 0, 1]).map(|(of, leader_epoch)| Led { of: of.clone(), leader_epoch, asked }).collect()
}

pub fn a_leader_tells_of_each_partition(address: SocketAddr, name: &str) {
    let mut asker = Asker::new(address);
    let all = partitions(&mut asker, name);
    let Ok(Reply::DescribeCluster(cluster)) = asker.ask(Question::DescribeCluster) else { panic!("no cluster") };
    let broker = cluster.brokers[0].id;
    for question in [
        Question::LeaderOffsets { broker, partitions: led(&all, OffsetAt::Latest) },
        Question::OffsetForLeaderEpoch { broker, partitions: led(&all, 0) },
    ] {
        let mut ends: Vec<_> = match asker.ask(question).unwrap() {
            Reply::LeaderOffsets(each) => {
                each.into_iter().map(|(of, it)| (of, it.map(|it| it.unwrap().offset))).collect()
            }
            Reply::OffsetForLeaderEpoch(each) => {
                each.into_iter().map(|(of, it)| (of, it.map(|it| it.unwrap().1))).collect()
            }
            other => panic!("{other:?}"),
        };
        ends.sort_by_key(|(of, _)| of.clone());
        let ends: Vec<_> = ends.into_iter().map(|(_, end)| end).collect();
        assert_eq!(ends, [Ok(1), Ok(2), Ok(3), Err(ErrorCode::UnknownLeaderEpoch.into())]);
    }
}

/// Gives its coordinator.
fn commit(asker: &mut Asker, group: &str, offsets: &[PartitionOffset]) -> BrokerId {
    let question = Question::FindCoordinator { group: group.to_owned() };
    let Ok(Reply::Coordinator(coordinator)) = asker.ask(question) else { panic!("{group} has no coordinator") };
    let member = GroupMember { group: group.to_owned(), epoch: -1, ..GroupMember::default() };
    let question = Question::OffsetCommit { coordinator, member, offsets: offsets.to_vec() };
    insist("its coordinator has loaded", || asker.ask(question.clone()));
    coordinator
}

pub fn a_coordinator_tells_of_each_group(address: SocketAddr, name: &str) {
    let mut asker = Asker::new(address);
    let all = partitions(&mut asker, name);
    let mut groups: Vec<String> = (0..12).map(|number| format!("{name}-{number}")).collect();
    let offsets = |number: usize| {
        let of = &all[number % all.len()];
        vec![PartitionOffset::new(of.topic.to_string(), of.partition, number as i64)]
    };
    let committed: Vec<_> = (0..groups.len()).map(offsets).collect();
    let coordinators = groups.iter().zip(&committed).map(|(group, offsets)| commit(&mut asker, group, offsets));
    let coordinator = coordinators.collect::<Vec<_>>()[0];
    let told = asker.ask(Question::GroupOffsets { coordinator, groups: groups.clone() });
    assert_eq!(told, Ok(Reply::GroupOffsets(committed)));

    let mut describe = |groups| asker.ask(Question::DescribeGroups { coordinator, groups, kind: GroupType::Classic });
    let Ok(Reply::DescribeGroups(described)) = describe(groups.clone()) else { panic!("they are not described") };
    assert_eq!(described.iter().filter(|group| group.state == "Empty").count(), groups.len());
    groups.insert(5, format!("{name}-never"));
    assert_eq!(describe(groups).unwrap_err().code(), Some(ErrorCode::GroupIdNotFound));
}
