//! What a connection reads into.
//!
//! A long frame gets room for all of it as soon as its length is read, and is handed on in one piece: whoever splits the
//! stream into frames copies none of it. Everything else is handed on as it comes.
//!
//! What is handed on pins the room that it was read into, for as long as a log keeps its batches in memory. So a long frame takes
//! its room with it, and no short one is read into that. A batch among refused requests may still pin `READ_BYTES_MAX`.

use std::{cell::Cell, rc::Rc};

use bytes::{BufMut, Bytes, BytesMut, buf::Limit};

/// What a read has room for at first, and how far that grows while reads fill it.
const READ_BYTES_MIN: usize = 8 * 1024;
const READ_BYTES_MAX: usize = 256 * 1024;
/// With more than this missing, a frame's rest is read by itself.
const REST_BYTES_MIN: usize = 32 * 1024;
/// Longer frames are handed on as they come, so that a claim alone gets nobody more room than this.
const FRAME_BYTES_MAX: usize = 2 * 1024 * 1024;
/// Of the long frames under way on all connections of a machine, which does not see them and so cannot count them. More are handed
/// on as they come.
const WITHHELD_BYTES_MAX: usize = 32 * FRAME_BYTES_MAX;
/// While more than this is missing of a long frame, a read of less is not worth it.
const AWAITED_BYTES: usize = 256 * 1024;
const LENGTH_BYTES: usize = size_of::<i32>();

/// Bytes of long frames under way. Clones count together.
#[derive(Clone, Debug, Default)]
pub(super) struct Withheld(Rc<Cell<usize>>);

/// A long frame under way.
#[derive(Debug)]
struct LongFrame {
    bytes: usize,
    missing: usize,
    counted_in: Withheld,
}

impl Withheld {
    fn begin(&self, bytes: usize, missing: usize) -> Option<LongFrame> {
        let all = Some(self.0.get() + bytes).filter(|all| *all <= WITHHELD_BYTES_MAX)?;
        self.0.set(all);
        Some(LongFrame { bytes, missing, counted_in: self.clone() })
    }
}

impl Drop for LongFrame {
    fn drop(&mut self) {
        self.counted_in.0.update(|all| all - self.bytes);
    }
}

#[derive(Debug)]
pub(super) struct ReadBuffer {
    /// Of the long frame under way, as far as it has come.
    bytes: BytesMut,
    long: Option<LongFrame>,
    withheld: Withheld,
    /// What the next read has room for while there is none.
    size: usize,
    /// The next frame's length, and how many of its bytes have come.
    length: ([u8; LENGTH_BYTES], usize),
    /// What still comes of a frame that is handed on as it comes.
    passing: usize,
}

impl ReadBuffer {
    pub fn new(withheld: Withheld) -> Self {
        Self {
            bytes: BytesMut::new(),
            long: None,
            withheld,
            size: READ_BYTES_MIN,
            length: Default::default(),
            passing: 0,
        }
    }

    /// What is missing of the long frame under way.
    fn rest(&self) -> Option<usize> {
        self.long.as_ref().map(|long| long.missing)
    }

    /// With less than this there, nobody has to read.
    pub fn awaited(&self) -> i32 {
        self.rest().filter(|rest| *rest >= AWAITED_BYTES).map_or(1, |_| AWAITED_BYTES as i32)
    }

    /// Where the next read goes, and no further.
    pub fn room(&mut self) -> Limit<&mut BytesMut> {
        let (rest, free) = (self.rest(), self.bytes.capacity() - self.bytes.len());
        // Takes the old room again where it was let go of.
        if free < rest.unwrap_or(self.size / 4) {
            self.bytes.reserve(rest.unwrap_or(self.size));
        }
        let free = self.bytes.capacity() - self.bytes.len();
        (&mut self.bytes).limit(rest.unwrap_or(free))
    }

    /// After a read of `read` bytes into a room of `room`: what can be handed on, which may be nothing.
    pub fn take(&mut self, read: usize, room: usize) -> Bytes {
        if let Some(long) = &mut self.long {
            long.missing -= read;
            return if long.missing > 0 { Bytes::new() } else { self.take_rest() };
        }
        if read == room {
            self.size = (self.size * 2).min(READ_BYTES_MAX);
        } else if read < self.size / 8 {
            self.size = (self.size / 2).max(READ_BYTES_MIN);
        }
        let end = self.before_long_frame();
        self.bytes.split_to(end).freeze()
    }

    /// The long frame under way as far as it has come, with its room.
    pub fn take_rest(&mut self) -> Bytes {
        self.long = None;
        std::mem::take(&mut self.bytes).freeze()
    }

