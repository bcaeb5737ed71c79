//! What is said: frames, the table of APIs, the door to the messages. Built and read in `broker` and `client` only.
//!
//! Messages are `kafka-wire`'s, put into frames by `message` and decoded under `limits`. The two that carry records are written here, so that record
//! bytes travel by reference: `produce` (requests, both ways) and `fetch` (answers); and so is `produce_answer`, because
//! every batch has one.
//!
//! A message's text (`StrBytes`) is checked for UTF-8 each time it is taken as `str`, and may have 32 KiB: take it before a loop over
//! what a request names, never inside.

pub mod api;
pub mod endpoint;
pub mod fetch;
pub mod frame;
pub mod header;
pub mod limits;
pub mod message;
pub mod produce;
pub mod produce_answer;
pub mod writer;

pub use api::Api;
pub use frame::{FrameError, FrameSplitter};
pub use header::{HeaderError, RequestHead};
