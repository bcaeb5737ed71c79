//! What nobody here wrote: real clients against our broker, and Apache Kafka asked the same as we are.
//!
//! A missing program fails its tests and says which package has it. Whoever has to do without leaves a suite out by
//! name, so that no test passes that did nothing: `cargo test --test real -- --skip with_kcat::`.

mod brokers;
mod input;
mod tools;
mod with_franz_go;
mod with_kafka;
mod with_kafkajs;
mod with_kafkas_tests;
mod with_kcat;
mod with_python;

use ottla_tests::effort::Effort;

/// The program under test.
const HOST: &str = env!("CARGO_BIN_EXE_ottla-host");

/// Whether somebody asked for the long form of everything, as `cargo verify --full` does.
fn is_full() -> bool {
    Effort::asked() == Effort::Full
}