    /// Bytes that were read up to where a long frame begins, if one does.
    fn before_long_frame(&mut self) -> usize {
        let (end, mut at) = (self.bytes.len(), 0);
        while at < end {
            let passed = self.passing.min(end - at);
            (self.passing, at) = (self.passing - passed, at + passed);
            let begin = at;
            let (length, known) = &mut self.length;
            let new = (LENGTH_BYTES - *known).min(end - at);
            length[*known..*known + new].copy_from_slice(&self.bytes[at..at + new]);
            (*known, at) = (*known + new, at + new);
            if *known < LENGTH_BYTES {
                break;
            }
            *known = 0;
            // No frame's length: what follows is for nobody, but whoever splits the stream has to see it.
            let frame = usize::try_from(i32::from_be_bytes(*length)).unwrap_or(usize::MAX);
            let missing = frame.saturating_sub(end - at);
            if missing > REST_BYTES_MIN
                && frame <= FRAME_BYTES_MAX
                && let Some(long) = self.withheld.begin(frame, missing)
            {
                // What is read behind its end is copied, should that be a long frame's beginning again.
                (self.long, self.size) = (Some(long), READ_BYTES_MIN);
                return if new == LENGTH_BYTES { begin } else { at };
            }
            self.passing = frame;
        }
        end
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    /// What is handed on of `stream`, of which each read brings at most so many bytes as `reads` say.
    fn handed_on(stream: &[u8], reads: impl IntoIterator<Item = usize>) -> Vec<Bytes> {
        let (mut buffer, mut rest, mut pieces) = (ReadBuffer::new(Withheld::default()), stream, Vec::new());
        for read in reads {
            let mut room = buffer.room();
            let free = room.remaining_mut();
            let (now, later) = rest.split_at(read.min(free).min(rest.len()));
            room.put_slice(now);
            rest = later;
            pieces.push(buffer.take(now.len(), free));
            if rest.is_empty() {
                break;
            }
        }
        pieces.push(buffer.take_rest());
        pieces.retain(|piece| !piece.is_empty());
        pieces
    }

    fn frame(length: usize) -> Vec<u8> {
        let body = (0..=u8::MAX).collect::<Vec<_>>().repeat(length.div_ceil(256));
        [&(length as i32).to_be_bytes(), &body[..length]].concat()
    }

    proptest! {
        #[test]
        fn everything_is_handed_on_in_order(
            lengths in prop::collection::vec(prop_oneof![0..100_usize, 0..100_000_usize, 1_000_000..3_000_000_usize], 1..6),
            reads in prop::collection::vec(prop_oneof![1..10_usize, 1_000..1_000_000_usize], 1..20),
            cut in 0..3_usize,
        ) {
            let mut stream = lengths.into_iter().map(frame).collect::<Vec<_>>().concat();
            stream.truncate(stream.len() - cut);
            // At the latest then no read is small.
            let reads = reads.into_iter().chain(std::iter::repeat(usize::MAX));
            prop_assert_eq!(handed_on(&stream, reads).concat(), stream);
        }

        #[test]
        fn what_is_no_frame_is_handed_on_too(stream: Vec<u8>) {
            prop_assert_eq!(handed_on(&stream, std::iter::repeat(usize::MAX)).concat(), stream);
        }
    }

    #[test]
    fn a_long_frame_comes_in_one_piece_and_nothing_with_it() {
        let (long, short) = (frame(1 << 20), frame(10));
        let stream = [long.as_slice(), &long, &short, &short].concat();
        let pieces = handed_on(&stream, std::iter::repeat(300_000));
        assert_eq!(pieces, [long.clone(), long, [short.clone(), short].concat()]);
    }

    #[test]
    fn nothing_short_is_held_back() {
        let stream = [frame(10), frame(20_000), b"xyz".to_vec()].concat();
        let (mut buffer, mut handed_on) = (ReadBuffer::new(Withheld::default()), 0);
        for (at, byte) in stream.iter().enumerate() {
            let mut room = buffer.room();
            let free = room.remaining_mut();
            room.put_u8(*byte);
            handed_on += buffer.take(1, free).len();
            assert_eq!(handed_on, at + 1);
        }
    }

    /// Bytes that are handed on, and let go of, while all of `stream` is read.
    fn read_into(buffer: &mut ReadBuffer, mut stream: &[u8]) -> usize {
        let mut handed_on = 0;
        while !stream.is_empty() {
            let mut room = buffer.room();
            let free = room.remaining_mut();
            let (now, later) = stream.split_at(free.min(stream.len()));
            room.put_slice(now);
            stream = later;
            handed_on += buffer.take(now.len(), free).len();
        }
        handed_on
    }

    #[test]
    fn no_short_frame_is_read_into_the_room_of_a_long_one() {
        let mut buffer = ReadBuffer::new(Withheld::default());
        read_into(&mut buffer, &frame(2_000_000));
        assert_eq!(buffer.room().remaining_mut(), READ_BYTES_MIN);
    }

    #[test]
    fn connections_withhold_no_more_than_so_much_together() {
        let (withheld, long) = (Withheld::default(), frame(FRAME_BYTES_MAX));
        let begun = || {
            let mut buffer = ReadBuffer::new(withheld.clone());
            (read_into(&mut buffer, &long[..100]), buffer)
        };
        let mut all = Vec::from_iter((0..WITHHELD_BYTES_MAX / FRAME_BYTES_MAX).map(|_| begun()));
        assert!(all.iter().all(|(handed_on, _)| *handed_on == 0));
        assert_eq!(begun().0, 100);
        // One comes to its end, and one's connection does.
        assert_eq!(read_into(&mut all[0].1, &long[100..]), long.len());
        all.pop();
        assert_eq!([begun(), begun(), begun()].map(|(handed_on, _)| handed_on), [0, 0, 100]);
    }

    #[test]
    fn a_claim_gets_no_room() {
        for length in [i32::MAX, -1, i32::MIN] {
            let mut buffer = ReadBuffer::new(Withheld::default());
            let mut room = buffer.room();
            let free = room.remaining_mut();
            room.put_i32(length);
            assert_eq!(buffer.take(LENGTH_BYTES, free), length.to_be_bytes().as_slice(), "{length} is handed on");
            assert!(buffer.room().remaining_mut() <= READ_BYTES_MAX);
        }
    }
}
