//! A client against a broker that follows a script.

mod failures;
mod groups;
mod hostile;
mod led;
mod metadata;
mod produce;
mod questions;
pub(super) mod stage;
mod transactions;
