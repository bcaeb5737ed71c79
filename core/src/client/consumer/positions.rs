//! Where each partition is read: from where the group was, else from where the policy says, and not past what a new leader
//! has (KIP-320).

use super::{
    Consumer, ConsumerError,
    errand::Errand,
    partition::{NamedPartition, Partition, Place, Position},
};
use crate::{
    client::{
        ClientError, Question,
        question::{Led, OffsetAt, PartitionOffset},
        reply::{Each, EpochEnd, FoundOffset},
    },
    config::consumer::{IsolationLevel, OffsetReset},
    ids::BrokerId,
    time::{self, Instant, Now, Timestamp},
};

impl Consumer {
    /// Of a partition that it has not read.
    pub(super) fn first_place(&self) -> Place {
        let config = &self.options.config;
        if config.group.is_empty() { Place::Reset(config.offset_reset) } else { Place::Committed }
    }

    /// Asks the coordinator where the group was.
    pub(super) fn look_up_committed(&mut self, now: Instant, questions: &mut Vec<(Errand, Question)>) {
        let may_ask = self.errands.may_begin(Errand::Committed, now);
        let Some(coordinator) = self.membership.coordinator.filter(|_| may_ask) else { return };
        let mut unknown = Vec::new();
        for (of, partition) in self.partitions.iter_mut().filter(|(_, partition)| partition.place == Place::Committed) {
            partition.awaits = (!partition.is_revoked).then_some(Errand::Committed);
            unknown.extend(partition.awaits.map(|_| of.clone()));
        }
        if !unknown.is_empty() {
            let question = Question::OffsetFetch { coordinator, member: self.as_reader(), partitions: unknown };
            self.ask(now, questions, Errand::Committed, question);
        }
    }

    /// Asks each leader of all its partitions at once: every answer is a turn, and a turn looks at every partition.
    pub(super) fn look_up_at_leaders(&mut self, now: Now, questions: &mut Vec<(Errand, Question)>) {
        let (wall, now, latest) = (now.wall, now.monotonic, self.latest());
        let start = |place| match place {
            Place::Reset(OffsetReset::Earliest) => Some(OffsetAt::Earliest),
            Place::Reset(OffsetReset::Latest | OffsetReset::ByDuration(_)) => Some(latest),
            Place::Within(ago, _) => Some(OffsetAt::Time(Timestamp((wall.0 - time::long_millis(ago)).max(0)))),
            _ => None,
        };
        for (broker, partitions) in self.by_leader(now, Errand::Start, start) {
            self.ask(now, questions, Errand::Start(broker), Question::LeaderOffsets { broker, partitions });
        }
        let doubted = |place| if let Place::Unsure(position) = place { position.epoch } else { None };
        for (broker, partitions) in self.by_leader(now, Errand::Validate, doubted) {
            self.ask(now, questions, Errand::Validate(broker), Question::OffsetForLeaderEpoch { broker, partitions });
        }
    }

    /// What is to be `asked` of the leaders that may be sent on the errand now. Those partitions await it from here on.
    fn by_leader<T>(
        &mut self,
        now: Instant,
        errand: fn(BrokerId) -> Errand,
        asked: impl Fn(Place) -> Option<T>,
    ) -> Vec<(BrokerId, Vec<Led<T>>)> {
        let mut all: Vec<(BrokerId, Vec<Led<T>>)> = Vec::new();
        for (of, partition) in self.partitions.iter_mut() {
            if let Some(asked) = asked(partition.place).filter(|_| !partition.is_revoked)
                && let Some((broker, leader_epoch)) = self.topics.leader(of)
                && self.errands.may_begin(errand(broker), now)
            {
                partition.awaits = Some(errand(broker));
                let led = Led { of: of.clone(), leader_epoch, asked };
                match all.iter_mut().find(|(other, _)| *other == broker) {
                    Some((_, partitions)) => partitions.push(led),
                    None => all.push((broker, vec![led])),
                }
            }
        }
        all
    }

    /// Of the next record that is to be given out.
    pub(super) fn latest(&self) -> OffsetAt {
        match self.options.config.isolation {
            IsolationLevel::ReadUncommitted => OffsetAt::Latest,
            IsolationLevel::ReadCommitted => OffsetAt::LastStable,
        }
    }

    pub(super) fn on_committed(&mut self, now: Instant, offsets: &[PartitionOffset]) {
        let awaits = Some(Errand::Committed);
        for found in offsets {
            let partition = self.partitions.get_mut(&NamedPartition::new(&found.topic, found.partition));
            if let Some(partition) = partition.filter(|partition| partition.awaits == awaits) {
                partition.place = Place::At(Position { offset: found.offset, epoch: found.leader_epoch });
            }
        }
        for partition in self.partitions.values_mut().filter(|partition| partition.awaits == awaits) {
            if partition.place == Place::Committed {
                partition.place = Place::Reset(self.options.config.offset_reset);
            }
            partition.awaits = None;
            // Who committed it may have read it of another leader.
            (partition.leader_epoch, partition.may_be_ahead_until) = (-1, now + self.options.api_timeout);
        }
    }

