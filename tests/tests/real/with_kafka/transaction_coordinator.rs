//! Our coordinator of transactions beside Apache Kafka's, in what a running broker does not hold still for: markers are on their way,
//! transactions time out, ids expire, coordinators take over, and epochs run out. Answers, markers and records must be the same.

mod history;

use ottla_core::{
    coordinator::{
        LogRecord,
        transaction::{Status, TransactionRecord},
    },
    ids::ProducerEpoch,
    record::internal::transactions::encode_key,
    rng::Rng,
};
use ottla_tests::effort::Effort;

use self::history::{History, ID, Producer, Step};
use crate::tools::{java, run};

const DRAWS: usize = 60;
const LAST_EPOCH: ProducerEpoch = ProducerEpoch::MAX - 1;

/// One run of a producer. It says only what it was told, but does not hear everything, nor stop when it is fenced.
#[derive(Clone, Copy)]
struct Run {
    told: Producer,
    client_version: i16,
}

impl Run {
    fn start(history: &mut History, rng: &mut Rng) -> Option<Self> {
        let client_version = if history.is_bumping { rng.one_of(&[0, 2, 2]) } else { 0 };
        Some(Self { told: history.init(rng.one_of(&[1_000, 4_000]), None)?, client_version })
    }

    fn step(&mut self, history: &mut History, rng: &mut Rng) {
        let partition = rng.one_of(&[0, 1]);
        let known = history.known();
        // Differs (InitProducerId): once the epochs are used up, Kafka fails at any but the latest.
        let is_behind = known.is_some_and(|known| {
            known.epoch >= LAST_EPOCH && known.epoch != self.told.1 && !known.status.is_prepared()
        });
        // Differs (EndTxn): a commit that comes after its transaction was aborted.
        let is_late = known.is_some_and(|known| {
            self.client_version == 2
                && known.status == Status::CompleteAbort
                && known.epoch == (self.told.1 + 1) % ProducerEpoch::MAX
        });
        let told = match rng.below(12) {
            0..5 => return history.add(self.told, partition, self.client_version),
            5 => return history.verify(self.told, partition),
            6 | 7 if may_fence(history) && !is_behind => history.init(2_000, Some(self.told)),
            _ => history.end(self.told, rng.one_in(2) && !is_late, self.client_version),
        };
        self.told = told.filter(|_| !rng.one_in(4)).unwrap_or(self.told);
    }
}

/// Differs (EndTxn): a transaction that is aborted for its producer in the last epoch.
fn may_fence(history: &History) -> bool {
    !history.is_bumping
        || history.known().is_none_or(|known| (known.status, known.epoch) != (Status::Ongoing, LAST_EPOCH))
}

/// Differs (EndTxn): version 5 in the epoch before, where the last end raised none. Seed 916 is the first with that.
fn is_no_repeat(step: &Step) -> bool {
    let (["end", _, epoch, _, "2"], Some(stored)) = (&Vec::from_iter(step.asked.split(' '))[..], &step.stored) else {
        return false;
    };
    matches!((stored.status, stored.client_version), (Status::CompleteCommit | Status::CompleteAbort, 0))
        && epoch.parse() == Ok(stored.epoch - 1)
        && step.answer == "PRODUCER_FENCED"
}

fn drawn(seed: u64) -> Vec<Step> {
    let (mut history, rng) = (History::new(!seed.is_multiple_of(3)), &mut Rng::new(seed));
    let mut latest = Run::start(&mut history, rng).expect("nobody was there");
    if seed % 2 == 1 {
        latest.told.1 = LAST_EPOCH - rng.one_of(&[0, 1, 2]);
        history.load_in(latest.told.1);
    }
    let mut earlier = latest;
    for _ in 0..DRAWS {
        match rng.below(40) {
            0 | 1 => history.load(),
            2 if may_fence(&history) => (0..7).for_each(|_| history.pass_a_second()),
            3..9 if may_fence(&history) => history.pass_a_second(),
            9..16 => history.mark(),
            16..19 if may_fence(&history) => {
                (earlier, latest) = Run::start(&mut history, rng).map_or((earlier, latest), |new| (latest, new))
            }
            19..22 => earlier.step(&mut history, rng),
            _ => latest.step(&mut history, rng),
        }
    }
    history.steps
}

fn assert_all_came_about(histories: &[Vec<Step>]) {
    let pairs = || histories.iter().flat_map(|steps| steps.windows(2));
    let status = |step: &Step| step.stored.as_ref().map(|stored| stored.status);
    for change in [
        (Some(Status::Ongoing), "second", Some(Status::PrepareAbort)),
        (Some(Status::CompleteCommit), "second", None),
        (Some(Status::PrepareCommit), "load", Some(Status::PrepareCommit)),
    ] {
        assert!(pairs().any(|pair| (status(&pair[0]), &*pair[1].asked, status(&pair[1])) == change), "no {change:?}");
    }
    let mut stored = histories.iter().flatten().filter_map(|step| step.stored.as_ref());
    assert!(stored.any(|stored| stored.next_producer_id >= 0), "no epochs ran out");
}

#[test]
fn our_transaction_coordinator_decides_as_that_of_apache_kafka() {
    let histories: Vec<_> = (0..if Effort::asked() == Effort::Full { 10_000 } else { 1_000 }).map(drawn).collect();
    let script: String = histories.iter().flatten().flat_map(|step| [&step.asked, "\n"]).collect();
    let dir = tempfile::tempdir().expect("a directory");
    let said = run(java("transaction_coordinator/Conclude.java").arg(dir.path()), script.as_bytes()).expect_success();
    let mut said = std::str::from_utf8(&said).unwrap().lines().map(|line| {
        let (value, answer) = line.split_once(' ').expect("a record and an answer");
        let value = hex::decode(value).ok().filter(|value| !value.is_empty());
        (answer, TransactionRecord::read(&encode_key(ID), value.as_deref(), None).expect("a record").value)
    });
    let mut differences = Vec::new();
    for (seed, steps) in histories.iter().enumerate() {
        let theirs: Vec<_> = steps.iter().map(|_| said.next().expect("a line for each step")).collect();
        let ours: Vec<_> = steps.iter().map(|step| (&*step.answer, step.stored.clone())).collect();
        if let Some(at) = ours
            .iter()
            .zip(&theirs)
            .zip(steps)
            .position(|((ours, theirs), step)| ours.1 != theirs.1 || (ours.0 != theirs.0 && !is_no_repeat(step)))
        {
            println!("transactions, seed {seed}");
            steps[..=at].iter().for_each(|step| println!("  {}: {}", step.asked, step.answer));
            println!("  - {:?}\n  + {:?}", theirs[at], ours[at]);
            differences.push(seed);
        }
    }
    assert!(differences.is_empty(), "Kafka (-) and we (+) differ in the seeds {differences:?}");
    assert_all_came_about(&histories);
}
