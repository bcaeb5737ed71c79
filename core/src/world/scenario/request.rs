//! What a script asks of the cluster, through a visitor's client.
//!
//! ```text
//! create topic orders partitions=2 segment.bytes=1000
//! create topic orders assignment=2:3,3:1     each partition's replicas, its leader first, as `kafka-topics` takes them
//! delete topic orders
//! alter topic orders segment.bytes=500       and `alter broker 1 …`
//! delete records orders 0 before=5           before=-1: all that may be read
//! produce orders k v acks=all partition=0 records=1 times=1 codec=lz4 by=visitor-2
//! fetch orders 0 from=3 wait=500ms min=1 max=1048576
//! transaction begin by=visitor-2             after `transaction init`; then `transaction commit` or `abort`
//! ```
//! Keys and values are words; `-` is none at all. `records`: so many in one batch; `times`: so many batches, one after the
//! other; `partition=any`: the client's partitioner chooses.

use std::{fmt, time::Duration};

use super::{
    fault::{check_broker, check_visitor},
    words::{Length, Nullable, Quoted, Word, Words, Wrong, shown},
};
use crate::{client::question::*, ids::*, record::Compression, world::swarm::Swarm};

/// Of one batch, and batches of one line.
pub(super) const RECORDS_MAX: u64 = 10_000;
const TIMES_MAX: u64 = 10_000;
pub(super) const PARTITIONS_MAX: u64 = 1_000;
/// Kafka's own is what an i16 holds.
const REPLICAS_MAX: u64 = i16::MAX as u64;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Request {
    CreateTopic(NewTopic),
    DeleteTopic { topic: String },
    Alter { of: Altered, configs: Vec<(String, String)> },
    DeleteRecords { topic: String, partition: PartitionIndex, before: Offset },
    Produce(Produce),
    Transaction(Transaction),
    Fetch { topic: String, partition: PartitionIndex, from: Offset, wait: Duration, bytes_min: u32, bytes_max: u32 },
}

/// A step of a visitor whose producer has a `transactional.id`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Transaction {
    Init,
    Begin,
    Commit,
    Abort,
}

impl Transaction {
    pub const ALL: [Self; 4] = [Self::Init, Self::Begin, Self::Commit, Self::Abort];

