//! The voters that the log itself names (`kraft.version` 1, KIP-853), and changing them, one at a time.
//!
//! Until the log names them they are as configured, by their ids alone. Each of them tells every leader in which log dir it
//! votes and where it is reached; once it has heard all of them, the leader can have the log name them.

use super::{MetadataLog, Told};
use crate::{
    error::ErrorCode,
    ids::*,
    log::LogDir,
    quorum::{ReplicaKey, Said, Voters},
    record::{
        Batch,
        internal::{
            ControlRecord,
            control::{KRaftVersionRecord, Voter, VotersRecord},
        },
    },
    sorted::SortedMap,
    time::Instant,
    turn::Turn,
};

/// What an administrator, or a voter of itself, asks the leader for (AddRaftVoter, RemoveRaftVoter, UpdateRaftVoter, and
/// UpdateFeatures of `kraft.version`).
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum VoterChange {
    Add {
        voter: Voter,
        /// The answer waits until the change is committed.
        is_awaited: bool,
    },
    Remove(ReplicaKey),
    /// In which log dir the voter votes, where it is reached, and which versions it speaks: told to the leader of `epoch`.
    /// The answer does not wait.
    Update {
        epoch: LeaderEpoch,
        voter: Voter,
    },
    /// The log is to name its voters from now on, and for ever.
    Name {
        /// Nothing is done: it is only said whether it could be.
        is_tried: bool,
    },
}

#[derive(Clone, Debug, Default)]
pub(super) struct VoterHistory {
    /// What voters told of themselves, of a leader whose log does not name them.
    heard: SortedMap<BrokerId, Voter>,
    /// Of the log and its snapshot: at which offset each set stands.
    sets: Vec<(Offset, Vec<Voter>)>,
    changing: Option<Changing>,
}

/// A change that somebody waits for.
#[derive(Clone, Copy, Debug)]
struct Changing {
    request: RequestId,
    /// Up to here the log must be committed.
    end: Offset,
    /// By then whoever asked is told that it takes too long. It may happen still.
    until: Instant,
}

fn key_of(voter: &Voter) -> ReplicaKey {
    ReplicaKey { id: voter.voter, directory: voter.directory }
}

/// Whether it speaks the version of a log that names its voters.
fn can_be_named(voter: &Voter) -> bool {
    (voter.kraft_versions.min_supported_version..=voter.kraft_versions.max_supported_version).contains(&1)
}

impl VoterHistory {
    fn latest(&self) -> Option<&(Offset, Vec<Voter>)> {
        self.sets.last()
    }

    pub(super) fn note(&mut self, offset: Offset, record: &ControlRecord) {
        if let ControlRecord::Voters(record) = record
            && self.latest().is_none_or(|(at, _)| *at < offset)
        {
            self.sets.push((offset, record.voters.clone()));
        }
    }

    pub(super) fn truncate(&mut self, to: Offset) {
        self.sets.retain(|(offset, _)| *offset < to);
    }

    pub(super) fn forget(&mut self) {
        self.sets.clear();
    }

    /// What a snapshot that ends at `end` has to say of them.
    pub(super) fn records_before(&self, end: Offset) -> Vec<ControlRecord> {
        let Some((_, voters)) = self.sets.iter().rev().find(|(offset, _)| *offset < end) else { return Vec::new() };
        records_of(voters.clone()).into()
    }
}

fn records_of(voters: Vec<Voter>) -> [ControlRecord; 2] {
    [
        ControlRecord::KRaftVersion(KRaftVersionRecord { version: 0, kraft_version: 1 }),
        ControlRecord::Voters(VotersRecord { version: 0, voters }),
    ]
}

impl MetadataLog {
    /// The voters with where they are reached. `None`: they are as configured.
    pub fn named_voters(&self) -> Option<&[Voter]> {
        self.history.latest().map(|(_, voters)| &voters[..])
    }

