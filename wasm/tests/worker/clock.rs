//! Time that the browser is given.

use std::{pin::pin, time::Duration};

use futures::FutureExt;
use gloo_timers::future::sleep;
use ottla_wasm::clock::{PageClock, patience};
use wasm_bindgen_test::wasm_bindgen_test;

/// W3.
#[wasm_bindgen_test]
async fn patience_outlasts_a_standstill_and_ends_after_it() {
    let clock = PageClock::new().unwrap();
    let mut patience = pin!(patience(Duration::from_millis(100)));
    assert!(patience.as_mut().now_or_never().is_none());
    let until = clock.millis() + 200.0;
    while clock.millis() < until {}
    // Timers that are overdue come first.
    sleep(Duration::from_millis(1)).await;
    assert!(patience.as_mut().now_or_never().is_none());
    patience.await;
}
