//! All that a database holds, read by few requests: when it is opened, and for a snapshot.

use bytes::Bytes;
use ottla_core::{
    effect::{StorageError, StorageErrorKind, WriteOp},
    host::Storage,
    rng::noise,
};
use ottla_wasm::idb::{Durability, IdbStorage, Piece};
use wasm_bindgen::prelude::wasm_bindgen;
use wasm_bindgen_test::wasm_bindgen_test;

#[wasm_bindgen(inline_js = "
export function lose_chunk(name, index) {
  return new Promise(resolve => {
    indexedDB.open(name).onsuccess = ({ target: { result: database } }) => {
      const store = database.transaction('chunks', 'readwrite').objectStore('chunks');
      store.getAllKeys().onsuccess = ({ target }) => store.delete(target.result[index]);
      store.transaction.oncomplete = () => { database.close(); resolve(); };
    };
  });
}
export function count_reads() {
  const methods = IDBObjectStore.prototype;
  const own = ['get', 'getAll', 'getAllKeys', 'openCursor', 'openKeyCursor'].map(name => [name, methods[name]]);
  const requests = [];
  for (const [name, read] of own)
    methods[name] = function (...given) {
      const request = read.apply(this, given);
      requests.push(request);
      return request;
    };
  stop = () => {
    Object.assign(methods, Object.fromEntries(own));
    return [requests.length, requests.reduce((sum, { result }) => sum + (result?.length ?? 1), 0)];
  };
}
let stop;
export function reads_counted() { return stop(); }
")]
extern "C" {
    async fn lose_chunk(name: &str, index: u32);
    fn count_reads();
    /// Requests since `count_reads`, and the keys and values in their answers.
    fn reads_counted() -> Vec<u32>;
}

type Files = Vec<(String, Vec<u8>)>;

/// Opened again. The last file is written first, so that names and numbers are in different orders.
async fn holding(name: &str, files: &Files) -> IdbStorage {
    holding_in_chunks(name, files, usize::MAX).await
}

/// Of so many bytes at most.
async fn holding_in_chunks(name: &str, files: &Files, chunk_bytes: usize) -> IdbStorage {
    IdbStorage::delete(name).await.unwrap();
    let storage = IdbStorage::open(name, Durability::Relaxed).await.unwrap();
    let mut ops = Vec::new();
    for (file, bytes) in files.iter().rev() {
        ops.push(append(file, 0, &[]));
        let chunks = bytes.chunks(chunk_bytes).enumerate();
        ops.extend(chunks.map(|(index, chunk)| append(file, index * chunk_bytes, chunk)));
    }
    storage.commit(ops, true).await.unwrap();
    storage.close();
    IdbStorage::open(name, Durability::Relaxed).await.unwrap()
}

fn append(file: &str, at: usize, bytes: &[u8]) -> WriteOp {
    WriteOp::Append { file: file.into(), at: at as u64, bytes: Bytes::copy_from_slice(bytes).into() }
}

/// No two begin alike.
fn of_lengths(lens: impl Iterator<Item = usize>) -> Files {
    let file = |(index, len)| (format!("t-{index:04}/log"), noise((index + len) as u64)[index..].to_vec());
    lens.enumerate().map(file).collect()
}

async fn loaded(storage: &IdbStorage) -> Files {
    let mut files = Files::new();
    for entry in storage.list(String::new()).await.unwrap() {
        let bytes = storage.load(entry.file.clone(), 0, u64::MAX).await.unwrap();
        assert_eq!(bytes.len() as u64, entry.len);
        files.push((entry.file.to_string(), bytes.to_vec()));
    }
    files
}

async fn snapshot(storage: &IdbStorage) -> Result<Files, StorageError> {
    let (mut files, mut lens) = (Files::new(), Vec::new());
    let each = |piece| {
        match piece {
            Piece::File { name, len } => {
                files.push((name, Vec::new()));
                lens.push(len as usize);
            }
            Piece::Bytes(bytes) => files.last_mut().unwrap().1.extend(bytes.to_vec()),
        }
        Ok(())
    };
    storage.snapshot(each).await?;
    assert_eq!(lens, Vec::from_iter(files.iter().map(|(_, bytes)| bytes.len())));
    Ok(files)
}

#[wasm_bindgen_test]
async fn many_files_of_any_length_come_whole_and_by_their_names() {
    let step = 256 * 1024;
    let files = of_lengths((0..100).chain([step - 1, step, step + 1, 0, 3 * step + 7]));
    let storage = holding("snapshot-of-many", &files).await;
    assert!(snapshot(&storage).await.unwrap() == files);
}

