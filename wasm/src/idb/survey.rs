//! How long every file is, which only its last chunk tells, and what the short ones hold.
//!
//! Most files are short, and a request costs as much as tens of chunks in its answer. So many files are looked at together:
//! first the keys of their chunks, then only the chunks that tell something (decision 48).

use bytes::Bytes;
use js_sys::{Array, Uint8Array};
use ottla_core::effect::StorageError;
use wasm_bindgen::{JsCast, JsValue};
use web_sys::{IdbObjectStore, IdbRequest};

use super::{
    event::{self, Ahead},
    failed,
    key::{Key, ask_for_last, chunk_at, range_of},
};

/// Keys that one request asks for, at least and at most. Those of the file in which it ends are read in vain.
const KEYS_MIN: usize = 16;
const KEYS_MAX: usize = 256;
/// Between the two: so many for each file that the request before has found whole.
const KEYS_A_FILE: usize = 8;
/// A file is short up to here.
const SHORT_BYTES: u64 = 4096;
/// Of all short files. Those that come later are read when they are asked for.
const KEPT_BYTES_MAX: u64 = 8 << 20;

#[derive(Debug, Default)]
pub(super) struct Survey {
    /// Those that have any chunk, by their numbers.
    files: Vec<Found>,
    kept_bytes: u64,
}

#[derive(Debug)]
struct Found {
    number: u32,
    len: u64,
    /// All of it. Never of one that lacks a chunk: a load is to tell that.
    bytes: Option<Bytes>,
}

/// Chunks that one request reads.
enum Wanted {
    /// Between which lie no others. Of each file all, if it may be short, and else the last.
    Run(Vec<Key>),
    /// Of the file of this number, whose keys are not all known.
    Last(u32),
}

impl Survey {
    /// As the transaction of `chunks` sees them, which can be used on afterwards.
    pub(super) async fn of(chunks: &IdbObjectStore) -> Result<Self, StorageError> {
        let (mut survey, wanted) = (Self::default(), wanted(chunks).await?);
        let mut answers = Ahead::new(wanted.iter().map(|wanted| Ok((wanted, wanted.ask(chunks)?))));
        while let Some((wanted, answer)) = answers.next().await? {
            if let Wanted::Run(keys) = wanted {
                let mut read = answer.unchecked_into::<Array>().into_iter().map(JsCast::unchecked_into);
                by_file(keys).for_each(|file| survey.add(file, &mut read));
            } else if let Some((key, chunk)) = chunk_at(answer)? {
                survey.add(&[key], &mut std::iter::once(chunk));
            }
        }
        Ok(survey)
    }

    pub(super) fn len(&self, number: u32) -> u64 {
        self.found(number).map_or(0, |found| found.len)
    }

    pub(super) fn bytes(&self, number: u32) -> Option<Bytes> {
        self.found(number)?.bytes.clone()
    }

    fn found(&self, number: u32) -> Option<&Found> {
        self.files.binary_search_by_key(&number, |found| found.number).ok().map(|index| &self.files[index])
    }

    /// Takes a chunk for each of the keys, which are the last of a file.
    fn add(&mut self, keys: &[Key], chunks: &mut dyn Iterator<Item = Uint8Array>) {
        let room = SHORT_BYTES.min(KEPT_BYTES_MAX - self.kept_bytes);
        let (mut len, mut bytes) = (0, Some(Vec::new()));
        for (key, chunk) in keys.iter().zip(chunks) {
            let follows = key.at == len;
            len = key.at + u64::from(chunk.length());
            match &mut bytes {
                Some(bytes) if follows && len <= room => bytes.append(&mut chunk.to_vec()),
                _ => bytes = None,
            }
        }
        self.kept_bytes += if bytes.is_some() { len } else { 0 };
        self.files.push(Found { number: keys[0].number, len, bytes: bytes.map(Bytes::from) });
    }
}

impl Wanted {
    fn ask(&self, chunks: &IdbObjectStore) -> Result<IdbRequest, JsValue> {
        match self {
            Self::Run(keys) => {
                let last = keys[keys.len() - 1];
                chunks.get_all_with_key(&keys[0].until(Key { at: last.at + 1, ..last })?.into())
            }
            Self::Last(number) => ask_for_last(chunks, &range_of(*number, 0, None)?),
        }
    }
}

/// For all files, in the order of their numbers.
async fn wanted(chunks: &IdbObjectStore) -> Result<Vec<Wanted>, StorageError> {
    let (mut wanted, mut from, mut limit) = (Vec::new(), Some(0), KEYS_MAX);
    while let Some(number) = from {
        let range = Key { number, at: 0 }.until(Key::END).map_err(failed)?;
        let request = chunks.get_all_keys_with_key_and_limit(&range, limit as u32).map_err(failed)?;
        let keys: Array = event::result(&request).await?.unchecked_into();
        let keys: Vec<Key> = keys.iter().map(|key| Key::of(&key)).collect();
        let mut files: Vec<&[Key]> = by_file(&keys).collect();
        let goes_on = files.pop_if(|_| keys.len() == limit).map(|file| file[0].number);
        for file in &files {
            match (file[file.len() - 1], wanted.last_mut()) {
                (last, _) if last.at >= SHORT_BYTES => wanted.push(Wanted::Run(vec![last])),
                (_, Some(Wanted::Run(run))) => run.extend_from_slice(file),
                _ => wanted.push(Wanted::Run(file.to_vec())),
            }
        }
        wanted.extend(goes_on.map(Wanted::Last));
        from = goes_on.and_then(|number| number.checked_add(1));
        limit = (KEYS_A_FILE * files.len()).clamp(KEYS_MIN, KEYS_MAX);
    }
    Ok(wanted)
}

fn by_file(keys: &[Key]) -> impl Iterator<Item = &[Key]> {
    keys.chunk_by(|one, next| one.number == next.number)
}
