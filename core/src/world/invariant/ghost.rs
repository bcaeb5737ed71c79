//! What one partition's log must be, whatever happens to its broker.

mod compaction;
mod read;

pub(super) use self::read::{batches_between, contents, log_in, log_of, records, walk};
use self::{
    compaction::Needed,
    read::{appended_at, is_internal},
};
use super::{Checked, Loss};
use crate::{
    ids::{Offset, ProducerEpoch, ProducerId, Sequence, TopicPartition},
    log::Log,
    record::BatchHeader,
    runs::Runs,
    sorted::{SortedMap, SortedSet},
    time::Timestamp,
    world::{server::Server, swarm::Row},
};

/// One batch as it was appended. Two with the same of these are the same.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Kept {
    base: Offset,
    last: Offset,
    epoch: i32,
    crc: u32,
    size: u32,
    /// `Timestamp::NONE` too if it has no record left.
    latest: Timestamp,
    producer: ProducerId,
    producer_epoch: ProducerEpoch,
    sequence: Sequence,
    /// `None`: it is of no transaction, or has no record left.
    in_transaction: Option<Part>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Part {
    Records,
    Marker,
}

impl Kept {
    pub fn base(&self) -> Offset {
        self.base
    }

    pub fn epoch(&self) -> i32 {
        self.epoch
    }

    /// In bytes.
    pub fn size(&self) -> u32 {
        self.size
    }

    /// The time of its newest record, if any has one.
    pub fn latest(&self) -> Option<Timestamp> {
        Some(self.latest).filter(|latest| latest.0 >= 0)
    }

    /// Behind its last record.
    pub fn end(&self) -> Offset {
        self.last + 1
    }

    pub fn of(header: &BatchHeader) -> Self {
        let part = if header.is_control() { Part::Marker } else { Part::Records };
        Self {
            base: header.base_offset,
            last: header.last_offset(),
            epoch: header.partition_leader_epoch,
            crc: header.crc,
            size: header.size() as u32,
            latest: if header.record_count > 0 { header.max_timestamp } else { Timestamp::NONE },
            producer: header.producer_id,
            producer_epoch: header.producer_epoch,
            sequence: header.base_sequence,
            in_transaction: (header.is_transactional() && header.record_count > 0).then_some(part),
        }
    }
}

/// The batches of a log that was opened.
#[derive(Clone, Debug)]
pub(super) struct FoundLog {
    start: Offset,
    end: Offset,
    /// As its broker begins with it.
    high_watermark: Offset,
    batches: Vec<Kept>,
    /// Its files are not what was written.
    is_damaged: bool,
}

#[derive(Clone, Debug, Default)]
pub(super) struct Ghost {
    /// By base offset.
    batches: Runs<Kept>,
    /// Of each producer, the offset of its last batch.
    latest: SortedMap<ProducerId, Offset>,
    /// How far the log was compacted when batches of a producer were last cut off.
    compacted_at_cut: Offset,
    /// The furthest that the log's start was ever moved.
    start: Offset,
    end: Offset,
    /// Of this life: what was announced to readers.
    high_watermark: Offset,
    /// The furthest that the watermark was in any life, of what the log still has: a marker below it has decided for good.
    decided_to: Offset,
    /// What the next life must have, by the durability row.
    promised: Offset,
    /// And if power is lost before it has opened the log.
    durable: Offset,
    /// What was cut off, or was in a log that the server had before: until its end is durable a crash may bring it back.
    gone: Vec<Kept>,
    /// Where such a log was given a batch in the very step that removed it. Nobody saw that one.
    unseen: Vec<Offset>,
    /// The furthest that such a log began.
    former_start: Offset,
    /// Its files were not what was written when it was opened: who sent what is not known for certain.
    is_damaged: bool,
    /// Batches that begin below this may be less than they were, here or where they came from.
    compacted_to: Offset,
    /// What the last compaction to begin has to leave.
    must_stay: Vec<Needed>,
    /// Brokers alone write to it, for producers too.
    is_internal: bool,
}

impl Ghost {
    /// R10: offsets are dense on append, strictly increasing, never given twice. T1: sequences have no gap.
    pub fn on_appended(&mut self, server: &Server, id: TopicPartition, (offset, records): (Offset, u32)) -> Checked {
        if offset != self.end {
            return Err(("R10", format!("{id:?}: appended at {offset}, but the log ended at {}", self.end)));
        }
        let Some(kept) = appended_at(server, id, offset) else {
            // It is gone again within the step: taken back, or the log removed.
            self.unseen.extend(log_in(server, id).is_none().then_some(offset));
            self.end = offset + Offset::from(records);
            return Ok(());
        };
        let log_start = log_in(server, id).map_or(0, Log::log_start_offset);
        self.is_internal = is_internal(server, id);
        self.push(id, log_start, kept)
    }

