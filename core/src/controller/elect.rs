//! Who leads: when brokers come and go, when somebody asks, and every now and then.

use super::{
    Controller, Decision,
    catalog::Refused,
    directories::moved,
    draft::Draft,
    image::PartitionRegistration,
    partition_edit::{Election, PartitionEdit},
};
use crate::{config::topic::TOPIC_NAME_BYTES_MAX, error::ErrorCode, ids::*, wire::limits::cut};

/// What an ElectLeaders asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ElectionKind {
    Preferred = 0,
    Unclean = 1,
}

impl ElectionKind {
    pub fn from_number(number: i8) -> Option<Self> {
        [Self::Preferred, Self::Unclean].into_iter().find(|kind| *kind as i8 == number)
    }
}

/// How many partitions of a topic were asked for, each with what it came to.
pub type Elected = Vec<(String, Vec<(PartitionIndex, Result<(), Refused>)>)>;

/// Elections of one look around (`QuorumController.MAX_ELECTIONS_PER_IMBALANCE`).
pub(super) const ELECTIONS_MAX: usize = 1_000;

impl<A> Controller<A> {
    /// ElectLeaders. Without topics: all partitions, and those that need no election are left out.
    ///
    /// # Errors
    /// `UnknownTopicOrPartition`, `ElectionNotNeeded`, `PreferredLeaderNotAvailable`, `EligibleLeadersNotAvailable`: each
    /// of one partition.
    pub fn elect_leaders(
        &self,
        kind: ElectionKind,
        asked: Option<&[(String, Vec<PartitionIndex>)]>,
    ) -> Decision<Elected> {
        let mut draft = self.draft();
        let all = || {
            let topics = self.end().topics().iter();
            topics.map(|topic| (topic.name().to_string(), topic.partitions().keys().copied().collect())).collect()
        };
        let topics: Vec<(String, Vec<PartitionIndex>)> = asked.map_or_else(all, <[_]>::to_vec);
        let needless = |result: &Result<(), Refused>| {
            asked.is_none() && result.as_ref().is_err_and(|refused| refused.error == ErrorCode::ElectionNotNeeded)
        };
        let mut elected = Vec::with_capacity(topics.len());
        for (name, partitions) in topics {
            let results = partitions.into_iter().map(|index| (index, draft.elect_leader(&name, index, kind)));
            let told = results.filter(|(_, result)| !needless(result)).collect();
            elected.push((name, told));
        }
        draft.decision(elected)
    }

    /// Gives partitions back to their preferred leaders where these are in sync.
    pub(super) fn balance(&self) -> Decision<()> {
        let mut draft = self.draft();
        let is_imbalanced = |(_, partition): &(_, &PartitionRegistration)| !partition.has_preferred_leader();
        for id in draft.partitions_where(is_imbalanced) {
            if draft.len() >= ELECTIONS_MAX {
                break;
            }
            if let Some(mut edit) = draft.edit(id) {
                edit.election = Election::Preferred;
                draft.carry_out(edit);
            }
        }
        draft.decision(())
    }

    /// Makes anyone who is there lead what nobody leads, where the topic allows that.
    pub(super) fn elect_uncleanly(&self) -> Decision<()> {
        let mut draft = self.draft();
        for id in draft.partitions_where(|(_, partition)| partition.leader.is_none()) {
            if draft.len() >= ELECTIONS_MAX {
                break;
            }
            if let Some(edit) = draft.edit(id).filter(|edit| edit.election == Election::Unclean) {
                draft.elect_anybody(edit);
            }
        }
        draft.decision(())
    }
}

impl Draft<'_> {
    pub fn partitions_where(
        &self,
        is_meant: impl Fn(&(TopicPartition, &PartitionRegistration)) -> bool,
    ) -> Vec<TopicPartition> {
        self.image.topics().partitions().filter(is_meant).map(|(id, _)| id).collect()
    }

    /// Takes a broker out of in-sync sets and from the lead. `is_lost`: and out of those that are eligible.
    pub fn take_from_partitions(&mut self, id: BrokerId, is_lost: impl Fn(&Self, TopicPartition) -> bool) {
        let is_held = |(partition, held): &(TopicPartition, &PartitionRegistration)| {
            held.in_sync.contains(&id)
                || held.leader == Some(id)
                || (held.eligible.contains(&id) && is_lost(self, *partition))
        };
        for partition in self.partitions_where(is_held) {
            let is_lost = is_lost(self, partition);
            let Some(mut edit) = self.edit(partition) else { continue };
            edit.in_sync.retain(|replica| *replica != id);
            edit.without = Some(id);
            edit.lost = is_lost.then_some(id);
            self.carry_out(edit);
        }
    }

    pub fn elect_leaderless(&mut self) {
        for id in self.partitions_where(|(_, partition)| partition.leader.is_none()) {
            self.move_if_all_lost(id);
            if let Some(edit) = self.edit(id) {
                self.carry_out(edit);
            }
        }
    }

    fn elect_leader(&mut self, topic: &str, index: PartitionIndex, kind: ElectionKind) -> Result<(), Refused> {
        let found = self.image.topic_named(topic).ok_or_else(|| unknown(topic, None))?;
        let partition = found.partitions().get(&index).ok_or_else(|| unknown(topic, Some(index)))?;
        let is_needless = match kind {
            ElectionKind::Preferred => partition.has_preferred_leader(),
            ElectionKind::Unclean => partition.leader.is_some(),
        };
        if is_needless {
            return Err(not_needed());
        }
        let id = TopicPartition { topic: found.id(), partition: index };
        self.check_batch(1)?;
        let none = match kind {
            ElectionKind::Preferred => {
                Refused::new(ErrorCode::PreferredLeaderNotAvailable, "The preferred leader was not available.")
            }
            ElectionKind::Unclean => {
                let why = "Eligible topic partition leaders are not available.";
                Refused::new(ErrorCode::EligibleLeadersNotAvailable, why)
            }
        };
        let Some(mut edit) = self.edit(id) else { return Err(none) };
        let is_elected = match kind {
            ElectionKind::Unclean => self.elect_anybody(edit),
            ElectionKind::Preferred => {
                edit.election = Election::Preferred;
                self.carry_out(edit)
            }
        };
        is_elected.ok_or(none)
    }

    /// An unclean election that gives up waiting for the disks that have records, if none of them is there. False: nobody is.
    fn elect_anybody(&mut self, mut edit: PartitionEdit) -> bool {
        edit.election = Election::Unclean;
        if self.carry_out(edit.clone()) {
            return true;
        }
        let mut on_new_disks = moved(&self.image, edit.current(), &edit.replicas).into_iter();
        let Some((replica, directory)) = on_new_disks.find(|(id, _)| self.image.is_active(*id)) else { return false };
        edit.place(replica, directory);
        self.carry_out(edit)
    }
}

/// `partition`: the topic is there, and this is not.
pub(super) fn unknown(topic: &str, partition: Option<PartitionIndex>) -> Refused {
    let why = match partition {
        Some(index) => format!("No such partition as {topic}-{index}"),
        // P3: it is quoted for each partition.
        None => format!("No such topic as {}", cut(topic, TOPIC_NAME_BYTES_MAX)),
    };
    Refused::new(ErrorCode::UnknownTopicOrPartition, why)
}

pub(super) fn not_needed() -> Refused {
    Refused::new(ErrorCode::ElectionNotNeeded, "Leader election not needed for topic partition.")
}
