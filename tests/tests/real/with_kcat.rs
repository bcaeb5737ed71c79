//! kcat (librdkafka) sends what it reads and reads back what it sent, in every codec, alone and in a group.

use std::{
    collections::BTreeSet,
    fs::{self, File},
    net::SocketAddr,
    path::Path,
    process::{Child, Command, Stdio},
};

use ottla_contract::frames::{self, FetchFrom};
use ottla_core::{
    client::{Question, Reply, reply::GroupType},
    ids::BrokerId,
};
use ottla_tests::{
    asker::Asker,
    client::RawClient,
    insist::{insist, insist_on},
    program::Program,
};

use crate::{
    HOST,
    input::{self, Input},
    tools::{kcat, run},
};

const TOPIC: &str = "sent-by-kcat";
/// By the number that a batch's attributes have for them.
const CODECS: [&str; 5] = ["none", "gzip", "snappy", "lz4", "zstd"];

fn kcat_at(address: SocketAddr, arguments: &[&str]) -> Command {
    let mut command = kcat();
    command.args(["-b", &address.to_string(), "-t", TOPIC, "-p", "0"]).args(arguments);
    command
}

fn send_lines(address: SocketAddr, codec: &str) {
    let file = input::lines().files[0].to_str().unwrap();
    run(&mut kcat_at(address, &["-P", "-z", codec, "-l", file]), b"").expect_success();
}

fn send_parts(address: SocketAddr, codec: &str) {
    let mut command = kcat_at(address, &["-P", "-X", "enable.idempotence=true", "-z", codec]);
    run(command.args(&input::parts().files), b"").expect_success();
}

/// All values of the partition, with `delimiter` behind each.
fn read(address: SocketAddr, delimiter: &str) -> Vec<u8> {
    run(&mut kcat_at(address, &["-C", "-o", "beginning", "-e", "-q", "-D", delimiter]), b"").expect_success()
}

fn assert_same(read: &[u8], sent: &Input, what: &str) {
    let differing = read.iter().zip(&sent.bytes).position(|(left, right)| left != right);
    assert_eq!((read.len(), differing), (sent.bytes.len(), None), "{what}");
}

/// Looks at the codecs of the first batches, as they are kept. One that compression would not make smaller is sent as it is.
fn assert_kept_in(address: SocketAddr, codec: &str) {
    let from = FetchFrom { topic: TOPIC, partition: 0, offset: 0, wait: 0, bytes_min: 1, bytes_max: 1 << 20 };
    let fetched = frames::fetched(RawClient::connect(address).unwrap().ask(&frames::fetch(1, from)).unwrap());
    let mut records = fetched.records;
    let mut codecs = BTreeSet::new();
    while records.len() > 22 {
        let len = 12 + i32::from_be_bytes(records[8..12].try_into().unwrap()) as usize;
        codecs.insert(CODECS[usize::from(records[22] & 7)]);
        records = records.slice(len.min(records.len())..);
    }
    codecs.remove("none");
    let expected = if codec == "none" { BTreeSet::new() } else { BTreeSet::from([codec]) };
    assert_eq!(codecs, expected);
}

fn create(address: SocketAddr) {
    let created = RawClient::connect(address).unwrap().ask(&frames::create_topic(1, TOPIC, 1, &[]));
    assert_eq!(frames::created(created.unwrap()), 0);
}

fn round_trip_in_memory(codec: &str) {
    let host = Program::start(HOST, &["--port", "0"]);
    create(host.address());
    send_lines(host.address(), codec);
    assert_same(&read(host.address(), r"\n"), input::lines(), codec);
    assert_kept_in(host.address(), codec);
    host.stop();
}

/// What is read comes from a broker that found it on disk.
fn round_trip_on_files(codec: &str) {
    let dir = tempfile::tempdir().unwrap();
    let host = Program::on_files(HOST, dir.path());
    create(host.address());
    send_lines(host.address(), codec);
    assert_kept_in(host.address(), codec);
    host.stop();
    let host = Program::on_files(HOST, dir.path());
    assert_same(&read(host.address(), r"\n"), input::lines(), codec);
    host.stop();
}

fn round_trip_of_parts(codec: &str) {
    let dir = tempfile::tempdir().unwrap();
    let host = Program::on_files(HOST, dir.path());
    create(host.address());
    send_parts(host.address(), codec);
    assert_same(&read(host.address(), ""), input::parts(), codec);
    host.stop();
}

macro_rules! codecs {
    ($($codec:ident)*) => {
        $(mod $codec {
            #[test]
            fn lines_come_back_from_memory() {
                super::round_trip_in_memory(stringify!($codec));
            }

            #[test]
            fn lines_come_back_from_files() {
                super::round_trip_on_files(stringify!($codec));
            }

            #[test]
            fn parts_of_a_program_come_back() {
                super::round_trip_of_parts(stringify!($codec));
            }
        })*
    };
}

codecs! { none gzip snappy lz4 zstd }

#[test]
fn a_topic_is_made_by_the_first_who_sends_to_it() {
    let host = Program::start(HOST, &["--port", "0", "--config", "num.partitions=3"]);
    run(&mut kcat_at(host.address(), &["-P", "-K:"]), b"key:value\n").expect_success();
    let told = run(kcat().args(["-b", &host.address().to_string(), "-L"]), b"");
    assert!(told.text().contains(&format!("topic \"{TOPIC}\" with 3 partitions")), "{}", told.text());
    let read = run(&mut kcat_at(host.address(), &["-C", "-o", "-1", "-e", "-q", "-f", "%o %k %s"]), b"");
    assert_eq!(String::from_utf8(read.expect_success()).unwrap(), "0 key value");
    host.stop();
}

