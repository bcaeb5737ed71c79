//! Zstandard. A frame that wants a larger window than the usual levels write may hold no more than that window.

use std::io::Read;

use ruzstd::{
    decoding::{BlockDecodingStrategy, FrameDecoder, errors::FrameDecoderError},
    encoding::{CompressionLevel, compress_to_vec},
};

use super::{Blocks, require, take, take_array};
use crate::record::BatchError;

/// RFC 8878 asks every decoder for this much; zstd's levels up to 19 write no more.
const WINDOW_BYTES_MAX: u64 = 8 << 20;
/// The same as a frame says it, and the 128 MiB of level 22, beyond which Kafka reads none.
const WINDOW_USUAL: u8 = 13 << 3;
const WINDOW_WIDEST: u8 = 17 << 3;
/// The frame names no window: its size stands for that.
const WHOLE_FLAG: u8 = 0x20;
const RESERVED_FLAG: u8 = 8;
/// With any of these a frame says how much it holds.
const SIZE_FLAGS: u8 = 0xe0;
/// Of a frame with a window of 128 KiB, and neither size nor sum. The library's is as long.
const HEAD: [u8; 6] = [0x28, 0xb5, 0x2f, 0xfd, 0, 0x38];
const SUM_BYTES: usize = 4;
/// The most of which the library makes one block.
const BLOCK_BYTES: usize = 128 * 1024 - 1;
/// In the first byte of a block.
const LAST_FLAG: u8 = 1;

/// Each block is made by itself. Given more, ruzstd 0.9.1 may write one by the Huffman table of an attempt that it has thrown away,
/// which nobody can read; and it finds no repeats across blocks anyway. They are one frame, since some clients read no second.
/// That holds while the library uses no repeated offsets, which a reader carries from block to block.
pub(super) fn compress(bytes: &[u8], enough: usize) -> Vec<u8> {
    let alone = |block: &[u8]| compress_to_vec(block, CompressionLevel::Fastest);
    if bytes.len() <= BLOCK_BYTES {
        return alone(bytes);
    }
    let (mut frame, mut last) = (HEAD.to_vec(), 0);
    for own in bytes.chunks(BLOCK_BYTES).map(alone) {
        last = frame.len();
        frame.extend_from_slice(&own[HEAD.len()..own.len() - SUM_BYTES]);
        frame[last] &= !LAST_FLAG;
        if frame.len() > enough {
            return frame;
        }
    }
    frame[last] |= LAST_FLAG;
    frame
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
    mut bytes_max: usize,
    blocks: &mut Blocks,
) -> Result<(), BatchError> {
    let mut head: [u8; HEAD.len()] = take_array(rest)?;
    let (start, [.., flags, window]) = (all.len(), head);
    // The Java client names its level's window however little it sends, and the library would fill all of it unseen.
    if flags & WHOLE_FLAG == 0 && (WINDOW_USUAL + 1..=WINDOW_WIDEST).contains(&window) {
        head[HEAD.len() - 1] = WINDOW_USUAL;
        bytes_max = bytes_max.min(start + WINDOW_BYTES_MAX as usize);
    }
    decoder.init(head.chain(&mut *rest)).map_err(|why| match why {
        FrameDecoderError::WindowSizeTooBig { .. } => BatchError::TooLarge,
        _ => BatchError::Compressed,
    })?;
    // A block gives 128 KiB at most, and a damaged one a megabyte more.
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{config::batch::Compression, rng::Rng};

    /// Two blocks of 255 symbols in equal numbers. The first would just shrink, but for a repeat that costs more than it saves.
    fn barely_shrinking(seed: u64) -> Vec<u8> {
        let mut rng = Rng::new(seed);
        let mut block: Vec<u8> = [7; 3].into_iter().chain((0..255).cycle()).take(BLOCK_BYTES + 1).collect();
        (1..block.len()).for_each(|at| block.swap(at, rng.below(at as u64 + 1) as usize));
        let to = 40_000 + rng.below(80_000) as usize;
        block.copy_within(to - 20_000..to - 19_995, to);
        block.extend((0..=BLOCK_BYTES).map(|_| rng.below(255) as u8));
        block
    }

    #[test]
    fn a_frame_of_the_highest_levels_is_read_as_far_as_the_usual_window_goes() {
        let read = |window, len: u64| {
            let mut frame = compress(&vec![7; len as usize], usize::MAX);
            frame[HEAD.len() - 1] = window;
            Compression::Zstd.decompress(&frame, 64 << 20).map(|plain| plain.len() as u64)
        };
        assert_eq!(read(WINDOW_WIDEST, WINDOW_BYTES_MAX), Ok(WINDOW_BYTES_MAX));
        assert_eq!(read(WINDOW_WIDEST, WINDOW_BYTES_MAX + 1), Err(BatchError::TooLarge));
        assert_eq!(read(WINDOW_USUAL, WINDOW_BYTES_MAX + 1), Ok(WINDOW_BYTES_MAX + 1));
        assert_eq!(read(WINDOW_WIDEST + 1, 1), Err(BatchError::TooLarge));
    }

    #[test]
    fn a_block_behind_one_that_did_not_shrink_can_be_read() {
        let mut spoilt_by_library = 0;
        for plain in (0..20).map(barely_shrinking) {
            let is_read = |frame: Vec<u8>| Compression::Zstd.decompress(&frame, plain.len()).as_ref() == Ok(&plain);
            assert!(is_read(compress(&plain, usize::MAX)));
            spoilt_by_library += u32::from(!is_read(compress_to_vec(&plain[..], CompressionLevel::Fastest)));
        }
        assert!(spoilt_by_library > 0, "the library is mended, and may make whole frames again");
    }
}
