//! Who does a commit: the writing thread, or its caller.

use std::{
    io::{self, Write},
    time::{Duration, Instant},
};

use ottla_core::effect::{StorageError, WriteOp};

use super::{complaints::Complaints, writer::Writer};

/// Of a commit that its caller may do. It hears nobody meanwhile.
const LIGHT_BYTES_MAX: u64 = 512 << 10;
/// What the shortest write counts for.
const WRITE_BYTES_MIN: u64 = 4 << 10;
/// A light commit that takes so long has waited, for the journal or for pages to be written back.
const HELD_UP: Duration = Duration::from_millis(20);
/// For so many times as long as it was held up, a caller does none: a slow disk gets a hundredth of its time.
const SPARED_TIMES: u32 = 100;

#[derive(Debug)]
pub(super) struct Commits {
    writer: Writer,
    complaints: Complaints,
    /// Before then no commit is light.
    spared_until: Option<Instant>,
}

impl Commits {
    pub(super) fn new(writer: Writer, complaints: Complaints) -> Self {
        Self { writer, complaints, spared_until: None }
    }

    pub(super) fn commit(&mut self, ops: Vec<WriteOp>, sync: bool) -> Result<(), StorageError> {
        self.writer.commit(ops, sync).inspect_err(|why| {
            if let Some(line) = self.complaints.on_failed(Instant::now(), why) {
                let _ = writeln!(io::stderr(), "{line}");
            }
        })
    }

    /// Whether the ops, without a sync, are likely to be no more than a short copy. To open a file may take a sync of all others.
    pub(super) fn is_light(&self, now: Instant, ops: &[WriteOp]) -> bool {
        let copied = ops.iter().map(|op| match op {
            WriteOp::Append { file, bytes, .. } if self.writer.has_open(file) => Some(bytes.len().max(WRITE_BYTES_MIN)),
            _ => None,
        });
        self.spared_until.is_none_or(|until| until <= now)
            && copied.sum::<Option<u64>>().is_some_and(|bytes| (1..=LIGHT_BYTES_MAX).contains(&bytes))
    }

    pub(super) fn commit_light(&mut self, ops: Vec<WriteOp>) -> Result<(), StorageError> {
        let began = Instant::now();
        let result = self.commit(ops, false);
        self.on_light_done(began, began.elapsed());
        result
    }

    fn on_light_done(&mut self, began: Instant, took: Duration) {
        self.spared_until = (took >= HELD_UP).then(|| began + took * SPARED_TIMES);
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;
    use tempfile::TempDir;

    use super::{super::syncs::Syncs, *};

    fn append(file: &str, bytes: u64) -> WriteOp {
        WriteOp::Append { file: file.into(), at: 0, bytes: Bytes::from(vec![0; bytes as usize]).into() }
    }

    fn with_a_file_open() -> (Commits, TempDir) {
        let dir = tempfile::tempdir().unwrap();
        let root = std::fs::File::open(dir.path()).unwrap().into();
        let writer = Writer::new(root, Syncs { cpu_clock: Default::default() });
        let mut commits = Commits::new(writer, Complaints::of(dir.path().into()));
        commits.commit(vec![append("open", 1)], false).unwrap();
        (commits, dir)
    }

    #[test]
    fn only_a_few_short_appends_to_open_files_are_light() {
        let (commits, _dir) = with_a_file_open();
        let is_light = |ops: &[WriteOp]| commits.is_light(Instant::now(), ops);
        assert!(is_light(&[append("open", LIGHT_BYTES_MAX)]));
        assert!(!is_light(&[append("open", LIGHT_BYTES_MAX + 1)]));
        assert!(!is_light(&vec![append("open", 1); 1000]));
        assert!(!is_light(&[append("open", 1), append("other", 1)]));
        assert!(!is_light(&[append("open", 1), WriteOp::Remove { file: "open".into() }]));
    }

    #[test]
    fn a_caller_that_was_held_up_is_spared_for_a_while() {
        let ((mut commits, _dir), began) = (with_a_file_open(), Instant::now());
        let mut is_light = |took, after| {
            commits.on_light_done(began, Duration::from_millis(took));
            commits.is_light(began + Duration::from_millis(after), &[append("open", 1)])
        };
        assert_eq!([is_light(1, 1), is_light(200, 19_999), is_light(200, 20_000)], [true, false, true]);
    }
}
