//! What topics there are, their partitions' logs, and the log dir that keeps both.

use std::sync::Arc;

use super::first_batches::FirstBatches;
use crate::{
    config::topic::{OFFSETS_TOPIC, TRANSACTIONS_TOPIC},
    controller::{
        Catalog, Change, Image, NewTopic, Topic, catalog::document::CATALOG_DOCUMENT, image::PartitionRegistration,
    },
    effect::WriteOp,
    error::ErrorCode,
    ids::*,
    log::{CommitOutcome, DirState, LogDir, Mark},
    replica::{Partition, Partitions, Peers, Placement, ThrottleRates},
    sorted::SortedSet,
    time::Instant,
    trace::Event,
    turn::Turn,
};

/// The part of a broker that administrative requests decide on, and that records go to and come from.
#[derive(Clone, Debug)]
pub struct Topics {
    /// As decided: what requests see at once, and what is on its way to storage.
    pub catalog: Catalog,
    pub partitions: Partitions,
    pub dir: LogDir,
    /// The latest version of the catalog that storage has.
    committed_version: u64,
    /// Partitions to which something happened that a parked request may wait for.
    touched: SortedSet<TopicPartition>,
    /// Topics that a client asked for and that the controller is to create.
    wanted: SortedSet<String>,
    /// What the controller says of partitions is said to this run of the broker.
    is_placed: bool,
    /// Names of topics that are gone.
    deleted: Vec<String>,
    pub(super) first_batches: FirstBatches,
}

/// More are not wanted at once: who asks again wants them again.
const WANTED_MAX: usize = 100;

impl Topics {
    pub fn new(catalog: Catalog, partitions: Partitions, dir: LogDir) -> Self {
        let committed_version = catalog.version();
        // Whoever is for them begins: no request may come to make it.
        let internal = catalog.topics().filter(|topic| topic.is_internal).map(|topic| topic.id);
        let internal: SortedSet<TopicId> = internal.collect();
        let touched = partitions.iter().map(Partition::id).filter(|id| internal.contains(&id.topic)).collect();
        let (wanted, deleted, first_batches) = Default::default();
        Self { catalog, partitions, dir, committed_version, touched, wanted, is_placed: false, deleted, first_batches }
    }

    pub fn committed_version(&self) -> u64 {
        self.committed_version
    }

    /// The topic that a request means: by its id where the version has ids, else by its name.
    pub fn find(&self, name: &str, id: TopicId) -> Result<&Topic, ErrorCode> {
        if id.is_zero() {
            self.catalog.topic_named(name).ok_or(ErrorCode::UnknownTopicOrPartition)
        } else {
            self.catalog.topic(id).ok_or(ErrorCode::UnknownTopicId)
        }
    }

    /// A partition that this broker leads.
    ///
    /// # Errors
    /// `NotLeaderOrFollower` of one that another broker leads, or nobody; `UnknownTopicOrPartition`.
    pub fn partition(&self, topic: TopicId, partition: PartitionIndex) -> Result<&Partition, ErrorCode> {
        let id = TopicPartition { topic, partition };
        match self.partitions.get(id) {
            Some(found) if found.is_led() => Ok(found),
            Some(_) => Err(ErrorCode::NotLeaderOrFollower),
            None if self.catalog.placed(id).is_some() => Err(ErrorCode::NotLeaderOrFollower),
            None => Err(ErrorCode::UnknownTopicOrPartition),
        }
    }

    /// A partition by its topic's name, while its log can be read.
    ///
    /// # Errors
    /// `UnknownTopicOrPartition`; `KafkaStorageError` while the log dir is offline.
    pub fn readable(&self, topic: &str, partition: PartitionIndex) -> Result<&Partition, ErrorCode> {
        let topic = self.find(topic, TopicId::ZERO)?.id;
        self.readable_by_id(TopicPartition { topic, partition })
    }

    pub fn readable_by_id(&self, id: TopicPartition) -> Result<&Partition, ErrorCode> {
        let found = self.partition(id.topic, id.partition)?;
        if matches!(self.dir.state(), DirState::Offline(_)) { Err(ErrorCode::KafkaStorageError) } else { Ok(found) }
    }

