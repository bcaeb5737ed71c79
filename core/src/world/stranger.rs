//! What somebody sends who is no client (N8): frames that are none, or are not what they say.
//!
//! Nothing of it can take effect: what asks for a change is only sent in ways that no broker may believe.

use std::ops::Range;

use bytes::Bytes;

use crate::{ids::TopicId, rng::Rng, wire::Api};

/// Behind length, key and version.
const HEAD_BYTES: usize = 8;
/// In these bytes at a Produce's end, but for the last eight, is nothing but records, under a CRC.
const RECORD_BYTES: usize = 20;
/// Of a partition's index.
const INDEX_BYTES: usize = 4;
/// Bytes of noise at most.
const NOISE_BYTES: u64 = 400;

/// Most frames are a copy of one that was heard, and all of a fault are made at once: longer ones are not taken.
const HEARD_BYTES_MAX: usize = 64 << 10;

/// So many frames, made out of those that clients have sent.
pub(super) fn frames<'a>(heard: impl Iterator<Item = &'a Bytes>, count: u32, rng: &mut Rng) -> Vec<Bytes> {
    let heard: Vec<Bytes> = heard.filter(|request| (1..=HEARD_BYTES_MAX).contains(&request.len())).cloned().collect();
    (0..count).map(|_| frame(&heard, rng)).collect()
}

fn frame(heard: &[Bytes], rng: &mut Rng) -> Bytes {
    let heard = match heard.len() {
        0 => return noise(rng),
        len => &heard[rng.below(len as u64) as usize],
    };
    match rng.below(7) {
        0 => noise(rng),
        1 => claimed(heard, [-1, i32::MIN, 0, i32::MAX, 1 << 27][rng.below(5) as usize]),
        2 => with_word(heard, 4, rng.below(1 << 16) as u16 | 0x100),
        3 => with_word(heard, 6, [u16::MAX, 100, 0x7fff][rng.below(3) as usize]),
        4 => begun(heard, rng),
        5 => shortened(heard, rng),
        _ => flipped(heard, rng),
    }
}

fn noise(rng: &mut Rng) -> Bytes {
    let body: Vec<u8> = (0..rng.below(NOISE_BYTES)).map(|_| rng.next_u64() as u8).collect();
    [&(body.len() as u32).to_be_bytes()[..], &body].concat().into()
}

/// A length that is none, or is not this one's.
fn claimed(heard: &Bytes, len: i32) -> Bytes {
    [&len.to_be_bytes()[..], &heard[4.min(heard.len())..]].concat().into()
}

/// A key or a version that nobody knows.
fn with_word(heard: &Bytes, at: usize, word: u16) -> Bytes {
    let mut bytes = heard.to_vec();
    if let Some(place) = bytes.get_mut(at..at + 2) {
        place.copy_from_slice(&word.to_be_bytes());
    }
    bytes.into()
}

/// Its beginning. The next frame's bytes are taken for the rest, so of what asks for a change that is no more than its head.
fn begun(heard: &Bytes, rng: &mut Rng) -> Bytes {
    let len_max = if is_question(heard) { heard.len() } else { heard.len().min(HEAD_BYTES) };
    let len = 1 + rng.below(len_max as u64) as usize;
    // The next frame begins with zeros, which would end the partition's index, and goes on with an epoch far ahead.
    let spared = quorum_epoch_in(heard).filter(|epoch| (epoch.start - INDEX_BYTES..epoch.end).contains(&len));
    heard.slice(..spared.map_or(len, |epoch| epoch.end.min(heard.len())))
}

/// Whole by its length, and cut off.
fn shortened(heard: &Bytes, rng: &mut Rng) -> Bytes {
    let kept = HEAD_BYTES.min(heard.len()) + rng.below(heard.len().saturating_sub(HEAD_BYTES).max(1) as u64) as usize;
    let kept = kept.min(heard.len());
    [&(kept.saturating_sub(4) as u32).to_be_bytes()[..], &heard[4.min(kept)..kept]].concat().into()
}

/// A few bits are others: anywhere in a question, in a Produce where its CRC finds them.
fn flipped(heard: &Bytes, rng: &mut Rng) -> Bytes {
    let mut bytes = heard.to_vec();
    let api = api_of(heard);
    let places = match api {
        Some(Api::Produce) if bytes.len() > 200 => bytes.len() - RECORD_BYTES..bytes.len() - 8,
        _ if is_question(heard) && bytes.len() > HEAD_BYTES => HEAD_BYTES..bytes.len(),
        _ => return noise(rng),
    };
    let spared = quorum_epoch_in(heard).filter(|_| api == Some(Api::Fetch)).unwrap_or_default();
    for _ in 0..1 + rng.below(4) {
        let at = places.start + rng.below(places.len() as u64) as usize;
        bytes[at] ^= u8::from(!spared.contains(&at)) << rng.below(8);
    }
    bytes.into()
}

fn api_of(frame: &[u8]) -> Option<Api> {
    frame.get(4..6).and_then(|key| Api::from_key(i16::from_be_bytes([key[0], key[1]])))
}

/// It asks for no change.
fn is_question(frame: &[u8]) -> bool {
    matches!(
        api_of(frame),
        Some(
            Api::Fetch
                | Api::ListOffsets
                | Api::Metadata
                | Api::ApiVersions
                | Api::OffsetForLeaderEpoch
                | Api::DescribeConfigs
                | Api::DescribeCluster
                | Api::DescribeTopicPartitions
        )
    )
}

/// Of a Fetch of the metadata log. A later one in a voter's name is believed, as in a Vote: nobody proves who they are.
fn quorum_epoch_in(fetch: &[u8]) -> Option<Range<usize>> {
    let id = TopicId::METADATA.0;
    // Behind the topic's id, the number of its partitions, and the index of the first.
    let at = fetch.windows(id.len()).position(|found| found == id)? + id.len() + 1 + INDEX_BYTES;
    Some(at..at + 4)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_request_is_not_copied() {
        let longest = |len| {
            let made = frames([Bytes::from(vec![0; len])].iter(), 100, &mut Rng::new(1));
            made.iter().map(Bytes::len).max()
        };
        assert_eq!(longest(HEARD_BYTES_MAX), Some(HEARD_BYTES_MAX));
        assert!(longest(HEARD_BYTES_MAX + 1) < Some(4 + NOISE_BYTES as usize));
    }

    /// The next frame's length would say of a heartbeat that its broker wants to shut down.
    #[test]
    fn what_asks_for_a_change_is_not_left_for_the_next_frame_to_end() {
        let longest = |api: Api| {
            let heard = Bytes::from([&38u32.to_be_bytes()[..], &api.key().to_be_bytes(), &[0; 36]].concat());
            let mut rng = Rng::new(1);
            (0..1000).map(|_| begun(&heard, &mut rng).len()).max()
        };
        assert_eq!([Api::Metadata, Api::BrokerHeartbeat].map(longest), [Some(42), Some(HEAD_BYTES)]);
    }

    #[test]
    fn nor_is_the_epoch_in_a_fetch_of_the_metadata_log() {
        let head = [0, 0, 0, 38, 0, Api::Fetch as u8, 0, 17];
        let heard = Bytes::from([&head[..], &TopicId::METADATA.0, &[2], &[0; 4], &[0, 0, 0, 7], &[0; 9]].concat());
        let mut rng = Rng::new(1);
        let lens: Vec<usize> = (0..1000).map(|_| begun(&heard, &mut rng).len()).collect();
        assert_eq!(Vec::from_iter((1..=42).filter(|len| !lens.contains(len))), Vec::from_iter(25..33));
    }
}
