//! What an application is given when it asks.

use std::sync::Arc;

use super::{
    Consumer, ConsumerError,
    buffer::Buffer,
    membership::Standing,
    partition::{NamedPartition, Partition, Place, Position},
};
use crate::{
    client::ClientError,
    ids::*,
    record::{Effort, Record},
    time::Instant,
};

/// P3: each record that is given holds on to its whole batch, and a megabyte of those may be gigabytes unpacked.
const EFFORT_MAX: Effort = 16 << 20;

/// What a poll gives.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Polled {
    /// In order, each partition's together. None: nothing has come yet.
    Records(Vec<ConsumerRecord>),
    /// They are given up with the next poll; until then how far they were read can be committed.
    Revoked(Vec<NamedPartition>),
    Assigned(Vec<NamedPartition>),
    /// Others may read them already.
    Lost(Vec<NamedPartition>),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConsumerRecord {
    pub topic: Arc<str>,
    pub partition: PartitionIndex,
    pub leader_epoch: Option<LeaderEpoch>,
    pub record: Record,
}

impl Consumer {
    /// Records, or what else the application has to hear first. At most `max.poll.records` of them.
    ///
    /// # Errors
    /// What keeps partitions from being read: `NoOffset`, `OutOfRange`, `Truncated`, `Unreadable`, a group that refuses the member.
    pub fn poll(&mut self, now: Instant) -> Result<Polled, ClientError> {
        self.polled_at = now;
        self.note_worked_off();
        if let Some(why) = self.problem.take() {
            return Err(why);
        }
        if self.subscription.is_shared() && self.membership.standing == Standing::Outside && !self.is_closing {
            self.join(now);
        }
        if let Some(lost) = self.lost.take().filter(|lost| !lost.is_empty()) {
            return Ok(Polled::Lost(lost));
        }
        if let Some(news) = self.reconcile(now) {
            return Ok(news);
        }
        self.check_places()?;
        self.take_records().map(Polled::Records)
    }

    fn take_records(&mut self) -> Result<Vec<ConsumerRecord>, ClientError> {
        let (mut taken, mut effort) = (Vec::new(), 0);
        let records_max = self.options.config.poll_records_max as usize;
        while taken.len() < records_max
            && let Some(first) = self.readable().filter_map(|(.., buffer)| Some(buffer.as_ref()?.arrival)).min()
        {
            for (of, position, buffer) in self.readable() {
                while taken.len() < records_max
                    && let Some(records) = buffer.as_mut().filter(|records| records.arrival == first)
                {
                    match records.next(position, &mut effort) {
                        Ok(Some(record)) => {
                            let (topic, leader_epoch) = (Arc::clone(&of.topic), position.epoch);
                            taken.push(ConsumerRecord { topic, partition: of.partition, leader_epoch, record });
                            if effort >= EFFORT_MAX {
                                return Ok(taken);
                            }
                        }
                        Ok(None) => *buffer = None,
                        // What was read before it is given first.
                        Err(why) if !taken.is_empty() => {
                            *records = Buffer::failed(first, why);
                            return Ok(taken);
                        }
                        Err(why) => {
                            *buffer = None;
                            let (of, offset, why) = (of.clone(), position.offset, Box::new(why));
                            return Err(ConsumerError::Unreadable { of, offset, why }.into());
                        }
                    }
                }
            }
        }
        Ok(taken)
    }

    /// The partitions whose records may be given out.
    fn readable(&mut self) -> impl Iterator<Item = (&NamedPartition, &mut Position, &mut Option<Buffer>)> {
        let wanted = self.partitions.iter_mut().filter(|(of, partition)| self.subscription.reads(of, partition));
        wanted.filter_map(|(of, partition)| match partition {
            Partition { place: Place::At(position), buffer, .. } => Some((of, position, buffer)),
            _ => None,
        })
    }
}
