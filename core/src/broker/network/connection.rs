//! One connection: what it delivered, what of it is in hand, and the answers that wait for those before them.

use std::{
    collections::VecDeque,
    net::{IpAddr, Ipv4Addr},
};

use bytes::Bytes;

use super::room::Room;
use crate::{
    broker::{api::Ask, request_queue::Request},
    effect::{Frame, Listener},
    ids::{ConnectionId, RequestId},
    time::Instant,
    trace::{Event, event::CloseReason},
    turn::Turn,
    wire::{Api, FrameSplitter, HeaderError, RequestHead, produce::ProduceRequest},
};

/// Bytes of answers that a connection gets at one moment before it rests: a few bytes may ask for very many, again and again.
const SHARE_BYTES: u64 = 4 << 20;
/// What the least answer counts for.
const ANSWER_BYTES_MIN: u64 = 4 << 10;
/// So much may wait for as long as it wishes: of all connections together it leaves room.
const MODEST_BYTES: u64 = 16 << 10;

/// What a request ended with.
#[derive(Clone, Debug)]
pub(super) enum Answer {
    Frame(Frame),
    /// Nobody expects one (acks=0).
    Nothing,
}

/// What a connection has for the request queue.
#[derive(Debug)]
pub(super) enum Next {
    Request(Request),
    /// No whole frame is there.
    Nothing,
    /// Those before it must be answered first, or it waits for memory.
    Held,
    /// It has had its share of answers for the moment.
    Resting,
    Close(CloseReason),
}

#[derive(Clone, Debug)]
pub(super) struct Connection {
    pub id: ConnectionId,
    pub listener: Listener,
    host: IpAddr,
    pub processor: u32,
    /// When it last had a whole request, or an answer. Bytes that never make a frame do not keep it alive.
    pub last_active: Instant,
    pub is_paused: bool,
    /// Its peer has closed it, and had sent requests before that which go on without it.
    pub is_left: bool,
    /// It is in the network's line of runnable ones.
    pub is_runnable: bool,
    /// When it was answered last, and how many bytes at that moment.
    answered: (Instant, u64),
    splitter: FrameSplitter,
    /// Of the frame under way, or of `held`.
    reserved: u64,
    reserved_at: Instant,
    /// Read, and not yet allowed to go on.
    held: Option<Request>,
    in_hand: VecDeque<InHand>,
}

#[derive(Clone, Debug)]
struct InHand {
    request: RequestId,
    api: Api,
    bytes: u64,
    wants_answer: bool,
    answer: Option<Answer>,
}

impl Connection {
    pub fn new(id: ConnectionId, (listener, peer): (Listener, &str), processor: u32, now: Instant) -> Self {
        Self {
            id,
            listener,
            host: host_of(peer),
            processor,
            last_active: now,
            is_paused: false,
            is_left: false,
            is_runnable: false,
            answered: (now, 0),
            splitter: FrameSplitter::default(),
            reserved: 0,
            reserved_at: now,
            held: None,
            in_hand: VecDeque::new(),
        }
    }

    pub fn on_bytes(&mut self, bytes: Bytes) {
        self.splitter.push(bytes);
    }

    /// Bytes delivered that no request holds.
    pub fn buffered(&self) -> u64 {
        self.splitter.buffered()
    }

    pub fn in_hand(&self) -> usize {
        self.in_hand.len()
    }

    /// Whether something was delivered that is not done yet.
    pub fn has_more(&self) -> bool {
        !self.in_hand.is_empty() || self.held.is_some() || self.buffered() > 0
    }

    /// Whether something is in hand that a producer with acks=0 would not leave behind.
    pub fn needs_peer(&self) -> bool {
        self.in_hand.iter().any(|request| request.wants_answer && request.api != Api::Metadata)
    }

    /// Requests in hand that have no answer yet.
    pub fn unanswered(&self) -> impl Iterator<Item = RequestId> {
        self.in_hand.iter().filter(|request| request.answer.is_none()).map(|request| request.request)
    }

    /// Bytes that the network has set aside for it.
    pub fn memory(&self) -> u64 {
        self.reserved + self.in_hand.iter().map(|request| request.bytes).sum::<u64>()
    }

    /// Since when a frame has its room, if all that is missing is the peer's bytes.
    pub fn awaited_since(&self) -> Option<Instant> {
        (self.reserved > 0 && self.held.is_none() && !self.is_runnable).then_some(self.reserved_at)
    }

    /// Since when it has much set aside for requests that may wait as long as they ask to. Records are not meant: theirs is no wish.
    pub fn hoarding_since(&self) -> Option<Instant> {
        let is_records = |request: &InHand| request.api == Api::Produce;
        let held = self.held.as_ref().map_or(0, |_| self.reserved);
        let waiting = self.in_hand.iter().filter(|request| !is_records(request)).map(|request| request.bytes);
        (held + waiting.sum::<u64>() > MODEST_BYTES).then_some(self.last_active)
    }

