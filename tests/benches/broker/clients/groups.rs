//! How long the members of a group take until each has its share: when all come at once, after one has left, and after one has
//! come. Members hear of it with their heartbeats, every 3 or 5 s by default. Under the consumer protocol a newcomer waits for
//! those who give something up, and then for its own next heartbeat: one interval or two, by milliseconds of their phases.

use std::{
    net::SocketAddr,
    thread::sleep,
    time::{Duration, Instant},
};

use ottla_core::{
    client::{Question, question::OffsetAt},
    config::consumer::GroupProtocol,
};
use ottla_tests::{
    asker::{Asker, PATIENCE},
    reader::Reader,
};

use super::{
    super::table::{Figure, Table},
    brokers::Broker,
};

const MEMBERS: usize = 100;
const PARTITIONS: i32 = 1_000;
/// Between looks at all members.
const REST: Duration = Duration::from_millis(5);

pub fn measure(table: &mut Table, brokers: &[Broker]) {
    for (protocol, word) in [(GroupProtocol::Classic, "classic"), (GroupProtocol::Consumer, "consumer")] {
        for broker in brokers {
            let name = format!("{} {word} group of {MEMBERS} over {PARTITIONS} partitions", broker.name);
            if !table.wants(&name) {
                continue;
            }
            match broker.address() {
                Ok(address) => table.add(&name, &rebalance(address, protocol, word)),
                Err(why) => super::leave_out(&name, &why),
            }
        }
    }
}

fn rebalance(broker: SocketAddr, protocol: GroupProtocol, topic: &str) -> [Figure; 3] {
    let mut asker = Asker::new(broker);
    asker.create_with(topic, PARTITIONS, &[]);
    // Once the last partition serves, all do.
    let last = Question::ListOffsets { topic: topic.to_owned(), partition: PARTITIONS - 1, at: OffsetAt::Latest };
    asker.ask(last).expect("the topic is there");
    let member = || Reader::member(broker, protocol, topic, topic);
    let mut readers = Vec::new();
    let mut figure = |name, change: &dyn Fn(&mut Vec<Reader>)| {
        let begun = Instant::now();
        change(&mut readers);
        settle(&mut readers);
        Figure { name, value: begun.elapsed().as_secs_f64() * 1e3, aim: None }
    };
    let figures = [
        figure("ms until all have joined", &|readers| readers.extend((0..MEMBERS).map(|_| member()))),
        figure("ms after one has left", &|readers| readers.remove(0).close()),
        figure("ms after one has come", &|readers| readers.push(member())),
    ];
    asker.ask(Question::DeleteTopics { topics: vec![topic.to_owned()] }).expect("it is deleted");
    figures
}

/// Until everything is somebody's, and nobody has much more than others.
fn settle(readers: &mut [Reader]) {
    let share = PARTITIONS as usize / readers.len();
    let has_share = |reader: &Reader| (share..=share + 1).contains(&reader.assigned.len());
    let all = |readers: &[Reader]| readers.iter().map(|reader| reader.assigned.len()).sum::<usize>();
    let begun = Instant::now();
    while !readers.iter().all(has_share) || all(readers) != PARTITIONS as usize {
        assert!(begun.elapsed() < PATIENCE, "{} of {PARTITIONS} partitions are somebody's", all(readers));
        sleep(REST);
        readers.iter_mut().for_each(|reader| reader.poll(Duration::ZERO).expect("a member that is let in"));
    }
}
