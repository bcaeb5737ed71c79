//! Commits, one after the other.
//!
//! A full disk has to refuse a commit as a whole, or the dir could not even be read from then on. So all that takes room is done
//! first, which can be taken back: appends, and documents under a name of ours. What cannot be waits until that is over. Nobody
//! sees the difference: an append waits for all that is about its file, and a crash leaves files independent of each other.

use std::{collections::BTreeSet, io::IoSlice};

use bytes::Bytes;
use ottla_core::effect::{FileName, Frame, Outcome, StorageError, StorageErrorKind, WriteOp};
use ottla_core::host::check_name;
use rustix::{
    fd::OwnedFd,
    fs::{AtFlags, Dir, FileType, Mode, OFlags},
    io::Errno,
};

use super::{
    LOST, PUT,
    handles::Handles,
    is_anothers, refused,
    syncs::{Syncs, sync_dir, sync_file},
};

/// Slices handed to one vectored write. The kernel takes 1024.
const SLICES_MAX: usize = 256;
/// What most file systems hand out room in.
const BLOCK_BYTES: u64 = 4096;

#[derive(Debug)]
pub(super) struct Writer {
    root: OwnedFd,
    handles: Handles,
    syncs: Syncs,
    /// Directories whose entries changed since the last sync, the root as "".
    dirty_dirs: BTreeSet<String>,
    /// How many files that were here before us are on the disk for certain. `None` until the first commit.
    adopted: Option<u32>,
    /// Set once nobody knows what is on the disk. After a failed sync the kernel may hold pages to be clean that never
    /// reached it, so nothing that is written later could be called durable.
    broken: Option<String>,
}

/// How to take back an op that was applied, or that may have been in part.
#[derive(Debug)]
enum Undo {
    Cut(FileName, u64),
    Remove(FileName),
    Impossible,
}

/// A commit under way.
#[derive(Default)]
struct Work<'a> {
    undo: Vec<Undo>,
    /// Ops that cannot be taken back, in their order. A document is under the name `staged` gives its place among all ops.
    waiting: Vec<(usize, &'a WriteOp)>,
    /// What they are about.
    names: BTreeSet<&'a str>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Order {
    RoomFirst,
    /// What is removed makes room for what follows, at the price that a failure cannot be taken back.
    AsGiven,
}

impl Writer {
    pub(super) fn new(root: OwnedFd, syncs: Syncs) -> Self {
        let handles = Handles::new(syncs.clone());
        Self { root, handles, syncs, dirty_dirs: BTreeSet::new(), adopted: None, broken: None }
    }

    pub(super) fn has_open(&self, file: &FileName) -> bool {
        self.handles.has(file)
    }

    pub(super) fn commit(&mut self, ops: Vec<WriteOp>, sync: bool) -> Result<(), StorageError> {
        if let Some(why) = &self.broken {
            let detail = format!("closed for writing since: {why}");
            return Err(StorageError { outcome: Outcome::Definite, kind: StorageErrorKind::Gone, detail });
        }
        ops.iter().try_for_each(check_names)?;
        if self.adopted.is_none() {
            self.adopted = Some(self.adopt().map_err(|errno| self.enter_broken(refused("sync", errno)))?);
        }
        match self.apply_all(&ops, Order::RoomFirst) {
            Err(why) if why.kind == StorageErrorKind::NoSpace && self.broken.is_none() && self.makes_room(&ops) => {
                self.apply_all(&ops, Order::AsGiven)?;
            }
            applied => applied?,
        }
        if sync && let Err(errno) = self.sync() {
            return Err(self.enter_broken(refused("sync", errno)));
        }
        Ok(())
    }

    /// Whoever reads what is here takes it for durable, but of what a killed host wrote the kernel may hold some in memory
    /// only. It has to be on the disk before anything that builds on it can be.
    fn adopt(&mut self) -> Result<u32, Errno> {
        let mut files = Vec::new();
        self.find_below(String::new(), &mut files)?;
        let flags = OFlags::RDONLY | OFlags::NOFOLLOW | OFlags::CLOEXEC;
        let sync = |file: &String| sync_file(rustix::fs::openat(&self.root, file, flags, Mode::empty())?);
        self.syncs.all(&files, sync)?;
        self.sync()?;
        Ok(files.len() as u32)
    }

