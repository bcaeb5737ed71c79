//! What brokers say to a controller, and what comes of their silence.
//!
//! Two differences that BrokerHeartbeat's header tells are kept out, since they leave the two controllers with other sessions: no
//! broker is behind what a new controller inherited, and none is silent after the heartbeat that unfenced it.

use ottla_core::{
    controller::{BrokerRegistrationRequest, Heartbeat, HeartbeatReply, supported_features},
    ids::*,
    replica::{IsrProposal, ProposedReplica},
};

use super::{
    disks::words,
    history::{History, code, uuid},
};

pub const BROKERS: [BrokerId; 4] = [BrokerId(1), BrokerId(2), BrokerId(3), BrokerId(4)];

impl History {
    /// Another run of it, or the same once more.
    pub fn any_registration(&mut self, broker: BrokerId) {
        let (run, previous) = (self.rng.one_of(&[1, 2, 3, 4]), self.rng.one_of(&[-1, self.epoch_of(broker)]));
        let disks = self.next_disks(broker, run);
        self.register(broker, run, previous, &disks);
    }

    /// `previous`: the epoch of the run before, if that has ended cleanly.
    pub fn register(&mut self, broker: BrokerId, run: i32, previous: BrokerEpoch, disks: &[DirectoryId]) {
        let request = BrokerRegistrationRequest {
            cluster_id: "cluster".into(),
            broker,
            incarnation: IncarnationId(uuid(run)),
            listeners: Vec::new(),
            features: supported_features(),
            rack: None,
            directories: disks.to_vec(),
            cordoned_directories: None,
            previous_epoch: previous,
        };
        let decision = self.controller.register_broker(self.moment, &request);
        let decision = decision.map(|reply| reply.as_ref().map_or(code(&reply), |epoch| format!("epoch {epoch}")));
        self.note(format!("register {broker} {run} {previous} {}", words(disks)), decision);
    }

    /// Of a broker that has followed everything and is content.
    pub fn alive(&self, broker: BrokerId) -> Heartbeat {
        Heartbeat {
            broker,
            epoch: self.epoch_of(broker),
            metadata_offset: self.moment.next_offset - 1,
            wants_fence: false,
            // No run takes that back.
            wants_shutdown: self.image().broker(broker).is_some_and(|broker| broker.in_controlled_shutdown),
            offline_directories: Vec::new(),
            cordoned_directories: None,
        }
    }

    pub fn any_heartbeat(&mut self, broker: BrokerId) {
        let mut heartbeat = self.alive(broker);
        heartbeat.epoch += BrokerEpoch::from(self.slip());
        heartbeat.metadata_offset = self.inherited.max(heartbeat.metadata_offset - self.rng.one_of(&[0, 0, 0, 1, 4]));
        heartbeat.wants_fence = self.rng.one_in(8);
        heartbeat.wants_shutdown |= self.rng.one_in(10);
        self.heartbeat(&heartbeat);
        if self.do_disks_change && self.rng.one_in(3) {
            self.tell_of_disks(broker);
        }
    }

    /// One that unfences is said twice.
    pub fn heartbeat(&mut self, heartbeat: &Heartbeat) {
        let was_active = self.image().is_active(heartbeat.broker);
        self.one_heartbeat(heartbeat);
        if !was_active && self.image().is_active(heartbeat.broker) {
            self.one_heartbeat(heartbeat);
        }
    }

    fn one_heartbeat(&mut self, heartbeat: &Heartbeat) {
        let decision = self.controller.heartbeat(self.moment, heartbeat).map(|reply| match reply {
            Ok(HeartbeatReply { is_caught_up, is_fenced, should_shut_down, .. }) => {
                self.stopped.remove(&heartbeat.broker);
                self.stopped.extend(should_shut_down.then_some(heartbeat.broker));
                format!("caught up {is_caught_up}, fenced {is_fenced}, to shut down {should_shut_down}")
            }
            refused => code(&refused),
        });
        let Heartbeat { broker, epoch, metadata_offset, wants_fence, wants_shutdown, .. } = heartbeat;
        let offline = words(&heartbeat.offline_directories);
        let cordoned = heartbeat.cordoned_directories.as_deref().map_or_default(words);
        let request =
            format!("heartbeat {broker} {epoch} {metadata_offset} {wants_fence} {wants_shutdown} {offline} {cordoned}");
        self.note(request, decision);
    }

    /// Only one at a time: Kafka fences several in the order of a hash table.
    pub fn silence(&mut self, silent: BrokerId) {
        self.wait_a_round();
        let unfenced: Vec<_> = self.image().brokers().values().filter(|one| !one.is_fenced).map(|one| one.id).collect();
        for other in unfenced.iter().filter(|other| **other != silent) {
            self.heartbeat(&self.alive(*other));
        }
        for round in unfenced.contains(&silent).then_some("expire").into_iter().chain(["balance", "elect-uncleanly"]) {
            let decision = self.controller.next_due(self.moment.now, false).expect("it is due");
            self.note(round.to_owned(), decision.map(|()| "0".to_owned()));
        }
    }

    /// AlterPartition, mostly by the leader and with one replica more or less.
    pub fn alter(&mut self, topic: &str, partition: PartitionIndex) {
        let id = TopicPartition { topic: self.image().topic_named(topic).expect("it is there").id(), partition };
        let Some(current) = self.image().partition(id).cloned() else { return };
        let broker = current.leader.filter(|_| !self.rng.one_in(30)).unwrap_or_else(|| self.rng.one_of(&BROKERS));
        let (mut members, changed) = (current.in_sync, self.rng.one_of(&current.replicas));
        if !members.contains(&changed) {
            members.push(changed);
        } else if self.rng.one_in(3) {
            members.retain(|member| *member != changed);
        }
        let (leader_epoch, partition_epoch) =
            (current.leader_epoch + self.slip(), current.partition_epoch + self.slip());
        let (is_recovering, epoch) = (self.rng.one_in(20), self.epoch_of(broker));
        let mut request =
            format!("alter {topic} {partition} {leader_epoch} {partition_epoch} {is_recovering} {broker} {epoch}");
        let mut in_sync = Vec::new();
        for broker in members {
            let epoch = self.epoch_of(broker) + BrokerEpoch::from(self.slip());
            request += &format!(" {broker} {epoch}");
            in_sync.push(ProposedReplica { broker, epoch: Some(epoch) });
        }
        let proposal = IsrProposal { id, leader_epoch, partition_epoch, in_sync, is_recovering };
        let decision =
            self.controller.alter_partition(broker, epoch, &[proposal]).map(|reply| match reply.as_deref() {
                Ok([Err(error)]) => error.code().to_string(),
                _ => code(&reply),
            });
        self.note(request, decision);
    }
}
