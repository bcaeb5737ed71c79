//! P3: what all sockets together have not taken of their answers. A Fetch of 60 bytes is answered with up to 50 MiB.

use std::{
    collections::BTreeSet,
    rc::{Rc, Weak},
};

use bytes::Bytes;

use super::{connection::Connection, disconnections::Dropped};

/// Twenty of the largest answers that a consumer asks for by default.
const BYTES_MAX: u64 = 1 << 30;
/// Readers of the same records share their memory, and those count once. With this bound it takes little time to find that out.
const SHARED_BYTES_MAX: u64 = 8 * BYTES_MAX;
/// It is added up whenever so much was written.
const LOOK_BYTES: u64 = BYTES_MAX / 16;

#[derive(Debug, Default)]
pub(super) struct Backlog {
    connections: Vec<Weak<Connection>>,
    /// Since it was last added up.
    written_bytes: u64,
}

impl Backlog {
    pub fn add(&mut self, connection: &Rc<Connection>) {
        self.connections.retain(|connection| connection.strong_count() > 0);
        self.connections.push(Rc::downgrade(connection));
    }

    /// Gives up those that hold most, until the others are within the bound.
    pub fn on_written(&mut self, bytes: u64) {
        self.written_bytes += bytes;
        if self.written_bytes < LOOK_BYTES {
            return;
        }
        self.written_bytes = 0;
        // Among equals the newest stay, or those that never read could keep everybody out.
        let mut open: Vec<_> = self.connections.iter().rev().filter_map(Weak::upgrade).collect();
        if open.iter().map(|connection| connection.unsent_bytes()).sum::<u64>() <= BYTES_MAX {
            return;
        }
        open.sort_by_key(|connection| connection.unsent_bytes());
        let mut held = Held::default();
        for connection in open {
            if !held.take(connection.unsent().iter()) {
                Dropped::Unread.say();
                connection.enter_dead();
            }
        }
    }
}

#[derive(Default)]
struct Held {
    /// Where each begins in memory, and its length.
    parts: BTreeSet<(*const u8, usize)>,
    bytes: u64,
    shared_bytes: u64,
}

impl Held {
    /// False if that is too much, and from then on.
    fn take<'a>(&mut self, mut parts: impl Iterator<Item = &'a Bytes>) -> bool {
        parts.all(|part| {
            let is_new = self.parts.insert((part.as_ptr(), part.len()));
            *(if is_new { &mut self.bytes } else { &mut self.shared_bytes }) += part.len() as u64;
            self.bytes <= BYTES_MAX && self.shared_bytes <= SHARED_BYTES_MAX
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn many_more_may_wait_for_the_same_records_than_for_their_own() {
        let log = Bytes::from(vec![0; 50 << 20]);
        let readers = |from: fn(usize) -> usize| {
            let mut held = Held::default();
            (0..1000).filter(|reader| held.take([log.slice(from(*reader)..)].iter())).count()
        };
        assert_eq!((readers(|_| 0), readers(|reader| reader)), (164, 20));
    }
}
