//! A group whose members each want something else, and something else again, of topics that come and go.
//!
//! Once all that is over, each partition that is wanted has one reader, the group has skipped no record, and all leave at once.

mod member;

use std::time::Duration;

use ottla_core::client::{
    Client, Question, Reply,
    consumer::NamedPartition,
    question::{NewRecords, NewTopic, OffsetAt, ProducerRecord},
};

use self::member::Member;
use crate::{
    caller::Caller,
    cluster::{API_TIMEOUT, Application, Cluster},
};

const TOPICS: [&str; 3] = ["a", "b", CHURNED];
/// It is deleted and made again, so nothing is said of its offsets.
const CHURNED: &str = "c";
const PARTITIONS: i32 = 3;
const SECOND: Duration = Duration::from_secs(1);

fn partitions() -> Vec<NamedPartition> {
    TOPICS.iter().flat_map(|topic| (0..PARTITIONS).map(|partition| NamedPartition::new(topic, partition))).collect()
}

pub fn creation(topics: &[&str]) -> Question {
    let new = |name: &&str| NewTopic { name: (*name).to_owned(), partitions: Some(PARTITIONS), ..NewTopic::default() };
    Question::CreateTopics { topics: topics.iter().map(new).collect(), validate_only: false }
}

fn a_record_for_each() -> Question {
    let records = partitions().into_iter().map(|of| ProducerRecord {
        topic: of.topic.to_string(),
        partition: Some(of.partition),
        ..ProducerRecord::default()
    });
    Question::Produce(NewRecords { records: records.collect(), ..NewRecords::default() })
}

struct Group {
    cluster: Cluster,
    writer: Caller<Client>,
    members: Vec<Member>,
}

pub fn run(mut cluster: Cluster) {
    let mut options = cluster.client_options();
    (options.producer.delivery_timeout, options.producer.block_max) = (API_TIMEOUT, API_TIMEOUT);
    let mut writer = Caller::new(&mut cluster, Client::new(options));
    writer.wait_for(&mut cluster, creation(&TOPICS), API_TIMEOUT);
    let (seconds, is_churned) = (cluster.rng.one_of(&[3, 10, 30]), cluster.rng.one_in(3));
    let is_gentle = cluster.rng.one_in(4);
    if !is_gentle && cluster.rng.one_in(2) {
        cluster.calm_at = cluster.now + seconds * SECOND;
    }
    let members = Member::some(&mut cluster, is_churned, is_gentle);
    let mut group = Group { cluster, writer, members };
    for _ in 0..seconds {
        let question = match group.cluster.rng.below(6) {
            0 if is_churned => Question::DeleteTopics { topics: vec![CHURNED.to_owned()] },
            1 => creation(&[CHURNED]),
            _ => a_record_for_each(),
        };
        group.go_on(Some(question), SECOND);
    }
    group.members.iter_mut().for_each(|member| member.settle(&mut group.cluster));
    group.go_on(None, 20 * SECOND);
    group.go_on(Some(creation(&[CHURNED])), SECOND);
    group.go_on(Some(a_record_for_each()), 30 * SECOND);
    partitions().iter().for_each(|of| group.assert_read(of, is_gentle));
    group.members.iter_mut().for_each(|member| member.close_within(&mut group.cluster, 2 * SECOND));
    group.go_on(None, 3 * SECOND);
}

impl Group {
    fn go_on(&mut self, question: Option<Question>, span: Duration) {
        if let Some(question) = question {
            self.writer.ask(&mut self.cluster, question, 2 * API_TIMEOUT);
        }
        let mut all: Vec<&mut dyn Application> = vec![&mut self.writer];
        all.extend(self.members.iter_mut().map(|member| member as &mut dyn Application));
        self.cluster.run(span, &mut all);
    }

    fn assert_read(&mut self, of: &NamedPartition, is_once: bool) {
        let (topic, partition) = (of.topic.to_string(), of.partition);
        self.go_on(Some(Question::ListOffsets { topic, partition, at: OffsetAt::Latest }), SECOND);
        let Self { cluster, writer, members } = self;
        let Some((_, _, Ok(Reply::ListOffsets(Some(end))))) = writer.answers.pop() else {
            panic!("{cluster}: no end of {of:?}");
        };
        let is_wanted = members.iter().any(|member| member.wants(&of.topic));
        let readers = Vec::from_iter(members.iter().filter(|it| it.shares(of)).map(|it| it.wants(&of.topic)));
        assert!(readers == Vec::from_iter(is_wanted.then_some(true)), "{cluster}: readers {readers:?} of {of:?}");
        for position in Vec::from_iter(members.iter_mut().filter_map(|member| member.position(cluster, of))) {
            assert!(position == Some(end.offset), "{cluster}: stands at {position:?} of {} in {of:?}", end.offset);
        }
        if is_wanted && &*of.topic != CHURNED {
            let read = Vec::from_iter(members.iter().flat_map(|member| member.read.get(of)).flatten());
            let skipped = Vec::from_iter((0..end.offset).filter(|offset| !read.contains(&offset)));
            assert!(end.offset > 0 && skipped.is_empty(), "{cluster}: skipped {skipped:?} of {of:?}");
            assert!(
                !is_once || read.len() == end.offset as usize,
                "{cluster}: some were read twice, of {of:?}: {read:?}"
            );
        }
    }
}
