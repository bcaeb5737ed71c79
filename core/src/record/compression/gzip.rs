//! Gzip (RFC 1952) around deflate: one member or several, its sums checked.

use miniz_oxide::{
    deflate::core::{CompressorOxide, TDEFLFlush, compress_to_output, create_comp_flags_from_zip_params},
    inflate::{
        TINFLStatus,
        core::{
            DecompressorOxide, decompress as inflate,
            inflate_flags::{TINFL_FLAG_STOP_ON_BLOCK_BOUNDARY, TINFL_FLAG_USING_NON_WRAPPING_OUTPUT_BUF},
        },
    },
};

use super::{Blocks, require, take_array};
use crate::record::{BatchError, crc::crc32};

const HEAD: [u8; 10] = [0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff];
const LEVEL: i32 = 6;
const HEAD_CRC_FLAG: u8 = 2;
const EXTRA_FLAG: u8 = 4;
const NAME_FLAG: u8 = 8;
const COMMENT_FLAG: u8 = 16;

pub(super) fn compress(bytes: &[u8], enough: usize) -> Vec<u8> {
    let mut member = HEAD.to_vec();
    let mut state = CompressorOxide::new(create_comp_flags_from_zip_params(LEVEL, 0, 0));
    compress_to_output(&mut state, bytes, TDEFLFlush::Finish, |deflated| {
        member.extend_from_slice(deflated);
        member.len() <= enough
    });
    member.extend_from_slice(&crc32(bytes).to_le_bytes());
    member.extend_from_slice(&(bytes.len() as u32).to_le_bytes());
    member
}

pub(super) fn decompress(mut bytes: &[u8], bytes_max: usize, blocks: &mut Blocks) -> Result<Vec<u8>, BatchError> {
    // P3: both are made once, since a megabyte can be fifty thousand members.
    let mut state = Box::<DecompressorOxide>::default();
    let mut all = vec![0; bytes.len().saturating_mul(2).min(bytes_max)];
    let mut start = 0;
    loop {
        let deflated = after_head(bytes).ok_or(BatchError::Compressed)?;
        let (end, mut rest) = inflate_member(&mut state, deflated, (&mut all, start), bytes_max, blocks)?;
        require(take_array(&mut rest)? == crc32(&all[start..end]).to_le_bytes())?;
        require(take_array(&mut rest)? == ((end - start) as u32).to_le_bytes())?;
        if rest.is_empty() {
            all.truncate(end);
            return Ok(all);
        }
        (bytes, start) = (rest, end);
    }
}

/// Skips a member's head with all its optional fields.
fn after_head(bytes: &[u8]) -> Option<&[u8]> {
    let (head, mut rest) = bytes.split_first_chunk::<10>()?;
    let flags = head[3];
    if head[..3] != HEAD[..3] || flags >> 5 != 0 {
        return None;
    }
    if flags & EXTRA_FLAG != 0 {
        let (len, after) = rest.split_first_chunk::<2>()?;
        rest = after.get(u16::from_le_bytes(*len) as usize..)?;
    }
    for flag in [NAME_FLAG, COMMENT_FLAG] {
        if flags & flag != 0 {
            let end = rest.iter().position(|&byte| byte == 0)?;
            rest = &rest[end + 1..];
        }
    }
    if flags & HEAD_CRC_FLAG != 0 {
        rest = rest.strip_prefix(&crc32(&bytes[..bytes.len() - rest.len()]).to_le_bytes()[..2])?;
    }
    Some(rest)
}

/// Writes what a member holds to `all` from `start` on. Gives where that ends, and what follows the member.
fn inflate_member<'a>(
    state: &mut DecompressorOxide,
    mut bytes: &'a [u8],
    (all, start): (&mut Vec<u8>, usize),
    bytes_max: usize,
    blocks: &mut Blocks,
) -> Result<(usize, &'a [u8]), BatchError> {
    state.init();
    let flags = TINFL_FLAG_USING_NON_WRAPPING_OUTPUT_BUF | TINFL_FLAG_STOP_ON_BLOCK_BOUNDARY;
    let mut end = start;
    loop {
        let (status, read, written) = inflate(state, bytes, &mut all[start..], end - start, flags);
        (bytes, end) = (&bytes[read..], end + written);
        match status {
            TINFLStatus::Done => return blocks.count_one().map(|()| (end, bytes)),
            TINFLStatus::BlockBoundary => blocks.count_one()?,
            TINFLStatus::HasMoreOutput if all.len() >= bytes_max => return Err(BatchError::TooLarge),
            TINFLStatus::HasMoreOutput => all.resize((all.len() * 2).max(1 << 10).min(bytes_max), 0),
            _ => return Err(BatchError::Compressed),
        }
    }
}
