//! A visitor that moves money between accounts: each transfer is a transaction, which counts as a whole or not at all. With
//! some of them it says up to where it has read.
//!
//! ```text
//!  Away ──its transactional id──▶ Ready ──▶ Open ──records are sent──▶ Ending ──▶ Ready
//!   ▲                                        └─ somebody else has the id, or nobody knows ─┐
//!   └──────────────────────────────────────────────────────────────────────────────────────┘
//! ```

use std::time::Duration;

use super::{Promised, Visitor, What, name_of, sent, topic_name};
use crate::{
    client::{
        ClientCall, ClientError, Question, Reply,
        question::{Acks, Addition, GroupMember, PartitionOffset},
    },
    ids::Offset,
    time::Instant,
    world::{
        history::{History, Key, Recorded, Transfer, TransferEnd},
        swarm::Swarm,
    },
};

/// Of who wants to be done with a transaction: partitions without a replica that may lead are never told how it ended.
const PATIENCE: Duration = Duration::from_secs(60);
/// Of one transaction under way at once: nobody waits for an answer before he sends more (T14).
const SENDS_MAX: usize = 3;
/// Before it is tried again to be given the id, which somebody else may want too.
const REST: Duration = Duration::from_millis(300);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    Away,
    Ready,
    /// So many more times something is sent.
    Open(u32),
    Ending {
        is_committed: bool,
    },
}

/// What it asks of its producer.
#[derive(Clone, Debug)]
pub(super) enum Move {
    Init,
    Begin,
    /// Of an elder, before it writes there.
    Add(Addition),
    Send {
        key: Key,
        values: Vec<u64>,
    },
    /// Up to where it has read.
    Tell {
        offset: Offset,
    },
    End {
        is_committed: bool,
    },
}

#[derive(Clone, Debug)]
pub(super) struct Mover {
    visitor: u32,
    stage: Stage,
    /// What the open transaction has sent.
    values: Vec<(Key, u64)>,
    /// What an elder has added to it.
    added: Vec<Addition>,
    /// Up to where it has read, by the open transaction.
    offset: Option<Offset>,
    /// It says so before that ends.
    tells_offset: bool,
    commits_since: Option<Instant>,
    has_failed: bool,
    rests_until: Instant,
    /// It has the id once more after its last transfer: then all that was sent under it is ended.
    has_closed: bool,
    /// Since when it wants that.
    closes_since: Option<Instant>,
}

/// The last `movers` visitors are; two of them may share an id.
pub(super) fn of(swarm: &Swarm, index: u32) -> Option<(Mover, String)> {
    let first = swarm.visitors.saturating_sub(swarm.movers);
    (index >= first && swarm.topics > 0).then(|| {
        let mover = Mover {
            visitor: index,
            stage: Stage::Away,
            values: Vec::new(),
            added: Vec::new(),
            offset: None,
            tells_offset: false,
            commits_since: None,
            has_failed: false,
            rests_until: Instant::default(),
            has_closed: false,
            closes_since: None,
        };
        let shared = if swarm.seed.is_multiple_of(3) { (index - first) / 2 } else { index };
        (mover, format!("mover-{shared}"))
    })
}

/// For which it says up to where it has read.
pub(in crate::world) fn group_of(visitor: u32) -> String {
    format!("of-{}", name_of(visitor))
}

impl Visitor {
    /// Something of its transactions is not over.
    pub(super) fn is_moving(&self) -> bool {
        self.mover.as_ref().is_some_and(|mover| !mover.has_closed)
    }

    /// Its next step, if none is under way. `is_ending`: it begins no transfer any more.
    pub(super) fn move_on(&mut self, swarm: &Swarm, now: Instant, is_ending: bool) -> Option<ClientCall> {
        let moves = self.pending.values().filter(|pending| matches!(pending.what, What::Move(_))).count();
        let mover = self.mover.as_mut().filter(|mover| mover.rests_until <= now && !mover.has_closed)?;
        let sends_more = matches!(mover.stage, Stage::Open(left) if left > 0) && !mover.has_failed;
        if moves >= if sends_more { SENDS_MAX } else { 1 } {
            return None;
        }
        let offsets = Addition::Offsets(group_of(self.index));
        let next = match mover.stage {
            Stage::Away => Move::Init,
            Stage::Ready if is_ending => Move::Init,
            Stage::Ready => Move::Begin,
            Stage::Open(left) if sends_more => {
                let key = Key {
                    topic: self.rng.below(u64::from(swarm.topics)) as u32,
                    partition: self.rng.below(swarm.partitions as u64) as i32,
                };
                let addition = Addition::Partition(topic_name(key.topic), key.partition);
                if self.options.is_before_kip_890 && !mover.added.contains(&addition) {
                    return (moves == 0).then(|| self.ask_move(swarm, now, Move::Add(addition)));
                }
                mover.stage = Stage::Open(left - 1);
                let count = 1 + self.rng.below(3);
                let values: Vec<u64> = (0..count).map(|_| self.next_value()).collect();
                self.mover.iter_mut().for_each(|mover| mover.values.extend(values.iter().map(|value| (key, *value))));
                Move::Send { key, values }
            }
            Stage::Open(_) if mover.tells_offset && !mover.has_failed => {
                if self.options.is_before_kip_890 && !mover.added.contains(&offsets) {
                    return Some(self.ask_move(swarm, now, Move::Add(offsets)));
                }
                let offset = self.next_value() as Offset;
                self.mover.iter_mut().for_each(|mover| (mover.offset, mover.tells_offset) = (Some(offset), false));
                Move::Tell { offset }
            }
            Stage::Open(_) => {
                let is_committed = !mover.has_failed && self.rng.below(4) > 0;
                (mover.stage, mover.commits_since) = (Stage::Ending { is_committed }, is_committed.then_some(now));
                Move::End { is_committed }
            }
            Stage::Ending { is_committed } => Move::End { is_committed },
        };
        Some(self.ask_move(swarm, now, next))
    }

