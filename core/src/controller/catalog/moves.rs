//! Elections and reassignments where there is one broker: whatever is possible is so already.

use super::{Catalog, Refused, partitions::check_assignments};
use crate::{
    controller::{Elected, Reassignment, elect, reassign},
    error::ErrorCode,
    ids::PartitionIndex,
};

impl Catalog {
    /// ElectLeaders. Without topics: all of them, of which no partition needs an election.
    pub fn elect_leaders(&self, asked: Option<Vec<(String, Vec<PartitionIndex>)>>) -> Elected {
        let all = || self.topics().map(|topic| (topic.name.clone(), Vec::new())).collect();
        let of_topic = |(name, partitions): (String, Vec<PartitionIndex>)| {
            let refusal = |index| match self.topic_named(&name) {
                Some(topic) if (0..topic.partitions).contains(&index) => elect::not_needed(),
                found => elect::unknown(&name, found.map(|_| index)),
            };
            let results = partitions.into_iter().map(|index| (index, Err(refusal(index)))).collect();
            (name, results)
        };
        asked.unwrap_or_else(all).into_iter().map(of_topic).collect()
    }

    /// # Errors
    /// As `Controller::alter_partition_reassignments`.
    pub fn check_reassignment(&self, asked: &Reassignment) -> Result<(), Refused> {
        let topic = self.topic_named(&asked.topic);
        if !topic.is_some_and(|topic| (0..topic.partitions).contains(&asked.partition)) {
            return Err(reassign::unknown(asked, topic.is_some()));
        }
        let replicas = asked.replicas.clone().ok_or(Refused::wordless(ErrorCode::NoReassignmentInProgress))?;
        check_assignments(&[(0, replicas)], 0, self.broker)
    }
}
