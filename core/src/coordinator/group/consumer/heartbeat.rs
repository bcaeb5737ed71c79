//! A member says who it is, what it wants and what it has, and is told what it is to have.

use std::{cell::OnceCell, sync::Arc};

use super::{
    AWAY, Assigned, ConsumerGroup, ConsumerMember, Standing, draft::Draft, reconcile::reconcile, subscribed::Subscribed,
};
use crate::{
    coordinator::{
        GroupId, MemberId, Refusal, TopicView,
        group::assign::{ASSIGNORS, Subscriber, assign},
    },
    error::ErrorCode,
    pattern::Pattern,
    record::internal::{OffsetsRecord, offsets::ConsumerGroupMemberMetadataValue},
    sorted::{SortedMap, sort},
};

/// What a ConsumerGroupHeartbeat says. What is `None` is as it was.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Beating {
    pub member: MemberId,
    /// 0: it joins.
    pub epoch: i32,
    pub instance: Option<Arc<str>>,
    pub rack: Option<Arc<str>>,
    /// In milliseconds.
    pub rebalance_timeout: Option<i32>,
    pub topics: Option<Vec<Arc<str>>>,
    /// For topics that it does not name. Empty: there are none.
    pub regex: Option<Arc<str>>,
    pub assignor: Option<Arc<str>>,
    /// What it has.
    pub owned: Option<Assigned>,
    pub client_id: Arc<str>,
    pub client_host: Arc<str>,
}

/// What a member is told.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Beaten {
    pub member: MemberId,
    pub epoch: i32,
    /// `None`: it has what it is to have.
    pub assignment: Option<Assigned>,
}

/// Decides on a member's heartbeat.
///
/// # Errors
/// `UnknownMemberId`; `FencedMemberEpoch`: it must give up everything and join anew; `UnreleasedInstanceId`,
/// `FencedInstanceId` of a static member that another one is; `InvalidRegularExpression`.
pub(in crate::coordinator) fn heartbeat(
    (id, group): (&GroupId, &ConsumerGroup),
    beating: &Beating,
    topics: &dyn TopicView,
    has_news: bool,
) -> Result<(Vec<OffsetsRecord>, Beaten), Refusal> {
    let mut draft = Draft::new(id, group);
    find_member(id, &mut draft, beating)?;
    let before = draft.group.members.get(&beating.member).cloned().unwrap_or_default();
    let metadata = updated(&before.metadata, beating);
    if let Some(text) = &beating.regex
        && let Err(why) = Pattern::new(text)
    {
        let why = format!("SubscribedTopicRegex `{text}` is not a valid regular expression: {why}.");
        return Err(Refusal::new(ErrorCode::InvalidRegularExpression, why));
    }
    let next = advance(&mut draft, (&beating.member, metadata), beating.owned.as_ref(), (topics, has_news));
    let subscribes = beating.topics.is_some() || beating.regex.is_some();
    let is_full = beating.epoch == 0 || (beating.rebalance_timeout.is_some() && subscribes && beating.owned.is_some());
    let assignment = (is_full || next.assigned != before.assigned).then(|| next.assigned.clone());
    Ok((draft.records, Beaten { member: Arc::clone(&beating.member), epoch: next.epoch, assignment }))
}

/// Takes what a member says of itself, assigns anew if anything has changed, and moves the member a step to its target.
pub(super) fn advance(
    draft: &mut Draft<'_>,
    (member, metadata): (&MemberId, ConsumerGroupMemberMetadataValue),
    owned: Option<&Assigned>,
    (topics, has_news): (&dyn TopicView, bool),
) -> ConsumerMember {
    let before = draft.group.members.get(member).map(|member| &member.metadata);
    let (named, regex) = before.map_or((&[][..], &None), |it| (&it.subscribed_topic_names, &it.subscribed_topic_regex));
    let has_resubscribed = metadata.subscribed_topic_names != named || metadata.subscribed_topic_regex != *regex;
    let mut has_changed = has_resubscribed;
    if before != Some(&metadata) {
        let assignor = preferred_assignor(&draft.group);
        draft.set_metadata(member, metadata);
        has_changed |= preferred_assignor(&draft.group) != assignor;
    }
    // Most heartbeats need not look at the topics, and none does twice.
    let found = OnceCell::new();
    let subscribed = |group: &ConsumerGroup| found.get_or_init(|| Subscribed::of(group, topics));
    if has_changed || has_news {
        let hash = subscribed(&draft.group).hash();
        if has_changed || hash != draft.group.metadata_hash {
            draft.raise_epoch(hash);
        }
    }
    if draft.group.epoch > draft.group.assignment_epoch {
        set_targets(draft, subscribed(&draft.group));
    }
    let standing = draft.group.members.get(member).cloned().unwrap_or_default();
    let resubscribed =
        (has_resubscribed && standing.standing == Standing::Revoking).then(|| subscribed(&draft.group).by(&standing));
    let next = reconcile(&draft.group, (member, &standing), owned, resubscribed);
    if next != standing {
        draft.set_standing(member, &next);
    }
    next
}

