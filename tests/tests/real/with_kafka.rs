//! Apache Kafka's own tools against our broker, and Apache Kafka asked the same as we are.

mod answers;
mod apache;
mod assignor;
mod client_configs;
mod clocked;
mod cluster;
mod console;
mod consumer;
mod controller;
mod coordinator;
mod dump;
mod dump_log;
mod leader;
mod log;
mod metadata_log;
mod mixed;
mod producer;
mod quorum;
mod quorum_state;
mod script;
mod tool;
mod tools;
mod transaction_coordinator;
mod transactions;
