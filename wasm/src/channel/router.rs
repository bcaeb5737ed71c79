//! Who can be reached, and how: listeners of this wasm instance directly, hosts in other Workers over ports.
//!
//! The instance that starts the others is where all their ports meet: a dial between two of them goes through it once, and
//! takes along a port on which their connection has no more to do with it.

use std::{
    cell::RefCell,
    rc::Rc,
    task::{Context, Poll, Waker},
    time::Duration,
};

use futures::{
    StreamExt,
    channel::{mpsc, oneshot},
};
use gloo_timers::future::sleep;
use ottla_core::{effect::Address, sorted::SortedMap};
use ottla_js::value::{from_js, to_js};
use serde::{Deserialize, Serialize};
use wasm_bindgen::{JsCast, JsValue, prelude::Closure};
use web_sys::{MessageChannel, MessageEvent, MessagePort};

use super::{CONNECTIONS_MAX, Wire, line::Lines};

/// How long a dial waits for a link that is cut. A broker has given it up by then, and made another.
const CUT_PATIENCE: Duration = Duration::from_secs(3);
const CUT_LOOK: Duration = Duration::from_millis(100);

/// No host's name: where those are asked for that this instance does not know.
const ELSEWHERE: &str = "";

/// Who listens where, as one host sees it. Clones are handles of the same one.
#[derive(Clone, Debug, Default)]
pub struct Router {
    own: Rc<str>,
    shared: Rc<Shared>,
}

#[derive(Debug, Default)]
struct Shared {
    listeners: RefCell<SortedMap<Address, mpsc::Sender<Wire>>>,
    /// Hosts in other Workers, and `ELSEWHERE`.
    beyond: RefCell<SortedMap<String, Uplink>>,
    lines: Lines,
    faults: RefCell<Vec<LinkFault>>,
    /// Woken when other links have faults.
    waiting: RefCell<Vec<Waker>>,
}

/// What becomes of everything that is sent one way.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Fault {
    /// It stays where it is.
    Cut,
    /// It comes so many milliseconds late.
    Late(u32),
}

/// Of the link from one host to another.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LinkFault {
    pub from: String,
    pub to: String,
    pub fault: Fault,
}

#[derive(Debug)]
struct Uplink {
    port: MessagePort,
    _on_message: Closure<dyn FnMut(MessageEvent)>,
}

impl Drop for Uplink {
    fn drop(&mut self) {
        self.port.set_onmessage(None);
        self.port.close();
    }
}

/// What routers say to each other.
#[derive(Debug, Serialize, Deserialize)]
enum Said {
    /// With the port of the connection.
    Dial {
        from: String,
        host: String,
        port: u16,
    },
    /// That host is no more, nor any connection with it.
    Gone(String),
    Faults(Vec<LinkFault>),
}

/// What comes in at one address. Nobody listens there once it is dropped.
#[derive(Debug)]
pub struct Incoming(mpsc::Receiver<Wire>);

impl Incoming {
    pub async fn next(&mut self) -> Option<Wire> {
        self.0.next().await
    }
}

impl Router {
    /// The same router as another host sees it.
    pub fn of(&self, host: &str) -> Self {
        Self { own: host.into(), shared: Rc::clone(&self.shared) }
    }

    /// In the place of whoever listened there before.
    pub fn listen(&self, address: Address) -> Incoming {
        let (sender, receiver) = mpsc::channel(CONNECTIONS_MAX);
        self.shared.listeners.borrow_mut().insert(address, sender);
        Incoming(receiver)
    }

    /// `None`: nobody listens there, too many wait to be taken, or the link stays cut.
    pub async fn dial(&self, address: &Address) -> Option<Wire> {
        // Asked and answered: both ways have to be open.
        let is_cut = || self.is_cut(&self.own, &address.host) || self.is_cut(&address.host, &self.own);
        // Not by `wait`, which would keep each of those who have given up until the link is mended.
        let mut waited = Duration::ZERO;
        while is_cut() {
            if waited >= CUT_PATIENCE {
                return None;
            }
            sleep(CUT_LOOK).await;
            waited += CUT_LOOK;
        }
        match self.shared.connect(&self.own, address) {
            Ok(wire) => wire,
            Err(NotHere) => self.dial_beyond(address).await,
        }
    }

    async fn dial_beyond(&self, address: &Address) -> Option<Wire> {
        let channel = MessageChannel::new().ok()?;
        let dial = Said::Dial { from: self.own.to_string(), host: address.host.clone(), port: address.port };
        if ![&*address.host, ELSEWHERE].iter().any(|way| self.shared.forward(way, &dial, &channel.port2())) {
            return None;
        }
        let (near, far) = Wire::pair(&self.own, &address.host);
        let (answered, is_taken) = oneshot::channel();
        self.shared.lines.carry(far, channel.port1(), Some(answered));
        is_taken.await.is_ok().then_some(near)
    }

