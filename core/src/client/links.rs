//! Every connection of a client: whom it leads to, what it is for, when it is dialled.
//!
//! A connection is dialled when something waits for it. An address that could not be reached, or that closed its
//! connection, rests before it is dialled again.

use std::time::Duration;

use super::{CallId, ClientError, connection::Connection, connection::Purpose, turn::Turn};
use crate::{
    effect::{Address, Effect},
    ids::{ConnectionId, DialId},
    sorted::{SortedMap, SortedSet},
    time::Instant,
};

/// What a connection is for. A broker answers one request of a connection after the other, so that what may wait there
/// has connections of its own, as the Java client's producer, consumer and admin have.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Lane {
    Ask,
    Produce,
    /// What waits for the other members of a group.
    Group,
    /// A long poll, one at a time for as long as there are lanes.
    Fetch(u8),
}

/// For how long others are asked first than a broker that could not help.
const HELPLESS: Duration = Duration::from_secs(10);
/// For how long a connection to another is waited for in the place of a silent one. That may never answer either.
const ANOTHER: Duration = Duration::from_millis(250);
/// For how long one broker alone tells who leads. Cut off from the others, it answers at once and names itself for ever; they do not
/// name it at all. The Java client gets away from it by chance (`leastLoadedNode`).
const BELIEVED: Duration = Duration::from_secs(30);

/// Requests that a connection has under way, but for the producer's.
const IN_FLIGHT_MAX: u32 = 5;

type Route = (Address, Lane);

#[derive(Clone, Debug)]
enum Link {
    Dialling { dial: DialId, deadline: Instant },
    Open(Box<Connection>),
}

/// Failures of an address since it last answered, and how long it rests.
#[derive(Clone, Copy, Debug)]
struct Rest {
    failures: u32,
    until: Instant,
}

/// A broker that could not do what any broker can, cut off from the others as it may be.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Helpless {
    /// Others are asked first until then.
    until: Instant,
    /// It has let a request time out, and would name itself as the leader again over another lane. One that has only refused is
    /// worth asking once more: every broker does so until it has fetched its first producer ids.
    is_silent: bool,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Links {
    links: SortedMap<Route, Link>,
    /// Exactly the connections of `links`.
    routes: SortedMap<ConnectionId, Route>,
    rests: SortedMap<Address, Rest>,
    helpless: SortedMap<Address, Helpless>,
    /// Until when the one is waited for that was last dialled in their place.
    another_by: Instant,
    /// Who has answered Metadata last, and from when on another is to be asked.
    informant: Option<(Address, Instant)>,
    next_dial: u64,
    /// Addresses that failed and are not taken yet.
    failed: Vec<Address>,
    /// Why the last address that failed did.
    pub trouble: Option<ClientError>,
}

impl Links {
    /// The connection, if it can take one more request. If there is none, it is dialled.
    pub fn ready(&mut self, turn: &mut Turn<'_>, address: &Address, lane: Lane) -> Option<&mut Connection> {
        let route = (address.clone(), lane);
        match self.links.get(&route) {
            None => {
                self.dial(turn, route);
                None
            }
            Some(Link::Dialling { .. }) => None,
            Some(Link::Open(_)) => self.with_room(turn, &route),
        }
    }

    /// The connection to any of `addresses`: of those that could help lately, or else could not for longest, the one with the
    /// fewest requests under way, if it can take one more. If there is none and none is being dialled, the address that failed
    /// least is.
    pub fn any(&mut self, turn: &mut Turn<'_>, addresses: &[Address], lane: Lane) -> Option<&mut Connection> {
        let now = turn.now.monotonic;
        self.helpless.retain(|_, helpless| helpless.until > now);
        let routes = || addresses.iter().map(|address| (address.clone(), lane));
        let believed_too_long = |address: &Address| {
            (self.believed_too_long(now) == Some(address)).then_some(Helpless { until: now, is_silent: true })
        };
        let rank = |route: &Route| match self.links.get(route)? {
            Link::Open(connection) if connection.is_ready() => Some((
                self.helpless.get(&route.0).copied().or_else(|| believed_too_long(&route.0)),
                connection.in_flight(),
            )),
            _ => None,
        };
        let best = routes().filter_map(|route| rank(&route).map(|rank| (rank, route))).min_by_key(|(rank, _)| *rank);
        if let Some(((helpless, _), route)) = best {
            let is_new = |other: &Route| !self.links.contains_key(other) && !self.helpless.contains_key(&other.0);
            let is_rested = |other: &Route| self.rests.get(&other.0).is_none_or(|rest| rest.until <= now);
            let is_coming = |other: Route| {
                other != route && self.links.contains_key(&other) && !self.helpless.contains_key(&other.0)
            };
            let mut is_awaited = now < self.another_by && routes().any(is_coming);
            let other = routes().find(|other| is_new(other) && is_rested(other));
            if let Some(other) = other.filter(|_| helpless.is_some() && !is_awaited) {
                self.dial(turn, other);
                (self.another_by, is_awaited) = (now + ANOTHER, true);
            }
            if helpless.is_some_and(|helpless| helpless.is_silent) && is_awaited {
                turn.wake_at(self.another_by);
                return None;
            }
            return self.with_room(turn, &route);
        }
        if routes().any(|route| self.links.contains_key(&route)) {
            return None;
        }
        let rested = |route: &Route| {
            let rest = self.rests.get(&route.0);
            (rest.map_or(Instant(0), |rest| rest.until), rest.map_or(0, |rest| rest.failures))
        };
        let is_due = |route: &Route| rested(route).0 <= turn.now.monotonic;
        let due = routes().filter(is_due).min_by_key(|route| rested(route).1);
        match due.or_else(|| routes().min_by_key(|route| rested(route).0)) {
            Some(route) => self.dial(turn, route),
            None => self.trouble = Some(ClientError::Unreachable("no address is known".to_owned())),
        }
        None
    }

