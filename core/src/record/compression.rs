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

/// Time, for a machine that has no clock within a turn: as many bytes as could have been decompressed in it.
pub type Effort = u64;

/// Compressing records counts so many times as much as decompressing them: an estimate, for all codecs alike.
pub const COMPRESSING: Effort = 8;

/// Ten bits may be a block of deflate, and its tables take microseconds.
const BLOCK_EFFORT: Effort = 1024;
/// Of one batch: they take no longer than its bytes may.
const BLOCKS_MAX: u64 = DECOMPRESSED_BYTES_MAX as Effort / BLOCK_EFFORT;

impl Compression {
    pub fn compress(self, bytes: &[u8]) -> Vec<u8> {
        self.compress_until(bytes, usize::MAX)
    }

    /// What is more than `enough` may be torn: the slow codecs break off there, which for 64 MiB saves seconds.
    pub(super) fn compress_until(self, bytes: &[u8], enough: usize) -> Vec<u8> {
        match self {
            Self::None => bytes.to_vec(),
            Self::Gzip => gzip::compress(bytes, enough),
            Self::Snappy => snappy::compress(bytes),
            Self::Lz4 => lz4::compress(bytes),
            Self::Zstd => zstd::compress(bytes, enough),
        }
    }

    /// Gives at most `bytes_max` bytes, or `TooLarge`; `Compressed` where the codec cannot read them.
    pub fn decompress(self, bytes: &[u8], bytes_max: usize) -> Result<Vec<u8>, BatchError> {
        self.unpack(bytes, bytes_max).map(|(plain, _)| plain)
    }

    /// The same, and what it took.
    pub(super) fn unpack(self, bytes: &[u8], bytes_max: usize) -> Result<(Vec<u8>, Effort), BatchError> {
        let mut blocks = Blocks(0);
        let plain = match self {
            Self::None if bytes.len() > bytes_max => Err(BatchError::TooLarge),
            Self::None => Ok(bytes.to_vec()),
            Self::Gzip => gzip::decompress(bytes, bytes_max, &mut blocks),
            Self::Snappy => snappy::decompress(bytes, bytes_max),
            Self::Lz4 => lz4::decompress(bytes, bytes_max),
            Self::Zstd => zstd::decompress(bytes, bytes_max, &mut blocks),
        }?;
        let effort = bytes.len().max(plain.len()) as Effort + blocks.0 * BLOCK_EFFORT;
        Ok((plain, effort))
    }
}

/// How many were read, of a codec that makes tables for each, however little it holds.
struct Blocks(u64);

impl Blocks {
    fn count_one(&mut self) -> Result<(), BatchError> {
        self.0 += 1;
        if self.0 > BLOCKS_MAX { Err(BatchError::TooLarge) } else { Ok(()) }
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
    holds.ok_or(BatchError::Compressed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_slow_codecs_break_off_once_it_is_too_much() {
        let plain: Vec<u8> = (0..300_000_u64).flat_map(|number| (number * number).to_string().into_bytes()).collect();
        for codec in [Compression::Gzip, Compression::Zstd] {
            let whole = codec.compress(&plain);
            assert!(codec.decompress(&whole, plain.len()).as_ref() == Ok(&plain));
            assert!(codec.compress_until(&plain, 1_000).len() < whole.len() / 10);
            assert!(codec.compress_until(&plain, whole.len() - 1).len() >= whole.len());
            assert!(codec.compress_until(&plain, whole.len()) == whole);
        }
    }

    #[test]
    fn a_batch_is_made_within_its_size_and_no_less() {
        for codec in Compression::ALL {
            let mut builder = crate::record::BatchBuilder::new(codec);
            builder.append(crate::time::Timestamp(1), None, Some(b"value"), &[]);
            let whole = builder.clone().finish(None);
            assert_eq!(builder.clone().finish_within(None, whole.size() - 1), None);
            assert_eq!(builder.finish_within(None, whole.size()), Some(whole));
        }
    }

    #[test]
    fn blocks_of_nothing_take_effort_and_too_many_are_refused() {
        // What is before the blocks, one of them, and the last one with what follows it.
        let gzip: [&[u8]; 3] = [b"\x1f\x8b\x08\0\0\0\0\0\0\xff", b"\0\0\0\xff\xff", b"\x03\0\0\0\0\0\0\0\0\0"];
        let zstd: [&[u8]; 3] = [b"\x28\xb5\x2f\xfd\0\0", b"\0\0\0", b"\x01\0\0"];
        for (codec, [head, block, end]) in [(Compression::Gzip, gzip), (Compression::Zstd, zstd)] {
            let of = |blocks: usize| [head, &block.repeat(blocks - 1), end].concat();
            let most = of(65_536);
            assert_eq!(codec.unpack(&most, 100), Ok((Vec::new(), most.len() as Effort + (64 << 20))));
            assert_eq!(codec.unpack(&of(65_537), 100), Err(BatchError::TooLarge));
        }
    }
}
