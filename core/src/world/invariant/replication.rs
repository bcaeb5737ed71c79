//! What replicas must be to each other: R1, R3, R4, R7 and R8, by what any of them ever said is committed. Who is in sync:
//! `in_sync.rs`.

#[cfg(test)]
mod tests;

use super::{
    Checked,
    ghost::{Kept, batches_between, log_in},
    in_sync::{self, Joined},
    index_of,
    losses::Losses,
};
use crate::{
    ids::*,
    runs::Runs,
    sorted::{SortedMap, SortedSet},
    world::{server::Server, swarm::Swarm},
};

/// Of one partition.
#[derive(Clone, Debug, Default)]
struct Committed {
    /// Everything that was ever below a high watermark, by base offset.
    batches: Runs<Kept>,
    end: Offset,
    /// Of the record before `end`, where that is known.
    epoch: Option<LeaderEpoch>,
}

#[derive(Clone, Debug)]
pub(super) struct ReplicationGhost {
    pub losses: Losses,
    /// False: batches are on one broker alone, which others check. In a cluster a script can make any topic, whatever the world's are.
    is_replicated: bool,
    committed: SortedMap<TopicPartition, Committed>,
    /// Below these offsets each replica lets go of other records.
    compacted_to: SortedMap<TopicPartition, Offset>,
    /// Who led each partition in which epoch.
    leaders: SortedMap<(TopicPartition, LeaderEpoch), i32>,
    /// The last epoch that each broker was told of, and in which life.
    epochs: SortedMap<(BrokerId, TopicPartition), (u32, LeaderEpoch)>,
    /// Partitions whose leader, by its server, moved the watermark or got another in-sync set in this step.
    touched: SortedSet<(TopicPartition, u32)>,
    /// Replicas that joined the in-sync set of such a partition in this step.
    joined: Vec<Joined>,
}

impl ReplicationGhost {
    pub fn new(swarm: &Swarm) -> Self {
        Self {
            losses: Losses::default(),
            is_replicated: swarm.voters > 0 && swarm.brokers > 1,
            committed: SortedMap::new(),
            compacted_to: SortedMap::new(),
            leaders: SortedMap::new(),
            epochs: SortedMap::new(),
            touched: SortedSet::new(),
            joined: Vec::new(),
        }
    }

    /// In a log that ends at `end`.
    pub fn begin_compaction(&mut self, id: TopicPartition, end: Offset) {
        self.compacted_to.insert(id, end.max(self.compacted_to(id)));
    }

    pub fn compacted_to(&self, id: TopicPartition) -> Offset {
        self.compacted_to.get(&id).copied().unwrap_or(0)
    }

    pub fn own_bytes(&self) -> u64 {
        self.committed.values().map(|committed| committed.batches.own_bytes()).sum()
    }

    /// A log has less than was appended to it. Of one of several replicas that says nothing.
    pub fn on_shortened(&mut self, id: TopicPartition) {
        if !self.is_replicated {
            self.losses.excuse(id);
        }
    }

    /// Whether something of it was committed, and none of that may be gone.
    pub fn must_keep(&self, id: TopicPartition) -> bool {
        self.committed.get(&id).is_some_and(|committed| committed.end > 0) && !self.losses.is_exposed(id)
    }

