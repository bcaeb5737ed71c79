//! Room kept back on a full disk, and how a read-only dir finds out that it may write again.

use super::{DirState, LogDir, gathered::Gathered};
use crate::{
    effect::{StorageErrorKind, WriteOp},
    log::{checkpoint, layout},
    rng::noise,
    time::Instant,
};

/// A probe proves room for at most this much beside the kept room.
const PROVED_BYTES_MAX: u64 = 1024 * 1024;

#[derive(Clone, Debug, Default)]
pub(super) struct Room {
    /// The document is there.
    is_kept: bool,
    /// When a read-only dir looks again by itself.
    retry_at: Option<Instant>,
    is_probe_due: bool,
    /// Size of the commit that failed: less room than that is not worth coming back for.
    failed_bytes: u64,
    /// A full disk has taken nothing of what needs little room either. Worth a try when it is time to look again.
    is_used_up: bool,
}

impl Room {
    pub(super) fn is_probe_due(&self) -> bool {
        self.is_probe_due
    }

    pub(super) fn retry_at(&self) -> Option<Instant> {
        self.retry_at
    }

    pub(super) fn is_used_up(&self) -> bool {
        self.is_used_up
    }

    pub(super) fn enter_probe_due(&mut self) {
        (self.is_probe_due, self.is_used_up) = (true, false);
    }

    /// `work`: the commit that failed, unless it was a probe.
    pub(super) fn on_failed(&mut self, retry_at: Instant, work: Option<&Gathered>) {
        let bytes = work.map_or(0, |work| work.bytes);
        let had_room = self.is_kept && work.is_some_and(|work| !work.ops.iter().any(gives_up));
        self.is_used_up |= work.is_some() && !had_room;
        self.retry_at = Some(retry_at);
        self.is_probe_due = false;
        self.failed_bytes = bytes.min(PROVED_BYTES_MAX).max(self.failed_bytes);
    }

    /// On a full disk the kept room makes place for the work that frees more.
    pub(super) fn give_up(&self, work: &mut Gathered, is_probe: bool, state: DirState) {
        if self.is_kept && !is_probe && state == DirState::ReadOnly(StorageErrorKind::NoSpace) {
            work.ops.insert(0, WriteOp::Remove { file: layout::KEPT_ROOM.into() });
        }
    }

    pub(super) fn on_committed(&mut self, work: &Gathered, is_probe: bool, state: DirState) {
        for op in &work.ops {
            match op {
                op if gives_up(op) => self.is_kept = false,
                WriteOp::Put { file, .. } if &**file == layout::KEPT_ROOM => self.is_kept = true,
                _ => {}
            }
        }
        self.is_used_up = false;
        if is_probe {
            (self.is_probe_due, self.retry_at, self.failed_bytes) = (false, None, 0);
        } else if matches!(state, DirState::ReadOnly(_)) {
            // Storage took something, or gave something back.
            let is_full = state == DirState::ReadOnly(StorageErrorKind::NoSpace);
            self.is_probe_due |= !is_full || work.ops.iter().any(|op| frees(op) && !gives_up(op));
        }
    }
}

fn frees(op: &WriteOp) -> bool {
    !matches!(op, WriteOp::Append { .. } | WriteOp::Put { .. })
}

fn gives_up(op: &WriteOp) -> bool {
    matches!(op, WriteOp::Remove { file } if &**file == layout::KEPT_ROOM)
}

impl LogDir {
    /// Whether what needs little room can be written, and without which no room is made: the metadata log, by which topics
    /// are deleted. A full disk has the kept room for it.
    pub fn takes_metadata(&self) -> bool {
        match self.state {
            DirState::Online => true,
            DirState::ReadOnly(StorageErrorKind::NoSpace) => !self.room.is_used_up(),
            DirState::ReadOnly(_) | DirState::Offline(_) => false,
        }
    }

    /// How recovery leaves the document: there, or given up because storage is full. Then there is no room for appends
    /// before it is there again.
    pub(in crate::log) fn set_room_kept(&mut self, is_kept: bool, now: Instant) {
        self.room.is_kept = is_kept;
        if !is_kept {
            self.state = DirState::ReadOnly(StorageErrorKind::NoSpace);
            self.room.on_failed(now + self.options.retry, None);
        }
    }

    /// The commit after which appends are taken again: it writes as much as failed, takes that back to the kept room,
    /// and raises the epoch, because what was appended and lost in the old one may have been seen.
    pub(super) fn probe(&self) -> Option<Gathered> {
        let put = |len: u64| WriteOp::Put { file: layout::KEPT_ROOM.into(), bytes: noise(len) };
        let kept = u64::from(self.options.kept_room);
        let mut work = Gathered { sync: true, ..Gathered::default() };
        work.ops = vec![
            put(kept + self.room.failed_bytes),
            put(kept),
            WriteOp::Put { file: layout::BROKER_EPOCH.into(), bytes: checkpoint::write_broker_epoch(self.epoch + 1) },
        ];
        Some(work)
    }
}
