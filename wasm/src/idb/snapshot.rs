//! Everything that a database holds at one moment: one read transaction over both stores.

use js_sys::{Array, Uint8Array};
use ottla_core::effect::{Outcome, StorageError, StorageErrorKind};
use wasm_bindgen::JsCast;

use super::{
    CHUNKS, IdbStorage,
    directory::{Directory, File},
    event::Ahead,
    failed,
    key::range_of,
    load::lost,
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
        let last = self.0.last.borrow().clone();
        let _ = last.await;
        let transaction = self.0.database().read()?;
        let directory = Directory::read(&transaction).await?;
        if directory.is_unfinished() {
            let detail = "the database is being filled".to_owned();
            return Err(StorageError { outcome: Outcome::Definite, kind: StorageErrorKind::Missing, detail });
        }
        let chunks = transaction.object_store(CHUNKS).map_err(failed)?;
        let asked = directory.files().filter(|(_, file)| directory.bytes(**file).is_none());
        let ranges =
            asked.flat_map(|(_, file)| steps(file).map(|from| range_of(file.number, from, Some(from + STEP_BYTES))));
        let mut answers = Ahead::new(ranges.map(|range| Ok(((), chunks.get_all_with_key(&range?.into())?))));
        for (name, file) in directory.files() {
            each(Piece::File { name: name.to_string(), len: file.len })?;
            if let Some(bytes) = directory.bytes(*file) {
                each(Piece::Bytes(Uint8Array::from(&bytes[..])))?;
                continue;
            }
            let mut at = 0;
            for from in steps(file) {
                let ((), found) = answers.next().await?.ok_or_else(|| lost(name, from))?;
                for chunk in found.unchecked_into::<Array>() {
                    let chunk: Uint8Array = chunk.unchecked_into();
                    at += u64::from(chunk.length());
                    each(Piece::Bytes(chunk))?;
                }
                if !(file.len.min(from + STEP_BYTES)..=file.len).contains(&at) {
                    return Err(lost(name, from));
                }
            }
        }
        Ok(())
    }
}

/// Where each request for a file begins.
fn steps(file: &File) -> impl Iterator<Item = u64> {
    (0..file.len.div_ceil(STEP_BYTES)).map(|step| step * STEP_BYTES)
}
