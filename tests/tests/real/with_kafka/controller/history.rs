//! What our controller was asked and what it decided, with the lines that ask `Decide.java` the same.

use std::{collections::BTreeSet, fmt::Write, time::Duration};

use ottla_core::{
    controller::{Controller, ControllerOptions, Decision, Image, Moment, Refused},
    ids::{BrokerEpoch, BrokerId, Offset},
    rng::Rng,
    time::Instant,
};

/// Longer than a broker's session. Each of the controller's rounds is due after it.
const ROUND: Duration = Duration::from_secs(10);

pub struct Step {
    pub request: String,
    pub before: Image,
    pub stopped: BTreeSet<BrokerId>,
    pub reply: String,
    pub after: Image,
}

pub struct History {
    pub controller: Controller<()>,
    pub moment: Moment,
    /// The last record from before this controller took over.
    pub inherited: Offset,
    /// Whose last heartbeat was answered with leave to stop.
    pub stopped: BTreeSet<BrokerId>,
    pub rng: Rng,
    pub do_disks_change: bool,
    pub script: String,
    pub steps: Vec<Step>,
}

impl History {
    pub fn new(seed: u64) -> Self {
        let mut options = ControllerOptions::new("cluster", BrokerId(1));
        (options.config.leader_imbalance_check_seconds, options.unclean_interval) = (ROUND.as_secs(), ROUND);
        let mut history = Self {
            controller: Controller::new(options, Image::default(), 0),
            moment: Moment { now: Instant(0), next_offset: 0 },
            inherited: -1,
            stopped: BTreeSet::new(),
            rng: Rng::new(seed),
            do_disks_change: false,
            script: "begin\n".to_owned(),
            steps: Vec::new(),
        };
        history.fail_over();
        history
    }

    pub fn fail_over(&mut self) {
        self.script += "fail-over\n";
        self.inherited = self.moment.next_offset - 1;
        self.controller.step_down();
        let first = self.controller.activate(self.moment);
        self.commit(first);
    }

    pub fn wait_a_round(&mut self) {
        self.moment.now = self.moment.now + ROUND;
        writeln!(self.script, "at {}", self.moment.now.0 / 1_000).unwrap();
    }

    pub fn note(&mut self, request: String, decision: Decision<String>) {
        writeln!(self.script, "{request}").unwrap();
        let (before, reply) = (self.image().clone(), decision.reply.clone());
        self.commit(decision.map(drop));
        self.steps.push(Step { request, before, stopped: self.stopped.clone(), reply, after: self.image().clone() });
    }

    fn commit(&mut self, decision: Decision<()>) {
        for record in &decision.records {
            writeln!(self.script, "record {}", hex::encode(record.encode())).unwrap();
            self.moment.next_offset += 1;
        }
        self.controller.on_appended(self.moment.next_offset, decision);
        self.controller.on_committed(self.moment.next_offset);
    }

    pub fn image(&self) -> &Image {
        self.controller.image()
    }

    pub fn epoch_of(&self, broker: BrokerId) -> BrokerEpoch {
        self.image().broker(broker).map_or(-1, |broker| broker.epoch)
    }

    /// What is added to an epoch: mostly nothing.
    pub fn slip(&mut self) -> i32 {
        if self.rng.one_in(30) { self.rng.one_of(&[-1, 1]) } else { 0 }
    }
}

/// The error code.
pub fn code<T>(result: &Result<T, Refused>) -> String {
    result.as_ref().map_or_else(|refused| refused.error.code(), |_| 0).to_string()
}

/// As `Decide.java` makes them.
pub fn uuid(number: i32) -> [u8; 16] {
    (1 << 64 | number as u128).to_be_bytes()
}
