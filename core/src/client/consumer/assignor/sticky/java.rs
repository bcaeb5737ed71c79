//! The order in which Java's hash tables give out what is in them. Where several assignments are as good, the Java client's
//! is the one that comes of it.

use crate::{client::consumer::assignor::Subscriber, sorted::sort_by_key};

/// Members by their place.
pub(super) fn order(members: &[Subscriber]) -> Vec<usize> {
    let mut order: Vec<usize> = (0..members.len()).collect();
    sort_by_key(&mut order, |member| bucket(hash(&members[*member].id), members.len()));
    order
}

/// `String.hashCode`
pub(super) fn hash(text: &str) -> i32 {
    text.encode_utf16().fold(0, |hash: i32, unit| hash.wrapping_mul(31).wrapping_add(i32::from(unit)))
}

/// Where a table that has grown to so many entries keeps one (`HashMap`).
pub(super) fn bucket(hash: i32, entries: usize) -> u32 {
    let mut buckets = 16;
    while entries * 4 > buckets * 3 {
        buckets *= 2;
    }
    let hash = hash as u32;
    (hash ^ (hash >> 16)) & (buckets as u32 - 1)
}