    fn name(self) -> &'static str {
        ["init", "begin", "commit", "abort"][self as usize]
    }

    fn question(self) -> Question {
        match self {
            Self::Init => Question::InitTransactions,
            Self::Begin => Question::BeginTransaction,
            Self::Commit | Self::Abort => Question::EndTransaction { is_committed: self == Self::Commit },
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Altered {
    Topic(String),
    Broker(u32),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Produce {
    pub topic: String,
    /// `None`: the client's partitioner chooses.
    pub partition: Option<PartitionIndex>,
    pub key: Option<String>,
    pub value: Option<String>,
    pub acks: Acks,
    pub codec: Compression,
    /// In the batch, all alike.
    pub records: u32,
}

/// What `verb` begins, who asks it, and how often.
pub(super) type Asked = (Request, u32, u32);

pub(super) fn parse(verb: &str, words: &mut Words<'_>) -> Result<Option<Asked>, Wrong> {
    let by = words.option("by").map(Word::visitor).transpose()?.unwrap_or(0);
    let mut times = 1;
    let request = match verb {
        "create" => Request::CreateTopic(new_topic(words)?),
        "delete" if words.has("topic") => Request::DeleteTopic { topic: words.word("the topic")?.text()? },
        "delete" if words.has("records") => {
            let (topic, partition) = place(words)?;
            let before = words.option("before").ok_or("before which offset? say it, such as before=5")?;
            let before = if before.0 == "-1" { -1 } else { before.number(i64::MAX as u64)? as Offset };
            Request::DeleteRecords { topic, partition, before }
        }
        "delete" => return Err("`delete topic` or `delete records`?".to_owned()),
        "alter" => Request::Alter { of: altered(words)?, configs: some_configs(words)? },
        "produce" => {
            times = words.number_option("times", TIMES_MAX)?.unwrap_or(1) as u32;
            Request::Produce(produce(words)?)
        }
        "transaction" => {
            let step = words.word("init, begin, commit or abort")?;
            let found = Transaction::ALL.into_iter().find(|known| known.name() == step.0);
            Request::Transaction(found.ok_or_else(|| format!("nobody can {} a transaction", shown(step.0)))?)
        }
        "fetch" => fetch(words)?,
        _ => return Ok(None),
    };
    if times == 0 { Err("at least once".to_owned()) } else { Ok(Some((request, by, times))) }
}

pub(super) fn place(words: &mut Words<'_>) -> Result<(String, PartitionIndex), Wrong> {
    let topic = words.word("the topic")?.text()?;
    Ok((topic, words.word("the partition")?.number(i32::MAX as u64)? as PartitionIndex))
}

fn new_topic(words: &mut Words<'_>) -> Result<NewTopic, Wrong> {
    words.must_have("topic")?;
    let partitions = words.number_option("partitions", PARTITIONS_MAX)?.map(|count| count as i32);
    let replication_factor = words.number_option("replicas", REPLICAS_MAX)?.map(|count| count as i16);
    let assignments = words.option("assignment").map_or(Ok(Vec::new()), assignments)?;
    let name = words.word("the topic's name")?.text()?;
    Ok(NewTopic { name, partitions, replication_factor, assignments, configs: configs(words)? })
}

/// Whether there are such brokers is the controller's to say.
fn assignments(word: Word<'_>) -> Result<Vec<Vec<BrokerId>>, Wrong> {
    let mut assignments = Vec::new();
    for partition in word.0.split(',') {
        if assignments.len() as u64 == PARTITIONS_MAX {
            return Err(format!("assignment: at most {PARTITIONS_MAX} partitions"));
        }
        let mut replicas = Vec::new();
        for replica in partition.split(':') {
            replicas.push(BrokerId(Word(replica).broker()? as i32 + 1));
        }
        assignments.push(replicas);
    }
    Ok(assignments)
}

fn altered(words: &mut Words<'_>) -> Result<Altered, Wrong> {
    if words.has("topic") {
        return Ok(Altered::Topic(words.word("the topic")?.text()?));
    }
    words.must_have("broker").map_err(|_| "`alter topic` or `alter broker`?".to_owned())?;
    Ok(Altered::Broker(words.word("which broker")?.broker()?))
}

fn produce(words: &mut Words<'_>) -> Result<Produce, Wrong> {
    let acks = acks(words)?;
    let records = words.number_option("records", RECORDS_MAX)?.unwrap_or(1) as u32;
    let partition = match words.option("partition") {
        Some(Word("any")) => None,
        Some(word) => Some(word.number(i32::MAX as u64).map_err(|why| format!("partition: {why}"))? as PartitionIndex),
        None => Some(0),
    };
    let codec = words.option("codec").map_or(Ok(Compression::None), codec)?;
    let topic = words.word("the topic")?.text()?;
    let key = words.word("the key, or `-`")?.nullable_text()?;
    let value = words.word("the value, or `-`")?.nullable_text()?;
    Ok(Produce { topic, partition, key, value, acks, codec, records })
}

fn codec(word: Word<'_>) -> Result<Compression, Wrong> {
    Compression::named(word.0).ok_or_else(|| format!("there is no codec {}", shown(word.0)))
}

pub(super) fn acks(words: &mut Words<'_>) -> Result<Acks, Wrong> {
    Ok(match words.option("acks").map_or("all", |word| word.0) {
        "all" | "-1" => Acks::All,
        "1" => Acks::Leader,
        "0" => Acks::None,
        other => return Err(format!("acks are all, 1 or 0, not {}", shown(other))),
    })
}

pub(super) fn acks_word(acks: Acks) -> &'static str {
    match acks {
        Acks::All => "all",
        Acks::Leader => "1",
        Acks::None => "0",
    }
}

fn fetch(words: &mut Words<'_>) -> Result<Request, Wrong> {
    let defaults = FetchFrom::new("", 0, 0);
    let from = words.number_option("from", i64::MAX as u64)?.unwrap_or(0) as Offset;
    let wait = words.option("wait").map_or(Ok(defaults.wait), Word::duration)?;
    let bytes_min = words.number_option("min", i32::MAX as u64)?.map_or(defaults.bytes_min, |bytes| bytes as u32);
    let bytes_max = words.number_option("max", i32::MAX as u64)?.map_or(defaults.bytes_max, |bytes| bytes as u32);
    let (topic, partition) = place(words)?;
    Ok(Request::Fetch { topic, partition, from, wait, bytes_min, bytes_max })
}

fn some_configs(words: &mut Words<'_>) -> Result<Vec<(String, String)>, Wrong> {
    match configs(words)? {
        configs if configs.is_empty() => Err("which config? say it, such as segment.bytes=1000".to_owned()),
        configs => Ok(configs),
    }
}

/// When a record counts as kept is the row's word alone: the invariants hold every broker to it.
pub(super) fn is_of_the_row(config: &str) -> bool {
    config == "flush.messages" || config == "log.flush.interval.messages"
}

pub(super) fn configs(words: &mut Words<'_>) -> Result<Vec<(String, String)>, Wrong> {
    let mut configs = Vec::new();
    for word in words.rest() {
        let (name, value) = word.pair().ok_or_else(|| format!("{} is no config such as a=b", shown(word.0)))?;
        let (name, value) = (name.text()?, value.text()?);
        if is_of_the_row(&name) {
            return Err(format!("{name} is the setting `row`'s"));
        }
        configs.push((name, value));
    }
    Ok(configs)
}

impl Request {
    /// As a client is asked it.
    pub fn question(&self) -> Question {
        match self.clone() {
            Self::CreateTopic(topic) => Question::CreateTopics { topics: vec![topic], validate_only: false },
            Self::DeleteTopic { topic } => Question::DeleteTopics { topics: vec![topic] },
            Self::Alter { of, configs } => {
                let resource = match of {
                    Altered::Topic(topic) => ConfigResource::Topic(topic),
                    Altered::Broker(server) => ConfigResource::Broker(BrokerId(server as i32 + 1)),
                };
                let edit = |(name, value)| ConfigEdit { name, operation: ConfigOperation::Set(value) };
                let edits = configs.into_iter().map(edit).collect();
                Question::IncrementalAlterConfigs { resource, edits, validate_only: false }
            }
            Self::DeleteRecords { topic, partition, before } => Question::DeleteRecords { topic, partition, before },
            Self::Produce(produce) => Question::Produce(produce.records()),
            Self::Transaction(step) => step.question(),
            Self::Fetch { topic, partition, from: offset, wait, bytes_min, bytes_max } => {
                Question::Fetch(FetchFrom { topic, partition, offset, wait, bytes_min, bytes_max })
            }
        }
    }

    pub(super) fn check(&self, by: u32, swarm: &Swarm) -> Result<(), Wrong> {
        if let Self::Alter { of: Altered::Broker(server), .. } = self {
            check_broker(*server, swarm)?;
        }
        check_visitor(by, swarm)
    }
}

impl Produce {
    fn records(self) -> NewRecords {
        let content = |text: Option<String>| text.map_or(Content::Null, Content::Text);
        let record = ProducerRecord {
            topic: self.topic,
            partition: self.partition,
            key: content(self.key),
            value: content(self.value),
            ..ProducerRecord::default()
        };
        NewRecords {
            records: vec![record; self.records as usize],
            compression: Some(self.codec),
            acks: Some(self.acks),
        }
    }
}

impl fmt::Display for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::CreateTopic(NewTopic { name, partitions, replication_factor, assignments, configs }) => {
                write!(f, "create topic {}", Quoted(name))?;
                partitions.map_or(Ok(()), |count| write!(f, " partitions={count}"))?;
                replication_factor.map_or(Ok(()), |count| write!(f, " replicas={count}"))?;
                write_assignments(f, assignments)?;
                write_configs(f, configs)
            }
            Self::DeleteTopic { topic } => write!(f, "delete topic {}", Quoted(topic)),
            Self::Alter { of, configs } => {
                match of {
                    Altered::Topic(topic) => write!(f, "alter topic {}", Quoted(topic))?,
                    Altered::Broker(server) => write!(f, "alter broker {}", server + 1)?,
                }
                write_configs(f, configs)
            }
            Self::DeleteRecords { topic, partition, before } => {
                write!(f, "delete records {} {partition} before={before}", Quoted(topic))
            }
            Self::Produce(produce) => produce.fmt(f),
            Self::Transaction(step) => write!(f, "transaction {}", step.name()),
            Self::Fetch { topic, partition, from, wait, bytes_min, bytes_max } => {
                let defaults = FetchFrom::new("", 0, 0);
                write!(f, "fetch {} {partition} from={from}", Quoted(topic))?;
                write_unless(f, *wait == defaults.wait, format_args!(" wait={}", Length(*wait)))?;
                write_unless(f, *bytes_min == defaults.bytes_min, format_args!(" min={bytes_min}"))?;
                write_unless(f, *bytes_max == defaults.bytes_max, format_args!(" max={bytes_max}"))
            }
        }
    }
}