    /// A partition by its topic's name that this broker has a replica of, whoever leads it, while its log can be read.
    ///
    /// # Errors
    /// Those of `readable`.
    pub fn replica(&self, topic: &str, partition: PartitionIndex) -> Result<&Partition, ErrorCode> {
        self.replica_by_id(TopicPartition { topic: self.find(topic, TopicId::ZERO)?.id, partition })
    }

    pub fn replica_by_id(&self, id: TopicPartition) -> Result<&Partition, ErrorCode> {
        match self.partitions.get(id) {
            Some(found) if !matches!(self.dir.state(), DirState::Offline(_)) => Ok(found),
            _ => self.readable_by_id(id),
        }
    }

    /// Does what the catalog decided: makes and removes logs, and queues the catalog's document, synced, behind them.
    /// Gives the version to wait for before anyone is told (`Ask::after_commit`).
    pub fn carry_out(&mut self, turn: &mut Turn<'_>, changes: Vec<Change>) -> u64 {
        changes.into_iter().for_each(|change| self.carry_out_one(turn, change));
        self.queue_document()
    }

    fn carry_out_one(&mut self, turn: &mut Turn<'_>, change: Change) {
        match change {
            Change::TopicCreated(id) => self.on_topic_created(turn, id),
            Change::TopicDeleted(topic) => self.on_topic_deleted(turn, &topic),
            Change::PartitionsAdded { topic, from } => self.on_partitions_added(turn, topic, from),
            Change::TopicConfigured(id) => self.on_topic_configured(turn, id),
            Change::BrokerConfigured => self.on_broker_configured(turn),
            // Its coordinator looks with each heartbeat.
            Change::GroupConfigured => {}
            Change::Placed(id) => self.on_placed(turn, id),
        }
    }

    /// This broker is one of a cluster: nothing is led here before the controller says so.
    pub fn enter_cluster(&mut self) {
        self.catalog.enter_cluster();
        self.partitions.awaits_configs = true;
        self.withhold();
    }

    /// Does what the controller decided, as far as records that are committed tell it (Q10). `registration`: of this run of
    /// the broker, if the controller knows of it.
    pub fn follow(&mut self, turn: &mut Turn<'_>, image: &Image, end: Offset, registration: Option<BrokerEpoch>) {
        // What was given to an earlier run is not this one's: who leads says so after the record of its registration.
        let is_placed = registration.is_some_and(|epoch| epoch < end);
        let was_placed = std::mem::replace(&mut self.is_placed, is_placed);
        if was_placed && !is_placed {
            self.withhold();
        }
        let was_fenced = self.is_fenced();
        let changes = self.catalog.follow(image, end);
        if is_placed {
            if std::mem::take(&mut self.partitions.awaits_configs) || (was_fenced && !self.is_fenced()) {
                self.topic_ids().into_iter().for_each(|id| self.configure_partitions(turn, id));
            }
            let moved = self.partitions.set_peers(turn, peers_of(&self.catalog, image, &self.dir));
            self.touched.extend(moved);
        }
        if is_placed && !was_placed {
            // First: a change may make a log whose folder one of them has, and would lose its files with that one's.
            self.remove_strays(turn);
        }
        for change in changes {
            self.carry_out_one(turn, change);
        }
        if is_placed && !was_placed {
            self.begin_placed(turn);
        }
    }

    fn is_fenced(&self) -> bool {
        self.catalog.image().and_then(|image| image.broker(self.catalog.broker)).is_some_and(|me| me.is_fenced)
    }

    fn withhold(&mut self) {
        self.partitions.withhold(&self.dir);
        self.touch_all();
    }

    /// All that was decided before this run of the broker is known: what is to be here and is not is made.
    /// Before, the log tells of topics that have gone since, whose names others may have.
    fn begin_placed(&mut self, turn: &mut Turn<'_>) {
        let topics: Vec<Topic> = self.catalog.topics().cloned().collect();
        topics.iter().for_each(|topic| self.create_partitions(turn, topic, 0));
        let here: Vec<TopicPartition> = self.partitions.iter().map(Partition::id).collect();
        here.into_iter().for_each(|id| self.on_placed(turn, id));
    }

