//! Groups, as an administrator learns of them: every broker lists those that it coordinates.

use std::{pin::pin, time::Duration};

use futures::{FutureExt, future::select};
use gloo_timers::future::sleep;
use ottla_core::{
    client::{Question, Reply, question::GroupMember, reply::ListedGroup},
    config::topic::OFFSETS_TOPIC,
    error::ErrorCode,
    ids::BrokerId,
};
use ottla_js::error::Refusal;

use super::{Cluster, Told};
use crate::{
    broker, clock,
    convert::{self, GroupView},
    together,
};

/// A coordinator that has died has a successor, which has loaded its groups, within that time.
const PATIENCE: Duration = Duration::from_secs(5);
const REST: Duration = Duration::from_millis(250);
/// So much longer a start may take for the members of the last life. Who is left then goes when its session is over.
const DISMISSAL: Duration = Duration::from_secs(3);

impl Cluster {
    /// Refuses while a coordinator is missing: its groups would be taken for gone. Those that move just
    /// then may be listed by nobody.
    pub async fn groups(&self) -> Told {
        Ok(convert::groups(&self.groups_where(|_| true).await?))
    }

    /// Sends all members away, as an operator may. Only before anybody can connect: those that a start finds have ended with
    /// their tab, and would keep their partitions from new ones for a whole session.
    pub(super) async fn dismiss_members(&self) {
        let dismissal = async {
            let seats = self.0.seats().ok().filter(|_| !self.is_read_only())?;
            let told = together::all(seats.iter().map(|seat| seat.ask(broker::Question::HasOffsetsTopic))).await;
            told.iter().flatten().find(|has| has.is_truthy())?;
            for view in self.groups_where(|group| group.state != "Empty").await.ok()? {
                for found in view.group.members {
                    let member = GroupMember { group: view.id.clone(), id: found.id, epoch: -1, instance: None };
                    let _ = self.ask(Question::LeaveGroup { coordinator: view.coordinator, member }, None).await;
                }
            }
            Some(())
        };
        select(pin!(dismissal), pin!(clock::patience(DISMISSAL))).await;
    }

    async fn groups_where(&self, is_meant: fn(&ListedGroup) -> bool) -> Result<Vec<GroupView>, Refusal> {
        let mut over = sleep(PATIENCE);
        loop {
            match self.groups_now(is_meant).await {
                Err(why) if why.retriable && (&mut over).now_or_never().is_none() => sleep(REST).await,
                told => return told,
            }
        }
    }

    async fn groups_now(&self, is_meant: fn(&ListedGroup) -> bool) -> Result<Vec<GroupView>, Refusal> {
        let Reply::Metadata(metadata) = self.ask(Question::Metadata { topics: None, create: false }, None).await?
        else {
            return Err(Refusal::closed());
        };
        let offsets = metadata.topics.iter().find(|topic| topic.name == OFFSETS_TOPIC);
        let leads = |leader| offsets.is_some_and(|topic| topic.partitions.iter().any(|of| of.leader == leader));
        if leads(None) {
            return Err(Refusal::kafka(ErrorCode::CoordinatorNotAvailable, None));
        }
        // One that has not heard yet that it coordinates a group would list none.
        self.known_to_all().await;
        let mut groups = Vec::new();
        for broker in &metadata.brokers {
            let listed = match self.ask(Question::ListGroups { broker: broker.id }, None).await {
                Ok(Reply::ListGroups(listed)) => listed,
                Err(why) if leads(Some(broker.id)) => return Err(why),
                _ => continue,
            };
            for group in listed.into_iter().filter(is_meant) {
                match self.look_at(broker.id, group).await {
                    Ok(view) => groups.push(view),
                    Err(why) if why.retriable => return Err(why),
                    // It is gone, or cannot be described: no member's bytes may hide all other groups.
                    Err(_) => {}
                }
            }
        }
        Ok(groups)
    }

    async fn look_at(
        &self,
        coordinator: BrokerId,
        ListedGroup { id, kind, .. }: ListedGroup,
    ) -> Result<GroupView, Refusal> {
        let question = Question::DescribeGroup { coordinator, group: id.clone(), kind };
        let Reply::DescribeGroup(group) = self.ask(question, None).await? else { return Err(Refusal::closed()) };
        let member = GroupMember { group: id.clone(), epoch: -1, ..GroupMember::default() };
        let question = Question::OffsetFetch { coordinator, member, partitions: None, is_stable: false };
        let Reply::OffsetFetch(offsets) = self.ask(question, None).await? else { return Err(Refusal::closed()) };
        Ok(GroupView { id, coordinator, group, offsets })
    }
}
