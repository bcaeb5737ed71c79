//! Keys of the store of chunks (a file's number, and where in the file the chunk begins), and how chunks are found by them.

use js_sys::{Array, Uint8Array};
use ottla_core::effect::StorageError;
use wasm_bindgen::{JsCast, JsValue, prelude::wasm_bindgen};
use web_sys::{IdbCursorDirection, IdbCursorWithValue, IdbKeyRange, IdbObjectStore, IdbRequest};

use super::failed;

#[wasm_bindgen]
extern "C" {
    /// In one call, where `Array::of2` takes three.
    #[wasm_bindgen(js_namespace = Array, js_name = of)]
    fn pair(number: u32, at: f64) -> JsValue;
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Key {
    pub number: u32,
    pub at: u64,
}

impl Key {
    /// Behind every chunk.
    pub(super) const END: Self = Self { number: u32::MAX, at: u64::MAX };

    pub(super) fn of(key: &JsValue) -> Self {
        let part = |index| key.unchecked_ref::<Array>().get(index).as_f64().unwrap_or_default();
        Self { number: part(0) as u32, at: part(1) as u64 }
    }

    pub(super) fn to_js(self) -> JsValue {
        pair(self.number, self.at as f64)
    }

    /// From this one on, and before `end`.
    pub(super) fn until(self, end: Self) -> Result<IdbKeyRange, JsValue> {
        IdbKeyRange::bound_with_lower_open_and_upper_open(&self.to_js(), &end.to_js(), false, true)
    }
}

/// Chunks of a file that begin at or after `from`, and before `below` if that is given.
pub(super) fn range_of(number: u32, from: u64, below: Option<u64>) -> Result<IdbKeyRange, JsValue> {
    Key { number, at: from }.until(Key { number, at: below.unwrap_or(u64::MAX) })
}

/// For the last chunk of a range. `chunk_at` reads the answer.
pub(super) fn ask_for_last(chunks: &IdbObjectStore, range: &IdbKeyRange) -> Result<IdbRequest, JsValue> {
    chunks.open_cursor_with_range_and_direction(range, IdbCursorDirection::Prev)
}

pub(super) fn chunk_at(cursor: JsValue) -> Result<Option<(Key, Uint8Array)>, StorageError> {
    let Ok(cursor) = cursor.dyn_into::<IdbCursorWithValue>() else { return Ok(None) };
    Ok(Some((Key::of(&cursor.key().map_err(failed)?), cursor.value().map_err(failed)?.unchecked_into())))
}
