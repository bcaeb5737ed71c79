//! Brokers come, go, and are fenced (`ClusterControlManager`, `ReplicationControlManager`).

use std::sync::Arc;

use super::{
    Controller, Decision, Moment, catalog::Refused, draft::Draft, features::check_registered_features, image::Image,
};
use crate::{error::ErrorCode, ids::*, record::internal::metadata::*, sorted::SortedSet};

/// Brokers that may be registered. Kafka has no such bound.
const NODES_MAX: usize = 1_000;
/// Of what one tells of itself, which every node keeps. A few hundred are usual.
const REGISTRATION_BYTES_MAX: usize = 16 * 1024;

/// What a broker tells of itself when it starts (BrokerRegistration).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BrokerRegistrationRequest {
    pub cluster_id: String,
    pub broker: BrokerId,
    pub incarnation: IncarnationId,
    pub listeners: Vec<Endpoint>,
    pub features: Vec<SupportedFeature>,
    pub rack: Option<Arc<str>>,
    pub directories: Vec<DirectoryId>,
    pub cordoned_directories: Option<Vec<DirectoryId>>,
    /// The epoch of the run whose clean end it found in its log dir, -1 for none, or where the request's version has
    /// no place for it. Any other than the last one's says that what it held may be lost.
    pub previous_epoch: BrokerEpoch,
}

impl<A> Controller<A> {
    /// BrokerRegistration: gives the broker's epoch. Told twice by one run, it stays what it was.
    ///
    /// # Errors
    /// `InconsistentClusterId`; `DuplicateBrokerRegistration` while another run of that id is heard;
    /// `InvalidRegistration` for an id, a size or directories that cannot be; `UnsupportedVersion` for features that are on and that it
    /// does not have; `PolicyViolation` where there are too many.
    pub fn register_broker(
        &mut self,
        moment: Moment,
        request: &BrokerRegistrationRequest,
    ) -> Decision<Result<BrokerEpoch, Refused>> {
        let image = self.end();
        let existing = image.broker(request.broker).map(|broker| (broker.incarnation, broker.epoch));
        let is_taken = |(incarnation, epoch)| {
            incarnation != request.incarnation
                && !self.rules.options.ids_are_locked
                && self.heartbeats.is_valid(request.broker, epoch, moment.now)
        };
        let checked = self.check_cluster(&request.cluster_id).and_then(|()| {
            if existing.is_some_and(is_taken) {
                let why = "Another broker is registered with that broker id. If the broker was recently restarted this \
                           should self-resolve once the heartbeat manager expires the broker's session.";
                return Err(Refused::new(ErrorCode::DuplicateBrokerRegistration, why));
            }
            check_room(image.brokers().len() + usize::from(existing.is_none()))?;
            check_shape(request)?;
            check_directories(image, request)?;
            check_registered_features(image, &request.features)
        });
        if let Err(refused) = checked {
            return Decision::reply(Err(refused));
        }
        let mut draft = self.draft();
        let mut record = registration(request, moment.next_offset);
        match existing.filter(|(incarnation, _)| *incarnation == request.incarnation) {
            Some((_, epoch)) => {
                let broker = draft.image.broker(request.broker);
                record.broker_epoch = epoch;
                record.fenced = broker.is_none_or(|broker| broker.is_fenced);
                record.in_controlled_shutdown = broker.is_some_and(|broker| broker.in_controlled_shutdown);
            }
            None => {
                let was_clean = existing.is_some_and(|(_, epoch)| epoch == request.previous_epoch);
                draft.clean_up_after(request.broker, (!was_clean).then_some(&request.directories));
            }
        }
        let epoch = record.broker_epoch;
        draft.push(MetadataRecord::RegisterBroker(record));
        let decision = draft.decision(Ok(epoch));
        self.heartbeats.register(request.broker, epoch, moment.next_offset + decision.records.len() as Offset - 1);
        decision
    }

    /// UnregisterBroker.
    ///
    /// # Errors
    /// `BrokerIdNotRegistered`.
    pub fn unregister_broker(&mut self, id: BrokerId) -> Decision<Result<(), Refused>> {
        let Some(broker) = self.end().broker(id) else {
            let why = format!("Broker ID {id} is not currently registered");
            return Decision::reply(Err(Refused::new(ErrorCode::BrokerIdNotRegistered, why)));
        };
        let broker_epoch = broker.epoch;
        let mut draft = self.draft();
        // R1: it stays eligible. It may be the only one that has all. Where a topic allows an unclean election, that
        // need not wait for the next round.
        for waiting in draft.partitions_where(|(_, partition)| partition.eligible.contains(&id)) {
            if let Some(mut edit) = draft.edit(waiting) {
                edit.without = Some(id);
                draft.carry_out(edit);
            }
        }
        draft.take_from_partitions(id, |_, _| false);
        draft.push(MetadataRecord::UnregisterBroker(UnregisterBrokerRecord { broker_id: id, broker_epoch }));
        let decision = draft.decision(Ok(()));
        self.heartbeats.forget(id);
        decision
    }

    /// Fences the next broker whose registered run is known to be over, whatever is left of its session.
    pub fn fence_ended(&self, has_ended: impl Fn(BrokerId, BrokerEpoch) -> bool) -> Option<Decision<()>> {
        let ended =
            self.end().brokers().values().find(|broker| !broker.is_fenced && has_ended(broker.id, broker.epoch))?;
        let mut draft = self.draft();
        draft.fence(ended.id);
        Some(draft.decision(()))
    }

