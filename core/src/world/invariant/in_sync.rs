//! Who is in sync, as the leader, the controller and the replicas themselves have it: R2, R5, R6, R9; and L2, L4, L6, L9 once
//! all is healed.

use super::{Checked, ghost::log_in, losses::Losses};
use crate::{
    controller::{Image, image::PartitionRegistration},
    ids::*,
    log::DirState,
    replica::Partition,
    world::server::Server,
};

/// What the one who decides has committed. `None` while nobody does: who still takes himself for the controller, and does not know
/// of what others do, is none.
pub(super) fn controller(servers: &[Server]) -> Option<&Image> {
    let clusters = servers.iter().filter_map(|server| server.node.as_ref()?.cluster());
    let newest = clusters.max_by_key(|cluster| (cluster.image_end(), cluster.is_controller()))?;
    newest.is_controller().then(|| newest.image())
}

/// Of a partition whose watermark or in-sync set moved, at its leader.
pub(super) fn check(servers: &[Server], controller: Option<&Image>, leader: &Partition, losses: &Losses) -> Checked {
    let (id, high_watermark) = (leader.id(), leader.high_watermark());
    let Some(placement) = leader.placement() else { return Ok(()) };
    let decided = controller.and_then(|image| image.partition(id));
    let decided = decided.filter(|decided| decided.leader_epoch == leader.leader_epoch());
    let is_decided = |replica: &BrokerId| {
        decided.is_some_and(|decided| decided.in_sync.contains(replica) || decided.eligible.contains(replica))
    };
    for replica in &placement.replicas {
        let (is_maximal, is_decided) = (leader.is_maximal(*replica), is_decided(replica));
        if decided.is_some_and(|decided| decided.in_sync.contains(replica)) && !is_maximal {
            return Err(("R6", format!("{id:?}: {replica} is in sync, and its leader does not wait for it")));
        }
        let index = replica.0 as u32 - 1;
        let node = servers.get(index as usize).and_then(|server| server.node.as_ref());
        let topics = node.and_then(|node| node.topics());
        let found = topics.and_then(|topics| topics.partitions.get(id)).filter(|_| !losses.is_suspect(id, index));
        // Taken off and put on again, it has a new log; or it follows one who was elected with less. A leader that has heard of none of
        // that rightly counts what the old one had.
        let known = node.and_then(|node| node.cluster()?.image().partition(id));
        let later = known.filter(|its| its.leader_epoch > placement.leader_epoch);
        let is_new = later.is_some_and(|its| !its.in_sync.contains(replica) || losses.has_lost(|lost| lost == id));
        let Some(end) = found.filter(|_| !is_new).map(|found| found.log().committed_end()) else { continue };
        if (is_maximal || is_decided) && end < high_watermark {
            let code = if placement.in_sync.contains(replica) || is_decided { "R2" } else { "R5" };
            let what = format!("{id:?}: {replica} counts as in sync with a log up to {end}, and readers see up to");
            return Err((code, format!("{what} {high_watermark}")));
        }
    }
    Ok(())
}

/// A replica is in sync again.
#[derive(Clone, Copy, Debug)]
pub(super) struct Joined {
    pub id: TopicPartition,
    /// By its server.
    pub leader: u32,
    /// In which it joined: where that completes a reassignment, the next one begins at once.
    pub epoch: Option<LeaderEpoch>,
    pub replica: BrokerId,
}

/// R9: a replica that has joined is of a broker that may, and has what the leader's epoch began with.
pub(super) fn check_joined(servers: &[Server], Joined { id, leader, epoch, replica }: Joined) -> Checked {
    let topics = servers[leader as usize].node.as_ref().and_then(|node| node.topics());
    let leader = topics.and_then(|topics| topics.partitions.get(id));
    let Some((leader, start)) = leader.zip(leader.and_then(Partition::epoch_start)) else { return Ok(()) };
    // One that has started and is not let in yet joins for its earlier life, and may have lost something since.
    let server = servers.get(replica.0 as usize - 1).filter(|server| server.is_serving());
    let end = server.and_then(|server| log_in(server, id)).map(|log| log.log_end_offset());
    if let Some(end) = end.filter(|end| *end < start && epoch == Some(leader.leader_epoch())) {
        return Err((
            "R9",
            format!("{id:?}: {replica} has joined with a log up to {end}, and the epoch began at {start}"),
        ));
    }
    let Some(image) = controller(servers) else { return Ok(()) };
    // A leader may hear of it late. Without eligible replicas the last one stays in the set when it is fenced, and leads no more.
    let decided = image.partition(id).filter(|decided| decided.leader.is_some() || decided.in_sync != [replica]);
    let is_in_sync = decided.is_some_and(|decided| decided.in_sync.contains(&replica));
    match is_in_sync && !image.is_active(replica) {
        true => Err(("R9", format!("{id:?}: {replica} has joined, and its broker is fenced or stops"))),
        false => Ok(()),
    }
}

