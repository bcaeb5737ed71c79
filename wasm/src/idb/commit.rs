//! One commit, one transaction.

use std::time::Duration;

use bytes::Bytes;
use futures::future::{Either, select};
use js_sys::Uint8Array;
use ottla_core::effect::{Outcome, StorageError, StorageErrorKind, WriteOp};
use wasm_bindgen::JsValue;
use web_sys::{IdbObjectStore, IdbTransaction};

use super::{
    CHUNK_BYTES_MAX, CHUNKS, Durability, Inner, NAMES,
    directory::Step,
    event::{self, End},
    failed,
    key::{Key, ask_for_last, chunk_at, range_of},
};

/// A transaction that has not ended by then is not waited for: nobody knows what will become of it.
pub(super) const PATIENCE: Duration = Duration::from_secs(30);

impl Inner {
    pub(super) async fn commit(&self, ops: &[WriteOp], sync: bool) -> Result<(), StorageError> {
        self.database().check_open()?;
        let (steps, undo) = self.directory.borrow_mut().plan(ops)?;
        if steps.is_empty() && !sync {
            return Ok(());
        }
        let used = self.directory.borrow().used();
        let is_too_much = used > self.room.get();
        let result = match is_too_much {
            true => Err(full(used - self.room.get())),
            false => self.write(&steps, sync).await,
        };
        if let Err(why) = &result {
            self.directory.borrow_mut().undo(undo);
            self.was_filled.set(is_too_much);
            if why.outcome == Outcome::Unknown {
                self.database().close();
            } else if why.kind == StorageErrorKind::NoSpace && !is_too_much {
                self.database().clean_up();
            }
        }
        result
    }

    async fn write(&self, steps: &[Step<'_>], sync: bool) -> Result<(), StorageError> {
        let durability = if sync { self.durability } else { Durability::Relaxed };
        let transaction = self.database().write(durability)?;
        let end = End::of(&transaction);
        let written = async {
            let Err(why) = issue(&transaction, steps).await else {
                // Says that nothing more comes. Otherwise the platform first tells the end of every request, and only then
                // begins to commit, which doubles the time of a small one. Where it throws, the transaction has ended.
                #[expect(deprecated, reason = "the bindings call it so; the platform does not")]
                let _ = transaction.commit();
                return end.reached().await;
            };
            // Where the platform had ended it already, what was thrown is only the echo of that.
            let is_echo = transaction.abort().is_err();
            match end.reached().await {
                Err(ended) if is_echo || ended.kind == StorageErrorKind::NoSpace => Err(ended),
                Err(_) => Err(why),
                Ok(()) => Err(StorageError { outcome: Outcome::Unknown, ..why }),
            }
        };
        let written = std::pin::pin!(written);
        match select(written, std::pin::pin!(self.patience.run_out())).await {
            Either::Left((result, _)) => result,
            Either::Right(_) => Err(StorageError {
                outcome: Outcome::Unknown,
                kind: StorageErrorKind::TimedOut,
                detail: format!("a transaction has not ended for {} s", PATIENCE.as_secs()),
            }),
        }
    }
}

fn full(missing: u64) -> StorageError {
    let detail = format!("the disk was filled: {missing} bytes have no room");
    StorageError { outcome: Outcome::Definite, kind: StorageErrorKind::NoSpace, detail }
}

async fn issue(transaction: &IdbTransaction, steps: &[Step<'_>]) -> Result<(), StorageError> {
    let names = transaction.object_store(NAMES).map_err(failed)?;
    let chunks = transaction.object_store(CHUNKS).map_err(failed)?;
    for step in steps {
        match step {
            Step::Name(name, number) => {
                names.put_with_key(&(*number).into(), &JsValue::from_str(name)).map_err(failed)?;
            }
            Step::Unname(name) => {
                names.delete(&JsValue::from_str(name)).map_err(failed)?;
            }
            Step::Write { number, at, parts } => write_chunks(&chunks, *number, *at, parts).map_err(failed)?,
            Step::Cut { number, len } => cut(&chunks, *number, *len).await?,
        }
    }
    Ok(())
}

/// Copies the bytes out of wasm memory: storing a view would clone all of it. Parts are joined here, which costs less than a call
/// to JavaScript for each.
fn write_chunks(chunks: &IdbObjectStore, number: u32, mut at: u64, parts: &[Bytes]) -> Result<(), JsValue> {
    let mut put = |chunk: &[u8]| {
        chunks.put_with_key(&Uint8Array::from(chunk), &Key { number, at }.to_js())?;
        at += chunk.len() as u64;
        Ok(())
    };
    let len: usize = parts.iter().map(Bytes::len).sum();
    let mut chunk = Vec::with_capacity(len.min(CHUNK_BYTES_MAX));
    for mut part in parts.iter().map(|part| &part[..]) {
        while let Some(filling) = part.split_off(..CHUNK_BYTES_MAX - chunk.len()) {
            chunk.extend_from_slice(filling);
            put(&chunk)?;
            chunk.clear();
        }
        chunk.extend_from_slice(part);
    }
    if chunk.is_empty() { Ok(()) } else { put(&chunk) }
}

/// Removes the chunks at or after `len`, and shortens the one that lies across it.
async fn cut(chunks: &IdbObjectStore, number: u32, len: u64) -> Result<(), StorageError> {
    chunks.delete(range_of(number, len, None).map_err(failed)?.as_ref()).map_err(failed)?;
    if len == 0 {
        return Ok(());
    }
    let last = range_of(number, 0, Some(len)).and_then(|before| ask_for_last(chunks, &before)).map_err(failed)?;
    if let Some((key, chunk)) = chunk_at(event::result(&last).await?)?
        && key.at + u64::from(chunk.length()) > len
    {
        chunks.put_with_key(&chunk.slice(0, (len - key.at) as u32), &key.to_js()).map_err(failed)?;
    }
    Ok(())
}
