//! A broker's place in its cluster, whether or not its process runs.

use std::cell::{Cell, RefCell};

use futures::lock::Mutex;
use js_sys::{Array, Object, Reflect};
use ottla_core::{host::MemoryStorage, ids::BrokerId};
use ottla_js::{error::Refusal, event::set, value::from_js};
use wasm_bindgen::{JsCast, JsValue};

use super::process::{Process, told};
use crate::broker::{Committed, Figures, LogStanding, Question, Told, Troubles};

#[derive(Debug)]
pub struct Seat {
    pub id: BrokerId,
    /// The one that runs, or the last one that did.
    process: RefCell<Option<Process>>,
    /// What kept the last one from starting, from going on, or from starting again.
    pub trouble: RefCell<Option<Refusal>>,
    /// Its last order was to end. A start that is under way comes to nothing.
    pub is_dismissed: Cell<bool>,
    /// How many processes there were.
    pub run: Cell<u32>,
    /// What it kept is not there any more.
    pub is_lost: Cell<bool>,
    /// Logs were removed under it since it ran.
    pub may_be_shorter: Cell<bool>,
    /// What the page puts it through.
    pub troubles: Cell<Troubles>,
    /// From all others, which reach each other.
    pub is_cut_off: Cell<bool>,
    /// Held while a broker is being started here.
    pub starting: Mutex<()>,
    /// When the last one was, on the page's clock.
    pub started: Cell<f64>,
    /// Events of the brokers that ran here before this one, and what the next one's would be numbered.
    events_before: Cell<u64>,
    events_seen: Cell<u64>,
    /// As it was told last: one in a Worker that has ended tells nothing more.
    standing: RefCell<JsValue>,
    figures: RefCell<Figures>,
    /// What the last one found in storage.
    found: RefCell<Option<Committed>>,
    /// Where its log dir is, if not in a database.
    pub memory: Option<MemoryStorage>,
}

impl Seat {
    pub fn new(id: BrokerId, memory: Option<MemoryStorage>) -> Self {
        Self {
            id,
            process: RefCell::default(),
            trouble: RefCell::default(),
            is_dismissed: Cell::new(false),
            run: Cell::new(0),
            troubles: Cell::default(),
            is_cut_off: Cell::new(false),
            is_lost: Cell::new(false),
            may_be_shorter: Cell::new(false),
            starting: Mutex::new(()),
            started: Cell::new(f64::NEG_INFINITY),
            events_before: Cell::new(0),
            events_seen: Cell::new(0),
            standing: RefCell::new(JsValue::UNDEFINED),
            figures: RefCell::default(),
            found: RefCell::default(),
            memory,
        }
    }

    pub fn is_running(&self) -> bool {
        self.process.borrow().as_ref().is_some_and(Process::is_running)
    }

    pub fn is_starting(&self) -> bool {
        self.starting.try_lock().is_none()
    }

    /// It would answer, and not with what is out of date.
    pub fn is_worth_asking(&self) -> bool {
        self.is_running() && !self.troubles.get().is_paused && !self.is_cut_off.get()
    }

    pub fn ask(&self, question: Question) -> impl Future<Output = Told> + use<> {
        let answer = self.process.borrow().as_ref().map(|process| process.ask(question));
        async move { answer.ok_or_else(Refusal::closed)?.await }
    }

    /// Another runs here from now on.
    pub fn take(&self, process: Process, found: Option<Committed>) {
        self.events_before.set(self.events_seen.get());
        self.run.set(self.run.get() + 1);
        self.found.replace(found);
        self.trouble.take();
        self.may_be_shorter.set(false);
        drop(self.process.replace(Some(process)));
    }

    pub fn cluster_id(&self) -> Option<String> {
        self.found.borrow().as_ref().map(|found| found.cluster_id.clone())
    }

    /// No broker is wanted here, so it is no trouble that none runs.
    pub fn dismiss(&self) {
        self.is_dismissed.set(true);
        self.trouble.take();
    }

