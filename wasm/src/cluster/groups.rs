//! Groups, as an administrator learns of them: every broker lists those that it coordinates.

use std::{pin::pin, time::Duration};

use futures::{FutureExt, future::select};
use gloo_timers::future::sleep;
use ottla_core::{
    client::{
        Question, Reply,
        question::GroupMember,
        reply::{GroupType, ListedGroup},
    },
    config::topic::OFFSETS_TOPIC,
    error::ErrorCode,
    ids::BrokerId,
    sorted::sort_by,
    wire::{Api, limits},
};
use ottla_js::error::Refusal;

use super::{Cluster, Told, calls::unexpected};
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
/// Groups in one request. So many of the longest ids fit one that a broker takes: it would end the connection, and none be told of.
const GROUPS_AT_ONCE: usize = 50;
const _: () = assert!(GROUPS_AT_ONCE * (limits::STRING_BYTES_MAX + 16) < limits::body_bytes_max(Api::OffsetFetch));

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
            return Err(unexpected());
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
            for kind in [GroupType::Classic, GroupType::Consumer] {
                let meant = listed.iter().filter(|group| group.kind == kind && is_meant(group));
                let ids: Vec<String> = meant.map(|group| group.id.clone()).collect();
                let mut left: Vec<&[String]> = ids.chunks(GROUPS_AT_ONCE).collect();
                while let Some(ids) = left.pop() {
                    match self.look_at(broker.id, kind, ids).await {
                        Ok(views) => groups.extend(views),
                        Err(why) if why.retriable => return Err(why),
                        // One is gone, or there is more to tell than an answer may be long: no group's bytes may hide others.
                        Err(_) if ids.len() > 1 => left.extend(ids.chunks(ids.len() / 2)),
                        Err(_) => {}
                    }
                }
            }
        }
        // So that none changes its place when its coordinator moves.
        sort_by(&mut groups, |one, other| one.id.cmp(&other.id));
        Ok(groups)
    }

    async fn look_at(&self, coordinator: BrokerId, kind: GroupType, ids: &[String]) -> Result<Vec<GroupView>, Refusal> {
        let question = Question::DescribeGroups { coordinator, groups: ids.to_vec(), kind };
        let Reply::DescribeGroups(groups) = self.ask(question, None).await? else { return Err(unexpected()) };
        let question = Question::GroupOffsets { coordinator, groups: ids.to_vec() };
        let Reply::GroupOffsets(offsets) = self.ask(question, None).await? else { return Err(unexpected()) };
        let all = ids.iter().cloned().zip(groups).zip(offsets);
        Ok(all.map(|((id, group), offsets)| GroupView { id, coordinator, group, offsets }).collect())
    }
}
