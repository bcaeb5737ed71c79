//! Apache Kafka and our broker are asked the same, in every version, and must say the same.
//!
//! What may differ is settled in the test that meets it, beside the name of the difference in the API's file.

mod access;
mod both;
mod codecs;
mod configs;
mod drawn;
mod features;
mod fetch;
mod frames;
mod groups;
mod log_dirs;
mod members;
mod metadata;
mod migration;
mod moves;
mod offsets;
mod produce;
mod quotas;
mod records;
mod show;
mod side;
mod topics;
mod transactions;

use kafka_wire_core::StrBytes;

pub use both::{Both, compare, compare_clusters};
pub use produce::producing;
pub use records::batch_at;
pub use side::{Ask, Outcome, Side, decoded, framed};

/// A message with some of its fields set. The messages can grow fields, so that they cannot be written in one go.
pub fn with<M: Default>(set: impl FnOnce(&mut M)) -> M {
    let mut message = M::default();
    set(&mut message);
    message
}

pub fn text(text: &str) -> StrBytes {
    StrBytes::from(text)
}
