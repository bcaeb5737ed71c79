//! One consumer and all that it asks, answered at once as a cluster would: broker 1 leads all partitions of topic `t` and
//! coordinates the group.

use std::time::Duration;

use bytes::Bytes;

use super::super::{assignor::subscriber::write_assignment, *};
use crate::{
    client::{
        question::{Led, OffsetAt, SessionFetch},
        reply::{
            ClusterMetadata, Each, Joined, JoinedMember, MemberTold, PartitionMetadata, SessionFetched, SessionRecords,
            TopicMetadata,
        },
    },
    record::{Batch, BatchBuilder, Compression},
    sorted::SortedSet,
    time::Timestamp,
};

pub const TOPIC: TopicId = TopicId([1; 16]);
pub const BROKER: BrokerId = BrokerId(1);

pub fn of(partition: PartitionIndex) -> NamedPartition {
    NamedPartition::new("t", partition)
}

/// By the protocol of KIP-848, where none is said.
pub fn options(configs: &[(&str, &str)]) -> ConsumerOptions {
    let configs: Vec<_> = [("group.protocol", "consumer")].into_iter().chain(configs.to_vec()).collect();
    ConsumerOptions {
        config: ConsumerConfig::with(&configs).unwrap(),
        member: "m".to_owned(),
        api_timeout: Duration::from_secs(60),
        metadata_age_max: Duration::from_secs(300),
        seed: 1,
    }
}

/// What a broker's fetch session has of a partition.
struct Remembered {
    offset: Offset,
    /// As it was told last.
    end: Option<Offset>,
}

pub struct Stage {
    pub consumer: Consumer,
    pub now: Now,
    pub topic: TopicId,
    pub leader_epoch: LeaderEpoch,
    /// Of partitions that another broker leads.
    pub leaders: SortedMap<PartitionIndex, BrokerId>,
    /// What is said to who fetches a partition from an offset.
    pub errors: SortedMap<(PartitionIndex, Offset), ErrorCode>,
    /// What is said to who asks where a partition begins, or where an epoch of it ends.
    pub untold: SortedMap<PartitionIndex, ErrorCode>,
    /// What the group's member is to have.
    pub assigned: Vec<PartitionIndex>,
    pub member_epoch: i32,
    pub committed: SortedMap<PartitionIndex, PartitionOffset>,
    pub logs: SortedMap<PartitionIndex, Vec<Batch>>,
    /// Where the leader's log ends for who has read an older epoch.
    pub epoch_end: Option<(LeaderEpoch, Offset)>,
    /// A replica that is nearer than the leader, and up to where it has records.
    pub nearer: Option<(BrokerId, Offset)>,
    /// The id of every session. 0: brokers have no room for one.
    pub session: i32,
    sessions: SortedMap<BrokerId, SortedMap<PartitionIndex, Remembered>>,
    /// Fetches that wait for records.
    waiting: Vec<SessionFetch>,
    /// The next answer to such an errand.
    pub refusals: Vec<(Errand, ErrorCode)>,
    pub asked: Vec<(Errand, Question)>,
    /// Others in its classic group, which it leads.
    pub others: Vec<JoinedMember>,
    /// Its classic group has what it assigned in an earlier life.
    pub is_assigned: bool,
}

impl Stage {
    pub fn new(configs: &[(&str, &str)]) -> Self {
        Self {
            consumer: Consumer::new(options(configs)),
            now: Now { monotonic: Instant::from_millis(1_000), wall: Timestamp(1_700_000_000_000) },
            topic: TOPIC,
            leader_epoch: 3,
            leaders: SortedMap::new(),
            errors: SortedMap::new(),
            untold: SortedMap::new(),
            assigned: Vec::new(),
            member_epoch: 1,
            committed: SortedMap::new(),
            logs: SortedMap::from([(0, Vec::new()), (1, Vec::new())]),
            epoch_end: None,
            nearer: None,
            session: 7,
            sessions: SortedMap::new(),
            waiting: Vec::new(),
            refusals: Vec::new(),
            asked: Vec::new(),
            others: Vec::new(),
            is_assigned: false,
        }
    }

