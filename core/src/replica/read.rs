//! What a replica lets others see: how far, in which leader epoch, and when there is nothing more to tell.
//!
//! Differs from Kafka: asked where an epoch ends, a log whose records are all deleted names the epoch of the last of them; Kafka's
//! names the one that was asked for, with the same offset.

use std::cmp::Ordering;

use super::{Partition, fetch_session::Known, partition::Role};
use crate::{
    error::ErrorCode,
    ids::{LeaderEpoch, Offset},
    log::{DirState, LogDir, Read},
};

/// How far a reader sees (`FetchIsolation`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sight {
    /// A replica.
    All,
    /// Transactions that are open, too.
    Uncommitted,
    Committed,
}

impl Partition {
    /// Where readers of committed records end: at the first transaction that is open, or whose end is not yet committed (T2).
    pub fn last_stable_offset(&self) -> Offset {
        self.log.last_stable_offset(self.high_watermark)
    }

    /// Whether the watermark has reached what this epoch began with: before it has, nobody can say where the log ends for
    /// readers (KIP-207).
    pub fn is_end_known(&self) -> bool {
        match &self.role {
            Role::Leader(leader) => self.high_watermark >= leader.epoch_start(),
            _ => true,
        }
    }

    /// KIP-101/320: the largest epoch at or below `epoch`, and where it ends. `None`: beyond the leader's own.
    pub fn end_of_epoch(&self, epoch: LeaderEpoch) -> Option<(LeaderEpoch, Offset)> {
        let end = self.log.log_end_offset();
        match epoch.cmp(&self.leader_epoch) {
            Ordering::Greater => None,
            Ordering::Equal => Some((epoch, end)),
            // The leader's epoch begins at the log's end while no record was appended in it.
            Ordering::Less => self.log.end_of_epoch(epoch).or_else(|| match self.log.latest_epoch() {
                -1 => Some((epoch, end)),
                latest => Some((latest, end)),
            }),
        }
        .filter(|_| epoch >= 0)
    }

    /// Whether a client that names the leader epoch it knows (-1: none) means this one (KIP-320).
    ///
    /// # Errors
    /// `FencedLeaderEpoch` of an older one; `UnknownLeaderEpoch` of one that is still to come.
    pub fn check_leader_epoch(&self, known: LeaderEpoch) -> Result<(), ErrorCode> {
        match known {
            -1 => Ok(()),
            known if known < self.leader_epoch => Err(ErrorCode::FencedLeaderEpoch),
            known if known > self.leader_epoch => Err(ErrorCode::UnknownLeaderEpoch),
            _ => Ok(()),
        }
    }

    /// What readers may see from `from` on (see `Log::read`). Only replicas are given placeholders.
    ///
    /// # Errors
    /// `OffsetOutOfRange` below the log's start or above its end; `KafkaStorageError` while the dir is offline.
    pub fn read(
        &self,
        dir: &LogDir,
        from: Offset,
        (bytes_max, at_least_one): (u32, bool),
        sight: Sight,
    ) -> Result<Read, ErrorCode> {
        if matches!(dir.state(), DirState::Offline(_)) {
            return Err(ErrorCode::KafkaStorageError);
        }
        match sight {
            Sight::All => self.log.read(from, self.end_of(sight), bytes_max, at_least_one),
            Sight::Uncommitted | Sight::Committed => {
                self.log.read_sparse(from, self.end_of(sight), (bytes_max, at_least_one))
            }
        }
    }

    /// Bytes that a read from `from` on would find in memory, if it had room for all.
    pub fn hot_bytes(&self, from: Offset, sight: Sight) -> u64 {
        self.log.hot_bytes_between(from, self.end_of(sight))
    }

    /// Nothing at or beyond it is seen.
    pub fn end_of(&self, sight: Sight) -> Offset {
        match sight {
            Sight::All => self.log.log_end_offset(),
            Sight::Uncommitted => self.high_watermark,
            Sight::Committed => self.last_stable_offset(),
        }
    }

    /// Whether a reader that knows this can be told nothing more until something happens here.
    pub fn is_quiet(&self, known: Known) -> bool {
        let Known { replica, offset, high_watermark, log_start } = known;
        let log_end = self.log.log_end_offset();
        let has_all = match (&self.role, replica) {
            (Role::Alone | Role::Leader(_), None) => offset == self.high_watermark,
            (Role::Leader(leader), Some(replica)) => offset == log_end && leader.is_level(replica, log_end),
            _ => false,
        };
        has_all && (high_watermark, log_start) == (self.high_watermark, self.log.log_start_offset())
    }
}