    /// Adds every file in `dir` and below to `files`, and takes the directories that name them for changed.
    fn find_below(&mut self, dir: String, files: &mut Vec<String>) -> Result<(), Errno> {
        for found in Dir::new(self.open_dir(&dir)?)? {
            let found = found?;
            let Ok(name) = found.file_name().to_str() else { continue };
            let path = if dir.is_empty() { name.to_owned() } else { format!("{dir}/{name}") };
            let kind = match found.file_type() {
                // Not every file system says it with the name.
                FileType::Unknown => FileType::from_raw_mode(self.stat(&path.as_str().into())?.st_mode),
                kind => kind,
            };
            match kind {
                _ if dir.is_empty() && is_anothers(name) => {}
                FileType::Directory if name != "." && name != ".." => self.find_below(path, files)?,
                FileType::RegularFile => files.push(path),
                // Nothing else is ours.
                _ => {}
            }
        }
        self.dirty_dirs.insert(dir);
        Ok(())
    }

    /// Whether what the ops remove or replace takes as much room as they write.
    fn makes_room(&self, ops: &[WriteOp]) -> bool {
        let freed = ops.iter().map(|op| match op {
            WriteOp::Remove { file } | WriteOp::Put { file, .. } => {
                self.stat(file).map_or(0, |stat| stat.st_size as u64)
            }
            WriteOp::Append { .. } | WriteOp::Truncate { .. } | WriteOp::Rename { .. } => 0,
        });
        let needed = ops.iter().map(|op| match op {
            WriteOp::Append { bytes, .. } => bytes.len(),
            WriteOp::Put { bytes, .. } => bytes.len() as u64,
            WriteOp::Remove { .. } | WriteOp::Truncate { .. } | WriteOp::Rename { .. } => 0,
        });
        let blocks = |bytes: u64| bytes.div_ceil(BLOCK_BYTES);
        freed.map(blocks).sum::<u64>() >= needed.map(blocks).sum()
    }

    fn apply_all(&mut self, ops: &[WriteOp], order: Order) -> Result<(), StorageError> {
        let mut work = Work::default();
        let applied = ops.iter().enumerate().try_for_each(|op| {
            self.begin(op, &mut work)?;
            if order == Order::AsGiven { self.finish(&mut work) } else { Ok(()) }
        });
        applied.and_then(|()| self.finish(&mut work)).map_err(|why| {
            for (index, op) in ops.iter().enumerate() {
                if let WriteOp::Put { file, .. } = op {
                    self.unstage(index);
                    // It may have been made for this document alone.
                    let _ = self.entry_left(file);
                }
            }
            self.take_back(why, work.undo)
        })
    }

