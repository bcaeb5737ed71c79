//! The Java client's transactions, and the tools that look into them: they say of ours what they say of Apache Kafka.
//!
//! `Transact.java` commits and aborts, reads what is committed and what is not, moves records from one topic to another once
//! each with their offsets, meets a zombie, and ends a transaction that hangs.

use std::net::SocketAddr;

use ottla_tests::program::Program;

use super::{apache::apache_cluster, dump::Dump, tool::Tool};
use crate::{
    HOST,
    tools::{java, run},
};

fn transact(address: SocketAddr, arguments: &[&str]) -> String {
    let mut command = java("transactions/Transact.java");
    command.arg(address.to_string()).args(arguments);
    String::from_utf8(run(&mut command, b"").expect_success()).expect("text")
}

fn tool(address: SocketAddr, arguments: &[&str]) -> String {
    Tool::Transactions.said(address, arguments)
}

#[test]
fn the_java_client_sees_what_it_sees_of_apache_kafka() {
    let [ours, older] = [(); 2].map(|()| Program::start(HOST, &["--brokers", "3", "--port", "0"]));
    // Before KIP-890 a producer kept its epoch, and added partitions itself.
    Tool::Features.said(older.addresses()[0], &["downgrade", "--feature", "transaction.version=1"]);
    let alone = Program::start(HOST, &["--port", "0"]);
    let asked =
        [(apache_cluster()[0], "3"), (ours.addresses()[0], "3"), (older.addresses()[0], "3"), (alone.address(), "1")];
    let [theirs, ours @ ..] = std::thread::scope(|scope| {
        asked
            .map(|(address, replicas)| scope.spawn(move || transact(address, &[replicas])))
            .map(|it| it.join().unwrap())
    });
    assert_eq!(ours.each_ref(), [&theirs; 3]);
}

/// What `kafka-transactions` finds of a transaction whose producer is gone: what hangs by the word of each broker, and where it
/// begins before and after its end.
fn end_one(addresses: &[SocketAddr]) -> (Vec<String>, [String; 2]) {
    const OF_IT: [&str; 4] = ["--topic", "hung", "--partition", "0"];
    transact(addresses[0], &["3", "hang"]);
    let hanging = ["1", "2", "3"].map(|broker| tool(addresses[0], &["find-hanging", "--broker-id", broker]));
    let begins = || {
        let told = tool(addresses[0], &[&["describe-producers"], &OF_IT[..]].concat());
        let row = told.lines().nth(1).unwrap_or_else(|| panic!("nobody writes there: {told}"));
        row.split_whitespace().last().expect("a column").to_owned()
    };
    let before = begins();
    tool(addresses[0], &[&["abort"], &OF_IT[..], &["--start-offset", "0"]].concat());
    (hanging.into(), [before, begins()])
}

#[test]
fn kafka_transactions_ends_one_whose_producer_is_gone() {
    let ours = Program::start(HOST, &["--brokers", "3", "--port", "0"]);
    let said = end_one(ours.addresses());
    assert_eq!(said.1, ["0", "None"]);
    assert_eq!(said, end_one(apache_cluster()));
}

#[test]
fn kafka_transactions_and_kafka_dump_log() {
    let dir = tempfile::tempdir().unwrap();
    let host = Program::on_files(HOST, dir.path());
    let address = host.addresses()[0];
    transact(address, &["1"]);
    let listed = tool(address, &["list"]);
    for id in ["keeper", "feeder", "worker", "one", "hanging"] {
        assert!(listed.contains(id), "{id} is not in {listed}");
    }
    let described = tool(address, &["describe", "--transactional-id", "keeper"]);
    assert!(described.contains("CompleteAbort"), "{described}");
    let producers = tool(address, &["describe-producers", "--topic", "kept", "--partition", "0"]);
    assert!(producers.lines().count() > 1, "{producers}");
    host.stop();
    let dump = Dump::of(dir.path(), "kept");
    dump.assert_sound();
    assert!(dump.says("endTxnMarker: COMMIT") && dump.says("endTxnMarker: ABORT"), "{dump:?}");
    // Two records and a marker of the first transaction lie before the second, which was aborted.
    let aborted = Dump::of_files(dir.path(), "kept", &["txnindex"]);
    assert!(aborted.says("firstOffset: 3 lastOffset: 5 lastStableOffset: 6"), "{aborted:?}");
}
