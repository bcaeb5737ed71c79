//! What is fetched: of each broker all that it leads and that is read, a request at a time.
//!
//! Nothing is asked of a broker as long as records of it wait to be given out: its session would have to forget them and
//! learn of them again each time (KAFKA-17182).

use super::{
    Consumer, ConsumerError,
    buffer::Buffer,
    errand::Errand,
    partition::{NamedPartition, Place, Position},
    session::Asked,
};
use crate::{
    client::{
        ClientError, Question, fetch,
        question::SessionFetch,
        reply::{SessionFetched, SessionRecords},
    },
    config::consumer::{IsolationLevel, OffsetReset},
    error::ErrorCode,
    ids::BrokerId,
    sorted::{SortedMap, SortedSet},
    time::Instant,
};

impl Consumer {
    pub(super) fn fetch(&mut self, now: Instant, questions: &mut Vec<(Errand, Question)>) {
        let mut wanted: SortedMap<BrokerId, SortedMap<NamedPartition, Asked>> = SortedMap::new();
        let mut buffered: SortedSet<BrokerId> = SortedSet::new();
        for (of, partition) in self.partitions.iter().filter(|(of, partition)| self.subscription.reads(of, partition)) {
            let Some((leader, leader_epoch)) = self.topics.leader(of) else { continue };
            if self.membership.target.is_by_ids() && self.topics.is_gone(&of.topic, partition.topic_id) {
                continue;
            }
            let broker = partition.nearer(now).unwrap_or(leader);
            if !self.errands.may_begin(Errand::Fetch(broker), now) {
                continue;
            }
            if partition.buffer.is_some() {
                buffered.insert(broker);
            } else if let Place::At(Position { offset, .. }) = partition.place {
                let topic_id = self.topics.id(&of.topic);
                let asked = Asked { lease: partition.lease, topic_id, offset, leader_epoch };
                wanted.entry(broker).or_default().insert(of.clone(), asked);
            }
        }
        for (broker, partitions) in wanted {
            if buffered.contains(&broker) {
                continue;
            }
            let config = &self.options.config;
            let session = self.sessions.entry(broker).or_default();
            // Where it ends was told to a fetch from before a seek, or before it was assigned again, and is no news now.
            let has_missed = |of| session.has(of) && self.partitions.get(of).is_some_and(|partition| partition.end < 0);
            if partitions.keys().any(has_missed) {
                session.begin_anew();
            }
            let saying = session.next(partitions);
            let fetch = SessionFetch {
                broker,
                session: saying.session,
                epoch: saying.epoch,
                partitions: saying.partitions,
                forgotten: saying.forgotten,
                of_session: session.len(),
                bytes_min: config.fetch_bytes_min,
                bytes_max: config.fetch_bytes_max,
                partition_bytes_max: config.partition_bytes_max,
                wait: config.fetch_wait_max,
                isolation: config.isolation,
                rack: config.rack.clone(),
            };
            self.ask(now, questions, Errand::Fetch(broker), Question::SessionFetch(fetch));
        }
    }

    /// Whether all partitions could be read.
    pub(super) fn on_fetched(&mut self, now: Instant, broker: BrokerId, fetched: SessionFetched) -> bool {
        let Some(session) = self.sessions.get_mut(&broker) else { return true };
        session.on_answer(&fetched);
        self.arrivals += 1;
        let mut is_well = true;
        for records in fetched.partitions {
            is_well &= records.error.is_none();
            let session = self.sessions.get(&broker);
            let found = session.and_then(|session| session.find(&records));
            if let Some((of, asked)) = found.map(|(of, asked)| (of.clone(), *asked)) {
                is_well &= self.on_records(now, of, asked, records);
            }
        }
        is_well
    }

    pub(super) fn on_fetch_failed(&mut self, broker: BrokerId, why: ClientError) {
        self.sessions.entry(broker).or_default().on_error(&why);
        self.on_leader_failed(why);
        for partition in self.partitions.values_mut() {
            partition.nearer.take_if(|(nearer, _)| *nearer == broker);
        }
    }

    /// Whether it may be asked for again at once.
    fn on_records(&mut self, now: Instant, of: NamedPartition, asked: Asked, told: SessionRecords) -> bool {
        let (isolation, first_place) = (self.options.config.isolation, self.first_place());
        let Some(partition) = self.partitions.get_mut(&of) else { return true };
        // It was given up meanwhile, is read from elsewhere, or has had another leader since.
        let is_awaited = partition.lease == asked.lease
            && self.topics.leader(&of).is_none_or(|(_, epoch)| epoch <= asked.leader_epoch)
            && matches!(partition.place, Place::At(position) if position.offset == asked.offset);
        if !is_awaited {
            return true;
        }
        // The topic counts as made anew once the other id is served: a broker that lags names the earlier one in its metadata.
        let is_served = told.error.as_ref().is_none_or(|why| why.code() == Some(ErrorCode::OffsetOutOfRange));
        if is_served && !asked.topic_id.is_zero() {
            let before = std::mem::replace(&mut partition.topic_id, asked.topic_id);
            if !before.is_zero() && before != asked.topic_id {
                partition.move_to(first_place);
                (partition.lease, partition.worked_off, partition.end) = (self.last_lease.next(), None, -1);
                return true;
            }
        }
        if let Some(why) = told.error {
            self.on_refused(now, &of, asked, why);
            return false;
        }
        partition.end = match isolation {
            IsolationLevel::ReadUncommitted => told.high_watermark,
            IsolationLevel::ReadCommitted => told.last_stable_offset,
        };
        if let Some(nearer) = told.preferred {
            partition.nearer = Some((nearer, now + self.options.metadata_age_max));
        }
        if told.records.is_empty() {
            return true;
        }
        let batches = fetch::batches(told.records, asked.offset);
        let is_sound = batches.is_ok();
        partition.buffer = Some(match batches {
            Ok(batches) => Buffer::new(self.arrivals, batches, isolation, told.aborted),
            Err(why) => Buffer::failed(self.arrivals, why),
        });
        is_sound
    }

    fn on_refused(&mut self, now: Instant, of: &NamedPartition, asked: Asked, why: ClientError) {
        let reset = self.options.config.offset_reset;
        let Some(partition) = self.partitions.get_mut(of) else { return };
        let is_of_leader = partition.nearer.take().is_none();
        let read_in = partition.position().and_then(|position| position.epoch);
        let is_ahead = partition.end < 0 && now < partition.may_be_ahead_until && read_in > Some(asked.leader_epoch);
        match why.code() {
            // Whoever follows may lag behind what its leader has shown.
            Some(ErrorCode::OffsetOutOfRange) if !is_of_leader => {}
            Some(ErrorCode::OffsetOutOfRange) if is_ahead => self.topics.is_stale = true,
            Some(ErrorCode::OffsetOutOfRange) => {
                partition.move_to(Place::Reset(reset));
                if reset == OffsetReset::None {
                    let (of, offset) = (of.clone(), asked.offset);
                    partition.problem = Some(ConsumerError::OutOfRange { of, offset }.into());
                }
            }
            _ if why.is_retriable_for_readers() => self.topics.is_stale = true,
            _ => partition.buffer = Some(Buffer::failed(self.arrivals, why)),
        }
    }
}