    /// Does as much of an op as can be taken back.
    fn begin<'a>(&mut self, (index, op): (usize, &'a WriteOp), work: &mut Work<'a>) -> Result<(), StorageError> {
        match op {
            WriteOp::Append { file, at, bytes } => {
                if work.names.contains(&**file) {
                    self.finish(work)?;
                }
                return self.append(file, *at, bytes, &mut work.undo);
            }
            WriteOp::Put { file, bytes } => {
                // One that is replaced at once has shown that there is room for it, and needs it no longer.
                let is_replaced =
                    |(_, last): &mut (_, &WriteOp)| matches!(last, WriteOp::Put { file: of, .. } if of == file);
                if let Some((before, _)) = work.waiting.pop_if(is_replaced) {
                    self.unstage(before);
                }
                self.stage(index, bytes).and_then(|()| self.make_dirs(file)).map_err(|errno| refused(file, errno))?;
                work.names.insert(file);
            }
            WriteOp::Truncate { file, .. } | WriteOp::Remove { file } => _ = work.names.insert(file),
            WriteOp::Rename { from, to } => work.names.extend([&**from, &**to]),
        }
        work.waiting.push((index, op));
        Ok(())
    }

    /// Does all that waits.
    fn finish(&mut self, Work { undo, waiting, names }: &mut Work<'_>) -> Result<(), StorageError> {
        names.clear();
        // A document is all or nothing only if its bytes are on the disk before its name is.
        let documents = waiting.iter().filter(|(_, op)| matches!(op, WriteOp::Put { .. }));
        self.handles.sync(documents.map(|(index, _)| staged(*index))).map_err(|errno| refused("sync", errno))?;
        waiting.drain(..).try_for_each(|(index, op)| {
            let (file, done) = match op {
                WriteOp::Append { file, .. } => (file, Ok(())),
                WriteOp::Truncate { file, len } => (file, self.truncate(file, *len, undo)),
                WriteOp::Rename { from, to } => (from, self.rename(from, to, undo)),
                WriteOp::Remove { file } => (file, self.remove(file, undo)),
                WriteOp::Put { file, .. } => (file, self.put(index, file, undo)),
            };
            done.map_err(|errno| refused(file, errno))
        })
    }

    fn append(&mut self, file: &FileName, at: u64, bytes: &Frame, undo: &mut Vec<Undo>) -> Result<(), StorageError> {
        let fail = |errno| refused(file, errno);
        let elsewhere = |len: u64| StorageError {
            outcome: Outcome::Definite,
            kind: StorageErrorKind::Broken,
            detail: format!("{file}: append at {at}, but the file ends at {len}"),
        };
        match self.handles.get(&self.root, file, OFlags::empty()) {
            Ok(handle) if handle.len != at => return Err(elsewhere(handle.len)),
            Ok(_) => undo.push(Undo::Cut(file.clone(), at)),
            Err(Errno::NOENT) if at != 0 => return Err(elsewhere(0)),
            Err(Errno::NOENT) => {
                self.make_dirs(file).map_err(fail)?;
                self.handles.get(&self.root, file, OFlags::CREATE | OFlags::EXCL).map_err(fail)?;
                undo.push(Undo::Remove(file.clone()));
                self.dirty_dirs.insert(parent(file).to_owned());
            }
            Err(errno) => return Err(fail(errno)),
        }
        let handle = self.handles.get(&self.root, file, OFlags::empty()).map_err(fail)?;
        write_all(&handle.fd, bytes.parts(), at).map_err(fail)?;
        handle.len = at + bytes.len();
        Ok(())
    }

    fn truncate(&mut self, file: &FileName, len: u64, undo: &mut Vec<Undo>) -> Result<(), Errno> {
        let handle = match self.handles.get(&self.root, file, OFlags::empty()) {
            Err(Errno::NOENT | Errno::NOTDIR) => return Ok(()),
            found => found?,
        };
        if handle.len > len {
            undo.push(Undo::Impossible);
            rustix::fs::ftruncate(&handle.fd, len)?;
            handle.len = len;
        }
        Ok(())
    }

    fn rename(&mut self, from: &FileName, to: &FileName, undo: &mut Vec<Undo>) -> Result<(), Errno> {
        self.stat(from)?;
        if from == to {
            return Ok(());
        }
        // What is replaced must not be lost to a file whose own bytes are not on the disk yet.
        if self.stat(to).is_ok() {
            self.handles.sync([from.clone()]).map_err(|_| LOST)?;
        }
        self.make_dirs(to)?;
        rustix::fs::renameat(&self.root, from.as_ref(), &self.root, to.as_ref())?;
        undo.push(Undo::Impossible);
        self.handles.rename(from, to);
        self.dirty_dirs.insert(parent(to).to_owned());
        self.entry_left(from)
    }

    fn remove(&mut self, file: &FileName, undo: &mut Vec<Undo>) -> Result<(), Errno> {
        match rustix::fs::unlinkat(&self.root, file.as_ref(), AtFlags::empty()) {
            Err(Errno::NOENT | Errno::NOTDIR) => return Ok(()),
            result => result?,
        }
        undo.push(Undo::Impossible);
        self.handles.close(file);
        self.entry_left(file)
    }

    fn stage(&mut self, index: usize, bytes: &Bytes) -> Result<(), Errno> {
        let handle = self.handles.get(&self.root, &staged(index), OFlags::CREATE | OFlags::TRUNC)?;
        write_all(&handle.fd, std::slice::from_ref(bytes), 0)
    }

    /// What cannot be removed now is at the next start.
    fn unstage(&mut self, index: usize) {
        let file = staged(index);
        self.handles.close(&file);
        let _ = rustix::fs::unlinkat(&self.root, &*file, AtFlags::empty());
    }

    fn put(&mut self, index: usize, file: &FileName, undo: &mut Vec<Undo>) -> Result<(), Errno> {
        // Its directory may have gone since, with the last file in it.
        self.make_dirs(file)?;
        rustix::fs::renameat(&self.root, &*staged(index), &self.root, file.as_ref())?;
        undo.push(Undo::Impossible);
        self.handles.close(file);
        self.dirty_dirs.insert(parent(file).to_owned());
        Ok(())
    }

    fn stat(&self, file: &FileName) -> Result<rustix::fs::Stat, Errno> {
        rustix::fs::statat(&self.root, file.as_ref(), AtFlags::SYMLINK_NOFOLLOW)
    }

    /// Makes the directories that `file` lies in, outermost first.
    fn make_dirs(&mut self, file: &str) -> Result<(), Errno> {
        for (end, _) in file.match_indices('/') {
            let dir = &file[..end];
            match rustix::fs::mkdirat(&self.root, dir, Mode::from_raw_mode(0o755)) {
                Ok(()) => {
                    self.dirty_dirs.insert(parent(dir).to_owned());
                }
                Err(Errno::EXIST) => {}
                Err(errno) => return Err(errno),
            }
        }
        Ok(())
    }

    /// `file` left its directory, which goes too if it was the last; and so on outwards.
    fn entry_left(&mut self, file: &str) -> Result<(), Errno> {
        let dir = parent(file);
        if dir.is_empty() {
            self.dirty_dirs.insert(String::new());
            return Ok(());
        }
        match rustix::fs::unlinkat(&self.root, dir, AtFlags::REMOVEDIR) {
            Ok(()) => {
                self.dirty_dirs.remove(dir);
                self.entry_left(dir)
            }
            Err(Errno::NOTEMPTY | Errno::EXIST) => {
                self.dirty_dirs.insert(dir.to_owned());
                Ok(())
            }
            Err(errno) => Err(errno),
        }
    }

    fn sync(&mut self) -> Result<(), Errno> {
        self.handles.sync_all()?;
        let dirs = Vec::from_iter(std::mem::take(&mut self.dirty_dirs));
        self.syncs.all(&dirs, |dir| sync_dir(self.open_dir(dir)?))
    }

    fn open_dir(&self, dir: &str) -> Result<OwnedFd, Errno> {
        let flags = OFlags::RDONLY | OFlags::DIRECTORY | OFlags::CLOEXEC;
        rustix::fs::openat(&self.root, if dir.is_empty() { "." } else { dir }, flags, Mode::empty())
    }

    /// An op failed with `why`. If all before it can be taken back, nothing was done; else nobody knows.
    fn take_back(&mut self, why: StorageError, undo: Vec<Undo>) -> StorageError {
        let is_refusal = why.outcome == Outcome::Definite;
        if undo.is_empty() && is_refusal {
            return why;
        }
        let taken_back = undo.into_iter().rev().try_for_each(|step| self.undo(step));
        // Synced, so that no crash brings back what was said not to have been done.
        match taken_back.and_then(|()| self.sync()) {
            Ok(()) if is_refusal => why,
            Ok(()) | Err(_) => self.enter_broken(why),
        }
    }

    fn undo(&mut self, step: Undo) -> Result<(), Errno> {
        match step {
            Undo::Cut(file, len) => {
                let handle = self.handles.get(&self.root, &file, OFlags::empty())?;
                rustix::fs::ftruncate(&handle.fd, len)?;
                handle.len = len;
                Ok(())
            }
            Undo::Remove(file) => self.remove(&file, &mut Vec::new()),
            Undo::Impossible => Err(Errno::CANCELED),
        }
    }

    fn enter_broken(&mut self, why: StorageError) -> StorageError {
        self.broken = Some(why.detail.clone());
        self.handles.close_all();
        StorageError { outcome: Outcome::Unknown, ..why }
    }
}

