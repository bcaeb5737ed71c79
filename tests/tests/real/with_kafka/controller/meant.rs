//! Where our controller decides otherwise than Apache Kafka's on purpose. The reasons are in the files that are named.

use ottla_core::{
    controller::image::PartitionRegistration,
    error::ErrorCode,
    ids::{BrokerId, DirectoryId},
};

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
    /// These three: `controller/directories.rs`.
    WhoIsInSyncIsOnItsNewDisk,
    WithAllDisksLostItBeginsAnew,
    AnUncleanElectionMayTakeANewDisk,
    /// This and those below: `controller/partition_edit.rs`.
    WhoIsMovedAwayIsNotEligible,
    ALastLeaderThatIsMovedAwayIsPassedOver,
    NobodyIsNoLastLeader,
    TheFeatureHandsOverWhoMayLead,
}

impl Meant {
    pub const ALL: [Self; 11] = [
        Self::WhoStoppedMakesRoom,
        Self::NoChangeRaisesTheEpoch,
        Self::ASecondMoveHasItsOwnLists,
        Self::PartitionZeroLowersNoMinimum,
        Self::WhoIsInSyncIsOnItsNewDisk,
        Self::WithAllDisksLostItBeginsAnew,
        Self::AnUncleanElectionMayTakeANewDisk,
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
        if let ["elect", topic, index, kind] = Vec::from_iter(step.request.split(' '))[..] {
            let [before, ours] = [&step.before, &step.after]
                .map(|image| image.topic_named(topic)?.partitions().get(&index.parse().ok()?));
            let (before, ours) = before.zip(ours)?;
            // Kafka makes a record to forget who is eligible, and takes any record for an election.
            if theirs == "0" && !before.eligible.is_empty() && is_enough_by_zero(step, topic, before) {
                return Some(Self::PartitionZeroLowersNoMinimum);
            }
            let is_new = ours.leader.is_some_and(|leader| new_disk(step, before, leader) == ours.directory(leader));
            if kind == "1" && error == Some(ErrorCode::EligibleLeadersNotAvailable) && is_new {
                return Some(Self::AnUncleanElectionMayTakeANewDisk);
            }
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
        let is_elsewhere =
            |replica: &BrokerId| theirs.directory(*replica).is_some_and(|disk| ours.directory(*replica) != Some(disk));
        if ours.replicas.iter().any(is_elsewhere) {
            return Self::of_disks(step, topic, before, ours, theirs);
        }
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

    /// Who leads may differ too, where ours has a leader on a disk of which Kafka has not heard.
    fn of_disks(
        step: &Step,
        topic: &str,
        before: &PartitionRegistration,
        ours: &PartitionRegistration,
        theirs: &PartitionRegistration,
    ) -> Option<Self> {
        let is_moved = |replica: &BrokerId| new_disk(step, before, *replica) == ours.directory(*replica);
        let is_as_theirs = |replica: &BrokerId| ours.directory(*replica) == theirs.directory(*replica);
        if step.request == "elect-uncleanly" {
            let leader = ours.leader.filter(|leader| is_moved(leader) && step.after.is_active(*leader))?;
            let is_met = ours.replicas.iter().all(|replica| *replica == leader || is_as_theirs(replica));
            return (is_met && theirs.leader.is_none()).then_some(Self::AnUncleanElectionMayTakeANewDisk);
        }
        if !step.request.starts_with("alter") {
            let may_lead = ours.leader.is_none_or(|leader| step.after.is_active(leader));
            return (theirs.leader.is_none() && may_lead && ours.replicas.iter().all(is_moved))
                .then_some(Self::WithAllDisksLostItBeginsAnew);
        }
        let is_met = ours
            .replicas
            .iter()
            .all(|replica| is_as_theirs(replica) || is_moved(replica) && ours.in_sync.contains(replica));
        let placed = PartitionRegistration {
            directories: ours.directories.clone(),
            partition_epoch: before.partition_epoch + 1,
            ..theirs.clone()
        };
        let is_elected_there = ours.leader != theirs.leader && ours.leader.iter().any(is_moved);
        let is_rest_meant = || placed == *ours || Self::of_partition(step, topic, before, ours, &placed).is_some();
        (is_met && ours.replicas == theirs.replicas && (is_elected_there || is_rest_meant()))
            .then_some(Self::WhoIsInSyncIsOnItsNewDisk)
    }
}

/// It has more replicas than partition 0, and as many in sync as that has at all.
fn is_enough_by_zero(step: &Step, topic: &str, one: &PartitionRegistration) -> bool {
    let of_zero = step.before.topic_named(topic).map(|topic| topic.replication_factor());
    of_zero.is_some_and(|of_zero| of_zero < one.replicas.len() && of_zero <= one.in_sync.len())
}

/// The only disk of a replica's broker, if the replica is thought to be on another.
fn new_disk(step: &Step, one: &PartitionRegistration, replica: BrokerId) -> Option<DirectoryId> {
    let broker = step.before.broker(replica)?;
    let [only] = broker.directories[..] else { return None };
    (!broker.has_online(one.directory(replica)?)).then_some(only)
}
