//! The next step of a member from what it has to what it is to have (`CurrentAssignmentBuilder`).

use super::{Assigned, ConsumerGroup, ConsumerMember, Standing};
use crate::{
    coordinator::MemberId,
    ids::{TopicId, TopicPartition},
    sorted::SortedSet,
};

/// `owned`: what the member says to have, if it does. `resubscribed`: the topics that it reads, if it has named others while revoking.
pub(super) fn reconcile(
    group: &ConsumerGroup,
    (id, member): (&MemberId, &ConsumerMember),
    owned: Option<&Assigned>,
    resubscribed: Option<SortedSet<TopicId>>,
) -> ConsumerMember {
    match member.standing {
        Standing::Stable if member.epoch == group.assignment_epoch => member.clone(),
        Standing::Revoking if may_own(owned, &member.revoking) => {
            let mut next = member.clone();
            // Only of topics that it has left is it told before it has given up what it was told of.
            let is_left = |has: &&TopicPartition| resubscribed.as_ref().is_some_and(|read| !read.contains(&has.topic));
            for left in member.assigned.iter().filter(is_left) {
                next.assigned.remove(left);
                next.revoking.insert(*left);
                next.previous_epoch = member.epoch;
            }
            next
        }
        _ => step(group, (id, member), owned),
    }
}

/// Who does not say what it has may have any of it.
fn may_own(owned: Option<&Assigned>, partitions: &Assigned) -> bool {
    owned.is_none_or(|owned| owned.iter().any(|partition| partitions.contains(partition)))
}

fn step(group: &ConsumerGroup, (id, member): (&MemberId, &ConsumerMember), owned: Option<&Assigned>) -> ConsumerMember {
    let none = Assigned::new();
    let target = group.targets.get(id).unwrap_or(&none);
    let (kept, revoked): (Vec<_>, Vec<_>) = member.assigned.iter().copied().partition(|has| target.contains(has));
    let (mut kept, revoked): (Assigned, Assigned) = (kept.into_iter().collect(), revoked.into_iter().collect());
    let next = |epoch: i32, standing: Standing, assigned: Assigned, revoking: Assigned| {
        let previous_epoch = member.epoch;
        // What it has given up and gets again it has since now.
        let kept_since =
            |partition: &TopicPartition| member.given_in.get(partition).filter(|_| member.assigned.contains(partition));
        let given = |partition: &TopicPartition| (*partition, *kept_since(partition).unwrap_or(&epoch));
        let given_in = assigned.iter().chain(&revoking).map(given).collect();
        ConsumerMember { epoch, previous_epoch, standing, assigned, revoking, given_in, ..member.clone() }
    };
    if !revoked.is_empty() && may_own(owned, &revoked) {
        return next(member.epoch, Standing::Revoking, kept, revoked);
    }
    // G1: what anybody else has, or has not said to have given up, is not given.
    let held = held_by_others(group, id);
    let mut is_waiting = false;
    for partition in target {
        match held.contains(partition) {
            true => is_waiting = true,
            false => _ = kept.insert(*partition),
        }
    }
    let standing = if is_waiting { Standing::Releasing } else { Standing::Stable };
    next(group.assignment_epoch, standing, kept, none)
}

pub(super) fn held_by_others(group: &ConsumerGroup, id: &str) -> Assigned {
    let others = group.members.iter().filter(|(other, _)| ***other != *id);
    let held = others.flat_map(|(_, member)| member.assigned.iter().chain(&member.revoking));
    held.copied().collect::<Vec<TopicPartition>>().into_iter().collect()
}
