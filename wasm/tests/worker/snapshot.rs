//! All that a database holds, read with many requests under way.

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
")]
extern "C" {
    async fn lose_chunk(name: &str, index: u32);
}

type Files = Vec<(String, Vec<u8>)>;

/// Opened again. The last file is written first, so that names and numbers are in different orders.
async fn holding(name: &str, files: &Files) -> IdbStorage {
    IdbStorage::delete(name).await.unwrap();
    let storage = IdbStorage::open(name, Durability::Relaxed).await.unwrap();
    let append =
        |(file, bytes): (String, _)| WriteOp::Append { file: file.into(), at: 0, bytes: Bytes::from(bytes).into() };
    storage.commit(files.iter().cloned().rev().map(append).collect(), true).await.unwrap();
    storage.close();
    IdbStorage::open(name, Durability::Relaxed).await.unwrap()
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
    let lens = (0..100).chain([step - 1, step, step + 1, 0, 3 * step + 7]).enumerate();
    let files = Files::from_iter(lens.map(|(index, len)| (format!("t-{index:03}/log"), noise(len).to_vec())));
    let storage = holding("snapshot-of-many", &files).await;
    assert!(snapshot(&storage).await.unwrap() == files);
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
