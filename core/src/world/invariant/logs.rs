//! What happens to a partition's log, held against the ghost of it.

use super::{
    Checked, Invariants,
    exchange::KeptBatch,
    files,
    ghost::{log_in, log_of},
    index_of,
    letting_go::Move,
    losses::Evidence,
    producers,
};
use crate::{
    config::topic::TRANSACTIONS_TOPIC,
    controller::{Catalog, image::PartitionRegistration},
    ids::{BrokerId, LeaderEpoch, Offset, RequestId, TopicId, TopicPartition},
    log::Log,
    time::Instant,
    trace::{Event, Traced},
    world::server::Server,
};

impl Invariants {
    /// Something happened to one partition's log.
    pub(super) fn on_log_event(&mut self, index: u32, server: &Server, traced: &Traced) {
        let now = traced.at;
        match traced.event {
            Event::BatchAppended { request, topic, partition, offset, records, .. } => {
                let id = TopicPartition { topic, partition };
                if self.has_failed.get(&index) == Some(&true) {
                    self.violated(now, "S3", format!("{id:?}: an append at {offset} after an IO error"));
                }
                let result = self.ghost(index, id).on_appended(server, id, (offset, records));
                self.beginnings.on_appended(index, id, offset..offset + Offset::from(records));
                self.on_kept((server, request), id, (offset, false));
                self.expect(now, result);
            }
            Event::DuplicateFound { request, topic, partition, offset, .. } => {
                let result = self.on_duplicate((server, request), TopicPartition { topic, partition }, offset);
                self.expect(now, result);
            }
            // The metadata log's watermark is the quorum's (Q6).
            Event::LogTruncated { topic, .. } | Event::LogStartMoved { topic, .. } if topic == TopicId::METADATA => {}
            Event::LogTruncated { topic, partition, to, .. } => {
                let id = TopicPartition { topic, partition };
                self.replication.on_shortened(id);
                self.transactions.forget((index, server.life, id));
                let is_shown = self.ghost(index, id).on_truncated(to);
                if is_shown && self.has_failed.get(&index) != Some(&true) && !self.damage.is_in_log(server, id) {
                    let result = self.replication.on_shown_truncated(id, to);
                    self.expect(now, result);
                }
                let result = log_in(server, id).map_or(Ok(()), |log| files::check_end(id, log));
                self.expect(now, result);
            }
            Event::LogStartMoved { topic, partition, to, .. } => {
                let result = self.on_log_start(now, server, TopicPartition { topic, partition }, to);
                self.expect(now, result);
            }
            Event::LogRecovered { topic, partition, start, end, .. } if start == end => {
                self.beginnings.on_begun(index, TopicPartition { topic, partition }, start);
            }
            Event::HighWatermarkMoved { topic, partition, from, to } => {
                let id = TopicPartition { topic, partition };
                let result = self.ghost(index, id).on_high_watermark(server, id, from, to);
                self.expect(now, result);
                self.replication.touch(index, id);
                self.letting_go.on_in_use((index, id), image_end(server));
                if !self.damage.is_in_log(server, id) {
                    let result = self.replication.on_high_watermark(server, id, from, to);
                    self.expect(now, result);
                }
            }
            Event::LogCreated { topic, partition } => {
                let id = TopicPartition { topic, partition };
                let result = self.on_made_anew(server, id, self.damage.is_in_log(server, id));
                self.expect(now, result);
            }
            Event::BatchesReplicated { topic, partition, from, to, .. } => {
                let result = self.on_replicated(server, TopicPartition { topic, partition }, from, to);
                self.expect(now, result);
            }
            Event::IsrExpanded { topic, partition, replica } => {
                self.replication.on_joined(server, TopicPartition { topic, partition }, BrokerId(replica));
            }
            Event::LeaderChanged { topic, partition, epoch, leader } => {
                let result = self.on_leader(server, TopicPartition { topic, partition }, epoch, leader);
                self.expect(now, result);
            }
            _ => {}
        }
    }

    fn on_duplicate(&mut self, (server, request): (&Server, RequestId), id: TopicPartition, offset: Offset) -> Checked {
        // A coordinator that has lost the record of an epoch gives it once more, to the next who has that id.
        if self.replication.losses.has_lost(|lost| self.is_named(lost, TRANSACTIONS_TOPIC)) {
            self.mistaken.insert(id);
        }
        self.on_kept((server, request), id, (offset, true));
        self.ghost(index_of(server), id).on_duplicate(offset)
    }

    fn on_leader(&mut self, server: &Server, id: TopicPartition, epoch: LeaderEpoch, leader: i32) -> Checked {
        if leader == server.id.0 {
            self.on_elected(server, id);
        }
        self.replication.on_leader(server, id, epoch, leader)?;
        // It may know less of the groups in that log than when it coordinated them last.
        if self.replication.losses.has_lost(|lost| lost == id) {
            self.groups.forget(index_of(server), Some(id));
        }
        Ok(())
    }