    fn with_room(&mut self, turn: &Turn<'_>, route: &Route) -> Option<&mut Connection> {
        let in_flight_max = if route.1 == Lane::Produce { turn.options.producer.in_flight_max } else { IN_FLIGHT_MAX };
        match self.links.get_mut(route) {
            Some(Link::Open(connection)) => {
                let has_room = connection.is_ready() && connection.in_flight() < in_flight_max;
                has_room.then_some(&mut **connection)
            }
            _ => None,
        }
    }

    fn dial(&mut self, turn: &mut Turn<'_>, route: Route) {
        if let Some(rest) = self.rests.get(&route.0).filter(|rest| rest.until > turn.now.monotonic) {
            return turn.wake_at(rest.until);
        }
        self.next_dial += 1;
        let dial = DialId(self.next_dial);
        turn.effects.push(Effect::Dial { dial, address: route.0.clone() });
        self.links.insert(route, Link::Dialling { dial, deadline: turn.now.monotonic + turn.options.dial_timeout });
    }

    fn dialled(&self, dial: DialId) -> Option<Route> {
        let is_it = |link: &Link| matches!(link, Link::Dialling { dial: dialled, .. } if *dialled == dial);
        self.links.iter().find(|(_, link)| is_it(link)).map(|(route, _)| route.clone())
    }

    pub fn on_dialled(&mut self, turn: &mut Turn<'_>, dial: DialId, connection: ConnectionId) {
        // It was given up meanwhile.
        let Some(route) = self.dialled(dial) else { return turn.effects.push(Effect::Close { connection }) };
        self.routes.insert(connection, route.clone());
        self.links.insert(route, Link::Open(Box::new(Connection::open(turn, connection))));
    }

    pub fn on_dial_failed(&mut self, turn: &mut Turn<'_>, dial: DialId, why: String) {
        if let Some(route) = self.dialled(dial) {
            self.links.remove(&route);
            self.rest(turn, route.0, ClientError::Unreachable(why));
        }
    }

    pub fn get_mut(&mut self, connection: ConnectionId) -> Option<&mut Connection> {
        match self.links.get_mut(self.routes.get(&connection)?) {
            Some(Link::Open(connection)) => Some(connection),
            _ => None,
        }
    }

    /// The broker has told its versions or answered a request: it is well.
    pub fn on_answered(&mut self, connection: ConnectionId) {
        if let Some((address, _)) = self.routes.get(&connection) {
            self.rests.remove(address);
            self.trouble = None;
        }
    }

    /// The broker has answered Metadata. If it was believed too long there was no other, and it has its time anew.
    pub fn on_informed(&mut self, turn: &mut Turn<'_>, connection: ConnectionId) {
        let Some((address, _)) = self.routes.get(&connection).cloned() else { return };
        let before = self.believed_too_long(turn.now.monotonic).cloned();
        if before.is_some() || self.informant.as_ref().is_none_or(|(last, _)| *last != address) {
            self.informant = Some((address.clone(), turn.now.monotonic + BELIEVED));
        }
        // When its turn comes again, a handshake is to show that it still answers.
        if let Some(before) = before.filter(|before| *before != address) {
            self.hang_up_if_idle(turn, &(before, Lane::Ask));
        }
    }

    /// Who alone has told of the cluster for too long. It is passed over as a silent one is.
    pub fn believed_too_long(&self, now: Instant) -> Option<&Address> {
        self.informant.as_ref().filter(|(_, until)| *until <= now).map(|(address, _)| address)
    }

    /// The broker answered that it cannot do now what any broker can.
    pub fn on_helpless(&mut self, turn: &Turn<'_>, connection: ConnectionId) {
        if let Some((address, _)) = self.routes.get(&connection) {
            self.helpless.insert(address.clone(), Helpless { until: turn.now.monotonic + HELPLESS, is_silent: false });
            self.informant.take_if(|(informant, _)| informant == address);
        }
    }

