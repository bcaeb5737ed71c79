//! What compaction may make of a log: S4.

use super::{Checked, Ghost, Kept, Part, batches_between, log_in};
use crate::{
    ids::{Offset, TopicPartition},
    sorted::SortedSet,
    world::server::Server,
};

impl Ghost {
    /// Somebody keeps of each key the last record alone.
    pub fn begin_compaction(&mut self) {
        self.is_compacted = true;
    }

    /// S4: compaction leaves every offset where it was. What is left is judged by what can be read in the end.
    pub fn on_compacted(&mut self, server: &Server, id: TopicPartition) -> Checked {
        let Some(log) = log_in(server, id) else { return Ok(()) };
        let start = log.log_start_offset();
        // What was appended in the same step is looked at next.
        let left = batches_between(server, log, id, (start, log.log_end_offset().min(self.end)))?;
        if left.last().map_or(start, Kept::end) != self.end.max(start) {
            return Err(("S4", format!("{id:?} ended at {}, and compacted at {:?}", self.end, left.last())));
        }
        self.check_markers(id, start, &left)?;
        self.replace(start, &left);
        Ok(())
    }

    /// S4: a marker stays for as long as a record of its transaction does.
    fn check_markers(&self, id: TopicPartition, start: Offset, left: &[Kept]) -> Checked {
        let mut with_records = SortedSet::new();
        for had in self.batches.iter_from(self.number_of(start)) {
            let Some(part) = had.in_transaction else { continue };
            let in_its_place = left.get(left.partition_point(|kept| kept.last < had.last));
            let stays = in_its_place.is_some_and(|kept| kept.last == had.last && kept.in_transaction == Some(part));
            match part {
                Part::Records if stays => _ = with_records.insert(had.producer),
                Part::Records => {}
                Part::Marker => {
                    let is_needed = with_records.remove(&had.producer);
                    if is_needed && !stays {
                        return Err(("S4", format!("{id:?}: {had:?} is gone, and records of its transaction are not")));
                    }
                }
            }
        }
        Ok(())
    }
}
