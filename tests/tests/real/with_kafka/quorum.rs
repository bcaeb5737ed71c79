//! Members of our quorum beside Apache Kafka's, under a drawn clock. Ours are a quorum whose messages are late or lost, and one of Kafka's
//! hears all that one of them heard. It must answer the same, have the same to ask, and be in the same role until the same moment.

mod member;
mod words;

use std::collections::BTreeSet;

use ottla_core::{
    ids::BrokerId,
    quorum::{Answer, AskId, Question},
    rng::Rng,
    time::Instant,
};
use ottla_tests::effort::Effort;

use self::member::Member;
use super::script::{Script, expect_the_same};

/// Beyond the first ones: those that failed.
const RARE: [u64; 4] = [880, 988, 1513, 1625];
const DRAWS: usize = 400;

/// A question on its way there, or with its answer on the way back.
struct Message {
    from: BrokerId,
    to: BrokerId,
    ask: AskId,
    question: Question,
    answer: Option<Answer>,
}

struct Net {
    /// The last one observes.
    members: Vec<Member>,
    messages: Vec<Message>,
    /// Nothing reaches them.
    deaf: BTreeSet<BrokerId>,
    now: Instant,
}

impl Net {
    fn draw(&mut self, rng: &mut Rng) {
        let (now, one) = (self.now, rng.below(self.members.len() as u64) as usize);
        let member = &mut self.members[one];
        match rng.below(100) {
            0 => {
                self.messages.retain(|message| message.from != member.id());
                member.restart(now);
            }
            1..3 => member.resign(now),
            3..5 => _ = self.deaf.insert(member.id()),
            5..7 => self.deaf.clear(),
            7..20 => member.append(now),
            20..25 => self.pass(rng),
            _ if self.messages.is_empty() => self.pass(rng),
            _ => self.deliver(rng),
        }
        self.messages.extend(self.members.iter_mut().flat_map(Member::take_asked));
    }

    fn pass(&mut self, rng: &mut Rng) {
        let most = rng.one_of(&[30_000, 300_000, 1_000_000]);
        self.now.0 += rng.below(most);
        self.members.iter_mut().for_each(|member| member.wait_until(self.now));
    }

    fn deliver(&mut self, rng: &mut Rng) {
        let message = self.messages.swap_remove(rng.below(self.messages.len() as u64) as usize);
        let hearer = if message.answer.is_some() { message.from } else { message.to };
        let member = &mut self.members[hearer.0 as usize - 1];
        match message.answer {
            _ if self.deaf.contains(&hearer) => {}
            Some(_) => member.hear(self.now, message),
            None if member.differs_on(&message.question) => {}
            None if rng.one_in(60) => _ = member.answer(self.now, &from_a_later_log(message.question)),
            None => self.messages.push(Message { answer: member.answer(self.now, &message.question), ..message }),
        }
    }
}

/// Its log ends in an epoch that it cannot have records of.
fn from_a_later_log(mut question: Question) -> Question {
    match &mut question {
        Question::Vote { epoch, last, is_pre_vote, .. } => last.epoch = *epoch + i32::from(*is_pre_vote),
        Question::Fetch { epoch, from, .. } => from.epoch = *epoch + 1,
        _ => {}
    }
    question
}

fn drawn(seed: u64) -> Script {
    let rng = &mut Rng::new(seed);
    let voters = rng.one_of(&[2, 3, 3, 4, 5]);
    let members = (1..=voters + 1).map(|id| Member::new(BrokerId(id), voters, rng.below(u64::MAX))).collect();
    let mut net = Net { members, messages: Vec::new(), deaf: BTreeSet::new(), now: Instant(0) };
    (0..DRAWS).for_each(|_| net.draw(rng));
    net.members.into_iter().flat_map(|member| member.script).collect()
}

#[test]
fn our_quorum_elects_whom_and_when_that_of_apache_kafka_does() {
    let seeds = (0..if Effort::asked() == Effort::Full { 2_000 } else { 40 }).chain(RARE);
    let told = expect_the_same("quorum/Elect.java", seeds, drawn);
    for met in ["granted", "refused", "diverging", "end", "FENCED_LEADER_EPOCH", "NOT_LEADER_OR_FOLLOWER"] {
        assert!(told.split_whitespace().any(|word| word == met), "nobody heard `{met}`");
    }
}
