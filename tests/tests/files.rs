//! What only files can do: run out of room, and be somebody else's.

use std::process::Command;

use bytes::Bytes;
use ottla_core::{
    effect::{Outcome, StorageErrorKind, WriteOp},
    host::Storage,
};
use ottla_tests::storage::FileStorage;

fn append(file: &str, at: u64, len: usize) -> WriteOp {
    WriteOp::Append { file: file.into(), at, bytes: Bytes::from(vec![7; len]).into() }
}

fn put(file: &str, len: usize) -> WriteOp {
    WriteOp::Put { file: file.into(), bytes: Bytes::from(vec![8; len]) }
}

/// No file may grow beyond 4096 bytes, and writing beyond is an error instead of a signal.
fn with_little_room(test: &str) -> bool {
    with_limit("trap '' XFSZ; ulimit -f 8", test)
}

/// Runs the test of that name again in a process of its own, after the shell's commands in `limit`. True in that process.
fn with_limit(limit: &str, test: &str) -> bool {
    const MARK: &str = "OTTLA_LIMITED";
    if std::env::var_os(MARK).is_some() {
        return true;
    }
    let program = std::env::current_exe().unwrap();
    let mut shell = Command::new("sh");
    shell.args(["-c", &format!("{limit}; exec \"$@\""), "sh"]).arg(program);
    let output = shell.args(["--exact", test]).env(MARK, "1").output().unwrap();
    let said = String::from_utf8_lossy(&output.stdout);
    assert!(output.status.success() && said.contains("1 passed"), "{said}");
    false
}

#[tokio::test]
async fn a_small_append_does_not_overtake_a_large_one() {
    let dir = tempfile::tempdir().unwrap();
    let (storage, mut end) = (FileStorage::open(dir.path()).unwrap(), 0);
    for _ in 0..20 {
        let [large, small] = [1 << 20, 1].map(|len| {
            end += len;
            storage.commit(vec![append("log", end - len, len as usize)], false)
        });
        assert_eq!((large.await, small.await), (Ok(()), Ok(())));
    }
}

#[tokio::test]
async fn a_full_disk_undoes_the_appends_of_a_commit() {
    if !with_little_room("a_full_disk_undoes_the_appends_of_a_commit") {
        return;
    }
    let dir = tempfile::tempdir().unwrap();
    let storage = FileStorage::open(dir.path()).unwrap();
    storage.commit(vec![append("log", 0, 3_000)], true).await.unwrap();
    let ops = vec![append("log", 3_000, 100), append("dir/new", 0, 10), append("log", 3_100, 9_000)];
    let why = storage.commit(ops, true).await.unwrap_err();
    assert_eq!((why.outcome, why.kind), (Outcome::Definite, StorageErrorKind::NoSpace), "{why:?}");
    assert_eq!(storage.load("log".into(), 0, 10_000).await.unwrap(), vec![7; 3_000]);
    let names: Vec<_> = storage.list(String::new()).await.unwrap().into_iter().map(|entry| entry.file).collect();
    assert_eq!(names, ["log".into()]);
    // What fits is taken again, and a document that does not fit leaves the old one.
    storage.commit(vec![put("document", 10), append("log", 3_000, 1_000)], true).await.unwrap();
    let why = storage.commit(vec![put("document", 9_000)], true).await.unwrap_err();
    assert_eq!((why.outcome, why.kind), (Outcome::Definite, StorageErrorKind::NoSpace), "{why:?}");
    assert_eq!(storage.load("document".into(), 0, 10_000).await.unwrap(), vec![8; 10]);
    storage.commit(vec![WriteOp::Remove { file: "log".into() }, append("log", 0, 4_000)], true).await.unwrap();
}

/// D5: a partition's first record and a new segment come with documents.
#[tokio::test]
async fn a_full_disk_refuses_a_commit_as_a_whole_whatever_comes_first_in_it() {
    if !with_little_room("a_full_disk_refuses_a_commit_as_a_whole_whatever_comes_first_in_it") {
        return;
    }
    let dir = tempfile::tempdir().unwrap();
    let storage = FileStorage::open(dir.path()).unwrap();
    storage.commit(vec![put("document", 10), append("log", 0, 3_000), append("old", 0, 10)], true).await.unwrap();
    let before = storage.list(String::new()).await.unwrap();
    for first in [
        put("document", 20),
        put("new/document", 20),
        WriteOp::Remove { file: "old".into() },
        WriteOp::Truncate { file: "old".into(), len: 1 },
        WriteOp::Rename { from: "old".into(), to: "renamed".into() },
    ] {
        for last in [append("log", 3_000, 90_000), put("other", 90_000)] {
            let why = storage.commit(vec![first.clone(), last], true).await.unwrap_err();
            assert_eq!((why.outcome, why.kind), (Outcome::Definite, StorageErrorKind::NoSpace), "{first:?}: {why:?}");
            assert_eq!(storage.list(String::new()).await.unwrap(), before);
            assert_eq!(std::fs::read_dir(dir.path()).unwrap().count(), before.len() + 1, "and the lock");
        }
    }
    storage.commit(vec![put("document", 30), put("document", 20), append("log", 3_000, 10)], true).await.unwrap();
    assert_eq!(storage.load("document".into(), 0, 100).await.unwrap(), vec![8; 20]);
}