    /// As far as this log has it.
    pub fn is_voter(&self) -> bool {
        self.current_voters().ids().any(|id| id == self.me.id)
    }

    /// Whether the leader here needs to hear no more of `voter`.
    pub fn knows_voter(&self, voter: &Voter) -> bool {
        match self.named_voters() {
            Some(voters) => voters.contains(voter),
            None => self.history.heard.get(&voter.voter) == Some(voter),
        }
    }

    pub(super) fn current_voters(&self) -> Voters {
        let Some((at, latest)) = self.history.latest() else { return self.voters.clone() };
        let voters = Voters::new(latest.iter().map(key_of));
        match &self.history.sets[..] {
            [.., (_, before), _] if *at >= self.high_watermark => voters.after(before.iter().map(key_of)),
            _ => voters,
        }
    }

    /// The quorum goes by what the log says (uncommitted records count).
    pub(super) fn follow_voters(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir) {
        let voters = self.current_voters();
        self.tell_voters();
        self.step(turn, dir, |quorum, scene| quorum.set_voters(scene, voters));
    }

    /// Its owner has to know where they are before they are committed: their votes may be needed for that.
    pub(super) fn tell_voters(&mut self) {
        if let Some((_, voters)) = self.history.latest() {
            self.told.push(Told::Voters(voters.clone()));
        }
    }

    /// Takes notice of voters in a batch that was appended.
    pub(super) fn note_voters(&mut self, batch: &Batch) {
        if batch.header().is_control() {
            for (offset, record) in ControlRecord::of_batch(batch).unwrap_or_default() {
                self.history.note(offset, &record);
            }
        }
    }

    /// Changes the voters. The answer (`Told::Answer`) waits until that is committed, most often.
    pub fn change_voters(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir, request: RequestId, change: VoterChange) {
        let is_awaited = !matches!(change, VoterChange::Add { is_awaited: false, .. } | VoterChange::Update { .. });
        let records = match self.records_for(turn.now.monotonic, change) {
            Ok(records) => records,
            Err(error) => return self.told_of_change(request, Err(error)),
        };
        let Some(epoch) = self.leads() else {
            return self.told_of_change(request, Err(ErrorCode::NotLeaderOrFollower));
        };
        if records.is_empty() || !is_awaited {
            self.told_of_change(request, Ok(()));
        } else {
            let end = self.log.log_end_offset() + records.len() as Offset;
            let until = turn.now.monotonic + self.options.request_timeout;
            self.history.changing = Some(Changing { request, end, until });
        }
        if !records.is_empty() {
            self.append_batch(turn, dir, epoch, ControlRecord::batch(&records, turn.now.wall));
        }
    }

    /// What the log has to say so that `change` happens. Nothing: it is so already.
    fn records_for(&mut self, now: Instant, change: VoterChange) -> Result<Vec<ControlRecord>, ErrorCode> {
        let quorum = self.quorum().ok_or(ErrorCode::NotLeaderOrFollower)?;
        if let VoterChange::Update { epoch, .. } = change {
            quorum.check_leads(epoch)?;
        }
        quorum.check_may_change_voters()?;
        // Q11: the change before is committed first.
        let is_open = self.history.latest().is_some_and(|(at, _)| *at >= self.high_watermark);
        if is_open || self.history.changing.is_some() {
            return Err(ErrorCode::RequestTimedOut);
        }
        let Some((_, before)) = self.history.latest() else { return self.records_to_begin_with(change) };
        let mut voters = before.clone();
        match change {
            VoterChange::Add { voter, .. } => {
                if voters.iter().any(|known| known.voter == voter.voter) {
                    return Err(ErrorCode::DuplicateVoter);
                }
                if !can_be_named(&voter) {
                    return Err(ErrorCode::InvalidRequest);
                }
                // One that has to read for long would hold up what everybody else commits.
                if !quorum.is_caught_up(now, key_of(&voter)) {
                    return Err(ErrorCode::RequestTimedOut);
                }
                let at = voters.partition_point(|known| known.voter < voter.voter);
                voters.insert(at, voter);
            }
            VoterChange::Remove(key) => {
                // Kafka does not let the last one go either.
                if voters.len() == 1 || !voters.iter().any(|known| key_of(known) == key) {
                    return Err(ErrorCode::VoterNotFound);
                }
                voters.retain(|known| key_of(known) != key);
            }
            VoterChange::Update { voter, .. } => {
                if !can_be_named(&voter) {
                    return Err(ErrorCode::InvalidRequest);
                }
                let known = voters.iter_mut().find(|known| key_of(known) == key_of(&voter));
                *known.ok_or(ErrorCode::VoterNotFound)? = voter;
            }
            VoterChange::Name { .. } => {}
        }
        let is_new = voters != *before;
        Ok(is_new.then_some(ControlRecord::Voters(VotersRecord { version: 0, voters })).into_iter().collect())
    }

