//! What must hold of transactions: T2 and T7 at every look, L8 once all is healed, T2, T3, T6 and T8 when all is over.

use super::{Checked, ghost};
use crate::{
    broker::Topics,
    ids::*,
    record::internal::TransactionMarker,
    replica::Partition,
    sorted::SortedMap,
    time::Instant,
    world::{
        history::{History, Key, Transfer, TransferEnd},
        server::Server,
        swarm::Swarm,
        visitor::{group_of, name_of},
    },
};

/// By server, its life, and partition.
type Place = (u32, u32, TopicPartition);

#[derive(Clone, Debug, Default)]
pub(super) struct TransactionGhost {
    /// The last stable offset, and in which leader epoch.
    stable: SortedMap<Place, (LeaderEpoch, Offset)>,
    /// The epoch of the latest coordinator that ended a transaction of a producer.
    coordinators: SortedMap<(Place, ProducerId), LeaderEpoch>,
    /// Where transactions that were seen open begin, and where the log ended then: their markers are no earlier.
    open: SortedMap<Place, (LeaderEpoch, Vec<(Offset, Offset)>)>,
}

impl TransactionGhost {
    pub fn look(&mut self, index: u32, server: &Server) -> Checked {
        let Some(broker) = server.node.as_ref().and_then(|node| node.broker()) else { return Ok(()) };
        for partition in broker.topics().partitions.iter().filter(|partition| partition.is_led()) {
            let place = (index, server.life, partition.id());
            let (epoch, stable) = (partition.leader_epoch(), partition.last_stable_offset());
            if stable > partition.high_watermark() {
                return Err(("T2", format!("{place:?}: stable up to {stable}, beyond the high watermark")));
            }
            let before = self.stable.insert(place, (epoch, stable)).filter(|before| before.0 == epoch);
            if before.is_some_and(|before| before.1 > stable) {
                return Err(("T2", format!("{place:?}: the last stable offset falls from {before:?} to {stable}")));
            }
            self.check_open(place, partition)?;
            for (producer, entry) in
                partition.log().producers().iter().filter(|(_, entry)| entry.coordinator_epoch >= 0)
            {
                let before = self.coordinators.insert((place, producer), entry.coordinator_epoch);
                if before.is_some_and(|before| before > entry.coordinator_epoch) {
                    let what = format!("{place:?}: coordinator epoch of {producer} falls from {before:?}");
                    return Err(("T7", what));
                }
            }
        }
        Ok(())
    }

    /// A log has lost its end, and perhaps markers with it: storage did not take it, or the leader does not have it.
    pub fn forget(&mut self, place: Place) {
        self.stable.remove(&place);
        self.open.remove(&place);
        self.coordinators.retain(|(of, _), _| *of != place);
    }

    /// T2: what is stable is decided, and every in-sync replica knows how (T06).
    fn check_open(&mut self, place: Place, partition: &Partition) -> Checked {
        let (epoch, log_end) = (partition.leader_epoch(), partition.log().log_end_offset());
        let (stable, high_watermark) = (partition.last_stable_offset(), partition.high_watermark());
        let before = self.open.remove(&place).filter(|before| before.0 == epoch).map(|(_, open)| open);
        let mut open: Vec<_> = before.into_iter().flatten().filter(|(_, end)| high_watermark <= *end).collect();
        let starts = partition.log().producers().iter().filter_map(|(_, entry)| entry.transaction_start);
        for start in starts {
            open.retain(|(before, _)| *before != start);
            open.push((start, log_end));
        }
        // Of what was deleted nobody reads anything.
        let log_start = partition.log().log_start_offset();
        let undecided = open.iter().find(|(start, _)| (*start).max(log_start) < stable);
        if let Some((start, _)) = undecided {
            let what =
                format!("{place:?}: stable up to {stable}, and of the transaction from {start} on not all know how");
            return Err(("T2", format!("{what} it ended: the high watermark is {high_watermark}")));
        }
        self.open.insert(place, (epoch, open));
        Ok(())
    }
}