    fn ask_move(&mut self, swarm: &Swarm, now: Instant, next: Move) -> ClientCall {
        let question = match &next {
            Move::Init => Question::InitTransactions,
            Move::Begin => Question::BeginTransaction,
            Move::Add(addition) => Question::AddToTransaction(addition.clone()),
            Move::Send { key, values } => {
                let to = (topic_name(key.topic), key.partition);
                Question::Produce(self.records(swarm, now, (&to.0, to.1), values, Acks::All))
            }
            Move::Tell { offset } => self.tell_offset(*offset),
            Move::End { is_committed } => Question::EndTransaction { is_committed: *is_committed },
        };
        self.ask(now, What::Move(next), question)
    }

    fn tell_offset(&self, offset: Offset) -> Question {
        // It is no member: nobody else reads for its group.
        let member = GroupMember { group: group_of(self.index), epoch: -1, ..GroupMember::default() };
        let (topic, partition) = (topic_name(0), 0);
        let offsets = vec![PartitionOffset::new(topic, partition, offset)];
        Question::SendOffsetsToTransaction { member, offsets }
    }

    pub(super) fn on_moved(
        &mut self,
        (begun, now): (Instant, Instant),
        what: Move,
        result: &Result<Reply, ClientError>,
        history: &mut History,
    ) {
        let is_ending = self.work != super::Work::Busy;
        let (left, tells_offset) = (1 + self.rng.below(5) as u32, self.rng.below(2) == 0);
        let Some(mover) = &mut self.mover else { return };
        let mut is_stuck = false;
        match (what, result) {
            (Move::Init, Ok(_)) => (mover.stage, mover.has_closed) = (Stage::Ready, is_ending),
            (Move::Init, Err(_)) => {
                (mover.stage, mover.rests_until) = (Stage::Away, now + REST);
                is_stuck = mover.has_lost_patience(now, is_ending);
            }
            (Move::Begin, Ok(_)) => {
                mover.added.clear();
                (mover.stage, mover.has_failed, mover.tells_offset) = (Stage::Open(left), false, tells_offset);
            }
            (Move::Begin, Err(_)) => mover.stage = Stage::Away,
            (Move::Add(addition), Ok(_)) => mover.added.push(addition),
            (Move::Add(_), Err(_)) => mover.has_failed = true,
            (Move::Send { key, values }, result) => {
                let is_sent = |reply: &Reply| matches!(reply, Reply::Produce(all) if all.iter().all(Result::is_ok));
                mover.has_failed |= !result.as_ref().is_ok_and(is_sent);
                for operation in sent(key, &values, Promised::ALL, result) {
                    history.push(Recorded { visitor: self.index, begun, ended: now, operation });
                }
            }
            (Move::Tell { .. }, result) => mover.has_failed |= result.is_err(),
            (Move::End { is_committed }, Ok(_)) => {
                mover.finish(if is_committed { TransferEnd::Committed } else { TransferEnd::Aborted }, history);
                mover.stage = Stage::Ready;
            }
            // It may have happened. The same is asked again.
            (Move::End { .. }, Err(ClientError::TimedOut(_))) => is_stuck = mover.has_lost_patience(now, is_ending),
            // Something of it is not there: it can only be aborted.
            (Move::End { is_committed: true }, Err(_)) => mover.stage = Stage::Ending { is_committed: false },
            (Move::End { .. }, Err(_)) => {
                mover.give_up(history);
                mover.rests_until = now + REST;
            }
        }
        if is_stuck {
            mover.give_up(history);
            mover.has_closed = true;
            history.stuck_mover = result.as_ref().err().map(|why| (mover.visitor, why.clone()));
        }
    }

    /// Its process ended. One that was through stays so: nobody wakes it any more.
    pub(super) fn stop_moving(&mut self, history: &mut History) {
        self.mover.iter_mut().filter(|mover| !mover.has_closed).for_each(|mover| mover.give_up(history));
    }
}

impl Mover {
    fn has_lost_patience(&mut self, now: Instant, is_ending: bool) -> bool {
        // Before that, others' faults are why it waits.
        is_ending && now.since(*self.closes_since.get_or_insert(now)) > PATIENCE
    }

    fn give_up(&mut self, history: &mut History) {
        // What nobody asked to commit is not committed.
        let is_unknown = self.commits_since.is_some();
        self.finish(if is_unknown { TransferEnd::Unknown } else { TransferEnd::Aborted }, history);
        (self.stage, self.has_closed) = (Stage::Away, false);
    }

    fn finish(&mut self, end: TransferEnd, history: &mut History) {
        let (values, commits_since) = (std::mem::take(&mut self.values), self.commits_since.take());
        let offset = self.offset.take();
        if !values.is_empty() || offset.is_some() {
            history.push_transfer(Transfer { visitor: self.visitor, values, offset, end, commits_since });
        }
    }
}