    /// Of a log that does not name its voters (`LeaderState.maybeAppendUpgradedKRaftVersion`).
    fn records_to_begin_with(&mut self, change: VoterChange) -> Result<Vec<ControlRecord>, ErrorCode> {
        match change {
            VoterChange::Update { voter, .. } if self.voters.contains(key_of(&voter)) => {
                self.history.heard.insert(voter.voter, voter);
                Ok(Vec::new())
            }
            VoterChange::Update { .. } => Err(ErrorCode::VoterNotFound),
            VoterChange::Add { .. } | VoterChange::Remove(_) => Err(ErrorCode::UnsupportedVersion),
            VoterChange::Name { is_tried } => {
                let told = |id| self.history.heard.get(&id).filter(|voter| can_be_named(voter)).cloned();
                let voters: Option<Vec<Voter>> = self.voters.ids().map(told).collect();
                let voters = voters.ok_or(ErrorCode::InvalidUpdateVersion)?;
                Ok(if is_tried { Vec::new() } else { records_of(voters).into() })
            }
        }
    }

    /// The high watermark moved: a change may be committed. A leader that is no voter any more goes.
    pub(super) fn on_voters_committed(&mut self, turn: &mut Turn<'_>, dir: &mut LogDir) {
        if let Some(changing) = self.history.changing.take_if(|changing| changing.end <= self.high_watermark) {
            self.told_of_change(changing.request, Ok(()));
        }
        let is_committed = self.history.latest().is_some_and(|(at, _)| *at < self.high_watermark);
        let is_out = self.quorum().is_some_and(|quorum| quorum.is_leader() && !quorum.voters().contains(self.me));
        if is_committed && self.quorum().is_some_and(|quorum| !quorum.voters().is_settled()) {
            self.follow_voters(turn, dir);
        }
        if is_committed && is_out {
            self.step(turn, dir, |quorum, scene| quorum.resign(scene));
        }
    }

    /// It leads no more: what becomes of the change is the next leader's.
    pub(super) fn give_up_change(&mut self) {
        self.history.heard.clear();
        if let Some(changing) = self.history.changing.take() {
            self.told_of_change(changing.request, Err(ErrorCode::NotLeaderOrFollower));
        }
    }

    pub(super) fn change_due_at(&self) -> Option<Instant> {
        self.history.changing.map(|changing| changing.until)
    }

    /// A change that is not committed for want of votes holds up the next ones, not whoever asked for it.
    pub(super) fn on_change_due(&mut self, now: Instant) {
        if let Some(changing) = self.history.changing.take_if(|changing| changing.until <= now) {
            self.told_of_change(changing.request, Err(ErrorCode::RequestTimedOut));
        }
    }

    fn told_of_change(&mut self, request: RequestId, changed: Result<(), ErrorCode>) {
        self.answer(request, changed.map(|()| Said::Heard));
    }
}
