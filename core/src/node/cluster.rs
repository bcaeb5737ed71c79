//! What makes a broker process a member of a cluster: the metadata log and its quorum, the controller that decides on it, the
//! broker's registration, and the connections to the other members.
//!
//! ```text
//!              asked ──▶ ┌─────────────┐ ──▶ said
//!   broker (peers' and   │ MetadataLog │      to peers (links), to whoever asked
//!   clients' requests)   └─────────────┘
//!        │                 │ committed records, who leads
//!        ▼                 ▼
//!      decisions ◀── Controller (image) ──▶ Topics: logs come and go, leaders change
//! ```
//! It stands beside the broker and is given its turn after it. Nothing here waits: whoever is to have an answer is kept
//! with the decision (`Due`), with the errand, or in the broker's `wait/`.

mod decisions;
mod life;
mod quorum;
mod replication;
mod snapshot;
mod voters;

use std::time::Duration;

use bytes::Bytes;

use self::{
    replication::IsrChanges,
    snapshot::{BYTES_BETWEEN, Progress},
    voters::Introduced,
};
use crate::{
    broker::{
        Broker,
        decide::Due,
        peer::{Errand, KRAFT_VERSIONS, Links, Member},
        registration::{Life, Registration, RegistrationOptions},
    },
    controller::{Controller, ControllerOptions, Image},
    effect::Address,
    error::Fatal,
    ids::*,
    log::{CommitOutcome, DirState, layout::METADATA_TOPIC},
    quorum::{FoundLog, LogPosition, MetadataLog, QuorumOptions, ReplicaKey, Voters},
    sorted::SortedMap,
    time::{Instant, sooner},
    trace::Event,
    turn::Turn,
};

/// What a node is told of the cluster that it is to be a member of.
#[derive(Clone, Debug)]
pub struct ClusterOptions {
    /// `controller.quorum.voters`: who votes, and where its peers reach it.
    pub voters: SortedMap<BrokerId, Address>,
    /// Where its peers reach others, as far as that is known at the start. All others it learns of the metadata log.
    pub peers: SortedMap<BrokerId, Address>,
    /// Where peers reach this node.
    pub address: Address,
    /// `process.roles`: whether it keeps partitions. A voter is a controller too.
    pub is_broker: bool,
    /// How many brokers the host starts. Internal topics wait for as many of them as they ask replicas for.
    pub brokers_expected: u16,
    pub quorum: QuorumOptions,
    pub registration: RegistrationOptions,
    /// No two processes ever have one id (`ControllerOptions::ids_are_locked`).
    pub ids_are_locked: bool,
    /// Members that the host has just found without a metadata log, where others have one (decision 37).
    pub emptied: Vec<BrokerId>,
    /// `metadata.max.idle.interval.ms`.
    pub idle_interval: Duration,
    /// The highest `kraft.version` that this node speaks: an older build's is lower.
    pub kraft_version_max: i16,
    /// Bytes of committed batches between two snapshots.
    pub snapshot_bytes: u64,
}

impl ClusterOptions {
    /// Kafka's default.
    pub const IDLE_INTERVAL: Duration = Duration::from_millis(500);

    /// A broker and, if it is among the voters, a controller, with Kafka's defaults.
    pub fn new(voters: SortedMap<BrokerId, Address>, address: Address) -> Self {
        Self {
            voters,
            peers: SortedMap::new(),
            address,
            is_broker: true,
            brokers_expected: 1,
            quorum: QuorumOptions::default(),
            registration: RegistrationOptions::default(),
            ids_are_locked: false,
            emptied: Vec::new(),
            idle_interval: Self::IDLE_INTERVAL,
            kraft_version_max: KRAFT_VERSIONS.max_supported_version,
            snapshot_bytes: BYTES_BETWEEN,
        }
    }
}

