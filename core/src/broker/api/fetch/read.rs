//! What the partitions have for a Fetch, and what they learn from it (`ReplicaManager.readFromLog`).

use super::{Fetching, Reader};
use crate::{
    broker::{Topics, current_leader::add_endpoint},
    config::value::ReplicaSelector,
    effect::Frame,
    error::ErrorCode,
    ids::*,
    log::{ColdRange, Read},
    replica::{
        FollowerPosition, Partition,
        fetch_session::{FetchContext, FetchKey, FetchPosition, Known, Told, TopicKey},
    },
    time::Instant,
    turn::Turn,
    wire::{endpoint::NodeEndpoint, fetch::FetchedPartition},
};

/// Bytes that one request may have loaded from storage at once.
const COLD_BYTES_MAX: u64 = 8 * 1024 * 1024;

/// What there is for a Fetch right now.
#[derive(Clone, Debug, Default)]
pub(in crate::broker) struct Found {
    /// One per asked partition, in order.
    pub partitions: Vec<FetchedPartition>,
    pub bytes: u64,
    /// Room that stays empty because the next batch is larger. Kafka fills it with that batch's beginning, so it counts.
    spare_bytes: u64,
    /// Some partition has something to tell that is not records.
    pub is_urgent: bool,
    /// What has to be loaded, and for which partition.
    pub cold: Vec<(u32, ColdRange)>,
    cold_bytes: u64,
    /// Of leaders that partitions name.
    pub endpoints: Vec<NodeEndpoint>,
}

impl Found {
    pub fn is_enough_for(&self, fetching: &Fetching) -> bool {
        let asks_nothing =
            fetching.partitions.is_empty() && !matches!(fetching.context, FetchContext::Incremental { .. });
        self.is_urgent || self.bytes + self.spare_bytes >= fetching.bytes_min || asks_nothing
    }

    /// What was read of the partition at `index`.
    pub fn take(&mut self, index: u32, read: Read) {
        let cold_left = COLD_BYTES_MAX.saturating_sub(self.cold_bytes);
        let has_room = |range: &ColdRange| range.bytes_max > 0 && range.first.min(range.len) <= cold_left;
        match (read, self.partitions.get_mut(index as usize)) {
            (Read::Hot(records), Some(told)) if !records.is_empty() => {
                self.bytes += records.len();
                told.records = records;
            }
            (Read::Cold(range), _) if range.at_least_one || has_room(&range) => {
                let range = range.at_most(cold_left);
                self.cold_bytes += range.len;
                self.bytes += range.len;
                self.cold.push((index, range));
            }
            // It has its turn in the next request.
            (Read::Hot(_) | Read::Cold(_), _) => {}
        }
    }

    /// Nothing of what was loaded is given. Says how many bytes its partition may have in its place.
    pub fn give_back(&mut self, fetching: &Fetching, range: &ColdRange) -> u32 {
        self.cold_bytes = self.cold_bytes.saturating_sub(range.len);
        self.bytes = self.bytes.saturating_sub(range.len);
        fetching.bytes_max.saturating_sub(self.bytes).min(range.bytes_max.into()) as u32
    }
}

/// Something that is not records, and that the reader is to know at once.
fn is_urgent(position: &FetchPosition, found: &FetchedPartition) -> bool {
    found.error.is_some()
        || found.diverging_epoch.is_some()
        || found.preferred_replica.is_some()
        || position.lacks_watermark(found.high_watermark)
}

impl Topics {
    /// What there is for a Fetch, as far as memory has it.
    pub(in crate::broker) fn read_all(&self, now: Instant, fetching: &Fetching) -> Found {
        let mut found = Found::default();
        for (key, position) in &fetching.partitions {
            let left = fetching.bytes_max.saturating_sub(found.bytes);
            let bytes_max = left.min(position.bytes_max.max(0) as u64) as u32;
            match self.read_partition((now, fetching), key, *position, (bytes_max, found.bytes == 0)) {
                Ok((told, read)) => {
                    found.is_urgent |= is_urgent(position, &told);
                    let (before, index) = (found.bytes, found.partitions.len() as u32);
                    found.partitions.push(told);
                    found.take(index, read);
                    if fetching.wants_many() && self.hot_bytes(fetching, key, position.offset) > u64::from(bytes_max) {
                        found.spare_bytes += u64::from(bytes_max).saturating_sub(found.bytes - before);
                    }
                }
                Err(error) => {
                    found.is_urgent = true;
                    let refused = self.refused(fetching, key, error, &mut found.endpoints);
                    found.partitions.push(refused);
                }
            }
        }
        found
    }