    /// A member of a group that was told to have these, and has heard that.
    pub fn member(configs: &[(&str, &str)], partitions: &[PartitionIndex]) -> Self {
        let configs: Vec<_> =
            [("group.id", "g"), ("auto.offset.reset", "earliest")].into_iter().chain(configs.to_vec()).collect();
        let mut stage = Self::new(&configs);
        stage.consumer.subscribe(stage.now.monotonic, Subscription::Topics(vec!["t".into()])).unwrap();
        stage.assigned = partitions.to_vec();
        assert_eq!(stage.poll(), Ok(Polled::Records(Vec::new())));
        if !partitions.is_empty() {
            let all = partitions.iter().map(|partition| of(*partition)).collect();
            assert_eq!(stage.poll(), Ok(Polled::Assigned(all)));
        }
        stage
    }

    pub fn append(&mut self, partition: PartitionIndex, values: &[&str]) {
        let mut batch = BatchBuilder::new(Compression::None);
        values.iter().for_each(|value| batch.append(self.now.wall, None, Some(value.as_bytes()), &[]));
        self.append_batch(partition, batch.finish(None));
    }

    pub fn append_batch(&mut self, partition: PartitionIndex, mut batch: Batch) {
        batch.place(self.end(partition), self.leader_epoch);
        self.logs.entry(partition).or_default().push(batch);
    }

    fn end(&self, partition: PartitionIndex) -> Offset {
        self.logs.get(&partition).and_then(|log| log.last()).map_or(0, |batch| batch.header().last_offset() + 1)
    }

    /// One poll, and then all answers to what is asked.
    pub fn poll(&mut self) -> Result<Polled, ClientError> {
        let polled = self.consumer.poll(self.now.monotonic);
        self.run();
        polled
    }

    /// The values that a poll gives.
    pub fn values(&mut self) -> Vec<String> {
        let text = |record: ConsumerRecord| String::from_utf8(record.record.value.unwrap().to_vec()).unwrap();
        match self.poll() {
            Ok(Polled::Records(records)) => records.into_iter().map(text).collect(),
            other => panic!("{other:?}"),
        }
    }

    /// Longer than a broker waits for records.
    pub fn wait(&mut self, time: Duration) {
        self.now.monotonic = self.now.monotonic + time;
        for fetch in std::mem::take(&mut self.waiting) {
            let news = self.tell(fetch.broker, self.news(&fetch));
            self.consumer.on_reply(self.now.monotonic, Errand::Fetch(fetch.broker), Ok(news));
        }
        self.run();
    }

    /// What was asked since this was called last.
    pub fn errands(&mut self) -> Vec<Errand> {
        std::mem::take(&mut self.asked).into_iter().map(|(errand, _)| errand).collect()
    }

    /// Answers everything but a fetch that there is nothing for.
    pub fn run(&mut self) {
        for fetch in std::mem::take(&mut self.waiting) {
            self.answer(Errand::Fetch(fetch.broker), Question::SessionFetch(fetch));
        }
        loop {
            let questions = self.consumer.next(self.now);
            if questions.is_empty() {
                return;
            }
            assert!(self.asked.len() < 1000, "it asks without end: {:?}", self.asked.last());
            for (errand, question) in questions {
                self.asked.push((errand, question.clone()));
                self.answer(errand, question);
            }
        }
    }

    pub fn answer(&mut self, errand: Errand, question: Question) {
        if let Some(index) = self.refusals.iter().position(|(refused, _)| *refused == errand) {
            let (_, error) = self.refusals.remove(index);
            return self.consumer.on_reply(self.now.monotonic, errand, Err(error.into()));
        }
        if let Question::OffsetCommit { offsets, .. } = &question
            && offsets.iter().any(|offset| ![TopicId::ZERO, self.topic].contains(&offset.topic_id))
        {
            return self.consumer.on_reply(self.now.monotonic, errand, Err(ErrorCode::UnknownTopicOrPartition.into()));
        }
        if let Some(reply) = self.reply(question) {
            self.consumer.on_reply(self.now.monotonic, errand, Ok(reply));
        }
    }

