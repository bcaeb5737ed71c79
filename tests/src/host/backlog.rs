//! P3: what all sockets together have not taken of their answers. A Fetch of 60 bytes is answered with up to 50 MiB.

use std::rc::{Rc, Weak};

use super::connection::Connection;

/// Twenty of the largest answers that a consumer asks for by default.
const BYTES_MAX: u64 = 1 << 30;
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
        open.sort_by_key(|connection| connection.unsent_bytes());
        let mut held = 0;
        for connection in open {
            held += connection.unsent_bytes();
            if held > BYTES_MAX {
                connection.enter_dead();
            }
        }
    }
}