#[derive(Clone, Debug)]
pub struct Cluster {
    options: ClusterOptions,
    log: MetadataLog,
    controller: Controller<Due>,
    /// `None`: a controller that is no broker.
    registration: Option<Registration>,
    /// Whoever runs it was told that it serves.
    was_ready: bool,
    /// Storage has failed: from then on the broker is out of date, if the others go on and it does not run again.
    closes_at: Option<Instant>,
    links: Links,
    /// Of this log dir.
    directory: DirectoryId,
    /// The end of the metadata log when this node began.
    found_end: LogPosition,
    introduced: Introduced,
    /// This node is to begin as controller, once all before its epoch is committed and known.
    is_elected: bool,
    progress: Progress,
    /// A snapshot on its way in.
    incoming: Option<Image>,
    /// It must not go on, and why.
    fatal: Option<String>,
    /// Up to where the broker was told what the controller decided, and by which registration.
    followed: (Offset, Option<BrokerEpoch>),
    isr_changes: IsrChanges,
    /// Whose last Fetch was not answered in time, and how long the next is waited for.
    slow_leaders: SortedMap<BrokerId, Duration>,
}

impl Cluster {
    /// As the log dir has it, of which `broker` has the rest.
    pub fn open(
        turn: &mut Turn<'_>,
        options: ClusterOptions,
        broker: &mut Broker,
        directory: DirectoryId,
        mut found: FoundLog,
    ) -> Self {
        let catalog = &broker.topics().catalog;
        let key = ReplicaKey { id: catalog.broker, directory };
        let member = Member { cluster_id: catalog.cluster_id.clone(), key, address: options.address.clone() };
        let controller = ControllerOptions {
            config: catalog.started_config().clone(),
            ids_are_locked: options.ids_are_locked,
            no_op_interval: options.idle_interval,
            ..ControllerOptions::new(member.cluster_id.clone(), key.id)
        };
        let heartbeats = Duration::from_millis(controller.config.broker_heartbeat_interval.into());
        broker.join(member.clone());
        let registration = options
            .is_broker
            .then(|| Registration::new(options.registration, heartbeats, turn.rng, turn.now.monotonic));
        let mut links = Links::new(member);
        for (peer, address) in options.peers.iter().chain(options.voters.iter()) {
            links.give(*peer, address.clone());
        }
        let voters = Voters::new(options.voters.keys().copied().map(key_of));
        found.note_emptied(key.id, &voters, &options.emptied);
        Self {
            found_end: LogPosition { epoch: found.log.latest_epoch(), offset: found.log.log_end_offset() },
            log: MetadataLog::open(turn, broker.dir_mut(), found, (key, voters), options.quorum),
            controller: Controller::new(controller, Image::default(), 0),
            registration,
            was_ready: false,
            closes_at: None,
            links,
            directory,
            introduced: Introduced::default(),
            is_elected: false,
            progress: Progress::default(),
            incoming: None,
            fatal: None,
            followed: (0, None),
            isr_changes: IsrChanges::default(),
            slow_leaders: SortedMap::new(),
            options,
        }
    }

    pub fn log(&self) -> &MetadataLog {
        &self.log
    }

    /// What is committed, as far as this node has followed.
    pub fn image(&self) -> &Image {
        self.controller.image()
    }

    /// Offset after the last record that `image` has.
    pub fn image_end(&self) -> Offset {
        self.controller.image_end()
    }

    /// Up to where the metadata log is followed: `image_end`, and beyond it the quorum's own records, which change no image.
    ///
    /// This is what members are compared by. After an election such a record is the last one, for as long as nothing is decided.
    pub fn followed_end(&self) -> Offset {
        self.image_end().max(self.progress.end())
    }

    /// Whether decisions are made here.
    pub fn is_controller(&self) -> bool {
        self.controller.is_active()
    }

    pub fn life(&self) -> Option<Life> {
        self.registration.as_ref().map(Registration::life)
    }

    pub fn links(&self) -> &Links {
        &self.links
    }

    pub fn links_mut(&mut self) -> &mut Links {
        &mut self.links
    }

