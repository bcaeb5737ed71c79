//! Everything that a database holds at one moment: one read transaction over both stores.

use js_sys::{Array, Uint8Array};
use ottla_core::effect::{Outcome, StorageError, StorageErrorKind};
use wasm_bindgen::{JsCast, JsValue};

use super::{
    CHUNKS, IdbStorage,
    directory::Directory,
    event::Ahead,
    load::{lost, range_of},
    storage_error,
};

/// One request reads the chunks that begin within so many bytes of a file.
const STEP_BYTES: u64 = 256 * 1024;

/// A part of a snapshot: a file, then its bytes in order.
#[derive(Clone, Debug)]
pub enum Piece {
    File {
        name: String,
        len: u64,
    },
    /// Never empty.
    Bytes(Uint8Array),
}

impl IdbStorage {
    /// Gives every file in the order of their names, as they stood in one transaction. `each` is called between two
    /// requests of it, so that it cannot wait for anything.
    ///
    /// # Errors
    /// The platform's, and `each`'s own, which ends the snapshot.
    pub async fn snapshot(&self, mut each: impl FnMut(Piece) -> Result<(), StorageError>) -> Result<(), StorageError> {
        let failed = |why: JsValue| storage_error(Outcome::Definite, &why);
        let last = self.0.last.borrow().clone();
        let _ = last.await;
        let transaction = self.0.database().read()?;
        let directory = Directory::read(&transaction).await?;
        if directory.is_unfinished() {
            let detail = "the database is being filled".to_owned();
            return Err(StorageError { outcome: Outcome::Definite, kind: StorageErrorKind::Missing, detail });
        }
        let chunks = transaction.object_store(CHUNKS).map_err(failed)?;
        let steps = (directory.files())
            .flat_map(|(name, file)| (0..=file.len / STEP_BYTES).map(move |step| (name, file, step * STEP_BYTES)));
        let mut steps = Ahead::new(steps.map(|(name, file, from)| {
            let range = range_of(file.number, from, Some(from + STEP_BYTES))?;
            Ok(((name, file.len, from), chunks.get_all_with_key(&range)?))
        }));
        let mut at = 0;
        while let Some(((name, len, from), found)) = steps.next().await? {
            if from == 0 {
                each(Piece::File { name: name.to_string(), len })?;
                at = 0;
            }
            for chunk in found.unchecked_into::<Array>() {
                let chunk: Uint8Array = chunk.unchecked_into();
                at += u64::from(chunk.length());
                each(Piece::Bytes(chunk))?;
            }
            if !(len.min(from + STEP_BYTES)..=len).contains(&at) {
                return Err(lost(name, from));
            }
        }
        Ok(())
    }
}
