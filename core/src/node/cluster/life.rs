//! The broker's own life: it registers, says that it is there, asks for producer ids, leaves. Of the controller, wherever
//! that is: on this node it is asked without a connection.

use super::Cluster;
use crate::{
    broker::{
        Broker,
        decide::Due,
        peer::{Answered, Asked, Errand, LISTENER_NAME, Lost, Reply, WantsProducerIds, features_up_to},
        registration::{HeartbeatTold, Life, Registration, Saying},
    },
    controller::{BrokerRegistrationRequest, Decision, Heartbeat, Moment, catalog::CLIENT_LISTENER},
    effect::{Address, Effect, NodeAnswer},
    error::ErrorCode,
    ids::*,
    record::internal::metadata::Endpoint,
    trace::Event,
    turn::Turn,
};

impl Cluster {
    /// Says what is to be said of this broker now.
    pub(super) fn live(&mut self, turn: &mut Turn<'_>, broker: &mut Broker) -> bool {
        let now = turn.now.monotonic;
        let Some(saying) = self.registration.as_mut().and_then(|registration| registration.say(now)) else {
            return self.ask_for_producer_ids(turn, broker);
        };
        let errand = match saying {
            Saying::Register { incarnation } => {
                Errand::Register(Box::new(self.registration_request(broker, incarnation)))
            }
            Saying::Heartbeat { broker_epoch, want_fence, want_shut_down } => Errand::Heartbeat(Heartbeat {
                broker: self.log.me().id,
                epoch: broker_epoch,
                metadata_offset: self.followed_end() - 1,
                // A leader has no other way to hand over. It asks to be unfenced once it has heard who leads instead.
                wants_fence: want_fence || (!want_shut_down && broker.topics().partitions.is_better_led_elsewhere()),
                wants_shutdown: want_shut_down,
                offline_directories: Vec::new(),
                cordoned_directories: None,
            }),
        };
        self.ask_controller(turn, broker, errand);
        true
    }

    /// Here, or where it is; if nobody knows, the errand is lost.
    pub(super) fn ask_controller(&mut self, turn: &mut Turn<'_>, broker: &mut Broker, errand: Errand) {
        if self.controller.check_ready().is_ok() {
            let moment = self.moment(turn);
            if let Some(decision) = errand.of_controller().and_then(|asked| self.decide_for(moment, asked)) {
                self.carry(turn, broker, decision.map(|reply| Due::Own(Box::new(errand), reply)));
            }
            return;
        }
        match self.leader().filter(|leader| *leader != self.log.me().id) {
            // Each try is decided anew, and waits for a commit of its own.
            Some(leader) if matches!(errand, Errand::Register(_)) => {
                self.links.ask(turn, leader, errand, self.options.registration.request_timeout);
            }
            Some(leader) => self.send(turn, leader, errand),
            None => self.on_controller_heard(turn, broker, errand, Err(Lost::Unreachable)),
        }
    }

    /// What the active controller says to a broker, on this node or another.
    fn decide_for(&mut self, moment: Moment, asked: Asked) -> Option<Decision<Reply>> {
        Some(match asked {
            Asked::Register(asked) => self
                .controller
                .register_broker(moment, &asked)
                .map(|told| Reply::Registered(told.map_err(|refused| refused.error))),
            Asked::Heartbeat(asked) => self
                .controller
                .heartbeat(moment, &asked)
                .map(|told| Reply::Heartbeat(told.map_err(|refused| refused.error))),
            Asked::ProducerIds(wants) => self
                .controller
                .allocate_producer_ids(wants.broker, wants.broker_epoch)
                .map(|told| Reply::ProducerIds(told.map_err(|refused| refused.error))),
            Asked::AlterPartition(change) => self.alter_isr(&change).map(Reply::IsrAltered),
            Asked::Quorum { .. } | Asked::ChangeVoters(_) | Asked::ByClient(..) => return None,
        })
    }

    fn registration_request(&self, broker: &Broker, incarnation: IncarnationId) -> BrokerRegistrationRequest {
        let member = self.links.member();
        let endpoint = |name: &str, address: &Address| Endpoint {
            name: name.into(),
            host: address.host.as_str().into(),
            port: address.port,
            security_protocol: 0,
        };
        let catalog = &broker.topics().catalog;
        BrokerRegistrationRequest {
            cluster_id: member.cluster_id.clone(),
            broker: member.key.id,
            incarnation,
            listeners: vec![endpoint(CLIENT_LISTENER, &catalog.address), endpoint(LISTENER_NAME, &member.address)],
            features: features_up_to(self.options.kraft_version_max),
            rack: Some(catalog.started_config().rack.as_str()).filter(|rack| !rack.is_empty()).map(Into::into),
            directories: vec![self.directory],
            cordoned_directories: None,
            previous_epoch: broker.topics().dir.previous_broker_epoch(),
        }
    }

    /// A broker asks, here where the controller should be.
    pub(super) fn on_asked_by_broker(
        &mut self,
        turn: &mut Turn<'_>,
        broker: &mut Broker,
        request: RequestId,
        asked: Asked,
    ) {
        if let Some(refusal) = self.controller.check_ready().err().and_then(|error| asked.refusal(error)) {
            return broker.answer_peer(turn, request, refusal);
        }
        let moment = self.moment(turn);
        if let Some(decision) = self.decide_for(moment, asked) {
            self.carry(turn, broker, decision.map(|reply| Due::Peer(request, reply)));
        }
    }

