//! One LZ4 frame, of blocks that do not lean on one another: Kafka reads no others (`Lz4BlockInputStream`).
//!
//! Blocks are the library's, the frame is ours. The library's streams read more than Kafka does, and bring buffers for the largest
//! block to each frame, which is most of the work for a small batch; and what its encoder makes depends on the width of a machine's
//! word, which would make a browser's logs others than native ones (P5).

use lz4_flex::block;
use twox_hash::XxHash32;

use super::{require, take, take_array};
use crate::record::BatchError;

/// Magic, flags, blocks of 64 KiB at most, and the head's own sum.
const HEAD: [u8; 7] = [0x04, 0x22, 0x4d, 0x18, NEEDED_FLAGS, 0x40, 0x82];
/// Version 1, and independent blocks.
const NEEDED_FLAGS: u8 = 0x60;
const BLOCK_SUMS_FLAG: u8 = 16;
const SIZE_FLAG: u8 = 8;
const SUM_FLAG: u8 = 4;
const END: [u8; 4] = [0; 4];
/// Of our blocks. For input of 65,535 bytes and more the library finds repetitions in another way on each machine.
const BLOCK_BYTES: usize = 60 << 10;
/// Set in a block's length where it is not compressed.
const IS_PLAIN: u32 = 1 << 31;
/// What a byte can become at most.
const GROWTH_MAX: usize = 255;

pub(super) fn compress(bytes: &[u8]) -> Vec<u8> {
    let mut frame = HEAD.to_vec();
    for plain in bytes.chunks(BLOCK_BYTES) {
        let compressed = block::compress(plain);
        let (block, flag) = if compressed.len() < plain.len() { (&compressed[..], 0) } else { (plain, IS_PLAIN) };
        frame.extend_from_slice(&(block.len() as u32 | flag).to_le_bytes());
        frame.extend_from_slice(block);
    }
    frame.extend_from_slice(&END);
    frame
}

/// What is behind the frame is passed over, as in Kafka.
pub(super) fn decompress(mut bytes: &[u8], bytes_max: usize) -> Result<Vec<u8>, BatchError> {
    let rest = &mut bytes;
    let head = Head::take(rest)?;
    let mut all = Vec::new();
    while let len @ 1.. = u32::from_le_bytes(take_array(rest)?) {
        let block = take(rest, (len & !IS_PLAIN) as usize)?;
        require(block.len() <= head.block_bytes_max)?;
        require(head.flags & BLOCK_SUMS_FLAG == 0 || take_array(rest)? == sum(block))?;
        let start = all.len();
        if len & IS_PLAIN != 0 {
            all.extend_from_slice(block);
        } else {
            let mut plain = vec![0; head.block_bytes_max.min(block.len() * GROWTH_MAX)];
            let len = block::decompress_into(block, &mut plain).map_err(|_| BatchError::Compressed)?;
            all.extend_from_slice(&plain[..len]);
        }
        // Readers do not agree on whether a block of nothing is the end.
        require(all.len() > start)?;
        if all.len() > bytes_max {
            return Err(BatchError::TooLarge);
        }
    }
    require(head.size.is_none_or(|size| size == all.len() as u64))?;
    require(head.flags & SUM_FLAG == 0 || take_array(rest)? == sum(&all))?;
    Ok(all)
}

struct Head {
    flags: u8,
    block_bytes_max: usize,
    /// Of all that the frame holds.
    size: Option<u64>,
}

