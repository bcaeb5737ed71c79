//! A member of ours whose disk takes no time, and which writes down all that happens to it.

use std::{collections::VecDeque, time::Duration};

use ottla_core::{
    ids::{BrokerId, DirectoryId, Offset, RequestId},
    quorum::*,
    rng::Rng,
    time::Instant,
};

use super::{Message, Script, words};

/// An election time-out that is above the fetch time-out does not grow (decision 21).
const OPTIONS: QuorumOptions = QuorumOptions {
    election_timeout: Duration::from_millis(1_100),
    fetch_timeout: Duration::from_millis(1_000),
    election_backoff_max: Duration::from_millis(800),
    request_timeout: Duration::from_millis(700),
    fetch_wait: Duration::ZERO,
};

pub struct Member {
    quorum: Quorum,
    rng: Rng,
    asked: Vec<Message>,
    pub script: Script,
}

impl Member {
    pub fn new(id: BrokerId, voters: i32, seed: u64) -> Self {
        let key = |id| ReplicaKey { id: BrokerId(id), directory: DirectoryId([id as u8; 16]) };
        let times = [OPTIONS.election_timeout, OPTIONS.fetch_timeout, OPTIONS.election_backoff_max];
        let begin = format!("begin {id} {voters} {}", times.map(|time| time.as_micros().to_string()).join(" "));
        let mut rng = Rng::new(seed);
        let scene = &mut Scene { now: Instant(0), rng: &mut rng, acts: &mut Vec::new() };
        let quorum = Quorum::open(OPTIONS, key(id.0), Voters::new((1..=voters).map(key)), Default::default(), scene);
        let mut member = Self { quorum, rng, asked: Vec::new(), script: vec![(begin, None)] };
        member.restart(Instant(0));
        member
    }

    pub fn id(&self) -> BrokerId {
        self.quorum.me().id
    }

    pub fn take_asked(&mut self) -> Vec<Message> {
        std::mem::take(&mut self.asked)
    }

    pub fn restart(&mut self, now: Instant) {
        let (state, me) = (self.quorum.state(), self.quorum.me());
        // Differs (`elect.rs`): who stood and then followed.
        if state.voted != Some(me) || state.leader.is_none_or(|leader| leader == me.id) {
            self.turn(now, "start", |quorum, scene| {
                *quorum = Quorum::open(OPTIONS, me, quorum.voters().clone(), (state, quorum.log().clone()), scene);
            });
        }
    }

    pub fn resign(&mut self, now: Instant) {
        if self.quorum.is_leader() {
            self.turn(now, "resign", Quorum::resign);
        }
    }

    pub fn append(&mut self, now: Instant) {
        if self.quorum.is_leader() {
            self.turn(now, "append", append);
        }
    }

    pub fn wait_until(&mut self, end: Instant) {
        while let Some(now) = self.quorum.next_deadline().filter(|at| *at <= end) {
            self.turn(now, "tick", Quorum::on_tick);
        }
    }

    /// As `begin_quorum_epoch.rs` and `lead.rs` say.
    pub fn differs_on(&self, question: &Question) -> bool {
        let Standing { epoch: own, leader } = self.quorum.standing();
        match question {
            Question::BeginQuorumEpoch { epoch, .. } => *epoch == own && leader.is_some(),
            Question::Fetch { epoch, replica, .. } => *epoch > own && self.quorum.voters().contains(*replica),
            _ => false,
        }
    }

    pub fn answer(&mut self, now: Instant, question: &Question) -> Option<Answer> {
        let line = format!("question {}", words::question(question));
        self.turn(now, &line, |quorum, scene| quorum.on_question(scene, RequestId(0), question.clone()))
    }

    pub fn hear(&mut self, now: Instant, Message { to, ask, question, answer, .. }: Message) {
        let Some(answer) = answer.filter(|_| self.quorum.awaits(to, ask)) else { return };
        let question = words::question(&question);
        let line = format!("answer {to} {} {}", question.split(' ').next().unwrap(), words::answer(&answer));
        self.turn(now, &line, |quorum, scene| quorum.on_answer(scene, to, ask, answer));
    }

    fn turn(&mut self, now: Instant, line: &str, take: impl FnOnce(&mut Quorum, &mut Scene<'_>)) -> Option<Answer> {
        let (from, quorum) = (self.id(), &mut self.quorum);
        let scene = &mut Scene { now, rng: &mut self.rng, acts: &mut Vec::new() };
        let led_many = quorum.is_leader() && quorum.voters().majority() > 2;
        take(quorum, scene);
        let (answer, asked) = settle(quorum, scene);
        // Differs (`fetch_metadata.rs`): Kafka's may lead on for a while.
        let line = if line == "tick" && led_many && !quorum.is_leader() { "resign" } else { line };
        // If Kafka draws a time-out now, it draws ours.
        let least = OPTIONS.election_timeout.as_micros() as u64;
        let drawn = words::until(quorum).0.saturating_sub(now.0 + least).min(least - 1);
        let mut seen = Vec::from_iter(answer.iter().map(words::answer).chain([words::state(quorum)]));
        seen.extend(quorum.described(now).as_ref().map(words::described));
        self.script.push((format!("{} {drawn} {line}", now.0), Some(seen.join(", "))));
        for (to, ask, question) in asked.into_iter().filter(|(to, ask, _)| quorum.awaits(*to, *ask)) {
            // An observer of Kafka's draws whom it asks.
            if quorum.voters().contains(quorum.me()) {
                self.script.push((format!("asks {to}"), Some(words::question(&question))));
            }
            self.asked.push(Message { from, to, ask, question, answer: None });
        }
        answer
    }
}

/// Does what the acts say, and what is due at this very moment.
fn settle(quorum: &mut Quorum, scene: &mut Scene<'_>) -> (Option<Answer>, Vec<(BrokerId, AskId, Question)>) {
    let (mut acts, mut answered, mut asked) = (VecDeque::new(), None, Vec::new());
    loop {
        acts.extend(scene.acts.drain(..));
        match acts.pop_front() {
            Some(Act::Persist { version, .. }) => quorum.on_persisted(scene, version),
            Some(Act::Ask { to, ask, question }) => asked.push((to, ask, question)),
            Some(Act::Answer { answer, .. }) => answered = Some(answer),
            Some(Act::AnswerFetch { standing, from, high_watermark, .. }) => {
                let said = Ok(Said::Fetched { high_watermark, records: read(quorum.log(), from) });
                answered = Some(Answer { standing, said });
            }
            Some(Act::OpenEpoch { .. }) => append(quorum, scene),
            Some(Act::Append { records }) => quorum.on_synced(scene, records.end),
            Some(Act::Truncate { .. } | Act::HighWatermark(_) | Act::Leader(_)) => {}
            Some(other) => panic!("{other:?}"),
            None if quorum.next_deadline().is_some_and(|at| at <= scene.now) => quorum.on_tick(scene),
            None => return (answered, asked),
        }
    }
}

fn append(quorum: &mut Quorum, scene: &mut Scene<'_>) {
    let end = quorum.log().end + 1;
    quorum.on_appended(scene, quorum.state().epoch, end);
    quorum.on_synced(scene, end);
}

/// One record at most, so that followers are often between two epochs.
fn read(log: &LogFacts, from: Offset) -> Records {
    let row = log.epochs.rows().iter().rfind(|(_, start)| (*start..log.end).contains(&from));
    Records { epochs: Vec::from_iter(row.map(|(epoch, _)| (*epoch, from))), end: from + 1, ..Records::default() }
}