#[tokio::test]
async fn what_cannot_be_undone_is_unknown_and_closes_the_dir_for_writing() {
    if !with_little_room("what_cannot_be_undone_is_unknown_and_closes_the_dir_for_writing") {
        return;
    }
    let dir = tempfile::tempdir().unwrap();
    let storage = FileStorage::open(dir.path()).unwrap();
    storage.commit(vec![put("document", 10), append("log", 0, 3_000)], true).await.unwrap();
    let ops = vec![WriteOp::Remove { file: "document".into() }, append("document", 0, 9_000)];
    let why = storage.commit(ops, true).await.unwrap_err();
    assert_eq!((why.outcome, why.kind), (Outcome::Unknown, StorageErrorKind::NoSpace), "{why:?}");
    let why = storage.commit(vec![put("document", 1)], false).await.unwrap_err();
    assert_eq!((why.outcome, why.kind), (Outcome::Definite, StorageErrorKind::Gone), "{why:?}");
    assert_eq!(storage.load("log".into(), 0, 3_000).await.unwrap(), vec![7; 3_000]);
    drop(storage);
    let storage = FileStorage::open(dir.path()).unwrap();
    storage.commit(vec![put("document", 1)], true).await.unwrap();
}

fn descriptors() -> usize {
    std::fs::read_dir("/dev/fd").unwrap().count()
}

#[tokio::test]
async fn more_files_than_can_be_kept_open_are_written_and_synced() {
    if !with_limit("ulimit -n 256", "more_files_than_can_be_kept_open_are_written_and_synced") {
        return;
    }
    let dir = tempfile::tempdir().unwrap();
    let storage = FileStorage::open(dir.path()).unwrap();
    for round in 0..3 {
        let both =
            |index| [append(&format!("t-{index}/log"), round * 50, 50), put(&format!("t-{index}/document"), index)];
        storage.commit((0..300).flat_map(both).collect(), round == 2).await.unwrap();
        assert!(descriptors() <= 130, "{} files are open", descriptors());
    }
    for index in 0..300 {
        assert_eq!(storage.load(format!("t-{index}/log").into(), 0, 1_000).await.unwrap().len(), 150);
        assert_eq!(storage.load(format!("t-{index}/document").into(), 0, 1_000).await.unwrap().len(), index);
    }
}

/// To close one costs a sync, which producers to a hundred partitions would pay with each batch.
#[tokio::test]
async fn files_stay_open_until_a_sync_is_asked_for() {
    if !with_limit("ulimit -n 1024", "files_stay_open_until_a_sync_is_asked_for") {
        return;
    }
    let dir = tempfile::tempdir().unwrap();
    let storage = FileStorage::open(dir.path()).unwrap();
    let before = descriptors();
    for (at, sync, open) in [(0, false, 300), (50, false, 300), (100, true, 0)] {
        storage.commit((0..300).map(|index| append(&format!("t-{index}/log"), at, 50)).collect(), sync).await.unwrap();
        assert_eq!(descriptors() - before, open);
    }
}

#[tokio::test]
async fn what_is_not_ours_is_neither_listed_nor_in_the_way() {
    let dir = tempfile::tempdir().unwrap();
    let storage = FileStorage::open(dir.path()).unwrap();
    assert!(FileStorage::open(dir.path()).is_err(), "one host at a time");
    storage.commit(vec![append("a-0/log", 0, 1)], true).await.unwrap();
    drop(storage);
    // A document that got no name before the crash, and a link that leads out.
    std::fs::write(dir.path().join(".put3"), "half").unwrap();
    std::fs::create_dir(dir.path().join("lost+found")).unwrap();
    std::fs::write(dir.path().join("lost+found/#12"), "the system's").unwrap();
    std::os::unix::fs::symlink("/etc/hosts", dir.path().join("link")).unwrap();
    let storage = FileStorage::open(dir.path()).unwrap();
    let names: Vec<_> = storage.list(String::new()).await.unwrap().into_iter().map(|entry| entry.file).collect();
    assert_eq!(names, ["a-0/log".into()]);
    assert!(storage.load("link".into(), 0, 10).await.is_err());
    assert!(!dir.path().join(".put3").exists());
    // The last file takes its directory with it.
    storage.commit(vec![WriteOp::Remove { file: "a-0/log".into() }], true).await.unwrap();
    assert!(!dir.path().join("a-0").exists());
}