    /// Whether it was told all that it asked for.
    pub(super) fn on_starts(&mut self, errand: Errand, told: Each<Option<FoundOffset>>) -> bool {
        let mut is_well = true;
        for (of, found) in told {
            let Some(partition) = self.awaiting(errand, &of) else { continue };
            match (partition.place, found.map(|found| found.map(|found| found.offset))) {
                (Place::Reset(OffsetReset::ByDuration(ago)), Ok(Some(end))) => {
                    partition.move_to(Place::Within(ago, end))
                }
                (Place::Reset(_), Ok(Some(offset))) => partition.move_to(Place::At(Position::at(offset))),
                (Place::Within(_, end), Ok(first)) => {
                    partition.move_to(Place::At(Position::at(first.map_or(end, |first| first.min(end)))));
                }
                (_, found) => {
                    is_well = false;
                    if let Err(why) = found {
                        self.on_not_told(&of, why);
                    }
                }
            }
        }
        is_well
    }

    /// Has those asked about whose leader is another than the one that their last record came from.
    pub(super) fn doubt(&mut self) {
        for (of, partition) in self.partitions.iter_mut() {
            let Some((_, epoch)) = self.topics.leader(of).filter(|(_, epoch)| *epoch != partition.leader_epoch) else {
                continue;
            };
            // The new leader may have other records in their place, which would be passed over.
            (partition.leader_epoch, partition.buffer) = (epoch, None);
            match partition.place {
                Place::At(position) if position.epoch.is_some_and(|read| read < epoch) => {
                    partition.place = Place::Unsure(position);
                }
                Place::Committed => {}
                // What is being asked was asked of the leader before.
                _ => partition.awaits = None,
            }
        }
    }

    /// Of each partition the last epoch of the leader's log up to the one that was read. Whether all were told.
    pub(super) fn on_validated(&mut self, errand: Errand, told: Each<EpochEnd>) -> bool {
        let (reset, mut is_well) = (self.options.config.offset_reset, true);
        for (of, end) in told {
            let Some(partition) = self.awaiting(errand, &of) else { continue };
            let Place::Unsure(position) = partition.place else { continue };
            match end {
                Ok(Some((_, end))) if end >= position.offset => partition.move_to(Place::At(position)),
                Ok(Some((epoch, end))) if reset != OffsetReset::None => {
                    partition.move_to(Place::At(Position { offset: end, epoch: Some(epoch) }));
                }
                Ok(None) if reset != OffsetReset::None => partition.move_to(Place::Reset(reset)),
                Ok(end) => {
                    partition.move_to(Place::Reset(OffsetReset::None));
                    let (offset, diverges_at) = (position.offset, end.map(|(_, end)| end));
                    partition.problem = Some(ConsumerError::Truncated { of, offset, diverges_at }.into());
                }
                Err(why) => {
                    is_well = false;
                    self.on_not_told(&of, why);
                }
            }
        }
        is_well
    }

    fn awaiting(&mut self, errand: Errand, of: &NamedPartition) -> Option<&mut Partition> {
        self.partitions.get_mut(of).filter(|partition| partition.awaits == Some(errand))
    }

    fn on_not_told(&mut self, of: &NamedPartition, why: ClientError) {
        if why.is_retriable_for_readers() {
            self.topics.is_stale = true;
        } else if let Some(partition) = self.partitions.get_mut(of) {
            partition.problem = Some(why);
        }
    }

    /// A broker has not answered what it was asked as a leader: it may be none any more.
    pub(super) fn on_leader_failed(&mut self, why: ClientError) {
        if matches!(why, ClientError::BadAnswer(_) | ClientError::Unsupported(_)) {
            self.problem.get_or_insert(why);
        }
        self.topics.is_stale = true;
    }

    /// Why a partition has no position; or those that nobody has said of where to read them.
    pub(super) fn check_places(&mut self) -> Result<(), ClientError> {
        if let Some(why) = self.partitions.values_mut().find_map(|partition| partition.problem.take()) {
            return Err(why);
        }
        let nowhere = |partition: &Partition| partition.place == Place::Reset(OffsetReset::None);
        let nowhere = self.partitions.iter().filter(|(_, partition)| nowhere(partition)).map(|(of, _)| of.clone());
        let nowhere: Vec<NamedPartition> = nowhere.collect();
        nowhere.is_empty().ok_or_else(|| ConsumerError::NoOffset(nowhere).into())
    }
}
