//! Long work in slices, so that what else the thread has to do (a page's drawing, a database's events) gets its turn.
//!
//! Machines wake each other in microtasks, and the platform lets nothing else in before these have run dry.

use std::{
    cell::{Cell, RefCell},
    future::{Future, poll_fn},
    pin::pin,
    rc::Rc,
    task::{Context, Poll, Waker},
};

use ottla_js::memory;
use wasm_bindgen::{JsCast, JsValue, prelude::Closure};
use web_sys::{MessageChannel, MessagePort};

use crate::clock::PageClock;

/// Milliseconds of a slice.
const SLICE: f64 = 4.0;

/// What is left of the slice of one thread. Clones are handles of the same one.
#[derive(Clone, Debug)]
pub struct Slices(Rc<Inner>);

#[derive(Debug)]
struct Inner {
    clock: PageClock,
    /// Milliseconds of work since others last had their turn for certain.
    used: Rc<Cell<f64>>,
    waiting: Rc<RefCell<Vec<Waker>>>,
    sender: MessagePort,
    receiver: MessagePort,
    _on_message: Closure<dyn FnMut()>,
}

impl Slices {
    pub fn new(clock: PageClock) -> Result<Self, JsValue> {
        let channel = MessageChannel::new()?;
        let (sender, receiver) = (channel.port1(), channel.port2());
        let (used, waiting) = (Rc::new(Cell::new(0.0)), Rc::new(RefCell::new(Vec::<Waker>::new())));
        let on_message = Closure::<dyn FnMut()>::new({
            let (used, waiting) = (Rc::clone(&used), Rc::clone(&waiting));
            move || {
                used.set(0.0);
                memory::grow_ahead();
                waiting.take().into_iter().for_each(Waker::wake);
            }
        });
        receiver.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        Ok(Self(Rc::new(Inner { clock, used, waiting, sender, receiver, _on_message: on_message })))
    }

    /// `work`, which rests at its next wait once the slice is over.
    pub async fn run<T>(&self, work: impl Future<Output = T>) -> T {
        let mut work = pin!(work);
        poll_fn(|context| {
            if self.0.is_over() {
                self.0.wake_at_the_next(context);
                return Poll::Pending;
            }
            let began = self.0.clock.millis();
            let polled = work.as_mut().poll(context);
            self.0.count(self.0.clock.millis() - began);
            polled
        })
        .await
    }
}

impl Inner {
    fn is_over(&self) -> bool {
        self.used.get() >= SLICE
    }

    /// A coarse clock takes most work for none and some for a whole step: the sum is right.
    fn count(&self, millis: f64) {
        self.used.set(self.used.get() + millis);
        if self.is_over() {
            // It comes after everything that is due by now: then the next slice may begin. No earlier, since a message costs
            // as much as a small request.
            let _ = self.sender.post_message(&JsValue::NULL);
        }
    }

    fn wake_at_the_next(&self, context: &Context<'_>) {
        let mut waiting = self.waiting.borrow_mut();
        if !waiting.iter().any(|waker| waker.will_wake(context.waker())) {
            waiting.push(context.waker().clone());
        }
    }
}

impl Drop for Inner {
    fn drop(&mut self) {
        self.receiver.set_onmessage(None);
        self.sender.close();
        self.receiver.close();
    }
}
