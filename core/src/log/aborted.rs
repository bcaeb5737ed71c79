//! Which transactions were aborted: what a reader of committed records is to leave out (Kafka's `TransactionIndex`).
//!
//! Each segment has those whose markers lie in it, in its `.txnindex` file and in memory.

use bytes::{Buf, BufMut, Bytes, BytesMut};

use super::Log;
use crate::{
    effect::Frame,
    ids::*,
    record::{BatchHeader, HEADER_BYTES},
};

const VERSION: i16 = 0;

/// One transaction that was aborted in this partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AbortedTransaction {
    pub producer_id: ProducerId,
    pub first_offset: Offset,
    /// Its marker's.
    pub last_offset: Offset,
    /// The last stable offset when it ended, were everything in the log on all in-sync replicas.
    pub last_stable_offset: Offset,
}

/// Those of one segment, by rising markers.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct AbortedTransactions(Vec<AbortedTransaction>);

impl AbortedTransactions {
    pub const ENTRY_BYTES: u64 = 34;

    pub fn count(&self) -> u32 {
        self.0.len() as u32
    }

    pub fn iter(&self) -> impl Iterator<Item = &AbortedTransaction> {
        self.0.iter()
    }

    pub(super) fn has_marker_at(&self, offset: Offset) -> bool {
        self.0.binary_search_by_key(&offset, |aborted| aborted.last_offset).is_ok()
    }

    pub fn push(&mut self, aborted: AbortedTransaction) {
        self.0.push(aborted);
    }

    pub fn truncate(&mut self, len: u32) {
        self.0.truncate(len as usize);
    }

    /// Forgets those whose markers lie at `offset` or behind it.
    pub fn truncate_offsets(&mut self, offset: Offset) {
        self.0.truncate(self.0.partition_point(|aborted| aborted.last_offset < offset));
    }

    pub(super) fn own_bytes(&self) -> u64 {
        (self.0.len() * size_of::<AbortedTransaction>()) as u64
    }

    /// How many are the same in both from the beginning on.
    pub(super) fn common(&self, other: &Self) -> u32 {
        self.0.iter().zip(&other.0).take_while(|(one, other)| one == other).count() as u32
    }

    pub fn encode_from(&self, from: u32) -> Bytes {
        let entries = self.0.get(from as usize..).unwrap_or_default();
        let mut bytes = BytesMut::with_capacity(entries.len() * Self::ENTRY_BYTES as usize);
        for entry in entries {
            bytes.put_i16(VERSION);
            bytes.put_i64(entry.producer_id);
            bytes.put_i64(entry.first_offset);
            bytes.put_i64(entry.last_offset);
            bytes.put_i64(entry.last_stable_offset);
        }
        bytes.freeze()
    }

    /// The whole entries of a file, whose end may be torn. `None`: it is damaged.
    pub fn decode(mut bytes: &[u8]) -> Option<Self> {
        let mut found = Self::default();
        while bytes.len() as u64 >= Self::ENTRY_BYTES {
            let version = bytes.get_i16();
            let entry = AbortedTransaction {
                producer_id: bytes.get_i64(),
                first_offset: bytes.get_i64(),
                last_offset: bytes.get_i64(),
                last_stable_offset: bytes.get_i64(),
            };
            let rises = found.0.last().is_none_or(|last| last.last_offset < entry.last_offset);
            let is_sane = (0..entry.last_offset).contains(&entry.first_offset) && entry.last_offset <= OFFSET_MAX;
            if version != VERSION || !rises || !is_sane {
                return None;
            }
            found.push(entry);
        }
        Some(found)
    }
}

impl Log {
    /// The transactions that were aborted and of which something may lie in `records`, which were read from `from` on: each
    /// producer and its first offset. A reader leaves out what it sent from there up to its marker.
    pub fn aborted_in(&self, from: Offset, records: &Frame) -> Vec<(ProducerId, Offset)> {
        let Some(last) = last_offset(records) else { return Vec::new() };
        let mut found = Vec::new();
        for aborted in self.segments_from(from).flat_map(|segment| segment.aborted().iter()) {
            if aborted.last_offset >= from && aborted.first_offset <= last {
                found.push((aborted.producer_id, aborted.first_offset));
            }
            // Whatever ends behind it began behind it too.
            if aborted.last_stable_offset > last {
                break;
            }
        }
        found
    }
}

/// Of whole batches.
fn last_offset(records: &Frame) -> Option<Offset> {
    let (mut last, mut left) = (None, 0);
    for part in records.parts() {
        let mut rest = &part[..];
        while rest.len() > left {
            rest = &rest[left..];
            let header = rest.get(..HEADER_BYTES).and_then(|header| BatchHeader::parse(header).ok())?;
            (last, left) = (Some(header.last_offset()), header.size());
        }
        left -= rest.len();
    }
    last
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        record::{Batch, BatchBuilder, Compression},
        time::Timestamp,
    };

    fn aborted(first_offset: Offset, last_offset: Offset) -> AbortedTransaction {
        AbortedTransaction { producer_id: 7, first_offset, last_offset, last_stable_offset: last_offset + 1 }
    }

    /// As `AbortedTxn` lays them out.
    #[test]
    fn entries_are_kafkas_and_read_back() {
        let all = AbortedTransactions(vec![aborted(1, 2), aborted(3, 9)]);
        let bytes = all.encode_from(0);
        let first = [[0; 7].as_slice(), &[7], &[0; 7], &[1], &[0; 7], &[2], &[0; 7], &[3]].concat();
        assert_eq!((&bytes[..2], &bytes[2..34]), (&[0, 0][..], &first[..]));
        assert_eq!(AbortedTransactions::decode(&bytes), Some(all.clone()));
        assert_eq!(all.encode_from(1), bytes[34..]);
        let torn = AbortedTransactions::decode(&bytes[..60]).unwrap();
        assert_eq!((torn.count(), torn.common(&all)), (1, 1));
        for damage in [1, 17, 25] {
            let mut damaged = bytes.to_vec();
            damaged[damage] = 200;
            assert_eq!(AbortedTransactions::decode(&damaged), None, "{damage}");
        }
    }

    #[test]
    fn the_last_offset_of_batches_in_pieces() {
        let batch = |offset: i64| {
            let mut builder = BatchBuilder::new(Compression::None);
            (0..3).for_each(|_| builder.append(Timestamp(1), None, Some(b"value"), &[]));
            let mut batch = builder.finish(None);
            batch.place(offset, 0);
            batch
        };
        let mut frame = Frame::default();
        assert_eq!(last_offset(&frame), None);
        [0, 3].iter().for_each(|offset| batch(*offset).push_to(&mut frame));
        assert_eq!(last_offset(&frame), Some(5));
        let whole: Vec<u8> = [6, 9].iter().flat_map(|offset| Batch::to_bytes(&batch(*offset)).to_vec()).collect();
        frame.push(whole.into());
        assert_eq!(last_offset(&frame), Some(11));
    }
}