    /// Whether it is plain that a Fetch which waits for many bytes has to wait on. That gathers no batch: to gather all that has
    /// come so far, for each one that comes, is quadratic (Kafka's `DelayedFetch` goes by positions, too).
    pub(in crate::broker) fn is_short_of(&self, now: Instant, fetching: &Fetching) -> bool {
        let left = |missing: u64, (key, position): &(FetchKey, FetchPosition)| {
            // The first batch alone, which may be larger than the partition's share.
            let Ok((told, Read::Hot(first))) = self.read_partition((now, fetching), key, *position, (0, true)) else {
                return None;
            };
            let share = first.len().max(position.bytes_max.max(0) as u64);
            let bytes = self.hot_bytes(fetching, key, position.offset).min(share);
            (!is_urgent(position, &told) && bytes < missing).then(|| missing - bytes)
        };
        fetching.wants_many() && fetching.partitions.iter().try_fold(fetching.bytes_min, left).is_some()
    }

    fn hot_bytes(&self, fetching: &Fetching, key: &FetchKey, from: Offset) -> u64 {
        let partition = self.located(key).ok().and_then(|id| self.partitions.get(id));
        partition.map_or(0, |partition| partition.hot_bytes(from, fetching.sight()))
    }

    /// Why there is nothing of a partition, and who leads it, if the reader is told such things.
    fn refused(
        &self,
        fetching: &Fetching,
        key: &FetchKey,
        error: ErrorCode,
        endpoints: &mut Vec<NodeEndpoint>,
    ) -> FetchedPartition {
        let mut refused = FetchedPartition::refused(key.partition, error);
        let is_led_elsewhere = matches!(error, ErrorCode::NotLeaderOrFollower | ErrorCode::FencedLeaderEpoch);
        if let Some(id) = self.located(key).ok().filter(|_| is_led_elsewhere && fetching.is_told_leaders()) {
            let leader = self.current_leader(id);
            refused.current_leader = leader.named();
            add_endpoint(endpoints, &leader);
        }
        refused
    }

    /// Where the partition of a key is, if there is one.
    pub(in crate::broker) fn located(&self, key: &FetchKey) -> Result<TopicPartition, ErrorCode> {
        let topic = match &key.topic {
            TopicKey::Name(name) => self.find(name, TopicId::ZERO)?,
            // Nobody has the id of zeros.
            TopicKey::Id(id) => self.catalog.topic(*id).ok_or(ErrorCode::UnknownTopicId)?,
        };
        Ok(TopicPartition { topic: topic.id, partition: key.partition })
    }

    /// The replica that this reader may read. `known`: the leader epoch that it names, -1 for none.
    fn serving(
        &self,
        (now, fetching): (Instant, &Fetching),
        id: TopicPartition,
        known: LeaderEpoch,
    ) -> Result<&Partition, ErrorCode> {
        let here = self.partitions.get(id).filter(|_| fetching.replica().is_none());
        here.map_or(Ok(()), |here| here.check_leader_epoch(known))?;
        let partition = match here.filter(|here| fetching.rack.is_some() && self.partitions.is_readable(now, here)) {
            Some(replica) => replica,
            None => self.partition(id.topic, id.partition)?,
        };
        partition.check_leader_epoch(known)?;
        // A reassignment of which this leader has not heard yet.
        match fetching.replica().is_some_and(|replica| !partition.has_replica(replica)) {
            true => Err(ErrorCode::UnknownLeaderEpoch),
            false => Ok(partition),
        }
    }

    fn read_partition(
        &self,
        (now, fetching): (Instant, &Fetching),
        key: &FetchKey,
        position: FetchPosition,
        (bytes_max, at_least_one): (u32, bool),
    ) -> Result<(FetchedPartition, Read), ErrorCode> {
        if fetching.reader == Reader::Impostor {
            return Err(ErrorCode::TopicAuthorizationFailed);
        }
        // Unlike ListOffsets, any negative epoch is none here.
        let known = position.current_leader_epoch.max(-1);
        let (partition, replica) = (self.serving((now, fetching), self.located(key)?, known)?, fetching.replica());
        let mut told = FetchedPartition {
            partition: key.partition,
            error: None,
            high_watermark: partition.high_watermark(),
            last_stable_offset: partition.last_stable_offset(),
            log_start_offset: partition.log().log_start_offset(),
            diverging_epoch: None,
            current_leader: None,
            preferred_replica: self.preferred_replica(fetching, partition, position.offset),
            snapshot: None,
            aborted: fetching.is_read_committed.then(Vec::new),
            records: Frame::default(),
        };
        if told.preferred_replica.is_some() {
            return Ok((told, Read::Hot(Frame::default())));
        }
        if position.last_fetched_epoch >= 0 {
            let end = partition.end_of_epoch(position.last_fetched_epoch).ok_or(ErrorCode::OffsetOutOfRange)?;
            if end.0 < position.last_fetched_epoch || end.1 < position.offset {
                told.diverging_epoch = Some(end);
                return Ok((told, Read::Hot(Frame::default())));
            }
        }
        match partition.read(&self.dir, position.offset, (bytes_max, at_least_one), fetching.sight()) {
            // Where the logs part is told all the same.
            Ok(_) if replica.and_then(|replica| self.partitions.withheld_until(now, partition, replica)).is_some() => {
                Ok((told, Read::Hot(Frame::default())))
            }
            Ok(Read::Cold(range)) if fetching.loaded_in_vain.iter().any(|loaded| loaded.is_of_the_same(&range)) => {
                Ok((told, Read::Hot(Frame::default())))
            }
            Ok(read) => {
                // Not later: retention takes what is known of them together with the records.
                if let (Some(aborted), Read::Hot(records)) = (&mut told.aborted, &read) {
                    *aborted = partition.log().aborted_in(position.offset, records);
                }
                Ok((told, read))
            }
            // A replica that is behind the log's beginning goes on there; one that is ahead of its end gives that up.
            Err(ErrorCode::OffsetOutOfRange) if replica.is_some() => {
                let end = partition.log().log_end_offset();
                match position.offset > end {
                    true => told.diverging_epoch = Some((partition.log().latest_epoch().max(0), end)),
                    false => told.error = Some(ErrorCode::OffsetOutOfRange),
                }
                Ok((told, Read::Hot(Frame::default())))
            }
            Err(error) => Err(error),
        }
    }

