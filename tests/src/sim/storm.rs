//! Storms: short worlds with few kinds of work and of faults, and much of each, under settings that nobody would choose.
//!
//! What takes two rare things at once hardly shows in a minute of everything. A storm is a text of settings that its seed draws, and
//! leaves the rest to that seed as any story does.

use std::fmt::{Display, Write};

use ottla_core::{
    rng::Rng,
    world::{
        fault::{FAULTS, LOSSY, VOTERS_CHANGE},
        scenario::Scenario,
    },
};

const RACK_AWARE: &str = "org.apache.kafka.common.replica.RackAwareReplicaSelector";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Weather {
    /// Faults never cease, from the first moment on. That tries how a cluster finds together; two in five never take a record.
    Storms,
    /// With a lull before and between them, in which a cluster takes records that it can lose.
    Squalls,
}

impl Weather {
    pub const ALL: [Self; 2] = [Self::Storms, Self::Squalls];

    /// As a scenario. No file has it: each seed draws a text of its own.
    pub fn name(self) -> &'static str {
        match self {
            Self::Storms => "storms",
            Self::Squalls => "squalls",
        }
    }
}

pub fn of_seed(weather: Weather, seed: u64) -> Scenario {
    let mut storm = Storm { weather, seed, text: format!("ottla 1\nseed {seed}\nmessages.per.minute 0\n") };
    storm.pace();
    storm.faults();
    storm.visitors();
    storm.logs();
    if !storm.one_in(5, "alone") {
        storm.cluster();
    }
    Scenario::parse(&storm.text).expect("whatever is drawn is a setting")
}

/// Each choice has a stream of its own, by its name: one more leaves the others of a kept seed as they were.
struct Storm {
    weather: Weather,
    seed: u64,
    text: String,
}

impl Storm {
    fn pace(&mut self) {
        let times: &[_] = match self.weather {
            Weather::Storms => &[("0s", "8s"), ("0s", "12s"), ("0s", "20s")],
            Weather::Squalls => &[("3s", "20s"), ("4s", "18s"), ("6s", "14s"), ("6s", "26s")],
        };
        let (lull, duration) = self.one_of("duration", times);
        self.say("fault.lull", lull);
        self.say("duration", duration);
        self.draw("fault.every", &["300ms", "600ms", "1200ms", "2500ms"]);
        self.draw("latency", &["50us..5ms", "1ms..50ms", "1ms..50ms"]);
        self.draw("storage.time", &["50us..3ms", "1ms..20ms", "1ms..60ms", "1ms..100ms"]);
        self.draw("beat", &["3ms", "10ms", "30ms"]);
        self.rarely(4, "checkpoint", &["50ms", "300ms"]);
        self.rarely(4, "high.watermarks", &["10ms", "100ms"]);
        self.rarely(3, "retention.check", &["50ms", "300ms"]);
        self.rarely(5, "hot.bytes", &[0, 500]);
    }

    fn faults(&mut self) {
        let odds = self.one_of("kinds", &[3, 5, 8, 12]);
        let is_lossy = self.one_in(4, "lossy");
        let odds = |code: &str| if code == VOTERS_CHANGE { 3 } else { odds };
        let tears = |code: &str| self.has_elders() && ["N2", "N8"].contains(&code);
        let faults = FAULTS.into_iter().filter(|code| (is_lossy || !LOSSY.contains(code)) && !tears(code));
        let faults: Vec<&str> = faults.filter(|code| self.one_in(odds(code), code)).collect();
        self.say("faults", if faults.is_empty() { "K1".to_owned() } else { faults.join(" ") });
    }

    fn visitors(&mut self) {
        let more = ["churn", "administer", "call", "reassign"].into_iter().filter(|work| !self.one_in(3, work));
        let rare = self.one_in(3, "operate").then_some("operate");
        let work: Vec<&str> = ["send", "poll"].into_iter().chain(more).chain(rare).collect();
        self.say("work", work.join(" "));
        let (movers, members) = (self.draw("movers", &[0, 0, 0, 1, 2, 3]), self.draw("members", &[0, 0, 0, 1, 2, 3]));
        // A mover does none of that work: it takes one more for partitions to be moved and records deleted under transactions.
        let least = if self.weather == Weather::Squalls { members.max(movers + 1) } else { 1 };
        self.say("visitors", self.one_of("visitors", &[1, 1, 2, 3]).max(least));
        if members > 1 {
            self.rarely(3, "migrants", &[1, 2]);
        }
        if members > 0 {
            self.rarely(3, "statics", &[1, 3]);
        }
        if self.has_elders() {
            self.draw("elders", &[1, 3]);
        }
        if movers + members > 0 {
            self.coordinators();
        }
        self.rarely(5, "client.request.timeout", &["300ms..1s"]);
    }

    fn has_elders(&self) -> bool {
        self.one_in(3, "elders")
    }