    /// Storage did what was asked, or did not.
    pub fn on_outcome(&mut self, turn: &mut Turn<'_>, broker: &mut Broker, outcome: &CommitOutcome) {
        self.log.on_outcome(turn, broker.dir_mut(), outcome);
        if let (CommitOutcome::Failed { .. }, Some(registration)) = (outcome, &mut self.registration) {
            // What was led here may be led again only in an epoch that the controller gives.
            registration.begin_anew(turn.rng, turn.now.monotonic);
            broker.dir_mut().set_broker_epoch(-1);
            let session = Duration::from_millis(broker.topics().catalog.config.broker_session_timeout.into());
            self.closes_at.get_or_insert(turn.now.monotonic + session);
        }
        if broker.topics().dir.state() == DirState::Online && self.closes_at.take().is_some() && self.was_ready {
            broker.open_to_clients();
        }
    }

    /// A load ended, which may be one of the metadata log's. `None`: it failed.
    pub fn on_loaded(&mut self, turn: &mut Turn<'_>, broker: &mut Broker, io: IoId, bytes: Option<&Bytes>) {
        self.log.on_loaded(turn, broker.dir_mut(), io, bytes);
    }

    /// Why this node must not go on.
    pub fn fatal(&self) -> Option<Fatal> {
        let why = self.fatal.clone()?;
        Some(Fatal::new(METADATA_TOPIC, why))
    }

    /// Somebody else is to lead the quorum.
    pub fn resign(&mut self, turn: &mut Turn<'_>, broker: &mut Broker) {
        self.log.resign(turn, broker.dir_mut());
        self.work(turn, broker);
    }

    pub fn on_tick(&mut self, turn: &mut Turn<'_>, broker: &mut Broker) {
        self.links.on_tick(turn);
        self.log.on_tick(turn, broker.dir_mut());
    }

    pub fn next_deadline(&self, now: Instant) -> Option<Instant> {
        let registration = self.registration.as_ref().and_then(Registration::next_deadline);
        let quorum = sooner(self.log.next_deadline(now), self.links.next_deadline());
        let own = sooner(registration, self.isr_changes.next_deadline(now));
        let own = sooner(own, self.introduced.next_deadline(now));
        sooner(sooner(quorum, own), self.controller.next_deadline())
    }

    /// Its part of a turn. True if it did something that the broker may go on with.
    pub fn work(&mut self, turn: &mut Turn<'_>, broker: &mut Broker) -> bool {
        let mut has_worked = false;
        loop {
            let mut goes_on = self.take_asked(turn, broker);
            goes_on |= self.take_heard(turn, broker);
            goes_on |= self.take_told(turn, broker);
            self.keep_snapshot(turn, broker);
            goes_on |= self.go_by_the_clock(turn, broker);
            goes_on |= self.introduce_voter(turn, broker);
            goes_on |= self.live(turn, broker);
            goes_on |= self.follow(turn, broker);
            goes_on |= self.replicate(turn, broker);
            goes_on |= self.forward(turn, broker);
            if !goes_on {
                return has_worked;
            }
            has_worked = true;
        }
    }

    /// The operator stops this node: others lead what it leads before it does. True if it is worth waiting for.
    pub fn leave(&mut self, turn: &mut Turn<'_>) -> bool {
        let now = turn.now.monotonic;
        self.registration.as_mut().is_some_and(|registration| registration.leave(now))
    }

    fn send(&mut self, turn: &mut Turn<'_>, to: BrokerId, errand: Errand) {
        self.links.ask(turn, to, errand, self.options.quorum.request_timeout);
    }

    /// Whether its leader is known, or it leads itself.
    fn leader(&self) -> Option<BrokerId> {
        self.log.standing().leader
    }

    /// The broker is told what the controller decided. Only what is committed (Q10).
    fn follow(&mut self, turn: &mut Turn<'_>, broker: &mut Broker) -> bool {
        let Some(registration) = &self.registration else { return false };
        let known = (self.controller.image_end(), Some(registration.broker_epoch()).filter(|epoch| *epoch >= 0));
        if known == self.followed {
            return false;
        }
        if known.0 != self.followed.0 {
            turn.note(Event::MetadataFollowed { offset: known.0 });
            self.learn_brokers(turn);
        }
        self.followed = known;
        broker.follow(turn, self.controller.image(), known.0, known.1);
        true
    }
}

/// Voters that are configured are known by their ids alone (`kraft.version` 0).
fn key_of(id: BrokerId) -> ReplicaKey {
    ReplicaKey { id, directory: DirectoryId::ZERO }
}
