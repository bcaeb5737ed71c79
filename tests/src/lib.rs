//! The native host (a broker as a thread, TCP on loopback, a log dir in memory or in files), and what runs worlds.

pub mod apache;
pub mod asker;
pub mod audit;
pub mod client;
pub mod cpu;
pub mod descriptors;
pub mod driven;
pub mod effort;
pub mod fuzz;
pub mod host;
pub mod insist;
mod java;
pub mod link;
pub mod metadata_records;
pub mod moving;
pub mod program;
pub mod reader;
pub mod sharing;
pub mod sim;
pub mod storage;
pub mod together;
pub mod tools;
