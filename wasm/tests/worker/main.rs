//! The engine's parts in a dedicated Worker, where they live. One program, since each one more starts a browser of its own.

#![cfg(target_arch = "wasm32")]

mod channel;
mod clock;
mod cluster;
mod digest;
mod failures;
mod lock;
mod reading;
mod room;
mod slice;
mod storage;
mod together;

wasm_bindgen_test::wasm_bindgen_test_configure!(run_in_dedicated_worker);
