//! Groups, as an administrator learns of them: every broker lists those that it coordinates.

use ottla_core::{
    client::{
        Question, Reply,
        question::GroupMember,
        reply::{ClusterMetadata, ListedGroup},
    },
    ids::{BrokerId, PartitionIndex},
};
use ottla_js::error::Refusal;

use super::{Cluster, Told};
use crate::convert::{self, GroupView};

impl Cluster {
    /// A broker that does not answer coordinates none.
    pub async fn groups(&self) -> Told {
        let Reply::Metadata(metadata) = self.ask(Question::Metadata { topics: None, create: false }, None).await?
        else {
            return Err(Refusal::closed());
        };
        let partitions = partitions_of(&metadata);
        let mut groups = Vec::new();
        for broker in &metadata.brokers {
            let listed = self.ask(Question::ListGroups { broker: broker.id }, None).await;
            let Ok(Reply::ListGroups(listed)) = listed else { continue };
            for group in listed {
                groups.extend(self.look_at(broker.id, group, &partitions).await);
            }
        }
        Ok(convert::groups(&groups))
    }

    /// `None`: it is gone, or moves to another coordinator.
    async fn look_at(
        &self,
        coordinator: BrokerId,
        ListedGroup { id, kind, .. }: ListedGroup,
        partitions: &[(String, PartitionIndex)],
    ) -> Option<GroupView> {
        let question = Question::DescribeGroup { coordinator, group: id.clone(), kind };
        let Ok(Reply::DescribeGroup(group)) = self.ask(question, None).await else { return None };
        let member = GroupMember { group: id.clone(), epoch: -1, ..GroupMember::default() };
        let question = Question::OffsetFetch { coordinator, member, partitions: partitions.to_vec(), is_stable: false };
        let Ok(Reply::OffsetFetch(offsets)) = self.ask(question, None).await else { return None };
        Some(GroupView { id, coordinator, group, offsets })
    }
}

fn partitions_of(metadata: &ClusterMetadata) -> Vec<(String, PartitionIndex)> {
    let topics = metadata.topics.iter().filter(|topic| !topic.is_internal);
    topics.flat_map(|topic| topic.partitions.iter().map(|found| (topic.name.clone(), found.partition))).collect()
}
