//! L11: once nothing new comes, retention and compaction have taken what they are to take.

use std::time::Duration;

use super::Checked;
use crate::{
    broker::Topics,
    ids::TopicPartition,
    log::{Log, segment::Segment},
    replica::Partition,
    time::{self, Instant, Timestamp},
    world::server::Server,
};

/// What became due within the last rounds of a broker may still be there.
const ROUNDS: u32 = 2;

/// Of every replica, by its broker's own clock. Whoever follows a log that is damaged does not hear what of it is committed.
pub(super) fn check(now: Instant, servers: &[Server], is_damaged: impl Fn(&Server, TopicPartition) -> bool) -> Checked {
    let is_whole = |partition: &&Partition| !servers.iter().any(|server| is_damaged(server, partition.id()));
    for server in servers {
        let Some(topics) = server.node.as_ref().and_then(|node| node.topics()) else { continue };
        let wall = server.clock.now(now).wall;
        for partition in topics.partitions.iter().filter(is_whole) {
            let id = partition.id();
            if let Some(why) = too_old(partition, before(wall, ROUNDS * server.options.config.retention_check)) {
                return Err(("L11", format!("{id:?} of {}: {why}", server.id)));
            }
            let backoff = server.options.config.cleaner_backoff.max(Duration::from_secs(1));
            if let Some(why) = too_dirty(topics, partition, before(wall, ROUNDS * backoff)) {
                return Err(("L11", format!("{id:?} of {}: {why}", server.id)));
            }
        }
    }
    Ok(())
}

fn before(wall: Timestamp, by: Duration) -> Timestamp {
    Timestamp(wall.0.saturating_sub(time::long_millis(by)))
}

/// Milliseconds since the last record of a segment.
fn age(segment: &Segment, now: Timestamp) -> i64 {
    now.0.saturating_sub(segment.latest().0)
}

/// Segments that are full, each with where the next one begins.
fn sealed(log: &Log) -> impl Iterator<Item = (&Segment, i64)> {
    log.segments().zip(log.segments().skip(1).map(Segment::base_offset))
}

fn too_old(partition: &Partition, now: Timestamp) -> Option<String> {
    let (log, config) = (partition.log(), partition.config());
    // What nobody may read yet stays; where nobody leads it, for as long as that is so (B21).
    let may_go = |(_, end): &(&Segment, i64)| config.cleanup_policy.is_deleted && *end <= partition.high_watermark();
    let (first, _) = sealed(log).next().filter(may_go)?;
    let (size, rest) = (log.size(), log.size() - first.size());
    match (config.retention_bytes.0, config.retention.0) {
        (Some(kept), _) if size > kept && rest >= kept => Some(format!("{size} bytes are kept, and {kept} are to be")),
        (_, Some(kept)) if age(first, now) > i64::try_from(kept).unwrap_or(i64::MAX) => {
            Some(format!("its first segment is {} ms old, and {kept} ms are kept", age(first, now)))
        }
        _ => None,
    }
}

fn too_dirty(topics: &Topics, partition: &Partition, now: Timestamp) -> Option<String> {
    let (log, config) = (partition.log(), partition.config());
    let stable = partition.last_stable_offset();
    let lag = time::long_millis(config.compaction_lag_min);
    let cleaned_to = topics.dir.compacted_to(partition.id());
    let settled =
        sealed(log).take_while(|(segment, end)| *end <= stable && (*end <= cleaned_to || age(segment, now) >= lag));
    let (clean, dirty): (Vec<_>, Vec<_>) = settled.partition(|(_, end)| *end <= cleaned_to);
    let bytes = |segments: &[(&Segment, i64)]| segments.iter().map(|(segment, _)| segment.size()).sum::<u64>();
    let (clean, dirty) = (bytes(&clean), bytes(&dirty));
    let is_due = dirty as f64 > config.dirty_ratio_min.0 * (dirty + clean) as f64;
    (is_due && config.cleanup_policy.is_compacted)
        .then(|| format!("{dirty} bytes from {cleaned_to} on are not compacted, and {clean} are"))
}
