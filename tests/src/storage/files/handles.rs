//! The files that were written since the last sync. Each stays open until it is synced: who opened it again could miss that writing
//! it back had failed.

use std::collections::BTreeMap;

use ottla_core::effect::FileName;
use rustix::{
    fd::{AsFd, OwnedFd},
    fs::{Mode, OFlags},
    io::Errno,
};

use super::{
    LOST,
    syncs::{Syncs, sync_file},
};
use crate::descriptors;

/// Of the descriptors of a process, which several brokers share, each may have one in so many, however few are left.
const SHARE: u64 = 32;

#[derive(Debug)]
pub(super) struct Handle {
    pub(super) fd: OwnedFd,
    /// The file's end, which only the writer moves.
    pub(super) len: u64,
}

#[derive(Debug)]
pub(super) struct Handles {
    open: BTreeMap<FileName, Handle>,
    /// The last one that was opened used up what can be spared.
    is_full: bool,
    syncs: Syncs,
}

impl Handles {
    pub(super) fn new(syncs: Syncs) -> Self {
        Self { open: BTreeMap::new(), is_full: false, syncs }
    }

    /// The open file of that name; `Errno::NOENT` if there is none and `flags` do not ask for one. Where descriptors are scarce all
    /// others are synced first.
    pub(super) fn get(&mut self, root: &OwnedFd, file: &FileName, flags: OFlags) -> Result<&mut Handle, Errno> {
        if !self.open.contains_key(file) {
            if self.is_full {
                self.sync_all().map_err(|_| LOST)?;
            }
            let flags = flags | OFlags::WRONLY | OFlags::CLOEXEC | OFlags::NOFOLLOW;
            let fd = rustix::fs::openat(root.as_fd(), file.as_ref(), flags, Mode::from_raw_mode(0o644))?;
            let len = rustix::fs::fstat(&fd)?.st_size as u64;
            self.is_full = !descriptors::is_to_spare(&fd) && self.open.len() as u64 + 1 >= descriptors::limit() / SHARE;
            self.open.insert(file.clone(), Handle { fd, len });
        }
        self.open.get_mut(file).ok_or(Errno::NOENT)
    }

    pub(super) fn has(&self, file: &FileName) -> bool {
        self.open.contains_key(file)
    }

    pub(super) fn close(&mut self, file: &FileName) {
        self.open.remove(file);
    }

    pub(super) fn rename(&mut self, from: &FileName, to: &FileName) {
        self.open.remove(to);
        if let Some(handle) = self.open.remove(from) {
            self.open.insert(to.clone(), handle);
        }
    }

    /// Those of them that are not durable yet.
    pub(super) fn sync(&mut self, files: impl IntoIterator<Item = FileName>) -> Result<(), Errno> {
        let written = Vec::from_iter(files.into_iter().filter_map(|file| self.open.remove(&file)));
        self.syncs.all(&written, |handle| sync_file(&handle.fd))
    }

    pub(super) fn sync_all(&mut self) -> Result<(), Errno> {
        self.is_full = false;
        self.sync(Vec::from_iter(self.open.keys().cloned()))
    }

    pub(super) fn close_all(&mut self) {
        self.open.clear();
    }
}