    pub(super) fn told_of(
        &self,
        replica: Option<BrokerId>,
        key: &FetchKey,
        position: &FetchPosition,
        found: &FetchedPartition,
    ) -> Told {
        let (high_watermark, log_start) = (found.high_watermark, found.log_start_offset);
        let is_unreadable = matches!(found.error, Some(ErrorCode::KafkaStorageError | ErrorCode::CorruptMessage));
        let (has_had_turn, is_urgent) = (!found.records.is_empty() || is_unreadable, is_urgent(position, found));
        let known = Known { replica, offset: position.offset, high_watermark, log_start };
        let id = self.located(key).ok().filter(|_| !has_had_turn && !is_urgent);
        let quiet = id.filter(|id| self.partitions.get(*id).is_some_and(|partition| partition.is_quiet(known)));
        Told { high_watermark, log_start, has_had_turn, is_urgent, quiet }
    }

    /// Whom a consumer is to ask instead, because that broker stands where it does (`RackAwareReplicaSelector`).
    fn preferred_replica(&self, fetching: &Fetching, partition: &Partition, offset: Offset) -> Option<BrokerId> {
        let rack = fetching.rack.as_deref().filter(|rack| !rack.is_empty())?;
        let image =
            self.catalog.image().filter(|_| self.catalog.config.replica_selector == ReplicaSelector::RackAware)?;
        let is_near = |id: BrokerId| {
            image.broker(id).is_some_and(|broker| !broker.is_fenced && broker.rack.as_deref() == Some(rack))
        };
        if is_near(self.catalog.broker) { None } else { partition.nearest(offset, is_near) }
    }

    /// A replica has told where each of its logs ends: watermarks move by that, and in-sync sets.
    pub(in crate::broker) fn note_positions(&mut self, turn: &mut Turn<'_>, fetching: &Fetching, found: &Found) {
        let Reader::Replica { id: replica, epoch } = fetching.reader else { return self.note_consumer(turn, fetching) };
        for ((key, position), told) in fetching.partitions.iter().zip(&found.partitions) {
            let is_there = told.error.is_none() && told.diverging_epoch.is_none();
            let Ok(id) = self.located(key) else { continue };
            let (log_end, log_start, has_room) = (position.offset, position.log_start, position.bytes_max > 0);
            let at = FollowerPosition { replica, epoch, log_end, log_start, has_room };
            let has_moved = match is_there {
                true => self.partitions.on_position(turn, id, at),
                false => !has_room && self.partitions.get_mut(id).is_some_and(|partition| partition.on_stuck(replica)),
            };
            if has_moved {
                self.touch(id);
            }
        }
        self.partitions.on_fetched_by(turn.now.monotonic, replica);
    }

    /// Those of its partitions that are led elsewhere are to hear of new records soon.
    fn note_consumer(&mut self, turn: &Turn<'_>, fetching: &Fetching) {
        for (key, _) in fetching.partitions.iter().filter(|_| fetching.rack.is_some()) {
            let id = self.located(key).ok();
            if let Some(followed) = id.and_then(|id| self.partitions.get_mut(id)).filter(|found| !found.is_led()) {
                followed.note_consumer(turn.now.monotonic);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_partition_behind_the_first_gets_what_may_be_loaded_however_much_it_asks_for() {
        let range = ColdRange {
            file: "t-1/0.log".into(),
            at: 0,
            indexed: 0,
            len: 10 << 20,
            first: 4_096,
            from: 0,
            below: 1_000,
            bytes_max: 10 << 20,
            at_least_one: false,
            sparse_to: None,
            rewrites: 0,
            log_start: 0,
        };
        let mut found = Found::default();
        (1..3).for_each(|index| found.take(index, Read::Cold(range.clone())));
        assert_eq!(Vec::from_iter(found.cold.iter().map(|(index, range)| (*index, range.len))), [(1, COLD_BYTES_MAX)]);
    }
}
