//! What a broker's log really holds, in its memory and on its disk.

use super::{Checked, FoundLog, Kept};
use crate::{
    ids::{Offset, TopicPartition},
    log::{Log, Read},
    record::{Batch, Record},
    world::server::Server,
};

pub(in crate::world::invariant) fn log_in(server: &Server, id: TopicPartition) -> Option<&Log> {
    let topics = server.node.as_ref()?.topics()?;
    Some(topics.partitions.get(id)?.log())
}

pub(super) fn is_internal(server: &Server, id: TopicPartition) -> bool {
    let topics = server.node.as_ref().and_then(|node| node.topics());
    topics.and_then(|topics| topics.catalog.topic(id.topic)).is_some_and(|topic| topic.is_internal)
}

/// The batch that was appended at `offset` in this step: in memory, even if the log's start has passed it since.
pub(super) fn appended_at(server: &Server, id: TopicPartition, offset: Offset) -> Option<Kept> {
    let header = log_in(server, id)?.hot_header(offset)?;
    (header.base_offset == offset).then(|| Kept::of(&header))
}

/// Reads a log through, from memory and from the disk, and checks every CRC (S2).
pub(in crate::world::invariant) fn log_of(
    server: &Server,
    id: TopicPartition,
    is_damaged: bool,
) -> Result<FoundLog, (&'static str, String)> {
    let topics = server.node.as_ref().and_then(|node| node.topics());
    let partition = topics.and_then(|topics| topics.partitions.get(id));
    let Some(partition) = partition else { return Err(("S1", format!("{id:?} is not there"))) };
    let (log, high_watermark) = (partition.log(), partition.high_watermark());
    let (start, end) = (log.log_start_offset(), log.log_end_offset());
    let mut found = FoundLog { start, end, high_watermark, batches: Vec::new(), is_damaged };
    match read_through(server, id, &mut found) {
        // It is told to whoever asks for it.
        Err(("S2", _)) if is_damaged => {}
        read => read?,
    }
    Ok(found)
}

fn read_through(server: &Server, id: TopicPartition, found: &mut FoundLog) -> Checked {
    let Some(log) = log_in(server, id) else { return Ok(()) };
    let FoundLog { start, end, .. } = *found;
    read_into(&mut found.batches, server, log, (id, start, end))
}

/// The batches of a log between two offsets at which batches begin, their CRCs checked (S2).
pub(in crate::world::invariant) fn batches_between(
    server: &Server,
    log: &Log,
    id: TopicPartition,
    (from, to): (Offset, Offset),
) -> Result<Vec<Kept>, (&'static str, String)> {
    let mut found = Vec::new();
    read_into(&mut found, server, log, (id, from, to))?;
    found.retain(|kept: &Kept| kept.base < to);
    Ok(found)
}

/// A log's batches, their CRCs checked (S2).
pub(in crate::world::invariant) fn contents(
    server: &Server,
    log: &Log,
    id: TopicPartition,
) -> Result<Vec<Batch>, (&'static str, String)> {
    let mut batches = Vec::new();
    walk(server, log, (id, log.log_start_offset(), log.log_end_offset()), |batch| batches.push(batch))?;
    Ok(batches)
}

/// Those that can be read.
pub(in crate::world::invariant) fn records(batch: &Batch) -> impl Iterator<Item = Record> {
    const BYTES_MAX: usize = 1 << 24;
    batch.records(BYTES_MAX).into_iter().flatten().flatten()
}

fn read_into(batches: &mut Vec<Kept>, server: &Server, log: &Log, range: (TopicPartition, Offset, Offset)) -> Checked {
    walk(server, log, range, |batch| batches.push(Kept::of(batch.header())))
}

pub(in crate::world::invariant) fn walk(
    server: &Server,
    log: &Log,
    (id, start, end): (TopicPartition, Offset, Offset),
    mut take: impl FnMut(Batch),
) -> Checked {
    let mut next = start;
    while next < end {
        let read =
            log.read(next, Offset::MAX, 1 << 20, true).map_err(|why| ("S2", format!("{id:?} at {next}: {why}")))?;
        let frame = match read {
            Read::Hot(frame) => frame,
            Read::Cold(range) => {
                let bytes = server.disk.load(&range.file, range.at, range.len);
                let bytes = bytes.map_err(|why| ("S2", format!("{id:?} at {next}: {}", why.detail)))?;
                Log::cut(&range, bytes).map_err(|why| ("S2", format!("{id:?} at {next}: {why}")))?
            }
        };
        let before = next;
        for batch in Batch::split(frame.to_bytes(), false) {
            let batch = batch.map_err(|why| ("S2", format!("{id:?} at {next}: {why}")))?;
            if !batch.crc_is_right() {
                return Err(("S2", format!("{id:?} at {next}: the CRC is wrong")));
            }
            next = batch.header().last_offset() + 1;
            take(batch);
        }
        if next == before {
            return Err(("S1", format!("{id:?}: nothing is found at {next}, though the log ends at {end}")));
        }
    }
    Ok(())
}