impl fmt::Display for Produce {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (key, value) = (Nullable(self.key.as_deref()), Nullable(self.value.as_deref()));
        write!(f, "produce {} {key} {value}", Quoted(&self.topic))?;
        write_unless(f, self.acks == Acks::All, format_args!(" acks={}", acks_word(self.acks)))?;
        match self.partition {
            Some(0) => {}
            Some(partition) => write!(f, " partition={partition}")?,
            None => f.write_str(" partition=any")?,
        }
        write_unless(f, self.records == 1, format_args!(" records={}", self.records))?;
        write_unless(f, self.codec == Compression::None, format_args!(" codec={}", self.codec.name()))
    }
}

fn write_assignments(f: &mut fmt::Formatter<'_>, assignments: &[Vec<BrokerId>]) -> fmt::Result {
    let mut before = " assignment=";
    for replicas in assignments {
        for replica in replicas {
            write!(f, "{before}{replica}")?;
            before = ":";
        }
        before = ",";
    }
    Ok(())
}

pub(super) fn write_configs(f: &mut fmt::Formatter<'_>, configs: &[(String, String)]) -> fmt::Result {
    configs.iter().try_for_each(|(name, value)| write!(f, " {}={}", Quoted(name), Quoted(value)))
}

pub(super) fn write_unless(f: &mut fmt::Formatter<'_>, is_default: bool, text: fmt::Arguments<'_>) -> fmt::Result {
    if is_default { Ok(()) } else { f.write_fmt(text) }
}
