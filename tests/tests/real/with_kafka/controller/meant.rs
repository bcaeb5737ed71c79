//! Where our controller decides otherwise than Apache Kafka's on purpose. The reasons are in the files that are named.

use ottla_core::{controller::image::PartitionRegistration, error::ErrorCode};

use super::history::Step;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Meant {
    /// `broker/peer/broker_registration.rs`.
    WhoStoppedMakesRoom,
    /// `broker/peer/alter_partition.rs`.
    NoChangeRaisesTheEpoch,
    /// `broker/api/alter_partition_reassignments.rs`.
    ASecondMoveHasItsOwnLists,
    /// `controller/rules.rs`.
    PartitionZeroLowersNoMinimum,
    /// This and those below: `controller/partition_edit.rs`.
    WhoIsMovedAwayIsNotEligible,
    ALastLeaderThatIsMovedAwayIsPassedOver,
    NobodyIsNoLastLeader,
    TheFeatureHandsOverWhoMayLead,
}

impl Meant {
    pub const ALL: [Self; 8] = [
        Self::WhoStoppedMakesRoom,
        Self::NoChangeRaisesTheEpoch,
        Self::ASecondMoveHasItsOwnLists,
        Self::PartitionZeroLowersNoMinimum,
        Self::WhoIsMovedAwayIsNotEligible,
        Self::ALastLeaderThatIsMovedAwayIsPassedOver,
        Self::NobodyIsNoLastLeader,
        Self::TheFeatureHandsOverWhoMayLead,
    ];

    pub fn of_reply(step: &Step, theirs: &str) -> Option<Self> {
        let error = theirs.parse().ok().and_then(ErrorCode::from_code);
        let has_stopped = step.stopped.iter().any(|broker| step.request.starts_with(&format!("register {broker} ")));
        if error == Some(ErrorCode::DuplicateBrokerRegistration) && has_stopped {
            return Some(Self::WhoStoppedMakesRoom);
        }
        // Kafka makes a record to forget who is eligible, and takes any record for an election.
        if let (["elect", topic, index, _], "0") = (&Vec::from_iter(step.request.split(' '))[..], theirs) {
            let one = step.before.topic_named(topic)?.partitions().get(&index.parse().ok()?)?;
            let is_met = !one.eligible.is_empty() && is_enough_by_zero(step, topic, one);
            return is_met.then_some(Self::PartitionZeroLowersNoMinimum);
        }
        let has_thrown = error == Some(ErrorCode::UnknownServerError) || theirs.contains("is not assigned to this");
        let is_moved_away =
            |one: &PartitionRegistration| one.last_known_eligible.iter().any(|last| !one.replicas.contains(last));
        let is_met = has_thrown && step.before.topics().partitions().any(|(_, one)| is_moved_away(one));
        is_met.then_some(Self::ALastLeaderThatIsMovedAwayIsPassedOver)
    }

    pub fn of_partition(
        step: &Step,
        topic: &str,
        before: &PartitionRegistration,
        ours: &PartitionRegistration,
        theirs: &PartitionRegistration,
    ) -> Option<Self> {
        let is_ours_with = |edit: fn(&mut PartitionRegistration)| {
            let mut edited = theirs.clone();
            edit(&mut edited);
            edited == *ours
        };
        let has_other_lists =
            (&ours.replicas, &ours.adding, &ours.removing) != (&theirs.replicas, &theirs.adding, &theirs.removing);
        let staying: Vec<_> =
            ours.replicas.iter().filter(|id| !ours.removing.contains(id)).map(ToString::to_string).collect();
        let partition_epoch = before.partition_epoch + i32::from(theirs != before);
        let none_eligible = PartitionRegistration { eligible: Vec::new(), partition_epoch, ..ours.clone() };
        Some(match step.request.split(' ').collect::<Vec<_>>()[..] {
            ["alter", ..] if theirs == before && is_ours_with(|one| one.partition_epoch += 1) => {
                Self::NoChangeRaisesTheEpoch
            }
            ["reassign", _, _, _, ref asked @ ..] if before.is_reassigning() && has_other_lists && staying == asked => {
                Self::ASecondMoveHasItsOwnLists
            }
            ["feature", ..] if theirs == before && ours.leader == before.leader => Self::TheFeatureHandsOverWhoMayLead,
            _ if is_ours_with(|one| one.eligible.retain(|id| one.replicas.contains(id))) => {
                Self::WhoIsMovedAwayIsNotEligible
            }
            _ if is_ours_with(|one| one.last_known_eligible.retain(|id| id.0 >= 0)) => Self::NobodyIsNoLastLeader,
            _ if is_enough_by_zero(step, topic, theirs) && *theirs == none_eligible => {
                Self::PartitionZeroLowersNoMinimum
            }
            _ => return None,
        })
    }
}

/// It has more replicas than partition 0, and as many in sync as that has at all.
fn is_enough_by_zero(step: &Step, topic: &str, one: &PartitionRegistration) -> bool {
    let of_zero = step.before.topic_named(topic).map(|topic| topic.replication_factor());
    of_zero.is_some_and(|of_zero| of_zero < one.replicas.len() && of_zero <= one.in_sync.len())
}