    pub fn on_answered(&mut self, now: Instant, bytes: u64) {
        let before = if self.answered.0 == now { self.answered.1 } else { 0 };
        self.answered = (now, before + bytes.max(ANSWER_BYTES_MIN));
    }

    /// The next request, if there is one and it may go on.
    pub fn next(&mut self, turn: &mut Turn<'_>, bytes_max: u32, in_hand_max: u32, room: &mut Room) -> Next {
        // What comes next may be the end of one that was left, which would take along what waits before its append.
        let in_hand_max = if self.is_left { 1 } else { in_hand_max };
        if self.in_hand.len() >= in_hand_max as usize {
            return Next::Held;
        }
        if self.answered >= (turn.now.monotonic, SHARE_BYTES) && self.buffered() > 0 {
            return Next::Resting;
        }
        if self.held.is_none() {
            match self.read(turn, bytes_max, room) {
                Ok(Next::Request(request)) => self.held = Some(request),
                Ok(other) => return other,
                Err(why) => return Next::Close(why),
            }
        }
        let Some(request) = &self.held else { return Next::Nothing };
        let Ask { request: id, api, version, .. } = request.ask;
        let wants_answer =
            api != Api::Produce || !matches!(ProduceRequest::acks_of(request.body.clone(), version), Ok(0));
        // Only a Produce may follow, and only Produces: they are appended and answered in the order of the queue. And only its like:
        // when their peer leaves, those that want an answer end, and the others go on.
        let may_follow =
            |before: &InHand| api == Api::Produce && (before.api, before.wants_answer) == (api, wants_answer);
        let Some(request) = self.held.take_if(|_| self.in_hand.iter().all(may_follow)) else { return Next::Held };
        let bytes = std::mem::take(&mut self.reserved);
        self.in_hand.push_back(InHand { request: id, api, bytes, wants_answer, answer: None });
        Next::Request(request)
    }

    fn read(&mut self, turn: &mut Turn<'_>, bytes_max: u32, room: &mut Room) -> Result<Next, CloseReason> {
        let bad_length = |_| CloseReason::FrameLength;
        let Some(bytes) = self.splitter.frame_bytes(bytes_max).map_err(bad_length)? else {
            return Ok(Next::Nothing);
        };
        if self.reserved == 0 {
            let (now, bytes) = (turn.now.monotonic, u64::from(bytes));
            if !room.take(now, self.id, bytes, self.buffered() >= bytes) {
                return Ok(Next::Held);
            }
            (self.reserved, self.reserved_at) = (bytes, now);
        }
        let Some(frame) = self.splitter.next_frame(bytes_max).map_err(bad_length)? else { return Ok(Next::Nothing) };
        let (head, body) = RequestHead::decode(frame.clone(), self.listener, bytes_max).map_err(|why| match why {
            HeaderError::UnknownApi(_) => CloseReason::UnknownApi,
            HeaderError::UnsupportedVersion(..) => CloseReason::UnsupportedVersion,
            HeaderError::Undecodable => CloseReason::Undecodable,
        })?;
        self.last_active = turn.now.monotonic;
        let RequestHead { api, version, correlation, client_id } = head;
        let (request, connection, listener) = (turn.next_request(), self.id, self.listener);
        turn.note(Event::RequestReceived {
            request,
            connection,
            processor: self.processor,
            api_key: api.key(),
            api_version: version,
            correlation,
            bytes,
            peer: listener == Listener::Broker,
        });
        Ok(Next::Request(Request {
            ask: Ask { request, connection, listener, api, version, correlation },
            frame,
            body,
            host: self.host,
            client_id,
        }))
    }

    pub fn set_answer(&mut self, request: RequestId, answer: Answer) {
        let waiting = self.in_hand.iter_mut().find(|in_hand| in_hand.request == request);
        debug_assert!(waiting.as_ref().is_some_and(|waiting| waiting.answer.is_none()), "P1: one answer per request");
        if let Some(waiting) = waiting {
            waiting.answer = Some(answer);
        }
    }

    /// The first request in hand, if it has its answer: the request, its bytes, the answer.
    pub fn next_answer(&mut self) -> Option<(RequestId, u64, Answer)> {
        self.in_hand.front()?.answer.as_ref()?;
        let done = self.in_hand.pop_front()?;
        Some((done.request, done.bytes, done.answer?))
    }
}

/// Of a peer as its transport names it: `127.0.0.1:40000`, `[::1]:40000`. Whoever has no address is on this machine.
fn host_of(peer: &str) -> IpAddr {
    let host = peer.rsplit_once(':').map_or(peer, |(host, _)| host).trim_matches(['[', ']']);
    host.parse().unwrap_or(IpAddr::V4(Ipv4Addr::LOCALHOST))
}