fn find_member(id: &GroupId, draft: &mut Draft<'_>, beating: &Beating) -> Result<(), Refusal> {
    let is_joining = beating.epoch == 0;
    let member = &beating.member;
    let holder = beating.instance.as_ref().and_then(|instance| draft.group.instance(instance)).cloned();
    match (&beating.instance, holder) {
        (Some(instance), None) if !is_joining => {
            Err(Refusal::new(ErrorCode::UnknownMemberId, format!("Instance id {instance} is unknown.")))
        }
        (Some(instance), Some(holder)) if is_joining && (holder != *member || is_away(&draft.group, &holder)) => {
            check_released(&draft.group, member, (instance, &holder))?;
            take_place(draft, member, &holder);
            Ok(())
        }
        (Some(instance), Some(holder)) if holder != *member => {
            let why = format!("Static member {member} with instance id {instance} was fenced by member {holder}.");
            Err(Refusal::new(ErrorCode::FencedInstanceId, why))
        }
        _ => match draft.group.members.get(member) {
            Some(found) => check_epoch(found, beating.epoch, beating.owned.as_ref()),
            None if is_joining => Ok(()),
            None => {
                let why = format!("Member {member} is not a member of group {id}.");
                Err(Refusal::new(ErrorCode::UnknownMemberId, why))
            }
        },
    }
}

fn is_away(group: &ConsumerGroup, member: &MemberId) -> bool {
    group.members.get(member).is_some_and(|member| member.epoch == AWAY)
}

/// A member of the classic protocol never says that it is away.
fn check_released(group: &ConsumerGroup, member: &str, (instance, holder): (&str, &MemberId)) -> Result<(), Refusal> {
    if is_away(group, holder) || group.members.get(holder).is_none_or(|holder| holder.classic().is_some()) {
        return Ok(());
    }
    let why = format!(
        "Static member {member} with instance id {instance} cannot join the group because the instance id is owned by \
         {holder} member."
    );
    Err(Refusal::new(ErrorCode::UnreleasedInstanceId, why))
}

/// A static member is back: it takes the target of who it was, and what that was to keep.
pub(super) fn take_place(draft: &mut Draft<'_>, member: &MemberId, holder: &MemberId) {
    let Some(before) = draft.group.members.get(holder).cloned() else { return };
    let target = draft.group.targets.get(holder).cloned().unwrap_or_default();
    draft.remove_member(holder);
    draft.set_metadata(member, before.metadata);
    draft.set_target(member, &target);
    let ConsumerMember { assigned, mut given_in, .. } = before;
    given_in.retain(|partition, _| assigned.contains(partition));
    draft.set_standing(member, &ConsumerMember { assigned, given_in, ..ConsumerMember::default() });
}

/// Its answer may have been lost, so that it says the epoch before; then it has no more than it was given (G2).
fn check_epoch(member: &ConsumerMember, said: i32, owned: Option<&Assigned>) -> Result<(), Refusal> {
    let has_less = || owned.is_some_and(|owned| owned.iter().all(|partition| member.assigned.contains(partition)));
    let fenced = |size: &str| {
        let why = format!(
            "The consumer group member has a {size} member epoch ({said}) than the one known by the group coordinator \
             ({}). The member must abandon all its partitions and rejoin.",
            member.epoch
        );
        Err(Refusal::new(ErrorCode::FencedMemberEpoch, why))
    };
    match said {
        // It was fenced, has given up everything, and joins anew under the name that it had.
        0 => Ok(()),
        said if said > member.epoch => fenced("greater"),
        said if said < member.epoch && !(said == member.previous_epoch && has_less()) => fenced("smaller"),
        _ => Ok(()),
    }
}

fn updated(before: &ConsumerGroupMemberMetadataValue, beating: &Beating) -> ConsumerGroupMemberMetadataValue {
    let mut topics = beating.topics.clone().unwrap_or_else(|| before.subscribed_topic_names.clone());
    sort(&mut topics);
    topics.dedup();
    let regex = beating.regex.clone().or_else(|| before.subscribed_topic_regex.clone());
    ConsumerGroupMemberMetadataValue {
        instance_id: beating.instance.clone().or_else(|| before.instance_id.clone()),
        rack_id: beating.rack.clone().or_else(|| before.rack_id.clone()),
        client_id: Arc::clone(&beating.client_id),
        client_host: Arc::clone(&beating.client_host),
        subscribed_topic_names: topics,
        subscribed_topic_regex: regex.filter(|regex| !regex.is_empty()),
        rebalance_timeout: beating.rebalance_timeout.unwrap_or(before.rebalance_timeout),
        server_assignor: beating.assignor.clone().or_else(|| before.server_assignor.clone()),
        classic_member_metadata: None,
    }
}

/// Says anew who is to have what (G4).
fn set_targets(draft: &mut Draft<'_>, subscribed: &Subscribed) {
    let none = Assigned::new();
    let subscriber = |(id, member): (&MemberId, &ConsumerMember)| {
        let before = draft.group.targets.get(id).unwrap_or(&none).clone();
        let instance = member.metadata.instance_id.clone();
        (Arc::clone(id), Subscriber { instance, topics: subscribed.by(member), before })
    };
    let subscribers: SortedMap<MemberId, Subscriber> = draft.group.members.iter().map(subscriber).collect();
    let targets =
        assign(&preferred_assignor(&draft.group), &subscribers, &subscribed.topics.values().copied().collect());
    for (member, target) in &targets {
        if draft.group.targets.get(member) != Some(target) {
            draft.set_target(member, target);
        }
    }
    draft.set_assignment_epoch();
}

/// The one that most members ask for.
fn preferred_assignor(group: &ConsumerGroup) -> Arc<str> {
    let mut votes: SortedMap<&Arc<str>, usize> = SortedMap::new();
    for assignor in group.members.values().filter_map(|member| member.metadata.server_assignor.as_ref()) {
        *votes.entry(assignor).or_default() += 1;
    }
    votes
        .into_iter()
        .max_by_key(|(_, count)| *count)
        .map_or_else(|| ASSIGNORS[0].into(), |(assignor, _)| Arc::clone(assignor))
}
