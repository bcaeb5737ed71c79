//! What must hold among the members of a group: G1, G2, G4, G5, G7, G8, and L7 once all is healed.

use std::sync::Arc;

use super::{Checked, ghost};
use crate::{
    broker::{Broker, Topics},
    client::consumer::assignor::subscriber::read_assignment,
    coordinator::{
        LogRecord, Recorded,
        group::consumer::{Assigned, ConsumerGroup},
    },
    decider::Decided,
    ids::{LeaderEpoch, Offset, PartitionIndex, TopicId, TopicPartition},
    record::internal::{OffsetsRecord, TransactionMarker, offsets::GroupMetadataValue},
    replica::Partition,
    sorted::{SortedMap, SortedSet},
    world::{
        server::Server,
        swarm::Swarm,
        visitor::{GROUP, topic_name},
    },
};

/// A server, its life, and a log that it coordinates.
type Place = (u32, u32, TopicPartition);

/// Its number and its first member: between two looks a group can be deleted and come to the same number again.
type Generation = (i32, Arc<str>);

#[derive(Clone, Debug, Default)]
pub(super) struct GroupGhost {
    /// By group and member.
    epochs: SortedMap<(Place, Arc<str>, Arc<str>), i32>,
    /// How many offsets the world's group had, and in which generation.
    offsets: SortedMap<(Place, LeaderEpoch), (Generation, usize)>,
    /// Of each log: the furthest that any of its coordinators has taken as committed.
    told_to: SortedMap<TopicPartition, Offset>,
}

impl GroupGhost {
    /// It reads logs anew and may find less: all if its log dir failed, `only` one of which something was lost by right.
    pub fn forget(&mut self, index: u32, only: Option<TopicPartition>) {
        let stays = |(of, _, log): Place| of != index || only.is_some_and(|only| only != log);
        self.epochs.retain(|(place, ..), _| stays(*place));
        self.offsets.retain(|(place, _), _| stays(*place));
    }

    /// Looks at every group that a server coordinates.
    pub fn look(&mut self, index: u32, server: &Server) -> Checked {
        let Some(broker) = server.node.as_ref().and_then(|node| node.broker()) else { return Ok(()) };
        for (log, coordinator) in broker.groups().coordinators() {
            let Some(partition) = broker.topics().partitions.get(log) else { continue };
            self.check_inherited(partition)?;
            let place = (index, server.life, log);
            self.check_offsets((place, partition.leader_epoch()), coordinator.committed())?;
            self.forget_gone(place, coordinator.committed());
            for (id, group) in coordinator.committed().consumers() {
                check_group(id, group)?;
                check_covered(id, group, broker.topics())?;
                self.check_epochs(place, id, group)?;
            }
            let most = broker.topics().catalog.config.group_members_max as usize;
            if let Some((id, group)) = coordinator.classics().iter().find(|(_, group)| group.size() > most) {
                return Err(("P3", format!("{id} has {} members with those expected, {most} at most", group.size())));
            }
            for (id, generation) in coordinator.committed().classics() {
                check_generation(id, generation)?;
            }
        }
        Ok(())
    }

    /// G5: a coordinator tells of all that those before it have acknowledged, as far as its log has it.
    fn check_inherited(&mut self, partition: &Partition) -> Checked {
        let (id, high_watermark) = (partition.id(), partition.high_watermark());
        let told_to = self.told_to.entry(id).or_default();
        *told_to = high_watermark.max(*told_to);
        match partition.epoch_start().unwrap_or(0).min(*told_to) {
            owed if owed > high_watermark => Err((
                "G5",
                format!(
                    "{id:?}: its coordinator answers by what lies below {high_watermark}, and commits up to {owed} were accepted"
                ),
            )),
            _ => Ok(()),
        }
    }

    /// G7: offsets of topics that stay do not expire while the group has members (G02).
    fn check_offsets(&mut self, place: (Place, LeaderEpoch), recorded: &Recorded) -> Checked {
        let consumers = recorded.consumers().get(GROUP).and_then(|it| Some((it.epoch, it.members.keys().next()?)));
        let classic =
            recorded.classics().get(GROUP).and_then(|it| Some((it.generation, &it.members.first()?.member_id)));
        let Some((generation, member)) = consumers.or(classic) else { return Ok(()) };
        let count = recorded.offsets().get(GROUP).map_or(0, |offsets| offsets.len());
        match self.offsets.insert(place, ((generation, Arc::clone(member)), count)) {
            Some(((before, first), had)) if before == generation && first == *member && had > count => {
                Err(("G7", format!("{GROUP} had {had} offsets and has {count}, all in generation {generation}")))
            }
            _ => Ok(()),
        }
    }

    /// Whoever is in its group no more, of whichever kind that is by now, may come back with any epoch.
    fn forget_gone(&mut self, place: Place, recorded: &Recorded) {
        self.epochs.retain(|(at, id, member), _| {
            let is_classic = |group: &GroupMetadataValue| group.members.iter().any(|it| it.member_id == *member);
            *at != place
                || recorded.consumers().get(id).is_some_and(|group| group.members.contains_key(member))
                || recorded.classics().get(id).is_some_and(is_classic)
        });
    }

    /// G2: a member's epoch only rises while it stays.
    fn check_epochs(&mut self, place: Place, id: &Arc<str>, group: &ConsumerGroup) -> Checked {
        for (member, found) in &group.members {
            let key = (place, Arc::clone(id), Arc::clone(member));
            let before = self.epochs.insert(key, found.epoch).unwrap_or_default();
            // Below 0 a static member is away.
            if (0..before).contains(&found.epoch) {
                return Err(("G2", format!("{member} of {id} falls from epoch {before} to {}", found.epoch)));
            }
        }
        Ok(())
    }
}