    /// Whom the answers that will not come were for.
    pub fn on_closed(&mut self, turn: &mut Turn<'_>, connection: ConnectionId, why: ClientError) -> Vec<Purpose> {
        let Some(route) = self.routes.remove(&connection) else { return Vec::new() };
        let link = self.links.remove(&route);
        self.rest(turn, route.0, why);
        match link {
            Some(Link::Open(connection)) => connection.into_purposes(),
            _ => Vec::new(),
        }
    }

    /// Ends a connection. Whom the answers that will not come were for.
    pub fn close(&mut self, turn: &mut Turn<'_>, connection: ConnectionId, why: ClientError) -> Vec<Purpose> {
        turn.effects.push(Effect::Close { connection });
        self.on_closed(turn, connection, why)
    }

    /// The call's answer is for nobody. A long poll that is alone on its connection ends with it: the next one need not
    /// wait for it, and its broker forgets it.
    pub fn abandon(&mut self, turn: &mut Turn<'_>, connection: ConnectionId, call: CallId) {
        let Some(route) = self.routes.get(&connection).cloned() else { return };
        let Some(Link::Open(open)) = self.links.get_mut(&route) else { return };
        open.abandon(call);
        if matches!(route.1, Lane::Fetch(_)) && open.in_flight() == 1 {
            self.hang_up(turn, &route);
        }
    }

    fn hang_up_if_idle(&mut self, turn: &mut Turn<'_>, route: &Route) {
        if self.links.get(route).is_some_and(|link| link.deadline().is_none()) {
            self.hang_up(turn, route);
        }
    }

    /// Without holding it against the broker. Whom the answers that will not come were for.
    fn hang_up(&mut self, turn: &mut Turn<'_>, route: &Route) -> Vec<Purpose> {
        let Some(Link::Open(connection)) = self.links.remove(route) else { return Vec::new() };
        self.routes.remove(&connection.id());
        turn.effects.push(Effect::Close { connection: connection.id() });
        connection.into_purposes()
    }

    /// Ends what is overdue: dials, and connections whose answers are.
    pub fn expire(&mut self, turn: &mut Turn<'_>) -> Vec<Purpose> {
        let now = turn.now.monotonic;
        let is_due = |link: &Link| link.deadline().is_some_and(|deadline| deadline <= now);
        let due: Vec<Route> =
            self.links.iter().filter(|(_, link)| is_due(link)).map(|(route, _)| route.clone()).collect();
        let mut lost = Vec::new();
        for route in due {
            match self.links.get(&route) {
                Some(Link::Open(connection)) => {
                    let id = connection.id();
                    // It may be as dead, and the next JoinGroup would wait on it for a whole rebalance's time.
                    self.hang_up_if_idle(turn, &(route.0.clone(), Lane::Group));
                    self.helpless.insert(route.0, Helpless { until: now + HELPLESS, is_silent: true });
                    lost.extend(self.close(turn, id, ClientError::Disconnected));
                }
                _ => {
                    self.links.remove(&route);
                    self.rest(turn, route.0, ClientError::Unreachable("timed out".to_owned()));
                }
            }
        }
        lost
    }

    /// Ends every connection to an address that nobody has any more.
    pub fn retain(&mut self, turn: &mut Turn<'_>, addresses: &SortedSet<Address>) -> Vec<Purpose> {
        self.rests.retain(|address, _| addresses.contains(address));
        self.helpless.retain(|address, _| addresses.contains(address));
        let gone: Vec<Route> = self.links.keys().filter(|(address, _)| !addresses.contains(address)).cloned().collect();
        gone.iter().flat_map(|route| self.hang_up(turn, route)).collect()
    }

    fn rest(&mut self, turn: &mut Turn<'_>, address: Address, why: ClientError) {
        let failures = self.rests.get(&address).map_or(0, |rest| rest.failures).saturating_add(1);
        let until = turn.reconnect_at(failures);
        self.informant.take_if(|(informant, _)| *informant == address);
        let now = turn.now.monotonic;
        if self.believed_too_long(now).is_some() {
            // Two that are down would be dialled by turns, and a request wait for both.
            self.helpless.insert(address.clone(), Helpless { until: now + HELPLESS, is_silent: true });
        }
        self.failed.push(address.clone());
        self.rests.insert(address, Rest { failures, until });
        self.trouble = Some(why);
    }

    /// Addresses that failed since this was called last.
    pub fn take_failed(&mut self) -> Vec<Address> {
        std::mem::take(&mut self.failed)
    }

    /// When the first dial or answer is overdue.
    pub fn next_deadline(&self) -> Option<Instant> {
        self.links.values().filter_map(Link::deadline).min()
    }
}

impl Link {
    fn deadline(&self) -> Option<Instant> {
        match self {
            Self::Dialling { deadline, .. } => Some(*deadline),
            Self::Open(connection) => connection.deadline(),
        }
    }
}
