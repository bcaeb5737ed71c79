//! A connection whose other end is in another Worker.
//!
//! Over its port go: `true` once it is taken, bytes as an `ArrayBuffer` that changes hands, how many bytes were read at
//! the other end, and `null` at the end.

use std::{
    cell::{Cell, RefCell},
    future::poll_fn,
    rc::Rc,
    task::{Context, Poll},
};

use futures::channel::oneshot;
use js_sys::{Array, ArrayBuffer, Uint8Array};
use wasm_bindgen::{JsCast, JsValue, prelude::Closure};
use wasm_bindgen_futures::spawn_local;
use web_sys::{MessageEvent, MessagePort};

use super::Wire;

/// Bytes on their way, or there and not read: with more, the next ones wait here, where whoever wrote them sees it.
const SENT_MAX: u64 = 2 * 1024 * 1024;
/// What is read is told in steps.
const TELL: u64 = 256 * 1024;

/// All of one wasm instance.
#[derive(Debug, Default)]
pub struct Lines(Rc<RefCell<Vec<Rc<Line>>>>);

#[derive(Debug)]
struct Line {
    /// The end that stands for whoever is elsewhere.
    wire: Wire,
    port: MessagePort,
    /// Who has dialled waits for it.
    answered: RefCell<Option<oneshot::Sender<()>>>,
    /// Sent, and not said to be read.
    sent: Cell<u64>,
    /// Came, and of that what was told to be read.
    came: Cell<u64>,
    told: Cell<u64>,
}

impl Lines {
    /// Until either end closes. `answered`: dropped where nobody takes the connection.
    pub fn carry(&self, wire: Wire, port: MessagePort, answered: Option<oneshot::Sender<()>>) {
        if answered.is_none() {
            post(&port, &JsValue::TRUE);
        }
        let (sent, came, told) = Default::default();
        let line = Rc::new(Line { wire, port, answered: RefCell::new(answered), sent, came, told });
        let on_message = Closure::<dyn FnMut(MessageEvent)>::new({
            let line = Rc::downgrade(&line);
            move |event: MessageEvent| {
                if let Some(line) = line.upgrade() {
                    line.hear(&event.data());
                }
            }
        });
        line.port.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        self.0.borrow_mut().push(Rc::clone(&line));
        let lines = Rc::clone(&self.0);
        spawn_local(async move {
            while let Some(bytes) = poll_fn(|context| line.poll_send(context)).await {
                line.send(&bytes);
            }
            post(&line.port, &JsValue::NULL);
            line.port.set_onmessage(None);
            line.port.close();
            lines.borrow_mut().retain(|other| !Rc::ptr_eq(other, &line));
            drop(on_message);
        });
    }

    /// Answers a dial that nobody takes.
    pub fn refuse(port: &MessagePort) {
        post(port, &JsValue::NULL);
        port.close();
    }

    pub fn close_with(&self, host: &str) {
        let lost: Vec<_> = self.0.borrow().iter().filter(|line| line.wire.owner() == host).cloned().collect();
        lost.iter().for_each(|line| line.end());
    }
}

impl Line {
    fn hear(&self, said: &JsValue) {
        if let Some(buffer) = said.dyn_ref::<ArrayBuffer>() {
            let bytes = Uint8Array::new(buffer).to_vec();
            self.came.set(self.came.get() + bytes.len() as u64);
            self.wire.write(bytes.into());
        } else if let Some(read) = said.as_f64() {
            self.sent.set(self.sent.get().saturating_sub(read as u64));
            self.wire.wake_reader();
        } else if said.is_null() {
            self.end();
        } else if let Some(answered) = self.answered.take() {
            let _ = answered.send(());
        }
    }

    fn end(&self) {
        drop(self.answered.take());
        self.wire.close();
    }

    /// The next bytes to go. `None`: either end closed.
    fn poll_send(&self, context: &Context<'_>) -> Poll<Option<Uint8Array>> {
        self.tell_read();
        if self.sent.get() >= SENT_MAX && self.wire.is_open() {
            self.wire.wake_me(context);
            return Poll::Pending;
        }
        self.wire.poll_read_array(context)
    }

    fn tell_read(&self) {
        let read = self.came.get().saturating_sub(self.wire.unread_bytes());
        let untold = read.saturating_sub(self.told.get());
        if untold >= TELL {
            self.told.set(read);
            post(&self.port, &(untold as f64).into());
        }
    }

    fn send(&self, array: &Uint8Array) {
        self.sent.set(self.sent.get() + u64::from(array.length()));
        let buffer = array.buffer();
        let _ = self.port.post_message_with_transferable(&buffer, &Array::of1(&buffer));
    }
}

/// To a port that is closed, nothing is said.
fn post(port: &MessagePort, what: &JsValue) {
    let _ = port.post_message(what);
}
