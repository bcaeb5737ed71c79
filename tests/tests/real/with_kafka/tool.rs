//! Apache Kafka's administrative tools, unmodified, in JVMs that stay: with one of its own for each of some 230 calls,
//! each took a CPU-second.

use std::{
    io::{Read, Write},
    net::SocketAddr,
    process::{Child, Stdio},
    sync::Mutex,
    thread::sleep,
    time::Duration,
};

use crate::tools::java;

/// What brokers have to hear of what the tool before has done. A controller answers before they do, in Apache Kafka too.
const PAUSE: Duration = Duration::from_secs(1);

/// By the name of its script, without `kafka-`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tool {
    BrokerApiVersions,
    Cluster,
    Configs,
    ConsoleConsumer,
    ConsumerGroups,
    DeleteRecords,
    DumpLog,
    Features,
    GetOffsets,
    LeaderElection,
    LogDirs,
    MetadataQuorum,
    ReassignPartitions,
    Topics,
    Transactions,
}

/// How a tool ended, and what it printed.
#[derive(Debug)]
pub struct Ended {
    pub code: i32,
    pub out: String,
    pub err: String,
}

impl Ended {
    /// What a tool prints that must end well.
    pub fn expect_success(self) -> String {
        assert!(self.code == 0, "it ended with {} and said: {}", self.code, self.all());
        self.out
    }

    /// Standard output, and then standard error.
    pub fn all(&self) -> String {
        format!("{}{}", self.out, self.err)
    }
}

impl Tool {
    fn class(self) -> &'static str {
        match self {
            Self::BrokerApiVersions => "BrokerApiVersionsCommand",
            Self::Cluster => "ClusterTool",
            Self::Configs => "ConfigCommand",
            Self::ConsoleConsumer => "consumer.ConsoleConsumer",
            Self::ConsumerGroups => "consumer.group.ConsumerGroupCommand",
            Self::DeleteRecords => "DeleteRecordsCommand",
            Self::DumpLog => "DumpLogSegments",
            Self::Features => "FeatureCommand",
            Self::GetOffsets => "GetOffsetShell",
            Self::LeaderElection => "LeaderElectionCommand",
            Self::LogDirs => "LogDirsCommand",
            Self::MetadataQuorum => "MetadataQuorumCommand",
            Self::ReassignPartitions => "reassign.ReassignPartitionsCommand",
            Self::Topics => "TopicCommand",
            Self::Transactions => "TransactionsCommand",
        }
    }

    /// Runs it against the broker at `address`.
    pub fn ask(self, address: SocketAddr, arguments: &[&str]) -> Ended {
        sleep(PAUSE);
        // `kafka-cluster` wants the address behind its verb, all others before it.
        let (verb, options) = arguments.split_at(usize::from(self == Self::Cluster));
        self.run(&[verb, &["--bootstrap-server", &address.to_string()], options].concat())
    }

    /// What it prints of the broker at `address`, if it ends well.
    pub fn said(self, address: SocketAddr, arguments: &[&str]) -> String {
        self.ask(address, arguments).expect_success()
    }

    pub fn run(self, arguments: &[&str]) -> Ended {
        static IDLE: Mutex<Vec<Resident>> = Mutex::new(Vec::new());
        let idle = IDLE.lock().unwrap().pop();
        let mut resident = idle.unwrap_or_else(Resident::start);
        let ended = resident.run(&format!("org.apache.kafka.tools.{}", self.class()), arguments);
        IDLE.lock().unwrap().push(resident);
        ended
    }
}

/// A JVM with `Resident.java`. It ends when we do, and its input with us.
struct Resident(Child);

impl Resident {
    fn start() -> Self {
        let mut command = java("tool/Resident.java");
        Self(command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().expect("it starts"))
    }

    fn run(&mut self, class: &str, arguments: &[&str]) -> Ended {
        let line = [&[class], arguments].concat().join("\0") + "\n";
        self.0.stdin.as_mut().expect("its input is piped").write_all(line.as_bytes()).expect("it listens");
        Ended { code: self.number(), out: self.text(), err: self.text() }
    }

    fn number(&mut self) -> i32 {
        i32::from_be_bytes(self.bytes(4).try_into().expect("four"))
    }

    fn text(&mut self) -> String {
        let len = self.number() as usize;
        String::from_utf8(self.bytes(len)).expect("text")
    }

    fn bytes(&mut self, len: usize) -> Vec<u8> {
        let mut bytes = vec![0; len];
        self.0.stdout.as_mut().expect("its output is piped").read_exact(&mut bytes).expect("no tool ends the JVM");
        bytes
    }
}
