//! A group of three of our consumers, as it has to work with any Kafka, by either protocol.

use std::net::SocketAddr;

use ottla_core::{
    client::{
        Question, Reply,
        question::{Content, NewRecords, ProducerRecord},
    },
    config::consumer::GroupProtocol,
};

use crate::{
    asker::Asker,
    reader::{Reader, poll_until},
};

const PARTITIONS: i32 = 6;
const RECORDS: usize = 600;

fn send(asker: &mut Asker, topic: &str, values: std::ops::Range<usize>) {
    let record = |value: usize| ProducerRecord {
        topic: topic.to_owned(),
        partition: Some(value as i32 % PARTITIONS),
        value: Content::Text(value.to_string()),
        ..ProducerRecord::default()
    };
    let new = NewRecords { records: values.map(record).collect(), ..NewRecords::default() };
    let Ok(Reply::Produce(kept)) = asker.ask(Question::Produce(new)) else { panic!("{topic} takes nothing") };
    assert!(kept.iter().all(Result::is_ok), "{topic} takes no records");
}

fn shares(readers: &[Reader]) -> Vec<usize> {
    readers.iter().map(|reader| reader.assigned.len()).collect()
}

fn missing(readers: &[Reader], values: std::ops::Range<usize>) -> usize {
    let had: std::collections::BTreeSet<&str> = readers.iter().flat_map(|r| &r.values).map(String::as_str).collect();
    values.filter(|value| !had.contains(value.to_string().as_str())).count()
}

/// How many partitions each member of the group has, by its coordinator's word.
fn described(asker: &mut Asker, group: &str) -> Vec<usize> {
    let Ok(Reply::Coordinator(broker)) = asker.ask(Question::FindCoordinator { group: group.to_owned() }) else {
        panic!("{group} has no coordinator")
    };
    let Ok(Reply::ListGroups(groups)) = asker.ask(Question::ListGroups { broker }) else { panic!("no groups") };
    let kind = groups.into_iter().find(|listed| listed.id == group).expect("its coordinator lists it").kind;
    let question = Question::DescribeGroups { coordinator: broker, groups: vec![group.to_owned()], kind };
    let Ok(Reply::DescribeGroups(described)) = asker.ask(question) else { panic!("{group} is not described") };
    described[0].members.iter().map(|member| member.target.len()).collect()
}

/// Members join and leave while records come; all of them are read, and what was committed is not read again.
pub fn three_share_a_topic(broker: SocketAddr, topic: &str, protocol: GroupProtocol) {
    let member = || Reader::member(broker, protocol, topic, topic);
    let mut asker = Asker::new(broker);
    asker.create(topic, PARTITIONS);
    send(&mut asker, topic, 0..RECORDS);
    let mut readers = vec![member()];
    poll_until(&mut readers, "one has all", |readers| shares(readers) == [6] && missing(readers, 0..RECORDS) == 0);
    readers.push(member());
    readers.push(member());
    poll_until(&mut readers, "each has a third", |readers| shares(readers) == [2, 2, 2]);
    assert_eq!(described(&mut asker, topic), [2, 2, 2]);
    send(&mut asker, topic, RECORDS..2 * RECORDS);
    poll_until(&mut readers, "all is read", |readers| missing(readers, RECORDS..2 * RECORDS) == 0);
    // Nothing was read twice: each commits before it gives up.
    assert_eq!(readers.iter().map(|reader| reader.values.len()).sum::<usize>(), 2 * RECORDS);
    readers.remove(0).close();
    poll_until(&mut readers, "two have it all", |readers| shares(readers) == [3, 3]);
    readers.iter_mut().for_each(Reader::close);
    let mut late = vec![member()];
    send(&mut asker, topic, 2 * RECORDS..2 * RECORDS + 6);
    poll_until(&mut late, "the next goes on", |readers| missing(readers, 2 * RECORDS..2 * RECORDS + 6) == 0);
    assert_eq!(late[0].values.len(), 6);
    late[0].close();
}