/// Whether a replica is in sync as it runs now, with everything up to `end`: its leader may hear late of an earlier life's joining.
pub(super) fn is_back(servers: &[Server], id: TopicPartition, replica: BrokerId, end: Offset) -> bool {
    let decided = controller(servers).and_then(|image| image.partition(id));
    let server = servers.get(replica.0 as usize - 1).filter(|server| server.is_serving());
    let topics = server.and_then(|server| server.node.as_ref()?.topics());
    let found =
        topics.filter(|topics| topics.dir.state() == DirState::Online).and_then(|topics| topics.partitions.get(id));
    decided.is_some_and(|decided| decided.in_sync.contains(&replica))
        && found.is_some_and(|found| found.log().committed_end() >= end)
}

/// Whether a record with `acks=all` is to be taken: somebody leads, and enough are in sync.
pub(super) fn takes_records(leader: &Partition) -> bool {
    let min = leader.config().min_in_sync_replicas as usize;
    leader.is_led() && leader.placement().map_or(1, |placement| placement.in_sync.len()) >= min
}

/// Whether none who is in sync or eligible could lead, and there is a disk left that had records: somebody must say that it will do.
pub(super) fn is_stranded(image: &Image, decided: &PartitionRegistration) -> bool {
    let is_there = |replica: &BrokerId| image.is_active(*replica) && !has_another_disk(image, decided, *replica);
    !decided.in_sync.iter().chain(&decided.eligible).any(is_there)
        && !decided.replicas.iter().all(|replica| has_another_disk(image, decided, *replica))
}

pub(super) fn has_another_disk(image: &Image, decided: &PartitionRegistration, replica: BrokerId) -> bool {
    image.broker(replica).is_some_and(|broker| !broker.has_online(decided.directory(replica).unwrap_or_default()))
}

/// L2: every partition has a leader. L4: every replica is in sync, has all there is and knows it. L6: no reassignment is half done. L9:
/// what a leader proposed is resolved. Nobody can copy what is damaged at its leader.
pub(super) fn check_settled(servers: &[Server], is_damaged: impl Fn(&Server, TopicPartition) -> bool) -> Checked {
    let Some(image) = controller(servers) else { return Ok(()) };
    let is_whole = |id: &TopicPartition| !servers.iter().any(|server| is_damaged(server, *id));
    for (id, decided) in image.topics().partitions().filter(|(id, _)| is_whole(id)) {
        let Some(leader) = decided.leader else { return Err(("L2", format!("{id:?}: nobody leads: {decided:?}"))) };
        if decided.in_sync.len() < decided.replicas.len() {
            return Err(("L4", format!("{id:?}: not all are in sync: {decided:?}")));
        }
        if !decided.adding.is_empty() || !decided.removing.is_empty() {
            return Err(("L6", format!("{id:?} is still being reassigned: {decided:?}")));
        }
        let at = |broker: BrokerId| {
            let topics = servers.get(broker.0 as usize - 1)?.node.as_ref()?.topics()?;
            topics.partitions.get(id)
        };
        let Some(led) = at(leader) else { return Err(("L2", format!("{id:?}: {leader} does not lead it"))) };
        if led.is_changing_in_sync() {
            return Err(("L9", format!("{id:?}: a change of who is in sync is not resolved")));
        }
        // Its own retention may have taken more.
        let start = led.log().log_start_offset();
        let place =
            |of: &Partition| (of.log().log_start_offset().min(start), of.high_watermark(), of.log().log_end_offset());
        for replica in &decided.replicas {
            let (found, leaders) = (at(*replica).map(place), place(led));
            if found != Some(leaders) {
                return Err((
                    "L4",
                    format!("{id:?}: start, watermark and end of {replica} are {found:?}, its leader's {leaders:?}"),
                ));
            }
        }
    }
    Ok(())
}