    pub fn reply(&mut self, question: Question) -> Option<Reply> {
        Some(match question {
            Question::FindCoordinator { .. } => Reply::Coordinator(BROKER),
            Question::Metadata { .. } => Reply::Metadata(self.metadata()),
            Question::ConsumerGroupHeartbeat { beat, .. } => {
                let partitions =
                    self.assigned.iter().map(|partition| TopicPartition { topic: self.topic, partition: *partition });
                let target: SortedSet<TopicPartition> = partitions.collect();
                let has_it = beat.member.epoch > 0 && beat.owned.iter().copied().collect::<SortedSet<_>>() == target;
                let epoch = if beat.member.epoch < 0 { beat.member.epoch } else { self.member_epoch };
                let assignment = (!has_it && epoch >= 0).then_some(target);
                Reply::ConsumerGroupHeartbeat(MemberTold { epoch, interval: Duration::from_secs(5), assignment })
            }
            // An id is given first (KIP-394).
            Question::JoinGroup { member, .. } if member.id.is_empty() && member.instance.is_none() => {
                Reply::JoinGroup(Joined { member: "given".to_owned(), ..Joined::default() })
            }
            Question::JoinGroup { member, joining, .. } => {
                let (protocol, metadata) = joining.protocols[0].clone();
                let own = JoinedMember { id: "given".to_owned(), instance: member.instance, metadata };
                let members = [own].into_iter().chain(self.others.clone()).collect();
                let (member, generation) = ("given".to_owned(), self.member_epoch);
                Reply::JoinGroup(Joined {
                    member,
                    generation,
                    protocol: protocol.to_owned(),
                    members,
                    is_assigned: self.is_assigned,
                })
            }
            Question::SyncGroup { .. } => {
                let assigned: Vec<_> = self.assigned.iter().map(|partition| of(*partition)).collect();
                Reply::SyncGroup(write_assignment(&assigned))
            }
            Question::Heartbeat { .. } | Question::LeaveGroup { .. } => Reply::Heartbeat,
            Question::OffsetFetch { partitions, .. } => {
                let found = partitions.iter().filter_map(|of| self.committed.get(&of.partition).cloned());
                Reply::OffsetFetch(found.collect())
            }
            Question::OffsetCommit { offsets, .. } => {
                self.committed.extend(offsets.into_iter().map(|offset| (offset.partition, offset)));
                Reply::OffsetCommit
            }
            Question::ListOffsets { partition, at, .. } => Reply::ListOffsets(self.found(partition, at)),
            Question::LeaderOffsets { partitions, .. } => {
                Reply::LeaderOffsets(self.each(&partitions, |led| self.found(led.of.partition, led.asked)))
            }
            Question::OffsetForLeaderEpoch { partitions, .. } => {
                Reply::OffsetForLeaderEpoch(self.each(&partitions, |_| self.epoch_end))
            }
            Question::SessionFetch(fetch) => return self.fetched(fetch),
            other => panic!("{other:?}"),
        })
    }

    fn found(&self, partition: PartitionIndex, at: OffsetAt) -> Option<FoundOffset> {
        let mut headers = self.logs.get(&partition).into_iter().flatten().map(Batch::header);
        let offset = match at {
            OffsetAt::Time(since) => headers.find(|header| header.max_timestamp >= since)?.base_offset,
            OffsetAt::Earliest => 0,
            _ => self.end(partition),
        };
        Some(FoundOffset { offset, timestamp: None, leader_epoch: None })
    }

