//! Where each key was written last, of a bounded part of a log.
//!
//! Differs from Kafka (`SkimpyOffsetMap`), which knows keys by their MD5: here they are kept whole, so no key is ever taken for another.

use crate::{ids::Offset, sorted::SortedMap};

/// What an entry takes beside the key's bytes, about.
const ENTRY_BYTES: u64 = 64;

#[derive(Clone, Debug)]
pub(super) struct Keys {
    offsets: SortedMap<Box<[u8]>, Offset>,
    /// Bytes that are still free.
    room: u64,
}

impl Keys {
    pub fn new(bytes_max: u64) -> Self {
        Self { offsets: SortedMap::new(), room: bytes_max }
    }

    /// The key was written at `offset`, behind all that was put before. False: there is no room for it.
    pub fn put(&mut self, key: &[u8], offset: Offset) -> bool {
        if let Some(latest) = self.offsets.get_mut(key) {
            *latest = offset;
            return true;
        }
        let bytes = ENTRY_BYTES + key.len() as u64;
        // The first is taken whatever it costs, or the cleaner would never get past it.
        if bytes > self.room && !self.offsets.is_empty() {
            return false;
        }
        self.room = self.room.saturating_sub(bytes);
        self.offsets.insert(key.into(), offset);
        true
    }

    pub fn latest(&self, key: &[u8]) -> Option<Offset> {
        self.offsets.get(key).copied()
    }
}