/// What has been reached of a group that changes its kind.
pub(super) fn marks(broker: &Broker) -> impl Iterator<Item = &'static str> {
    broker.groups().coordinators().filter_map(|(_, coordinator)| {
        let (consumers, classic) =
            (coordinator.committed().consumers().get(GROUP), coordinator.committed().classics().get(GROUP));
        let is_mixed = consumers.is_some_and(|group| group.members.values().any(|member| member.classic().is_some()));
        let is_back = classic.is_some_and(|group| group.leader.is_none() && !group.members.is_empty());
        is_mixed
            .then_some("a group has members of both protocols")
            .or(is_back.then_some("a group is a classic one again"))
    })
}

/// What the leader of a classic group gave its members.
fn check_generation(id: &str, generation: &GroupMetadataValue) -> Checked {
    let mut held = SortedSet::new();
    for member in &generation.members {
        for partition in read_assignment(&member.assignment).into_iter().flatten() {
            if !held.insert(partition.clone()) {
                let what = format!("{} of {id} is given {partition}, which another member has", member.member_id);
                return Err(("G1", what));
            }
        }
    }
    Ok(())
}

fn check_group(id: &str, group: &ConsumerGroup) -> Checked {
    let mut held = Assigned::new();
    for (member, found) in &group.members {
        for partition in found.assigned.iter().chain(&found.revoking) {
            if !held.insert(*partition) {
                return Err(("G1", format!("{member} of {id} is given {partition:?}, which another member has")));
            }
        }
    }
    let mut targets = Assigned::new();
    match group.targets.values().flatten().find(|partition| !targets.insert(**partition)) {
        Some(partition) => Err(("G4", format!("two members of {id} are to have {partition:?}"))),
        None => Ok(()),
    }
}

/// G4: somebody is to have each partition of a topic that a member names, once the group has heard of it.
fn check_covered(id: &str, group: &ConsumerGroup, topics: &Topics) -> Checked {
    if !group.is_assigned_of(topics) {
        return Ok(());
    }
    let named = group.members.values().flat_map(|member| &member.metadata.subscribed_topic_names);
    for topic in named.filter_map(|name| topics.catalog.topic_named(name)) {
        for partition in 0..topic.partitions {
            let wanted = TopicPartition { topic: topic.id, partition };
            if !group.targets.values().any(|target| target.contains(&wanted)) {
                return Err(("G4", format!("no member of {id} is to have {} {partition}", topic.name)));
            }
        }
    }
    Ok(())
}

/// G8: what a coordinator knows is what its log says.
pub(super) fn check_replay(server: &Server) -> Checked {
    let Some(broker) = server.node.as_ref().and_then(|node| node.broker()) else { return Ok(()) };
    for (id, coordinator) in broker.groups().coordinators() {
        let replayed = replay(server, broker.topics(), id)?;
        if *coordinator.committed() != replayed {
            let what = format!("{id:?}: {:?} is not what the log says: {replayed:?}", coordinator.committed());
            return Err(("G8", what));
        }
    }
    Ok(())
}

fn replay(server: &Server, topics: &Topics, id: TopicPartition) -> Result<Recorded, (&'static str, String)> {
    let mut recorded = Recorded::default();
    let Some(partition) = topics.partitions.get(id) else { return Ok(recorded) };
    for batch in ghost::contents(server, partition.log(), id)? {
        let (header, end) = (*batch.header(), partition.high_watermark());
        if let Some(read) = TransactionMarker::of_batch(&batch).and_then(|marker| OffsetsRecord::of_marker(&marker)) {
            if header.base_offset < end {
                recorded.apply(&read, header.base_offset);
            }
            continue;
        }
        let producer = header.is_transactional().then_some((header.producer_id, header.producer_epoch));
        for record in ghost::records(&batch) {
            let read = OffsetsRecord::read(&record.key.unwrap_or_default(), record.value.as_deref(), producer);
            if let Some(read) = read.filter(|_| record.offset < end) {
                recorded.apply(&read, record.offset);
            }
        }
    }
    Ok(recorded)
}

/// L7: members have read every partition of the topics that stay to its end, and said so (G5). False if there are none.
pub(super) fn check_read(swarm: &Swarm, servers: &[Server]) -> Result<bool, (&'static str, String)> {
    let brokers = || servers.iter().filter_map(|server| server.node.as_ref()?.broker());
    if swarm.members == 0 {
        return Ok(false);
    }
    for topic in (0..swarm.topics).map(topic_name) {
        for partition in 0..swarm.partitions {
            let end = brokers().filter_map(|broker| end_of(broker.topics(), &topic, partition)).max();
            let read = read_to(servers, &topic, partition);
            if end.is_some_and(|end| end > 0 && read != Some(end)) {
                return Err(("L7", format!("{topic} {partition} is read up to {read:?}, and ends at {end:?}")));
            }
        }
    }
    Ok(true)
}

/// What the members have committed.
pub(super) fn read_to(servers: &[Server], topic: &str, partition: PartitionIndex) -> Option<Offset> {
    let brokers = servers.iter().filter_map(|server| server.node.as_ref()?.broker());
    let mut coordinators = brokers.flat_map(|broker| broker.groups().coordinators());
    let offsets = coordinators.find_map(|(_, found)| found.committed().offsets().get(GROUP))?;
    offsets.get(&(topic.into(), partition)).map(|value| value.offset)
}

fn end_of(topics: &Topics, topic: &str, partition: PartitionIndex) -> Option<Offset> {
    let topic = topics.find(topic, TopicId::ZERO).ok()?.id;
    topics.partition(topic, partition).ok().map(|partition| partition.high_watermark())
}
