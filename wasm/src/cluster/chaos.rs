//! What a cluster can be put through while it runs: links that are cut or slow, and what a broker suffers by itself. One
//! that starts again finds it as it is.

use std::rc::Rc;

use ottla_core::ids::BrokerId;
use ottla_js::{
    error::Refusal,
    event::set,
    value::{from_js, to_js},
};
use serde::{Deserialize, Serialize};
use wasm_bindgen::{JsCast, JsValue};

use super::{
    Cluster, Told,
    home::{client_address, host},
    seat::Seat,
};
use crate::{
    broker::{Question, Troubles},
    channel::{Fault, LinkFault},
};

/// Longer than that, and every wait of the cluster is over before a commit or a message is.
const DELAY_MAX: u32 = 60_000;

/// What is to be another. What is not named stays as it is.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Changes {
    is_paused: Option<bool>,
    disk_delay_ms: Option<u32>,
    is_disk_full: Option<bool>,
    clock_ahead_ms: Option<i32>,
}

#[derive(Serialize)]
struct Late {
    from: i32,
    millis: u32,
}

impl Cluster {
    /// From here on nothing that `from` sends reaches `to`, or all of it does, with what was held back.
    pub fn cut_link(&self, from: i32, to: i32, is_cut: bool) -> Result<(), Refusal> {
        self.set_link(from, to, is_cut.then_some(Fault::Cut))
    }

    /// From here on what `from` sends `to` comes so many milliseconds late.
    pub fn delay_link(&self, from: i32, to: i32, millis: u32) -> Result<(), Refusal> {
        check(millis)?;
        self.set_link(from, to, (millis > 0).then_some(Fault::Late(millis)))
    }

    /// `None`: it is as it should be.
    fn set_link(&self, from: i32, to: i32, fault: Option<Fault>) -> Result<(), Refusal> {
        let (from, to) = (self.0.seat(from)?.id, self.0.seat(to)?.id);
        if from == to {
            return Err(Refusal::invalid("a broker has no link with itself"));
        }
        self.0.links.borrow_mut().retain(|link| (link.0, link.1) != (from, to));
        self.0.links.borrow_mut().extend(fault.map(|fault| (from, to, fault)));
        let links = self.0.links.borrow();
        let faults = links.iter().map(|&(from, to, fault)| LinkFault { from: host(from), to: host(to), fault });
        self.0.home.world.router.set_faults(faults.collect());
        let seats = self.0.seats()?;
        let is_cut =
            |one, other| [(one, other, Fault::Cut), (other, one, Fault::Cut)].iter().any(|cut| links.contains(cut));
        let is_alone = |seat: &Seat| seats.iter().all(|other| other.id == seat.id || is_cut(seat.id, other.id));
        for seat in &seats {
            seat.is_cut_off.set(is_alone(seat) && !seats.iter().all(|each| is_alone(each)));
        }
        self.steer_client()
    }

    pub async fn trouble(&self, id: i32, changes: JsValue) -> Told {
        let (seat, changes) = (self.0.seat(id)?, from_js::<Changes>(changes)?);
        self.check_not_stopping()?;
        let before = seat.troubles.get();
        let troubles = Troubles {
            is_paused: changes.is_paused.unwrap_or(before.is_paused),
            disk_delay_ms: changes.disk_delay_ms.unwrap_or(before.disk_delay_ms),
            is_disk_full: changes.is_disk_full.unwrap_or(before.is_disk_full),
            clock_ahead_ms: changes.clock_ahead_ms.unwrap_or(before.clock_ahead_ms),
        };
        check(troubles.disk_delay_ms)?;
        if seat.memory.is_some() && (troubles.disk_delay_ms > 0 || troubles.is_disk_full) {
            return Err(Refusal::invalid("memory is neither slow nor full"));
        }
        self.set_troubles(&seat, troubles)?;
        if seat.is_running() {
            // Refused only by one that ends meanwhile. The next one has them from its seat.
            let _ = seat.ask(Question::Suffer(troubles)).await;
        }
        Ok(JsValue::UNDEFINED)
    }

    pub(super) fn set_troubles(&self, seat: &Seat, troubles: Troubles) -> Result<(), Refusal> {
        seat.troubles.set(troubles);
        self.steer_client()
    }

    pub(super) fn has_cut_link(&self) -> bool {
        self.0.links.borrow().iter().any(|(.., fault)| *fault == Fault::Cut)
    }

    /// Those worth asking; of them those that serve; of them those at no cut link, at whose other end may be the controller;
    /// of them those that are not made slow. Each only where that leaves any.
    pub(super) fn best_informed<'a>(&self, seats: &'a [Rc<Seat>]) -> Vec<&'a Rc<Seat>> {
        let links = self.0.links.borrow();
        let is_at_cut = |id| links.iter().any(|&(from, to, fault)| fault == Fault::Cut && (from == id || to == id));
        let is_slow =
            |seat: &Seat| seat.troubles.get().disk_delay_ms > 0 || links.iter().any(|&(_, to, _)| to == seat.id);
        let rank = |seat: &Rc<Seat>| {
            seat.is_worth_asking().then(|| (!seat.is_starting(), !is_at_cut(seat.id), !is_slow(seat)))
        };
        let best = seats.iter().filter_map(rank).max();
        seats.iter().filter(|seat| rank(seat) == best).collect()
    }

    /// After a broker has begun or ended, too: one that is cut off is better than none.
    pub(super) fn steer_client(&self) -> Result<(), Refusal> {
        let (client, seats) = (self.0.client()?, self.0.seats()?);
        let has_better = seats.iter().any(|seat| seat.is_worth_asking());
        for seat in &seats {
            client.set_avoided(host(seat.id), seat.troubles.get().is_paused || seat.is_cut_off.get() && has_better);
        }
        let best = self.best_informed(&seats);
        let doubted = seats.iter().filter(|seat| seat.is_worth_asking() && best.iter().all(|best| best.id != seat.id));
        client.doubt(doubted.map(|seat| client_address(seat.id)).collect());
        Ok(())
    }

    /// Puts it into a `BrokerStanding`.
    pub(super) fn tell_chaos(&self, id: BrokerId, standing: &JsValue) {
        let links = self.0.links.borrow();
        let (mut unheard, mut late) = (Vec::new(), Vec::new());
        for (from, _, fault) in links.iter().filter(|(_, to, _)| *to == id) {
            match *fault {
                Fault::Cut => unheard.push(from.0),
                Fault::Late(millis) => late.push(Late { from: from.0, millis }),
            }
        }
        let troubles = self.0.seat(id.0).map_or_default(|seat| seat.troubles.get());
        set(standing.unchecked_ref(), "unheard", &to_js(&unheard));
        set(standing.unchecked_ref(), "late", &to_js(&late));
        set(standing.unchecked_ref(), "troubles", &to_js(&troubles));
    }
}

fn check(delay: u32) -> Result<(), Refusal> {
    match delay <= DELAY_MAX {
        true => Ok(()),
        false => Err(Refusal::invalid(format!("nothing takes more than {DELAY_MAX} ms longer"))),
    }
}
