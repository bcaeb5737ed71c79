//! A whole broker of ours whose time passes only where a test says so.

use bytes::Bytes;
use ottla_core::config::BrokerConfig;
use ottla_tests::driven::{DrivenBroker, Files};

use super::answers::{Ask, decoded, framed};

pub struct Clocked {
    pub broker: DrivenBroker,
    config: BrokerConfig,
    connections: u64,
}

impl Clocked {
    pub fn start(configs: &[(&str, String)]) -> Self {
        let mut config = BrokerConfig { offsets_partitions: 1, transactions_partitions: 1, ..BrokerConfig::default() };
        configs.iter().for_each(|(name, value)| config.set(name, value).expect("a config"));
        let mut clocked = Self { broker: DrivenBroker::on(Files::new()), config, connections: 0 };
        clocked.restart();
        clocked
    }

    /// What waited is never answered.
    pub fn restart(&mut self) {
        self.broker.restart(self.config.clone());
        self.wait(0);
    }

    pub fn wait(&mut self, millis: u64) {
        self.broker.wait(millis * 1_000);
    }

    /// On a connection of its own.
    pub fn send(&mut self, frame: Bytes) {
        self.connections += 1;
        let connection = self.broker.connect(self.connections);
        self.broker.send(connection, frame);
        self.wait(0);
    }

    /// From their correlation ids on.
    pub fn take_answers(&mut self) -> Vec<Bytes> {
        let sent = std::mem::take(&mut self.broker.sent);
        sent.keys().for_each(|connection| self.broker.hang_up(*connection));
        sent.into_values().map(|frame| Bytes::from(frame).slice(4..)).collect()
    }

    pub fn ask_bytes(&mut self, frame: Bytes) -> Bytes {
        self.send(frame);
        let [answer] = self.take_answers().try_into().expect("one answer");
        answer
    }

    pub fn ask<R: Ask>(&mut self, version: i16, request: &R) -> R::Response {
        decoded::<R>(version, self.ask_bytes(framed(("ottla-tests", 0), version, request))).answer().expect("an answer")
    }
}
