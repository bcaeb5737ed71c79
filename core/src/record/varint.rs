//! Zigzag numbers of variable length, as records carry them (`ByteUtils.readVarint`, `readVarlong`).

/// Bytes that are read from the front. Every `take_*` gives `None` at a malformed end and never goes back.
///
/// A broker reads six numbers of every record. They are inlined by force: as calls, its walk takes twice as long.
#[derive(Clone, Copy, Debug)]
pub struct Reader<'a> {
    rest: &'a [u8],
}

impl<'a> Reader<'a> {
    pub fn new(bytes: &'a [u8]) -> Self {
        Self { rest: bytes }
    }

    /// What is not read yet.
    pub fn rest(&self) -> &'a [u8] {
        self.rest
    }

    #[inline(always)]
    pub fn take_byte(&mut self) -> Option<u8> {
        let (&byte, rest) = self.rest.split_first()?;
        self.rest = rest;
        Some(byte)
    }

    /// A number of at most ten bytes.
    #[inline(always)]
    pub fn take_varlong(&mut self) -> Option<i64> {
        self.take_bits(64).map(signed)
    }

    /// A number of at most five bytes.
    #[inline(always)]
    pub fn take_varint(&mut self) -> Option<i32> {
        Some(signed(self.take_bits(32)?) as i32)
    }

    /// A count or a length; a negative one is a null.
    #[inline(always)]
    pub fn take_len(&mut self) -> Option<Option<usize>> {
        let bits = self.take_bits(32)?;
        Some((bits & 1 == 0).then_some((bits >> 1) as usize))
    }

    /// At most `width` bits, seven of each byte. Nearly all numbers of a record have three bytes at most.
    #[inline(always)]
    fn take_bits(&mut self, width: u32) -> Option<u64> {
        let bits;
        (bits, self.rest) = match *self.rest {
            [only @ ..0x80, ref rest @ ..] => (u64::from(only), rest),
            [low, high @ ..0x80, ref rest @ ..] => (u64::from(low & 0x7f) | u64::from(high) << 7, rest),
            [low, middle, high @ ..0x80, ref rest @ ..] => {
                (u64::from(low & 0x7f) | u64::from(middle & 0x7f) << 7 | u64::from(high) << 14, rest)
            }
            _ => split_bits(self.rest, width)?,
        };
        Some(bits)
    }

    /// A length and as many bytes, or a null.
    #[inline(always)]
    pub fn take_nullable(&mut self) -> Option<Option<&'a [u8]>> {
        match self.take_len()? {
            Some(len) => self.rest.split_off(..len).map(Some),
            None => Some(None),
        }
    }
}

/// A number of any length, and what follows it. Out of the way, so that the walk over short ones is a straight line.
#[cold]
#[inline(never)]
fn split_bits(mut bytes: &[u8], width: u32) -> Option<(u64, &[u8])> {
    let (mut bits, mut shift) = (0, 0);
    while shift + 7 < width {
        let byte = *bytes.split_off_first()?;
        bits |= u64::from(byte & 0x7f) << shift;
        if byte < 0x80 {
            return Some((bits, bytes));
        }
        shift += 7;
    }
    let last = *bytes.split_off_first()?;
    (last >> (width - shift) == 0).then_some((bits | u64::from(last) << shift, bytes))
}

fn signed(bits: u64) -> i64 {
    (bits >> 1) as i64 ^ -((bits & 1) as i64)
}

/// Adds a number to `bytes`.
pub fn put(bytes: &mut Vec<u8>, number: i64) {
    let mut bits = (number << 1 ^ number >> 63) as u64;
    while bits >= 0x80 {
        bytes.push(bits as u8 | 0x80);
        bits >>= 7;
    }
    bytes.push(bits as u8);
}

/// Bytes that `put` adds.
pub fn size(number: i64) -> usize {
    let bits = (number << 1 ^ number >> 63) as u64;
    (bits | 1).bit_width().div_ceil(7) as usize
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_read_back_in_as_many_bytes_as_foretold() {
        // Either side of each length, and of each width.
        for number in (0..64).flat_map(|bit| [i64::MAX >> bit, (i64::MAX >> bit).wrapping_add(1), i64::MIN >> bit]) {
            let mut bytes = Vec::new();
            put(&mut bytes, number);
            assert_eq!(bytes.len(), size(number), "{number}");
            assert_eq!(Reader::new(&bytes).take_varlong(), Some(number));
            let short = Reader::new(&bytes).take_varint();
            assert_eq!(short, i32::try_from(number).ok());
        }
    }

    #[test]
    fn endless_and_torn_numbers_are_none() {
        assert_eq!(Reader::new(&[0xff; 20]).take_varlong(), None);
        assert_eq!(Reader::new(&[0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 2]).take_varlong(), None);
        assert_eq!(Reader::new(&[0x80, 0x80, 0x80, 0x80, 0x10]).take_len(), None);
        assert_eq!(Reader::new(&[0x80, 0x80]).take_varint(), None);
        assert_eq!(Reader::new(&[0x80, 0x80, 0x80, 0x80, 0x80, 0]).take_varint(), None);
        assert_eq!(Reader::new(&[4, 1]).take_nullable(), None);
    }
}
