//! The page's clocks and timers.

use std::{
    cell::{Cell, RefCell},
    future::poll_fn,
    rc::Rc,
    time::Duration,
};

use futures::FutureExt;
use gloo_timers::future::{TimeoutFuture, sleep};
use ottla_core::{
    host::Clock,
    time::{Instant, Now, Timestamp},
};
use wasm_bindgen::{JsCast, JsValue};
use web_sys::Performance;

/// Of a time that the browser is given for something.
const PARTS: u32 = 10;

/// Ends when the browser has had so much time for what it was asked.
pub async fn patience(time: Duration) {
    Patience::new(time).run_out().await;
}

/// The time that the browser is given, for one thing after the other.
///
/// It has none while it stands still, as on a laptop that is shut (W3); after that a timer is overdue and comes before the
/// answer. So the time is waited for in parts, of which the longest standstill takes one. A timer is dear to set and to clear: each wait
/// goes on with the one that was left to it, which does not count.
#[derive(Debug)]
pub struct Patience {
    time: Duration,
    left: RefCell<Option<TimeoutFuture>>,
}

impl Patience {
    pub fn new(time: Duration) -> Self {
        Self { time, left: RefCell::default() }
    }

    pub async fn run_out(&self) {
        let parts = PARTS + u32::from(self.left.borrow().is_some());
        for _ in 0..parts {
            let part = || sleep(self.time / PARTS);
            poll_fn(|context| self.left.borrow_mut().get_or_insert_with(part).poll_unpin(context)).await;
            self.left.take();
        }
    }
}

/// `performance.now()`, whose step is 0.1 ms in Chromium and 1 ms in Firefox, and `Date.now()`. Clones are handles
/// of the same one.
#[derive(Clone, Debug)]
pub struct PageClock {
    performance: Performance,
    /// Milliseconds that the wall clock is ahead.
    ahead: Rc<Cell<i32>>,
}

impl PageClock {
    /// # Errors
    /// No window and no Worker: there is no such clock here.
    pub fn new() -> Result<Self, JsValue> {
        js_sys::Reflect::get(&js_sys::global(), &"performance".into())?
            .dyn_into()
            .map(|performance| Self { performance, ahead: Rc::default() })
    }

    /// One whose wall clock can be set on its own.
    pub fn another(&self) -> Self {
        Self { performance: self.performance.clone(), ahead: Rc::default() }
    }

    /// From here on the wall clock is so many milliseconds ahead, or with less than 0 behind.
    pub fn set_ahead(&self, millis: i32) {
        self.ahead.set(millis);
    }

    /// Milliseconds since the page or Worker began.
    pub fn millis(&self) -> f64 {
        self.performance.now()
    }
}

impl Clock for PageClock {
    fn now(&self) -> Now {
        let wall = Timestamp(js_sys::Date::now() as i64 + i64::from(self.ahead.get()));
        Now { monotonic: Instant((self.millis() * 1000.0) as u64), wall }
    }

    fn sleep_until(&self, at: Instant) -> impl Future<Output = ()> {
        let micros = at.since(self.now().monotonic).as_micros();
        // A timer takes 31 bits; who sleeps longer is asked again.
        let millis = micros.div_ceil(1000).min(i32::MAX as u128) as u32;
        TimeoutFuture::new(millis)
    }
}
