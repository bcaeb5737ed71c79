//! The four codecs.
//!
//! Every `decompress` gives at most the bytes it is allowed: what would be more is `TooLarge`, found before it is made.
//! It is to read nothing that Kafka cannot: a broker that took such a batch would stop every Java consumer at it.

mod gzip;
mod lz4;
mod snappy;
mod zstd;

use super::BatchError;
use crate::config::batch::Compression;

/// What the records of a batch may be for a broker to take them, however small the batch: padded ones shrink a thousand times.
pub const DECOMPRESSED_BYTES_MAX: usize = 64 * 1024 * 1024;

impl Compression {
    pub fn compress(self, bytes: &[u8]) -> Vec<u8> {
        match self {
            Self::None => bytes.to_vec(),
            Self::Gzip => gzip::compress(bytes),
            Self::Snappy => snappy::compress(bytes),
            Self::Lz4 => lz4::compress(bytes),
            Self::Zstd => zstd::compress(bytes),
        }
    }

    /// Gives at most `bytes_max` bytes, or `TooLarge`; `Compressed` where the codec cannot read them.
    pub fn decompress(self, bytes: &[u8], bytes_max: usize) -> Result<Vec<u8>, BatchError> {
        match self {
            Self::None if bytes.len() > bytes_max => Err(BatchError::TooLarge),
            Self::None => Ok(bytes.to_vec()),
            Self::Gzip => gzip::decompress(bytes, bytes_max),
            Self::Snappy => snappy::decompress(bytes, bytes_max),
            Self::Lz4 => lz4::decompress(bytes, bytes_max),
            Self::Zstd => zstd::decompress(bytes, bytes_max),
        }
    }
}

/// Takes `len` bytes off the front of `rest`.
fn take<'a>(rest: &mut &'a [u8], len: usize) -> Result<&'a [u8], BatchError> {
    rest.split_off(..len).ok_or(BatchError::Compressed)
}

fn take_array<const LEN: usize>(rest: &mut &[u8]) -> Result<[u8; LEN], BatchError> {
    take(rest, LEN)?.try_into().map_err(|_| BatchError::Compressed)
}

/// What a codec's format asks for.
fn require(holds: bool) -> Result<(), BatchError> {
    if holds { Ok(()) } else { Err(BatchError::Compressed) }
}