    /// A broker that was asked for an id and had none asks for more.
    fn ask_for_producer_ids(&mut self, turn: &mut Turn<'_>, broker: &mut Broker) -> bool {
        let is_registered = self.registration.as_ref().filter(|registration| registration.broker_epoch() >= 0);
        let Some(broker_epoch) = is_registered.map(Registration::broker_epoch) else { return false };
        if !broker.wants_producer_ids() {
            return false;
        }
        let wants = WantsProducerIds { broker: self.log.me().id, broker_epoch };
        self.ask_controller(turn, broker, Errand::ProducerIds(wants));
        true
    }

    fn on_life(&mut self, turn: &mut Turn<'_>, broker: &mut Broker, before: Life) {
        let Some(registration) = &self.registration else { return };
        let epoch = registration.broker_epoch();
        match (before, registration.life()) {
            (Life::Running, Life::Recovering) => turn.note(Event::BrokerFenced { epoch }),
            (_, Life::Running) => turn.note(Event::BrokerUnfenced { epoch }),
            (_, Life::Left) => turn.note(Event::BrokerLeft { epoch }),
            _ => {}
        }
        if self.life() == Some(Life::Running) {
            self.closes_at = None;
            broker.open_to_clients();
            if !std::mem::replace(&mut self.was_ready, true) {
                turn.effects.push(Effect::Answer(NodeAnswer::Ready));
            }
        }
    }

    /// Who cannot write the metadata log would tell its clients of the cluster as it was, for ever (decision 40).
    pub(super) fn on_others_going_on(&self, turn: &mut Turn<'_>, broker: &mut Broker) {
        if self.closes_at.is_some_and(|at| at <= turn.now.monotonic) {
            broker.close_to_clients(turn);
        }
    }

    /// What the controller said to this broker, or why it said nothing.
    pub(super) fn on_controller_heard(
        &mut self,
        turn: &mut Turn<'_>,
        broker: &mut Broker,
        errand: Errand,
        what: Result<Answered, Lost>,
    ) {
        let is_behind = matches!(&what, Ok(Answered::Heartbeat(told)) if !told.is_caught_up) && !self.is_controller();
        // No leader calls on who does not vote.
        if is_behind || (what.is_err() && !self.log.is_voter()) {
            self.on_others_going_on(turn, broker);
        }
        match (errand, what) {
            (Errand::Register(asked), Ok(Answered::Registered(epoch))) => {
                self.on_registered(turn, broker, (asked.incarnation, Ok(epoch)));
            }
            (Errand::Register(asked), Err(Lost::Refused(error))) => {
                self.on_registered(turn, broker, (asked.incarnation, Err(error)));
            }
            (Errand::Heartbeat(said), Ok(Answered::Heartbeat(told))) => {
                self.on_heartbeat_told(turn, broker, (said.epoch, Ok(told)));
            }
            (Errand::Heartbeat(said), Err(Lost::Refused(error))) => {
                self.on_heartbeat_told(turn, broker, (said.epoch, Err(error)));
            }
            (Errand::ProducerIds(_), Ok(Answered::ProducerIds(block))) => broker.on_producer_ids(Some(block)),
            (Errand::ProducerIds(_), _) => broker.on_producer_ids(None),
            (Errand::AlterPartition(change), Ok(Answered::IsrAltered(told))) => {
                self.on_isr_altered(turn, broker, &change, Some(&told));
            }
            (Errand::AlterPartition(change), _) => self.on_isr_altered(turn, broker, &change, None),
            _ => {
                if let Some(registration) = &mut self.registration {
                    registration.on_unanswered(turn.now.monotonic);
                }
            }
        }
    }

    fn on_registered(
        &mut self,
        turn: &mut Turn<'_>,
        broker: &mut Broker,
        told: (IncarnationId, Result<BrokerEpoch, ErrorCode>),
    ) {
        let Some(registration) = &mut self.registration else { return };
        let is_taken = registration.on_registered(turn.rng, turn.now.monotonic, told);
        if let (true, Ok(epoch)) = (is_taken, told.1) {
            broker.dir_mut().set_broker_epoch(epoch);
            turn.note(Event::BrokerRegistered { epoch });
        }
    }

    fn on_heartbeat_told(
        &mut self,
        turn: &mut Turn<'_>,
        broker: &mut Broker,
        told: (BrokerEpoch, Result<HeartbeatTold, ErrorCode>),
    ) {
        let Some(registration) = &mut self.registration else { return };
        let before = registration.life();
        if registration.on_heartbeat(turn.rng, turn.now.monotonic, told) {
            self.on_life(turn, broker, before);
        }
    }

    /// Brokers that do not vote tell where they are when they register: who follows one of them has to reach it.
    pub(super) fn learn_brokers(&mut self, turn: &mut Turn<'_>) {
        for broker in self.controller.image().brokers().values() {
            if let Some(listener) = broker.listeners.iter().find(|listener| &*listener.name == LISTENER_NAME) {
                let address = Address { host: listener.host.to_string(), port: listener.port };
                self.links.learn(turn, broker.id, &address);
            }
        }
    }
}
