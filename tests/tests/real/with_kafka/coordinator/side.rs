//! The two coordinators: frames in, frames out, and time only where it is said to pass.

use std::{
    collections::BTreeMap,
    io::{Read, Write},
    process::{Child, Stdio},
};

use bytes::{Buf, Bytes};
use kafka_wire::{
    CreatePartitionsRequest, FindCoordinatorRequest, MetadataRequest, create_partitions_request::CreatePartitionsTopic,
};
use kafka_wire_core::Uuid;
use ottla_contract::frames;

use crate::{
    tools::java,
    with_kafka::{
        answers::{text, with},
        clocked::Clocked,
    },
};

pub trait Side {
    /// Without groups and topics.
    fn begin(&mut self, configs: &[(&str, String)]);
    /// On a connection of its own.
    fn send(&mut self, frame: Bytes);
    fn wait(&mut self, millis: u64);
    /// Another coordinator takes over the log. What waited is never answered.
    fn restart(&mut self);
    /// In place of the one of that name, if there is one.
    fn create(&mut self, topic: &'static str, partitions: i32) -> Uuid;
    fn grow(&mut self, topic: &'static str, partitions: i32);
    /// From their correlation ids on.
    fn take_answers(&mut self) -> Vec<Bytes>;
}

pub struct Kafka {
    program: Child,
    answers: Vec<Bytes>,
    topics: BTreeMap<&'static str, u128>,
}

impl Kafka {
    pub fn start() -> Self {
        let program = java("coordinator/Coordinate.java").stdin(Stdio::piped()).stdout(Stdio::piped()).spawn();
        Self { program: program.expect("Java starts"), answers: Vec::new(), topics: BTreeMap::new() }
    }

    fn say(&mut self, command: &str, frame: &[u8]) {
        let said = [&(command.len() as u16).to_be_bytes(), command.as_bytes(), frame].concat();
        self.program.stdin.as_mut().unwrap().write_all(&said).expect("it reads");
        while let length @ 1.. = self.read(4).get_u32() {
            let answer = self.read(length as usize);
            self.answers.push(answer);
        }
    }

    fn read(&mut self, length: usize) -> Bytes {
        let mut bytes = vec![0; length];
        self.program.stdout.as_mut().unwrap().read_exact(&mut bytes).expect("it answers");
        bytes.into()
    }
}

impl Drop for Kafka {
    fn drop(&mut self) {
        _ = self.program.kill().and_then(|()| self.program.wait());
    }
}

impl Side for Kafka {
    fn begin(&mut self, configs: &[(&str, String)]) {
        let configs: String = configs.iter().map(|(name, value)| format!(" {name} {value}")).collect();
        self.say(&format!("begin{configs}"), &[]);
    }

    fn send(&mut self, frame: Bytes) {
        self.say("request", &frame);
    }

    fn wait(&mut self, millis: u64) {
        self.say(&format!("wait {millis}"), &[]);
    }

    fn restart(&mut self) {
        self.say("restart", &[]);
    }

    fn create(&mut self, topic: &'static str, partitions: i32) -> Uuid {
        let id = self.topics.values().max().map_or(100, |latest| latest + 1);
        self.topics.insert(topic, id);
        self.grow(topic, partitions);
        Uuid::from_bytes(id.to_be_bytes())
    }

    fn grow(&mut self, topic: &'static str, partitions: i32) {
        self.say(&format!("topic {topic} {} {partitions}", self.topics[topic]), &[]);
    }

    fn take_answers(&mut self) -> Vec<Bytes> {
        std::mem::take(&mut self.answers)
    }
}

impl Side for Clocked {
    fn begin(&mut self, configs: &[(&str, String)]) {
        *self = Self::start(configs);
        self.ask(3, &with(|request: &mut FindCoordinatorRequest| request.key = text("any")));
    }

    fn send(&mut self, frame: Bytes) {
        Self::send(self, frame);
    }

    fn wait(&mut self, millis: u64) {
        Self::wait(self, millis);
    }

    fn restart(&mut self) {
        Self::restart(self);
    }

    fn create(&mut self, topic: &'static str, partitions: i32) -> Uuid {
        self.ask_bytes(frames::delete_topic(0, topic));
        self.ask_bytes(frames::create_topic(0, topic, partitions, &[]));
        let all = self.ask(12, &with(|request: &mut MetadataRequest| request.topics = None)).topics;
        all.iter().find(|one| one.name.as_deref() == Some(topic)).expect("it is created").topic_id
    }

    fn grow(&mut self, topic: &'static str, partitions: i32) {
        let topic = with(|one: &mut CreatePartitionsTopic| {
            (one.name, one.count, one.assignments) = (text(topic), partitions, None)
        });
        let request =
            with(|request: &mut CreatePartitionsRequest| (request.topics, request.timeout_ms) = (vec![topic], 1_000));
        assert_eq!(self.ask(3, &request).results[0].error_code, 0);
    }

    fn take_answers(&mut self) -> Vec<Bytes> {
        Self::take_answers(self)
    }
}
