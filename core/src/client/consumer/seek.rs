//! Where an application wants to read, and what not for a while.

use super::{
    Consumer, ConsumerError,
    partition::{NamedPartition, Partition, Place, Position},
};
use crate::{
    client::ClientError,
    config::consumer::OffsetReset,
    ids::{Offset, TopicId},
};

/// Where to go on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SeekTo {
    /// With an epoch: as far as the leader still has what was read up to there (KIP-320).
    Position(Position),
    Beginning,
    /// Of what may be read.
    End,
}

impl SeekTo {
    /// Whatever the leader's log has there.
    pub fn offset(offset: Offset) -> Self {
        Self::Position(Position::at(offset))
    }

    fn place(self) -> Result<Place, ClientError> {
        match self {
            Self::Position(Position { offset: ..0, .. }) => Err(ClientError::Invalid("an offset is 0 or more")),
            Self::Position(Position { offset, epoch }) => {
                Ok(Place::At(Position { offset, epoch: epoch.filter(|epoch| *epoch >= 0) }))
            }
            Self::Beginning => Ok(Place::Reset(OffsetReset::Earliest)),
            Self::End => Ok(Place::Reset(OffsetReset::Latest)),
        }
    }
}

impl Consumer {
    /// All of them, or none.
    ///
    /// # Errors
    /// `NotAssigned`, here and below.
    pub fn seek_all(&mut self, places: &[(NamedPartition, SeekTo)]) -> Result<(), ClientError> {
        for (of, to) in places {
            to.place()?;
            self.assigned(of)?;
        }
        places.iter().try_for_each(|(of, to)| self.seek(of, *to))
    }

    pub fn seek(&mut self, of: &NamedPartition, to: SeekTo) -> Result<(), ClientError> {
        let place = to.place()?;
        // What is being asked of it was asked of another place.
        let (lease, is_by_ids) = (self.last_lease.next(), self.membership.target.is_by_ids());
        let partition = self.assigned(of)?;
        (partition.lease, partition.leader_epoch) = (lease, -1);
        // What is to be read again is not committed meanwhile.
        let is_read_again = |done: Offset| !matches!(place, Place::At(to) if to.offset >= done);
        partition.worked_off.take_if(|done| is_read_again(done.offset));
        if !is_by_ids && matches!(place, Place::Reset(_)) {
            // That is looked up by the name, in whichever topic has it now. An offset is of the one that was read.
            partition.topic_id = TopicId::ZERO;
        }
        partition.move_to(place);
        self.commits.take_back(of, is_read_again);
        Ok(())
    }

    /// Nothing of it is given out until it is resumed.
    pub fn pause(&mut self, of: &NamedPartition) -> Result<(), ClientError> {
        self.assigned(of).map(|partition| partition.is_paused = true)
    }

    pub fn resume(&mut self, of: &NamedPartition) -> Result<(), ClientError> {
        self.assigned(of).map(|partition| partition.is_paused = false)
    }

    /// Of the next record. `None`: it is being asked for.
    pub fn position(&self, of: &NamedPartition) -> Result<Option<Position>, ClientError> {
        let partition = self.partitions.get(of).ok_or_else(|| ConsumerError::NotAssigned(of.clone()))?;
        Ok(partition.position())
    }

    /// What it reads, with where it reads next and how many records lie before it there, as far as that is known.
    pub fn assignment(&self) -> impl Iterator<Item = (&NamedPartition, Option<Position>, Option<u64>)> {
        self.partitions.iter().map(|(of, partition)| {
            let position = partition.position();
            let lag = position.filter(|_| partition.end >= 0);
            (of, position, lag.map(|position| (partition.end - position.offset).max(0) as u64))
        })
    }

    fn assigned(&mut self, of: &NamedPartition) -> Result<&mut Partition, ClientError> {
        self.partitions.get_mut(of).ok_or_else(|| ConsumerError::NotAssigned(of.clone()).into())
    }
}
