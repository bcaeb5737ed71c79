//! As much of a broker as it takes to write a log, compact it and open it again.

use super::*;

pub(super) const ID: TopicPartition = TopicPartition { topic: TopicId([7; 16]), partition: 0 };

pub(super) type Put<'a> = (&'a str, Option<&'a str>);

pub(super) fn config() -> TopicConfig {
    let mut config = TopicConfig { segment_bytes: 400, ..TopicConfig::default() };
    config.set("cleanup.policy", "compact").unwrap();
    config.set("min.cleanable.dirty.ratio", "0.1").unwrap();
    config
}

/// A log dir with one log.
pub(super) struct Broker {
    pub world: World,
    pub dir: LogDir,
    pub log: Log,
    pub config: TopicConfig,
}

impl Broker {
    pub fn new() -> Self {
        let mut world = World::new(3);
        let opened = world.open(|_| Vec::new()).unwrap().unwrap();
        let mut dir = opened.dir;
        let log = Log::create(&mut world.turn(), &mut dir, ID, "t");
        let mut catalog = crate::log::checkpoint::write_broker_epoch(1).to_vec();
        catalog.push(b'\n');
        let put = WriteOp::Put { file: crate::log::layout::CATALOG.into(), bytes: catalog.into() };
        dir.enqueue([put], None, true);
        let mut broker = Self { world, dir, log, config: config() };
        assert!(broker.settle());
        broker
    }

    /// As the disk has it.
    pub fn reopened(&self) -> Self {
        let mut world = World::on(self.world.disk.clone(), 5);
        world.now = self.world.now;
        let logs = |_| vec![OpenLog { id: ID, topic: "t".to_owned() }];
        let mut opened = world.open(logs).expect("power is there").expect("it opens");
        Self { world, dir: opened.dir, log: opened.logs.remove(0), config: self.config.clone() }
    }

    pub fn put(&mut self, records: &[Put<'_>], producer: Option<ProducerStamp>) -> Offset {
        let mut builder = BatchBuilder::new(Compression::None);
        for (key, value) in records {
            builder.append(self.world.now.wall, Some(key.as_bytes()), value.map(str::as_bytes), &[]);
        }
        self.append(builder.finish(producer))
    }

    pub fn append(&mut self, batch: Batch) -> Offset {
        // Nobody is asked whether a transaction is open.
        let origin = if batch.header().is_transactional() { Origin::Coordinator } else { Origin::Client(None) };
        let (turn, epoch) = (&mut self.world.turn(), self.dir.epoch());
        let appended = self.log.append(turn, &mut self.dir, &self.config, epoch, (batch, origin));
        let offset = appended.expect("an append").base_offset;
        assert!(self.settle());
        offset
    }

    /// All that storage has to do is done. False: power was lost.
    pub fn settle(&mut self) -> bool {
        loop {
            self.dir.issue(&mut self.world.turn());
            if self.world.next_call().is_none() {
                return true;
            }
            let Some(input) = self.world.perform() else { return false };
            self.take(input);
        }
    }

    pub fn take(&mut self, input: Input<()>) -> Option<(IoId, Option<Bytes>)> {
        let Ended::Loaded(io, bytes) = self.world.tell(&mut self.dir, &mut self.log, input) else { return None };
        Some((io, bytes))
    }

    /// `None`: power was lost, or the log was left as it is.
    pub fn compact(&mut self) -> Option<Offset> {
        self.compact_with(10_000, |_| {})
    }

    /// Compacts a copy for each call of storage, with the power lost before that call or after it. `check` has what is opened then, and
    /// where that was, in words. Returns a copy that was compacted to the end.
    pub fn compact_losing_power(&self, check: impl Fn(Self, &str)) -> Self {
        let mut call = 0;
        loop {
            for is_done in [false, true] {
                let mut broker = self.reopened();
                broker.world.fault = Some((broker.world.calls + call, Fault::Crash(is_done)));
                let compacted = broker.compact();
                if !broker.world.is_fault_past() {
                    assert!(compacted.is_some() && call > 10, "{call} calls");
                    return broker;
                }
                check(broker.reopened(), &format!("call {call}, done: {is_done}"));
            }
            call += 1;
        }
    }

    /// `None`: it is not worth it.
    pub fn begin(&mut self, key_bytes: u64) -> Option<Compaction> {
        let known = (self.dir.compacted_to(ID), self.log.last_stable_offset(self.log.committed_end()));
        Compaction::begin(&mut self.world.turn(), &self.log, &self.config, known, key_bytes)
    }

    pub fn compact_with(&mut self, key_bytes: u64, after_each_call: impl Fn(&mut Self)) -> Option<Offset> {
        let mut running = self.begin(key_bytes)?;
        loop {
            match self.step(&mut running)? {
                Step::Working => after_each_call(self),
                Step::Done(to) => {
                    self.dir.note_compacted(ID, to);
                    return self.settle().then_some(to);
                }
                Step::GivenUp { .. } => return None,
            }
        }
    }

    /// It goes on, and storage does one call. `None`: power was lost.
    pub fn step(&mut self, running: &mut Compaction) -> Option<Step> {
        let step = running.go_on(&mut self.world.turn(), &mut self.dir, &mut self.log, &self.config);
        if step != Step::Working {
            return Some(step);
        }
        self.dir.issue(&mut self.world.turn());
        self.world.next_call()?;
        let input = self.world.perform()?;
        let loaded = self.take(input).filter(|(io, _)| running.is_loading(*io));
        Some(
            loaded
                .map_or(Step::Working, |(_, bytes)| running.on_loaded(&mut self.dir, Some(&self.log), bytes.as_ref())),
        )
    }

    pub fn batches(&self) -> Vec<Batch> {
        read_from(&self.log, &self.world.disk, self.log.log_start_offset(), 200).unwrap()
    }

    pub fn records(&self) -> Vec<Record> {
        self.batches().iter().flat_map(|batch| batch.records(10_000).unwrap().map(Result::unwrap)).collect()
    }

    /// Offset, key and value of what is in it.
    pub fn told(&self) -> Vec<(Offset, String, Option<String>)> {
        let text = |bytes: Bytes| String::from_utf8_lossy(&bytes).into_owned();
        let of = |record: Record| (record.offset, text(record.key.unwrap_or_default()), record.value.map(text));
        self.records().into_iter().map(of).collect()
    }

    /// What a reader of all of it knows in the end.
    pub fn latest(&self) -> SortedMap<String, String> {
        let mut latest = SortedMap::new();
        for (_, key, value) in self.told() {
            match value {
                Some(value) => _ = latest.insert(key, value),
                None => _ = latest.remove(&key),
            }
        }
        latest
    }

    pub fn assert_whole(&self) {
        let batches = self.batches();
        assert_indexes_are_fresh(&self.log, &self.world.disk);
        assert_epochs_are_the_batches(&self.log, &batches);
    }
}
