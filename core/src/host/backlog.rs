//! P3: what was written to all connections together, and is not read. A Fetch of 60 bytes is answered with up to 50 MiB.

#![expect(clippy::disallowed_types, reason = "connections are a host's, and no part of a machine")]

use std::rc::{Rc, Weak};

use bytes::Bytes;

use crate::sorted::{SortedSet, sort_by_key};

/// Readers of the same records share their memory, and those count once, up to so many times the bound. Then it takes little time to find that out.
const SHARED_TIMES: u64 = 8;
/// It is added up whenever such a part of the bound was written.
const LOOK_PART: u64 = 16;

/// A transport's connection, as far as it keeps what was written to it.
pub trait Unread {
    fn unread_bytes(&self) -> u64;

    /// Whether `is_taken` holds of each part of those bytes.
    fn all_unread(&self, is_taken: impl FnMut(&Bytes) -> bool) -> bool;

    /// It ends, and keeps nothing.
    fn give_up(&self);
}

/// The connections that share one bound.
#[derive(Debug)]
pub struct Backlog<C> {
    bytes_max: u64,
    connections: Vec<Weak<C>>,
    /// Since it was last added up.
    written_bytes: u64,
}

impl<C: Unread> Backlog<C> {
    pub const fn new(bytes_max: u64) -> Self {
        Self { bytes_max, connections: Vec::new(), written_bytes: 0 }
    }

    /// It counts for as long as it is there, closed or not.
    pub fn add(&mut self, connection: &Rc<C>) {
        self.connections.retain(|connection| connection.strong_count() > 0);
        self.connections.push(Rc::downgrade(connection));
    }

    /// Gives up those that hold most, until the others are within the bound.
    pub fn on_written(&mut self, bytes: u64) {
        self.written_bytes += bytes;
        if self.written_bytes < self.bytes_max / LOOK_PART {
            return;
        }
        self.written_bytes = 0;
        // Among equals the newest stay, or those that never read could keep everybody out.
        let mut open: Vec<_> = self.connections.iter().rev().filter_map(Weak::upgrade).collect();
        if open.iter().map(|connection| connection.unread_bytes()).sum::<u64>() <= self.bytes_max {
            return;
        }
        sort_by_key(&mut open, |connection| connection.unread_bytes());
        // Where each part begins in memory, and its length.
        let (mut parts, mut own, mut shared) = (SortedSet::new(), 0, 0);
        let mut is_taken = |part: &Bytes| {
            let is_new = parts.insert((part.as_ptr().addr(), part.len()));
            *(if is_new { &mut own } else { &mut shared }) += part.len() as u64;
            own <= self.bytes_max && shared <= SHARED_TIMES * self.bytes_max
        };
        open.iter()
            .filter(|connection| !connection.all_unread(&mut is_taken))
            .for_each(|connection| connection.give_up());
    }
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;

    use super::*;

    impl Unread for RefCell<Bytes> {
        fn unread_bytes(&self) -> u64 {
            self.borrow().len() as u64
        }

        fn all_unread(&self, mut is_taken: impl FnMut(&Bytes) -> bool) -> bool {
            is_taken(&self.borrow())
        }

        fn give_up(&self) {
            self.take();
        }
    }

    /// The places of those that stay, under a bound of 1,000 bytes.
    fn staying(unread: impl IntoIterator<Item = Bytes>) -> Vec<usize> {
        let all = Vec::from_iter(unread.into_iter().map(|bytes| Rc::new(RefCell::new(bytes))));
        let mut backlog = Backlog::new(1_000);
        all.iter().for_each(|connection| backlog.add(connection));
        backlog.on_written(1_000);
        (0..all.len()).filter(|at| all[*at].unread_bytes() > 0).collect()
    }

    #[test]
    fn those_that_hold_most_go_and_among_equals_the_oldest() {
        assert_eq!(staying([400, 900, 100, 400, 400].map(|bytes| vec![0; bytes].into())), [2, 3, 4]);
    }

    #[test]
    fn many_more_may_wait_for_the_same_records_than_for_their_own() {
        let log = Bytes::from(vec![0; 1_000]);
        let readers =
            |from: fn(usize) -> usize| staying((0..900).map(|reader| log.slice(from(reader)..).slice(..50))).len();
        assert_eq!((readers(|_| 0), readers(|reader| reader)), (161, 20));
    }
}
