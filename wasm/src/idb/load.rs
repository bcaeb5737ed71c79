//! Reading a range of a file out of its chunks.

use bytes::Bytes;
use js_sys::{Array, Uint8Array};
use ottla_core::effect::{Outcome, StorageError, StorageErrorKind};
use wasm_bindgen::JsCast;
use web_sys::{IdbCursor, IdbCursorDirection, IdbKeyRange, IdbObjectStore};

use super::{
    CHUNKS, Inner, event, failed,
    key::{Key, range_of},
};

/// Of one load. Documents and indexes are asked for whole, and an imported one is as long as its author liked (P3).
const BYTES_MAX: u64 = 512 * 1024 * 1024;

impl Inner {
    pub(super) async fn load(&self, name: &str, at: u64, len: u64) -> Result<Bytes, StorageError> {
        self.database().check_open()?;
        let Some(file) = self.directory.borrow().file(name) else {
            let detail = format!("{name}: there is no such file");
            return Err(StorageError { outcome: Outcome::Definite, kind: StorageErrorKind::Missing, detail });
        };
        let end = at.saturating_add(len).min(file.len);
        if at >= end {
            return Ok(Bytes::new());
        }
        if let Some(bytes) = self.directory.borrow().bytes(file) {
            return Ok(bytes.slice(at as usize..end as usize));
        }
        if end - at > BYTES_MAX {
            let detail = format!("{name}: {} bytes are too many to read at once", end - at);
            return Err(StorageError { outcome: Outcome::Definite, kind: StorageErrorKind::Broken, detail });
        }
        let chunks = self.database().read()?.object_store(CHUNKS).map_err(failed)?;
        let start = chunk_with(&chunks, file.number, at).await?.ok_or_else(|| lost(name, at))?;
        let range = range_of(file.number, start, Some(end)).map_err(failed)?;
        // Chunks do not say where they lie. Up to a file's end their lengths tell whether one is missing; else only this does.
        let keys = (end < file.len).then(|| chunks.get_all_keys_with_key(&range)).transpose().map_err(failed)?;
        let request = chunks.get_all_with_key(&range).map_err(failed)?;
        let loaded: Array = event::result(&request).await?.unchecked_into();
        // Requests are answered in order.
        let keys = keys.map(|keys| keys.result().map(Array::unchecked_from_js)).transpose().map_err(failed)?;
        let mut bytes = Vec::with_capacity((end - at) as usize);
        let mut place = start;
        for (chunk, index) in loaded.iter().zip(0..) {
            if keys.as_ref().is_some_and(|keys| Key::of(&keys.get(index)).at != place) {
                return Err(lost(name, place));
            }
            let chunk: Uint8Array = chunk.unchecked_into();
            let next = place + u64::from(chunk.length());
            let (from, to) = (at.max(place) - place, end.min(next).saturating_sub(place));
            if from < to {
                let filled = bytes.len();
                bytes.resize(filled + (to - from) as usize, 0);
                chunk.subarray(from as u32, to as u32).copy_to(&mut bytes[filled..]);
            }
            place = next;
        }
        if bytes.len() as u64 == end - at { Ok(bytes.into()) } else { Err(lost(name, at)) }
    }
}

/// Where the chunk begins that has the byte `at` of a file.
async fn chunk_with(chunks: &IdbObjectStore, number: u32, at: u64) -> Result<Option<u64>, StorageError> {
    // So are most loads of a start.
    if at == 0 {
        return Ok(Some(0));
    }
    let last = |up_to: IdbKeyRange| chunks.open_key_cursor_with_range_and_direction(&up_to, IdbCursorDirection::Prev);
    let request = range_of(number, 0, Some(at + 1)).and_then(last);
    let found = event::result(&request.map_err(failed)?).await?;
    Ok(found.dyn_ref::<IdbCursor>().and_then(|cursor| Some(Key::of(&cursor.key().ok()?).at)))
}

/// A chunk that the directory knows of is not there: the database was changed by someone else.
pub(super) fn lost(name: &str, at: u64) -> StorageError {
    let detail = format!("{name}: bytes from {at} on are missing from the database");
    StorageError { outcome: Outcome::Definite, kind: StorageErrorKind::Broken, detail }
}
