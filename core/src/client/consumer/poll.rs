//! What an application is given when it asks.

use std::sync::Arc;

use super::{
    Consumer,
    membership::Standing,
    partition::{NamedPartition, Partition, Place},
};
use crate::{client::ClientError, ids::*, record::Record, time::Instant};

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
    /// What keeps partitions from being read: `NoOffset`, `OutOfRange`, `Truncated`, a group that refuses the member.
    pub fn poll(&mut self, now: Instant) -> Result<Polled, ClientError> {
        self.polled_at = now;
        if self.subscription.is_shared() && self.membership.standing == Standing::Outside && !self.is_closing {
            self.join(now);
        }
        for partition in self.partitions.values_mut() {
            partition.worked_off = partition.position();
        }
        if let Some(why) = self.problems.pop_front() {
            return Err(why);
        }
        if !self.lost.is_empty() {
            return Ok(Polled::Lost(std::mem::take(&mut self.lost)));
        }
        if let Some(news) = self.reconcile(now) {
            return Ok(news);
        }
        self.check_places()?;
        self.take_records().map(Polled::Records)
    }

    fn take_records(&mut self) -> Result<Vec<ConsumerRecord>, ClientError> {
        let mut taken = Vec::new();
        let records_max = self.options.config.poll_records_max as usize;
        for (of, partition) in
            self.partitions.iter_mut().filter(|(of, partition)| self.subscription.reads(of, partition))
        {
            let Partition { place: Place::At(position), buffer, .. } = partition else { continue };
            while taken.len() < records_max
                && let Some(records) = buffer
            {
                match records.next(position) {
                    Ok(Some(record)) => {
                        let (topic, leader_epoch) = (Arc::clone(&of.topic), position.epoch);
                        taken.push(ConsumerRecord { topic, partition: of.partition, leader_epoch, record });
                    }
                    Ok(None) => *buffer = None,
                    // What was read before it is given first; it is fetched again, and then told.
                    Err(_) if !taken.is_empty() => *buffer = None,
                    Err(why) => {
                        *buffer = None;
                        return Err(why);
                    }
                }
            }
        }
        Ok(taken)
    }
}