    /// R7: a partition has at most one leader per epoch, and epochs at a broker only rise. R1: who leads has everything that was committed.
    pub fn on_leader(&mut self, server: &Server, id: TopicPartition, epoch: LeaderEpoch, leader: i32) -> Checked {
        if !self.is_replicated || leader < 0 {
            return Ok(());
        }
        let before = self.epochs.insert((server.id, id), (server.life, epoch));
        if let Some((_, before)) = before.filter(|before| *before > (server.life, epoch)) {
            return Err(("R7", format!("{id:?}: {} goes back from epoch {before} to {epoch}", server.id)));
        }
        let known = *self.leaders.entry((id, epoch)).or_insert(leader);
        if known != leader {
            return Err(("R7", format!("{id:?}: {known} and {leader} both lead in epoch {epoch}")));
        }
        // Whoever hears late that it was made leader, from a snapshot say, may have been followed by others long ago.
        let is_followed = self.leaders.range((id, epoch + 1)..=(id, LeaderEpoch::MAX)).next().is_some();
        if leader != server.id.0 || is_followed {
            return Ok(());
        }
        let (Some(log), Some(committed)) = (log_in(server, id), self.committed.get_mut(&id)) else { return Ok(()) };
        let end = log.log_end_offset();
        // Compaction may leave a batch in the place of several, with the epoch of one. There another epoch convicts nobody, but
        // it is all that is seen of a loss.
        let is_as_appended = committed.end > log.log_start_offset().max(self.compacted_to.get(&id).map_or(0, |to| *to));
        let found = log.epoch_at(committed.end - 1).filter(|_| is_as_appended || self.losses.is_exposed(id));
        if end >= committed.end && found.zip(committed.epoch).is_none_or(|(found, epoch)| found == epoch) {
            return Ok(());
        }
        if !self.losses.excuse(id) {
            let Committed { end: committed, epoch: of, .. } = committed;
            let what =
                format!("{id:?}: {leader} leads in epoch {epoch} with a log up to {end}, committed was {committed}");
            return Err(("R1", format!("{what} in epoch {of:?}, where it has {found:?}")));
        }
        committed.truncate(end);
        Ok(())
    }

    /// R8: no replica truncates below its own high watermark, save after an unclean election or damaged storage.
    pub fn on_shown_truncated(&mut self, id: TopicPartition, to: Offset) -> Checked {
        match !self.losses.excuse(id) && self.is_replicated {
            true => Err(("R8", format!("{id:?} is cut at {to}, and readers saw more"))),
            false => Ok(()),
        }
    }

    /// Its watermark moved.
    pub fn touch(&mut self, server: u32, id: TopicPartition) {
        if self.is_replicated {
            self.touched.insert((id, server));
        }
    }

    pub fn on_joined(&mut self, server: &Server, id: TopicPartition, replica: BrokerId) {
        let epoch = self.epochs.get(&(server.id, id)).map(|(_, epoch)| *epoch);
        self.joined.push(Joined { id, leader: index_of(server), epoch, replica });
        self.touched.insert((id, index_of(server)));
    }

    /// R2, R5, R6, R9 of what was touched since. `is_damaged`: of a replica, which stays suspect.
    pub fn check_in_sync(
        &mut self,
        servers: &[Server],
        is_damaged: impl Fn(&Server, TopicPartition) -> bool,
    ) -> Checked {
        if self.touched.is_empty() {
            return Ok(());
        }
        let controller = in_sync::controller(servers);
        for joined @ Joined { id, replica, .. } in std::mem::take(&mut self.joined) {
            in_sync::check_joined(servers, joined)?;
            let end = self.committed.get(&id).map_or(0, |committed| committed.end);
            let server = |replica: &BrokerId| replica.0 as u32 - 1;
            let is_sound = |each: &BrokerId| {
                in_sync::is_back(servers, id, *each, end) && !is_damaged(&servers[server(each) as usize], id)
            };
            if is_sound(&replica) {
                self.losses.clear(id, server(&replica));
            }
            let decided = controller.and_then(|image| image.partition(id));
            if let Some(whole) = decided.filter(|decided| decided.replicas.iter().all(is_sound)) {
                // Its leader too, which never joins.
                whole.replicas.iter().for_each(|replica| self.losses.clear(id, server(replica)));
                self.losses.on_whole(id);
            }
        }
        for (id, index) in std::mem::take(&mut self.touched).iter() {
            let topics = servers[*index as usize].node.as_ref().and_then(|node| node.topics());
            let leader = topics.and_then(|topics| topics.partitions.get(*id)).filter(|leader| leader.is_led());
            if let Some(leader) = leader {
                in_sync::check(servers, controller, leader, &self.losses)?;
            }
        }
        Ok(())
    }

