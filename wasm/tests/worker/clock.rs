//! Time that the browser is given.

use std::{pin::pin, time::Duration};

use futures::FutureExt;
use gloo_timers::future::sleep;
use ottla_wasm::clock::{PageClock, Patience, patience};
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

/// Whether the timer that was left to it still runs, or has run out with nobody waiting.
#[wasm_bindgen_test]
async fn a_wait_has_all_its_time_whatever_the_one_before_has_left() {
    let (clock, patience) = (PageClock::new().unwrap(), Patience::new(Duration::from_millis(500)));
    for pause in [40, 60] {
        assert!(patience.run_out().now_or_never().is_none());
        sleep(Duration::from_millis(pause)).await;
        let began = clock.millis();
        patience.run_out().await;
        // Less the steps of a coarse clock.
        assert!(clock.millis() - began >= 490.0, "after {pause} ms");
    }
}
