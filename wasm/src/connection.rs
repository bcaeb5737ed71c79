//! A connection of the page's own to a broker: raw bytes, as over a socket.

use std::{cell::Cell, future::poll_fn, rc::Rc, task::Poll};

use js_sys::{Function, Promise};
use wasm_bindgen::prelude::*;

use crate::{channel::Wire, exports::promise};

/// Bytes that were sent and that the broker has not read: with more, the connection is closed.
const UNREAD_BYTES_MAX: u64 = 64 * 1024 * 1024;

/// Raw bytes to and from a broker.
#[wasm_bindgen]
pub struct LiveConnection(Rc<Inner>);

struct Inner {
    wire: Wire,
    /// Bytes that the page has room for. Without any the next ones wait in the wire, where the broker sees that they are not read.
    room: Cell<i64>,
}

impl LiveConnection {
    pub(crate) fn new(wire: Wire) -> Self {
        Self(Rc::new(Inner { wire, room: Cell::new(0) }))
    }
}

#[wasm_bindgen]
impl LiveConnection {
    pub fn send(&self, bytes: Vec<u8>) {
        let wire = &self.0.wire;
        wire.write(bytes.into());
        if wire.unread_bytes() > UNREAD_BYTES_MAX {
            wire.close();
        }
    }

    /// Gives `on_bytes` what comes, each piece in a buffer of its own, until the connection is closed. To be called once.
    pub fn listen(&self, on_bytes: Function) -> Promise {
        let inner = Rc::clone(&self.0);
        promise(async move {
            let Inner { wire, room } = &*inner;
            let next = || {
                poll_fn(|context| {
                    if room.get() <= 0 && wire.is_open() {
                        wire.wake_me(context);
                        return Poll::Pending;
                    }
                    wire.poll_read_array(context)
                })
            };
            while let Some(bytes) = next().await {
                room.update(|room| room - i64::from(bytes.length()));
                let _ = on_bytes.call1(&JsValue::UNDEFINED, &bytes);
            }
            Ok(JsValue::UNDEFINED)
        })
    }

    /// The page has room for so many bytes more. The last piece that it is given may go beyond that.
    #[wasm_bindgen(js_name = makeRoom)]
    pub fn make_room(&self, bytes: u32) {
        self.0.room.update(|room| room + i64::from(bytes));
        self.0.wire.wake_reader();
    }

    pub fn close(&self) {
        self.0.wire.close();
    }
}
