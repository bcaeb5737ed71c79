//! T2, T7: what a replica knows of producers and their transactions is what its batches say, however it came by them. A follower is
//! not asked before it leads, and then it is too late.

use super::{Checked, ghost};
use crate::{
    ids::{Offset, ProducerId, TopicPartition},
    log::Log,
    record::internal::TransactionMarker,
    sorted::SortedMap,
    world::server::Server,
};

/// Of one producer.
#[derive(Default)]
struct Replayed {
    /// Of its last batch, unless a marker has raised its epoch since.
    last_offset: Option<Offset>,
    /// Where the first batch of its open transaction ends, as far as the log has it.
    open: Option<Offset>,
}

/// What makes a log and its producers differ with nobody at fault.
#[derive(Clone, Copy)]
pub(super) struct Excuses {
    /// By some broker's clock, a producer may have been silent for long enough to be forgotten.
    pub may_expire: bool,
    /// Committed batches were cut off. The cleaner may have dropped, for their sake, the one that is a producer's last again.
    pub has_lost: bool,
    /// Below this it may have done so for batches that were never committed, as Kafka's does (`lastRecordsOfActiveProducers`).
    pub compacted_at_cut: Offset,
}

pub(super) fn check(server: &Server, id: TopicPartition, log: &Log, excuses: Excuses) -> Checked {
    let wrong = |code, what: String| Err((code, format!("{id:?} of {}: {what}", server.id)));
    let aborted = || log.segments().flat_map(|segment| segment.aborted().iter());
    let mut producers: SortedMap<ProducerId, Replayed> = SortedMap::new();
    for batch in ghost::contents(server, log, id)?.iter().filter(|batch| batch.header().has_producer()) {
        let header = batch.header();
        let replayed = producers.entry(header.producer_id).or_default();
        if let Some(marker) = TransactionMarker::of_batch(batch) {
            let Replayed { open: Some(first), .. } = std::mem::take(replayed) else { continue };
            let mut of_producer = aborted().filter(|aborted| aborted.producer_id == marker.producer_id);
            if of_producer.any(|aborted| (aborted.first_offset..=aborted.last_offset).contains(&first))
                == marker.is_committed
            {
                return wrong("T2", format!("its index has otherwise what {marker:?} ends at {}", header.base_offset));
            }
        } else if !header.is_control() {
            replayed.last_offset = Some(header.last_offset());
            let has_records = header.is_transactional() && ghost::records(batch).next().is_some();
            replayed.open = replayed.open.or(has_records.then_some(header.last_offset()));
        }
    }
    for (producer, replayed) in &producers {
        let entry = log.producers().get(*producer);
        let last_offset = entry.and_then(|entry| Some(entry.batches.back()?.last_offset));
        let is_open = entry.is_some_and(|entry| entry.transaction_start.is_some());
        if is_open && replayed.last_offset.is_none() && !excuses.has_lost {
            return wrong("T7", format!("the last of producer {producer} is a marker, and it is known as {entry:?}"));
        }
        let may_be_dropped = excuses.has_lost || last_offset < Some(excuses.compacted_at_cut);
        let is_excused = entry.is_none() && excuses.may_expire || last_offset > replayed.last_offset && may_be_dropped;
        if replayed.last_offset.is_some_and(|last| Some(last) != last_offset) && !is_excused
            || replayed.open.is_some() && !is_open
        {
            return wrong(
                "T7",
                format!("producer {producer} wrote last at {:?}, and is known as {entry:?}", replayed.last_offset),
            );
        }
    }
    Ok(())
}