    fn coordinators(&mut self) {
        self.draw("config offsets.topic.num.partitions=", &[1, 1, 2]);
        self.draw("config transaction.state.log.num.partitions=", &[1, 1, 2]);
        self.draw("config transaction.abort.timed.out.transaction.cleanup.interval.ms=", &[100, 1_000]);
        // What a coordinator writes of a generation must fit a batch, and that a segment.
        self.say("config message.max.bytes=", "4000..8000");
        self.rarely(2, "config offsets.topic.segment.bytes=", &["8000..9000"]);
        self.rarely(2, "config transaction.state.log.segment.bytes=", &["8000..9000"]);
        self.rarely(4, "config offsets.topic.replication.factor=", &[1, 2]);
        if self.one_in(4, "few replicas of transactions") {
            self.draw("config transaction.state.log.replication.factor=", &[1, 2]);
            self.say("config transaction.state.log.min.isr=", 1);
        }
        self.rarely(3, "config group.initial.rebalance.delay.ms=", &[0, 100]);
        self.rarely(3, "config group.consumer.heartbeat.interval.ms=", &[50, 500]);
        if self.one_in(5, "ids expire") {
            self.say("config transactional.id.expiration.ms=", "200..5000");
            self.say("config transaction.remove.expired.transaction.cleanup.interval.ms=", 100);
        }
    }

    fn logs(&mut self) {
        if self.one_in(2, "one partition") {
            self.say("topics", 1);
            self.say("partitions", 1);
        }
        self.rarely(3, "config log.cleanup.policy=", &["compact", "compact", "compact,delete"]);
        self.rarely(2, "config log.segment.bytes=", &["1000..4000"]);
        self.say("config log.cleaner.backoff.ms=", 100);
        self.say("config log.cleaner.min.cleanable.ratio=", 0.01);
        self.say("config log.cleaner.delete.retention.ms=", "0..2000");
        self.rarely(4, "config log.cleaner.dedupe.buffer.size=", &["400..2000"]);
        self.rarely(6, "config log.cleaner.max.compaction.lag.ms=", &["100..2000"]);
        self.rarely(6, "config log.index.size.max.bytes=", &["24..100"]);
        self.rarely(6, "config log.roll.ms=", &["20..500"]);
        self.rarely(6, "config log.retention.ms=", &["100..3000"]);
        self.rarely(6, "config log.retention.bytes=", &["0..5000"]);
    }

    fn cluster(&mut self) {
        let brokers = self.draw("brokers", &[2, 3, 3, 4, 4, 5]);
        let voters = self.one_of("voters", &[1, 2, 3, 3, 3, 3, 4, 5]).min(brokers);
        let replicas = self.one_of("replicas", &[1, 2, 2, 3, 3, 3, 4]).min(brokers);
        self.say("voters", voters);
        self.say("replicas", replicas);
        self.say("config min.insync.replicas=", format_args!("1..{}", replicas.min(3)));
        self.rarely(3, "config replica.lag.time.max.ms=", &[1_000, 3_000]);
        if self.one_in(3, "short sessions") {
            self.draw("session.timeout", &["700ms", "1s"]);
            self.say("heartbeat.interval", "150ms");
        }
        // What a page sets otherwise than Kafka does.
        if self.one_in(3, "idle.interval") {
            self.say("idle.interval", "3600s");
            // A Fetch that nothing answers early must not be given up before its wait is over.
            self.say("quorum.request.timeout", "2s");
        }
        self.rarely(3, "ids", &["locked"]);
        self.rarely(4, "config unclean.leader.election.enable=", &[true]);
        self.rarely(2, "config leader.replication.throttled.rate=", &["50000..200000"]);
        self.rarely(2, "config follower.replication.throttled.rate=", &["50000..200000"]);
        if self.one_in(6, "racks") {
            self.say("racks", 2);
            self.say("config replica.selector.class=", RACK_AWARE);
        }
    }

    /// In one storm of so many; in the others it is as the seed has it.
    fn rarely<T: Copy + Display>(&mut self, odds: u64, name: &str, values: &[T]) {
        if self.one_in(odds, name) {
            self.draw(name, values);
        }
    }

    fn draw<T: Copy + Display>(&mut self, name: &str, values: &[T]) -> T {
        let value = self.one_of(name, values);
        self.say(name, value);
        value
    }

    fn say(&mut self, name: &str, value: impl Display) {
        let blank = if name.ends_with('=') { "" } else { " " };
        // Writing to a text does not fail.
        let _ = writeln!(self.text, "{name}{blank}{value}");
    }

    fn one_of<T: Copy>(&self, name: &str, values: &[T]) -> T {
        self.stream("which", name).one_of(values)
    }

    fn one_in(&self, odds: u64, name: &str) -> bool {
        self.stream("whether", name).one_in(odds)
    }

    fn stream(&self, question: &str, name: &str) -> Rng {
        let bytes = question.bytes().chain(name.bytes());
        bytes.fold(Rng::new(self.seed), |mut rng, byte| Rng::new(rng.next_u64() ^ u64::from(byte)))
    }
}