    /// The end, mid-air.
    pub fn end(&self) {
        if let Some(process) = &*self.process.borrow() {
            process.end();
        }
    }

    /// Its broker has ended without being told to.
    pub fn fail(&self, why: Refusal) {
        self.end();
        self.trouble.replace(Some(why));
    }

    /// What the next broker here has to find in storage. One that has stopped, or was ended with its Worker, took what it knew
    /// along: then it is what it had found itself, but for ends of logs, which may have been cut since.
    pub async fn committed(&self) -> Option<Committed> {
        let known: Result<Option<Committed>, _> = told(self.ask(Question::Committed)).await;
        let without_ends = |found| Committed { ends: Vec::new(), ..found };
        match known.ok().flatten() {
            Some(known) if self.may_be_shorter.get() => Some(without_ends(known)),
            Some(known) => Some(known),
            None => self.found.borrow().clone().map(without_ends),
        }
    }

    /// The page's `BrokerStanding`.
    pub async fn standing(&self, topic: Option<&str>) -> JsValue {
        let asked = self.ask(Question::Standing { topic: topic.map(str::to_owned) }).await;
        let standing = match asked {
            Ok(standing) => {
                self.standing.replace(standing.clone());
                standing
            }
            Err(_) => self.last_standing(topic),
        };
        let standing: Object = standing.unchecked_into();
        if self.is_starting() {
            set(&standing, "state", &"opening".into());
        }
        if let Some(trouble) = &*self.trouble.borrow() {
            set(&standing, "trouble", &trouble.detail.as_deref().unwrap_or(trouble.code).into());
        }
        standing.into()
    }

    fn last_standing(&self, topic: Option<&str>) -> JsValue {
        let standing = Object::new();
        set(&standing, "id", &self.id.0.into());
        set(&standing, "logDir", &"opening".into());
        set(&standing, "epoch", &(-1).into());
        let last = self.standing.borrow();
        let replicas = Array::new();
        if let Some(last) = last.dyn_ref::<Object>() {
            Object::assign(&standing, last);
            let property = |of: &JsValue, name: &str| Reflect::get(of, &name.into()).unwrap_or_default();
            for replica in Array::from(&property(last, "partitions")) {
                if property(&replica, "topic").as_string().as_deref() == topic {
                    replicas.push(&replica);
                }
            }
        }
        set(&standing, "partitions", &replicas);
        set(&standing, "state", &"down".into());
        standing.into()
    }

    /// What it takes; of one that has ended, what it took.
    pub async fn figures(&self) -> Figures {
        if let Ok(figures) = told::<Figures>(self.ask(Question::Figures)).await {
            self.see(self.events_before.get() + figures.events as u64);
            self.figures.replace(figures);
        } else if let figures = &mut *self.figures.borrow_mut()
            && figures.log_dir == "read-only"
        {
            // It would never hear that there is room again, and the others are not to wait for that.
            (figures.log_dir, figures.why) = ("online".to_owned(), None);
        }
        self.figures.borrow().clone()
    }

    /// How many events there were here.
    pub fn events(&self) -> u64 {
        self.events_seen.get()
    }

    pub fn is_apart(&self) -> bool {
        matches!(&*self.process.borrow(), Some(Process::Apart(_)))
    }

    /// All of them that it has.
    pub async fn logs(&self) -> Vec<LogStanding> {
        told(self.ask(Question::Logs)).await.unwrap_or_default()
    }

    /// Events from `after` on: `{next, missed, events}`. Their numbers go on from one broker here to the next.
    pub async fn trace(&self, after: u64) -> JsValue {
        let before = self.events_before.get();
        match self.ask(Question::Trace { before, after }).await {
            Ok(pulled) => {
                let next = Reflect::get(&pulled, &"next".into()).ok().and_then(|next| from_js(next).ok());
                self.see(next.unwrap_or_default());
                pulled
            }
            Err(_) => crate::events::none(after),
        }
    }

    fn see(&self, next: u64) {
        self.events_seen.set(self.events_seen.get().max(next));
    }
}
