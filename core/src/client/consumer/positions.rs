//! Where each partition is read: from where the group was, else from where the policy says, and not past what a new leader
//! has (KIP-320).

use super::{
    Consumer, ConsumerError,
    errand::{Errand, Lease},
    partition::{NamedPartition, Partition, Place, Position},
};
use crate::{
    client::{
        ClientError, Question,
        question::{OffsetAt, PartitionOffset},
        reply::FoundOffset,
    },
    config::consumer::{IsolationLevel, OffsetReset},
    ids::{LeaderEpoch, Offset},
    time::{self, Instant, Now, Timestamp},
};

impl Consumer {
    /// Of a partition that it has not read.
    pub(super) fn first_place(&self) -> Place {
        let config = &self.options.config;
        if config.group.is_empty() { Place::Reset(config.offset_reset) } else { Place::Committed }
    }

    /// What its coordinator, or partitions' leaders, are asked of them.
    pub(super) fn look_up(&mut self, now: Now, questions: &mut Vec<(Errand, Question)>) {
        let named = |place: &dyn Fn(&Partition) -> bool| {
            let found = self.partitions.iter().filter(|(_, partition)| !partition.is_revoked && place(partition));
            found.map(|(of, partition)| (of.clone(), partition.lease, partition.place)).collect::<Vec<_>>()
        };
        let unknown = named(&|partition| partition.place == Place::Committed);
        let elsewhere = named(&|partition| !matches!(partition.place, Place::Committed | Place::At(_)));
        if let Some(coordinator) = self.membership.coordinator
            && !unknown.is_empty()
            && self.errands.may_begin(Errand::Committed, now.monotonic)
        {
            self.looked_up = unknown.iter().map(|(_, lease, _)| *lease).collect();
            let partitions = Some(unknown.into_iter().map(|(of, ..)| (of.topic.to_string(), of.partition)).collect());
            let question = Question::OffsetFetch { coordinator, member: self.as_reader(), partitions, is_stable: true };
            self.ask(now.monotonic, questions, Errand::Committed, question);
        }
        for (of, lease, place) in elsewhere {
            let (topic, partition) = (of.topic.to_string(), of.partition);
            if let Some(at) = self.offset_at(now.wall, place) {
                let question = Question::ListOffsets { topic, partition, at };
                self.ask(now.monotonic, questions, Errand::Start(lease), question);
            } else if let Place::Unsure(Position { epoch: Some(epoch), .. }) = place {
                let leader_epoch = self.topics.leader(&of).map_or(-1, |(_, epoch)| epoch);
                let question = Question::OffsetForLeaderEpoch { topic, partition, epoch, leader_epoch };
                self.ask(now.monotonic, questions, Errand::Validate(lease), question);
            }
        }
    }

    /// `None`: its leader is not who knows.
    fn offset_at(&self, wall: Timestamp, place: Place) -> Option<OffsetAt> {
        match place {
            Place::Reset(OffsetReset::Earliest) => Some(OffsetAt::Earliest),
            Place::Reset(OffsetReset::Latest | OffsetReset::ByDuration(_)) => Some(self.latest()),
            Place::Within(ago, _) => Some(OffsetAt::Time(Timestamp((wall.0 - time::long_millis(ago)).max(0)))),
            _ => None,
        }
    }

    /// Of the next record that is to be given out.
    pub(super) fn latest(&self) -> OffsetAt {
        match self.options.config.isolation {
            IsolationLevel::ReadUncommitted => OffsetAt::Latest,
            IsolationLevel::ReadCommitted => OffsetAt::LastStable,
        }
    }

    pub(super) fn on_committed(&mut self, now: Instant, offsets: &[PartitionOffset]) {
        let reset = self.options.config.offset_reset;
        // What it has since then was not asked about.
        let looked_up = std::mem::take(&mut self.looked_up);
        let is_told =
            |partition: &Partition| partition.place == Place::Committed && looked_up.contains(&partition.lease);
        for (of, partition) in self.partitions.iter_mut().filter(|(_, partition)| is_told(partition)) {
            let found = offsets.iter().find(|offset| offset.is(&of.topic, of.partition));
            partition.place = match found {
                Some(found) => Place::At(Position { offset: found.offset, epoch: found.leader_epoch }),
                None => Place::Reset(reset),
            };
            // Who committed it may have read it of another leader.
            (partition.leader_epoch, partition.may_be_ahead_until) = (-1, now + self.options.api_timeout);
        }
    }

    /// Whether it was told what it asked for.
    pub(super) fn on_start(&mut self, lease: Lease, found: Option<FoundOffset>) -> bool {
        let Some((_, partition)) = self.leased(lease) else { return true };
        partition.move_to(match (partition.place, found.map(|found| found.offset)) {
            (Place::Reset(OffsetReset::ByDuration(ago)), Some(end)) => Place::Within(ago, end),
            (Place::Reset(_), Some(offset)) => Place::At(Position::at(offset)),
            (Place::Within(_, end), first) => Place::At(Position::at(first.map_or(end, |first| first.min(end)))),
            _ => return false,
        });
        true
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
                // What is being asked was asked of the leader before.
                Place::Unsure(_) => partition.lease = self.last_lease.next(),
                _ => {}
            }
        }
    }

    /// `end`: the last epoch of the leader's log up to the one that was read, and where it ends.
    pub(super) fn on_validated(&mut self, lease: Lease, end: Option<(LeaderEpoch, Offset)>) {
        let reset = self.options.config.offset_reset;
        let Some((of, partition)) = self.leased(lease) else { return };
        let Place::Unsure(position) = partition.place else { return };
        match end {
            Some((_, end)) if end >= position.offset => partition.move_to(Place::At(position)),
            Some((epoch, end)) if reset != OffsetReset::None => {
                partition.move_to(Place::At(Position { offset: end, epoch: Some(epoch) }));
            }
            None if reset != OffsetReset::None => partition.move_to(Place::Reset(reset)),
            end => {
                partition.place = Place::Reset(OffsetReset::None);
                let (offset, diverges_at) = (position.offset, end.map(|(_, end)| end));
                partition.problem = Some(ConsumerError::Truncated { of, offset, diverges_at }.into());
            }
        }
    }

    pub(super) fn leased(&mut self, lease: Lease) -> Option<(NamedPartition, &mut Partition)> {
        let found = self.partitions.iter_mut().find(|(_, partition)| partition.lease == lease);
        found.map(|(of, partition)| (of.clone(), partition))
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
