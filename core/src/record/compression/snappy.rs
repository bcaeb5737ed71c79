//! Snappy, as snappy-java's stream frames it (which Kafka writes) or bare (which some clients send).

use snap::raw::{Decoder, Encoder, decompress_len};

use super::{require, take, take_array};
use crate::record::BatchError;

/// Magic, then version 1 and the oldest version that can read it, 1.
const STREAM_HEAD: [u8; 16] = [0x82, b'S', b'N', b'A', b'P', b'P', b'Y', 0, 0, 0, 0, 1, 0, 0, 0, 1];
const BLOCK_BYTES: usize = 32 << 10;

pub(super) fn compress(bytes: &[u8]) -> Vec<u8> {
    let mut stream = STREAM_HEAD.to_vec();
    for block in bytes.chunks(BLOCK_BYTES) {
        let block = Encoder::new().compress_vec(block).unwrap_or_else(|_| unreachable!("a block is short"));
        stream.extend_from_slice(&(block.len() as u32).to_be_bytes());
        stream.extend_from_slice(&block);
    }
    stream
}

pub(super) fn decompress(mut bytes: &[u8], bytes_max: usize) -> Result<Vec<u8>, BatchError> {
    let mut all = Vec::new();
    if !bytes.starts_with(&STREAM_HEAD[..8]) {
        append_block(&mut all, bytes, bytes_max)?;
        return Ok(all);
    }
    take(&mut bytes, STREAM_HEAD.len())?;
    while !bytes.is_empty() {
        // One stream may follow another.
        if let Some(rest) = bytes.strip_prefix(&STREAM_HEAD) {
            bytes = rest;
        } else {
            let len = u32::from_be_bytes(take_array(&mut bytes)?);
            append_block(&mut all, take(&mut bytes, len as usize)?, bytes_max)?;
        }
    }
    Ok(all)
}

fn append_block(all: &mut Vec<u8>, block: &[u8], bytes_max: usize) -> Result<(), BatchError> {
    let len = decompress_len(block).map_err(|_| BatchError::Compressed)?;
    if len > bytes_max - all.len() {
        return Err(BatchError::TooLarge);
    }
    // The claim is only believed as far as the block could make it true: a byte gives at most 64 / 3 of them.
    require(len <= block.len().saturating_mul(22))?;
    let start = all.len();
    all.resize(start + len, 0);
    let written = Decoder::new().decompress(block, &mut all[start..]).map_err(|_| BatchError::Compressed)?;
    require(written == len)
}