    /// Whoever is elected uncleanly may lack what was committed. So may one whose log is damaged: it cannot tell a write that was
    /// lost from one that was never made, and stays eligible (decision 13).
    fn on_elected(&mut self, server: &Server, id: TopicPartition) {
        let is_unclean = is_elected_uncleanly(server, id, self.quorum.eligibility.declared_in_sync(id));
        if is_unclean {
            self.mark("an unclean election");
        }
        let is_suspect = self.replication.losses.is_suspect(id, index_of(server));
        if is_unclean || self.damage.is_in_log(server, id) || is_suspect && self.quorum.eligibility.were_turned_off() {
            self.replication.losses.suspect(id, index_of(server), Evidence::InItsLog);
            self.replication.losses.expose(id);
        }
        // It leads for want of anybody eligible. To a controller a replica that was only killed, or was declared gone and came
        // back, is one that crashed (KIP-966).
        let replicas = recovering(server, id).filter(|_| is_suspect).into_iter().flat_map(|decided| &decided.replicas);
        for replica in replicas {
            let (losses, index) = (&mut self.replication.losses, replica.0 as u32 - 1);
            if losses.has_ended_uncleanly(id, index) || self.quorum.eligibility.is_given_up(id, *replica) {
                losses.suspect(id, index, Evidence::InItsLog);
            }
        }
    }

    /// Nothing is left of a log that the server may have had.
    fn on_made_anew(&mut self, server: &Server, id: TopicPartition, is_damaged: bool) -> Checked {
        let index = index_of(server);
        if self.ghost(index, id).end() > 0 {
            self.replication.on_shortened(id);
        }
        self.transactions.forget((index, server.life, id));
        self.ghost(index, id).on_created(id, is_damaged)
    }

    /// S1: a broker without a quorum takes records of a topic at once, and may end before its catalog is durable.
    fn check_topics_found(&mut self, server: &Server, catalog: &Catalog) -> Checked {
        let index = index_of(server);
        let is_gone = |id: &TopicPartition| self.topics.contains_key(&id.topic) && catalog.topic(id.topic).is_none();
        let gone: Vec<_> = self.ghosts.keys().filter(|(of, id)| *of == index && is_gone(id)).copied().collect();
        gone.into_iter().try_for_each(|(_, id)| self.on_made_anew(server, id, self.damage.is_on(index)))
    }

    fn on_log_start(&mut self, now: Instant, server: &Server, id: TopicPartition, to: Offset) -> Checked {
        let index = index_of(server);
        // One that only lets go of all its records still knows the epoch of the last.
        if to > self.ghost(index, id).end() || log_in(server, id).is_some_and(|log| log.latest_epoch() < 0) {
            self.beginnings.on_begun(index, id, to);
        }
        let by_right = self.check_letting_go(now, server, id, to);
        self.ghost(index, id).on_log_start(server, id, to).and(by_right)
    }

    fn check_letting_go(&mut self, now: Instant, server: &Server, id: TopicPartition, to: Offset) -> Checked {
        let topics = server.node.as_ref().and_then(|node| node.topics()).filter(|_| !self.damage.is_in_log(server, id));
        if topics.is_some() {
            self.letting_go.check_informed((index_of(server), id), image_end(server))?;
        }
        let found = topics.and_then(|topics| topics.catalog.topic(id.topic).zip(topics.partitions.get(id)));
        let Some(((topic, partition), ghost)) = found.zip(self.ghosts.get(&(index_of(server), id))) else {
            self.letting_go.excuse(id, to);
            return Ok(());
        };
        let (high_watermark, now) = (ghost.high_watermark(), server.clock.now(now).wall);
        let moved = Move {
            server: index_of(server),
            id,
            topic: &topic.name,
            config: partition.config(),
            to,
            high_watermark,
            now,
        };
        self.letting_go.on_move(&moved, ghost.batches())
    }

    fn on_replicated(&mut self, server: &Server, id: TopicPartition, from: Offset, to: Offset) -> Checked {
        let index = index_of(server);
        if let Some(follower) = self.ghosts.get(&(index, id)).filter(|_| !self.replication.losses.is_exposed(id)) {
            follower.check_joint(server, id, from, (0..self.servers).filter_map(|of| self.ghosts.get(&(of, id))))?;
        }
        self.ghost(index, id).on_replicated(server, id, from, to)
    }

    pub(super) fn on_compaction_begun(&mut self, now: Instant, server: &Server, id: TopicPartition) {
        self.mark("compaction");
        self.replication.begin_compaction(id, log_in(server, id).map_or(0, Log::log_end_offset));
        let replicas = self.ghosts.iter_mut().filter(|((_, of), _)| *of == id);
        replicas.for_each(|(_, ghost)| ghost.set_compacted_to(self.replication.compacted_to(id)));
        if !self.damage.is_in_log(server, id) {
            let result = self.ghost(index_of(server), id).on_compaction_begun(server, id);
            self.expect(now, result);
        }
    }