/// L8: the last stable offset has reached the high watermark.
pub(super) fn check_settled(servers: &[Server]) -> Checked {
    let brokers = servers.iter().filter_map(|server| server.node.as_ref()?.broker());
    let mut led = brokers.flat_map(|broker| broker.topics().partitions.iter()).filter(|partition| partition.is_led());
    match led.find(|partition| partition.last_stable_offset() < partition.high_watermark()) {
        Some(found) => {
            let (id, stable, end) = (found.id(), found.last_stable_offset(), found.high_watermark());
            Err(("L8", format!("{id:?}: stable up to {stable}, and the high watermark is {end}")))
        }
        None => Ok(()),
    }
}

/// Of each value of a transaction, whether that was committed.
type Ends = SortedMap<(Key, u64), bool>;

/// T3, T6, T8: every transaction is over, in all of its partitions in the same way, and as its producer was told.
/// Only where nothing that was acknowledged can be gone.
pub(super) fn check_ended(swarm: &Swarm, servers: &[Server], history: &History) -> Checked {
    if let Some((visitor, why)) = &history.stuck_mover {
        let (name, open) = (name_of(*visitor), undecided(servers));
        return Err(("L8", format!("{name} never got an end of its last transaction, but {why}. Open: {open}")));
    }
    let (mut ends, mut whole_from) = (Ends::new(), SortedMap::new());
    let mut decided: SortedMap<(ProducerId, ProducerEpoch), bool> = SortedMap::new();
    for topic in 0..swarm.topics {
        for partition in 0..swarm.partitions {
            let key = Key { topic, partition };
            let led = servers.iter().find_map(|server| {
                let topics = server.node.as_ref()?.broker()?.topics();
                Some((server, topics, led(topics, key)?))
            });
            let Some((server, topics, id)) = led else { continue };
            let Some(partition) = topics.partitions.get(id) else { continue };
            let (log, is_compacted) = (partition.log(), partition.config().cleanup_policy.is_compacted);
            if !is_compacted && !history.is_forgotten(key) {
                whole_from.insert(key, log.log_start_offset());
            }
            let mut open: SortedMap<ProducerId, (ProducerEpoch, Vec<u64>)> = SortedMap::new();
            for batch in ghost::contents(server, log, id)? {
                let header = *batch.header();
                if let Some(marker) = TransactionMarker::of_batch(&batch) {
                    let named = (marker.producer_id, marker.producer_epoch);
                    let Some((epoch, values)) = open.remove(&marker.producer_id) else { continue };
                    // Before KIP-890 an epoch has many transactions.
                    let is_of_one = marker.producer_epoch > epoch;
                    if is_of_one && decided.insert(named, marker.is_committed) == Some(!marker.is_committed) {
                        return Err(("T3", format!("{key:?}: {marker:?} says otherwise than another partition")));
                    }
                    ends.extend(values.into_iter().map(|value| ((key, value), marker.is_committed)));
                } else if header.is_transactional() {
                    let records = ghost::records(&batch);
                    let values = records.filter_map(|record| Some(u64::from_be_bytes(*record.value?.first_chunk()?)));
                    let of_producer = open.entry(header.producer_id).or_insert((header.producer_epoch, Vec::new()));
                    of_producer.1.extend(values);
                }
            }
            if let Some((producer, _)) = open.iter().next() {
                return Err(("T8", format!("{key:?}: a transaction of producer {producer} is open when all is over")));
            }
        }
    }
    let acknowledged: SortedMap<(Key, u64), Offset> = history.acknowledged().collect();
    let would_be_there = |value: &(Key, u64)| {
        whole_from.get(&value.0).is_some_and(|start| acknowledged.get(value).unwrap_or(&0) >= start)
    };
    history.transfers().try_for_each(|transfer| check_transfer(transfer, &ends, would_be_there))?;
    check_readers(history, &ends)?;
    check_offsets(servers, history)
}

