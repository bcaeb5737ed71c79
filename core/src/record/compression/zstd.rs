//! Zstandard. A frame that wants a larger window than the usual levels write is too large, whatever it holds.

use ruzstd::{
    decoding::{BlockDecodingStrategy, FrameDecoder, errors::FrameDecoderError},
    encoding::{CompressionLevel, compress_to_vec},
};

use super::{Blocks, require, take, take_array};
use crate::record::BatchError;

/// RFC 8878 asks every decoder for this much; zstd's levels up to 19 write no more.
const WINDOW_BYTES_MAX: u64 = 8 << 20;
const RESERVED_FLAG: u8 = 8;
/// With any of these a frame says how much it holds.
const SIZE_FLAGS: u8 = 0xe0;

pub(super) fn compress(bytes: &[u8]) -> Vec<u8> {
    compress_to_vec(bytes, CompressionLevel::Fastest)
}

pub(super) fn decompress(mut bytes: &[u8], bytes_max: usize, blocks: &mut Blocks) -> Result<Vec<u8>, BatchError> {
    require(!bytes.is_empty())?;
    let mut decoder = FrameDecoder::new();
    decoder.set_max_window_size(WINDOW_BYTES_MAX);
    let mut all = Vec::new();
    while !bytes.is_empty() {
        // A frame to be skipped, with which some encoders pad.
        if let [0x50..=0x5f, 0x2a, 0x4d, 0x18, rest @ ..] = bytes {
            bytes = rest;
            let len = u32::from_le_bytes(take_array(&mut bytes)?);
            take(&mut bytes, len as usize)?;
        } else {
            append_frame(&mut decoder, &mut bytes, &mut all, bytes_max, blocks)?;
        }
    }
    Ok(all)
}

fn append_frame(
    decoder: &mut FrameDecoder,
    rest: &mut &[u8],
    all: &mut Vec<u8>,
    bytes_max: usize,
    blocks: &mut Blocks,
) -> Result<(), BatchError> {
    let (start, flags) = (all.len(), *rest.get(4).ok_or(BatchError::Compressed)?);
    decoder.init(&mut *rest).map_err(|why| match why {
        FrameDecoderError::WindowSizeTooBig { .. } => BatchError::TooLarge,
        _ => BatchError::Compressed,
    })?;
    // A block gives 128 KiB at most.
    while !decoder.is_finished() {
        blocks.count_one()?;
        decoder.decode_blocks(&mut *rest, BlockDecodingStrategy::UptoBlocks(1)).map_err(|_| BatchError::Compressed)?;
        if decoder.can_collect() > bytes_max - all.len() {
            return Err(BatchError::TooLarge);
        }
        decoder.collect_to_writer(&mut *all).map_err(|_| BatchError::Compressed)?;
    }
    // The library leaves these three to its caller.
    require(flags & RESERVED_FLAG == 0)?;
    require(flags & SIZE_FLAGS == 0 || decoder.content_size() == (all.len() - start) as u64)?;
    require(decoder.get_checksum_from_data().is_none_or(|sum| Some(sum) == decoder.get_calculated_checksum()))
}
