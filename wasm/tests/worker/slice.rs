//! Work that never waits for the platform, and what else the thread has to do.

use std::{cell::Cell, future::poll_fn, rc::Rc, task::Poll};

use gloo_timers::callback::Timeout;
use ottla_wasm::{clock::PageClock, slice::Slices};
use wasm_bindgen_test::wasm_bindgen_test;

#[wasm_bindgen_test]
async fn endless_small_turns_let_a_timer_in() {
    let clock = PageClock::new().unwrap();
    let has_rung = Rc::new(Cell::new(false));
    let _timer = Timeout::new(1, {
        let has_rung = Rc::clone(&has_rung);
        move || has_rung.set(true)
    });
    let given_up_at = clock.millis() + 20_000.0;
    let turns = poll_fn(|context| {
        context.waker().wake_by_ref();
        if has_rung.get() || clock.millis() > given_up_at { Poll::Ready(()) } else { Poll::Pending }
    });
    Slices::new(clock.clone()).unwrap().run(turns).await;
    assert!(has_rung.get());
}