/// T6: a group has read up to where the last transfer that counts says.
fn check_offsets(servers: &[Server], history: &History) -> Checked {
    let mut possible: SortedMap<u32, Vec<Option<Offset>>> = SortedMap::new();
    for Transfer { visitor, offset, end, .. } in history.transfers().filter(|transfer| transfer.offset.is_some()) {
        let of_visitor = possible.entry(*visitor).or_insert_with(|| vec![None]);
        match end {
            TransferEnd::Aborted => {}
            TransferEnd::Committed => *of_visitor = vec![*offset],
            TransferEnd::Unknown => of_visitor.push(*offset),
        }
    }
    for (visitor, possible) in &possible {
        let group = group_of(*visitor);
        let brokers = servers.iter().filter_map(|server| server.node.as_ref()?.broker());
        let mut coordinators = brokers.flat_map(|broker| broker.groups().coordinators());
        let committed = coordinators.find_map(|(_, found)| found.committed().offsets().get(group.as_str()));
        let committed = committed.and_then(|offsets| offsets.values().next()).map(|value| value.offset);
        if !possible.contains(&committed) {
            return Err(("T6", format!("{group} has read up to {committed:?} and not to one of {possible:?}")));
        }
    }
    Ok(())
}

/// What coordinators know of transactions that are not over, and which partitions have still to be told.
fn undecided(servers: &[Server]) -> String {
    let brokers = servers.iter().filter_map(|server| Some((server.id, server.node.as_ref()?.broker()?)));
    let coordinators =
        brokers.flat_map(|(id, broker)| broker.transactions().coordinators().map(move |(_, found)| (id, found)));
    let told = coordinators.flat_map(|(broker, coordinator)| {
        let open = coordinator.committed().iter().filter(|(_, known)| !known.partitions.is_empty());
        open.map(move |(id, known)| {
            format!("{id} is {:?} at {broker:?}, {:?} are unmarked", known.status, coordinator.unmarked(id))
        })
    });
    told.collect::<Vec<_>>().join("; ")
}

/// T2: who reads what is committed gets nothing that was aborted, and nothing before it was to be committed.
fn check_readers(history: &History, ends: &Ends) -> Checked {
    let asked = history.transfers().flat_map(|transfer| {
        let since = transfer.commits_since.unwrap_or(Instant(u64::MAX));
        transfer.values.iter().map(move |value| (*value, since))
    });
    let asked: SortedMap<(Key, u64), Instant> = asked.collect();
    for (at, key, value) in history.given().filter(|(_, key, _)| !history.is_forgotten(*key)) {
        let is_aborted = ends.get(&(key, value)) == Some(&false);
        if is_aborted || asked.get(&(key, value)).is_some_and(|since| at < *since) {
            let how = if is_aborted { "was aborted" } else { "nobody had asked to commit" };
            return Err(("T2", format!("{key:?}: who reads what is committed got {value} at {at:?}, which {how}")));
        }
    }
    Ok(())
}

fn led(topics: &Topics, key: Key) -> Option<TopicPartition> {
    super::id_of(topics, key).filter(|id| topics.partition(id.topic, id.partition).is_ok())
}

/// Of the values that are in a log, and those that neither retention nor compaction can have taken.
fn check_transfer(transfer: &Transfer, ends: &Ends, would_be_there: impl Fn(&(Key, u64)) -> bool) -> Checked {
    let known = transfer.values.iter().filter(|value| ends.contains_key(*value) || would_be_there(value));
    let is_committed = |value: &&(Key, u64)| ends.get(*value) == Some(&true);
    let (count, committed) = (known.clone().count(), known.filter(is_committed).count());
    let is_right = match transfer.end {
        TransferEnd::Aborted => !transfer.values.iter().any(|value| is_committed(&value)),
        TransferEnd::Committed => committed == count,
        TransferEnd::Unknown => committed == 0 || committed == count,
    };
    match is_right {
        true => Ok(()),
        false => Err(("T3", format!("{committed} of {count} records count of a transfer that was {transfer:?}"))),
    }
}
