//! The consumers of `core` against the brokers of `core`, over TCP.

use std::time::Duration;

use ottla_core::{
    client::{
        Question, Reply,
        consumer::{
            NamedPartition, SeekTo,
            machine::{Asked, ConsumerReply},
        },
        question::OffsetAt,
    },
    config::consumer::GroupProtocol,
};
use ottla_tests::{
    asker::{Asker, records},
    host::{Host, Options},
    moving::records_are_moved_once,
    reader::{Reader, poll_until},
    sharing::three_share_a_topic,
    together::{a_coordinator_tells_of_each_group, a_leader_tells_of_each_partition},
};

#[test]
fn members_join_and_leave_a_group() {
    let host = Host::start(Options::default()).unwrap();
    three_share_a_topic(host.address(), "shared", GroupProtocol::Consumer);
}

#[test]
fn members_join_and_leave_a_classic_group() {
    let host = Host::start(Options::default()).unwrap();
    three_share_a_topic(host.address(), "shared-as-ever", GroupProtocol::Classic);
}

#[test]
fn transactions_move_records_once() {
    let host = Host::start(Options::default()).unwrap();
    records_are_moved_once(host.address(), "from", "to");
}

#[test]
fn many_are_asked_about_together() {
    let host = Host::start(Options::default()).unwrap();
    a_leader_tells_of_each_partition(host.address(), "led");
    a_coordinator_tells_of_each_group(host.address(), "coordinated");
}

#[test]
fn what_was_given_to_it_is_read_without_a_group() {
    let host = Host::start(Options::default()).unwrap();
    let mut asker = Asker::new(host.address());
    asker.create("t", 1);
    let Ok(Reply::Produce(_)) = asker.ask(Question::Produce(records(&["a", "b", "c"]))) else { panic!() };
    let mut readers = vec![Reader::new(host.address(), &[("auto.offset.reset", "earliest")])];
    let of = || vec![NamedPartition::new("t", 0)];
    assert_eq!(readers[0].ask(Asked::Assign(of())), Ok(ConsumerReply::Done));
    poll_until(&mut readers, "all is read", |readers| readers[0].values == ["a", "b", "c"]);
    assert_eq!(
        readers[0].ask(Asked::Seek(of().into_iter().map(|of| (of, SeekTo::offset(2))).collect())),
        Ok(ConsumerReply::Done)
    );
    let Ok(ConsumerReply::Position(position)) = readers[0].ask(Asked::Position(of().remove(0))) else { panic!() };
    assert_eq!(position.offset, 2);
    readers[0].poll(Duration::from_secs(5)).unwrap();
    assert_eq!(readers[0].values.last().map(String::as_str), Some("c"));
    let at = |at| (NamedPartition::new("t", 0), at);
    let offsets = readers[0].ask(Asked::Offsets(vec![at(OffsetAt::Earliest), at(OffsetAt::Latest)]));
    let Ok(ConsumerReply::Offsets(found)) = offsets else { panic!("{offsets:?}") };
    assert_eq!(found.iter().map(|found| found.unwrap().offset).collect::<Vec<_>>(), [0, 3]);
    let refused = readers[0].ask(Asked::Commit(None)).unwrap_err();
    assert_eq!(refused.exception(), "InvalidGroupIdException");
    readers[0].close();
}