    pub(super) fn on_compacted(&mut self, now: Instant, server: &Server, id: TopicPartition) {
        self.mark("segments compacted");
        // The new file may have been damaged when it was written.
        if !self.damage.is_in_log(server, id) {
            let result = self.ghost(index_of(server), id).on_compacted(server, id);
            self.expect(now, result);
        }
    }

    /// A request's batch is in the log, now or since before.
    fn on_kept(
        &mut self,
        (server, request): (&Server, RequestId),
        id: TopicPartition,
        (base, is_duplicate): (Offset, bool),
    ) {
        let index = index_of(server);
        let topic_name = server
            .node
            .as_ref()
            .and_then(|node| Some(node.topics()?.catalog.topic(id.topic)?.name.clone()))
            .unwrap_or_default();
        let end = self.ghosts.get(&(index, id)).and_then(|ghost| ghost.end_of(base));
        if let Some(end) = end {
            self.exchanges.on_kept(
                index,
                request,
                KeptBatch { id, topic_name, base, end, is_duplicate, is_reached: false },
            );
        }
    }

    /// S1, S2, R1: what recovery has opened is a prefix of what was appended, with everything that was promised.
    pub(super) fn on_opened(&mut self, now: Instant, server: &Server) {
        self.mark("opened");
        let Some(topics) = server.node.as_ref().and_then(|node| node.topics()) else { return };
        if topics.catalog.image().is_none() {
            let result = self.check_topics_found(server, &topics.catalog);
            self.expect(now, result);
        }
        let ids: Vec<TopicPartition> = topics.partitions.iter().map(|partition| partition.id()).collect();
        for id in ids {
            let log = log_in(server, id);
            let is_damaged = log.is_some_and(|log| self.damage.is_in(server, log.directory()));
            let found = log_of(server, id, is_damaged);
            if is_damaged {
                self.mark("damage in a log that is open");
                self.letting_go.excuse(id, log.map_or(0, Log::log_start_offset));
            }
            let ghost = self.ghost(index_of(server), id);
            let before = ghost.end();
            let stays = if is_damaged { Ok(()) } else { ghost.check_broken_off(server, id) };
            let result = found.and_then(|found| ghost.on_opened(id, &found)).and(stays);
            if ghost.end() < before {
                self.replication.on_shortened(id);
            }
            self.expect(now, result);
            if let Some(log) = log.filter(|_| !is_damaged) {
                let result = self.check_log(now, server, log);
                self.expect(now, result);
            }
        }
    }

    /// S2, S5: what is on storage can be read through, and its indexes are its own.
    pub(super) fn check_logs(&mut self, now: Instant, server: &Server) {
        let Some(topics) = server.node.as_ref().and_then(|node| node.topics()) else { return };
        for partition in topics.partitions.iter() {
            let (log, id) = (partition.log(), partition.id());
            let is_damaged = self.damage.is_in(server, log.directory());
            if log.committed_end() == log.log_end_offset() && topics.dir.is_idle() && !is_damaged {
                let result = log_of(server, id, is_damaged).and_then(|_| self.check_log(now, server, log));
                self.expect(now, result);
            }
        }
    }

    /// Its indexes and its producers are what its batches say. Not only in the end: by then most producers have written again.
    fn check_log(&self, now: Instant, server: &Server, log: &Log) -> Checked {
        let id = log.id();
        files::check(server, id, log)?;
        let excuses = producers::Excuses {
            // Clocks drift.
            may_expire: self.faults.contains_key("K6") || now.since(Instant(0)) * 2 >= log.producers().expiration(),
            has_lost: self.replication.losses.has_lost(|lost| lost == id),
            compacted_at_cut: self.ghosts.get(&(index_of(server), id)).map_or(0, |ghost| ghost.compacted_at_cut()),
        };
        producers::check(server, id, log, excuses)
    }
}

/// By its topic's leave. Who led last is elected in that way without it, and excuses nothing.
fn is_elected_uncleanly(server: &Server, id: TopicPartition, declared: Option<BrokerId>) -> bool {
    let Some(topics) = server.node.as_ref().and_then(|node| node.topics()) else { return false };
    (recovering(server, id).is_some() || declared == Some(server.id))
        && topics.partitions.get(id).is_some_and(|partition| partition.config().unclean_leader_election)
}

/// What the server knows of a partition whose leader was neither in sync nor eligible.
fn recovering(server: &Server, id: TopicPartition) -> Option<&PartitionRegistration> {
    server.node.as_ref()?.topics()?.catalog.image()?.partition(id).filter(|decided| decided.is_recovering)
}

/// How far its broker has read the metadata log.
fn image_end(server: &Server) -> Offset {
    server.node.as_ref().and_then(|node| node.topics()).map_or(0, |topics| topics.catalog.image_end())
}
