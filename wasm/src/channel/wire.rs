//! Both ways of one connection, seen from one end.

use std::{
    borrow::Cow,
    cell::{Cell, RefCell},
    collections::VecDeque,
    rc::Rc,
    task::{Context, Poll, ready},
};

use bytes::Bytes;
use futures::task::AtomicWaker;
use js_sys::Uint8Array;
use ottla_core::host::{Backlog, Unread};

/// With so many bytes nothing more is added to an array, and none has more than twice as many: it is joined in wasm memory, which never
/// shrinks, and it goes beyond the room of whoever gets it.
const ARRAY_BYTES: usize = 1024 * 1024;
/// Of all wires in this instance, whose memory has 4 GiB at most.
const BACKLOG_BYTES_MAX: u64 = 512 * 1024 * 1024;

thread_local! {
    static BACKLOG: RefCell<Backlog<Pipes>> = const { RefCell::new(Backlog::new(BACKLOG_BYTES_MAX)) };
}

/// One end. Closed when it is dropped.
#[derive(Debug)]
pub struct Wire {
    /// The hosts at this end and at the other.
    owner: Rc<str>,
    peer: Rc<str>,
    pipes: Rc<Pipes>,
    /// Of the one that is read here.
    side: usize,
    /// Whether this end has not closed.
    is_open: Cell<bool>,
}

#[derive(Debug, Default)]
struct Pipes([Pipe; 2]);

/// One way.
#[derive(Debug, Default)]
struct Pipe {
    parts: RefCell<VecDeque<Bytes>>,
    bytes: Cell<u64>,
    /// Nothing more comes, or nobody reads any more.
    is_closed: Cell<bool>,
    reader: AtomicWaker,
}

impl Wire {
    /// The end of `near`, and that of `far`.
    pub fn pair(near: &str, far: &str) -> (Self, Self) {
        let pipes = Rc::default();
        BACKLOG.with_borrow_mut(|backlog| backlog.add(&pipes));
        let hosts = [near, far].map(Rc::<str>::from);
        let end = |side: usize| Self {
            owner: Rc::clone(&hosts[side]),
            peer: Rc::clone(&hosts[1 - side]),
            pipes: Rc::clone(&pipes),
            side,
            is_open: Cell::new(true),
        };
        (end(0), end(1))
    }

    fn incoming(&self) -> &Pipe {
        &self.pipes.0[self.side]
    }

    fn outgoing(&self) -> &Pipe {
        &self.pipes.0[1 - self.side]
    }

    pub fn owner(&self) -> &str {
        &self.owner
    }

    pub fn peer(&self) -> &str {
        &self.peer
    }

    /// Swallowed where either end has closed. Where all wires together hold too much unread, those that hold most are given up.
    pub fn write(&self, part: Bytes) {
        let (pipe, bytes) = (self.outgoing(), part.len() as u64);
        if pipe.is_closed.get() || part.is_empty() {
            return;
        }
        pipe.bytes.set(pipe.bytes.get() + bytes);
        pipe.parts.borrow_mut().push_back(part);
        pipe.reader.wake();
        BACKLOG.with_borrow_mut(|backlog| backlog.on_written(bytes));
    }

    /// Bytes written that the other end has not read.
    pub fn unread_bytes(&self) -> u64 {
        self.outgoing().bytes.get()
    }

    pub fn is_open(&self) -> bool {
        self.is_open.get()
    }

    /// One part of what the other end wrote, in order. `None`: this end has closed, or the other has and all is read.
    pub fn poll_read(&self, context: &Context<'_>) -> Poll<Option<Bytes>> {
        self.poll_read_up_to(context, usize::MAX)
    }

    fn poll_read_up_to(&self, context: &Context<'_>, bytes_max: usize) -> Poll<Option<Bytes>> {
        if !self.is_open.get() {
            return Poll::Ready(None);
        }
        if let Some(part) = self.incoming().take(bytes_max) {
            // The other end may have stopped reading until its answers are taken.
            self.outgoing().reader.wake();
            return Poll::Ready(Some(part));
        }
        if self.incoming().is_closed.get() {
            return Poll::Ready(None);
        }
        self.wake_me(context);
        Poll::Pending
    }

    /// The same for whoever is outside this instance: what is there in one piece, or two megabytes of it.
    pub fn poll_read_array(&self, context: &Context<'_>) -> Poll<Option<Uint8Array>> {
        let Some(first) = ready!(self.poll_read_up_to(context, 2 * ARRAY_BYTES)) else { return Poll::Ready(None) };
        let mut all = Cow::from(&first[..]);
        while all.len() < ARRAY_BYTES
            && let Poll::Ready(Some(part)) = self.poll_read_up_to(context, 2 * ARRAY_BYTES - all.len())
        {
            all.to_mut().extend_from_slice(&part);
        }
        Poll::Ready(Some(Uint8Array::from(&*all)))
    }

    /// Wakes at the next byte, close, or change at the other end.
    pub fn wake_me(&self, context: &Context<'_>) {
        self.incoming().reader.register(context.waker());
    }

    pub fn wake_reader(&self) {
        self.incoming().reader.wake();
    }

    /// The other end still reads what was written. Nothing is read here any more.
    pub fn close(&self) {
        if self.is_open.replace(false) {
            self.outgoing().is_closed.set(true);
            self.incoming().is_closed.set(true);
            self.incoming().clear();
            self.incoming().reader.wake();
            self.outgoing().reader.wake();
        }
    }

    /// The other end reads nothing more; this one reads of its end as of a peer's.
    pub fn give_up(&self) {
        self.pipes.give_up();
    }
}

impl Unread for Pipes {
    fn unread_bytes(&self) -> u64 {
        self.0.iter().map(|pipe| pipe.bytes.get()).sum()
    }

    fn all_unread(&self, mut is_taken: impl FnMut(&Bytes) -> bool) -> bool {
        self.0.iter().all(|pipe| pipe.parts.borrow().iter().all(&mut is_taken))
    }

    fn give_up(&self) {
        for pipe in &self.0 {
            pipe.is_closed.set(true);
            pipe.clear();
            pipe.reader.wake();
        }
    }
}

impl Pipe {
    fn take(&self, bytes_max: usize) -> Option<Bytes> {
        let mut parts = self.parts.borrow_mut();
        let part = match parts.front_mut()? {
            first if first.len() > bytes_max => first.split_to(bytes_max),
            _ => parts.pop_front()?,
        };
        self.bytes.set(self.bytes.get() - part.len() as u64);
        Some(part)
    }

    fn clear(&self) {
        self.parts.borrow_mut().clear();
        self.bytes.set(0);
    }
}

impl Drop for Wire {
    fn drop(&mut self) {
        self.close();
    }
}
