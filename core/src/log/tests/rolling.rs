//! When a follower begins a new segment.

use super::{
    follower::{Follower, open},
    world::batch,
};
use crate::record::Batch;

/// L11: by the time of opening it would never be old in a tab, and so never be compacted.
#[test]
fn a_segment_that_begins_with_a_placeholder_is_as_old_as_its_first_record() {
    // With few batches a start reads all of them, with more it goes by the indexes.
    for batches in [1, 7] {
        let mut follower = Follower::new(1);
        follower.give(Batch::placeholder(0, 9, 0));
        (0..batches).for_each(|_| follower.give(batch(1, 1_000, follower.world.now.wall)));
        (0..2).for_each(|_| follower.checkpoint());
        follower.world.pass(8 * 86_400_000);
        (follower.dir, follower.log) = open(&mut follower.world);
        assert_eq!(follower.log.segment_count(), 1);
        follower.give(batch(1, 1, follower.world.now.wall));
        assert_eq!(follower.log.segment_count(), 2, "{batches}");
    }
}
