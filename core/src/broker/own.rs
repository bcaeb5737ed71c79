//! What coordinators and leaders have to do with each other: asked of another broker, or of this one as if it were another.

use super::{
    Broker,
    api::{Ask, Handled, decode},
    handlers,
    peer::{Answered, Errand, Lost},
    request_queue::Request,
    wait::{Released, asking::Verified},
};
use crate::{
    effect::{Frame, Listener},
    ids::*,
    sorted::SortedMap,
    trace::event::CloseReason,
    turn::Turn,
    wire::{Api, RequestHead, limits},
};

/// No host gives this one.
pub(super) const CONNECTION: ConnectionId = ConnectionId(u64::MAX);

#[derive(Clone, Debug, Default)]
pub(super) struct OwnErrands {
    /// Of this broker to itself.
    asked: SortedMap<RequestId, Errand>,
    heard: Vec<(Errand, Result<Answered, Lost>)>,
    /// For others.
    outgoing: Vec<(BrokerId, Errand)>,
}

impl OwnErrands {
    /// Whether this broker asks it itself.
    pub fn is_own(&self, request: RequestId) -> bool {
        self.asked.contains_key(&request)
    }
}

impl Broker {
    /// What other brokers are to be asked now. Each ends in `on_heard`.
    pub fn take_errands(&mut self) -> Vec<(BrokerId, Errand)> {
        std::mem::take(&mut self.own.outgoing)
    }

    /// A broker answered, or did not.
    pub fn on_heard(&mut self, turn: &mut Turn<'_>, errand: Errand, what: Result<Answered, Lost>) {
        match (errand, what) {
            (Errand::Ask(request, _), what) => {
                let told = what
                    .and_then(|what| if let Answered::Asked(told) = what { Ok(told) } else { Err(Lost::Unreadable) });
                self.waits.asking.on_answer(turn, &self.topics, request, told);
            }
            (Errand::Mark(markings), Ok(Answered::Marked(marked))) => {
                self.transactions.on_marked(turn, &markings, Some(&marked));
            }
            (Errand::Mark(markings), _) => self.transactions.on_marked(turn, &markings, None),
            _ => {}
        }
        let released = self.transactions.carry_out(turn, &mut self.topics);
        self.answer_all(turn, released);
    }

    /// Sends out who is to be asked, and goes on with what was heard. True if something was done here.
    pub(super) fn run_errands(&mut self, turn: &mut Turn<'_>) -> bool {
        let mut errands = self.waits.asking.take_errands(turn, &mut self.topics);
        errands.extend(self.transactions.take_markings(turn, &mut self.topics));
        let released = self.transactions.carry_out(turn, &mut self.topics);
        let mut has_worked = !released.is_empty();
        self.answer_all(turn, released);
        for (to, errand) in errands {
            match to == self.topics.catalog.broker {
                true => {
                    // Whoever waits for what it appends is to be told.
                    has_worked = true;
                    self.ask_self(turn, errand);
                }
                false => self.own.outgoing.push((to, errand)),
            }
        }
        for (errand, what) in std::mem::take(&mut self.own.heard) {
            has_worked = true;
            self.on_heard(turn, errand, what);
        }
        for (ask, body, verified) in self.waits.asking.take_verified() {
            has_worked = true;
            let released = self.go_on(turn, ask, body, verified);
            self.answer_all(turn, released);
        }
        while let Some((ask, body)) = self.waits.take_from_behind(turn) {
            has_worked = true;
            let handled = handlers::on_produce(turn, &mut self.topics, &mut self.waits, (ask, body), None);
            self.answer_all(turn, vec![(ask, handled.unwrap_or_else(Handled::Close))]);
        }
        has_worked
    }

    fn ask_self(&mut self, turn: &mut Turn<'_>, errand: Errand) {
        let Some(letter) = errand.own_letter() else { return };
        let head = RequestHead::decode(letter.frame.clone(), Listener::Broker, limits::PLAIN_FRAME_BYTES_MAX as u32);
        let Ok((RequestHead { api, version, correlation, client_id }, body)) = head else {
            return self.own.heard.push((errand, Err(Lost::Unreadable)));
        };
        let request = turn.next_request();
        let ask = Ask { request, connection: CONNECTION, listener: Listener::Broker, api, version, correlation };
        self.own.asked.insert(request, errand);
        self.handle(turn, Request { ask, frame: letter.frame, body, host: letter.host, client_id });
    }

    pub(super) fn on_own_answer(&mut self, ask: Ask, frame: Option<Frame>) {
        let Some(errand) = self.own.asked.remove(&ask.request) else { return };
        let body = frame.and_then(|frame| errand.split(frame.to_bytes().slice(4..)));
        let what = body.ok_or(Lost::Unreadable).and_then(|(_, body)| errand.read(body));
        self.own.heard.push((errand, what));
    }

    /// The transaction's coordinator was asked.
    fn go_on(&mut self, turn: &mut Turn<'_>, ask: Ask, body: bytes::Bytes, verified: Verified) -> Released {
        let handled = match ask.api {
            Api::TxnOffsetCommit => decode(ask, body)
                .map(|request| self.groups.on_txn_offset_commit(turn, &self.topics, ask, &request, &verified)),
            _ => handlers::on_produce(turn, &mut self.topics, &mut self.waits, (ask, body), Some(verified)),
        };
        let mut released = vec![(ask, handled.unwrap_or_else(Handled::Close))];
        released.extend(self.groups.carry_out(turn, &mut self.topics));
        released
    }

    pub(super) fn take_offsets(&mut self, turn: &mut Turn<'_>, request: Request) -> Released {
        let Request { ask, body, .. } = request;
        let asked = match decode(ask, body.clone()) {
            Ok(asked) => asked,
            Err(why) => return vec![(ask, Handled::Close(why))],
        };
        match self.groups.ask_of_offsets(turn, &mut self.topics, ask, &asked) {
            Some(asking) => vec![(ask, self.waits.asking.park(turn, ask, body, asking))],
            None => self.go_on(turn, ask, body, Verified::default()),
        }
    }

    pub(super) fn take_markers(&mut self, turn: &mut Turn<'_>, request: Request) -> Released {
        let ask = request.ask;
        let decoded: Result<_, CloseReason> = decode(ask, request.body);
        let waits = (&mut self.groups, &mut self.waits.produce);
        let handled = decoded.map(|request| self.topics.on_write_txn_markers(turn, ask, &request, waits));
        vec![(ask, handled.unwrap_or_else(Handled::Close))]
    }
}
