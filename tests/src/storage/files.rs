//! A log dir as a directory of files, laid out by name, so that other tools can read it.
//!
//! Two threads do the work, so that a slow disk does not stall the broker: one writes, in
//! the order of the calls, the other reads. Their queues are as long as the machine has work in flight: one commit per
//! log dir, and its loads.
//!
//! Only a small commit that appends to open files is done by its caller, as Kafka's handlers do all: to wake a thread and be woken
//! by it costs more than the copy. Such a one can stall it (decision 36).

mod commits;
mod complaints;
mod handles;
mod reader;
mod syncs;
mod writer;

use std::{
    fs, io,
    path::{Path, PathBuf},
    sync::{Arc, Mutex, mpsc},
    thread::JoinHandle,
    time::Instant,
};

use bytes::Bytes;
use futures::channel::oneshot;
use ottla_core::{
    effect::{Entry, FileName, Outcome, StorageError, StorageErrorKind, WriteOp},
    host::Storage,
    log::layout::parse_partition_dir,
};
use rustix::{
    fd::OwnedFd,
    fs::{FlockOperation, Mode, OFlags},
    io::Errno,
};

use self::{commits::Commits, complaints::Complaints, reader::Reader, syncs::Syncs, writer::Writer};
use crate::cpu::CpuClock;

/// Held for as long as a host has the directory open. Its content means nothing.
const LOCK: &str = ".lock";
/// With a number: where a document is written before it gets its name.
const PUT: &str = ".put";
/// A sync of what earlier commits wrote has failed. Even if that was for want of room, it cannot be taken back.
const LOST: Errno = Errno::IO;

/// One directory, open to this host alone.
#[derive(Debug)]
pub struct FileStorage {
    /// Each job has a share of it until it is done: where there is no other, no commit is under way.
    commits: Arc<Mutex<Commits>>,
    writer: Worker<WriteJob>,
    reader: Worker<ReadJob>,
    cpu_clock: CpuClock,
    _lock: OwnedFd,
}

/// Why a directory cannot be used, in words for whoever named it.
#[derive(Debug)]
pub struct CannotOpen {
    pub dir: PathBuf,
    pub why: String,
}

impl std::fmt::Display for CannotOpen {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "cannot use {} as a data directory: {}", self.dir.display(), self.why)
    }
}

impl std::error::Error for CannotOpen {}

#[derive(Debug)]
struct WriteJob {
    commits: Arc<Mutex<Commits>>,
    ops: Vec<WriteOp>,
    sync: bool,
    done: oneshot::Sender<Result<(), StorageError>>,
}

#[derive(Debug)]
enum ReadJob {
    Load { file: FileName, at: u64, len: u64, done: oneshot::Sender<Result<Bytes, StorageError>> },
    List { prefix: String, done: oneshot::Sender<Result<Vec<Entry>, StorageError>> },
}

/// Makes `dir` if it is missing. No other host has it until what is given is dropped.
pub fn lock(dir: &Path) -> Result<OwnedFd, CannotOpen> {
    let cannot = |why: String| CannotOpen { dir: dir.to_owned(), why };
    let words = |error: io::Error| cannot(error.to_string());
    make_durably(dir).map_err(words)?;
    fs::read_dir(dir).map_err(words)?;
    let mode = Mode::from_raw_mode(0o644);
    let lock = rustix::fs::open(dir.join(LOCK), OFlags::RDWR | OFlags::CREATE | OFlags::CLOEXEC, mode);
    let lock = lock.map_err(|errno| words(errno.into()))?;
    match rustix::fs::flock(&lock, FlockOperation::NonBlockingLockExclusive) {
        Ok(()) => Ok(lock),
        Err(Errno::WOULDBLOCK) => Err(cannot("another host has it open".to_owned())),
        Err(errno) => Err(words(errno.into())),
    }
}

/// What is synced in a directory is lost all the same while its own name is not.
fn make_durably(dir: &Path) -> io::Result<()> {
    let dir = std::path::absolute(dir)?;
    let missing = dir.ancestors().take_while(|dir| !dir.exists()).count();
    fs::create_dir_all(&dir)?;
    dir.ancestors().skip(1).take(missing).try_for_each(|parent| fs::File::open(parent)?.sync_all())
}