    fn each<Asked, Told>(&self, all: &[Led<Asked>], told: impl Fn(&Led<Asked>) -> Told) -> Each<Told> {
        let error = |led: &Led<Asked>| self.untold.get(&led.of.partition).map(|error| (*error).into());
        all.iter().map(|led| (led.of.clone(), error(led).map_or_else(|| Ok(told(led)), Err))).collect()
    }

    pub fn metadata(&self) -> ClusterMetadata {
        let partition = |partition: &PartitionIndex| PartitionMetadata {
            partition: *partition,
            error: None,
            leader: Some(self.leaders.get(partition).copied().unwrap_or(BROKER)),
            leader_epoch: self.leader_epoch,
            replicas: vec![BROKER],
            in_sync: vec![BROKER],
        };
        let partitions = self.logs.keys().map(partition).collect();
        let topic = TopicMetadata { name: "t".to_owned(), id: self.topic, error: None, is_internal: false, partitions };
        ClusterMetadata { topics: vec![topic], ..ClusterMetadata::default() }
    }

    /// Sessions as a broker keeps them. `None`: it waits for records.
    fn fetched(&mut self, mut fetch: SessionFetch) -> Option<Reply> {
        let session = self.sessions.entry(fetch.broker).or_default();
        if fetch.epoch == 0 {
            *session = SortedMap::new();
        }
        fetch.forgotten.drain(..).for_each(|gone| _ = session.remove(&gone.partition));
        for said in fetch.partitions.drain(..) {
            let end = session.get(&said.partition).and_then(|before| before.end);
            session.insert(said.partition, Remembered { offset: said.offset, end });
        }
        let news = self.news(&fetch);
        if !news.iter().any(is_urgent) {
            // It was said, and is not said again.
            self.waiting.push(SessionFetch { epoch: fetch.epoch.max(1), ..fetch });
            return None;
        }
        Some(self.tell(fetch.broker, news))
    }

    /// Of the partitions that have records, or another end than was told.
    fn news(&self, fetch: &SessionFetch) -> Vec<SessionRecords> {
        let nearer = self.nearer.filter(|_| !fetch.rack.is_empty());
        let is_leader = fetch.broker == BROKER;
        let mut news = Vec::new();
        for (index, asked) in self.sessions.get(&fetch.broker).unwrap().iter() {
            let preferred = nearer.filter(|(_, end)| is_leader && asked.offset <= *end).map(|(replica, _)| replica);
            let end = nearer.filter(|_| !is_leader).map_or(self.end(*index), |(_, end)| end);
            let log = self.logs.get(index).into_iter().flatten();
            let batches =
                log.filter(|batch| preferred.is_none() && (asked.offset..end).contains(&batch.header().last_offset()));
            let records: Vec<u8> = batches.flat_map(|batch| batch.to_bytes().to_vec()).collect();
            let beyond = (asked.offset > end).then_some(ErrorCode::OffsetOutOfRange);
            let told = SessionRecords {
                topic: String::new(),
                topic_id: self.topic,
                partition: *index,
                error: self.errors.get(&(*index, asked.offset)).copied().or(beyond).map(Into::into),
                high_watermark: end,
                last_stable_offset: end,
                log_start: 0,
                aborted: Vec::new(),
                records: Bytes::from(records),
                preferred,
            };
            if is_urgent(&told) || asked.end != Some(end) {
                news.push(told);
            }
        }
        news
    }

    fn tell(&mut self, broker: BrokerId, partitions: Vec<SessionRecords>) -> Reply {
        let session = self.sessions.get_mut(&broker).unwrap();
        for told in &partitions {
            session.get_mut(&told.partition).unwrap().end = Some(told.high_watermark);
        }
        Reply::SessionFetch(SessionFetched { session: self.session, partitions })
    }
}

/// No fetch waits that has this to tell.
fn is_urgent(told: &SessionRecords) -> bool {
    !told.records.is_empty() || told.error.is_some() || told.preferred.is_some()
}