fn check_names(op: &WriteOp) -> Result<(), StorageError> {
    match op {
        WriteOp::Append { file, .. }
        | WriteOp::Truncate { file, .. }
        | WriteOp::Remove { file }
        | WriteOp::Put { file, .. } => check_name(file),
        WriteOp::Rename { from, to } => check_name(from).and_then(|()| check_name(to)),
    }
}

fn staged(index: usize) -> FileName {
    format!("{PUT}{index}").into()
}

fn parent(file: &str) -> &str {
    file.rsplit_once('/').map_or("", |(dir, _)| dir)
}

/// Writes the slices one behind the other from `at` on, however many writes it takes.
fn write_all(fd: &OwnedFd, parts: &[Bytes], mut at: u64) -> Result<(), Errno> {
    for parts in parts.chunks(SLICES_MAX) {
        let mut slices: Vec<_> = parts.iter().map(|part| IoSlice::new(part)).collect();
        let mut rest = slices.as_mut_slice();
        // Slices without a byte would never be passed.
        IoSlice::advance_slices(&mut rest, 0);
        while !rest.is_empty() {
            match rustix::io::pwritev(fd, rest, at) {
                Ok(0) => return Err(Errno::IO),
                Ok(written) => {
                    at += written as u64;
                    IoSlice::advance_slices(&mut rest, written);
                }
                Err(Errno::INTR) => {}
                Err(errno) => return Err(errno),
            }
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_another_host_left_is_synced_before_the_first_commit() {
        let dir = tempfile::tempdir().unwrap();
        std::fs::create_dir_all(dir.path().join("one/two")).unwrap();
        for file in ["a", "one/b", "one/two/c"] {
            std::fs::write(dir.path().join(file), "x").unwrap();
        }
        std::os::unix::fs::symlink("nowhere", dir.path().join("one/link")).unwrap();
        let flags = OFlags::RDONLY | OFlags::DIRECTORY;
        let root = rustix::fs::open(dir.path(), flags, Mode::empty()).unwrap();
        let mut writer = Writer::new(root, Syncs { cpu_clock: Default::default() });
        assert_eq!(writer.adopted, None);
        let put = |file: &str| vec![WriteOp::Put { file: file.into(), bytes: Bytes::from_static(b"y") }];
        writer.commit(put("d"), false).unwrap();
        assert_eq!(writer.adopted, Some(3));
        writer.commit(put("e"), true).unwrap();
        assert_eq!(writer.adopted, Some(3), "what we wrote is synced when it is asked for");
    }
}