    /// Reaches `host` through `port`, or with `None` whoever is not here.
    pub fn join(&self, host: Option<&str>, port: MessagePort) {
        let shared = Rc::downgrade(&self.shared);
        let on_message = Closure::<dyn FnMut(MessageEvent)>::new(move |event: MessageEvent| {
            if let Some(shared) = shared.upgrade() {
                shared.hear(&event);
            }
        });
        port.set_onmessage(Some(on_message.as_ref().unchecked_ref()));
        let uplink = Uplink { port, _on_message: on_message };
        let faults = self.shared.faults.borrow().clone();
        if !faults.is_empty() {
            uplink.say(&Said::Faults(faults));
        }
        self.shared.beyond.borrow_mut().insert(host.unwrap_or(ELSEWHERE).to_owned(), uplink);
    }

    /// A host in another Worker has ended: everyone who had a connection with it is told that it is closed.
    pub fn forget(&self, host: &str) {
        self.shared.beyond.borrow_mut().remove(host);
        self.shared.lines.close_with(host);
        self.shared.say_to_all(&Said::Gone(host.to_owned()));
    }

    /// What links have from here on, in the place of what they had.
    pub fn set_faults(&self, faults: Vec<LinkFault>) {
        self.shared.say_to_all(&Said::Faults(faults.clone()));
        self.shared.have(faults);
    }

    /// Whether anything from that host stays away.
    pub fn is_cut_from(&self, host: &str) -> bool {
        self.is_cut(host, &self.own)
    }

    /// How late comes what that host sends.
    pub fn delay_from(&self, host: &str) -> Option<Duration> {
        match self.shared.fault(host, &self.own) {
            Some(Fault::Late(millis)) => Some(Duration::from_millis(millis.into())),
            Some(Fault::Cut) | None => None,
        }
    }

    fn is_cut(&self, from: &str, to: &str) -> bool {
        self.shared.fault(from, to) == Some(Fault::Cut)
    }

    /// Wakes once other links have faults.
    pub fn wait<T>(&self, context: &Context<'_>) -> Poll<T> {
        let waiting = &mut *self.shared.waiting.borrow_mut();
        if !waiting.iter().any(|waker| waker.will_wake(context.waker())) {
            waiting.push(context.waker().clone());
        }
        Poll::Pending
    }
}

struct NotHere;

impl Shared {
    fn connect(&self, from: &str, address: &Address) -> Result<Option<Wire>, NotHere> {
        // Not a clone of the sender, which would bring a place of its own.
        let mut listeners = self.listeners.borrow_mut();
        let listener = listeners.get_mut(address).ok_or(NotHere)?;
        let (near, far) = Wire::pair(from, &address.host);
        Ok(listener.try_send(far).is_ok().then_some(near))
    }

    fn hear(&self, event: &MessageEvent) {
        let port = || event.ports().get(0).dyn_into::<MessagePort>().ok();
        match from_js(event.data()) {
            Ok(Said::Dial { from, host, port: number }) => {
                let Some(port) = port() else { return };
                let address = Address { host, port: number };
                match self.connect(&from, &address) {
                    Ok(Some(near)) => self.lines.carry(near, port, None),
                    // Never back to where it came from.
                    Err(NotHere) if self.forward(&address.host, &Said::dial(&from, &address), &port) => {}
                    _ => Lines::refuse(&port),
                }
            }
            Ok(Said::Gone(host)) => self.lines.close_with(&host),
            Ok(Said::Faults(faults)) => self.have(faults),
            Err(_) => {}
        }
    }

    /// False: there is no way there.
    fn forward(&self, way: &str, what: &Said, port: &MessagePort) -> bool {
        self.beyond.borrow().get(way).is_some_and(|uplink| {
            uplink.port.post_message_with_transferable(&to_js(what), &js_sys::Array::of1(port)).is_ok()
        })
    }

    fn say_to_all(&self, what: &Said) {
        self.beyond.borrow().values().for_each(|uplink| uplink.say(what));
    }

    fn fault(&self, from: &str, to: &str) -> Option<Fault> {
        let faults = self.faults.borrow();
        faults.iter().find(|link| link.from == from && link.to == to).map(|link| link.fault)
    }

    fn have(&self, faults: Vec<LinkFault>) {
        self.faults.replace(faults);
        self.waiting.take().into_iter().for_each(Waker::wake);
    }
}

impl Said {
    fn dial(from: &str, to: &Address) -> Self {
        Self::Dial { from: from.to_owned(), host: to.host.clone(), port: to.port }
    }
}

impl Uplink {
    fn say(&self, what: &Said) {
        let _: Result<(), JsValue> = self.port.post_message(&to_js(what));
    }
}