impl FileStorage {
    /// Opens `dir`, which is made if it is missing, and locks it against every other host.
    pub fn open(dir: &Path) -> Result<Self, CannotOpen> {
        let lock = lock(dir)?;
        let words = |error: io::Error| CannotOpen { dir: dir.to_owned(), why: error.to_string() };
        let open_root = || {
            rustix::fs::open(dir, OFlags::RDONLY | OFlags::DIRECTORY | OFlags::CLOEXEC, Mode::empty())
                .map_err(|errno| words(errno.into()))
        };
        for found in fs::read_dir(dir).map_err(words)?.flatten() {
            let is_staged =
                |name: &str| name.strip_prefix(PUT).is_some_and(|rest| rest.bytes().all(|byte| byte.is_ascii_digit()));
            if found.file_name().to_str().is_some_and(is_staged) {
                fs::remove_file(found.path()).map_err(words)?;
            }
        }
        let cpu_clock = CpuClock::default();
        let writer = Writer::new(open_root()?, Syncs { cpu_clock: cpu_clock.clone() });
        let reader = Reader::new(open_root()?);
        Ok(Self {
            commits: Arc::new(Mutex::new(Commits::new(writer, Complaints::of(dir.to_owned())))),
            writer: Worker::start("ottla-writer", &cpu_clock, |WriteJob { commits, ops, sync, done }| {
                let result = commits.lock().map_or_else(|_| Err(gone()), |mut commits| commits.commit(ops, sync));
                drop(commits);
                answer(done, result);
            })
            .map_err(words)?,
            reader: Worker::start("ottla-reader", &cpu_clock, move |job| match job {
                ReadJob::Load { file, at, len, done } => answer(done, reader.load(&file, at, len)),
                ReadJob::List { prefix, done } => answer(done, reader.list(&prefix)),
            })
            .map_err(words)?,
            cpu_clock,
            _lock: lock,
        })
    }

    /// What its threads have used.
    pub fn cpu_clock(&self) -> &CpuClock {
        &self.cpu_clock
    }
}

impl Storage for FileStorage {
    fn commit(&self, ops: Vec<WriteOp>, sync: bool) -> impl Future<Output = Result<(), StorageError>> {
        let (done, result) = oneshot::channel();
        let idle = (!sync && Arc::strong_count(&self.commits) == 1).then(|| self.commits.lock().ok()).flatten();
        match idle.filter(|commits| commits.is_light(Instant::now(), &ops)) {
            Some(mut commits) => answer(done, commits.commit_light(ops)),
            None => self.writer.give(WriteJob { commits: Arc::clone(&self.commits), ops, sync, done }),
        }
        async { result.await.unwrap_or_else(|_| Err(gone())) }
    }

    fn load(&self, file: FileName, at: u64, len: u64) -> impl Future<Output = Result<Bytes, StorageError>> {
        let (done, result) = oneshot::channel();
        self.reader.give(ReadJob::Load { file, at, len, done });
        async { result.await.unwrap_or_else(|_| Err(gone())) }
    }

    fn list(&self, prefix: String) -> impl Future<Output = Result<Vec<Entry>, StorageError>> {
        let (done, result) = oneshot::channel();
        self.reader.give(ReadJob::List { prefix, done });
        async { result.await.unwrap_or_else(|_| Err(gone())) }
    }
}

/// A thread that does jobs in order until its owner is dropped, which waits for it.
#[derive(Debug)]
struct Worker<Job> {
    jobs: Option<mpsc::Sender<Job>>,
    thread: Option<JoinHandle<()>>,
}

impl<Job: Send + 'static> Worker<Job> {
    fn start(name: &str, cpu_clock: &CpuClock, mut work: impl FnMut(Job) + Send + 'static) -> io::Result<Self> {
        let (jobs, queue) = mpsc::channel();
        let mut cpu_clock = cpu_clock.clone();
        let work = move || {
            for job in queue {
                work(job);
                cpu_clock.count_this_thread();
            }
        };
        let thread = std::thread::Builder::new().name(name.to_owned()).spawn(work)?;
        Ok(Self { jobs: Some(jobs), thread: Some(thread) })
    }
}

impl<Job> Worker<Job> {
    /// A thread that is gone drops the job, and with it the sender that its caller waits for.
    fn give(&self, job: Job) {
        if let Some(jobs) = &self.jobs {
            let _ = jobs.send(job);
        }
    }
}

impl<Job> Drop for Worker<Job> {
    fn drop(&mut self) {
        self.jobs = None;
        if let Some(thread) = self.thread.take() {
            let _ = thread.join();
        }
    }
}

/// Whoever asked may have stopped waiting.
fn answer<T>(done: oneshot::Sender<T>, result: T) {
    let _ = done.send(result);
}

/// Whether an entry of the log dir itself is the host's or the system's, which may not even let us read it.
fn is_anothers(name: &str) -> bool {
    name == "lost+found" || name.starts_with('.') && parse_partition_dir(name).is_none()
}

fn gone() -> StorageError {
    let detail = "the storage thread has ended".to_owned();
    StorageError { outcome: Outcome::Unknown, kind: StorageErrorKind::Gone, detail }
}

/// What the platform said about `name`. A device that fails is not trusted to have done nothing.
fn refused(name: &str, errno: Errno) -> StorageError {
    let kind = match errno {
        Errno::NOSPC | Errno::DQUOT | Errno::FBIG => StorageErrorKind::NoSpace,
        Errno::NOENT | Errno::NOTDIR | Errno::ISDIR => StorageErrorKind::Missing,
        _ => StorageErrorKind::Broken,
    };
    let outcome = match errno {
        Errno::IO | Errno::NXIO | Errno::NODEV | Errno::STALE | Errno::ROFS | Errno::CANCELED => Outcome::Unknown,
        _ => Outcome::Definite,
    };
    StorageError { outcome, kind, detail: format!("{name}: {}", io::Error::from(errno)) }
}
