//! What our leader is told and what is seen of it, in the words of `Lead.java`.

use std::{sync::Arc, time::Duration};

use ottla_core::{
    config::{BrokerConfig, TopicConfig},
    effect::{Effect, NodeAnswer},
    error::ErrorCode,
    ids::*,
    log::{DirOptions, LogDir, Origin, Recovery, RecoveryStep},
    record::{BatchBuilder, Compression},
    replica::{fetch_session::Known, *},
    rng::Rng,
    sorted::SortedMap,
    time::{Instant, Now, Timestamp},
    trace::Trace,
    turn::{Ids, Turn},
};

pub const LEADER: BrokerId = BrokerId(1);
const ID: TopicPartition = TopicPartition { topic: TopicId([7; 16]), partition: 0 };
const LAG_MAX: Duration = Duration::from_secs(4);

pub struct History {
    /// Each line for Kafka, and of a look what was seen.
    pub lines: super::Script,
    /// Sent, and not answered.
    pub proposal: Option<IsrProposal>,
    partitions: Partitions,
    dir: LogDir,
    around: Around,
}

impl History {
    pub fn new(min_in_sync_replicas: u32) -> Self {
        let (mut around, mut partitions) = (Around::new(), Partitions::default());
        let mut dir = around.open_empty();
        let config = Arc::new(TopicConfig { min_in_sync_replicas, ..TopicConfig::default() });
        partitions.insert(Partition::create(&mut around.turn(), &mut dir, ID, "led", config));
        partitions.withhold(&dir);
        let lines = vec![(format!("begin {min_in_sync_replicas} {}", LAG_MAX.as_millis()), None)];
        Self { lines, proposal: None, partitions, dir, around }
    }

    pub fn partition(&self) -> &Partition {
        self.partitions.get(ID).expect("it stays")
    }

    fn tell(&mut self, line: String) {
        self.partitions.on_tick(&mut self.around.turn(), &mut self.dir, &BrokerConfig::default());
        self.proposal = self.proposal.take().or_else(|| self.partitions.take_proposals().pop());
        self.lines.push((line, None));
    }

    pub fn pass_a_second(&mut self) {
        self.around.now = self.around.now + Duration::from_secs(1);
        self.tell("second".to_owned());
    }

    pub fn set_brokers(&mut self, active: &SortedMap<BrokerId, BrokerEpoch>) {
        let peers = Peers {
            me: LEADER,
            active: active.clone(),
            lag_max: LAG_MAX,
            fetch_bytes_max: 1 << 20,
            has_room: true,
            throttle: ThrottleRates::default(),
        };
        self.partitions.set_peers(&mut self.around.turn(), peers);
        self.tell(format!(
            "brokers{}",
            String::from_iter(active.iter().map(|(id, epoch)| format!(" {} {epoch}", id.0)))
        ));
    }

    pub fn place(&mut self, placement: &Placement) {
        self.partitions.follow(&mut self.around.turn(), &self.dir, ID, placement);
        let Placement { leader, leader_epoch, partition_epoch, replicas, in_sync } = placement;
        let [replicas, in_sync] =
            [replicas, in_sync].map(|ids| String::from_iter(ids.iter().map(|id| id.0.to_string())));
        self.tell(format!(
            "place {} {leader_epoch} {partition_epoch} {replicas} {in_sync}",
            leader.map_or(-1, |id| id.0)
        ));
    }

    pub fn append(&mut self) {
        let mut batch = BatchBuilder::new(Compression::None);
        batch.append(Timestamp(0), None, None, &[]);
        let (partition, batch) = (self.partitions.get_mut(ID).unwrap(), (batch.finish(None), Origin::Client(None)));
        partition.append(&mut self.around.turn(), &mut self.dir, RequestId(1), batch).expect("it leads");
        // Kafka's append has written it.
        partition.on_committed(&mut self.around.turn(), &mut self.dir, partition.log().log_end_offset());
        self.tell("append".to_owned());
    }

    /// All that is committed.
    pub fn delete(&mut self) {
        self.partitions.get_mut(ID).unwrap().delete_records(&mut self.around.turn(), &mut self.dir, -1).unwrap();
        self.tell("delete".to_owned());
    }

    /// In a session: where the follower says nothing new and can be told nothing new, ours passes the partition over.
    pub fn fetch(&mut self, at: FollowerPosition, is_new: bool) {
        let FollowerPosition { replica, epoch, log_end: offset, log_start, .. } = at;
        let known =
            Known { replica: Some(replica), offset, high_watermark: self.partition().high_watermark(), log_start };
        if is_new || !self.partition().is_quiet(known) {
            self.partitions.on_position(&mut self.around.turn(), ID, at);
        }
        self.partitions.on_fetched_by(self.around.now, replica);
        self.tell(format!("fetch {} {epoch} {offset} {log_start}", replica.0));
    }

    pub fn answer(&mut self, answer: Result<AlteredIsr, ErrorCode>) {
        let line = answer.as_ref().map_or_else(|error| format!("refuse {}", error.name()), |_| "agree".to_owned());
        self.partitions.on_proposal_answer(&mut self.around.turn(), ID, Some(answer));
        self.proposal = None;
        self.tell(line);
    }

    /// And asks where that epoch ends.
    pub fn look(&mut self, epoch: LeaderEpoch) {
        let partition = self.partition();
        let those = |is_one: &dyn Fn(BrokerId) -> bool| Vec::from_iter((1..=4).filter(|id| is_one(BrokerId(*id))));
        let proposed = self.proposal.iter().flat_map(|proposal| &proposal.in_sync);
        let mut proposed: Vec<_> = proposed.map(|one| (one.broker.0, one.epoch.unwrap_or(-1))).collect();
        proposed.sort_unstable();
        let seen = format!(
            "high {}; low {}; in sync {:?}; maximal {:?}; proposed {proposed:?}; enough {}; end known {}; epoch {:?}",
            partition.high_watermark(),
            partition.low_watermark(),
            those(&|id| partition.placement().expect("it leads").in_sync.contains(&id)),
            those(&|id| partition.is_maximal(id)),
            partition.has_enough_in_sync(),
            partition.is_end_known(),
            partition.end_of_epoch(epoch).unwrap_or((-1, -1)),
        );
        self.lines.push((format!("look {epoch}"), Some(seen)));
    }
}

/// What a turn is made of.
struct Around {
    now: Instant,
    rng: Rng,
    trace: Trace,
    ids: Ids,
    effects: Vec<Effect<NodeAnswer>>,
}

impl Around {
    fn new() -> Self {
        Self {
            now: Instant(0),
            rng: Rng::new(1),
            trace: Trace::new(LEADER, 0),
            ids: Ids::default(),
            effects: Vec::new(),
        }
    }

    fn turn(&mut self) -> Turn<'_> {
        let Self { now, rng, trace, ids, effects } = self;
        Turn { now: Now { monotonic: *now, wall: Timestamp(0) }, rng, trace, ids, effects }
    }

    fn open_empty(&mut self) -> LogDir {
        let turn = &mut self.turn();
        let mut recovery = Recovery::start(turn, DirOptions::default());
        loop {
            let step = match turn.effects.pop() {
                Some(Effect::List { io, .. }) => recovery.on_listed(turn, io, Vec::new()),
                Some(Effect::Commit { io, .. }) => recovery.on_committed(turn, io),
                None => recovery.open_logs(turn, Vec::new()),
                Some(other) => panic!("{other:?} of an empty dir"),
            };
            if let RecoveryStep::Done(opened) = step {
                return opened.dir;
            }
        }
    }
}