    /// The same of what a follower took over.
    pub fn on_replicated(&mut self, server: &Server, id: TopicPartition, from: Offset, to: Offset) -> Checked {
        if from != self.end {
            return Err(("R10", format!("{id:?}: replicated from {from} on, but the log ended at {}", self.end)));
        }
        // Of a topic that was deleted within the step, or cut off again, nothing is left to be seen.
        let Some(log) = log_in(server, id).filter(|log| log.log_end_offset() >= to) else { return Ok(()) };
        if log.committed_end() > from {
            return Err(("S1", format!("{id:?}: it takes {from} for committed, of which storage has not heard yet")));
        }
        let start = log.log_start_offset();
        self.is_internal = is_internal(server, id);
        for kept in batches_between(server, log, id, (from.max(start), to))? {
            self.push(id, start, kept)?;
        }
        self.end = to;
        Ok(())
    }

    /// R3: whoever else holds the first batch that a follower takes over has the same one in front of it. Since that is asked at
    /// every append, they agree on all before it.
    pub fn check_joint<'a>(
        &self,
        server: &Server,
        id: TopicPartition,
        from: Offset,
        replicas: impl Iterator<Item = &'a Self>,
    ) -> Checked {
        let (Some(own), Some(first)) = (self.before(from), appended_at(server, id, from)) else { return Ok(()) };
        let holders = replicas.filter(|replica| replica.at(from) == Some(&first));
        match holders.filter_map(|holder| holder.before(from)).find(|theirs| *theirs != own) {
            None => Ok(()),
            Some(theirs) => {
                Err(("R3", format!("{id:?}: {} has {first:?} behind {own:?}, another behind {theirs:?}", server.id)))
            }
        }
    }

    /// The batch that ends at `offset`, where the log still has it as it was appended.
    fn before(&self, offset: Offset) -> Option<&Kept> {
        let is_as_appended = |kept: &Kept| offset > self.start && kept.base >= self.compacted_to && !self.is_damaged;
        self.batches
            .get(self.number_of(offset).checked_sub(1)?)
            .filter(|kept| is_as_appended(kept) && kept.end() == offset)
    }

    fn push(&mut self, id: TopicPartition, log_start: Offset, kept: Kept) -> Checked {
        // Coordinators send no sequences, or 0 with each offset of a transaction: what they append is of no producer's count,
        // unless it ends his epoch.
        let is_of_producer = kept.producer >= 0 && !self.is_internal && !self.is_of_coordinator(&kept);
        if is_of_producer {
            self.check_sequence(id, log_start, &kept)?;
            self.latest.insert(kept.producer, kept.base);
        }
        self.end = kept.end();
        self.batches.push(kept);
        Ok(())
    }

    /// A marker that leaves its producer in the epoch in which he is.
    fn is_of_coordinator(&self, kept: &Kept) -> bool {
        let before = self.latest.get(&kept.producer).and_then(|offset| self.at(*offset));
        kept.sequence < 0 && before.is_none_or(|before| before.producer_epoch >= kept.producer_epoch)
    }

    /// Behind the last record of the batch that begins at `offset`.
    pub fn end_of(&self, offset: Offset) -> Option<Offset> {
        Some(self.at(offset)?.end())
    }

    /// The last one first.
    pub fn batches(&self) -> impl Iterator<Item = &Kept> {
        self.batches.iter().rev()
    }

    /// Behind the last record that was appended.
    pub fn end(&self) -> Offset {
        self.end
    }

    pub fn compacted_at_cut(&self) -> Offset {
        self.compacted_at_cut
    }

    /// What readers may see, as was last announced.
    pub fn high_watermark(&self) -> Offset {
        self.high_watermark
    }

    fn check_sequence(&self, id: TopicPartition, log_start: Offset, kept: &Kept) -> Checked {
        if kept.producer < 0 || self.is_damaged {
            return Ok(());
        }
        // What lies below the log's start was let go, and who sent it may have been forgotten with it (KIP-360).
        let before = self.latest.get(&kept.producer).and_then(|offset| self.at(*offset));
        let before = before.filter(|before| before.last >= log_start && before.base >= self.compacted_to);
        let Some(before) = before else { return Ok(()) };
        if kept.sequence < 0 {
            return Ok(());
        }
        let expected = match before.producer_epoch == kept.producer_epoch {
            // After the last sequence there is comes 0.
            true => ((i64::from(before.sequence) + before.last - before.base + 1) % (1 << 31)) as Sequence,
            false => 0,
        };
        match expected == kept.sequence && kept.producer_epoch >= before.producer_epoch {
            true => Ok(()),
            false => Err(("T1", format!("{id:?}: {kept:?} was appended behind {before:?}"))),
        }
    }

    /// T1: the answer to a duplicate carries the original offset.
    pub fn on_duplicate(&self, offset: Offset) -> Checked {
        match offset < self.compacted_to || self.at(offset).is_some_and(|kept| kept.producer >= 0) {
            true => Ok(()),
            false => Err(("T1", format!("a duplicate is answered with offset {offset}, where no batch begins"))),
        }
    }

    pub fn own_bytes(&self) -> u64 {
        self.batches.own_bytes() + size_of_val(&self.must_stay[..]) as u64
    }

    /// The first batch that begins at or beyond `offset`.
    fn number_of(&self, offset: Offset) -> u64 {
        self.batches.partition_point(|kept| kept.base < offset)
    }

    /// The first batch that reaches beyond `offset`: a log that ends there does not have it, though it may have begun within it.
    fn first_reaching(&self, offset: Offset) -> u64 {
        self.batches.partition_point(|kept| kept.last < offset)
    }

    /// The batch that begins at `offset`.
    fn at(&self, offset: Offset) -> Option<&Kept> {
        self.batches.get(self.number_of(offset)).filter(|kept| kept.base == offset)
    }

    /// True if something goes that readers saw.
    pub fn on_truncated(&mut self, to: Offset) -> bool {
        let shown = self.start.max(to)..self.high_watermark;
        let end = self.first_reaching(to);
        let is_shown = self.batches.iter_from(end).any(|kept| shown.contains(&kept.last));
        self.gone.extend(self.batches.iter_from(end).copied());
        self.truncate(to);
        is_shown
    }

    fn replace(&mut self, start: Offset, batches: &[Kept]) {
        // The first may hold the place of more than begins there.
        let first = batches.first().map_or(start, Kept::base);
        self.batches.truncate(self.number_of(first));
        self.latest.clear();
        batches.iter().for_each(|kept| self.batches.push(*kept));
    }

    /// S1: a log that is made anew was promised no record: what was promised lies before where it began.
    pub fn on_created(&mut self, id: TopicPartition, is_damaged: bool) -> Checked {
        self.on_truncated(0);
        let Self { promised, start, gone, unseen, former_start, .. } = std::mem::take(self);
        (self.gone, self.unseen, self.former_start) = (gone, unseen, former_start.max(start));
        match promised <= start || is_damaged {
            true => Ok(()),
            false => Err(("S1", format!("{id:?}: it is made anew, and was promised up to {promised}"))),
        }
    }

    fn truncate(&mut self, to: Offset) {
        let end = self.first_reaching(to);
        let gone: SortedSet<ProducerId> = self.batches.iter_from(end).map(|kept| kept.producer).collect();
        self.batches.truncate(end);
        if gone.iter().any(|producer| *producer >= 0) {
            self.compacted_at_cut = self.compacted_to;
        }
        for producer in gone {
            self.latest.remove(&producer);
            let mut of_producer = self.batches.iter().rev().filter(|kept| kept.producer == producer);
            let last = of_producer.next();
            // As in `push`: a marker counts where it is seen to begin an epoch. Before KIP-890 most do not.
            let sent = last.into_iter().chain(of_producer).find(|kept| kept.sequence >= 0);
            let is_beginning = |last: &&Kept| sent.is_some_and(|sent| sent.producer_epoch < last.producer_epoch);
            if let Some(before) = last.filter(is_beginning).or(sent).filter(|_| producer >= 0) {
                self.latest.insert(producer, before.base);
            }
        }
        self.must_stay.retain(|needed| needed.offset < to);
        self.decided_to = self.decided_to.min(to);
        self.end = self.end.min(to);
    }

    /// R10: retention and DeleteRecords remove nothing at or above the high watermark.
    pub fn on_log_start(&mut self, server: &Server, id: TopicPartition, to: Offset) -> Checked {
        self.start = self.start.max(to);
        if to > self.end {
            // A follower goes on where its leader's log begins. What it had may be found again if that was not synced.
            self.on_truncated(0);
            self.end = to;
        }
        if to > self.high_watermark {
            return Err(("R10", format!("{id:?} begins at {to}, beyond its watermark {}", self.high_watermark)));
        }
        let Some(log) = log_in(server, id) else { return Ok(()) };
        let Some(first) = log.segments().next() else { return Ok(()) };
        // It may have moved on within the step.
        match first.base_offset() > self.start.max(log.log_start_offset()) {
            true => Err(("R10", format!("{id:?} begins at {to}, and its first segment at {}", first.base_offset()))),
            false => Ok(()),
        }
    }

    /// R10: the log's start never passes the watermark, nor the watermark the log's end. It only rises within a life.
    pub fn on_high_watermark(&mut self, server: &Server, id: TopicPartition, from: Offset, to: Offset) -> Checked {
        let lowered = to < from && to < self.end;
        self.high_watermark = to;
        self.decided_to = self.decided_to.max(to);
        let Some(log) = log_in(server, id) else { return Ok(()) };
        if to > log.log_end_offset() || log.log_start_offset() > log.log_end_offset() || lowered {
            let (start, end) = (log.log_start_offset(), log.log_end_offset());
            return Err(("R10", format!("{id:?}: watermark {from} to {to} in a log from {start} to {end}")));
        }
        Ok(())
    }

    /// A life ends. `committed`: what storage has; `high_watermark`: what was acknowledged and shown.
    pub fn on_ended(&mut self, committed: Offset, high_watermark: Offset, loss: Loss, row: Row) {
        // Whatever was shown is promised too; through a loss of power, where it was synced first.
        let shown = match (row, loss) {
            (Row::Commit, _) | (_, Loss::Nothing | Loss::Process) => high_watermark,
            _ => 0,
        };
        self.promised = committed.max(shown);
    }

    /// What of it was synced when the life ended.
    pub fn set_durable(&mut self, durable: Offset) {
        self.durable = durable;
    }

    /// Power is lost before the dir was opened.
    pub fn lose_power(&mut self, row: Row) {
        match row {
            Row::CommitRelaxed => self.promised = 0,
            // What was acknowledged, and survived the process, may not be synced.
            Row::Append => self.promised = self.promised.min(self.durable),
            Row::Commit => {}
        }
    }

    /// S1: recovery yields a log that is a prefix of appended batches including everything promised.
    ///
    /// Of a log whose files are damaged nothing is promised but that no batch in it is another than it was (S2).
    pub fn on_opened(&mut self, id: TopicPartition, found: &FoundLog) -> Checked {
        if found.start <= self.former_start {
            self.start = self.start.max(found.start);
        }
        if found.start > self.start && !found.is_damaged {
            return Err(("R10", format!("{id:?} begins at {}, and was only let go up to {}", found.start, self.start)));
        }
        if found.end < self.promised && !found.is_damaged {
            return Err(("S1", format!("{id:?}: opened up to {}, promised up to {}", found.end, self.promised)));
        }
        self.take_compacted(found);
        for batch in &found.batches {
            match self.at(batch.base) {
                Some(kept) if kept == batch => {}
                // The CRC does not cover the leader epoch.
                Some(kept) if found.is_damaged && *kept == Kept { epoch: kept.epoch, ..*batch } => {}
                _ if (self.gone.contains(batch) || self.unseen.contains(&batch.base))
                    && batch.base >= self.promised =>
                {
                    self.truncate(batch.base);
                    self.push(id, found.start, *batch)?;
                }
                // A batch of the commit under way when the process ended, which no step saw appended.
                other => return Err(("S1", format!("{id:?}: found {batch:?}, appended was {other:?}"))),
            }
        }
        let expected = (self.number_of(found.end) - self.number_of(found.start)) as usize;
        let whole = found.batches.iter().filter(|batch| batch.base >= found.start).count();
        if expected != whole && !found.is_damaged {
            return Err(("S1", format!("{id:?}: {whole} batches of {expected} from {} to {}", found.start, found.end)));
        }
        if found.is_damaged {
            // Where commits are `relaxed` a loss of power may undo both the damage and the cut.
            self.gone.extend(self.batches.iter_from(self.first_reaching(found.end)).copied());
        }
        self.truncate(found.end);
        self.end = found.end;
        self.must_stay.clear();
        (self.promised, self.high_watermark) = (0, found.high_watermark);
        self.decided_to = self.decided_to.max(found.high_watermark);
        self.is_damaged |= found.is_damaged;
        Ok(())
    }
}