    /// R3, R4: what lies below a high watermark is the same everywhere and for ever.
    pub fn on_high_watermark(&mut self, server: &Server, id: TopicPartition, from: Offset, to: Offset) -> Checked {
        let topics = server.node.as_ref().and_then(|node| node.topics());
        let Some(partition) = topics.and_then(|topics| topics.partitions.get(id)).filter(|_| self.is_replicated) else {
            return Ok(());
        };
        if let Some(placement) = partition.placement().filter(|_| partition.is_led()) {
            self.losses
                .on_committed(id, placement.replicas.len().min(partition.config().min_in_sync_replicas as usize));
        }
        let log = partition.log();
        let (start, end) = (log.log_start_offset().max(from), to.min(log.log_end_offset()));
        if start >= end {
            return Ok(());
        }
        let compacted_to = self.compacted_to(id).min(end);
        let committed = self.committed.entry(id).or_default();
        if compacted_to > committed.end {
            (committed.end, committed.epoch) = (compacted_to, log.epoch_at(compacted_to - 1));
        }
        for batch in batches_between(server, log, id, (start.max(compacted_to), end))? {
            match committed.at(batch.base()) {
                Some(known) if *known == batch => {}
                None if batch.base() >= committed.end => committed.push(batch),
                // The log began within it, or it was let go before anybody looked.
                None => {}
                Some(_) if self.losses.excuse(id) => {
                    committed.truncate(batch.base());
                    committed.push(batch);
                }
                Some(known) => {
                    let what = format!("{id:?}: {} has {batch:?} where {known:?} was committed", server.id);
                    return Err(("R3", what));
                }
            }
        }
        Ok(())
    }

    /// R3, once all are in sync: whatever was lost on the way, every replica has what its leader has (KIP-101, KIP-279).
    pub fn check_agreed(&self, servers: &[Server], is_damaged: impl Fn(&Server, TopicPartition) -> bool) -> Checked {
        for (id, decided) in in_sync::controller(servers).into_iter().flat_map(|image| image.topics().partitions()) {
            let replicas =
                servers.iter().filter(|server| decided.in_sync.contains(&server.id) && !is_damaged(server, id));
            let logs = replicas.filter_map(|server| Some((server, log_in(server, id)?)));
            let Some((leader, led)) = logs.clone().find(|(server, _)| Some(server.id) == decided.leader) else {
                continue;
            };
            for (server, log) in logs.filter(|(server, _)| server.id != leader.id) {
                let from = log.log_start_offset().max(led.log_start_offset()).max(self.compacted_to(id));
                let range = (from, led.log_end_offset());
                let (own, leaders) =
                    (batches_between(server, log, id, range)?, batches_between(leader, led, id, range)?);
                if own != leaders {
                    let first = own.iter().zip(&leaders).find(|(own, leaders)| own != leaders);
                    return Err(("R3", format!("{id:?}: {} has not what its leader has: {first:?}", server.id)));
                }
            }
        }
        Ok(())
    }
}

impl Committed {
    fn number_of(&self, offset: Offset) -> u64 {
        self.batches.partition_point(|kept| kept.base() < offset)
    }

    fn at(&self, offset: Offset) -> Option<&Kept> {
        self.batches.get(self.number_of(offset)).filter(|kept| kept.base() == offset)
    }

    fn push(&mut self, batch: Kept) {
        (self.end, self.epoch) = (batch.end(), Some(batch.epoch()));
        self.batches.push(batch);
    }

    fn truncate(&mut self, end: Offset) {
        self.batches.truncate(self.number_of(end));
        (self.end, self.epoch) = (self.end.min(end), None);
    }
}