    /// What storage has beside all that was decided before this run of the broker.
    fn remove_strays(&mut self, turn: &mut Turn<'_>) {
        let is_stray = |partition: &&Partition| !self.catalog.is_here(partition.id());
        let strays: Vec<TopicPartition> = self.partitions.iter().filter(is_stray).map(Partition::id).collect();
        for id in strays {
            if let Some(stray) = self.partitions.take(id) {
                stray.remove(turn, &mut self.dir);
            }
        }
    }

    /// Which version of the catalog to wait for until `version` is durable; `None` if it is. Queues the document again
    /// where its commit failed.
    pub fn wait_for_catalog(&mut self, version: u64) -> Option<u64> {
        if version <= self.committed_version {
            return None;
        }
        let awaited = self.dir.awaited_catalog().filter(|awaited| *awaited >= version);
        Some(awaited.unwrap_or_else(|| self.queue_document()))
    }

    fn queue_document(&mut self) -> u64 {
        let version = self.catalog.version();
        let put = WriteOp::Put { file: CATALOG_DOCUMENT.into(), bytes: self.catalog.document() };
        self.dir.enqueue([put], Some(Mark::Catalog(version)), true);
        version
    }

    /// Queues the catalog's document though nothing in it changed: a first start.
    pub fn keep_catalog(&mut self) {
        self.queue_document();
    }

    /// A commit ended: moves what depends on it.
    pub fn on_outcome(&mut self, turn: &mut Turn<'_>, outcome: &CommitOutcome) {
        let moved = self.partitions.on_outcome(turn, &mut self.dir, outcome);
        self.touched.extend(moved);
        // That it has none it says with its next registration, which every failure begins.
        let has_room_again =
            self.is_placed && self.partitions.is_said_to_be_full() && self.dir.state() == DirState::Online;
        if let Some(image) = self.catalog.image().filter(|_| has_room_again) {
            let moved = self.partitions.set_peers(turn, peers_of(&self.catalog, image, &self.dir));
            self.touched.extend(moved);
        }
        match outcome {
            CommitOutcome::Committed(marks) => {
                for mark in marks {
                    match mark {
                        // Whoever asked for one replica's copy waits for the commit, not for the high watermark.
                        Mark::LogEnd(id, _) => _ = self.touched.insert(*id),
                        Mark::Catalog(version) => self.committed_version = self.committed_version.max(*version),
                        Mark::LogStart(..) | Mark::Compacted(_) | Mark::CleanShutdown => {}
                        Mark::QuorumState(_) | Mark::SnapshotPiece(_) | Mark::Snapshot(..) => {}
                    }
                }
            }
            // Readers of an offline dir are told at once.
            CommitOutcome::Failed { .. } => self.touch_all(),
        }
    }

    /// A load ended. `None`: it failed. True if it was for a replica whose end is cut off.
    pub fn on_loaded(&mut self, turn: &mut Turn<'_>, io: IoId, bytes: Option<&bytes::Bytes>) -> bool {
        self.partitions.on_loaded(turn, &mut self.dir, io, bytes)
    }

    pub fn on_tick(&mut self, turn: &mut Turn<'_>) {
        let moved = self.partitions.on_tick(turn, &mut self.dir, &self.catalog.config);
        self.touched.extend(moved);
    }

    pub fn next_deadline(&self, now: Instant) -> Option<Instant> {
        self.partitions.next_deadline(&self.dir, now)
    }

    /// The end of a round of handlers: what they queued for storage is issued.
    pub fn finish_round(&mut self, turn: &mut Turn<'_>) {
        self.partitions.finish_turn(turn, &mut self.dir);
    }

    /// Issues the next commit of what is queued already.
    pub fn issue(&mut self, turn: &mut Turn<'_>) {
        self.dir.issue(turn);
    }

    /// Queues a clean shutdown. False if the dir cannot be written: there is nothing to wait for.
    pub fn stop(&mut self) -> bool {
        self.partitions.stop(&mut self.dir)
    }

    /// The controller is to create the topic, if it can be.
    pub fn want(&mut self, topic: &str) {
        if self.wanted.len() < WANTED_MAX {
            self.wanted.insert(topic.to_owned());
        }
    }

    /// What was wanted since this was called last, in a cluster that is to have `brokers_expected` at least.
    pub fn take_wanted(&mut self, brokers_expected: u16) -> Vec<NewTopic> {
        std::mem::take(&mut self.wanted).iter().map(|name| self.new_topic(name, brokers_expected)).collect()
    }

