//! What our coordinator is asked and what comes of it, in the words of `Conclude.java`.

use ottla_core::{
    config::BrokerConfig,
    coordinator::{
        LogRecord, Shard, TopicView,
        transaction::{
            Adding, Ending, Initializing, Transaction, TransactionCoordinator, TransactionRecord, Whereabouts,
        },
    },
    decider::Decider,
    error::ErrorCode,
    ids::*,
    time::{Instant, Now, Timestamp},
};

pub const ID: &str = "pay";
const TOPIC: &str = "paid";
const REQUEST: RequestId = RequestId(1);
const EXPIRATION_MS: u32 = 8_000;

pub type Producer = (ProducerId, ProducerEpoch);

pub struct Step {
    pub asked: String,
    pub answer: String,
    /// The latest record, as it is read again.
    pub stored: Option<Transaction>,
}

pub struct History {
    pub steps: Vec<Step>,
    /// `transaction.version` is 2.
    pub is_bumping: bool,
    coordinator: TransactionCoordinator,
    stored: Option<Transaction>,
    now: Now,
    end: Offset,
    producer_id: ProducerId,
}

impl History {
    pub fn new(is_bumping: bool) -> Self {
        let now = Now { monotonic: Instant(0), wall: Timestamp(0) };
        let coordinator = open(now, 0, None);
        let mut history =
            Self { steps: Vec::new(), is_bumping, coordinator, stored: None, now, end: 1, producer_id: 0 };
        history.note(format!("begin {} {EXPIRATION_MS}", 1 + u8::from(is_bumping)), "");
        history.load();
        history
    }

    pub fn known(&self) -> Option<&Transaction> {
        self.coordinator.committed().get(ID)
    }

    fn note(&mut self, asked: String, answer: &str) {
        for decision in self.coordinator.take_decisions() {
            for (key, value) in decision.records.iter().map(LogRecord::encode) {
                self.stored = TransactionRecord::read(&key, value.as_deref(), None).expect("a record").value;
                self.end += 1;
            }
            self.coordinator.on_appended(self.now, self.end, decision);
        }
        self.coordinator.on_committed(self.now, self.end);
        self.steps.push(Step { asked, answer: answer.to_owned(), stored: self.stored.clone() });
    }

    fn give(&mut self, asked: String, given: Result<Producer, ErrorCode>) -> Option<Producer> {
        self.note(asked, &given.map_or_else(|error| error.name().to_owned(), |(id, epoch)| format!("{id} {epoch}")));
        given.ok()
    }

    /// Another coordinator takes over.
    pub fn load(&mut self) {
        self.coordinator = open(self.now, self.coordinator.epoch() + 1, self.stored.clone());
        self.coordinator.set_bumping(self.is_bumping);
        self.note("load".to_owned(), "");
    }

    /// And finds that so many epochs were used meanwhile.
    pub fn load_in(&mut self, epoch: ProducerEpoch) {
        self.stored.as_mut().expect("somebody has come").epoch = epoch;
        let (_, value) = TransactionRecord { id: ID.into(), value: self.stored.clone() }.encode();
        self.note(format!("find {}", hex::encode(value.unwrap())), "");
        self.load();
    }

    pub fn pass_a_second(&mut self) {
        let millis = self.now.wall.0 + 1_000;
        self.now = Now { monotonic: Instant::from_millis(millis as u64), wall: Timestamp(millis) };
        self.coordinator.on_tick(self.now, &NoTopics);
        self.note("second".to_owned(), "");
    }

    pub fn init(&mut self, timeout_ms: i32, expected: Option<Producer>) -> Option<Producer> {
        let initializing = Initializing { request: REQUEST, timeout_ms, expected };
        let given =
            self.coordinator.init_producer_id(self.now, &ID.into(), initializing, &mut after(&mut self.producer_id));
        let expected = expected.map_or_default(|(id, epoch)| format!(" {id} {epoch}"));
        self.give(format!("init {timeout_ms}{expected}"), given)
    }

    pub fn add(&mut self, (producer_id, epoch): Producer, partition: PartitionIndex, client_version: i16) {
        let adding = Adding { request: REQUEST, producer_id, epoch, client_version };
        let told = self.coordinator.add_partitions(self.now, &ID.into(), adding, [(TOPIC.into(), partition)]);
        self.note(format!("add {producer_id} {epoch} {partition} {client_version}"), name(told));
    }

    pub fn verify(&mut self, (producer_id, epoch): Producer, partition: PartitionIndex) {
        let told = self.coordinator.verify_partition(ID, (producer_id, epoch), &(TOPIC.into(), partition));
        self.note(format!("verify {producer_id} {epoch} {partition}"), name(told));
    }

    pub fn end(&mut self, (producer_id, epoch): Producer, is_committed: bool, client_version: i16) -> Option<Producer> {
        let ending = Ending { request: REQUEST, producer_id, epoch, is_committed, is_bumped: client_version == 2 };
        let given = self.coordinator.end(self.now, &ID.into(), ending, &mut after(&mut self.producer_id));
        // Older versions of the answer have no room for them.
        let given = given.map(|given| if ending.is_bumped { given } else { (-1, -1) });
        self.give(format!("end {producer_id} {epoch} {is_committed} {client_version}"), given)
            .filter(|_| ending.is_bumped)
    }

    /// The markers arrive, if any are to.
    pub fn mark(&mut self) {
        let shard = TopicPartition { topic: TopicId([1; 16]), partition: 0 };
        let mut said = String::new();
        for (_, marking) in self.coordinator.take_markings(self.now, shard, &|_| Whereabouts::At(BrokerId(1))) {
            let marked = marking.partitions.iter().map(|partition| (partition.clone(), None)).collect();
            self.coordinator.on_marked(self.now, &marking, Some(&marked));
            let (marker, partitions) = (marking.marker, Vec::from_iter(marking.partitions.iter().map(|one| one.1)));
            said += &format!("{} {} {} ", marker.producer_id, marker.producer_epoch, marker.is_committed);
            said += &format!("{} {} {partitions:?}", marker.coordinator_epoch, marking.is_bumped);
        }
        self.note("mark".to_owned(), &said);
    }
}

fn open(now: Now, epoch: LeaderEpoch, value: Option<Transaction>) -> TransactionCoordinator {
    let config = BrokerConfig {
        transaction_timeout_check: 1_000,
        transactional_id_expiration: EXPIRATION_MS,
        transactional_id_expiration_check: 1_000,
        ..BrokerConfig::default()
    };
    let mut decider = Decider::new(Default::default(), 0);
    decider.replay(0, &TransactionRecord { id: ID.into(), value });
    TransactionCoordinator::open(now, &config, &NoTopics, epoch, decider)
}

fn after(latest: &mut ProducerId) -> impl FnMut() -> Result<ProducerId, ErrorCode> {
    || {
        *latest += 1;
        Ok(*latest)
    }
}

fn name(told: Result<(), ErrorCode>) -> &'static str {
    told.err().map_or("NONE", ErrorCode::name)
}

struct NoTopics;

impl TopicView for NoTopics {
    fn version(&self) -> u64 {
        0
    }

    fn topic(&self, _: &str) -> Option<(TopicId, i32)> {
        None
    }

    fn name(&self, _: TopicId) -> Option<&str> {
        None
    }

    fn names(&self) -> Vec<&str> {
        Vec::new()
    }
}