#[test]
fn many_segments_that_compaction_has_emptied_are_read_past() {
    let host = Program::start(HOST, &["--port", "0", "--config", "log.cleaner.backoff.ms=50"]);
    let configs = [("cleanup.policy", "compact"), ("segment.bytes", "100"), ("min.cleanable.dirty.ratio", "0")];
    let created = RawClient::connect(host.address()).unwrap().ask(&frames::create_topic(1, TOPIC, 1, &configs));
    assert_eq!(frames::created(created.unwrap()), 0);
    let lines: String = (0..100).map(|value| format!("key:{value}\n")).collect();
    run(&mut kcat_at(host.address(), &["-P", "-K:", "-X", "batch.num.messages=1"]), lines.as_bytes()).expect_success();
    insist_on("it is compacted", || read(host.address(), " "), |values| values == b"98 99 ");
    host.stop();
}

/// A member of a group that writes every value it reads to `file`, a line each.
fn member(address: SocketAddr, file: &Path) -> Child {
    let mut command = kcat();
    command.args(["-b", &address.to_string(), "-G", "shared", "-q", "-u", "-X", "auto.offset.reset=earliest", TOPIC]);
    command.stdin(Stdio::null()).stdout(File::create(file).unwrap()).spawn().expect("kcat starts")
}

fn wait_until_both_are_in(address: SocketAddr) {
    let mut asker = Asker::new(address);
    insist("both are in", || {
        let (groups, kind) = (vec!["shared".to_owned()], GroupType::Classic);
        match asker.ask(Question::DescribeGroups { coordinator: BrokerId(1), groups, kind }) {
            Ok(Reply::DescribeGroups(told)) if told[0].state == "Stable" && told[0].members.len() == 2 => Ok(()),
            told => Err(format!("{told:?}")),
        }
    });
}

/// Waits until both together have read `count` values, and each some.
fn wait_for(files: [&Path; 2], count: usize) -> Vec<String> {
    insist(&format!("{count} values are read"), || {
        let read = files.map(|file| fs::read_to_string(file).unwrap());
        let lines: Vec<String> = read.iter().flat_map(|text| text.lines()).map(str::to_owned).collect();
        if lines.len() >= count && read.iter().all(|text| !text.is_empty()) { Ok(lines) } else { Err(read) }
    })
}

#[test]
fn members_of_a_group_share_a_topic() {
    let configs = ["--config", "num.partitions=4", "--config", "group.initial.rebalance.delay.ms=1000"];
    let host = Program::start(HOST, &[&["--port", "0"], &configs[..]].concat());
    let created = host.connect().ask(&frames::create_topic(1, TOPIC, 4, &[])).unwrap();
    assert_eq!(frames::created(created), 0);
    let dir = tempfile::tempdir().unwrap();
    let files = [&*dir.path().join("one"), &*dir.path().join("other")];
    let mut members = files.map(|file| member(host.address(), file));
    // Until both are in, one of them has all partitions: what is sent to it then, the other never sees.
    wait_until_both_are_in(host.address());
    let sent: Vec<String> = (0..400).map(|number| format!("value {number}")).collect();
    let lines = sent.iter().enumerate().map(|(number, value)| format!("{number}:{value}\n"));
    let lines: String = lines.collect();
    run(kcat().args(["-b", &host.address().to_string(), "-t", TOPIC, "-P", "-K:"]), lines.as_bytes()).expect_success();
    let mut read = wait_for(files, sent.len());
    read.sort();
    let mut expected = sent;
    expected.sort();
    assert_eq!(read, expected);
    for member in &mut members {
        member.kill().unwrap();
        member.wait().unwrap();
    }
    host.stop();
}

/// KIP-392: who leads sends a consumer to the replica in its rack, which serves it.
#[test]
fn a_consumer_reads_in_its_own_rack() {
    let selector = "replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector";
    let arguments = ["--brokers", "3", "--port", "0", "--racks", "a,b,c", "--config", selector];
    let host = Program::start(HOST, &arguments);
    let created = host.connect().ask(&frames::create_replicated_topic(1, TOPIC, &[1, 2, 3], &[])).unwrap();
    assert_eq!(frames::created(created), 0);
    run(&mut kcat_at(host.address(), &["-P", "-X", "acks=all"]), b"one\ntwo\n").expect_success();
    for (rack, replica) in [("a", None), ("b", Some(2)), ("c", Some(3)), ("d", None)] {
        let client_rack = format!("client.rack={rack}");
        let arguments = ["-C", "-o", "beginning", "-c", "2", "-d", "fetch", "-X", &client_rack];
        let read = run(&mut kcat_at(host.address(), &arguments), b"");
        let said = read.stderr.clone();
        assert_eq!(String::from_utf8(read.expect_success()).unwrap(), "one\ntwo\n");
        let sent_to = [2, 3]
            .into_iter()
            .find(|replica| said.contains(&format!("from broker 1 to {replica} (leader is 1): preferred replica")));
        assert_eq!(sent_to, replica, "{said}");
    }
    host.stop();
}
