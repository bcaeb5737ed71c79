//! Which segment a log begins with. What lies before it was being removed, and any of its files may be left: they say nothing.
//!
//! By their names it is the last that begins at or below the log's start. But the start may have been raised into segments that were
//! just becoming one (`compact/swap.rs`), and of those only the first file is sure to be there. None of them has a time index.

use bytes::Bytes;

use super::{LogRecovery, Stage};
use crate::{
    ids::Offset,
    log::{
        recover::scan::{Begin, Scan, Scanned},
        segment::Segment,
    },
};

impl LogRecovery {
    pub(super) fn enter_beginning(&mut self) {
        self.first_base = self.log_file_up_to(self.start).map_or(self.start, |(base, _)| base);
        self.look_before(self.first_base);
    }

    pub(super) fn on_beginning(&mut self, mut scan: Box<Scan>, bytes: Bytes) {
        let base = scan.segment.base_offset();
        match scan.read(bytes, |_| true) {
            _ if scan.next_offset() > self.start => {
                self.first_base = base;
                self.enter_unindexed();
            }
            Scanned::More => self.stage = Stage::Beginning(scan),
            _ => self.look_before(base),
        }
    }

    fn look_before(&mut self, behind: Offset) {
        match self.log_file_up_to(behind - 1) {
            Some((base, len)) if !self.has_time_index(base) && !self.has_time_index(behind) => {
                let segment = Segment::new(&self.dir, base, self.now);
                self.stage = Stage::Beginning(Box::new(Scan::new(segment, len, Begin::Offset(base))));
            }
            _ => self.enter_unindexed(),
        }
    }

    /// The last: its base offset and its length.
    fn log_file_up_to(&self, most: Offset) -> Option<(Offset, u64)> {
        self.log_files().rfind(|(base, _)| *base <= most)
    }
}