impl Head {
    fn take(rest: &mut &[u8]) -> Result<Self, BatchError> {
        require(take(rest, 4)? == &HEAD[..4])?;
        let after_magic = *rest;
        let [flags, blocks] = take_array(rest)?;
        require(flags & !(BLOCK_SUMS_FLAG | SIZE_FLAG | SUM_FLAG) == NEEDED_FLAGS)?;
        let block_bytes_max = match blocks {
            0x40 => 64 << 10,
            0x50 => 256 << 10,
            0x60 => 1 << 20,
            0x70 => 4 << 20,
            _ => return Err(BatchError::Compressed),
        };
        let size = if flags & SIZE_FLAG != 0 { Some(u64::from_le_bytes(take_array(rest)?)) } else { None };
        let [_, own, ..] = sum(&after_magic[..after_magic.len() - rest.len()]);
        require(take_array(rest)? == [own])?;
        Ok(Self { flags, block_bytes_max, size })
    }
}

fn sum(bytes: &[u8]) -> [u8; 4] {
    XxHash32::oneshot(0, bytes).to_le_bytes()
}

#[cfg(test)]
mod tests {
    use std::io::{Read, Write};

    use lz4_flex::frame::{BlockMode, BlockSize, FrameDecoder, FrameEncoder, FrameInfo};
    use proptest::prelude::*;

    use super::*;

    /// As the library's stream reads it.
    fn streamed(frame: &[u8]) -> Option<Vec<u8>> {
        let mut all = Vec::new();
        FrameDecoder::new(frame).read_to_end(&mut all).ok().map(|_| all)
    }

    fn library(info: FrameInfo, bytes: &[u8]) -> Vec<u8> {
        let mut encoder = FrameEncoder::with_frame_info(info, Vec::new());
        encoder.write_all(bytes).unwrap();
        encoder.finish().unwrap()
    }

    fn with_every_flag(bytes: &[u8]) -> Vec<u8> {
        let info = FrameInfo::new().block_checksums(true).content_checksum(true);
        library(info.content_size(Some(bytes.len() as u64)), bytes)
    }

    #[test]
    fn frames_are_read_by_the_library_and_its_own_here() {
        let lines = b"all work and no play ".repeat(60_000);
        for len in [0, 1, 5, 100, 4_000, BLOCK_BYTES, BLOCK_BYTES + 1, 64 << 10, 70_000, lines.len()] {
            for bytes in [&lines[..len], &crate::rng::noise(len as u64), &vec![0; len]] {
                assert_eq!(streamed(&compress(bytes)).as_deref(), Some(bytes));
                let sizes = [BlockSize::Max64KB, BlockSize::Max256KB, BlockSize::Max1MB, BlockSize::Max4MB];
                let frames = sizes.map(|size| library(FrameInfo::new().block_size(size), bytes));
                for frame in frames.into_iter().chain([compress(bytes), with_every_flag(bytes)]) {
                    assert_eq!(decompress(&frame, len).as_deref(), Ok(bytes));
                    if len > 0 {
                        assert_eq!(decompress(&frame, len - 1), Err(BatchError::TooLarge));
                    }
                }
            }
        }
    }

    #[test]
    fn what_only_the_library_reads_is_refused() {
        let linked = library(FrameInfo::new().block_mode(BlockMode::Linked), b"one");
        assert_eq!((streamed(&linked), decompress(&linked, 3)), (Some(b"one".to_vec()), Err(BatchError::Compressed)));
    }

    #[test]
    fn a_frame_without_its_end_is_refused() {
        assert_eq!(decompress(compress(b"one").strip_suffix(&END).unwrap(), 3), Err(BatchError::Compressed));
    }

    proptest! {
        #[test]
        fn what_is_read_of_damaged_frames_the_library_reads_the_same(
            text in "[a-c]{0,300}", at in 4_usize..200, flip in 0_u8.., cut in 0_usize..300,
        ) {
            for mut frame in [compress(text.as_bytes()), with_every_flag(text.as_bytes())] {
                let len = frame.len();
                frame[at % len] ^= flip;
                for bytes in [&frame[..], &frame[..cut.min(len)]] {
                    if let Ok(ours) = decompress(bytes, 100_000) {
                        prop_assert_eq!(Some(ours), streamed(bytes));
                    }
                }
            }
        }
    }
}
