//! A segment's two indexes, as much of them as a page shows.

use ottla_core::{ids::Offset, log::Log};
use serde::{Deserialize, Serialize};

const ENTRIES_TOLD: usize = 5;

/// The page's `Indexes`.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Indexes {
    /// With each offset the position of its batch in the segment, in bytes.
    offsets: Index,
    /// With each offset the latest timestamp up to it, in milliseconds since 1970.
    times: Index,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct Index {
    count: u32,
    first: Vec<(Offset, f64)>,
}

impl Indexes {
    /// Of the segment that is written to.
    pub fn of(log: &Log) -> Self {
        let Some(segment) = log.segments().next_back() else { return Self::default() };
        let offset = |relative: u32| segment.base_offset() + Offset::from(relative);
        let offsets = segment.offsets().entries().map(|(relative, position)| (offset(relative), f64::from(position)));
        let times = segment.times().entries().map(|(timestamp, relative)| (offset(relative), timestamp.0 as f64));
        Self {
            offsets: Index { count: segment.offsets().len(), first: offsets.take(ENTRIES_TOLD).collect() },
            times: Index { count: segment.times().len(), first: times.take(ENTRIES_TOLD).collect() },
        }
    }
}