    /// Fences the next broker whose session is over.
    pub(super) fn fence_stale(&mut self, now: crate::time::Instant) -> Option<Decision<()>> {
        let stale = self.heartbeats.stale(self.end(), now)?;
        let mut draft = self.draft();
        draft.fence(stale);
        Some(draft.decision(()))
    }

    pub(super) fn check_cluster(&self, cluster_id: &str) -> Result<(), Refused> {
        let own = &self.rules.options.cluster_id;
        if own == cluster_id {
            return Ok(());
        }
        let why = format!("Expected cluster ID {own}, but got cluster ID {cluster_id}");
        Err(Refused::new(ErrorCode::InconsistentClusterId, why))
    }
}

impl Draft<'_> {
    /// It leads nothing and is in no in-sync set from here on.
    pub fn fence(&mut self, id: BrokerId) {
        self.take_from_partitions(id, |_, _| false);
        self.change_registration(id, |change| change.fenced = 1);
    }

    /// It may lead what nobody leads.
    pub fn unfence(&mut self, id: BrokerId) {
        self.change_registration(id, |change| change.fenced = -1);
        self.elect_leaderless();
    }

    /// Others lead what it leads; it goes on serving until they do.
    pub fn begin_controlled_shutdown(&mut self, id: BrokerId) {
        if self.image.broker(id).is_some_and(|broker| !broker.in_controlled_shutdown) {
            self.change_registration(id, |change| change.in_controlled_shutdown = 1);
        }
        self.take_from_partitions(id, |_, _| false);
    }

    /// Another run of the broker begins. Where the last one did not end cleanly, `unclean` are the directories that it has:
    /// what it held may be lost, and then it is not eligible for it.
    ///
    /// Differs from Kafka (`BrokerUncleanShutdownHandler`), to which all is lost that a broker held when it
    /// crashed. Of a topic that flushes every record nothing is that counted, as long as the directory is the same: with
    /// Kafka's rule, brokers that all lose power at once leave nobody eligible, and whoever led last is elected uncleanly.
    /// What counts is the config of now: whoever turns flushing on while a broker lies crashed vouches for that broker's log.
    fn clean_up_after(&mut self, id: BrokerId, unclean: Option<&Vec<DirectoryId>>) {
        let Some(directories) = unclean.filter(|_| self.is_elr_enabled()) else {
            return self.take_from_partitions(id, |_, _| false);
        };
        self.take_from_partitions(id, |draft, partition| {
            let is_there = draft.image.partition(partition).and_then(|partition| partition.directory(id));
            let is_flushed =
                draft.image.topic(partition.topic).is_some_and(|topic| draft.rules.is_flushed(&draft.image, topic, id));
            !is_flushed || !is_there.is_some_and(|directory| directories.contains(&directory))
        });
    }

    pub fn change_registration(&mut self, id: BrokerId, change: impl FnOnce(&mut BrokerRegistrationChangeRecord)) {
        let Some(broker) = self.image.broker(id) else { return };
        let mut record =
            BrokerRegistrationChangeRecord { broker_id: id, broker_epoch: broker.epoch, ..Default::default() };
        change(&mut record);
        self.push(MetadataRecord::BrokerRegistrationChange(record));
    }
}

fn registration(request: &BrokerRegistrationRequest, broker_epoch: BrokerEpoch) -> RegisterBrokerRecord {
    RegisterBrokerRecord {
        broker_id: request.broker,
        is_migrating_zk_broker: false,
        incarnation_id: request.incarnation,
        broker_epoch,
        end_points: request.listeners.clone(),
        features: request.features.clone(),
        rack: request.rack.clone(),
        fenced: true,
        in_controlled_shutdown: false,
        log_dirs: request.directories.clone(),
        cordoned_log_dirs: request.cordoned_directories.clone(),
    }
}

fn check_room(nodes: usize) -> Result<(), Refused> {
    let why = || format!("This cluster holds at most {NODES_MAX} brokers.");
    (nodes <= NODES_MAX).ok_or_else(|| Refused::new(ErrorCode::PolicyViolation, why()))
}

fn check_shape(request: &BrokerRegistrationRequest) -> Result<(), Refused> {
    let refuse = |why: &str| Err(Refused::new(ErrorCode::InvalidRegistration, why));
    // In a partition's records those stand for no leader, and for the one that it had.
    if request.broker.0 < 0 {
        return refuse("A broker's id cannot be negative.");
    }
    let bytes = MetadataRecord::RegisterBroker(registration(request, 0)).encode().len();
    if bytes > REGISTRATION_BYTES_MAX { refuse("The registration is too large.") } else { Ok(()) }
}

fn check_directories(image: &Image, request: &BrokerRegistrationRequest) -> Result<(), Refused> {
    let refuse = |why: String| Err(Refused::new(ErrorCode::InvalidRegistration, why));
    let directories = &request.directories;
    if directories.is_empty() {
        return refuse("No directories specified in request".to_owned());
    }
    // The first hundred ids stand for something (`DirectoryId.reserved`).
    if directories.iter().any(|directory| directory.0[..15].iter().all(|&byte| byte == 0) && directory.0[15] < 100) {
        return refuse("Reserved directory ID in request".to_owned());
    }
    let named: SortedSet<&DirectoryId> = directories.iter().collect();
    if named.len() != directories.len() {
        return refuse("Duplicate directory ID in request".to_owned());
    }
    for other in image.brokers().values().filter(|other| other.id != request.broker) {
        if let Some(directory) = other.directories.iter().find(|directory| named.contains(directory)) {
            return refuse(format!("Broker {} is already registered with directory {directory}", other.id));
        }
    }
    Ok(())
}