/// An opening asks for 16 to 256 keys at once, and keeps files of up to 4,096 bytes.
#[wasm_bindgen_test]
async fn files_are_whole_wherever_their_chunks_lie_among_those_of_others() {
    let chunks = [2, 0, 15, 1, 17, 3, 0, 16, 14, 2, 257, 1, 41, 42, 1, 60, 0, 2];
    let files = of_lengths(chunks.into_iter().map(|chunks| chunks * 100).chain([4095, 4096, 4097, 1]));
    let storage = holding_in_chunks("among-others", &files, 100).await;
    assert!(loaded(&storage).await == files);
    assert!(snapshot(&storage).await.unwrap() == files);
    assert_eq!(storage.used(), files.iter().map(|(_, bytes)| bytes.len() as u64).sum::<u64>());
}

#[wasm_bindgen_test]
async fn short_files_are_read_with_the_opening_as_far_as_there_is_room() {
    // Eight MiB are 2,048 of them.
    let files = of_lengths([4096; 2100].into_iter());
    holding("short", &files).await.close();
    count_reads();
    let storage = IdbStorage::open("short", Durability::Relaxed).await.unwrap();
    let of_opening = reads_counted()[0];
    count_reads();
    let is_whole = loaded(&storage).await == files;
    assert_eq!((of_opening, reads_counted()[0], is_whole), (28, 52, true));
}

#[wasm_bindgen_test]
async fn an_opening_reads_little_of_files_that_are_long() {
    holding_in_chunks("long", &of_lengths([5000; 20].into_iter()), 50).await.close();
    count_reads();
    let storage = IdbStorage::open("long", Durability::Relaxed).await.unwrap();
    let read = reads_counted()[1];
    assert_eq!(storage.used(), 20 * 5000);
    // Names and numbers, the keys that are asked for first, 16 of each file behind those, and the last chunks.
    assert_eq!(read, 40 + 256 + 17 * 16 + 20, "of 2,000 chunks");
}

#[wasm_bindgen_test]
async fn a_short_file_is_read_as_it_is_now() {
    let storage = holding("changed", &vec![("log".to_owned(), b"as it was".to_vec())]).await;
    assert_eq!(storage.load("log".into(), 3, 2).await.unwrap(), "it");
    storage
        .commit(vec![WriteOp::Truncate { file: "log".into(), len: 6 }, append("log", 6, b"is")], true)
        .await
        .unwrap();
    assert_eq!(storage.load("log".into(), 0, 100).await.unwrap(), "as it is");
    assert_eq!(storage.used(), 8);
}

#[wasm_bindgen_test]
async fn a_short_file_is_not_read_across_a_chunk_that_was_missing_at_the_opening() {
    for index in [0, 1] {
        holding_in_chunks("short-with-a-hole", &of_lengths([30].into_iter()), 10).await.close();
        lose_chunk("short-with-a-hole", index).await;
        let storage = IdbStorage::open("short-with-a-hole", Durability::Relaxed).await.unwrap();
        let loaded = storage.load("t-0000/log".into(), 0, 20).await;
        assert_eq!(loaded.err().map(|why| why.kind), Some(StorageErrorKind::Broken), "{index}");
        assert_eq!(snapshot(&storage).await.err().map(|why| why.kind), Some(StorageErrorKind::Broken), "{index}");
        storage.close();
    }
}

#[wasm_bindgen_test]
async fn a_chunk_that_is_missing_is_noticed() {
    for index in [0, 4, 5, 8] {
        let storage = holding("snapshot-with-a-hole", &vec![("log".to_owned(), noise(600_000).to_vec())]).await;
        lose_chunk("snapshot-with-a-hole", index).await;
        assert_eq!(snapshot(&storage).await.err().map(|why| why.kind), Some(StorageErrorKind::Broken), "{index}");
        assert!(storage.load("log".into(), 0, u64::MAX).await.is_err(), "{index}");
        storage.close();
    }
}

#[wasm_bindgen_test]
async fn a_longer_chunk_does_not_stand_in_for_one_that_is_missing() {
    let storage = holding("load-with-a-hole", &vec![("log".to_owned(), noise(40_000).to_vec())]).await;
    let more = WriteOp::Append { file: "log".into(), at: 40_000, bytes: noise(120_000).into() };
    storage.commit(vec![more], true).await.unwrap();
    lose_chunk("load-with-a-hole", 0).await;
    assert_eq!(storage.load("log".into(), 0, 50_000).await.err().map(|why| why.kind), Some(StorageErrorKind::Broken));
    storage.close();
}
