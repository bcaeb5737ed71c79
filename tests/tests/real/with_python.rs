//! Clients in Python. confluent-kafka, which is librdkafka: groups of three by both protocols, and transactions. kafka-python and
//! aiokafka, which write their frames themselves.

use std::{path::Path, process::Command};

use crate::{brokers::said_with_three, tools::python};

fn program(name: &str) -> Command {
    python(&Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/real/with_python").join(name))
}

#[test]
fn three_share_a_topic_by_the_classic_protocol() {
    assert_eq!(said_with_three(program("group.py"), &["classic"]), "shared\n");
}

#[test]
fn three_share_a_topic_by_the_consumer_protocol() {
    assert_eq!(said_with_three(program("group.py"), &["consumer"]), "shared\n");
}

#[test]
fn a_classic_group_is_joined_by_the_consumer_protocol() {
    assert_eq!(said_with_three(program("group.py"), &["classic", "consumer", "classic"]), "shared\n");
}

#[test]
fn classic_members_go_on_when_the_one_of_the_consumer_protocol_has_left() {
    assert_eq!(said_with_three(program("group.py"), &["consumer", "classic", "classic"]), "shared\n");
}

#[test]
fn transactions_are_read_whole_or_not_at_all() {
    assert_eq!(said_with_three(program("transactions.py"), &[]), "transacted\n");
}

#[test]
fn all_topics_are_listed() {
    assert_eq!(said_with_three(program("topics.py"), &[]), "2\n");
}

#[test]
fn kafka_python_goes_on_where_its_group_was() {
    assert_eq!(said_with_three(program("kafka_python.py"), &[]), "first second\n");
}

#[test]
fn aiokafka_reads_what_it_committed() {
    assert_eq!(said_with_three(program("asynchronous.py"), &[]), "committed\n");
}