    /// Names of topics that went since this was called last.
    pub fn take_deleted(&mut self) -> Vec<String> {
        std::mem::take(&mut self.deleted)
    }

    /// Creates a topic that brokers keep something in, or has the controller do so.
    pub fn create_internal(&mut self, turn: &mut Turn<'_>, name: &str) {
        if self.catalog.image().is_some() {
            return self.want(name);
        }
        // Where it cannot be, whoever needs it asks again.
        if let Ok(changes) = self.catalog.create_topic(turn.rng, &self.new_topic(name, 1)) {
            self.carry_out(turn, changes);
        }
    }

    /// A topic as it is created because somebody asked for it (`AutoTopicCreationManager.creatableTopic`).
    pub fn new_topic(&self, name: &str, brokers_expected: u16) -> NewTopic {
        let new = NewTopic { name: name.to_owned(), partitions: -1, replication_factor: -1, ..NewTopic::default() };
        let config = &self.catalog.config;
        let (partitions, replicas, segment_bytes, compression) = match name {
            OFFSETS_TOPIC => {
                (config.offsets_partitions, config.offsets_replication_factor, config.offsets_segment_bytes, "producer")
            }
            TRANSACTIONS_TOPIC => {
                let replicas = config.transactions_replication_factor;
                (config.transactions_partitions, replicas, config.transactions_segment_bytes, "uncompressed")
            }
            _ => return new,
        };
        let mut overrides = vec![
            ("cleanup.policy", "compact".to_owned()),
            ("compression.type", compression.to_owned()),
            ("segment.bytes", segment_bytes.to_string()),
        ];
        if name == TRANSACTIONS_TOPIC {
            overrides.push(("min.insync.replicas", config.transactions_min_in_sync.to_string()));
            // Whatever other topics may lose: a decision that was told must not be forgotten.
            overrides.push(("unclean.leader.election.enable", "false".to_owned()));
        }
        let overrides = overrides.into_iter().map(|(name, value)| (name.to_owned(), value)).collect();
        // Fewer replicas for a small cluster, not for one of which some are away or have yet to come: the topic is made once.
        let brokers = self.catalog.told_brokers().len().max(brokers_expected.into()) as i16;
        NewTopic { partitions, replication_factor: replicas.min(brokers).max(1), overrides, ..new }
    }

    /// Something happened to the partition that a parked request may wait for.
    pub fn touch(&mut self, id: TopicPartition) {
        self.touched.insert(id);
    }

    fn touch_all(&mut self) {
        self.touched.extend(self.partitions.iter().map(Partition::id));
    }

    pub fn take_touched(&mut self) -> SortedSet<TopicPartition> {
        std::mem::take(&mut self.touched)
    }

    fn on_topic_created(&mut self, turn: &mut Turn<'_>, id: TopicId) {
        let Some(topic) = self.catalog.topic(id).cloned() else { return };
        turn.note(Event::TopicCreated { topic: id, partitions: topic.partitions });
        self.create_partitions(turn, &topic, 0);
    }

    fn on_topic_deleted(&mut self, turn: &mut Turn<'_>, topic: &Topic) {
        for partition in 0..topic.partitions {
            let id = TopicPartition { topic: topic.id, partition };
            if let Some(removed) = self.partitions.take(id) {
                self.touched.insert(id);
                removed.remove(turn, &mut self.dir);
            }
        }
        // A first batch that another broker has taken meanwhile is not to be waited for in the next topic of this name.
        self.first_batches = FirstBatches::default();
        self.deleted.push(topic.name.clone());
        turn.note(Event::TopicDeleted { topic: topic.id });
    }

    fn on_partitions_added(&mut self, turn: &mut Turn<'_>, id: TopicId, from: PartitionIndex) {
        let Some(topic) = self.catalog.topic(id).cloned() else { return };
        turn.note(Event::PartitionsAdded { topic: id, partitions: topic.partitions });
        self.create_partitions(turn, &topic, from);
    }

    fn create_partitions(&mut self, turn: &mut Turn<'_>, topic: &Topic, from: PartitionIndex) {
        for partition in from..topic.partitions {
            let id = TopicPartition { topic: topic.id, partition };
            if self.partitions.get(id).is_none() {
                self.create_partition(turn, id);
            }
        }
    }

