//! What a client sends: whatever waits and can go, at the end of every turn.
//!
//! Nothing waits without a reason that ends by itself: an answer that is due, a dial that is under way (both have their
//! deadline), or a rest (which sets `Turn::wake`).

use super::{
    CallId, ClientError, Question,
    calls::Call,
    connection::{Connection, Errand, Purpose},
    dispatch::Target,
    links::Lane,
    metadata::{Metadata, Place},
    state::State,
    turn::Turn,
};
use crate::{effect::Address, wire::Api};

impl State {
    pub fn send_what_waits(&mut self, turn: &mut Turn<'_>) {
        for address in self.links.take_failed() {
            self.metadata.forget_leaders_at(&address);
            self.give_up_at(turn, &address);
            self.producer.on_unreachable(|broker| self.metadata.address(broker) == Some(&address));
        }
        let addresses = self.addresses(turn);
        // What the last walk wanted goes before this one's calls, or they might take its place forever.
        self.send_own(turn, &addresses);
        self.metadata.begin_walk();
        self.producer.idempotence.begin_walk();
        for id in self.calls.waiting() {
            self.send(turn, id, &addresses);
        }
        self.producer.drive(turn, &mut self.links, &mut self.metadata);
        self.producer.drive_transaction(turn, &mut self.links, &mut self.metadata, &addresses);
        self.send_own(turn, &addresses);
        self.metadata.end_turn();
        self.producer.idempotence.end_turn();
    }

    /// Nobody answers there, and what waits for just that broker is for its asker to ask elsewhere.
    fn give_up_at(&mut self, turn: &mut Turn<'_>, address: &Address) {
        for id in self.calls.waiting() {
            let question = self.calls.get(id).map(|call| &call.question);
            let broker = question.filter(|question| question.is_asked_once()).map(Question::target);
            if let Some(Target::Broker(broker)) = broker
                && self.metadata.address(broker) == Some(address)
            {
                let why = self.links.trouble.clone().unwrap_or(ClientError::Disconnected);
                self.finish(turn, id, Err(why));
            }
        }
    }

    /// Anyone who may be asked what any broker knows: those that are known, and those to begin with.
    fn addresses(&self, turn: &Turn<'_>) -> Vec<Address> {
        let mut addresses: Vec<Address> = self.metadata.addresses().cloned().collect();
        // A second opinion is to come from the next in turn, and not from one that the cluster has left out.
        let believed = self.links.believed_too_long(turn.now.monotonic).filter(|it| !self.doubted.contains(it));
        let place = addresses.iter().position(|address| Some(address) == believed);
        addresses.rotate_left(place.unwrap_or(0));
        for address in turn.options.bootstrap.iter().filter(|_| place.is_none()) {
            if !addresses.contains(address) {
                addresses.push(address.clone());
            }
        }
        if addresses.iter().any(|address| !self.doubted.contains(address)) {
            addresses.retain(|address| !self.doubted.contains(address));
        }
        addresses
    }

    /// Sends the client's own questions.
    fn send_own(&mut self, turn: &mut Turn<'_>, addresses: &[Address]) {
        let Self { links, metadata, producer, .. } = self;
        let idempotence = &mut producer.idempotence;
        let deadline = turn.now.monotonic + turn.options.request_timeout;
        let errand = |api, purpose| Errand { api, purpose, deadline, version_max: i16::MAX, is_answered: true };
        if metadata.is_due(turn)
            && let Some(connection) = links.any(turn, addresses, Lane::Ask)
            && let Err(why) = connection.send(turn, errand(Api::Metadata, Purpose::Metadata), |head| metadata.ask(head))
        {
            metadata.on_lost(turn);
            links.trouble = Some(why);
        }
        if idempotence.is_due(turn)
            && let Some(connection) = links.any(turn, addresses, Lane::Ask)
            && let Err(why) =
                connection.send(turn, errand(Api::InitProducerId, Purpose::ProducerId), |head| idempotence.ask(head))
        {
            idempotence.on_lost(turn, why);
        }
    }

    fn send(&mut self, turn: &mut Turn<'_>, id: CallId, addresses: &[Address]) {
        let Self { calls, links, metadata, .. } = self;
        let Some(call) = calls.get_mut(id) else { return };
        if call.from > turn.now.monotonic {
            return turn.wake_at(call.from);
        }
        let place = match find(metadata, turn, &call.question) {
            Ok(Some(place)) => place,
            Ok(None) => return,
            Err(why) => return self.rest_or_finish(turn, id, why),
        };
        // Any broker forwards to the controller: the one that is named for that is passed over where it is doubted.
        let is_forwarded = matches!(call.question.target(), Target::Controller);
        let connection = match place.address.as_ref().filter(|address| !is_forwarded || addresses.contains(address)) {
            Some(address) => links.ready(turn, address, call.lane),
            None => links.any(turn, addresses, call.lane),
        };
        let Some(connection) = connection else { return };
        match (write(turn, connection, id, call, &place), connection.id()) {
            (Ok(()), connection) => calls.sent(id, connection, place),
            (Err(why), _) => self.finish(turn, id, Err(why)),
        }
    }
}

/// Where the question goes. `None`: that will be asked for.
fn find(metadata: &mut Metadata, turn: &Turn<'_>, question: &Question) -> Result<Option<Place>, ClientError> {
    match question.target() {
        Target::Any => Ok(Some(Place::default())),
        Target::Controller => metadata.controller(),
        Target::Broker(broker) => metadata.broker(broker),
        Target::Leader(topic, partition) => metadata.leader(turn, topic, partition).map_err(ClientError::from),
    }
}

/// Writes the call's request.
fn write(
    turn: &mut Turn<'_>,
    connection: &mut Connection,
    id: CallId,
    call: &Call,
    place: &Place,
) -> Result<(), ClientError> {
    let options = turn.options;
    let patience = match &call.question {
        Question::Heartbeat { within, .. } => options.request_timeout.min(*within),
        question => options.request_timeout.saturating_add(question.wait()),
    };
    let errand = Errand {
        api: call.question.api(),
        purpose: Purpose::Call(id),
        deadline: turn.now.monotonic + patience,
        version_max: call.question.version_max(place),
        is_answered: true,
    };
    connection.send(turn, errand, |head| call.question.request(options, head, place))
}