    /// Another leads the partition, or its replicas are others.
    fn on_placed(&mut self, turn: &mut Turn<'_>, id: TopicPartition) {
        let Some(placement) = self.catalog.placed(id).map(placement_of) else { return };
        if !self.is_placed {
            return;
        }
        match (placement.replicas.contains(&self.catalog.broker), self.partitions.get(id).is_some()) {
            (true, false) => self.create_partition(turn, id),
            (false, true) => {
                if let Some(removed) = self.partitions.take(id) {
                    removed.remove(turn, &mut self.dir);
                }
            }
            _ => {}
        }
        self.partitions.follow(turn, &self.dir, id, &placement);
        // Whoever waits here may wait for nothing now.
        self.touched.insert(id);
    }

    /// An empty log, if a replica is to be here.
    fn create_partition(&mut self, turn: &mut Turn<'_>, id: TopicPartition) {
        let is_known = self.is_placed || self.catalog.image().is_none();
        let is_here = is_known && self.catalog.is_here(id);
        let Some(topic) = self.catalog.topic(id.topic).filter(|_| is_here) else { return };
        let mut created = Partition::create(turn, &mut self.dir, id, &topic.name, Arc::clone(&topic.config));
        if self.catalog.image().is_some() {
            created.withhold(&self.dir);
        }
        self.partitions.insert(created);
        self.touched.insert(id);
    }

    fn on_topic_configured(&mut self, turn: &mut Turn<'_>, id: TopicId) {
        turn.note(Event::ConfigChanged { topic: id });
        if !self.partitions.awaits_configs {
            self.configure_partitions(turn, id);
        }
    }

    fn configure_partitions(&mut self, turn: &mut Turn<'_>, id: TopicId) {
        let Some(topic) = self.catalog.topic(id) else { return };
        let (config, partitions) = (Arc::clone(&topic.config), topic.partitions);
        // R12: it may be catching up, and this retention long taken back (decision 42). Without room it cannot wait to find out.
        let may_be_past = self.is_fenced() && self.dir.state() == DirState::Online;
        for partition in 0..partitions {
            let id = TopicPartition { topic: id, partition };
            // R4: who hears of both at once must not commit by a `min.insync.replicas` that was lowered for its successor.
            let is_deposed = self.catalog.placed(id).is_some_and(|placed| placed.leader != Some(self.catalog.broker));
            if is_deposed && self.partitions.get(id).is_some_and(Partition::is_led) {
                self.on_placed(turn, id);
            }
            if let Some(found) = self.partitions.get_mut(id) {
                self.touched.insert(id);
                match may_be_past {
                    true => found.take_config(turn, Arc::clone(&config)),
                    false => found.reconfigure(turn, &mut self.dir, Arc::clone(&config)),
                }
            }
        }
    }

    /// A broker's value is the default of every topic that does not set its own.
    fn on_broker_configured(&mut self, turn: &mut Turn<'_>) {
        self.partitions.configure_cleaner(self.catalog.running_config());
        self.topic_ids().into_iter().for_each(|id| self.on_topic_configured(turn, id));
    }

    fn topic_ids(&self) -> Vec<TopicId> {
        self.catalog.topics().map(|topic| topic.id).collect()
    }
}

fn placement_of(placed: &PartitionRegistration) -> Placement {
    Placement {
        leader: placed.leader,
        leader_epoch: placed.leader_epoch,
        partition_epoch: placed.partition_epoch,
        replicas: placed.replicas.clone(),
        in_sync: placed.in_sync.clone(),
    }
}

fn peers_of(catalog: &Catalog, image: &Image, dir: &LogDir) -> Peers {
    let active = image.brokers().values().filter(|broker| broker.is_active()).map(|broker| (broker.id, broker.epoch));
    let config = &catalog.config;
    let throttle = ThrottleRates { leader: config.leader_throttled_rate, follower: config.follower_throttled_rate };
    Peers {
        me: catalog.broker,
        active: active.collect(),
        lag_max: config.replica_lag_max,
        fetch_bytes_max: config.replica_fetch_bytes_max,
        has_room: dir.state() == DirState::Online,
        throttle,
    }
}
